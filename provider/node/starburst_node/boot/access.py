"""HTTPS, login, rules and the query log of a coordinator that boots."""

from __future__ import annotations

from collections.abc import Mapping

from starburst_node import relay
from starburst_node.access_files import OIDC, AccessFiles
from starburst_node.errors import NodeError
from starburst_node.node import Node, tolerated
from starburst_node.render import access, login, properties, query_log
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import waiting

# A role that got a permission just now may still be refused.
PERMISSION_SECONDS = 60


def etc_files(
    settings: CoordinatorSettings, etc: Mapping[str, str], taken: AccessFiles | None, shared_secret: str
) -> dict[str, str]:
    """Returns all of `etc`, once the user's folder is in it. No line of the folder switches the login off."""
    files = dict(etc)
    url = relay.prepare() if settings.has_relay else ""
    if taken and settings.oidc_issuer:
        with tolerated(f"{OIDC}.issuer"):
            taken.discover()
    if taken and settings.login:
        config = login.config(settings, shared_secret, taken.metadata, url)
        files["config.properties"] = properties.replaced(files["config.properties"], config)
        files[login.AUTHENTICATOR] = login.authenticator()
    files |= access.of_coordinator(settings, files)
    return files | (query_log.files(files, url) if settings.query_log else {})


def take_list(node: Node, taken: AccessFiles) -> None:
    """Only a missing certificate fails the boot. The watch reports all other problems."""

    def take() -> None:
        listed = taken.read_list()
        problems = taken.take(listed)
        if not taken.good.certificate:
            raise NodeError(next(problem for problem in problems if problem.startswith(listed.certificate_input)))
        for problem in problems:
            node.report(problem)

    waiting.retry(take, PERMISSION_SECONDS)
