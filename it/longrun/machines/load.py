"""Clients that check each answer, and note how long it has taken."""
import dataclasses
import importlib
import itertools
import os
import random
import threading
import time
from collections.abc import Callable

from harness.checks import Failure, expect
from harness.console import say
from harness.server import Server

# Inline, packed, one piece, and several pieces.
SIZES = [100, 100, 12_000, 12_000, 70_000, 70_000, 300_000, 300_000, 1_000_000, 9_000_000]
KEYS, PAUSE, BLOCK = 40, 0.1, 4096


def content(version: int) -> bytes:
    source = random.Random(version)
    return source.randbytes(source.choice(SIZES))


@dataclasses.dataclass
class Tally:
    reads: int = 0
    failed_reads: int = 0
    writes: int = 0
    failed_writes: int = 0
    longest: float = 0

    def __str__(self) -> str:
        reads, writes = self.reads - self.failed_reads, self.writes - self.failed_writes
        return f"{reads} of {self.reads} reads, {writes} of {self.writes} writes, the longest in {self.longest:.1f} s"

    def require_no_failure(self, what: str) -> None:
        expect(self.reads > 0 and self.failed_reads + self.failed_writes == 0, f"{what}: {self}")


class S3Load:
    """Threads that overwrite and read their own keys. No request is repeated.

    A wrong answer ends the run, unless it is a peer's: then it is reported, and counts as a failed read.
    """

    def __init__(self, choose: Callable[[], Server], threads: int = 3, is_peer: bool = False) -> None:
        self.is_peer = is_peer
        self.choose, self.tally, self.error, self.is_stopped = choose, Tally(), "", False
        self.versions = itertools.count()
        # The versions that each key may have. A write without an answer may still happen.
        self.allowed: list[dict[str, set[int | None]]] = [{} for _ in range(threads)]
        self.turns = [threading.Lock() for _ in range(threads)]
        expect(choose().request("PUT", "/bucket")[0] == 200, "cannot create a bucket")
        for number in range(threads):
            threading.Thread(target=self.run, args=[number], daemon=True).start()

    def run(self, number: int) -> None:
        keys = self.allowed[number]
        while not self.is_stopped:
            with self.turns[number]:
                settled = [key for key, versions in keys.items() if len(versions) == 1]
                if settled and random.random() < 0.6:
                    key = random.choice(settled)
                    self.read(key, keys[key])
                else:
                    version = next(self.versions)
                    self.write(random.choice(settled) if len(settled) > KEYS else f"key-{version}", version, keys)
            time.sleep(PAUSE)

    def request(self, method: str, key: str, body: bytes | None = None) -> tuple[int, bytes]:
        start = time.monotonic()
        answer: tuple[int, bytes] = self.choose().request(method, f"/bucket/{key}", body)
        self.tally.longest = max(self.tally.longest, time.monotonic() - start)
        return answer

    def write(self, key: str, version: int, keys: dict[str, set[int | None]]) -> None:
        keys.setdefault(key, {None}).add(version)
        if self.request("PUT", key, content(version))[0] == 200:
            keys[key] = {version}
        else:
            self.tally.failed_writes += 1
        self.tally.writes += 1

    def read(self, key: str, versions: set[int | None]) -> bool:
        status, body = self.request("GET", key)
        self.tally.reads += 1
        if status not in (200, 404):
            self.tally.failed_reads += 1
        elif (body if status == 200 else None) not in [None if one is None else content(one) for one in versions]:
            problem = f"{key} is lost or outdated: status {status}, {len(body)} bytes"
            if self.is_peer:
                say(problem)
                self.tally.failed_reads += 1
            else:
                self.error = problem
        return status in (200, 404)

    def take(self) -> Tally:
        """Waits for the requests in flight, and returns the tally since the last call."""
        for turn in self.turns:
            with turn:
                pass
        tally, self.tally = self.tally, Tally()
        if self.error:
            raise Failure(self.error)
        return tally

    def check_all(self) -> None:
        for turn, keys in zip(self.turns, self.allowed, strict=True):
            with turn:
                for key, versions in keys.items():
                    expect(self.read(key, versions), f"{key} cannot be read")
        expect(not self.error, self.error)

    def stop(self) -> None:
        self.is_stopped = True


class BlockLoad:
    """A thread that writes blocks of 256 MiB of storage, and reads them again."""

    def __init__(self, name: str, read: Callable[[int], bytes], write: Callable[[int, bytes], None]) -> None:
        self.name, self.read, self.write = name, read, write
        self.blocks: dict[int, bytes] = {}
        self.rounds, self.longest, self.is_stopped = 0, 0.0, False
        self.thread = threading.Thread(target=self.run, daemon=True)
        self.thread.start()

    def run(self) -> None:
        while not self.is_stopped:
            start, offset = time.monotonic(), random.randrange(256) << 20
            expect(self.read(offset) == self.blocks.get(offset, bytes(BLOCK)), f"a block of {self.name} has changed")
            self.blocks[offset] = random.randbytes(BLOCK)
            self.write(offset, self.blocks[offset])
            self.rounds, self.longest = self.rounds + 1, max(self.longest, time.monotonic() - start)
            time.sleep(PAUSE)

    def stop(self) -> None:
        self.is_stopped = True


def image_load(conf: str) -> BlockLoad:
    """Uses a disk image through Ceph's librbd."""
    # The program's help needs neither, and the type checker would take the directory rbd for the module.
    rados, rbd = importlib.import_module("rados"), importlib.import_module("rbd")
    client = rados.Rados(conffile=conf, conf={"rbd_cache": "false"})
    client.connect()
    pool = client.open_ioctx("rbd")
    rbd.RBD().create(pool, "image", 256 << 20)
    image = rbd.Image(pool, "image")
    return BlockLoad("the image", lambda at: image.read(at, BLOCK), lambda at, data: image.write(data, at))


def file_load(conf: str) -> BlockLoad:
    """Uses a file for each block through Ceph's libcephfs. Each write replaces its file, which needs the MDS."""
    files = importlib.import_module("cephfs").LibCephFS(conffile=conf, conf={"client_oc": "false"})
    files.mount()

    def read(offset: int) -> bytes:
        descriptor = files.open(f"/{offset}", os.O_RDWR | os.O_CREAT, 0o644)
        data: bytes = files.read(descriptor, 0, BLOCK)
        files.close(descriptor)
        return data or bytes(BLOCK)

    def write(offset: int, data: bytes) -> None:
        descriptor = files.open("/new", "w", 0o644)
        files.write(descriptor, data, 0)
        files.fsync(descriptor, 0)
        files.close(descriptor)
        files.rename("/new", f"/{offset}")

    return BlockLoad("the files", read, write)
