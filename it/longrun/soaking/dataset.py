"""The record of what one user has written. It holds the seeds of the data, and not the data."""
import random

from harness.checks import expect

from . import content

# The items below this number change all the time. Of the others, the even ones are written only once.
HOT_ITEMS = 100


class Dataset:
    """Changes a store, and notes each change when the store has acknowledged it."""

    def __init__(self, name, seed):
        self.name, self.rng = name, random.Random(f"{seed}.{name}")
        self.recipes, self.snapshots = {}, {}
        self.next_item, self.snapshots_created = HOT_ITEMS, 0

    def add_all(self, store, lengths):
        """Writes new items at the same time."""
        puts = [(item, self.rng.getrandbits(63), length) for item, length in enumerate(lengths, self.next_item)]
        store.put_all(puts)
        self.recipes |= {item: ((seed, 0, length),) for item, seed, length in puts}
        self.next_item += len(puts)

    def add_unchanging(self, store, length):
        item = self.next_item + self.next_item % 2
        self.put(store, item, length)
        self.next_item = item + 1

    def changeable(self):
        return [item for item in self.recipes if item >= HOT_ITEMS and item % 2]

    def size(self, item):
        return content.size(self.recipes[item])

    def put(self, store, item, length):
        store.put(item, seed := self.rng.getrandbits(63), length)
        self.recipes[item] = ((seed, 0, length),)

    def patch(self, store, item, offset, length):
        store.patch(item, seed := self.rng.getrandbits(63), offset, length)
        self.recipes[item] += ((seed, offset, length),)

    def remove(self, store, item):
        store.remove(item)
        del self.recipes[item]

    def create_snapshot(self, store):
        self.snapshots_created += 1
        store.create_snapshot(snapshot := f"{self.name}-{self.snapshots_created}")
        self.snapshots[snapshot] = dict(self.recipes)

    def remove_snapshot(self, store, snapshot):
        """Removes a snapshot, after a check of the items that have changed since its creation."""
        for item in sorted({item for item, _ in self.snapshots[snapshot].items() ^ self.recipes.items()}):
            self.check(store, item, snapshot)
        del self.snapshots[snapshot]
        store.remove_snapshot(snapshot)

    def state(self, snapshot):
        return self.snapshots[snapshot] if snapshot else self.recipes

    def problem(self, store, item, snapshot):
        difference = store.compare(item, snapshot, self.state(snapshot).get(item))
        return difference and f"item {item} of {snapshot or self.name} {difference}"

    def check(self, store, item, snapshot=None):
        expect(not (problem := self.problem(store, item, snapshot)), problem)

    def verify(self, store):
        """Compares all items, in the current state and in each snapshot. Removed items must be absent."""
        problems, reads, count, length = [], [], 0, 0
        for snapshot in (None, *self.snapshots):
            state, listed = self.state(snapshot), store.items(snapshot)
            if listed is not None and sorted(listed) != sorted(state):
                problems.append(f"the listing of {snapshot or self.name} differs in {sorted({*listed} ^ {*state})[:9]}")
            reads += [(item, snapshot) for item in (range(self.next_item) if listed is None else state)]
            count, length = count + len(state), length + sum(map(content.size, state.values()))
        problems += filter(None, (self.problem(store, *read) for read in sorted(reads, key=lambda read: read[0])))
        expect(not problems, f"{len(problems)} differences: {'; '.join(problems[:5])}")
        once = sum(item >= HOT_ITEMS and item % 2 == 0 for item in self.recipes)
        return f"{count} items and {length >> 20} MiB, with {len(self.snapshots)} snapshots; {once} were written once"
