#!/bin/bash
# Runs in the sandbox, in a folder with the README's program. Its arguments run the suite of right answers.
set -Eeuo pipefail
echo "$STARBURST_SANDBOX"
trap 'echo "failed: $BASH_COMMAND"; tail -n 40 "$STARBURST_SANDBOX"/nodes/*/disk/{opt/node.log,var/log/starburst/presto.log}' ERR
stack=first-dev-analytics
folder=s3://analytics-data/warehouse
sql() { pulumi-resource-starburst connect $stack "$1" | tee /dev/stderr; }
prints() { [[ $("${@:2}") == *"$1"* ]]; }

pulumi stack init dev
pulumi up --yes --non-interactive
prints AFRICA sql 'SELECT name FROM bench.tiny.region'
prints '483 | 4' sql "SELECT node_version || ' | ' || cast(count(*) AS varchar) FROM system.runtime.nodes GROUP BY node_version"

sql 'CREATE SCHEMA lake.sales'
sql 'CREATE TABLE lake.sales.orders AS SELECT * FROM bench.tiny.orders'
sql 'DELETE FROM lake.sales.orders WHERE orderkey > 30000'
prints 7503 sql 'SELECT count(*) FROM lake.sales.orders'
prints ICEBERG aws glue get-table --database-name sales --name orders
prints .parquet aws s3 ls --recursive $folder/
sql 'DROP TABLE lake.sales.orders'
sql 'DROP SCHEMA lake.sales'
if prints .parquet aws s3 ls --recursive $folder/ || prints sales aws glue get-databases; then false; fi

# What the user writes, nodes read.
echo greeting | aws s3 cp - $folder/greeting
prints greeting node-shell worker aws s3 cp $folder/greeting -
prints classic node-shell coordinator aws configure get s3.preferred_transfer_client
prints 'Trino 483' terraform-provider-starburst status $stack
pulumi-resource-starburst connect $stack --ui
pulumi-resource-starburst logs $stack --since 1h --role coordinator --service node | grep 'versions: .*haproxy 3'
{ cat /proc/[0-9]*/smaps_rollup 2>/dev/null || true; } |
  awk '/^Pss:/ { sum += $2 } END { print "measured:", int(sum / 1024), "MiB in use" }'

"$@" "$(pulumi stack output coordinatorUrl)" $folder

echo 'waiting for the browser'
for _ in {1..600}; do [[ -e browsed ]] || sleep 1; done
pulumi destroy --yes --skip-preview --non-interactive
prints 'No node is running' bash -c 'node-shell 2>&1'
