//! Two clusters in one Terraform configuration.

use anyhow::{Context, Result, ensure};
use real_clients::terraform::ProjectOptions;
use real_clients::{Client, TerraformProject, or_skip};
use starburst_tests::demo::Aws;
use starburst_tests::demo::backend::Backend;

const FILE: &str = r#"
    terraform {
      required_providers { starburst = { source = "presto-alluxio/starburst" } }
    }
    variable "port" { default = 8080 }
    variable "names" {
      type    = map(string)
      default = { a = "dev", b = "prod" }
    }
    resource "starburst_presto_alluxio_cluster" "all" {
      for_each = var.names
      network  = { subnet_id = "subnet-0a0a0a0a0a0a0a0a0" }
      ec2      = { worker_count = 1 }
      alluxio  = { s3_root_mount = "s3://analytics-data/${each.value}" }
      presto   = { http_port = var.port }
      stack    = { name = each.value }
    }"#;

fn with_clusters(test: impl Fn(&TerraformProject) -> Result<()>) -> Result<()> {
    let run = |client| {
        let backend = Backend::start(Aws::Model, 600.0)?;
        let options = ProjectOptions::new(client, &[("main.tf", FILE)]);
        let project = TerraformProject::new(ProjectOptions { env: backend.env(), ..options })?;
        project.apply(&[])?.success()?;
        test(&project).with_context(|| format!("{client:?}"))
    };
    or_skip([Client::Terraform115, Client::Tofu].into_iter().try_for_each(run))
}

#[test]
fn each_outage_is_shown_once() -> Result<()> {
    with_clusters(|project| {
        let plan = project.plan(&["-var", "port=8081"])?.success()?.text();
        ensure!(plan.contains("causes an outage (dev,") && plan.contains("causes an outage (prod,"), "{plan}");
        ensure!(!plan.contains("similar warning"), "{plan}");
        project.write("main.tf", &FILE.replace("worker_count = 1", r#"worker_count = 1, role_path = "/new/""#))?;
        let plan = project.plan(&[])?.success()?.text();
        ensure!(plan.matches("causes an outage").count() == 2, "{plan}");
        Ok(())
    })
}

#[test]
fn a_replacement_needs_its_own_name() -> Result<()> {
    with_clusters(|project| {
        for names in [r#"names={a="same",b="same"}"#, r#"names={a="dev",b="same",c="same"}"#] {
            let plan = project.plan(&["-var", names])?.failure()?.text();
            ensure!(plan.contains("Another resource of this configuration"), "{plan}");
        }
        Ok(())
    })
}

#[test]
fn two_new_standalone_metastores_share_no_root_mount() -> Result<()> {
    with_clusters(|project| {
        let file = FILE.replace("${each.value}", "shared");
        project
            .write("main.tf", &file.replace("presto   =", "hive_metastore = { type = \"standalone\" }\npresto ="))?;
        let plan = project.plan(&["-var", r#"names={c="one",d="two"}"#])?.failure()?.text();
        ensure!(plan.matches("has this root mount too").count() == 1, "{plan}");
        Ok(())
    })
}

/// Returns a configuration with a cluster named `shared` under each of these provider aliases.
fn with_aliases(aliases: &[&str]) -> String {
    let cluster = |alias: &&str| {
        format!(
            r#"resource "starburst_presto_alluxio_cluster" "{alias}" {{
                 provider = starburst.{alias}
                 network  = {{ subnet_id = "subnet-0a0a0a0a0a0a0a0a0" }}
                 ec2      = {{ worker_count = 1 }}
                 alluxio  = {{ s3_root_mount = "s3://analytics-data/shared" }}
                 stack    = {{ name = "shared" }}
               }}
            "#
        )
    };
    let head = r#"terraform {
          required_providers { starburst = { source = "presto-alluxio/starburst" } }
        }
        provider "starburst" { alias = "a" }
        provider "starburst" { alias = "b" }
    "#;
    head.to_owned() + &aliases.iter().map(cluster).collect::<String>()
}

#[test]
fn provider_aliases_cannot_share_a_stack() -> Result<()> {
    let run = |client| {
        let backend = Backend::start(Aws::Model, 600.0)?;
        let options = ProjectOptions::new(client, &[("main.tf", &with_aliases(&["a", "b"]))]);
        let project = TerraformProject::new(ProjectOptions { env: backend.env(), ..options })?;
        let first = project.apply(&[])?.failure()?;
        let created = project.run(&["state", "list"])?.success()?.stdout;
        let other = if created.trim().ends_with(".a") { "b" } else { "a" };
        ensure!(created.lines().count() == 1, "{first}\nin the state: {created}");

        project.write("main.tf", &with_aliases(&[other]))?;
        project.run(&["import", &format!("starburst_presto_alluxio_cluster.{other}"), "shared"])?.success()?;
        let refused = project.apply(&[])?.failure()?.text();
        ensure!(refused.contains("in the state twice"), "{refused}");
        project.run(&["state", "rm", created.trim()])?.success()?;

        // Now both objects are imported.
        project.write("main.tf", &with_aliases(&[if other == "a" { "b" } else { "a" }]))?;
        project.run(&["import", created.trim(), "shared"])?.success()?;
        let refused = project.plan(&[])?.failure()?.text();
        ensure!(refused.contains("in the state twice"), "{refused}");
        project.run(&["state", "rm", &format!("starburst_presto_alluxio_cluster.{other}")])?.success()?;
        project.destroy()?.success().map(drop)
    };
    or_skip([Client::Terraform115, Client::Tofu].into_iter().try_for_each(run))
}

#[test]
fn an_import_under_a_new_address_keeps_the_cluster() -> Result<()> {
    with_clusters(|project| {
        let address = |key| format!("starburst_presto_alluxio_cluster.all[\"{key}\"]");
        project.write("main.tf", &FILE.replace(r#"b = "prod""#, r#"c = "prod""#))?;
        ensure!(project.plan(&[])?.text().contains("`moved`"));
        project.run(&["import", &address("c"), "prod"])?.success()?;
        let refused = project.apply(&[])?.failure()?.text();
        ensure!(refused.contains("in the state twice"), "{refused}");
        project.run(&["state", "rm", &address("b")])?.success()?;
        let applied = project.apply(&[])?.success()?.text();
        ensure!(applied.contains("0 added") && applied.contains("0 destroyed"), "{applied}");
        project.destroy()?.success().map(drop)
    })
}
