"""HAProxy's configuration.

The proxy is transparent: it connects to the engine from the client's address, over TLS if the client used it. So the
engine needs no forwarded headers, and trusts none. The proxy reads and removes those of a load balancer.
"""

from __future__ import annotations

from collections.abc import Mapping, Sequence
from dataclasses import dataclass

from starburst_node import paths
from starburst_node.constants import PROXY_FIRST_PORT
from starburst_node.facts import Place, Slot
from starburst_node.render import properties, spooling

FOLDER = paths.RUN / "proxy"
CERTIFICATE = FOLDER / "tls.pem"
# Maps the suffix of a query ID, which identifies a coordinator, to a target. All other requests use the key `DEFAULT`.
ROUTES = FOLDER / "routes.map"
SOCKETS = FOLDER / "sockets"
DEFAULT = "default"
# The targets besides other coordinators. Both `LOCAL` and `LEAVING` run queries on this node.
LOCAL, LEAVING, REFUSE = "local", "leaving", "refuse"
# The target on a coordinator of a new generation, until the old one may forward queries to it.
WAITING = "waiting"
# Stands for the address of the next generation's first coordinator, which is not known at boot.
NEXT = "next"
# Must match the limit of `ec2.haCoordinatorCount`.
MAX_COORDINATORS = 5
# Packets from this loopback address stay on the node, whatever their destination is. So the proxy gets the replies.
ENGINE = "127.0.0.77"
STATUS_PATH = "/starburst-proxy"
RESULT = "^/v1/statement/(queued|executing)/([0-9]+_){3}[a-z0-9]{5}(/[a-z0-9]+){1,2}$"
# A table that has an entry while clients ask for this engine's results. During a download of spooled segments, JDBC
# sends a heartbeat every 30 seconds.
READERS, READER_SECONDS = "readers", 45
# The Python client sends none, and can need minutes for the rows of one segment. A segment's URL does not name its
# query, so any download counts from the addresses that asked for results, for as long as Trino waits for them.
DOWNLOADS, DOWNLOAD_SECONDS = "downloads", 300
RECENT_CLIENTS, RECENT_SECONDS = "recent-clients", 60 * spooling.PATIENCE_MINUTES
HOLD_SECONDS = 300
STOP_SECONDS = 10
MAX_CONNECTIONS = 8000
# Clients send their prepared statements and session properties as headers, which must fit into one buffer.
BUFFER_MIB = 2
# For TLS 1.2. Trino's Jetty excludes ciphers with SHA-1 or without forward secrecy.
CIPHERS = "ECDHE+AESGCM:ECDHE+CHACHA20:ECDHE+AES:DHE+AESGCM:!SHA1"
REFUSAL = "The coordinator is being replaced, and no standby is ready. Try again in a few minutes."
WRONG_SCHEME = "The load balancer must use the same protocol for its clients and for the cluster."


@dataclass(frozen=True)
class Listener:
    scheme: str
    # The port in the clients' URL, on which the engine listens.
    port: int

    @property
    def client_port(self) -> int:
        return PROXY_FIRST_PORT + (self.scheme == "https")

    @property
    def peer_port(self) -> int:
        """The port for other coordinators, which send the client's address in the PROXY protocol."""
        return self.client_port + 2


def own_tls_setting(config: Mapping[str, str], port: int) -> str:
    """Returns a property of the engine that the proxy would bypass by terminating TLS, or ""."""
    usual = {"enabled": "true", "port": str(port), "keystore.path": str(paths.KEYSTORE)}
    for name, value in config.items():
        setting = name.removeprefix("http-server.https.")
        if setting not in (name, "ssl-context.refresh-time", "sni-host-check") and usual.get(setting) != value.strip():
            return name
        if name.endswith("authentication.type") and "certificate" in value.lower():
            return name
    return ""


def target(address: str, *, has_proxy: bool) -> str:
    """Returns the target for another coordinator. Those of older template versions have no proxy."""
    return f"to-{address}-{'proxy' if has_proxy else 'engine'}"


def peer_name(place: Place, slot: Slot) -> str:
    """Returns a slot's name in its target. One that was added after this node's boot gets its address later."""
    return slot.address if slot.address in place.coordinators else _added(slot.number)


def _added(number: int) -> str:
    return f"slot{number}"


def memory_limit(total_mib: int) -> int:
    """Returns half of what `render/memory.py` leaves free. Past it, the kernel kills the proxy, and not the engine."""
    return total_mib // 16 + 512


def connections_per_client(total_mib: int) -> int:
    """One address must not use up the memory with unfinished requests, or take all connections."""
    return min(memory_limit(total_mib) // (BUFFER_MIB + 1), MAX_CONNECTIONS // 4)


def render(
    place: Place, listeners: list[Listener], per_client: int, balancers: Sequence[str] = (), *, has_internal_tls: bool
) -> str:
    """`balancers` are the networks of load balancers."""
    lines = [
        "global",
        f"maxconn {MAX_CONNECTIONS}",
        # Otherwise a low limit of open files keeps it from starting.
        "no strict-limits",
        f"ssl-default-bind-ciphers {CIPHERS}",
        f"tune.bufsize {BUFFER_MIB * 2**20}",
        "tune.http.maxhdr 2000",
        f"stats socket {SOCKETS}/admin mode 600 level admin",
        f"hard-stop-after {STOP_SECONDS}s",
        "defaults",
        "mode http",
        "option abortonclose",
        "timeout connect 5s",
        "timeout check 30s",
        "timeout client 10m",
        "timeout server 10m",
        "timeout http-request 1m",
        # A client may pause for five minutes. A Network Load Balancer forgets a connection after 350 seconds.
        "timeout http-keep-alive 330s",
        "backend sources",
        f"stick-table type ip size {2 * MAX_CONNECTIONS} expire 1m store conn_cur",
        f"backend {READERS}",
        f"stick-table type integer size 1 expire {READER_SECONDS}s",
        f"backend {DOWNLOADS}",
        f"stick-table type integer size 1 expire {DOWNLOAD_SECONDS}s",
        f"backend {RECENT_CLIENTS}",
        f"stick-table type ip size {2 * MAX_CONNECTIONS} expire {RECENT_SECONDS}s",
        "frontend hold",
        "mode tcp",
        f"bind {SOCKETS}/hold mode 600",
        "tcp-request inspect-delay 10ms",
        "tcp-request content reject if WAIT_END",
    ]
    for listener in listeners:
        has_workers = has_internal_tls and listener.scheme == "https"
        lines += _frontend(place, listener, per_client, balancers, has_internal_tls=has_workers)
        lines += _forwarded_headers(listener.scheme, balancers) if balancers else []
        lines += _routing(listener.scheme, listeners[-1].scheme)
        lines += _backends(place, listener, listeners[0].port)
    return properties.lines(lines)


def _frontend(
    place: Place, listener: Listener, per_client: int, balancers: Sequence[str], *, has_internal_tls: bool
) -> list[str]:
    tls = f" ssl crt {CERTIFICATE} alpn http/1.1" if listener.scheme == "https" else ""
    # From HAProxy 3.0.16 on, `dst_port` of a `transparent` socket is the port after the redirection.
    clients = f"bind :{listener.client_port} name clients"
    # A load balancer has the connections of all its clients.
    exception = f" !{{ src {' '.join(balancers)} }}" if balancers else ""
    admission = [
        # Only redirected connections have passed the security group's rule for the engine's port.
        f"tcp-request connection reject if {{ so_name clients }} !{{ dst_port {listener.port} }}",
        "tcp-request connection track-sc0 src table sources if { so_name clients }",
        f"tcp-request connection reject if {{ sc0_conn_cur gt {per_client} }}{exception}",
    ]
    peers = " ".join([*place.coordinators, *place.old_coordinators])
    frontend = [
        f"frontend {listener.scheme}",
        # `transparent` also binds while DHCP has not yet configured the address.
        f"bind {place.address}:{listener.peer_port} transparent name peers accept-proxy{tls}",
        "acl from_peer so_name peers",
        f"tcp-request connection reject if from_peer !{{ src {peers} }}",
    ]
    if not has_internal_tls:
        return [*frontend, clients + tls, *admission]
    # Workers ask for a name such as 10-0-0-4.ip, and accept only the engine's own certificate.
    return [
        "listen tls",
        "mode tcp",
        clients,
        *admission,
        "tcp-request inspect-delay 5s",
        "tcp-request content accept if { req.ssl_hello_type 1 }",
        "use-server workers if { req.ssl_sni -m end .ip }",
        f"server workers {ENGINE}:{listener.port} weight 0 source 0.0.0.0 usesrc clientip",
        f"server clients {SOCKETS}/https send-proxy-v2",
        *frontend,
        f"bind {SOCKETS}/https mode 600 accept-proxy{tls}",
    ]


def _forwarded_headers(scheme: str, balancers: Sequence[str]) -> list[str]:
    """A load balancer appends its client's address. Earlier entries are whatever that client has sent."""
    return [
        # `set-src` changes `src`, and `fc_src` ignores the PROXY protocol, which internal TLS uses.
        f"http-request set-var(txn.from_balancer) bool(1) if {{ src {' '.join(balancers)} }}",
        "acl from_balancer var(txn.from_balancer) -m found",
        "acl has_scheme req.hdr(x-forwarded-proto) -m found",
        f"acl has_own_scheme req.hdr(x-forwarded-proto,-1) -i {scheme}",
        # The engine listens on IPv4, so it cannot get a connection from another kind of address.
        "acl has_client req.hdr(x-forwarded-for,-1) -m reg '^[0-9.]+(:[0-9]+)?$'",
        # The engine writes its own scheme into the URLs that clients follow.
        f'http-request return content-type text/plain status 400 string "{WRONG_SCHEME}"'
        " if from_balancer has_scheme !has_own_scheme",
        "http-request set-src req.hdr_ip(x-forwarded-for,-1) if from_balancer has_client",
        "http-request del-header x-forwarded- -m beg if from_balancer",
        "http-request del-header forwarded if from_balancer",
    ]


def _routing(scheme: str, best_scheme: str) -> list[str]:
    respond = "http-request return content-type text/plain status"
    has_result = "{ var(txn.is_result) -m found } { status 200 }"
    return [
        "acl is_new path /v1/statement /v1/statement/",
        # Announcements of workers and health checks stay on this node.
        "acl is_of_client path_beg /v1/statement /v1/query/ /v1/stage/ /ui /oauth2",
        f"http-request set-var(txn.target) str({DEFAULT}),map({ROUTES})",
        "http-request set-var(txn.suffix) path,field(4,_),field(1,/.)",
        f"http-request set-var(txn.target) var(txn.suffix),map({ROUTES})",
        # Only the coordinator that runs a query has its results, so the proxy learns the suffixes from them.
        f"http-request set-var(txn.is_result) bool(1) if {{ method GET }} {{ path_reg '{RESULT}' }}",
        f"http-response set-map({ROUTES}) %[var(txn.suffix)] %[var(txn.target)] if {has_result}",
        f"acl is_status path {STATUS_PATH}",
        f'{respond} 200 lf-string "%[var(txn.target)] {best_scheme}" if is_status from_peer',
        f"{respond} 200 string proxy if is_status {{ src {ENGINE} }}",
        f"http-request set-var(txn.target) str({LOCAL}) if from_peer",
        f'{respond} 503 string "{REFUSAL}" if is_new {{ var(txn.target) -m str {REFUSE} }}',
        "acl is_forwarded var(txn.target) -m beg to-",
        f"acl reads_result path_reg '{RESULT}'",
        f"acl is_recent src,in_table({RECENT_CLIENTS})",
        f"http-request track-sc1 int(1) table {READERS} if reads_result !is_forwarded",
        f"http-request track-sc1 int(1) table {DOWNLOADS} if is_recent {{ path_beg /v1/spooled/ }}",
        f"http-request track-sc2 src table {RECENT_CLIENTS} if reads_result !is_forwarded",
        f"use_backend %[var(txn.target)]-{scheme} if is_forwarded is_of_client",
        f"use_backend %[var(txn.target)]-{scheme}-spooled if is_forwarded {{ path_beg /v1/spooled/ }}",
        f"use_backend new-{scheme} if is_new",
        f"default_backend engine-{scheme}",
    ]


def _backends(place: Place, listener: Listener, http_port: int) -> list[str]:
    # No certificate names the address of a node. A VPC delivers packets only to the holder of an address.
    tls = " ssl verify none" if listener.scheme == "https" else ""
    engine = f"server engine {ENGINE}:{listener.port}{tls} source 0.0.0.0 usesrc clientip"
    lines = [
        f"backend engine-{listener.scheme}",
        engine,
        # While the engine is not ready, a new query retries a TLS handshake that always fails, once a second.
        f"backend new-{listener.scheme}",
        f"retries {HOLD_SECONDS}",
        "option redispatch 1",
        "balance first",
        "option httpchk GET /v1/info",
        "http-check expect string '\"starting\":false'",
        f"{engine} check port {http_port} inter 1s fastinter 500 fall 1 rise 3",
        f"server hold {SOCKETS}/hold backup ssl verify none",
    ]
    unknown = [*map(_added, range(len(place.coordinators), MAX_COORDINATORS)), NEXT]
    for peer in [*sorted(set(place.coordinators) - {place.address}), *unknown]:
        server = f"{peer} 127.0.0.1" if peer in unknown else f"peer {peer}"
        for has_proxy, port in ((True, f"{listener.peer_port} send-proxy-v2"), (False, str(listener.port))):
            backend = f"backend {target(peer, has_proxy=has_proxy)}-{listener.scheme}"
            successor = f"server {server}:{port}{tls} source {place.address}"
            # A spooled segment's URL names no query, and the two coordinators can have different keys. So try both.
            lines += [backend, successor, f"{backend}-spooled", successor, engine, "balance first", "retries 1"]
            lines += ["retry-on conn-failure 404 500 503", "option redispatch 1"]
    return lines
