//! Generates the reference pages for inputs, outputs, provider settings, template parameters and error codes.

use starburst_schema::codes::CODES;
use starburst_schema::naming::snake_case;
use starburst_schema::{
    Clients, DERIVED, Exposure, FIELDS, Field, Form, Kind, OUTPUTS, OutputKind, PROVIDER_CONFIG, SECTIONS, Section,
};

use crate::artifact::Artifact;
use crate::pulumi_types::description;

const HEAD: &str = "<!-- Generated from the table in schema/src by `cargo run -p sdk-gen -- reference`. -->\n";

/// Returns all pages.
pub fn pages() -> Vec<Artifact> {
    vec![
        Artifact::new("docs/reference/inputs.md", inputs()),
        Artifact::new("docs/reference/outputs.md", outputs()),
        Artifact::new("docs/reference/provider.md", provider()),
        Artifact::new("docs/reference/parameters.md", parameters()),
        Artifact::new("docs/reference/error-codes.md", error_codes()),
    ]
}

fn inputs() -> String {
    let mut page = format!(
        "{HEAD}# Inputs of `starburst:PrestoAlluxioCluster`\n\n\
         This page uses the Pulumi names. Terraform uses snake_case, so `ec2.workerCount` becomes `{}`.\n\n\
         Inputs marked with \\* are required for a new cluster. If you leave one out later, the stack keeps its value. \
         The provider sends secret inputs only to AWS, and never shows them.\n",
        snake_case("ec2.workerCount")
    );
    for section in SECTIONS {
        if section.path.contains('.') {
            continue;
        }
        page.push_str(&format!("\n## `{}`\n\n{}\n", section.path, section.doc));
        let below = format!("{}.", section.path);
        let mut object = "";
        for field in FIELDS.iter().filter(|field| field.path.starts_with(&below)) {
            if let Some(nested) = entered(field, &mut object) {
                page.push_str(&format!("\n**`{}`:** {}\n", nested.path, nested.doc));
            }
            page.push_str(&input(field));
        }
    }
    for field in FIELDS.iter().filter(|field| !field.path.contains('.')) {
        page.push_str(&format!("\n## `{}`\n\n{}", field.path, body(field)));
    }
    page
}

/// Returns the nested object that starts at this field, if any. `object` tracks the current one.
fn entered(field: &Field, object: &mut &'static str) -> Option<&'static Section> {
    let (parent, _) = field.path.rsplit_once('.')?;
    let nested = SECTIONS.iter().find(|section| section.path == parent && section.path.contains('.'));
    let path = nested.map_or("", |section| section.path);
    let changed = path != *object;
    *object = path;
    nested.filter(|_| changed)
}

fn input(field: &Field) -> String {
    let mark = if field.required { " \\*" } else { "" };
    format!("\n### `{}`{mark}\n\n{}", field.path, body(field))
}

/// Returns everything but the heading.
fn body(field: &Field) -> String {
    let mut tags = vec![kind(field.kind)];
    if field.is_secret() {
        tags.push("secret".to_owned());
    }
    if field.clients == Clients::TerraformOnly {
        tags.push("Terraform only".to_owned());
    }
    let mut text = format!("*{}* — {}\n", tags.join(", "), description(field));
    if let Kind::Objects(leaves) | Kind::Keyed(leaves) = field.kind {
        text.push('\n');
        leaves.iter().for_each(|leaf| text.push_str(&element(leaf)));
    }
    if let Kind::Named(forms) = field.kind {
        let everywhere = |leaf: &&Field| {
            let has_it = |form: &Form| form.fields.iter().any(|other| (other.path, other.doc) == (leaf.path, leaf.doc));
            forms.iter().all(has_it)
        };
        for form in forms {
            text.push_str(&format!("\n**`{}`:** {}\n", form.name, form.doc));
            let own: String = form.fields.iter().filter(|leaf| !everywhere(leaf)).map(element).collect();
            if !own.is_empty() {
                text.push_str(&format!("\n{own}"));
            }
        }
        let common = forms.first().into_iter().flat_map(|form| form.fields).filter(everywhere);
        text.push_str("\n**All of them** also accept:\n\n");
        common.for_each(|leaf| text.push_str(&element(leaf)));
    }
    text.push('\n');
    if let Some(parameter) = field.parameter {
        let aliases = match parameter.aliases {
            [] => String::new(),
            aliases => format!(" (also known as `{}`)", aliases.join("`, `")),
        };
        let is_free = !matches!(field.kind, Kind::Bool | Kind::Integer | Kind::Choice(_));
        let limit = if is_free { format!(", up to {} bytes", thousands(field.longest())) } else { String::new() };
        text.push_str(&format!("Template parameter: `{}`{aliases}{limit}. ", parameter.name));
    }
    text.push_str(&format!("Example: `{}`\n", field.example));
    text
}

/// Formats a number below a million with a thousands separator.
fn thousands(number: usize) -> String {
    if number < 1000 { number.to_string() } else { format!("{},{:03}", number / 1000, number % 1000) }
}

/// Returns the list item for one field of an object.
fn element(leaf: &Field) -> String {
    let mark = if leaf.required { " \\*" } else { "" };
    format!("- `{}`{mark} ({}): {} Example: `{}`\n", leaf.path, kind(leaf.kind), leaf.doc, leaf.example)
}

fn kind(kind: Kind) -> String {
    let name = match kind {
        Kind::Bool => "boolean",
        Kind::Integer => "integer",
        Kind::Text => "string",
        Kind::Choice(choices) => return format!("enum: `{}`", choices.join("`, `")),
        Kind::List => "list of strings",
        Kind::Set => "set of strings",
        Kind::Map => "map of strings",
        Kind::File => "string or asset",
        Kind::Folder => "string or archive",
        Kind::Objects(_) => "list of objects",
        Kind::Named(_) | Kind::Keyed(_) => "map of objects",
        Kind::Sets => "map of sets of strings",
    };
    name.to_owned()
}

fn outputs() -> String {
    let mut page = format!(
        "{HEAD}# Outputs of `starburst:PrestoAlluxioCluster`\n\n\
         All inputs are also outputs. The last column lists the CloudFormation stack outputs that supply the value. \
         The first one that exists is used. If the column is empty, the provider computes the value.\n\n\
         | output | type | meaning | stack output |\n| --- | --- | --- | --- |\n"
    );
    for output in OUTPUTS {
        let kind = match output.kind {
            OutputKind::Text => "string",
            OutputKind::Integer => "integer",
            OutputKind::Map => "map of strings",
            OutputKind::List => "list of strings",
        };
        let secret = if output.exposure == Exposure::Secret { ", secret" } else { "" };
        let keys: Vec<String> = output.stack_outputs.iter().map(|key| format!("`{key}`")).collect();
        page.push_str(&format!("| `{}` | {kind}{secret} | {} | {} |\n", output.name, output.doc, keys.join(" ")));
    }
    page
}

fn provider() -> String {
    let mut page = format!(
        "{HEAD}# Provider settings\n\n\
         Only the region is required. It can also come from the environment or from the profile.\n\n\
         A setting defaults to the first environment variable in its row that has a value. If you set no \
         credentials here, the provider uses the AWS SDK's default credential chain: environment, shared files, \
         web identity, container role and instance role. A path may start with `~` for your home directory.\n\n\
         | setting | type | environment variables | meaning |\n| --- | --- | --- | --- |\n"
    );
    for setting in PROVIDER_CONFIG {
        let secret = if setting.exposure == Exposure::Secret { ", secret" } else { "" };
        let environment: Vec<String> = setting.environment.iter().map(|name| format!("`{name}`")).collect();
        page.push_str(&format!(
            "| `{}` | {}{secret} | {} | {} |\n",
            setting.path,
            kind(setting.kind),
            environment.join(" "),
            setting.doc
        ));
    }
    page
}

/// Returns the page for users who launch the template manually or through Service Catalog.
fn parameters() -> String {
    let mut page = format!(
        "{HEAD}# Parameters of the bundled template\n\n\
         The provider sets these parameters. If you launch the template without it, for example with Service Catalog, \
         set at least the parameters marked with \\*.\n\n\
         ## Set by inputs\n\n\
         The last column lists the parameter's other names in Starburst's templates and their forks.\n\n\
         | parameter | type | input | also known as |\n| --- | --- | --- | --- |\n"
    );
    let declared = &starburst_core::template::tree()["Parameters"];
    for (field, parameter) in FIELDS.iter().filter_map(|field| field.parameter.map(|parameter| (field, parameter))) {
        let mark = if declared[parameter.name].get("Default").is_none() { " \\*" } else { "" };
        let hidden = if field.is_secret() { ", NoEcho" } else { "" };
        let kind = parameter.kind.as_cloudformation();
        let aliases: Vec<String> = parameter.aliases.iter().map(|name| format!("`{name}`")).collect();
        let aliases = aliases.join(" ");
        page.push_str(&format!("| `{}`{mark} | `{kind}`{hidden} | `{}` | {aliases} |\n", parameter.name, field.path));
    }
    page.push_str(
        "\n## Computed by the provider\n\n\
         The defaults are intended for launching the template without the provider.\n\n\
         | parameter | type | default | meaning |\n| --- | --- | --- | --- |\n",
    );
    for derived in DERIVED.iter().filter(|derived| derived.is_current()) {
        let hidden = if derived.secret { ", NoEcho" } else { "" };
        let kind = derived.kind.as_cloudformation();
        let default = if derived.default.is_empty() { String::new() } else { format!("`{}`", derived.default) };
        page.push_str(&format!(
            "| `{}` | `{kind}`{hidden} | {default} | {} |\n",
            derived.name,
            derived.doc.replace('|', "\\|")
        ));
    }
    page
}

fn error_codes() -> String {
    let mut page = format!(
        "{HEAD}# Error codes\n\n\
         A code never changes its meaning. `pulumi-resource-starburst explain SB1001` prints the same text.\n\n\
         | codes | meaning |\n| --- | --- |\n\
         | SB1… | an input is invalid or questionable; nothing was changed |\n\
         | SB2… | a problem with the credentials, account or region; nothing was changed |\n\
         | SB3… | AWS or the provider refused the operation; nothing was changed |\n\
         | SB4… | an operation failed |\n\
         | SB5… | the outcome of an operation is unknown |\n\
         | SB9… | an internal error in the provider |\n"
    );
    for code in CODES.iter().flat_map(|codes| codes.iter()) {
        page.push_str(&format!("\n## {code}: {}\n\n{}\n\n{}\n", code.title, code.cause, code.fix));
    }
    page
}

#[cfg(test)]
mod tests {
    use super::{DERIVED, FIELDS, OUTPUTS, PROVIDER_CONFIG, inputs, outputs, parameters, provider};

    #[test]
    fn every_row_has_its_place_on_a_page_once() {
        let page = inputs();
        for field in FIELDS {
            assert_eq!(page.matches(&format!("## `{}`", field.path)).count(), 1, "{}", field.path);
        }
        let page = outputs();
        for output in OUTPUTS {
            assert_eq!(page.matches(&format!("\n| `{}` |", output.name)).count(), 1, "{}", output.name);
        }
        let page = provider();
        for setting in PROVIDER_CONFIG {
            assert_eq!(page.matches(&format!("\n| `{}` |", setting.path)).count(), 1, "{}", setting.path);
        }
    }

    #[test]
    fn every_parameter_has_its_line_once() {
        let page = parameters();
        let of_fields = FIELDS.iter().filter_map(|field| field.parameter).map(|parameter| parameter.name);
        let declared = &starburst_core::template::tree()["Parameters"];
        for name in of_fields.chain(DERIVED.iter().map(|derived| derived.name)) {
            let lines = page.matches(&format!("\n| `{name}`")).count();
            assert_eq!(lines, usize::from(declared.get(name).is_some()), "{name}");
        }
        assert!(page.contains("MON-FRI\\|Europe/Berlin"), "an unescaped bar would split the cell");
    }

    #[test]
    fn nested_objects_are_introduced_once() {
        let page = inputs();
        for nested in super::SECTIONS.iter().filter(|section| section.path.contains('.')) {
            assert_eq!(page.matches(&format!("**`{}`:**", nested.path)).count(), 1, "{}", nested.path);
        }
    }
}
