"""A load of upstream Ceph's librados that knows what each of its objects must contain."""
import hashlib
import random
import threading
import time

import rados

from harness.checks import Failure


class LibradosLoad:
    """Writes, changes and reads objects through upstream librados. Each worker has its own objects."""

    WORKERS, OBJECTS, LONGEST = 4, 24, 400_000

    def __init__(self, cluster, seed, pool, pause=0, prefix="librados"):
        self.pool, self.pause, self.prefix = pool, pause, prefix
        self.connection = rados.Rados(conffile=cluster.conf)
        self.connection.connect()
        self.stopping = False
        self.wrong = None
        self.operations = 0
        self.longest = 0.0
        self.waiting = {}
        self.expected = {}
        self.threads = [
            threading.Thread(target=self.work, args=(n, random.Random(f"{seed}.{n}")), daemon=True)
            for n in range(self.WORKERS)
        ]
        for thread in self.threads:
            thread.start()

    def work(self, number, rng):
        io = self.connection.open_ioctx(self.pool)
        try:
            while not self.stopping and not self.wrong:
                name = f"{self.prefix}-{number}-{rng.randrange(self.OBJECTS)}"
                began = time.time()
                self.waiting[number] = name, began
                self.step(io, name, rng)
                del self.waiting[number]
                self.operations += 1
                self.longest = max(self.longest, time.time() - began)
                time.sleep(self.pause)
            for n in range(self.OBJECTS):
                self.check(io, f"{self.prefix}-{number}-{n}")
        except Exception as e:
            self.wrong = self.wrong or f"upstream librados: {e if isinstance(e, Failure) else repr(e)}"
        finally:
            io.close()

    def step(self, io, name, rng):
        now = self.expected.get(name, b"")
        kind = rng.randrange(8)
        if kind < 3:
            self.check(io, name)
        elif kind == 3:
            data = rng.randbytes(1 + rng.randrange(self.LONGEST))
            io.write_full(name, data)
            self.expected[name] = data
        elif kind == 4:
            data = rng.randbytes(1 + rng.randrange(8192))
            io.append(name, data)
            self.expected[name] = now + data
        elif kind < 7:
            data, offset = rng.randbytes(1 + rng.randrange(16384)), rng.randrange(len(now) + 1)
            io.write(name, data, offset)
            self.expected[name] = now[:offset] + data + now[offset + len(data) :]
        elif name in self.expected:
            io.remove_object(name)
            del self.expected[name]

    def check(self, io, name):
        wanted = self.expected.get(name)
        found = read(io, name)
        if found != wanted:
            raise Failure(f"{name} should be {describe(wanted)} and is {describe(found)}")

    def stop(self):
        self.stopping = True
        for thread in self.threads:
            thread.join(300)
            if thread.is_alive():
                raise Failure("an operation of upstream librados has no answer after 300 s")
        if self.wrong:
            raise Failure(self.wrong)
        return f"upstream librados: {self.operations} operations, the longest took {self.longest:.1f} s"


def read(io, name):
    try:
        return io.read(name, LibradosLoad.LONGEST * 40)
    except rados.ObjectNotFound:
        return None


def describe(data):
    return "absent" if data is None else f"{len(data)} bytes, sha256 {hashlib.sha256(data).hexdigest()[:12]}"
