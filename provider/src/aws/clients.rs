//! Builds the AWS clients from the configuration. This may read environment variables and the shared configuration
//! files, but makes no AWS calls.

use aws_config::identity::IdentityCache;
use aws_config::{AppName, BehaviorVersion, Region, SdkConfig};
use starburst_core::ports::{Cancellation, Clock, Identity as _, LocalFiles, Ports, ProgressSink};

use super::autoscaling::AutoScalingClient;
use super::cloudformation::CloudFormationClient;
use super::config::AwsConfig;
use super::credentials::{self, Base};
use super::ec2::Ec2Client;
use super::logs::LogsClient;
use super::lookups::LookupClients;
use super::pricing::PricingClient;
use super::profile::Profiles;
use super::redact::Redactor;
use super::s3::S3Client;
use super::secretsmanager::SecretsClient;
use super::sts::StsClient;
use super::{expiry, http, retry};

/// One client per service.
pub struct Aws {
    /// CloudFormation.
    pub cloud_formation: CloudFormationClient,
    /// EC2 Auto Scaling.
    pub auto_scaling: AutoScalingClient,
    /// EC2.
    pub compute: Ec2Client,
    /// STS.
    pub identity: StsClient,
    /// S3.
    pub objects: S3Client,
    /// Secrets Manager.
    pub secrets: SecretsClient,
    /// Certificate Manager, Route 53, KMS and IAM.
    pub lookups: LookupClients,
    /// CloudWatch Logs.
    pub logs: LogsClient,
    /// The price list.
    pub prices: PricingClient,
    /// Removes secrets from the messages of all clients.
    pub redactor: Redactor,
}

impl Aws {
    /// Combines these clients with the caller's local ports for one operation.
    pub fn ports<'a>(
        &'a self,
        files: &'a dyn LocalFiles,
        clock: &'a dyn Clock,
        cancellation: &'a dyn Cancellation,
        progress: &'a dyn ProgressSink,
    ) -> Ports<'a> {
        Ports {
            cloud_formation: &self.cloud_formation,
            change_sets: &self.cloud_formation,
            auto_scaling: &self.auto_scaling,
            compute: &self.compute,
            identity: &self.identity,
            objects: &self.objects,
            secrets: &self.secrets,
            lookups: &self.lookups,
            prices: &self.prices,
            files,
            clock,
            cancellation,
            progress,
        }
    }
}

/// Builds the clients without calling AWS.
///
/// # Errors
/// A setting is missing or invalid. The message names it.
pub async fn clients(config: &AwsConfig) -> Result<Aws, String> {
    let redactor = Redactor::default();
    if let Some(keys) = &config.static_keys {
        redactor.register(&keys.secret_key);
        keys.token.iter().for_each(|token| redactor.register(token));
    }
    if let Some(password) = config.http_proxy.as_deref().and_then(http::password) {
        redactor.register(password);
    }
    let region = credentials::region(config).await.ok_or_else(|| NO_REGION.to_owned())?;
    let (sdk, expiry) = expiry::tracked(sdk_config(config, region.clone()).await?);
    let endpoint = |service: &str| config.endpoints.get(service).cloned();
    let identity = StsClient::new(&sdk, endpoint("sts"), region.clone(), expiry, redactor.clone());
    Ok(Aws {
        lookups: LookupClients::new(&sdk, config, redactor.clone()),
        logs: LogsClient::new(&sdk, redactor.clone()),
        prices: PricingClient::new(&sdk, config, &region, &identity.partition(), redactor.clone()),
        cloud_formation: CloudFormationClient::new(&sdk, endpoint("cloudformation"), redactor.clone()),
        auto_scaling: AutoScalingClient::new(&sdk, endpoint("autoscaling"), redactor.clone()),
        compute: Ec2Client::new(&sdk, endpoint("ec2"), redactor.clone()),
        identity,
        objects: S3Client::new(&sdk, endpoint("s3"), redactor.clone()),
        secrets: SecretsClient::new(&sdk, endpoint("secretsmanager"), redactor.clone()),
        redactor,
    })
}

const NO_REGION: &str = "no region is configured: set AWS_REGION, the profile's region or the provider's region (Pulumi: `pulumi config set starburst:region REGION`; Terraform: `region` in the provider block; this program's commands: --region)";

async fn sdk_config(config: &AwsConfig, region: String) -> Result<SdkConfig, String> {
    let max_retries = config.max_retries.or_else(retries_of_environment);
    let base = Base {
        http: http::client(config)?,
        region: Region::new(region),
        retries: retry::retries(max_retries),
        timeouts: retry::timeouts(max_retries),
        profiles: Profiles::read(config).await,
    };
    let (timeouts, load_timeout) = if base.profiles.runs_process() {
        (retry::with_credential_process(&base.timeouts), retry::CREDENTIALS + retry::CREDENTIAL_PROCESS)
    } else {
        (base.timeouts.clone(), retry::CREDENTIALS)
    };
    let mut loader = aws_config::defaults(BehaviorVersion::latest())
        .region(base.region.clone())
        .http_client(base.http.clone())
        .retry_config(base.retries.clone())
        .timeout_config(timeouts)
        .stalled_stream_protection(retry::stall_protection())
        .identity_cache(IdentityCache::lazy().load_timeout(load_timeout).build())
        .no_credentials();
    if let Ok(name) = AppName::new(concat!("starburst-provider-", env!("CARGO_PKG_VERSION"))) {
        loader = loader.app_name(name);
    }
    if let Some(files) = super::profile::shared_files(config) {
        loader = loader.profile_files(files);
    }
    if let Some(profile) = &config.profile {
        loader = loader.profile_name(profile);
    }
    if let Some(url) = &config.endpoint_url {
        loader = loader.endpoint_url(url);
    }
    if let Some(fips) = config.use_fips {
        loader = loader.use_fips(fips);
    }
    if let Some(dual) = config.use_dual_stack {
        loader = loader.use_dual_stack(dual);
    }
    let sdk = loader.load().await;
    let mut source = credentials::chain(config, &base, &sdk).await?;
    if let Some(role) = &config.assume_role {
        source = credentials::assume(role, source, config, &sdk).await;
    }
    Ok(sdk.into_builder().credentials_provider(source).build())
}

/// `AWS_MAX_ATTEMPTS` counts the first attempt too.
fn retries_of_environment() -> Option<u32> {
    std::env::var("AWS_MAX_ATTEMPTS").ok()?.trim().parse::<u32>().ok()?.checked_sub(1)
}
