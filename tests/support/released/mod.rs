//! Clusters as the released plugins left them. A recording has the plugin's own calls, its uploads and the client's
//! state, so nothing in it comes from today's code.

pub mod lifecycle;
mod programs;

use std::collections::BTreeMap;
use std::io::{Read as _, Write as _};
use std::path::PathBuf;
use std::sync::OnceLock;
use std::time::Duration;

use anyhow::{Context, Result, anyhow};
use fake_aws::{World, seed};
use real_clients::missing::Missing;
use real_clients::place;
use serde::{Deserialize, Serialize};
use serde_json::Value as Json;

pub use self::programs::Scenario;
use super::deployment::{Deployment, Program, Tool};
use super::pulumi::REGION;

/// Each released template version, with the commit of the plugin that creates it.
pub const VERSIONS: [(u32, &str); 6] =
    [(1, "d371d6e"), (2, "d371d6e"), (3, "dffeac7"), (4, "f6bcd24"), (5, "b6fd818"), (6, "aad087b")];
const PLUGINS: &str = "STARBURST_RELEASED_PLUGINS";
/// The calls that start an update.
const UPDATES: [&str; 2] = ["UpdateStack", "ExecuteChangeSet"];

/// Returns the released executable that creates this version.
pub fn plugin(version: u32) -> Result<PathBuf> {
    let name = format!("pulumi-resource-starburst-{}", VERSIONS[version as usize - 1].1);
    let why = format!("build that commit, and set {PLUGINS} to a folder that has the executable as {name}");
    let file = std::env::var_os(PLUGINS).map(|folder| PathBuf::from(folder).join(&name));
    Ok(file.filter(|file| file.exists()).ok_or_else(|| Missing::new("a released plugin", why))?)
}

/// One apply of a released plugin.
#[derive(Serialize, Deserialize)]
pub struct Apply {
    /// Each call that changed something: service, action, request and answer.
    calls: Vec<(String, String, Json, Json)>,
    /// The bucket afterwards, by key.
    objects: BTreeMap<String, String>,
    /// The physical IDs afterwards, by logical ID.
    resources: BTreeMap<String, String>,
    state: Json,
}

/// The applies of one version, by scenario and client.
pub type Recordings = BTreeMap<String, Vec<Apply>>;

/// Returns the key of a recording.
pub fn key(scenario: Scenario, tool: Tool) -> String {
    format!("{scenario:?} in {}", if tool.is_pulumi() { "Pulumi" } else { "Terraform" })
}

fn file(version: u32) -> PathBuf {
    place::workspace().join(format!("tests/corpus/released/{version}.json.xz"))
}

/// Applies a program with a released plugin, and returns what it did.
pub fn record(released: &mut dyn Deployment, program: &Program) -> Result<Apply> {
    let simulator = released.simulator();
    simulator.take_changes();
    released.apply(program)?.success()?;
    let objects = simulator.with(|state| {
        let uploads = state.places.values().flat_map(|region| &region.buckets[seed::BUCKET].objects);
        let uploads = uploads.filter(|(key, _)| key.starts_with("starburst/"));
        uploads.map(|(key, object)| Ok((key.clone(), String::from_utf8(object.0.clone())?))).collect::<Result<_>>()
    })?;
    Ok(Apply { calls: simulator.take_changes(), objects, resources: resources(&simulator), state: released.state()? })
}

/// Replaces the recordings of a version.
pub fn save(version: u32, recordings: &Recordings) -> Result<()> {
    let mut packed = liblzma::write::XzEncoder::new(Vec::new(), 6);
    packed.write_all(&serde_json::to_vec(recordings)?)?;
    Ok(std::fs::write(file(version), packed.finish()?)?)
}

fn recording(version: u32, scenario: Scenario, tool: Tool) -> Result<&'static [Apply]> {
    static ALL: [OnceLock<Recordings>; VERSIONS.len()] = [const { OnceLock::new() }; VERSIONS.len()];
    let read = || -> Result<Recordings> {
        let mut text = String::new();
        liblzma::read::XzDecoder::new(std::fs::File::open(file(version))?).read_to_string(&mut text)?;
        Ok(serde_json::from_str(&text)?)
    };
    let all = ALL[version as usize - 1].get_or_init(|| read().expect("the recordings of this version"));
    Ok(all.get(&key(scenario, tool)).with_context(|| format!("version {version} has no {scenario:?}"))?)
}

/// Gives the client a recorded cluster, and returns its program.
pub fn replay(client: &mut dyn Deployment, version: u32, scenario: Scenario) -> Result<Program> {
    let (state, program) = replay_on(&client.simulator(), client.tool(), version, scenario)?;
    client.load(&state).map(|()| program)
}

/// Creates a recorded cluster, and returns its state and its program.
pub fn replay_on(simulator: &World, tool: Tool, version: u32, scenario: Scenario) -> Result<(Json, Program)> {
    let state = Replay::default().finish(simulator, recording(version, scenario, tool)?)?;
    Ok((state, scenario.programs(version).pop().context("a program")?))
}

/// Like [`replay`], but the plugin was killed when its last update had started. Returns the program of that update.
pub fn replay_killed(client: &mut dyn Deployment, version: u32, scenario: Scenario) -> Result<Program> {
    let (last, earlier) = recording(version, scenario, client.tool())?.split_last().context("an apply")?;
    let (simulator, mut replay) = (client.simulator(), Replay::default());
    client.load(&replay.finish(&simulator, earlier)?)?;
    let sent =
        last.calls.iter().rposition(|(_, action, ..)| UPDATES.contains(&action.as_str())).context("an update")?;
    replay.send(&simulator, last, sent + 1)?;
    scenario.programs(version).pop().context("a program")
}

/// The recorded IDs, and those that this simulator gave the same things.
#[derive(Default)]
struct Replay(Vec<(String, String)>);

impl Replay {
    /// Returns the state after these applies.
    fn finish(&mut self, simulator: &World, applies: &[Apply]) -> Result<Json> {
        for apply in applies {
            self.send(simulator, apply, apply.calls.len())?;
            settle(simulator);
            let made = resources(simulator);
            self.0.extend(apply.resources.iter().filter_map(|(id, old)| Some((old.clone(), made.get(id)?.clone()))));
        }
        self.with_new_ids(&applies.last().context("an apply")?.state)
    }

    fn send(&mut self, simulator: &World, apply: &Apply, count: usize) -> Result<()> {
        for (key, text) in &apply.objects {
            simulator.put_object(REGION, seed::BUCKET, key, text);
        }
        for (service, action, request, recorded) in &apply.calls[..count] {
            settle(simulator);
            let answer = simulator.call(service, action, self.with_new_ids(request)?);
            let answer = answer.map_err(|error| anyhow!("{action}: {error}"))?;
            let ids = ["StackId", "Id"].map(|name| recorded[name].as_str().zip(answer[name].as_str()));
            self.0.extend(ids.into_iter().flatten().map(|(old, new)| (old.to_owned(), new.to_owned())));
        }
        Ok(())
    }

    fn with_new_ids(&self, recorded: &Json) -> Result<Json> {
        let changed = self.0.iter().filter(|(old, new)| old != new);
        Ok(serde_json::from_str(&changed.fold(recorded.to_string(), |text, (old, new)| text.replace(old, new)))?)
    }
}

/// Also waits for what follows an operation, such as the handover of a blue/green update.
fn settle(simulator: &World) {
    simulator.settle(usize::MAX);
    match simulator.virtual_clock() {
        Some(_) => simulator.advance_to(simulator.now().plus_ms(600_000)),
        None => std::thread::sleep(Duration::from_millis(100)),
    }
}

fn resources(simulator: &World) -> BTreeMap<String, String> {
    simulator.with(|state| {
        let all = state.places.values().flat_map(|region| region.stacks.values()).flat_map(|stack| &stack.resources);
        all.map(|(id, resource)| (id.clone(), resource.physical.clone())).collect()
    })
}
