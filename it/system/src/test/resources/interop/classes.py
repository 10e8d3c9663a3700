#!/usr/bin/python3
"""Calls the methods of object classes through python3-rados, and prints the result of each call.

  classes.py CEPH_CONF > it/system/src/test/resources/interop/classes.txt     recorded from an upstream cluster
  classes.py CEPH_CONF                                                 the results of our cluster

A line has the method, the call's meaning, and either the output or the name of the error. Random parts of the output
(client numbers, addresses, tags) are replaced.
"""
import contextlib
import errno
import json
import re
import struct
import sys

import rados

POOL = "classes"
TIMEOUTS = {"rados_osd_op_timeout": "20", "rados_mon_op_timeout": "20", "client_mount_timeout": "20"}


# Ceph's encoding
def u8(n):
    return struct.pack("<B", n)


def u32(n):
    return struct.pack("<I", n & 0xFFFFFFFF)


def u64(n):
    return struct.pack("<Q", n & 0xFFFFFFFFFFFFFFFF)


def text(value):
    raw = value if isinstance(value, bytes) else value.encode()
    return u32(len(raw)) + raw


def time(seconds, nanos=0):
    return u32(seconds) + u32(nanos)


def items(values):
    return u32(len(values)) + b"".join(values)


def pairs(values):
    return u32(len(values)) + b"".join(text(k) + text(v) for k, v in sorted(values.items()))


def versioned(version, compat, *parts):
    body = b"".join(parts)
    return u8(version) + u8(compat) + text(body)


class Calls:
    def __init__(self, cluster, io):
        self.cluster = cluster
        self.io = io
        self.client = cluster.get_instance_id()

    def masked(self, out):
        out = out.replace(u64(self.client), b"<client>")
        out = re.sub(rb"\x01\x01\x01\x1c\x00\x00\x00(\x01|\x02|\x03)\x00\x00\x00.{4}\x10\x00\x00\x00\x02\x00\x00\x00\x7f\x00\x00\x01.{8}",
                     lambda m: {1: b"<v1 address>", 2: b"<v2 address>", 3: b"<any address>"}[m[1][0]], out, flags=re.DOTALL)
        return re.sub(rb"client\.\d+ 127.0.0.1:0/\d+", rb"client.<n> 127.0.0.1:0/<nonce>", out)

    def run(self, label, action):
        try:
            result = action()
        except rados.Error as e:
            code = abs(e.errno or 0)
            print(f"{label}: {errno.errorcode.get(code, code)}")
            return b""
        print(f"{label}: {result if not isinstance(result, bytes) else self.masked(result)}")
        return result

    def call(self, what, name, method, data=b"", note=""):
        def action():
            _, out = self.io.execute(name, what, method, data, 65536)
            return out
        return self.run(f"{what}.{method} {note or name}", action)

    def vector(self, label, name, *calls):
        """Calls several methods in one operation."""
        def action():
            with rados.WriteOpCtx() as op:
                for what, method, data in calls:
                    op.execute(what, method, data)
                self.io.operate_write_op(op, name)
            return b""
        return self.run(label, action)

    def data(self, name):
        self.run(f"data of {name}", lambda: self.io.read(name))

    def attributes(self, name):
        self.run(f"attributes of {name}", lambda: {k: self.masked(v) for k, v in sorted(self.io.get_xattrs(name))})

    def omap(self, name):
        def action():
            with rados.ReadOpCtx() as op:
                found, _ = self.io.get_omap_vals(op, "", "", 1000)
                self.io.operate_read_op(op, name)
                return dict(found)
        self.run(f"omap of {name}", action)


def hello(c):
    c.call("hello", "none", "say_hello", b"x", "on a missing object")
    c.io.write_full("there", b"data")
    c.call("hello", "there", "say_hello", b"x")
    c.call("hello", "there", "say_hello", b"", "without input")
    c.call("hello", "there", "say_hello", b"x" * 101, "with too much input")
    c.call("hello", "there", "say_goodbye")
    c.call("goodbye", "there", "say_hello")
    c.call("hello", "there", "record_hello", b"me", "on an existing object")
    c.call("hello", "new", "record_hello", b"me")
    c.data("new")
    c.attributes("new")
    c.call("hello", "new", "replay")
    c.call("hello", "new", "turn_it_to_11", b"x", "with input")
    c.call("hello", "new", "turn_it_to_11")
    c.call("hello", "new", "replay")
    c.attributes("new")
    c.call("hello", "empty", "turn_it_to_11", b"", "on a missing object")
    c.data("empty")
    c.call("hello", "w", "write_return_data")
    c.call("hello", "w", "writes_dont_return_data")
    c.call("hello", "w2", "write_return_data", b"x", "with input")
    c.attributes("w")
    c.attributes("w2")
    c.call("hello", "w", "write_too_much_return_data")
    c.call("hello", "new", "bad_reader")
    c.call("hello", "new", "bad_writer", b"x")
    c.data("new")


EXCLUSIVE, SHARED, EPHEMERAL = 1, 2, 3


def lock_op(name, kind, cookie, tag="", description="", duration=0, flags=0):
    return versioned(1, 1, text(name), u8(kind), text(cookie), text(tag), text(description), time(duration), u8(flags))


def assert_op(name, kind, cookie, tag="", *more):
    return versioned(1, 1, text(name), u8(kind), text(cookie), text(tag), *(text(m) for m in more))


def name_op(name, *more):
    return versioned(1, 1, text(name), *more)


def lock(c):
    c.call("lock", "l", "get_info", name_op("a"), "on a missing object")
    c.call("lock", "l", "unlock", name_op("a", text("c")), "on a missing object")
    c.run("lock exclusive", lambda: c.io.lock_exclusive("l", "a", "c", "why"))
    c.run("lock exclusive again", lambda: c.io.lock_exclusive("l", "a", "c"))
    c.run("lock exclusive, may renew", lambda: c.io.lock_exclusive("l", "a", "c", flags=1))
    c.run("lock exclusive, must renew", lambda: c.io.lock_exclusive("l", "a", "c", flags=2))
    c.run("lock exclusive, both flags", lambda: c.io.lock_exclusive("l", "a", "c", flags=3))
    c.run("lock exclusive, other cookie", lambda: c.io.lock_exclusive("l", "a", "d"))
    c.run("lock exclusive, other cookie, must renew", lambda: c.io.lock_exclusive("l", "a", "d", flags=2))
    c.run("lock shared, other tag", lambda: c.io.lock_shared("l", "a", "c", "tag"))
    c.run("lock shared, same tag, may renew", lambda: c.io.lock_shared("l", "a", "c", "", flags=1))
    c.call("lock", "l", "get_info", name_op("a"))
    c.run("lock shared, other cookie", lambda: c.io.lock_shared("l", "a", "d", "", "second"))
    c.run("lock exclusive over shared", lambda: c.io.lock_exclusive("l", "a", "c", flags=1))
    c.call("lock", "l", "get_info", name_op("a"))
    c.call("lock", "l", "get_info", name_op("other"), "of another lock")
    c.call("lock", "l", "lock", lock_op("z", SHARED, "c", "tag"), "a second lock")
    c.call("lock", "l", "lock", lock_op("z", 0, "c"), "of no type")
    c.call("lock", "l", "lock", lock_op("z", 7, "c"), "of an unknown type")
    c.call("lock", "l", "lock", lock_op("", SHARED, "c"), "without a name")
    c.call("lock", "l", "lock", lock_op("n" * 96, SHARED, "c"), "with a long name")
    c.call("lock", "l", "lock", b"\x01", "with damaged input")
    c.call("lock", "l", "list_locks")
    c.call("lock", "none", "list_locks", b"", "on a missing object")
    c.call("lock", "l", "assert_locked", assert_op("a", SHARED, "c"))
    c.call("lock", "l", "assert_locked", assert_op("a", EXCLUSIVE, "c"), "other type")
    c.call("lock", "l", "assert_locked", assert_op("a", SHARED, "x"), "other cookie")
    c.call("lock", "l", "assert_locked", assert_op("a", SHARED, "c", "tag"), "other tag")
    c.call("lock", "l", "assert_locked", assert_op("other", SHARED, "c"), "no such lock")
    c.call("lock", "l", "assert_locked", assert_op("", SHARED, "c"), "no name")
    c.call("lock", "l", "assert_locked", assert_op("a", 0, "c"), "no type")
    c.call("lock", "l", "set_cookie", assert_op("a", SHARED, "c", "", "d"), "to one in use")
    c.call("lock", "l", "set_cookie", assert_op("a", SHARED, "c", "", "e"))
    c.call("lock", "l", "set_cookie", assert_op("a", SHARED, "c", "", "f"), "of no locker")
    c.run("unlock", lambda: c.io.unlock("l", "a", "e"))
    c.run("unlock again", lambda: c.io.unlock("l", "a", "e"))
    breaking = name_op("a", u8(8) + u64(c.client), text("d"))
    c.call("lock", "l", "break_lock", breaking)
    c.call("lock", "l", "break_lock", breaking, "again")
    c.call("lock", "l", "get_info", name_op("a"), "unlocked")
    c.call("lock", "l", "lock", lock_op("a", EXCLUSIVE, "c", "tag"), "other tag once free")
    c.call("lock", "eph", "lock", lock_op("a", EPHEMERAL, "c"), "ephemeral")
    c.call("lock", "eph", "get_info", name_op("a"), "ephemeral")
    c.call("lock", "eph", "lock", lock_op("a", EXCLUSIVE, "d"), "over ephemeral")
    c.call("lock", "eph", "unlock", name_op("a", text("c")), "ephemeral")
    c.run("stat after an ephemeral lock", lambda: c.io.stat("eph"))


def versions(c):
    def version(n, tag):
        return versioned(1, 1, u64(n), text(tag))

    def conditions(*all_):
        return versioned(1, 1, version(0, ""), items([versioned(1, 1, version(n, tag), u32(kind)) for kind, n, tag in all_]))

    c.io.write_full("v", b"")
    c.call("version", "v", "read", b"", "before it is set")
    c.call("version", "none", "read", b"", "on a missing object")
    c.call("version", "v", "set", versioned(1, 1, version(5, "tag")))
    c.call("version", "v", "read")
    c.call("version", "v", "inc", conditions())
    c.call("version", "v", "read")
    for kind in range(9):
        c.call("version", "v", "check_conds", conditions((kind, 6, "tag")), f"condition {kind}, equal")
        c.call("version", "v", "check_conds", conditions((kind, 7, "other")), f"condition {kind}, less")
    c.call("version", "v", "check_conds", conditions((1, 6, "tag"), (2, 9, "tag")), "two conditions")
    c.call("version", "v", "inc_conds", conditions((1, 5, "tag")), "on a false condition")
    c.call("version", "v", "inc_conds", conditions((1, 6, "tag")), "on a true condition")
    c.call("version", "v", "read")
    c.call("version", "v", "set", b"\x01\x02", "with damaged input")
    c.call("version", "v2", "inc", conditions(), "on a missing object")
    out = c.io.execute("v2", "version", "read", b"", 100)[1]
    print("version.read after inc:", struct.unpack("<Q", out[12:20])[0], len(out), bool(re.fullmatch(rb"[A-Za-z0-9+/]{24}", out[24:])))


def refcount(c):
    def tagged(tag, implicit=False):
        return versioned(1, 1, text(tag), u8(implicit))

    def refs(*tags):
        return versioned(1, 1, items([text(t) for t in tags]))

    read = versioned(1, 1, u8(0))
    read_implicit = versioned(1, 1, u8(1))
    c.call("refcount", "r", "get", tagged("a"), "on a missing object")
    c.call("refcount", "r", "put", tagged("a"), "on a missing object")
    c.call("refcount", "r", "set", refs(), "nothing on a missing object")
    c.io.write_full("r", b"data")
    c.call("refcount", "r", "read", read, "without references")
    c.call("refcount", "r", "read", read_implicit, "with an implicit reference")
    c.call("refcount", "r", "put", tagged("a"), "without references")
    c.call("refcount", "r", "get", tagged("b", True), "with an implicit reference")
    c.call("refcount", "r", "get", tagged("a"))
    c.call("refcount", "r", "read", read)
    c.attributes("r")
    c.call("refcount", "r", "put", tagged("x"), "unknown tag")
    c.call("refcount", "r", "put", tagged("a"))
    c.call("refcount", "r", "put", tagged("a", True), "a retired tag")
    c.call("refcount", "r", "read", read)
    c.call("refcount", "r", "put", tagged("c", True), "the implicit reference")
    c.call("refcount", "r", "read", read)
    c.attributes("r")
    c.call("refcount", "r", "put", tagged("b"), "the last reference")
    c.run("stat after the last reference", lambda: c.io.stat("r"))
    c.call("refcount", "r", "set", refs("y", "x"))
    c.call("refcount", "r", "read", read)
    c.call("refcount", "r", "get", b"\x01\x01\xff", "with damaged input")
    c.call("refcount", "r", "set", refs(), "nothing")
    c.run("stat without references", lambda: c.io.stat("r"))


def numops(c):
    def number(key, value):
        return text(key) + text(value)

    for method, value in [("add", "1"), ("add", "2.5"), ("mul", "3"), ("add", "-0.5"), ("mul", "1e20"), ("add", "x"), ("add", ""),
                          ("mul", "1e-30"), ("mul", "1e5"), ("add", "0x10"), ("add", " 1"), ("add", "1 "), ("mul", "1e4"),
                          ("add", "0.123456789012"), ("mul", "-1"), ("mul", "0"), ("add", "123456789012"), ("add", "inf"),
                          ("mul", "-1")]:
        c.call("numops", "n", method, number("key", value), value)
        c.omap("n")
    for value in ["1234567890.5", "9999999999.9", "0.0001", "0.00001", "1e10", "1e9", "12345678905", "-1e-5", "100000", ".5", "5.", "1e", "1e400",
                  "0x1.8p1", "0x", "infinity", "-INF", "1d", "1f", "0.00012345678905", "2.5e-7"]:
        c.call("numops", "n2", "add", number(value, value), value)
    c.omap("n2")
    c.io.write_full("n3", b"")
    with rados.WriteOpCtx() as op:
        c.io.set_omap(op, ("bad", "empty"), (b"x1", b""))
        c.io.operate_write_op(op, "n3")
    c.call("numops", "n3", "add", number("bad", "1"), "to a text")
    c.call("numops", "n3", "mul", number("empty", "7"), "an empty value")
    c.call("numops", "n3", "mul", number("missing", "7"), "a missing value")
    c.call("numops", "n3", "add", b"\x09", "with damaged input")
    c.omap("n3")


def source(name, pool=3, hash_=0x12345678):
    return versioned(4, 3, text(""), text(name), u64(-2), u32(hash_), u8(0), text("space"), u64(pool))


def cas(c):
    def create(name, data, flags=0):
        return versioned(1, 1, source(name), u64(flags), text(data))

    def ref(name):
        return versioned(1, 1, source(name))

    c.call("cas", "c", "chunk_get_ref", ref("a"), "on a missing object")
    c.call("cas", "c", "chunk_put_ref", ref("a"), "on a missing object")
    c.call("cas", "c", "chunk_create_or_get_ref", create("a", "chunk"))
    c.data("c")
    c.attributes("c")
    c.call("cas", "c", "chunk_create_or_get_ref", create("b", "other"), "other data, not verified")
    c.call("cas", "c", "chunk_create_or_get_ref", create("b", "other", 1), "other data, verified")
    c.call("cas", "c", "chunk_create_or_get_ref", create("b", "chunk", 1), "same data, verified")
    c.call("cas", "c", "chunk_get_ref", ref("a"), "a second time")
    c.data("c")
    c.attributes("c")
    c.call("cas", "c", "chunk_put_ref", ref("x"), "unknown source")
    c.call("cas", "c", "references_chunk", text("x"))
    for name in "abab":
        c.call("cas", "c", "chunk_put_ref", ref(name), name)
    c.run("stat after the last chunk reference", lambda: c.io.stat("c"))
    c.call("cas", "c", "chunk_get_ref", b"\x01", "with damaged input")
    for hash_, pool in [(1, 3), (2, 3), (0x80000000, 3), (1, 4), (1, 3)]:
        c.call("cas", "order", "chunk_create_or_get_ref", versioned(1, 1, source("s", pool, hash_), u64(0), text("")), f"{hash_} {pool}")
    c.attributes("order")
    # References that are counted by hash, by pool and in total, as a chunk with many references has them.
    for label, kind, body in [("hash", 2, b"\x05\x0c\x02" + b"\x06\x78\x06\x03" + b"\x08\x01\x00\x02"), ("pool", 4, b"\x03\x01\x06\x03"), ("count", 5, u64(2)),
                              ("nothing known", 9, b"")]:
        c.io.write_full(label, b"")
        c.io.set_xattr(label, "chunk_refs", versioned(1, 1, u8(kind), versioned(1, 1, body)))
        c.call("cas", label, "chunk_get_ref", ref("a"), f"by {label}")
        c.attributes(label)
        for _ in range(5):
            c.call("cas", label, "chunk_put_ref", ref("a"), f"by {label}")
        c.run(f"attributes by {label}", lambda: dict(c.io.get_xattrs(label)))


def cmpomap(c):
    def compare(mode, op, values, default=None):
        return versioned(1, 1, u8(mode), u8(op), pairs(values), u8(0) if default is None else u8(1) + text(default))

    def remove(mode, op, values):
        return versioned(1, 1, u8(mode), u8(op), pairs(values))

    string, number = 1, 2
    c.call("cmpomap", "m", "cmp_vals", compare(string, 1, {"a": "x"}), "on a missing object")
    c.call("cmpomap", "m", "cmp_rm_keys", remove(string, 1, {"a": "x"}), "on a missing object")
    c.call("cmpomap", "m", "cmp_set_vals", compare(string, 1, {"a": "x"}), "missing key, no default")
    c.call("cmpomap", "m", "cmp_set_vals", compare(string, 1, {"a": "x"}, "y"), "missing key, other default")
    c.call("cmpomap", "m", "cmp_set_vals", compare(string, 1, {"a": "x", "b": "x"}, "x"), "missing keys, equal default")
    c.call("cmpomap", "m", "cmp_set_vals", compare(number, 3, {"n": u64(5), "z": u64(0)}, ""), "numbers above the default")
    c.omap("m")
    for op in range(0, 8):
        for value in "wxy":
            c.call("cmpomap", "m", "cmp_vals", compare(string, op, {"a": value}), f"text {op} {value}")
        for value in (4, 5, 6):
            c.call("cmpomap", "m", "cmp_vals", compare(number, op, {"n": u64(value)}), f"number {op} {value}")
    c.call("cmpomap", "m", "cmp_vals", compare(string, 1, {"a": "x", "b": "y"}), "one of two")
    c.call("cmpomap", "m", "cmp_vals", compare(string, 1, {"q": "x"}), "missing key, no default")
    c.call("cmpomap", "m", "cmp_vals", compare(string, 1, {"q": "x"}, "x"), "missing key, equal default")
    c.call("cmpomap", "m", "cmp_vals", compare(number, 1, {"a": u64(1)}), "a text as a number")
    c.call("cmpomap", "m", "cmp_vals", compare(number, 1, {"n": "x"}), "a number with a text")
    c.call("cmpomap", "m", "cmp_vals", compare(3, 1, {"n": "x"}), "unknown mode")
    c.call("cmpomap", "m", "cmp_vals", b"\x01", "with damaged input")
    c.call("cmpomap", "m", "cmp_vals", compare(string, 5, {"q": b"\x80"}, "a"), "bytes are signed")
    c.call("cmpomap", "m", "cmp_set_vals", compare(number, 3, {"n": u64(9), "a": u64(9)}), "greater numbers")
    c.call("cmpomap", "m", "cmp_set_vals", compare(number, 3, {"n": u64(8), "b": u64(9)}), "less numbers")
    c.omap("m")
    c.call("cmpomap", "m", "cmp_rm_keys", remove(string, 1, {"a": "x", "b": "y", "q": "x"}))
    c.call("cmpomap", "m", "cmp_rm_keys", remove(number, 3, {"n": u64(10), "b": u64(1)}))
    c.call("cmpomap", "m", "cmp_rm_keys", remove(number, 9, {"b": u64(1)}), "unknown comparison")
    c.omap("m")


def entry(seconds, name, data="", id_="", nanos=0):
    return versioned(2, 1, text("section"), text(name), time(seconds, nanos), text(data), text(id_))


def log(c):
    def add(*entries, monotonic=True):
        return versioned(2, 1, items(entries), u8(monotonic))

    def listing(start=0, end=0, marker="", most=0):
        return versioned(1, 1, time(start), text(marker), time(end), u32(most))

    def trim(start=0, end=0, first="", last=""):
        return versioned(2, 1, time(start), time(end), text(first), text(last))

    info = versioned(1, 1)
    c.call("log", "log", "info", info, "on a missing object")
    c.call("log", "log", "list", listing(), "on a missing object")
    c.call("log", "log", "trim", trim(end=100), "on a missing object")
    c.call("log", "log", "add", add(entry(10, "a", "x", "1_a"), entry(20, "b", "y", "1_b", 5000)))
    c.call("log", "log", "info", info)
    c.call("log", "log", "add", add(entry(15, "c", "z", "1_c")), "an earlier time")
    c.call("log", "log", "add", add(entry(30, "d", "", "0_other")), "another prefix")
    c.call("log", "log", "info", info)
    c.call("log", "log", "list", listing())
    c.call("log", "log", "list", listing(most=1), "one entry")
    c.call("log", "log", "list", listing(marker="1_a", most=1), "from a marker")
    c.call("log", "log", "trim", trim(last="1_a"), "to a marker")
    c.call("log", "log", "trim", trim(last="1_a"), "again")
    c.call("log", "log", "list", listing())
    c.call("log", "log", "add", b"\x01", "with damaged input")
    c.call("log", "times", "add", add(entry(10, "a"), entry(11, "b", nanos=7000), entry(9, "late"), entry(12, "c")), "own keys")
    c.call("log", "times", "add", add(entry(9, "early"), monotonic=False), "not monotonic")

    def names(what, data):
        def action():
            out = c.io.execute("times", "log", "list", data, 65536)[1]
            keys = [k.decode() for k in re.findall(rb"1_\d{10}\.\d{6}_(?=\d+\.\d+)", out)]
            return re.findall(r"section....(a|b|late|c|early)", out.decode("latin1"), re.DOTALL), keys, out[-1]
        c.run(f"log.list {what}", action)

    names("all", listing())
    names("to a time", listing(9, 11))
    names("from a time", listing(10, 0))
    names("up to the same time", listing(10, 10))
    names("two", listing(most=2))
    c.call("log", "times", "trim", trim(10, 11), "by time")
    names("after the trim", listing())
    c.call("log", "times", "trim", trim(0, 8), "before the first")
    c.call("log", "times", "trim", trim(0, 99), "everything")
    c.call("log", "times", "trim", trim(0, 99), "nothing left")
    names("the empty log", listing())


def timeindex(c):
    def add(*entries):
        return versioned(1, 1, items([versioned(1, 1, time(s, n), text(k), text(v)) for s, n, k, v in entries]))

    def listing(start=0, end=0, marker="", most=1000):
        return versioned(1, 1, time(start), text(marker), time(end), u32(most))

    def trim(start=0, end=0, first="", last=""):
        return versioned(1, 1, time(start), time(end), text(first), text(last))

    c.call("timeindex", "t", "list", listing(), "on a missing object")
    c.call("timeindex", "t", "trim", trim(), "on a missing object")
    c.call("timeindex", "t", "add", add((10, 0, "a", "x"), (10, 5000, "b", "y"), (20, 999999999, "c", "z"), (30, 0, "with space", "w"), (40, 0, "k" * 300, "")))
    c.omap("t")
    c.call("timeindex", "t", "list", listing(1, 0), "without an end")
    c.call("timeindex", "t", "list", listing(), "from 0 to 0")
    c.call("timeindex", "t", "list", listing(0, 20), "to 20")
    c.call("timeindex", "t", "list", listing(11, 31), "11 to 31")
    c.call("timeindex", "t", "list", listing(1, 0, most=2), "two")
    c.call("timeindex", "t", "list", listing(1, 0, most=0), "none")
    c.call("timeindex", "t", "list", listing(1, 0, "1_0000000010.000005_b", 1), "from a marker")
    c.call("timeindex", "t", "trim", trim(0, 10), "to 10")
    c.call("timeindex", "t", "trim", trim(0, 10), "to 10 again")
    c.call("timeindex", "t", "trim", trim(last="1_0000000020.999999_"), "to a marker")
    c.call("timeindex", "t", "trim", b"\x01", "with damaged input")
    c.omap("t")


def user(c):
    def bucket(name, placement="", id_="id"):
        if placement:
            return versioned(9, 8, text(name), text("marker"), text(id_), text(placement))
        return versioned(7, 3, text(name), text("data"), text("marker"), text(id_), text("index"), text("extra"))

    def entry_(name, size, count, synced=False, created=100, placement="", id_="id"):
        return versioned(9, 5, text(""), u64(size), u32(created), u64(count), bucket(name, placement, id_), u64(size + 1), u8(synced), time(created, 5))

    def update(seconds, add, *entries):
        return versioned(1, 1, items(entries), u8(add), time(seconds))

    def listing(marker="", most=1000, end=""):
        return versioned(2, 1, text(marker), u32(most), text(end))

    header = versioned(1, 1)
    c.call("user", "u", "get_header", header, "on a missing object")
    c.call("user", "u", "set_buckets_info", update(50, False, entry_("a", 10, 1)), "a missing bucket")
    c.call("user", "u", "get_header", header)
    c.call("user", "u", "set_buckets_info", update(60, True, entry_("a", 10, 1), entry_("b", 20, 2, placement="hot"), entry_("c", 5, 1)), "new buckets")
    c.call("user", "u", "get_header", header)
    c.call("user", "u", "list_buckets", listing())
    c.call("user", "u", "set_buckets_info", update(55, False, entry_("a", 100, 7, created=9)), "new statistics")
    c.call("user", "u", "set_buckets_info", update(70, True, entry_("b", 1, 1, created=9, id_="other")), "a bucket again")
    c.call("user", "u", "set_buckets_info", update(70, True, entry_("", 1, 1)), "without a name")
    c.call("user", "u", "get_header", header)
    c.call("user", "u", "list_buckets", listing())
    c.call("user", "u", "list_buckets", listing(most=1), "one")
    c.call("user", "u", "list_buckets", listing("a", 1), "from a marker")
    c.call("user", "u", "list_buckets", listing("a", 1000, "c"), "up to a marker")
    c.call("user", "u", "remove_bucket", versioned(1, 1, bucket("b")))
    c.call("user", "u", "remove_bucket", versioned(1, 1, bucket("b")), "again")
    c.call("user", "u", "get_header", header)
    c.call("user", "u", "complete_stats_sync", versioned(1, 1, time(80)))
    c.call("user", "u", "complete_stats_sync", versioned(1, 1, time(75)), "an earlier one")
    c.call("user", "u", "get_header", header)
    c.call("user", "u", "reset_user_stats", versioned(1, 1, time(90)))
    c.call("user", "u", "get_header", header)
    stats = versioned(1, 1, u64(1), u64(2), u64(3))
    c.call("user", "u", "reset_user_stats2", versioned(1, 1, time(95), text("a"), stats))
    c.call("user", "u", "get_header", header)
    # An entry in the form of an old release, with a bucket whose id is a number.
    old = versioned(5, 5, text("old"), u64(7), u32(33), u64(4), versioned(3, 3, text("old"), text("pool"), text("m"), u64(12)), u64(8))
    with rados.WriteOpCtx() as op:
        c.io.set_omap(op, ("old",), (old,))
        c.io.operate_write_op(op, "u")
    c.call("user", "u", "list_buckets", listing("c"), "an old entry")
    c.call("user", "u", "get_header", b"\x01", "with damaged input")


def position(number, tag, entry_):
    return versioned(1, 1, u64(number), u64(tag), u64(entry_))


def positions(*values):
    return versioned(1, 1, items([position(*v) for v in values]))


def journal(c):
    """The methods with which librbd writes an image's journal."""
    def call(method, data=b"", note="", name="j"):
        return c.call("journal", name, method, data, note)

    def set_omap(key, value):
        with rados.WriteOpCtx() as op:
            c.io.set_omap(op, (key,), (value,))
            c.io.operate_write_op(op, "j")

    def clients(note, after="", most=100):
        call("client_list", text(after) + u64(most), note)

    def tags(note, client, after=0, most=100, kind=None):
        call("tag_list", u64(after) + u64(most) + text(client) + (u8(0) if kind is None else u8(1) + u64(kind)), note)

    new = u64(-1)
    call("get_order", note="on a missing object")
    call("set_minimum_set", u64(0), "on a missing object")
    call("client_register", text("a") + text(""), "on a missing object")
    call("client_list", text("") + u64(10), "on a missing object")
    call("client_unregister", text("a"), "on a missing object")
    call("tag_create", u64(0) + new + text(""), "on a missing object")
    call("tag_list", u64(0) + u64(10) + text("a") + u8(0), "on a missing object")
    call("create", u8(24) + u8(4), "with damaged input")
    call("create", u8(24) + u8(4) + u64(-1))
    call("create", u8(24) + u8(4) + u64(-1), "again")
    c.omap("j")
    for value in ("order", "splay_width", "pool_id", "minimum_set", "active_set", "next_tag_tid"):
        call("get_" + value)
    call("set_minimum_set", u64(1), "past the active set")
    call("set_active_set", u64(5))
    call("set_active_set", u64(5), "again")
    call("set_active_set", u64(4), "back")
    call("set_minimum_set", u64(3))
    call("set_minimum_set", u64(3), "again")
    call("set_minimum_set", u64(2), "back")
    call("set_active_set", u64(2), "before the minimum set")
    call("get_minimum_set")
    call("get_active_set")

    call("client_register", text("a") + text("data"))
    call("client_register", text("a") + text("other"), "again")
    call("get_client", text("a"))
    call("get_client", text("b"), "that is missing")
    call("client_update_data", text("a") + text("new data"))
    call("client_update_data", text("b") + text("new data"), "of a missing one")
    call("client_update_state", text("b") + u8(1), "of a missing one")
    call("client_commit", text("a") + positions((3, 0, 7), (2, 0, 6)))
    call("client_commit", text("a") + positions((3, 0, 7), (2, 0, 6)), "again")
    call("client_commit", text("a") + positions(*[(n, 0, n) for n in range(5)]), "too many positions")
    call("client_commit", text("b") + positions(), "of a missing one")
    call("client_register", text("b") + text(""), "starts where the other one is")
    call("client_commit", text("b") + positions((4, 0, 9)))
    call("client_register", text("c") + text(""), "starts where the slowest is")
    call("client_commit", text("c") + positions())
    call("client_register", text("d") + text(""), "starts where the one is that has not begun")
    call("client_register", text("") + text(""), "without an id")
    clients("all")
    clients("one", most=1)
    clients("after a", after="a")
    clients("none", most=0)

    call("tag_create", u64(0) + u64(0) + text("x"), "of an unknown class")
    call("tag_create", u64(1) + new + text("x"), "out of order")
    for tag, kind, data in ((0, new, "zero"), (1, new, "one"), (2, u64(0), "two"), (3, u64(1), "three"), (4, u64(0), "four"), (5, u64(1), "")):
        call("tag_create", u64(tag) + kind + text(data), f"{tag}")
    call("tag_create", u64(5) + u64(0) + text("x"), "again")
    call("get_next_tag_tid")
    call("get_tag", u64(2))
    call("get_tag", u64(99), "that is missing")
    tags("of a missing client", "z")
    tags("of a client that has not begun", "c")
    tags("two", "c", most=2)
    tags("none", "c", most=0)
    tags("after 2", "c", after=2)
    tags("of class 1", "c", kind=1)
    call("client_commit", text("a") + positions((9, 4, 1), (8, 3, 5)))
    tags("of a client at 3", "a")
    tags("of a client at 3, class 0", "a", kind=0)
    call("client_commit", text("b") + positions((9, 5, 1)))
    call("client_unregister", text("c"))
    call("client_unregister", text("c"), "again")
    tags("while one has not begun", "d")
    call("client_update_state", text("d") + u8(1), "disconnected")
    call("tag_create", u64(6) + u64(0) + text("six"), "expires others")
    tags("after the expiry", "d")
    call("client_unregister", text("a"), "expires others")
    clients("at the end")
    c.omap("j")

    set_omap("order", b"")
    call("get_order", note="with a damaged value")
    set_omap("order", u8(24))
    set_omap("client_a", b"x")
    call("get_client", text("a"), "with a damaged value")
    clients("with a damaged value")
    call("client_register", text("e") + text(""), "beside a damaged one")

    entries = text("entries")
    call("guard_append", u64(5), "on a missing object", "jd")
    call("append", u64(5), "with damaged input", "jd")
    call("append", u64(0) + entries, "without room", "jd")
    c.data("jd")
    call("append", u64(5) + entries, "", "jd")
    call("guard_append", u64(7), "full", "jd")
    call("guard_append", u64(8), "not full", "jd")
    call("append", u64(7) + entries, "full", "jd")
    call("append", u64(8) + entries, "not full", "jd")
    c.data("jd")


def cephfs(c):
    def found(number, size, modified, note=""):
        data = versioned(1, 1, text("last"), text("newest"), text("greatest"), u64(number), u64(size), u64(modified))
        c.call("cephfs", "1.00000000", "accumulate_inode_metadata", data, note)
        c.attributes("1.00000000")

    c.call("cephfs", "1.00000000", "accumulate_inode_metadata", b"x", "with damaged input")
    found(3, 100, 1000, "on a missing object")
    found(2, 4000, 1001, "an earlier part")
    found(4, 10, -5, "a later part")
    c.io.set_xattr("1.00000000", "newest", b"\xff" * 9)
    c.io.set_xattr("1.00000000", "greatest", b"x")
    found(4, 11, 3, "over damaged values")


def vectors(c):
    """Several calls in one operation: all have an effect, or none."""
    c.vector("two calls", "both", ("refcount", "set", versioned(1, 1, items([text("a")]))), ("hello", "write_return_data", b""))
    c.attributes("both")
    c.vector("a call that fails after another", "neither", ("hello", "write_return_data", b""), ("hello", "write_return_data", b"x"))
    c.attributes("neither")
    c.vector("a new object has no references to read", "fresh", ("hello", "write_return_data", b""), ("refcount", "get", versioned(1, 1, text("a"), u8(0))))
    c.io.write_full("old", b"old")
    with rados.WriteOpCtx() as op:
        op.write_full(b"longer than before")
        op.execute("hello", "turn_it_to_11", b"")
        c.io.operate_write_op(op, "old")
    c.data("old")


def permissions(c):
    """Calls methods that read, write, or do both, with the keys of clients that may do different things."""
    for caps in ["allow r", "allow rw", "allow x", "allow rwx", "allow class-read", "allow class-write", "allow r class-read",
                 "allow class hello", "allow class hello say_hello", "allow class hello turn_it_to_11", "allow class lock, allow r"]:
        entity = "client.classes-" + re.sub("[^a-z0-9]+", "-", caps)
        code, out, error = c.cluster.mon_command(json.dumps({"prefix": "auth get-or-create-key", "entity": entity, "caps": ["mon", "allow r", "osd", caps]}), b"")
        if code != 0:
            raise AssertionError(error)
        c.io.write_full("guarded", b"data")
        with contextlib.suppress(rados.ObjectNotFound):
            c.io.remove_object("unborn")
        with rados.Rados(conffile=sys.argv[1], name=entity, conf={**TIMEOUTS, "key": out.decode().strip()}) as cluster, cluster.open_ioctx(POOL) as io:
            limited = Calls(cluster, io)
            limited.call("hello", "guarded", "say_hello", b"", f"reads, {caps}")
            limited.call("hello", "unborn", "record_hello", b"", f"writes, {caps}")
            limited.call("hello", "guarded", "turn_it_to_11", b"", f"reads and writes, {caps}")
            limited.call("lock", "guarded", "list_locks", b"", caps)
        c.cluster.mon_command(json.dumps({"prefix": "auth rm", "entity": entity}), b"")


def main():
    with rados.Rados(conffile=sys.argv[1], conf=TIMEOUTS) as cluster:
        if POOL not in cluster.list_pools():
            cluster.create_pool(POOL)
        with cluster.open_ioctx(POOL) as io:
            for stale in [o.key for o in io.list_objects()]:
                io.remove_object(stale)
            calls = Calls(cluster, io)
            for part in (hello, lock, versions, refcount, numops, cas, cmpomap, log, timeindex, user, journal, cephfs, vectors, permissions):
                if len(sys.argv) < 3 or part.__name__ in sys.argv[2:]:
                    part(calls)


if __name__ == "__main__":
    main()
