//! The owner of a stack, and the Terraform resource identity.

use starburst_core::cluster::{self, Inputs, Requester};
use starburst_core::failure::Client;
use starburst_core::path::Path;
use starburst_core::value::Value;
use starburst_schema::terraform::{Attribute, IDENTITY, IDENTITY_VERSION, Mode, Shape};

use super::values::decode::{Malformed, decode, decode_stored};
use super::values::encode::encode;
use super::wire::resource_identity_schema::IdentityAttribute;
use super::wire::{RawState, ResourceIdentityData, ResourceIdentitySchema};

/// Key of the only identity attribute in core values.
const KEY: &str = starburst_schema::outputs::STACK_ID;

fn attributes() -> [Attribute; 1] {
    [Attribute::computed(KEY, Shape::Text, "ARN of the CloudFormation stack.").mode(Mode::Required)]
}

/// Returns the requester for a cluster. The owner defaults to the stack name, because Terraform does not send the
/// resource address to the provider.
pub fn requester(inputs: &Inputs) -> Requester {
    Requester::new(Client::Terraform, cluster::owner_of(inputs))
}

/// Returns the identity's schema.
pub fn schema() -> ResourceIdentitySchema {
    let attributes = attributes().into_iter().map(|attribute| IdentityAttribute {
        name: attribute.name,
        r#type: b"\"string\"".to_vec(),
        required_for_import: true,
        optional_for_import: false,
        description: attribute.doc,
    });
    ResourceIdentitySchema { version: IDENTITY_VERSION, identity_attributes: attributes.collect() }
}

/// Returns the identity of a stack, or `None` if its ID is unknown or empty.
pub fn from_id(id: &Value) -> Option<ResourceIdentityData> {
    id.as_text().filter(|id| !id.is_empty())?;
    let value = Value::Map(std::iter::once((KEY.to_owned(), id.clone())).collect());
    Some(ResourceIdentityData { identity_data: Some(encode(Some(&value), &attributes())) })
}

/// Returns the ARN in an identity, if any.
pub fn id_in(identity: Option<&ResourceIdentityData>) -> Result<Option<String>, Malformed> {
    let data = identity.and_then(|identity| identity.identity_data.as_ref());
    Ok(decode(data, &attributes())?.and_then(|value| text_of(&value)))
}

/// Returns the ARN in a stored identity.
pub fn id_in_stored(raw: Option<&RawState>) -> Result<Option<String>, Malformed> {
    Ok(decode_stored(raw, &attributes())?.and_then(|value| text_of(&value)))
}

fn text_of(value: &Value) -> Option<String> {
    value.at(&Path::root().key(KEY)).as_text().filter(|id| !id.is_empty()).map(str::to_owned)
}

/// The name of the attribute, for messages.
pub const NAME: &str = IDENTITY;
