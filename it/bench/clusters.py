"""The clusters that the benchmarks in this folder measure, Spirula's and stock Ceph's, and the load on them."""

import json
import os
import re
import shutil
import signal
import socket
import statistics
import subprocess
import sys
import threading
import time
import uuid

import rados
import tables

ROOT = os.path.dirname(os.path.dirname(os.path.dirname(os.path.abspath(__file__))))
BIN = os.path.join(ROOT, "tools/target/spirula/bin")
# The environment of Spirula's daemons.
ENVIRONMENT = {**os.environ, "CEPH_ARGS": ""}
# Many virtual machines call their disk rotational. These options give Ceph's OSDs what they take on solid-state disks,
# without a rest after each recovered object, and without the limits of mClock.
AS_ON_SSD = """bluestore debug enforce settings = ssd
osd op num shards = 8
osd op num threads per shard = 2
osd op queue = wpq
osd recovery sleep hdd = 0
osd recovery sleep degraded hdd = 0
osd recovery max active hdd = 10
"""
POOL = "bench"
TITLES = {"spirula": "Spirula", "stock": "Ceph"}
# The objects are as small as the writes, because load-gen writes at any offset where there is room.
OVERWRITE = (
    "load-gen --num-objects 200 --min-object-size 4096 --max-object-size 4096 --min-op-len 4096 --max-op-len 4096"
    " --read-percent 0 --target-throughput 1000000000 --max-ops 16"
)
# Workloads and the words for `rados bench`, or for `rados load-gen`.
WORK = {
    "write 4 KiB, depth 16": ["write", "-b", "4096", "-t", "16", "--no-cleanup", "--run-name", "w4k"],
    "overwrite 4 KiB, depth 16": OVERWRITE.split(),
    "random read 4 KiB, depth 16": ["rand", "-t", "16", "--run-name", "r4k"],
    "write 4 KiB, depth 1": ["write", "-b", "4096", "-t", "1", "--no-cleanup", "--run-name", "q1"],
    "random read 4 KiB, depth 1": ["rand", "-t", "1", "--run-name", "r4k"],
    "write 64 KiB, depth 16": ["write", "-b", "65536", "-t", "16", "--no-cleanup", "--run-name", "w64k"],
    "write 4 MiB, depth 8": ["write", "-b", "4194304", "-t", "8", "--no-cleanup", "--run-name", "w4m"],
    "sequential read 4 MiB, depth 8": ["seq", "-t", "8", "--run-name", "w4m"],
}
# Random reads get the same number of objects on every cluster. If they read what the timed writes left, a cluster that
# writes faster would have to read from a larger set, with fewer hits in its caches.
READ_OBJECTS = 20_000
filled = set()


def call(*command, timeout=180, **options):
    done = subprocess.run(command, capture_output=True, text=True, timeout=timeout, **options)
    if done.returncode:
        sys.exit(f"{' '.join(command)} failed:\n{done.stdout}{done.stderr}")
    return done.stdout


def java(program, *options):
    """Returns the command for a program of the package io.spirula.it.bench."""
    lib = os.path.join(os.path.dirname(BIN), "lib")
    with open(f"{lib}/jdk") as f:
        jvm = f"{f.read().strip()}/bin/java"
    quiet = ["-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider", "-Dslf4j.internal.verbosity=ERROR"]
    return [jvm, *options, *quiet, "-cp", f"{ROOT}/it/target/classes:{lib}/*", f"io.spirula.it.bench.{program}"]


def daemons(folder):
    """The processes of a cluster: those whose command line names its configuration, but for the clients."""
    found, confs = [], (f"{folder}/ceph.conf", os.path.realpath(f"{folder}/ceph.conf"))
    for pid in filter(str.isdigit, os.listdir("/proc")):
        try:
            with open(f"/proc/{pid}/cmdline", "rb") as f:
                line = f.read().replace(b"\0", b" ").decode(errors="replace")
        except OSError:
            continue
        if any(conf in line for conf in confs) and not line.startswith(("rados ", "python", "/usr/bin/python")):
            found.append(int(pid))
    return found


def cpu_seconds(folder):
    ticks = 0
    for pid in daemons(folder):
        try:
            with open(f"/proc/{pid}/stat") as f:
                fields = f.read().rsplit(")", 1)[1].split()
            ticks += int(fields[11]) + int(fields[12])
        except OSError:
            pass
    return ticks / os.sysconf("SC_CLK_TCK")


def resident_mib(pid):
    with open(f"/proc/{pid}/statm") as f:
        return int(f.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") >> 20


def require_aot_caches():
    """Ends a benchmark that would measure a distribution which starts and warms up slower than the packaged one."""
    if not os.path.isdir(f"{BIN}/../lib/aot"):
        sys.exit("the distribution has no AOT caches: build it with mvn -Paot -DskipTests package")


def start_spirula(folder, port=None, programs=BIN, rgw=None, osds=3, store=None):
    if programs == BIN:
        require_aot_caches()
    where = ["--port", str(port)] if port else []
    where += ["--rgw", str(rgw)] if rgw else []
    where += ["--objectstore", store] if store else []
    words = ["start", "--dir", folder, "--osds", str(osds), "--auth", "cephx", *where]
    call(f"{programs}/vstart", *words, env=ENVIRONMENT)


def stop_spirula(folder, programs=BIN):
    if os.path.exists(f"{folder}/ceph.conf"):
        call(f"{programs}/vstart", "destroy", "--dir", folder)


def free_port():
    with socket.socket() as s:
        s.bind(("127.0.0.1", 0))
        return min(s.getsockname()[1], 65000)


def start_stock(folder, osds=3, osd_options=""):
    names = [f"osd.{i}" for i in range(osds)]
    for name in ("run", "log", "mon.a", "mgr.x", *names):
        os.makedirs(f"{folder}/{name}")
    port, fsid = free_port(), str(uuid.uuid4())
    host = f"[v2:127.0.0.1:{port},v1:127.0.0.1:{free_port()}]"
    with open(f"{folder}/ceph.conf", "w") as f:
        f.write(f"""[global]
fsid = {fsid}
mon host = {host}
mon initial members = a
public network = 127.0.0.0/8
osd pool default size = 3
osd pool default min size = 2
osd crush chooseleaf type = 0
osd pool default pg autoscale mode = off
run dir = {folder}/run
admin socket = {folder}/run/$name.asok
log file = {folder}/log/$name.log
pid file = {folder}/run/$name.pid
keyring = {folder}/keyring
mon data = {folder}/$name
mgr data = {folder}/$name
osd data = {folder}/$name
mon data avail warn = 1
mon data avail crit = 1
[osd]
bluestore block size = 21474836480
osd memory target = 2147483648
{osd_options}""")
    conf, keyring = ["-c", f"{folder}/ceph.conf"], f"{folder}/keyring"
    every = ["--cap", "mon", "allow *", "--cap", "osd", "allow *", "--cap", "mgr", "allow *"]
    call("ceph-authtool", "--create-keyring", keyring, "--gen-key", "-n", "mon.", "--cap", "mon", "allow *")
    for name in ("client.admin", "mgr.x", *names):
        call("ceph-authtool", keyring, "--gen-key", "-n", name, *every)
    call("monmaptool", "--create", "--fsid", fsid, "--addv", "a", host, f"{folder}/monmap")
    call("ceph-mon", *conf, "--mkfs", "-i", "a", "--monmap", f"{folder}/monmap", "--keyring", keyring)
    call("ceph-mon", *conf, "-i", "a")
    call("ceph", *conf, "auth", "import", "-i", keyring)
    call("ceph-mgr", *conf, "-i", "x")
    for i in map(str, range(osds)):
        osd = str(uuid.uuid4())
        call("ceph", *conf, "osd", "new", osd, i)
        call("ceph-osd", *conf, "-i", i, "--mkfs", "--osd-uuid", osd)
        call("ceph-osd", *conf, "-i", i)


def stop_stock(folder):
    for pid in daemons(folder):
        os.kill(pid, signal.SIGKILL)
    time.sleep(1)
    shutil.rmtree(folder, ignore_errors=True)


def make_pool(folder, groups=32, pool=POOL, kind=()):
    call("ceph", "-c", f"{folder}/ceph.conf", "osd", "pool", "create", pool, str(groups), str(groups), *kind)
    for _ in range(120):
        found = re.match(r"(\d+) pgs: (\d+) active\+clean;", call("ceph", "-c", f"{folder}/ceph.conf", "pg", "stat"))
        if found and found.group(1) == found.group(2) and int(found.group(1)) >= groups:
            return
        time.sleep(0.5)
    sys.exit(f"the pool on {folder} is not clean after a minute")


def bench(folder, seconds, words, pool=POOL):
    """Runs the stock client with these words of `WORK`.

    Returns operations a second, their mean latency in ms, and the daemons' CPU time for one in µs.
    """
    if words[0] == "rand" and folder not in filled:
        write_many(folder, READ_OBJECTS, 4096, "r4k")
        filled.add(folder)
    generated = words[0] == "load-gen"
    words = [*words, "--run-length", str(seconds)] if generated else ["bench", str(seconds), *words]
    before = cpu_seconds(folder)
    text = call("rados", "-c", f"{folder}/ceph.conf", "-p", pool, *words)
    cpu = cpu_seconds(folder) - before

    def figure(name):
        return float(re.search(name + r":\s+([\d.]+(?:e[-+]?\d+)?)", text).group(1))

    if generated:
        ops = text.count(" completed, ")
        iops = ops / seconds
        ms = int(words[words.index("--max-ops") + 1]) / max(1, iops) * 1e3  # all the time so many are under way
    else:
        ops = figure("Total (?:writes|reads) made")
        iops = ops / figure("Total time run")
        ms = figure(r"Average Latency\(s\)") * 1e3
    return {"iops": iops, "ms": ms, "cpu": cpu / max(1, ops) * 1e6}


def compare(rounds):
    """Prints a table of the results of `bench`, given Spirula's and Ceph's rounds by workload. The first one is cold."""

    def row(name, ours, stock):
        medians = ([statistics.median(r[key] for r in side[1:]) for key in ("iops", "ms", "cpu")] for side in (ours, stock))
        return [name, *tables.versus(*medians), " at ".join(f"{ours[0][key] / stock[0][key]:.2f}" for key in ("iops", "cpu"))]

    head = ["workload", *tables.columns("ops/s", "latency ms", "CPU µs/op"), "cold"]
    tables.show(head, (row(name, *sides) for name, sides in rounds.items()))


def fio(folder, *words):
    """Runs fio's `rados` engine on 64 objects of 4 MiB, and returns its report."""
    where = [f"--conf={folder}/ceph.conf", f"--pool={POOL}", "--clientname=admin"]
    objects = ["--nrfiles=64", "--filesize=4m", "--size=256m"]
    text = call("fio", "--name=parts", "--ioengine=rados", "--output-format=json", *where, *objects, *words)
    return json.loads(text[text.index("{") :])["jobs"][0]


def fill_for_parts(folder):
    fio(folder, "--rw=write", "--bs=1m", "--iodepth=8")


def parts(folder, seconds, kind, depth):
    """Does a "read" or "write" of 4 KiB at random places of existing objects. Returns the same as `bench`."""
    where = ["--file_service_type=random", "--norandommap", "--time_based", f"--runtime={seconds}"]
    before = cpu_seconds(folder)
    job = fio(folder, f"--rw=rand{kind}", "--bs=4k", f"--iodepth={depth}", *where)[kind]
    cpu = cpu_seconds(folder) - before
    return {"iops": job["iops"], "ms": job["lat_ns"]["mean"] / 1e6, "cpu": cpu / max(1, job["total_ios"]) * 1e6}


def remove_large(folder, names):
    """Removes the large objects that these workloads wrote in a round: they take up to 15 GB of disk.

    For a run that did not take place, Ceph's `rados cleanup` would look through all objects, and remove every run's.
    """
    for name, run in (("write 64 KiB, depth 16", "w64k"), ("write 4 MiB, depth 8", "w4m")):
        if name in names:
            call("rados", "-c", f"{folder}/ceph.conf", "-p", POOL, "cleanup", "--run-name", run)


def connect(folder):
    cluster = rados.Rados(
        conffile=f"{folder}/ceph.conf", conf={"keyring": f"{folder}/keyring", "log_file": "/dev/null"}
    )
    cluster.connect(timeout=60)
    return cluster


def ask(cluster, **command):
    code, out, text = cluster.mon_command(json.dumps({**command, "format": "json"}), b"", timeout=60)
    if code:
        raise RuntimeError(f"{command}: {text}")
    return json.loads(out) if out else None


def fill(cluster, count, size):
    """Writes so many objects, 16 at a time."""
    with cluster.open_ioctx(POOL) as ioctx:
        data, room = os.urandom(size), threading.Semaphore(16)
        for i in range(count):
            room.acquire()
            ioctx.aio_write_full(f"object-{i}", data, oncomplete=lambda _: None, onsafe=lambda _: room.release())
        for _ in range(16):
            room.acquire()


def write_many(folder, count, size, name="benchmark_last_metadata"):
    """Writes objects with the stock client, as fast as the cluster can, and returns the beginning of their names.

    `name` is the run name with which `rados bench` can read them.
    """
    began = time.monotonic()
    words = [
        "bench",
        "3600",
        "write",
        "-b",
        str(size),
        "-t",
        "512",
        "--max-objects",
        str(count),
        "--no-cleanup",
        "--run-name",
        name,
    ]
    client = subprocess.Popen(["rados", "-c", f"{folder}/ceph.conf", "-p", POOL, *words], stdout=subprocess.DEVNULL)
    if client.wait():
        sys.exit("the pool cannot be filled")
    seconds = time.monotonic() - began
    print(f"{count} objects written in {seconds:.0f} s, {count / seconds:.0f} a second", flush=True)
    return f"benchmark_data_{socket.gethostname()}_{client.pid}_object"


def pid_of(folder, osd):
    with open(f"{folder}/run/osd.{osd}.pid") as f:
        return int(f.read().split()[0])


def osd_command(folder, side, osd):
    program = f"{BIN}/ceph-osd" if side == "spirula" else "ceph-osd"
    return [program, "-c", f"{folder}/ceph.conf", "-i", osd]


def start_osd(folder, side, osd):
    if side == "spirula":
        call(f"{BIN}/vstart", "start", "--dir", folder, f"osd.{osd}", env=ENVIRONMENT)
    else:
        call(*osd_command(folder, side, osd))


def states(cluster):
    return {s["state_name"]: s["count"] for s in ask(cluster, prefix="status")["pgmap"]["pgs_by_state"]}


def wait_until(what, limit, condition):
    end = time.monotonic() + limit
    while time.monotonic() < end:
        if condition():
            return True
        time.sleep(0.25)
    print(f"  not {what} after {limit} s", flush=True)
    return False


def up(cluster, osds):
    return ask(cluster, prefix="osd stat")["num_up_osds"] == osds


class SteadyLoad(threading.Thread):
    """A client that starts `rate` operations a second, each when it is due, however long the others take.

    `choose(n)` returns the kind ("read" or "write") and the object of the n-th operation.
    """

    def __init__(self, folder, rate, choose, size=4096):
        super().__init__(daemon=True)
        self.cluster, self.rate, self.choose, self.size = connect(folder), rate, choose, size
        self.took, self.stopped = [], threading.Event()

    def run(self):
        with self.cluster.open_ioctx(POOL) as ioctx:
            data, n, start, room = os.urandom(self.size), 0, time.monotonic(), threading.Semaphore(1000)
            while self.rate and not self.stopped.is_set():
                due = start + n / self.rate
                time.sleep(max(0, due - time.monotonic()))
                room.acquire()
                kind, name = self.choose(n)

                def done(*_, what=(kind, name), since=due):
                    self.took.append((since, time.monotonic() - since, *what))
                    room.release()

                if kind == "write":
                    ioctx.aio_write_full(name, data, oncomplete=lambda _: None, onsafe=done)
                else:
                    ioctx.aio_read(name, self.size, 0, oncomplete=done)
                n += 1
            for _ in range(1000):
                room.acquire()

    def stop(self):
        self.stopped.set()
        self.join(120)
        self.cluster.shutdown()

    def between(self, since, until, kind=""):
        """Returns the sorted latencies, in milliseconds from when they were due, of the operations due in a period."""
        return sorted(t * 1e3 for at, t, what, _ in self.took if since <= at < until and what.startswith(kind)) or [
            float("nan")
        ]


def percentile(ascending, share):
    return ascending[min(len(ascending) - 1, int(len(ascending) * share))]
