# Packages: fetching with a checksum, unpacking, system packages, Java.

# Fetches URI to FILE and compares the checksum where one is given. With a mirror, a public URI is looked up there by
# its last segment, and the mirror's SHA256SUMS counts only if no checksum is given. The caller names the input in `input`.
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
    # Six repetitions take a minute; a download that stands still for as long is begun anew.
    *) curl -sSfL --connect-timeout 20 --speed-time 60 --retry 6 --retry-all-errors -o "$file" "$uri" || unread "$uri" "$file" ;;
  esac
  if [[ -n $sha256 ]]; then
    echo "$sha256  $file" | sha256sum --check --status ||
      fail "${input:-packages.mirrorUri}: $(basename "$(shown "$uri")") has another checksum than ${sha256:0:12}..."
  fi
  is_as_uploaded "$uri" "$file" || fail "${input:-}: ${uri##*/} was changed in the bucket after its upload"
}

# The plugin names an upload by a digest: the first half of the SHA-256 of its length, in eight bytes, and its content.
is_as_uploaded() {
  [[ $1 =~ ^s3://[^/]+/starburst/[^/]+/[A-Za-z]+-([0-9a-f]{32})\.(zip|sh)$ ]] || return 0
  python3 -c 'import hashlib, sys
content = sys.stdin.buffer.read()
sys.exit(hashlib.sha256(len(content).to_bytes(8, "big") + content).hexdigest()[:32] != sys.argv[1])' "${BASH_REMATCH[1]}" <"$2"
}

# Ends the boot: a file could not be fetched or unpacked.
unread() {
  local free
  free=$(df -BM --output=avail "$(dirname "$2")" | awk 'NR == 2 { print int($1) }')
  ((free >= 64)) || fail "the disk is full: $(basename "$(shown "$1")") does not fit; raise ec2.rootVolume.sizeGiB"
  fail "${input:-packages.mirrorUri}: $(shown "$1") cannot be read"
}

# A package below TARGET, without its top folder: the one of the user, or the usual one, both as URI and SHA-256. What the
# image holds is taken, unless another package is asked for.
unpack() {
  local target=$1 asked=$2 uri=$2 sha256=$3 file
  [[ -n $asked ]] || uri=$4 sha256=$5
  [[ $uri != "$4" ]] || sha256=${sha256:-$5}
  if [[ -d $target ]]; then
    [[ -z $asked || $(cat "$target/.package" 2>/dev/null) == "$uri" ]] && return 0
    rm -rf "$target"
  fi
  # On the disk: /tmp is memory.
  file=$HOME_DIR/${uri##*/}
  fetch "$uri" "$file" "$sha256"
  mkdir -p "$target"
  # Root's own, so that the service cannot change its programs.
  tar -xf "$file" -C "$target" --strip-components=1 --no-same-owner || unread "$uri" "$target"
  echo "$uri" >"$target/.package"
  rm -f "$file"
}

packages() {
  retry 10 15 dnf -y -q install "$@" || fail "the system packages $* cannot be installed"
}

# Where a Java of Amazon Linux lies.
java_home() {
  local home
  for home in /usr/lib/jvm/java-"$1"-amazon-corretto*; do
    [[ -x $home/bin/java ]] && echo "$home" && return 0
  done
  fail "Java $1 is not below /usr/lib/jvm"
}
