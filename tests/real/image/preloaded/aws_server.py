"""Loads the AWS CLI once, and runs each command of `aws_client.py` in a fork. Loading takes most of a command's time.

Usage: aws_server.py SOCKET
"""

import functools
import gc
import json
import os
import signal
import socket
import sys
import threading
from importlib import import_module
from typing import NoReturn

SERVICES = ("autoscaling", "cloudformation", "cloudwatch", "ec2", "s3", "secretsmanager")


def load() -> None:
    """Imports the CLI and parses the models of the usual services. Configuration and credentials are not kept."""
    import_module("awscli.clidriver")
    import_module("awscli.customizations.s3.s3")
    loaders = import_module("botocore.loaders")
    files = loaders.JSONFileLoader()
    for method in ("exists", "load_file"):
        setattr(loaders.JSONFileLoader, method, staticmethod(functools.cache(getattr(files, method))))
    loader = loaders.Loader()
    loader.load_data("endpoints")
    # Every command lists 400 folders for this.
    loaders.Loader.list_available_services = staticmethod(loader.list_available_services)
    loader.list_available_services(type_name="service-2")
    for service in SERVICES:
        for model in ("service-2", "endpoint-rule-set-1"):
            loader.load_service_model(service, model)
    # Otherwise each fork would copy all of this memory when it collects garbage.
    gc.freeze()


def exit_with(client: socket.socket) -> NoReturn:
    """Ends the command if its client is killed."""
    client.recv(1)
    os._exit(1)


def run(client: socket.socket) -> None:
    *streams, folder = socket.recv_fds(client, 1, 4)[1]
    sys.argv, environment, umask = json.loads(client.makefile().readline())
    for number, stream in enumerate(streams):
        os.dup2(stream, number)
    # Python's stream objects remember whether the server's own files could seek.
    sys.stdin, sys.stdout, sys.stderr = os.fdopen(0), os.fdopen(1, "w"), os.fdopen(2, "w")
    os.fchdir(folder)
    os.umask(umask)
    # The CLI sets this when it is imported.
    environment["AWS_DATA_PATH"] = os.environ["AWS_DATA_PATH"]
    os.environ.clear()
    os.environ.update(environment)
    threading.Thread(target=exit_with, args=[client], daemon=True).start()
    try:
        status = import_module("awscli.clidriver").main()
    except SystemExit as error:
        status = error.code
    sys.stdout.flush()
    sys.stderr.flush()
    client.send(bytes([status or 0]))


def serve(address: str) -> NoReturn:
    listener = socket.socket(socket.AF_UNIX)
    # Commands run as root, so only root may connect.
    os.umask(0o077)
    listener.bind(address)
    listener.listen()
    load()
    signal.signal(signal.SIGCHLD, signal.SIG_IGN)
    while True:
        with listener.accept()[0] as client:
            if os.fork() == 0:
                try:
                    signal.signal(signal.SIGCHLD, signal.SIG_DFL)
                    run(client)
                finally:
                    os._exit(0)


if __name__ == "__main__":
    serve(sys.argv[1])
