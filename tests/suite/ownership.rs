//! Cluster ownership under random command sequences, including killed plugins and failing dependents. The sequences run
//! over both protocols, from several states against one account, with a new plugin instance for each command.
//!
//! After every command, `ledger` checks that a state entry's stack exists until it is deleted through that entry, that
//! no two entries share a stack, that every other stack was reported to the user, and that the apply matched its plan.
//!
//! `aws` is the account, `pulumi` and `terraform` simulate the clients, and `client` has their shared types.
//! `sequences` generates commands, and `known` has a regression sequence for each way in which a cluster was lost.

mod aws;
mod client;
mod known;
mod ledger;
mod pulumi;
mod sequences;
mod terraform;

use std::collections::BTreeMap;

use anyhow::{Result, ensure};
use proptest::strategy::{Strategy as _, ValueTree as _};
use proptest::test_runner::{Config, RngAlgorithm, TestRng, TestRunner};
use starburst_tests::support::selection::selected_count;

use client::Protocol;
use ledger::{Command, Ledger, Rule};

/// Sequences for each protocol.
const SEQUENCES: usize = 60;

/// Runs a sequence, and returns the rules that it breaks.
async fn broken(protocol: Protocol, commands: &[Command]) -> Result<Vec<(Rule, String)>> {
    let mut ledger = Ledger::new(protocol).await?;
    for command in commands {
        ledger.run(command).await;
    }
    ledger.end().await;
    Ok(ledger.broken)
}

/// Formats broken rules, one per line.
fn told(broken: &[(Rule, String)]) -> String {
    broken.iter().map(|(rule, what)| format!("\n  {rule:?}: {what}")).collect()
}

/// Shrinks a sequence while it still breaks `rule`, and formats the result.
async fn shortened(protocol: Protocol, mut commands: Vec<Command>, rule: Rule) -> Result<String> {
    let mut at = 0;
    while at < commands.len() {
        let mut fewer = commands.clone();
        fewer.remove(at);
        if broken(protocol, &fewer).await?.iter().any(|(other, _)| *other == rule) {
            commands = fewer;
        } else {
            at += 1;
        }
    }
    let lines: String = commands.iter().map(|command| format!("\n  {command}")).collect();
    Ok(format!("{lines}\n breaks:{}", told(&broken(protocol, &commands).await?)))
}

async fn all_hold(protocol: Protocol) -> Result<()> {
    // A fixed seed: the same sequences in every run.
    let rng = TestRng::from_seed(RngAlgorithm::ChaCha, &[11; 32]);
    let mut runner = TestRunner::new_with_rng(Config::default(), rng);
    let all = sequences::commands();
    // Failing sequences, grouped by their worst broken rule: the count and the first example.
    let mut found: BTreeMap<Rule, (usize, Vec<Command>)> = BTreeMap::new();
    let count = selected_count(SEQUENCES);
    for _ in 0..count {
        let commands = all.new_tree(&mut runner).map_err(|why| anyhow::anyhow!("{why}"))?.current();
        if let Some((worst, _)) = broken(protocol, &commands).await?.into_iter().min() {
            found.entry(worst).or_insert((0, commands)).0 += 1;
        }
    }
    let mut text = String::new();
    for (rule, (times, commands)) in found {
        text += &format!("\n{rule:?} in {times} of {count} sequences:{}", shortened(protocol, commands, rule).await?);
    }
    ensure!(text.is_empty(), "{protocol:?}:{text}");
    Ok(())
}

#[tokio::test]
async fn every_cluster_has_one_owner_whatever_users_of_pulumi_do() -> Result<()> {
    all_hold(Protocol::Pulumi).await
}

#[tokio::test]
async fn every_cluster_has_one_owner_whatever_users_of_terraform_do() -> Result<()> {
    all_hold(Protocol::Terraform).await
}
