"""Alluxio's site properties and command lines."""

from __future__ import annotations

from collections.abc import Iterable, Mapping
from pathlib import Path

from starburst_node import partitions, paths
from starburst_node.constants import ALLUXIO_JOURNAL_PORT, ALLUXIO_RPC_PORT
from starburst_node.facts import Place, S3Secrets
from starburst_node.render import properties
from starburst_node.render.java import OPENS
from starburst_node.settings import TrinoSettings, WorkerSettings

JOURNAL = paths.DATA / "journal"
SITE = paths.ALLUXIO / "conf/alluxio-site.properties"
MEMBERS = "alluxio.master.embedded.journal.addresses"
# Alluxio caches whole blocks. With the default 64 MB, a query of two columns fetches the entire table.
BLOCK = "4MB"
READS = {
    "alluxio.user.block.size.bytes.default": BLOCK,
    # Read each block in one step. If a client disconnects while a block is being cached, Alluxio 2.9.4 leaks the S3
    # connection. Once the pool is empty, all reads hang (github.com/Alluxio/alluxio/issues/18723).
    "alluxio.user.streaming.reader.chunk.size.bytes": BLOCK,
    "alluxio.worker.network.reader.max.chunk.size.bytes": BLOCK,
    # The size of that pool. Files first seen with larger blocks still leak connections.
    "alluxio.underfs.s3.threads.max": 256,
    # Read short ranges exactly, not to the end of the block.
    "alluxio.proxy.s3.use.position.read.range.size": BLOCK,
    # One worker caches each block. The others read it remotely without copying it.
    "alluxio.user.ufs.block.read.location.policy": "alluxio.client.block.policy.DeterministicHashPolicy",
    "alluxio.user.file.passive.cache.enabled": "false",
}
# Trino lists files in S3. Old content from Alluxio would not fit their lengths, and would stay in Trino's cache for
# good. So the S3 proxy compares the ETag on each request. These options override the user's properties.
ALWAYS_SYNC = ("-Dalluxio.user.file.metadata.sync.interval=0", "-Dalluxio.user.metadata.cache.enabled=false")
# Without a leader, the proxy would retry for two minutes. Trino reads from S3 as soon as it gives up.
FAIL_FAST = ("-Dalluxio.user.rpc.retry.max.duration=10s",)


def class_path(jars: Iterable[Path]) -> str:
    """Puts the server jar first. The client jar's older `javax.ws.rs` breaks the web servers."""
    ordered = sorted(jars, key=lambda jar: (not jar.name.startswith("alluxio-server-"), jar.name))
    return ":".join(map(str, [paths.ALLUXIO / "conf", *ordered]))


def command(java_home: Path, jars: Iterable[Path], heap: int, *arguments: str) -> list[str]:
    """Returns the command to run an Alluxio class. Some packages lack the scripts."""
    return [
        f"{java_home}/bin/java",
        f"-Xmx{heap}m",
        "-XX:+ExitOnOutOfMemoryError",
        f"-Dalluxio.home={paths.ALLUXIO}",
        f"-Dalluxio.conf.dir={paths.ALLUXIO}/conf",
        # The install folder is owned by root.
        f"-Dalluxio.logs.dir={paths.HOME}/logs",
        f"-Dalluxio.work.dir={paths.HOME}/work",
        "-Dalluxio.logger.type=Console",
        *OPENS,
        "-cp",
        class_path(jars),
        *arguments,
    ]


def members(place: Place) -> str:
    return ",".join(f"{host}:{ALLUXIO_JOURNAL_PORT}" for host in place.coordinators)


def mount_point(settings: TrinoSettings) -> str:
    """Returns the path in Alluxio at which the S3 proxy looks for the root mount."""
    return settings.root.removeprefix("s3:/")


def site(settings: TrinoSettings, place: Place, secrets: S3Secrets) -> str:
    """Returns the properties of masters and workers, before those of the user."""
    config: dict[str, object] = {
        "alluxio.master.hostname": place.address if settings.role == "coordinator" else place.coordinators[0],
        "alluxio.master.mount.table.root.ufs": settings.root_mount,
        "alluxio.underfs.s3.inherit.acl": "false",
        # Upload each file in one request. Alluxio 2.9.4 can shut down its multipart threads, which stops all writes
        # (github.com/Alluxio/alluxio/issues/18643).
        "alluxio.underfs.s3.streaming.upload.enabled": "true",
        "alluxio.underfs.s3.streaming.upload.partition.size": "5GB",
        "alluxio.user.file.writetype.default": "CACHE_THROUGH",
        "alluxio.security.authorization.permission.enabled": "false",
        # A draining worker waits this long for clients to notice. The default is two minutes.
        "alluxio.user.worker.list.refresh.interval": "20s",
        # Every table has blocks on a lost worker, so reads wait for this timeout. The default is five minutes.
        "alluxio.master.worker.timeout": "30s",
        # A demoted master forgets where the blocks are, but not its workers. If it led again, they would not report
        # their blocks, and every load job would fail.
        "alluxio.master.journal.exit.on.demotion": "true",
        # Before it leads, a master would stop its server for standbys, which can wait minutes for a connection.
        "alluxio.standby.master.grpc.enabled": "false",
        # Without pings, a write to a lost worker waits for 30 minutes. Workers refuse more frequent ones.
        "alluxio.user.network.streaming.keepalive.time": "30s",
        # The check sends cluster details to Alluxio's vendor.
        "alluxio.master.update.check.enabled": "false",
        # Nothing uses Alluxio's own catalog of tables.
        "alluxio.table.enabled": "false",
        # The web ports have no authentication, and would expose every file.
        "alluxio.web.file.info.enabled": "false",
        "alluxio.master.journal.folder": JOURNAL,
        MEMBERS: members(place),
        "alluxio.master.rpc.addresses": ",".join(f"{host}:{ALLUXIO_RPC_PORT}" for host in place.coordinators),
        "alluxio.master.daily.backup.enabled": "false" if settings.kms_key else "true",
        # A path in the bucket. Nodes may write only below the root mount.
        "alluxio.master.backup.directory": Path("/", settings.folder, "alluxio_backups"),
        # Uploads are buffered here in full, and /tmp is in memory.
        "alluxio.tmp.dirs": paths.HOME / "tmp",
        # Tables at `alluxio://` see other programs' changes at once.
        "alluxio.user.file.metadata.sync.interval": 0,
        # Listing a folder must not write folder markers into it.
        "alluxio.underfs.object.store.breadcrumbs.enabled": "false",
        "alluxio.proxy.web.hostname": "127.0.0.1",
        "alluxio.proxy.web.bind.host": "127.0.0.1",
        **READS,
        **_under_store(settings.s3_endpoint, place.root_region or place.region),
    }
    if settings.sse and not settings.kms_key:
        config["alluxio.underfs.s3.server.side.encryption.enabled"] = "true"
    if secrets.access_key:
        config |= {"s3a.accessKeyId": secrets.access_key, "s3a.secretKey": secrets.secret_key}
    return properties.write(config)


def _under_store(endpoint: str, region: str) -> dict[str, str]:
    # By default Alluxio reads S3 over plain HTTP.
    config = {} if endpoint.startswith("http://") else {"alluxio.underfs.s3.secure.http.enabled": "true"}
    if not endpoint and partitions.DEFAULT_SUFFIX not in (regional := partitions.s3_endpoint(region)):
        # Its AWS SDK does not know the newer partitions.
        return config | {"alluxio.underfs.s3.endpoint": regional, "alluxio.underfs.s3.endpoint.region": region}
    if not endpoint:
        # By default it calls another region first, which a private subnet cannot reach.
        return config | {"alluxio.underfs.s3.region": region}
    if not partitions.is_of_aws(endpoint):
        config["alluxio.underfs.s3.disable.dns.buckets"] = "true"
    return config | {"alluxio.underfs.s3.endpoint": endpoint}


def storage(settings: WorkerSettings, address: str, sizes: Mapping[Path, int]) -> str:
    """Returns a worker's cache properties. `sizes` are the MiB of the whole cache, by folder."""
    quotas = {folder: settings.share_of_alluxio(size) for folder, size in sizes.items()}
    return properties.write(
        {
            "alluxio.worker.tieredstore.level0.alias": "MEM" if settings.storage == "memory" else "SSD",
            "alluxio.worker.tieredstore.level0.dirs.path": ",".join(map(str, quotas)),
            "alluxio.worker.tieredstore.level0.dirs.quota": ",".join(f"{quota}MB" for quota in quotas.values()),
            "alluxio.worker.hostname": address,
            # Otherwise the S3 proxy compares host names, and misses that this worker is local.
            "alluxio.locality.node": address,
        }
    )


def from_pairs(pairs: str) -> str:
    """Returns the lines of NAME=VALUE,NAME=VALUE."""
    return properties.lines(pair for pair in pairs.split(",") if pair)
