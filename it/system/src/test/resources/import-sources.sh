#!/usr/bin/env bash
# Starts an S3 server, fills a bucket, imports it, and compares it with what was written. ImportSourcesTest runs this.
# usage: import-sources.sh minio|weed|garage|radosgw PROGRAM DIRECTORY FIRST-OF-9-PORTS
set -euo pipefail
kind=$1 program=$2 port=$4
here=$(dirname "$(readlink -f "$0")")
cd "$3"
mkdir data
trap 'tail -n 5 ./*.log; jobs -p | xargs -r kill -9; wait' EXIT
access=GK$(printf %024d 1) secret=$(printf %064d 1) # Garage needs keys of this form.
export AWS_ACCESS_KEY_ID=$access AWS_SECRET_ACCESS_KEY=$secret
old=http://127.0.0.1:$port new=http://127.0.0.1:$((port + 8))

s3() {
  curl -sSf --fail-early --aws-sigv4 aws:amz:us-east-1:s3 -u "$access:$secret" \
    -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'content-type: text/plain' "$@"
}
versioning() {
  s3 -X PUT "$old/bkt?versioning=" -d "<VersioningConfiguration><Status>$1</Status></VersioningConfiguration>"
}
await() { until "$@" > await.log 2>&1; do [ $SECONDS -lt 240 ] || exit 1; sleep 1; done; }

case $kind in
  minio)
    MINIO_ROOT_USER=$access MINIO_ROOT_PASSWORD=$secret MINIO_UPDATE=off MINIO_BROWSER=off \
      MINIO_KMS_SECRET_KEY=key:$(head -c 32 /dev/urandom | base64) \
      "$program" server data --address "127.0.0.1:$port" --certs-dir certs &
    ;;
  weed)
    ports=() next=$port
    for service in s3 master volume filer; do
      ports+=("-$service.port=$next" "-$service.port.grpc=$((next + 1))") next=$((next + 2))
    done
    "$program" -logtostderr server -s3 -dir=data -ip=127.0.0.1 -ip.bind=127.0.0.1 "${ports[@]}" -s3.port.iceberg=0 \
      -master.telemetry=false -volume.max=50 -s3.localSocket=s3.sock -filer.localSocket=filer.sock &
    ;;
  garage)
    export GARAGE_CONFIG_FILE=$PWD/garage.toml RUST_LOG=warn
    printf '%s\n' 'metadata_dir = "meta"' 'data_dir = "data"' 'replication_factor = 1' "rpc_secret = '$secret'" \
      "rpc_"{bind,public}"_addr = '127.0.0.1:$((port + 1))'" '[s3_api]' 's3_region = "us-east-1"' \
      "api_bind_addr = '127.0.0.1:$port'" > garage.toml
    "$program" server &
    await "$program" status
    "$program" layout assign -z zone -c 1G "$("$program" node id -q | cut -d@ -f1)"
    "$program" layout apply --version 1
    await "$program" key import --yes "$access" "$secret"
    "$program" key allow --create-bucket "$access"
    ;;
  radosgw)
    /usr/bin/radosgw-admin -c "${SOURCE_CONF:?}" user create --uid u --display-name u --access-key "$access" --secret "$secret"
    LD_LIBRARY_PATH=${program%/bin/*}/lib/$(uname -m)-linux-gnu \
      "$program" -f -c "$SOURCE_CONF" --rgw-frontends "beast endpoint=127.0.0.1:$port" &
    ;;
esac > source.log 2>&1
"${BIN:?}/radosgw" --standalone "$PWD/s3" --rgw-frontends "beast endpoint=${new#*//}" \
  --access-key "$access" --secret-key "$secret" > gateway.log 2>&1 &

await s3 -X PUT "$old/bkt"
versions=1011
if [ "$kind" != garage ]; then # Garage has no versions.
  versioning Enabled
  versions=1012
fi
await s3 -X PUT -d before "$old/bkt/day.csv"
s3 -X PUT -d x "$old/bkt/day/[1-1010]" "$old/bkt/day.csv"
await s3 "$new/"

import() { "$BIN/radosgw-admin" --standalone "$PWD/s3" bucket import --url "$old" --uid admin "$@" > import.log 2>&1; }
import
grep -q "bkt: $versions copied.* verified" import.log
if grep -i warning import.log; then exit 1; fi
[ "$(s3 "$new/bkt/day/[1-1010]" "$new/bkt/day.csv")" = "$(printf 'x%.0s' {1..1011})" ]
[ "$kind" != weed ] || grep -q 'NOTE: SeaweedFS' import.log

if [ "$kind" != garage ]; then # SeaweedFS lists a null version last, even if it is the current one.
  versioning Suspended
  for data in second third; do
    s3 -X PUT -d $data "$old/bkt/day.csv"
    import --bucket bkt --prefix day.
    [ "$(s3 "$new/bkt/day.csv")" = $data ]
  done
fi
if [ "$kind" = minio ]; then # The object day hides the changed one.
  s3 -X PUT -d changed "$old/bkt/day/999" "$old/bkt/day"
  if import --bucket bkt --prefix day/999; then exit 1; fi
  grep -q 'ERROR.*day/999.*does not list' import.log
fi
case $kind in
  minio | radosgw) /usr/bin/python3 "$here/import-history.py" "$kind" "$old" "$new" "$PWD/s3" ;;
esac
