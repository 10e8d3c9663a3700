#!/usr/bin/env bash
# Ceph 16.2.15: if the header x-amz-tagging comes with the start of a multipart upload, the gateway answers each
# GetObjectTagging of the finished object with the status 200 and an empty body. That is not even the empty TagSet of an
# object without tags. The same header works with PutObject, and a later PutObjectTagging repairs the object. SDKs
# choose multipart uploads by themselves, so only the large objects lose their tags.
set -euo pipefail
work=$(mktemp -d)
pids=()
stop() {
    [ ${#pids[@]} = 0 ] || { kill "${pids[@]}" && wait "${pids[@]}"; } 2> /dev/null || true
    rm -rf "$work"
}
trap stop EXIT
cd "$work"
version=16.2.15+ds-0+deb12u2 # of Debian 12
apt-get -o APT::Sandbox::User=root download -qq ceph-base="$version" ceph-common="$version" ceph-mon="$version" \
    ceph-osd="$version" librados2="$version" libradosstriper1="$version" librbd1="$version" libcephfs2="$version" \
    python3-rados="$version" python3-ceph-argparse="$version" python3-ceph-common="$version" libaio1 libdaxctl1 \
    libboost-iostreams1.74.0 libboost-thread1.74.0 libfuse2 libibverbs1 libleveldb1d libndctl6 libnl-3-200 \
    libnl-route-3-200 libpmem1 librdmacm1 libsnappy1v5 radosgw="$version" librgw2="$version" liblua5.3-0 liboath0 \
    libfmt9 librabbitmq4 librdkafka1 libboost-context1.74.0 libboost-filesystem1.74.0
for package in *.deb; do
    dpkg -x "$package" root
done
lib=$work/root/usr/lib/x86_64-linux-gnu
export PATH="$work/root/usr/bin:$PATH" PYTHONPATH="$work/root/usr/lib/python3/dist-packages"
export LD_LIBRARY_PATH="$lib:$lib/ceph:$work/root/lib/x86_64-linux-gnu"

free_port() {
    /usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])'
}
port=$(free_port)
export CEPH_CONF=$work/ceph.conf
cat > ceph.conf << C
[global]
fsid = $(cat /proc/sys/kernel/random/uuid)
mon host = [v2:127.0.0.1:$port]
auth cluster required = none
auth service required = none
auth client required = none
ms mon client mode = crc
public network = 127.0.0.0/8
run dir = $work
admin socket = $work/\$name.\$pid.asok
log file = $work/\$name.log
mon data = $work/mon
osd data = $work/osd
osd objectstore = memstore
osd crush chooseleaf type = 0
osd pool default size = 1
osd pool default pg num = 1
osd pool default pgp num = 1
plugin dir = $lib/ceph
erasure code dir = $lib/ceph/erasure-code
osd class dir = $lib/rados-classes
C
monmaptool --create --fsid "$(sed -n 's/^fsid = //p' ceph.conf)" --addv a "[v2:127.0.0.1:$port]" monmap > /dev/null
mkdir mon osd
ceph-mon --mkfs -i a --monmap monmap --setuser root --setgroup root
ceph-mon -f -i a --setuser root --setgroup root > mon.out 2>&1 &
pids+=($!)
timeout 60 ceph osd new "$(tee uuid < /proc/sys/kernel/random/uuid)" > /dev/null
ceph-osd --mkfs -i 0 --osd-uuid "$(cat uuid)" --setuser root --setgroup root > osd.out 2>&1
ceph-osd -f -i 0 --setuser root --setgroup root >> osd.out 2>&1 &
pids+=($!)

timeout 120 radosgw-admin user create --uid user --display-name user --access-key access --secret secret > /dev/null
endpoint=127.0.0.1:$(free_port)
radosgw -f --rgw-frontends "beast endpoint=$endpoint" --rgw-thread-pool-size 8 --rgw-data "$work" > rgw.out 2>&1 &
pids=($! "${pids[@]}")
curl -s -o /dev/null --noproxy '*' --retry 60 --retry-delay 1 --retry-connrefused "http://$endpoint"
s3() { # METHOD PATH [OPTIONS OF CURL]
    curl -fsS --noproxy '*' --max-time 60 --aws-sigv4 aws:amz:us-east-1:s3 --user access:secret \
        -H 'x-amz-content-sha256: UNSIGNED-PAYLOAD' -H 'content-type: text/plain' -X "$1" "http://$endpoint/$2" "${@:3}"
}
s3 PUT bucket
s3 PUT bucket/whole -H 'x-amz-tagging: team=blue' -d content
upload=$(s3 POST 'bucket/parts?uploads=' -H 'x-amz-tagging: team=blue' | sed 's/.*<UploadId>\([^<]*\).*/\1/')
s3 PUT "bucket/parts?partNumber=1&uploadId=$upload" -d content
part="<Part><PartNumber>1</PartNumber><ETag>$(printf content | md5sum | cut -c -32)</ETag></Part>"
s3 POST "bucket/parts?uploadId=$upload" -d "<CompleteMultipartUpload>$part</CompleteMultipartUpload>" > /dev/null

whole=$(s3 GET 'bucket/whole?tagging=')
parts=$(s3 GET 'bucket/parts?tagging=' -w '%{http_code}')
tags='<TagSet><Tag><Key>team</Key><Value>blue</Value></Tag></TagSet>'
s3 PUT 'bucket/parts?tagging=' -d "<Tagging>$tags</Tagging>"
repaired=$(s3 GET 'bucket/parts?tagging=')
echo "Ceph $version: the tags after PutObject: $whole"
echo "the body and the status after a multipart upload: $parts"
echo "the tags after PutObjectTagging: $repaired"
[[ $whole == *"$tags"* && $parts == 200 && $repaired == *"$tags"* ]] || { echo "this has changed" >&2; exit 1; }
