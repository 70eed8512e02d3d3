"""Checks a cluster's answers, and prints each failure. It needs the catalogs of `answers.rs`."""

from __future__ import annotations

import argparse
import sys
from pathlib import Path

import engines
import random_queries
import statements


def seeds(text: str) -> range:
    return range(*map(int, text.split("..")))


def main() -> int:
    parser = argparse.ArgumentParser(description=__doc__)
    parser.add_argument("url", help="the coordinator's URL")
    parser.add_argument("folder", help="a location for tables, such as s3://BUCKET/FOLDER")
    parser.add_argument("--postgresql", type=Path, default=Path("/"), help="the root folder of PostgreSQL's packages")
    parser.add_argument("--statements", action="store_true", help="run statements.txt")
    parser.add_argument("--second-bucket", help="copy tables to this bucket")
    parser.add_argument("--seeds", type=seeds, metavar="FIRST..END", help="run these random queries")
    parser.add_argument("--unfixed", action="store_true", help="require the wrong results of template version 6")
    arguments = parser.parse_args()
    trino, parts, count = engines.Trino(arguments.url, arguments.folder), [], 0
    with engines.postgresql(arguments.postgresql) as judge:
        if arguments.statements:
            parts.append(statements.failures(trino, judge, {"open", "fixed"} if arguments.unfixed else {"open"}))
        if arguments.second_bucket:
            # Only this part needs boto3.
            import buckets

            parts.append(buckets.failures(trino, arguments.second_bucket, is_fixed=not arguments.unfixed))
        if arguments.seeds:
            parts.append(random_queries.failures(trino, judge, arguments.seeds))
        if not parts:
            parser.error("there is nothing to check")
        for part in parts:
            for failure in part:
                print(failure, flush=True)
                count += 1
    print(f"{count} checks of answers failed")
    return min(count, 1)


if __name__ == "__main__":
    sys.exit(main())
