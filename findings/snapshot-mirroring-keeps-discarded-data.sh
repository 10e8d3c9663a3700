#!/usr/bin/env bash
# Ceph 16.2.15: rbd-mirror in snapshot mode does not copy discards. Where the primary image reads zeros after
# write_zeroes (which is a discard), the copy keeps the old data, although its snapshot is complete and no error is
# reported. After a failover, a guest finds old data in blocks that it has cleared. A resync makes the images equal.
set -euo pipefail
work=$(mktemp -d)
pids=()
stop() {
    [ ${#pids[@]} = 0 ] || { kill -9 "${pids[@]}" && wait "${pids[@]}"; } 2> /dev/null || true
    rm -rf "$work"
}
trap stop EXIT
cd "$work"
version=16.2.15+ds-0+deb12u2 # of Debian 12
apt-get -o APT::Sandbox::User=root download -qq ceph-base="$version" ceph-common="$version" ceph-mon="$version" \
    ceph-osd="$version" rbd-mirror="$version" librados2="$version" librbd1="$version" python3-rados="$version" \
    python3-rbd="$version" python3-ceph-argparse="$version" python3-ceph-common="$version" libaio1 libdaxctl1 libfmt9 \
    libboost-iostreams1.74.0 libboost-program-options1.74.0 libboost-thread1.74.0 libcryptsetup12 libfuse2 libibverbs1 \
    libleveldb1d libndctl6 libnl-3-200 libnl-route-3-200 libpmem1 librdmacm1 libsnappy1v5
for package in *.deb; do
    dpkg -x "$package" root
done
lib=$work/root/usr/lib/x86_64-linux-gnu
export PATH="$work/root/usr/bin:$PATH" PYTHONPATH="$work/root/usr/lib/python3/dist-packages"
export LD_LIBRARY_PATH="$lib:$lib/ceph:$work/root/lib/x86_64-linux-gnu"

east() { CEPH_CONF=$work/east/ceph.conf timeout 60 "$@"; }
west() { CEPH_CONF=$work/west/ceph.conf timeout 60 "$@"; }
for site in east west; do
    mkdir -p $site/mon $site/osd
    port=$(/usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
    uuid=$(cat /proc/sys/kernel/random/uuid)
    cat > $site/ceph.conf << C
[global]
fsid = $uuid
mon host = [v2:127.0.0.1:$port]
auth cluster required = none
auth service required = none
auth client required = none
public network = 127.0.0.0/8
run dir = $work/$site
admin socket = $work/$site/\$name.\$pid.asok
log file = $work/$site/\$name.log
mon data = $work/$site/mon
osd data = $work/$site/osd
osd objectstore = memstore
osd crush chooseleaf type = 0
osd pool default size = 1
plugin dir = $lib/ceph
erasure code dir = $lib/ceph/erasure-code
osd class dir = $lib/rados-classes
C
    monmaptool --create --fsid "$uuid" --addv a "[v2:127.0.0.1:$port]" $site/monmap > /dev/null
    $site ceph-mon --mkfs -i a --monmap $site/monmap
    ceph-mon -c $site/ceph.conf -f -i a > $site/mon.out 2>&1 &
    pids+=($!)
    $site ceph osd new "$uuid" > /dev/null
    $site ceph-osd --mkfs -i 0 --osd-uuid "$uuid" > $site/osd.out 2>&1
    ceph-osd -c $site/ceph.conf -f -i 0 >> $site/osd.out 2>&1 &
    pids+=($!)
    $site ceph osd pool create images 1 1 --autoscale-mode off 2> /dev/null
    $site rbd pool init images
    $site rbd mirror pool enable --site-name $site images image
done
east rbd mirror pool peer bootstrap create images > token
west rbd mirror pool peer bootstrap import images token
head -c 4194304 /dev/zero | tr '\0' x | east rbd import --no-progress - images/disk
east rbd mirror image enable images/disk snapshot > /dev/null
CEPH_CONF=$work/west/ceph.conf rbd-mirror -f --rbd-mirror-image-state-check-interval=1 > mirror.out 2>&1 &
pids+=($!)

# Waits until the copy has the newest mirror snapshot, and prints the number of its bytes that are not zero.
copied() {
    newest=$(east rbd snap ls --all images/disk | awk 'END { print $1 }')
    for _ in $(seq 120); do
        if west rbd snap ls --all images/disk 2> /dev/null | grep -q ":$newest copied" \
            && [ "$(west rbd info images/disk | awk '$1 == "id:" { print $2 }')" != "${1:-}" ]; then
            west rbd export --no-progress images/disk - | tr -d '\0' | wc -c
            return
        fi
        sleep 1
    done
    return 1
}
before=$(copied)
east /usr/bin/python3 -c '
import rados, rbd
with rados.Rados(conffile="") as cluster, cluster.open_ioctx("images") as pool, rbd.Image(pool, "disk") as image:
    image.write_zeroes(1 << 20, 3 << 20)
    image.mirror_image_create_snapshot()'
primary=$(east rbd export --no-progress images/disk - | tr -d '\0' | wc -c)
copy=$(copied)
old=$(west rbd info images/disk | awk '$1 == "id:" { print $2 }')
west rbd mirror image resync images/disk > /dev/null
again=$(copied "$old")
echo "Ceph $version: of $before bytes, the primary has $primary after the discard, the copy $copy, and $again after a resync"
{ [ "$primary" = 1048576 ] && [ "$copy" = 4194304 ] && [ "$again" = "$primary" ]; } || { echo "this has changed" >&2; exit 1; }
