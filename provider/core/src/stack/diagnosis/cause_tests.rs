//! Tests that the root cause is found in event streams.

use std::collections::BTreeMap;

use super::*;
use crate::path::Path;
use crate::stack::Topic;

/// Oldest first: logical id (`@` for the stack), type, status, reason.
type Stream<'a> = &'a [(&'a str, &'a str, &'a str, &'a str)];

fn events(stream: Stream<'_>) -> Vec<StackEvent> {
    let event = |(at, (logical_id, kind, status, reason)): (usize, &(&str, &str, &str, &str))| StackEvent {
        id: at.to_string(),
        stack_id: "arn:root".into(),
        logical_id: (*logical_id).into(),
        physical_id: if *logical_id == "@" { "arn:root".into() } else { format!("id-{logical_id}") },
        resource_type: if *logical_id == "@" { "AWS::CloudFormation::Stack" } else { kind }.into(),
        status: (*status).into(),
        reason: (*reason).into(),
        ..StackEvent::default()
    };
    stream.iter().enumerate().map(event).collect()
}

fn diagnosed(stream: Stream<'_>) -> Diagnosis {
    diagnose(&events(stream), &Evidence::default(), &Fields::default())
}

#[test]
fn the_first_true_cause_is_named() {
    let table: &[(&str, &str, Stream<'_>)] = &[
        (
            "Role",
            "F9",
            &[
                ("@", "", "CREATE_IN_PROGRESS", "User Initiated"),
                ("Vpc", "T", "CREATE_FAILED", "Resource creation cancelled"),
                (
                    "Role",
                    "AWS::IAM::Role",
                    "CREATE_FAILED",
                    "API: iam:CreateRole User: u is not authorized to perform: iam:CreateRole on resource: r",
                ),
                (
                    "@",
                    "",
                    "ROLLBACK_IN_PROGRESS",
                    "The following resource(s) failed to create: [Vpc, Role]. Rollback requested by user.",
                ),
                ("@", "", "ROLLBACK_COMPLETE", ""),
            ],
        ),
        (
            "Workers",
            "F13",
            &[
                ("@", "", "CREATE_IN_PROGRESS", "User Initiated"),
                (
                    "Workers",
                    GROUP,
                    "UPDATE_IN_PROGRESS",
                    "Failed to receive 3 resource signal(s) for the current batch.  Each resource signal timeout is counted as a FAILURE.",
                ),
                (
                    "Workers",
                    GROUP,
                    "CREATE_FAILED",
                    "Received 0 SUCCESS signal(s) out of 3.  Unable to satisfy 100% MinSuccessfulInstancesPercent requirement",
                ),
                ("@", "", "ROLLBACK_IN_PROGRESS", "The following resource(s) failed to create: [Workers]. "),
            ],
        ),
        (
            "Workers",
            "F14",
            &[
                ("@", "", "UPDATE_IN_PROGRESS", "User Initiated"),
                ("Workers", GROUP, "UPDATE_IN_PROGRESS", "Received FAILURE signal with UniqueId i-1"),
                ("Other", GROUP, "UPDATE_FAILED", "Resource update cancelled"),
                (
                    "Workers",
                    GROUP,
                    "UPDATE_FAILED",
                    "Received 1 FAILURE signal(s) out of 1.  Unable to satisfy 100% MinSuccessfulInstancesPercent requirement",
                ),
                ("@", "", "UPDATE_ROLLBACK_IN_PROGRESS", "The following resource(s) failed to update: [Workers]."),
                ("@", "", "UPDATE_ROLLBACK_COMPLETE", ""),
            ],
        ),
        (
            "Group",
            "F8",
            &[
                ("@", "", "UPDATE_IN_PROGRESS", "User Initiated"),
                ("Template", "T", "UPDATE_FAILED", "Rate exceeded"),
                ("@", "", "UPDATE_ROLLBACK_IN_PROGRESS", "The following resource(s) failed to update: [Template]."),
                (
                    "Group",
                    "T",
                    "UPDATE_FAILED",
                    "The security group 'sg-1' does not exist (Service: AmazonEC2; Status Code: 400; Error Code: InvalidGroup.NotFound; Request ID: x)",
                ),
                ("@", "", "UPDATE_ROLLBACK_FAILED", "The following resource(s) failed to update: [Group]."),
            ],
        ),
        (
            "@",
            "F26",
            &[
                ("@", "", "CREATE_IN_PROGRESS", "User Initiated"),
                ("A", "T", "CREATE_FAILED", "Resource creation cancelled"),
                (
                    "@",
                    "",
                    "ROLLBACK_IN_PROGRESS",
                    "Stack creation time exceeded the specified timeout. Rollback requested by user.",
                ),
                ("@", "", "ROLLBACK_COMPLETE", ""),
            ],
        ),
        (
            "Endpoint",
            "F12",
            &[
                ("@", "", "CREATE_IN_PROGRESS", "User Initiated"),
                (
                    "Endpoint",
                    "AWS::EC2::VPCEndpoint",
                    "CREATE_FAILED",
                    "Resource handler returned message: \"private-dns-enabled cannot be set because there is already a conflicting DNS domain for s.us-east-1.amazonaws.com in the VPC vpc-1 (Service: Ec2, Status Code: 400, Request ID: r)\" (RequestToken: t, HandlerErrorCode: GeneralServiceException)",
                ),
                ("@", "", "ROLLBACK_IN_PROGRESS", "The following resource(s) failed to create: [Endpoint]. "),
            ],
        ),
    ];
    for (logical_id, hint, stream) in table {
        let diagnosis = diagnosed(stream);
        let cause = diagnosis.causes.first().unwrap_or_else(|| panic!("{logical_id} {hint}: no cause"));
        assert_eq!(cause.logical_id, *logical_id, "{hint}");
        let text = crate::stack::diagnosis::hints::CATALOGUE
            .iter()
            .filter(|entry| entry.id == *hint)
            .map(|entry| Message::new(entry.text));
        assert!(text.into_iter().any(|text| diagnosis.hints.first() == Some(&text)), "{hint}: {:?}", diagnosis.hints);
        assert!(diagnosis.causes.iter().all(|cause| !cause.reason.contains("cancelled")), "{hint}");
    }
}

#[test]
fn reason_includes_missing_signals() {
    let diagnosis = diagnosed(&[
        ("Workers", GROUP, "UPDATE_IN_PROGRESS", "Failed to receive 1 resource signal(s) for the current batch."),
        ("Workers", GROUP, "CREATE_FAILED", "Received 0 SUCCESS signal(s) out of 1."),
    ]);
    assert_eq!(
        diagnosis.causes[0].reason,
        "Failed to receive 1 resource signal(s) for the current batch. Received 0 SUCCESS signal(s) out of 1."
    );
}

#[test]
fn independent_failures_stand_beside_each_other() {
    let diagnosis = diagnosed(&[
        ("@", "", "CREATE_IN_PROGRESS", "User Initiated"),
        ("A", "T", "CREATE_FAILED", "Internal Failure"),
        ("B", "T", "CREATE_FAILED", "Rate exceeded"),
        ("C", "T", "CREATE_FAILED", "Resource creation cancelled"),
        ("@", "", "CREATE_FAILED", "The following resource(s) failed to create: [A, B, C]."),
    ]);
    let ids: Vec<&str> = diagnosis.causes.iter().map(|cause| cause.logical_id.as_str()).collect();
    assert_eq!(ids, ["A", "B"]);
    assert_eq!(diagnosis.causes[0].follows, 1);
}

#[test]
fn cancelled_delete_reports_its_reason() {
    let diagnosis = diagnosed(&[
        ("@", "", "DELETE_IN_PROGRESS", "User Initiated"),
        ("@", "", "CREATE_COMPLETE", "Delete canceled. Cannot delete export net as it is in use by web."),
    ]);
    assert_eq!(diagnosis.causes.len(), 1);
    assert!(diagnosis.causes[0].reason.contains("in use by web"), "{:?}", diagnosis.causes);
}

#[test]
fn early_validation_failure_fetches_findings() {
    let words = "Validation failed with 1 error(s). Call DescribeEvents to retrieve the full list of issues with resource and property details, resolve each error, then retry the operation.";
    let events = events(&[
        ("@", "", "CREATE_IN_PROGRESS", "User Initiated"),
        ("@", "", "CREATE_FAILED", words),
        ("@", "", "ROLLBACK_COMPLETE", ""),
    ]);
    let first = diagnose(&events, &Evidence::default(), &Fields::default());
    assert!(first.wants_findings);
    let finding = ValidationFinding {
        logical_id: "Workers".into(),
        name: "PROPERTY_VALIDATION".into(),
        reason: "r9.huge is not a valid enum value.".into(),
        path: "/Resources/Workers/Properties/InstanceType".into(),
        fails: true,
    };
    let read =
        |findings| diagnose(&events, &Evidence { findings: Some(findings), ..Evidence::default() }, &Fields::default());
    let with_findings = read(vec![finding]);
    assert_eq!(
        (with_findings.wants_findings, with_findings.causes.len(), with_findings.causes[0].logical_id.as_str()),
        (false, 1, "Workers")
    );
    let without_findings = read(Vec::new());
    assert!(
        !without_findings.wants_findings && without_findings.causes[0].reason.contains("Validation failed"),
        "{without_findings:?}"
    );
}

#[test]
fn unwraps_resource_handler_messages() {
    for (wrapped, plain) in [
        (
            "Resource handler returned message: \"The thing is busy (Service: Ec2, Status Code: 400, Request ID: a-b)\" (RequestToken: t, HandlerErrorCode: ResourceConflict)",
            "The thing is busy [ResourceConflict]",
        ),
        (
            "resource sg-1 has a dependent object (Service: AmazonEC2; Status Code: 400; Error Code: DependencyViolation; Request ID: r; Proxy: null)",
            "resource sg-1 has a dependent object [DependencyViolation]",
        ),
        (
            "Resource handler returned message: \"The bucket is not empty (Service: S3, Status Code: 409, Request ID: r) (SDK Attempt Count: 1)\" (RequestToken: t, HandlerErrorCode: GeneralServiceException)",
            "The bucket is not empty [GeneralServiceException]",
        ),
        ("Internal Failure", "Internal Failure"),
        ("odd (Service: never closed", "odd (Service: never closed"),
        ("Resource handler returned message: \"cut off", "cut off"),
    ] {
        assert_eq!(unwrap_reason(wrapped), plain);
    }
}

#[test]
fn the_input_of_that_very_resource_is_named() {
    let stream: Stream<'_> = &[("Workers", GROUP, "CREATE_FAILED", "The image id '[ami-1]' does not exist")];
    let fields = Fields::default()
        .topic(Topic::Image, Path::field("image"))
        .topic_of(Topic::Image, "Workers", Path::field("workerImage"))
        .resource("Topic", Path::field("alarms"));
    let diagnosis = diagnose(&events(stream), &Evidence::default(), &fields);
    assert_eq!(diagnosis.causes[0].field, Some(Path::field("workerImage")));
    let stream: Stream<'_> = &[("Topic", "AWS::SNS::Topic", "CREATE_FAILED", "Internal Failure")];
    let diagnosis = diagnose(&events(stream), &Evidence::default(), &fields);
    assert_eq!(diagnosis.causes[0].field, Some(Path::field("alarms")));
}

#[test]
fn nested_cause_comes_from_nested_events() {
    let arn = "arn:aws:cloudformation:us-east-1:1:stack/inner/1";
    let stream: Stream<'_> = &[
        ("Big", "AWS::CloudFormation::Stack", "CREATE_FAILED", "Resource creation cancelled"),
        (
            "Inner",
            "AWS::CloudFormation::Stack",
            "CREATE_FAILED",
            "Embedded stack arn:aws:cloudformation:us-east-1:1:stack/inner/1 was not successfully created: The following resource(s) failed to create: [Y]. ",
        ),
    ];
    let diagnosis = diagnosed(stream);
    assert_eq!(diagnosis.missing, [arn]);
    let inner = events(&[
        ("Z", "T", "CREATE_FAILED", "Resource creation cancelled"),
        ("Y", "T", "CREATE_FAILED", "Rate exceeded"),
    ]);
    let evidence = Evidence { nested: BTreeMap::from([(arn.to_owned(), inner)]), ..Evidence::default() };
    let diagnosis = diagnose(&events(stream), &evidence, &Fields::default());
    assert!(diagnosis.missing.is_empty());
    assert_eq!(
        (diagnosis.causes[0].logical_id.as_str(), diagnosis.causes[0].reason.as_str()),
        ("Inner.Y", "Rate exceeded")
    );
}

#[test]
fn lists_resources_not_deleted_or_rolled_back() {
    let left = events(&[
        ("A", "T", "DELETE_FAILED", "x"),
        ("B", "T", "DELETE_FAILED", "x"),
        ("B", "T", "DELETE_COMPLETE", ""),
        ("A", "T", "DELETE_FAILED", "x"),
    ]);
    assert_eq!(not_deleted(&left), ["A"]);
    let rolled = events(&[
        ("A", "T", "UPDATE_FAILED", "x"),
        ("@", "", "UPDATE_ROLLBACK_IN_PROGRESS", "y"),
        ("A", "T", "UPDATE_COMPLETE", ""),
        ("B", "T", "UPDATE_FAILED", "z"),
        ("@", "", "UPDATE_ROLLBACK_FAILED", "y"),
    ]);
    assert_eq!(not_rolled_back(&rolled), ["B"]);
}

#[test]
fn scaling_activity_explains_missing_signals() {
    let stream: Stream<'_> = &[(
        "Workers",
        GROUP,
        "CREATE_FAILED",
        "Received 0 SUCCESS signal(s) out of 1.  Unable to satisfy 100% requirement",
    )];
    let words =
        "We currently do not have sufficient r5.4xlarge capacity in the Availability Zone you requested (us-east-1a).";
    let activities = BTreeMap::from([("id-Workers".to_owned(), vec!["At 12:00".to_owned(), words.to_owned()])]);
    let fields = Fields::default().topic(Topic::InstanceType, Path::field("type"));
    let diagnosis = diagnose(&events(stream), &Evidence { activities, ..Evidence::default() }, &fields);
    assert!(diagnosis.causes[0].reason.starts_with(words));
    assert_eq!(diagnosis.causes[0].field, Some(Path::field("type")));
    assert!(diagnosis.hints[0].render(crate::failure::Client::Pulumi).contains("zone has no capacity"));
}
