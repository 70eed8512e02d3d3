# What lies under the root mount is read through Alluxio's S3 interface on this node, so that tables keep their locations at
# s3://; all else is read from S3 itself, where the distribution can tell the two apart.
# Delta Lake goes past Alluxio, which ignores the condition (If-None-Match) that lets only one of two writers commit.
properties_s3() {
  local etc=$1 connector=$2 proxy=http://127.0.0.1:39999/api/v1/s3 files prefix=hive.s3
  for files in $FILES; do echo "fs.$files.enabled=true"; done
  if [[ $connector == delta_lake ]]; then
    [[ $FILES != *native-s3* ]] || { prefix=s3 && echo "s3.region=$AWS_DEFAULT_REGION"; }
    echo "$prefix.path-style-access=true"
    [[ -z ${CONF[s3_endpoint]} ]] || echo "$prefix.endpoint=${CONF[s3_endpoint]}"
    s3_keys
    s3_variables $prefix
  elif [[ $FILES == *native-s3* ]]; then
    # Alluxio answers the end of an upload when it has written the whole file. Who asks again meanwhile has it written again.
    printf '%s\n' s3.path-style-access=true s3.socket-read-timeout=10m \
      "s3.region=$AWS_DEFAULT_REGION" s3.security-mapping.enabled=true "s3.security-mapping.config-file=$etc/s3.json"
    [[ -z ${CONF[s3_endpoint]} ]] || echo "s3.endpoint=${CONF[s3_endpoint]}"
    s3_keys
    s3_variables s3
    # The first mapping that fits is taken. The interface wants a name, and no secret.
    printf '{"mappings": [{"prefix": "%s/", "endpoint": "%s", "region": "%s", "accessKey": "presto", "secretKey": "presto"}, {"useClusterDefault": true}]}\n' \
      "${CONF[root_mount]%/}" "$proxy" "$AWS_DEFAULT_REGION" >"$etc/s3.json"
  else
    printf 'hive.s3.%s\n' "endpoint=$proxy" path-style-access=true ssl.enabled=false aws-access-key=presto aws-secret-key=presto
  fi
}

# As variables: Trino hides nothing in the text of a statement that makes a catalog.
s3_variables() {
  [[ -z $S3_ACCESS ]] || printf '%s\n' "$1.aws-access-key=\${ENV:S3_ACCESS}" "$1.aws-secret-key=\${ENV:S3_SECRET}"
}

properties_glue() {
  printf 'hive.metastore.glue.%s\n' "region=$AWS_DEFAULT_REGION" "default-warehouse-dir=${CONF[root_mount]%/}/warehouse"
}

properties_metastore() { echo "hive.metastore.uri=thrift://$(metastore_place)"; }

# The list of the input `catalogs`. Where Trino takes changes of it while it runs, it stands in a secret, whose ARN is here.
catalog_list() {
  if [[ ${CONF[catalogs]} != arn:* ]]; then
    echo "${CONF[catalogs]}"
  else
    secret "${CONF[catalogs]}" || log 'the list of catalogs cannot be read'
  fi
}

# Files of the catalogs in a list: `[NAME]` begins one, `|` ends a line, and `!` stands before what only a node knows. Without
# the password of its database a catalog is left out, and a line in 3 says so.
catalogs() {
  local etc=$1 folder=$2 line name file=/dev/null login password user connector=''
  while IFS= read -r -d '|' line; do
    case $line in
      '') ;;
      \[*) name=${line:1:-1} file=$folder/$name.properties ;;
      '!login '*)
        # Another user or secret gives another name: Trino reads a file once. A role that was made just now may be refused.
        login=$etc/$name.$(digest <<<"$line").login
        read -r _ password user <<<"$line"
        if [[ -s $login ]] || password=$(retry 6 5 secret "$password" password); then
          [[ -s $login ]] || printf 'connection-user=%s\nconnection-password=%s\n' "$user" "$(java_text "$password")" >"$login"
          printf '%s\n' credential-provider.type=FILE "connection-credential-file=$login"
        else
          rm "$file"
          file=/dev/null
          echo "catalogs.$name is left out: its secret cannot be read" >&3
        fi
        ;;
      !*) "properties_${line:1}" "$etc" "$connector" ;;
      connector.name=*) connector=${line#*=} && echo "$line" ;;
      *) echo "$line" ;;
    esac >>"$file"
  done <<<"$3"
}

# In Java's properties every character of a text can stand by its number.
java_text() { printf %s "$1" | iconv -f utf-8 -t utf-16be | od -An -v -tx2 --endian=big | tr -d '\n' | sed 's/ /\\u/g'; }

# The cluster's own catalog, and those of the input. Trino gets other secrets than passwords of databases as variables.
first_catalogs() {
  local etc=$1 arn key line own="[hive]|connector.name=hive|!s3|!metastore|"
  [[ $DISTRIBUTION == trino ]] || own=${own/=hive/=hive-hadoop2}
  case ${CONF[metastore]} in
    none) own='' ;;
    glue) own=${own/!metastore/hive.metastore=glue|!glue} ;;
  esac
  {
    s3_keys
    printf 'export S3_ACCESS=%q S3_SECRET=%q\n' "$S3_ACCESS" "$S3_SECRET"
    for arn in ${CONF[catalog_secrets]//,/ }; do
      key=password
      [[ $arn != *#username ]] || key=username
      printf 'export CATALOG_%s=%q\n' "$(printf %s "$arn" | digest)" \
        "$(secret "${arn%#username}" $key || status "catalogs: $arn cannot be read" >&2)"
    done
    [[ -z ${CONF[passwords]} ]] || secret "${CONF[passwords]}" | python3 -X utf8 -c 'import json, shlex, sys
for name, value in json.loads(sys.stdin.readlines()[0].strip() or "{}").items(): print("export", shlex.quote(f"{name}={value}"))'
  } >"$etc/secrets.sh"
  # Trino would log the values of these variables with the other properties of their catalogs.
  [[ -z ${CONF[catalog_secrets]}${CONF[passwords]} ]] || printf '%s=WARN\n' Bootstrap io.trino.bootstrap >>"$etc/log.properties"
  LIST=$(catalog_list)
  mkdir "$HOME_DIR/catalogs"
  catalogs "$etc" "$HOME_DIR/catalogs" "$LIST" 3>&1 | while IFS= read -r line; do status "$line"; done
  catalogs "$etc" "$etc/catalog" "$own"
  find "$HOME_DIR/catalogs" -type f -exec cp -t "$etc/catalog" {} +
  printf %s "$LIST" >"$HOME_DIR/catalogs.list"
}

# Trino does not start with a catalog that its connector refuses, but tries all others first: its log has those that were loaded
# and not added. The service starts again by itself.
presto_starts() {
  local name
  presto_answers && return
  while read -r name; do
    # A file that is gone already was told.
    [[ $LIST == *"[$name]"* ]] && runuser -u presto -- rm "$HOME_DIR/presto/etc/catalog/$name.properties" 2>/dev/null &&
      status "catalogs.$name is left out: Presto refuses it"
  done < <(awk '/-- Loading catalog/ { refused = refused name "\n"; name = $(NF - 1) }
    /-- Added catalog/ { name = "" }
    /ERROR\tmain/ { print refused name; refused = name = "" }' /var/log/starburst/presto.log 2>/dev/null)
  return 1
}

# Where a coordinator says which list it has. Workers ask there, as AWS charges for each call of Secrets Manager.
readonly LIST_PORT=39998

digest() { sha256sum | cut -c -8; }

offer_list() {
  install -d -m 755 "$HOME_DIR/public"
  # As it stands in the secret.
  [[ ${CONF[catalogs]} == arn:* ]] || LIST+='|'
  printf %s "$LIST" | digest >"$HOME_DIR/public/list"
  service catalogs presto "/bin/bash -c 'exec python3 -m http.server $LIST_PORT --directory $HOME_DIR/public 2>/dev/null'"
}

# Whether a coordinator has another list than this worker.
list_changed() {
  local master said own
  own=$(digest <"$HOME_DIR/catalogs.list")
  for master in ${MASTERS//,/ }; do
    said=$(curl -sf -m 3 "http://$master:$LIST_PORT/list") && [[ $said != "$own" ]] && return 0
  done
  return 1
}

# Takes a changed list while Trino runs. Workers only need the logins, and before the coordinators: Trino sends them all else.
# `catalogs` is what Trino has, and `catalogs.list` the list that it came from.
look_after_catalogs() {
  local list had old=$HOME_DIR/catalogs new=$HOME_DIR/catalogs.new etc=$HOME_DIR/presto/etc file said told=''
  [[ ${CONF[role]} == coordinator ]] || list_changed || return 0
  list=$(secret "${CONF[catalogs]}") || return 0
  had=$(<"$old.list")
  # A coordinator says once after its boot which catalogs do not answer.
  [[ $list != "$had" || ${CONF[role]} == coordinator && ! -e $old.told ]] || return 0
  [[ ${CONF[role]} != coordinator ]] || printf %s "$list" | digest >"$HOME_DIR/public/list"
  distribution
  umask 077
  rm -rf "$new"
  mkdir "$new"
  said=$(catalogs "$etc" "$new" "$list" 3>&1)
  for file in "$etc"/*.login "$etc/s3.json"; do [[ ! -e $file ]] || readable_by presto "$file"; done
  if [[ ${CONF[role]} == coordinator ]]; then
    if has_address "$CLIENT"; then
      # Trino begins no statement without a worker.
      presto_api "$ADDRESS" "$LISTED" | grep -o '//[0-9.]*' | grep -qvxF "//$ADDRESS" || return 0
      # The workers fetch the logins first.
      [[ $list == "$had" || $list != *'!login '* ]] || sleep 10
      # What fails halfway is done again at the next look.
      : >"$old.list"
      told=$(change_catalogs "$old" "$new" "$etc/rules.json") || return 0
    elif [[ $list != "$had" ]]; then
      # A standby has no workers, and nobody's queries: it starts with the new files.
      find "$old" -name '*.properties' -printf '%f\0' | (cd "$etc/catalog" && xargs -0r runuser -u presto -- rm -f)
      rm -rf "$old"
      cp -r "$new" "$old"
      tar -C "$new" -c . | runuser -u presto -- tar -C "$etc/catalog" -x
      systemctl restart presto
    fi
    said=$(printf '%s\n' "$said" "$told" | sed '/^$/d' | paste -sd ';')
    log "catalogs: ${said:-all answer}"
    tag starburst:catalogs "$(printf %s "$list" | digest)${said:+: $said}"
    touch "$old.told"
  fi
  printf %s "$list" >"$old.list"
}

# Drops and creates what differs between two folders, and keeps the first one as Trino is. Then it asks each catalog for its
# schemas, and prints a line for each one that does not answer. The rules allow the changes to one user, and to nobody
# afterwards. Meanwhile nobody may read system information: /v1/resourceGroupState names the users of all running queries.
change_catalogs() {
  python3 - "$@" "http://127.0.0.1:${CONF[port]}/v1/statement" <<'PYTHON'
import concurrent.futures, json, os, re, sys, time, urllib.request as web
had, wanted, rules, uri = sys.argv[1:]
user = 'catalogs-' + os.urandom(16).hex()
def allow(name):
    text = json.load(open(rules))
    text['catalogs'][0]['user'] = name
    text['system_information'][0]['allow'] = [] if name == user else ['read', 'write']
    json.dump(text, open(rules + '.new', 'w'))
    os.chmod(rules + '.new', 0o644)
    os.replace(rules + '.new', rules)
def files(folder): return {name[:-11]: open(f'{folder}/{name}').read() for name in os.listdir(folder)}
def run(sql):
    at, data, head, begun = uri, sql.encode(), {'X-Trino-User': user}, time.time()
    while at:
        spent = time.time() - begun
        time.sleep(spent / 20)
        if spent > 60:
            web.urlopen(web.Request(at, headers=head, method='DELETE'), timeout=9)
            return 'no answer within a minute'
        answer = json.load(web.urlopen(web.Request(at, data, head), timeout=99))
        if 'error' in answer:
            said = answer['error']['message']
            said = re.sub(r'(?i)(?<=://)[^/\s]*@|(?<=password=)\S*', '', said).replace(';', ',')
            said = re.search(r'1\) (?:Error: )?(.*)', said) or re.match('(?:Error listing schemas for [^:]*: )?(.*)', said)
            return said[1][:90]
        at, data = answer.get('nextUri'), None
def tell(name, said):
    if said: print(f'catalogs.{name}: {said}')
    return said
def plain(text):
    text = re.sub(r'\\(u....|.)', lambda found: chr(int(found[1][1:], 16)) if found[1][1:] else found[1], text)
    return "'" + text.encode('utf-16', 'surrogatepass').decode('utf-16').replace("'", "''") + "'"
def create(name, text):
    lines = dict(line.split('=', 1) for line in text.splitlines())
    connector = lines.pop('connector.name')
    rest = ', '.join(f'"{key}" = {plain(value)}' for key, value in lines.items())
    return f'CREATE CATALOG "{name}" USING {connector}' + (rest and f' WITH ({rest})')
def change(name):
    file = f'{had}/{name}.properties'
    tell(name, run(f'DROP CATALOG IF EXISTS "{name}"'))
    if name in old: os.remove(file)
    if name in new:
        if tell(name, run(create(name, new[name]))): del new[name]
        else: open(file, 'w').write(new[name])
old, new = files(had), files(wanted)
other = {name for name in {*old, *new} if old.get(name) != new.get(name)}
try:
    if other:
        allow(user)
        time.sleep(2)
        for name in sorted(other): change(name)
finally: allow('(?!)')
user = 'catalogs-' + os.urandom(16).hex()
names = sorted(new)
with concurrent.futures.ThreadPoolExecutor(64) as pool:
    for answer in zip(names, pool.map(lambda name: run(f'SHOW SCHEMAS FROM "{name}"'), names)): tell(*answer)
PYTHON
}

# Host and port of the metastore: the user's, or the stack's own.
metastore_place() {
  local port=${CONF[metastore_port]}
  if [[ ${CONF[metastore]} == external ]]; then
    ((port)) || port=9083
    echo "${CONF[metastore_host]}:$port"
  else
    echo "$METASTORE:9083"
  fi
}

# A metastore of the user's, or the stack's own, takes connections.
catalog_answers() {
  local place times=120
  case ${CONF[metastore]} in
    none | glue) return 0 ;;
    # All others boot at the same time.
    external) times=12 ;;
  esac
  place=$(metastore_place)
  retry "$times" 5 listens "${place%:*}" "${place##*:}" || fail "hiveMetastore: nothing answers at $place"
}

listens() { timeout 3 bash -c ": <\"/dev/tcp/\$0/\$1\"" "$1" "$2" 2>/dev/null; }

# Alluxio starts with a root mount that it may not write, and fails at the first table; an empty folder it does not mount
# a second time, so that folder gets an object of its own name, as the console of S3 makes it.
root_mount_writable() {
  local uri=${CONF[root_mount]%/} probe said bucket
  local -a at=()
  [[ -z ${CONF[s3_endpoint]} ]] || at=(--endpoint-url "${CONF[s3_endpoint]}")
  s3_keys
  probe=$uri/.starburst-$INSTANCE bucket=${uri#s3://}
  said=$(
    if [[ -n $S3_ACCESS ]]; then
      export AWS_ACCESS_KEY_ID=$S3_ACCESS AWS_SECRET_ACCESS_KEY=$S3_SECRET
    fi
    {
      aws s3 cp "${at[@]}" - "$probe" </dev/null && aws s3 ls "${at[@]}" "$probe" && aws s3 rm "${at[@]}" "$probe" &&
        { [[ $bucket != */* ]] || aws s3api put-object "${at[@]}" --bucket "${bucket%%/*}" --key "${bucket#*/}/"; }
    } 2>&1
  ) || fail "alluxio.s3RootMount ${CONF[root_mount]} cannot be written: ${said##*: }"
}
