"""Starts HAProxy, and changes its routes and certificate while it runs."""

from __future__ import annotations

import contextlib
import ipaddress
import itertools
import re
import socket
import time
from collections.abc import Iterator, Mapping
from dataclasses import dataclass

from starburst_node.errors import NodeError
from starburst_node.facts import Place
from starburst_node.proxy import config
from starburst_node.proxy.config import CERTIFICATE, ROUTES, Listener
from starburst_node.render import properties
from starburst_node.settings import CoordinatorSettings
from starburst_node.system import files, machine, network, process, waiting
from starburst_node.system.log import log

# Not `haproxy`, which a bootstrap script may use.
SERVICE = "client-proxy"
USER = "client-proxy"
CONFIG = config.FOLDER / "haproxy.cfg"
COMMAND = ("/usr/sbin/haproxy", "-db", "-f", str(CONFIG))
HTTP, HTTPS = Listener("http", 0), Listener("https", 0)


@dataclass(frozen=True)
class Status:
    takes_queries: bool
    serves_https: bool

    @property
    def serves_all_schemes(self) -> bool:
        """Whether that proxy accepts all that this one forwards."""
        return self.serves_https or not serves_https()


def start(settings: CoordinatorSettings, place: Place, engine_config: Mapping[str, str], keystore: str) -> None:
    """Redirects the client address on standbys too, so they serve it as soon as EC2 delivers its packets."""
    if settings.load_balancers and engine_config.get("http-server.process-forwarded", "").strip().lower() == "true":
        raise NodeError("presto.loadBalancerCidrs: with http-server.process-forwarded, anybody can claim an address")
    machine.add_user(USER, config.FOLDER)
    files.give(USER, config.SOCKETS)
    files.write(ROUTES, f"{config.DEFAULT} {config.WAITING if place.awaits_handover else config.LOCAL}\n")
    if settings.has_https:
        try:
            if setting := config.own_tls_setting(engine_config, settings.https_port):
                raise NodeError(f"config.properties sets {setting}")
            files.write(CERTIFICATE, _pem(keystore), reader=USER)
            _configure(settings, place, engine_config)
        except NodeError as error:
            if settings.load_balancers:
                raise NodeError(f"presto.loadBalancerCidrs: the proxy cannot serve HTTPS: {error}") from None
            log.info("the proxy does not serve HTTPS, so a drain refuses new queries: %s", error)
            CERTIFICATE.unlink(missing_ok=True)
    if not serves_https():
        _configure(settings, place, engine_config)
    network.keep_replies_local(config.ENGINE)
    limit = f"{config.memory_limit(machine.memory_mib())}M"
    # Binding to a client's address needs this capability.
    machine.start(SERVICE, USER, COMMAND, settings={"AmbientCapabilities": "CAP_NET_RAW", "MemoryMax": limit})
    redirect_clients(settings, place)


def listeners(settings: CoordinatorSettings) -> list[Listener]:
    return [Listener("http", settings.port), *([Listener("https", settings.https_port)] if serves_https() else [])]


def redirect_clients(settings: CoordinatorSettings, place: Place) -> bool:
    """Adds the NAT rules that are missing, and returns whether there were any."""
    added = [
        network.redirect(place.client_address, one.port, f"{place.address}:{one.client_port}")
        for one in listeners(settings)
    ]
    return any(added)


def _configure(settings: CoordinatorSettings, place: Place, engine_config: Mapping[str, str]) -> None:
    has_internal_tls = engine_config.get("internal-communication.https.required", "").strip().lower() == "true"
    per_client = config.connections_per_client(machine.memory_mib())
    balancers = [str(ipaddress.IPv4Network(one, strict=False)) for one in settings.load_balancers.split(",") if one]
    text = config.render(place, listeners(settings), per_client, balancers, has_internal_tls=has_internal_tls)
    files.write(CONFIG, text)
    process.run(*COMMAND, "-c")


def serves_https() -> bool:
    return CERTIFICATE.exists()


def status(own_address: str, address: str) -> Status | None:
    """Returns None if that coordinator's proxy does not answer."""
    request = f"PROXY UNKNOWN\r\nGET {config.STATUS_PATH} HTTP/1.0\r\n\r\n"
    try:
        with socket.create_connection((address, HTTP.peer_port), 2, (own_address, 0)) as connection:
            target, scheme = _exchange(connection, request).rpartition("\n")[2].split()
    except (OSError, ValueError):
        return None
    return Status(target == config.LOCAL, scheme == "https")


def answers(own_address: str) -> bool:
    return status(own_address, own_address) is not None


def route_new_queries(target: str) -> None:
    """Also saves the routes, with those that the proxy has learned, for its next start."""
    if error := _command(f"set map {ROUTES} {config.DEFAULT} {target}"):
        raise NodeError(f"HAProxy refuses a route: {error}")
    entries = _command(f"show map {ROUTES}").splitlines()
    files.update(ROUTES, properties.lines(entry.partition(" ")[2] for entry in entries), reader="")


def has_readers() -> bool:
    """Without a proxy, no client can read."""
    with contextlib.suppress(NodeError):
        return any("key=" in _command(f"show table {table}") for table in (config.READERS, config.DOWNLOADS))
    return False


def default_route() -> str:
    return dict(line.split() for line in files.read(ROUTES).splitlines()).get(config.DEFAULT, "")


def set_address(peer: str, address: str) -> None:
    """Sets the address of a coordinator that was not known at boot, also for the proxy's next start."""
    text = re.sub(f"(?<=server {peer} )[0-9.]+", address, files.read(CONFIG))
    files.update(CONFIG, text, reader="")
    for backend in re.findall(f"backend (.*)\nserver {peer} ", text):
        _command(f"set server {backend}/{peer} addr {address}")


def hold_new_queries(*, hold: bool) -> None:
    for scheme in ("http", "https") if serves_https() else ("http",):
        _command(f"{'disable' if hold else 'enable'} server new-{scheme}/engine")


def set_certificate(keystore: str) -> None:
    pem = _pem(keystore)
    if not serves_https() or files.read(CERTIFICATE) == pem:
        return
    response = _command(f"set ssl cert {CERTIFICATE} <<\n{pem}")
    if response.startswith("Transaction"):
        response = _command(f"commit ssl cert {CERTIFICATE}")
    if "Success!" not in response:
        raise NodeError(f"HAProxy refuses the certificate: {' '.join(response.split())}")
    files.write(CERTIFICATE, pem, reader=USER)


def stop() -> None:
    """Finishes the open requests. Connection attempts get no response, so TCP repeats them until the address moves."""
    network.ignore_new_connections(HTTP.client_port, HTTPS.client_port)
    # Connections that were just accepted send their request.
    time.sleep(0.1)
    # A soft stop closes each connection after its response. It would also wait for connections that are still unused.
    with _admin() as connection, connection.makefile(errors="replace") as responses:

        def is_idle() -> bool:
            connection.sendall(b"show sess\n")
            streams = "".join(itertools.takewhile(lambda line: line != "\n", responses))
            return " fe=http" not in streams and not network.has_unsent_data(HTTP.client_port, HTTPS.client_port)

        # This keeps the connection open. The socket accepts no other one after the signal.
        connection.sendall(b"prompt\n")
        responses.readline()
        machine.kill(SERVICE, "USR1")
        waiting.until(is_idle, config.STOP_SECONDS, "requests are still open", 0.05)
        machine.kill(SERVICE, "TERM")


def resume() -> None:
    """Undoes `stop`."""
    if not machine.runs(SERVICE):
        machine.restart(SERVICE)
    network.ignore_new_connections(HTTP.client_port, HTTPS.client_port, ignore=False)


def _pem(keystore: str) -> str:
    """Returns only the PEM blocks. An empty line would end the payload of a command."""
    blocks = keystore[: keystore.rfind("-----") + len("-----")]
    return properties.lines(filter(None, map(str.strip, blocks.splitlines())))


def _command(text: str) -> str:
    with _admin() as connection:
        return _exchange(connection, f"{text}\n")


@contextlib.contextmanager
def _admin() -> Iterator[socket.socket]:
    try:
        with socket.socket(socket.AF_UNIX) as connection:
            connection.settimeout(10)
            connection.connect(str(config.SOCKETS / "admin"))
            yield connection
    except OSError as error:
        raise NodeError(f"HAProxy does not answer: {error}") from None


def _exchange(connection: socket.socket, request: str) -> str:
    connection.sendall(request.encode())
    with connection.makefile(errors="replace") as response:
        return response.read(2**20).strip()
