"""Measures what the daemons of a cluster or of an S3 server use while a load runs."""
import threading

from harness.processes import resident_mib, used_cpu_seconds


class Usage:
    """A context manager. Afterwards, `cpu_seconds` has the daemons' CPU time, and `mib` their highest resident memory.

    It looks at the memory once a second, and then also calls `each_second`.
    """

    def __init__(self, side, each_second=lambda: None):
        self.pids, self.each_second = side.daemon_pids(), each_second
        self.cpu_seconds, self.mib = 0, 0
        self.ended, self.sampler = threading.Event(), threading.Thread(target=self.sample)

    def __enter__(self):
        self.cpu_seconds = -sum(map(used_cpu_seconds, self.pids))
        self.sampler.start()
        return self

    def __exit__(self, *_):
        self.ended.set()
        self.sampler.join()
        self.look_at_memory()
        self.cpu_seconds += sum(map(used_cpu_seconds, self.pids))

    def look_at_memory(self):
        self.mib = max(self.mib, sum(map(resident_mib, self.pids)))

    def sample(self):
        while not self.ended.wait(1):
            self.look_at_memory()
            self.each_second()
