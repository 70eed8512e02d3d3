# Presto: the distribution that the package holds, its configuration, start, health, registration.

# What a release of Trino needs: JAVA; LISTED, the resource that lists the workers; SIGNED, how the tokens between nodes are
# signed; FILES, the file systems of the catalog `hive`; SUM, the SHA-256 of its package if it is known.
release() {
  local from java listed signed sum files
  while read -r from java listed signed sum files; do
    ((from <= $1)) || break
    JAVA=$java LISTED=$listed SIGNED=$signed FILES=$files SUM=''
    ((from < $1)) || SUM=${sum#-}
  done <<'TABLE'
RELEASES
TABLE
}

# What the package is: DISTRIBUTION trino, prestosql (also Starburst before its release 354) or prestodb; MAJOR its
# number; HEADER the beginning of its own HTTP headers; and what `release` says.
distribution() {
  local jar release
  for jar in "$HOME_DIR"/presto/lib/*trino-main-[0-9]*.jar "$HOME_DIR"/presto/lib/presto-main-[0-9]*.jar; do
    [[ -e $jar ]] || continue
    release=${jar##*-main-}
    MAJOR=${release%%[-.]*} DISTRIBUTION=prestosql HEADER=Presto JAVA=17 LISTED=node SIGNED=sha256 FILES=''
    [[ $release != 0.* ]] || DISTRIBUTION=prestodb JAVA=11
    [[ $jar != *trino-main-* ]] || DISTRIBUTION=trino HEADER=Trino
    [[ $DISTRIBUTION != trino ]] || release "$MAJOR"
    log "the package holds $DISTRIBUTION ${release%.jar}"
    return 0
  done
  fail 'presto.packageUri is no package of Trino, Starburst, PrestoSQL or PrestoDB'
}

configure_presto() {
  local etc=$HOME_DIR/presto/etc opens
  # Not where the journal is: that outlives the node, and with it Presto's record of a process that runs.
  mkdir -p "$etc/catalog" "$HOME_DIR/data"
  printf 'node.environment=cluster\nnode.id=%s\nnode.internal-address=%s\nnode.data-dir=%s\n' \
    "$INSTANCE" "$ADDRESS" "$HOME_DIR/data" >"$etc/node.properties"
  {
    # Those that Trino's deployment page recommends: without the limits a hot method is compiled anew for days.
    printf -- '-%s\n' server "Xmx${HEAP}M" XX:+UseG1GC XX:G1HeapRegionSize=32M XX:+ExplicitGCInvokesConcurrent \
      XX:+ExitOnOutOfMemoryError XX:ReservedCodeCacheSize=512M XX:PerMethodRecompilationCutoff=10000 \
      XX:PerBytecodeRecompilationCutoff=10000 Djdk.attach.allowAttachSelf=true Djdk.nio.maxCachedBufferSize=2000000
    # Newer releases do not start without it.
    ((JAVA < 25)) || echo --add-modules=jdk.incubator.vector
    if [[ $DISTRIBUTION == prestosql ]]; then
      for opens in java.lang java.nio java.util sun.nio.ch; do echo "--add-opens=java.base/$opens=ALL-UNNAMED"; done
    fi
  } >"$etc/jvm.config"
  umask 077
  general >"$etc/config.properties"
  if [[ ${CONF[role]} == coordinator ]]; then of_coordinator; else of_worker; fi
  first_catalogs "$etc"
  [[ -z ${CONF[exchange]} ]] || tolerate_faults "$etc"
  if [[ -n ${CONF[license]} ]]; then
    input=presto.licenseUri fetch "${CONF[license]}" "$etc/starburstdata.license" "${CONF[license_sha256]}"
  fi
  user_configuration "$etc"
  if [[ ${CONF[role]} == coordinator ]]; then
    user_of_metrics "$etc"
    [[ ${CONF[catalog_management]} != dynamic ]] || keep_catalogs "$etc"
  fi
  umask 022
  readable_by presto "$etc"
  # Trino stores the catalogs that it makes while it runs.
  chown -R presto "$etc/catalog" "$HOME_DIR/data"
}

# Where Trino asks for passwords, it refuses the requests for metrics, too, unless they have a user of their own. Not with
# access rules of the user's: those may deny that user, and with it the workers, which ask whether they are registered.
user_of_metrics() {
  local file=$1/config.properties
  [[ ${CONF[metrics]} == yes && -n ${CONF[certificate]} && ! -e $1/access-control.properties ]] || return 0
  grep -q '^ *http-server.authentication.type' "$file" || return 0
  grep -qE '^ *(management.user|access-control.config-files) *=' "$file" || echo management.user=metrics >>"$file"
}

# Who may create a catalog may send the secrets of others to a server of his own. So nobody may, whatever else the user's rules
# or, without any, Trino's allow: the first rule is for this node itself, whose queries nobody sees. A request must pass all
# access controls, so what is allowed here is left to the others.
keep_catalogs() {
  local etc=$1 file=$1/config.properties rules=$1/catalog-rules.properties
  echo '{"catalogs": [{"user": "(?!)", "allow": "owner"}, {"allow": "all"}], "system_information": [{"allow": ["read", "write"]}],
"functions": [{"privileges": ["OWNERSHIP", "EXECUTE", "GRANT_EXECUTE"]}], "procedures": [{"privileges": ["EXECUTE", "GRANT_EXECUTE"]}],
"queries": [{"queryOwner": "catalogs-[0-9a-f]{32}", "allow": []}, {"allow": ["execute", "view", "kill"]}],
"impersonation": [{"new_user": ".*"}],
"authorization": [{"new_user": ".*", "allow": true}, {"new_role": ".*", "allow": true}]}' >"$etc/rules.json"
  printf '%s\n' access-control.name=file "security.config-file=$etc/rules.json" security.refresh-period=1s >"$rules"
  if grep -q '^ *access-control.config-files *=' "$file"; then
    sed -i "s|^ *access-control.config-files *=.*|&,$rules|" "$file"
  else
    [[ -e $etc/access-control.properties ]] || echo access-control.name=default >"$etc/access-control.properties"
    echo "access-control.config-files=$etc/access-control.properties,$rules" >>"$file"
  fi
}

general() {
  local uri=http://$CLIENT:${CONF[port]} key
  # Among the words of a command a failure would not end the boot.
  key=$(secret "${CONF[shared_secret]}")
  # A coordinator is its own discovery server. Workers announce themselves to whoever holds the clients' address.
  [[ ${CONF[role]} != coordinator ]] || uri=http://$ADDRESS:${CONF[port]}
  printf '%s\n' "coordinator=$([[ ${CONF[role]} == coordinator ]] && echo true || echo false)" \
    "http-server.http.port=${CONF[port]}" "discovery.uri=$uri" \
    "internal-communication.shared-secret=$key"
  [[ ${CONF[catalog_management]} != dynamic ]] || echo catalog.management=dynamic
}

of_coordinator() {
  # 20 GB for a query on the whole cluster are the default, however many workers there are. What a query may take of a node,
  # 30 % of its heap, is the limit that grows with them.
  # A query without any worker waits for one, by default for five minutes, which a boot can take.
  printf '%s\n' node-scheduler.include-coordinator=false query.max-memory=100TB \
    query-manager.required-workers-max-wait=15m >>"$etc/config.properties"
  [[ $DISTRIBUTION == trino ]] || echo 'discovery-server.enabled=true' >>"$etc/config.properties"
  [[ -n ${CONF[certificate]:-} ]] || return 0
  [[ $DISTRIBUTION != prestodb ]] || fail 'presto.https needs Trino, Starburst or PrestoSQL: PrestoDB reads no PEM'
  secret "${CONF[certificate]}" >"$etc/tls.pem"
  [[ $(grep -cE 'BEGIN (CERTIFICATE|.*PRIVATE KEY)' "$etc/tls.pem") -ge 2 ]] ||
    fail 'the secret of presto.https.certificateSecretArn holds no certificate chain and private key as PEM'
  # HTTP stays: nodes and the watch of this one use it, and the security group keeps clients away from it.
  printf '%s\n' http-server.https.enabled=true "http-server.https.port=${CONF[https_port]}" \
    "http-server.https.keystore.path=$etc/tls.pem" >>"$etc/config.properties"
}

# Trino repeats the tasks of a worker that is gone, with what other tasks left in S3.
tolerate_faults() {
  [[ $DISTRIBUTION == trino ]] || fail 'presto.exchangeUri needs Trino or Starburst'
  echo retry-policy=TASK >>"$1/config.properties"
  {
    printf '%s\n' exchange-manager.name=filesystem "exchange.base-directories=${CONF[exchange]%/}" \
      "exchange.s3.region=$AWS_DEFAULT_REGION" exchange.s3.path-style-access=true
    [[ -z ${CONF[s3_endpoint]} ]] || echo "exchange.s3.endpoint=${CONF[s3_endpoint]}"
    s3_variables exchange.s3
  } >"$1/exchange-manager.properties"
}

# Draining asks for a permission that the default denies. It is given to a user whose name only this node knows, on
# workers only; reading is left to all, as by default, for the metrics. PrestoDB asks for none.
of_worker() {
  # An announcement to a coordinator that is gone must not hang for a minute, for then another one has the address. Newer
  # releases wait for three seconds by themselves.
  [[ $DISTRIBUTION$LISTED != trinonode ]] ||
    printf 'discovery.http-client.%s\n' connect-timeout=2s idle-timeout=4s request-timeout=4s >>"$etc/config.properties"
  [[ $DISTRIBUTION != prestodb ]] || return 0
  printf 'drain-%s' "$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')" >"$HOME_DIR/drain-user"
  printf '{"system_information": [{"user": "%s", "allow": ["read", "write"]}, {"allow": ["read"]}]}\n' "$(<"$HOME_DIR/drain-user")" >"$etc/drain.json"
  printf '%s\n' access-control.name=file "security.config-file=$etc/drain.json" >"$etc/access-control.properties"
}

# Answers of members of the cluster, to members only: ADDRESS and PATH, below /v1 unless it begins with a slash.
# The token is the one that they show each other,
# made from the shared secret. A user's name beside it would be an impersonation, which a coordinator refuses.
presto_api() {
  local path=$2
  [[ $path == /* ]] || path=/v1/$path
  python3 - "http://$1:${CONF[port]}$path" "$INSTANCE" "$HOME_DIR/presto/etc/config.properties" "$HEADER" "$SIGNED" <<'PYTHON'
import base64, hashlib, hmac, json, sys, time, urllib.request
def part(data): return base64.urlsafe_b64encode(data).rstrip(b'=')
url, node, file, header, signed = sys.argv[1:]
secret = dict(l.strip().split('=', 1) for l in open(file) if '=' in l)['internal-communication.shared-secret'].encode()
key = hashlib.sha256(secret).digest()
if signed == 'hkdf':
    key = hmac.digest(hmac.digest(b'', secret, 'sha256'), b'internal-communication\1', 'sha256')
token = part(b'{"alg":"HS256"}') + b'.' + part(json.dumps({'sub': node, 'exp': int(time.time()) + 60}).encode())
token += b'.' + part(hmac.digest(key, token, 'sha256'))
request = urllib.request.Request(url, headers={f'X-{header}-Internal-Bearer': token.decode()})
sys.stdout.buffer.write(urllib.request.urlopen(request, timeout=10).read())
PYTHON
}

presto_answers() { curl -sf -m "${2:-5}" "http://${1:-127.0.0.1}:${CONF[port]}/v1/info" | grep -q '"starting":false'; }

# Whether coordinator and Alluxio master list this worker.
registered() {
  local master
  presto_api "$CLIENT" "$LISTED" | grep -qF "//$ADDRESS:" || return 1
  for master in ${MASTERS//,/ }; do
    curl -sf -m 5 "http://$master:19999/api/v1/master/info" | grep -qF "\"$ADDRESS\"" && return 0
  done
  return 1
}

boot_presto() {
  local own java input=presto.packageUri
  local -a usual
  step 'finding the coordinators'
  own=$(slots_of Coordinators)
  MASTERS=$(addresses "$own")
  CLIENT=$(client_address "$own")
  METASTORE=$(addresses "$(slots_of Metastore)")
  if [[ ${CONF[role]} == coordinator && -n $MASTERS ]]; then
    step 'taking a slot'
    # The one before may drain for long; CloudFormation waits an hour at most.
    retry 360 10 take_slot "$own" || fail 'no slot is free'
  fi
  MASTERS=${MASTERS:-$ADDRESS}
  CLIENT=${CLIENT:-${MASTERS%%,*}}
  step 'installing packages'
  # By the last one a coordinator that leaves refuses new queries.
  packages java-17-amazon-corretto-headless python3 unzip iptables-nft
  id presto >/dev/null 2>&1 || useradd --system --home-dir "$HOME_DIR" presto
  # Presto does not run as root, and its ports may be below 1024.
  sysctl -qw net.ipv4.ip_unprivileged_port_start=0
  # Their lines in engine.txt and alluxio.txt take the place of these words when the template is made.
  usual=(DEFAULT_PRESTO)
  if [[ -n ${CONF[version]} ]]; then
    input=presto.version
    release "${CONF[version]}"
    [[ ${usual[0]} == *"-${CONF[version]}.tar.gz" ]] ||
      usual=("https://github.com/trinodb/trino/releases/download/${CONF[version]}/trino-server-${CONF[version]}.tar.gz" "$SUM")
    CONF[presto]=${usual[0]} CONF[presto_sha256]=${CONF[presto_sha256]:-${usual[1]}}
  fi
  unpack "$HOME_DIR/presto" "${CONF[presto]}" "${CONF[presto_sha256]}" "${usual[@]}"
  input=alluxio.packageUri unpack "$HOME_DIR/alluxio" "${CONF[alluxio]}" "${CONF[alluxio_sha256]}" DEFAULT_ALLUXIO
  distribution
  packages "java-$JAVA-amazon-corretto-headless"
  step 'configuring'
  memory
  [[ ${CONF[role]} != worker ]] || data_disks
  configure_alluxio
  configure_presto
  # Before Trino serves: workers then have the logins of its catalogs.
  [[ ${CONF[role]} == worker || ${CONF[catalog_management]} != dynamic ]] || offer_list
  step 'running the bootstrap script'
  user_script
  leave_out_missing_agents "$HOME_DIR/presto/etc/jvm.config"
  if [[ ${CONF[role]} == coordinator ]]; then
    step 'asking the under-store and the metastore'
    root_mount_writable
    catalog_answers
  fi
  start_alluxio
  step 'starting Presto'
  java=$(java_home "$JAVA")
  # After a crash of the machine its number may be another process's.
  service presto presto "/bin/bash -c 'rm -f $HOME_DIR/data/var/run/launcher.pid; . $HOME_DIR/presto/etc/secrets.sh; exec $HOME_DIR/presto/bin/launcher run'" \
    "JAVA_HOME=$java" "PATH=$java/bin:/usr/bin:/bin" LANG=C.UTF-8
  retry 120 5 presto_starts || fail 'Presto does not answer'
  printf '%s\n' "$MASTERS" "$CLIENT" "$HEADER" "$SIGNED" "$METASTORE" >"$HOME_DIR/cluster"
  if [[ ${CONF[role]} == coordinator ]]; then
    ! holds_clients || answer_clients
  else
    step 'registering'
    retry 120 5 registered || fail 'coordinator and Alluxio master do not know this worker'
  fi
}
