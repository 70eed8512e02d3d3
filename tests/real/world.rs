//! The assembled environment: the AWS simulator in real time, the metadata service, S3 and the nodes. Runs in the
//! namespaces of [`super::inside`].

use std::collections::BTreeMap;
use std::path::{Path, PathBuf};
use std::sync::Arc;

use anyhow::{Context, Result, anyhow};
use serde_json::{Value, json};

use super::credentials::{self, Vault};
use super::endpoint::{self, Services};
use super::glue::Glue;
use super::machines::Nodes;
use super::options::Options;
use super::s3::{S3, hosts};
use super::unpacked::Unpacked;
use super::web::Web;
use super::{iam, image, machine, metadata, network};
use fake_aws::resources::network::addresses;
use fake_aws::seed::SECURITY_GROUP;
use fake_aws::state::AccountRegion;
use fake_aws::{self as fake, ACCOUNT, World, WorldConfig};
use real_clients::node_packages;

/// The region that clusters run in.
pub const REGION: &str = "us-east-1";
/// Another region, which has only buckets.
pub const FAR_REGION: &str = "eu-west-1";
/// Its buckets.
pub const FAR_BUCKETS: [&str; 2] = ["far-warehouse", "far-data"];
/// Bucket of the packages.
pub const PACKAGES: &str = "packages";
/// Key prefix of the package mirror in that bucket.
const MIRROR: &str = "mirror";

/// A running environment. Dropping it stops its nodes.
pub struct RealWorld {
    /// The AWS simulator.
    pub simulator: Arc<World>,
    /// The S3 of the nodes and the plugin.
    pub s3: Arc<S3>,
    nodes: Arc<Nodes>,
    base: PathBuf,
    _servers: [Web; 4],
    runtime: tokio::runtime::Runtime,
}

impl RealWorld {
    /// Starts everything below `base`.
    pub fn start(base: &Path, options: &Options) -> Result<Self> {
        let mut image = image::find()?;
        if options.packages && !options.downloads {
            image.unpacked = Unpacked::of_mirror()?;
        }
        (image.haproxy, image.options) = (options.haproxy.folder()?, options.clone());
        image.systemd = options.systemd.then(super::systemd::packages).transpose()?;
        let packages = options.packages.then(node_packages::mirror).transpose()?;
        network::prepare()?;
        let runtime = tokio::runtime::Builder::new_multi_thread().worker_threads(2).enable_all().build()?;
        let mut config = WorldConfig::real(1.0);
        quick(&mut config.durations);
        let simulator = World::new(config);
        let place = AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() };
        simulator.with(|w| {
            let created = w.now;
            let bucket = fake::state::Bucket { created, ..fake::state::Bucket::default() };
            w.region(&place).buckets.insert(PACKAGES.to_owned(), bucket.clone());
            let far = AccountRegion { region: FAR_REGION.to_owned(), ..place.clone() };
            w.region(&far).buckets = FAR_BUCKETS.map(|name| (name.to_owned(), bucket.clone())).into();
            w.iam_requests = Some(BTreeMap::new());
        });
        let vault = Arc::new(Vault::new(options.keys));
        let s3 = S3::new(base.join("objects"), Arc::clone(&vault), Arc::clone(&simulator), place.clone());
        if let Some(packages) = packages {
            s3.store().of_folder(PACKAGES, MIRROR, &packages)?;
        }
        let buckets = FAR_BUCKETS.into_iter().chain([PACKAGES, fake::seed::BUCKET, fake::seed::OTHER_BUCKET]);
        buckets.for_each(|bucket| s3.store().make(bucket));
        let tls = hosts::prepare(base, &image.java_17)?;
        let glue = options.glue.then(|| Glue::start(base, Arc::clone(&vault), Arc::clone(&simulator), place.clone()));
        let services =
            Services { simulator: Arc::clone(&simulator), s3: Arc::clone(&s3), glue: glue.transpose()?.map(Arc::new) };
        let servers = runtime.block_on(async {
            let metadata = metadata::start(Arc::clone(&simulator), place.clone(), vault).await?;
            anyhow::Ok([metadata, s3.start().await?, services.start(None).await?, services.start(Some(tls)).await?])
        })?;
        let nodes = Nodes::start(base.to_path_buf(), image, Arc::clone(&s3.store), &simulator, place);
        simulator.use_machines(Arc::clone(&nodes) as Arc<dyn fake::machines::Machines>);
        Ok(Self { simulator, s3, nodes, base: base.to_path_buf(), _servers: servers, runtime })
    }

    /// URI of the package mirror.
    #[must_use]
    pub fn mirror() -> String {
        format!("s3://{PACKAGES}/{MIRROR}")
    }

    /// Variables that point a client at the simulator.
    #[must_use]
    pub fn env(&self) -> Vec<(String, String)> {
        [
            ("AWS_ENDPOINT_URL", endpoint::url().as_str()),
            ("AWS_REGION", REGION),
            ("AWS_ACCESS_KEY_ID", credentials::USER.0),
            ("AWS_SECRET_ACCESS_KEY", credentials::USER.1),
        ]
        .map(|(name, value)| (name.to_owned(), value.to_owned()))
        .to_vec()
    }

    /// Adds Superset's wheels to the mirror.
    pub fn add_superset(&self) -> Result<()> {
        let (folder, line) = node_packages::superset()?;
        let sums = format!("{MIRROR}/SHA256SUMS");
        let listed = self.s3.store().read(PACKAGES, &sums).context("the mirror has no checksums")?;
        self.s3.store().of_folder(PACKAGES, MIRROR, &folder)?;
        self.put(PACKAGES, &sums, &[listed, line.into_bytes()].concat())
    }

    /// Writes an object to S3.
    pub fn put(&self, bucket: &str, key: &str, bytes: &[u8]) -> Result<()> {
        self.s3.store().put(bucket, key, bytes).map(drop)
    }

    /// Reads or changes the simulator's state in [`REGION`].
    pub fn in_region<T>(&self, work: impl FnOnce(&mut fake::state::Region) -> T) -> T {
        self.simulator
            .with(|w| work(w.region(&AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() })))
    }

    /// Returns the running instances as EC2 describes them.
    #[must_use]
    pub fn instances(&self) -> Vec<Value> {
        self.simulator.with(|w| {
            let place = AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() };
            let all = w.region(&place).kind("instance").values();
            all.filter(|i| i.pointer("/instanceState/name") == Some(&Value::from("running"))).cloned().collect()
        })
    }

    /// Returns the primary addresses of the network interfaces that stacks created.
    #[must_use]
    pub fn interfaces(&self) -> Vec<String> {
        self.simulator.with(|w| {
            let place = AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() };
            let all = w.region(&place).kind("network-interface").values();
            all.filter_map(|interface| interface["privateIpAddress"].as_str().map(str::to_owned)).collect()
        })
    }

    /// Returns the instance that EC2 routes a private address to, or an empty string.
    #[must_use]
    pub fn holder(&self, address: &str) -> String {
        self.simulator.with(|w| {
            let place = AccountRegion { account: ACCOUNT.to_owned(), region: REGION.to_owned() };
            let mut all = w.region(&place).kind("network-interface").values();
            let found = all.find(|interface| addresses(interface).iter().any(|one| one == address));
            found.map(fake::machines::holder).unwrap_or_default()
        })
    }

    /// Returns the instances whose OS has this address configured.
    pub fn answering(&self, address: &str) -> Result<Vec<String>> {
        let ids =
            self.instances().into_iter().filter_map(|instance| instance["instanceId"].as_str().map(str::to_owned));
        let mut answering = Vec::new();
        for id in ids {
            if network::answers(&id, address)? {
                answering.push(id);
            }
        }
        Ok(answering)
    }

    /// Opens a port in the account's own security group, which a program can name in `network.securityGroupIds`.
    pub fn open_port(&self, port: u16, network: &str) -> Result<()> {
        let rule =
            json!({ "IpProtocol": "tcp", "FromPort": port, "ToPort": port, "IpRanges": [{ "CidrIp": network }] });
        let request = json!({ "GroupId": SECURITY_GROUP, "IpPermissions": [rule] });
        let opened = self.simulator.call("ec2", "AuthorizeSecurityGroupIngress", request);
        opened.map(drop).map_err(|error| anyhow!("{error}"))
    }

    /// Terminates an instance outside CloudFormation.
    pub fn terminate(&self, id: &str) -> Result<()> {
        let parameters = serde_json::json!({ "InstanceId": [id] });
        self.simulator
            .call("ec2", "TerminateInstances", parameters)
            .map(drop)
            .map_err(|error| anyhow::anyhow!("{error}"))
    }

    /// Runs a command on a node as root and returns its stdout. On failure the error contains its output.
    pub fn on(&self, id: &str, program: &str, arguments: &[&str]) -> Result<String> {
        let done = machine::command(&self.base, id, program)?.args(arguments).output()?;
        let (printed, failed) = (String::from_utf8_lossy(&done.stdout), String::from_utf8_lossy(&done.stderr));
        anyhow::ensure!(done.status.success(), "{program} on {id}: {printed}{failed}");
        Ok(printed.into_owned())
    }

    /// Sends a signal, such as `STOP`, to a service on a node.
    pub fn signal(&self, id: &str, service: &str, signal: &str) -> Result<()> {
        self.on(id, "systemctl", &["kill", "-s", signal, service]).map(drop)
    }

    /// Returns the last lines of a node's log and of its services' logs.
    #[must_use]
    pub fn log(&self, id: &str) -> String {
        let mut out = String::new();
        for file in machine::logs(&self.base, id) {
            let Ok(text) = std::fs::read(&file) else { continue };
            let text = String::from_utf8_lossy(&text).into_owned();
            let lines: Vec<&str> = text.lines().collect();
            let last = lines[lines.len().saturating_sub(60)..].join("\n");
            out.push_str(&format!("--- {}\n{last}\n", file.file_name().unwrap_or_default().to_string_lossy()));
        }
        out
    }

    /// Returns the size of all logs of node scripts, which grows while nodes boot, drain or change.
    #[must_use]
    pub fn logged_bytes(&self) -> u64 {
        let nodes = machine::launched(&self.base).into_iter().map(|id| machine::folder(&self.base, &id));
        let files = nodes.flat_map(|node| ["init.log", "node.log", "disk/opt/node.log"].map(|name| node.join(name)));
        files.filter_map(|file| file.metadata().ok()).map(|file| file.len()).sum()
    }

    /// Returns the logs of all nodes, for failure messages.
    #[must_use]
    pub fn logs(&self) -> String {
        machine::launched(&self.base).iter().map(|id| format!("===== {id}\n{}", self.log(id))).collect()
    }

    /// Runs a future on the environment's runtime.
    pub fn block_on<T>(&self, work: impl Future<Output = T>) -> T {
        self.runtime.block_on(work)
    }

    /// Stops all nodes and returns any leaked processes, mounts and namespaces.
    pub fn end(&self) -> Result<Vec<String>> {
        self.nodes.end();
        left()
    }
}

impl Drop for RealWorld {
    fn drop(&mut self) {
        self.nodes.end();
        if let Err(error) = iam::save(&self.base, &self.simulator) {
            eprintln!("real nodes: {error:#}");
        }
    }
}

/// Lists the processes, mounts and namespaces that nodes have leaked.
pub fn left() -> Result<Vec<String>> {
    let mut left = Vec::new();
    for entry in std::fs::read_dir("/run/netns").into_iter().flatten().flatten() {
        left.push(format!("namespace {}", entry.file_name().to_string_lossy()));
    }
    let mounts = std::fs::read_to_string("/proc/self/mountinfo").context("reading the mounts")?;
    left.extend(mounts.lines().filter(|line| line.contains("/nodes/i-")).map(|line| format!("mount {line}")));
    for entry in std::fs::read_dir("/proc").context("reading the processes")?.flatten() {
        let line = std::fs::read_to_string(entry.path().join("cmdline")).unwrap_or_default();
        if line.contains("/nodes/i-") || line.contains("/opt/starburst") {
            left.push(format!("process {}", line.replace('\0', " ")));
        }
    }
    Ok(left)
}

/// Shortens AWS delays that do not matter to these tests.
fn quick(durations: &mut fake::durations::Durations) {
    durations.stack_start = 500;
    durations.event = 100;
    durations.resource = 500;
    durations.cleanup = 500;
    durations.instance_profile = 2_000;
    durations.vpc_endpoint = 2_000;
    durations.instance_running = 1_000;
    durations.instance_termination = 5_000;
    durations.health_check = 5_000;
}
