#!/bin/bash
# Runs first on every node. User data is limited to 16,384 bytes, so the node script is split across the metadata of
# other resources, compressed if the plugin sent the template. Its SHA-256 is here so that a changed script creates a
# new launch template version.
mkdir -p /opt/starburst
cd /opt/starburst || exit
# Every byte of this script is one less for the settings.
sed '1,/^#CONF$/d' "$0" >node.conf
# The first lines are `role`, `resource` and `stack`. Their values have only letters, digits and hyphens.
eval "$(head -3 node.conf)"
metadata() { curl -sfm 5 -H "X-aws-ec2-metadata-token$1" "http://169.254.169.254/latest/$2" "${@:3}"; }
token=$(metadata '-ttl-seconds: 900' api/token -X PUT)
# shellcheck disable=SC2155
export AWS_DEFAULT_REGION=$(metadata ": $token" meta-data/placement/region)
# Starts the script. Fetches each piece only once: many nodes boot together, and CloudFormation throttles. Fails only if
# the stack has no such pieces.
# shellcheck disable=SC2154
start() {
  for piece; do
    grep -qs '}$' "$piece" || aws cloudformation describe-stack-resource --stack-name "$stack" \
      --logical-resource-id "$piece" --query StackResourceDetail.Metadata --output text >"$piece" &
  done 2>errors
  wait
  python3 -c 'import base64, json, lzma, sys
text = "".join(json.load(open(piece))["Node"] for piece in sys.argv[1:])
print(end=text if "\n" in text else lzma.decompress(base64.b85decode(text)).decode())' "$@" >node.sh 2>/dev/null && rm "$@"
  sha256sum node.sh | grep -q DIGEST && exec bash node.sh boot
  ! grep -q 'not exist' errors
}
# A stack has the script in one of two forms. Stay with one until CloudFormation says that it does not exist.
for _ in {1..60}; do
  [ "$plain" ] || start PACKED_PIECES || plain=1
  [ "$plain" ] && ! start PLAIN_PIECES && plain=
  sleep $((RANDOM%20))
done
cat errors
instance=$(metadata ": $token" meta-data/instance-id)
aws ec2 create-tags --resources "$instance" --tags 'Key=starburst:status,Value=boot failed: no node script'
# shellcheck disable=SC2154
aws cloudformation signal-resource --stack-name "$stack" --logical-resource-id "$resource" --unique-id "$instance" --status FAILURE
exit 1
