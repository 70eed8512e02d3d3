//! Builds the attributes of the cluster resource from the field table.

use crate::field::{Exposure, Field, Form, Kind};
use crate::fields::{FIELDS, REGION, SECTIONS, stack};
use crate::naming::snake_case;
use crate::outputs::{OUTPUTS, Output};

use super::{Attribute, Mode, Part, Shape, spelled};

/// Name suffix for the write-only variant of a secret.
const WRITE_ONLY: &str = "Wo";
/// Name suffix for the version of a write-only attribute.
const WRITE_ONLY_VERSION: &str = "WoVersion";
/// Name suffix for the digest of a local file.
const DIGEST: &str = "Digest";
/// Name suffix for an attribute that contains a secret's ARN instead of its value.
const SECRET_ARN: &str = "SecretArn";
/// Operations with a configurable timeout, and their descriptions.
const TIMEOUTS: &[(&str, &str)] = &[
    ("create", "Timeout for creating the cluster, such as `90m` or `1h30m`. Default: 60 minutes."),
    (
        "update",
        "Timeout for updating the cluster, such as `90m`. Default: 1.5 times the plan's estimate for rolling updates, \
         but at least 60 minutes.",
    ),
    ("delete", "Timeout for deleting the cluster, such as `90m`. Default: 60 minutes."),
];

/// Returns all attributes of the resource: id, sections in the order of the table, `region`, outputs, `timeouts`.
#[must_use]
pub fn cluster() -> Vec<Attribute> {
    let id = Attribute::computed("id", Shape::Text, "ARN of the CloudFormation stack.").role(Part::Id);
    let mut all = vec![id];
    all.extend(level(""));
    all.extend(OUTPUTS.iter().filter(|output| output.name != REGION.path).map(output));
    all.push(timeouts());
    all
}

/// Returns the attributes directly below a dotted path of the table; the empty path for the top.
fn level(prefix: &str) -> Vec<Attribute> {
    let below = |path: &'static str| {
        if prefix.is_empty() { Some(path) } else { path.strip_prefix(prefix).and_then(|rest| rest.strip_prefix('.')) }
    };
    let mut attributes: Vec<Attribute> = Vec::new();
    for field in FIELDS {
        let Some(rest) = below(field.path) else { continue };
        match rest.split_once('.') {
            Some((key, _)) if attributes.iter().any(|attribute| attribute.key == key) => {}
            Some((key, _)) => attributes.push(section(prefix, key)),
            None => attributes.extend(leaf(rest, field)),
        }
    }
    attributes
}

fn section(prefix: &str, key: &str) -> Attribute {
    let path = if prefix.is_empty() { key.to_owned() } else { format!("{prefix}.{key}") };
    let doc = SECTIONS.iter().find(|section| section.path == path).map_or("", |section| section.doc);
    let children = level(&path);
    let required = children.iter().any(|child| child.mode == Mode::Required);
    let mode = if required { Mode::Required } else { Mode::OptionalComputed };
    Attribute::computed(key, Shape::Object(children), doc).role(Part::Section).mode(mode)
}

/// Returns the attribute of a field, plus its Terraform-only companions (digest or write-only attributes).
fn leaf(key: &str, field: &'static Field) -> Vec<Attribute> {
    let mut input =
        Attribute::computed(key, Shape::from(field.kind), field.doc).role(Part::Input(field)).mode(mode(field));
    if field.path == REGION.path {
        return vec![input.role(Part::Region(field)).mode(Mode::OptionalComputed)];
    }
    if field.is_secret() {
        return secret(key, field, input);
    }
    if !matches!(field.kind, Kind::File | Kind::Folder) {
        return vec![input];
    }
    input.doc.push_str(" Local paths are relative to Terraform's working directory.");
    let doc =
        format!("SHA-256 of the contents of a local `{}`, so that content changes appear in the plan.", input.name);
    vec![input, Attribute::computed(&format!("{key}{DIGEST}"), Shape::Text, &doc).role(Part::Digest(field))]
}

fn secret(key: &str, field: &'static Field, input: Attribute) -> Vec<Attribute> {
    let name = snake_case(key);
    let mut stored = input.sensitive();
    stored.doc.push_str(&format!(
        " Terraform stores it in the state in plain text, so prefer `{name}_wo`{}.",
        if has_secret_arn(field) { format!(" or `{name}_secret_arn`") } else { String::new() }
    ));
    let doc = format!(
        "Write-only variant of `{name}`, which is never stored. Requires `{name}_wo_version` and Terraform or \
         OpenTofu 1.11 or later."
    );
    let mut write_only = Attribute::computed(&format!("{key}{WRITE_ONLY}"), stored.shape.clone(), &doc);
    write_only.write_only = true;
    let write_only = write_only.sensitive().role(Part::WriteOnly(field)).mode(Mode::Optional);
    let doc = format!("Any number. Change it to send `{name}_wo` again.");
    let version = Attribute::computed(&format!("{key}{WRITE_ONLY_VERSION}"), Shape::Number, &doc);
    vec![stored, write_only, version.role(Part::WriteOnlyVersion(field)).mode(Mode::Optional)]
}

/// Returns whether the field has a `SecretArn` alternative.
#[must_use]
pub fn has_secret_arn(field: &Field) -> bool {
    let path = format!("{}{SECRET_ARN}", field.path);
    FIELDS.iter().any(|other| other.path == path)
}

/// The stack name is required because Terraform does not generate one. Other required inputs depend on the template, so
/// validation reports them instead.
fn mode(field: &Field) -> Mode {
    if field.path == stack::NAME.path {
        Mode::Required
    } else if field.default.is_some() || field.computed || field.kept && !field.required {
        Mode::OptionalComputed
    } else {
        Mode::Optional
    }
}

/// Returns a leaf of an object in a list.
pub(super) fn element(field: &'static Field) -> Attribute {
    let mode = if field.required { Mode::Required } else { mode(field) };
    Attribute::computed(field.path, Shape::from(field.kind), field.doc).role(Part::Input(field)).mode(mode)
}

/// Returns the attribute of a variant. All its fields are optional in the schema, so that validation can report missing
/// ones together with all other errors.
pub(super) fn form(form: &'static Form) -> Attribute {
    let leaf = |field| element(field).mode(Mode::Optional);
    Attribute::computed(form.name, Shape::Object(form.fields.iter().map(leaf).collect()), form.doc).mode(Mode::Optional)
}

/// Returns the attribute of an output. For a secret that can be read from AWS, only its ARN is stored.
fn output(output: &'static Output) -> Attribute {
    let shape = Shape::from(output.kind);
    match (output.exposure, &shape) {
        (Exposure::Secret, Shape::Text) => {
            let doc = format!(
                "ARN of the secret in Secrets Manager with this value, which the ephemeral resource `starburst_{}` \
                 reads: {}",
                snake_case(output.name),
                spelled(output.doc)
            );
            Attribute::computed(&format!("{}{SECRET_ARN}", output.name), Shape::Text, &doc)
                .role(Part::SecretArn(output))
        }
        (Exposure::Secret, _) => {
            Attribute::computed(output.name, shape, output.doc).sensitive().role(Part::Output(output))
        }
        (Exposure::Plain, _) => Attribute::computed(output.name, shape, output.doc).role(Part::Output(output)),
    }
}

fn timeouts() -> Attribute {
    let limits = TIMEOUTS
        .iter()
        .map(|(key, doc)| Attribute::computed(key, Shape::Text, doc).role(Part::Timeout).mode(Mode::Optional))
        .collect();
    Attribute::computed("timeouts", Shape::Object(limits), "How long operations may take.")
        .role(Part::Timeouts)
        .mode(Mode::Optional)
}

#[cfg(test)]
mod tests {
    use std::collections::BTreeSet;

    use super::*;

    fn each<'a>(attributes: &'a [Attribute], all: &mut Vec<&'a Attribute>) {
        for attribute in attributes {
            all.push(attribute);
            each(attribute.children(), all);
        }
    }

    #[test]
    fn every_field_and_every_output_has_its_attribute() {
        let tree = cluster();
        let mut all = Vec::new();
        each(&tree, &mut all);
        for field in FIELDS {
            let count = all.iter().filter(
                |attribute| matches!(attribute.role, Part::Input(of) | Part::Region(of) if std::ptr::eq(of, *field)),
            );
            assert_eq!(count.count(), 1, "{}", field.path);
        }
        for output in OUTPUTS {
            let there = all.iter().any(
                |attribute| matches!(attribute.role, Part::Output(of) | Part::SecretArn(of) if of.name == output.name),
            );
            assert!(there || output.name == REGION.path, "{}", output.name);
        }
    }

    #[test]
    fn names_are_unique_among_neighbours_and_well_formed() {
        fn level(attributes: &[Attribute]) {
            let names: BTreeSet<&str> = attributes.iter().map(|attribute| attribute.name.as_str()).collect();
            assert_eq!(names.len(), attributes.len());
            for attribute in attributes {
                let name = &attribute.name;
                assert!(name.chars().all(|c| c.is_ascii_lowercase() || c.is_ascii_digit() || c == '_'), "{name}");
                assert!(!attribute.doc.is_empty(), "{name} has no description");
                level(attribute.children());
            }
        }
        level(&cluster());
    }

    #[test]
    fn only_the_stack_section_is_required() {
        let modes: Vec<(String, Mode)> =
            cluster().into_iter().map(|attribute| (attribute.name, attribute.mode)).collect();
        let of = |name: &str| modes.iter().find(|(found, _)| found == name).map(|(_, mode)| *mode);
        assert_eq!(of("stack"), Some(Mode::Required));
        for optional in
            ["network", "ec2", "alluxio", "presto", "hive_metastore", "s3", "monitoring", "superset", "packages"]
        {
            assert_eq!(of(optional), Some(Mode::OptionalComputed), "{optional}");
        }
    }

    #[test]
    fn secrets_have_write_only_forms_and_no_output() {
        let tree = cluster();
        let mut all = Vec::new();
        each(&tree, &mut all);
        for field in FIELDS.iter().filter(|field| field.is_secret()) {
            let forms = all.iter().filter(|attribute| {
                matches!(attribute.role,
                    Part::Input(of) | Part::WriteOnly(of) | Part::WriteOnlyVersion(of) if of.path == field.path)
            });
            assert_eq!(forms.count(), 3, "{}", field.path);
        }
        assert!(all.iter().all(|attribute| attribute.name != "superset_admin_password"));
        assert!(all.iter().any(|attribute| attribute.name == "superset_admin_password_secret_arn"));
    }
}
