"""Tries the path that clients take on this coordinator: the NAT rule, the proxy, and from there the engine.

Requests come from `config.ENGINE`, so they never reach another node that has the client address.
"""

from __future__ import annotations

import time

from starburst_node.errors import NodeError, ServiceError
from starburst_node.facts import Place
from starburst_node.proxy import config
from starburst_node.proxy import service as proxy
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import web
from starburst_node.system.log import log

BOOT_SECONDS = 30


class ClientPath:
    def __init__(self, settings: CoordinatorSettings, place: Place) -> None:
        self._settings = settings
        self._place = place
        self._logged = ""

    def problem(self) -> str:
        """Returns why a client would fail, or "". An engine that does not answer is no problem of the path."""
        for listener in proxy.listeners(self._settings):
            url = f"{listener.scheme}://{self._place.client_address}:{listener.port}"
            # Only the proxy answers this. Without the NAT rule, clients reach the engine directly.
            if error := _error(url + config.STATUS_PATH):
                return f"the proxy (HAProxy) does not serve clients: {error}"
            error = _error(f"{url}/v1/info")
            if error and web.answer(f"{listener.scheme}://127.0.0.1:{listener.port}/v1/info"):
                return f"the proxy (HAProxy) does not reach the query engine: {error}"
        return ""

    def wait(self) -> None:
        """Fails the boot unless the path works soon."""
        deadline = time.monotonic() + BOOT_SECONDS
        while problem := self.problem():
            if time.monotonic() >= deadline:
                raise ServiceError(proxy.SERVICE, problem)
            time.sleep(0.1)

    def is_healthy(self) -> bool:
        """Restores the NAT rules first. Another firewall tool can remove them, and a restart would not help."""
        try:
            if proxy.redirect_clients(self._settings, self._place):
                log.info("restored the NAT rules of the proxy")
            problem = self.problem()
        except NodeError as error:
            problem = f"the NAT rules of the proxy cannot be restored: {error}"
        if problem and not self._logged:
            log.info("%s", problem)
        self._logged = problem
        return not problem


def _error(url: str) -> str:
    try:
        web.request(url, source=config.ENGINE)
    except NodeError as error:
        return str(error)
    return ""
