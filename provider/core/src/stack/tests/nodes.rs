//! Tests of per-node progress while a group changes: output, counts, call budget and rejected reads.

use std::collections::BTreeMap;

use async_trait::async_trait;

use super::scripts::Script;
use super::unused::Unused;
use super::world::*;
use crate::failure::Client;
use crate::ports::Sizes;
use crate::ports::*;
use crate::stack::{Fields, Followed, Follower, Goal, Operation, Outcome};
use crate::time::Timestamp;

/// Instance ID, launch template version, and a timeline of (second, lifecycle state, status tag).
type Node = (&'static str, &'static str, &'static [(u64, &'static str, &'static str)]);

/// A simulated worker group. A node is no longer listed once it is `Terminated`.
struct Fleet {
    world: World,
    began: u64,
    desired: u32,
    nodes: &'static [Node],
    /// Number of group and tag reads that succeed before they fail with the given error.
    refuses: Option<(&'static str, usize, CallErrorKind)>,
}

impl Fleet {
    fn new(script: Script, desired: u32, nodes: &'static [Node]) -> Self {
        let world = World::new(vec![script]);
        world.state().page = 50;
        let began = world.state().now;
        Self { world, began, desired, nodes, refuses: None }
    }

    fn ports(&self) -> Ports<'_> {
        Ports { auto_scaling: self, compute: self, ..self.world.ports() }
    }

    fn update(&self) -> Outcome {
        let id = self.world.with_stack(true, &[("@", "CREATE_COMPLETE")]);
        let fields = Fields::default().with_status_tag("starburst:status");
        let update = Operation { id: Some(id), fields, timeout: seconds(4 * 3600), ..operation(Goal::Update) };
        self.world.drive(crate::stack::run(self.ports(), update)).unwrap()
    }

    fn now(&self) -> u64 {
        (self.world.state().now - self.began) / 1000
    }

    fn states(&self) -> Vec<(Node, &'static str, &'static str)> {
        let now = self.now();
        let state = |node: &Node| {
            let (_, state, says) = node.2.iter().rev().find(|(from, ..)| *from <= now)?;
            (*state != "Terminated").then_some((*node, *state, *says))
        };
        self.nodes.iter().filter_map(state).collect()
    }

    fn call(&self, action: &'static str) -> CallResult<()> {
        let mut state = self.world.state();
        let now = state.now;
        state.calls.push((now, action));
        let made = state.calls.iter().filter(|(_, made)| *made == action).count();
        match self.refuses {
            Some((refused, after, kind)) if refused == action && made > after => {
                Err(CallError { kind, action: action.into(), code: "Refused".into(), message: "no".into() })
            }
            _ => Ok(()),
        }
    }

    /// Returns the progress lines about nodes. Transient lines start with `~`.
    fn lines(&self) -> Vec<String> {
        let text = |line: &Progress| match line {
            Progress::Status(text) => format!("~{}", text.render(Client::Pulumi)),
            other => other.text().render(Client::Pulumi),
        };
        let all = self.world.state().lines.iter().map(|(_, line)| text(line)).collect::<Vec<_>>();
        all.into_iter()
            .filter(|line| (line.contains("node") || line.contains("; i-")) && !line.contains("Workers"))
            .collect()
    }

    fn calls(&self, action: &str) -> usize {
        self.world.state().calls.iter().filter(|(_, made)| *made == action).count()
    }
}

#[async_trait]
impl AutoScaling for Fleet {
    async fn groups(&self, names: &[String]) -> CallResult<Vec<Group>> {
        assert_eq!(names, ["physical-Workers"]);
        self.call("DescribeAutoScalingGroups")?;
        let instance = |(node, state, _): (Node, &str, &str)| GroupInstance {
            id: node.0.into(),
            lifecycle_state: state.into(),
            launch_template_version: node.1.into(),
            ..GroupInstance::default()
        };
        let instances = self.states().into_iter().map(instance).collect();
        let name = "physical-Workers".into();
        let launch_template_version = "2".into();
        Ok(vec![Group { name, desired: self.desired, launch_template_version, instances, ..Group::default() }])
    }
    async fn set_sizes(&self, _: &str, _: Sizes) -> CallResult<()> {
        panic!("polling must be read-only")
    }
    async fn failed_activities(&self, _: &str) -> CallResult<Vec<String>> {
        Ok(Vec::new())
    }
}

#[async_trait]
impl Compute for Fleet {
    async fn subnet(&self, id: &str) -> CallResult<Option<Subnet>> {
        Unused.subnet(id).await
    }
    async fn vpc(&self, id: &str) -> CallResult<Option<Vpc>> {
        Unused.vpc(id).await
    }
    async fn security_groups(&self, ids: &[String]) -> CallResult<Vec<SecurityGroup>> {
        Unused.security_groups(ids).await
    }
    async fn key_pair_exists(&self, name: &str) -> CallResult<bool> {
        Unused.key_pair_exists(name).await
    }
    async fn route_tables(&self, vpc_id: &str) -> CallResult<Vec<RouteTable>> {
        Unused.route_tables(vpc_id).await
    }
    async fn vpc_endpoints(&self, vpc_id: &str) -> CallResult<Vec<VpcEndpoint>> {
        Unused.vpc_endpoints(vpc_id).await
    }
    async fn instance_types(&self, names: &[String]) -> CallResult<Vec<InstanceType>> {
        Unused.instance_types(names).await
    }
    async fn offered_types(&self, zone: &str, pattern: Option<&str>) -> CallResult<Vec<String>> {
        Unused.offered_types(zone, pattern).await
    }
    async fn image(&self, id: &str) -> CallResult<Option<Image>> {
        Unused.image(id).await
    }
    async fn newest_image(&self, architecture: &str) -> CallResult<Option<Image>> {
        Unused.newest_image(architecture).await
    }
    async fn tags_of(&self, instances: &[String], keys: &[String]) -> CallResult<crate::ports::InstanceTags> {
        assert_eq!(keys[0], "starburst:status");
        self.call("DescribeTags")?;
        let tagged = self
            .states()
            .into_iter()
            .filter(|(node, _, says)| !says.is_empty() && instances.iter().any(|id| id == node.0));
        Ok(tagged.map(|(node, _, says)| (node.0.to_owned(), [(keys[0].clone(), says.to_owned())].into())).collect())
    }
    async fn tag(&self, ids: &[String], tags: &BTreeMap<String, String>) -> CallResult<()> {
        Unused.tag(ids, tags).await
    }
}

/// Replaces two workers one by one: a new one first, then each old one drains.
fn roll() -> Script {
    vec![
        (0, "@", "UPDATE_IN_PROGRESS", "User Initiated"),
        (10, "Workers", "UPDATE_IN_PROGRESS", ""),
        (12, "Workers", "UPDATE_IN_PROGRESS", "Rolling update initiated. Terminating 2 obsolete instance(s)"),
        (190, "Workers", "UPDATE_IN_PROGRESS", "Received SUCCESS signal with UniqueId i-c"),
        (191, "Workers", "UPDATE_IN_PROGRESS", "Terminating instance(s) [i-a]; replacing with 1 new instance(s)."),
        (1000, "Workers", "UPDATE_IN_PROGRESS", "Successfully terminated instance(s) [i-a] (Progress 50%)."),
        (1190, "Workers", "UPDATE_IN_PROGRESS", "Received SUCCESS signal with UniqueId i-d"),
        (1191, "Workers", "UPDATE_IN_PROGRESS", "Terminating instance(s) [i-b]; replacing with 0 new instance(s)."),
        (1500, "Workers", "UPDATE_IN_PROGRESS", "Successfully terminated instance(s) [i-b] (Progress 100%)."),
        (1502, "Workers", "UPDATE_COMPLETE", ""),
        (1503, "@", "UPDATE_COMPLETE_CLEANUP_IN_PROGRESS", ""),
        (1505, "@", "UPDATE_COMPLETE", ""),
    ]
}

static ROLLING: &[Node] = &[
    (
        "i-a",
        "1",
        &[
            (0, "InService", "ready"),
            (191, "Terminating:Wait", "ready"),
            (220, "Terminating:Wait", "draining, 2 queries left"),
            (500, "Terminating:Wait", "draining, 1 query left"),
            (800, "Terminating:Wait", "drained"),
            (990, "Terminated", ""),
        ],
    ),
    (
        "i-b",
        "1",
        &[
            (0, "InService", "ready"),
            (1191, "Terminating:Wait", "draining"),
            (1400, "Terminating:Wait", "drained"),
            (1498, "Terminated", ""),
        ],
    ),
    ("i-c", "2", &[(20, "Pending", ""), (60, "InService", "booting"), (188, "InService", "ready")]),
    ("i-d", "2", &[(1000, "Pending", ""), (1060, "InService", "booting"), (1188, "InService", "ready")]),
];

#[test]
fn node_changes_are_reported_once_in_order() {
    let fleet = Fleet::new(roll(), 3, ROLLING);
    assert!(matches!(fleet.update(), Outcome::Succeeded { .. }));
    assert_eq!(
        fleet.lines(),
        [
            "~0 of 2 new workers ready; i-c: launching",
            "~0 of 2 new workers ready; i-c: booting",
            "1 of 2 new workers ready; i-c: ready",
            "~0 of 2 old workers done; i-a: leaving",
            "0 of 2 old workers done; i-a: draining, 2 queries left",
            "~0 of 2 old workers done; i-a: draining, 1 query left",
            "1 of 2 old workers done; i-a: drained",
            "~1 of 2 old workers done; i-a: gone",
            "~1 of 2 new workers ready; i-d: launching",
            "~1 of 2 new workers ready; i-d: booting",
            "2 of 2 new workers ready; i-d: ready",
            "1 of 2 old workers done; i-b: draining",
            "2 of 2 old workers done; i-b: drained",
        ]
    );
}

#[test]
fn a_node_without_alluxio_counts_as_ready() {
    static NODES: &[Node] = &[
        ("i-a", "1", &[(0, "InService", "ready, but Alluxio has no leader")]),
        ("i-c", "2", &[(60, "InService", "booting"), (100, "InService", "ready, but Alluxio has no leader")]),
    ];
    let fleet = Fleet::new(roll(), 3, NODES);
    assert!(matches!(fleet.update(), Outcome::Succeeded { .. }));
    let lines = fleet.lines().join("\n");
    assert!(lines.contains("1 of 2 new workers ready; i-c: ready\n") && !lines.contains("Alluxio"), "{lines}");
}

/// One node terminates before the first poll, the other after it.
static QUICK: &[Node] = &[
    ("i-a", "1", &[(0, "InService", "ready"), (4, "Terminated", "")]),
    ("i-b", "1", &[(0, "InService", "ready"), (40, "Terminating:Wait", "draining"), (90, "Terminated", "")]),
    ("i-c", "2", &[(1, "InService", "ready")]),
    ("i-d", "2", &[(10, "InService", "booting"), (39, "InService", "ready")]),
];

#[test]
fn counts_nodes_gone_before_the_first_poll() {
    let script = vec![
        (0, "@", "UPDATE_IN_PROGRESS", "User Initiated"),
        (0, "Workers", "UPDATE_IN_PROGRESS", ""),
        (1, "Workers", "UPDATE_IN_PROGRESS", "Rolling update initiated. Terminating 2 obsolete instance(s) in batches"),
        (2, "Workers", "UPDATE_IN_PROGRESS", "Received SUCCESS signal with UniqueId i-c"),
        (4, "Workers", "UPDATE_IN_PROGRESS", "Successfully terminated instance(s) [i-a] (Progress 50%)."),
        (39, "Workers", "UPDATE_IN_PROGRESS", "Received SUCCESS signal with UniqueId i-d"),
        (91, "Workers", "UPDATE_IN_PROGRESS", "Successfully terminated instance(s) [i-b] (Progress 100%)."),
        (92, "Workers", "UPDATE_COMPLETE", ""),
        (95, "@", "UPDATE_COMPLETE", ""),
    ];
    let fleet = Fleet::new(script, 2, QUICK);
    assert!(matches!(fleet.update(), Outcome::Succeeded { .. }));
    assert_eq!(
        fleet.lines(),
        [
            "1 of 2 new workers ready; i-c: ready",
            "~0 of 2 old workers done; i-a: leaving",
            "1 of 2 old workers done; i-a: gone",
            "~1 of 2 new workers ready; i-d: booting",
            "2 of 2 new workers ready; i-d: ready",
            "1 of 2 old workers done; i-b: draining",
            "~workers: 1 old node may still finish its queries, and then terminates",
        ]
    );
}

#[test]
fn nodes_cost_a_tenth_of_a_call_a_second_and_delay_nothing() {
    let plain = World::new(vec![roll()]);
    plain.state().page = 50;
    let id = plain.with_stack(true, &[("@", "CREATE_COMPLETE")]);
    plain.run(Operation { id: Some(id), timeout: seconds(4 * 3600), ..operation(Goal::Update) }).unwrap();
    let fleet = Fleet::new(roll(), 3, ROLLING);
    fleet.update();
    let (with, without) = (fleet.world.state().calls.len() as u64, plain.state().calls.len() as u64);
    let took = fleet.world.state().now - fleet.began;
    assert!((with - without) * 1_000_000 <= 100 * took, "{with} and {without} calls in {took} ms");
    assert!(with * 1_000_000 <= 400 * took, "{with} calls in {took} ms");
    assert_eq!(fleet.world.state().now, plain.state().now, "the end is noticed at the same time");
    assert!(fleet.calls("DescribeTags") < fleet.calls("DescribeAutoScalingGroups"), "tags only of nodes that change");
}

#[test]
fn scale_in_counts_leaving_nodes() {
    let script = vec![
        (0, "@", "UPDATE_IN_PROGRESS", "User Initiated"),
        (1, "Workers", "UPDATE_IN_PROGRESS", ""),
        (400, "Workers", "UPDATE_COMPLETE", ""),
        (401, "@", "UPDATE_COMPLETE", ""),
    ];
    static NODES: &[Node] = &[
        (
            "i-a",
            "2",
            &[(0, "InService", "ready"), (3, "Terminating:Wait", "draining, 1 query left"), (200, "Terminated", "")],
        ),
        ("i-b", "2", &[(0, "InService", "ready")]),
        (
            "i-c",
            "2",
            &[
                (0, "InService", "ready"),
                (60, "Terminating:Wait", "not drained within 60 seconds"),
                (300, "Terminated", ""),
            ],
        ),
    ];
    let fleet = Fleet::new(script, 1, NODES);
    fleet.update();
    assert_eq!(
        fleet.lines(),
        [
            "0 of 2 old workers done; i-a: draining, 1 query left",
            "0 of 2 old workers done; i-c: not drained within 60 seconds",
            "1 of 2 old workers done; i-a: gone",
            "2 of 2 old workers done; i-c: gone",
        ]
    );
}

#[test]
fn refused_read_warns_once_and_stops_polling() {
    for (kind, ends) in [
        (CallErrorKind::Denied, true),
        (CallErrorKind::Throttled, true),
        (CallErrorKind::Other, true),
        (CallErrorKind::Transport, false),
    ] {
        let mut fleet = Fleet::new(roll(), 3, ROLLING);
        fleet.refuses = Some(("DescribeAutoScalingGroups", 2, kind));
        assert!(matches!(fleet.update(), Outcome::Succeeded { .. }), "{kind:?}");
        let notices = fleet.lines().iter().filter(|line| line.starts_with("per-node progress is not shown")).count();
        assert_eq!(notices, usize::from(ends), "{kind:?}");
        assert_eq!(fleet.calls("DescribeAutoScalingGroups") == 3, ends, "{kind:?}");
    }
}

#[test]
fn shows_lifecycle_state_without_tag_permission() {
    let mut fleet = Fleet::new(roll(), 3, ROLLING);
    fleet.refuses = Some(("DescribeTags", 0, CallErrorKind::Denied));
    fleet.update();
    assert_eq!(fleet.calls("DescribeTags"), 1);
    let lines = fleet.lines();
    assert!(lines[0].starts_with("node status tags are not shown: DescribeTags failed"), "{lines:?}");
    assert!(lines.contains(&"~0 of 2 old workers done; i-a: leaving".to_owned()), "{lines:?}");
    assert!(lines.contains(&"0 of 2 new workers ready; i-c: in service".to_owned()), "{lines:?}");
}

#[test]
fn a_node_writes_one_short_line_and_no_more() {
    static NODES: &[Node] = &[(
        "i-a",
        "2",
        &[(
            0,
            "Pending",
            "failed: line 7\nand\u{1b}[31m much more that nobody wants to read, word after word after word after word after word after word after word",
        )],
    )];
    let script = vec![
        (0, "@", "UPDATE_IN_PROGRESS", "User Initiated"),
        (1, "Workers", "UPDATE_IN_PROGRESS", ""),
        (60, "Workers", "UPDATE_COMPLETE", ""),
        (61, "@", "UPDATE_COMPLETE", ""),
    ];
    let fleet = Fleet::new(script, 1, NODES);
    fleet.update();
    let lines = fleet.lines();
    assert_eq!(lines.len(), 1, "{lines:?}");
    assert!(lines[0].starts_with("0 of 1 added workers ready; i-a: failed: line 7 and [31m much"), "{lines:?}");
    assert!(!lines[0].contains(char::is_control) && lines[0].len() < 200, "{lines:?}");
}

#[test]
fn a_new_group_shows_its_total_only_after_the_first_poll() {
    static NODES: &[Node] = &[("i-a", "2", &[(0, "InService", "ready")])];
    let script = vec![
        (0, "@", "UPDATE_IN_PROGRESS", "User Initiated"),
        (1, "Workers", "UPDATE_IN_PROGRESS", "Resource creation Initiated"),
        (1, "Workers", "UPDATE_IN_PROGRESS", "Received SUCCESS signal with UniqueId i-a"),
        (59, "Workers", "UPDATE_IN_PROGRESS", "Received SUCCESS signal with UniqueId i-b"),
        (60, "Workers", "UPDATE_COMPLETE", ""),
        (61, "@", "UPDATE_COMPLETE", ""),
    ];
    let fleet = Fleet::new(script, 2, NODES);
    fleet.update();
    assert_eq!(fleet.lines(), ["1 of the new workers ready; i-a: ready", "2 of 2 new workers ready; i-b: ready"]);
}

#[test]
fn follow_shows_the_same_node_progress() {
    let acting = Fleet::new(roll(), 3, ROLLING);
    acting.update();
    let fleet = Fleet::new(roll(), 3, ROLLING);
    let id = fleet.world.with_stack(false, &[("@", "CREATE_COMPLETE")]);
    fleet.world.drive(fleet.world.rollback_stack(&id, "token")).unwrap().unwrap();
    let fields = Fields::default().with_status_tag("starburst:status");
    let mut follower = Follower::new(NAME, fields, Timestamp(fleet.began), None);
    let end = fleet.world.drive(follower.follow(fleet.ports())).unwrap().unwrap();
    assert!(matches!(end, Followed::Succeeded(_)), "{end:?}");
    assert_eq!(fleet.lines(), acting.lines());
}

#[test]
fn nothing_waits_for_a_read_that_hangs() {
    struct Hangs<'a>(&'a Fleet);
    #[async_trait]
    impl AutoScaling for Hangs<'_> {
        async fn groups(&self, _: &[String]) -> CallResult<Vec<Group>> {
            self.0.call("DescribeAutoScalingGroups")?;
            std::future::pending().await
        }
        async fn set_sizes(&self, _: &str, _: Sizes) -> CallResult<()> {
            panic!("polling must be read-only")
        }
        async fn failed_activities(&self, _: &str) -> CallResult<Vec<String>> {
            Ok(Vec::new())
        }
    }
    let quick = Fleet::new(roll(), 3, ROLLING);
    quick.update();
    let fleet = Fleet::new(roll(), 3, ROLLING);
    let id = fleet.world.with_stack(true, &[("@", "CREATE_COMPLETE")]);
    let fields = Fields::default().with_status_tag("starburst:status");
    let update = Operation { id: Some(id), fields, timeout: seconds(4 * 3600), ..operation(Goal::Update) };
    let hangs = Hangs(&fleet);
    let ports = Ports { auto_scaling: &hangs, ..fleet.ports() };
    let outcome = fleet.world.drive(crate::stack::run(ports, update)).unwrap();
    assert!(matches!(outcome, Outcome::Succeeded { .. }));
    assert_eq!(fleet.world.state().now, quick.world.state().now);
    assert_eq!(fleet.calls("DescribeAutoScalingGroups"), 1, "one at a time");
}
