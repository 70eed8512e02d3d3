"""Unit tests of the node program: `python3 -m unittest`, in the folder above."""

import os
import sys


def _refuse_other_hosts(event, arguments):
    """The fixtures have addresses of a VPC, which may belong to real hosts."""
    if event == "socket.connect" and isinstance(arguments[1], tuple) and arguments[1][0] not in ("127.0.0.1", "::1"):
        raise AssertionError(f"a test connects to {arguments[1]}")


sys.addaudithook(_refuse_other_hosts)
# `openssl x509` spends most of its time loading the machine's root certificates, which no test needs.
os.environ["SSL_CERT_FILE"] = os.devnull
