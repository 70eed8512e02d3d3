//! Flags shared by the commands that call AWS. All other settings come from the same sources as for the AWS CLI.

use std::collections::BTreeMap;
use std::process::ExitCode;

use async_trait::async_trait;
use clap::Args;
use starburst_core::failure::{Client, Failure, Message};
use starburst_core::ports::{Cancellation, Ports, Silent};
use starburst_core::stack::arn;
use starburst_core::value::Value;
use starburst_schema::codes::observe::THROTTLED;

use crate::aws::Aws;
use crate::clock::SystemClock;
use crate::files::ProgramFiles;
use crate::system_environment::SystemEnvironment;

/// Region, profile and endpoint flags.
#[derive(Debug, Args)]
pub struct AwsOptions {
    /// AWS region; by default the one in a given ARN, in AWS_REGION or in the profile.
    #[arg(long)]
    region: Option<String>,
    /// Profile in the shared AWS files; by default AWS_PROFILE.
    #[arg(long)]
    profile: Option<String>,
    /// Endpoint URL for all AWS services, for an emulator; by default AWS_ENDPOINT_URL.
    #[arg(long, value_name = "URL")]
    endpoint_url: Option<String>,
}

impl AwsOptions {
    /// Returns the equivalent AWS CLI flags, with the resolved region.
    pub fn flags_for_aws(&self, region: &str) -> Vec<String> {
        let flags = [
            ("region", Some(region)),
            ("profile", self.profile.as_deref()),
            ("endpoint-url", self.endpoint_url.as_deref()),
        ];
        flags.iter().filter_map(|(name, value)| Some(format!("--{name}={}", (*value)?))).collect()
    }

    /// Runs a command that only reads. An ARN in `stack` supplies the default region.
    pub fn read(
        &self,
        stack: &str,
        client: Client,
        command: impl AsyncFnOnce(&Aws, Ports<'_>) -> Result<ExitCode, Failure>,
    ) -> ExitCode {
        let result = async {
            let aws = SystemEnvironment::clients(&self.settings(arn::parse(stack).map(|arn| arn.region))).await?;
            command(&aws, aws.ports(&ProgramFiles::here(), &SystemClock, &NeverCancelled, &Silent)).await
        };
        super::block_on(async { result.await.unwrap_or_else(|failure| report_failure(&failure, client)) })
    }

    /// Converts the flags to a provider configuration. `region` is the fallback for `--region`.
    pub fn settings(&self, region: Option<String>) -> Value {
        let region = self.region.clone().or(region);
        let settings =
            [("region", region), ("profile", self.profile.clone()), ("endpointUrl", self.endpoint_url.clone())];
        let given: BTreeMap<String, Value> =
            settings.into_iter().filter_map(|(name, text)| Some((name.to_owned(), Value::text(text?)))).collect();
        Value::Map(given)
    }
}

pub(super) fn report_failure(failure: &Failure, client: Client) -> ExitCode {
    let mut failure = failure.clone();
    // The usual hint names settings of the provider, which a command does not have.
    if failure.code == &THROTTLED {
        failure.hints = vec![Message::new("run the same command again later")];
    }
    eprintln!("{}", failure.render(client));
    ExitCode::FAILURE
}

/// A cancellation that never fires. CLI commands are canceled by exiting the process.
pub(super) struct NeverCancelled;

#[async_trait]
impl Cancellation for NeverCancelled {
    fn is_cancelled(&self) -> bool {
        false
    }
    async fn cancelled(&self) {
        std::future::pending::<()>().await;
    }
}
