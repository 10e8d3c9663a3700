#!/usr/bin/env bash
# Ceph 16.2.15: the object class numops, which adds to numbers in an object's omap, keeps ten digits. A counter of bytes
# stops counting small amounts at 10 GB, and no call fails. Its numbers are computed as doubles, which would be exact up
# to 9 * 10^15.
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
osd data = $work/osd
osd objectstore = memstore
osd crush chooseleaf type = 0
mon allow pool size one = true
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

timeout 60 ceph osd pool create counters 1 1 --autoscale-mode off 2> /dev/null
timeout 60 ceph osd pool set counters size 1 --yes-i-really-mean-it 2> /dev/null
cat > count.py << 'P'
import rados, struct

def text(value):
    return struct.pack("<I", len(value)) + value

with rados.Rados(conffile="ceph.conf") as cluster, cluster.open_ioctx("counters") as pool:
    pool.write_full("usage", b"")
    for amount in [b"20000000000"] + [b"1"] * 100:
        pool.execute("usage", "numops", "add", text(b"bytes") + text(amount))
    with rados.ReadOpCtx() as read:
        values, _ = pool.get_omap_vals_by_keys(read, ("bytes",))
        pool.operate_read_op(read, "usage")
        print(dict(values)["bytes"].decode())
P
total=$(timeout 60 /usr/bin/python3 count.py)
echo "Ceph $version: 20000000000 and a hundred times 1 are $total"
{ [ -n "$total" ] && [ "$total" != 20000000100 ]; } || { echo "this has changed" >&2; exit 1; }
