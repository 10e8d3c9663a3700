#!/usr/bin/env bash
# In a versioned bucket, MinIO 2025-01-20 keeps one version of an empty object whose key ends with a slash, however
# often it is written. Other keys get a version for each PUT. So a copy of a history has fewer versions there.
set -euo pipefail
work=$(mktemp -d) port=${PORT:-19520}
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
for _ in 1 2 3; do
  s3 PUT /file -d ''
  s3 PUT /folder/ -d ''
done
count() { s3 GET "?prefix=$1&versions=" | grep -o '<Version>' | wc -l; }
found="file: $(count file); folder/: $(count folder)"
echo "$found"
[ "$found" = "file: 3; folder/: 1" ] || { echo "this has changed" >&2; exit 1; }
