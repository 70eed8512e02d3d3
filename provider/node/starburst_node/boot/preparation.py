"""Downloads Trino and Alluxio while the system packages install."""

from __future__ import annotations

import threading
from collections.abc import Callable
from concurrent.futures import Future
from pathlib import Path

from starburst_node import engines, paths, releases
from starburst_node.boot import alluxio_jars, first_nodes, topology
from starburst_node.engines.base import Engine
from starburst_node.facts import Download
from starburst_node.package_cache import PackageCache
from starburst_node.settings import TrinoSettings
from starburst_node.system import downloads, files, machine, network, secrets, versions
from starburst_node.system.alluxio import JAVA
from starburst_node.system.aws import Aws
from starburst_node.system.log import log
from starburst_node.system.waiting import in_background, retry

# Alluxio's package takes a processor for many seconds, which a node with so few needs to start and warm up the engine.
FEW_PROCESSORS = 4


def needs_files_of_alluxio(settings: TrinoSettings, engine: Engine) -> bool:
    """Returns whether the engine cannot start before Alluxio is configured. A script may change any file."""
    return settings.has_alluxio and (
        not settings.is_tiered or bool(settings.script) or engine.supports("alluxio-client")
    )


class Preparation:
    def __init__(self, aws: Aws, settings: TrinoSettings) -> None:
        self._settings = settings
        self.keys = in_background(lambda: retry(lambda: secrets.of_s3(aws, settings), 30))
        self.cache = PackageCache(aws, settings, self.keys.result)
        self.may_unpack_alluxio = threading.Event()
        if machine.processors() > FEW_PROCESSORS:
            self.may_unpack_alluxio.set()
        self.is_first = in_background(lambda: first_nodes.boot_together(aws))
        self._engine_package = in_background(self._unpack_engine)
        self._alluxio_package = in_background(self._unpack_alluxio)
        self.topology = in_background(lambda: retry(lambda: topology.read(aws), 60))
        self.system_packages = in_background(self._install_system_packages)

    def install(self) -> Engine:
        """Waits for the system's packages and for the engine's."""
        self.system_packages.result()
        self._engine_package.result()
        engine = engines.detect(file.name for file in paths.TRINO.glob("lib/*"))
        log.info("the package contains %s", engine.title)
        engine.check(self._settings)
        if engine.java not in self._javas():
            machine.install(machine.java_package(engine.java))
        return engine

    def install_alluxio(self, log_agent: Future[None]) -> None:
        """Installs Alluxio's Java, and waits for its package, if this node runs it."""
        if self._settings.has_alluxio:
            machine.install(machine.java_package(JAVA))
        log_agent.add_done_callback(lambda _: versions.log_in_background())
        self._alluxio_package.result()

    def _javas(self) -> list[int]:
        """Without a version, only the package tells which Java it needs."""
        return [releases.trino(self._settings.version).java] if self._settings.version else []

    def _install_system_packages(self) -> None:
        of_role = ["haproxy", "python3-cryptography", "python3-jwt"] if self._settings.role == "coordinator" else []
        # Bootstrap scripts may use unzip.
        machine.install(*map(machine.java_package, self._javas()), "unzip", "iptables-nft", "openssl", *of_role)
        machine.add_user("presto", paths.HOME)
        network.allow_low_ports()

    def _unpack_engine(self) -> None:
        is_chosen = releases.is_trino_package_chosen(self._settings)
        self._unpack(releases.trino_package(self._settings), paths.TRINO, is_chosen=is_chosen)

    def _unpack_alluxio(self) -> None:
        if not self._settings.has_alluxio:
            return
        if self._can_download_alluxio_later():
            self.may_unpack_alluxio.wait()
        package = releases.alluxio_package(self._settings)
        if self._unpack(
            package, paths.ALLUXIO, is_chosen=bool(self._settings.alluxio), wait=self.may_unpack_alluxio.wait
        ):
            alluxio_jars.separate_rest_resources(paths.ALLUXIO)

    def _can_download_alluxio_later(self) -> bool:
        """A later worker finds the archive in the bucket or the mirror. Other nodes may face a slow site."""
        settings = self._settings
        if settings.role != "worker" or not settings.version or paths.ALLUXIO.is_dir():
            return False
        return (
            not needs_files_of_alluxio(settings, releases.trino(settings.version)) and self.is_first.result() is False
        )

    def _unpack(
        self, package: Download, target: Path, *, is_chosen: bool, wait: Callable[[], object] = lambda: None
    ) -> bool:
        """Keeps the image's package, unless an input selects a different one. Returns whether it has downloaded one."""
        mark = target / ".package"
        if target.is_dir() and (not is_chosen or files.read(mark).strip() == package.uri):
            return False
        archive = downloads.archive_of(target)
        self.cache.fetch(package, archive)
        wait()
        downloads.extract(package, archive, target)
        files.write(mark, f"{package.uri}\n", reader="root")
        log.info("unpacked %s", package.name)
        return True
