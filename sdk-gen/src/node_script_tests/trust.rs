//! What others can write, and a node must not run: objects in buckets, downloads, tags.

use starburst_core::stack::token::{digest, sha256};

use super::{HIDING, run};

const RIGHT: &str = "echo the right one ran";

/// Runs steps on a node where every bucket and host answers `content`, and the mirror's checksums agree with it.
fn served(role: &str, content: &str, settings: &str, steps: &str) -> String {
    let world = format!(
        r#"fail() {{ echo "refused: $1"; exit 1; }}
        aws() {{ printf %s '{content}' >"$5"; }}; curl() {{ printf %s '{content}' >"${{@: -2:1}}"; }}
        awk() {{ echo {}; }}; tar() {{ echo unpacked; }}; python3.11() {{ :; }}; id() {{ :; }}
        packages() {{ :; }}; boot_slotted() {{ :; }}; slots_of() {{ :; }}; sysctl() {{ :; }}
        {settings}"#,
        sha256(content.as_bytes())
    );
    run(role, &world, &format!("( {steps} ) & wait $! || true"))
}

fn uploaded(name: &str, ending: &str) -> String {
    format!("s3://assets/starburst/analytics/{name}-{}.{ending}", &digest(&[RIGHT.as_bytes()])[..32])
}

#[test]
fn the_right_script_runs() {
    let pinned = format!("s3://own/a.sh CONF[script_sha256]={}", sha256(RIGHT.as_bytes()));
    for script in [uploaded("bootstrapScript", "sh"), pinned] {
        assert!(
            served("worker", RIGHT, &format!("CONF[script]={script}"), "user_script").contains("the right one ran")
        );
    }
}

#[test]
fn a_changed_file_is_refused_by_name() {
    let sum = sha256(RIGHT.as_bytes());
    let (mirror, configure) = ("CONF[mirror]=s3://mirror", "user_configuration \"$etc\"");
    for (role, settings, steps, named) in [
        (
            "worker",
            format!("CONF[script]={}", uploaded("bootstrapScript", "sh")),
            "user_script",
            "presto.bootstrapScript",
        ),
        (
            "worker",
            format!("CONF[script]=s3://own/a.sh CONF[script_sha256]={sum}"),
            "user_script",
            "presto.bootstrapScript",
        ),
        (
            "worker",
            format!("CONF[configuration]={}", uploaded("workerConfiguration", "zip")),
            configure,
            "presto.workerConfiguration",
        ),
        (
            "coordinator",
            format!("CONF[configuration]=s3://own/a.zip CONF[configuration_sha256]={sum}"),
            configure,
            "presto.coordinatorConfiguration",
        ),
        ("worker", String::new(), "boot_presto", "trino-server-476"),
        ("worker", format!("{mirror} CONF[version]=483"), "boot_presto", "trino-server-483"),
        ("worker", mirror.to_owned(), "mkdir \"$HOME_DIR/presto\"; boot_presto", "alluxio-2.9.4"),
        ("metastore", format!("{mirror} CONF[metastore]=mysql"), "boot_metastore", "metastore"),
        (
            "metastore",
            format!("CONF[metastore]=mysql CONF[driver]=https://host/a.jar CONF[driver_sha256]={sum}"),
            "mkdir -p \"$HIVE/lib\"; boot_metastore",
            "hiveMetastore.mysqlDriverUri",
        ),
        ("superset", format!("{mirror} CONF[superset_sha256]={sum}"), "install_superset", "superset-6.1.0"),
    ] {
        let said = served(role, "echo the planted one ran", &settings, steps);
        let reason = said.lines().find(|line| line.starts_with("refused: ")).unwrap_or_default();
        let is_compared = reason.contains("another checksum") || reason.contains("was changed");
        assert!(
            is_compared && reason.contains(named) && !said.contains("ran\n") && !said.contains("unpacked"),
            "{settings}: {said}"
        );
    }
}

#[test]
fn a_password_in_a_uri_is_not_logged() {
    let said = served("worker", "", "", "fetch 'https://robot:canary@host/a.tgz?token=a/canary' \"$etc/a\" 00");
    assert!(said.contains("https://host/a.tgz") && !said.contains("canary"), "{said}");
}

#[test]
fn the_text_of_a_tag_is_not_evaluated() {
    for tag in ["900*2", "32 1+1 600", "32 1 600*2"] {
        assert_eq!(
            run("coordinator", HIDING, &format!("of_group() {{ echo 'workers 2 {tag}'; }}; look_after_size")),
            "",
            "{tag}"
        );
    }
}
