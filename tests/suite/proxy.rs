//! What the previews of both clients say about the coordinators' proxy.

use anyhow::Result;
use serde_json::json;
use starburst_tests::support::deployment::{Program, on_both};
use starburst_tests::support::with;

use crate::parity::both::{Both, named_cluster};
use crate::preview_warnings::{says, with_folder};

#[test]
fn another_client_port_is_an_outage_despite_a_standby() -> Result<()> {
    let plain = Program::default().with("ec2.haCoordinatorCount", 3).with("presto.dns.name", "a.corp.example");
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:tls-AbCdEf";
    let secure = plain.with("presto.https.certificateSecretArn", secret);
    on_both(|client| {
        client.apply(&plain)?.success()?;
        client.preview(&secure)?.shows("cannot connect until")?.shows("no longer use HTTP,")?.lacks("a standby")?;
        client.apply(&secure)?.success()?;
        for other in [plain.clone(), secure.with("presto.https.port", 9443)] {
            client.preview(&other)?.shows("cannot connect until")?.lacks("a standby")?;
        }
        client.preview(&secure.with("presto.dns.name", "b.corp.example"))?.shows("already has the new name").map(drop)
    })
}

#[tokio::test]
async fn a_folder_that_bypasses_the_proxy_is_named_whenever_coordinators_are_replaced() -> Result<()> {
    let secret = "arn:aws:secretsmanager:us-east-1:123456789012:secret:tls-AbCdEf";
    for (line, warns) in [
        ("http-server.authentication.type=PASSWORD", false),
        ("http-server.https.enabled=true", false),
        ("http-server.authentication.type=Certificate", true),
        ("http-server.https.enabled=true\nhttp-server.https.included-cipher=TLS_AES_256_GCM_SHA384", true),
    ] {
        let (_folder, program) = with_folder(&[("config.properties", line)])?;
        let program = with(program, "/presto/https/certificateSecretArn", json!(secret));
        let grants =
            line.contains("authentication").then(|| json!([{ "user": "*", "tables": "*.*.*", "allow": "write" }]));
        let program = with(program, "/presto/accessControl/grants", json!(grants));
        let mut both = Both::instant().await?;
        assert_eq!(both.previewed(&program).await?.contains("SB1198"), warns, "{line}");
        both.apply(&program).await?;
        for (input, value) in [("/ec2/coordinatorInstanceType", json!("r5.4xlarge")), ("/presto/httpPort", json!(8081))]
        {
            let next = with(program.clone(), input, value);
            assert_eq!(both.previewed(&next).await?.contains("SB1198"), warns, "{line}, {input}");
        }
    }
    Ok(())
}

#[tokio::test]
async fn the_proxys_ports_are_reserved() -> Result<()> {
    let program = with(named_cluster(), "/presto/httpPort", json!(39_993));
    says(&Both::instant().await?.previewed(&program).await?, &["port 39993 is used by another service"])
}
