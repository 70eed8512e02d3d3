//! Tests the warnings about dropped arguments, using programs in a temporary folder.

use std::fs;

use super::DroppedArguments;
use crate::state_location::Machine;
use crate::terraform::wire::Diagnostic;

fn program(files: &[(&str, &str)]) -> DroppedArguments {
    let folder = tempfile::tempdir().expect("a folder");
    for (name, text) in files {
        let file = folder.path().join(name);
        fs::create_dir_all(file.parent().expect("a parent")).expect("the module's folder");
        fs::write(file, text).expect("the file");
    }
    DroppedArguments::find(&Machine { folder: folder.path().to_owned(), ..Machine::default() })
}

fn cluster(name: &str, arguments: &str) -> String {
    format!("resource \"starburst_presto_alluxio_cluster\" \"{name}\" {{\n{arguments}\n}}\n")
}

fn names(warnings: &[Diagnostic]) -> Vec<&str> {
    warnings.iter().filter_map(|warning| warning.summary.split(' ').nth(1)).collect()
}

fn warnings_of(arguments: &str) -> Vec<Diagnostic> {
    program(&[("main.tf", &cluster("a", arguments))]).take_of_cluster(None)
}

#[test]
fn a_warning_names_the_resource_the_line_and_the_right_name() {
    let found = warnings_of("ec2 = {\n  worker_count = 1\n  workers_instance_type = \"canary\"\n}");
    let [warning] = found.as_slice() else { panic!("{found:?}") };
    assert_eq!(warning.summary, "SB1003: ec2.workers_instance_type is not an argument");
    assert_eq!(
        warning.detail,
        "starburst_presto_alluxio_cluster.a sets it in main.tf line 4. It is ignored, so its value has no effect: \
         use ec2.worker_instance_type."
    );
}

#[test]
fn suggests_nearest_name_other_section_or_all_names() {
    for (arguments, advice) in [
        ("ec2 = { workerCount = 1 }", "use ec2.worker_count."),
        ("hive_metastore = { pasword_wo = 1 }", "use hive_metastore.password_wo."),
        ("ec2 = { termination_protection = true }", "use stack.termination_protection."),
        ("ec2 = { drain_timeout = 1 }", "use ec2.rolling_update.drain_timeout."),
        ("timeouts = { read = 1 }", "the arguments of timeouts are create, update, delete."),
    ] {
        let found = warnings_of(arguments);
        assert!(matches!(found.as_slice(), [one] if one.detail.ends_with(advice)), "{arguments}: {found:?}");
    }
}

#[test]
fn finds_unknown_names_in_nested_expressions() {
    for (arguments, name) in [
        ("ec2 = { \"typo\" : 1 }", "ec2.typo"),
        ("ec2 = ({ root_volume = { typo = 1 } })", "ec2.root_volume.typo"),
        ("ec2 = merge(var.ec2, { typo = 1 })", "ec2.typo"),
        ("ec2 = var.big ? null : { typo = 1 }", "ec2.typo"),
        ("ec2 = { auto_scaling = { schedule = [{ typo = 1 }] } }", "ec2.auto_scaling.schedule[*].typo"),
        ("stack = { rollback = { triggers = [for a in var.a : { typo = a }] } }", "stack.rollback.triggers[*].typo"),
        ("catalogs = { lake = { icebreg = {} } }", "catalogs.lake.icebreg"),
        ("catalogs = { for n in var.n : n => { iceberg = { typo = 1 } } }", "catalogs.*.iceberg.typo"),
        ("ec2 = { \"a\\u001bb\" = 1 }", "ec2.a\\u{1b}b"),
    ] {
        assert_eq!(names(&warnings_of(arguments)), [name], "{arguments}");
    }
}

#[test]
fn dynamic_or_unchecked_names_get_no_warning() {
    for arguments in [
        "ec2 = local.ec2",
        "ec2 = { (var.name) = 1, \"${var.name}\" = 2 }",
        "ec2 = { small = { worker_count = 1 } }[var.size]",
        "ec2 = lookup({ small = { worker_count = 1 } }, var.size)",
        "stack = { tags = { typo = 1 } }\nalluxio = { properties = { typo = 1 } }",
        "typo = { a = 1 }\nfor_each = { a = { b = 1 } }\nlifecycle {\n ignore_changes = [ec2]\n}",
        "ec2 = {\n # typo = 1\n key_name = <<-T\n typo = 1\n T\n}",
        "ec2 = { typo = 1",
    ] {
        assert_eq!(warnings_of(arguments), [], "{arguments}");
    }
}

#[test]
fn each_cluster_gets_its_own_warnings_once() {
    let named = |name: &str| cluster(name, &format!("stack = {{ name = \"{name}\", typo_{name} = 1 }}"));
    let renamed = cluster("b", "stack = { name = \"c\" }");
    let mut dropped = program(&[("main.tf", &(named("a") + &named("b"))), ("a_override.tf", &renamed)]);
    assert_eq!(names(&dropped.take_of_cluster(Some("c"))), ["stack.typo_b"]);
    assert_eq!(names(&dropped.take_of_cluster(Some("a"))), ["stack.typo_a"]);
    assert_eq!(dropped.take_of_cluster(Some("a")), []);
}

#[test]
fn the_files_of_the_program_are_read_and_no_others() {
    let with = |name: &str| cluster(name, &format!("ec2 = {{ {name} = 1 }}"));
    let json = r#"{"resource": [{"starburst_presto_alluxio_cluster": {"j": {"ec2": {"//": "why", "json": 1}}}}]}"#;
    let modules =
        r#"{"Modules": [{"Key": "", "Dir": "."}, {"Dir": "modules/a"}, {"Dir": "modules/a"}, {"Dir": "gone"}]}"#;
    let mut dropped = program(&[
        ("windows.tf", &format!("\u{feff}{}", with("windows").replace('\n', "\r\n"))),
        ("main.tofu", &with("tofu")),
        ("main.tf.json", json),
        ("modules/a/main.tf", &with("module")),
        (".terraform/modules/modules.json", modules),
        ("modules/unused/main.tf", &with("unused")),
        (".hidden.tf", &with("hidden")),
        ("main.tf~", &with("backup")),
    ]);
    assert_eq!(names(&dropped.take_of_cluster(None)), ["ec2.json", "ec2.tofu", "ec2.windows", "ec2.module"]);
}

#[test]
fn the_providers_own_settings_are_checked_too() {
    let block = |name: &str| format!("provider \"{name}\" {{\n assume_role = {{ role_ar = \"\" }}\n}}\n");
    let found = program(&[("main.tf", &(block("starburst") + &block("aws")))]).take_of_provider();
    assert_eq!(names(&found), ["assume_role.role_ar"]);
}

#[test]
fn files_past_the_limits_of_size_and_nesting_are_left_out() {
    let deep = format!("ec2 = {{ typo = {}{} }}", "[".repeat(100_000), "]".repeat(100_000));
    let large = format!("ec2 = {{ typo = 1 }}\n#{}", " ".repeat(5_000_000));
    assert_eq!((warnings_of(&deep), warnings_of(&large)), (vec![], vec![]));
}
