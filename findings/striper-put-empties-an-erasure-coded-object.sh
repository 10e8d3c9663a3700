#!/usr/bin/env bash
# Ceph 16.2.15: on an erasure-coded pool with the default settings, `rados --striper put` stores a new object, but fails
# with "Operation not supported" if the object exists, and leaves it empty: neither the old nor the new content can be
# read. Without --striper, the same command replaces the object. A striped append that fails in this way changes the
# object too: it grows by as many zeros as the input has bytes.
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
    python3-rados="$version" python3-ceph-argparse="$version" python3-ceph-common="$version" libaio1 libdaxctl1 libfmt9 \
    libboost-iostreams1.74.0 libboost-thread1.74.0 libfuse2 libibverbs1 libleveldb1d libndctl6 libnl-3-200 \
    libnl-route-3-200 libpmem1 librdmacm1 libsnappy1v5
for package in *.deb; do
    dpkg -x "$package" root
done
lib=$work/root/usr/lib/x86_64-linux-gnu
export PATH="$work/root/usr/bin:$PATH" PYTHONPATH="$work/root/usr/lib/python3/dist-packages"
export LD_LIBRARY_PATH="$lib:$lib/ceph:$work/root/lib/x86_64-linux-gnu"

port=$(/usr/bin/python3 -c 'import socket; s = socket.socket(); s.bind(("127.0.0.1", 0)); print(s.getsockname()[1])')
export CEPH_CONF=$work/ceph.conf
cat > ceph.conf << C
[global]
fsid = $(cat /proc/sys/kernel/random/uuid)
mon host = [v2:127.0.0.1:$port]
auth cluster required = none
auth service required = none
auth client required = none
public network = 127.0.0.0/8
run dir = $work
admin socket = $work/\$name.\$pid.asok
log file = $work/\$name.log
mon data = $work/mon
osd data = $work/osd\$id
osd objectstore = memstore
osd crush chooseleaf type = 0
plugin dir = $lib/ceph
erasure code dir = $lib/ceph/erasure-code
osd class dir = $lib/rados-classes
C
monmaptool --create --fsid "$(sed -n 's/^fsid = //p' ceph.conf)" --addv a "[v2:127.0.0.1:$port]" monmap > /dev/null
mkdir mon osd0 osd1 osd2
ceph-mon --mkfs -i a --monmap monmap --setuser root --setgroup root
ceph-mon -f -i a --setuser root --setgroup root > mon.out 2>&1 &
pids+=($!)
for id in 0 1 2; do
    timeout 60 ceph osd new "$(tee uuid < /proc/sys/kernel/random/uuid)" > /dev/null
    ceph-osd --mkfs -i $id --osd-uuid "$(cat uuid)" --setuser root --setgroup root >> osd.out 2>&1
    ceph-osd -f -i $id --setuser root --setgroup root >> osd.out 2>&1 &
    pids+=($!)
done
timeout 60 ceph osd erasure-code-profile set small k=2 m=1 crush-failure-domain=osd
timeout 60 ceph osd pool create data 1 1 erasure small --autoscale-mode off 2> /dev/null

plain() { timeout 60 rados -p data "$@"; }
striped() { plain --striper "$@" 2> error || true; }
printf old > old
printf new > new
plain put plain old
plain put plain new
striped put replaced old
before=$(striped get replaced -)
striped put replaced new
answer=$(head -n 1 error)
size=$(striped stat replaced | sed 's/.* size //')
echo "Ceph $version: the object held '$before'; after '$answer' it has $size bytes"
striped put appended old
striped append appended new
answer=$(head -n 1 error)
grown=$(striped get appended - | tr '\0' 0)
echo "after '$answer' the other object holds '$grown', with 0 for a zero byte"
{ [ "$(plain get plain -)" = new ] && [ "$before" = old ] && [ "$size" = 0 ] && [ "$grown" = old000 ]; } \
    || { echo "this has changed" >&2; exit 1; }
