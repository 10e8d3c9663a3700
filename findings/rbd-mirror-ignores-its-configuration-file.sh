#!/usr/bin/env bash
# Ceph 16.2.15: `rbd-mirror -c FILE` starts, connects to its cluster and keeps running, but mirrors nothing. The
# connections that it opens for each pool look for ceph.conf in the usual places. With the same file in CEPH_CONF, the
# image arrives. This host must have no /etc/ceph/ceph.conf.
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

env -u CEPH_CONF rbd-mirror -f -c "$work/west/ceph.conf" > option.out 2>&1 &
pids+=($!)
sleep 30
kill -9 $! # fails if the daemon has ended
by_option=$(west rbd ls images)

CEPH_CONF=$work/west/ceph.conf rbd-mirror -f > variable.out 2>&1 &
pids+=($!)
for _ in $(seq 90); do
    by_variable=$(west rbd ls images)
    [ -z "$by_variable" ] || break
    sleep 1
done
echo "Ceph $version: with -c the other site has the images '$by_option', with CEPH_CONF it has '$by_variable'"
{ [ -z "$by_option" ] && [ "$by_variable" = disk ] && grep -q "error connecting to local cluster" option.out; } \
    || { echo "this has changed" >&2; exit 1; }
