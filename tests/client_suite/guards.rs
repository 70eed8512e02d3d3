//! Each guard on each path, with the real clients and with the benches.

pub mod files;
mod live_stack;
mod old_cluster;
mod rolls;
mod two_clusters;

use anyhow::{Context, Result, anyhow, ensure};
use fake_aws::seed;
use real_clients::or_skip;
use serde_json::json;
use starburst_tests::support::deployment::outcome::{Inventory, apply_as_previewed};
use starburst_tests::support::deployment::{Deployment, Force, Output, Program, Tool};
use starburst_tests::support::model_world::set_free_addresses;
use starburst_tests::support::pulumi::{REGION, STACK};

const SUBNET: &str = "network.subnetId";
const PREVENT: &str = "stack.preventReplacement";
const REPLACEMENTS: [Path; 4] = [Path::DeleteFirst, Path::CreateFirst, Path::Flag, Path::Option];

/// A way to change or delete a cluster.
#[derive(Debug, Clone, Copy, PartialEq)]
enum Path {
    Update,
    DeleteFirst,
    CreateFirst,
    Flag,
    Option,
    /// The subnet is replaced, and deleted first.
    Dependency,
    Destroy,
}

impl Path {
    fn of(self, program: &Program) -> Program {
        let updated = program.with("ec2.workerCount", 3);
        match self {
            Self::Update => updated,
            Self::DeleteFirst => program.with("ec2.rolePath", "/analytics/"),
            Self::CreateFirst => Program { creates_first: true, ..program.with("stack.name", "next") },
            Self::Flag => Program { force: Some(Force::Flag), ..program.clone() },
            Self::Option => Program { force: Some(Force::Option), ..updated },
            Self::Dependency => program.with(SUBNET, seed::PRIVATE_SUBNET),
            Self::Destroy => program.clone(),
        }
    }
}

/// A running cluster and its program.
pub struct Cluster {
    pub tool: Tool,
    pub client: Box<dyn Deployment>,
    pub program: Program,
}

impl Cluster {
    /// Expects each path to fail with `code`, with and without a preview, and to leave AWS and the state as they are.
    fn refuses(&mut self, code: &str, program: &Program, paths: &[Path]) -> Result<()> {
        for path in paths {
            self.stays(|client, tool| {
                let changed = path.of(program);
                if *path == Path::Destroy {
                    return client.destroy(&changed)?.refused(code).map(drop);
                }
                // Pulumi previews `--replace` like a new cluster, so only the delete sees the old one's ARN.
                let lacks_arn = tool.is_pulumi()
                    && *path == Path::Flag
                    && (program.account, program.region) != (fake_aws::ACCOUNT, REGION);
                if !lacks_arn {
                    client.preview(&changed)?.refused(code).context("preview")?;
                }
                client.apply(&changed)?.refused(code).map(drop)
            })
            .with_context(|| format!("{code}, {path:?}"))?;
        }
        Ok(())
    }

    fn stays(&mut self, attempt: impl FnOnce(&mut dyn Deployment, Tool) -> Result<()>) -> Result<()> {
        let before = self.inventory();
        attempt(self.client.as_mut(), self.tool)?;
        ensure!(self.inventory() == before, "AWS changed from {before:#?} to {:#?}", self.inventory());
        let again = self.client.preview(&self.program)?.success()?;
        ensure!(!again.has_changes, "the previous program has changes: {}", again.text);
        Ok(())
    }

    /// Applies a program, which must do what its preview says. Returns the preview.
    pub fn apply(&mut self, program: &Program) -> Result<Output> {
        apply_as_previewed(self.client.as_mut(), program)?.success()
    }

    /// Expects the preview and the apply to fail with this text, and to change nothing. Returns the preview.
    pub fn stops(&mut self, program: &Program, text: &str) -> Result<Output> {
        let before = self.inventory();
        let preview = self.client.preview(program)?.refused(text)?;
        self.client.apply(program)?.refused(text)?;
        assert_eq!(self.inventory(), before);
        Ok(preview)
    }

    pub fn inventory(&self) -> Inventory {
        Inventory::of(&self.client.simulator())
    }

    fn call(&self, action: &str, request: serde_json::Value) -> Result<()> {
        self.client.simulator().call("cloudformation", action, request).map(drop).map_err(|error| anyhow!("{error}"))
    }
}

/// Creates a cluster with each of these tools, and tests it.
pub fn with_cluster(tools: &[Tool], program: &Program, test: impl Fn(&mut Cluster) -> Result<()>) -> Result<()> {
    let run = |tool: Tool| {
        let mut cluster = Cluster { tool, client: tool.start()?, program: program.clone() };
        cluster.client.apply(program)?.success().context("create")?;
        test(&mut cluster)
    };
    or_skip(tools.iter().try_for_each(|tool| run(*tool).with_context(|| format!("{tool:?}"))))
}

fn dependent() -> Program {
    Program { dependency: Some(SUBNET), ..Program::default() }
}

#[test]
fn prevent_replacement() -> Result<()> {
    let program = dependent().with(PREVENT, true);
    with_cluster(Tool::selected(), &program, |cluster| {
        cluster.refuses("SB1117", &program, &[Path::Dependency])?;
        let program = Program { dependency: None, ..program.clone() };
        cluster.program = program.clone();
        cluster.refuses("SB1117", &program, &REPLACEMENTS)?;
        cluster.refuses("SB1117", &Program { unknown: Some(PREVENT), ..program.clone() }, &[Path::DeleteFirst])?;
        cluster.refuses("SB1117", &program.with("stack.template.body", "Resources: {}"), &[Path::Update])?;
        cluster.client.destroy(&program)?.success().map(drop)
    })
}

#[test]
fn tainted_cluster_is_checked_before_replacement() -> Result<()> {
    let program = Program::default();
    with_cluster(Tool::selected(), &program, |cluster| {
        let protected = program.with(PREVENT, true);
        for (wrong, error) in [
            (protected.with("stack.name", "next"), "SB1117"),
            (protected, "SB1117"),
            (program.with("ec2.keyName", "typo"), "key pair `typo`"),
        ] {
            cluster.stays(|client, _| {
                client.set_tainted(true)?;
                client.apply(&wrong)?.refused(error)?;
                client.set_tainted(false)
            })?;
        }
        Ok(())
    })
}

#[test]
fn the_input_moves_a_cluster_to_another_region() -> Result<()> {
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        let moved = Program::default().with("region", "eu-west-1");
        cluster.refuses("SB1117", &moved.with(PREVENT, true), &[Path::Update])?;
        let alarm = "arn:aws:cloudwatch:us-east-1:123456789012:alarm:slow";
        let alarms = json!([{ "arn": alarm, "type": "AWS::CloudWatch::Alarm" }]);
        cluster.refuses("SB1213", &moved.with("stack.rollback.triggers", alarms), &[Path::Update])?;
        cluster.client.simulator().remove_ec2("eu-west-1", "subnet", seed::PRIVATE_SUBNET);
        cluster.refuses("does not exist", &moved.with(SUBNET, seed::PRIVATE_SUBNET), &[Path::Update])?;
        apply_as_previewed(cluster.client.as_mut(), &moved)?.success()?;
        ensure!(cluster.inventory().stacks.keys().all(|arn| arn.contains("eu-west-1")));
        Ok(())
    })
}

#[test]
fn termination_protection() -> Result<()> {
    let program = dependent().with("stack.terminationProtection", true);
    with_cluster(&Tool::ALL, &program, |cluster| {
        cluster.refuses("SB3004", &program, &[Path::Dependency, Path::Destroy])?;
        cluster.program.dependency = None;
        // A replacement does not update the old stack, so the program's new value does not count.
        cluster.refuses("SB3004", &Program::default(), &REPLACEMENTS)
    })
}

fn wrong_credentials(code: &str, wrong: &Program) -> Result<()> {
    with_cluster(Tool::selected(), &dependent(), |cluster| {
        cluster.refuses(code, &Program { dependency: Some(SUBNET), ..wrong.clone() }, &[Path::Dependency])?;
        cluster.program.dependency = None;
        cluster.refuses(code, wrong, &[&REPLACEMENTS[..], &[Path::Update]].concat())?;
        // The credentials change between a saved plan and its apply.
        for path in [Path::Update, Path::DeleteFirst] {
            cluster.stays(|client, _| {
                client.preview(&path.of(&Program::default()))?.success()?;
                client.apply(&path.of(wrong))?.refused(code).map(drop)
            })?;
        }
        if wrong.region != REGION && !cluster.tool.is_pulumi() {
            // Terraform's state has the cluster's region.
            return cluster.stays(|client, _| client.refresh(wrong)?.success().map(drop));
        }
        cluster.stays(|client, _| client.refresh(wrong)?.refused(code).map(drop))?;
        cluster.refuses(code, wrong, &[Path::Destroy])
    })
}

#[test]
fn another_account() -> Result<()> {
    wrong_credentials("SB2003", &Program { account: "222222222222", ..Program::default() })
}

#[test]
fn another_region() -> Result<()> {
    wrong_credentials("SB2004", &Program { region: "eu-west-1", ..Program::default() })
}

#[test]
fn forbidden_account() -> Result<()> {
    let forbidden = Program { forbids_account: true, ..Program::default() };
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        cluster.refuses("SB2003", &forbidden, &[&REPLACEMENTS[..], &[Path::Update, Path::Destroy]].concat())?;
        cluster.client.apply(&Program::default())?.success()?;
        cluster.client.destroy(&Program::default())?.success()?;
        cluster.client.apply(&forbidden)?.refused("SB2003")?;
        assert_eq!(cluster.inventory().stacks.len(), 0);
        create_foreign_stack(cluster)?;
        cluster.client.import(&forbidden, "next")?.refused("SB2003").map(drop)
    })
}

fn create_foreign_stack(cluster: &Cluster) -> Result<()> {
    cluster.call(
        "CreateStack",
        json!({ "StackName": "next", "TemplateBody": "Resources: {T: {Type: 'AWS::SNS::Topic'}}" }),
    )?;
    let simulator = cluster.client.simulator();
    simulator.advance_to(simulator.now().plus_ms(1000));
    Ok(())
}

#[test]
fn the_new_cluster_is_checked_first() -> Result<()> {
    let program = Program::default();
    with_cluster(Tool::selected(), &program, |cluster| {
        cluster.refuses("does not exist", &program.with(SUBNET, "subnet-0a0a0a0a0a0a0a0a1"), &[Path::Update])?;
        cluster.refuses("key pair `typo`", &program.with("ec2.keyName", "typo"), &REPLACEMENTS)?;
        cluster.refuses("SB1199", &program.with("ec2.kmsKeyId", "alias/typo"), &[Path::DeleteFirst])?;
        let script = program.with("presto.bootstrapScript", "s3://analytics-data/typo.sh");
        cluster.refuses("typo.sh does not exist", &script, &[Path::Flag])?;
        // The inputs are unchanged, but what they name is gone.
        cluster.client.simulator().remove_ec2(REGION, "subnet", seed::PUBLIC_SUBNET);
        cluster.refuses("does not exist", &program, &[Path::DeleteFirst])
    })
}

#[test]
fn a_taken_name() -> Result<()> {
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        create_foreign_stack(cluster)?;
        cluster.refuses("SB3002", &Program::default().with("stack.name", "next"), &REPLACEMENTS)
    })
}

#[test]
fn the_old_name_and_addresses_count_as_free() -> Result<()> {
    with_cluster(Tool::selected(), &Program::default(), |cluster| {
        set_free_addresses(&cluster.client.simulator(), 0);
        for path in [Path::DeleteFirst, Path::Flag] {
            cluster.client.preview(&path.of(&Program::default()))?.success()?;
        }
        cluster.refuses("has 4 free addresses", &Program::default().with("ec2.workerCount", 3), &[Path::DeleteFirst])
    })
}

#[test]
fn each_path_replaces_an_unprotected_cluster() -> Result<()> {
    with_cluster(&Tool::ALL, &dependent(), |cluster| {
        for path in [Path::Dependency, Path::DeleteFirst, Path::Flag, Path::Option, Path::CreateFirst] {
            let (before, program) = (cluster.inventory().stacks, path.of(&cluster.program));
            let preview = cluster.client.preview(&program)?.success()?;
            if cluster.tool.is_pulumi() || program.force.is_none() {
                preview.shows("lost with the old stack")?;
            }
            cluster.client.apply(&program)?.success()?;
            let after = cluster.inventory().stacks;
            ensure!(after.len() == 1 && after.keys().ne(before.keys()), "{path:?}: {after:?}");
            cluster.program = Program { inputs: program.inputs, ..Program::default() };
        }
        Ok(())
    })
}

#[test]
fn a_replaced_bucket_keeps_the_cluster() -> Result<()> {
    let program =
        Program { dependency: Some("stack.assetBucket"), ..Program::default().with("stack.assetBucket", seed::BUCKET) };
    with_cluster(Tool::selected(), &program, |cluster| {
        let before = cluster.inventory();
        apply_as_previewed(cluster.client.as_mut(), &program.with("stack.assetBucket", seed::OTHER_BUCKET))?
            .success()?;
        assert_eq!(cluster.inventory(), before);
        Ok(())
    })
}

#[test]
fn no_replacement_guard_blocks_a_refresh() -> Result<()> {
    let program = Program::default().with(PREVENT, true).with("stack.terminationProtection", true);
    with_cluster(Tool::selected(), &program, |cluster| {
        cluster.client.simulator().with(|state| {
            let stacks = state.places.values_mut().flat_map(|region| region.stacks.values_mut());
            for subnet in
                stacks.filter(|stack| stack.name == STACK).filter_map(|stack| stack.config.parameters.get_mut("Subnet"))
            {
                subnet.given = seed::PRIVATE_SUBNET.to_owned();
            }
        });
        cluster.client.refresh(&program)?.success()?;
        cluster.client.apply(&program)?.refused("SB1117")?.shows("SB3004").map(drop)
    })
}

#[test]
fn a_retained_cluster_is_managed_again() -> Result<()> {
    let program = Program { options: json!({ "retainOnDelete": true }), ..Program::default() };
    with_cluster(&[Tool::Pulumi], &program, |cluster| {
        let before = cluster.inventory();
        cluster.client.apply(&program.with(SUBNET, seed::PRIVATE_SUBNET))?.refused("retainOnDelete")?;
        cluster.client.preview(&program)?.success()?;
        cluster.client.apply(&program)?.success()?;
        assert_eq!(cluster.inventory(), before);
        cluster.apply(&program.with("ec2.workerCount", 3))?;
        assert_eq!(cluster.inventory().nodes["Workers"].len(), 3);
        Ok(())
    })
}

#[test]
fn replacement_trigger_refuses_to_create_first() -> Result<()> {
    let program = |trigger| Program {
        options: json!({ "replacementTrigger": trigger }),
        creates_first: true,
        ..Program::default()
    };
    with_cluster(&[Tool::Pulumi], &program("a"), |cluster| {
        cluster.stays(|client, _| client.apply(&program("b"))?.refused("SB3002").map(drop))
    })
}

#[test]
fn one_tag_can_force_a_replacement() -> Result<()> {
    let tagged = Program::default().with("stack.tags", json!({ "release": "1", "team": "bi" }));
    let program = Program { options: json!({ "replaceOnChanges": ["stack.tags.release"] }), ..tagged };
    with_cluster(&[Tool::Pulumi], &program, |cluster| {
        let before = cluster.inventory().stacks;
        cluster.client.preview(&program.with("stack.tags.team", "ml"))?.shows("joint update")?;
        let next = program.with("stack.tags.release", "2");
        cluster.client.preview(&next)?.shows("joint replace")?.lacks("nothing is created")?;
        cluster.client.apply(&next)?.success()?;
        ensure!(cluster.inventory().stacks.keys().ne(before.keys()));
        Ok(())
    })
}
