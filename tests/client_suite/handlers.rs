//! Compares the policy of CloudFormation's role with the handler permissions in the registry's resource schemas.

use anyhow::{Result, ensure};
use fake_aws::handlers::{HANDLERS, UNUSED, covers};
use real_clients::linters;
use real_clients::missing::or_skip;
use serde_json::json;
use starburst_schema::permissions::{CLOUD_FORMATION, TYPES};

#[test]
fn simulator_handlers_match_the_registry_schemas() -> Result<()> {
    let check = || {
        let types: Vec<&str> = TYPES.iter().map(|need| need.kind).collect();
        assert_eq!(json!(*HANDLERS), linters::handlers(&types)?);
        Ok(())
    };
    or_skip(check())
}

#[test]
fn the_policy_of_the_role_has_every_right_that_a_handler_may_use() -> Result<()> {
    let given =
        || TYPES.iter().flat_map(|need| need.actions).chain(CLOUD_FORMATION.iter().flat_map(|need| need.actions));
    let called: Vec<&String> = HANDLERS.values().flat_map(|operations| operations.values().flatten()).collect();
    for action in &called {
        let unused = UNUSED.iter().any(|(pattern, _)| covers(pattern, action));
        let has = given().any(|right| covers(action, right));
        ensure!(has || unused, "{action} is called by a handler, and the policy does not have it");
    }
    for (pattern, feature) in UNUSED {
        ensure!(called.iter().any(|action| covers(pattern, action)), "no handler calls {pattern} for {feature}");
    }
    Ok(())
}
