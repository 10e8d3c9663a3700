#!/usr/bin/env bash
# SeaweedFS 4.18 stores and returns keys such as app.versions/1 and site/.uploads/1, also in a bucket without versioning.
# But its listings leave them out, so a backup or a migration that follows a listing lacks them without an error.
set -euo pipefail
work=$(mktemp -d) port=${PORT:-19490}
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
found=GET:
for key in app.releases/1 app.versions/1 site/.uploads/1; do
  s3 PUT "/$key" -d data
  found+=" $(s3 GET "/$key")"
done
found+="; listed: $(s3 GET '?list-type=2' | grep -oP '<Key>\K[^<]+' | xargs)"
echo "$found"
[ "$found" = "GET: data data data; listed: app.releases/1" ] || { echo "this has changed" >&2; exit 1; }
