//! Reports the snapshots that CloudFormation takes when it deletes the volume of the metastore or of Superset.

use crate::cluster::api::Prior;
use crate::cluster::custom_template::{Source, source};
use crate::cluster::inputs::data_volumes::{DATA_VOLUMES, DataVolume};
use crate::cluster::inputs::effective::Inputs;
use crate::failure::{Advice, Message};
use crate::ports::{Ports, Progress, until_cancelled};
use crate::template::STACK_TAG;

/// The volumes that an operation deletes.
pub struct DeletedVolumes<'a> {
    stack_id: &'a str,
    /// Each with its ID, if that could be read.
    volumes: Vec<(&'static DataVolume, Option<String>)>,
}

impl<'a> DeletedVolumes<'a> {
    /// Reads the IDs while the stack still lists them. `inputs` is `None` if the whole cluster is deleted.
    pub async fn read(ports: Ports<'_>, prior: &'a Prior, inputs: Option<&Inputs>) -> Self {
        let inputs = inputs.map(|next| if source(next) == Some(Source::Current) { &prior.inputs } else { next });
        let is_deleted =
            |volume: &&DataVolume| volume.exists(&prior.inputs) && !inputs.is_some_and(|next| volume.exists(next));
        let mut volumes = Vec::from_iter(DATA_VOLUMES.iter().filter(is_deleted).map(|volume| (volume, None)));
        if !volumes.is_empty()
            && let Some(Ok(resources)) = until_cancelled(ports, ports.cloud_formation.stack_resources(&prior.id)).await
        {
            for (volume, id) in &mut volumes {
                let resource = resources.iter().find(|one| one.logical_id == volume.logical_id);
                *id = resource.map(|one| one.physical_id.clone()).filter(|id| !id.is_empty());
            }
        }
        Self { stack_id: &prior.id, volumes }
    }

    /// Reports each volume's newest snapshot. These are warnings, because Terraform shows nothing else.
    pub async fn report(&self, ports: Ports<'_>) {
        for (volume, id) in &self.volumes {
            let read = async { until_cancelled(ports, ports.compute.snapshots_of(id.as_ref()?)).await?.ok() };
            let newest = read.await.into_iter().flatten().max_by(|one, other| one.started.cmp(&other.started));
            let message = match newest {
                Some(snapshot) => Message::new(format!(
                    "the data of {} is kept in snapshot {}, taken at {}; to restore it, set ",
                    volume.name, snapshot.id, snapshot.started
                ))
                .field(volume.snapshot)
                .text(format!(" = \"{}\"", snapshot.id)),
                None => self.how_to_find(volume),
            };
            ports.progress.report(Progress::Warning(message));
        }
    }

    /// For an operation that goes on without this run.
    pub fn report_unfinished(&self, ports: Ports<'_>) {
        self.volumes.iter().for_each(|(volume, _)| ports.progress.report(Progress::Warning(self.how_to_find(volume))));
    }

    fn how_to_find(&self, volume: &DataVolume) -> Message {
        let filter = format!("Name=tag:{STACK_TAG},Values={}", self.stack_id);
        Message::new(format!("once the volume of {} is deleted, you can restore it: set ", volume.name))
            .field(volume.snapshot)
            .text(" to an ID from ")
            .command(Advice::Aws(format!("aws ec2 describe-snapshots --owner-ids self --filters {filter}")))
    }
}
