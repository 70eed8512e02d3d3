//! The clusters that a scenario can start from.

use std::path::Path;
use std::time::Duration;

use anyhow::Result;
use clap::ValueEnum;
use fake_aws::seed::BUCKET;
use real_clients::node_packages::Presto;
use real_clients::pulumi::UP;
use real_clients::python::Environment;
use serde_json::{Value, json};
use starburst_tests::real::query::query;
use starburst_tests::real::{Cluster, Mode, Options, Program, presto};

use super::super::login::secured::Secured;
use super::rows::{SCHEMA, TABLES};

/// With a login, this user writes the tables.
pub const WRITER: &str = "dbt";
/// The change `grant` lets this user read them, or no longer.
pub const GUEST: &str = "leaver";
/// This user never has a grant.
pub const STRANGER: &str = "ben";
pub const INSTANCE_TYPE: &str = "r7i.large";
const QUERY_LIMIT: Duration = Duration::from_secs(120);

#[derive(Debug, Clone, Copy, PartialEq, Eq, ValueEnum)]
pub enum Setup {
    /// The README's cluster, with its tables in Glue.
    Default,
    /// The same with HTTPS, passwords, grants, a query log and a standalone metastore.
    Login,
    /// PrestoDB 0.287 with a standalone metastore. Its cache mode is `cluster`.
    Prestodb,
    /// The default cluster without Alluxio.
    Embedded,
}

/// Downloads what the setup needs.
pub fn prepare(setup: Setup) -> Result<()> {
    if setup == Setup::Prestodb {
        presto::prepare(Presto::Pinned)?;
        Environment::Presto.bin()?;
    }
    Ok(())
}

/// Returns `presto.accessControl`.
pub fn access_control(has_guest: bool) -> Value {
    let grant = |user: &str, allow: &str| json!({ "user": user, "allow": allow, "tables": "*.*.*" });
    let mut grants = vec![grant(WRITER, "write"), grant("starburst-node", "read")];
    grants.extend(has_guest.then(|| grant(GUEST, "read")));
    json!({ "grants": grants })
}

enum Access {
    Open(Box<Cluster>),
    Login(Box<Secured>),
}

/// A running cluster with the tables.
pub struct Deployment {
    pub setup: Setup,
    /// The test's working folder.
    pub base: std::path::PathBuf,
    pub url: String,
    pub stack: String,
    access: Access,
}

impl Deployment {
    pub fn create(base: &Path, setup: Setup) -> Result<Self> {
        let (options, program) = (Options { own_disks: true, ..Options::default() }, program(base, setup)?);
        let access = match setup {
            Setup::Login => Access::Login(Box::new(with_login(base, options, program)?)),
            _ => Access::Open(Box::new(Cluster::with(base, options, program)?)),
        };
        let mut deployment = Self { setup, base: base.into(), url: String::new(), stack: String::new(), access };
        let cluster = deployment.cluster();
        cluster.act(UP)?;
        (deployment.url, deployment.stack) = (cluster.coordinator()?, cluster.output("stackName")?);
        if let Access::Login(secured) = &deployment.access {
            secured.resolve_name()?;
        }
        let location = format!("s3://{BUCKET}/alluxio/{SCHEMA}");
        deployment.query(WRITER, &format!("CREATE SCHEMA files.{SCHEMA} WITH (location = '{location}')"))?;
        for table in TABLES.as_flattened() {
            deployment.query(WRITER, &format!("CREATE TABLE {table} (n BIGINT)"))?;
        }
        Ok(deployment)
    }

    pub fn cluster(&self) -> &Cluster {
        match &self.access {
            Access::Open(cluster) => cluster,
            Access::Login(secured) => &secured.cluster,
        }
    }

    /// Runs a query, as this user if the cluster has a login.
    pub fn query(&self, user: &str, sql: &str) -> Result<Vec<Value>> {
        match &self.access {
            Access::Open(_) => query(&self.url, sql, QUERY_LIMIT),
            Access::Login(secured) => secured.ask(user, sql),
        }
    }

    /// Returns an input of the current program.
    pub fn input(&self, path: &str) -> Value {
        path.split('.').fold(self.cluster().program().inputs(), |section, name| &section[name]).clone()
    }

    /// Returns the value of an input that counts nodes.
    pub fn count(&self, path: &str) -> usize {
        self.input(path).as_u64().map_or(1, |count| count as usize)
    }
}

fn program(base: &Path, setup: Setup) -> Result<Program> {
    let in_glue = |program: Program| {
        program.with("catalogs.files.hive.metastore", "glue").with("hiveMetastore.glueDatabases", [SCHEMA])
    };
    Ok(match setup {
        Setup::Default => in_glue(Program::readme()?),
        Setup::Embedded => in_glue(Program::readme()?).mode(Mode::Embedded),
        Setup::Login => Program::readme()?.metastore(),
        Setup::Prestodb => presto::program(base, Presto::Pinned)?
            .metastore()
            .with("catalogs", in_own_metastore())
            .with("ec2.workerInstanceType", INSTANCE_TYPE)
            .with("ec2.coordinatorInstanceType", INSTANCE_TYPE),
    })
}

fn in_own_metastore() -> Value {
    json!({ "files": { "hive": {} }, "lake": { "iceberg": {} } })
}

fn with_login(base: &Path, options: Options, program: Program) -> Result<Secured> {
    let mut secured = Secured::with(base, options, program)?;
    secured.presto["authentication"]["oidc"].take();
    secured.presto["accessControl"] = access_control(false);
    secured.sections["catalogs"] = in_own_metastore();
    secured.sections["monitoring"] = json!({ "queryLog": { "retentionDays": 1 } });
    secured.write()?;
    Ok(secured)
}
