//! Runs the demo in the user's AWS account and tests the provider's assumptions about AWS.
//!
//! `account` has the SDK clients and polling, `assumptions` the tests, `probe` the small stack that a test uses,
//! `removal` the cleanup, and `report` the shareable report.

pub mod account;
pub mod assumptions;
mod probe;
pub mod removal;
mod repairs;
mod report;
mod updates;

use std::path::PathBuf;
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};
use futures_util::StreamExt as _;
use real_clients::place;
use serde_json::json;
use starburst_core::ports::{Prices as _, Product};
use tokio::runtime::Runtime;

use self::account::{Account, Network};
use self::assumptions::ASSUMPTIONS;
use self::report::Report;
use super::backend::Backend;
use super::screen::Screen;
use super::story::{self, SMALLEST};
use super::{Arguments, Language};
use crate::output::say;

/// Number of assumptions tested concurrently, with up to three instances each.
const AT_ONCE: usize = 3;
/// Assumed duration of a run, for the cost estimate.
const HOURS: f64 = 2.0;

/// Asks for confirmation, tests the assumptions, runs the demo, cleans up and writes the report.
///
/// # Errors
/// The demo failed, an assumption does not hold, or something is left in the account.
pub fn run_demo(arguments: &Arguments) -> Result<()> {
    let is_simulated = std::env::var_os("AWS_ENDPOINT_URL").is_some();
    ensure!(is_simulated || std::env::var_os("CI").is_none(), "this costs money, so it never runs in CI");
    for tool in ["aws", "session-manager-plugin"] {
        ensure!(
            is_simulated || place::on_path(tool).is_some(),
            "`connect` needs {tool} to reach the cluster; install it"
        );
    }
    let speed = arguments.speed.unwrap_or(1.0);
    ensure!(is_simulated || arguments.speed.is_none(), "--speed requires AWS_ENDPOINT_URL to point at the simulator");
    let runtime = Runtime::new()?;
    let config = runtime.block_on(aws_config::load_defaults(aws_config::BehaviorVersion::latest()));
    let account = runtime.block_on(Account::of(&config, speed))?;
    let network = runtime.block_on(account.network(arguments.subnet.as_deref()))?;
    confirm(&runtime, &account, &network)?;
    runtime.block_on(account.stop_at_signals())?;

    let (mut screen, mut report) = (Screen::new(), Report::new(&account.region));
    // Clean up even after a panic.
    let work = std::panic::AssertUnwindSafe(|| work(arguments, &runtime, &account, &network, &mut screen, &mut report));
    let done = std::panic::catch_unwind(work).unwrap_or_else(|_| bail!("the demo panicked"));
    report.failure = done.as_ref().err().map(|error| format!("{error:#}"));

    screen.step(&format!("Delete all resources with {} in their names", account.run), "");
    let started = Instant::now();
    let left = runtime.block_on(removal::everything(&account));
    if left.is_empty() {
        screen.found("removal", "nothing is left", started.elapsed());
    }
    report.left = left.len();
    let file = arguments.report.clone().unwrap_or_else(|| PathBuf::from("aws-report.md"));
    screen.summary("Summary");
    left.iter().for_each(|thing| say(format!("left in the account, and may cost money: {thing}")));
    std::fs::write(&file, report.text(&account.run)).with_context(|| format!("writing {}", file.display()))?;
    say(format!("\nThe report is in {}. It contains no account IDs or secrets.", file.display()));
    done?;
    ensure!(left.is_empty(), "not everything could be removed: see the list above");
    ensure!(report.all_hold(), "not all assumptions hold: please attach the report to an issue");
    Ok(())
}

/// Shows the account and the estimated cost, and requires the user to type `yes`.
fn confirm(runtime: &Runtime, account: &Account, network: &Network) -> Result<()> {
    let instances =
        [(SMALLEST.types[1], 2 * (1 + SMALLEST.workers[1])), (probe::INSTANCE_TYPE, 3 * u32::try_from(AT_ONCE)?)];
    let mut sum = Some((0.0, String::new()));
    for (kind, count) in instances {
        let price = runtime.block_on(account.provider.prices.price(&Product::Instance(kind.to_owned()))).ok().flatten();
        sum = sum.zip(price).map(|((sum, _), price)| (sum + price.amount * f64::from(count) * HOURS, price.currency));
    }
    let cost = sum.map_or("Their prices are unavailable".to_owned(), |(sum, currency)| {
        format!("They cost up to {sum:.2} {currency}; volumes, addresses and traffic add to that")
    });
    let [(large, nodes), (small, probes)] = instances;
    say(format!(
        "This runs in AWS account {}, region {}, subnet {}.\n\
         It creates CloudFormation stacks with {} in their names, with IAM roles, a bucket and a security group.\n\
         It also creates a database in AWS Glue.\n\
         For about {HOURS} hours it runs up to {nodes} {large} and {probes} {small} instances. {cost}.\n\
         It deletes everything at the end, even after a failure or Ctrl-C.\n\nType yes to continue:",
        account.id, account.region, network.subnet, account.run
    ));
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    ensure!(answer.trim() == "yes", "canceled: nothing was created");
    Ok(())
}

fn work(
    arguments: &Arguments,
    runtime: &Runtime,
    account: &Account,
    network: &Network,
    screen: &mut Screen,
    report: &mut Report,
) -> Result<()> {
    screen.step("Create a security group and a bucket", "");
    let started = Instant::now();
    let (group, bucket) = runtime.block_on(base(account, network))?;
    screen.found("base", &format!("{group} and {bucket}"), started.elapsed());

    screen.step("Test the provider's assumptions about AWS, each in a small stack", "");
    let site = runtime.block_on(probe::Site::of(account, network, &group))?;
    let mut trials = futures_util::stream::iter(&ASSUMPTIONS)
        .map(|assumption| async {
            let started = Instant::now();
            (assumption.name, assumption.try_at(&site).await, started.elapsed())
        })
        .buffer_unordered(AT_ONCE);
    while let Some((name, answer, took)) = runtime.block_on(trials.next()) {
        screen.tried(name, answer.holds == Some(true), &answer.to_string(), took);
        report.answers.insert(name, answer);
    }
    account.check_interrupted()?;

    let ids = [
        ("vpcId", network.vpc.clone()),
        ("subnetId", network.subnet.clone()),
        ("securityGroupIds[0]", group),
        ("s3RootMount", format!("s3://{bucket}/alluxio")),
    ];
    let backend = Backend::of_account(account, ids.map(|(key, value)| (key.to_owned(), value)).to_vec())?;
    // The YAML program needs neither an SDK nor Node.js.
    story::run_steps(
        backend,
        &Arguments { language: arguments.language.or(Some(Language::Yaml)), ..arguments.clone() },
        screen,
    )
}

/// Creates a stack with the cluster's prerequisites. Returns the security group and the bucket.
async fn base(account: &Account, network: &Network) -> Result<(String, String)> {
    let template = json!({ "Resources": {
        "Group": { "Type": "AWS::EC2::SecurityGroup", "Properties": { "GroupDescription": "No inbound traffic", "VpcId": network.vpc } },
        removal::BUCKET: { "Type": "AWS::S3::Bucket" },
    } });
    let stack = account.create(removal::BASE, &template, &[]).await?;
    Ok((account.resource(&stack, "Group").await?, account.resource(&stack, removal::BUCKET).await?))
}
