#!/usr/bin/env bash
# MinIO 2025-01-20 refuses a PUT whose If-Match names an outdated ETag, but carries out a DELETE with the same header.
# So an application that deletes only the version which it has processed removes a newer one, and gets status 204.
set -euo pipefail
work=$(mktemp -d) port=${PORT:-19500}
trap 'kill -9 "${server:-}" 2> /dev/null; wait 2> /dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -qy -p "$work/env" -c conda-forge minio-server=2025.01.20.14.49.07 > /dev/null
MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off \
  env/bin/minio server data --address "127.0.0.1:$port" --certs-dir certs > log 2>&1 &
server=$!
s3() {
  curl -fs --aws-sigv4 aws:amz:us-east-1:s3 -u root:root-secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' -X "$1" "http://127.0.0.1:$port/bucket$2" "${@:3}"
}
s3 PUT '' --retry 120 --retry-delay 1 --retry-all-errors
status() { s3 "$@" -o /dev/null -w '%{http_code}' || true; }
outdated="If-Match: $(s3 PUT /job -d first -w '%header{etag}')"
s3 PUT /job -d second
found="PUT: $(status PUT /job -d third -H "$outdated"); DELETE: $(status DELETE /job -H "$outdated")"
found+="; GET: $(status GET /job)"
echo "$found"
[ "$found" = "PUT: 412; DELETE: 204; GET: 404" ] || { echo "this has changed" >&2; exit 1; }
