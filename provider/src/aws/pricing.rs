//! Looks up product prices with the Price List Query API.
//!
//! The filters come from the recorded responses that `tests/fake/SPEC.md` lists under "Price list".

use std::collections::BTreeMap;
use std::time::Duration;

use async_trait::async_trait;
use aws_config::{Region, SdkConfig};
use aws_sdk_pricing::Client;
use aws_sdk_pricing::types::{Filter, FilterType};
use serde_json::Value as Json;
use starburst_core::ports::{CallResult, Price, Prices, Product};

use super::call_error::Failures;
use super::config::AwsConfig;
use super::redact::Redactor;
use super::retry;

/// How long a preview waits for a price, retries included.
const DEFAULT_TIMEOUT: Duration = Duration::from_secs(2);

/// The price list of one region.
pub struct PricingClient {
    /// `None` if no pricing endpoint is available.
    client: Option<Client>,
    region: String,
    timeout: Duration,
    failures: Failures,
}

impl PricingClient {
    /// Returns the client for the prices of `region`, which is in `partition`.
    #[must_use]
    pub fn new(sdk: &SdkConfig, config: &AwsConfig, region: &str, partition: &str, redactor: Redactor) -> Self {
        let endpoint = config.endpoints.get("pricing");
        let has_custom_endpoint = endpoint.is_some() || sdk.endpoint_url().is_some();
        // The keys of an emulator must not be sent to AWS.
        let is_emulated = config.endpoints.contains_key("cloudformation") && !has_custom_endpoint;
        let client = api_region(region, partition).filter(|_| !is_emulated).map(|api_region| {
            let mut builder = aws_sdk_pricing::config::Builder::from(sdk)
                .region(Region::from_static(api_region))
                .interceptor(super::call_log::CallLog)
                .retry_partition(retry::quota("pricing"));
            if let Some(url) = endpoint {
                builder = builder.endpoint_url(url);
            }
            Client::from_conf(builder.build())
        });
        let timeout = config.price_timeout.unwrap_or(DEFAULT_TIMEOUT);
        Self { client, region: region.to_owned(), timeout, failures: Failures::new("pricing", redactor) }
    }
}

/// Returns the nearest region that has the API. Source: the service's endpoints in botocore 1.43; GovCloud has none.
fn api_region(region: &str, partition: &str) -> Option<&'static str> {
    match (partition, region.split('-').next()?) {
        ("aws", "eu" | "af" | "il" | "me") => Some("eu-central-1"),
        ("aws", "ap") => Some("ap-south-1"),
        ("aws", _) => Some("us-east-1"),
        ("aws-cn", _) => Some("cn-northwest-1"),
        ("aws-eusc", _) => Some("eusc-de-east-1"),
        _ => None,
    }
}

/// Returns a product's service code and the attributes that uniquely identify it within a region.
fn attributes(product: &Product) -> (&'static str, BTreeMap<&'static str, String>) {
    let of = |service, pairs: &[(&'static str, &str)]| {
        (service, pairs.iter().map(|(name, value)| (*name, (*value).to_owned())).collect())
    };
    match product {
        // The last three leave out licensed software, reservations, and Capacity Blocks, whose price is listed as zero.
        Product::Instance(name) => of(
            "AmazonEC2",
            &[
                ("instanceType", name),
                ("operatingSystem", "Linux"),
                ("tenancy", "Shared"),
                ("preInstalledSw", "NA"),
                ("capacitystatus", "Used"),
                ("marketoption", "OnDemand"),
            ],
        ),
        Product::Storage(kind) => of("AmazonEC2", &[("productFamily", "Storage"), ("volumeApiName", kind)]),
        Product::Iops(kind, tier) => {
            let group = if *tier == 1 { "EBS IOPS".to_owned() } else { format!("EBS IOPS Tier {tier}") };
            of("AmazonEC2", &[("productFamily", "System Operation"), ("volumeApiName", kind), ("group", &group)])
        }
        Product::Endpoint => {
            of("AmazonVPC", &[("endpointType", "PrivateLink"), ("groupDescription", "Hourly charge for VPC Endpoints")])
        }
        Product::NatData => of(
            "AmazonEC2",
            &[
                ("productFamily", "NAT Gateway"),
                ("operation", "NatGateway"),
                ("groupDescription", "Charge for per GB data processed by NatGateways"),
            ],
        ),
        Product::Metric => of("AmazonCloudWatch", &[("productFamily", "Metric"), ("group", "Metric")]),
        Product::AlarmMetric => {
            of("AmazonCloudWatch", &[("productFamily", "Alarm"), ("group", "Alarm"), ("alarmType", "Standard")])
        }
        Product::Address => of("AmazonVPC", &[("groupDescription", "Hourly charge for In-use Public IPv4 Addresses")]),
    }
}

/// Returns the On-Demand prices in the record of a product: those of the first tier, in each currency.
fn prices_in(record: &str) -> Vec<Price> {
    fn values(object: &Json) -> impl Iterator<Item = &Json> {
        object.as_object().into_iter().flat_map(serde_json::Map::values)
    }
    let record: Json = serde_json::from_str(record).unwrap_or_default();
    let dimensions = values(&record["terms"]["OnDemand"]).flat_map(|term| values(&term["priceDimensions"]));
    let first = dimensions.filter(|dimension| dimension["beginRange"].as_str().is_none_or(|begin| begin == "0"));
    let listed = first.filter_map(|dimension| dimension["pricePerUnit"].as_object()).flatten();
    let price = |(currency, amount): (&String, &Json)| {
        let amount = amount.as_str()?.parse().ok().filter(|amount: &f64| amount.is_finite() && *amount >= 0.0)?;
        let is_code = currency.len() == 3 && currency.bytes().all(|letter| letter.is_ascii_uppercase());
        is_code.then(|| Price { amount, currency: currency.clone() })
    };
    listed.filter_map(price).collect()
}

#[async_trait]
impl Prices for PricingClient {
    async fn price(&self, product: &Product) -> CallResult<Option<Price>> {
        let Some(client) = &self.client else { return Ok(None) };
        let (service, mut attributes) = attributes(product);
        attributes.extend([("regionCode", self.region.clone()), ("locationType", "AWS Region".to_owned())]);
        let filter = |(name, value)| Filter::builder().r#type(FilterType::TermMatch).field(name).value(value).build();
        let filters = attributes.into_iter().map(filter).collect::<Result<_, _>>().ok();
        let pages = client.get_products().service_code(service).set_filters(filters).into_paginator().send();
        let Ok(pages) = tokio::time::timeout(self.timeout, pages.try_collect()).await else { return Ok(None) };
        let pages = pages.map_err(|error| self.failures.call("GetProducts", &error))?;
        let mut prices = pages.iter().flat_map(|page| page.price_list()).flat_map(|record| prices_in(record));
        Ok(prices.next().filter(|_| prices.next().is_none()))
    }
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn invalid_prices_are_ignored() {
        let record = |price: &str| {
            format!(
                r#"{{"terms": {{"OnDemand": {{"A": {{"priceDimensions": {{"B": {{"pricePerUnit": {price}}}}}}}}}}}}}"#
            )
        };
        assert_eq!(prices_in(&record(r#"{"CNY": "0.5000000000"}"#)), [Price { amount: 0.5, currency: "CNY".into() }]);
        for price in [r#"{"USD": "NaN"}"#, r#"{"USD": "-1"}"#, r#"{"USD": 1}"#, r#"{"\u001b[2J": "1"}"#, "[", "null"] {
            assert_eq!(prices_in(&record(price)), [], "{price}");
        }
    }

    #[test]
    fn each_region_asks_inside_its_partition() {
        assert_eq!(api_region("eu-west-1", "aws"), Some("eu-central-1"));
        assert_eq!(api_region("cn-north-1", "aws-cn"), Some("cn-northwest-1"));
        assert_eq!(api_region("us-gov-west-1", "aws-us-gov"), None);
    }

    #[test]
    fn aws_is_not_asked_where_only_other_services_are_emulated() {
        let has_client = |services: &[&str]| {
            let endpoints = services.iter().map(|name| ((*name).to_owned(), "http://127.0.0.1:1".to_owned())).collect();
            let config = AwsConfig { endpoints, ..AwsConfig::default() };
            let sdk = SdkConfig::builder().behavior_version(aws_config::BehaviorVersion::latest()).build();
            PricingClient::new(&sdk, &config, "us-east-1", "aws", Redactor::default()).client.is_some()
        };
        assert_eq!(
            [has_client(&[]), has_client(&["cloudformation"]), has_client(&["cloudformation", "pricing"])],
            [true, false, true]
        );
    }
}
