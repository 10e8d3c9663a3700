"""The steps of MirroringGuideTest, in the cluster of CEPH_CONF: write SEED, has SEED, snapshot, schedule, make_due."""
import json
import random
import sys
import time

import rados
import rbd

IMAGES = ("by-journal", "by-snapshot")
LENGTH = 5 << 20

cluster = rados.Rados(conffile="")
cluster.connect()
io = cluster.open_ioctx("images")


def data(seed):
    return random.Random(seed).randbytes(LENGTH)


def write(seed):
    for name in IMAGES:
        with rbd.Image(io, name) as image:
            image.write(data(seed), 0)


def has(seed):
    for name in IMAGES:
        with rbd.Image(io, name, read_only=True) as image:
            assert image.read(0, image.size()) == data(seed).ljust(image.size(), b"\0"), name
            assert all(snapshot["mirror"]["complete"] for snapshot in marks(image)), name


def snapshot():
    with rbd.Image(io, "by-snapshot") as image:
        image.mirror_image_create_snapshot()


def marks(image):
    return [snapshot for snapshot in image.list_snaps() if "mirror" in snapshot]


def monitors(prefix, **arguments):
    code, _, text = cluster.mon_command(json.dumps({"prefix": prefix, **arguments}), b"")
    assert code == 0, text


def state(pool, image, snapshot_id):
    return pool.read(f"rbd_mirror_snapshot.{image.id()}.{snapshot_id}.0")


def make_due():
    """Makes the manager take snapshots now: with a new key it begins anew, and repeats those of the last minutes."""
    start = time.strftime("%H:%M", time.gmtime(time.time() - 120))
    for verb, arguments in [("add", {"interval": "1d", "start_time": start}), ("status", {})]:
        command = {"prefix": f"rbd mirror snapshot schedule {verb}", "level_spec": "alone/", **arguments}
        assert cluster.mgr_command(json.dumps(command), b"")[0] == 0
    monitors("auth rm", entity="client.rbd-task")


def schedule():
    """Compares the manager's snapshots with librbd's, in a pool whose peer never copies anything."""
    monitors("osd pool create", pool="alone", pg_num=1)
    pool = cluster.open_ioctx("alone")
    rbd.RBD().pool_init(pool, False)
    rbd.RBD().mirror_mode_set(pool, rbd.RBD_MIRROR_MODE_IMAGE)
    rbd.RBD().mirror_peer_add(pool, "nowhere", "client.nobody")
    before, opened = {}, {}
    for name, options in [("idle", {}), ("held", {}), ("apart", {"data_pool": "images"}), ("bare", {"features": 1})]:
        rbd.RBD().create(pool, name, 16 << 20, old_format=False, **options)
        with rbd.Image(pool, name) as image:
            image.metadata_set("conf_rbd_mirroring_max_mirroring_snapshots", "3")
            image.create_snap("mine")
            image.protect_snap("mine")
            image.mirror_image_enable(rbd.RBD_MIRROR_IMAGE_MODE_SNAPSHOT)
            image.mirror_image_create_snapshot()
            image.mirror_image_create_snapshot()
            image.write(b"new", 4 << 20)
            before[name] = [mark["id"] for mark in marks(image)]
            before[name + " state"] = state(pool, image, before[name][-1])
        opened[name] = rbd.Image(pool, name)
    opened["held"].write(b"new", 4 << 20)
    make_due()

    for name, image in opened.items():
        old = before[name]
        # The snapshot of another client in a separate data pool is only unlinked.
        wanted = old if name == "apart" else old[:2]
        end = time.monotonic() + 100
        while True:
            now = marks(image)
            linked = [mark["id"] for mark in now if mark["mirror"]["mirror_peer_uuids"] and mark["mirror"]["complete"]]
            if [mark["id"] for mark in now[:-1]] == wanted and linked == old[:2] + [now[-1]["id"]] != old:
                break
            assert time.monotonic() < end, (name, old, now)
            time.sleep(0.1)
        assert state(pool, image, now[-1]["id"]) == before[name + " state"], name
        assert name != "held" or image.is_exclusive_lock_owner()
        image.write(b"end", 4 << 20)
        with rbd.Image(pool, name, read_only=True) as past:
            past.set_snap_by_id(now[-1]["id"])
            changed = []
            past.diff_iterate(0, 16 << 20, "mine", lambda offset, *_: changed.append(offset), whole_object=True)
            assert (past.read(4 << 20, 3), past.flags(), changed) == (b"new", 0, [4 << 20]), name
        image.close()

    monitors("auth add", entity="client.tenant", caps=["mon", "profile rbd", "mgr", "profile rbd pool=images"])
    key = cluster.mon_command('{"prefix": "auth get-key", "entity": "client.tenant"}', b"")[1].decode()
    with rados.Rados(conffile="", name="client.tenant", conf={"key": key}) as tenant:
        for level, code in [("", -13), ("alone/", -13), ("images/by-snapshot", 0)]:
            command = {"prefix": "rbd mirror snapshot schedule remove", "level_spec": level}
            assert tenant.mgr_command(json.dumps(command), b"")[0] == code, level


globals()[sys.argv[1]](*sys.argv[2:])
