//! Describes certificates, hosted zones, KMS keys and IAM policies. Few runs need these services, so each call creates
//! its client.

use std::collections::BTreeMap;

use async_trait::async_trait;
use aws_config::SdkConfig;
use aws_sdk_acm::types::{CertificateExport, CertificateType};
use aws_sdk_kms::types::KeyManagerType;
use starburst_core::ports::{CallResult, Certificate, Key, Lookups, NoLookups};

use super::call_error::Failures;
use super::call_log::CallLog;
use super::{AwsConfig, Redactor};

/// A page has 100 hosted zones.
const MAX_ZONE_PAGES: usize = 100;
/// Route 53 lists the records from a name on, sorted by type. So the first ones include any A or CNAME record.
const MAX_RECORDS: i32 = 10;

/// Certificate Manager, Route 53, KMS and IAM.
pub struct LookupClients {
    sdk: SdkConfig,
    endpoints: BTreeMap<String, String>,
    redactor: Redactor,
}

impl LookupClients {
    /// Keeps the settings for the clients.
    #[must_use]
    pub fn new(sdk: &SdkConfig, config: &AwsConfig, redactor: Redactor) -> Self {
        Self { sdk: sdk.clone(), endpoints: config.endpoints.clone(), redactor }
    }

    /// Returns `None` if only other services have a custom endpoint: the keys of an emulator must not be sent to AWS.
    fn service(&self, name: &'static str) -> Option<(SdkConfig, Failures)> {
        let sdk = match self.endpoints.get(name) {
            Some(url) => self.sdk.to_builder().endpoint_url(url).build(),
            None if self.endpoints.contains_key("cloudformation") && self.sdk.endpoint_url().is_none() => return None,
            None => self.sdk.clone(),
        };
        Some((sdk, Failures::new(name, self.redactor.clone())))
    }
}

fn route53(sdk: &SdkConfig) -> aws_sdk_route53::Client {
    aws_sdk_route53::Client::from_conf(aws_sdk_route53::config::Builder::from(sdk).interceptor(CallLog).build())
}

fn iam(sdk: &SdkConfig) -> aws_sdk_iam::Client {
    aws_sdk_iam::Client::from_conf(aws_sdk_iam::config::Builder::from(sdk).interceptor(CallLog).build())
}

#[async_trait]
impl Lookups for LookupClients {
    async fn certificate(&self, arn: &str) -> CallResult<Certificate> {
        const ACTION: &str = "DescribeCertificate";
        let Some((sdk, failures)) = self.service("acm") else { return NoLookups.certificate(arn).await };
        let client =
            aws_sdk_acm::Client::from_conf(aws_sdk_acm::config::Builder::from(&sdk).interceptor(CallLog).build());
        let response = client.describe_certificate().certificate_arn(arn).send().await;
        let found = response.map_err(|error| failures.call(ACTION, &error))?.certificate;
        let found = found.ok_or_else(|| failures.incomplete(ACTION, "certificate"))?;
        Ok(Certificate {
            status: found.status.map(|status| status.to_string()).unwrap_or_default(),
            is_exportable: found.r#type == Some(CertificateType::Private)
                || found.options.and_then(|options| options.export) == Some(CertificateExport::Enabled),
            names: found.subject_alternative_names.unwrap_or_default(),
        })
    }

    async fn zone_name(&self, id: &str) -> CallResult<String> {
        const ACTION: &str = "GetHostedZone";
        let Some((sdk, failures)) = self.service("route53") else { return NoLookups.zone_name(id).await };
        let client = route53(&sdk);
        let response = client.get_hosted_zone().id(id).send().await.map_err(|error| failures.call(ACTION, &error))?;
        response.hosted_zone.map(|zone| zone.name).ok_or_else(|| failures.incomplete(ACTION, "hosted zone"))
    }

    async fn record_types(&self, zone_id: &str, name: &str) -> CallResult<Vec<String>> {
        let Some((sdk, failures)) = self.service("route53") else { return NoLookups.record_types(zone_id, name).await };
        let client = route53(&sdk);
        let call = client.list_resource_record_sets().hosted_zone_id(zone_id).start_record_name(name);
        let page = call.max_items(MAX_RECORDS).send().await;
        let records = page.map_err(|error| failures.call("ListResourceRecordSets", &error))?.resource_record_sets;
        let named = records.iter().filter(|record| record.name.trim_end_matches('.').eq_ignore_ascii_case(name));
        Ok(named.map(|record| record.r#type.as_str().to_owned()).collect())
    }

    async fn private_zones(&self, vpc_id: &str) -> CallResult<Vec<String>> {
        let Some((sdk, failures)) = self.service("route53") else { return NoLookups.private_zones(vpc_id).await };
        let call = route53(&sdk)
            .list_hosted_zones_by_vpc()
            .vpc_id(vpc_id)
            .set_vpc_region(sdk.region().map(|region| region.as_ref().into()));
        let (mut names, mut next) = (Vec::new(), None);
        for _ in 0..MAX_ZONE_PAGES {
            let page = call.clone().set_next_token(next).send().await;
            let page = page.map_err(|error| failures.call("ListHostedZonesByVPC", &error))?;
            let zones = page.hosted_zone_summaries.into_iter();
            names.extend(
                zones
                    .filter(|zone| zone.owner().is_none_or(|owner| owner.owning_service.is_none()))
                    .map(|zone| zone.name),
            );
            next = page.next_token;
            if next.is_none() {
                break;
            }
        }
        Ok(names)
    }

    async fn key(&self, id: &str) -> CallResult<Key> {
        const ACTION: &str = "DescribeKey";
        let Some((sdk, failures)) = self.service("kms") else { return NoLookups.key(id).await };
        let client =
            aws_sdk_kms::Client::from_conf(aws_sdk_kms::config::Builder::from(&sdk).interceptor(CallLog).build());
        let response = client.describe_key().key_id(id).send().await.map_err(|error| failures.call(ACTION, &error))?;
        let key = response.key_metadata.and_then(|key| {
            Some(Key {
                arn: key.arn.unwrap_or_default(),
                state: key.key_state?.to_string(),
                is_aws_managed: key.key_manager == Some(KeyManagerType::Aws),
            })
        });
        key.ok_or_else(|| failures.incomplete(ACTION, "key state"))
    }

    async fn managed_policy(&self, arn: &str) -> CallResult<()> {
        let Some((sdk, failures)) = self.service("iam") else { return NoLookups.managed_policy(arn).await };
        iam(&sdk)
            .get_policy()
            .policy_arn(arn)
            .send()
            .await
            .map(drop)
            .map_err(|error| failures.call("GetPolicy", &error))
    }

    async fn attached_policies(&self, role: &str) -> CallResult<Vec<String>> {
        let Some((sdk, failures)) = self.service("iam") else { return NoLookups.attached_policies(role).await };
        let pages = iam(&sdk).list_attached_role_policies().role_name(role).into_paginator();
        let policies = pages.items().send().try_collect().await;
        let policies = policies.map_err(|error| failures.call("ListAttachedRolePolicies", &error))?;
        Ok(policies.into_iter().filter_map(|policy| policy.policy_arn).collect())
    }

    async fn inline_policies(&self, role: &str) -> CallResult<Vec<String>> {
        let Some((sdk, failures)) = self.service("iam") else { return NoLookups.inline_policies(role).await };
        let names = iam(&sdk).list_role_policies().role_name(role).into_paginator().items().send().try_collect().await;
        names.map_err(|error| failures.call("ListRolePolicies", &error))
    }
}
