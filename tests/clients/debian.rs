//! Downloads Debian packages and unpacks them into a folder without installing them.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::time::Duration;

use anyhow::Result;

use super::progress::Progress;
use super::{Missing, command, place};

/// Timeout for each command.
const LIMIT: Duration = Duration::from_secs(300);
/// Environment variable with the URL of a Debian mirror, for machines that run another distribution.
const MIRROR: &str = "STARBURST_DEBIAN_MIRROR";
const KEYRING: &str = "/usr/share/keyrings/debian-archive-keyring.gpg";

/// Downloads `packages` and their missing dependencies, and unpacks them into `folder`.
///
/// # Errors
/// [`Missing`] without `apt-get` and `dpkg-deb`, or if the download fails.
pub fn fetch(name: &str, packages: &[&str], folder: &Path) -> Result<()> {
    require_apt(name)?;
    let _progress = Progress::start(format!("downloading {name} from the distribution (once)"));
    unpack(name, packages, folder, &[])
}

/// Returns a folder with a package of a Debian release, and with all its libraries. `commands/` there has a script for
/// each of `programs`, which starts it through that release's loader. The folder can be mounted anywhere.
///
/// # Errors
/// Those of [`fetch`], and [`Missing`] without a mirror of Debian.
pub fn of_release(suite: &str, package: &str, programs: &[&str]) -> Result<PathBuf> {
    let (name, folder) = (format!("{package} of Debian {suite}"), place::tool_folder(&format!("{package}-{suite}")));
    place::fill_once(&folder, &programs.join(" "), |folder| {
        require_apt(&name)?;
        let _progress = Progress::start(format!("downloading {name} (once)"));
        let state = tempfile::tempdir_in(folder)?;
        unpack(&name, &[package], folder, &index_of(suite, state.path())?)?;
        fs::create_dir(folder.join("commands"))?;
        programs.iter().try_for_each(|program| write_command(folder, program))
    })?;
    Ok(folder)
}

/// Downloads a release's index into `state`. Returns the options with which apt uses it, and ignores this machine's.
fn index_of(suite: &str, state: &Path) -> Result<Vec<String>> {
    fs::create_dir_all(state.join("lists/partial"))?;
    fs::write(state.join("status"), "")?;
    fs::write(state.join("sources.list"), format!("deb [signed-by={KEYRING}] {} {suite} main\n", mirror()?))?;
    let paths = [
        ("Etc::SourceList", "sources.list"),
        ("Etc::SourceParts", "none"),
        ("Etc::PreferencesParts", "none"),
        ("State::Lists", "lists"),
        ("State::Status", "status"),
        ("Cache", ""),
    ];
    let options = Vec::from(paths.map(|(option, path)| format!("-oDir::{option}={}", state.join(path).display())));
    let updated = command::run(apt(&options).args(["--error-on=any", "update"]), LIMIT)?;
    if !updated.status.success() {
        let why = format!("apt-get cannot read its index, which needs {KEYRING}: {}", updated.stderr.trim());
        return Err(Missing::new(format!("Debian {suite}"), why).into());
    }
    Ok(options)
}

/// Returns the mirror from the environment, or else the one that this machine uses.
fn mirror() -> Result<String> {
    let mut targets = Command::new("apt-get");
    targets.args(["indextargets", "--format", "$(REPO_URI)", "Origin: Debian", "Label: Debian"]);
    let own = command::run(&mut targets, LIMIT)?.stdout.lines().next().map(str::to_owned);
    let why = format!("nodes get some programs from it; on Debian run apt-get update, elsewhere set {MIRROR}");
    let named = std::env::var(MIRROR).ok().filter(|url| !url.is_empty());
    Ok(named.or(own).ok_or_else(|| Missing::new("a mirror of Debian", why))?)
}

fn write_command(folder: &Path, program: &str) -> Result<()> {
    let triple = format!("{}-linux-gnu", std::env::consts::ARCH);
    let libraries = format!("$root/usr/lib/{triple}:$root/lib/{triple}");
    let script = format!(
        "#!/bin/sh\nroot=$(dirname \"$(readlink -f \"$0\")\")/..\n\
         for loader in \"$root\"/usr/lib/{triple}/ld-linux* \"$root\"/lib/{triple}/ld-linux*; do\n  \
         [ -e \"$loader\" ] && exec \"$loader\" --library-path \"{libraries}\" \"$root/{program}\" \"$@\"\ndone\nexit 127\n"
    );
    let file = folder.join("commands").join(program.rsplit('/').next().unwrap_or(program));
    fs::write(&file, script)?;
    place::make_executable(&file)
}

fn require_apt(name: &str) -> Result<()> {
    for tool in ["apt-get", "dpkg-deb"] {
        let why = format!("{tool} fetches it where it is not installed");
        place::on_path(tool).ok_or_else(|| Missing::new(name.to_owned(), why))?;
    }
    Ok(())
}

fn apt(options: &[String]) -> Command {
    let mut apt = Command::new("apt-get");
    apt.arg("-oAPT::Sandbox::User=root").args(options);
    apt
}

fn unpack(name: &str, packages: &[&str], folder: &Path, options: &[String]) -> Result<()> {
    let missing = |why: String| Missing::new(name.to_owned(), why);
    let mut plan = apt(options);
    plan.args(["--simulate", "--no-install-recommends", "install"]).args(packages);
    let planned = command::run(&mut plan, LIMIT)?;
    let names: Vec<&str> =
        planned.stdout.lines().filter_map(|line| line.strip_prefix("Inst ")?.split(' ').next()).collect();
    if names.is_empty() {
        return Err(missing(format!("apt-get does not know it, run apt-get update: {}", planned.stderr.trim())).into());
    }
    let mut download = apt(options);
    download.arg("download").args(&names).current_dir(folder);
    let done = command::run(&mut download, LIMIT)?;
    if !done.status.success() {
        return Err(missing(format!("apt-get cannot download it: {}", done.stderr.trim())).into());
    }
    let archives = fs::read_dir(folder)?.flatten().map(|entry| entry.path());
    for archive in archives.filter(|path| path.extension().is_some_and(|end| end == "deb")) {
        command::run(Command::new("dpkg-deb").arg("-x").arg(&archive).arg(folder), LIMIT)?.success()?;
        fs::remove_file(archive)?;
    }
    Ok(())
}
