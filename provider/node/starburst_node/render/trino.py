"""Trino's own files, before the user's configuration folder."""

from __future__ import annotations

from collections.abc import Mapping
from pathlib import Path

from starburst_node import partitions, paths
from starburst_node.constants import LARGEST_HEAP_PERCENT
from starburst_node.engines.base import Engine
from starburst_node.facts import Place, tls_host
from starburst_node.render import encryption, limits, login, properties, spooling
from starburst_node.render.catalogs import key_variables
from starburst_node.settings import CoordinatorSettings, TrinoSettings

EXCHANGE_MANAGER = "exchange-manager.properties"
QUERY_MEMORY = "query.max-memory-per-node"
HEADROOM = "memory.heap-headroom-per-node"
# For Trino itself, and for what queries allocate before it blocks them. 30 % of a small heap is too little.
HEADROOM_MIB = 1024
# How long a query waits for the first worker.
WORKER_WAIT_MINUTES = 15
# Lines of `log.properties`. At the default level, these loggers print all properties.
QUIET_START = properties.write(
    dict.fromkeys(("Bootstrap", "io.trino.bootstrap", "com.facebook.airlift.bootstrap"), "WARN")
)


def node_properties(settings: TrinoSettings, place: Place) -> str:
    # This name in the TLS handshake distinguishes nodes from clients.
    address = tls_host(place.address) if settings.internal_tls else place.address
    return properties.write(
        {
            "node.environment": "cluster",
            "node.id": place.instance,
            "node.internal-address": address,
            "node.data-dir": paths.TRINO_DATA,
        }
    )


def jvm_config(engine: Engine, heap: int) -> str:
    """Returns Trino's recommended options and huge pages. It leaves out the heap dump, which would fill the disk."""
    options = [
        "-server",
        f"-Xmx{heap}M",
        # The heap starts at its full size. With -Xms, Java would refuse a user's smaller -Xmx.
        f"-XX:InitialRAMPercentage={LARGEST_HEAP_PERCENT}",
        "-XX:+UseG1GC",
        "-XX:G1HeapRegionSize=32M",
        "-XX:+UseTransparentHugePages",
        "-XX:+ExplicitGCInvokesConcurrent",
        "-XX:+ExitOnOutOfMemoryError",
        "-XX:-OmitStackTraceInFastThrow",
        "-XX:ReservedCodeCacheSize=512M",
        "-XX:PerMethodRecompilationCutoff=10000",
        "-XX:PerBytecodeRecompilationCutoff=10000",
        "-Djdk.attach.allowAttachSelf=true",
        "-Djdk.nio.maxCachedBufferSize=2000000",
    ]
    return properties.lines(options + engine.jvm_options())


def config_properties(settings: TrinoSettings, engine: Engine, place: Place, shared_secret: str) -> str:
    is_coordinator = settings.role == "coordinator"
    # A coordinator is its own discovery server. Workers announce themselves to the active one.
    discovery = place.address if is_coordinator else place.client_address
    config: dict[str, object] = {
        "coordinator": "true" if is_coordinator else "false",
        "http-server.http.port": settings.port,
        "discovery.uri": f"http://{discovery}:{settings.port}",
        "internal-communication.shared-secret": shared_secret,
        **engine.node_properties(),
    }
    if settings.catalog_management == "dynamic":
        config["catalog.management"] = "dynamic"
    config |= (
        _of_coordinator(settings, engine) if isinstance(settings, CoordinatorSettings) else engine.worker_properties()
    )
    if settings.spill:
        # Workers that spill fail every join that a coordinator has planned without it.
        config["spill-enabled"] = "true"
    if settings.spooling:
        config |= spooling.config(settings, shared_secret)
    if settings.internal_tls:
        config |= internal_tls(discovery, settings.https_port)
    if settings.has_trino_cache:
        config |= engine.server_cache_properties(settings.role)
    if settings.exchange:
        config["retry-policy"] = "TASK"
    return properties.write(config)


def _of_coordinator(settings: CoordinatorSettings, engine: Engine) -> dict[str, object]:
    config: dict[str, object] = {
        "node-scheduler.include-coordinator": "false",
        **limits.config(settings),
        # The default is five minutes, which the boot of a first worker can take.
        "query-manager.required-workers-max-wait": f"{WORKER_WAIT_MINUTES}m",
    }
    config |= engine.coordinator_properties() | engine.workarounds("server")
    if settings.has_https:
        # HTTP stays for the nodes. The security group keeps clients away from it.
        config["http-server.https.enabled"] = "true"
        config["http-server.https.port"] = settings.https_port
        config["http-server.https.keystore.path"] = paths.KEYSTORE
    if settings.has_https and engine.supports("sni-host-check"):
        # The node calls 127.0.0.1, and the proxy may have a newer certificate for another name.
        config["http-server.https.sni-host-check"] = "false"
    if settings.has_https and engine.supports("certificate-reload"):
        config["http-server.https.ssl-context.refresh-time"] = f"{login.REFRESH_SECONDS}s"
    return config


def internal_tls(discovery: str, port: int) -> dict[str, object]:
    """Each node derives its certificate from the shared secret."""
    return {
        "http-server.https.enabled": "true",
        "http-server.https.port": port,
        "internal-communication.https.required": "true",
        "discovery.uri": f"https://{discovery}:{port}",
    }


def worker_memory(heap: int) -> str:
    """Lets one query use half of the heap, which has so many MiB, but never less than Trino's default."""
    percent = max(30, min(70, 100 * HEADROOM_MIB // heap))
    return properties.write({QUERY_MEMORY: f"{min(50, 100 - percent)}%", HEADROOM: f"{percent}%"})


def spill(folders: Mapping[Path, int]) -> str:
    """Limits spilling to the MiB that the cache leaves in each folder."""
    size = f"{sum(folders.values())}MB"
    sizes = dict.fromkeys(("max-spill-per-node", "query-max-spill-per-node"), size)
    return properties.write({"spiller-spill-path": ",".join(map(str, folders)), **sizes})


def task_memory(mib: int) -> str:
    """Sizes fault-tolerant tasks. Trino's defaults, 5 GB and 1 GB, leave room for only one on a small worker."""
    return properties.write(
        {
            "fault-tolerant-execution-task-memory": f"{mib}MB",
            "fault-tolerant-execution-task-runtime-memory-estimation-overhead": f"{mib // 5}MB",
        }
    )


def exchange_manager(settings: TrinoSettings, region: str, *, has_keys: bool) -> str:
    """Configures spooling of task results, so Trino can retry a lost worker's tasks."""
    config = {
        "exchange-manager.name": "filesystem",
        "exchange.base-directories": settings.exchange.removesuffix("/"),
        "exchange.s3.region": region,
        "exchange.s3.path-style-access": "true",
        **encryption.of_engine(settings, "exchange.s3"),
    }
    if settings.s3_endpoint:
        config["exchange.s3.endpoint"] = settings.s3_endpoint
    if has_keys:
        config |= key_variables("exchange.s3")
    return properties.write(config)


def with_https_endpoint(exchange: str) -> str:
    """Without an endpoint, the exchange manager uses plain HTTP, which many bucket policies and firewalls refuse."""
    config = properties.read(exchange)
    if "exchange.s3.endpoint" in config:
        return exchange
    endpoint = partitions.s3_endpoint(config["exchange.s3.region"].strip())
    return properties.write({"exchange.s3.endpoint": endpoint}) + exchange
