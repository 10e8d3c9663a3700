"""A user of the cluster: how its data is aged, and what it does during the faults."""
import dataclasses
import time
from collections.abc import Callable

from harness.checks import Failure, expect
from harness.console import say

from .dataset import HOT_ITEMS, Dataset

LONGEST_OPERATION = 180
PARALLEL_WRITES = 16
# The largest length of each class of items, and the weight of the class.
AGED_LENGTHS = {4096: 30, 65_536: 30, 1_000_000: 36, 5_000_000: 4}
HOT_LENGTHS = {200: 60, 100_000: 39.5, 5_000_000: 0.5}
SMALL_LENGTHS = {512: 40, 8192: 50, 100_000: 10}
# The snapshots from the aging stay. One more snapshot is replaced at this interval.
AGED_SNAPSHOTS, SNAPSHOT_SECONDS = 2, 120


class Timed:
    """Passes calls to a store, and appends their durations to a list."""

    def __init__(self, store, durations):
        self.store, self.durations = store, durations

    def __getattr__(self, method):
        def call(*arguments):
            began = time.monotonic()
            result = getattr(self.store, method)(*arguments)
            self.durations.append(time.monotonic() - began)
            return result

        return call


@dataclasses.dataclass
class User:
    """Writes through one client, and reads through that one and another one. Both functions open a new store."""

    title: str
    data: Dataset
    open_own: Callable
    open_other: Callable
    aged_bytes: float
    largest: int = 5_000_000
    pause: float = 0.3
    patches: bool = True
    snapshots_by: str | None = "own"

    def length(self, classes):
        limit = self.data.rng.choices(list(classes), classes.values())[0]
        return self.data.rng.randint(1, min(limit, self.largest))

    def grow(self, store, length):
        while length > 0:
            batch = []
            while length > 0 and len(batch) < PARALLEL_WRITES:
                batch.append(self.length(AGED_LENGTHS))
                length -= batch[-1]
            self.data.add_all(store, batch)

    def overwrite(self, store, item):
        """Overwrites or extends a part of an item, or replaces the item if the store has no partial writes."""
        length = self.length(SMALL_LENGTHS)
        if self.patches:
            offset = self.data.rng.randint(0, min(self.data.size(item), self.largest - length))
            self.data.patch(store, item, offset, length)
        else:
            self.data.put(store, item, length)

    def churn(self, store, share):
        """Removes, replaces or overwrites a share of the changeable items."""
        items = self.data.changeable()
        for turn, item in enumerate(self.data.rng.sample(items, int(share * len(items)))):
            if turn % 2:
                self.data.remove(store, item)
            elif turn % 4:
                self.data.put(store, item, self.length(AGED_LENGTHS))
            else:
                self.overwrite(store, item)

    def age(self):
        """Writes data that takes about `aged_bytes`, together with its snapshots."""
        store = self.open_other()
        for share in (0.6, 0.75):
            self.grow(store, share * self.aged_bytes - sum(map(self.data.size, self.data.recipes)))
            self.churn(store, 0.7)
        for _ in range(AGED_SNAPSHOTS):
            if self.snapshots_by:
                self.data.create_snapshot(store)
            self.churn(store, 0.3)
            self.grow(store, 0.16 * self.aged_bytes)
        store.close()

    def open(self):
        self.durations, self.snapshots_removed = [], 0
        self.own, self.other = Timed(self.open_own(), self.durations), Timed(self.open_other(), self.durations)
        self.next_snapshot = time.monotonic() + self.data.rng.uniform(0, SNAPSHOT_SECONDS)

    def step(self):
        try:
            self.act()
        except Exception as e:
            say(f"WRONG: {self.title} stops: {e}")
            raise

    def act(self):
        data, rng = self.data, self.data.rng
        hot, kind = rng.randrange(HOT_ITEMS), rng.random()
        if self.snapshots_by and time.monotonic() > self.next_snapshot:
            self.renew_snapshot(getattr(self, self.snapshots_by))
        elif kind < 0.03:
            data.add_unchanging(self.own, self.length(SMALL_LENGTHS))
        elif kind < 0.032 and (aged := data.changeable()):
            rng.choice([self.overwrite, data.remove])(self.own, rng.choice(aged))
        elif kind < 0.25 or kind < 0.55 and hot not in data.recipes:
            data.put(self.own, hot, self.length(HOT_LENGTHS))
        elif kind < 0.45:
            self.overwrite(self.own, hot)
        elif kind < 0.55:
            data.remove(self.own, hot)
        elif kind < 0.6 and data.snapshots:
            data.check(getattr(self, self.snapshots_by), rng.randrange(data.next_item), rng.choice([*data.snapshots]))
        else:
            self.read(rng.choice(["own", "other"]), hot if kind < 0.95 else rng.randrange(data.next_item))

    def read(self, client, item):
        """Checks an item. After a wrong read, both clients read again, which tells a stale cache from a lost write."""
        if problem := self.data.problem(getattr(self, client), item, None):
            again = {c: self.data.problem(getattr(self, c), item, None) or "correct" for c in ("own", "other")}
            raise Failure(f"the {client} client: {problem}; read again: {again}; writes: {self.data.recipes.get(item)}")

    def renew_snapshot(self, store):
        self.data.create_snapshot(store)
        for snapshot in list(self.data.snapshots)[AGED_SNAPSHOTS:-1]:
            self.data.remove_snapshot(store, snapshot)
            self.snapshots_removed += 1
        self.next_snapshot = time.monotonic() + SNAPSHOT_SECONDS

    def close(self):
        try:
            self.own.store.close()
        finally:
            self.other.store.close()

    def check_operations(self):
        text = f"{len(self.durations)} operations, the longest took {max(self.durations):.1f} s"
        expect(max(self.durations) <= LONGEST_OPERATION, text)
        expect(self.snapshots_removed or not self.snapshots_by, f"{text}; no snapshot came and went")
        return text + (f"; {self.snapshots_removed} snapshots came and went" if self.snapshots_by else "")

    def verify(self):
        """Reads all data with a new client, which has nothing in its caches."""
        store = self.open_other()
        try:
            return self.data.verify(store)
        finally:
            store.close()
