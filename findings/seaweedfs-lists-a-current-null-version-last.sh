#!/usr/bin/env bash
# SeaweedFS 4.18: ListObjectVersions has a key's null version last, even if it is the newest one, written after the
# suspension of versioning. S3 lists versions from the newest on, so a program that relies on that order to copy or
# prune a key's history takes the old data for the current.
set -euo pipefail
work=$(mktemp -d) port=${PORT:-19480}
trap 'kill -9 "${server:-}" 2> /dev/null; wait 2> /dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -qy -p "$work/env" -c conda-forge seaweedfs=4.18 > /dev/null
mkdir data
ports=() next=$port
for service in s3 master volume filer; do
  ports+=("-$service.port=$next" "-$service.port.grpc=$((next + 1))") next=$((next + 2))
done
AWS_ACCESS_KEY_ID=root AWS_SECRET_ACCESS_KEY=root-secret env/bin/weed -logtostderr server -s3 -dir=data \
  -ip=127.0.0.1 -ip.bind=127.0.0.1 "${ports[@]}" -s3.port.iceberg=0 -master.telemetry=false -volume.max=50 \
  -s3.localSocket=s3.sock -filer.localSocket=filer.sock > log 2>&1 &
server=$!
s3() {
  curl -fs --aws-sigv4 aws:amz:us-east-1:s3 -u root:root-secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' -X "$1" "http://127.0.0.1:$port/bucket$2" "${@:3}"
}
s3 PUT '' --retry 120 --retry-delay 1 --retry-all-errors
for status in Enabled Suspended; do
  s3 PUT '?versioning=' -d "<VersioningConfiguration><Status>$status</Status></VersioningConfiguration>"
  s3 PUT /key -d $status
  sleep 2
done
found="GET: $(s3 GET /key); IsLatest: $(s3 GET '?versions=' | grep -oP '<IsLatest>\K\w+' | xargs)"
echo "$found"
[ "$found" = "GET: Suspended; IsLatest: false true" ] || { echo "this has changed" >&2; exit 1; }
