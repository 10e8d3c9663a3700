#!/usr/bin/env bash
# MinIO 2025-01-20 does not return x-amz-server-side-encryption from CreateMultipartUpload, although it encrypts the
# upload and says so in its answer to a part. So a client cannot tell from the first answer whether its data is safe.
set -euo pipefail
work=$(mktemp -d) port=${PORT:-19530}
trap 'kill -9 "${server:-}" 2> /dev/null; wait 2> /dev/null; rm -rf "$work"' EXIT
cd "$work"
micromamba create -qy -p "$work/env" -c conda-forge minio-server=2025.01.20.14.49.07 > /dev/null
MINIO_KMS_SECRET_KEY=key:$(head -c 32 /dev/urandom | base64) \
  MINIO_ROOT_USER=root MINIO_ROOT_PASSWORD=root-secret MINIO_UPDATE=off MINIO_BROWSER=off \
  env/bin/minio server data --address "127.0.0.1:$port" --certs-dir certs > log 2>&1 &
server=$!
s3() {
  curl -fs --aws-sigv4 aws:amz:us-east-1:s3 -u root:root-secret -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' \
    -H 'Content-Type: text/plain' -X "$1" "http://127.0.0.1:$port/bucket$2" "${@:3}"
}
s3 PUT '' --retry 120 --retry-delay 1 --retry-all-errors
sse='%header{x-amz-server-side-encryption}'
found="start: '$(s3 POST '/key?uploads=' -H 'x-amz-server-side-encryption: AES256' -o started -w "$sse")'"
upload=$(sed -n 's|.*<UploadId>\(.*\)</UploadId>.*|\1|p' started)
found+="; part: '$(s3 PUT "/key?partNumber=1&uploadId=$upload" -d data -w "$sse")'"
echo "$found"
[ "$found" = "start: ''; part: 'AES256'" ] || { echo "this has changed" >&2; exit 1; }
