"""Quiesces subvolumes of the volume a with Ceph's CLI while libcephfs writes to them. Prints what it sees.

cephfs_quiesce.txt has the output with Ceph 20.2.4's daemons.
"""
import json
import os
import re
import subprocess
import threading
import time

import cephfs
import rados

CONF = os.environ["CEPH_CONF"]
TIMES = " --timeout 60 --expiration 60"
admin = rados.Rados(conffile=CONF)
admin.connect()


def volume(prefix, **arguments):
    code, out, text = admin.mgr_command(json.dumps(dict(arguments, prefix="fs " + prefix, vol_name="a")), b"")
    assert code == 0, (prefix, code, text)
    return out.decode().strip()


def until(what, condition):
    deadline = time.monotonic() + 60
    while not condition():
        assert time.monotonic() < deadline, what
        time.sleep(0.1)


def quiesce(words):
    """Prints an answer without its times, versions and UUIDs."""
    done = subprocess.run(["/usr/bin/ceph", "fs", "quiesce", "a", *words.split()],
                          capture_output=True, text=True, timeout=90)
    error = re.search(r"^Error (\w+)", done.stderr, re.MULTILINE)
    print(words.replace(TIMES, ""), "=>", error[1] if error else done.returncode)
    answer = json.loads(done.stdout) if done.stdout.startswith("{") else {"sets": {}}
    for name, each in sorted(answer["sets"].items()):
        assert list(answer) == ["epoch", "leader", "set_version", "sets"], answer
        assert list(each) == ["version", "age_ref", "state", "timeout", "expiration", "members"], each
        members = [re.sub("/[^/]{36}$", "", root) + " " + ("excluded" if m["excluded"] else m["state"]["name"])
                   for root, m in sorted(each["members"].items())]
        print("   ", name, each["state"]["name"], each["timeout"], each["expiration"], *members, flush=True)


def mount():
    fs = cephfs.LibCephFS(conffile=CONF)
    fs.mount(b"/", b"a")
    return fs


def read(fs, path):
    file = fs.open(path, "r")
    data = fs.read(file, 0, 32 << 20)
    fs.close(file)
    return data


class Writer(threading.Thread):
    """Repeats a step with rising numbers, on a mount of its own."""

    def __init__(self, step):
        super().__init__(daemon=True)
        self.fs, self.step, self.count, self.stopping = mount(), step, 0, False
        self.start()

    def run(self):
        while not self.stopping:
            self.step(self.fs, self.count)
            self.count += 1
            time.sleep(0.01)


def append(fs, number):
    """Writes each number to both subvolumes, without fsync."""
    if number == 0:
        logs.extend(fs.open(path + "/log", "w", 0o644) for path in (one, two))
    for log in logs:
        fs.write(log, b"%8d" % number, 8 * number)


def counts():
    return [writer.count for writer in writers]


def await_progress():
    before = counts()
    until("the writers work", lambda: all(now > then + 5 for now, then in zip(counts(), before)))


until("rank 0 is active", lambda: b"up:active" in admin.mon_command('{"prefix":"mds stat"}', b"")[1])
volume("subvolumegroup create", group_name="g")
volume("subvolume create", sub_name="one")
volume("subvolume create", sub_name="two", group_name="g")
one, two = volume("subvolume getpath", sub_name="one"), volume("subvolume getpath", sub_name="two", group_name="g")
logs = []
writers = [Writer(append), Writer(lambda fs, number: fs.mkdir(f"{two}/{number}", 0o755))]
await_progress()

quiesce("one g/two --set-id s --await" + TIMES)
paused = counts()
volume("subvolume snapshot create", sub_name="one", snap_name="s")
time.sleep(1)
volume("subvolume snapshot create", sub_name="two", group_name="g", snap_name="s")
print("the writers wait:", all(now - then <= 1 for now, then in zip(counts(), paused)))
quiesce("--set-id s --release --if-version 999")
quiesce("--set-id s --release --await")
await_progress()
reader = mount()
first, second = (read(reader, "{}/.snap/s/{}/log".format(*os.path.split(path))) for path in (one, two))
print("the snapshots agree:", first.startswith(second) and len(first) - len(second) <= 8 <= len(second))
print("they have all writes:", len(second) >= 8 * paused[0] and second.endswith(b"%8d" % (len(second) // 8 - 1)))

quiesce("two --group_name g --set-id e --timeout 60 --expiration 0.5 --await")
await_progress()
for writer in writers:
    writer.stopping = True
    writer.join()
    writer.fs.shutdown()
reader.shutdown()

for words in ["--set-id e --release",
              "one --set-id t",
              "--set-id t --timeout 10",
              "g/two --set-id t --reset --await" + TIMES,
              "--set-id t --include one --await-for 30",
              "one --set-id t --if-version 0",
              "one --set-id t --exclude",
              "--query",
              "--set-id t --cancel --await",
              "--set-id none --release",
              "--cancel",
              "--cancel --all",
              "a/b/c",
              "--query --all"]:
    quiesce(words)
