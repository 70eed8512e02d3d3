//! Downloads files from Maven Central with `curl` and caches them by SHA-256. Interrupted downloads are resumed.

use std::fs;
use std::path::{Path, PathBuf};
use std::process::Command;
use std::sync::Mutex;
use std::time::Duration;

use anyhow::{Context, Result, bail};

use super::pins::Package;
use crate::command::run;
use crate::missing::Missing;
use crate::place;
use crate::progress::Progress;

/// The largest file is 2.1 GB, or 35 minutes at 1 MB/s.
const FILE_LIMIT: Duration = Duration::from_secs(40 * 60);
/// Number of concurrent downloads.
const AT_A_TIME: usize = 4;
const CENTRAL: &str = "https://repo1.maven.org/maven2";
/// `curl` errors that mean the network is unavailable: DNS failure, connection failure and timeout.
const UNREACHABLE: [&str; 3] = ["curl: (6)", "curl: (7)", "curl: (28)"];

/// Downloads the packages that are not yet in the cache folder `kept`.
pub(super) fn all(packages: &[Package], kept: &Path) -> Result<()> {
    fs::create_dir_all(kept).with_context(|| format!("creating {}", kept.display()))?;
    let wanted: Vec<_> = packages.iter().filter(|package| !kept.join(&package.sha256).is_file()).collect();
    if wanted.is_empty() {
        return Ok(());
    }
    let curl = place::on_path("curl").ok_or_else(|| Missing::new("curl", "it downloads the node packages"))?;
    let base = mirror_of_central();
    let count = wanted.len();
    let _progress = Progress::start(format!("downloading {count} node packages (once, up to 2.1 GB)"));
    let queue = Mutex::new(wanted.into_iter());
    let next = || queue.lock().ok().and_then(|mut queue| queue.next());
    std::thread::scope(|scope| {
        let work = || -> Result<()> {
            while let Some(package) = next() {
                one(&curl, package, base.as_deref(), kept)?;
            }
            Ok(())
        };
        let threads: Vec<_> = (0..AT_A_TIME).map(|_| scope.spawn(work)).collect();
        threads.into_iter().try_for_each(|thread| thread.join().unwrap_or_else(|_| bail!("a download ended early")))
    })
}

fn one(curl: &Path, package: &Package, base: Option<&str>, kept: &Path) -> Result<()> {
    let uri = match (base, package.uri.strip_prefix(CENTRAL)) {
        (Some(base), Some(path)) => format!("{base}{path}"),
        _ => package.uri.clone(),
    };
    let part = kept.join(format!("{}.part", package.sha256));
    let mut command = Command::new(curl);
    command.args(["-sSfL", "--connect-timeout", "20", "--retry", "5", "-C", "-", "-o"]).arg(&part).arg(&uri);
    let ended = run(&mut command, FILE_LIMIT)?;
    if UNREACHABLE.iter().any(|status| ended.stderr.contains(status)) {
        return Err(Missing::new(uri, "it hosts the node packages; connect to the network").into());
    }
    // The server rejects a range request for a file that is already complete, so go by the checksum.
    let found = if part.is_file() { place::sha256(&part)? } else { String::new() };
    if found != package.sha256 {
        let _ = fs::remove_file(&part);
        ended.success().with_context(|| format!("downloading {uri}"))?;
        bail!("{uri} has the SHA-256 {found}, its pin says {}; run again, or correct the pin", package.sha256);
    }
    fs::rename(&part, kept.join(&package.sha256)).with_context(|| format!("keeping {uri}"))
}

/// Returns the Maven Central mirror from the user's Maven settings, if any. `curl` handles proxies itself.
fn mirror_of_central() -> Option<String> {
    let settings = PathBuf::from(std::env::var_os("HOME")?).join(".m2/settings.xml");
    mirror_in(&fs::read_to_string(settings).ok()?)
}

fn mirror_in(settings: &str) -> Option<String> {
    let comments = regex::Regex::new("(?s)<!--.*?-->").ok()?;
    let settings = comments.replace_all(settings, "");
    let value = |text: &str, name: &str| -> Option<String> {
        let (_, rest) = text.split_once(&format!("<{name}>"))?;
        Some(rest.split_once(&format!("</{name}>"))?.0.trim().to_owned())
    };
    settings.split("<mirror>").skip(1).find_map(|mirror| {
        let of = value(mirror, "mirrorOf")?;
        let central = of.split(',').any(|name| matches!(name.trim(), "central" | "*" | "external:*"));
        let excluded = of.split(',').any(|name| name.trim() == "!central");
        (central && !excluded).then(|| value(mirror, "url"))?.map(|url| url.trim_end_matches('/').to_owned())
    })
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn uses_only_a_mirror_of_maven_central() {
        let settings = |of: &str| {
            format!("<settings><mirror><mirrorOf>{of}</mirrorOf><url>https://m.example/c/</url></mirror></settings>")
        };
        for of in ["central", "*", "a, central"] {
            assert_eq!(mirror_in(&settings(of)).as_deref(), Some("https://m.example/c"), "{of}");
        }
        for of in ["other", "*,!central", "external:http:*"] {
            assert_eq!(mirror_in(&settings(of)), None, "{of}");
        }
        assert_eq!(mirror_in(&format!("<!-- {} -->", settings("central"))), None);
    }
}
