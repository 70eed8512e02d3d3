//! Nested stacks.

use super::*;
use crate::faults::Phase;

const INNER: &str = "https://analytics-data.s3.amazonaws.com/inner.json";

/// Returns a template whose workers are in a nested stack.
fn outer() -> Value {
    json!({
        "Parameters": { "Workers": { "Type": "Number", "Default": 2 } },
        "Resources": { "Inner": { "Type": "AWS::CloudFormation::Stack", "Properties": {
            "TemplateURL": INNER, "Parameters": { "Workers": { "Ref": "Workers" } } } } },
        "Outputs": { "Name": { "Value": { "Fn::GetAtt": ["Inner", "Outputs.Name"] } } }
    })
}

/// Uploads a template to the nested stack's URL.
fn store(w: &World, inner: &Value) {
    assert!(w.put_object("us-east-1", crate::seed::BUCKET, "inner.json", inner.to_string()));
}

fn stored() -> Arc<World> {
    let w = world();
    store(&w, &template(&policy(1, 1)));
    w
}

fn shown(w: &World, name: &str) -> Value {
    w.call("cloudformation", "DescribeStacks", json!({ "StackName": name })).unwrap()["Stacks"][0].clone()
}

fn inner(w: &World) -> String {
    let all = w.call("cloudformation", "ListStackResources", json!({ "StackName": "s" })).unwrap();
    all["StackResourceSummaries"][0]["PhysicalResourceId"].as_str().unwrap_or_default().to_owned()
}

#[test]
fn a_nested_stack_is_made_changed_and_removed_with_its_parent() {
    let w = stored();
    create(&w, &outer(), &[]).unwrap();
    w.settle(100_000);
    let (parent, child) = (shown(&w, "s"), shown(&w, &inner(&w)));
    assert_eq!((&parent["StackStatus"], &child["StackStatus"]), (&json!("CREATE_COMPLETE"), &json!("CREATE_COMPLETE")));
    assert_eq!(child["ParentId"], parent["StackId"]);
    assert_eq!(child["RootId"], parent["StackId"]);
    assert!(child["StackName"].as_str().unwrap_or_default().starts_with("s-Inner-"));
    assert_eq!(parent["Outputs"][0]["OutputValue"], child["Outputs"][0]["OutputValue"]);
    update(&w, &outer(), &[("Workers", "4")]).unwrap();
    w.settle(100_000);
    assert_eq!((status(&w), group(&w).1), ("UPDATE_COMPLETE".into(), 4));
    let id = inner(&w);
    w.call("cloudformation", "DeleteStack", json!({ "StackName": "s" })).unwrap();
    w.settle(100_000);
    assert_eq!(shown(&w, &id)["StackStatus"], "DELETE_COMPLETE");
    assert_eq!(w.stack_status("us-east-1", "s"), None);
}

/// Returns statuses that the parent gave its nested stack in the newest operation, oldest first.
fn inner_statuses(w: &World, known: usize) -> Vec<String> {
    let events = w.events("us-east-1", "s").split_off(known);
    events.into_iter().filter(|event| event.0 == "Inner").map(|event| event.1).collect()
}

#[test]
fn a_nested_stack_without_changes_is_updated_all_the_same() {
    let w = stored();
    create(&w, &outer(), &[]).unwrap();
    w.settle(100_000);
    let (known, before) = (w.events("us-east-1", "s").len(), w.events("us-east-1", &inner(&w)));
    update(&w, &outer(), &[]).unwrap();
    w.settle(100_000);
    assert_eq!(status(&w), "UPDATE_COMPLETE");
    assert_eq!(inner_statuses(&w, known), ["UPDATE_IN_PROGRESS", "UPDATE_COMPLETE"]);
    assert_eq!(w.events("us-east-1", &inner(&w)), before, "nothing happened inside");
}

#[test]
fn change_set_lists_nested_stack_as_dynamic() {
    let w = stored();
    create(&w, &outer(), &[]).unwrap();
    w.settle(100_000);
    let set = json!({ "StackName": "s", "ChangeSetName": "c", "UsePreviousTemplate": true, "Capabilities": ["CAPABILITY_IAM"] });
    w.call("cloudformation", "CreateChangeSet", set).unwrap();
    w.advance_to(w.now().plus_ms(60_000));
    let set = w.call("cloudformation", "DescribeChangeSet", json!({ "StackName": "s", "ChangeSetName": "c" })).unwrap();
    assert_eq!(set["Status"], "CREATE_COMPLETE");
    let change = &set["Changes"][0]["ResourceChange"];
    assert_eq!((&change["Action"], &change["Replacement"]), (&json!("Modify"), &json!("False")));
    let detail = json!({ "Target": { "Attribute": "Properties", "RequiresRecreation": "Never" },
        "Evaluation": "Dynamic", "ChangeSource": "Automatic" });
    assert_eq!((&change["Scope"], &change["Details"]), (&json!(["Properties"]), &json!([detail])));
}

#[test]
fn nested_template_changes_and_rolls_back_with_parent() {
    let w = stored();
    let mut outer = outer();
    outer["Resources"]["Late"] = json!({ "Type": "AWS::SNS::Topic", "DependsOn": "Inner" });
    create(&w, &outer, &[]).unwrap();
    w.settle(100_000);
    let mut more = template(&policy(1, 1));
    more["Outputs"]["More"] = json!({ "Value": "x" });
    store(&w, &more);
    let outputs = |w: &World| shown(w, &inner(w))["Outputs"].as_array().unwrap().len();
    outer["Resources"]["Late"]["Properties"] = json!({ "DisplayName": "late" });
    w.fail_resource("Late", Phase::Update, "no", 1);
    update(&w, &outer, &[]).unwrap();
    w.settle(100_000);
    assert_eq!((status(&w).as_str(), outputs(&w)), ("UPDATE_ROLLBACK_COMPLETE", 1));
    update(&w, &outer, &[]).unwrap();
    w.settle(100_000);
    assert_eq!((status(&w).as_str(), outputs(&w)), ("UPDATE_COMPLETE", 2));
}

#[test]
fn a_rollback_waits_for_a_nested_stack_that_still_moves() {
    let w = stored();
    let mut outer = outer();
    outer["Resources"]["Beside"] = json!({ "Type": "AWS::SNS::Topic" });
    create(&w, &outer, &[]).unwrap();
    w.settle(100_000);
    outer["Resources"]["Beside"]["Properties"] = json!({ "DisplayName": "beside" });
    w.fail_resource("Beside", Phase::Update, "no", 1);
    update(&w, &outer, &[("Workers", "4")]).unwrap();
    w.settle(100_000);
    assert_eq!(reasons(&w, "Inner", "UPDATE_FAILED"), ["Resource update cancelled"]);
    assert_eq!((status(&w).as_str(), group(&w).1), ("UPDATE_ROLLBACK_COMPLETE", 2));
}

#[test]
fn a_failed_nested_stack_is_mended_by_an_update_without_rollback() {
    let w = stored();
    w.fail_resource("Access", Phase::Create, "no", 1);
    let ask = |action: &str| {
        let body = outer().to_string();
        let asked = json!({ "StackName": "s", "TemplateBody": body, "Capabilities": ["CAPABILITY_IAM"], "DisableRollback": true });
        w.call("cloudformation", action, asked).unwrap();
        w.settle(100_000);
        (status(&w), shown(&w, &inner(&w))["StackStatus"].clone())
    };
    assert_eq!(ask("CreateStack"), ("CREATE_FAILED".into(), json!("CREATE_FAILED")));
    assert_eq!(ask("UpdateStack"), ("UPDATE_COMPLETE".into(), json!("UPDATE_COMPLETE")));
}

#[test]
fn parent_reports_nested_stack_failure() {
    let w = stored();
    w.fail_resource("Access", Phase::Create, "no", 1);
    create(&w, &outer(), &[]).unwrap();
    w.settle(100_000);
    assert_eq!(status(&w), "ROLLBACK_COMPLETE");
    let reason = &reasons(&w, "Inner", "CREATE_FAILED")[0];
    assert!(reason.starts_with("Embedded stack arn:") && reason.contains("was not successfully created: "), "{reason}");
    assert!(reason.contains("failed to create: [Access"), "{reason}");
}

#[test]
fn failed_nested_update_rolls_back_both_stacks() {
    let w = stored();
    create(&w, &outer(), &[]).unwrap();
    w.settle(100_000);
    w.fail_resource("Group", Phase::Update, "no", 1);
    update(&w, &outer(), &[("Workers", "4")]).unwrap();
    w.settle(100_000);
    assert_eq!((status(&w), group(&w).1), ("UPDATE_ROLLBACK_COMPLETE".into(), 2));
    let reason = &reasons(&w, "Inner", "UPDATE_FAILED")[0];
    assert!(reason.contains("was not successfully updated. Currently in UPDATE_ROLLBACK_IN_PROGRESS"), "{reason}");
}

#[test]
fn nested_stack_inherits_parent_capabilities() {
    let w = stored();
    let request = json!({ "StackName": "s", "TemplateBody": outer().to_string() });
    w.call("cloudformation", "CreateStack", request).unwrap();
    w.settle(100_000);
    assert_eq!(reasons(&w, "Inner", "CREATE_FAILED"), ["Requires capabilities : [CAPABILITY_IAM]"]);
}

#[test]
fn changing_a_resource_type_is_refused() {
    let mut template = template(&policy(1, 1));
    let w = created(&template, &[]);
    template["Resources"]["Role"] = json!({ "Type": "AWS::SNS::Topic" });
    let refused = update(&w, &template, &[]).unwrap_err().message;
    assert!(
        refused.starts_with("Update of resource type is not permitted.") && refused.ends_with("[Role]"),
        "{refused}"
    );
    let set = json!({
        "StackName": "s", "ChangeSetName": "c", "TemplateBody": template.to_string(), "Capabilities": ["CAPABILITY_IAM"],
    });
    w.call("cloudformation", "CreateChangeSet", set).unwrap();
    w.advance_to(w.now().plus_ms(60_000));
    let set = w.call("cloudformation", "DescribeChangeSet", json!({ "StackName": "s", "ChangeSetName": "c" })).unwrap();
    assert_eq!((&set["Status"], &set["StatusReason"]), (&json!("FAILED"), &json!(refused)));
}
