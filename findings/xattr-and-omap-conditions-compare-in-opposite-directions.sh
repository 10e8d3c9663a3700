#!/usr/bin/env bash
# Ceph 16.2.15: the two conditions of librados for atomic writes compare in opposite directions. With the same operator
# GT, rados_write_op_omap_cmp2 asks whether the stored value is greater than the given one, and
# rados_write_op_cmpxattr whether the given value is greater than the stored one. A write that shall only replace older
# data does the reverse after the number has moved from an xattr to the omap. Besides, the omap's comparison takes bytes
# from 0x80 on as negative on x86-64, so binary big-endian numbers and UTF-8 are not in their order.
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
import ctypes, os, rados, sys
cluster = rados.Rados(conffile=os.environ["CEPH_CONF"])
cluster.connect()
io = cluster.open_ioctx("data")
lib = ctypes.CDLL("librados.so.2")
lib.rados_create_write_op.restype = ctypes.c_void_p
handle, context = ctypes.c_void_p(), ctypes.c_void_p()
lib.rados_create(ctypes.byref(handle), None)
lib.rados_conf_read_file(handle, os.environ["CEPH_CONF"].encode())
assert lib.rados_connect(handle) == 0
assert lib.rados_ioctx_create(handle, b"data", ctypes.byref(context)) == 0
GT = 3

def holds(kind, stored, given):
    """Returns whether a write is done under the condition GT."""
    io.write_full("object", b"")
    io.set_xattr("object", "value", stored)
    with rados.WriteOpCtx() as op:
        io.set_omap(op, ("value",), (stored,))
        io.operate_write_op(op, "object")
    op = ctypes.c_void_p(lib.rados_create_write_op())
    size = ctypes.c_size_t(len(given))
    if kind == "xattr":
        lib.rados_write_op_cmpxattr(op, b"value", ctypes.c_uint8(GT), given, size)
    else:
        result = ctypes.c_int()
        lib.rados_write_op_omap_cmp2(op, b"value", ctypes.c_uint8(GT), given, ctypes.c_size_t(5), size, ctypes.byref(result))
    lib.rados_write_op_setxattr(op, b"done", b"1", ctypes.c_size_t(1))
    code = lib.rados_write_op_operate(op, context, b"object", None, 0)
    lib.rados_release_write_op(op)
    assert code in (0, -125), code  # ECANCELED
    return code == 0

seen = {
    "xattr: stored 5, given 6": holds("xattr", b"5", b"6"),
    "omap: stored 5, given 6": holds("omap", b"5", b"6"),
    "xattr: stored 6, given 5": holds("xattr", b"6", b"5"),
    "omap: stored 6, given 5": holds("omap", b"6", b"5"),
    "omap: stored byte 0x80, given byte 0x7f": holds("omap", b"\x80", b"\x7f"),
}
lib.rados_ioctx_destroy(context)
lib.rados_shutdown(handle)
for case, result in seen.items():
    print(f"Ceph {sys.argv[1]}, GT, {case}: {'the write is done' if result else 'ECANCELED'}")
if list(seen.values()) != [True, False, False, True, False]:
    sys.exit("this has changed")
P
