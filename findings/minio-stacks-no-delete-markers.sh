#!/usr/bin/env bash
# In a versioned bucket, MinIO 2025-01-20 answers a second DELETE of a key with the id of the first delete marker, and
# adds none. So a client that removes "its" marker to undo its own deletion also undoes the earlier one.
set -euo pipefail
work=$(mktemp -d) port=${PORT:-19510}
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
s3 PUT '?versioning=' -d '<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>'
s3 PUT /key -d data
first=$(s3 DELETE /key -w '%header{x-amz-version-id}')
second=$(s3 DELETE /key -w '%header{x-amz-version-id}')
found="same id: $([ -n "$first" ] && [ "$first" = "$second" ] && echo yes || echo no)"
s3 DELETE "/key?versionId=$second"
found+="; after the removal of the second marker: $(s3 GET /key || true)"
echo "$found"
[ "$found" = "same id: yes; after the removal of the second marker: data" ] || { echo "this has changed" >&2; exit 1; }
