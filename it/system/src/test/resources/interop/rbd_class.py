#!/usr/bin/python3
"""Calls every method of the object class rbd through python3-rados, and prints the result of each call.

  rbd_class.py CEPH_CONF > it/system/src/test/resources/interop/rbd_class.txt     recorded from Ceph 20.2.4
  rbd_class.py CEPH_CONF                                                   the results of our cluster

Current times, random UUIDs, client numbers and addresses in the output are replaced.
"""
import re
import struct
import sys
import time as clock
import zlib

import rados

sys.dont_write_bytecode = True
from classes import TIMEOUTS, Calls, items, pairs, text, time, u8, u32, u64, versioned  # noqa: E402

POOL = "rbd-class"
HEAD = u64(-2)
NO = u8(0)
YES = u8(1)
LAYERING, STRIPING, EXCLUSIVE_LOCK, OBJECT_MAP, FAST_DIFF, DEEP_FLATTEN, JOURNALING, DATA_POOL, OPERATIONS, MIGRATING = (1 << n for n in range(10))


class RbdCalls(Calls):
    def __init__(self, cluster, io):
        super().__init__(cluster, io)
        self.started = int(clock.time()) - 60

    def masked(self, out):
        out = super().masked(out)
        out = re.sub(rb"[0-9a-f]{8}-[0-9a-f]{4}-4[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}", b"<uuid>", out)
        at = 0
        while at + 8 <= len(out):
            seconds, nanos = struct.unpack_from("<II", out, at)
            if self.started <= seconds < self.started + 3600 and nanos < 10 ** 9:
                out = out[:at] + b"<now>" + out[at + 8:]
            at += 1
        return out

    def rbd(self, name, method, *data, note=""):
        return self.call("rbd", name, method, b"".join(data), note)

    def omap(self, name):
        def action():
            with rados.ReadOpCtx() as op:
                found, _ = self.io.get_omap_vals(op, "", "", 1000)
                self.io.operate_read_op(op, name)
                return {k: self.masked(v or b"") for k, v in found}
        self.run(f"omap of {name}", action)

    def set_omap(self, name, **values):
        with rados.WriteOpCtx() as op:
            self.io.set_omap(op, tuple(values), tuple(values.values()))
            self.io.operate_write_op(op, name)

    def image(self, name, features, size=1 << 24):
        """Creates an image's header."""
        self.io.execute(name, "rbd", "create", u64(size) + u8(22) + u64(features) + text("rbd_data.x"), 0)


METHODS = """
    create get_features set_features get_size set_size get_snapcontext get_object_prefix get_data_pool get_snapshot_name get_snapshot_timestamp snapshot_get
    snapshot_add snapshot_remove snapshot_rename snapshot_trash_add get_all_features get_parent set_parent remove_parent parent_get parent_overlap_get
    parent_attach parent_detach set_protection_status get_protection_status get_stripe_unit_count set_stripe_unit_count get_create_timestamp
    get_access_timestamp get_modify_timestamp get_flags set_flags op_features_get op_features_set metadata_list metadata_set metadata_remove metadata_get
    snapshot_get_limit snapshot_set_limit child_attach child_detach children_list migration_set migration_set_state migration_get migration_remove
    set_modify_timestamp set_access_timestamp add_child remove_child get_children get_id set_id dir_get_id dir_get_name dir_list dir_add_image
    dir_remove_image dir_rename_image dir_state_assert dir_state_set object_map_load object_map_save object_map_resize object_map_update object_map_snap_add
    object_map_snap_remove snap_list snap_add snap_remove snap_rename mirror_uuid_get mirror_uuid_set mirror_mode_get mirror_mode_set mirror_peer_ping
    mirror_peer_list mirror_peer_add mirror_peer_remove mirror_peer_set_client mirror_peer_set_cluster mirror_peer_set_direction mirror_image_list
    mirror_image_get_image_id mirror_image_get mirror_image_set mirror_image_remove mirror_image_status_set mirror_image_status_remove
    mirror_image_status_get mirror_image_status_list mirror_image_status_get_summary mirror_image_status_remove_down mirror_image_instance_get
    mirror_image_instance_list mirror_instances_list mirror_instances_add mirror_instances_remove mirror_image_map_list mirror_image_map_update
    mirror_image_map_remove mirror_image_snapshot_unlink_peer mirror_image_snapshot_set_copy_progress group_dir_list group_dir_add group_dir_remove
    group_dir_rename group_image_remove group_image_list group_image_set image_group_add image_group_remove image_group_get group_snap_set
    group_snap_remove group_snap_get_by_id group_snap_list trash_add trash_remove trash_list trash_get trash_state_set namespace_add namespace_remove
    namespace_list copyup sparse_copyup assert_snapc_seq sparsify group_snap_list_order mirror_remote_namespace_get mirror_remote_namespace_set""".split()


def everything(c):
    """Calls each method with too little and with plain input, on an object that is missing, empty, or an image's header."""
    for method in METHODS:
        c.rbd(f"missing-{method}", method, note="on a missing object, without input")
        c.rbd(f"missing-{method}", method, b"\x01\x02\x03", note="on a missing object, with damaged input")
        if method != "sparsify":  # It needs a block size.
            c.rbd(f"missing-{method}", method, bytes(64), note="on a missing object, with zeros")
        c.omap(f"missing-{method}")
        c.io.write_full(f"empty-{method}", b"")
        c.rbd(f"empty-{method}", method, note="on an empty object, without input")
        if method != "sparsify":
            c.rbd(f"empty-{method}", method, bytes(64), note="on an empty object, with zeros")
        c.rbd(f"empty-{method}", method, text("name"), text("id"), bytes(64), note="on an empty object, with names")
        c.image(f"image-{method}", LAYERING | STRIPING)
        if method != "sparsify":
            c.rbd(f"image-{method}", method, bytes(64), note="on an image, with zeros")
        if method != "mirror_image_status_get_summary":
            c.rbd(f"image-{method}", method, HEAD, HEAD, HEAD, HEAD, note="on an image, with the number of its head")
        c.omap(f"image-{method}")


def header(c):
    def create(name, features, prefix="rbd_data.x", pool=b"", note=""):
        c.rbd(name, "create", u64(1 << 24), u8(22), u64(features), text(prefix), pool, note=note)

    create("a", 1 << 12, note="with an unknown feature")
    create("a", 1 << 11, "", note="without a prefix")
    create("a", OPERATIONS, note="with operations")
    create("a", DATA_POOL, note="without a data pool")
    create("a", 0, pool=u64(5), note="with a data pool, without the feature")
    create("a", 0xfff & ~OPERATIONS, pool=u64(5), note="with all features")
    create("a", 0, note="again")
    c.omap("a")
    c.rbd("a", "get_data_pool")
    c.rbd("a", "get_object_prefix")
    c.rbd("a", "get_features", HEAD)
    c.rbd("a", "get_features", HEAD, YES, note="read only")
    c.rbd("a", "get_features", u64(7), NO, note="of a missing snapshot")
    c.rbd("a", "get_all_features")
    for bit in range(13):
        create(f"bit{bit}", 1 << bit, note=f"with feature {bit}")
        c.rbd("a", "set_features", u64(0), u64(1 << bit), note=f"disables {bit}")
        c.rbd("a", "set_features", u64(1 << bit), u64(1 << bit), note=f"enables {bit}")
    c.rbd("a", "get_features", HEAD)
    c.rbd("none", "set_features", u64(EXCLUSIVE_LOCK), u64(EXCLUSIVE_LOCK), note="on a missing object")
    c.omap("none")
    for bit in range(5):
        c.rbd("a", "op_features_set", u64(1 << bit), u64(1 << bit), note=f"enables {bit}")
    c.rbd("a", "op_features_get")
    c.rbd("a", "get_features", HEAD)
    c.rbd("a", "op_features_set", u64(0), u64(15), note="disables all")
    c.omap("a")
    c.rbd("a", "get_size", HEAD)
    c.rbd("a", "get_size", u64(1), note="of a missing snapshot")
    c.rbd("a", "set_size", u64(1 << 25))
    c.rbd("a", "get_size", HEAD)
    for unit, count in [(0, 1), (1, 0), (3, 1), (1 << 23, 1), (1 << 16, 16)]:
        c.rbd("a", "set_stripe_unit_count", u64(unit), u64(count), note=f"{unit} {count}")
        c.rbd("a", "get_stripe_unit_count", note=f"after {unit} {count}")
    c.image("plain", 0)
    c.rbd("plain", "get_stripe_unit_count", note="without striping")
    c.rbd("plain", "set_stripe_unit_count", u64(4096), u64(1), note="without striping")
    c.rbd("a", "set_flags", u64(3), u64(1))
    c.rbd("a", "set_flags", u64(2), u64(2), HEAD, note="of the head")
    c.rbd("a", "get_flags", HEAD)
    c.rbd("a", "set_flags", u64(2), u64(2), u64(8), note="of a missing snapshot")
    for event in "create", "access", "modify":
        c.rbd("a", f"get_{event}_timestamp")
        c.rbd("a", f"set_{event}_timestamp")
    c.set_omap("a", size=b"xx", create_timestamp=b"x", features=b"x")
    for method in "get_size", "get_create_timestamp", "get_features":
        c.rbd("a", method, HEAD, note="of a damaged image")


def parent_spec(pool, namespace, image, snapshot):
    return versioned(1, 1, u64(pool), text(namespace), text(image), u64(snapshot))


def user(name, number):
    return text(name) + u64(number) + versioned(1, 1, u32(0))


def parents(c):
    c.image("child", LAYERING)
    c.image("deep", LAYERING | DEEP_FLATTEN)
    c.image("none", 0)
    spec = parent_spec(3, "", "parent", 4)
    for name in "none", "child", "deep":
        c.rbd(name, "parent_attach", spec, u64(1 << 20))
        c.rbd(name, "parent_get")
        c.rbd(name, "parent_overlap_get", HEAD)
        c.rbd(name, "get_parent", HEAD)
    c.rbd("child", "parent_attach", parent_spec(-1, "", "parent", 4), u64(5), note="without a pool")
    c.rbd("child", "parent_attach", parent_spec(1, "", "parent", 4), u64(0), note="with a size of 0")
    c.rbd("child", "parent_attach", spec, u64(1 << 20), note="again")
    c.rbd("child", "parent_attach", spec, u64(1 << 30), YES, note="again, forced")
    c.rbd("child", "set_parent", u64(3), text("parent"), u64(4), u64(9), note="over a parent")
    c.rbd("child", "parent_overlap_get", HEAD)
    c.rbd("child", "set_size", u64(1 << 19))
    c.rbd("child", "set_size", u64(1 << 24))
    c.omap("child")
    for name in "child", "deep":
        c.rbd(name, "op_features_set", u64(2), u64(2))
        c.rbd(name, "snapshot_add", user("s", 5))
        c.rbd(name, "get_parent", u64(5), note="of a snapshot")
        c.rbd(name, "get_parent", u64(6), note="of a missing snapshot")
        c.rbd(name, "parent_overlap_get", u64(5), note="of a snapshot")
        c.rbd(name, "parent_overlap_get", u64(6), note="of a missing snapshot")
        c.rbd(name, "parent_detach")
        c.omap(name)
        c.rbd(name, "parent_get", note="after it was detached")
        c.rbd(name, "get_parent", HEAD, note="after it was detached")
        c.rbd(name, "get_parent", u64(5), note="of a snapshot, after it was detached")
        c.rbd(name, "parent_detach", note="again")
        c.rbd(name, "remove_parent", note="again")
        c.rbd(name, "parent_attach", parent_spec(3, "", "other", 4), u64(1 << 20), note="another parent")
        c.rbd(name, "parent_attach", spec, u64(1 << 20), note="the same parent")
        c.rbd(name, "snapshot_remove", u64(5))
        c.rbd(name, "remove_parent")
        c.omap(name)
    c.rbd("child", "parent_attach", parent_spec(3, "ns", "parent", 4), u64(1 << 20), note="in a namespace")
    c.rbd("child", "get_parent", HEAD, note="in a namespace")
    c.rbd("child", "remove_parent", note="in a namespace")
    c.rbd("child", "snapshot_add", user("s", 6))
    c.rbd("child", "parent_detach", note="in a namespace")
    c.rbd("child", "snapshot_remove", u64(6), note="the last one that has a parent")
    c.omap("child")
    # Snapshots of releases before Nautilus hold the whole parent.
    old_parent = versioned(1, 1, u64(3), text("parent"), u64(4), u64(1 << 18))
    c.image("old", LAYERING)
    c.set_omap("old", snapshot_0000000000000003=versioned(4, 1, u64(3), text("s"), u64(1 << 20), u64(1), old_parent, u8(2), u64(1)))
    c.set_omap("old", snapshot_0000000000000004=versioned(1, 1, u64(4), text("t"), u64(1 << 20), u64(1)))
    c.rbd("old", "parent_get", note="of an old snapshot")
    for number in 3, 4:
        c.rbd("old", "get_parent", u64(number), note=f"of old snapshot {number}")
        c.rbd("old", "parent_overlap_get", u64(number), note=f"of old snapshot {number}")
        c.rbd("old", "get_protection_status", u64(number), note=f"of old snapshot {number}")
        c.rbd("old", "snapshot_get", u64(number), note=f"of old snapshot {number}")
        c.rbd("old", "set_protection_status", u64(number), u8(0), note=f"of old snapshot {number}")
    c.omap("old")


def group_namespace(pool, group, snapshot):
    return versioned(1, 1, u32(1), u64(pool), text(group), text(snapshot))


def trash_namespace(name, kind=0):
    return versioned(1, 1, u32(2), text(name), u32(kind))


def mirror_namespace(state, complete, peers, snapshots=()):
    return versioned(1, 1, u32(3), u8(state), u8(complete), items([text(p) for p in peers]), text("primary"), u64(12), u64(0),
                     items([u64(a) + u64(b) for a, b in snapshots]))


def snapshots(c):
    c.image("s", LAYERING)
    c.rbd("s", "get_snapcontext")
    c.rbd("s", "snapshot_add", text("plain"), u64(3), note="without a namespace")
    c.rbd("s", "snapshot_add", user("b", 2), note="with an old number")
    c.rbd("s", "snapshot_add", user("b", 3), note="with a used number")
    c.rbd("s", "snapshot_add", user("plain", 5), note="with a used name")
    c.rbd("s", "snapshot_add", text("plain"), u64(5), group_namespace(1, "g", "x"), note="for a group")
    c.rbd("s", "snapshot_add", text("plain"), u64(6), group_namespace(1, "g", "x"), note="for the same group")
    c.rbd("s", "snapshot_add", text("plain"), u64(6), group_namespace(2, "g", "x"), note="for another group")
    c.rbd("s", "snapshot_add", text("t"), u64(7), trash_namespace("old"), note="in the trash")
    c.rbd("s", "snapshot_add", text("t"), u64(8), trash_namespace("other"), note="in the trash with the same name")
    c.rbd("s", "snapshot_add", text("m"), u64(20), mirror_namespace(0, 0, ["q", "p", "p"], [(5, 1), (3, 2)]), note="for mirroring")
    c.rbd("s", "snapshot_add", text("u"), u64(21), versioned(1, 1, u32(9), u64(1)), note="in an unknown namespace")
    c.rbd("s", "snapshot_add", user("z", -2), note="with the number of the head")
    c.rbd("s", "snapshot_add", user("", 22), note="without a name")
    c.omap("s")
    c.rbd("s", "get_snapcontext")
    for number in 3, 5, 7, 20, 99, -2:
        for method in "get_snapshot_name", "get_snapshot_timestamp", "snapshot_get", "get_protection_status", "get_flags", "get_size":
            c.rbd("s", method, u64(number), note=f"of {number}")
    c.rbd("s", "set_flags", u64(1), u64(1), u64(3), note="of a snapshot")
    c.rbd("s", "get_flags", u64(3), note="of a snapshot")
    c.rbd("s", "snapshot_rename", u64(3), text("renamed"))
    c.rbd("s", "snapshot_rename", u64(3), text("renamed"), note="to the same name")
    c.rbd("s", "snapshot_rename", u64(3), text("t"), note="to a name in the trash")
    c.rbd("s", "snapshot_rename", u64(5), text("y"), note="of a group")
    c.rbd("s", "snapshot_rename", u64(99), text("y"), note="of none")
    for number, status in [(3, 3), (-2, 1), (99, 1), (3, 2)]:
        c.rbd("s", "set_protection_status", u64(number), u8(status), note=f"{number} {status}")
    c.rbd("s", "get_protection_status", u64(3))
    c.rbd("s", "snapshot_remove", u64(3), note="of a protected one")
    c.rbd("s", "snapshot_trash_add", u64(3), note="of a protected one")
    c.rbd("s", "set_protection_status", u64(3), u8(0))
    c.rbd("s", "snapshot_trash_add", u64(3))
    c.rbd("s", "snapshot_trash_add", u64(3), note="again")
    c.rbd("s", "snapshot_trash_add", u64(99), note="of none")
    c.rbd("s", "snapshot_trash_add", u64(5), note="of a group")
    c.omap("s")
    for number in 3, 5, 7, 99:
        c.rbd("s", "snapshot_remove", u64(number), note=str(number))
    c.rbd("s", "op_features_get")
    c.rbd("s", "snapshot_get_limit")
    for limit in 0, 2, 3, 4, -1, 4:
        c.rbd("s", "snapshot_set_limit", u64(limit), note=str(limit))
        c.rbd("s", "snapshot_get_limit", note=f"after {limit}")
    c.rbd("s", "snapshot_add", user("one", 30), note="within the limit")
    c.rbd("s", "snapshot_add", user("two", 31), note="at the limit")
    c.image("many", 0)
    for number in range(1, 151):
        c.io.execute("many", "rbd", "snapshot_add", user(f"s{number}", number * 1000), 0)
    c.rbd("many", "get_snapcontext")
    c.rbd("many", "snapshot_set_limit", u64(149), note="below the number of many snapshots")


def children(c):
    def child(pool, image, namespace=""):
        return versioned(2, 1, u64(pool), text(image), text(namespace))

    c.image("p", LAYERING)
    for number in 3, 4:
        c.rbd("p", "snapshot_add", user(f"s{number}", number))
    c.rbd("p", "snapshot_add", text("t"), u64(5), trash_namespace("t"))
    c.rbd("p", "children_list", u64(3), note="without children")
    c.rbd("p", "child_attach", u64(3), child(2, "b"))
    c.rbd("p", "child_attach", u64(3), child(2, "b"), note="again")
    c.rbd("p", "child_attach", u64(3), child(2, "a", "ns"), note="in a namespace")
    c.rbd("p", "child_attach", u64(3), versioned(1, 1, u64(10), text("a")), note="in the old form")
    c.rbd("p", "child_attach", u64(3), child(-1, "a"), note="without a pool")
    c.rbd("p", "child_attach", u64(4), child(2, "b"), note="to another snapshot")
    c.rbd("p", "child_attach", u64(5), child(2, "b"), note="to a snapshot in the trash")
    c.rbd("p", "child_attach", u64(9), child(2, "b"), note="to no snapshot")
    c.rbd("p", "children_list", u64(3))
    c.rbd("p", "children_list", u64(9), note="of no snapshot")
    c.rbd("p", "snapshot_remove", u64(4), note="with children")
    c.omap("p")
    c.rbd("p", "child_detach", u64(9), child(2, "b"), note="from no snapshot")
    c.rbd("p", "child_detach", u64(4), child(2, "a"), note="of no child")
    for number, image in [(3, child(2, "b")), (3, child(2, "a", "ns")), (3, child(10, "a")), (3, child(-1, "a")), (4, child(2, "b"))]:
        c.rbd("p", "child_detach", u64(number), image)
        c.rbd("p", "op_features_get")
    c.omap("p")
    c.rbd("p", "child_attach", u64(3), child(2, "b"))
    with rados.WriteOpCtx() as op:
        c.io.remove_omap_keys(op, ("snap_children_0000000000000003",))
        c.io.operate_write_op(op, "p")
    c.rbd("p", "child_detach", u64(3), child(2, "b"), note="with a wrong count")

    old = u64(2) + text("parent") + u64(7)
    c.rbd("rbd_children", "get_children", old, note="on a missing object")
    c.rbd("rbd_children", "remove_child", old, text("x"), note="on a missing object")
    c.rbd("rbd_children", "add_child", old, text("x"))
    c.rbd("rbd_children", "add_child", old, text("x"), note="again")
    c.rbd("rbd_children", "add_child", old, text("b"))
    c.rbd("rbd_children", "get_children", old)
    c.rbd("rbd_children", "get_children", u64(2), text("parent"), u64(8), note="of another snapshot")
    c.omap("rbd_children")
    for name in "zxb":
        c.rbd("rbd_children", "remove_child", old, text(name), note=name)
    c.omap("rbd_children")


def directories(c):
    for prefix, suffix in ("dir_", "_image"), ("group_dir_", ""):
        name = f"{prefix}object"
        for image, number in [("b", "id1"), ("a", "id2"), ("b", "id3"), ("c", "id1"), ("", "id4"), ("d", ""), ("d", "a-b"), ("d", "é")]:
            c.rbd(name, f"{prefix}add{suffix}", text(image), text(number), note=f"{image} {number}")
        c.omap(name)
        for start, most in [("", 10), ("a", 10), ("", 1), ("", 0), ("b", -1)]:
            c.rbd(name, f"{prefix}list", text(start), u64(most), note=f"{most} after '{start}'")
        for source, to, number in [("x", "y", "id1"), ("a", "y", "id9"), ("a", "y", "id1"), ("a", "b", "id2"), ("a", "a", "id2"), ("a", "", "id2"), ("a", "z", "id2")]:
            c.rbd(name, f"{prefix}rename{suffix}", text(source), text(to), text(number), note=f"{source} {to} {number}")
        c.omap(name)
        for image, number in [("x", "id1"), ("b", "id9"), ("b", "id2"), ("b", "id1")]:
            c.rbd(name, f"{prefix}remove{suffix}", text(image), text(number), note=f"{image} {number}")
        c.omap(name)
        for number in range(150):
            c.io.execute(name, "rbd", f"{prefix}add{suffix}", text(f"image{number}") + text(f"a{number}"), 0)
        c.rbd(name, f"{prefix}list", text("image1"), u64(100), note="100 of many")
    name = "dir_object"
    c.rbd(name, "dir_get_id", text("z"))
    c.rbd(name, "dir_get_id", text("missing"), note="of a missing image")
    c.rbd(name, "dir_get_name", text("id2"))
    c.rbd(name, "dir_get_name", text("missing"), note="of a missing image")
    c.rbd(name, "dir_state_assert", u8(0), note="without a state")
    for state in 0, 1, 2:
        c.rbd(name, "dir_state_set", u8(state), note=f"{state} with images")
        c.rbd("fresh", "dir_state_set", u8(state), note=f"{state}")
        c.rbd("fresh", "dir_state_assert", u8(state), note=f"{state}")
        c.rbd("fresh", "dir_state_assert", u8(0), note=f"0 after {state}")
    c.rbd("gone", "dir_state_set", u8(1), note="on a missing object")
    c.omap("fresh")

    c.rbd("rbd_id.a", "set_id", text("x"), note="on a missing object")
    c.io.write_full("rbd_id.a", b"")
    c.rbd("rbd_id.a", "get_id", note="without an id")
    for number in "", "a_b", "a1", "a2":
        c.rbd("rbd_id.a", "set_id", text(number), note=f"'{number}'")
    c.rbd("rbd_id.a", "get_id")
    c.io.write_full("rbd_id.a", b"x")
    c.rbd("rbd_id.a", "get_id", note="damaged")


def metadata(c):
    c.rbd("meta", "metadata_set", pairs({"b": "1", "a": b"\xff", "": "empty"}))
    c.rbd("meta", "metadata_set", u32(0), note="nothing")
    c.rbd("meta", "metadata_get", text("a"))
    c.rbd("meta", "metadata_get", text("x"), note="of a missing key")
    for start, most in [("", 10), ("a", 10), ("", 1), ("", 0), ("b", -1)]:
        c.rbd("meta", "metadata_list", text(start), u64(most), note=f"{most} after '{start}'")
    c.rbd("meta", "metadata_remove", text("a"))
    c.rbd("meta", "metadata_remove", text("a"), note="again")
    c.rbd("meta", "metadata_set", pairs({f"k{n}": str(n) for n in range(150)}))
    for most in 0, 100, 1000:
        c.rbd("meta", "metadata_list", text(""), u64(most), note=f"{most} of many")
    c.omap("meta")


def data(c):
    c.rbd("d1", "copyup", b"parent's data")
    c.rbd("d1", "copyup", b"other", note="again")
    c.data("d1")
    c.rbd("d2", "copyup", note="without data")
    c.data("d2")

    def sparse(content, *extents):
        return items([u64(a) + u64(n) for a, n in extents]) + text(content)

    c.rbd("d3", "sparse_copyup", sparse("abcdef", (2, 2), (8, 4)))
    c.rbd("d3", "sparse_copyup", sparse("zz", (0, 2)), note="again")
    c.data("d3")
    c.rbd("d4", "sparse_copyup", sparse("abc", (2, 2), (8, 4)), note="with too little data")
    c.data("d4")
    c.rbd("d4", "sparse_copyup", sparse(""), note="without extents")
    c.data("d4")
    for state in 0, 1, 2:
        for sequence in 0, 1:
            c.rbd("d1", "assert_snapc_seq", u64(sequence), u8(state), note=f"{sequence} {state}")
            c.rbd("none", "assert_snapc_seq", u64(sequence), u8(state), note=f"{sequence} {state} on a missing object")
    contents = [b"", bytes(64), b"x" * 64, bytes(16) + b"x" * 16 + bytes(32), b"x" * 8 + bytes(56), b"x" * 16 + bytes(16) + b"y" * 20, bytes(20) + b"x"]
    for number, content in enumerate(contents):
        for remove in NO, YES:
            c.io.write_full(f"sparse{number}", content)
            c.rbd(f"sparse{number}", "sparsify", u64(16), remove, note=f"{number} {remove[0]}")
            c.data(f"sparse{number}")
    c.rbd("sparse2", "sparsify", u64(1 << 40), YES, note="with a large size")
    c.rbd("none", "sparsify", u64(16), YES, note="on a missing object")


def whiteouts(c):
    """A deleted object still knows its snapshots as long as it has clones."""
    c.io.write_full("deleted", b"data")
    snapshot = c.io.create_self_managed_snap()
    c.io.set_self_managed_snap_write([snapshot])
    c.io.remove_object("deleted")
    for state in 0, 1:
        for more in 1, 0:
            c.rbd("deleted", "assert_snapc_seq", u64(snapshot + more), u8(state), note=f"+{more} {state}")


def object_maps(c):
    def new(states, checksums=None):
        packed = bytes(sum((states[i + n] if i + n < len(states) else 0) << (6 - 2 * n) for n in range(4)) for i in range(0, len(states), 4))
        return text(versioned(1, 1, u64(len(states)))) + packed + text(checksums or b"")

    def load(name):
        c.rbd(name, "object_map_load")
        c.data(name)

    c.rbd("m", "object_map_resize", u64(5), u8(0))
    load("m")
    c.rbd("m", "object_map_resize", u64(11), u8(3), note="more")
    load("m")
    c.rbd("m", "object_map_resize", u64(4), u8(0), note="fewer, with objects that exist")
    c.rbd("m", "object_map_resize", u64(7), u8(3), note="fewer, with objects of another state")
    c.rbd("m", "object_map_resize", u64(256000001), u8(3), note="too many")
    load("m")
    c.rbd("m", "object_map_save", new([0, 1, 2, 3, 0, 1, 2, 3, 1]))
    load("m")
    for bad in new([1] * 9, b"\0" * 12), new([1] * 9)[:-5], new([1] * 9)[:20]:
        c.rbd("m", "object_map_save", bad, note="damaged")
    any_, exists, clean = NO, YES + u8(1), YES + u8(3)
    for start, end, state, current in [(0, 4, 1, exists), (3, 4, 2, clean), (2, 9, 3, YES + u8(0)), (8, 9, 0, any_), (0, 9, 2, any_), (0, 9, 2, any_),
                                       (3, 3, 1, any_), (0, 10, 1, any_), (5, 2, 1, any_), (-1, 3, 1, any_)]:
        c.rbd("m", "object_map_update", u64(start), u64(end), u8(state), current, note=f"{start} {end} {state} {current}")
        load("m")
    c.rbd("m", "object_map_save", new([0, 1, 2, 3, 0, 1, 2, 3, 1]))
    c.rbd("m", "object_map_snap_add")
    load("m")
    c.rbd("m", "object_map_snap_remove", new([1, 1, 1, 3, 1]))
    load("m")
    c.rbd("m", "object_map_snap_remove", b"x", note="damaged")
    c.rbd("none", "object_map_snap_remove", new([1]), note="on a missing object")
    # Several blocks of states, each with its checksum
    c.rbd("large", "object_map_resize", u64(3 * 16384 + 5), u8(1), note="of many objects")
    for start, end in [(16383, 16385), (16384, 32768), (49150, 49157), (0, 1), (49156, 49157)]:
        c.rbd("large", "object_map_update", u64(start), u64(end), u8(2), any_, note=f"{start} {end} of many objects")
        c.run("checksum of large", lambda: zlib.crc32(c.io.read("large", 65536)))
    c.io.write("large", b"x", 18 + 4096)
    c.rbd("large", "object_map_update", u64(0), u64(2), u8(0), any_, note="beside a damaged block")
    c.rbd("large", "object_map_update", u64(16384), u64(16385), u8(0), any_, note="in a damaged block")
    c.rbd("large", "object_map_load", note="with a damaged block")
    c.rbd("large", "object_map_resize", u64(1), u8(0), note="with a damaged block")


def migrations(c):
    def spec(role, source="", snapshots=((9, 2), (3, 4)), version=3):
        body = [u8(role), u64(5), text("ns"), text("name"), text("id"), items([u64(a) + u64(b) for a, b in snapshots]), u64(77), YES, NO, u8(1), text("why")]
        return versioned(version, version if source else 1, *body, *([u8(1)] if version > 1 else []), *([text(source)] if version > 2 else []))

    c.image("i", 0)
    old = b"<<< Rados Block Device Image >>>\n\0".ljust(112, b"\0")
    c.io.write_full("v1", old)
    c.io.write_full("junk", b"x" * 200)
    for name in "i", "v1", "junk", "none":
        c.rbd(name, "migration_get", note=f"before the migration of {name}")
        c.rbd(name, "migration_remove", note=f"before the migration of {name}")
        c.rbd(name, "migration_set_state", u8(2), text("x"), note=f"before the migration of {name}")
        for role in 2, 1, 1, 2:
            c.rbd(name, "migration_set", spec(role), note=f"{name} {role}")
        c.rbd(name, "migration_get", note=name)
        c.rbd(name, "migration_set_state", u8(3), text("new"), note=name)
        c.omap(name)
        c.run(f"data of {name}", lambda: c.io.read(name, 40))
        c.rbd(name, "migration_remove", note=name)
        c.omap(name)
        c.run(f"data of {name}", lambda: c.io.read(name, 40))
    c.image("to", MIGRATING)
    c.rbd("to", "migration_set", spec(1), note="of a source that is marked already")
    c.rbd("to", "migration_set", spec(2, "{}"), note="from elsewhere")
    c.rbd("to", "migration_get", note="from elsewhere")
    c.image("older", 0)
    c.rbd("older", "migration_set", spec(1, version=1), note="in the old form")
    c.rbd("older", "migration_get", note="in the old form")


def old_format(c):
    start = b"<<< Rados Block Device Image >>>\n".ljust(64, b"\0") + b"RBD\0" + b"001.005\0" + bytes([22, 0, 0, 0])
    c.io.write_full("old.rbd", start + u64(1 << 30) + u64(0) + u32(0) + u32(0) + u64(0))
    c.io.write_full("short.rbd", start)
    c.rbd("short.rbd", "snap_list", note="of a short header")
    c.rbd("old.rbd", "snap_list")
    for name, number in [("a", 2), ("bcd", 4), ("a", 5), ("ab", 3), ("ab", 4), ("", 6)]:
        c.rbd("old.rbd", "snap_add", text(name), u64(number), note=f"{name} {number}")
    c.rbd("old.rbd", "snap_list")
    c.data("old.rbd")
    for number, name in [(2, "bcd"), (9, "x"), (2, "longer"), (4, "x"), (4, "x")]:
        c.rbd("old.rbd", "snap_rename", u64(number), text(name), note=f"{number} {name}")
        c.rbd("old.rbd", "snap_list", note=f"after {number} {name}")
    c.rbd("old.rbd", "snapshot_set_limit", u64(3), note="of an old image, below the number of snapshots")
    c.rbd("old.rbd", "snapshot_set_limit", u64(4), note="of an old image")
    c.rbd("old.rbd", "snap_add", text("limit"), u64(9), note="at the limit")
    for name in "none", "longer", "ab", "x", "":
        c.rbd("old.rbd", "snap_remove", text(name), note=name)
        c.data("old.rbd")


def trash(c):
    def spec(source, name, state=0):
        return versioned(2, 1, u8(source), text(name), time(1000), time(2000, 5), u8(state))

    for number, name in [("b1", "b"), ("a1", "a"), ("a1", "x"), ("", "x"), ("a-", "x")]:
        c.rbd("trash", "trash_add", text(number), spec(0, name), note=f"{number} {name}")
    c.rbd("trash", "trash_add", text("old"), versioned(1, 1, u8(2), text("old"), time(1), time(2)), note="in the old form")
    c.omap("trash")
    for number in "a1", "none":
        c.rbd("trash", "trash_get", text(number), note=number)
    for start, most in [("", 10), ("a1", 10), ("", 1), ("", 0), ("b1", -1)]:
        c.rbd("trash", "trash_list", text(start), u64(most), note=f"{most} after '{start}'")
    for number, state, expected in [("a1", 1, 0), ("a1", 1, 0), ("a1", 2, 3), ("a1", 2, 1), ("none", 0, 0)]:
        c.rbd("trash", "trash_state_set", text(number), u8(state), u8(expected), note=f"{number} {state} {expected}")
    c.rbd("trash", "trash_get", text("a1"), note="with another state")
    for number in "a1", "a1", "none":
        c.rbd("trash", "trash_remove", text(number), note=number)

    for name in "n1", "n2", "n1", "":
        c.rbd("spaces", "namespace_add", text(name), note=name)
    for start, most in [("", 10), ("n1", 10), ("", 1), ("", 0)]:
        c.rbd("spaces", "namespace_list", text(start), u64(most), note=f"{most} after '{start}'")
    for name in "n1", "n1", "none":
        c.rbd("spaces", "namespace_remove", text(name), note=name)
    c.omap("spaces")


def groups(c):
    def image(name, pool):
        return versioned(1, 1, text(name), u64(pool))

    def spec(pool, group):
        return versioned(1, 1, u64(pool), text(group))

    for name, pool, state in [("b", 11, 1), ("a", 11, 0), ("a_b", 3, 0), ("a", 11, 1)]:
        c.rbd("g", "group_image_set", versioned(1, 1, image(name, pool), u8(state)), note=f"{name} {pool} {state}")
    c.omap("g")
    for name, pool, most in [("", -1, 10), ("a_b", 3, 10), ("", -1, 1), ("", 0, 10), ("", -1, 0)]:
        c.rbd("g", "group_image_list", image(name, pool), u64(most), note=f"{most} after {name} {pool}")
    for name in "a", "none":
        c.rbd("g", "group_image_remove", image(name, 11), note=name)
    c.omap("g")

    c.image("i", 0)
    c.rbd("i", "image_group_get", note="without a group")
    c.rbd("i", "image_group_remove", spec(3, "g"), note="without a group")
    for pool, group in [(3, "g"), (3, "g"), (4, "g"), (3, "h")]:
        c.rbd("i", "image_group_add", spec(pool, group), note=f"{pool} {group}")
    c.rbd("i", "image_group_get")
    c.omap("i")
    for pool, group in [(4, "g"), (3, "h"), (3, "g")]:
        c.rbd("i", "image_group_remove", spec(pool, group), note=f"{pool} {group}")
    c.omap("i")

    def snapshot(number, name, state, *parts):
        return versioned(1, 1, text(number), text(name), u8(state), items([versioned(1, 1, u64(p), text(i), u64(s)) for p, i, s in parts]))

    for number, name, state in [("1", "a", 0), ("1", "a", 0), ("1", "a", 1), ("2", "a", 0), ("2", "b", 0), ("", "c", 0), ("3", "", 0), ("3", "c", 1)]:
        c.rbd("g", "group_snap_set", snapshot(number, name, state, (3, "i", 4), (3, "j", 5)), note=f"{number} {name} {state}")
    for number in "1", "9":
        c.rbd("g", "group_snap_get_by_id", text(number), note=number)
    for start, most in [("", 10), ("1", 10), ("", 1), ("", 0)]:
        c.rbd("g", "group_snap_list", snapshot(start, "", 0), u64(most), note=f"{most} after '{start}'")
        c.rbd("g", "group_snap_list_order", text(start), u64(most), note=f"{most} after '{start}'")
    for number in "1", "9":
        c.rbd("g", "group_snap_remove", text(number), note=number)
    c.rbd("g", "group_snap_set", snapshot("0", "d", 0), note="with the smallest id, after a removal")
    c.rbd("g", "group_snap_list_order", text(""), u64(10))
    c.omap("g")


def mirror_peer(uuid, site, client="c", direction=0, mirror="", version=2):
    old = [text(uuid), text(site), text(client), u64(-1)]
    return versioned(version, 1, *old, *([u8(direction), text(mirror), time(5)] if version > 1 else []))


def mirror_pools(c):
    c.rbd("m", "mirror_uuid_get", note="on a missing object")
    c.rbd("m", "mirror_mode_set", u32(1), note="without a UUID")
    c.rbd("m", "mirror_peer_add", mirror_peer("p", "s"), note="while disabled")
    c.rbd("m", "mirror_peer_ping", text("s"), text("u"), u8(1), note="while disabled")
    c.rbd("m", "mirror_uuid_set", text(""), note="empty")
    c.rbd("m", "mirror_uuid_set", text("own"))
    c.rbd("m", "mirror_mode_get", note="while disabled")
    c.rbd("m", "mirror_remote_namespace_get", note="before it is set")
    for mode in 4, 3, 2, 1:
        c.rbd("m", "mirror_mode_set", u32(mode), note=str(mode))
        c.rbd("m", "mirror_mode_get", note=f"after {mode}")
        c.rbd("m", "mirror_remote_namespace_set", text(f"space{mode}"), note=f"after {mode}")
        c.rbd("m", "mirror_remote_namespace_get", note=f"after {mode}")
    c.rbd("m", "mirror_uuid_set", text("new"), note="while enabled")
    c.rbd("m", "mirror_uuid_get")
    for note, peer in [("", mirror_peer("p1", "s1")), ("the same", mirror_peer("p1", "s1")), ("the same UUID", mirror_peer("p1", "s2")),
                       ("the same site", mirror_peer("p2", "s1")), ("the own UUID", mirror_peer("own", "s3")), ("without a client", mirror_peer("p3", "s3", "")),
                       ("that only receives", mirror_peer("p3", "s3", "", 1)), ("in both directions", mirror_peer("p3", "s3", "c", 2, "m3")),
                       ("of the same pool", mirror_peer("p4", "s4", "c", 2, "m3")), ("in no direction", mirror_peer("p4", "s4", "c", 3)),
                       ("in the old form", mirror_peer("p5", "s5", version=1))]:
        c.rbd("m", "mirror_peer_add", peer, note=note)
    c.rbd("m", "mirror_peer_list")
    for site, pool, direction in [("s1", "m1", 0), ("", "m1", 1), ("s1", "", 1), ("s1", "m1", 1), ("s1", "m9", 1), ("s1", "m3", 1), ("renamed", "m1", 1), ("new", "n", 1)]:
        c.rbd("m", "mirror_peer_ping", text(site), text(pool), u8(direction), note=f"{site} {pool} {direction}")
        if site != "new":
            c.rbd("m", "mirror_peer_list", note=f"after {site} {pool}")
    peers = c.io.execute("m", "rbd", "mirror_peer_list", b"", 65536)[1]
    print("sites:", sorted(site for site in ("s1", "s3", "s5", "renamed", "new") if text(site) in peers))
    for method in "mirror_peer_set_client", "mirror_peer_set_cluster":
        for peer, value in [("p1", "x"), ("p1", "x"), ("p3", "x"), ("none", "y"), ("none", "x")]:
            c.rbd("m", method, text(peer), text(value), note=f"{peer} {value}")
    c.rbd("m", "mirror_peer_set_direction", text("p1"), u8(1))
    c.rbd("m", "mirror_peer_set_direction", text("none"), u8(1), note="of no peer")
    c.rbd("m", "mirror_mode_set", u32(0), note="with peers")
    for found in re.findall(rb"[0-9a-f-]{36}", peers):
        c.io.execute("m", "rbd", "mirror_peer_remove", text(found), 0)
    c.omap("m")
    for peer in "p1", "p3", "p5", "none":
        c.rbd("m", "mirror_peer_remove", text(peer), note=peer)
    c.rbd("m", "mirror_mode_set", u32(0))
    c.omap("m")


def mirror_images(c):
    def image(number, state, mode=1):
        return versioned(2, 1, text(number), u8(state), u8(mode))

    def status(state, site="", description="d"):
        version = 2 if site else 1
        return versioned(version, version, *([text(site)] if site else []), u8(state), text(description), time(7), YES)

    def everything_about(note):
        for number in "g1", "g2", "none":
            c.rbd("m", "mirror_image_status_get", text(number), note=f"{number} {note}")
            c.rbd("m", "mirror_image_instance_get", text(number), note=f"{number} {note}")
        for start, most in [("", 10), ("a", 10), ("", 1), ("", 0)]:
            c.rbd("m", "mirror_image_status_list", text(start), u64(most), note=f"{most} after '{start}' {note}")
            c.rbd("m", "mirror_image_instance_list", text(start), u64(most), note=f"{most} after '{start}' {note}")
        for peers in [], [(0, "")], [(1, "r1")], [(1, "r1"), (1, "r2")], [(2, "r1")], [(0, ""), (1, "r1")], [(1, "other")]:
            encoded = items([mirror_peer("p", "s", "c", direction, pool) for direction, pool in peers])
            c.rbd("m", "mirror_image_status_get_summary", encoded, note=f"{peers} {note}")

    c.rbd("m", "mirror_image_set", text("a"), image("g1", 0), note="disabled before")
    for name, number, state in [("a", "g1", 1), ("a", "g2", 1), ("b", "g1", 1), ("b", "g2", 3), ("c", "g3", 1), ("b", "g2", 1)]:
        c.rbd("m", "mirror_image_set", text(name), image(number, state), note=f"{name} {number} {state}")
    c.rbd("m", "mirror_image_set", text("old"), versioned(1, 1, text("g4"), u8(1)), note="in the old form")
    for name in "a", "old", "none":
        c.rbd("m", "mirror_image_get", text(name), note=name)
    for number in "g1", "none":
        c.rbd("m", "mirror_image_get_image_id", text(number), note=number)
    for start, most in [("", 10), ("a", 10), ("", 1), ("", 0)]:
        c.rbd("m", "mirror_image_list", text(start), u64(most), note=f"{most} after '{start}'")
    everything_about("without reports")
    for number, state, site in [("g1", 4, ""), ("g1", 3, "r1"), ("g2", 4, "r1"), ("g2", 1, "r2"), ("g3", 6, ""), ("none", 4, "")]:
        c.rbd("m", "mirror_image_status_set", text(number), status(state, site), note=f"{number} {state} {site}")
    c.omap("m")
    everything_about("while the reporter is down")
    watch = c.io.watch("m", lambda *_: None)
    everything_about("while the reporter is up")
    c.rbd("m", "mirror_image_status_remove_down", note="while the reporter is up")
    c.omap("m")
    watch.close()
    c.rbd("m", "mirror_image_status_remove", text("g1"))
    c.rbd("m", "mirror_image_status_remove", text("none"), note="of no image")
    c.omap("m")
    c.rbd("m", "mirror_image_status_remove_down")
    c.omap("m")
    c.rbd("m", "mirror_image_status_set", text("g1"), status(4), note="again")
    c.rbd("m", "mirror_image_remove", text("a"), note="while enabled")
    c.rbd("m", "mirror_image_set", text("a"), image("g1", 0), note="disabled")
    c.rbd("m", "mirror_image_remove", text("a"))
    c.rbd("m", "mirror_image_remove", text("none"), note="of no image")
    c.omap("m")

    for name in "i1", "i0", "i1":
        c.rbd("instances", "mirror_instances_add", text(name), note=name)
    c.rbd("instances", "mirror_instances_list")
    for name in "i1", "i1":
        c.rbd("instances", "mirror_instances_remove", text(name), note=name)
    c.omap("instances")

    for number, instance in [("g2", "i"), ("g1", "j"), ("g2", "k")]:
        c.rbd("maps", "mirror_image_map_update", text(number), versioned(1, 1, text(instance), time(9), text("data")), note=f"{number} {instance}")
    for start, most in [("", 10), ("g1", 10), ("", 1), ("", 0)]:
        c.rbd("maps", "mirror_image_map_list", text(start), u64(most), note=f"{most} after '{start}'")
    for number in "g1", "g1":
        c.rbd("maps", "mirror_image_map_remove", text(number), note=number)
    c.omap("maps")

    c.image("s", 0)
    c.rbd("s", "snapshot_add", user("u", 1))
    for number, state in [(2, 0), (3, 2), (4, 3), (5, 0)]:
        c.rbd("s", "snapshot_add", text(f"m{number}"), u64(number), mirror_namespace(state, 0, ["p", "q"]))
    for number in 1, 2, 3, 4, 9:
        c.rbd("s", "mirror_image_snapshot_set_copy_progress", u64(number), YES, u64(33), note=str(number))
    for number, peer in [(1, "p"), (2, "p"), (2, "p"), (2, "q"), (3, "p"), (3, "q"), (5, "p"), (5, "q"), (9, "p")]:
        c.rbd("s", "mirror_image_snapshot_unlink_peer", u64(number), text(peer), note=f"{number} {peer}")
    c.omap("s")


PARTS = (everything, header, parents, snapshots, children, directories, metadata, data, object_maps, migrations, old_format, trash, groups,
         mirror_pools, mirror_images, whiteouts)


def main():
    with rados.Rados(conffile=sys.argv[1], conf=TIMEOUTS) as cluster:
        if POOL not in cluster.list_pools():
            cluster.create_pool(POOL)
        with cluster.open_ioctx(POOL) as io:
            calls = RbdCalls(cluster, io)
            for part in PARTS:
                if len(sys.argv) < 3 or part.__name__ in sys.argv[2:]:
                    for stale in [o.key for o in io.list_objects()]:
                        io.remove_object(stale)
                    print(f"--- {part.__name__}")
                    part(calls)


main()
