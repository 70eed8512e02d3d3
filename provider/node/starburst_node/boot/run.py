"""Runs the boot and signals the result."""

import sys
import time
from concurrent.futures import wait

from starburst_node import paths, settings
from starburst_node.boot import metastore, services, superset, trino
from starburst_node.boot.preparation import Preparation
from starburst_node.constants import BOOT_FAILED_STATUS, CACHE_PORT, METRICS_PORT, READY_STATUS
from starburst_node.errors import NodeError, ServiceError
from starburst_node.node import BOOTED_FILE, BOOTING, CLUSTER_FILE, Node, tolerated
from starburst_node.render import agent, log_excerpt
from starburst_node.system import files, machine, network, process, waiting
from starburst_node.system.log import log

AGENT = "/opt/aws/amazon-cloudwatch-agent/bin/amazon-cloudwatch-agent-ctl"
# A failed boot waits this long for the agent, so that its log is sent.
AGENT_SECONDS = 60
# Without it, a group would launch one failing node after another.
PAUSE_BEFORE_REPLACEMENT = 120
# An outage of AWS may have failed the boot, and EC2 still finds such a node healthy. The watch may not be running.
RETRY_SECONDS = 24 * 3600
# Service ports in Linux's ephemeral port range.
HIGH_PORTS = range(METRICS_PORT, CACHE_PORT + 1)


def run(node: Node, text: str) -> int:
    try:
        _boot(node, text)
    except Exception as error:
        if node.is_boot_canceled:
            log.info("boot canceled: this node is terminating")
            return 0
        if not isinstance(error, NodeError):
            log.exception("unexpected error during the boot")
        of_node = files.tail(node.home / "node.log", log_excerpt.LOG_BYTES)
        node.report(f"{BOOT_FAILED_STATUS}: {node.step}: {error}")
        node.keep_end_of_log(services.log_of(error.service) if isinstance(error, ServiceError) else of_node)
        if not node.signal_boot("FAILURE"):
            time.sleep(PAUSE_BEFORE_REPLACEMENT)
            node.ask_for_replacement(RETRY_SECONDS)
        return 1
    if not node.is_boot_canceled:
        node.report(READY_STATUS)
        node.signal_boot("SUCCESS")
    return 0


def _boot(node: Node, text: str) -> None:
    with tolerated("the ports of the services are not reserved"):
        network.reserve_ports(*HIGH_PORTS)
    configured = waiting.in_background(node.aws.use_classic_transfers)
    node.report(BOOTING)
    with tolerated("`aws s3` keeps its default transfer client"):
        configured.result()
    for folder in (paths.RUN, paths.LOGS):
        folder.mkdir(parents=True, exist_ok=True)
    # An image that was made from another node has these.
    for name in (BOOTED_FILE, CLUSTER_FILE):
        (node.home / name).unlink(missing_ok=True)
    # Start the watch first: it completes the lifecycle hook even if the boot fails.
    _start_watch()
    node.begin("reading the configuration")
    own = settings.parse(text)
    if isinstance(own, settings.TrinoSettings):
        _boot_trino(node, own)
    elif isinstance(own, settings.MetastoreSettings):
        _start_agent_first(node, own)
        metastore.boot(node, own)
    elif isinstance(own, settings.SupersetSettings):
        _start_agent_first(node, own)
        superset.boot(node, own)
    files.write(node.home / BOOTED_FILE, node.aws.instance)


def _boot_trino(node: Node, own: settings.TrinoSettings) -> None:
    """Installs the log agent after Java, while the engine starts."""
    preparation = Preparation(node.aws, own)

    def start_agent() -> None:
        wait([preparation.system_packages])
        _start_agent(node, own)

    log_agent = waiting.in_background(start_agent)
    try:
        trino.boot(node, own, preparation, log_agent)
    except Exception:
        # Other threads can begin further steps meanwhile.
        failed_step = node.step
        preparation.cache.release_claims()
        wait([log_agent], AGENT_SECONDS)
        node.step = failed_step
        raise
    node.begin("starting the log agent")
    log_agent.result()


def _start_watch() -> None:
    script = f'#!/bin/sh\ncd {paths.HOME} && exec {sys.executable} -m starburst_node "$@"\n'
    files.write(paths.COMMAND, script, executable=True)
    machine.start(services.WATCH, "root", [str(paths.COMMAND), "watch"])
    machine.enable(services.WATCH)


def _start_agent_first(node: Node, own: settings.Settings) -> None:
    node.begin("starting the log agent")
    _start_agent(node, own)


def _start_agent(node: Node, own: settings.Settings) -> None:
    machine.install("amazon-cloudwatch-agent")
    files.link(paths.LOGS / "node.log", node.home / "node.log")
    group = waiting.retry(node.aws.own_group, 60).name if own.metrics else ""
    for name, text in agent.files(own, node.aws.instance, group).items():
        files.write(node.home / name, text)
    process.run(AGENT, "-a", "fetch-config", "-m", "ec2", "-s", "-c", f"file:{node.home}/agent.json")
