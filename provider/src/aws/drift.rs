//! CloudFormation's drift detection calls.

use aws_sdk_cloudformation::Client;
use aws_sdk_cloudformation::types::{self as stacks};
use starburst_core::ports::{CallResult, DriftDetection, PropertyDifference, ResourceDrift};

use super::call_error::Failures;

pub async fn detect(client: &Client, failures: &Failures, stack_id: &str) -> CallResult<String> {
    let response = client.detect_stack_drift().stack_name(stack_id).send().await;
    let response = response.map_err(|error| failures.call("DetectStackDrift", &error))?;
    response.stack_drift_detection_id.ok_or_else(|| failures.incomplete("DetectStackDrift", "id"))
}

pub async fn detection(client: &Client, failures: &Failures, id: &str) -> CallResult<DriftDetection> {
    let call = client.describe_stack_drift_detection_status().stack_drift_detection_id(id);
    let response = call.send().await.map_err(|error| failures.call("DescribeStackDriftDetectionStatus", &error))?;
    Ok(DriftDetection {
        status: response.detection_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
        reason: failures.redactor().redact(&response.detection_status_reason.unwrap_or_default()),
    })
}

pub async fn resources(client: &Client, failures: &Failures, stack_id: &str) -> CallResult<Vec<ResourceDrift>> {
    let pages =
        client.describe_stack_resource_drifts().stack_name(stack_id).into_paginator().send().try_collect().await;
    let pages = pages.map_err(|error| failures.call("DescribeStackResourceDrifts", &error))?;
    let drifts = pages.into_iter().flat_map(|page| page.stack_resource_drifts.unwrap_or_default());
    Ok(drifts.map(|drift| resource(drift, failures)).collect())
}

fn resource(drift: stacks::StackResourceDrift, failures: &Failures) -> ResourceDrift {
    let redact = |text: Option<String>| failures.redactor().redact(&text.unwrap_or_default());
    let differences = drift.property_differences.unwrap_or_default().into_iter();
    ResourceDrift {
        logical_id: drift.logical_resource_id.unwrap_or_default(),
        physical_id: drift.physical_resource_id.unwrap_or_default(),
        resource_type: drift.resource_type.unwrap_or_default(),
        status: drift.stack_resource_drift_status.map(|status| status.as_str().to_owned()).unwrap_or_default(),
        differences: differences
            .map(|difference| PropertyDifference {
                path: difference.property_path.unwrap_or_default(),
                expected: redact(difference.expected_value),
                actual: redact(difference.actual_value),
            })
            .collect(),
    }
}
