#!/usr/bin/python3
"""Uses snapshots of pools and of single objects through python3-rados, and prints what each step gives.

  snapshots.py CEPH_CONF > it/system/src/test/resources/interop/snapshots.txt     recorded from an upstream cluster
  snapshots.py CEPH_CONF                                                   the results of our cluster
"""
import errno
import subprocess
import sys

import rados

TIMEOUTS = {"rados_osd_op_timeout": "20", "rados_mon_op_timeout": "20", "client_mount_timeout": "20"}


def outcome(action):
    """Returns the action's result, or the name of its error."""
    try:
        return action()
    except rados.Error as e:
        return errno.errorcode.get(abs(e.errno or 0), str(e))


class Steps:
    def __init__(self, conf, cluster, pool):
        self.conf = conf
        self.pool = pool
        self.cluster = cluster
        self.io = cluster.open_ioctx(pool)

    def show(self, what, action):
        result = outcome(action)
        if isinstance(result, bytes):
            result = result.decode("latin-1") if len(result) < 100 else f"{len(result)} bytes"
        print(f"{self.pool}: {what}: {result}")

    def tool(self, what, *args):
        """Runs the upstream rados program."""
        run = subprocess.run(
            ["rados", "-c", self.conf, "-p", self.pool, *args], capture_output=True, text=True, timeout=60)
        lines = [line.rstrip() for line in run.stdout.splitlines() + run.stderr.splitlines() if " -1 " not in line]
        print(f"{self.pool}: {what}: exit {run.returncode}")
        for line in filter(None, lines):
            print(f"    {line}")

    def clones(self, name):
        self.tool(f"clones of {name}", "listsnaps", name)

    def at(self, snap, name, what="data"):
        self.io.set_read(snap)
        self.show(f"{name} at {snap}: {what}", lambda: self.io.read(name) if what == "data" else self.io.stat(name)[0])
        self.io.set_read(rados.LIBRADOS_SNAP_HEAD)


def own_snapshots(s):
    io = s.io
    io.write_full("o", b"0123456789")
    io.set_xattr("o", "colour", b"red")
    first = io.create_self_managed_snap()
    second = io.create_self_managed_snap()
    print("second id follows the first:", second - first)
    s.show("snaps in ascending order", lambda: io.set_self_managed_snap_write([first, second]))
    io.set_self_managed_snap_write([second, first])
    io.write("o", b"ab", 2)
    s.clones("o")
    s.at(first, "o")
    s.at(second, "o")
    s.at(second + 100, "o")
    io.set_xattr("o", "colour", b"blue")
    s.show("attribute now", lambda: io.get_xattr("o", "colour"))
    io.set_read(first)
    s.show("attribute then", lambda: io.get_xattr("o", "colour"))
    io.set_read(rados.LIBRADOS_SNAP_HEAD)

    third = io.create_self_managed_snap()
    io.set_self_managed_snap_write([third, second, first])
    io.write("o", b"XYZ", 9)
    io.trunc("o", 5)
    io.write("o", b"longer than before", 4)
    s.clones("o")
    s.at(third, "o")
    io.write("new", b"after the snapshots", 0)
    s.at(third, "new")
    s.clones("new")

    s.show("roll back to the first", lambda: io.rollback_self_managed_snap("o", first))
    s.show("data", lambda: io.read("o"))
    s.show("attribute", lambda: io.get_xattr("o", "colour"))
    s.clones("o")
    s.show("roll back what came later", lambda: io.rollback_self_managed_snap("new", first))
    s.show("data", lambda: io.read("new"))
    s.show("roll back what never was", lambda: io.rollback_self_managed_snap("nothing", first))

    fourth = io.create_self_managed_snap()
    io.set_self_managed_snap_write([fourth, third, second, first])
    s.show("remove", lambda: io.remove_object("o"))
    s.show("remove again", lambda: io.remove_object("o"))
    s.show("stat", lambda: io.stat("o"))
    s.show("data", lambda: io.read("o"))
    s.at(fourth, "o")
    s.at(third, "o", "size")
    s.clones("o")
    s.tool("objects", "ls")
    s.show("listed", lambda: sorted(o.key for o in io.list_objects()))
    io.write("o", b"born again", 0)
    s.show("data", lambda: io.read("o"))
    s.clones("o")
    s.at(second, "o")

    fifth = io.create_self_managed_snap()
    io.set_self_managed_snap_write([fifth, fourth, third, second, first])
    with rados.WriteOpCtx() as op:
        io.set_omap(op, ("k1", "k2"), (b"v1", b"v2"))
        io.operate_write_op(op, "o")
    s.clones("o")
    io.append("o", b"!")
    s.clones("o")
    s.show("a pool snapshot beside own ones", lambda: io.create_snap("whole"))
    s.show("remove an id", lambda: io.remove_self_managed_snap(first))
    s.show("remove it again", lambda: io.remove_self_managed_snap(first))
    s.show("remove an id that never was", lambda: io.remove_self_managed_snap(5000))


def pool_snapshots(s):
    io = s.io
    io.write_full("a", b"first")
    io.write_full("gone", b"removed later")
    s.show("create", lambda: io.create_snap("monday"))
    s.show("create again", lambda: io.create_snap("monday"))
    s.show("an own snapshot beside it", io.create_self_managed_snap)
    io.write_full("a", b"second")
    io.write_full("later", b"new")
    io.remove_object("gone")
    monday = io.lookup_snap("monday").snap_id
    for name in ("a", "gone", "later", "nothing"):
        s.at(monday, name)
        s.clones(name)
    s.show("tuesday", lambda: io.create_snap("tuesday"))
    s.show("roll back", lambda: io.snap_rollback("a", "monday"))
    s.show("data", lambda: io.read("a"))
    s.clones("a")
    s.show("roll back the removed", lambda: io.snap_rollback("gone", "monday"))
    s.show("data", lambda: io.read("gone"))
    s.show("roll back the later", lambda: io.snap_rollback("later", "monday"))
    s.show("data", lambda: io.read("later"))
    s.show("roll back to a missing snapshot", lambda: io.snap_rollback("a", "sunday"))
    s.tool("get at a snapshot", "-s", "monday", "get", "a", "/dev/stdout")
    s.tool("listing at a snapshot", "-s", "monday", "ls")
    s.show("remove", lambda: io.remove_snap("monday"))
    s.show("remove again", lambda: io.remove_snap("monday"))
    s.at(monday, "a")


def main():
    with rados.Rados(conffile=sys.argv[1], rados_id="admin", conf=TIMEOUTS) as cluster:
        for pool, steps in (("own", own_snapshots), ("whole", pool_snapshots)):
            if not cluster.pool_exists(pool):
                cluster.create_pool(pool)
            steps(Steps(sys.argv[1], cluster, pool))


if __name__ == "__main__":
    main()
