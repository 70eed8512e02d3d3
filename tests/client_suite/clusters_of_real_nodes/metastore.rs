//! The metastore node on its own: the bundled template's user data boots a real Hive metastore on Derby, PostgreSQL and
//! MariaDB. Skipped without root, `ip`, Java or a database server.

use std::collections::BTreeSet;
use std::path::Path;

use anyhow::{Context, Result, ensure};
use fake_aws::seed;
use serde_json::{Value, json};
use starburst_core::template::document::mentioned;
use starburst_core::template::is_node_script;
use starburst_tests::real::databases::{self, Database, Kind};
use starburst_tests::real::{self, RealWorld, Wait, thrift};

const STACK: &str = "meta";
/// Memory for one metastore, one database and the test harness, in GiB.
const MEMORY: u64 = 3;
/// Contains the characters that are special in shells, XML, properties and Hadoop's configuration.
const PASSWORD: &str = r#"it's \u0041 a "<secret>" & $HOME ü %s"#;

/// Returns the bundled template, reduced to the metastore group and its dependencies.
fn template() -> Result<String> {
    let mut template = starburst_core::template::tree().clone();
    template["Outputs"] = json!({});
    let resources = template["Resources"].as_object_mut().context("the template has resources")?;
    let mut kept = BTreeSet::new();
    let mut named = Vec::from_iter(resources.keys().filter(|id| is_node_script(id)).cloned());
    named.push("Metastore".to_owned());
    while let Some(name) = named.pop() {
        let Some(resource) = resources.get(&name).filter(|_| !kept.contains(&name)) else { continue };
        named.extend(mentioned(resource));
        let depends_on = &resource["DependsOn"];
        let dependencies = depends_on.as_array().map_or(std::slice::from_ref(depends_on), Vec::as_slice);
        named.extend(dependencies.iter().filter_map(Value::as_str).map(str::to_owned));
        kept.insert(name);
    }
    ensure!(!kept.contains("Coordinators"), "the metastore leans on all of a cluster: {kept:?}");
    resources.retain(|name, _| kept.contains(name));
    Ok(template.to_string())
}

fn call(world: &RealWorld, service: &str, action: &str, parameters: Value) -> Result<Value> {
    world.simulator.call(service, action, parameters).map_err(|error| anyhow::anyhow!("{action}: {error}"))
}

/// Starts to create a stack that has only a metastore.
fn create(world: &RealWorld, stack: &str, own: &[(&str, &str)]) -> Result<()> {
    let (mirror, s3) = (RealWorld::mirror(), real::s3::endpoint());
    let mount = format!("s3://{}/alluxio", seed::BUCKET);
    let mut parameters = vec![
        ("VPC", seed::VPC),
        ("Subnet", seed::PUBLIC_SUBNET),
        ("SecurityGroups", seed::SECURITY_GROUP),
        ("WorkersCount", "1"),
        ("AvailabilityZone", "us-east-1a"),
        ("ImageId", seed::IMAGE_X86),
        ("AlluxioS3RootMount", &mount),
        ("PackageMirror", &mirror),
        ("CoordinatorReads", "arn:aws:s3:::packages/*"),
        ("WorkerReads", "arn:aws:s3:::packages/*"),
        ("MetastoreReads", "arn:aws:s3:::packages/*"),
        ("S3Endpoint", &s3),
        ("BootTimeout", "PT5M"),
    ];
    parameters.extend_from_slice(own);
    let named = |(name, value): &(&str, &str)| json!({ "ParameterKey": name, "ParameterValue": value });
    let parameters: Vec<Value> = parameters.iter().map(named).collect();
    let template = world.simulator.host_template(real::world::REGION, &template()?);
    // The plugin sets this tag on every stack, and the printed boundary requires it.
    let tags = json!([{ "Key": "starburst:cluster", "Value": stack }]);
    let request = json!({ "StackName": stack, "TemplateURL": template, "OnFailure": "DO_NOTHING", "Tags": tags,
        "Parameters": parameters, "Capabilities": ["CAPABILITY_IAM"] });
    call(world, "cloudformation", "CreateStack", request).map(drop)
}

/// Waits for the result of [`create`].
fn is_created(world: &RealWorld, stack: &str) -> Result<bool> {
    let status = || world.simulator.stack_status(real::world::REGION, stack).unwrap_or_default();
    let mut wait = Wait::new(world);
    while status().ends_with("IN_PROGRESS") {
        wait.pause("the stack is not complete")?;
    }
    Ok(status() == "CREATE_COMPLETE")
}

/// A stack of one node.
struct Node {
    world: RealWorld,
}

impl Node {
    /// Creates the stack and waits for the node's signal. The flag is true if the boot succeeded.
    fn boot(world: RealWorld, own: &[(&str, &str)]) -> Result<(Self, bool)> {
        create(&world, STACK, own)?;
        // The stack admits only its own coordinators and workers.
        world.open_port(thrift::PORT, &format!("{}/32", real::network::HOST_ADDRESS))?;
        let is_up = is_created(&world, STACK)?;
        Ok((Self { world }, is_up))
    }

    /// Polls until `look` returns a value. On a timeout, the error includes the node's logs.
    fn wait<T>(&self, what: &str, mut look: impl FnMut() -> Result<Option<T>>) -> Result<T> {
        let mut wait = Wait::new(&self.world);
        loop {
            if let Some(found) = look()? {
                return Ok(found);
            }
            wait.pause(&format!("{what} is not there"))?;
        }
    }

    /// Returns the instance ID and the status tag of the only node.
    fn status(&self) -> Result<(String, String)> {
        let instances = self.world.instances();
        let [instance] = instances.as_slice() else { anyhow::bail!("{} nodes run", instances.len()) };
        let tags = instance["tagSet"].as_array().cloned().unwrap_or_default();
        let status = tags.iter().find(|tag| tag["key"] == "starburst:status");
        let status = status.and_then(|tag| tag["value"].as_str()).unwrap_or_default();
        Ok((instance["instanceId"].as_str().unwrap_or_default().to_owned(), status.to_owned()))
    }

    fn on(&self, command: &str) -> Result<String> {
        self.world.on(&self.status()?.0, "bash", &["-c", command])
    }

    /// The address of the slot.
    fn address(&self) -> Result<String> {
        self.world.interfaces().into_iter().next().context("the stack has a slot")
    }

    /// Changes a setting in `node.conf`, reruns the boot and returns its final status. A failed boot is then killed,
    /// because outside a stack operation it would ask the group to replace the node.
    fn boot_with(&self, name: &str, value: &str) -> Result<String> {
        let id = self.status()?.0;
        let again = format!(
            "cd /opt/starburst; export HOME=/root AWS_DEFAULT_REGION={}
            aws ec2 create-tags --resources {id} --tags Key=starburst:status,Value=again
            sed -i \"s|^{name}=.*|{name}={value}|\" node.conf
            setsid starburst-node boot >/var/log/again.log 2>&1 </dev/null & echo $! >/run/again",
            real::world::REGION
        );
        self.on(&again)?;
        let ended = self.wait("the end of the boot", || {
            let status = self.status()?.1;
            Ok((status.starts_with("boot failed") || status == "ready").then_some(status))
        })?;
        if ended != "ready" {
            self.on("kill -KILL -- -$(cat /run/again)")?;
        }
        Ok(ended)
    }

    /// Checks that the boot failed while preparing the database, with `text` in its reason.
    fn refused(&self, status: &str, text: &str) -> Result<()> {
        println!("{status}");
        let told = status.starts_with("boot failed: preparing the database: ") && status.contains(text);
        ensure!(told, "not {text:?}, but {status:?}:\n{}", self.world.logs());
        ensure!(status.len() <= 256, "the reason is cut off: {status}");
        Ok(())
    }

    /// Terminates the node and waits for its replacement, which gets the same slot address.
    fn replaced(&self) -> Result<()> {
        let (before, _) = self.status()?;
        self.world.terminate(&before)?;
        self.wait("the next node", || {
            Ok(self.status().ok().filter(|(id, status)| *id != before && status == "ready").map(drop))
        })?;
        Ok(())
    }

    /// The names of all databases once the metastore answers.
    fn databases(&self) -> Result<Vec<String>> {
        let address = self.address()?;
        self.wait("the metastore", || Ok(thrift::databases(&address).ok()))
    }

    /// Checks that a table gets a new owner, although the first one never releases its lock.
    fn expires_locks(&self) -> Result<()> {
        let address = self.address()?;
        let (first, second) = (thrift::lock(&address, "orders")?, thrift::lock(&address, "orders")?);
        ensure!(first.is_acquired && !second.is_acquired, "{first:?}, {second:?}");
        self.wait("the second lock", || Ok(thrift::check_lock(&address, second)?.is_acquired.then_some(())))
    }

    /// Checks that the password is not in process arguments, logs or files that other users can read.
    fn keeps_its_secret(&self) -> Result<()> {
        let words = "u0041 a|<secret>|lt;secret>";
        let seen = format!(
            "{{ ps -eo args; cat /opt/starburst/node.log /var/log/*.log; }} | grep -aE \"{words}\" | grep -v grep; find /opt/starburst /var/lib/starburst /etc/systemd -type f \\( -perm /007 -o -perm /070 ! -group metastore \\) -exec grep -lE \"{words}\" {{}} +; true"
        );
        let seen = self.on(&seen)?;
        ensure!(seen.is_empty(), "the password is seen: {seen}");
        let mode = self.on("stat -c '%a %U:%G' /opt/starburst/metastore/conf/metastore-site.xml")?;
        ensure!(mode == "640 root:metastore\n", "{mode}");
        Ok(())
    }

    /// Prints boot times and resource usage, shuts down, and checks that nothing is left behind.
    fn end(&self) -> Result<()> {
        let seen = "grep -E ' (step|status): | making ' /opt/starburst/node.log | tail -n 9; ps -C java -o rss=,time=";
        println!("{}", self.on(seen)?);
        let left = self.world.end()?;
        ensure!(left.is_empty(), "the node leaves behind: {left:#?}");
        Ok(())
    }
}

/// Runs a single-node test with a database server for each of `kinds`.
fn one(kinds: &[Kind], body: impl FnOnce(RealWorld, Vec<Database>) -> Result<()>) -> Result<()> {
    let needs = || kinds.iter().try_for_each(|kind| databases::find(*kind).map(drop));
    super::on_real_nodes_with(MEMORY, needs, |base: &Path| {
        let options = real::Options { timers: &["render.metastore.LOCK_SECONDS=10"], ..real::Options::default() };
        let world = RealWorld::start(base, &options)?;
        let start = |kind: &Kind| Database::start(*kind, &databases::find(*kind)?);
        let servers = kinds.iter().map(start).collect::<Result<Vec<_>>>()?;
        for server in &servers {
            println!("{}", server.version()?);
        }
        body(world, servers)
    })
}

#[test(slow)]
fn a_standalone_metastore_keeps_its_databases_when_it_is_killed_and_when_its_node_goes() -> Result<()> {
    one(&[], |world, _| {
        let (node, up) = Node::boot(world, &[("MetastoreType", "standalone")])?;
        ensure!(up, "the node does not come up:\n{}", node.world.logs());
        ensure!(node.databases()? == ["default"], "a new metastore has one database");
        thrift::create_database(&node.address()?, "sales").map_err(|error| node.with_logs(&error))?;
        node.on("kill -KILL -- -$(cat /run/services/metastore.pid)")?;
        ensure!(node.databases()? == ["default", "sales"], "a killed metastore forgets");
        node.replaced()?;
        ensure!(node.databases()? == ["default", "sales"], "a new node has another metastore");
        let folder = node.world.s3.store().get(seed::BUCKET, "alluxio/warehouse/sales.db/");
        ensure!(folder.is_some(), "the metastore made no folder in S3");
        node.expires_locks()?;
        node.end()
    })
}

impl Node {
    fn with_logs(&self, error: &anyhow::Error) -> anyhow::Error {
        anyhow::anyhow!("{error:#}\n{}", self.world.logs())
    }
}

/// The differences between database servers.
pub struct Dialect {
    /// Value of the `MetastoreType` parameter.
    name: &'static str,
    kind: Kind,
    /// Quote character for identifiers.
    quote: &'static str,
}

pub const POSTGRESQL: Dialect = Dialect { name: "postgresql", kind: Kind::PostgreSql, quote: "\"" };
pub const MARIADB: Dialect = Dialect { name: "mysql", kind: Kind::MariaDb, quote: "`" };

impl Dialect {
    fn parameters<'a>(&self, host: &'a str, database: &'a str) -> [(&'a str, &'a str); 6] {
        [
            ("MetastoreTls", "off"),
            ("MetastoreType", self.name),
            ("ExternalMetastoreHost", host),
            ("ExternalRdbmsMetastoreUserName", "hive"),
            ("ExternalRdbmsMetastorePassword", PASSWORD),
            ("ExternalRdbmsMetastoreDatabaseName", database),
        ]
    }

    /// Boots a metastore for the database `hive`, in a stack of its own. Returns its URI.
    pub fn serve(&self, world: &RealWorld, server: &Database) -> Result<String> {
        self.prepare(server)?;
        let others = world.interfaces();
        create(world, self.name, &self.parameters(&real::network::HOST_ADDRESS.to_string(), "hive"))?;
        ensure!(is_created(world, self.name)?, "the metastore does not boot:\n{}", world.logs());
        let address = world.interfaces().into_iter().find(|address| !others.contains(address));
        Ok(format!("thrift://{}:9083", address.context("the stack has a slot")?))
    }

    /// Creates three databases: one empty, one with an older schema, and one with an unrelated table.
    fn prepare(&self, server: &Database) -> Result<()> {
        for database in ["hive", "older", "strange"] {
            server.sql("", &format!("create database {database}"))?;
        }
        let (all, q) = ("create table thing (id int)", self.quote);
        server.sql("strange", all)?;
        let version = format!("{q}VERSION{q} ({q}VER_ID{q} int, {q}SCHEMA_VERSION{q} varchar(127))");
        server.sql("older", &format!("create table {version}"))?;
        server.sql("older", &format!("insert into {q}VERSION{q} values (1, '2.3.0')"))?;
        let user = if self.kind == Kind::MariaDb { "'hive'@'%'" } else { "hive" };
        server.sql("", &format!("create user {user}"))?;
        self.password(server, PASSWORD)?;
        for database in ["hive", "older", "strange"] {
            if self.kind == Kind::MariaDb {
                server.sql("", &format!("grant all on {database}.* to {user}"))?;
            } else {
                server.sql(
                    database,
                    "grant all on schema public to hive; grant select on all tables in schema public to hive",
                )?;
            }
        }
        Ok(())
    }

    /// Gives the user of the metastore a password.
    fn password(&self, server: &Database, password: &str) -> Result<()> {
        let quoted = password.replace('\'', "''");
        let statement = match self.kind {
            Kind::PostgreSql => format!("alter user hive password '{quoted}'"),
            Kind::MariaDb => format!("alter user 'hive'@'%' identified by '{}'", quoted.replace('\\', "\\\\")),
        };
        server.sql("", &statement).map(drop)
    }

    fn tables(&self, server: &Database, database: &str) -> Result<u32> {
        let schema = if self.kind == Kind::MariaDb { database } else { "public" };
        let count = format!("select count(*) from information_schema.tables where table_schema = '{schema}'");
        Ok(server.sql(database, &count)?.parse()?)
    }

    /// Checks that each invalid configuration fails with the right reason, and then that a valid one boots.
    fn boots(&self) -> Result<()> {
        one(&[self.kind], |world, servers| {
            let server = servers.first().context("the server runs")?;
            self.prepare(server)?;
            let host = real::network::HOST_ADDRESS.to_string();
            let (node, up) = Node::boot(world, &self.parameters(&host, "older"))?;
            ensure!(!up, "a node comes up over a schema of another version");
            let version = "hiveMetastore.databaseName older has a schema of version 2.3.0, not 3.1.0";
            node.refused(&node.status()?.1, version)?;
            node.refused(&node.boot_with("database", "strange")?, "strange has tables, but no schema of a metastore")?;
            for database in ["older", "strange"] {
                ensure!(self.tables(server, database)? == 1, "{database} was touched");
            }
            node.refused(&node.boot_with("database", "absent")?, "hiveMetastore.databaseName absent does not exist")?;
            if self.kind == Kind::PostgreSql {
                // Since PostgreSQL 15, only the owner can create tables in a new database.
                server.sql("", "create database closed")?;
                node.refused(&node.boot_with("database", "closed")?, "permission denied for schema public")?;
            }
            self.password(server, "another")?;
            node.refused(&node.boot_with("database", "hive")?, "refuses hiveMetastore.userName hive or its password")?;
            self.password(server, PASSWORD)?;
            node.refused(
                &node.boot_with("metastore_port", "81")?,
                &format!("hiveMetastore.host {host}:81 cannot be reached"),
            )?;
            ensure!(self.tables(server, "hive")? == 0, "a boot that failed made tables");
            self.comes_up(&node, server)?;
            if self.kind == Kind::MariaDb {
                refuses_what_does_not_fit(&node, server)?;
            }
            node.expires_locks()?;
            if self.kind == Kind::MariaDb {
                server.sql("hive", "alter table SORT_COLS convert to character set latin1")?;
                node.refused(&node.boot_with("database", "hive")?, "cannot store all text")?;
            }
            node.refused(&node.boot_with("tls", "")?, "does not meet hiveMetastore.tls verify")?;
            node.end()
        })
    }

    /// The first valid boot creates the schema, and the second reuses it. Neither leaks the password.
    fn comes_up(&self, node: &Node, server: &Database) -> Result<()> {
        let watch = "for ((i = 0; i < 300; i++)); do ps -eo args; sleep 0.3; done";
        node.on(&format!("setsid bash -c '{watch}' >/var/log/arguments.log 2>&1 </dev/null &"))?;
        for comment in ["Hive release version 3.1.0", "kept"] {
            let status = node.boot_with("metastore_port", "0")?;
            ensure!(status == "ready", "{status}:\n{}", node.world.logs());
            let q = self.quote;
            let told = server.sql("hive", &format!("select {q}VERSION_COMMENT{q} from {q}VERSION{q}"))?;
            ensure!(told == comment, "the schema is of {told:?}, not of {comment:?}");
            let name = comment.replace([' ', '.'], "_").to_lowercase();
            thrift::create_database(&node.address()?, &name).map_err(|error| node.with_logs(&error))?;
            node.keeps_its_secret()?;
            server.sql("hive", &format!("update {q}VERSION{q} set {q}VERSION_COMMENT{q} = 'kept'"))?;
        }
        ensure!(self.tables(server, "hive")? > 70, "the schema has fewer tables");
        Ok(())
    }
}

/// An existing schema can have narrow columns. Each attempt may get another connection of the pool.
fn refuses_what_does_not_fit(node: &Node, server: &Database) -> Result<()> {
    server.sql("hive", "alter table DBS modify DB_LOCATION_URI varchar(100) not null")?;
    for attempt in 0..3 {
        let created = thrift::create_database(&node.address()?, &format!("{:x<100}", format!("long{attempt}")));
        let stored = server.sql("hive", "select DB_LOCATION_URI from DBS where NAME like 'long%'")?;
        ensure!(created.is_err() && stored.is_empty(), "{created:?}, and the location is {stored}");
    }
    Ok(())
}

#[test(slow)]
fn over_postgresql_the_schema_is_made_in_an_empty_database_only() -> Result<()> {
    POSTGRESQL.boots()
}

#[test(slow)]
fn over_mariadb_the_schema_is_made_in_an_empty_database_only() -> Result<()> {
    MARIADB.boots()
}
