//! Hundreds of workers run the real user data against a throttled simulator, in virtual time.
//!
//! `aws` and `sleep` are shell functions that report to the test. One node runs at a time, until it sleeps or has its
//! script, and the test then wakes the node whose sleep ends first.

use std::cmp::Reverse;
use std::collections::BinaryHeap;
use std::io::{BufRead as _, BufReader, Write as _};
use std::net::{TcpListener, TcpStream};
use std::process::{Command, Stdio};
use std::time::Duration;

use anyhow::{Context, Result, anyhow, bail, ensure};
use fake_aws::{SimClock, World, WorldConfig};
use real_clients::Running;
use serde_json::json;

const WORKERS: i64 = 500;
const CALLS_PER_SECOND: f64 = 10.0;
/// Milliseconds over which EC2 launches the workers, and that the calls of one round take on a node.
const LAUNCHES: i64 = 60_000;
const ROUND: i64 = 2_000;
const GOAL: i64 = 5 * 60_000;
/// The calls for one more would take nearly all of that time.
const MAX_PIECES: usize = 5;
/// The real time after which a node counts as hung.
const LIMIT: Duration = Duration::from_secs(60 * 60);

/// Sourced before the user data. An answer is a file descriptor's number, and the text to print there.
const FUNCTIONS: &str = r#"
ask() { exec 3<>"/dev/tcp/127.0.0.1/$PORT"; echo "$@" >&3; read -r stream text <&3; exec 3<&-; }
aws() { ask "$2" "$6"; echo "$text" >&"$stream"; }
sleep() { ask sleep "$1"; }
curl() { echo us-east-1; }
RANDOM=$SEED
"#;

/// Returns a simulator with a stack that has the packed node script, as requests and uploads of the plugin have it.
fn throttled_simulator() -> Result<std::sync::Arc<World>> {
    let world = World::new(WorldConfig::simulated(&SimClock::new()));
    let [_, packed] = super::both_forms()?;
    let handle = |metadata| json!({ "Type": "AWS::CloudFormation::WaitConditionHandle", "Metadata": metadata });
    let pieces = packed.into_iter().filter(|(id, _)| id.contains("NodeScript"));
    let template = json!({ "Resources": serde_json::Map::from_iter(pieces.map(|(id, text)| (id, handle(text)))) });
    let request =
        json!({ "StackName": "analytics", "TemplateURL": world.host_template("us-east-1", &template.to_string()) });
    world.call("cloudformation", "CreateStack", request).map_err(|error| anyhow!("{error}"))?;
    world.settle(1_000);
    let rate = ("cloudformation:DescribeStackResource".to_owned(), (CALLS_PER_SECOND, CALLS_PER_SECOND));
    world.settings(|settings| settings.rates = [rate].into());
    Ok(world)
}

/// Answers the running node's calls. Returns its connection and the seconds if it sleeps, or `None` if it is done.
fn serve(listener: &TcpListener, world: &World) -> Result<Option<(TcpStream, i64)>> {
    loop {
        let (mut node, _) = listener.accept()?;
        let mut line = String::new();
        BufReader::new(&node).read_line(&mut line)?;
        match line.trim().split_once(' ') {
            Some(("sleep", seconds)) => return Ok(Some((node, seconds.parse()?))),
            Some(("has", "script")) => return Ok(None),
            Some(("describe-stack-resource", id)) => {
                let request = json!({ "StackName": "analytics", "LogicalResourceId": id });
                match world.call("cloudformation", "DescribeStackResource", request) {
                    Ok(found) => {
                        writeln!(node, "1 {}", found["StackResourceDetail"]["Metadata"].as_str().context("text")?)?
                    }
                    Err(error) => writeln!(node, "2 {error}")?,
                }
            }
            _ => bail!("a node gave up: {line}"),
        }
    }
}

/// A quick check of what the slow test measures: each worker needs one call for each piece.
#[test]
fn the_packed_script_has_few_enough_pieces() -> Result<()> {
    let [_, packed] = super::both_forms()?;
    let pieces = packed.keys().filter(|id| id.contains("NodeScript")).count();
    let seconds = WORKERS as f64 * pieces as f64 / CALLS_PER_SECOND;
    ensure!(pieces <= MAX_PIECES, "{WORKERS} workers need {seconds} s for {pieces} pieces: shorten the script");
    Ok(())
}

#[test(slow)]
fn five_hundred_throttled_workers_get_their_script_in_five_minutes() -> Result<()> {
    let (world, folder, listener) = (throttled_simulator()?, tempfile::tempdir()?, TcpListener::bind("127.0.0.1:0")?);
    let (functions, script) = (folder.path().join("functions"), folder.path().join("user-data"));
    std::fs::write(&functions, FUNCTIONS)?;
    std::fs::write(&script, super::user_data("$SEED", "{ ask has script; exit; }")?)?;
    let (start, port) = (world.now(), listener.local_addr()?.port());
    let mut due = BinaryHeap::from_iter((0..WORKERS).map(|number| Reverse((number * LAUNCHES / WORKERS, number))));
    let (mut nodes, mut sleeping, mut last) = (Vec::new(), std::collections::BTreeMap::<_, TcpStream>::new(), 0);
    while let Some(Reverse((now, number))) = due.pop() {
        ensure!(now + ROUND <= GOAL, "{} workers lack their script after five minutes", due.len() + 1);
        world.advance_to(start.plus_ms(now));
        match sleeping.remove(&number) {
            Some(mut node) => writeln!(node)?,
            None => {
                let mut node = Command::new("bash");
                node.arg(&script).current_dir(folder.path()).env("BASH_ENV", &functions).stdin(Stdio::null());
                // A version manager's `python3` takes longer than the rest of a round.
                node.env("PATH", "/usr/local/bin:/usr/bin:/bin").env("PORT", port.to_string());
                nodes.push(Running::spawn(node.env("SEED", number.to_string()), LIMIT)?);
            }
        }
        if let Some((node, seconds)) = serve(&listener, &world)? {
            sleeping.insert(number, node);
            due.push(Reverse((now + ROUND + seconds * 1000, number)));
        }
        last = now + ROUND;
    }
    println!(
        "measured: the last of {WORKERS} workers has its script after {} s, with {} calls",
        last / 1000,
        world.calls().len()
    );
    Ok(())
}
