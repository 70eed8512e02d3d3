"""Gives the table `sales.bucketed` Hive 3's `bucketing_version=2`, in the metastore at HOST."""

import socket
import struct
import sys


def text(value):
    return struct.pack(">i", len(value)) + value


def call(method, more=b""):
    """Returns the result's first field. Thrift's binary protocol has lengths only before strings."""
    start = b"\x80\x01\x00\x01" + text(method) + bytes(4)
    with socket.create_connection((sys.argv[1], 9083)) as server:
        server.sendall(start + b"\x0b\x00\x01" + text(b"sales") + b"\x0b\x00\x02" + text(b"bucketed") + more + b"\x00")
        server.shutdown(socket.SHUT_WR)
        return server.makefile("rb").read()[len(start) + 3 : -1]


before, key, after = call(b"get_table").partition(text(b"presto_version"))
assert key
after = after[4 + int.from_bytes(after[:4], "big") :]
assert not call(b"alter_table", b"\x0c\x00\x03" + before + text(b"bucketing_version") + text(b"2") + after)
