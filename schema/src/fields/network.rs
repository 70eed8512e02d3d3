//! Fields of section `network`: VPC, subnet and access to AWS services.

use crate::field::{ALL_NODES, Constraint, Effect, Field, Kind, Parameter, ParameterEncoding, ParameterType};
use crate::format::Format;

/// The VPC.
pub static VPC_ID: Field = Field::new("network.vpcId", Kind::Text)
    .kept()
    .constraints(&[Constraint::Form(Format::Id("vpc"))])
    .effect(Effect::Replace)
    .parameter(Parameter::text("VPC").kind(ParameterType::Vpc))
    .doc("ID of the cluster's VPC. Default: the VPC of `network.subnetId`.")
    .example("\"vpc-0123456789abcdef0\"");

/// The subnet.
pub static SUBNET_ID: Field = Field::new("network.subnetId", Kind::Text)
    .required()
    .constraints(&[Constraint::Form(Format::Id("subnet"))])
    .effect(Effect::Replace)
    .parameter(Parameter::text("Subnet").kind(ParameterType::Subnet))
    .doc("ID of an existing subnet for all nodes.")
    .example("\"subnet-0123456789abcdef0\"");

/// Security groups in addition to the cluster's own.
pub static SECURITY_GROUP_IDS: Field = Field::new("network.securityGroupIds", Kind::Set)
    .kept()
    .constraints(&[Constraint::Items(1, 4), Constraint::Form(Format::Id("sg"))])
    .effect(Effect::Roll(ALL_NODES))
    .parameter(
        Parameter::text("SecurityGroups")
            .kind(ParameterType::CommaDelimitedList)
            .encoding(ParameterEncoding::ListOr("none")),
    )
    .doc(
        "IDs of up to four existing security groups in the VPC, attached to every node in addition to the cluster's \
         own. With four, the groups that isolate the nodes from each other cannot be attached. If unset, a new \
         cluster has none, and an existing one keeps its groups. An empty list removes them.",
    )
    .example("[\"sg-0123456789abcdef0\"]");

/// Whether nodes get public addresses.
pub static SUBNET_AUTO_ASSIGNS_PUBLIC_IP: Field = Field::new("network.subnetAutoAssignsPublicIp", Kind::Bool)
    .computed()
    .parameter(Parameter::yes_no("SelectedSubnetAutoAssignsPublicIp"))
    .doc(
        "Whether the subnet assigns public IP addresses to the nodes. Default: read from the subnet when the cluster \
         is created, and then kept.",
    )
    .example("true");

/// The VPC endpoints that the stack creates.
pub static VPC_ENDPOINTS: Field = Field::new("network.vpcEndpoints", Kind::Choice(&["auto", "all", "none"]))
    .default_text("auto")
    .doc(
        "Which VPC endpoints the stack creates. `auto`: the ones that the VPC lacks, and none if the subnet has \
         internet access. `all`: one for each AWS service that the nodes use. `none`: none.",
    )
    .example("\"auto\"");

/// Route tables of the S3 gateway endpoint.
pub static ROUTE_TABLE_IDS: Field = Field::new("network.routeTableIds", Kind::Set)
    .constraints(&[Constraint::Items(1, 100), Constraint::Form(Format::Id("rtb"))])
    .doc("IDs of the route tables that get a route to the S3 gateway endpoint. Default: the subnet's route table.")
    .example("[\"rtb-0123456789abcdef0\"]");

/// Additional CA certificates to trust.
pub static TRUSTED_CERTIFICATES_SECRET_ARN: Field = Field::new("network.trustedCertificatesSecretArn", Kind::Text)
    .constraints(&[Constraint::Form(Format::Arn("secretsmanager"))])
    .node_setting("trusted", ALL_NODES)
    .parameter(Parameter::text("TrustedCertificates"))
    .doc(
        "ARN of a Secrets Manager secret with CA certificates in PEM format, such as the Amazon RDS CA for your \
         region. Trino, the metastore and Superset trust them in addition to the public CAs. Default: none.",
    )
    .example("\"arn:aws:secretsmanager:eu-central-1:123456789012:secret:authorities-AbCdEf\"");

/// All fields of this section, in order.
pub static FIELDS: &[&Field] = &[
    &VPC_ID,
    &SUBNET_ID,
    &SECURITY_GROUP_IDS,
    &SUBNET_AUTO_ASSIGNS_PUBLIC_IP,
    &VPC_ENDPOINTS,
    &ROUTE_TABLE_IDS,
    &TRUSTED_CERTIFICATES_SECRET_ARN,
];
