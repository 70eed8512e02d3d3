"""Addresses, routes and the packet filter of this node."""

from __future__ import annotations

import contextlib
import json
import re
from collections.abc import Iterable
from dataclasses import dataclass
from pathlib import Path
from typing import Any

from starburst_node.errors import NodeError
from starburst_node.system import files, process, waiting

# Any numbers that the system does not use.
ROUTE_TABLE = "77"
PROXY_TABLE = "78"
# Amazon Linux reloads systemd-networkd after an address has moved, and that removes all other rules
# (github.com/amazonlinux/amazon-ec2-net-utils/issues/96).
KEPT = ("protocol", "kernel")
NETWORKD = Path("/run/systemd/network")
LEASE_ATTEMPTS, LEASE_SECONDS = 8, 15
RESET = ("-j", "REJECT", "--reject-with", "tcp-reset")
# The status of `iptables -C`. A wrong option gives 2, and a lack of resources 4.
NO_SUCH_RULE = 1


@dataclass(frozen=True)
class Device:
    name: str
    mac: str


def _show(*arguments: str) -> Any:
    return json.loads(process.run("ip", "-json", *arguments))


def devices() -> dict[str, Device]:
    """Returns the device of each address of this node."""
    return {
        address["local"]: Device(link["ifname"], link.get("address", ""))
        for link in _show("address")
        for address in link.get("addr_info", [])
        if link["ifname"] != "lo"
    }


def add_address(address: str, device: Device) -> None:
    """Adds an address. Replies must leave through its device, because EC2 drops them on any other."""
    through = ("dev", device.name, "table", ROUTE_TABLE)
    for route in _show("-4", "route", "show", "dev", device.name, "scope", "link")[:1]:
        process.run("ip", "route", "replace", route["dst"], *through)
    for route in _show("-4", "route", "show", "default")[:1]:
        process.run("ip", "route", "replace", "default", "via", route["gateway"], *through)
    if all(rule.get("table") != ROUTE_TABLE for rule in _show("rule", "show")):
        process.run("ip", "rule", "add", "from", address, "lookup", ROUTE_TABLE, *KEPT)
    process.run("ip", "address", "replace", f"{address}/32", "dev", device.name)


def remove_address(address: str, device: Device) -> None:
    process.run("ip", "address", "del", f"{address}/32", "dev", device.name)


def keep_lease(device: Device) -> None:
    """Keeps a device's DHCP address when Amazon Linux reloads systemd-networkd, as it does after a handover."""
    # The names are those of amazon-ec2-net-utils, which switches from the first to the second.
    units = [NETWORKD / "80-ec2.network", NETWORKD / f"70-{device.name}.network"]
    for unit in units:
        files.write(Path(f"{unit}.d/keep-lease.conf"), "[Network]\nKeepConfiguration=dhcp\n")
    # The reload that first reads the setting still drops the lease, so it must happen before there are clients.
    if units[1].exists():
        process.run("networkctl", "reload")


def wait_for_lease(address: str, device: Device) -> None:
    """After a reload, the lease can stay away (github.com/amazonlinux/amazon-linux-2023/issues/1127)."""
    for _ in range(LEASE_ATTEMPTS):
        with contextlib.suppress(NodeError):
            waiting.until(lambda: address in devices(), LEASE_SECONDS, "no lease")
            return
        process.run("networkctl", "reconfigure", device.name)
    raise NodeError(f"DHCP does not give the address {address} back")


def list_address(address: str) -> None:
    """Shows an address to programs that list the interfaces, while its packets still go to the node that has it."""
    process.run("ip", "address", "add", f"{address}/32", "dev", "lo", "scope", "host")
    process.run("ip", "route", "flush", "table", "local", "exact", f"{address}/32")


def allow_low_ports() -> None:
    """Lets Trino, which does not run as root, listen below port 1024."""
    process.run("sysctl", "-qw", "net.ipv4.ip_unprivileged_port_start=0")


def reserve_ports(*ports: int) -> None:
    """Keeps outgoing connections off these ports, so that services can bind them."""
    setting = "net.ipv4.ip_local_reserved_ports"
    reserved = [*process.run("sysctl", "-n", setting).split(), *map(str, ports)]
    process.run("sysctl", "-qw", f"{setting}={','.join(reserved)}")


def redirect(address: str, port: int, destination: str) -> bool:
    """Redirects connections from other hosts, and those of a tunnel through this node while it has the address.

    Returns whether a rule was missing.
    """
    rule = ("-t", "nat", "-d", address, "-p", "tcp", "--dport", str(port), "-j", "DNAT")
    chains = (("PREROUTING",), ("OUTPUT", "-o", "lo"))
    added = [_set_rule(*chain, *rule, "--to-destination", destination, exists=True) for chain in chains]
    return any(added)


def redirect_outgoing(address: str, destination: str) -> None:
    process.run("iptables", "-t", "nat", "-A", "OUTPUT", "-d", address, "-j", "DNAT", "--to-destination", destination)


def stop_redirecting_outgoing(address: str, destination: str) -> None:
    """Also resets the open connections, which would keep their destination."""
    redirected = ("-p", "tcp", "-m", "conntrack", "--ctstate", "DNAT", "--ctorigdst", address)
    _set_rule("OUTPUT", *redirected, *RESET, exists=True)
    _set_rule("OUTPUT", "-t", "nat", "-d", address, "-j", "DNAT", "--to-destination", destination, exists=False)


def block(sources: set[str]) -> None:
    for source in sources:
        _set_rule("INPUT", "-s", source, "-j", "DROP", exists=True)


def unblock(sources: set[str]) -> None:
    for source in sources:
        _set_rule("INPUT", "-s", source, "-j", "DROP", exists=False)


def _set_rule(*rule: str, exists: bool) -> bool:
    """Adds or removes a rule of the packet filter, unless an earlier attempt has. Returns whether it changed."""
    if _has_rule(*rule) == exists:
        return False
    process.run("iptables", "-I" if exists else "-D", *rule)
    return True


def _has_rule(*rule: str) -> bool:
    try:
        process.run("iptables", "-C", *rule)
    except process.ProcessError as error:
        if error.status != NO_SUCH_RULE:
            raise
        return False
    return True


def keep_replies_local(address: str) -> None:
    """Delivers all packets from a loopback address to this node, where a transparent proxy receives them."""
    process.run("ip", "route", "replace", "local", "default", "dev", "lo", "table", PROXY_TABLE, *KEPT)
    process.run("ip", "rule", "add", "from", address, "iif", "lo", "lookup", PROXY_TABLE, *KEPT)


def ignore_new_connections(first_port: int, last_port: int, *, ignore: bool = True) -> None:
    _set_rule("INPUT", "-p", "tcp", "--syn", "--dport", f"{first_port}:{last_port}", "-j", "DROP", exists=ignore)


def has_unsent_data(first_port: int, last_port: int) -> bool:
    """A closed connection has one byte left until its end is acknowledged."""
    shown = process.run("ss", "-Htn", f"sport >= :{first_port} and sport <= :{last_port}")
    return any(int(line.split()[2]) > 1 for line in shown.splitlines())


def peers(ports: Iterable[int]) -> set[str]:
    """Returns the addresses with a connection to one of these local ports."""
    shown = process.run("ss", "-Htn", "state", "established", " or ".join(f"sport = :{port}" for port in ports))
    return set(re.findall(r"([0-9.]+)\]?:[0-9]+ *$", shown, re.MULTILINE))


def refuse(port: int) -> None:
    """Resets all connections to a port."""
    process.run("iptables", "-I", "INPUT", "-p", "tcp", "--dport", str(port), *RESET)


def refuse_outgoing(address: str, port: int, *, refuse: bool = True) -> None:
    _set_rule("OUTPUT", "-d", address, "-p", "tcp", "--dport", str(port), *RESET, exists=refuse)


def has_accepted_all(port: int) -> bool:
    """Whether a server listens on this port and has no backlog. The kernel completes connections for a hung one too."""
    listening = "0A"
    sockets = (line.split() for line in files.read(Path("/proc/net/tcp")).splitlines())
    return any(
        local.endswith(f":{port:04X}") and state == listening and queues.endswith(":00000000")
        for _, local, _, state, queues, *_ in sockets
    )
