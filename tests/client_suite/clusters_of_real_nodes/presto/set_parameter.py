"""Gives a table of the schema `sales` a parameter. The arguments are TABLE KEY VALUE, and the metastore is local."""

import socket
import struct
import sys

TABLE, KEY, VALUE = (argument.encode() for argument in sys.argv[1:])


def text(value):
    return struct.pack(">i", len(value)) + value


def call(method, more=b""):
    """Returns the result's first field. Thrift's binary protocol has lengths only before strings."""
    start = b"\x80\x01\x00\x01" + text(method) + bytes(4)
    with socket.create_connection(("127.0.0.1", 9083)) as server:
        server.sendall(start + b"\x0b\x00\x01" + text(b"sales") + b"\x0b\x00\x02" + text(TABLE) + more + b"\x00")
        server.shutdown(socket.SHUT_WR)
        return server.makefile("rb").read()[len(start) + 3 : -1]


before, key, after = call(b"get_table").partition(text(b"presto_version"))
assert key
after = after[4 + int.from_bytes(after[:4], "big") :]
assert not call(b"alter_table", b"\x0c\x00\x03" + before + text(KEY) + text(VALUE) + after)
