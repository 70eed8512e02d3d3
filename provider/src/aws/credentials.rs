//! Resolves credentials and the region in the same order as the AWS CLI. The instance metadata service comes last and
//! has a short timeout. Credentials are not resolved until the first call.

use std::time::Duration;

use aws_config::ecs::EcsCredentialsProvider;
use aws_config::environment::EnvironmentVariableCredentialsProvider;
use aws_config::imds;
use aws_config::imds::credentials::ImdsCredentialsProvider;
use aws_config::meta::credentials::CredentialsProviderChain;
use aws_config::meta::region::ProvideRegion;
use aws_config::profile::{ProfileFileCredentialsProvider, ProfileFileRegionProvider};
use aws_config::provider_config::ProviderConfig;
use aws_config::retry::RetryConfig;
use aws_config::sts::AssumeRoleProvider;
use aws_config::timeout::TimeoutConfig;
use aws_config::web_identity_token::{StaticConfiguration, WebIdentityTokenCredentialsProvider};
use aws_config::{BehaviorVersion, Region, SdkConfig};
use aws_credential_types::Credentials;
use aws_credential_types::provider::error::CredentialsError;
use aws_credential_types::provider::{ProvideCredentials, SharedCredentialsProvider, future};
use aws_smithy_runtime_api::client::http::SharedHttpClient;
use starburst_core::ports::NO_CREDENTIALS;

use super::config::{AssumeRole, AwsConfig};
use super::profile::{Profiles, RoleSource, shared_files};

/// Environment variables for the region, in order of precedence.
const REGION_VARIABLES: [&str; 2] = ["AWS_REGION", "AWS_DEFAULT_REGION"];
/// Without a metadata service the packets are dropped, so this timeout delays the error for missing credentials.
const METADATA_CONNECT: Duration = Duration::from_secs(1);
/// Timeout for a whole request to the metadata service.
const METADATA: Duration = Duration::from_secs(3);

/// The sources of the default chain, for the error message.
const SOURCES: &str = "the environment, the shared files, an identity token, the container's or the instance's role";

/// Client settings for credential sources that make their own calls, such as to STS.
pub struct Base {
    /// The HTTP client of all services.
    pub http: SharedHttpClient,
    /// The region of the configuration.
    pub region: Region,
    /// Retry policy.
    pub retries: RetryConfig,
    /// Call timeouts.
    pub timeouts: TimeoutConfig,
    /// The selected profile and its sources.
    pub profiles: Profiles,
}

/// Returns the region from the configuration, the environment or the profile. Never calls the metadata service.
pub async fn region(config: &AwsConfig) -> Option<String> {
    let given = config.region.clone().filter(|region| !region.is_empty());
    let variables = || REGION_VARIABLES.iter().filter_map(|name| std::env::var(name).ok());
    if let Some(region) = given.or_else(|| variables().find(|region| !region.is_empty())) {
        return Some(region);
    }
    let mut profile = ProfileFileRegionProvider::builder();
    if let Some(files) = shared_files(config) {
        profile = profile.profile_files(files);
    }
    if let Some(name) = &config.profile {
        profile = profile.profile_name(name);
    }
    profile.build().region().await.map(|region| region.to_string())
}

/// Returns the first configured credential source: static keys, web identity or profile. Falls back to the default
/// chain.
///
/// # Errors
/// Only one of the access key and the secret key is set.
pub async fn chain(config: &AwsConfig, base: &Base, sdk: &SdkConfig) -> Result<SharedCredentialsProvider, String> {
    let provider = provider_config(config, base);
    if let Some(keys) = &config.static_keys {
        if keys.access_key.is_empty() || keys.secret_key.is_empty() {
            return Err("accessKey and secretKey must be set together".to_owned());
        }
        let keys = Credentials::new(&keys.access_key, &keys.secret_key, keys.token.clone(), None, "configuration");
        return Ok(SharedCredentialsProvider::new(keys));
    }
    if let Some(identity) = &config.web_identity {
        let token = StaticConfiguration {
            web_identity_token_file: identity.token_file.clone(),
            role_arn: identity.role_arn.clone(),
            session_name: identity.session_name.clone().unwrap_or_else(|| "starburst-provider".to_owned()),
        };
        let source =
            WebIdentityTokenCredentialsProvider::builder().configure(&provider).static_configuration(token).build();
        return Ok(SharedCredentialsProvider::new(source));
    }
    let role = base
        .profiles
        .role_with_duration()
        .and_then(|(role, source)| Some((role, role_source(source, config, &provider)?)));
    let profile = base.profiles.watch(match role {
        Some((role, source)) => assume(&role, source, config, sdk).await,
        None => profile_source(config.profile.as_deref(), config, &provider),
    });
    if let Some(name) = &config.profile {
        let absent = format!("the shared files contain no profile {name} with credentials");
        return Ok(SharedCredentialsProvider::new(Explained { source: profile, absent }));
    }
    let token = WebIdentityTokenCredentialsProvider::builder().configure(&provider).build();
    let container = EcsCredentialsProvider::builder().configure(&provider).build();
    let chain = CredentialsProviderChain::first_try("Environment", EnvironmentVariableCredentialsProvider::new())
        .or_else("Profile", profile)
        .or_else("WebIdentityToken", token)
        .or_else("EcsContainer", container)
        .or_else("Ec2InstanceMetadata", metadata_source(&provider));
    Ok(SharedCredentialsProvider::new(Explained {
        source: chain,
        absent: format!("{NO_CREDENTIALS}: not in {SOURCES}"),
    }))
}

/// Wraps a credential source to replace the SDK's "the provider was not enabled" with a useful message. Also ignores an
/// empty session token, as the AWS CLI does.
#[derive(Debug)]
struct Explained<T> {
    source: T,
    absent: String,
}

impl<T: ProvideCredentials> ProvideCredentials for Explained<T> {
    fn provide_credentials<'a>(&'a self) -> future::ProvideCredentials<'a>
    where
        Self: 'a,
    {
        future::ProvideCredentials::new(async move {
            self.source.provide_credentials().await.map(without_empty_token).map_err(|error| match error {
                CredentialsError::CredentialsNotLoaded(_) => CredentialsError::not_loaded(self.absent.clone()),
                other => other,
            })
        })
    }
}

fn without_empty_token(found: Credentials) -> Credentials {
    if found.session_token().is_none_or(|token| !token.trim().is_empty()) {
        return found;
    }
    Credentials::new(found.access_key_id(), found.secret_access_key(), None, found.expiry(), "keys without a token")
}

/// Returns the credentials of a role that `caller` assumes.
pub async fn assume(
    role: &AssumeRole,
    caller: SharedCredentialsProvider,
    config: &AwsConfig,
    sdk: &SdkConfig,
) -> SharedCredentialsProvider {
    let mut caller = sdk.to_builder().credentials_provider(caller);
    if let Some(url) = config.endpoints.get("sts") {
        caller = caller.endpoint_url(url);
    }
    let mut source = AssumeRoleProvider::builder(&role.role_arn)
        .configure(&caller.build())
        .session_name(role.session_name.as_deref().unwrap_or("starburst-provider"));
    if let Some(id) = &role.external_id {
        source = source.external_id(id);
    }
    if let Some(duration) = role.duration {
        source = source.session_length(duration);
    }
    SharedCredentialsProvider::new(source.build().await)
}

fn role_source(
    source: RoleSource<'_>,
    config: &AwsConfig,
    provider: &ProviderConfig,
) -> Option<SharedCredentialsProvider> {
    Some(match source {
        RoleSource::Keys(keys) => SharedCredentialsProvider::new(keys),
        RoleSource::Profile(name) => profile_source(Some(name), config, provider),
        RoleSource::Named(name) => match name.to_lowercase().as_str() {
            "environment" => SharedCredentialsProvider::new(EnvironmentVariableCredentialsProvider::new()),
            "ec2instancemetadata" => SharedCredentialsProvider::new(metadata_source(provider)),
            "ecscontainer" => {
                SharedCredentialsProvider::new(EcsCredentialsProvider::builder().configure(provider).build())
            }
            _ => return None,
        },
    })
}

fn provider_config(config: &AwsConfig, base: &Base) -> ProviderConfig {
    ProviderConfig::without_region()
        .with_region(Some(base.region.clone()))
        .with_http_client(base.http.clone())
        .with_retry_config(base.retries.clone())
        .with_timeout_config(base.timeouts.clone())
        .with_use_fips(config.use_fips)
        .with_use_dual_stack(config.use_dual_stack)
        .with_behavior_version(Some(BehaviorVersion::latest()))
}

fn profile_source(name: Option<&str>, config: &AwsConfig, provider: &ProviderConfig) -> SharedCredentialsProvider {
    let mut source = ProfileFileCredentialsProvider::builder().configure(provider);
    if let Some(files) = shared_files(config) {
        source = source.profile_files(files);
    }
    if let Some(name) = name {
        source = source.profile_name(name);
    }
    SharedCredentialsProvider::new(source.build())
}

fn metadata_source(provider: &ProviderConfig) -> ImdsCredentialsProvider {
    let client = imds::Client::builder()
        .configure(provider)
        .max_attempts(1)
        .connect_timeout(METADATA_CONNECT)
        .read_timeout(METADATA_CONNECT)
        .operation_timeout(METADATA)
        .build();
    ImdsCredentialsProvider::builder().configure(provider).imds_client(client).build()
}

#[cfg(test)]
mod tests {
    use super::super::config::StaticKeys;
    use super::super::{http, retry};
    use super::*;

    fn base(config: &AwsConfig) -> Base {
        Base {
            http: http::client(config).expect("an HTTP client"),
            region: Region::new("us-east-1"),
            retries: retry::retries(Some(0)),
            timeouts: retry::timeouts(Some(0)),
            profiles: Profiles::default(),
        }
    }

    #[tokio::test]
    async fn a_given_region_wins() {
        let config = AwsConfig { region: Some("eu-west-3".into()), ..AwsConfig::default() };
        assert_eq!(region(&config).await.as_deref(), Some("eu-west-3"));
    }

    #[tokio::test]
    async fn half_a_key_is_refused() {
        let keys = StaticKeys { access_key: "AKID".into(), ..StaticKeys::default() };
        let config = AwsConfig { static_keys: Some(keys), ..AwsConfig::default() };
        let error = chain(&config, &base(&config), &SdkConfig::builder().build()).await.expect_err("refused");
        assert!(error.contains("secretKey"), "{error}");
    }

    #[tokio::test]
    async fn an_empty_session_token_of_a_profile_is_none() {
        let folder = tempfile::tempdir().expect("a folder");
        let (file, empty) = (folder.path().join("credentials"), folder.path().join("config"));
        std::fs::write(&empty, "").expect("written");
        for (written, token) in [("", None), ("made-up", Some("made-up"))] {
            let keys = "aws_access_key_id = AKID\naws_secret_access_key = made-up";
            std::fs::write(&file, format!("[team]\n{keys}\naws_session_token = {written}\n")).expect("written");
            let config = AwsConfig {
                profile: Some("team".into()),
                shared_credentials_files: vec![file.clone()],
                shared_config_files: vec![empty.clone()],
                ..AwsConfig::default()
            };
            let found = chain(&config, &base(&config), &SdkConfig::builder().build())
                .await
                .expect("a source")
                .provide_credentials()
                .await
                .expect("keys");
            assert_eq!((found.access_key_id(), found.session_token()), ("AKID", token));
        }
    }

    #[test]
    fn default_files_are_left_to_the_sdk() {
        assert!(shared_files(&AwsConfig::default()).is_none());
        let config = AwsConfig { shared_config_files: vec!["here".into()], ..AwsConfig::default() };
        assert!(shared_files(&config).is_some());
    }
}
