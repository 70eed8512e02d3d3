//! Interface for backing instances with real machines. Without an implementation, the instances of a cluster's groups
//! are simulated in virtual time (`cluster/`).

use super::catalogue;
use super::groups::group;
use super::intrinsics::text;
use super::resources::compute;
use super::state::{AccountRegion, State};
use serde_json::{Value, json};
use std::collections::BTreeMap;
use std::fmt;

/// Launch parameters of a machine.
#[derive(Clone, Debug, PartialEq, Eq)]
pub struct Launch {
    pub id: String,
    pub place: AccountRegion,
    /// Primary private address in its subnet.
    pub address: String,
    pub zone: String,
    pub kind: String,
    /// Memory of the instance type in MiB.
    pub memory: u64,
    /// Whether the instance type is on Xen, where volumes are not NVMe devices.
    pub xen: bool,
    /// Device name and id of each volume that the launch template adds to the root volume.
    pub volumes: Vec<(String, String)>,
    /// In base64, as in the launch template.
    pub user_data: String,
}

/// A backend of real machines. The simulator calls it with its state locked, so methods must return immediately and
/// must not call the simulator.
pub trait Machines: Send + Sync {
    /// Launches a machine.
    fn launch(&self, launch: Launch);
    /// Terminates a machine and all its processes.
    fn terminate(&self, id: &str);
    /// Attaches a second network interface with its own address.
    fn attach_interface(&self, id: &str, interface: &str, address: &str);
    /// Detaches that interface.
    fn detach_interface(&self, id: &str, interface: &str);
    /// Moves a client-facing address to the interface `to`. `from` is the machine that had it, or empty. The new
    /// machine's operating system has to configure the address itself.
    fn move_address(&self, address: &str, from: &str, to: &str);
    /// Attaches a volume under the given device name.
    fn attach_volume(&self, id: &str, volume: &str, device: &str);
    /// Detaches a volume.
    fn detach_volume(&self, id: &str, volume: &str);
    /// Copies the files of a volume to a snapshot, or those of a snapshot to a new volume.
    fn copy_volume(&self, _from: &str, _to: &str) {}
    /// Returns why no further machine can start. `groups` has the logical ID of each instance's group, the new one's too.
    fn launch_problem(&self, _place: &AccountRegion, _groups: &[&str]) -> Option<String> {
        None
    }
    /// Returns an object of the S3 that the machines use, if they have their own.
    fn object(&self, _bucket: &str, _key: &str) -> Option<Vec<u8>> {
        None
    }
}

/// The backend in use, if any.
#[derive(Clone, Default)]
pub struct Slot(pub Option<std::sync::Arc<dyn Machines>>);

impl fmt::Debug for Slot {
    fn fmt(&self, f: &mut fmt::Formatter<'_>) -> fmt::Result {
        f.write_str(if self.0.is_some() { "real machines" } else { "simulated machines" })
    }
}

/// Launches the machine of an instance. Returns false if instances are simulated.
pub fn launch(w: &mut State, place: &AccountRegion, id: &str) -> bool {
    let Some(machines) = w.machines.0.clone() else { return false };
    let Some(found) = w.region(place).ec2("instance", id).cloned() else { return true };
    let field = |name: &str| found.get(name).map(text).unwrap_or_default();
    let kind = field("instanceType");
    let spec = catalogue::find(&kind);
    let volumes = w.region(place).ec2.get("volume").map(disks).unwrap_or_default().remove(id).unwrap_or_default();
    // A machine already has a root volume.
    let added = volumes.iter().filter(|disk| disk["deviceName"] != found["rootDeviceName"]);
    let volumes = added.map(|disk| (text(&disk["deviceName"]), text(&disk["ebs"]["volumeId"]))).collect();
    machines.launch(Launch {
        id: id.to_owned(),
        place: place.clone(),
        address: field("privateIpAddress"),
        zone: found.pointer("/placement/availabilityZone").map(text).unwrap_or_default(),
        memory: spec.map_or(0, |spec| spec.memory),
        xen: spec.is_some_and(|spec| spec.hypervisor() == "xen"),
        volumes,
        kind,
        user_data: field("userData"),
    });
    true
}

/// Returns why the backend cannot start another machine for this group.
pub fn launch_problem(w: &mut State, place: &AccountRegion, logical_id: &str) -> Option<String> {
    let machines = w.machines.0.clone()?;
    let running = w.region(place).groups.values().flat_map(|group| {
        let instances = group.instances.iter().filter(|instance| instance.state != "Terminating:Proceed");
        instances.map(|_| group.logical.as_str())
    });
    machines.launch_problem(place, &Vec::from_iter(running.chain([logical_id])))
}

/// Returns the target lifecycle state in the instance metadata: `InService`, or `Terminated` once the group starts to
/// terminate the instance. Source: EC2 Auto Scaling, target lifecycle state through instance metadata.
pub fn target_state(w: &mut State, place: &AccountRegion, id: &str) -> Option<&'static str> {
    let region = w.region(place);
    let instance = region.groups.values().flat_map(|g| &g.instances).find(|i| i.id == id)?;
    Some(if instance.counts() { "InService" } else { "Terminated" })
}

/// Handles a machine whose operating system stopped on its own.
pub fn lost(w: &mut State, place: &AccountRegion, id: &str) {
    let name = w.region(place).groups.values().find(|g| g.instances.iter().any(|i| i.id == id)).map(|g| g.name.clone());
    let alive = name.and_then(|name| group(w, place, &name).map(|g| g.live().any(|i| i.id == id)));
    if alive == Some(true) {
        compute::set_state(w, place, id, "stopped");
        super::groups::health::lost(w, place, id);
    }
}

/// Marks an interface, or a volume, as attached.
pub fn attached(object: &mut Value, instance: &str, attachment: &str, at: &str) {
    let volume = object.get("volumeId").cloned();
    object["status"] = json!("in-use");
    let mut whole = json!({ "instanceId": instance, "status": "attached", "deleteOnTermination": false });
    let (field, own) = match volume {
        Some(id) => ("attachmentSet", json!({ "volumeId": id, "device": at })),
        None => ("attachment", json!({ "attachmentId": attachment, "deviceIndex": at })),
    };
    if let (Some(whole), Some(own)) = (whole.as_object_mut(), own.as_object()) {
        whole.extend(own.clone());
    }
    object[field] = if field == "attachmentSet" { json!([whole]) } else { whole };
}

/// Returns the instance that holds an interface or a volume; empty for none.
#[must_use]
pub fn holder(object: &Value) -> String {
    let at = if object.get("volumeId").is_some() { "/attachmentSet/0/instanceId" } else { "/attachment/instanceId" };
    object.pointer(at).map(text).unwrap_or_default()
}

/// Marks an interface or a volume as available.
pub fn detached(object: &mut Value) {
    object["status"] = json!("available");
    if object.get("volumeId").is_some() {
        object["attachmentSet"] = json!([]);
    } else if let Some(map) = object.as_object_mut() {
        map.remove("attachment");
    }
}

/// Returns the block device mappings of attached volumes, by instance.
#[must_use]
pub fn disks(volumes: &BTreeMap<String, Value>) -> BTreeMap<String, Vec<Value>> {
    let mut disks: BTreeMap<String, Vec<Value>> = BTreeMap::new();
    for attachment in volumes.values().filter_map(|volume| volume.pointer("/attachmentSet/0")) {
        let own = |name: &str| attachment[name].clone();
        let ebs = json!({ "volumeId": own("volumeId"), "status": own("status"),
            "deleteOnTermination": own("deleteOnTermination") });
        let shown = json!({ "deviceName": own("device"), "ebs": ebs });
        disks.entry(text(&attachment["instanceId"])).or_default().push(shown);
    }
    disks
}

/// Detaches everything from a terminated instance, and deletes its `deleteOnTermination` volumes.
pub fn release(w: &mut State, place: &AccountRegion, id: &str) {
    let goes = |volume: &Value| volume.pointer("/attachmentSet/0/deleteOnTermination") == Some(&json!(true));
    w.region(place).kind("volume").retain(|_, volume| holder(volume) != id || !goes(volume));
    for kind in ["network-interface", "volume"] {
        for object in w.region(place).kind(kind).values_mut().filter(|object| holder(object) == id) {
            detached(object);
        }
    }
}
