//! Entry point. Runs a CLI command if one is given. Otherwise selects the protocol by the executable's name, then the
//! environment, then the arguments.

use std::io::IsTerminal as _;
use std::path::Path;
use std::process::ExitCode;
use std::sync::Arc;

use starburst_provider::system_environment::SystemEnvironment;
use starburst_provider::terraform::transport::handshake;
use starburst_provider::{cli, log, runtime};

/// Executable name prefix of Pulumi providers.
const PULUMI: &str = "pulumi-resource-";
/// Executable name prefix of Terraform and OpenTofu providers.
const TERRAFORM: &str = "terraform-provider-";
/// The conventional flag that keeps a provider running for Terraform or OpenTofu to attach to.
const DEBUG: [&str; 2] = ["-debug", "--debug"];
/// Shown when the plugin is started in a terminal without arguments.
const WAITING_NOTICE: &str =
    "Waiting for Pulumi on the port below. Press Ctrl-C to stop, or use `--help` to list the commands.";

fn main() -> ExitCode {
    let arguments: Vec<String> = std::env::args_os().map(|argument| argument.to_string_lossy().into_owned()).collect();
    if let Some(code) = cli::run(&arguments) {
        return code;
    }
    let environment = Arc::new(SystemEnvironment::here());
    match serve_mode(&arguments, handshake::is_client(&|name| std::env::var(name).ok())) {
        Ok(ServeMode::Pulumi(engine)) => {
            if engine.is_none() && std::io::stdout().is_terminal() {
                eprintln!("{WAITING_NOTICE}");
            }
            log::start(log::Reader::Person);
            runtime::run_pulumi(environment, engine)
        }
        Ok(ServeMode::Terraform) => {
            log::start(log::Reader::Terraform);
            runtime::run_terraform(environment)
        }
        Ok(ServeMode::Attachable) => {
            log::start(log::Reader::Person);
            runtime::run_terraform_attachable(environment)
        }
        Err(why) => {
            eprintln!("{why}");
            ExitCode::FAILURE
        }
    }
}

/// The client that this process serves.
#[derive(Debug, PartialEq, Eq)]
enum ServeMode<'a> {
    /// The Pulumi engine at this address, or any that attaches.
    Pulumi(Option<&'a str>),
    /// The Terraform or OpenTofu process that started this one.
    Terraform,
    /// Any Terraform or OpenTofu process that the user attaches.
    Attachable,
}

/// The executable's name takes precedence, because a Pulumi engine started by Terraform inherits its environment.
fn serve_mode(arguments: &[String], client: bool) -> Result<ServeMode<'_>, String> {
    let program = arguments.first().map(Path::new).and_then(Path::file_name).unwrap_or_default().to_string_lossy();
    let rest = arguments.get(1..).unwrap_or_default();
    if let [only] = rest
        && DEBUG.contains(&only.as_str())
    {
        return Ok(ServeMode::Attachable);
    }
    let pulumi = program.starts_with(PULUMI);
    match program.starts_with(TERRAFORM) {
        _ if client && !pulumi => Ok(ServeMode::Terraform),
        true => Err(handshake::direct_run_help()),
        false => engine_address(rest).map(ServeMode::Pulumi),
    }
}

/// Returns the engine's address, which is the only positional argument. The engine's flags are ignored. Of those, only
/// `-tracing` takes a separate value.
fn engine_address(arguments: &[String]) -> Result<Option<&str>, String> {
    let mut address = None;
    let mut arguments = arguments.iter();
    while let Some(argument) = arguments.next() {
        match argument.as_str() {
            "-tracing" | "--tracing" => {
                arguments.next();
            }
            flag if flag.starts_with('-') => {}
            word if !word.contains(':') => {
                return Err(format!("{word} is not a command, and not the HOST:PORT of a Pulumi engine (see --help)"));
            }
            word if address.is_none() => address = Some(word),
            word => {
                return Err(format!("a Pulumi engine's HOST:PORT is the only argument: remove {word} (see --help)"));
            }
        }
    }
    Ok(address)
}

#[cfg(test)]
mod tests {
    use super::{ServeMode, serve_mode};

    fn of(name: &str, arguments: &[&str], client: bool) -> Result<String, String> {
        let line: Vec<String> = std::iter::once(&name).chain(arguments).map(ToString::to_string).collect();
        serve_mode(&line, client).map(|serve_mode| format!("{serve_mode:?}"))
    }

    fn expected(serve_mode: ServeMode<'_>) -> Result<String, String> {
        Ok(format!("{serve_mode:?}"))
    }

    #[test]
    fn flags_are_passed_over() {
        let of = |arguments: &[&str]| of("pulumi-resource-starburst", arguments, false);
        let address = expected(ServeMode::Pulumi(Some("127.0.0.1:7")));
        assert_eq!(of(&["127.0.0.1:7"]), address);
        assert_eq!(of(&["--logtostderr", "-v=9", "--tracing", "http://x", "127.0.0.1:7"]), address);
        assert_eq!(of(&["-unheard-of", "127.0.0.1:7"]), address);
        assert_eq!(of(&[]), expected(ServeMode::Pulumi(None)));
        assert_eq!(of(&["--logtostderr"]), expected(ServeMode::Pulumi(None)));
        assert!(of(&["127.0.0.1:7", "127.0.0.1:8"]).is_err());
    }

    #[test]
    fn a_misspelt_command_is_no_address() {
        let of = |arguments: &[&str]| of("pulumi-resource-starburst", arguments, false);
        assert!(of(&["explian"]).is_err_and(|why| why.contains("explian") && why.contains("--help")));
        assert!(of(&["127.0.0.1:7", "more"]).is_err());
    }

    #[test]
    fn mode_precedence_is_name_environment_arguments() {
        let (pulumi, terraform) = ("/opt/pulumi-resource-starburst", "plugins/terraform-provider-starburst_v0.1.0");
        let address = "127.0.0.1:7";
        let engine = expected(ServeMode::Pulumi(Some(address)));
        for client in [false, true] {
            assert_eq!(of(pulumi, &[address], client), engine, "{client}");
        }
        assert_eq!(of(terraform, &[], true), expected(ServeMode::Terraform));
        assert_eq!(of("starburst", &[], true), expected(ServeMode::Terraform));
        assert_eq!(of("starburst", &[address], false), engine);
        assert_eq!(of("starburst", &[], false), expected(ServeMode::Pulumi(None)));
    }

    #[test]
    fn direct_run_of_terraform_plugin_prints_help() {
        for arguments in [&[][..], &["127.0.0.1:7"], &["explian"]] {
            let why = of("terraform-provider-starburst", arguments, false);
            assert!(why.is_err_and(|why| why.contains("Terraform") && why.contains("--help")), "{arguments:?}");
        }
    }

    #[test]
    fn debugging_needs_no_client_whatever_the_name() {
        for name in ["terraform-provider-starburst", "pulumi-resource-starburst", "starburst"] {
            for flag in ["-debug", "--debug"] {
                assert_eq!(of(name, &[flag], false), expected(ServeMode::Attachable), "{name} {flag}");
            }
        }
        assert_eq!(
            of("pulumi-resource-starburst", &["--debug", "127.0.0.1:7"], false),
            expected(ServeMode::Pulumi(Some("127.0.0.1:7")))
        );
    }
}
