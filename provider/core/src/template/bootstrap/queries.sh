# How many queries a coordinator has, and how much they work. Access rules of the user's can hide queries from Trino's list,
# but not from its counters or from the workers' lists of tasks.

# Prints how many queries were submitted, and how many of them have not ended. Engines without the counters have only the list.
query_counts() {
  local name=trino_execution_name_QueryManager_
  presto_api "$ADDRESS" "/metrics?name%5B%5D=${name}SubmittedQueries&name%5B%5D=${name}CompletedQueries" 2>/dev/null |
    awk '/^trino.*SubmittedQueries/ { submitted = $NF; found++ }
      /^trino.*CompletedQueries/ { completed = $NF; found++ }
      END { if (found != 2) exit 1; printf "%d %d\n", submitted, (submitted > completed ? submitted - completed : 0) }' ||
    presto_api "$ADDRESS" query | python3 -c 'import json, sys
queries = json.load(sys.stdin)
newest = max((query["queryId"] for query in queries), default="0_0_-1")
print(int(newest.split("_")[2]) + 1, sum(query["state"] not in ("FINISHED", "FAILED") for query in queries))'
}

# Reads a list of queries or of tasks. Prints how many have not ended, and how many threads these keep busy: the
# time that threads worked for each, by the time that it runs.
work_of() {
  python3 -c 'import json, sys
def seconds(text): return float(text.rstrip("numshd")) * {"s": 1, "m": 60, "h": 3600, "d": 86400}.get(text.lstrip(".0123456789"), 0)
running = [one.get("queryStats") or one["stats"] for one in json.load(sys.stdin)
  if one.get("taskStatus", one)["state"] not in ("FINISHED", "FAILED", "CANCELED", "ABORTED")]
print(len(running), sum(seconds(one["totalScheduledTime"]) / max(1, seconds(one.get("executionTime") or one["elapsedTime"])) for one in running))'
}

# Prints how many threads are busy with this number of queries. If the list shows fewer, up to five workers stand for all.
busy_threads() {
  local listed busy workers worker
  read -r listed busy <<<"$(presto_api "$ADDRESS" query | work_of)"
  ((listed < $1)) || { echo "$busy" && return; }
  workers=$({ presto_api "$ADDRESS" announce || presto_api "$ADDRESS" node; } 2>/dev/null | grep -oP '//\K[0-9.]+' |
    grep -vxF "$ADDRESS" | sort -u || true)
  for worker in $(shuf -n 5 <<<"$workers"); do
    { listed=$(presto_api "$worker" 'task?summarize' 2>/dev/null) && work_of <<<"$listed"; } &
  done | awk -v workers="$(wc -w <<<"$workers")" '{ busy += $2 } END { print NR ? busy * workers / NR : 0 }'
}
