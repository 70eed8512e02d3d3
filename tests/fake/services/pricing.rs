//! The Price List Query API. Lists the products that a cluster uses, and similar ones that a loose filter would match.

use serde_json::{Value, json};

use crate::error::{Answer, ApiError};
use crate::stacks::checks::get;
use crate::state::AccountRegion;

/// Regions that have the API.
const ENDPOINTS: [&str; 5] = ["us-east-1", "eu-central-1", "ap-south-1", "cn-northwest-1", "eusc-de-east-1"];
/// Dollars an hour in us-east-1. Every region of the simulator has these prices.
const INSTANCES: [(&str, f64); 12] = [
    ("m5.large", 0.096),
    ("m6g.large", 0.077),
    ("m7i.large", 0.1008),
    ("r4.4xlarge", 1.064),
    ("r5.4xlarge", 1.008),
    ("r5.large", 0.126),
    ("r5.xlarge", 0.252),
    ("r6i.4xlarge", 1.008),
    ("r7i.large", 0.1323),
    ("r7i.xlarge", 0.2646),
    ("t3.micro", 0.0104),
    ("t3.large", 0.0832),
];
/// Volume type, unit and dollars.
const STORAGE: [(&str, &str, f64); 5] = [
    ("gp2", "GB-Mo", 0.10),
    ("gp3", "GB-Mo", 0.08),
    ("io1", "GB-Mo", 0.125),
    ("io2", "GB-month", 0.125),
    ("st1", "GB-Mo", 0.045),
];
/// Volume type, group and dollars.
const IOPS: [(&str, &str, f64); 5] = [
    ("gp3", "EBS IOPS", 0.005),
    ("io1", "EBS IOPS", 0.065),
    ("io2", "EBS IOPS", 0.065),
    ("io2", "EBS IOPS Tier 2", 0.0455),
    ("io2", "EBS IOPS Tier 3", 0.03185),
];
/// Where each further price tier of custom metrics begins, and its dollars.
const METRIC_TIERS: [(&str, f64); 3] = [("10000", 0.10), ("250000", 0.05), ("1000000", 0.02)];

struct Product {
    service: &'static str,
    family: Option<&'static str>,
    attributes: Value,
    unit: &'static str,
    dollars: f64,
}

fn products() -> Vec<Product> {
    let ec2 = |family, attributes, unit, dollars| Product {
        service: "AmazonEC2",
        family: Some(family),
        attributes,
        unit,
        dollars,
    };
    let vpc = |family, attributes, unit, dollars| Product { service: "AmazonVPC", family, attributes, unit, dollars };
    let mut all = Vec::new();
    for (name, dollars) in INSTANCES {
        for (attribute, value, dollars) in [
            ("marketoption", "CapacityBlock", 0.0),
            ("capacitystatus", "UnusedCapacityReservation", dollars),
            ("preInstalledSw", "SQL Std", dollars * 3.0),
            ("tenancy", "Dedicated", dollars * 1.1),
            ("operatingSystem", "Windows", dollars * 2.0),
            ("operatingSystem", "Linux", dollars),
        ] {
            let mut attributes = json!({
                "instanceType": name, "operatingSystem": "Linux", "tenancy": "Shared", "preInstalledSw": "NA",
                "capacitystatus": "Used", "marketoption": "OnDemand",
            });
            attributes[attribute] = json!(value);
            all.push(ec2("Compute Instance", attributes, "Hrs", dollars));
        }
    }
    all.extend(STORAGE.map(|(kind, unit, dollars)| ec2("Storage", json!({ "volumeApiName": kind }), unit, dollars)));
    all.extend(IOPS.map(|(kind, group, dollars)| {
        ec2("System Operation", json!({ "volumeApiName": kind, "group": group }), "IOPS-Mo", dollars)
    }));
    all.push(ec2("Provisioned Throughput", json!({ "volumeApiName": "gp3" }), "GiBps-mo", 40.96));
    for (description, unit) in
        [("Hourly charge for NAT Gateways", "Hrs"), ("Charge for per GB data processed by NatGateways", "GB")]
    {
        all.push(ec2(
            "NAT Gateway",
            json!({ "operation": "NatGateway", "groupDescription": description }),
            unit,
            0.045,
        ));
    }
    let hours = json!({ "endpointType": "PrivateLink", "groupDescription": "Hourly charge for VPC Endpoints" });
    all.push(vpc(Some("VpcEndpoint"), hours, "Hrs", 0.01));
    all.push(vpc(Some("VpcEndpoint"), json!({ "endpointType": "PrivateLink" }), "GB", 0.01));
    for usage in ["Idle", "In-use"] {
        let description = format!("Hourly charge for {usage} Public IPv4 Addresses");
        all.push(vpc(None, json!({ "group": "VPCPublicIPv4Address", "groupDescription": description }), "Hrs", 0.005));
    }
    for (family, attributes, unit, dollars) in [
        ("Metric", json!({ "group": "Metric" }), "Metrics", 0.30),
        ("Alarm", json!({ "group": "Alarm", "alarmType": "Standard" }), "Alarms", 0.10),
        ("Alarm", json!({ "group": "Alarm", "alarmType": "High Resolution" }), "Alarms", 0.30),
    ] {
        all.push(Product { service: "AmazonCloudWatch", family: Some(family), attributes, unit, dollars });
    }
    all
}

/// Handles a Price List call.
pub fn call(place: &AccountRegion, action: &str, p: &Value) -> Answer {
    if action != "GetProducts" || !ENDPOINTS.contains(&place.region.as_str()) {
        return Err(ApiError::new(400, "UnknownOperationException", format!("{} has no {action}", place.region)));
    }
    let filters: Vec<(String, String)> =
        p["Filters"].as_array().into_iter().flatten().map(|one| (get(one, "Field"), get(one, "Value"))).collect();
    let region = filters.iter().find(|(field, _)| field == "regionCode").map_or("us-east-1", |(_, region)| region);
    let of_service = products().into_iter().enumerate().filter(|(_, product)| product.service == get(p, "ServiceCode"));
    let records = of_service.map(|(number, product)| record(&format!("SIMULATED{number:07}"), product, region));
    let matches = |record: &Value| {
        let product = &record["product"];
        filters.iter().all(|(field, value)| product.get(field).unwrap_or(&product["attributes"][field]) == value)
    };
    let listed: Vec<String> = records.filter(matches).map(|record| record.to_string()).collect();
    Ok(json!({ "FormatVersion": "aws_v1", "PriceList": listed }))
}

fn record(sku: &str, Product { service, family, mut attributes, unit, dollars }: Product, region: &str) -> Value {
    attributes["regionCode"] = json!(region);
    attributes["locationType"] = json!("AWS Region");
    attributes["servicecode"] = json!(service);
    let mut product = json!({ "sku": sku, "attributes": attributes });
    if let Some(family) = family {
        product["productFamily"] = json!(family);
    }
    let term = format!("{sku}.JRTCKXETXF");
    let (mut rates, mut end) = (json!({}), "Inf");
    let further = METRIC_TIERS.into_iter().filter(|_| family == Some("Metric"));
    for (begin, dollars) in further.rev().chain([("0", dollars)]) {
        let rate = format!("{term}.{end}");
        rates[&rate] = json!({
            "unit": unit, "beginRange": begin, "endRange": end, "appliesTo": [], "rateCode": rate,
            "pricePerUnit": { "USD": format!("{dollars:.10}") },
        });
        end = begin;
    }
    let terms = json!({ term: { "sku": sku, "offerTermCode": "JRTCKXETXF", "priceDimensions": rates } });
    json!({ "product": product, "serviceCode": service, "terms": { "OnDemand": terms } })
}
