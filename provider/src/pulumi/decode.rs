//! Decodes wire values into core values, including unknown sentinels, secrets, assets, archives and references.

use std::collections::BTreeMap;

use prost_types::value::Kind;
use prost_types::{Struct, Value as Wire};
use starburst_core::path::{Casing, Path, Step};
use starburst_core::value::{FileSource, FileValue, Value};
use tonic::Status;

/// Key whose value identifies the kind of a special object.
pub const SIGNATURE: &str = "4dabf18193072939515e22adb298388d";
/// Signature of a secret.
pub const SECRET: &str = "1b47061264138c4ac30d75fd1eb44270";
/// Signature of a reference to a resource.
pub const RESOURCE: &str = "5cf8f73096256a8f31e491e813e4eb8e";
/// Signature of an output value.
pub const OUTPUT: &str = "d0e6a833031e9bbcd3f4e8bde6ca49a4";
/// Signature of an asset.
pub const ASSET: &str = "c44067f5952c0a294b673a41bacd8c17";
/// Signature of an archive.
pub const ARCHIVE: &str = "0def7320c3a5731c473e5ecbe6d01bc7";
/// Sentinel for an unknown string. The encoder uses it for unknown values of every type.
pub const UNKNOWN: &str = "04da6b54-80e4-46f7-96ec-b56ff0331ba9";
/// Sentinels for an unknown string, boolean, number, list, object, asset and archive.
pub const UNKNOWNS: [&str; 7] = [
    UNKNOWN,
    "1c4a061d-8072-4f0a-a4cb-0ff528b18fe7",
    "3eeb2bf0-c639-47a8-9e75-3b44932eb421",
    "6a19a0b0-7e62-4c92-b797-7f8e31da9cc2",
    "dd056dcd-154b-4c76-9bd3-c8f88648b5ff",
    "030794c1-ac77-496b-92df-f27374a8bd58",
    "e48ece36-62e2-4504-bad9-02848725956a",
];

/// Maximum nesting of lists and objects. The protobuf decoder stops earlier (its limit of 100 nested messages allows
/// 32 objects or 48 lists); this limit prevents a stack overflow for values from other sources.
pub const MAX_DEPTH: usize = 64;

/// Error for a wire value that cannot be decoded.
#[derive(Debug, Clone, PartialEq, Eq)]
pub struct Malformed {
    /// Location of the value.
    pub path: Path,
    /// Description of the problem. Never includes the value.
    pub what: String,
}

impl From<Malformed> for Status {
    fn from(malformed: Malformed) -> Self {
        let place = malformed.path.render(Casing::Camel);
        let place = if place.is_empty() { "the whole value" } else { place.as_str() };
        Self::invalid_argument(format!("{place}: {}", malformed.what))
    }
}

type Decoded<T> = Result<T, Malformed>;

/// Decodes a protobuf struct. A missing struct becomes an empty object.
///
/// # Errors
/// Fails if a special object has an unknown signature or the wrong shape, or if the nesting is too deep.
pub fn decode(object: Option<&Struct>) -> Decoded<Value> {
    match object {
        Some(object) => Ok(Value::Map(fields(object, &mut Path::root(), 0)?)),
        None => Ok(Value::Map(BTreeMap::new())),
    }
}

fn fields(object: &Struct, path: &mut Path, depth: usize) -> Decoded<BTreeMap<String, Value>> {
    let mut field = |key: &String, wire| path.descend(Step::Key(key.clone()), |path| value(wire, path, depth + 1));
    object.fields.iter().map(|(key, wire)| Ok((key.clone(), field(key, wire)?))).collect()
}

fn value(wire: &Wire, path: &mut Path, depth: usize) -> Decoded<Value> {
    if depth > MAX_DEPTH {
        return Err(malformed(path, format!("is nested deeper than {MAX_DEPTH} levels")));
    }
    match &wire.kind {
        None | Some(Kind::NullValue(_)) => Ok(Value::Null),
        Some(Kind::BoolValue(flag)) => Ok(Value::Bool(*flag)),
        Some(Kind::NumberValue(number)) => Ok(Value::Number(*number)),
        Some(Kind::StringValue(text)) if UNKNOWNS.contains(&text.as_str()) => Ok(Value::Unknown),
        Some(Kind::StringValue(text)) => Ok(Value::Text(text.clone())),
        Some(Kind::ListValue(list)) => {
            let item = |(at, wire)| path.descend(Step::Index(at), |path| value(wire, path, depth + 1));
            Ok(Value::List(list.values.iter().enumerate().map(item).collect::<Decoded<_>>()?))
        }
        Some(Kind::StructValue(object)) => match object.fields.get(SIGNATURE) {
            Some(signature) => special(object, signature, path, depth),
            None => Ok(Value::Map(fields(object, path, depth)?)),
        },
    }
}

fn special(object: &Struct, signature: &Wire, path: &mut Path, depth: usize) -> Decoded<Value> {
    let signature = text_of(Some(signature)).ok_or_else(|| malformed(path, "has a signature that is not a string"))?;
    match signature {
        SECRET => match object.fields.get("value") {
            Some(inner) => Ok(value(inner, path, depth + 1)?.secret()),
            None => Err(malformed(path, "is a secret without a value")),
        },
        OUTPUT => output(object, path, depth),
        RESOURCE => reference(object, path),
        ASSET | ARCHIVE => Ok(Value::File(file(object, signature == ARCHIVE, path, depth)?)),
        _ => Err(malformed(path, "is a special object of a kind that this version does not know")),
    }
}

fn output(object: &Struct, path: &mut Path, depth: usize) -> Decoded<Value> {
    let inner = match object.fields.get("value") {
        Some(inner) => value(inner, path, depth + 1)?,
        None => Value::Unknown,
    };
    let secret = matches!(object.fields.get("secret").map(|wire| &wire.kind), Some(Some(Kind::BoolValue(true))));
    Ok(if secret { inner.secret() } else { inner })
}

/// Resolves a resource reference to its ID, or to its URN if it has no ID.
fn reference(object: &Struct, path: &Path) -> Decoded<Value> {
    if let Some(id) = object.fields.get("id") {
        return match text_of(Some(id)) {
            Some(id) if id.is_empty() || UNKNOWNS.contains(&id) => Ok(Value::Unknown),
            Some(id) => Ok(Value::text(id)),
            None => Err(malformed(path, "is a resource reference whose id is not a string")),
        };
    }
    match text_of(object.fields.get("urn")) {
        Some(urn) => Ok(Value::text(urn)),
        None => Err(malformed(path, "is a resource reference without a URN")),
    }
}

fn file(object: &Struct, archive: bool, path: &Path, depth: usize) -> Decoded<FileValue> {
    let text = |key: &str| text_of(object.fields.get(key)).filter(|text| !text.is_empty()).map(str::to_owned);
    let mut source = text("path").map(FileSource::Path).or_else(|| text("uri").map(FileSource::Uri));
    if archive {
        if let Some(Wire { kind: Some(Kind::StructValue(assets)) }) = object.fields.get("assets") {
            source = Some(FileSource::Assets(members(assets, path, depth)?));
        }
    } else if source.is_none() {
        source = match text_of(object.fields.get("text")) {
            Some("") if text("hash").is_some_and(|hash| hash != EMPTY) => None,
            Some(content) => Some(FileSource::Text(content.to_owned())),
            None => None,
        };
    }
    Ok(FileValue { archive, hash: text("hash").unwrap_or_default(), source })
}

/// SHA-256 of the empty string. Distinguishes an empty text asset from one whose content was omitted.
const EMPTY: &str = "e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855";

fn members(assets: &Struct, path: &Path, depth: usize) -> Decoded<BTreeMap<String, FileValue>> {
    let each = assets.fields.iter().map(|(name, wire)| {
        let mut place = path.key(name);
        match value(wire, &mut place, depth + 2)?.peeled() {
            Value::File(file) => Ok((name.clone(), file.clone())),
            _ => Err(malformed(&place, "is in an archive, and is neither an asset nor an archive")),
        }
    });
    each.collect()
}

fn text_of(wire: Option<&Wire>) -> Option<&str> {
    match wire.map(|wire| &wire.kind) {
        Some(Some(Kind::StringValue(text))) => Some(text),
        _ => None,
    }
}

fn malformed(path: &Path, what: impl Into<String>) -> Malformed {
    Malformed { path: path.clone(), what: what.into() }
}
