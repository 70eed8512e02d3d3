"""Adds `AlluxioRoutes.java` to engines that have one S3 endpoint for each catalog.

With Alluxio as that endpoint, a table outside the root mount would appear empty.
"""

from __future__ import annotations

import re
import tempfile
import zipfile
from pathlib import Path

from starburst_node import paths
from starburst_node.engines.base import Engine
from starburst_node.preload import routes
from starburst_node.render import properties
from starburst_node.system import files, machine, process
from starburst_node.system.log import log

SOURCE = Path(process.__file__).with_name("AlluxioRoutes.java")
JAR = "starburst-alluxio-routes.jar"
PLUGINS = ("hive", "hive-hadoop2", "iceberg")
# The handler applies to all catalogs, and Alluxio would bypass these settings.
OWN_ACCESS = re.compile(
    r"(?m)^\s*(hive\.s3\.(?:iam-role|security-mapping|kms-key-id|sse\.enabled|encryption-materials-provider))"
)


def remove() -> None:
    """A custom image can have the handler of another cluster."""
    for jar in paths.TRINO.glob(f"plugin/**/{JAR}"):
        jar.unlink()


def install(engine: Engine, region: str, access_key: str) -> None:
    folders = [jar.parent for name in PLUGINS for jar in paths.TRINO.glob(f"plugin/{name}/**/*aws-java-sdk-s3-*.jar")]
    if obstacle := _obstacle(region, access_key) if folders else "no connector has version 1 of the AWS SDK":
        log.info("nothing is read through Alluxio: %s", obstacle)
        return
    with tempfile.TemporaryDirectory() as classes:
        javac = (machine.java_home(engine.java) / "bin/java", "com.sun.tools.javac.Main", "-proc:none")
        libraries = ":".join(map(str, [*folders[0].glob("*.jar"), *paths.TRINO.glob("lib/*jackson*.jar")]))
        process.run(*javac, "-cp", libraries, "-d", classes, SOURCE, timeout=300)
        for folder in folders:
            with zipfile.ZipFile(folder / JAR, "w") as jar:
                jar.write(Path(classes, f"{SOURCE.stem}.class"), f"{SOURCE.stem}.class")
                jar.writestr("com/amazonaws/global/handlers/request.handler2s", f"{SOURCE.stem}\n")


def _obstacle(region: str, access_key: str) -> str:
    for file in paths.TRINO_ETC.glob("catalog/*.properties"):
        if found := OWN_ACCESS.search(files.read(file)):
            return f"the catalog {file.stem} sets {found[1]}"
        key = properties.unescape(properties.read(files.read(file)).get("hive.s3.aws-access-key", ""))
        if key not in ("", "${ENV:S3_ACCESS}", "presto", access_key):
            return f"the catalog {file.stem} has its own access key"
    return "" if routes.is_generated(files.read(paths.S3_MAPPING), region) else "s3.json was replaced"
