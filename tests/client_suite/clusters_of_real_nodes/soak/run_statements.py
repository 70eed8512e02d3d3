"""Runs each line of standard input with the client's defaults. `clients.rs` describes the output."""

import os
import sys
import time
from urllib.parse import urlsplit


def connect(url, user):
    try:
        import trino
    except ImportError:
        import prestodb

        return prestodb.dbapi.connect(urlsplit(url).hostname, urlsplit(url).port, user)
    password = os.environ.get("PASSWORD")
    return trino.dbapi.connect(url, user=user, auth=password and trino.auth.BasicAuthentication(user, password))


def main():
    connection = connect(*sys.argv[1:])
    for line in sys.stdin:
        cursor = connection.cursor()
        try:
            cursor.execute(line.strip())
            print("rows", *(row[0] for row in cursor.fetchall()), flush=True)
        except Exception as error:
            print("error", time.strftime("%T"), *repr(error).split(), flush=True)


if __name__ == "__main__":
    main()
