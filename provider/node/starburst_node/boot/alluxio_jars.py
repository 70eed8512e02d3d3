"""Shortens the start of Alluxio's servers, most of which is a search for their REST resources.

Jersey searches each jar that lists a package's folder, and decompresses the whole jar for each package.
"""

from __future__ import annotations

import zipfile
from pathlib import Path

from starburst_node import paths
from starburst_node.system.log import log

# Source: Alluxio's `MasterWebServer`, `WorkerWebServer` and `ProxyWebServer`.
SEARCHED = ("alluxio/master/", "alluxio/worker/", "alluxio/proxy/")
# A resource or provider names an annotation of this package.
ANNOTATION = b"javax/ws/rs/"
MANIFEST = "META-INF/MANIFEST.MF"
FOLDER = "rest-resources"


def separate_rest_resources(alluxio: Path) -> None:
    """Lets Jersey search a small folder in place of each jar. The jars keep all their classes.

    They refer to the folder by its place on a node, so that a script may move them.
    """
    for jar in filter(zipfile.is_zipfile, sorted(alluxio.glob("assembly/*.jar"))):
        try:
            _separate(jar, alluxio / FOLDER)
        except zipfile.BadZipFile as error:
            log.info("%s was not changed: %s", jar.name, error)


def _separate(jar: Path, folder: Path) -> None:
    with zipfile.ZipFile(jar, "a") as archive:
        manifest = archive.read(MANIFEST) if MANIFEST in archive.NameToInfo else b"Manifest-Version: 1.0\r\n"
        searched = [entry for entry in archive.infolist() if entry.filename.startswith(SEARCHED)]
        resources = [one for one in searched if one.filename.endswith(".class") and ANNOTATION in archive.read(one)]
        if not resources or b"Class-Path:" in manifest:
            return
        archive.extractall(folder, resources)
        # Only the index at the end of the jar is written again.
        removed = {archive.NameToInfo.pop(MANIFEST, None), *(entry for entry in searched if entry.is_dir())}
        archive.filelist[:] = [entry for entry in archive.filelist if entry not in removed]
        version, _, rest = manifest.partition(b"\n")
        archive.writestr(MANIFEST, b"%s\nClass-Path: %s/\r\n%s" % (version, bytes(paths.ALLUXIO / FOLDER), rest))
