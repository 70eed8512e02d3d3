"""Values that the plugin and the nodes must agree on.

The plugin reads this file when it is compiled, so each value is a plain integer or string on one line.
"""

STATUS_TAG = "starburst:status"
CATALOGS_TAG = "starburst:catalogs"
ACCESS_TAG = "starburst:access"
PRELOAD_TAG = "starburst:preload"
EXPIRY_TAG = "starburst:expires"
LONGEST_TAG = 256
LOG_TAG_PREFIX = "starburst:log"
LOG_TAG_COUNT = 10
DRAIN_HOOK = "drain"
# A coordinator polls worker state every five seconds, and a query caches its worker list for five more.
DRAIN_NOTICE_SECONDS = 20

# After a blue/green update, the names of the groups end with this and a number.
GENERATION_SUFFIX = "-generation-"
# The status of a new coordinator once no query needs the old generation.
REMOVING_STATUS = "removing the old nodes"
# The status of a node that serves.
READY_STATUS = "ready"
# The status of a node that runs queries, but has the problem that follows.
DEGRADED_STATUS = "ready, but "
BOOT_FAILED_STATUS = "boot failed"
# In the status of a worker that has waited for the first coordinators. The instance follows.
FAILED_COORDINATOR = "the boot failed on the coordinator "
# The statements that `presto.checks` allows, and the time for all checks together.
CHECK_KEYWORDS = "SELECT, WITH, VALUES, SHOW, DESCRIBE"
CHECK_SECONDS = 300

# The Trino users for catalog changes, for the maintenance of tables, and for Superset.
NODE_USER = "starburst-node"
MAINTENANCE_USER = "starburst-maintenance"
SUPERSET_USER = "superset"
# Trino's name for requests that are signed with the shared secret.
INTERNAL_USER = "<internal>"
# Without a login, the user for catalog changes is this and 32 random hexadecimal digits.
RANDOM_USER_PREFIX = "catalogs-"

METASTORE_PORT = 9083
ALLUXIO_JOURNAL_PORT = 19200
ALLUXIO_RPC_PORT = 19998
# Coordinators serve their catalogs and the preloaded folders here. Workers poll it, because AWS charges per call.
LIST_PORT = 39998
# Alluxio's S3 proxy.
CACHE_PORT = 39999
# Prometheus scrapes this port.
METRICS_PORT = 39992
# HAProxy has four ports from this one on. The node's other services follow, up to CACHE_PORT.
PROXY_FIRST_PORT = 39993

# The active coordinator logs the state of the maintained tables at least this often.
MAINTENANCE_REPORT_SECONDS = 1800
DEFAULT_MAX_QUEUED = 100
POLLED_SECRETS = 60
MAX_LIST_BYTES = 8388608
# The longest time that CloudFormation waits for a node's signal.
LONGEST_BOOT_SECONDS = 3600
MIN_HEAP_MIB = 1024
# Trino's deployment page recommends 70 to 85.
LARGEST_HEAP_PERCENT = 85
# The longest warm-up of a joining worker, from when its engine answers.
WARM_UP_SECONDS = 120
DEFAULT_CACHE_PERCENT = 33
DEFAULT_DISK_PERCENT = 90
# The same with `presto.spill`. Trino stops spilling to a disk that is 90 % full.
SPILLING_DISK_PERCENT = 50
# Alluxio's default share of a tiered cache, without and with preloaded folders.
IDLE_ALLUXIO_PERCENT = 1
PRELOAD_ALLUXIO_PERCENT = 50
# Preloaded folders may fill this much of a cache. Data is never spread evenly over the workers.
PRELOAD_FILL_PERCENT = 80
MAX_PRELOAD_FILES = 100000

# Hexadecimal digits of the digest that identifies a list or a secret, and of the one in an uploaded file's key.
SHORT_DIGEST_LENGTH = 8
UPLOAD_DIGEST_LENGTH = 32

TRINO_DOWNLOADS = "https://github.com/trinodb/trino/releases/download"
PRESTODB_DOWNLOADS = "https://repo1.maven.org/maven2/com/facebook/presto/presto-server"
SUPERSET_ARCHIVE = "superset-6.1.0-wheels.tar"
# Prefixes of the properties with which a catalog of PrestoDB has its own access to S3.
OWN_S3_ACCESS = "hive.s3.iam-role hive.s3.aws-access-key hive.s3.security-mapping hive.aws.security-mapping"
