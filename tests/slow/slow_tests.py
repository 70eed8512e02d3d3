"""Runs the slow tests on real nodes, one at a time. They need root.

A test is due if its code or the product's code has changed since it passed. Comment lines do not count.
Without names, the test whose last pass is oldest runs first, and those that failed run last.
Each test that passes is recorded in tests/slow/passed.txt: commit that file.
The tests run from a copy, so you can edit and build once the first one has started.
"""

from __future__ import annotations

import argparse
import contextlib
import fcntl
import math
import os
import re
import signal
import subprocess
import sys
import time
from collections.abc import Iterable, Iterator
from pathlib import Path
from typing import NamedTuple

import records
from built_copy import built_copy
from records import MISSING, Record
from sources import Sources

ROOT = Path(__file__).resolve().parents[2]
RECORD = Path(__file__).with_name("passed.txt")
PREFIX = "clusters_of_real_nodes::"
# The lines with which `steps.rs` reports a failure.
FAILURE = re.compile(r"(?:step \S+|the test) failed: .*|  the nodes' logs .*")


class Outcome(NamedTuple):
    """`result` is `passed`, `FAILED`, `SKIPPED` or `STOPPED`."""

    result: str
    failures: list[str]


def slow_tests(runner: list[str]) -> list[str]:
    lines = subprocess.check_output([*runner, "--ignored", "--list"], text=True).splitlines()
    return [line.removeprefix(PREFIX).removesuffix(": test") for line in lines if line.startswith(PREFIX)]


def last_pass(test: str) -> Record:
    return records.read(RECORD).get(test, Record())


def in_order(tests: Iterable[str]) -> list[str]:
    """Sorts by the last pass. Failed tests come last, or one of them could use up every limited run."""
    failed = {test for test, record in records.read(RECORD).items() if record.digest == MISSING}
    return sorted(tests, key=lambda test: (test in failed, last_pass(test).time))


def fitting(tests: Iterable[str], seconds: float) -> Iterator[str]:
    """Yields the tests that fit in this time, by their recorded durations."""
    for test in tests:
        if (expected := last_pass(test).expected_seconds()) <= seconds:
            seconds -= expected
            yield test


@contextlib.contextmanager
def only_run() -> Iterator[None]:
    """Exits if tests of this checkout already run. Two clusters would make each other time out."""
    with contextlib.ExitStack() as stack:
        folder = os.open(RECORD.parent, os.O_RDONLY)
        stack.callback(os.close, folder)
        try:
            fcntl.flock(folder, fcntl.LOCK_EX | fcntl.LOCK_NB)
        except BlockingIOError:
            sys.exit("error: another `.ci/slow` is running tests; wait for it or stop it")
        yield


def run(runner: list[str], test: str) -> Outcome:
    """Runs a test with its output shown."""
    command = [*runner, "--ignored", "--nocapture", "--color", "never", "--exact", PREFIX + test]
    summary, failures = "", []
    with subprocess.Popen(command, cwd=ROOT, stdout=subprocess.PIPE, text=True, errors="replace") as process:
        try:
            for line in process.stdout or ():
                print(line, end="", flush=True)
                failures += FAILURE.findall(line)
                if line.startswith("test result:"):
                    summary = line
        except KeyboardInterrupt:
            return Outcome("STOPPED", failures)
        else:
            process.wait()
        finally:
            # The nodes end with this process.
            process.kill()
    if process.returncode:
        return Outcome("FAILED", failures)
    return Outcome("passed" if " 1 passed;" in summary else "SKIPPED", [])


def run_all(runner: list[str], digests: dict[str, str], seconds_left: float, is_recorded: bool) -> bool:
    """Returns whether all tests that fit passed. One that failed is due again, even if it passed with the same code."""
    results, summary, commit = [], [], records.current_commit(ROOT)
    for number, (test, digest) in enumerate(digests.items(), 1):
        if last_pass(test).expected_seconds() > seconds_left:
            continue
        started = time.monotonic()
        print(f"\n=== {number} of {len(digests)}: {test}", flush=True)
        result, failures = run(runner, test)
        seconds = time.monotonic() - started
        seconds_left -= seconds
        results.append(result)
        summary += [f"{result:8}{seconds:6.0f} s  {test}", *(f"    {line}" for line in failures)]
        print(f"=== {result} after {seconds:.0f} s", flush=True)
        if result == "STOPPED":
            break
        if is_recorded and result == "passed":
            now = time.strftime("%Y-%m-%dT%H:%MZ", time.gmtime())
            records.write(RECORD, test, Record(digest, f"{seconds:.0f}", now, commit))
        elif is_recorded and result == "FAILED":
            records.write(RECORD, test, last_pass(test)._replace(digest=MISSING))
    if digests and not results:
        shortest = min(last_pass(test).expected_seconds() for test in digests)
        sys.exit(f"error: no test fits; the shortest needs {math.ceil(shortest / 60)} minutes")
    if len(results) < len(digests):
        summary.append(f"{len(digests) - len(results)} of {len(digests)} tests did not run")
    sys.stdout.writelines(f"{line}\n" for line in summary)
    return all(result == "passed" for result in results)


def options() -> argparse.ArgumentParser:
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
    parser.add_argument("--measure", action="store_true", help="all rounds of these benchmarks; records nothing")
    parser.add_argument("--scenario", help="a seed or steps for `soak`, or a benchmark's settings; records nothing")
    return parser


def main(command_line: list[str]) -> int:
    parser = options()
    arguments = parser.parse_args(command_line)
    names = [name.removeprefix(PREFIX) for name in arguments.names]
    variables = [f"STARBURST_STEP={arguments.step}"] if arguments.step is not None else []
    variables += ["STARBURST_MEASURE=1"] if arguments.measure else []
    variables += [f"STARBURST_SCENARIO={arguments.scenario}"] if arguments.scenario is not None else []
    if variables and not names:
        parser.error("--step, --measure and --scenario need a test's name; `.ci/slow --all --list` prints the names")
    if variables and arguments.minutes < math.inf:
        parser.error("--minutes does not work with --step, --measure or --scenario, whose durations are not recorded")
    if not arguments.minutes > 0:
        parser.error("--minutes must be more than 0")
    # With the first, no test counts as ignored, so none would be listed. The others would falsify the records.
    for variable in ("STARBURST_REAL_NODES", "STARBURST_STEP", "STARBURST_MEASURE", "STARBURST_SCENARIO"):
        os.environ.pop(variable, None)
    # These act like Ctrl-C, unless `nohup` has disabled one.
    for number in (signal.SIGTERM, signal.SIGHUP):
        if signal.getsignal(number) == signal.SIG_DFL:
            signal.signal(number, signal.default_int_handler)
    with built_copy(ROOT) as runner:
        tests = in_order(slow_tests(runner))
        if unknown := [name for name in names if not any(name in test for test in tests)]:
            parser.error(f"no slow test matches {', '.join(unknown)}; `.ci/slow --all --list` prints their names")
        sources, seconds = Sources(ROOT), 60 * arguments.minutes
        named = {test: sources.digest(test) for name in names or [""] for test in tests if name in test}
        if arguments.step is not None:
            if len(named) > 1:
                parser.error(f"--step needs one test, and {len(named)} match; `--all --list` prints their names")
            module = next(iter(named)).partition("::")[0]
            if arguments.step not in (steps := sources.steps(module)):
                parser.error(f"the module {module} has no such step; its steps: {', '.join(steps) or 'none'}")
        takes_all = arguments.all or variables
        chosen = {test: digest for test, digest in named.items() if takes_all or last_pass(test).digest != digest}
        if len(chosen) < len(named):
            current = len(named) - len(chosen)
            print(f"{current} of {len(named)} tests are not due; --all includes them", file=sys.stderr)
        if arguments.list:
            sys.stdout.writelines(f"{test}\n" for test in fitting(chosen, seconds))
            return 0
        with only_run():
            return 0 if run_all(["env", *variables, *runner], chosen, seconds, is_recorded=not variables) else 1


if __name__ == "__main__":
    try:
        sys.exit(main(sys.argv[1:]))
    except KeyboardInterrupt:
        sys.exit("error: interrupted")
