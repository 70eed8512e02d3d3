//! The go-plugin handshake: the client sets environment variables, and the plugin responds with one line of output.
//! This module only parses and formats; the caller does the I/O.

use std::ops::RangeInclusive;
use std::path::PathBuf;

/// The only supported major version of the plugin protocol. Any minor version works.
pub const PROTOCOL: u32 = 6;
/// Environment variable that identifies the parent process as a client.
pub(crate) const COOKIE: &str = "TF_PLUGIN_MAGIC_COOKIE";
/// Its value, the same under Terraform and OpenTofu.
const COOKIE_VALUE: &str = "d602bf8f470bc67ca7faa0386276bbdd4330efaf76d1a219cb4d6991ca9872b2";
/// The version of the handshake line itself.
const CORE_PROTOCOL: u32 = 1;
/// Default port range.
const PORTS: RangeInclusive<u16> = 10_000..=25_000;
/// Default registries of Terraform and OpenTofu.
const REGISTRIES: [&str; 2] = ["registry.terraform.io", "registry.opentofu.org"];
/// The provider's address in a registry.
const SOURCE: &str = "presto-alluxio/starburst";

/// Returns whether Terraform or OpenTofu started this process, based on the magic cookie.
pub fn is_client(variable: &dyn Fn(&str) -> Option<String>) -> bool {
    variable(COOKIE).is_some_and(|shown| shown == COOKIE_VALUE)
}

/// Connection options requested by the client.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Offer {
    /// Comma-separated protocol versions; `None` if the client offers only one.
    pub versions: Option<String>,
    /// The client's certificate in PEM; `None` disables TLS.
    pub certificate: Option<String>,
    /// Required folder for the socket, if any.
    pub socket_folder: Option<PathBuf>,
    /// Name or ID of the group that may use the socket; `None` restricts it to the owner.
    pub socket_group: Option<String>,
    /// Ports for systems without unix sockets.
    pub ports: RangeInclusive<u16>,
    /// Whether the client requests multiplexing, which the plugin does not support.
    pub asks_to_multiplex: bool,
}

impl Offer {
    /// Reads the client's environment variables. An empty variable counts as unset.
    pub fn read(variable: &dyn Fn(&str) -> Option<String>) -> Self {
        let given = |name: &str| variable(name).filter(|value| !value.is_empty());
        let port = |name: &str| given(name).and_then(|port| port.trim().parse().ok());
        let without_tls = given("TF_DISABLE_PLUGIN_TLS").is_some();
        Self {
            versions: given("PLUGIN_PROTOCOL_VERSIONS"),
            certificate: given("PLUGIN_CLIENT_CERT").filter(|_| !without_tls),
            socket_folder: given("PLUGIN_UNIX_SOCKET_DIR").map(PathBuf::from),
            socket_group: given("PLUGIN_UNIX_SOCKET_GROUP"),
            ports: port("PLUGIN_MIN_PORT").unwrap_or(*PORTS.start())..=port("PLUGIN_MAX_PORT").unwrap_or(*PORTS.end()),
            asks_to_multiplex: given("PLUGIN_MULTIPLEX_GRPC").is_some(),
        }
    }

    /// Returns whether the client supports [`PROTOCOL`]. The handshake line includes that version either way, so that
    /// an incompatible client can report the mismatch.
    pub fn has_our_version(&self) -> bool {
        let ours = |version: &str| version.trim().parse() == Ok(PROTOCOL);
        self.versions.as_deref().is_none_or(|versions| versions.split(',').any(ours))
    }

    /// Returns the handshake line without a newline. `certificate` is the plugin's DER certificate in unpadded base64,
    /// or empty without TLS.
    pub fn line(&self, network: &str, address: &str, certificate: &str) -> String {
        let multiplexes = if self.asks_to_multiplex { "|false" } else { "" };
        format!("{CORE_PROTOCOL}|{PROTOCOL}|{network}|{address}|grpc|{certificate}{multiplexes}")
    }
}

/// Returns the shell variable assignment that attaches clients to a running plugin, under either registry.
pub fn reattach_line(network: &str, address: &str, process: u32) -> String {
    let plugin = serde_json::json!({
        "Protocol": "grpc",
        "ProtocolVersion": PROTOCOL,
        "Pid": process,
        "Test": true,
        "Addr": { "Network": network, "String": address },
    });
    let plugins = REGISTRIES.map(|registry| (format!("{registry}/{SOURCE}"), plugin.clone()));
    let plugins = serde_json::Value::Object(plugins.into_iter().collect());
    format!("TF_REATTACH_PROVIDERS='{}'", plugins.to_string().replace('\'', r"'\''"))
}

/// Returns the help text for a user who runs `terraform-provider-starburst` directly.
pub fn direct_run_help() -> String {
    let version = env!("CARGO_PKG_VERSION");
    let registry = REGISTRIES[0];
    format!(
        "This program is the Terraform and OpenTofu provider {SOURCE}. It is not meant to be run directly.\n\
         To install it, put it at\n  \
         ~/.terraform.d/plugins/{registry}/{SOURCE}/{version}/{}/terraform-provider-starburst_v{version}\n\
         (for OpenTofu, use {} instead), add \"{SOURCE}\" to required_providers and run `terraform init`.\n\
         `--help` lists its commands; `--debug` keeps it running for clients to attach to.",
        platform(),
        REGISTRIES[1],
    )
}

/// Returns this machine's platform in Terraform's format, such as `linux_amd64`.
fn platform() -> String {
    let system = match std::env::consts::OS {
        "macos" => "darwin",
        system => system,
    };
    let processor = match std::env::consts::ARCH {
        "x86_64" => "amd64",
        "aarch64" => "arm64",
        "x86" => "386",
        processor => processor,
    };
    format!("{system}_{processor}")
}

#[cfg(test)]
mod tests {
    use super::*;

    fn offer(variables: &[(&str, &str)]) -> Offer {
        Offer::read(&|name| variables.iter().find(|(known, _)| *known == name).map(|(_, value)| (*value).to_owned()))
    }

    #[test]
    fn client_is_detected_by_magic_cookie() {
        assert!(is_client(&|name| (name == COOKIE).then(|| COOKIE_VALUE.to_owned())));
        assert!(!is_client(&|name| (name == COOKIE).then(|| "d602".to_owned())));
        assert!(!is_client(&|_| None));
    }

    #[test]
    fn finds_protocol_6_among_offered_versions() {
        for (versions, ours) in
            [("5,6", true), ("6,5", true), ("6", true), (" 6 ", true), ("5", false), ("16,60", false), ("six", false)]
        {
            assert_eq!(offer(&[("PLUGIN_PROTOCOL_VERSIONS", versions)]).has_our_version(), ours, "{versions}");
        }
        assert!(offer(&[]).has_our_version());
    }

    #[test]
    fn handshake_keeps_certificate_field_without_tls() {
        assert_eq!(offer(&[]).line("unix", "/tmp/s", ""), "1|6|unix|/tmp/s|grpc|");
        assert_eq!(offer(&[]).line("tcp", "127.0.0.1:7", "MII"), "1|6|tcp|127.0.0.1:7|grpc|MII");
    }

    #[test]
    fn multiplexing_is_declined_where_it_is_asked_for() {
        let asks = offer(&[("PLUGIN_MULTIPLEX_GRPC", "true")]);
        assert_eq!(asks.line("unix", "/tmp/s", ""), "1|6|unix|/tmp/s|grpc||false");
    }

    #[test]
    fn empty_variables_count_as_absent() {
        let empty = offer(&[("PLUGIN_CLIENT_CERT", ""), ("PLUGIN_UNIX_SOCKET_DIR", ""), ("PLUGIN_MULTIPLEX_GRPC", "")]);
        assert_eq!(empty, offer(&[]));
        assert_eq!(empty.ports, PORTS);
    }

    #[test]
    fn tls_is_left_out_where_the_client_disables_it() {
        assert_eq!(offer(&[("PLUGIN_CLIENT_CERT", "PEM")]).certificate.as_deref(), Some("PEM"));
        assert_eq!(offer(&[("PLUGIN_CLIENT_CERT", "PEM"), ("TF_DISABLE_PLUGIN_TLS", "1")]).certificate, None);
    }

    #[test]
    fn reattach_config_covers_both_registries() {
        let line = reattach_line("unix", "/tmp/it's", 42);
        let json = line.strip_prefix("TF_REATTACH_PROVIDERS='").and_then(|rest| rest.strip_suffix('\''));
        let json = json.expect("quoted").replace(r"'\''", "'");
        let plugins: serde_json::Value = serde_json::from_str(&json).expect("JSON");
        for registry in REGISTRIES {
            let plugin = &plugins[format!("{registry}/{SOURCE}")];
            assert_eq!(plugin["ProtocolVersion"], 6, "{registry}");
            assert_eq!(plugin["Test"], true, "{registry}");
            assert_eq!(plugin["Addr"], serde_json::json!({"Network": "unix", "String": "/tmp/it's"}), "{registry}");
        }
    }

    #[test]
    fn direct_run_help_explains_usage() {
        let text = direct_run_help();
        for part in ["presto-alluxio/starburst", "terraform-provider-starburst_v", "--help", "--debug"] {
            assert!(text.contains(part), "{part}: {text}");
        }
    }
}
