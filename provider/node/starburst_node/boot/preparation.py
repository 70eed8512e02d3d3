"""Downloads Trino and Alluxio while the system packages install."""

from __future__ import annotations

from concurrent.futures import Future
from functools import partial
from pathlib import Path

from starburst_node import engines, paths, releases
from starburst_node.boot import alluxio_jars, topology
from starburst_node.engines.base import Engine
from starburst_node.facts import Download
from starburst_node.settings import TrinoSettings
from starburst_node.system import files, machine, network
from starburst_node.system.alluxio import JAVA
from starburst_node.system.aws import Aws
from starburst_node.system.downloads import Downloads
from starburst_node.system.log import log
from starburst_node.system.waiting import in_background, retry


class Preparation:
    def __init__(self, aws: Aws, settings: TrinoSettings) -> None:
        unpack = partial(_unpack, Downloads(aws, settings.mirror))
        trino, alluxio = releases.trino_package(settings), releases.alluxio_package(settings)
        self._settings = settings
        is_chosen = releases.is_trino_package_chosen(settings)
        self._packages: list[Future[object]] = [in_background(lambda: unpack(trino, paths.TRINO, is_chosen=is_chosen))]

        def unpack_alluxio() -> None:
            if unpack(alluxio, paths.ALLUXIO, is_chosen=bool(settings.alluxio)):
                alluxio_jars.separate_rest_resources(paths.ALLUXIO)

        if settings.has_alluxio:
            self._packages.append(in_background(unpack_alluxio))
        self.topology = in_background(lambda: retry(lambda: topology.read(aws), 60))

    def install(self) -> Engine:
        """Installs the system's packages, and waits for Trino's and Alluxio's."""
        javas = {JAVA} if self._settings.has_alluxio else set()
        if self._settings.version:
            javas.add(releases.trino(self._settings.version).java)
        of_role = ["haproxy", "python3-cryptography", "python3-jwt"] if self._settings.role == "coordinator" else []
        # Bootstrap scripts may use unzip.
        machine.install(*map(machine.java_package, sorted(javas)), "unzip", "iptables-nft", "openssl", *of_role)
        machine.add_user("presto", paths.HOME)
        network.allow_low_ports()
        for package in self._packages:
            package.result()
        engine = engines.detect(file.name for file in paths.TRINO.glob("lib/*"))
        log.info("the package contains %s", engine.title)
        engine.check(self._settings)
        if engine.java not in javas:
            machine.install(machine.java_package(engine.java))
        return engine


def _unpack(downloads: Downloads, package: Download, target: Path, *, is_chosen: bool) -> bool:
    """Keeps the image's package, unless an input selects a different one. Returns whether it has downloaded one."""
    mark = target / ".package"
    if target.is_dir() and (not is_chosen or files.read(mark).strip() == package.uri):
        return False
    downloads.unpack(package, target)
    files.write(mark, f"{package.uri}\n", reader="root")
    return True
