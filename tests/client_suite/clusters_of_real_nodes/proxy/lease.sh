#!/bin/bash
# Runs systemd-networkd as DHCP server and client, and changes the client's files as Amazon Linux does after a handover.
# Prints how often the address is lost without and with the node program's setting. Needs private namespaces.
set -euo pipefail
units=/run/systemd/network
mount -t tmpfs tmpfs /run
mount -t tmpfs tmpfs /etc/systemd/network
# With a read-only /sys, it does not wait for udev.
mount -t sysfs -o ro sysfs /sys
mkdir -p $units/70-eth1.network.d /run/systemd/{netif,system} /run/dbus
chown systemd-network: /run/systemd/netif
ip link add eth1 type veth peer name vpc
printf '[Match]\nName=vpc\n[Network]\nAddress=10.0.0.1/24\nDHCPServer=yes\n' >$units/10-vpc.network
printf '[Match]\nName=eth1\n[Network]\nDHCP=ipv4\n' >$units/70-eth1.network
dbus-daemon --system --fork --nopidfile
/lib/systemd/systemd-networkd >/run/log 2>&1 &
ip -o monitor address dev eth1 >/run/changes 2>&1 &

# Waits until it has got a lease this many times.
until_leased() {
  for _ in {1..600}; do
    (($(grep -c 'DHCPv4 address' /run/log) >= $1)) && return
    sleep 0.1
  done
  cat /run/log >&2 && false
}
lost() { grep -c 'Deleted.*/24' /run/changes || true; }
handover() {
  local before
  before=$(lost)
  printf '[Address]\nAddress=10.0.0.20%s/32\n' "$1" >$units/70-eth1.network.d/ec2net_alias.conf
  networkctl reload
  until_leased "$1"
  sleep 1
  echo $(($(lost) - before))
}

until_leased 1
handover 2
python3 -B -c 'from starburst_node.system.network import Device, keep_lease; keep_lease(Device("eth1", ""))'
until_leased 3
sleep 1
handover 4
