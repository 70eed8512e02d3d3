"""Runs the slow tests on real nodes, one at a time. They need root.

A test is due if its code or the product's code has changed since it passed. Comments do not count.
Each test that passes is recorded in tests/slow/passed.txt: commit that file.
The tests run from a copy, so you can edit and build once the first one has started.
"""

from __future__ import annotations

import argparse
import os
import subprocess
import sys
import time
from pathlib import Path

from built_copy import built_copy
from sources import Sources

ROOT = Path(__file__).resolve().parents[2]
RECORD = Path(__file__).with_name("passed.txt")
PREFIX = "clusters_of_real_nodes::"


def slow_tests(runner: list[str]) -> list[str]:
    lines = subprocess.check_output([*runner, "--ignored", "--list"], text=True).splitlines()
    return [line.removeprefix(PREFIX).removesuffix(": test") for line in lines if line.startswith(PREFIX)]


def read_record() -> dict[str, str]:
    """Returns the digest with which each test last passed."""
    return dict(line.split() for line in RECORD.read_text().splitlines())


def run(runner: list[str], test: str) -> str:
    """Runs a test with its output shown, and returns `passed`, `FAILED` or `SKIPPED`."""
    command = [*runner, "--ignored", "--nocapture", "--color", "never", "--exact", PREFIX + test]
    summary = ""
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, errors="replace") as process:
        for line in process.stdout or ():
            print(line, end="", flush=True)
            if line.startswith("test result:"):
                summary = line
    if process.returncode:
        return "FAILED"
    return "passed" if " 1 passed;" in summary else "SKIPPED"


def run_and_record(runner: list[str], digests: dict[str, str]) -> bool:
    """Returns whether all tests passed. One that failed is due again, even if it passed with the same code before."""
    results = []
    for number, (test, digest) in enumerate(digests.items(), 1):
        print(f"\n=== {number} of {len(digests)}: {test}", flush=True)
        started = time.monotonic()
        result = run(runner, test)
        results.append((result, time.monotonic() - started, test))
        print(f"=== {result} after {results[-1][1]:.0f} s", flush=True)
        record = read_record()
        if result == "passed":
            record[test] = digest
        elif result == "FAILED":
            record.pop(test, None)
        RECORD.write_text("".join(f"{name} {record[name]}\n" for name in sorted(record)))
    for result, seconds, test in results:
        print(f"{result:8}{seconds:6.0f} s  {test}")
    return all(result == "passed" for result, _, _ in results)


def main(command_line: list[str]) -> int:
    parser = argparse.ArgumentParser(prog=".ci/slow", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="only the tests whose name contains NAME")
    parser.add_argument("--all", action="store_true", help="also the tests that are not due")
    parser.add_argument("--list", action="store_true", help="print the names, and run nothing")
    arguments = parser.parse_args(command_line)
    # With this variable no test counts as ignored, so none would be listed.
    os.environ.pop("STARBURST_REAL_NODES", None)
    with built_copy(ROOT) as runner:
        tests = slow_tests(runner)
        if unknown := [name for name in arguments.names if not any(name in test for test in tests)]:
            parser.error(f"no slow test matches {', '.join(unknown)}; `.ci/slow --all --list` prints their names")
        sources, record = Sources(ROOT), read_record()
        named = {test: sources.digest(test) for name in arguments.names or [""] for test in tests if name in test}
        chosen = {test: digest for test, digest in named.items() if arguments.all or record.get(test) != digest}
        if len(chosen) < len(named):
            current = len(named) - len(chosen)
            print(f"{current} of {len(named)} tests are not due; --all includes them", file=sys.stderr)
        if arguments.list:
            sys.stdout.writelines(f"{test}\n" for test in chosen)
            return 0
        return 0 if run_and_record(runner, chosen) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
