"""The loads of `rados bench`, fio and librados that several benchmarks put on a cluster, and their results."""
import collections
import json
import os
import re
import socket
import statistics
import subprocess
import threading
import time

from harness import tables
from harness.checks import Failure
from harness.processes import run

POOL, PGS = "bench", 32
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
filled = set()  # The clusters that have these objects.
# What a client measured. `refused` counts the answers with an error, which are not among the operations.
LoadResult = collections.namedtuple("LoadResult", "operations seconds p999_ms client_cpu_seconds refused", defaults=[0])


def bench(cluster, seconds, words, pool=POOL):
    """Runs upstream Ceph's `rados` with these words of `WORK`.

    Returns operations a second, their mean latency in ms, and the daemons' CPU time for one in µs.
    """
    if words[0] == "rand" and cluster not in filled:
        write_many(cluster, READ_OBJECTS, 4096, "r4k")
        filled.add(cluster)
    generated = words[0] == "load-gen"
    words = [*words, "--run-length", str(seconds)] if generated else ["bench", str(seconds), *words]
    before = cluster.cpu_seconds()
    text = cluster.run("rados", "-p", pool, *words)
    cpu = cluster.cpu_seconds() - before

    def figure(name):
        return float(re.search(name + r":\s+([\d.]+(?:e[-+]?\d+)?)", text).group(1))

    if generated:
        ops = text.count(" completed, ")
        iops = ops / seconds
        ms = int(words[words.index("--max-ops") + 1]) / max(1, iops) * 1e3  # So many operations are always in flight.
    else:
        ops = figure("Total (?:writes|reads) made")
        iops = ops / figure("Total time run")
        ms = figure(r"Average Latency\(s\)") * 1e3
    return {"iops": iops, "ms": ms, "cpu": cpu / max(1, ops) * 1e6}


def compare(rounds):
    """Prints a table, given Spirula's and Ceph's results of `bench` by workload and round. The first round is cold."""

    def row(name, ours, theirs):
        medians = (
            [statistics.median(r[key] for r in side[1:]) for key in ("iops", "ms", "cpu")] for side in (ours, theirs)
        )
        return [
            name,
            *tables.versus(*medians),
            " at ".join(f"{ours[0][key] / theirs[0][key]:.2f}" for key in ("iops", "cpu")),
        ]

    head = ["workload", *tables.columns("ops/s", "latency ms", "CPU µs/op"), "cold"]
    tables.show(head, (row(name, *sides) for name, sides in rounds.items()))


def fio_job(*words, **options):
    """Runs one job of fio, and returns its report. The options are those of `run`."""
    text = run("fio", "--name=bench", "--output-format=json", *words, **options)
    return json.loads(text[text.index("{") :])["jobs"][0]


def fio(cluster, *words):
    """Runs fio's `rados` engine on 64 objects of 4 MiB, and returns its report."""
    where = [f"--conf={cluster.conf}", f"--pool={POOL}", "--clientname=admin"]
    return fio_job("--ioengine=rados", *where, "--nrfiles=64", "--filesize=4m", "--size=256m", *words)


def fill_for_parts(cluster):
    """Creates the objects that `parts` reads and writes."""
    fio(cluster, "--rw=write", "--bs=1m", "--iodepth=8")


def parts(cluster, seconds, kind, depth):
    """Does a "read" or "write" of 4 KiB at random places of existing objects. Returns the same as `bench`."""
    where = ["--file_service_type=random", "--norandommap", "--time_based", f"--runtime={seconds}"]
    before = cluster.cpu_seconds()
    job = fio(cluster, f"--rw=rand{kind}", "--bs=4k", f"--iodepth={depth}", *where)[kind]
    cpu = cluster.cpu_seconds() - before
    return {"iops": job["iops"], "ms": job["lat_ns"]["mean"] / 1e6, "cpu": cpu / max(1, job["total_ios"]) * 1e6}


def remove_large(cluster, names):
    """Removes the large objects that these workloads wrote in a round: they take up to 15 GB of disk.

    For a run that did not take place, `rados cleanup` would look through all objects, and remove every run's.
    """
    for name, run_name in (("write 64 KiB, depth 16", "w64k"), ("write 4 MiB, depth 8", "w4m")):
        if name in names:
            cluster.run("rados", "-p", POOL, "cleanup", "--run-name", run_name)


def fill(cluster, count, size):
    """Writes `count` objects of `size` bytes through the cluster's connection, 16 at a time."""
    with cluster.rados.open_ioctx(POOL) as ioctx:
        data, slots = os.urandom(size), threading.Semaphore(16)
        for i in range(count):
            slots.acquire()
            ioctx.aio_write_full(f"object-{i}", data, oncomplete=lambda _: None, onsafe=lambda _: slots.release())
        for _ in range(16):
            slots.acquire()


def write_many(cluster, count, size, name="benchmark_last_metadata"):
    """Writes objects with upstream Ceph's `rados`, as fast as the cluster can, and returns the prefix of their names.

    `name` is the run name with which `rados bench` can read them.
    """
    began = time.monotonic()
    words = ["bench", "3600", "write", "-b", str(size), "-t", "512", "--max-objects", str(count)]
    words += ["--no-cleanup", "--run-name", name]
    client = subprocess.Popen(["rados", "-c", cluster.conf, "-p", POOL, *words], stdout=subprocess.DEVNULL)
    if client.wait():
        raise Failure("the pool cannot be filled")
    seconds = time.monotonic() - began
    print(f"{count} objects written in {seconds:.0f} s, {count / seconds:.0f} a second", flush=True)
    return f"benchmark_data_{socket.gethostname()}_{client.pid}_object"
