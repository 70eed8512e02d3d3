//! Shrinks a request body without changing what it creates. Parameter values do not count toward the size limit.

use std::collections::{BTreeMap, BTreeSet};

use serde_json::{Value, json};
use starburst_schema::{MAX_PARAMETER_BYTES, NODE_GROUPS};

use super::MAX_PARAMETERS;
use super::document::mentioned;

/// The parameter with the script at the beginning of all user data.
const USER_DATA: &str = "UserDataScript";
/// Characters that can stand for a line break in a parameter. The console's input fields drop line breaks.
const LINE_BREAKS: [&str; 4] = ["~", "^", "`", "<"];

/// Returns whether [`move_script`] or [`move_settings`] declares this parameter.
pub fn carries_user_data(parameter: &str) -> bool {
    parameter == USER_DATA
        || NODE_GROUPS.iter().any(|group| parameter.strip_suffix("Settings") == Some(group.launch_template))
}

/// Moves the script of the user data from the mappings into a parameter.
pub fn move_script(template: &mut Value, moved: &mut BTreeMap<String, String>) {
    let script = template["Mappings"]["Node"]["User"]["Data"].as_str().unwrap_or_default().to_owned();
    let Some(reference) = move_text(template, USER_DATA, &script, moved) else { return };
    template["Mappings"].take();
    visit(&mut template["Resources"], &mut |node| {
        if node.get("Fn::FindInMap").is_some() {
            node.clone_from(&reference);
        }
    });
}

/// Moves the end of each role's settings into a parameter, as far as `value` knows the parameters in it.
pub fn move_settings(
    template: &mut Value,
    value: &dyn Fn(&str) -> Option<String>,
    moved: &mut BTreeMap<String, String>,
) {
    let ids: Vec<String> = template["Resources"].as_object().into_iter().flatten().map(|(id, _)| id.clone()).collect();
    for id in ids {
        let parts = format!("/Resources/{id}/Properties/LaunchTemplateData/UserData/Fn::Base64/Fn::Join/1");
        let settings = format!("{parts}/1/Fn::Sub/0");
        let Some(mut head) = template.pointer(&settings).and_then(Value::as_str) else { continue };
        let mut tail = String::new();
        while let Some((before, reference)) = head.rsplit_once("${")
            && let Some((name, after)) = reference.split_once('}')
        {
            let Some(known) = value(name) else {
                tail.insert_str(0, after);
                head = &head[..head.len() - after.len()];
                break;
            };
            tail.insert_str(0, &(known + after));
            head = before;
        }
        let head = json!(head);
        let Some(reference) = move_text(template, &format!("{id}Settings"), &tail, moved) else { continue };
        if let Some(text) = template.pointer_mut(&settings) {
            *text = head;
        }
        if let Some(Value::Array(parts)) = template.pointer_mut(&parts) {
            parts.push(reference);
        }
    }
}

/// Replaces references to parameters by their values, where `value` knows them and they are shorter.
pub fn inline_short_values(template: &mut Value, value: &dyn Fn(&str) -> Option<String>) {
    visit(&mut template["Resources"], &mut |node| {
        if let Some(name) = node["Ref"].as_str()
            && let Some(short) = value(name).filter(|short| short.len() <= name.len())
        {
            *node = Value::String(short);
        }
    });
}

/// Writes moved texts back into the body until the template has no more parameters than CloudFormation allows.
pub fn inline_excess_parameters(template: &mut Value, moved: &mut BTreeMap<String, String>) {
    while let Some(declared) = template["Parameters"].as_object_mut().filter(|all| all.len() > MAX_PARAMETERS)
        && let Some((name, text)) = moved.pop_last()
    {
        declared.remove(&name);
        visit(&mut template["Resources"], &mut |node| {
            if node["Ref"] == name {
                *node = json!(text);
            }
        });
    }
}

/// Removes the deletion policies that only spell out the default.
pub fn remove_default_policies(template: &mut Value) {
    let resources = template["Resources"].as_object_mut().into_iter().flat_map(serde_json::Map::values_mut);
    for resource in resources.filter_map(Value::as_object_mut) {
        resource.retain(|name, value| name != "DeletionPolicy" || value != "Delete");
    }
}

/// Declares a parameter with this text. Returns the expression for the text, or `None` if it does not fit.
fn move_text(template: &mut Value, name: &str, text: &str, moved: &mut BTreeMap<String, String>) -> Option<Value> {
    let line_break = LINE_BREAKS.into_iter().find(|candidate| !text.contains(candidate))?;
    let value = Some(text.replace('\n', line_break)).filter(|value| value.len() <= MAX_PARAMETER_BYTES)?;
    moved.insert(name.to_owned(), value);
    template["Parameters"][name] = json!({ "Type": "String" });
    Some(json!({ "Fn::Join": ["\n", { "Fn::Split": [line_break, { "Ref": name }] }] }))
}

/// Removes the unreferenced parameters that `is_removable` accepts. Returns their names.
pub fn remove_unused(template: &mut Value, is_removable: &dyn Fn(&str) -> bool) -> BTreeSet<String> {
    let used: BTreeSet<String> =
        ["Conditions", "Resources", "Outputs"].iter().flat_map(|section| mentioned(&template[section])).collect();
    let Some(declared) = template["Parameters"].as_object_mut() else { return BTreeSet::new() };
    let unused: BTreeSet<String> =
        declared.keys().filter(|name| !used.contains(*name) && is_removable(name)).cloned().collect();
    declared.retain(|name, _| !unused.contains(name));
    unused
}

/// Shortens each `Fn::Sub`: inlines its empty variables and the parameters that `value` knows, and renames the other
/// variables to one lowercase letter, which no parameter or resource has as its name.
pub fn shorten_substitutions(template: &mut Value, value: &dyn Fn(&str) -> Option<String>) {
    let placeholder = |name: &str| format!("${{{name}}}");
    visit(&mut template["Resources"], &mut |node| {
        let Some([Value::String(text), Value::Object(variables)]) = node["Fn::Sub"].as_array().map(Vec::as_slice)
        else {
            return;
        };
        let (mut short, mut kept) = (text.clone(), serde_json::Map::new());
        let mut letters = ('a'..='m').map(String::from);
        for (name, variable) in variables {
            if variable == "" {
                short = short.replace(&placeholder(name), "");
            } else {
                let letter = letters.next().unwrap_or_else(|| name.clone());
                short = short.replace(&placeholder(name), &placeholder(&letter));
                kept.insert(letter, variable.clone());
            }
        }
        let names = text.split("${").skip(1).filter_map(|rest| rest.split('}').next());
        for (name, known) in names.filter_map(|name| Some((name, value(name)?))) {
            short = short.replace(&placeholder(name), &known);
        }
        node["Fn::Sub"] = if kept.is_empty() { json!(short) } else { json!([short, kept]) };
    });
}

/// Returns `A` to `Z`, then `A1` and so on. YAML would read `N` and `Y` as booleans.
fn short_name(index: usize) -> String {
    const LETTERS: &[u8] = b"ABCDEFGHIJKLMOPQRSTUVWXZ";
    let (letter, round) = (char::from(LETTERS[index % LETTERS.len()]), index / LETTERS.len());
    if round == 0 { letter.to_string() } else { format!("{letter}{round}") }
}

/// Gives the conditions short names.
pub fn rename_conditions(template: &mut Value) {
    let Some(conditions) = template["Conditions"].as_object_mut().map(std::mem::take) else { return };
    let names: BTreeMap<String, String> =
        conditions.keys().enumerate().map(|(at, name)| (name.clone(), short_name(at))).collect();
    template["Conditions"] = conditions.into_iter().map(|(name, rule)| (names[&name].clone(), rule)).collect();
    visit(template, &mut |node| {
        // Policy statements also have a `Condition`, but it is not a string.
        for pointer in ["/Condition", "/Fn::If/0"] {
            if let Some(Value::String(name)) = node.pointer_mut(pointer)
                && let Some(short) = names.get(name)
            {
                name.clone_from(short);
            }
        }
    });
}

/// Calls `change` for each object of a tree, from the top.
fn visit(node: &mut Value, change: &mut impl FnMut(&mut Value)) {
    if node.is_object() {
        change(node);
    }
    match node {
        Value::Object(members) => members.values_mut().for_each(|member| visit(member, change)),
        Value::Array(items) => items.iter_mut().for_each(|item| visit(item, change)),
        _ => {}
    }
}
