#!/bin/bash
# What every node runs first. The node script itself is in the metadata of the resource NodeScript4, because user data may have
# 16,384 bytes; in a template that went with the request it is packed, in PackedNodeScript4. Its SHA-256 stands here, without
# comments and empty lines, so that another script is another version of the launch template.
mkdir -p /opt/starburst
cd /opt/starburst || exit
# Variables are exported: the region is for `aws`.
set -a
sed '1,/^#CONF$/d' "$0" >node.conf
setting() { sed -n "/^$1=/{s///p;q}" node.conf; }
stack=$(setting stack)
metadata() { curl -sfm 5 -H "X-aws-ec2-metadata-token$1" "http://169.254.169.254/latest/$2" "${@:3}"; }
token=$(metadata '-ttl-seconds: 900' api/token -X PUT)
# shellcheck disable=SC2034
AWS_DEFAULT_REGION=$(metadata ": $token" meta-data/placement/region)
for _ in {1..40}; do
  for resource in PackedNodeScript4 NodeScript4; do
    aws cloudformation describe-stack-resource --stack-name "$stack" --logical-resource-id $resource \
      --query StackResourceDetail.Metadata --output text |
      python3 -c 'import base64, json, lzma, re
node = json.load(open(0))["Node"]
if not node.startswith("#!"): node = lzma.decompress(base64.b85decode(node)).decode()
open(1, "w").write(re.sub("(?m)^ *(#(?!!).*)?\n", "", node))' >node.sh 2>/dev/null
    echo 'DIGEST  node.sh' | sha256sum -c --status && exec bash node.sh boot
  done
  sleep 15
done
instance=$(metadata ": $token" meta-data/instance-id)
aws ec2 create-tags --resources "$instance" --tags 'Key=starburst:status,Value=boot failed: no node script'
aws cloudformation signal-resource --stack-name "$stack" --logical-resource-id "$(setting resource)" --unique-id "$instance" --status FAILURE
exit 1
