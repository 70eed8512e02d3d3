"""Where things are on a node. Bootstrap scripts and custom images rely on these paths."""

from pathlib import Path

HOME = Path("/opt/starburst")
TRINO = HOME / "presto"
TRINO_ETC = TRINO / "etc"
# The folder in `etc` with the files of login, rules and query log. No configuration folder can write to it.
OWN_ETC = "starburst-node"
ALLUXIO = HOME / "alluxio"
METASTORE = HOME / "metastore"
SUPERSET = HOME / "superset"
# The volume of the node's slot, which outlives the node.
DATA = Path("/var/lib/starburst")
LOGS = Path("/var/log/starburst")
# Empty after a restart of the machine.
RUN = Path("/run/starburst")
RAMDISK = Path("/mnt/ramdisk")
# The cache inside Trino. On a worker it is a link to the memory or disk that holds it.
CACHE = HOME / "cache"
# Certificate authorities of the user's, as PEM.
TRUSTED = HOME / "trusted.pem"
COMMAND = Path("/usr/local/bin/starburst-node")
