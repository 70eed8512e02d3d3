#!/bin/bash
set -Eeuo pipefail
umask 022
readonly HOME_DIR=/opt/starburst
readonly DATA=/var/lib/starburst
declare -A NAMES=(
  [coordinator]='role resource stack logs metrics session_manager mirror count port version presto presto_sha256 alluxio alluxio_sha256 root_mount properties properties_secret s3_endpoint s3_access_key_secret s3_secret_key_secret node_secrets revision shared_secret metastore metastore_host metastore_port license license_sha256 exchange script script_sha256 configuration configuration_sha256 catalog_management catalog_secrets catalogs passwords passwords_revision https_port certificate certificate_revision'
  [metastore]='role resource stack logs metrics session_manager mirror metastore host port user database password_secret password_revision driver driver_sha256 root_mount s3_endpoint s3_access_key_secret s3_secret_key_secret node_secrets revision'
  [superset]='role resource stack logs metrics session_manager mirror superset_sha256 port metastore password_secret'
  [worker]='role resource stack logs metrics session_manager mirror count port version presto presto_sha256 alluxio alluxio_sha256 root_mount properties properties_secret s3_endpoint s3_access_key_secret s3_secret_key_secret node_secrets revision shared_secret metastore metastore_host metastore_port license license_sha256 exchange script script_sha256 configuration configuration_sha256 catalog_management catalog_secrets catalogs passwords passwords_revision storage storage_percent volume market'
)
declare -A CONF=()
STEP=start TOKEN=''
log() { printf '%s %s\n' "$(date -u +%FT%TZ)" "$*"; }
shown() { sed -E 's|://[^/]*@|://|; s|\?.*||' <<<"$1"; }
metadata() {
  local uri=http://169.254.169.254/latest/$1
  [[ -n $TOKEN ]] || new_token
  curl -sf -m 5 -H "X-aws-ec2-metadata-token: $TOKEN" "$uri" || {
    new_token
    curl -sf -m 5 -H "X-aws-ec2-metadata-token: $TOKEN" "$uri"
  }
}
new_token() {
  TOKEN=$(curl -sf -m 5 -X PUT -H 'X-aws-ec2-metadata-token-ttl-seconds: 900' http://169.254.169.254/latest/api/token)
  TOKEN_SINCE=$SECONDS
}
read_configuration() {
  local line names
  local -a settings
  mapfile -t settings <"$HOME_DIR/node.conf"
  names=${NAMES[${settings[0]#role=}]}
  for line in $names; do CONF[$line]=''; done
  if [[ $(printf '%s\n' "${settings[@]%%=*}" | paste -sd ' ') != "$names" ]] ||
    grep -q '[[:cntrl:]]' "$HOME_DIR/node.conf"; then
    settings=("${settings[@]:0:3}")
  fi
  for line in "${settings[@]}"; do CONF[${line%%=*}]=${line#*=}; done
  new_token
  INSTANCE=$(metadata meta-data/instance-id)
  ADDRESS=$(metadata meta-data/local-ipv4)
  AWS_DEFAULT_REGION=$(metadata meta-data/placement/region)
  export AWS_DEFAULT_REGION AWS_RETRY_MODE=standard AWS_MAX_ATTEMPTS=10
  export AWS_METADATA_SERVICE_TIMEOUT=5 AWS_METADATA_SERVICE_NUM_ATTEMPTS=5
}
status() {
  log "status: $1"
  echo "starburst: $1" >/dev/console || true
  tag starburst:status "$1"
}
tag() {
  local text=${2//[\"\\]/}
  timeout 30 aws ec2 create-tags --resources "$INSTANCE" --tags "Key=$1,Value=\"${text:0:256}\"" || true
}
signal() {
  aws cloudformation signal-resource --stack-name "${CONF[stack]}" --logical-resource-id "${CONF[resource]}" \
    --unique-id "$INSTANCE" --status "$1" || { log "CloudFormation did not take the signal $1" && return 1; }
}
fail() {
  local reason=$1 kept=$HOME_DIR/reason
  trap - ERR
  if [[ $BASHPID != "$$" ]]; then
    [[ -s $kept ]] || echo "$reason" >"$kept"
    exit 1
  fi
  [[ -s $kept ]] && reason=$(<"$kept")
  status "boot failed: $STEP: $reason"
  signal FAILURE || { sleep 120 && unhealthy; }
  watch_over || true
  exit 1
}
step() {
  STEP=$1
  log "step: $1"
}
retry() {
  local times=$1 pause=$2 i
  shift 2
  for ((i = 0; i < times; i++)); do
    "$@" && return 0
    sleep "$pause"
  done
  return 1
}
unhealthy() {
  aws autoscaling set-instance-health --instance-id "$INSTANCE" --health-status Unhealthy ||
    log 'the group did not take that this node is unhealthy'
}
secret() {
  local key stage version text
  IFS=: read -r _ _ _ _ _ _ _ key stage version <<<"$1"
  text=$(aws secretsmanager get-secret-value --secret-id "$(cut -d : -f -7 <<<"$1")" ${stage:+"--version-stage=$stage"} \
    ${version:+"--version-id=$version"} --query SecretString --output text) || return
  [[ -n $key${2:-} ]] || { printf '%s\n' "$text" && return; }
  printf %s "$text" | python3 -X utf8 -c 'import json, sys
named, usual = sys.argv[1:]
text = sys.stdin.read()
try: value = json.loads(text)[named or usual]
except (ValueError, KeyError, TypeError): value = sys.exit(f"the secret has no key {named}") if named else text
print(value if isinstance(value, str) else json.dumps(value))' "$key" "${2:-}"
}
readable_by() {
  chown -R "root:$(id -g "$1")" "$2"
  chmod -R g=rX,o= "$2"
}
user_configuration() {
  local etc=$1 own=$HOME_DIR/configuration input=presto.${CONF[role]}Configuration
  [[ -n ${CONF[configuration]} ]] || return 0
  cp "$etc/access-control.properties" "$own.access" 2>/dev/null || true
  fetch "${CONF[configuration]}" "$own.zip" "${CONF[configuration_sha256]}"
  unzip -q -o "$own.zip" -d "$own" || fail "$input: ${CONF[configuration]} is no zip archive"
  [[ -d $own/etc ]] || fail "$input: ${CONF[configuration]} has no etc/ at its top"
  leave_out_computed "$own/etc"
  merge "$own/etc" "$etc"
  ! grep -qE '^ *http-server\.http\.enabled *= *false' "$etc/config.properties" ||
    fail "$input sets http-server.http.enabled=false, and over HTTP the node is watched"
  grep -qxF "http-server.http.port=${CONF[port]}" "$etc/config.properties" ||
    fail "$input sets http-server.http.port: set presto.httpPort instead"
  if [[ -e "$own.access" ]] && { ! cmp -s "$own.access" "$etc/access-control.properties" ||
    grep -q '^ *access-control.config-files' "$etc/config.properties"; }; then
    fail "$input sets access control, which permits draining: it belongs to presto.coordinatorConfiguration"
  fi
}
leave_out_computed() {
  local file names='coordinator|discovery\.uri|discovery-server\.enabled|node\.(id|data-dir|internal-address)'
  for file in "$1"/{config,node}.properties; do
    [[ ! -e $file ]] || sed -Ei "/https:/b; /^\s*($names)[=:[:space:]]/d" "$file"
  done
}
leave_out_missing_agents() {
  local line
  while IFS= read -r line || [[ -n $line ]]; do
    if [[ $line =~ ^\ *-(agentpath|javaagent):(/[^=[:space:]]*) && ! -e ${BASH_REMATCH[2]} ]]; then
      log "jvm.config: the agent ${BASH_REMATCH[2]} does not exist and is left out" >&2
    else
      printf '%s\n' "$line"
    fi
  done <"$1" >"$HOME_DIR/jvm.config"
  cat "$HOME_DIR/jvm.config" >"$1"
  rm "$HOME_DIR/jvm.config"
}
merge() {
  local from=$1 to=$2 file name
  while IFS= read -r -d '' file; do
    name=${file#"$from"/}
    mkdir -p "$(dirname "$to/$name")"
    case $name in
      jvm.config) cat "$file" >>"$to/$name" ;;
      *.properties)
        touch "$to/$name"
        awk -F' *= *' 'NR == FNR { own[$1]; print; next } !($1 in own)' "$file" "$to/$name" >"$to/$name.new"
        mv "$to/$name.new" "$to/$name"
        ;;
      *) cp "$file" "$to/$name" ;;
    esac
  done < <(find "$from" -type f -print0)
}
user_script() {
  local own=$HOME_DIR/user-script.sh
  [[ -n ${CONF[script]} ]] || return 0
  (umask 077 && input=presto.bootstrapScript fetch "${CONF[script]}" "$own" "${CONF[script_sha256]}")
  bash "$own" "${CONF[role]}" || fail "presto.bootstrapScript ended with status $?"
  rm "$own"
}
fetch() {
  local uri=$1 file=$2 sha256=${3:-} mirror=${CONF[mirror]:-}
  if [[ -n $mirror && $uri != s3://* ]]; then
    uri="${mirror%/}/${uri##*/}"
    if [[ -z $sha256 ]]; then
      [[ -s $HOME_DIR/SHA256SUMS ]] || aws s3 cp --quiet "${mirror%/}/SHA256SUMS" "$HOME_DIR/SHA256SUMS"
      sha256=$(awk -v name="${uri##*/}" '$2 == name { print $1 }' "$HOME_DIR/SHA256SUMS")
    fi
    [[ -n $sha256 ]] || fail "the mirror has no checksum of ${uri##*/}"
  fi
  log "fetching $(shown "$uri")"
  case $uri in
    s3://*) retry 10 15 aws s3 cp --quiet "$uri" "$file" || unread "$uri" "$file" ;;
    *) curl -sSfL --connect-timeout 20 --speed-time 60 --retry 6 --retry-all-errors -o "$file" "$uri" || unread "$uri" "$file" ;;
  esac
  if [[ -n $sha256 ]]; then
    echo "$sha256  $file" | sha256sum --check --status ||
      fail "${input:-packages.mirrorUri}: $(basename "$(shown "$uri")") has another checksum than ${sha256:0:12}..."
  fi
  is_as_uploaded "$uri" "$file" || fail "${input:-}: ${uri##*/} was changed in the bucket after its upload"
}
is_as_uploaded() {
  [[ $1 =~ ^s3://[^/]+/starburst/[^/]+/[A-Za-z]+-([0-9a-f]{32})\.(zip|sh)$ ]] || return 0
  python3 -c 'import hashlib, sys
content = sys.stdin.buffer.read()
sys.exit(hashlib.sha256(len(content).to_bytes(8, "big") + content).hexdigest()[:32] != sys.argv[1])' "${BASH_REMATCH[1]}" <"$2"
}
unread() {
  local free
  free=$(df -BM --output=avail "$(dirname "$2")" | awk 'NR == 2 { print int($1) }')
  ((free >= 64)) || fail "the disk is full: $(basename "$(shown "$1")") does not fit; raise ec2.rootVolume.sizeGiB"
  fail "${input:-packages.mirrorUri}: $(shown "$1") cannot be read"
}
unpack() {
  local target=$1 asked=$2 uri=$2 sha256=$3 file
  [[ -n $asked ]] || uri=$4 sha256=$5
  [[ $uri != "$4" ]] || sha256=${sha256:-$5}
  if [[ -d $target ]]; then
    [[ -z $asked || $(cat "$target/.package" 2>/dev/null) == "$uri" ]] && return 0
    rm -rf "$target"
  fi
  file=$HOME_DIR/${uri##*/}
  fetch "$uri" "$file" "$sha256"
  mkdir -p "$target"
  tar -xf "$file" -C "$target" --strip-components=1 --no-same-owner || unread "$uri" "$target"
  echo "$uri" >"$target/.package"
  rm -f "$file"
}
packages() {
  retry 10 15 dnf -y -q install "$@" || fail "the system packages $* cannot be installed"
}
java_home() {
  local home
  for home in /usr/lib/jvm/java-"$1"-amazon-corretto*; do
    [[ -x $home/bin/java ]] && echo "$home" && return 0
  done
  fail "Java $1 is not below /usr/lib/jvm"
}
service() {
  local name=$1 user=$2 command=$3 variable
  shift 3
  cat >"/etc/systemd/system/$name.service" <<UNIT
[Unit]
After=network-online.target
[Service]
User=$user
ExecStart=$command
StandardOutput=append:/var/log/starburst/$name.log
$(for variable in "$@"; do echo "Environment=$variable"; done)
Restart=on-failure
RestartSec=10
LimitNOFILE=131072
[Install]
WantedBy=multi-user.target
UNIT
  systemctl daemon-reload
  systemctl restart "$name"
}
watch_over() {
  service starburst-watch root "/bin/bash $HOME_DIR/node.sh watch"
  systemctl enable starburst-watch
}
group() { of_group "${CONF[resource]}" "[?Instances[?InstanceId=='$INSTANCE']].AutoScalingGroupName"; }
slots() {
  aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --output text \
    --query "AutoScalingGroups[0].Tags[?Key=='starburst:slots'].Value"
}
of_group() {
  timeout "${LIMIT:-300}" aws autoscaling describe-auto-scaling-groups --output text --query "AutoScalingGroups$2" --filters \
    "Name=tag:aws:cloudformation:stack-name,Values=${CONF[stack]}" "Name=tag:aws:cloudformation:logical-id,Values=$1" | sed '/^$/d'
}
slots_of() { of_group "$1" "[].Tags[]|[?Key=='starburst:slots'].Value"; }
interfaces() {
  local part ids=()
  for part in ${1//,/ }; do
    [[ $part == eni-* ]] && ids+=("$part")
  done
  ((${#ids[@]} > 0)) || return 0
  aws ec2 describe-network-interfaces --network-interface-ids "${ids[@]}" --output text --query \
    "NetworkInterfaces[].[NetworkInterfaceId,PrivateIpAddress,PrivateIpAddresses[?Primary==\`false\`].PrivateIpAddress|[0]]" |
    sort -k 1,1 >"$HOME_DIR/interfaces"
  for part in "${ids[@]}"; do grep "^$part" "$HOME_DIR/interfaces"; done
}
addresses() { interfaces "$1" | awk '{ printf "%s%s", sep, $2; sep = "," }'; }
client_address() { interfaces "$1" | awk '$3 != "None" { print $3; exit }'; }
take_slot() {
  local list=$1 i
  local -a parts
  IFS=',' read -r -a parts <<<"$list"
  for ((i = 0; i + 1 < ${#parts[@]}; i += 2)); do
    [[ ${parts[i]} == eni-* ]] || continue
    aws ec2 attach-network-interface --instance-id "$INSTANCE" --device-index 1 \
      --network-interface-id "${parts[i]}" >/dev/null 2>&1 || continue
    SLOT=${parts[i]}
    retry 10 3 own_address || fail "the slot $SLOT has no address"
    [[ ${parts[i + 1]} != vol-* ]] || mount_volume "${parts[i + 1]}"
    printf '%s\n' "$SLOT" "$ADDRESS" "$((i / 2))" >"$HOME_DIR/slot"
    log "took slot $SLOT with address $ADDRESS"
    return 0
  done
  return 1
}
own_address() {
  ADDRESS=$(addresses "$SLOT")
  [[ -n $ADDRESS ]]
}
mount_volume() {
  retry 20 6 aws ec2 attach-volume --instance-id "$INSTANCE" --volume-id "$1" --device /dev/sdj >/dev/null ||
    fail "volume $1 cannot be attached"
  mount_disk "$DATA" "$(volume_id "$1")" /dev/xvdj
}
volume_id() { echo "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${1/-/}"; }
present() {
  local path
  for path in "$@"; do [[ ! -e $path ]] || { echo "$path" && return 0; }; done
  return 1
}
mount_disk() {
  local folder=$1 device
  shift
  device=$(retry 30 2 present "$@") || fail "the disk $1 does not appear"
  blkid "$device" >/dev/null || mkfs -t xfs -q "$device" || fail "the disk $device cannot be formatted"
  mkdir -p "$folder"
  mountpoint -q "$folder" || mount "$device" "$folder" || fail "the disk $device cannot be mounted"
}
data_disks() {
  local device volume number=''
  DISKS=''
  if [[ ${CONF[volume]} == yes ]]; then
    volume=$(aws ec2 describe-instances --instance-ids "$INSTANCE" --output text --query \
      "Reservations[0].Instances[0].BlockDeviceMappings[?DeviceName=='/dev/sdf'].Ebs.VolumeId")
    mount_disk /data "$(volume_id "$volume")" /dev/xvdf
    DISKS=/data/alluxio
  elif [[ ${CONF[storage]} == instanceStore ]]; then
    for device in $(readlink -f /dev/disk/by-id/nvme-Amazon_EC2_NVMe_Instance_Storage_AWS* | sort -u); do
      [[ -e $device ]] || fail "the instance type has no disks of its own: alluxio.workerStorage.medium cannot be instanceStore"
      mount_disk "/data$number" "$device"
      DISKS+=${DISKS:+,}/data$number/alluxio
      number=$((number + 1))
    done
  fi
  for device in ${DISKS//,/ }; do install -d -o presto "$device"; done
  [[ -z $DISKS ]] || chown presto /data
}
holds_clients() {
  local held
  [[ $CLIENT != "$ADDRESS" ]] || return 1
  held=$(metadata "meta-data/network/interfaces/macs/$(<"/sys/class/net/$(slot_device)/address")/local-ipv4s") || return 2
  ! grep -qxF "$CLIENT" <<<"$held" || return 0
  grep -qxF "$ADDRESS" <<<"$held" || return 2
  return 1
}
slot_device() {
  retry 15 2 has_address "$ADDRESS" || log "the address $ADDRESS of the slot does not appear"
  ip -o -4 address | awk -v own="$ADDRESS/" 'index($4, own) == 1 { print $2; exit }'
}
has_address() { ip -o -4 address | grep -qF " $1/"; }
answer_clients() {
  local device gateway network
  ! has_address "$CLIENT" || return 0
  device=$(slot_device)
  network=$(ip -4 route show dev "$device" scope link | awk '{ print $1; exit }')
  gateway=$(ip -4 route show default | awk '{ print $3; exit }')
  ip route replace "$network" dev "$device" table 77
  [[ -z $gateway ]] || ip route replace default via "$gateway" dev "$device" table 77
  ip rule show | grep -q 'lookup 77' || ip rule add from "$CLIENT" lookup 77
  ip address replace "$CLIENT/32" dev "$device"
  log 'this coordinator is active'
}
leave_clients() {
  ip address del "$CLIENT/32" dev "$(slot_device)" || true
  systemctl restart presto
  log 'this coordinator is a standby'
}
lost_clients() {
  local slot
  slot=$(clients_slot)
  [[ $slot != *"$SLOT"* ]] && { ((SECONDS >= SETTLED)) || [[ -n $slot && $slot != "$HOLDER" ]]; }
}
look_after_clients() {
  local held=0
  holds_clients || held=$?
  if ((held == 0)); then
    SILENT=0
    answer_clients
  elif ((held == 1)) && has_address "$CLIENT"; then
    ! lost_clients || leave_clients
  elif ((held == 2)) || presto_answers "$CLIENT" 2 || ! presto_answers; then
    SILENT=0
  elif ((SILENT == 0)); then
    SILENT=$SECONDS HOLDER=$(clients_slot)
  elif ((SECONDS - SILENT >= 30 + 5 * SLOT_NUMBER)); then
    SILENT=0
    [[ $(clients_slot) == "$HOLDER" ]] || return 0
    log 'the active coordinator is silent: taking its address'
    aws ec2 assign-private-ip-addresses --network-interface-id "$SLOT" --private-ip-addresses "$CLIENT" \
      --allow-reassignment >/dev/null && SETTLED=$((SECONDS + 120)) && answer_clients
  fi
}
clients_slot() {
  timeout 30 aws ec2 describe-network-interfaces --filters "Name=addresses.private-ip-address,Values=$CLIENT" --output text \
    --query 'NetworkInterfaces[].NetworkInterfaceId'
}
memory() {
  local total
  total=$(awk '/MemTotal/ { print int($2 / 1024) }' /proc/meminfo)
  CACHE=0
  if [[ ${CONF[role]} == worker && ${CONF[storage]} == memory ]]; then
    CACHE=$((total * ${CONF[storage_percent]:-33} / 100))
  fi
  ALLUXIO_HEAP=$((total / 16 + 512))
  PROXY_HEAP=$((total / 32 + 128))
  HEAP=$((total - total / 8 - 1024 - CACHE - ALLUXIO_HEAP - PROXY_HEAP))
  ((HEAP >= 1024)) || fail "$total MiB of memory leave $HEAP MiB for Presto, which needs 1024: choose a larger instance type or a smaller alluxio.workerStorage.percent"
}
alluxio_java() {
  local home=$HOME_DIR/alluxio opens
  printf '%s ' "$(java_home 17)/bin/java" "-Xmx$1m" "-Dalluxio.home=$home" "-Dalluxio.conf.dir=$home/conf" \
    "-Dalluxio.logs.dir=$HOME_DIR/logs" "-Dalluxio.work.dir=$HOME_DIR/work" -Dalluxio.logger.type=Console
  for opens in java.lang java.nio java.util sun.nio.ch; do
    printf -- '--add-opens=java.base/%s=ALL-UNNAMED ' "$opens"
  done
  printf -- '-cp %s' "$home/conf:$home/assembly/*"
}
configure_alluxio() {
  local conf=$HOME_DIR/alluxio/conf/alluxio-site.properties lines='' pair folder
  folder=${CONF[root_mount]#s3://*/} folder=${folder%/}
  umask 077
  {
    echo "alluxio.master.hostname=$([[ ${CONF[role]} == coordinator ]] && echo "$ADDRESS" || echo "${MASTERS%%,*}")"
    echo "alluxio.master.mount.table.root.ufs=${CONF[root_mount]}"
    printf 'alluxio.underfs.s3.%s\n' inherit.acl=false streaming.upload.{enabled=true,partition.size=5GB}
    echo 'alluxio.user.file.writetype.default=CACHE_THROUGH'
    echo 'alluxio.security.authorization.permission.enabled=false'
    echo 'alluxio.user.worker.list.refresh.interval=20s'
    echo 'alluxio.master.update.check.enabled=false'
    echo 'alluxio.web.file.info.enabled=false'
    echo "alluxio.master.journal.folder=$DATA/journal"
    echo "alluxio.master.embedded.journal.addresses=${MASTERS//,/:19200,}:19200"
    echo "alluxio.master.rpc.addresses=${MASTERS//,/:19998,}:19998"
    echo 'alluxio.master.daily.backup.enabled=true'
    echo "alluxio.master.backup.directory=/${folder:+$folder/}alluxio_backups"
    echo "alluxio.tmp.dirs=$HOME_DIR/tmp"
    echo 'alluxio.user.file.metadata.sync.interval=1min'
    printf 'alluxio.proxy.web.%s=127.0.0.1\n' hostname bind.host
    [[ ${CONF[role]} != worker ]] || worker_storage
    [[ ${CONF[s3_endpoint]} == http://* ]] || echo 'alluxio.underfs.s3.secure.http.enabled=true'
    if [[ -z ${CONF[s3_endpoint]} ]]; then
      echo "alluxio.underfs.s3.region=$AWS_DEFAULT_REGION"
    else
      echo "alluxio.underfs.s3.endpoint=${CONF[s3_endpoint]}"
      [[ ${CONF[s3_endpoint]} == *.amazonaws.com* ]] || echo 'alluxio.underfs.s3.disable.dns.buckets=true'
    fi
    secret_properties
  } >"$conf"
  IFS=',' read -r -a lines <<<"${CONF[properties]}"
  for pair in "${lines[@]}"; do echo "$pair" >>"$conf"; done
  [[ -z ${CONF[passwords]} ]] || secret "${CONF[passwords]}" | sed 1d | tr ',' '\n' >>"$conf"
  readable_by presto "$conf"
  umask 022
  echo 'log4j.logger.alluxio.web.ProxyWebServer=WARN' >>"${conf%/*}/log4j.properties"
  ln -sfn "${conf%/*}" /etc/alluxio
}
worker_storage() {
  local alias=MEM path=/mnt/ramdisk size="${CACHE}MB" commas
  if [[ ${CONF[storage]} != memory ]]; then
    alias=SSD path=$DISKS
    size=$(df -BM --output=avail "${path%%,*}" | awk -v p="${CONF[storage_percent]:-90}" 'NR == 2 { print int($1 * p / 100) "MB" }')
    commas=${path//[^,]/},
    size=${commas//,/"$size",}
  fi
  printf 'alluxio.worker.tieredstore.%s\n' "level0.alias=$alias" "level0.dirs.path=$path" "level0.dirs.quota=${size%,}"
  echo "alluxio.worker.hostname=$ADDRESS"
}
s3_keys() {
  local own=''
  [[ -z ${CONF[node_secrets]} ]] || own=$(secret "${CONF[node_secrets]}")
  { read -r S3_ACCESS; read -r S3_SECRET; read -r PROPERTIES; } <<<"$own" || true
  [[ -z ${CONF[s3_access_key_secret]} ]] || S3_ACCESS=$(secret "${CONF[s3_access_key_secret]}")
  [[ -z ${CONF[s3_secret_key_secret]} ]] || S3_SECRET=$(secret "${CONF[s3_secret_key_secret]}")
}
secret_properties() {
  s3_keys
  [[ -z $S3_ACCESS ]] || printf 's3a.accessKeyId=%s\ns3a.secretKey=%s\n' "$S3_ACCESS" "$S3_SECRET"
  [[ -z $PROPERTIES ]] || tr ',' '\n' <<<"$PROPERTIES"
  if [[ -n ${CONF[properties_secret]} ]]; then
    secret "${CONF[properties_secret]}" | python3 -c 'import json, sys
for name, value in json.load(sys.stdin).items(): print(f"{name}={value}")'
  fi
}
format_journal() {
  local -a format
  if [[ $(cat "$DATA/root_mount" 2>/dev/null) != "${CONF[root_mount]}" ]]; then
    rm -rf "$DATA/journal"
    install -d -o presto "$DATA/journal"
  fi
  read -r -a format <<<"$1 alluxio.cli.Format MASTER"
  [[ -n $(ls -A "$DATA/journal") ]] || runuser -u presto -- "${format[@]}"
  echo "${CONF[root_mount]}" >"$DATA/root_mount"
}
mount_by_name() {
  local uri=${CONF[root_mount]%/} path java
  path=/${uri#s3://}
  read -r -a java <<<"runuser -u presto -- $(alluxio_java 256)"
  named() { "${java[@]}" alluxio.cli.fs.FileSystemShell mount | grep -qE "^s3a://.* on +$path/? "; }
  named && return 0
  [[ $path != /*/* ]] || "${java[@]}" -Dalluxio.user.file.writetype.default=MUST_CACHE \
    alluxio.cli.fs.FileSystemShell mkdir "${path%/*}" || true
  "${java[@]}" alluxio.cli.fs.FileSystemShell mount --shared "$path" "s3a://${uri#s3://}/" || named
}
start_alluxio() {
  local command
  mkdir -p "$DATA/journal" "$HOME_DIR"/{logs,tmp,work}
  chown -R presto "$DATA/journal" "$HOME_DIR"/{logs,tmp,work}
  command=$(alluxio_java "$ALLUXIO_HEAP")
  step 'starting Alluxio'
  if [[ ${CONF[role]} == coordinator ]]; then
    format_journal "$command"
    service alluxio presto "$command alluxio.master.AlluxioMaster"
    retry 60 5 masters_answer || fail 'the Alluxio masters have no leader, or this one is not among them'
    retry 5 10 mount_by_name || fail "${CONF[root_mount]} cannot be mounted in Alluxio a second time"
  else
    mkdir -p /mnt/ramdisk && { mountpoint -q /mnt/ramdisk || mount -t tmpfs -o "size=${CACHE}M" tmpfs /mnt/ramdisk; }
    chown presto /mnt/ramdisk
    service alluxio presto "$command alluxio.worker.AlluxioWorker"
    retry 120 5 alluxio_answers "$ADDRESS:30000" worker || fail 'the Alluxio worker does not answer'
  fi
  service alluxio-proxy presto "$(alluxio_java "$PROXY_HEAP") alluxio.proxy.AlluxioProxy"
}
abort_uploads() {
  local bucket=${CONF[root_mount]#s3://}
  timeout 1800 python3 - "http://127.0.0.1:39999/api/v1/s3/${bucket%%/*}" "$1" <<'PYTHON'
import sys, time, urllib.parse, urllib.request as web, xml.etree.ElementTree as xml
bucket, age = sys.argv[1:]
def ask(method, path):
    user = {'Authorization': 'AWS4-HMAC-SHA256 Credential=presto/'}
    return web.urlopen(web.Request(bucket + path, headers=user, method=method), timeout=60)
for upload in xml.parse(ask('GET', '?uploads')).iter('Upload'):
    key, number = (urllib.parse.quote(upload.findtext(name)) for name in ('Key', 'UploadId'))
    if time.time() - time.mktime(time.strptime(upload.findtext('Initiated')[:19], '%Y-%m-%dT%H:%M:%S')) < int(age): continue
    try:
        ask('DELETE', f'/{key}?uploadId={number}')
        print(f'aborted the abandoned upload of {key}')
    except OSError as error: print(f'the abandoned upload of {key} stays: {error}')
PYTHON
}
masters_answer() {
  local master
  listens "$ADDRESS" 19200 || return 1
  for master in ${MASTERS//,/ }; do
    alluxio_answers "$master:19999" master && return 0
  done
  return 1
}
alluxio_answers() { curl -sf -m 5 "http://$1/api/v1/$2/info" >/dev/null; }
release() {
  local from java listed signed sum files
  while read -r from java listed signed sum files; do
    ((from <= $1)) || break
    JAVA=$java LISTED=$listed SIGNED=$signed FILES=$files SUM=''
    ((from < $1)) || SUM=${sum#-}
  done <<'TABLE'
426 21 node sha256 -
447 25 node sha256 -
458 25 node sha256 - hadoop
464 25 node sha256 - alluxio native-s3
477 25 announce sha256 - alluxio native-s3
480 25 announce hkdf - alluxio native-s3
482 25 announce hkdf - native-s3
483 25 announce hkdf 4f3978428f26f36398c94b85a3e03b5301394919c8a4271b497b0fcd1698d0cb native-s3
484 25 announce hkdf 4b2d05f2e52fcc156b2f137cabc886353e5dde782d12bf71e290ffc13463b81a native-s3
TABLE
}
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
  mkdir -p "$etc/catalog" "$HOME_DIR/data"
  printf 'node.environment=cluster\nnode.id=%s\nnode.internal-address=%s\nnode.data-dir=%s\n' \
    "$INSTANCE" "$ADDRESS" "$HOME_DIR/data" >"$etc/node.properties"
  {
    printf -- '-%s\n' server "Xmx${HEAP}M" XX:+UseG1GC XX:G1HeapRegionSize=32M XX:+ExplicitGCInvokesConcurrent \
      XX:+ExitOnOutOfMemoryError XX:ReservedCodeCacheSize=512M XX:PerMethodRecompilationCutoff=10000 \
      XX:PerBytecodeRecompilationCutoff=10000 Djdk.attach.allowAttachSelf=true Djdk.nio.maxCachedBufferSize=2000000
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
  chown -R presto "$etc/catalog" "$HOME_DIR/data"
}
user_of_metrics() {
  local file=$1/config.properties
  [[ ${CONF[metrics]} == yes && -n ${CONF[certificate]} && ! -e $1/access-control.properties ]] || return 0
  grep -q '^ *http-server.authentication.type' "$file" || return 0
  grep -qE '^ *(management.user|access-control.config-files) *=' "$file" || echo management.user=metrics >>"$file"
}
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
  key=$(secret "${CONF[shared_secret]}")
  [[ ${CONF[role]} != coordinator ]] || uri=http://$ADDRESS:${CONF[port]}
  printf '%s\n' "coordinator=$([[ ${CONF[role]} == coordinator ]] && echo true || echo false)" \
    "http-server.http.port=${CONF[port]}" "discovery.uri=$uri" \
    "internal-communication.shared-secret=$key"
  [[ ${CONF[catalog_management]} != dynamic ]] || echo catalog.management=dynamic
}
of_coordinator() {
  printf '%s\n' node-scheduler.include-coordinator=false query.max-memory=100TB \
    query-manager.required-workers-max-wait=15m >>"$etc/config.properties"
  [[ $DISTRIBUTION == trino ]] || echo 'discovery-server.enabled=true' >>"$etc/config.properties"
  [[ -n ${CONF[certificate]:-} ]] || return 0
  [[ $DISTRIBUTION != prestodb ]] || fail 'presto.https needs Trino, Starburst or PrestoSQL: PrestoDB reads no PEM'
  secret "${CONF[certificate]}" >"$etc/tls.pem"
  [[ $(grep -cE 'BEGIN (CERTIFICATE|.*PRIVATE KEY)' "$etc/tls.pem") -ge 2 ]] ||
    fail 'the secret of presto.https.certificateSecretArn holds no certificate chain and private key as PEM'
  printf '%s\n' http-server.https.enabled=true "http-server.https.port=${CONF[https_port]}" \
    "http-server.https.keystore.path=$etc/tls.pem" >>"$etc/config.properties"
}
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
of_worker() {
  [[ $DISTRIBUTION$LISTED != trinonode ]] ||
    printf 'discovery.http-client.%s\n' connect-timeout=2s idle-timeout=4s request-timeout=4s >>"$etc/config.properties"
  [[ $DISTRIBUTION != prestodb ]] || return 0
  printf 'drain-%s' "$(od -An -N16 -tx1 /dev/urandom | tr -d ' \n')" >"$HOME_DIR/drain-user"
  printf '{"system_information": [{"user": "%s", "allow": ["read", "write"]}, {"allow": ["read"]}]}\n' "$(<"$HOME_DIR/drain-user")" >"$etc/drain.json"
  printf '%s\n' access-control.name=file "security.config-file=$etc/drain.json" >"$etc/access-control.properties"
}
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
    retry 360 10 take_slot "$own" || fail 'no slot is free'
  fi
  MASTERS=${MASTERS:-$ADDRESS}
  CLIENT=${CLIENT:-${MASTERS%%,*}}
  step 'installing packages'
  packages java-17-amazon-corretto-headless python3 unzip iptables-nft
  id presto >/dev/null 2>&1 || useradd --system --home-dir "$HOME_DIR" presto
  sysctl -qw net.ipv4.ip_unprivileged_port_start=0
  usual=(https://repo1.maven.org/maven2/io/trino/trino-server/476/trino-server-476.tar.gz cfd5accde17e8ebd251eeeb78aed1f490e77bb3a164d95a0f454bf8a7c1cbd3f)
  if [[ -n ${CONF[version]} ]]; then
    input=presto.version
    release "${CONF[version]}"
    [[ ${usual[0]} == *"-${CONF[version]}.tar.gz" ]] ||
      usual=("https://github.com/trinodb/trino/releases/download/${CONF[version]}/trino-server-${CONF[version]}.tar.gz" "$SUM")
    CONF[presto]=${usual[0]} CONF[presto_sha256]=${CONF[presto_sha256]:-${usual[1]}}
  fi
  unpack "$HOME_DIR/presto" "${CONF[presto]}" "${CONF[presto_sha256]}" "${usual[@]}"
  input=alluxio.packageUri unpack "$HOME_DIR/alluxio" "${CONF[alluxio]}" "${CONF[alluxio_sha256]}" https://downloads.alluxio.io/downloads/files/2.9.4/alluxio-2.9.4-bin.tar.gz 21ec1fbe838a998d3bfd1072b07fbcac0919052c810df49d006f89b52d471b4b
  distribution
  packages "java-$JAVA-amazon-corretto-headless"
  step 'configuring'
  memory
  [[ ${CONF[role]} != worker ]] || data_disks
  configure_alluxio
  configure_presto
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
    printf '%s\n' s3.path-style-access=true s3.socket-read-timeout=10m \
      "s3.region=$AWS_DEFAULT_REGION" s3.security-mapping.enabled=true "s3.security-mapping.config-file=$etc/s3.json"
    [[ -z ${CONF[s3_endpoint]} ]] || echo "s3.endpoint=${CONF[s3_endpoint]}"
    s3_keys
    s3_variables s3
    printf '{"mappings": [{"prefix": "%s/", "endpoint": "%s", "region": "%s", "accessKey": "presto", "secretKey": "presto"}, {"useClusterDefault": true}]}\n' \
      "${CONF[root_mount]%/}" "$proxy" "$AWS_DEFAULT_REGION" >"$etc/s3.json"
  else
    printf 'hive.s3.%s\n' "endpoint=$proxy" path-style-access=true ssl.enabled=false aws-access-key=presto aws-secret-key=presto
  fi
}
s3_variables() {
  [[ -z $S3_ACCESS ]] || printf '%s\n' "$1.aws-access-key=\${ENV:S3_ACCESS}" "$1.aws-secret-key=\${ENV:S3_SECRET}"
}
properties_glue() {
  printf 'hive.metastore.glue.%s\n' "region=$AWS_DEFAULT_REGION" "default-warehouse-dir=${CONF[root_mount]%/}/warehouse"
}
properties_metastore() { echo "hive.metastore.uri=thrift://$(metastore_place)"; }
catalog_list() {
  if [[ ${CONF[catalogs]} != arn:* ]]; then
    echo "${CONF[catalogs]}"
  else
    secret "${CONF[catalogs]}" || log 'the list of catalogs cannot be read'
  fi
}
catalogs() {
  local etc=$1 folder=$2 line name file=/dev/null login password user connector=''
  while IFS= read -r -d '|' line; do
    case $line in
      '') ;;
      \[*) name=${line:1:-1} file=$folder/$name.properties ;;
      '!login '*)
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
java_text() { printf %s "$1" | iconv -f utf-8 -t utf-16be | od -An -v -tx2 --endian=big | tr -d '\n' | sed 's/ /\\u/g'; }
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
  [[ -z ${CONF[catalog_secrets]}${CONF[passwords]} ]] || printf '%s=WARN\n' Bootstrap io.trino.bootstrap >>"$etc/log.properties"
  LIST=$(catalog_list)
  mkdir "$HOME_DIR/catalogs"
  catalogs "$etc" "$HOME_DIR/catalogs" "$LIST" 3>&1 | while IFS= read -r line; do status "$line"; done
  catalogs "$etc" "$etc/catalog" "$own"
  find "$HOME_DIR/catalogs" -type f -exec cp -t "$etc/catalog" {} +
  printf %s "$LIST" >"$HOME_DIR/catalogs.list"
}
presto_starts() {
  local name
  presto_answers && return
  while read -r name; do
    [[ $LIST == *"[$name]"* ]] && runuser -u presto -- rm "$HOME_DIR/presto/etc/catalog/$name.properties" 2>/dev/null &&
      status "catalogs.$name is left out: Presto refuses it"
  done < <(awk '/-- Loading catalog/ { refused = refused name "\n"; name = $(NF - 1) }
    /-- Added catalog/ { name = "" }
    /ERROR\tmain/ { print refused name; refused = name = "" }' /var/log/starburst/presto.log 2>/dev/null)
  return 1
}
readonly LIST_PORT=39998
digest() { sha256sum | cut -c -8; }
offer_list() {
  install -d -m 755 "$HOME_DIR/public"
  [[ ${CONF[catalogs]} == arn:* ]] || LIST+='|'
  printf %s "$LIST" | digest >"$HOME_DIR/public/list"
  service catalogs presto "/bin/bash -c 'exec python3 -m http.server $LIST_PORT --directory $HOME_DIR/public 2>/dev/null'"
}
list_changed() {
  local master said own
  own=$(digest <"$HOME_DIR/catalogs.list")
  for master in ${MASTERS//,/ }; do
    said=$(curl -sf -m 3 "http://$master:$LIST_PORT/list") && [[ $said != "$own" ]] && return 0
  done
  return 1
}
look_after_catalogs() {
  local list had old=$HOME_DIR/catalogs new=$HOME_DIR/catalogs.new etc=$HOME_DIR/presto/etc file said told=''
  [[ ${CONF[role]} == coordinator ]] || list_changed || return 0
  list=$(secret "${CONF[catalogs]}") || return 0
  had=$(<"$old.list")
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
      presto_api "$ADDRESS" "$LISTED" | grep -o '//[0-9.]*' | grep -qvxF "//$ADDRESS" || return 0
      [[ $list == "$had" || $list != *'!login '* ]] || sleep 10
      : >"$old.list"
      told=$(change_catalogs "$old" "$new" "$etc/rules.json") || return 0
    elif [[ $list != "$had" ]]; then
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
metastore_place() {
  local port=${CONF[metastore_port]}
  if [[ ${CONF[metastore]} == external ]]; then
    ((port)) || port=9083
    echo "${CONF[metastore_host]}:$port"
  else
    echo "$METASTORE:9083"
  fi
}
catalog_answers() {
  local place times=120
  case ${CONF[metastore]} in
    none | glue) return 0 ;;
    external) times=12 ;;
  esac
  place=$(metastore_place)
  retry "$times" 5 listens "${place%:*}" "${place##*:}" || fail "hiveMetastore: nothing answers at $place"
}
listens() { timeout 3 bash -c ": <\"/dev/tcp/\$0/\$1\"" "$1" "$2" 2>/dev/null; }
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
readonly HIVE=$HOME_DIR/metastore
boot_slotted() {
  local own
  step 'taking the slot'
  own=$(slots "$(group)")
  [[ $own != *eni-* || -e $HOME_DIR/slot ]] || retry 60 10 take_slot "$own" || fail 'the slot is not free'
}
install_metastore() {
  local uri new=$HIVE.new names=()
  [[ ! -d $HIVE ]] || return 0
  mkdir -p "$new"
  for uri in org/apache/hive/hive-standalone-metastore/3.1.3/hive-standalone-metastore-3.1.3-bin.tar.gz org/apache/hadoop/hadoop-client-api/3.3.6/hadoop-client-api-3.3.6.jar org/apache/hadoop/hadoop-client-runtime/3.3.6/hadoop-client-runtime-3.3.6.jar org/apache/hadoop/hadoop-aws/3.3.6/hadoop-aws-3.3.6.jar com/google/guava/guava/31.0.1-jre/guava-31.0.1-jre.jar com/google/guava/failureaccess/1.0.1/failureaccess-1.0.1.jar org/postgresql/postgresql/42.7.4/postgresql-42.7.4.jar com/mysql/mysql-connector-j/8.4.0/mysql-connector-j-8.4.0.jar org/apache/derby/derby/10.14.2.0/derby-10.14.2.0.jar commons-logging/commons-logging/1.2/commons-logging-1.2.jar com/amazonaws/aws-java-sdk-bundle/1.12.367/aws-java-sdk-bundle-1.12.367.jar org/slf4j/slf4j-api/1.7.36/slf4j-api-1.7.36.jar commons-cli/commons-cli/1.2/commons-cli-1.2.jar commons-codec/commons-codec/1.15/commons-codec-1.15.jar com/lmax/disruptor/3.3.7/disruptor-3.3.7.jar commons-collections/commons-collections/3.2.2/commons-collections-3.2.2.jar; do
    names+=("${uri##*/}")
    fetch "https://repo1.maven.org/maven2/$uri" "$new/${uri##*/}"
  done
  (cd "$new" && sha256sum "${names[@]}") | sha256sum | grep -q af223f360182aa5b43fba39957361a7c451d9e3585ccce881a86a6166bd119f4 || fail "${CONF[mirror]:+packages.mirrorUri: }a file of the metastore's has another checksum"
  tar -xf "$new/${names[0]}" -C "$new" --strip-components=1 --no-same-owner || unread "${names[0]}" "$new"
  rm "$new/${names[0]}" "$new"/lib/{guava-19,derby-10.10}*
  mv "$new"/*.jar "$new/lib"
  mv "$new" "$HIVE"
}
configure_metastore() {
  local password=''
  [[ -z ${CONF[password_secret]} ]] || password=$(secret "${CONF[password_secret]}" password)
  s3_keys
  rm -f "$HIVE"/conf/{metastore-site.xml,sql}
  umask 077
  {
    echo '<configuration>'
    {
      printf 'javax.jdo.option.Connection%s\n' "URL=$URL" "DriverName=$DRIVER" "UserName=$USER_NAME" "Password=$password"
      echo "metastore.warehouse.dir=${CONF[root_mount]%/}/warehouse"
      printf '%s=org.apache.hadoop.hive.metastore.%s\n' metastore.expression.proxy DefaultPartitionExpressionProxy \
        metastore.task.threads.always events.EventCleanerTask
      echo fs.s3.impl=org.apache.hadoop.fs.s3a.S3AFileSystem
      echo "fs.s3a.endpoint.region=$AWS_DEFAULT_REGION"
      [[ -z ${CONF[s3_endpoint]} ]] || echo "fs.s3a.endpoint=${CONF[s3_endpoint]}"
      [[ ${CONF[s3_endpoint]:-amazonaws.com} == *amazonaws.com* ]] || echo fs.s3a.path.style.access=true
      [[ -z $S3_ACCESS ]] || printf 'fs.s3a.%s\n' "access.key=$S3_ACCESS" "secret.key=$S3_SECRET"
    } | sed -E 's/&/\&amp;/g; s/</\&lt;/g; s|([^=]*)=(.*)|<property><name>\1</name><value>\2</value></property>|'
    echo '</configuration>'
  } >"$HIVE/conf/metastore-site.xml"
  printf '%s\n' "url=$URL" "driver=$DRIVER" "user=$USER_NAME" "password=$(java_text "$password")" >"$HIVE/conf/sql"
  readable_by metastore "$HIVE/conf"
  umask 022
}
sql() {
  printf '%s\n' '!set outputformat csv' "!properties $HIVE/conf/sql" "$@" >"$HIVE/statements"
  runuser -u metastore -- "${JVM[@]}" sqlline.SqlLine --silent=true "--run=$HIVE/statements" </dev/null 2>&1 || true
}
schema() { sql "select 'tables' a, count(*) b from $TABLES;" "select 'version' a, ${VERSION/VERSION/SCHEMA_VERSION} b from $VERSION;"; }
prepare_database() {
  local found place="hiveMetastore.host ${CONF[host]}:${CONF[port]}" name="hiveMetastore.databaseName ${CONF[database]}"
  if [[ $DIALECT == derby ]]; then
    place="the metastore's volume" name=$place
  else
    retry 12 5 listens "${CONF[host]}" "${CONF[port]}" || fail "$place cannot be reached"
  fi
  found=$(schema)
  if [[ $found == *"'tables','0'"* ]]; then
    log 'making the schema'
    found=$(sql '!autocommit off' "!run $HIVE/scripts/metastore/upgrade/$DIALECT/hive-schema-3.1.0.$DIALECT.sql" '!commit' |
      grep '^Error' || true)$'\n'$(schema)
  fi
  case $found in
    *"'version','3.1.0'"*) ;;
    *"'version','"*) fail "$name has a schema of version $(sed -n "s/^'version','\(.*\)'/\1/p" <<<"$found"), not 3.1.0" ;;
    *"'tables','"[1-9]*) fail "$name has tables, but no schema of a metastore: name an empty database" ;;
    *"to database"* | *'Unknown database'* | *'database "'*'does not exist'*) fail "$name does not exist, or hiveMetastore.userName may not use it" ;;
    *'authentication failed'* | *'Access denied'*) fail "$place refuses hiveMetastore.userName ${CONF[user]} or its password" ;;
    *) fail "$place: $(grep -m 1 Error <<<"$found" | cut -c 1-120)" ;;
  esac
}
metastore_answers() {
  local got
  got=$({ exec 3<>/dev/tcp/127.0.0.1/9083 && printf '\x80\x01\0\x01\0\0\0\x11get_all_databases\0\0\0\x01\0' >&3 &&
    timeout 5 head -c 32 <&3 | tail -c 3 | od -An -tx1; } 2>/dev/null)
  [[ $got == ' 0f 00 00' ]]
}
boot_metastore() {
  local package port=5432
  boot_slotted
  step 'installing packages'
  packages java-17-amazon-corretto-headless
  id metastore >/dev/null 2>&1 || useradd --system --home-dir "$HIVE" metastore
  install_metastore
  VERSION=VERSION USER_NAME=${CONF[user]} DIALECT=${CONF[metastore]}
  case $DIALECT in
    standalone)
      DIALECT=derby URL="jdbc:derby:$DATA/metastore;create=true" DRIVER=org.apache.derby.jdbc.EmbeddedDriver USER_NAME=APP
      TABLES="sys.systables where tabletype='T'"
      mkdir -p "$DATA"
      chown -R metastore "$DATA"
      ;;
    postgresql)
      DIALECT=postgres DRIVER=org.postgresql.Driver VERSION='"VERSION"'
      TABLES="pg_tables where schemaname not in ('pg_catalog','information_schema')"
      ;;
    mysql)
      port=3306 DRIVER=com.mysql.cj.jdbc.Driver TABLES='information_schema.tables where table_schema=database()'
      if [[ -n ${CONF[driver]} ]]; then
        rm -f "$HIVE"/lib/mysql*
        input=hiveMetastore.mysqlDriverUri fetch "${CONF[driver]}" "$HIVE/lib/mysql.jar" "${CONF[driver_sha256]}"
      fi
      ;;
  esac
  [[ ${CONF[port]} != 0 ]] || CONF[port]=$port
  [[ $DIALECT == derby ]] || URL=jdbc:${CONF[metastore]}://${CONF[host]}:${CONF[port]}/${CONF[database]}
  JVM=("$(java_home 17)/bin/java" -XX:+ExitOnOutOfMemoryError -Dlog4j2.level=WARN
    -Dderby.stream.error.field=java.lang.System.err -cp "$HIVE/conf:$HIVE/lib/*")
  for package in lang net util; do JVM+=("--add-opens=java.base/java.$package=ALL-UNNAMED"); done
  step 'preparing the database'
  configure_metastore
  prepare_database
  step 'starting the metastore'
  service metastore metastore "${JVM[*]} -Xmx$(awk '/MemTotal/ { print int($2 / 2048) }' /proc/meminfo)m org.apache.hadoop.hive.metastore.HiveMetaStore -p 9083"
  retry 60 3 metastore_answers || fail 'the metastore does not answer'
}
readonly SUPERSET=$HOME_DIR/superset
install_superset() {
  local pip=$SUPERSET/bin/pip list=$SUPERSET/list
  local wheels=$HOME_DIR/wheels
  local -a wants=(apache-superset==6.1.0 'trino[sqlalchemy]==0.337.0' rich cachetools)
  [[ ! -e $SUPERSET/.package ]] || return 0
  python3.11 -m venv --clear "$SUPERSET"
  if [[ -n ${CONF[mirror]} ]]; then
    fetch superset-6.1.0-wheels.tar "$wheels.tar" "${CONF[superset_sha256]}"
    mkdir -p "$wheels"
    tar -xf "$wheels.tar" -C "$wheels" --no-same-owner || unread superset-6.1.0-wheels.tar "$wheels"
    "$pip" install -q --no-index --find-links "$wheels" "${wants[@]}"
    rm -r "$wheels" "$wheels.tar"
  else
    printf 'uv==0.13.9 --hash=sha256:%s --hash=sha256:%s' d7f459fe4fd247d830351c75686d3996ace3c6f3f728eb0e85a30b7ada0cef19 \
      5435c5ce14a56431208ca0996416d310f1598e8c2c8ba707688985a16bb82dbe >"$list"
    "$pip" install -q --require-hashes -r "$list" && retry 3 15 install_by_list
  fi || fail 'the packages of Superset cannot be installed'
  touch "$SUPERSET/.package"
}
install_by_list() {
  local -a uv=("$SUPERSET/bin/uv" -q pip)
  printf '%s\n' "${wants[@]}" |
    "${uv[@]}" compile --exclude-newer 2026-05-14 --python-version 3.11 --generate-hashes --no-header --no-annotate - >"$list" &&
    echo "504f9234f28ec5a72bad6daf8e4207b8a8dcd74157c6755638ef45a04b07398b  $list" | sha256sum -c --status &&
    VIRTUAL_ENV=$SUPERSET "${uv[@]}" install --require-hashes -r "$list"
}
configure_superset() {
  local uri written=$DATA/connection
  uri=trino://superset@$(client_address "$(slots_of Coordinators)"):${CONF[port]}
  [[ ${CONF[metastore]} == none ]] || uri+=/hive
  mkdir -p "$DATA"
  chown -R superset "$DATA"
  [[ -s $DATA/key ]] || head -c 42 /dev/urandom | base64 | runuser -u superset -- sh -c 'umask 077 && tee "$@"' sh "$DATA/key" >/dev/null
  cat >"$SUPERSET/config.py" <<PYTHON
SECRET_KEY = open('$DATA/key').read().strip()
SQLALCHEMY_DATABASE_URI = 'sqlite:///$DATA/superset.db?check_same_thread=false'
PYTHON
  cat >"$SUPERSET/admin.py" <<'PYTHON'
import sys
from superset.app import create_app
with create_app().app_context():
    from superset import db, security_manager as users
    from superset.models.core import Database
    password = sys.stdin.read().rstrip('\n')
    admin = users.find_user('admin')
    if admin:
        users.reset_password(admin.id, password)
    else:
        users.add_user('admin', 'Admin', 'Admin', 'admin@localhost', users.find_role('Admin'), password)
    presto = db.session.query(Database).filter_by(database_name='Presto').first()
    if not presto or presto.sqlalchemy_uri == sys.argv[2]:
        presto = presto or Database(database_name='Presto')
        presto.set_sqlalchemy_uri(sys.argv[1])
        db.session.add(presto)
    db.session.commit()
PYTHON
  { as_superset superset db upgrade && as_superset superset init &&
    secret "${CONF[password_secret]}" | as_superset python "$SUPERSET/admin.py" "$uri" "$(runuser -u superset -- cat "$written" 2>/dev/null || true)"; } ||
    fail 'the database of Superset cannot be prepared'
  runuser -u superset -- tee "$written" <<<"$uri" >/dev/null
}
as_superset() {
  local program=$1
  shift
  runuser -u superset -- env "SUPERSET_CONFIG_PATH=$SUPERSET/config.py" HOME="$DATA" "$SUPERSET/bin/$program" "$@" \
    2>"$HOME_DIR/superset.log" || { tail -n 20 "$HOME_DIR/superset.log" && return 1; }
}
superset_answers() { curl -sf -m 5 http://127.0.0.1:8088/health | grep -q OK; }
boot_superset() {
  boot_slotted
  step 'installing packages'
  packages python3.11
  id superset >/dev/null 2>&1 || useradd --system --home-dir "$DATA" superset
  install_superset
  step 'preparing Superset'
  configure_superset
  step 'starting Superset'
  service superset superset "$SUPERSET/bin/gunicorn -k gthread -w 2 --threads 16 -t 120 -b 0.0.0.0:8088 superset.app:create_app()" \
    "SUPERSET_CONFIG_PATH=$SUPERSET/config.py"
  retry 60 3 superset_answers || fail 'Superset does not answer'
}
observe() {
  local metrics='' scraped='' log files='' group dimension
  packages amazon-cloudwatch-agent
  ln -sfn "$HOME_DIR/node.log" /var/log/starburst/node.log
  for log in node presto alluxio alluxio-proxy metastore superset; do
    files+=${files:+,}'{"file_path":"/var/log/starburst/'$log'.log","log_group_name":"'${CONF[logs]}'","log_stream_name":"'$log-${CONF[role]}-$INSTANCE'"}'
  done
  if [[ ${CONF[metrics]} == yes ]]; then
    group=$(group)
    dimension='"append_dimensions":{"AutoScalingGroupName":"'$group'"},"measurement":["used_percent"]'
    metrics=',"metrics":{"namespace":"Starburst","aggregation_dimensions":[["AutoScalingGroupName"]],"metrics_collected":{"mem":{'$dimension'},
"disk":{'$dimension',"resources":["/","/data","'$DATA'"],"drop_original_metrics":["disk_used_percent"]}}}'
    case ${CONF[role]} in coordinator | worker) scrape "$group" ;; esac
  fi
  cat >"$HOME_DIR/agent.json" <<AGENT
{"agent":{"omit_hostname":true},"logs":{"logs_collected":{"files":{"collect_list":[$files]}}$scraped}$metrics}
AGENT
  /opt/aws/amazon-cloudwatch-agent/bin/amazon-cloudwatch-agent-ctl -a fetch-config -m ec2 -s -c "file:$HOME_DIR/agent.json"
}
scrape() {
  local labels="AutoScalingGroupName: $1" targets
  targets="{targets: ['127.0.0.1:${CONF[port]}'], labels: {$labels}}"
  [[ ${CONF[role]} == worker ]] || targets+=", {targets: ['127.0.0.1:19999'], labels: {$labels, __metrics_path__: /metrics/prometheus/}}"
  cat >"$HOME_DIR/scrape.yaml" <<YAML
scrape_configs:
- job_name: metrics-${CONF[role]}-$INSTANCE
  scrape_interval: 1m
  basic_auth: {username: metrics}
  metric_relabel_configs:
  - {source_labels: [__name__], action: keep, regex: 'trino_execution_name_QueryManager_(Running|Queued|Failed)Queries|trino_memory_type_MemoryPool_name_general_ReservedBytes|Cluster_(BytesReadCache|BytesReadUfsAll|CapacityUsed|LostWorkers)'}
  static_configs: [$targets]
YAML
  scraped=',"metrics_collected":{"prometheus":{"prometheus_config_path":"'$HOME_DIR'/scrape.yaml","log_group_name":"'${CONF[logs]}'","emf_processor":{
"metric_namespace":"Starburst","metric_declaration":[{"source_labels":["job"],"label_matcher":".","metric_selectors":["^(trino|Cluster)_"],"dimensions":[["AutoScalingGroupName"]]}]}}}'
}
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
work_of() {
  python3 -c 'import json, sys
def seconds(text): return float(text.rstrip("numshd")) * {"s": 1, "m": 60, "h": 3600, "d": 86400}.get(text.lstrip(".0123456789"), 0)
running = [one.get("queryStats") or one["stats"] for one in json.load(sys.stdin)
  if one.get("taskStatus", one)["state"] not in ("FINISHED", "FAILED", "CANCELED", "ABORTED")]
print(len(running), sum(seconds(one["totalScheduledTime"]) / max(1, seconds(one.get("executionTime") or one["elapsedTime"])) for one in running))'
}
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
queries_left() {
  [[ $1 == task ]] || { query_counts | cut -d ' ' -f 2; return; }
  presto_api "$ADDRESS" task | python3 -c "import json, sys
print(len({i['taskStatus']['taskId'].split('.')[0] for i in json.load(sys.stdin)
  if i['taskStatus']['state'] not in ('FINISHED', 'FAILED', 'CANCELED', 'ABORTED')}))"
}
refuse_queries() {
  iptables -I INPUT -p tcp --dport "${CONF[port]}" -m string --algo bm --string 'POST /v1/statement ' \
    -j REJECT --reject-with tcp-reset
}
drain() {
  local group limit policy deadline left='' kind=task text='' said=draining
  local -a leave
  group=$(group)
  [[ -e $HOME_DIR/booted ]] || { leave_group "$group" && return 0; }
  read -r limit policy <<<"$(aws autoscaling describe-lifecycle-hooks --auto-scaling-group-name "$group" \
    --lifecycle-hook-names drain --query 'LifecycleHooks[0].NotificationMetadata' --output text)"
  [[ $limit =~ ^(0|[1-9][0-9]*)$ ]] || limit=1800
  deadline=$((SECONDS + limit))
  status 'draining'
  if [[ ${CONF[role]} == coordinator ]]; then
    kind=query
    refuse_queries || log 'new queries cannot be refused'
  else
    curl -sf -m 10 -X PUT -H 'Content-Type: application/json' -H @- -d '"SHUTTING_DOWN"' \
      "http://127.0.0.1:${CONF[port]}/v1/info/state" <<<"X-$HEADER-User: $(cat "$HOME_DIR/drain-user" || echo drain)" ||
      log 'Presto does not take the order to shut down'
  fi
  while systemctl is-active -q presto; do
    left=$(queries_left $kind 2>/dev/null || true)
    if [[ $kind$left == query0 ]] || ((SECONDS >= deadline)); then break; fi
    case $left in
      '' | 0) text=draining ;;
      1) text='draining, 1 query left' ;;
      *) text="draining, $left queries left" ;;
    esac
    [[ $text == "$said" ]] || status "$text"
    said=$text
    aws autoscaling record-lifecycle-action-heartbeat --auto-scaling-group-name "$group" \
      --lifecycle-hook-name drain --instance-id "$INSTANCE" || true
    sleep 15
  done
  if systemctl is-active -q presto && [[ $kind$left != query0 ]]; then
    status "not drained within $limit seconds"
    [[ $policy == terminate ]] || signal FAILURE || true
  else
    status 'drained'
  fi
  if [[ ${CONF[role]} == worker ]]; then
    read -r -a leave <<<"runuser -u presto -- $(alluxio_java 256) alluxio.cli.fsadmin.FileSystemAdminShell decommissionWorker"
    "${leave[@]}" -a "$ADDRESS" -w 5min || log 'Alluxio was not left in order'
  fi
  leave_group "$group"
}
leave_group() {
  aws autoscaling complete-lifecycle-action --auto-scaling-group-name "$1" --lifecycle-hook-name drain \
    --instance-id "$INSTANCE" --lifecycle-action-result CONTINUE
}
readonly LOOK=2
healthy() {
  case ${CONF[role]} in
    coordinator) presto_answers && listens "$ADDRESS" 19200 ;;
    worker) presto_answers && alluxio_answers "$ADDRESS:30000" worker ;;
    metastore) metastore_answers ;;
    superset) superset_answers ;;
  esac
}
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
  if [[ ! -e $HOME_DIR/booted && ! -e /run/starburst ]]; then
    mkdir /run/starburst
    status 'boot failed: the machine restarted'
    signal FAILURE || unhealthy
  fi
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
      if [[ ${CONF[catalogs]:-} == arn:* && -z $(jobs -rp) ]] && ((SECONDS >= LISTED)); then
        LISTED=$((SECONDS + pause))
        look_after_catalogs &
      fi
    fi
    ((SECONDS - TOKEN_SINCE < 600)) || new_token || true
    find /var/log/starburst -size +256M -exec truncate -s 0 {} + || true
    sleep "$LOOK"
  done
  drain
}
boot() {
  trap 'fail "line $LINENO"' ERR
  status 'booting'
  mkdir -p /run/starburst /var/log/starburst
  watch_over
  step 'reading the configuration'
  [[ -n ${CONF[logs]} ]] || fail 'an input holds a line break or another control character'
  step 'starting the log agent'
  observe
  case ${CONF[role]} in
    coordinator | worker) boot_presto ;;
    metastore) boot_metastore ;;
    superset) boot_superset ;;
    *) fail "unknown role ${CONF[role]}" ;;
  esac
  touch "$HOME_DIR/booted"
  watch_over
  status 'ready'
  signal SUCCESS || true
}
read_configuration
exec > >(tee -a "$HOME_DIR/node.log") 2>&1
case ${1:-} in
  boot) boot ;;
  watch) watch ;;
  *) log "usage: node.sh boot|watch" && exit 2 ;;
esac
