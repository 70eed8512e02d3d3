//! EBS snapshots: taking one, filling a volume from one, and the daily policies of Data Lifecycle Manager.

use crate::error::{Answer, ApiError};
use crate::intrinsics::text;
use crate::state::{AccountRegion, State};
use serde_json::{Value, json};

/// Takes a snapshot, with or without the volume's own tags.
pub fn take(w: &mut State, place: &AccountRegion, volume_id: &str, copies_tags: bool) -> Answer {
    let missing = || ApiError::new(400, "InvalidVolume.NotFound", format!("The volume '{volume_id}' does not exist."));
    let volume = w.region(place).ec2("volume", volume_id).cloned().ok_or_else(missing)?;
    let tags = volume["tagSet"].as_array().into_iter().flatten();
    let tags = Vec::from_iter(tags.filter(|tag| copies_tags && !text(&tag["key"]).starts_with("aws:")));
    let id = format!("snap-{}", w.ids.hex(17));
    let snapshot = json!({
        "snapshotId": id, "volumeId": volume_id, "volumeSize": volume["size"], "status": "completed",
        "storageTier": "standard", "startTime": w.now.iso(), "ownerId": place.account, "tagSet": tags,
    });
    w.machines.0.iter().for_each(|machines| machines.copy_volume(volume_id, &id));
    w.region(place).kind("snapshot").insert(id, snapshot.clone());
    Ok(snapshot)
}

/// Fills a new volume. The error is EC2's message.
pub fn restore(w: &mut State, place: &AccountRegion, id: &str, volume: &mut Value) -> Result<(), String> {
    let snapshot = w.region(place).ec2("snapshot", id).ok_or_else(|| format!("The snapshot '{id}' does not exist."))?;
    if snapshot["status"] != "completed" {
        return Err(format!("Snapshot is in invalid state - {}", text(&snapshot["status"])));
    }
    volume["snapshotId"] = json!(id);
    w.machines.0.iter().for_each(|machines| machines.copy_volume(id, &text(&volume["volumeId"])));
    Ok(())
}

/// Runs each schedule in the details of a lifecycle policy once. A volume needs any one of the target tags.
pub fn run_policy(w: &mut State, place: &AccountRegion, details: &Value) -> Answer {
    let items = |list: &Value| list.as_array().cloned().unwrap_or_default();
    let targets = Vec::from_iter(
        items(&details["TargetTags"]).iter().map(|tag| json!({ "key": tag["Key"], "value": tag["Value"] })),
    );
    let mut volumes = w.region(place).kind("volume").clone();
    volumes.retain(|_, volume| items(&volume["tagSet"]).iter().any(|tag| targets.contains(tag)));
    let schedules = items(&details["Schedules"]);
    let all = schedules.iter().flat_map(|schedule| volumes.keys().map(move |id| (id, schedule["CopyTags"] == true)));
    all.map(|(id, copies_tags)| take(w, place, id, copies_tags)).collect()
}
