//! Invalid certificates and rules: the last valid ones stay in use, and the error names the input.

use anyhow::{Result, ensure};
use serde_json::json;
use starburst_tests::real::authority::{Issued, LAST_YEAR};

use super::grants::allows;
use super::secured::{NAME, Secured, Source};

pub fn of_certificates(secured: &mut Secured) -> Result<()> {
    let (input, other_key) = match secured.source {
        Source::Secret => ("presto.https.certificateSecretArn", String::new()),
        Source::Acm => ("presto.https.certificateArn", secured.certificate.key.clone()),
    };
    let issue = |name, year| secured.authority.issue(name, year);
    let wrong = [
        (issue(NAME, 2020)?, "the certificate expired on 2020-01-01"),
        (issue("other.corp.example", LAST_YEAR)?, "the certificate is not for trino.corp.example"),
        (Issued { key: other_key, ..issue(NAME, LAST_YEAR)? }, "private key"),
    ];
    for (certificate, problem) in wrong {
        secured.put_certificate(certificate)?;
        let is_told = |tag: &str| tag.contains(&format!("{input}: ")) && tag.contains(problem);
        secured.until(problem, || {
            Ok(secured.cluster.world.instances().iter().filter(|one| is_told(&one.to_string())).count() == 2)
        })?;
        ensure!(secured.serves_certificate()?, "clients get a wrong certificate");
    }
    secured.renew()?;
    secured.until("a good certificate is served again", || secured.serves_certificate())
}

pub fn of_rules(secured: &mut Secured) -> Result<()> {
    let (file, before) = (secured.folder.join("rules.json"), secured.presto["accessControl"].clone());
    secured.presto["accessControl"] = json!({ "groups": before["groups"], "rules": file });
    // This pattern is valid in Python, but not in Java.
    std::fs::write(&file, json!({ "tables": [{ "user": "(?P<name>ben)", "privileges": ["SELECT"] }] }).to_string())?;
    let refused = secured.up()?;
    let output = refused.text();
    ensure!(
        !refused.status.success() && output.contains("presto.accessControl.rules: Trino refuses the rules: "),
        "{output}"
    );
    ensure!(secured.up()?.text().contains("SB4007"), "the same update again is green");
    secured.cluster.say(output.lines().find(|line| line.contains("Trino refuses")).unwrap_or_default());
    ensure!(
        allows(secured, "dbt", "SELECT * FROM lake.hr.pay")? && !allows(secured, "axb", "SELECT * FROM lake.hr.pay")?
    );

    let columns = [json!({ "name": "n", "mask": "n * 100" })];
    let rule = json!({ "group": "abc", "privileges": ["SELECT"], "filter": "n = 2", "columns": columns });
    std::fs::write(&file, json!({ "tables": [rule] }).to_string())?;
    secured.up()?.success()?;
    let rows = secured.ask("axb", "SELECT n FROM lake.hr.pay");
    secured.presto["accessControl"] = before;
    secured.up()?.success()?;
    ensure!(rows? == [json!([200])], "the filter and the mask do not hold");
    Ok(())
}
