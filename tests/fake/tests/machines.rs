//! Instances backed by real machines: the calls to the backend, and EC2 attachments.

use super::*;
use crate::machines::{Launch, Machines, lost};
use crate::state::AccountRegion;
use std::sync::Mutex;

/// Records the calls that it receives.
#[derive(Default)]
struct Recorder(Mutex<Vec<String>>);

impl Recorder {
    fn say(&self, text: String) {
        self.0.lock().unwrap().push(text);
    }
}

impl Machines for Recorder {
    fn launch(&self, launch: Launch) {
        let hypervisor = if launch.xen { "xen" } else { "nitro" };
        let disks: String = launch.volumes.iter().map(|(device, _)| format!(" {device}")).collect();
        let (id, address, memory) = (launch.id, launch.address, launch.memory);
        self.say(format!("launch {id} {address} {hypervisor}{disks} {memory} {}", launch.user_data));
    }
    fn terminate(&self, id: &str) {
        self.say(format!("terminate {id}"));
    }
    fn attach_interface(&self, id: &str, interface: &str, address: &str) {
        self.say(format!("attach {interface} {address} {id}"));
    }
    fn detach_interface(&self, id: &str, interface: &str) {
        self.say(format!("detach {interface} {id}"));
    }
    fn move_address(&self, address: &str, from: &str, _: &str) {
        self.say(format!("move {address} from {from}"));
    }
    fn attach_volume(&self, id: &str, volume: &str, device: &str) {
        self.say(format!("attach {volume} {id} {device}"));
    }
    fn detach_volume(&self, id: &str, volume: &str) {
        self.say(format!("detach {volume} {id}"));
    }
}

/// Creates a stack with one node, an interface and a volume. Returns the simulator, the recorder and the node's id.
fn launched() -> (Arc<World>, Arc<Recorder>, String) {
    let mut template = template(&policy(0, 1));
    template["Resources"]["Launch"]["Properties"]["LaunchTemplateData"]["UserData"] = json!({ "Fn::Base64": "#!" });
    template["Resources"]["Slot"] = json!({ "Type": "AWS::EC2::NetworkInterface", "Properties": {
        "SubnetId": crate::seed::PRIVATE_SUBNET } });
    template["Resources"]["Journal"] = json!({ "Type": "AWS::EC2::Volume", "Properties": {
        "AvailabilityZone": "us-east-1a", "Size": 1 } });
    let (w, recorder) = (world(), Arc::new(Recorder::default()));
    w.use_machines(recorder.clone());
    create(&w, &template, &[("Workers", "1"), ("Most", "1")]).unwrap();
    for _ in 0..200 {
        w.advance_to(w.now().plus_ms(1000));
    }
    let calls = recorder.0.lock().unwrap().clone();
    let id = calls[0].split(' ').nth(1).unwrap().to_owned();
    (w, recorder, id)
}

fn place() -> AccountRegion {
    AccountRegion { account: super::super::ACCOUNT.into(), region: "us-east-1".into() }
}

fn only(w: &World, kind: &'static str) -> String {
    w.with(|s| s.region(&place()).kind(kind).keys().next().cloned().unwrap())
}

/// Returns the id of the unattached volume.
fn free_volume(w: &World) -> String {
    let is_free = |volume: &Value| volume["attachmentSet"] == json!([]);
    w.with(|w| w.region(&place()).ec2["volume"].iter().find(|(_, volume)| is_free(volume)).unwrap().0.clone())
}

#[test]
fn a_machine_is_launched_with_its_user_data_and_signals_by_itself() {
    let (w, recorder, id) = launched();
    let calls = recorder.0.lock().unwrap().clone();
    assert_eq!(calls.len(), 1, "{calls:?}");
    assert!(calls[0].ends_with(" 32768 IyE="), "{calls:?}");
    assert_eq!(status(&w), "CREATE_IN_PROGRESS", "nobody signals for it");
    let signal = json!({ "StackName": "s", "LogicalResourceId": "Group", "UniqueId": id, "Status": "SUCCESS" });
    w.call("cloudformation", "SignalResource", signal).unwrap();
    w.settle(100_000);
    assert_eq!(status(&w), "CREATE_COMPLETE");
}

#[test]
fn termination_releases_attachments() {
    let (w, recorder, id) = launched();
    let (slot, volume) = (only(&w, "network-interface"), free_volume(&w));
    let interface = json!({ "NetworkInterfaceId": slot, "InstanceId": id, "DeviceIndex": "1" });
    w.call("ec2", "AttachNetworkInterface", interface.clone()).unwrap();
    let again = w.call("ec2", "AttachNetworkInterface", interface.clone()).unwrap_err();
    assert_eq!(again.code, "InvalidNetworkInterface.InUse");
    let device = json!({ "VolumeId": volume, "InstanceId": id, "Device": "/dev/sdj" });
    w.call("ec2", "AttachVolume", device.clone()).unwrap();
    assert_eq!(w.call("ec2", "AttachVolume", device.clone()).unwrap_err().code, "VolumeInUse");

    w.call("ec2", "TerminateInstances", json!({ "InstanceId": [id] })).unwrap();
    assert_eq!(w.call("ec2", "AttachVolume", device).unwrap_err().code, "IncorrectState");
    w.advance_to(w.now().plus_ms(61_000));
    let shown = w.call("ec2", "DescribeNetworkInterfaces", json!({ "NetworkInterfaceId": [slot] })).unwrap();
    assert_eq!(shown.pointer("/networkInterfaceSet/0/status"), Some(&json!("available")));
    let calls = recorder.0.lock().unwrap().clone();
    assert!(calls[1].starts_with(&format!("attach {slot} 10.0.")), "{calls:?}");
    assert_eq!(calls[2..4], [format!("attach {volume} {id} /dev/sdj"), format!("terminate {id}")]);
}

#[test]
fn a_terminated_instance_stays_terminated() {
    let (w, _, id) = launched();
    let request = json!({ "InstanceId": [id] });
    w.call("ec2", "TerminateInstances", request.clone()).unwrap();
    w.advance_to(w.now().plus_ms(61_000));
    w.call("ec2", "TerminateInstances", request.clone()).unwrap();
    let shown = w.call("ec2", "DescribeInstances", request).unwrap();
    assert_eq!(shown.pointer("/reservationSet/0/instancesSet/0/instanceState/name"), Some(&json!("terminated")));
}

#[test]
fn volumes_and_interfaces_attach_to_a_stopped_instance() {
    let (w, _, id) = launched();
    w.with(|s| lost(s, &place(), &id));
    let shown = w.call("ec2", "DescribeInstances", json!({ "InstanceId": [id] })).unwrap();
    assert_eq!(shown.pointer("/reservationSet/0/instancesSet/0/instanceState/name"), Some(&json!("stopped")));
    let interface =
        json!({ "NetworkInterfaceId": only(&w, "network-interface"), "InstanceId": id, "DeviceIndex": "1" });
    w.call("ec2", "AttachNetworkInterface", interface).unwrap();
    let device = json!({ "VolumeId": free_volume(&w), "InstanceId": id, "Device": "/dev/sdj" });
    w.call("ec2", "AttachVolume", device).unwrap();
}

#[test]
fn volumes_of_a_launch_template_are_listed_and_go_with_their_instance() {
    let mut template = template(&policy(0, 1));
    let disk = |device: &str, ebs: Value| json!({ "DeviceName": device, "Ebs": ebs });
    template["Resources"]["Launch"]["Properties"]["LaunchTemplateData"]["BlockDeviceMappings"] = json!([
        disk("/dev/xvda", json!({ "VolumeSize": 20 })),
        disk("/dev/sdf", json!({ "VolumeSize": 100, "VolumeType": "gp3", "Encrypted": true })),
        disk("/dev/sdg", json!({ "VolumeSize": 1, "DeleteOnTermination": false })),
    ]);
    let w = created(&template, &[("Workers", "1"), ("Most", "1")]);
    let volumes = || w.call("ec2", "DescribeVolumes", json!({})).unwrap()["volumeSet"].clone();
    let id = only(&w, "instance");
    let listed = volumes();
    let shown = |name: &str| listed.as_array().unwrap().iter().map(|volume| volume[name].clone()).collect::<Value>();
    // The root volume has the image's type.
    assert_eq!(shown("size"), json!(["20", "100", "1"]));
    assert_eq!((shown("volumeType"), shown("encrypted")), (json!(["gp3", "gp3", "gp2"]), json!([false, true, false])));
    assert_eq!((shown("status"), shown("availabilityZone")), (json!(vec!["in-use"; 3]), json!(vec!["us-east-1a"; 3])));
    assert_eq!(listed.pointer("/0/attachmentSet/0/instanceId"), Some(&json!(id)));
    let instance = w.call("ec2", "DescribeInstances", json!({ "InstanceId": [id] })).unwrap();
    let disks = instance.pointer("/reservationSet/0/instancesSet/0/blockDeviceMapping").unwrap();
    assert_eq!((&disks[0]["deviceName"], &disks[0]["ebs"]["volumeId"]), (&json!("/dev/xvda"), &listed[0]["volumeId"]));

    w.call("cloudformation", "DeleteStack", json!({ "StackName": "s" })).unwrap();
    w.settle(100_000);
    assert_eq!(volumes().as_array().unwrap().len(), 1, "one is to stay");
    assert_eq!(volumes().pointer("/0/status"), Some(&json!("available")));
}
