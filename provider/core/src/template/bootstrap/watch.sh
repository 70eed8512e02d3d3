# What looks after a node for as long as it lives.

readonly LOOK=2

# Whether everything that the role runs answers.
healthy() {
  case ${CONF[role]} in
    coordinator) presto_answers && listens "$ADDRESS" 19200 ;;
    worker) presto_answers && alluxio_answers "$ADDRESS:30000" worker ;;
    metastore) metastore_answers ;;
    superset) superset_answers ;;
  esac
}

# A process that hangs is ended after three minutes, and systemd starts it again; a node that is not healthy for five minutes
# is replaced.
look_after_health() {
  if healthy; then
    SICK=$SECONDS HUNG=$SECONDS
    return 0
  fi
  if ((SECONDS - HUNG > 180)) && [[ ${CONF[role]} != superset ]]; then
    HUNG=$SECONDS
    log 'something does not answer: ending what hangs'
    end_hanging
  fi
  if ((SECONDS - SICK > 300)); then
    SICK=$SECONDS
    status 'unhealthy for five minutes'
    unhealthy
  fi
}

end_hanging() {
  case ${CONF[role]} in
    coordinator) presto_answers || systemctl kill -s KILL presto ;;
    worker)
      presto_answers || systemctl kill -s KILL presto
      alluxio_answers "$ADDRESS:30000" worker || systemctl kill -s KILL alluxio
      ;;
    metastore) systemctl kill -s KILL metastore ;;
  esac
}

# Publishes how many workers the queries lack or, with a minus, do not need, where the number of workers follows them: the
# group then has a tag with the threads that Presto has on a worker.
# A worker counts as full at four fifths. Where all are full nobody knows how much more
# there is to do, and as many come as there are queries, at most as many as there are workers. Workers that boot count as there.
# Where all workers leave when nobody asks, the tag also has the least number of workers otherwise, and the seconds without a
# query, of which the alarm takes the last five minutes. Without a query none comes: a new coordinator knows of no earlier ones.
look_after_size() {
  local group size threads least idle submitted queries missing
  ((SECONDS >= SIZED)) || return 0
  SIZED=$((SECONDS + 60))
  read -r group size threads least idle <<<"$(LIMIT=9 of_group Workers \
    "[].[AutoScalingGroupName,DesiredCapacity,Tags[?Key=='starburst:threads'].Value|[0]]")"
  [[ $threads == [1-9]* ]] || return 0
  SIZED=$((SECONDS + 8))
  read -r submitted queries <<<"$(query_counts)"
  [[ $queries =~ ^[0-9]+$ ]] || return 0
  [[ "$submitted $queries" == "$SUBMITTED 0" ]] || ACTIVE=$SECONDS SUBMITTED=$submitted
  # Others may write the tag: its words are arguments, never code.
  missing=$(python3 -c 'import math, sys
size, threads, least, idle, quiet, queries = map(int, sys.argv[2:])
busy = float(sys.argv[1]) / threads
full = queries and busy >= .9 * size
least = least if queries else min(least, size) if quiet < idle - 300 else 0
print(max(math.ceil(busy / .8), least, full and min(queries, max(1, 2 * size)) or 0) - size)' \
    "$(busy_threads "$queries")" "$size" "$threads" "${least:-0}" "${idle:-0}" $((SECONDS - ACTIVE)) "$queries") || return 0
  timeout 9 aws cloudwatch put-metric-data --namespace Starburst --metric-name MissingWorkers --storage-resolution 1 \
    --dimensions "AutoScalingGroupName=$group" --value "$missing"
}

# What the boot found out, for the watch, which is a process of its own.
recall() {
  MASTERS='' CLIENT='' SLOT='' SLOT_NUMBER=0 SILENT=0 SIZED=0 ACTIVE=0 LISTED=0 SICK=$SECONDS HUNG=$SECONDS
  HOLDER='' SETTLED=0 SUBMITTED=0 CLEANED=0
  [[ ! -e $HOME_DIR/cluster ]] || { read -r MASTERS; read -r CLIENT; read -r HEADER; read -r SIGNED; read -r METASTORE; } <"$HOME_DIR/cluster"
  [[ ! -e $HOME_DIR/slot ]] || { read -r SLOT; read -r ADDRESS; read -r SLOT_NUMBER; } <"$HOME_DIR/slot"
}

watch() {
  local pause=10
  [[ ${CONF[role]} != worker ]] || pause=3
  recall
  new_token
  # User data runs once: nobody else ends a boot that a restart of the machine, which empties /run, has cut off.
  if [[ ! -e $HOME_DIR/booted && ! -e /run/starburst ]]; then
    mkdir /run/starburst
    status 'boot failed: the machine restarted'
    signal FAILURE || unhealthy
  fi
  # A boot that goes on, or has failed, is only waited out.
  while [[ $(metadata meta-data/autoscaling/target-lifecycle-state || true) != Terminated ]]; do
    if [[ -e $HOME_DIR/booted ]]; then
      look_after_health || true
      [[ ${CONF[role]} != coordinator || -z $SLOT ]] || look_after_clients || true
      if [[ ${CONF[role]} == coordinator ]]; then
        if has_address "$CLIENT"; then look_after_size || true; else ACTIVE=$SECONDS; fi
        if ((SECONDS - CLEANED >= 3600)) && has_address "$CLIENT"; then
          CLEANED=$SECONDS
          (abort_uploads 86400 &)
        fi
      fi
      # Beside all else: a database that does not answer may take minutes.
      if [[ ${CONF[catalogs]:-} == arn:* && -z $(jobs -rp) ]] && ((SECONDS >= LISTED)); then
        LISTED=$((SECONDS + pause))
        look_after_catalogs &
      fi
    fi
    ((SECONDS - TOKEN_SINCE < 600)) || new_token || true
    # The services append, and the agent begins anew with what became shorter.
    find /var/log/starburst -size +256M -exec truncate -s 0 {} + || true
    sleep "$LOOK"
  done
  drain
}
