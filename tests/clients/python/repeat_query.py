"""Repeats a query with the defaults of Trino's client. `tests/real/load.rs` describes the arguments and the output."""

import os
import select
import sys
import time

import trino


def main() -> None:
    url, user, sql, pause, row_pause = sys.argv[1:]
    password = os.environ.get("PASSWORD")
    login = trino.auth.BasicAuthentication(user, password) if password else None
    connection = trino.dbapi.connect(url, user=user, auth=login)
    for _ in range(int(os.environ["REPEATS"])):
        cursor, began, total = connection.cursor(), time.monotonic(), 0
        try:
            for number, row in enumerate(cursor.execute(sql), 1):
                total += row[0]
                if number % 1000 == 0:
                    select.select([sys.stdin], [], [], int(row_pause) / 1000)
            result = f"answered {total}"
        except Exception as error:
            result = f"{'failed' if cursor.query_id else 'refused'} {error!r}"
        print(time.monotonic() - began, time.strftime("%T"), *result.split(), flush=True)
        if select.select([sys.stdin], [], [], int(pause) / 1000)[0]:
            break


if __name__ == "__main__":
    main()
