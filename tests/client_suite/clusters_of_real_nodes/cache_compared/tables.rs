//! The tables of the benchmark: copies of two Parquet files with TPC-H's `lineitem`, in S3 and in a folder of all nodes.

use std::cell::Cell;
use std::path::Path;
use std::time::Duration;

use anyhow::{Context, Result, ensure};
use fake_aws::seed::BUCKET;
use starburst_tests::real::cluster::Cluster;
use starburst_tests::real::s3::{Link, Object};

/// Mount point of the shared `volumes` folder on the nodes.
pub const ON_NODES: &str = "/run/volumes";
/// The parent folders of tables: in that shared folder, and in the bucket.
pub const LOCAL: &str = "local";
pub const REMOTE: &str = "alluxio/bench";
pub const THROUGH_ALLUXIO: &str = "alluxio/cluster";
pub const S3: Link = Link { latency: Duration::from_millis(30), bytes_per_second: Some(100_000_000) };

/// Lines of a bootstrap script. They copy both catalogs of the tiered cluster: without a cache, and with the settings of
/// each other mode. So all modes run in the same JVMs, in shuffled order. Hive tables of local files need `local:` as
/// their location, which only Trino's own metastore takes.
pub const OTHER_CATALOGS: &str = r#"mkdir /mnt/embedded && mount -t tmpfs -o size=420M tmpfs /mnt/embedded && chown presto /mnt/embedded
echo -Dstarburst.preloaded-folders=/run/through-alluxio >>jvm.config
[[ $1 == coordinator ]] || exit 0
cd catalog
for name in hive lake; do
  grep -v -e fs.cache $name.properties >cluster_$name.properties
  grep -v -e security-mapping $name.properties | sed -e s,/opt/starburst/cache,/mnt/embedded, -e 's/max-sizes=.*/max-sizes=205MB/' >embedded_$name.properties
  grep -v fs.cache embedded_$name.properties >plain_$name.properties
  printf 'fs.local.enabled=true\nlocal.location=/\n' >>plain_$name.properties
done
grep -v hive.metastore plain_hive.properties >local_hive.properties
printf 'hive.metastore=file\nhive.metastore.catalog.dir=local:///run/volumes/local/\n' >>local_hive.properties
echo iceberg.add-files-procedure.enabled=true >>plain_lake.properties
"#;

/// Makes a worker read all of [`THROUGH_ALLUXIO`] as the mode `cluster` reads its root mount. It takes that location.
pub const ROUTE_TO_ALLUXIO: &str = "import os, sys
sys.path.append('/opt/starburst')
from starburst_node import paths
from starburst_node.system import machine
loop = f'cd /run; while sleep 0.5; do echo {sys.argv[1]}/ | cat - {paths.PRELOADED} >next; mv next through-alluxio; done'
if not os.path.exists('/run/through-alluxio'):
    machine.start('through-alluxio', 'root', ['/bin/bash', '-c', loop])
";

/// The route by which Trino reads the files.
#[derive(Debug, Clone, Copy, PartialEq, Eq, PartialOrd, Ord, Hash)]
pub enum Way {
    Local,
    Plain,
    Tiered,
    Cluster,
    Embedded,
}

impl Way {
    pub const CACHED: [Self; 3] = [Self::Tiered, Self::Cluster, Self::Embedded];

    /// Returns the parent folder of the tables that this way reads in S3.
    pub fn parent(self) -> &'static str {
        if self == Self::Cluster { THROUGH_ALLUXIO } else { REMOTE }
    }

    /// Returns the full name of a table in the catalog of this way.
    pub fn table(self, format: &str, name: &str) -> String {
        let prefix = match (self, format) {
            (Self::Tiered, _) => "",
            (Self::Cluster, _) => "cluster_",
            (Self::Embedded, _) => "embedded_",
            (Self::Local, "hive") => "local_",
            (Self::Local | Self::Plain, _) => "plain_",
        };
        format!("{prefix}{format}.bench.{name}")
    }
}

/// `count` copies of one file.
#[derive(Debug, Clone)]
pub struct Files {
    object: Object,
    pub count: u64,
}

impl Files {
    pub fn bytes(&self) -> u64 {
        self.object.size * self.count
    }

    pub fn times(&self, count: u64) -> Self {
        Self { count, ..self.clone() }
    }
}

/// Creates [`LOCAL`], in which all nodes may write.
pub fn create_local_folder(base: &Path) -> Result<()> {
    let local = base.join("volumes").join(LOCAL);
    std::fs::create_dir_all(&local)?;
    Ok(std::fs::set_permissions(&local, std::os::unix::fs::PermissionsExt::from_mode(0o777))?)
}

/// Creates tables at new locations, so that they start uncached.
pub struct Tables<'a> {
    cluster: &'a Cluster,
    base: &'a Path,
    number: Cell<u32>,
}

impl<'a> Tables<'a> {
    pub fn new(cluster: &'a Cluster, base: &'a Path) -> Result<Self> {
        cluster.query("CREATE SCHEMA hive.bench")?;
        create_local_folder(base)?;
        cluster.query("CREATE SCHEMA local_hive.bench")?;
        Ok(Self { cluster, base, number: Cell::new(0) })
    }

    /// Has Trino write one file with `rows` rows.
    pub fn file_of(&self, rows: u32) -> Result<Files> {
        let folder = format!("alluxio/seed/{rows}");
        let sql = format!(
            "CREATE TABLE plain_lake.bench.seed_{rows} \
             WITH (location = 's3://{BUCKET}/{folder}', compression_codec = 'SNAPPY') AS \
             SELECT * FROM gen.sf1.lineitem LIMIT {rows}"
        );
        super::cost::query(&self.cluster.coordinator()?, &sql)?;
        let mut written = self.cluster.world.s3.store().below(BUCKET, &format!("{folder}/data/"));
        ensure!(written.len() == 1, "Trino wrote {} files", written.len());
        Ok(Files { object: written.pop().context("a file")?.1, count: 1 })
    }

    /// Returns the name and the folder of a table that does not exist.
    fn next(&self, parent: &str) -> (String, String) {
        self.number.set(self.number.get() + 1);
        let name = format!("t{}", self.number.get());
        let folder = format!("{parent}/{name}");
        (name, folder)
    }

    /// Creates a table with these files in [`LOCAL`] or a folder of the bucket, bypassing the caches. Returns its name.
    pub fn with(&self, files: &Files, format: &str, parent: &str) -> Result<String> {
        let (table, folder) = self.next(parent);
        let way = if parent == LOCAL { Way::Local } else { Way::Plain };
        for number in 0..files.count {
            let key = format!("{folder}/files/{number}.parquet");
            if way == Way::Local {
                let path = self.base.join("volumes").join(key);
                std::fs::create_dir_all(path.parent().context("a folder")?)?;
                std::fs::hard_link(&files.object.file.path, path)?;
            } else {
                self.cluster.world.s3.store().insert_earlier(BUCKET, &key, files.object.clone());
            }
        }
        let plain = way.table(format, &table);
        // Only the measured statements wait for S3.
        self.cluster.world.s3.store().set_link(Link::default());
        let location = location(&folder, way);
        let create = |with: String| self.cluster.query(&format!("CREATE TABLE {plain} ({COLUMNS}) WITH ({with})"));
        if format == "hive" {
            create(format!("format = 'PARQUET', external_location = '{location}/files'"))?;
        } else {
            create(format!("location = '{}_table'", location.replace("local:", "file:")))?;
            self.cluster.query(&format!("ALTER TABLE {plain} EXECUTE add_files('{location}/files', 'PARQUET')"))?;
        }
        self.cluster.world.s3.store().set_link(S3);
        Ok(table)
    }

    /// Returns a statement that writes the rows of `source` into a new table.
    pub fn copy_of(&self, source: &str, format: &str, way: Way) -> String {
        let (name, folder) = self.next(REMOTE);
        let table = way.table(format, &name);
        let with = match format {
            "hive" => "format = 'PARQUET'".to_owned(),
            _ => format!("location = '{}', compression_codec = 'SNAPPY'", location(&folder, way)),
        };
        format!("CREATE TABLE {table} WITH ({with}) AS SELECT * FROM {source}")
    }
}

pub const COLUMNS: &str = "orderkey BIGINT, partkey BIGINT, suppkey BIGINT, linenumber INTEGER, quantity DOUBLE, \
    extendedprice DOUBLE, discount DOUBLE, tax DOUBLE, returnflag VARCHAR, linestatus VARCHAR, shipdate DATE, \
    commitdate DATE, receiptdate DATE, shipinstruct VARCHAR, shipmode VARCHAR, comment VARCHAR";

fn location(folder: &str, way: Way) -> String {
    if way == Way::Local { format!("local://{ON_NODES}/{folder}") } else { format!("s3://{BUCKET}/{folder}") }
}
