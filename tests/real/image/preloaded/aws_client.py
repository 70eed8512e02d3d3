"""The nodes' `aws` command. Passes its arguments, environment and streams to `aws_server.py`.

Usage: aws_client.py SOCKET REAL_COMMAND ARGUMENT...
"""

import json
import os
import socket
import sys


def main(address: str, command: list[str]) -> int:
    with socket.socket(socket.AF_UNIX) as server:
        if server.connect_ex(address):
            os.execv(command[0], command)
        socket.send_fds(server, [b"\0"], [0, 1, 2, os.open(".", os.O_PATH)])
        server.sendall(json.dumps([command, dict(os.environ), os.umask(0)]).encode() + b"\n")
        status = server.recv(1)
    return status[0] if status else 255


if __name__ == "__main__":
    sys.exit(main(sys.argv[1], sys.argv[2:]))
