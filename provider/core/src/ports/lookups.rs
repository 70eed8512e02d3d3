//! Looks up certificates, hosted zones, KMS keys and IAM policies.

use async_trait::async_trait;

use super::{CallResult, unsupported};

/// A certificate of AWS Certificate Manager.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Certificate {
    /// AWS's status, such as `ISSUED`.
    pub status: String,
    /// Whether nodes can export it with its key.
    pub is_exportable: bool,
    /// The names that it is valid for, with wildcards.
    pub names: Vec<String>,
}

/// A KMS key.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Key {
    /// Its ARN.
    pub arn: String,
    /// AWS's state, such as `Enabled`.
    pub state: String,
    /// Whether it is an AWS managed key.
    pub is_aws_managed: bool,
}

/// Certificate Manager, Route 53, KMS and IAM. A missing resource is [`super::CallErrorKind::NotFound`].
#[async_trait]
pub trait Lookups: Send + Sync {
    /// Describes a certificate.
    async fn certificate(&self, _arn: &str) -> CallResult<Certificate> {
        unsupported("acm:DescribeCertificate")
    }
    /// Returns the domain of a hosted zone.
    async fn zone_name(&self, _id: &str) -> CallResult<String> {
        unsupported("route53:GetHostedZone")
    }
    /// Returns the types of the records with this name in a hosted zone, such as `A`. The name has no final dot.
    async fn record_types(&self, _zone_id: &str, _name: &str) -> CallResult<Vec<String>> {
        unsupported("route53:ListResourceRecordSets")
    }
    /// Returns the domains of a VPC's private hosted zones, in any account. Those of AWS services are left out.
    async fn private_zones(&self, _vpc_id: &str) -> CallResult<Vec<String>> {
        unsupported("route53:ListHostedZonesByVPC")
    }
    /// Describes a key.
    async fn key(&self, _id: &str) -> CallResult<Key> {
        unsupported("kms:DescribeKey")
    }
    /// Succeeds if a managed policy exists.
    async fn managed_policy(&self, _arn: &str) -> CallResult<()> {
        unsupported("iam:GetPolicy")
    }
    /// Returns the ARNs of a role's managed policies.
    async fn attached_policies(&self, _role: &str) -> CallResult<Vec<String>> {
        unsupported("iam:ListAttachedRolePolicies")
    }
    /// Returns the names of a role's inline policies.
    async fn inline_policies(&self, _role: &str) -> CallResult<Vec<String>> {
        unsupported("iam:ListRolePolicies")
    }
}

/// An implementation without these services: every request fails.
#[derive(Debug, Clone, Copy)]
pub struct NoLookups;

impl Lookups for NoLookups {}
