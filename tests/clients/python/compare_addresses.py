"""Prints the median times of a short query at two URLs. The order is shuffled, so both see the same noise.

Usage: compare_addresses.py ROUNDS URL URL
"""

import random
import statistics
import sys
import time

import trino
import urllib3


def main() -> None:
    # The certificate has neither address.
    urllib3.disable_warnings()
    rounds = int(sys.argv[1])
    warm_up = rounds // 5
    connections = [trino.dbapi.connect(url, user="test", verify=False) for url in sys.argv[2:]]
    times: list[list[float]] = [[], []]
    order = random.Random(0)
    for _ in range(rounds):
        for index in order.sample([0, 1], 2):
            began = time.monotonic()
            assert connections[index].cursor().execute("SELECT count(*) FROM tpch.tiny.nation").fetchall() == [[25]]
            times[index].append(1000 * (time.monotonic() - began))
    first, second = (statistics.median(one[warm_up:]) for one in times)
    print(f"{first:.1f} ms / {second:.1f} ms = {first / second:.2f}")


if __name__ == "__main__":
    main()
