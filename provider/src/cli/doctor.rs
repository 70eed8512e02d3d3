//! The `doctor` command: checks whether this machine, its credentials and the account can create a cluster. Makes only
//! read calls and EC2 dry runs.

use std::convert::Infallible;
use std::process::ExitCode;

use anstyle::{AnsiColor, Style};
use clap::Args;
use starburst_core::cluster::{self, CheckRequest, Context, Inputs, PreviewUse, Requester, StackNaming};
use starburst_core::failure::{Client, Failure, Severity, Violation};
use starburst_core::ports::{
    AutoScaling as _, CallError, CallErrorKind, CallResult, Clock as _, CloudFormation as _, Compute as _,
    Identity as _, NO_CREDENTIALS, ObjectStore as _, Silent,
};
use starburst_core::template;
use starburst_core::time::Millis;
use starburst_core::value::Value;
use starburst_schema::fields::{alluxio, ec2, network};
use starburst_schema::format::s3_parts;

use super::aws_options::{AwsOptions, NeverCancelled, report_failure};
use crate::aws::Aws;
use crate::aws::dry_run::DryRun;
use crate::clock::SystemClock;
use crate::files::{self, ProgramFiles};
use crate::system_environment;
use crate::system_environment::SystemEnvironment;

/// Name of a nonexistent resource, looked up to test read permissions.
const PROBE_NAME: &str = "starburst-doctor";
/// Default create timeout. Credentials with less time left may expire during the operation.
const CREATE_TIMEOUT: Millis = Millis::from_seconds(60 * 60);
/// Default instance types of a cluster.
const TYPES: [&str; 2] = ["r4.4xlarge", "m5.large"];

/// Arguments of `doctor`.
#[derive(Debug, Args)]
pub struct Doctor {
    #[command(flatten)]
    aws: AwsOptions,
    /// Subnet for the cluster (`network.subnetId`).
    #[arg(long, value_name = "ID")]
    subnet: Option<String>,
    /// Bucket of `alluxio.s3RootMount` or `stack.assetBucket`, by name or as an s3:// URI.
    #[arg(long, value_name = "NAME", value_parser = bucket_name)]
    bucket: Option<String>,
    /// YAML or JSON file with the inputs of a new cluster, under their Pulumi names.
    #[arg(long, value_name = "FILE", value_parser = read_inputs)]
    inputs: Option<Value>,
}

/// The end of the help text.
pub const AFTER_HELP: &str = "\
This command creates nothing. It only reads, and makes EC2 calls with DryRun, which test permissions. It cannot test \
permissions for IAM, Secrets Manager, CloudWatch and changes in Auto Scaling. The command `permissions` prints all \
that you need.

Exit status: 0 if nothing is wrong, otherwise 1.";

/// Runs all checks and prints the results.
pub fn run(doctor: &Doctor, client: Client) -> ExitCode {
    super::block_on(async { examine(doctor, client).await.unwrap_or_else(|failure| report_failure(&failure, client)) })
}

async fn examine(doctor: &Doctor, client: Client) -> Result<ExitCode, Failure> {
    let mut report = Report::default();
    report.pass("plugin", &format!("{}, template version {}", env!("CARGO_PKG_VERSION"), template::VERSION));
    let aws = SystemEnvironment::clients(&doctor.aws.settings(None)).await?;
    report.pass("region", &aws.identity.region());
    if !credentials(&aws, &mut report).await {
        return Ok(report.end());
    }
    reads(doctor, &aws, &mut report).await;
    dry_runs(doctor, &aws, &mut report).await;
    // A preview would repeat a missing subnet or bucket.
    if doctor.inputs.is_some() || report.failures == 0 && (doctor.subnet.is_some() || doctor.bucket.is_some()) {
        preview(doctor, &aws, client, &mut report).await?;
    }
    Ok(report.end())
}

/// Reports the caller's identity and returns whether the credentials work. All other checks depend on them.
async fn credentials(aws: &Aws, report: &mut Report) -> bool {
    let caller = match aws.identity.caller().await {
        Ok(caller) => caller,
        Err(error) => {
            report.fail("credentials", &error_text(&error), fix(&error));
            return false;
        }
    };
    report.pass("credentials", &format!("{} in account {}", caller.arn, caller.account));
    if let Some(end) = aws.identity.credentials_expire() {
        let left = end - SystemClock.now();
        if left < CREATE_TIMEOUT {
            let why = format!("they expire in {left}, and a create may take {CREATE_TIMEOUT}");
            report.warn("credentials", &why, "renew them first; if they expire, the next run continues");
        }
    }
    true
}

async fn reads(doctor: &Doctor, aws: &Aws, report: &mut Report) {
    let stack = aws.cloud_formation.describe_stack(PROBE_NAME).await;
    report.record("cloudformation:DescribeStacks", stack.map(|_| String::new()));
    let groups = aws.auto_scaling.groups(&[PROBE_NAME.to_owned()]).await;
    report.record("autoscaling:DescribeAutoScalingGroups", groups.map(|_| String::new()));
    let types: Vec<String> = TYPES.iter().map(|name| (*name).to_owned()).collect();
    let known = aws.compute.instance_types(&types).await;
    report.record(
        "ec2:DescribeInstanceTypes",
        known.map(|known| format!("{} of {} available in this region", known.len(), TYPES.len())),
    );
    if let Some(bucket) = &doctor.bucket {
        let found = aws.objects.bucket(bucket).await;
        report.record("s3:ListBucket", found.map(|region| format!("{bucket} {}", region.unwrap_or_default())));
    }
}

async fn dry_runs(doctor: &Doctor, aws: &Aws, report: &mut Report) {
    let mut zone = format!("{}a", aws.identity.region());
    let mut vpc = None;
    if let Some(id) = &doctor.subnet {
        match aws.compute.subnet(id).await {
            Ok(Some(subnet)) => {
                let free =
                    format!("{} {} in {}, {} addresses free", id, subnet.cidr, subnet.zone, subnet.free_addresses);
                report.pass("subnet", &free);
                zone.clone_from(&subnet.zone);
                vpc = Some(subnet.vpc_id);
            }
            Ok(None) => report.fail("subnet", &format!("{id} was not found"), "check its id, region and account"),
            Err(error) => report.record("ec2:DescribeSubnets", Err(error)),
        }
    }
    let mut all =
        vec![DryRun::CreateSecurityGroup(vpc.clone()), DryRun::CreateVolume(zone), DryRun::CreateLaunchTemplate];
    match (&doctor.subnet, &vpc) {
        (Some(subnet), Some(_)) => all.push(DryRun::CreateNetworkInterface(subnet.clone())),
        (Some(_), None) => report.skipped("ec2:CreateNetworkInterface", "skipped: the subnet could not be read"),
        (None, _) => report.skipped("ec2:CreateNetworkInterface", "skipped: requires --subnet"),
    }
    match aws.compute.newest_image("x86_64").await {
        Ok(Some(image)) => {
            report.pass("ec2:DescribeImages", &format!("newest Amazon Linux 2023 is {}", image.id));
            all.push(DryRun::RunInstances(image.id, doctor.subnet.clone().filter(|_| vpc.is_some())));
        }
        Ok(None) => report.skipped("ec2:RunInstances", "skipped: no Amazon Linux 2023 image in this region"),
        Err(error) => report.record("ec2:DescribeImages", Err(error)),
    }
    for what in all {
        let name = format!("ec2:{}", what.action());
        match aws.compute.check_permission(&what).await {
            Err(error) if error.kind != CallErrorKind::Denied => {
                report.warn(
                    &name,
                    &format!("the dry run was inconclusive: {}", error_text(&error)),
                    "the command `permissions` prints what you need",
                );
            }
            response => report.record(&name, response.map(|()| "allowed (dry run)".to_owned())),
        }
    }
}

/// Runs the checks of a preview. Without a file, the inputs that no flag sets count as not known yet.
async fn preview(doctor: &Doctor, aws: &Aws, client: Client, report: &mut Report) -> Result<(), Failure> {
    let mut inputs = doctor.inputs.clone().map(Inputs::from).unwrap_or_default();
    if doctor.inputs.is_none() {
        for field in
            [&network::SUBNET_ID, &alluxio::S3_ROOT_MOUNT, &ec2::WORKER_INSTANCE_TYPE, &ec2::COORDINATOR_INSTANCE_TYPE]
        {
            inputs.set(field, Value::Unknown);
        }
        inputs.set(&ec2::WORKER_COUNT, Value::integer(1));
    }
    if let Some(subnet) = &doctor.subnet {
        inputs.set(&network::SUBNET_ID, Value::text(subnet));
    }
    if let Some(bucket) = &doctor.bucket {
        inputs.set(&alluxio::S3_ROOT_MOUNT, Value::text(format!("s3://{bucket}/")));
    }
    let (requester, naming) = (Requester::new(client, PROBE_NAME), StackNaming::Propose(PROBE_NAME.to_owned()));
    let checked =
        cluster::check(&CheckRequest { requester: &requester, inputs: &inputs, prior: None, naming: &naming });
    let mut violations = checked.violations;
    if violations.iter().all(|violation| violation.severity != Severity::Error) {
        let (files, settings) = (ProgramFiles::here(), system_environment::settings(&doctor.aws.settings(None)));
        let context = Context::new(aws.ports(&files, &SystemClock, &NeverCancelled, &Silent), &requester, &settings);
        match cluster::preview(context, None, &checked.inputs, PreviewUse::Shown).await {
            Ok(previewed) => violations.extend(previewed.plan.violations),
            Err(failure) if failure.violations.is_empty() => return Err(failure),
            Err(failure) => violations.extend(failure.violations),
        }
    }
    if violations.is_empty() {
        report.pass("preview", "no mistakes found");
    }
    for Violation { code, severity, path, message, instead } in violations {
        let line = if severity == Severity::Error { Report::fail } else { Report::warn };
        line(
            report,
            &path.render(client.casing()),
            &format!("{} ({code})", message.render(client)),
            &instead.render(client),
        );
    }
    Ok(())
}

fn bucket_name(text: &str) -> Result<String, Infallible> {
    Ok(s3_parts(text).map_or(text, |(bucket, _)| bucket).to_owned())
}

fn read_inputs(file: &str) -> Result<Value, String> {
    let text = files::read_text(file.as_ref()).map_err(|error| error.to_string())?;
    Ok(Value::from(&template::document::parse(&text)?.0))
}

fn error_text(error: &CallError) -> String {
    match error.code.as_str() {
        "" => error.message.clone(),
        code => format!("{code}: {}", error.message),
    }
}

fn fix(error: &CallError) -> &'static str {
    match error.kind {
        CallErrorKind::Denied => {
            "allow this action for the caller; the command `permissions caller` prints the whole policy"
        }
        CallErrorKind::Credentials if error.message.contains(NO_CREDENTIALS) => {
            "select a profile with --profile or AWS_PROFILE, or create one with `aws configure sso`"
        }
        CallErrorKind::Credentials => {
            "log in again (`aws sso login`, or new keys), or use another profile with --profile"
        }
        CallErrorKind::Transport => "check the network, DNS, HTTPS_PROXY and AWS_CA_BUNDLE on this machine",
        CallErrorKind::NotFound => "check its name, region and account",
        _ => "try again; STARBURST_LOG=debug shows each call",
    }
}

/// Prints each result and counts failures and warnings.
#[derive(Default)]
struct Report {
    failures: usize,
    warnings: usize,
}

impl Report {
    fn line(mark: &str, color: AnsiColor, name: &str, text: &str) {
        let style = Style::new().fg_color(Some(color.into())).bold();
        anstream::println!("{style}{mark:<5}{style:#} {name:<37} {text}");
    }

    fn pass(&mut self, name: &str, text: &str) {
        Self::line("ok", AnsiColor::Green, name, text);
    }

    fn skipped(&mut self, name: &str, text: &str) {
        Self::line("-", AnsiColor::BrightBlack, name, text);
    }

    fn warn(&mut self, name: &str, text: &str, fix: &str) {
        self.warnings += 1;
        Self::line("warn", AnsiColor::Yellow, name, text);
        anstream::println!("      {fix}");
    }

    fn fail(&mut self, name: &str, text: &str, fix: &str) {
        self.failures += 1;
        Self::line("FAIL", AnsiColor::Red, name, text);
        anstream::println!("      {fix}");
    }

    fn record(&mut self, name: &str, response: CallResult<String>) {
        match response {
            Ok(text) => self.pass(name, &text),
            Err(error) => self.fail(name, &error_text(&error), fix(&error)),
        }
    }

    fn end(&self) -> ExitCode {
        let code = if self.failures == 0 { ExitCode::SUCCESS } else { ExitCode::FAILURE };
        let plural = if self.warnings == 1 { "" } else { "s" };
        anstream::println!("\n{} failed, {} warning{plural}", self.failures, self.warnings);
        code
    }
}
