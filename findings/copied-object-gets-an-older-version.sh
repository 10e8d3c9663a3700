#!/usr/bin/env bash
# Ceph 16.2.15: an object's version, which librados offers for optimistic locking and caches (rados_get_last_version,
# assert_version), does not only grow. `rados cp` onto an existing object gives it the version of the source, which may
# be far older, although the content is new. A client that takes a lower version for old content misses the change.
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
timeout 60 ceph osd pool create data 1 1 --autoscale-mode off 2> /dev/null
timeout 60 ceph osd pool set data size 1 --yes-i-really-mean-it 2> /dev/null

timeout 120 /usr/bin/python3 - "$version" << 'P'
import os, rados, subprocess, sys
cluster = rados.Rados(conffile=os.environ["CEPH_CONF"])
cluster.connect()
io = cluster.open_ioctx("data")
io.write_full("source", b"new content")
for n in range(20):
    io.write_full("target", b"old content")
io.stat("target")
before = io.get_last_version()
subprocess.run(["rados", "-p", "data", "cp", "source", "target"], check=True)
content = io.read("target")
after = io.get_last_version()
print(f"Ceph {sys.argv[1]}: version {before} before 'rados cp source target', {after} after it, with {content.decode()!r}")
if content != b"new content" or not after < before:
    sys.exit("this has changed")
P
