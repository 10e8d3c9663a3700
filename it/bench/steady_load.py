"""Clients with a fixed rate, whose latencies include the time that an operation waits behind others."""
import collections
import os
import random
import threading
import time

from harness.checks import expect

from workloads import POOL

BLOCK = 4096
Operation = collections.namedtuple("Operation", "kind due started ended")  # The times are seconds since 1970.


def offer_to_image(image, rate, seconds):
    """Starts `rate` operations a second on random blocks of an open `rbd.Image`, and returns them as `Operation`s.

    Seven of ten are of the kind "write", the others "read". Each starts when it is due, however long the others take.
    """
    operations, errors, ended = [], [], threading.Semaphore(0)
    rng, data, blocks = random.Random(1), os.urandom(BLOCK), image.size() // BLOCK
    epoch = time.time() - time.monotonic()

    def completion(kind, due):
        started = time.monotonic()

        def done(result, *_):
            operations.append(Operation(kind, epoch + due, epoch + started, epoch + time.monotonic()))
            if result.get_return_value() < 0:
                errors.append(result.get_return_value())
            ended.release()

        return done

    start = time.monotonic()
    for n in range(rate * seconds):
        due, offset = start + n / rate, rng.randrange(blocks) * BLOCK
        time.sleep(max(0, due - time.monotonic()))
        if rng.random() < 0.7:
            image.aio_write(data, offset, completion("write", due))
        else:
            image.aio_read(offset, BLOCK, completion("read", due))
    for _ in range(rate * seconds):
        expect(ended.acquire(timeout=300), "an operation on the image has not ended after five minutes")
    expect(not errors, f"operations on the image have failed with {set(errors)}")
    return operations


def latencies_ms(operations, kind):
    """Returns the sorted latencies of the operations of one kind, from when they were due."""
    return sorted((operation.ended - operation.due) * 1e3 for operation in operations if operation.kind == kind)


class SteadyLoad(threading.Thread):
    """A client that starts `rate` operations a second, each when it is due, however long the others take.

    `choose(n)` returns the kind ("read" or "write") and the object of the n-th operation.
    """

    def __init__(self, cluster, rate, choose, size=4096):
        super().__init__(daemon=True)
        self.client, self.rate, self.choose, self.size = cluster.new_client(), rate, choose, size
        self.took, self.stopped = [], threading.Event()

    def run(self):
        with self.client.open_ioctx(POOL) as ioctx:
            data, n, start, slots = os.urandom(self.size), 0, time.monotonic(), threading.Semaphore(1000)
            while self.rate and not self.stopped.is_set():
                due = start + n / self.rate
                time.sleep(max(0, due - time.monotonic()))
                slots.acquire()
                kind, name = self.choose(n)

                def done(*_, what=(kind, name), since=due):
                    self.took.append((since, time.monotonic() - since, *what))
                    slots.release()

                if kind == "write":
                    ioctx.aio_write_full(name, data, oncomplete=lambda _: None, onsafe=done)
                else:
                    ioctx.aio_read(name, self.size, 0, oncomplete=done)
                n += 1
            for _ in range(1000):
                slots.acquire()

    def stop(self):
        self.stopped.set()
        self.join(120)
        self.client.shutdown()

    def between(self, since, until, kind=""):
        """Returns the sorted latencies, in milliseconds from when they were due, of the operations due in a period."""
        found = sorted(t * 1e3 for at, t, what, _ in self.took if since <= at < until and what.startswith(kind))
        return found or [float("nan")]
