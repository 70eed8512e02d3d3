//! The features of the bundled template, and the version that introduced each.

/// A behavior that older versions of the bundled template lack. A new input needs no entry here, because each version
/// declares its parameters.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    /// Nodes install the Trino release that a parameter names.
    ReleaseChoice,
    /// Nodes create the catalogs of the input `catalogs`.
    Catalogs,
    /// Nodes read passwords from a secret of the stack, and single keys of JSON secrets.
    HiddenPasswords,
    /// Coordinators apply a certificate, users, groups and rules while Trino runs.
    LiveAccess,
    /// Catalogs can have any name that Trino accepts.
    AnyCatalogName,
    /// Nodes may assume a catalog's roles, and use AWS Glue in its region.
    CatalogPermissions,
    /// A cluster can have zero workers.
    ZeroWorkers,
    /// The launch templates contain the tags.
    LaunchTags,
    /// Nodes ignore the settings of a configuration folder that only suit a single machine.
    IgnoresSingleMachineSettings,
    /// A worker leaves as soon as no query can need it, before Trino's grace periods end.
    ShortDrain,
    /// Each role has its own security group.
    NodeIsolation,
    /// Nodes check the client of a token, override only reserved lines of a folder, and report rejected catalogs and
    /// lost records of the query log.
    FailsClosed,
    /// The worker group terminates its newest instance first.
    TerminatesNewest,
    /// Nodes can use buckets in other regions.
    CrossRegionBuckets,
    /// A request omits unused parameters, and moves text into parameters. Requests of older versions never change.
    CompactRequests,
    /// Trino's cache and the Alluxio cluster can run together.
    TieredCache,
    /// PrestoDB and PrestoSQL boot, and every engine reads tables outside the root mount.
    Presto,
    /// HAProxy serves the client address, and a leaving coordinator forwards new queries.
    Proxy,
    /// A cluster needs no security group besides the stack's own.
    OptionalGroups,
    /// Nodes get the permissions for catalogs in Amazon S3 Tables.
    S3Tables,
    /// Long lists travel as objects in S3, with managed policies and separate ingress rules.
    LongLists,
    /// An update can boot a second set of coordinators and workers, and hand the clients over to it.
    BlueGreen,
    /// A template that travels through a bucket has the node script packed, as an inline one does.
    PackedUploads,
    /// A request with too many parameters takes a form that has fewer, before it resorts to a bucket.
    SparesParameters,
    /// A catalog with its own keys, endpoint or encryption bypasses Alluxio.
    OwnS3Settings,
    /// In a tiered cache, writes to preloaded folders go straight to S3.
    DirectWrites,
    /// Coordinators hand over to added ones, and Alluxio's masters start a new journal when their number changes.
    CoordinatorCountChanges,
    /// Coordinators can hand over to a generation that runs the node program of another version.
    BlueGreenUpgrades,
    /// A rule that was added to a security group of the stack is a pending change.
    ExclusiveRules,
    /// Snapshots can fill the volumes of the metastore and of Superset.
    Snapshots,
    /// The stack stores the S3 secret key even if it is the only secret for the nodes.
    SecretKeyAlone,
    /// A MySQL catalog without TLS asks the server for its public key.
    MySqlPublicKey,
    /// Alarms can follow the health of the nodes, and metrics also have the dimensions `StackName` and `Role`.
    HealthAlarms,
    /// The metadata names the inputs that the program pins, and has a digest of an inline body.
    RecordsOrigin,
    /// The launch templates themselves have the tags.
    TaggedLaunchTemplates,
    /// VPC endpoints have the right names in China.
    ChinaEndpoints,
    /// Nodes trim the lines of a folder's `jvm.config`, and leave G1 out if it chooses another garbage collector.
    MergesJvmOptions,
    /// Coordinators size fault-tolerant tasks for the workers' memory.
    TaskMemory,
    /// The default batch is a quarter of the workers, if new ones can boot before old ones leave.
    FourBatches,
    /// Nodes skip comments and quoted text when they decide whether a check only reads.
    CommentsInChecks,
    /// Hive catalogs of PrestoDB ignore buckets when they read.
    IgnoresBuckets,
    /// Hive catalogs of PrestoDB and PrestoSQL find the columns of Parquet files by name.
    ParquetColumnNames,
    /// Coordinators of PrestoDB commit to an Iceberg table in AWS Glue only if it is unchanged.
    ConditionalGlueCommits,
    /// The Elastic IP address can start at any coordinator's network interface.
    AnyPublicInterface,
}

impl Feature {
    /// Returns the first version that has the feature.
    #[must_use]
    pub const fn since(self) -> u32 {
        match self {
            Self::ReleaseChoice | Self::Catalogs => 3,
            Self::HiddenPasswords
            | Self::LiveAccess
            | Self::AnyCatalogName
            | Self::CatalogPermissions
            | Self::ZeroWorkers
            | Self::LaunchTags
            | Self::IgnoresSingleMachineSettings
            | Self::ShortDrain => 4,
            Self::NodeIsolation
            | Self::FailsClosed
            | Self::TerminatesNewest
            | Self::CrossRegionBuckets
            | Self::CompactRequests
            | Self::TieredCache
            | Self::Presto
            | Self::Proxy
            | Self::OptionalGroups
            | Self::S3Tables
            | Self::LongLists
            | Self::BlueGreen => 5,
            Self::PackedUploads
            | Self::SparesParameters
            | Self::OwnS3Settings
            | Self::DirectWrites
            | Self::CoordinatorCountChanges
            | Self::BlueGreenUpgrades
            | Self::ExclusiveRules
            | Self::Snapshots
            | Self::SecretKeyAlone
            | Self::MySqlPublicKey
            | Self::HealthAlarms
            | Self::RecordsOrigin
            | Self::TaggedLaunchTemplates
            | Self::ChinaEndpoints
            | Self::MergesJvmOptions
            | Self::TaskMemory
            | Self::FourBatches
            | Self::CommentsInChecks
            | Self::IgnoresBuckets
            | Self::ParquetColumnNames
            | Self::ConditionalGlueCommits
            | Self::AnyPublicInterface => 6,
        }
    }

    /// Returns whether a version has the feature. Version 0, which is stored for a custom template, has none.
    #[must_use]
    pub const fn is_in(self, version: u32) -> bool {
        version >= self.since()
    }
}
