//! The differences between template versions that matter when the plugin reads or upgrades a stack.

/// A behavior that the nodes or resources of a running stack may lack. New inputs and fixes of the node program need no
/// entry, because every update that could use them upgrades the stack.
#[derive(Debug, Clone, Copy, PartialEq, Eq)]
pub enum Feature {
    /// Alluxio and Superset have their own lists of client networks.
    OwnClientNetworks,
    /// Each kind of node has its own IAM role.
    OwnRoles,
    /// Nodes read passwords from a secret of the stack, and single keys of JSON secrets.
    HiddenPasswords,
    /// Coordinators apply a certificate, users, groups and rules while Trino runs.
    LiveAccess,
    /// A cluster can have zero workers.
    ZeroWorkers,
    /// A worker leaves as soon as no query can need it, before Trino's grace periods end.
    ShortDrain,
    /// Each role has its own security group.
    NodeIsolation,
    /// Nodes check the client of a token, override only reserved lines of a folder, and report rejected catalogs and
    /// lost records of the query log.
    FailsClosed,
    /// The worker group terminates its newest instance first.
    TerminatesNewest,
    /// HAProxy serves the client address, and a leaving coordinator forwards new queries.
    Proxy,
    /// A cluster needs no security group besides the stack's own.
    OptionalGroups,
    /// An update can boot a second set of coordinators and workers, and hand the clients over to it.
    BlueGreen,
    /// Coordinators hand over to added ones.
    CoordinatorCountChanges,
    /// A rule that was added to a security group of the stack is a pending change.
    ExclusiveRules,
    /// Alarms can follow the health of the nodes, and metrics also have the dimensions `StackName` and `Role`.
    HealthAlarms,
    /// Hive catalogs of PrestoDB and PrestoSQL find the columns of Parquet files by name, and PrestoDB's ignore buckets.
    PrestoHiveDefaults,
    /// Coordinators of PrestoDB commit to an Iceberg table in AWS Glue only if it is unchanged.
    ConditionalGlueCommits,
    /// The Elastic IP address can start at any coordinator's network interface.
    AnyPublicInterface,
    /// Nodes guard against the engines' wrong results.
    Guards,
    /// Glue is read-only, grants limit locations, databases are verified, Superset has TLS, and volumes have snapshots.
    ClosedDefaults,
    /// A parameter makes CloudFormation write the separate IAM policies and the DNS record again.
    Rewrites,
}

impl Feature {
    /// Returns the first version that has the feature.
    #[must_use]
    pub const fn since(self) -> u32 {
        match self {
            Self::OwnClientNetworks | Self::OwnRoles => 3,
            Self::HiddenPasswords | Self::LiveAccess | Self::ZeroWorkers | Self::ShortDrain => 4,
            Self::NodeIsolation
            | Self::FailsClosed
            | Self::TerminatesNewest
            | Self::Proxy
            | Self::OptionalGroups
            | Self::BlueGreen => 5,
            Self::CoordinatorCountChanges
            | Self::ExclusiveRules
            | Self::HealthAlarms
            | Self::PrestoHiveDefaults
            | Self::ConditionalGlueCommits
            | Self::AnyPublicInterface => 6,
            Self::Guards | Self::ClosedDefaults | Self::Rewrites => 7,
        }
    }

    /// Returns whether a version has the feature. Version 0, which is stored for a custom template, has none.
    #[must_use]
    pub const fn is_in(self, version: u32) -> bool {
        version >= self.since()
    }
}
