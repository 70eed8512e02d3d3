//! The settings of a profile that the AWS CLI follows and the SDK does not.

use std::time::Duration;

use aws_config::profile::{self, Profile};
use aws_credential_types::Credentials;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{self, ProvideCredentials, SharedCredentialsProvider, future};
use aws_smithy_types::error::display::DisplayErrorContext;
use tokio::sync::Mutex;
use tokio::time::{Instant, timeout};

use super::config::{AssumeRole, AwsConfig};
use super::{call_error, retry};

/// Calls that waited for the same `credential_process` get its failure for this long, so that it asks a person once.
const SHARED_FAILURE: Duration = Duration::from_secs(5);

/// The selected profile, and those that it takes its credentials from.
#[derive(Default)]
pub struct Profiles(Vec<Profile>);

/// The credentials with which a profile's role is assumed.
pub enum RoleSource<'a> {
    /// The keys of its `source_profile`. They win over any role of that profile.
    Keys(Credentials),
    /// The name of a `source_profile` without keys.
    Profile(&'a str),
    /// A `credential_source`.
    Named(&'a str),
}

impl Profiles {
    /// Reads the shared files. The SDK reports their mistakes at the first call.
    pub async fn read(config: &AwsConfig) -> Self {
        let (files, selected) = (shared_files(config).unwrap_or_default(), config.profile.clone().map(Into::into));
        let Ok(all) = profile::load(&Default::default(), &Default::default(), &files, selected).await else {
            return Self::default();
        };
        let (mut chain, mut next) = (Vec::new(), all.get_profile(all.selected_profile()));
        while let Some(profile) = next.filter(|profile| !chain.contains(*profile)) {
            chain.push(profile.clone());
            next = profile.get("role_arn").and(profile.get("source_profile")).and_then(|name| all.get_profile(name));
        }
        Self(chain)
    }

    /// Returns whether credentials come from a process, which may wait for a person.
    #[must_use]
    pub fn runs_process(&self) -> bool {
        self.0.last().is_some_and(|profile| profile.get("credential_process").is_some())
    }

    /// Returns the selected profile's role if it has `duration_seconds`. Like the AWS CLI, ignores an invalid number.
    #[must_use]
    pub fn role_with_duration(&self) -> Option<(AssumeRole, RoleSource<'_>)> {
        let profile = self.0.first()?;
        let text = |name| profile.get(name).map(str::to_owned);
        let role = AssumeRole {
            role_arn: text("role_arn")?,
            session_name: text("role_session_name"),
            external_id: text("external_id"),
            duration: Some(Duration::from_secs(text("duration_seconds")?.parse().ok()?)),
        };
        let source = match (profile.get("source_profile"), profile.get("credential_source")) {
            (Some(name), None) => match keys(self.0.iter().find(|one| one.name() == name)?) {
                Some(keys) => RoleSource::Keys(keys),
                None => RoleSource::Profile(self.0.get(1)?.name()),
            },
            (None, Some(name)) => RoleSource::Named(name),
            _ => return None,
        };
        Some((role, source))
    }

    /// Wraps the source of these profiles' credentials.
    #[must_use]
    pub fn watch(&self, source: SharedCredentialsProvider) -> Watched {
        let has_mfa = self.0.iter().any(|profile| profile.get("role_arn").and(profile.get("mfa_serial")).is_some());
        let name = self.0.first().map(|profile| profile.name().to_owned()).unwrap_or_default();
        Watched { source, name, has_mfa, runs_process: self.runs_process(), failure: Mutex::default() }
    }
}

fn keys(profile: &Profile) -> Option<Credentials> {
    let token = profile.get("aws_session_token").filter(|token| !token.is_empty()).map(str::to_owned);
    Some(Credentials::new(
        profile.get("aws_access_key_id")?,
        profile.get("aws_secret_access_key")?,
        token,
        None,
        "profile",
    ))
}

/// A profile's credentials, with errors that name the setting at fault.
#[derive(Debug)]
pub struct Watched {
    source: SharedCredentialsProvider,
    name: String,
    has_mfa: bool,
    runs_process: bool,
    failure: Mutex<Option<(Instant, String)>>,
}

impl Watched {
    async fn load(&self) -> provider::Result {
        let name = &self.name;
        let mut failure = self.failure.lock().await;
        if let Some((_, message)) = failure.as_ref().filter(|(at, _)| at.elapsed() < SHARED_FAILURE) {
            return Err(CredentialsError::provider_error(message.clone()));
        }
        let message = match timeout(retry::CREDENTIAL_PROCESS, self.source.provide_credentials()).await {
            Err(_) => format!(
                "the credential_process of profile {name} did not finish within {} seconds",
                retry::CREDENTIAL_PROCESS.as_secs()
            ),
            Ok(Err(error)) if self.has_mfa && DisplayErrorContext(&error).to_string().contains("AccessDenied") => {
                format!(
                    "profile {name} needs an MFA code (mfa_serial), and the provider cannot ask for one; run `aws sts \
                 get-caller-identity --profile {name}` to enter it, and use a second profile with `credential_process = \
                 aws configure export-credentials --profile {name}`"
                )
            }
            Ok(Err(error)) if self.runs_process && !call_error::kind_of_credentials(&error).is_transient() => {
                call_error::chain(&error)
            }
            Ok(result) => return result,
        };
        *failure = Some((Instant::now(), message.clone()));
        Err(CredentialsError::provider_error(message))
    }
}

impl ProvideCredentials for Watched {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        future::ProvideCredentials::new(self.load())
    }
}

#[expect(deprecated, reason = "the only type that the SDK's own loader takes for other files")]
type Files = aws_config::profile::profile_file::ProfileFiles;

/// Returns the configured shared files, or `None` for the defaults. If only configuration files or only credentials
/// files are set, the other kind keeps its default.
#[expect(deprecated, reason = "see Files")]
pub fn shared_files(config: &AwsConfig) -> Option<Files> {
    use aws_config::profile::profile_file::ProfileFileKind as Kind;
    if config.shared_config_files.is_empty() && config.shared_credentials_files.is_empty() {
        return None;
    }
    let mut files = Files::builder();
    if config.shared_config_files.is_empty() {
        files = files.include_default_config_file(true);
    }
    if config.shared_credentials_files.is_empty() {
        files = files.include_default_credentials_file(true);
    }
    for path in &config.shared_config_files {
        files = files.with_file(Kind::Config, path);
    }
    for path in &config.shared_credentials_files {
        files = files.with_file(Kind::Credentials, path);
    }
    Some(files.build())
}
