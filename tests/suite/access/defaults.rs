//! Access that a program must ask for, in a new cluster and in an upgrade.

use anyhow::{Result, anyhow};
use fake_aws::seed;
use serde_json::{Value as Json, json};
use starburst_tests::support::deployment::outcome::apply_as_previewed;
use starburst_tests::support::deployment::{Deployment, Program, on_both};
use starburst_tests::support::released::Scenario;

use super::secret;
use crate::old_stacks::{on_old, raised};
use crate::saved_files::with_files;

const GRANTS: &str = "presto.accessControl.grants";
const GROUPS: &str = "network.securityGroupIds";
const NEEDS_GRANTS: &str = "a login needs grants";

fn with_certificate() -> Program {
    Program::default().with("presto.https.certificateSecretArn", secret("tls"))
}

fn with_login() -> Program {
    with_certificate().with("presto.authentication.passwords.dbt.passwordSecretArn", secret("dbt"))
}

fn for_everybody(program: &Program) -> Program {
    program.with(GRANTS, json!([{ "user": "*", "tables": "*.*.*", "allow": "write" }]))
}

fn public(program: &Program, network: &str) -> Program {
    program.with("presto.allowExternalAccessOnHttp", true).with("presto.externalAccessCidrs", json!([network]))
}

fn open_ports(client: &dyn Deployment, group: &str, from: i64, to: i64) -> Result<()> {
    let rule = json!({ "IpProtocol": "tcp", "FromPort": from, "ToPort": to, "IpRanges": [{ "CidrIp": "10.0.0.0/8" }] });
    let request = json!({ "GroupId": group, "IpPermissions": [rule] });
    client
        .simulator()
        .call("ec2", "AuthorizeSecurityGroupIngress", request)
        .map(drop)
        .map_err(|error| anyhow!("{error}"))
}

#[test]
fn a_login_needs_grants() -> Result<()> {
    let login = ("config.properties", "http-server.authentication.type=PASSWORD");
    let (_open, of_folder) = with_files(&with_certificate(), &[login])?;
    let (_closed, with_own_rules) =
        with_files(&with_certificate(), &[login, ("access-control.properties", "access-control.name=read-only")])?;
    on_both(|client| {
        for program in [&with_login(), &of_folder] {
            client.preview(program)?.refused(NEEDS_GRANTS)?;
            client
                .preview(&for_everybody(program))?
                .success()?
                .shows("every user: + write *.*.*")?
                .lacks("nobody can")?;
        }
        client.preview(&with_own_rules)?.success()?;
        client.preview(&with_login().with("presto.distribution", "prestodb"))?.success()?;
        apply_as_previewed(client, &for_everybody(&with_login()))?.success()?;
        client.apply(&with_login())?.refused(NEEDS_GRANTS).map(drop)
    })
}

#[test]
fn groups_from_ldap_need_their_base() -> Result<()> {
    let server = json!({
        "url": "ldaps://ldap.corp.example", "bindDn": "cn=trino,dc=corp", "userBaseDn": "dc=corp",
        "passwordSecretArn": secret("ldap"),
    });
    let program = for_everybody(&with_login()).with("presto.accessControl.ldap", server);
    on_both(|client| {
        client.preview(&program)?.refused("anywhere in the directory")?;
        client.preview(&program.with("presto.accessControl.ldap.groupBaseDn", "ou=groups,dc=corp"))?.success().map(drop)
    })
}

#[test]
fn no_security_group_leads_around_a_login() -> Result<()> {
    on_both(|client| {
        let [http, thrift, all, ssh] = [
            seed::SECURITY_GROUP,
            seed::SECOND_SECURITY_GROUP,
            seed::MORE_SECURITY_GROUPS[0],
            seed::MORE_SECURITY_GROUPS[1],
        ];
        let secured = for_everybody(&with_login());
        let with_groups = |program: &Program, groups: &[&str]| program.with(GROUPS, json!(groups));
        client.preview(&with_groups(&secured, &[http, thrift, all, ssh]))?.refused("use at most three groups")?;
        for (group, from, to) in [(http, 8080, 8443), (thrift, 9083, 9083), (all, 0, 65_535), (ssh, 22, 22)] {
            open_ports(client, group, from, to)?;
        }
        for (program, group, words) in [
            (secured.clone(), all, "10.0.0.0/8 reach Alluxio (19998) without a login"),
            (secured.with("hiveMetastore.type", "standalone"), thrift, "reach the metastore"),
            (with_login().with("presto.distribution", "prestodb"), http, "PrestoDB's HTTP port"),
        ] {
            client.preview(&with_groups(&program, &[group]))?.refused(words)?;
        }
        client.preview(&with_groups(&secured, &[ssh, http, thrift]))?.success()?;
        client.preview(&with_groups(&Program::default(), &[all]))?.success()?;
        // Without Alluxio's servers, no port lacks a login.
        let embedded = with_groups(&secured.with("alluxio.mode", "embedded"), &[all]);
        apply_as_previewed(client, &embedded)?.success()?;
        client.apply(&embedded.with("alluxio.mode", "tiered"))?.refused("reach Alluxio").map(drop)
    })
}

#[test]
fn the_internet_needs_a_login() -> Result<()> {
    let (_folder, with_folder) = with_files(&Program::default(), &[("log.properties", "")])?;
    on_both(|client| {
        for (program, network) in
            [(&Program::default(), "0.0.0.0/0"), (&Program::default(), "128.0.0.0/1"), (&with_folder, "0.0.0.0/0")]
        {
            client.preview(&public(program, network))?.refused("Trino has no login")?.lacks("connect; use")?;
        }
        client.preview(&public(&Program::default(), "10.0.0.0/8"))?.success()?.lacks("SB1023")?;
        let secured = public(&for_everybody(&with_login()), "0.0.0.0/0");
        client.preview(&secured)?.success()?.shows("all addresses may connect")?;
        client
            .preview(&secured.with("alluxio.externalAccessCidrs", json!(["0.0.0.0/0"])))?
            .refused("Alluxio has no login")
            .map(drop)
    })
}

#[test]
fn an_old_cluster_keeps_its_access_until_it_is_upgraded() -> Result<()> {
    on_old(6, Scenario::Full, |client, program| {
        open_ports(client, seed::SECURITY_GROUP, 0, 65_535)?;
        let resized = program.with("ec2.workerCount", 3);
        client.apply(&resized)?.success()?;
        client.preview(&raised(&resized))?.refused("10.0.0.0/8 reach Alluxio")?;
        let open = resized.with(GRANTS, Json::Null).with("alluxio.externalAccessCidrs", json!(["0.0.0.0/0"]));
        client
            .preview(&open)?
            .refused(NEEDS_GRANTS)?
            .shows("Alluxio has no login")?
            .shows("upgrades the bundled")
            .map(drop)
    })
}
