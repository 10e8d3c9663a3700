"""A client with a fixed rate, whose latencies include the time that an operation waits behind others."""
import os
import threading
import time

from workloads import POOL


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
