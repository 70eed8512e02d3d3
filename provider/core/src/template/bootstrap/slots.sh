# Slots of the stack: interfaces and volumes that outlive a node, found by tag, told apart by id.

# The group that the node belongs to, and the slots in the tag of that group: interface and volume of each.
# Asked of Auto Scaling alone: its endpoint stays until the groups are gone, other than EC2's.
group() { of_group "${CONF[resource]}" "[?Instances[?InstanceId=='$INSTANCE']].AutoScalingGroupName"; }

slots() {
  aws autoscaling describe-auto-scaling-groups --auto-scaling-group-names "$1" --output text \
    --query "AutoScalingGroups[0].Tags[?Key=='starburst:slots'].Value"
}

# What a query finds in a group of the stack. The `aws` command applies it to each page, and AWS may send empty pages:
# so the query has to give a list.
of_group() {
  timeout "${LIMIT:-300}" aws autoscaling describe-auto-scaling-groups --output text --query "AutoScalingGroups$2" --filters \
    "Name=tag:aws:cloudformation:stack-name,Values=${CONF[stack]}" "Name=tag:aws:cloudformation:logical-id,Values=$1" | sed '/^$/d'
}

slots_of() { of_group "$1" "[].Tags[]|[?Key=='starburst:slots'].Value"; }

# Lines for these slots, in their order: interface, its own address, its other address or None.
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

# Own addresses of these slots, with commas between them.
addresses() { interfaces "$1" | awk '{ printf "%s%s", sep, $2; sep = "," }'; }

# The address of the cluster's clients is the second one of whichever coordinator's slot: it never leaves the slots.
client_address() { interfaces "$1" | awk '$3 != "None" { print $3; exit }'; }

# Takes the first slot whose interface can be attached; a slot that another node holds is refused by EC2.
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

# Types on Nitro show a volume by its id, which is its serial number; those on Xen by the letter that it was attached with.
volume_id() { echo "/dev/disk/by-id/nvme-Amazon_Elastic_Block_Store_${1/-/}"; }

# The first of these paths that is there.
present() {
  local path
  for path in "$@"; do [[ ! -e $path ]] || { echo "$path" && return 0; }; done
  return 1
}

# Mounts at FOLDER the disk that appears under one of the other names. A file system is made once. Called where a failing
# command does not end the script.
mount_disk() {
  local folder=$1 device
  shift
  device=$(retry 30 2 present "$@") || fail "the disk $1 does not appear"
  blkid "$device" >/dev/null || mkfs -t xfs -q "$device" || fail "the disk $device cannot be formatted"
  mkdir -p "$folder"
  mountpoint -q "$folder" || mount "$device" "$folder" || fail "the disk $device cannot be mounted"
}

# Disks of a worker beside the root's, with a folder for Alluxio on each: its own volume at /data, or the instance's own
# at /data, /data1 and so on.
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
