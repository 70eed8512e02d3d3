//! The demo in the caller's own AWS account, with a trial of what the provider assumes about AWS.
//!
//! `account` has the clients and the waiting · `assumptions` what is tried · `probe` the small stack of a trial ·
//! `removal` takes everything away again · `report` is what the caller can hand on.

pub mod account;
pub mod assumptions;
mod probe;
pub mod removal;
mod report;

use std::path::PathBuf;
use std::time::Instant;

use anyhow::{Context, Result, bail, ensure};
use futures_util::StreamExt as _;
use serde_json::json;
use starburst_core::ports::{Prices as _, Product};
use tokio::runtime::Runtime;

use self::account::{Account, Network};
use self::assumptions::ASSUMPTIONS;
use self::report::Report;
use super::screen::Screen;
use super::stand_in::StandIn;
use super::story::{self, SMALLEST};
use super::{Arguments, Language};
use crate::output::say;

/// Trials that run at the same time, with up to three instances each.
const AT_ONCE: usize = 3;
/// Hours that all of it may take, for the estimate of the cost.
const HOURS: f64 = 2.0;

/// Asks, tries the assumptions, tells the story, removes everything, and writes the report.
///
/// # Errors
/// The story failed, an assumption does not hold, or something is left in the account.
pub fn tell(arguments: &Arguments) -> Result<()> {
    let is_simulated = std::env::var_os("AWS_ENDPOINT_URL").is_some();
    ensure!(is_simulated || std::env::var_os("CI").is_none(), "this costs money, so it never runs in CI");
    let speed = arguments.speed.unwrap_or(1.0);
    ensure!(is_simulated || arguments.speed.is_none(), "--speed is for the simulator, which AWS_ENDPOINT_URL names");
    let runtime = Runtime::new()?;
    let config = runtime.block_on(aws_config::load_defaults(aws_config::BehaviorVersion::latest()));
    let account = runtime.block_on(Account::of(&config, speed))?;
    let network = runtime.block_on(account.network(arguments.subnet.as_deref()))?;
    ask(&runtime, &account, &network)?;
    runtime.block_on(account.stop_at_signals())?;

    let (mut screen, mut report) = (Screen::new(), Report::new(&account.region));
    // Also a bug of this program must not leave anything running.
    let work = std::panic::AssertUnwindSafe(|| work(arguments, &runtime, &account, &network, &mut screen, &mut report));
    let done = std::panic::catch_unwind(work).unwrap_or_else(|_| bail!("the demo panicked"));
    report.failure = done.as_ref().err().map(|error| format!("{error:#}"));

    screen.step(&format!("Remove all that has {} in its name", account.run), "");
    let begun = Instant::now();
    let left = runtime.block_on(removal::everything(&account));
    if left.is_empty() {
        screen.found("removal", "nothing is left", begun.elapsed());
    }
    report.left = left.len();
    let file = arguments.report.clone().unwrap_or_else(|| PathBuf::from("aws-report.md"));
    screen.summary("What was done");
    left.iter().for_each(|thing| say(format!("left in the account, and may cost money: {thing}")));
    std::fs::write(&file, report.text(&account.run)).with_context(|| format!("writing {}", file.display()))?;
    say(format!("\nThe report is in {}. It has no account ids and no secrets.", file.display()));
    done?;
    ensure!(left.is_empty(), "not everything could be removed: see the list above");
    ensure!(report.all_hold(), "not all assumptions hold: please attach the report to an issue");
    Ok(())
}

/// Names the account and the cost, and waits for the word `yes`.
fn ask(runtime: &Runtime, account: &Account, network: &Network) -> Result<()> {
    let instances = [(SMALLEST.types[1], 1 + SMALLEST.workers[2]), (probe::INSTANCE_TYPE, 3 * u32::try_from(AT_ONCE)?)];
    let mut sum = Some((0.0, String::new()));
    for (kind, count) in instances {
        let price = runtime.block_on(account.provider.prices.price(&Product::Instance(kind.to_owned()))).ok().flatten();
        sum = sum.zip(price).map(|((sum, _), price)| (sum + price.amount * f64::from(count) * HOURS, price.currency));
    }
    let cost = sum.map_or("AWS did not name its prices".to_owned(), |(sum, currency)| {
        format!("They cost up to {sum:.2} {currency}; volumes, addresses and traffic add to that")
    });
    let [(large, nodes), (small, probes)] = instances;
    say(format!(
        "This runs in the AWS account {}, region {}, subnet {}.\n\
         It makes CloudFormation stacks with {} in their names, with IAM roles, a bucket and a security group.\n\
         For about {HOURS} hours it runs up to {nodes} {large} and {probes} {small} instances. {cost}.\n\
         It removes all of it at the end, also after a failure or Ctrl-C.\n\nType yes to begin:",
        account.id, account.region, network.subnet, account.run
    ));
    let mut answer = String::new();
    std::io::stdin().read_line(&mut answer)?;
    ensure!(answer.trim() == "yes", "nothing was made");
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
    screen.step("Make a security group and a bucket", "");
    let begun = Instant::now();
    let (group, bucket) = runtime.block_on(base(account, network))?;
    screen.found("base", &format!("{group} and {bucket}"), begun.elapsed());

    screen.step("Try what the provider assumes about AWS, each in a small stack", "");
    let site = runtime.block_on(probe::Site::of(account, network, &group))?;
    let mut trials = futures_util::stream::iter(&ASSUMPTIONS)
        .map(|assumption| async {
            let begun = Instant::now();
            (assumption.name, assumption.try_at(&site).await, begun.elapsed())
        })
        .buffer_unordered(AT_ONCE);
    while let Some((name, answer, took)) = runtime.block_on(trials.next()) {
        screen.tried(name, answer.holds == Some(true), &answer.to_string(), took);
        report.answers.insert(name, answer);
    }
    account.go_on()?;

    let ids = [
        ("vpcId", network.vpc.clone()),
        ("subnetId", network.subnet.clone()),
        ("securityGroupIds[0]", group),
        ("s3RootMount", format!("s3://{bucket}/alluxio")),
    ];
    let stand_in = StandIn::of_account(account, ids.map(|(key, value)| (key.to_owned(), value)).to_vec())?;
    // The YAML program needs neither an SDK nor Node.js.
    story::tell_in(
        stand_in,
        &Arguments { language: arguments.language.or(Some(Language::Yaml)), ..arguments.clone() },
        screen,
    )
}

/// Makes what a user brings along, in a stack. Returns the security group and the bucket.
async fn base(account: &Account, network: &Network) -> Result<(String, String)> {
    let template = json!({ "Resources": {
        "Group": { "Type": "AWS::EC2::SecurityGroup", "Properties": { "GroupDescription": "No inbound traffic", "VpcId": network.vpc } },
        removal::BUCKET: { "Type": "AWS::S3::Bucket" },
    } });
    let stack = account.create(removal::BASE, &template, &[]).await?;
    Ok((account.resource(&stack, "Group").await?, account.resource(&stack, removal::BUCKET).await?))
}
