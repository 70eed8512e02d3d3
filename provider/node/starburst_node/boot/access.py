"""Sets up a coordinator's HTTPS, login, rules and query log."""

from __future__ import annotations

from collections.abc import Mapping

from starburst_node.access_files import CHAIN_PAGE, OIDC, AccessFiles
from starburst_node.constants import LIST_PORT
from starburst_node.errors import NodeError
from starburst_node.facts import Place
from starburst_node.node import Node, tolerated
from starburst_node.relay import service as relay
from starburst_node.render import access, limits, login, query_log, server_properties
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import secrets, waiting, web

# New IAM permissions take time to propagate.
PERMISSION_SECONDS = 60


def etc_files(
    settings: CoordinatorSettings, etc: Mapping[str, str], taken: AccessFiles | None, shared_secret: str
) -> dict[str, str]:
    """Returns all of `etc`. Runs after the user's folder is merged, so that cannot disable the login."""
    files = server_properties.moved_to_config(etc, _extended_properties(settings)) | limits.files(settings)
    relay_key = relay.prepare() if settings.has_relay else ""
    if taken and settings.login:
        files["config.properties"] = login.with_passwords(files["config.properties"], shared_secret)
        files[login.AUTHENTICATOR] = login.authenticator()
    if taken and settings.oidc_issuer:
        with tolerated(f"{OIDC}.issuer"):
            taken.discover()
        files[login.OF_FOLDER], files["config.properties"] = login.take_oauth(files["config.properties"])
        if taken.metadata:
            oauth = login.oauth(settings, shared_secret, taken.metadata, files[login.OF_FOLDER], relay_key)
            files["config.properties"] = login.with_oidc(files["config.properties"], oauth)
    files |= access.of_coordinator(settings, files)
    return files | (query_log.files(files, relay_key) if settings.query_log else {})


def _extended_properties(settings: CoordinatorSettings) -> tuple[str, ...]:
    """Returns the prefixes of the folder's properties that the node reads or extends in config.properties."""
    # Trino rejects OAuth properties in that file unless OAuth is enabled.
    oauth = [f"{login.OAUTH}."] if settings.oidc_issuer else []
    return (access.CONFIG_FILES, query_log.LISTENERS, "http-server.authentication.type", *oauth)


def ldap_group_provider(node: Node, settings: CoordinatorSettings) -> str:
    try:
        password = waiting.retry(lambda: secrets.read(node.aws, settings.ldap_secret, "password"), PERMISSION_SECONDS)
    except NodeError as error:
        raise NodeError(f"presto.accessControl.ldap.passwordSecretArn: {secrets.reason(error)}") from None
    return login.ldap_group_provider(settings, password)


def take_at_boot(node: Node, settings: CoordinatorSettings, place: Place, taken: AccessFiles) -> None:
    """A new slot has no last good values, so a problem would lock out users whom another coordinator still serves."""
    is_new_slot = not taken.good.certificate
    if place.awaits_handover or (is_new_slot and place.coordinators != (place.address,)):
        taken.serving_chain = web.answer(f"http://{place.client_address}:{LIST_PORT}/{CHAIN_PAGE}", 3)
    has_problems = not take_list(node, taken) or bool(settings.oidc_issuer and not taken.metadata)
    if place.awaits_handover or (
        is_new_slot and has_problems and (taken.serving_chain or web.listens(place.client_address, settings.https_port))
    ):
        try:
            require_all_settings(settings, taken)
        except NodeError:
            if is_new_slot:
                taken.forget()
            raise


def require_all_settings(settings: CoordinatorSettings, taken: AccessFiles) -> None:
    def take() -> None:
        if problems := taken.take(taken.read_list()):
            raise NodeError(problems[0])

    if settings.oidc_issuer and not taken.metadata:
        raise NodeError(f"{OIDC}.issuer: the identity provider's metadata cannot be read")
    waiting.retry(take, PERMISSION_SECONDS)


def take_list(node: Node, taken: AccessFiles) -> bool:
    """Returns whether all settings apply. Only a missing certificate is an error; the watch reports the rest."""

    def take() -> bool:
        listed = taken.read_list()
        problems = taken.take(listed)
        if not taken.good.certificate:
            raise NodeError(next(problem for problem in problems if problem.startswith(listed.certificate_input)))
        for problem in problems:
            node.report(problem)
        return not problems

    try:
        return waiting.retry(take, PERMISSION_SECONDS)
    except NodeError as error:
        if not taken.good.certificate:
            raise
        node.report(str(error))
        taken.write_last_good()
        return False
