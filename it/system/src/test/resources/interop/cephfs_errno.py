"""Prints the result of each operation on each unusual path, and of each virtual attribute with each kind of value.

Usage: cephfs_errno.py CONF. The file system must be new. The first line has the version of libcephfs, each further one
a case and its result, separated by a tab. cephfs_errno.tsv has the results of Ceph, and says how to record them again.
"""
import ctypes
import errno
import json
import os
import re
import stat
import sys

c = ctypes.CDLL("libcephfs.so.2")
c.ceph_version.restype = ctypes.c_char_p
BUFFER = ctypes.create_string_buffer(1 << 17)
SIZE = ctypes.c_size_t
NOFOLLOW = 0x100

# {N} stands for a name of N bytes. Each case has a directory of its own, with the entries that its paths mention.
PATHS = """
    missing missing/ missing/x file file/ file/. file/.. file/x dir dir/ dir//x dir/. dir/.. dir/../file full /
    {255} {256} {256}/x {deep} {binary} loop loop/x dangling dangling/x to-file to-file/ to-dir to-dir/ to-dir/x
    .snap .snap/ .snap/.. .snap/.snap .snap/missing .snap/missing/x .snap/_x .snap/{240} .snap/{241} .snap/{256}
    file/.snap file/.snap/x .snap/old .snap/old/.. .snap/old/file .snap/old/dir .snap/old/missing .snap/old/.snap
    .snap/old/.snap/x dir/.snap/old dir/.snap/_old_{ino} dir/.snap/_old_1
""".split()


def mount():
    fs = ctypes.c_void_p()
    assert c.ceph_create(ctypes.byref(fs), None) == c.ceph_conf_read_file(fs, sys.argv[1].encode()) == 0
    assert c.ceph_mount(fs, b"/") == 0
    return fs


def open_close(path, flags):
    fd = c.ceph_open(fs, path, flags, 0o644)
    return fd if fd < 0 else c.ceph_close(fs, fd)


def list_directory(path):
    handle, entry = ctypes.c_void_p(), ctypes.create_string_buffer(1024)
    result = c.ceph_opendir(fs, path, ctypes.byref(handle))
    if result == 0:
        while (result := c.ceph_readdir_r(fs, handle, entry)) > 0:
            pass
        c.ceph_closedir(fs, handle)
    return result


# The second argument turns a name into a path in the directory of the case.
READS = {
    "stat": lambda p, _: c.ceph_statx(fs, p, BUFFER, 0x7ff, 0),
    "lstat": lambda p, _: c.ceph_statx(fs, p, BUFFER, 0x7ff, NOFOLLOW),
    "list": lambda p, _: list_directory(p),
    "readlink": lambda p, _: c.ceph_readlink(fs, p, BUFFER, ctypes.c_int64(4096)),
    "getxattr": lambda p, _: c.ceph_getxattr(fs, p, b"user.none", BUFFER, SIZE(4096)),
    "open": lambda p, _: open_close(p, os.O_RDONLY),
    "open O_WRONLY": lambda p, _: open_close(p, os.O_WRONLY),
    "open O_DIRECTORY": lambda p, _: open_close(p, os.O_DIRECTORY),
    "open O_NOFOLLOW": lambda p, _: open_close(p, os.O_NOFOLLOW),
    "removexattr": lambda p, _: c.ceph_removexattr(fs, p, b"user.none"),
}
CHANGES = {
    "open O_CREAT": lambda p, _: open_close(p, os.O_WRONLY | os.O_CREAT),
    "open O_EXCL": lambda p, _: open_close(p, os.O_WRONLY | os.O_CREAT | os.O_EXCL),
    "open O_TRUNC": lambda p, _: open_close(p, os.O_WRONLY | os.O_TRUNC),
    "mkdir": lambda p, _: c.ceph_mkdir(fs, p, 0o755),
    "mknod": lambda p, _: c.ceph_mknod(fs, p, stat.S_IFIFO | 0o644, ctypes.c_uint64(0)),
    "symlink": lambda p, _: c.ceph_symlink(fs, b"text", p),
    "unlink": lambda p, _: c.ceph_unlink(fs, p),
    "rmdir": lambda p, _: c.ceph_rmdir(fs, p),
    "link from": lambda p, at: c.ceph_link(fs, p, at("new")),
    "link other-file to": lambda p, at: c.ceph_link(fs, at("other-file"), p),
    "rename from": lambda p, at: c.ceph_rename(fs, p, at("new")),
    "rename other-file to": lambda p, at: c.ceph_rename(fs, at("other-file"), p),
    "rename other-dir to": lambda p, at: c.ceph_rename(fs, at("other-dir"), p),
    "chmod": lambda p, _: c.ceph_chmod(fs, p, 0o775),
    "truncate": lambda p, _: c.ceph_truncate(fs, p, ctypes.c_int64(5)),
    "setxattr": lambda p, _: c.ceph_setxattr(fs, p, b"user.a", b"1", SIZE(1), 0),
}
SNAPSHOT_CHANGES = {"rename .snap/other to": lambda p, at: c.ceph_rename(fs, at(".snap/other"), p)}

NUMBERS = ["", "0", "1", "+1", "-1", "-0", "01", " 1", "1 ", "1\n", "1\0", "1.0", "1e1", "0x1", "x", "2147483647",
           "2147483648", "4294967296", "9223372036854775807", "9223372036854775808"]
UNITS = [f"10{prefix}{rest}" for prefix in "KMGTP" for rest in ("", "i", "B", "iB")] + """
    10B 10BB 10Bi 10BiB 10i 10iB 10k 10g 10gi 10Gb 10GI 10GBB 10Gii 10GiBB 10Z G GiB 1.5G -1G +1G -0G 1-G 0G 1E 7EiB 8E
    8191P 8192P""".split() + ["10 G", "10G ", "10G\n"]
BOOLEANS = NUMBERS + ["true", "False", "TRUE", "yes", "on", "2"]
STRIPING = '"stripe_unit": 65536, "stripe_count": 2, "object_size": 131072'
LAYOUT = {
    "": ["stripe_count=2", "stripe_unit=65536 object_size=131072 stripe_count=3 pool={pool} pool_namespace=n", "",
         "stripe_count", "stripe_count=", "=2", "stripe_count=2 ", " stripe_count=2", "stripe_count=2\n",
         "stripe_count=2  object_size=8388608", "stripe_count=2,object_size=8388608", "stripe_count=2 stripe_count=3",
         "other=1", "other=1 stripe_count=x", "object_size=x other=1", "object_size=65536", "pool_id={id}",
         "pool_name={pool}", "pool_namespace=a/b", "pool_namespace=a-b", "pool_namespace=a:b", "json=1"],
    ".stripe_unit": ["65536", "4096", "65537", "196608", "8388608", "64K", *NUMBERS],
    ".stripe_count": ["2", "4096", "4097", *NUMBERS],
    ".object_size": ["8388608", "65536", "6291456", "1073741824", "2147483648", "4M", *NUMBERS[:3]],
    ".pool": ["{pool}", "{id}", "+{id}", "{pool} ", "{metadata}", "missing", "999", "-1", "0", ""],
    ".pool_name": ["{pool}", "{id}", "{metadata}", "missing", ""],
    ".pool_id": ["{id}", "{pool}", "999", "-1", ""],
    ".pool_namespace": ["n", "", "a b", "a/b", "{200}"],
    ".json": ["{%s, %s}" % (STRIPING, rest) for rest in (
        '"pool_name": "{pool}"', '"pool_id": {id}', '"pool_name": "{pool}", "pool_id": 999', '"pool_name": "missing"',
        '"pool_name": "", "pool_id": {id}', '"pool_id": "{id}"', '"pool_id": {id}, "pool_namespace": "n"',
        '"pool_id": {id}, "other": 1', '"other": 1')] + ['{"pool_id": {id}}', "{}", "[]", "{", ""],
    ".other": ["1"],
    "s": ["1"],
}
# The first value of an attribute is tried on each kind of inode, the others on the kind that the attribute is for.
ATTRIBUTES = {
    **{f"ceph.{kind}.layout{field}": values for kind in ("dir", "file") for field, values in LAYOUT.items()},
    "ceph.quota": ["max_files=99999", "max_bytes=10G max_files=7", "max_bytes=1 max_bytes=2", "max_files=1K", "other=1",
                   "max_bytes=-1", "max_bytes=+1", "max_bytes", "max_files=1 ", "0", ""],
    "ceph.quota.max_bytes": ["1000000000", *NUMBERS, *UNITS],
    "ceph.quota.max_files": ["99999", "10K", *NUMBERS],
    "ceph.quota.other": ["1"],
    "ceph.quotas": ["1"],
    "ceph.dir.pin": ["0", "255", "256", "-2", "true", *NUMBERS],
    "ceph.dir.pin.distributed": ["1", *BOOLEANS],
    "ceph.dir.pin.random": ["0", "0.0", ".0", "0e0", "0.001", "0.5", "1", "1.1", "-0.1", "-0", "x", "", " 0"],
    "ceph.dir.pin.other": ["1"],
    "ceph.mirror.info": ["cluster_id=01234567-89ab-cdef-0123-456789abcdef fs_id=7", "cluster_id=1 fs_id=7", ""],
    "ceph.mirror.dirty_snap_id": ["7"],
    "ceph.mirror.other": ["1"],
    **{f"ceph.{name}": ["1"] for name in """dir.entries dir.files dir.subdirs dir.rentries dir.rfiles dir.rsubdirs
        dir.rsnaps dir.rbytes dir.rctime snap.btime caps cluster_fsid client_id dir.other other""".split()},
    **{name: ["1"] for name in "ceph. user. user.{250} user.{300} trusted.a security.a system.a a".split()},
    "user.a": ["1", "", "{65000}", "{65536}"],
}
# These are set, read and removed again.
ROUND_TRIPS = [("dir", "ceph.dir.subvolume", "1"), ("dir", "ceph.dir.casesensitive", "0"),
               ("dir", "ceph.dir.normalization", "nfc"), ("dir", "ceph.dir.encoding", "utf8"),
               ("dir", "ceph.dir.charmap", "1"), ("dir", "ceph.fscrypt.auth", "1"), ("file", "ceph.fscrypt.auth", "1")]
VARYING = re.compile(r"ceph\.(dir\.(entries|files|subdirs|r.*)|caps|cluster_fsid|client_id)")


def expand(text, **words):
    words = dict(WORDS, **words)
    text = re.sub(r"\{(\d+)\}", lambda m: "n" * int(m[1]), text)
    return re.sub(r"\{([a-z]+)\}", lambda m: words[m[1]], text).encode("latin-1")


def prepare(mentioned):
    """Makes the directory of a case, and returns its path and its inode number."""
    home = b"/%d" % next(HOMES)
    names = set(re.split("[ /]", mentioned))
    names |= {name[3:] for name in names if name.startswith("to-")}
    assert c.ceph_mkdir(fs, home, 0o755) == 0
    for name in sorted(names & {"dir", "other-dir", "full"}):
        assert c.ceph_mkdir(fs, home + b"/" + name.encode(), 0o755) == 0
    for name in sorted(names & {"file", "other-file", "data"}) + ["full/file"] * ("full" in names):
        assert c.ceph_mknod(fs, home + b"/" + name.encode(), stat.S_IFREG | 0o644, ctypes.c_uint64(0)) == 0
    assert "data" not in names or c.ceph_truncate(fs, home + b"/data", ctypes.c_int64(1)) == 0
    for name, text in ("loop", b"loop"), ("dangling", b"missing"), ("to-file", b"file"), ("to-dir", b"dir"):
        assert name not in names or c.ceph_symlink(fs, text, home + b"/" + name.encode()) == 0
    for name in ["old"] * ("old" in mentioned) + ["other"] * ("other" in names):
        assert c.ceph_mkdir(fs, home + b"/.snap/" + name.encode(), 0o755) == 0
    assert c.ceph_statx(fs, home, BUFFER, 0x100, 0) == 0
    return home, int.from_bytes(BUFFER[24:32], "little")


def outcome(result):
    return "ok" if result >= 0 else errno.errorcode[-result].replace("ENOTSUP", "EOPNOTSUPP")


def path_case(operation, path, home, ino):
    def at(name):
        return b"/" if name == "/" else home + b"/" + expand(name, ino=str(ino))
    return lambda: outcome(operation(at(path), at))


def get(path, name):
    size = c.ceph_lgetxattr(fs, path, expand(name), BUFFER, SIZE(len(BUFFER)))
    if size < 0 or VARYING.fullmatch(name):
        return outcome(size)
    value = re.sub("n{200,}", lambda m: "{%d}" % len(m[0]), BUFFER[:size].decode()).replace(WORDS["pool"], "{pool}")
    return repr("{id}" if name.endswith("pool_id") else re.sub(r'(?<="pool_id": )\d+', "{id}", value))


def put(path, name, value, flags=0):
    data = expand(value)
    result = c.ceph_lsetxattr(fs, path, expand(name), data, SIZE(len(data)), flags)
    return get(path, name) if result == 0 else outcome(result)


def remove(path, name):
    result = c.ceph_lremovexattr(fs, path, expand(name))
    return "ok, then " + get(path, name) if result == 0 else outcome(result)


def attribute_cases(kind):
    def case(label, run):
        path = b"/" if kind == "root" else prepare(kind)[0] + b"/" + kind.encode()
        return f"{label} on {kind}", lambda: run(path)

    def trip(name, value):
        def run(path):
            result = put(path, name, value)
            return result if result.startswith("E") and result != "ENODATA" else f"{result}; {remove(path, name)}"
        return case(f"set {name} {value!r} and remove it", run)

    for name, values in ATTRIBUTES.items():
        yield case(f"get {name}", lambda path, n=name: get(path, n))
        yield case(f"remove {name}", lambda path, n=name: remove(path, n))
        yield trip(name, values[0])
        if kind == ("file" if name.startswith("ceph.file.") else "root" if name == "ceph.mirror.info" else "dir"):
            for value in dict.fromkeys(values[1:]):
                yield case(f"set {name} {value!r}", lambda path, n=name, v=value: put(path, n, v))
    for name in "user.b", "ceph.quota.max_files":
        yield case(f"replace {name}", lambda path, n=name: put(path, n, "99999", os.XATTR_REPLACE))
        yield case(f"create {name} twice", lambda path, n=name: "; ".join(
            put(path, n, "99999", os.XATTR_CREATE) for _ in range(2)))
    yield from (trip(name, value) for where, name, value in ROUND_TRIPS if where == kind)
    for value in BOOLEANS if kind == "dir" else ["0"]:
        yield case(f"set ceph.dir.subvolume {value!r}", lambda path, v=value: put(path, "ceph.dir.subvolume", v))


def cases():
    for path in PATHS:
        shared = prepare(path)
        for label, operation in READS.items():
            yield f"{label} {path}", path_case(operation, path, *shared)
        for label, operation in {**CHANGES, **(SNAPSHOT_CHANGES if path.startswith(".snap") else {})}.items():
            yield f"{label} {path}", path_case(operation, path, *prepare(f"{label} {path}"))
    for kind in "dir", "file", "data", "dangling", "root":
        yield from attribute_cases(kind)


HOMES = iter(range(1 << 20))
fs = mount()
layout = json.loads(BUFFER.value if c.ceph_getxattr(fs, b"/", b"ceph.dir.layout.json", BUFFER, SIZE(999)) > 0 else "")
WORDS = {"pool": layout["pool_name"], "id": str(layout["pool_id"]),
         "metadata": layout["pool_name"].replace("data", "meta"),
         "deep": "/".join(["n" * 200] * 21), "binary": " \n\t\xff*"}
ALL = list(cases())
assert c.ceph_unmount(fs) == 0
fs = mount()  # This client has nothing in its cache, so it has to ask the server.
print("libcephfs", re.search(rb"\d+", c.ceph_version(None, None, None))[0].decode())
for label, run in ALL:
    print(label, run(), sep="\t", flush=True)
os._exit(0)  # Nothing needs to be flushed.
