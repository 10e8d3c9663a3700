"""The scenarios of it/longrun/three-machines."""
import concurrent.futures
import contextlib
import hashlib
import itertools
import os
import random
import time
from collections.abc import Callable

from harness.checks import expect, until
from harness.console import say
from harness.network import plug_in
from harness.paths import BIN
from harness.processes import attempt, run, spawn
from harness.s3 import Client
from harness.server import ROOT, Server
from harness.tables import show

from .load import S3Load, Tally, file_load, image_load
from .site import SPIRULA, Site

# The time for which a machine is off. It exceeds every timeout after which a cluster goes on without one.
OFF = 25
# The limits of the small objects that wait for a pack, and of the changes that wait for a bucket's journal, or for the
# copy of the metadata.
PACK_BACKLOG, JOURNAL_BACKLOG, METADATA_BACKLOG = 128 << 20, 20_000, 10_000


def fill(site: Site) -> float:
    """Writes objects of 16 MiB until the first is refused, and returns their part of the raw space.

    Neither product compresses by default. All bytes are the same, so that the disks' images fit on a zram device.
    """
    data, names = b"U" * (16 << 20), itertools.count()
    expect(site.any_server().request("PUT", "/bucket")[0] == 200, "cannot create a bucket")

    def write(_: int) -> int:
        count = 0
        while site.any_server().request("PUT", f"/bucket/fill-{next(names)}", data, timeout=180)[0] == 200:
            count += 1
        return count

    with concurrent.futures.ThreadPoolExecutor(3) as clients:
        stored = sum(clients.map(write, range(3))) * len(data)
    sizes = [os.statvfs(disk.path) for disks in site.disks.values() for disk in disks]
    return stored / sum(size.f_blocks * size.f_frsize for size in sizes)


def switch_off(site: Site, load: S3Load, number: int, is_orderly: bool) -> tuple[Tally, Tally]:
    """Returns the tallies of the stop and the start of a machine, and of the time between."""
    site.await_probe(number, "cluster?maintenance=true", 200)
    load.take()
    (site.shut_down if is_orderly else site.cut_power)(number)
    time.sleep(OFF)
    stop = load.take()
    time.sleep(10)
    off = load.take()
    site.start(number)
    time.sleep(10)
    start = load.take()
    say(f"machine {number}, {'stopped' if is_orderly else 'cut'}: {stop}; off: {off}; started: {start}")
    sums = (stop.reads + start.reads, stop.failed_reads + start.failed_reads, stop.writes + start.writes)
    return Tally(*sums, stop.failed_writes + start.failed_writes, max(stop.longest, start.longest)), off


def interrupt(site: Site, is_peer: bool) -> list[object]:
    """Reboots each machine, cuts the power of each, and returns the cells of the comparison."""
    load = S3Load(site.any_server, is_peer=is_peer)
    time.sleep(20)
    reboots = [switch_off(site, load, number, True) for number in (1, 2, 3)]
    cuts = [switch_off(site, load, number, False) for number in (1, 2, 3)]
    if not is_peer:
        load.check_all()
    load.stop()
    load.take()
    off = [tally for _, tally in reboots + cuts]
    reads, writes = sum(one.reads for one in off), sum(one.writes for one in off)
    cells: list[object] = [f"{reads - sum(one.failed_reads for one in off)} of {reads}"]
    cells.append(f"{writes - sum(one.failed_writes for one in off)} of {writes}")
    for tallies in (reboots, cuts):
        cells.append(max(one.longest for one, _ in tallies))
        cells.append(sum(one.failed_reads + one.failed_writes for one, _ in tallies))
    return cells


def digest(directory: str) -> str:
    """Returns a checksum of the stores on a disk."""
    files = run("find", f"{directory}/osd", f"{directory}/mon", "-type", "f", "-exec", "cksum", "{}", "+")
    return hashlib.sha256("".join(sorted(files.splitlines())).encode()).hexdigest()


class Scenarios:
    def __init__(self, directory: str, cleanup: contextlib.ExitStack, gib: int, minio: str | None) -> None:
        self.directory, self.cleanup, self.gib, self.minio = directory, cleanup, gib, minio

    def machines(self, count: int, layout: str) -> tuple[Site, S3Load]:
        site = Site(self.directory, self.cleanup, self.gib)
        for number in range(1, count + 1):
            site.add(number)
        site.await_layout(layout)
        load = S3Load(site.any_server)
        self.cleanup.callback(load.stop)
        time.sleep(10)
        return site, load

    def side_by_side(self, rows: list[str], measure: Callable[[Site, bool], list[object]]) -> None:
        """Prints what a function returns for three machines of each product. Its second argument is true for MinIO."""
        columns = {}
        for name in ["Spirula", *(["MinIO"] if self.minio else [])]:
            with contextlib.ExitStack() as cleanup:
                site = Site(f"{self.directory}/{name}", cleanup, self.gib)
                os.makedirs(site.directory)
                if self.minio and name == "MinIO":
                    site.add_minio(self.minio, 3)
                else:
                    for number in (1, 2, 3):
                        site.add(number)
                    site.await_layout("4+2")
                    say(site.last("usable"))
                columns[name] = measure(site, name == "MinIO")
                say(f"{name}: {columns[name]}")
            for disk in itertools.chain(*site.disks.values()):
                os.remove(disk.image)
        show(["three machines, four disks each", *columns], zip(rows, *columns.values(), strict=True))

    def compare(self) -> None:
        figures = ["longest request (s)", "failed requests"]
        rows = ["one machine off: reads", "one machine off: writes"]
        rows += [f"{kind}: {figure}" for kind in ("orderly reboot", "power cut") for figure in figures]
        self.side_by_side(rows, interrupt)

    def space(self) -> None:
        self.side_by_side(["data that fits / raw space"], lambda site, _: [f"{fill(site):.3f}"])

    def grow(self) -> None:
        site, load = self.machines(1, "2+2")
        run(f"{BIN}/ceph", "-c", site.conf(), "fs", "volume", "create", "files")
        others = [image_load(site.conf()), file_load(site.conf())]
        for other in others:
            self.cleanup.callback(other.stop)
        for added, layout in (((2, 3), "4+2"), ((4, 5), "9+3")):
            for number in added:
                site.add(number)
            site.await_layout(layout)
            say(site.last("usable"))
            load.take().require_no_failure(f"the change to {layout}")
            for number in sorted(site.servers):
                for other in others:
                    other.rounds, other.longest = 0, 0
                for tally in switch_off(site, load, number, True):
                    tally.require_no_failure(f"the reboot of machine {number}")
                for other in others:
                    say(f"{other.name}: {other.rounds} writes, the longest in {other.longest:.1f} s")
                    expect(other.thread.is_alive() and other.rounds > OFF and other.longest < OFF, "that is a pause")
            load.check_all()

    def outage(self) -> None:
        site, load = self.machines(3, "4+2")
        site.shut_down(3)
        gateways = [Client(ROOT, server.port, address=server.address) for server in (site.servers[1], site.servers[2])]
        small = bytes(16_000)
        batches = [
            (10 * PACK_BACKLOG // len(small), lambda i: ("PUT", f"bucket/small-{i % 5000}", small)),
            (10 * JOURNAL_BACKLOG, lambda i: ("PUT", f"bucket/empty-{i}", b"")),
            (10 * METADATA_BACKLOG, lambda i: ("DELETE" if i % 2 else "PUT", f"bucket-{i // 2}", None)),
        ]
        for count, request in batches:

            def send(pair: int) -> None:
                for i in (2 * pair, 2 * pair + 1):
                    method, path, data = request(i)  # noqa: B023
                    status, _, body = random.choice(gateways).attempt(method, path, body=data)
                    expect(status in (200, 204), f"request {i} is refused: {status} {body!r}")

            with concurrent.futures.ThreadPoolExecutor(64) as clients:
                list(clients.map(send, range(count // 2)))
            say(f"{count} requests without a machine: {site.data_pools()}")
        load.take().require_no_failure("the outage")
        load.stop()
        site.disks[1][3].fail()
        site.start(3)
        load.check_all()
        until("the handoff pool is empty", lambda: site.data_pools()["handoff"] == 0, 1800, 10, site.data_pools)
        load.check_all()

    def two(self) -> None:
        site, load = self.machines(2, "2+2")
        options = ["--witness", "--join", site.token()]
        witness = Server(f"{self.directory}/witness.log", [f"{self.directory}/witness"], *options, **plug_in(3))
        site.keep(3, witness)
        with witness.network.inside():
            witness.process = spawn(witness.log, SPIRULA, "server", *options, *witness.directories)
        until("the witness votes", lambda: "any 1 host, and keeps serving" in site.servers[1].survives("host"), 300)
        for number in (1, 2):
            for tally in switch_off(site, load, number, False):
                tally.require_no_failure(f"the loss of machine {number}")
        name = next(host for host in site.ceph("orch", "host", "ls") if host["addr"] == witness.address)["hostname"]
        run(SPIRULA, "remove-host", name, "-c", site.conf(), timeout=600)
        witness.stop()
        until("four monitors are left", lambda: site.ceph("status")["monmap"]["num_mons"] == 4, 120)
        site.shut_down(2)
        run("ip", "link", "set", "port2", "up")
        refusal = attempt(SPIRULA, "recover", "--yes-i-really-mean-it", *site.servers[2].directories).stderr
        expect("still runs" in refusal, f"a recovery beside the other machine says: {refusal}")
        site.start(2)
        site.await_layout("2+2")
        site.cut_power(1)
        site.servers[2].stop()
        refusal = attempt(SPIRULA, "recover", *site.servers[2].directories).stderr
        expect("--yes-i-really-mean-it" in refusal, f"a recovery without force says: {refusal}")
        run(SPIRULA, "recover", "--yes-i-really-mean-it", *site.servers[2].directories)
        site.start(2)
        load.take()
        time.sleep(20)
        load.take().require_no_failure("the survivor")
        site.start(1)
        site.await_layout("2+2")
        load.check_all()

    def half(self) -> None:
        site, load = self.machines(1, "2+2")
        lost, kept = site.disks[1][:2], site.disks[1][2:]
        for disk in lost:
            disk.fail()
        site.await_probe(1, "cluster", 503)
        for is_restarted in (False, True):
            until("the server says so", lambda: site.last("read-only"), 120, explain=site.servers[1].last_lines)
            site.await_probe(1, "cluster/read", 200)
            before = [digest(disk.path) for disk in kept]
            load.take()
            load.check_all()
            time.sleep(10)
            tally = load.take()
            say(f"half of the disks: {tally}")
            expect(not tally.failed_reads and tally.failed_writes == tally.writes and tally.longest < 5, str(tally))
            expect([digest(disk.path) for disk in kept] == before, "the survivors have changed")
            if not is_restarted:
                site.servers[1].stop()
                for disk in lost:
                    disk.unmount()
                site.servers[1].start()
        for disk in lost:
            disk.mount()
        site.await_probe(1, "cluster", 200)
        site.await_layout("2+2")
        load.check_all()
