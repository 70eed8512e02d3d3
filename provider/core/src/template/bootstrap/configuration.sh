# The user's own: configuration folder and bootstrap script.

user_configuration() {
  local etc=$1 own=$HOME_DIR/configuration input=presto.${CONF[role]}Configuration
  [[ -n ${CONF[configuration]} ]] || return 0
  cp "$etc/access-control.properties" "$own.access" 2>/dev/null || true
  fetch "${CONF[configuration]}" "$own.zip" "${CONF[configuration_sha256]}"
  unzip -q -o "$own.zip" -d "$own" || fail "$input: ${CONF[configuration]} is no zip archive"
  [[ -d $own/etc ]] || fail "$input: ${CONF[configuration]} has no etc/ at its top"
  leave_out_computed "$own/etc"
  merge "$own/etc" "$etc"
  # The watch of the node asks over HTTP on its loopback address; a worker that leaves needs its permission.
  ! grep -qE '^ *http-server\.http\.enabled *= *false' "$etc/config.properties" ||
    fail "$input sets http-server.http.enabled=false, and over HTTP the node is watched"
  grep -qxF "http-server.http.port=${CONF[port]}" "$etc/config.properties" ||
    fail "$input sets http-server.http.port: set presto.httpPort instead"
  if [[ -e "$own.access" ]] && { ! cmp -s "$own.access" "$etc/access-control.properties" ||
    grep -q '^ *access-control.config-files' "$etc/config.properties"; }; then
    fail "$input sets access control, which permits draining: it belongs to presto.coordinatorConfiguration"
  fi
}

# The folder of a single Trino sets properties that differ from node to node. The preview names them too.
# A discovery URI with HTTPS stays: it is part of TLS between nodes.
leave_out_computed() {
  local file names='coordinator|discovery\.uri|discovery-server\.enabled|node\.(id|data-dir|internal-address)'
  for file in "$1"/{config,node}.properties; do
    [[ ! -e $file ]] || sed -Ei "/https:/b; /^\s*($names)[=:[:space:]]/d" "$file"
  done
}

# Java does not start without the file of an agent. Called after the bootstrap script, which may install it.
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

# Properties of the user come after ours, key by key; lines of jvm.config are added; other files replace.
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

# It may hold passwords: nobody else on the machine reads it, and it does not stay.
user_script() {
  local own=$HOME_DIR/user-script.sh
  [[ -n ${CONF[script]} ]] || return 0
  (umask 077 && input=presto.bootstrapScript fetch "${CONF[script]}" "$own" "${CONF[script_sha256]}")
  bash "$own" "${CONF[role]}" || fail "presto.bootstrapScript ended with status $?"
  rm "$own"
}
