//! Maps Terraform types and attributes to their Pulumi names, for `pulumi convert --from terraform`. The mapping is
//! built from the field table, in the format that bridged providers use.
//!
//! Source: `pkg/tfbridge/info/info.go` of pulumi/pulumi-terraform-bridge, the types `Marshallable…`.

use serde_json::{Map, Value, json};
use starburst_schema::terraform::{self, Attribute, Mode, Part, Shape, others, resource};

use super::CLUSTER;
use super::wire::{GetMappingRequest, GetMappingResponse, GetMappingsRequest, GetMappingsResponse};

/// Name of the provider in both clients.
const PROVIDER: &str = "starburst";
/// Mapping keys that Terraform converters request.
const KEYS: [&str; 2] = ["terraform", "tf"];

/// Returns the Terraform mapping, or an empty response for any other key or provider.
pub fn get_mapping(request: &GetMappingRequest) -> GetMappingResponse {
    let ours = request.provider.is_empty() || request.provider == PROVIDER;
    if !ours || !KEYS.contains(&request.key.as_str()) {
        return GetMappingResponse::default();
    }
    GetMappingResponse { provider: PROVIDER.to_owned(), data: mapping().to_string().into_bytes() }
}

/// Returns the providers whose programs can be converted.
pub fn get_mappings(request: &GetMappingsRequest) -> GetMappingsResponse {
    let known = KEYS.contains(&request.key.as_str());
    GetMappingsResponse { providers: known.then(|| PROVIDER.to_owned()).into_iter().collect() }
}

fn mapping() -> Value {
    let (settings, cluster) = (others::provider(), resource::cluster());
    let (source, template) = (others::cluster_data_source(), others::joint_template_data_source());
    let function = |name: &str| format!("starburst:index:{name}");
    json!({
        "name": PROVIDER,
        "version": env!("CARGO_PKG_VERSION"),
        "provider": {
            "schema": shapes(&settings),
            "resources": { terraform::CLUSTER: shapes(&cluster) },
            "dataSources": { terraform::CLUSTER: shapes(&source), terraform::JOINT_TEMPLATE: shapes(&template) },
        },
        "config": names(&settings),
        "resources": { terraform::CLUSTER: { "tok": CLUSTER, "fields": names(&cluster), "idFields": [] } },
        "dataSources": {
            terraform::CLUSTER: { "tok": function("getCluster"), "fields": names(&source) },
            terraform::JOINT_TEMPLATE: { "tok": function("getJointTemplate"), "fields": names(&template) },
        },
    })
}

/// Numeric codes of the bridge's value types.
const BOOL: u8 = 1;
const FLOAT: u8 = 3;
const TEXT: u8 = 4;
const LIST: u8 = 5;
const MAP: u8 = 6;
const SET: u8 = 7;

fn shapes(attributes: &[Attribute]) -> Value {
    attributes.iter().map(|attribute| (attribute.name.clone(), shape(attribute))).collect::<Map<_, _>>().into()
}

fn shape(attribute: &Attribute) -> Value {
    let text = || json!({ "schema": { "type": TEXT } });
    let (kind, element) = match &attribute.shape {
        Shape::Bool => (BOOL, Value::Null),
        Shape::Number => (FLOAT, Value::Null),
        Shape::Text => (TEXT, Value::Null),
        Shape::List => (LIST, text()),
        Shape::Set => (SET, text()),
        Shape::Map => (MAP, text()),
        Shape::Sets => (MAP, json!({ "schema": { "type": LIST, "element": text() } })),
        Shape::Object(inner) => (MAP, json!({ "resource": shapes(inner) })),
        Shape::Objects(inner) => (LIST, json!({ "resource": shapes(inner) })),
        // The bridge treats a map whose element is a resource as a single object, hence the extra level.
        Shape::Named(inner) => (MAP, json!({ "schema": { "type": MAP, "element": { "resource": shapes(inner) } } })),
    };
    let mut shape = json!({
        "type": kind,
        "required": attribute.mode == Mode::Required,
        "optional": matches!(attribute.mode, Mode::Optional | Mode::OptionalComputed),
        "computed": matches!(attribute.mode, Mode::Computed | Mode::OptionalComputed),
        "sensitive": attribute.sensitive,
    });
    if !element.is_null() {
        shape["element"] = element;
    }
    shape
}

/// Maps each attribute to its Pulumi name. A write-only attribute maps to the secret itself.
fn names(attributes: &[Attribute]) -> Value {
    let name = |attribute: &Attribute| {
        let key = match attribute.role {
            Part::WriteOnly(field) => field.path.rsplit('.').next().unwrap_or(field.path),
            _ => &attribute.key,
        };
        let mut known = json!({ "name": key });
        match &attribute.shape {
            // A single object lists its fields directly; a collection lists them under `element`.
            Shape::Object(inner) => known["fields"] = names(inner),
            Shape::Objects(inner) | Shape::Named(inner) => known["element"] = json!({ "fields": names(inner) }),
            _ => {}
        }
        (attribute.name.clone(), known)
    };
    attributes.iter().map(name).collect::<Map<_, _>>().into()
}

#[cfg(test)]
mod tests {
    use super::*;

    #[test]
    fn every_attribute_has_the_name_that_pulumi_knows() {
        let mapping = mapping();
        let fields = &mapping["resources"][terraform::CLUSTER]["fields"];
        assert_eq!(fields["ec2"]["fields"]["worker_count"]["name"], "workerCount");
        assert_eq!(fields["hive_metastore"]["name"], "hiveMetastore");
        let metastore = &fields["hive_metastore"]["fields"];
        assert_eq!(metastore["password_wo"]["name"], "password");
        let shapes = &mapping["provider"]["resources"][terraform::CLUSTER];
        assert_eq!(shapes["network"]["element"]["resource"]["vpc_id"]["type"], TEXT);
    }

    #[test]
    fn other_languages_and_providers_have_no_mapping() {
        let request = |key: &str, provider: &str| GetMappingRequest { key: key.into(), provider: provider.into() };
        assert!(!get_mapping(&request("terraform", "")).data.is_empty());
        assert!(get_mapping(&request("terraform", "aws")).data.is_empty());
        assert!(get_mapping(&request("kubernetes", "")).data.is_empty());
        assert_eq!(get_mappings(&GetMappingsRequest { key: "terraform".into() }).providers, [PROVIDER]);
        assert!(get_mappings(&GetMappingsRequest { key: "kubernetes".into() }).providers.is_empty());
    }
}
