"""Keeps the cluster 80 % full, and checks that it was."""
import statistics
import time

from harness.checks import expect, until

from .balance import osds_by_host
from .lab import PATIENCE
from .user import AGED_LENGTHS, User

TARGET, TOLERATED_POINTS, TOLERATED_MEAN_POINTS = 80, 4, 1
# The OSDs report their usage every 5 s.
REPORT_SECONDS = 10


class Fullness:
    def __init__(self, cluster):
        self.cluster, self.samples = cluster, []
        self.capacity = cluster.ask("df")["stats"]["total_bytes"]

    def percent(self):
        """Returns the usage of the median host, because one host may be down or have a new disk."""

        def median():
            hosts = [[osd["utilization"] for osd in osds] for osds in osds_by_host(self.cluster)]
            return statistics.median(statistics.mean(osds) if all(osds) else 0 for osds in hosts)

        return until("two hosts report their usage", median, PATIENCE)

    def missing_bytes(self):
        """Returns how much a replicated pool must grow or shrink."""
        return (TARGET - self.percent()) / 100 * self.capacity / 3

    def sample(self):
        self.samples.append(self.percent())

    def check(self):
        mean = statistics.mean(self.samples)
        text = f"{min(self.samples):.1f} to {max(self.samples):.1f} % of {self.capacity / 2**30:.1f} GiB"
        text += f", {mean:.1f} % on average, in {len(self.samples)} samples"
        expect(all(abs(sample - TARGET) <= TOLERATED_POINTS for sample in self.samples), text)
        expect(abs(mean - TARGET) <= TOLERATED_MEAN_POINTS, text)
        return text


class Ballast(User):
    """Takes the space that the other users leave. Its pool has no snapshots, so removals free their space at once."""

    def __init__(self, data, open_store, fullness):
        super().__init__("ballast", data, open_store, open_store, 0, pause=REPORT_SECONDS, snapshots_by=None)
        self.fullness = fullness

    def age(self):
        store = self.open_own()

        def is_full():
            missing = self.fullness.missing_bytes()
            self.resize(store, 0.95 * missing)
            return abs(missing) < 0.015 * self.fullness.capacity / 3

        time.sleep(REPORT_SECONDS)
        until(f"the cluster is {TARGET} % full", is_full, PATIENCE, REPORT_SECONDS, self.fullness.percent)
        store.close()

    def resize(self, store, length):
        while length < 0 and self.data.recipes:
            item = self.data.rng.choice(list(self.data.recipes))
            length += self.data.size(item)
            self.data.check(store, item)
            self.data.remove(store, item)
        self.grow(store, length)

    def act(self):
        """Corrects only a part of the error, because the reports lag. Replacements keep aging the free space."""
        self.resize(self.own, 0.3 * self.fullness.missing_bytes())
        items = self.data.changeable()
        for item in self.data.rng.sample(items, min(5, len(items))):
            self.data.check(self.other, item)
            self.data.put(self.own, item, self.length(AGED_LENGTHS))
