//! Identifies the client's state without reading it. The protocols do not provide this, so it is derived from the
//! environment and the client's metadata files. It keeps two identical programs with separate states from mistaking
//! each other's cluster for the leftover of an interrupted run.

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};

use starburst_core::failure::Client;

/// Variables that decide where a client keeps its state.
const VARIABLES: &[&str] = &[
    "HOME",
    "PULUMI_BACKEND_URL",
    "PULUMI_CREDENTIALS_PATH",
    "PULUMI_HOME",
    "TFC_WORKSPACE_SLUG",
    "TF_DATA_DIR",
    "TF_WORKSPACE",
    "USERPROFILE",
];

/// Terraform backend arguments that locate a state. Other arguments may be credentials.
const LOCATORS: [&str; 13] = [
    "address",
    "bucket",
    "container_name",
    "key",
    "namespace",
    "organization",
    "path",
    "prefix",
    "schema_name",
    "secret_suffix",
    "storage_account_name",
    "workspace_key_prefix",
    "workspaces",
];

/// Local information that determines where a client keeps its state.
#[derive(Debug, Clone, Default)]
pub struct Machine {
    /// Host name.
    pub host: String,
    /// The folder in which the client runs.
    pub folder: PathBuf,
    /// Environment variables that are set and not empty.
    pub variables: BTreeMap<String, String>,
}

impl Machine {
    /// Returns this machine, as the process sees it.
    #[must_use]
    pub fn here() -> Self {
        let set = |name: &&str| Some(((*name).to_owned(), std::env::var(name).ok().filter(|text| !text.is_empty())?));
        Self {
            host: gethostname::gethostname().to_string_lossy().into_owned(),
            folder: std::env::current_dir().unwrap_or_default(),
            variables: VARIABLES.iter().filter_map(set).collect(),
        }
    }

    /// Returns Terraform's data directory, which `terraform init` populates.
    #[must_use]
    pub fn terraform_data(&self) -> PathBuf {
        self.folder.join(self.variable("TF_DATA_DIR").unwrap_or(".terraform"))
    }

    fn variable(&self, name: &str) -> Option<&str> {
        self.variables.get(name).map(String::as_str)
    }
}

/// Returns a best-effort identifier of the state. It contains no secrets, and only its digest leaves the plugin.
#[must_use]
pub fn describe(client: Client, machine: &Machine) -> String {
    match client {
        Client::Pulumi => of_pulumi(machine),
        Client::Terraform => of_terraform(machine),
    }
}

/// Combines the backend and the workspace. Adds the configuration folder unless the state is in a bucket, and the host
/// name if no backend is recorded.
/// Source: Terraform, "Initialize the working directory": the data folder records the active workspace and the backend.
/// HCP Terraform, "Run environment": `TFC_WORKSPACE_SLUG`; the folder has another name in each of its runs.
fn of_terraform(machine: &Machine) -> String {
    if let Some(slug) = machine.variable("TFC_WORKSPACE_SLUG") {
        return format!("hcp:{slug}");
    }
    let data = machine.terraform_data();
    let selected = || std::fs::read_to_string(data.join("environment")).ok();
    let workspace = machine.variable("TF_WORKSPACE").map(str::to_owned).or_else(selected).unwrap_or_default();
    let workspace = Some(workspace.trim()).filter(|name| !name.is_empty()).unwrap_or("default");
    let folder = machine.folder.display();
    let Ok(recorded) = std::fs::read(data.join("terraform.tfstate")) else {
        return format!("terraform:{}:{workspace}:{folder}", machine.host);
    };
    let recorded: serde_json::Value = serde_json::from_slice(&recorded).unwrap_or_default();
    let (kind, config) = (&recorded["backend"]["type"], &recorded["backend"]["config"]);
    let place = LOCATORS.map(|name| config[name].as_str().map_or_else(|| config[name].to_string(), without_secrets));
    let folder = if config["bucket"].is_string() { String::new() } else { folder.to_string() };
    format!("terraform:{kind}:{place:?}:{workspace}:{folder}")
}

/// Returns the backend URL, plus the host name for a local backend. The URN identifies the project and stack.
/// Source: Pulumi, "State and backends": `PULUMI_BACKEND_URL`, else the backend of the last `pulumi login`.
fn of_pulumi(machine: &Machine) -> String {
    let backend = machine.variable("PULUMI_BACKEND_URL").map(str::to_owned).or_else(|| last_login(machine));
    let backend = without_secrets(&backend.unwrap_or_default());
    let host = if backend.starts_with("file:") { machine.host.as_str() } else { "" };
    format!("pulumi:{host}:{backend}")
}

fn last_login(machine: &Machine) -> Option<String> {
    let home =
        || Some(Path::new(machine.variable("HOME").or_else(|| machine.variable("USERPROFILE"))?).join(".pulumi"));
    let named = machine.variable("PULUMI_CREDENTIALS_PATH").or_else(|| machine.variable("PULUMI_HOME"));
    let folder = named.map(PathBuf::from).or_else(home)?;
    let credentials = std::fs::read(folder.join("credentials.json")).ok()?;
    let credentials: serde_json::Value = serde_json::from_slice(&credentials).ok()?;
    credentials.get("current")?.as_str().map(str::to_owned)
}

/// Strips the user, password and query from a URL. A database backend's URL can contain a password.
fn without_secrets(address: &str) -> String {
    let address = address.split(['?', '#']).next().unwrap_or_default();
    match address.split_once("://") {
        Some((scheme, rest)) => {
            let (authority, path) = rest.find('/').map_or((rest, ""), |at| rest.split_at(at));
            format!("{scheme}://{}{path}", authority.rsplit('@').next().unwrap_or_default())
        }
        None => address.to_owned(),
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    fn machine(folder: &Path, variables: &[(&str, &str)]) -> Machine {
        let variables = variables.iter().map(|(name, value)| ((*name).to_owned(), (*value).to_owned())).collect();
        Machine { host: "laptop".to_owned(), folder: folder.to_owned(), variables }
    }

    #[test]
    fn a_state_in_a_bucket_is_known_by_its_key_in_any_folder() {
        let of_key = |key: &str| {
            let folder = tempfile::tempdir().expect("a folder");
            let recorded = serde_json::json!({ "backend": { "type": "s3", "config": { "bucket": "b", "key": key, "secret_key": "canary" } } });
            std::fs::create_dir(folder.path().join(".terraform")).expect("the data folder");
            std::fs::write(folder.path().join(".terraform/terraform.tfstate"), recorded.to_string())
                .expect("the record");
            describe(Client::Terraform, &Machine { folder: folder.path().to_owned(), ..Machine::default() })
        };
        assert_eq!(of_key("dev"), of_key("dev"));
        assert_ne!(of_key("dev"), of_key("prod"));
        assert!(!of_key("dev").contains("canary"));
    }

    #[test]
    fn workspaces_and_copies_of_a_folder_are_other_states() -> std::io::Result<()> {
        let (one, copy) = (tempfile::tempdir()?, tempfile::tempdir()?);
        let of = |folder: &Path, variables: &[(&str, &str)]| describe(Client::Terraform, &machine(folder, variables));
        let before = of(one.path(), &[]);
        assert_eq!(before, of(one.path(), &[("TF_WORKSPACE", "default")]));
        assert_ne!(before, of(copy.path(), &[]));
        std::fs::create_dir(one.path().join(".terraform"))?;
        std::fs::write(one.path().join(".terraform/environment"), "prod")?;
        assert_ne!(before, of(one.path(), &[]));
        assert_eq!(of(one.path(), &[]), of(one.path(), &[("TF_WORKSPACE", "prod")]));
        Ok(())
    }

    #[test]
    fn a_state_elsewhere_is_the_same_from_every_machine() -> std::io::Result<()> {
        let folder = tempfile::tempdir()?;
        let from = |host: &str| {
            describe(
                Client::Terraform,
                &Machine { host: host.to_owned(), folder: folder.path().to_owned(), ..Machine::default() },
            )
        };
        assert_ne!(from("a"), from("b"));
        std::fs::create_dir(folder.path().join(".terraform"))?;
        std::fs::write(folder.path().join(".terraform/terraform.tfstate"), "{}")?;
        assert_eq!(from("a"), from("b"));
        let run = |folder: &str| {
            describe(Client::Terraform, &machine(Path::new(folder), &[("TFC_WORKSPACE_SLUG", "org/prod")]))
        };
        assert_eq!(run("/runs/1"), run("/runs/2"));
        Ok(())
    }

    #[test]
    fn backends_of_pulumi_differ_and_their_passwords_stay_out() -> std::io::Result<()> {
        let home = tempfile::tempdir()?;
        let with = |variables: &[(&str, &str)]| describe(Client::Pulumi, &machine(Path::new("/"), variables));
        let home_path = home.path().to_string_lossy().into_owned();
        assert_eq!(with(&[("PULUMI_HOME", &home_path)]), "pulumi::");
        std::fs::write(home.path().join("credentials.json"), r#"{"current": "file://~", "accessTokens": {"a": "t"}}"#)?;
        assert_eq!(with(&[("PULUMI_HOME", &home_path)]), "pulumi:laptop:file://~");
        let url = "postgres://ada:s3cret@db.internal/pulumi?sslpassword=s3cret";
        assert_eq!(with(&[("PULUMI_BACKEND_URL", url)]), "pulumi::postgres://db.internal/pulumi");
        Ok(())
    }
}
