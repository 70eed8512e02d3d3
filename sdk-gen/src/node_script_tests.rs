//! Parts of the node script that depend on inputs or on the release of Trino, by running its very functions.

mod trust;

use std::process::Command;

use crate::artifact::root;

/// Runs steps behind the functions of the node script, on a node of this role with these settings, and answers what they
/// print. `$HOME_DIR` is a folder that goes with them.
fn run(role: &str, settings: &str, steps: &str) -> String {
    const HOME: &str = "readonly HOME_DIR=/opt/starburst\n";
    let script = std::fs::read_to_string(root().join("schema/generated/node.sh")).unwrap();
    let (functions, _) = script.split_once("\nread_configuration\n").unwrap();
    assert!(functions.contains(HOME), "the script has another folder");
    let functions = functions.replace(HOME, "HOME_DIR=$(mktemp -d)\ntrap 'rm -r \"$HOME_DIR\"' EXIT\n");
    let node = format!(
        "for name in ${{NAMES[{role}]}}; do CONF[$name]=''; done
        CONF[role]={role} CONF[port]=8080 CONF[root_mount]=s3://bucket/alluxio
        INSTANCE=i-1 ADDRESS=10.0.0.5 MASTERS=10.0.0.4 CLIENT=10.0.0.4 METASTORE=10.0.0.6 CACHE=1 AWS_DEFAULT_REGION=us-east-1
        etc=$HOME_DIR/etc
        mkdir \"$etc\""
    );
    let all = format!("{functions}\n{node}\n{settings}\n{steps}\n");
    // A node's services lack this variable. With it, the lines of Python programs that share a pipe get mixed.
    let done = Command::new("bash").args(["-c", &all]).env_remove("PYTHONUNBUFFERED").output().unwrap();
    assert!(done.status.success(), "{}", String::from_utf8_lossy(&done.stderr));
    String::from_utf8(done.stdout).unwrap()
}

#[test]
fn nodes_write_the_properties_that_their_release_knows() {
    for (release, present, absent) in [
        (460, &["fs.hadoop.enabled=true", "hive.s3.endpoint", "node sha256 25"][..], &["fs.native-s3"][..]),
        (476, &["discovery.http-client", "fs.alluxio.enabled=true", "node sha256 25"], &["fs.hadoop"]),
        (479, &["fs.alluxio.enabled=true", "announce sha256 25"], &["discovery.http-client"]),
        (483, &["fs.native-s3.enabled=true", "announce hkdf 25"], &["discovery.http-client", "fs.alluxio"]),
    ] {
        let settings = format!("DISTRIBUTION=trino\nrelease {release}");
        let steps = "mkdir \"$etc/catalog\"; of_worker; first_catalogs \"$etc\"
            cat \"$etc\"/*.properties \"$etc\"/catalog/*; echo \"$LISTED $SIGNED $JAVA\"";
        let said = run("worker", &settings, steps);
        assert!(present.iter().all(|text| said.contains(text)), "{release}: {said}");
        assert!(!absent.iter().any(|text| said.contains(text)), "{release}: {said}");
    }
}

#[test]
fn alluxio_reads_s3_over_tls_unless_the_endpoint_is_plain_http() {
    let is_secure = |endpoint: &str| {
        let settings =
            format!("CONF[s3_endpoint]={endpoint} CONF[storage]=memory\nreadable_by() {{ :; }}\nln() {{ :; }}");
        let steps =
            "conf=$HOME_DIR/alluxio/conf; mkdir -p \"$conf\"; configure_alluxio; cat \"$conf/alluxio-site.properties\"";
        run("worker", &settings, steps).contains("alluxio.underfs.s3.secure.http.enabled=true")
    };
    assert!(is_secure("") && is_secure("https://s3.example.com"));
    assert!(!is_secure("http://10.0.0.1:9000"));
}

#[test]
fn each_disk_of_the_cache_has_a_size() {
    for (disks, sizes) in [("/data/alluxio", "900MB"), ("/data/alluxio,/data1/alluxio", "900MB,900MB")] {
        let settings = format!("CONF[storage]=instanceStore DISKS={disks}\ndf() {{ echo Avail; echo 1000M; }}");
        let said = run("worker", &settings, "worker_storage");
        assert!(said.contains(&format!("level0.dirs.quota={sizes}\n")), "{said}");
    }
}

#[test]
fn requests_for_metrics_have_a_user_where_trino_asks_for_passwords_and_nobody_wrote_rules() {
    let has_user = |own: &str, file: &str| {
        let settings = "CONF[metrics]=yes CONF[certificate]=arn";
        let steps = format!(
            "cd \"$etc\"; echo {own} >config.properties; {file}; user_of_metrics \"$etc\"; cat config.properties"
        );
        run("coordinator", settings, &steps).contains("management.user=metrics")
    };
    assert!(has_user("http-server.authentication.type=PASSWORD", "true"));
    assert!(!has_user("query.max-memory=1GB", "true"));
    assert!(!has_user("http-server.authentication.type=PASSWORD", "touch access-control.properties"));
}

#[test]
fn a_catalog_whose_secret_cannot_be_read_is_left_out_by_name() {
    let list = "[crm]|connector.name=postgresql|!login arn:closed trino|[shop]|connector.name=mysql|!login arn:open \
                trino|[bench]|connector.name=tpch|";
    let settings = "retry() { shift 2; \"$@\"; }\nsecret() { [[ $1 == arn:open ]] && echo word; }";
    let steps = format!(
        "mkdir \"$HOME_DIR/new\"; catalogs \"$etc\" \"$HOME_DIR/new\" '{list}' 3>&1; ls \"$HOME_DIR/new\"; cat \"$etc\"/*.login"
    );
    let said = run("coordinator", settings, &steps);
    let password = "connection-password=\\u0077\\u006f\\u0072\\u0064";
    let expected = format!(
        "catalogs.crm is left out: its secret cannot be read\nbench.properties\nshop.properties\nconnection-user=trino\n{password}\n"
    );
    assert_eq!(said, expected);
}

#[test]
fn delta_lake_goes_past_the_cache() {
    let steps = |connector: &str| {
        format!("catalogs \"$etc\" \"$etc\" '[a]|connector.name={connector}|!s3|'; cat \"$etc/a.properties\"")
    };
    for release in [460, 483] {
        let is_cached = |connector| {
            let said = run("worker", &format!("release {release}"), &steps(connector));
            said.contains("39999") || said.contains("security-mapping")
        };
        assert!(is_cached("iceberg") && !is_cached("delta_lake"), "{release}");
    }
}

#[test]
fn a_password_is_the_text_of_a_secret_or_one_of_its_keys() {
    let arn = "arn:aws:secretsmanager:us-east-1:123456789012:secret:rds!db-AbCdEf";
    let json = r#"{"username": "ada", "password": "wört", "port": 5432}"#;
    for (text, arguments, wanted) in [
        ("1e3", " password", "1e3"),
        (r#"{"type": "key"}"#, " password", r#"{"type": "key"}"#),
        (json, " password", "wört"),
        (json, ":username:: password", "ada"),
        (json, ":port::", "5432"),
        (json, ":none::", "unread"),
    ] {
        let aws = format!("aws() {{ [[ $4 == '{arn}' ]] && echo '{text}'; }}");
        assert_eq!(run("worker", &aws, &format!("secret '{arn}'{arguments} || echo unread")).trim_end(), wanted);
    }
}

#[test]
fn a_coordinator_keeps_the_address_while_metadata_lags() {
    for (later, ec2_says, leaves) in
        [(5, "mine", false), (5, "former", false), (5, "third", true), (300, "mine", false), (300, "former", true)]
    {
        let settings = "recall; SLOT=mine; holder=former; has=false
            holds_clients() { return 1; }; has_address() { $has; }; answer_clients() { has=true; }; aws() { :; }
            presto_answers() { (($# == 0)); }; clients_slot() { echo $holder; }; leave_clients() { echo leaves; }";
        let steps = format!(
            "SECONDS=1; look_after_clients; SECONDS=40; look_after_clients; $has
            holder={ec2_says} SECONDS=$((40 + {later})); look_after_clients"
        );
        assert_eq!(run("coordinator", settings, &steps).contains("leaves"), leaves, "{ec2_says} after {later} s");
    }
}

/// A Trino whose rules hide eight queries, which keep 32 threads of each of two workers busy.
const HIDING: &str = r#"recall; timeout() { shift; "$@"; }; aws() { echo "${@: -1}"; }
presto_api() { case $2 in
  /metrics*) printf 'trino_execution_name_QueryManager_%s\n' 'SubmittedQueries 10.0' 'CompletedQueries 2.0' ;;
  query) echo '[]' ;;
  announce) echo '["http://10.0.0.5:8080", "http://10.0.0.7:8080", "http://10.0.0.8:8080"]' ;;
  task*) echo '[{"taskStatus": {"state": "RUNNING"}, "stats": {"totalScheduledTime": "32.00m", "elapsedTime": "1.00m"}}]' ;;
esac; }"#;

#[test]
fn scaling_and_draining_count_queries_that_the_list_hides() {
    assert_eq!(
        run("coordinator", HIDING, "of_group() { echo workers 2 32; }; look_after_size; queries_left query"),
        "2\n8\n"
    );
}
