//! Clusters that the released executables create on the simulator.

use anyhow::{Context, Result};
use real_clients::missing::or_skip;
use starburst_tests::support::deployment::Tool;
use starburst_tests::support::released::{self, Recordings, Scenario, VERSIONS};

use crate::programs::states::RECORD;

/// Writes the recordings again, if that is asked for.
#[test]
fn released_plugins_are_recorded() -> Result<()> {
    if std::env::var_os(RECORD).is_none() {
        return Ok(());
    }
    or_skip(std::thread::scope(|scope| {
        let all = VERSIONS.map(|(version, _)| scope.spawn(move || record(version)));
        all.into_iter()
            .map(|one| one.join().expect("a result").inspect_err(|error| println!("{error:#}")))
            .collect::<Vec<_>>()
            .into_iter()
            .collect()
    }))
}

fn record(version: u32) -> Result<()> {
    let mut recordings = Recordings::new();
    for tool in [Tool::Pulumi, Tool::Terraform] {
        for scenario in Scenario::of_version(version) {
            let (key, mut client) = (released::key(scenario, tool), tool.start_released(&released::plugin(version)?)?);
            let applies = scenario.programs(version).into_iter().map(|one| released::record(client.as_mut(), &one));
            recordings
                .insert(key.clone(), applies.collect::<Result<_>>().with_context(|| format!("{version}, {key}"))?);
        }
    }
    released::save(version, &recordings)
}
