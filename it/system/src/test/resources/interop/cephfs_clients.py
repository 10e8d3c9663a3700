"""Uses a file system through upstream libcephfs. Usage: cephfs_clients.py CONF [CHECK...]. Prints each check that passes."""
import ctypes
import errno
import json
import os
import random
import sys
import threading
import time

import cephfs
import rados

CONF = sys.argv[1]
cluster = rados.Rados(conffile=CONF)
cluster.connect()


def command(prefix, **arguments):
    code, out, text = cluster.mon_command(json.dumps(dict(arguments, prefix=prefix)), b"")
    assert code == 0, (prefix, text)
    return out


def mount(root=b"/", user="admin", **options):
    fs = cephfs.LibCephFS(conffile=CONF, auth_id=user, conf=options)
    fs.mount(root)
    return fs


def tell(prefix, **arguments):
    code, out, text = a.mds_command("0", json.dumps(dict(arguments, prefix=prefix, format="json")), b"")
    assert code == 0, (prefix, text)
    return json.loads(out or "null")


def fails(expected, call, *arguments):
    try:
        call(*arguments)
    except cephfs.Error as e:
        assert abs(e.args[0]) == expected, (e, expected)
    else:
        raise AssertionError(f"no error {expected} for {arguments}")


def until(condition):
    deadline = time.monotonic() + 180
    while not condition():
        assert time.monotonic() < deadline
        time.sleep(0.1)


def put(fs, path, data):
    fd = fs.open(path, "w", 0o644)
    if data:  # libcephfs 20 refuses an empty write by itself.
        fs.write(fd, data, 0)
    fs.close(fd)


def get(fs, path):
    fd = fs.open(path, "r")
    data = fs.read(fd, 0, 16 << 20)
    fs.close(fd)
    return data


def names(fs, path):
    handle, found = fs.opendir(path), []
    while entry := fs.readdir(handle):
        found.append(entry.d_name.decode())
    fs.closedir(handle)
    return sorted(found[2:])


def objects(ino):
    return sorted(o.key for o in data.list_objects() if o.key.startswith("%x." % ino))


def namespace():
    a.mkdirs("/n/d/e", 0o755)
    put(a, "/n/f", b"hello")
    assert get(b, "/n/f") == b"hello" and names(b, "/n") == ["d", "f"]
    a.link("/n/f", "/n/d/g")
    a.symlink("f", "/n/s")
    assert b.stat("/n/f").st_nlink == 2 and b.readlink("/n/s", 9) == b"f"
    b.unlink("/n/f")
    fails(errno.ENOENT, a.stat, "/n/f")
    assert a.stat("/n/d/g").st_nlink == 1
    b.rename("/n/d", "/n/x")
    assert get(a, "/n/x/g") == b"hello" and names(a, "/n") == ["s", "x"]
    fails(errno.EINVAL, a.rename, "/n/x", "/n/x/e/y")
    fails(errno.ENOTEMPTY, a.rmdir, "/n/x")
    fails(errno.ENAMETOOLONG, a.mkdir, "/n/" + "x" * 256, 0o755)
    a.chmod("/n/x/g", 0o600)
    a.setxattr("/n/x/g", "user.k", b"v", 0)
    assert b.stat("/n/x/g").st_mode & 0o777 == 0o600 and b.getxattr("/n/x/g", "user.k") == b"v"
    b.removexattr("/n/x/g", "user.k")
    fails(errno.ENODATA, a.getxattr, "/n/x/g", "user.k")
    a.mkdir("/n/own", 0o755)
    put(a, "/n/own/f", b"same")
    a.rename("/n/own/f", "/n/own/f")
    assert get(a, "/n/own/f") == b"same"


def listing():
    a.mkdir("/l", 0o755)
    expected = sorted(f"file-{i}" for i in range(2500))
    for name in expected:
        a.close(a.open("/l/" + name, "w", 0o644))
    assert names(b, "/l") == expected
    for name in expected:
        a.unlink("/l/" + name)
    assert names(b, "/l") == []


def coherence():
    one, two = a.open("/c", "w+", 0o644), b.open("/c", "r+")
    for i in range(20):
        writer, reader = ((a, one), (b, two)) if i % 2 else ((b, two), (a, one))
        writer[0].write(writer[1], b"%04d" % i, 4 * i)
        assert reader[0].read(reader[1], 4 * i, 9) == b"%04d" % i
        assert reader[0].fstat(reader[1]).st_size == 4 * i + 4
    b.chmod("/c", 0o666)  # This takes a capability without which the other client does not write.
    a.write(one, b"x" * (9 << 20), 0)
    b.ftruncate(two, 3)
    a.ftruncate(one, 6)
    assert b.read(two, 0, 99) == b"xxx\0\0\0"
    a.flock(one, 2, 1)
    fails(errno.EAGAIN, b.flock, two, 2 | 4, 2)
    waiter = threading.Thread(target=b.flock, args=(two, 2, 2))
    waiter.start()
    a.flock(one, 8, 1)
    waiter.join()
    a.close(one)
    b.close(two)


def shared_file(seed=1, steps=400):
    """Three clients open, close, change and read one file in turns. Each read must show all earlier changes."""
    rng, path, expected, opened = random.Random(seed), f"/shared{seed}", bytearray(b"0" * 100_000), {}
    clients = [a, b, mount()]
    put(a, path, bytes(expected))
    for step in range(steps):
        who, kind = rng.choices(range(3), [6, 3, 1])[0], rng.random()
        fs = clients[who]
        if who not in opened:
            writes = rng.random() < (0.8 if who == 0 else 0.15)
            opened[who] = fs.open(path, os.O_RDWR if writes else os.O_RDONLY), writes
        fd, writes = opened[who]
        if writes and kind < 0.03:
            del expected[rng.randint(1, len(expected)):]
            fs.ftruncate(fd, len(expected))
        elif writes and kind < 0.4:
            offset, written = rng.randint(0, len(expected)), rng.randbytes(rng.randint(1, 9000))
            expected[offset:offset + len(written)] = written
            fs.write(fd, written, offset)
        elif kind < 0.7:
            assert fs.read(fd, 0, 4 << 20) == expected, f"client {who} reads old data in step {step}"
        elif kind < 0.8:
            assert fs.stat(path).st_size == len(expected), f"client {who} sees an old size in step {step}"
        else:
            fs.close(opened.pop(who)[0])
    for who, (fd, _) in opened.items():
        clients[who].close(fd)
    clients[2].shutdown()
    a.unlink(path)


def purging():
    put(a, "/p", b"x" * (5 << 20))
    a.sync_fs()
    ino = a.stat("/p").st_ino
    tell("flush journal")
    assert len(objects(ino)) == 2 and data.get_xattr(objects(ino)[0], "parent")[:2] == b"\5\4"
    b.unlink("/p")
    until(lambda: not objects(ino))


def holes():
    put(a, "/h", b"x" * (9 << 20))
    a.sync_fs()
    fd = a.open("/h", "r+")
    a.fallocate(fd, 4 << 20, 4 << 20, 3)  # FALLOC_FL_KEEP_SIZE | FALLOC_FL_PUNCH_HOLE
    a.close(fd)
    assert get(b, "/h") == b"x" * (4 << 20) + bytes(4 << 20) + b"x" * (1 << 20)
    assert len(objects(a.stat("/h").st_ino)) == 2


def layouts():
    a.mkdir("/y", 0o755)
    a.setxattr("/y", "ceph.dir.layout", b"stripe_unit=65536 stripe_count=3 object_size=131072", 0)
    fails(errno.EINVAL, a.setxattr, "/y", "ceph.dir.layout.pool", b"none", 0)
    content = os.urandom(1 << 20)
    put(b, "/y/f", content)
    assert a.getxattr("/y/f", "ceph.file.layout.stripe_count") == b"3"
    a.truncate("/y/f", 500_000)
    a.truncate("/y/f", 900_000)
    assert get(b, "/y/f") == content[:500_000] + bytes(400_000)
    assert b.getxattr("/y", "ceph.dir.rbytes") == b"900000"


def inherited_layouts():
    def layout(path, kind="dir"):
        return json.loads(b.getxattr(path, f"ceph.{kind}.layout.json"))
    a.mkdirs("/j/d", 0o755)
    usual = layout("/j/d")
    assert usual["inheritance"] == "@default" and usual["object_size"] == 4 << 20
    assert b.getxattr("/j/d", "ceph.dir.layout.pool_name").decode() == usual["pool_name"] == data.name
    wanted = dict(usual, stripe_count=2, pool_namespace='a"b', pool_id=999)
    a.setxattr("/j", "ceph.dir.layout.json", json.dumps(wanted).encode(), 0)
    good = json.dumps(wanted)
    for bad in "", "[]", '{"stripe_count": 2}', good[:-1], good + "{}", json.dumps(dict(wanted, pool_namespace=None)):
        fails(errno.EINVAL, a.setxattr, "/j", "ceph.dir.layout.json", bad.encode(), 0)
    wanted["pool_id"] = usual["pool_id"]
    assert layout("/j") == dict(wanted, inheritance="@set") and layout("/j/d") == dict(wanted, inheritance="@inherited")
    a.close(a.open("/j/d/f", "w", 0o644))
    assert layout("/j/d/f", "file") == dict(wanted, inheritance="@set")
    a.mkdir("/j/.snap/s", 0o755)
    a.removexattr("/j", "ceph.dir.layout")
    assert layout("/j/d") == usual and layout("/j/.snap/s/d")["stripe_count"] == 2
    a.rmdir("/j/.snap/s")


def change_attributes():
    """NFS servers rely on each change of a name reaching the attributes that they cache."""
    def version(path):
        return b.statx(path, 0x1fff, 0)["version"]  # CEPH_STATX_ALL_STATS
    a.mkdirs("/k/d", 0o755)
    a.close(a.open("/k/f", "w", 0o644))
    for change in (lambda: a.link("/k/f", "/k/d/g"), lambda: a.rename("/k/d/g", "/k/d/h"), lambda: a.unlink("/k/d/h")):
        a.chmod("/k/d", 0o755)
        before = version("/k/f"), version("/k/d")
        change()
        assert version("/k/f") > before[0] and version("/k/d") > before[1]


def replaced_links():
    """A rename onto one name of a file leaves its other names, as in the backups of `cp -al` and rsync."""
    for source in "new", "twin":
        for shared in False, True:  # The client caches the whole directory, or has leases.
            top = f"/links-{source}-{shared}"
            a.mkdirs(top + "/backup", 0o755)
            put(a, top + "/f", b"old")
            put(a, top + "/new", b"new")
            if shared:
                b.mkdir(top + "/backup/d", 0o755)
            others = [top + "/twin", top + "/backup/f"]
            for name in others:
                a.link(top + "/f", name)
            a.rename(f"{top}/{source}", top + "/f")
            for _ in "before", "after the rename is durable":
                assert [get(a, name) for name in others] == [b"old", b"old"], top
                a.sync_fs()


def future_times():
    """A change replaces an mtime that lies in the future."""
    future = 4_000_000_000
    a.mkdir("/future", 0o755)
    fd = a.open("/future/f", "w", 0o644)
    for path, change in (("/future", lambda: a.mkdir("/future/d", 0o755)), ("/future/f", lambda: a.write(fd, b"x", 0))):
        a.utime(path, (future, future))
        a.sync_fs()
        change()
        a.sync_fs()
        assert a.stat(path).st_mtime.timestamp() == b.stat(path).st_mtime.timestamp() < future, path
    a.close(fd)
    assert float(b.getxattr("/future", "ceph.dir.rctime")) < future


def snapshot_times():
    """NFS clients keep their listing of .snap for as long as the attributes stay the same."""
    def version(path):
        names(b, path + "/.snap")
        return b.statx(path + "/.snap", 0x1fff, 0)["version"]
    a.mkdirs("/m/limited", 0o755)
    a.setxattr("/m/limited", "ceph.quota.max_files", b"9", 0)  # This gives it a realm of its own.
    for path in "/m", "/m/limited":
        one, two = path + "/.snap/one", path + "/.snap/two"
        for change in (lambda: a.mkdir(one, 0o755), lambda: a.rename(one, two), lambda: a.rmdir(two)):
            before = version(path)
            change()
            assert version(path) > before, path


def reserved_attributes():
    a.mkdir("/mirror", 0o755)
    a.setxattr("/mirror", "ceph.mirror.dirty_snap_id", b"3", 0)
    a.removexattr("/mirror", "ceph.mirror.dirty_snap_id")
    fails(errno.EINVAL, a.setxattr, "/mirror", "ceph.other", b"3", 0)


def reclaim():
    """Starts twice as NFS-Ganesha does, which frees the first instance's lock. The Python binding lacks these calls."""
    c = ctypes.CDLL("libcephfs.so.2")
    first, second = ctypes.c_void_p(), ctypes.c_void_p()
    for fs, expected in (first, -errno.ENOENT), (second, 0):
        assert c.ceph_create(ctypes.byref(fs), None) == c.ceph_conf_read_file(fs, CONF.encode()) == c.ceph_init(fs) == 0
        assert c.ceph_start_reclaim(fs, b"node", 1) == expected  # CEPH_RECLAIM_RESET
        c.ceph_finish_reclaim(fs)
        c.ceph_set_uuid(fs, b"node")
        assert c.ceph_mount(fs, b"/") == 0
        assert c.ceph_flock(fs, c.ceph_open(fs, b"/reclaimed", os.O_CREAT, 0o644), 2 | 4, ctypes.c_uint64(1)) == 0
    c.ceph_abort_conn(first)
    c.ceph_shutdown(first)
    c.ceph_shutdown(second)


def fencing():
    """Follows Kubernetes' driver, which finds a node's clients in the sessions and puts them on the blocklist."""
    victim = mount()
    victim.flock(victim.open("/fenced", "w", 0o644), 2, 1)
    session, = tell("client ls", filters=[f"id={victim.get_instance_id()}", "state=open", "reconnecting=false"])
    assert tell("client ls", filters=["state=stale"]) == []
    command("osd blocklist", blocklistop="add", addr=session["inst"].split()[1])
    fd = b.open("/fenced", "r")
    b.flock(fd, 2, 2)
    b.close(fd)
    victim.abort_conn()


def quotas():
    a.mkdirs("/q/d", 0o755)
    a.setxattr("/q", "ceph.quota.max_bytes", b"1000000", 0)
    put(a, "/q/d/f", b"x" * 900_000)
    a.sync_fs()
    assert b.getxattr("/q", "ceph.dir.rbytes") == b"900000"
    fails(errno.EDQUOT, put, b, "/q/d/g", b"x" * 200_000)
    fails(errno.EXDEV, a.rename, "/q/d/f", "/f")


def snapshots():
    a.mkdirs("/s/d", 0o755)
    put(a, "/s/d/gone", b"gone")
    put(a, "/s/moved", b"moved")
    put(a, "/outside", b"outside")
    outside = a.stat("/outside").st_ino
    fd = a.open("/s/f", "w", 0o644)
    a.write(fd, b"old", 0)
    b.mkdir("/s/.snap/one", 0o755)
    a.write(fd, b"newer", 0)
    a.close(fd)
    a.unlink("/s/d/gone")
    a.rmdir("/s/d")
    a.sync_fs()
    a.unlink("/outside")
    until(lambda: not objects(outside))
    a.rename("/s/moved", "/moved")
    a.unlink("/moved")
    a.sync_fs()
    tell("flush journal")
    tell("cache drop")
    assert get(b, "/s/f") == b"newer" and get(b, "/s/.snap/one/f") == b"old"
    assert names(a, "/s/.snap/one") == ["d", "f", "moved"] and get(b, "/s/.snap/one/d/gone") == b"gone"
    assert get(b, "/s/.snap/one/moved") == b"moved"
    gone = b.stat("/s/.snap/one/d/gone").st_ino
    fails(errno.EROFS, put, a, "/s/.snap/one/f", b"")
    for i in range(99):
        a.mkdir(f"/s/.snap/{i}", 0o755)
    fails(errno.EMLINK, a.mkdir, "/s/.snap/more", 0o755)
    for name in names(b, "/s/.snap"):
        b.rmdir("/s/.snap/" + name)
    assert names(a, "/s/.snap") == []
    until(lambda: not objects(gone))
    a.unlink("/s/f")
    tell("flush journal")
    with rados.ReadOpCtx() as read:
        kept, _ = metadata.get_omap_vals(read, "", "", 9)
        metadata.operate_read_op(read, "directory.%x" % a.stat("/s").st_ino)
        assert list(kept) == []


def snap_realms():
    """Open files change in trees with and without snapshots, while they move and get further names."""
    def is_kept(name):
        """Returns whether the file's object has a clone, whose old data a read in the snapshot would find."""
        data.set_read(snapshot)
        try:
            return data.read("%x.00000000" % inodes[name]) == b"old"
        except rados.ObjectNotFound:
            return False
        finally:
            data.set_read(rados.LIBRADOS_SNAP_HEAD)
    inside, outside = ["ann/stays", "ann/leaves", "ann/d/f", "ben/linked"], ["ben/f", "ben/enters", "ben/e/f"]
    for path in "/r/ann/d", "/r/ben/e":
        a.mkdirs(path, 0o755)
    files = {name: a.open("/r/" + name, "w+", 0o644) for name in inside + outside}
    inodes = {name: a.fstat(fd).st_ino for name, fd in files.items()}
    for fd in files.values():
        a.write(fd, b"old", 0)
    a.sync_fs()
    b.link("/r/ben/linked", "/r/ann/linked")
    b.mkdir("/r/ann/.snap/s", 0o755)
    snapshot = b.snap_info("/r/ann/.snap/s")["id"]
    for name in "ann/leaves", "ann/d", "ben/enters", "ben/e":
        b.rename("/r/" + name, "/r/" + {"ann": "ben", "ben": "ann"}[name[:3]] + name[3:])
    for fd in files.values():
        a.write(fd, b"new", 0)
        a.close(fd)
    a.sync_fs()
    assert [get(b, "/r/ann/.snap/s/" + name[4:]) for name in inside] == [b"old"] * 4
    assert [name for name in files if is_kept(name)] == inside
    assert names(b, "/r/ann/e/.snap") == [] and len(names(b, "/r/ben/d/.snap")) == 1
    assert names(a, "/r/ben") == ["d", "f", "leaves", "linked"] and get(b, "/r/ben/leaves") == b"new"
    b.rmdir("/r/ann/.snap/s")


def security():
    a.mkdirs("/home/u", 0o777)
    caps = ["mon", "allow r", "osd", "allow rw", "mds", "allow r path=/home, allow rw path=/home/u"]
    key = json.loads(command("auth get-or-create", entity="client.u", caps=caps, format="json"))[0]["key"]
    fails(errno.EPERM, lambda: mount(b"/", "u", key=key))
    fs = mount(b"/home", "u", key=key)
    put(fs, "/u/f", b"x")
    fails(errno.EACCES, put, fs, "/f", b"x")
    fails(errno.EACCES, fs.mkdir, "/u/.snap/s", 0o755)
    fails(errno.EACCES, fs.setxattr, "/u", "ceph.quota.max_files", b"9", 0)
    fs.shutdown()
    caps[-1] = "allow rw root_squash" if os.getuid() == 0 else "allow r, allow rw uid=0"
    key = json.loads(command("auth get-or-create", entity="client.v", caps=caps, format="json"))[0]["key"]
    fs = mount(b"/", "v", key=key)
    fails(errno.EACCES, fs.mkdir, "/home/u/d", 0o755)
    fs.shutdown()
    caps[-1] = "allow rw uid=1000 gids=100"
    key = json.loads(command("auth get-or-create", entity="client.w", caps=caps, format="json"))[0]["key"]
    fs = mount(b"/", "w", key=key, client_mount_uid="1000", client_mount_gid="100", client_permissions="false")
    a.chmod("/home/u", 0o777)
    put(fs, "/home/u/own", b"own")
    assert get(a, "/home/u/own") == b"own"
    fails(errno.EACCES, fs.open, "/home/u/f", "r+")
    fails(errno.EACCES, fs.chown, "/home/u/own", 0, 0)
    fs.shutdown()


def inline_data():
    command("fs set", fs_name=FS, var="inline_data", val="true", yes_i_really_really_mean_it=True)
    until(lambda: tell("status")["mdsmap_epoch"] >= json.loads(command("fs get", fs_name=FS, format="json"))["mdsmap"]["epoch"])
    for fs in (a, b):  # A client's first access to a pool creates an object.
        put(fs, "/first", b"x")
    put(a, "/i", b"small")
    a.sync_fs()
    b.stat("/")
    before = tell("perf dump")["mds"]["request"]
    assert get(b, "/i") == b"small" and tell("perf dump")["mds"]["request"] == before + 1  # the lookup
    assert objects(a.stat("/i").st_ino) == []
    tell("flush journal")
    a.truncate("/i", 3)
    victim = mount()
    victim.open("/i", "r+")
    tell("session evict", filters=[f"id={victim.get_instance_id()}"])
    assert get(b, "/i") == b"sma"
    victim.abort_conn()
    put(a, "/i", b"large" * 2000)
    assert get(b, "/i") == b"large" * 2000
    for name, first, cut in (("/i0", b"", False), ("/i1", b"abcdef", False), ("/i2", b"abcdef", True)):
        put(a, name, first)
        if cut:
            a.truncate(name, 2)
        writer = a.open(name, "r+")
        if first:
            a.write(writer, first, 0)
        reader = b.open(name, "r")  # A reader beside a writer must not keep reading its inline copy.
        assert b.read(reader, 0, 99) == first
        a.write(writer, b"more", len(first))
        assert b.read(reader, 0, 99) == first + b"more"
        a.close(writer)
        b.close(reader)

    def volume(prefix, **arguments):
        return command("fs " + prefix, vol_name=FS, **arguments).strip()
    volume("subvolume create", sub_name="v")
    put(a, volume("subvolume getpath", sub_name="v") + b"/f", b"small")
    volume("subvolume snapshot create", sub_name="v", snap_name="s")
    volume("subvolume snapshot clone", sub_name="v", snap_name="s", target_sub_name="w")
    until(lambda: b"complete" in volume("clone status", clone_name="w"))
    assert get(b, volume("subvolume getpath", sub_name="w") + b"/f") == b"small"
    volume("subvolume snapshot rm", sub_name="v", snap_name="s")
    command("fs set", fs_name=FS, var="inline_data", val="false")


def events():
    a.mkdir("/e", 0o755)
    a.setxattr("/e", "ceph.dir.events", b"1", 0)
    put(b, "/e/f", b"x")
    b.sync_fs()
    b.rename("/e/f", "/e/g")
    assert [e["operation"] + e["path"] for e in tell("events")] == ["create/e/f", "write/e/f", "rename/e/g"]
    assert [e["source"] for e in tell("events", after=2)] == ["/e/f"]


def eviction():
    victim = mount(client_oc="false")
    victim.write(victim.open("/v", "w", 0o644), b"x" * 5000, 0)
    tell("session evict", filters=[f"id={victim.get_instance_id()}"])
    assert get(a, "/v") == b"x" * 5000
    fails(errno.ESHUTDOWN, victim.mkdir, "/evicted", 0o755)
    victim.abort_conn()


def refused_sessions():
    def refuse(value):
        command("fs set", fs_name=FS, var="refuse_client_session", val=value)
        epoch = json.loads(command("fs get", fs_name=FS, format="json"))["mdsmap"]["epoch"]
        until(lambda: tell("status")["mdsmap_epoch"] >= epoch)
    refuse("true")
    fails(errno.EPERM, mount)
    a.mkdir("/still-mounted", 0o755)
    refuse("false")
    mount().shutdown()


def diffs():
    """Needs libcephfs 18 for the diffs of directories, and 20 for those of files."""
    c, fs = ctypes.CDLL("libcephfs.so.2"), ctypes.c_void_p()
    if not hasattr(c, "ceph_open_snapdiff"):
        return
    a.mkdirs("/diff/gone", 0o755)
    for name in ["same", "replaced", "gone/f", *(f"many{i}" for i in range(1500))]:
        a.close(a.open("/diff/" + name, "w", 0o644))
    layouts = {"plain": b"stripe_unit=65536 object_size=65536",
               "striped": b"stripe_unit=65536 stripe_count=3 object_size=131072"}
    for name, layout in layouts.items():
        a.close(a.open("/diff/" + name, "w", 0o644))
        a.setxattr("/diff/" + name, "ceph.file.layout", layout, 0)
        fd = a.open("/diff/" + name, "r+")
        a.write(fd, os.urandom(1_500_000), 0)
        a.close(fd)
    a.sync_fs()
    a.mkdir("/diff/.snap/one", 0o755)
    for name in ["replaced", "gone/f", *(f"many{i}" for i in range(1500))]:
        a.unlink("/diff/" + name)
    a.rmdir("/diff/gone")
    a.mkdirs("/diff/new/d", 0o755)
    put(a, "/diff/replaced", b"new")
    for name in layouts:
        fd = a.open("/diff/" + name, "r+")
        a.write(fd, b"changed" * 10_000, 60_000)
        a.ftruncate(fd, 1_300_000)
        a.write(fd, b"grown", 1_700_000)
        a.close(fd)
    a.sync_fs()
    a.mkdir("/diff/.snap/two", 0o755)
    put(a, "/diff/plain", b"later")
    assert c.ceph_create(ctypes.byref(fs), None) == c.ceph_conf_read_file(fs, CONF.encode()) == 0
    assert c.ceph_mount(fs, b"/") == 0
    handle, entry = ctypes.create_string_buffer(64), ctypes.create_string_buffer(288)  # a dirent, and a snapshot's id
    ids = {a.snap_info("/diff/.snap/" + name)["id"]: name for name in ("one", "two")}

    def listed(path):
        assert c.ceph_open_snapdiff(fs, b"/diff", path, b"one", b"two", handle) == 0
        found = []
        while (result := c.ceph_readdir_snapdiff(handle, entry)) > 0:
            found.append((entry.raw[19:].split(b"\0")[0].decode(), int.from_bytes(entry[280:], "little")))
        assert result == c.ceph_close_snapdiff(handle) == 0
        return sorted(f"{name} {ids[snapshot]}" for name, snapshot in found if name not in (".", ".."))
    assert listed(b"") == sorted(["gone one", "new two", "plain two", "replaced one", "replaced two", "striped two",
                                  *(f"many{i} one" for i in range(1500))])
    assert listed(b"gone") == ["f one"] and listed(b"new") == ["d two"]
    for name in layouts if hasattr(c, "ceph_file_blockdiff") else ():
        old, new = (get(b, f"/diff/.snap/{snapshot}/{name}") for snapshot in ("one", "two"))
        copy, copied, more, page = bytearray(old.ljust(len(new), b"\0")), 0, 1, (ctypes.c_uint64 * 2)()
        assert c.ceph_file_blockdiff_init(fs, b"/diff", name.encode(), b"one", b"two", handle) == 0
        while more:
            more = c.ceph_file_blockdiff(handle, page)
            assert more >= 0
            numbers = ctypes.cast(page[1], ctypes.POINTER(ctypes.c_uint64))[:2 * page[0]] if page[0] else []
            for offset, length in zip(numbers[::2], numbers[1::2]):
                copy[offset:offset + length] = new[offset:offset + length]
                copied += length
        assert c.ceph_file_blockdiff_finish(handle) == 0
        assert copy == new and copied <= 70_000 + 400_005, (name, copied)
    assert c.ceph_unmount(fs) == 0


def late_release():
    """The answers of a client that keeps a capability must not widen the range that is searched after its eviction."""
    victim = mount(client_inject_release_failure="true", client_oc="false")
    put(victim, "/late", b"x" * 5000)
    other = threading.Thread(target=b.chmod, args=("/late", 0o600))  # This revokes As, and leaves Fw.
    other.start()
    until(lambda: tell("ops")["num_ops"] > 0)
    for _ in range(100):  # During these round trips, the client and the server can exchange as many messages.
        victim.statfs("/")
    before = tell("perf dump")["objecter"]["op_r"]
    tell("session evict", filters=[f"id={victim.get_instance_id()}"])
    other.join()
    assert get(b, "/late") == b"x" * 5000
    reads = tell("perf dump")["objecter"]["op_r"] - before
    assert reads < 20, reads
    victim.abort_conn()


def damage():
    fs = mount()
    fs.mkdir("/broken", 0o755)
    cached = tell("perf dump")["mds_mem"]
    assert 2 <= cached["dir"] <= cached["ino"]
    put(fs, "/broken/f", b"kept")
    ino = fs.stat("/broken").st_ino
    fs.shutdown()
    tell("cache drop")
    metadata.remove_object("directory.%x" % ino)
    fails(errno.EROFS, a.mkdir, "/broken/d", 0o755)
    assert [d["ino"] for d in tell("damage ls")] == [ino]
    assert tell("scrub start", path="/", scrubops=["recursive", "repair"])["directories_repaired"] == 1
    assert get(b, "/broken/f") == b"kept" and tell("damage ls") == []


def lost_inode():
    fs = mount()
    put(fs, "/lost", b"x" * 9000)
    fs.truncate("/lost", 4)
    ino = fs.stat("/lost").st_ino
    fs.shutdown()
    tell("flush journal")
    tell("cache drop")
    with rados.WriteOpCtx() as write:
        metadata.clear_omap(write)
        metadata.operate_write_op(write, "inodes.%x" % (ino >> 10))
    fails(errno.EIO, a.stat, "/lost")
    assert tell("scrub start", path="/", scrubops=["recursive", "repair"])["damage_left"] == 0
    fd = a.open("/lost", "r+")
    a.write(fd, b"more", 4)
    a.close(fd)
    assert get(b, "/lost") == b"xxxxmore"


def replay():
    """Makes changes that get their first reply and cannot become durable, and replaces the server."""
    a.mkdir("/u", 0o755)
    put(a, "/u/old", b"old")
    a.sync_fs()
    command("osd set", key="pause")
    epoch = json.loads(command("osd dump", format="json"))["epoch"]
    until(lambda: tell("status")["osdmap_epoch"] >= epoch)
    a.mkdirs("/u/d/e", 0o755)
    a.close(a.open("/u/d/f", "w", 0o644))
    a.link("/u/d/f", "/u/d/e/g")
    a.symlink("f", "/u/d/s")
    a.setxattr("/u/d", "user.k", b"v", 0)
    a.rename("/u/old", "/u/d/new")
    a.unlink("/u/d/f")
    command("mds fail", role_or_gid="0")
    command("osd unset", key="pause")
    assert names(b, "/u") == ["d"] and names(b, "/u/d") == ["e", "new", "s"] and get(b, "/u/d/new") == b"old"
    assert b.stat("/u/d/e/g").st_nlink == 1 and b.getxattr("/u/d", "user.k") == b"v"


def failover():
    a.mkdir("/o", 0o755)
    fd = a.open("/o/open", "w+", 0o644)
    a.flock(fd, 2, 1)
    for i in range(300):
        put(a, f"/o/{i}", b"%d" % i)
        if i == 150:
            command("mds fail", role_or_gid="0")
    assert len(names(b, "/o")) == 301 and all(get(b, f"/o/{i}") == b"%d" % i for i in range(300))
    fails(errno.EAGAIN, b.flock, b.open("/o/open", "r"), 2 | 4, 2)


def exported(*paths):
    """Uses directories until rank 1 serves them."""
    def are_there():
        for path in paths:
            b.setxattr(path, "user.used", b"", 0)
        code, out, _ = a.mds_command("1", json.dumps(dict(prefix="get subtrees", format="json")), b"")
        return code == 0 and set(paths) <= {s["dir"]["path"] for s in json.loads(out) if s["is_auth"]}
    until(are_there)


def ranks():
    """Moves a subtree with open, deleted and locked files back and forth under a writer, and fails both ranks."""
    command("fs set", fs_name=FS, var="max_mds", val="2")
    until(lambda: command("mds stat").count(b"up:active") == 2)
    a.mkdirs("/t/pinned/d", 0o755)
    a.setxattr("/t", "ceph.quota.max_bytes", b"20000000", 0)
    log, deleted = a.open("/t/pinned/log", "w+", 0o644), a.open("/t/pinned/deleted", "w+", 0o644)
    a.write(deleted, b"kept", 0)
    a.flock(log, 2, 1)
    waiting = b.open("/t/pinned/log", "r")
    waiter = threading.Thread(target=b.flock, args=(waiting, 2, 2))
    waiter.start()
    written, stop = [], threading.Event()

    def write():
        while not stop.wait(0.02):
            a.write(log, b"%05d" % len(written), 5 * len(written))
            put(a, f"/t/pinned/d/{len(written)}", b"x")
            written.append(None)
    writer = threading.Thread(target=write)
    writer.start()

    a.setxattr("/t/pinned", "ceph.dir.pin", b"1", 0)
    exported("/t/pinned")
    fails(errno.EOPNOTSUPP, a.setxattr, "/t/pinned/d", "ceph.dir.pin", b"0", 0)
    b.unlink("/t/pinned/deleted")
    put(b, "/t/pinned/f", b"moved")
    assert b.stat("/t/pinned/f").st_ino >> 40 == 2 and names(a, "/t") == ["pinned"]
    fs = mount(b"/t/pinned", client_use_random_mds="true")
    assert get(fs, "/f") == b"moved"
    fs.shutdown()
    command("mds fail", role_or_gid="1")
    b.rename("/t/pinned/f", "/t/f")
    b.link("/t/f", "/t/pinned/g")
    exported("/t/pinned")
    command("mds fail", role_or_gid="0")
    a.mkdir("/t/.snap/s", 0o755)
    assert get(a, "/t/pinned/g") == b"moved" and a.stat("/t/f").st_nlink == 2
    a.unlink("/t/pinned/g")
    exported("/t/pinned")
    stop.set()
    writer.join()
    put(b, "/t/pinned/large", bytes(19_000_000))
    a.sync_fs()
    b.sync_fs()
    until(lambda: int(b.getxattr("/t", "ceph.dir.rbytes")) == 19_000_005 + 6 * len(written))
    fails(errno.EDQUOT, put, b, "/t/pinned/more", bytes(2_000_000))
    assert get(b, "/t/.snap/s/pinned/g") == b"moved"

    command("fs set", fs_name=FS, var="max_mds", val="1")
    until(lambda: command("mds stat").count(b"up:standby") == 1)
    assert get(b, "/t/pinned/log") == b"".join(b"%05d" % i for i in range(len(written)))
    assert len(names(b, "/t/pinned/d")) == len(written) and a.read(deleted, 0, 9) == b"kept" and waiter.is_alive()
    a.flock(log, 8, 1)
    waiter.join()
    assert tell("scrub start", path="/", scrubops=["recursive"])["damage_left"] == 0


described = json.loads(command("fs ls", format="json"))[0]
FS = described["name"]
data, metadata = cluster.open_ioctx(described["data_pools"][0]), cluster.open_ioctx(described["metadata_pool"])
command("config set", who="mds", name="mds_bal_interval", value="0")  # The next daemon of a rank reads it.
a, b = mount(), mount()
ALL = [lost_inode, namespace, listing, coherence, purging, holes, layouts, inherited_layouts, change_attributes, quotas,
       shared_file, replaced_links, future_times, snapshot_times, reserved_attributes, reclaim,
       snapshots, snap_realms, diffs, security, inline_data, events, eviction, refused_sessions, late_release, fencing,
       damage, replay, failover, ranks]
for check in [globals()[name] for name in sys.argv[2:]] or ALL:
    check()
    print(check.__name__, flush=True)
a.shutdown()
b.shutdown()
