"""Runs the slow tests on real nodes, one at a time. They need root.

A test is due if its code or the product's code has changed since it passed. Comments do not count.
Without names, the test whose last pass is oldest runs first.
Each test that passes is recorded in tests/slow/passed.txt: commit that file.
The tests run from a copy, so you can edit and build once the first one has started.
"""

from __future__ import annotations

import argparse
import math
import os
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator
from pathlib import Path

import records
from built_copy import built_copy
from records import MISSING, Record
from sources import Sources

ROOT = Path(__file__).resolve().parents[2]
RECORD = Path(__file__).with_name("passed.txt")
PREFIX = "clusters_of_real_nodes::"


def slow_tests(runner: list[str]) -> list[str]:
    lines = subprocess.check_output([*runner, "--ignored", "--list"], text=True).splitlines()
    return [line.removeprefix(PREFIX).removesuffix(": test") for line in lines if line.startswith(PREFIX)]


def last_pass(test: str) -> Record:
    return records.read(RECORD).get(test, Record())


def fitting(tests: Iterable[str], seconds: float) -> Iterator[str]:
    """Yields the tests that fit in this time, by their recorded durations."""
    for test in tests:
        if (expected := last_pass(test).expected_seconds()) <= seconds:
            seconds -= expected
            yield test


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


def run_and_record(runner: list[str], digests: dict[str, str], deadline: float) -> bool:
    """Returns whether all tests that fit passed. One that failed is due again, even if it passed with the same code."""
    results, commit = [], records.current_commit(ROOT)
    for number, (test, digest) in enumerate(digests.items(), 1):
        started = time.monotonic()
        if started + last_pass(test).expected_seconds() > deadline:
            continue
        print(f"\n=== {number} of {len(digests)}: {test}", flush=True)
        result = run(runner, test)
        seconds = time.monotonic() - started
        results.append((result, seconds, test))
        print(f"=== {result} after {seconds:.0f} s", flush=True)
        if result == "passed":
            now = time.strftime("%Y-%m-%dT%H:%MZ", time.gmtime())
            records.write(RECORD, test, Record(digest, f"{seconds:.0f}", now, commit))
        elif result == "FAILED":
            records.write(RECORD, test, last_pass(test)._replace(digest=MISSING))
    for result, seconds, test in results:
        print(f"{result:8}{seconds:6.0f} s  {test}")
    if len(results) < len(digests):
        print(f"{len(digests) - len(results)} of {len(digests)} tests did not fit; the next run continues with them")
    return all(result == "passed" for result, _, _ in results)


def main(command_line: list[str]) -> int:
    parser = argparse.ArgumentParser(prog=".ci/slow", description=__doc__)
    parser.add_argument("names", nargs="*", metavar="NAME", help="only the tests whose name contains NAME")
    parser.add_argument("--all", action="store_true", help="also the tests that are not due")
    parser.add_argument("--list", action="store_true", help="print the names, and run nothing")
    parser.add_argument(
        "--minutes",
        type=float,
        default=math.inf,
        metavar="N",
        help="only the tests that fit in N minutes after the build",
    )
    parser.add_argument("--step", help="only this step of one test, and those that it needs; records nothing")
    parser.add_argument("--measure", action="store_true", help="all rounds of the benchmarks; records nothing")
    arguments = parser.parse_args(command_line)
    variables = [f"STARBURST_STEP={arguments.step}"] if arguments.step else []
    variables += ["STARBURST_MEASURE=1"] if arguments.measure else []
    if variables and arguments.minutes < math.inf:
        parser.error("--minutes does not work with --step or --measure, whose durations are not recorded")
    if not arguments.minutes > 0:
        parser.error("--minutes must be more than 0")
    # With the first, no test counts as ignored, so none would be listed. The others would falsify the records.
    for variable in ("STARBURST_REAL_NODES", "STARBURST_STEP", "STARBURST_MEASURE"):
        os.environ.pop(variable, None)
    with built_copy(ROOT) as runner:
        tests = sorted(slow_tests(runner), key=lambda test: (last_pass(test).time, last_pass(test).digest != MISSING))
        if unknown := [name for name in arguments.names if not any(name in test for test in tests)]:
            parser.error(f"no slow test matches {', '.join(unknown)}; `.ci/slow --all --list` prints their names")
        sources, seconds = Sources(ROOT), 60 * arguments.minutes
        named = {test: sources.digest(test) for name in arguments.names or [""] for test in tests if name in test}
        if arguments.step and len(named) > 1:
            parser.error(f"--step needs one test, and {len(named)} match; `--all --list` prints their names")
        if variables and not arguments.list:
            return 0 if {run(["env", *variables, *runner], test) for test in named} == {"passed"} else 1
        chosen = {test: digest for test, digest in named.items() if arguments.all or last_pass(test).digest != digest}
        if len(chosen) < len(named):
            current = len(named) - len(chosen)
            print(f"{current} of {len(named)} tests are not due; --all includes them", file=sys.stderr)
        if arguments.list:
            sys.stdout.writelines(f"{test}\n" for test in fitting(chosen, seconds))
            return 0
        return 0 if run_and_record(runner, chosen, time.monotonic() + seconds) else 1


if __name__ == "__main__":
    sys.exit(main(sys.argv[1:]))
