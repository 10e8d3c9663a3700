#!/usr/bin/env bash
# MinIO 2025-01-20 stores and returns the object a/b beside an object a, but leaves it out of its listings: even out of
# those for the prefixes a/ and a/b, and even after a has got a delete marker. So a program that copies a bucket by its
# listing loses a/b, and a comparison of listings finds nothing. With a further object a/, the prefix a/b shows it.
set -euo pipefail
work=$(mktemp -d)
trap 'kill "${server:-}" 2> /dev/null; wait; rm -rf "$work"' EXIT
micromamba create -qy -p "$work/env" -c conda-forge minio-server=2025.01.20.14.49.07 > /dev/null
address=127.0.0.1:${PORT:-19473}
MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off \
  "$work/env/bin/minio" server "$work/data" --address "$address" --certs-dir "$work/certs" > "$work/log" 2>&1 &
server=$!
curl -fs --retry 60 --retry-delay 1 --retry-all-errors "http://$address/minio/health/cluster"
s3() {
  curl -fsS --aws-sigv4 aws:amz:us-east-1:s3 -u root:root-secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' -X "$1" "http://$address/bucket$2" "${@:3}"
}
listed() { s3 GET "?list-type=2&prefix=$1" | grep -c '<Key>a/b<' || true; }
s3 PUT "" -H 'x-amz-bucket-object-lock-enabled: true' # This turns versioning on.
s3 PUT /a/b -d data
found="alone: $(listed '')"
s3 PUT /a -d other
found+="; beside a: $(listed ''), below a/: $(listed a%2F), by name: $(listed a%2Fb)"
s3 DELETE /a
found+="; after the deletion of a: $(listed ''); GET: $(s3 GET /a/b)"
s3 PUT /a/ -d ''
found+="; with a/: $(listed a%2F) and $(listed a%2Fb)"
echo "$found"
expected="alone: 1; beside a: 0, below a/: 0, by name: 0; after the deletion of a: 0; GET: data; with a/: 0 and 1"
[ "$found" = "$expected" ] || { echo "this has changed" >&2; exit 1; }
