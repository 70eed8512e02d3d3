#!/bin/bash
# What every node of the cluster runs: `node.sh boot` once, at the end of the first boot; `node.sh watch` for as long as
# the node lives, to drain it when its group lets it go.
#
# Its settings are in node.conf beside this file: one a line, NAME=VALUE, as the launch template of its role lists them.
# Values are data: they are read, never evaluated. Secrets are named there by ARN and fetched when they are needed; none is
# logged.
set -Eeuo pipefail
umask 022

readonly HOME_DIR=/opt/starburst
readonly DATA=/var/lib/starburst
# Names of the settings of each role.
declare -A NAMES=(
  SETTINGS
)
declare -A CONF=()
STEP=start TOKEN=''

log() { printf '%s %s\n' "$(date -u +%FT%TZ)" "$*"; }

# A URI as logs and tags may show it: without user, password and query.
shown() { sed -E 's|://[^/]*@|://|; s|\?.*||' <<<"$1"; }

# The address of the instance metadata service; requests need a token (IMDSv2).
metadata() {
  local uri=http://169.254.169.254/latest/$1
  [[ -n $TOKEN ]] || new_token
  curl -sf -m 5 -H "X-aws-ec2-metadata-token: $TOKEN" "$uri" || {
    new_token
    curl -sf -m 5 -H "X-aws-ec2-metadata-token: $TOKEN" "$uri"
  }
}

# For the shell that calls it and those below; the watch renews it.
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
  # A value with a line break would be another setting: none is taken then but the three that the template itself writes,
  # and `boot` ends. Other control characters would do the same in files of the services.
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
  # A second and one attempt are the defaults: too little for a machine at work.
  export AWS_METADATA_SERVICE_TIMEOUT=5 AWS_METADATA_SERVICE_NUM_ATTEMPTS=5
}

# A short status on the node itself and on its console: the signal to CloudFormation carries no reason.
status() {
  log "status: $1"
  echo "starburst: $1" >/dev/console || true
  tag starburst:status "$1"
}

# A tag of this instance, which the plugin reads: key and text.
tag() {
  # In quotes a comma is not read as the beginning of a list.
  local text=${2//[\"\\]/}
  # A stack that goes takes EC2's endpoint away while nodes drain.
  timeout 30 aws ec2 create-tags --resources "$INSTANCE" --tags "Key=$1,Value=\"${text:0:256}\"" || true
}

# To a stack at rest a signal is refused: that is right for a node that its group launched between two operations.
signal() {
  aws cloudformation signal-resource --stack-name "${CONF[stack]}" --logical-resource-id "${CONF[resource]}" \
    --unique-id "$INSTANCE" --status "$1" || { log "CloudFormation did not take the signal $1" && return 1; }
}

# Ends the boot. Below the script's own shell the reason is kept for that shell, which meets the failure next.
fail() {
  local reason=$1 kept=$HOME_DIR/reason
  trap - ERR
  if [[ $BASHPID != "$$" ]]; then
    [[ -s $kept ]] || echo "$reason" >"$kept"
    exit 1
  fi
  [[ -s $kept ]] && reason=$(<"$kept")
  status "boot failed: $STEP: $reason"
  # Launched between two operations it is replaced, and not at once again and again.
  signal FAILURE || { sleep 120 && unhealthy; }
  # Its group lets it go: somebody has to answer the hook.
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

# Its group replaces it.
unhealthy() {
  aws autoscaling set-instance-health --instance-id "$INSTANCE" --health-status Unhealthy ||
    log 'the group did not take that this node is unhealthy'
}

# Prints a secret. Its reference is an ARN, or ARN:KEY:STAGE:VERSION as in Amazon ECS. The second argument is the key to take
# if the reference names none and the secret is a JSON object with that key, as those of Amazon RDS are.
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

# Lets a service's user read files that stay root's. Root writes nothing where that user could have put a link.
readable_by() {
  chown -R "root:$(id -g "$1")" "$2"
  chmod -R g=rX,o= "$2"
}
