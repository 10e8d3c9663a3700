"""All users of the cluster, and their shares of its space."""
import os
import pickle
from functools import partial

from harness.checks import expect, until
from harness.console import say

from librados_load import LibradosLoad

from .dataset import Dataset
from .east import ERASURE_CODED
from .fullness import Ballast
from .lab import PATIENCE
from .store import SLOT
from .threads import Repeater, each
from .user import LONGEST_OPERATION, User
from .zones import BUCKET, Keys

EMULATED = {"largest": 200_000, "pause": 1}
# The agent, the store, the pool, the aged data in percent of the raw capacity, and the user's options.
USERS = [
    ("old", "Objects", "replicated", 6, {}),
    ("new", "Objects", "coded", 4, {}),
    ("new", "Objects", "archive", 14, {}),
    ("old", "Image", "images-coded", 7, {"largest": SLOT}),
    ("new", "Image", "images", 8, {"largest": SLOT}),
    ("old", "Files", "files-data", 7, {}),
    ("new", "Files", "files-data", 7, {}),
    ("kernel", "Image", "images", 0.3, EMULATED | {"snapshots_by": "other"}),
    ("kernel", "Files", "files-data", 0.3, EMULATED),
]
ZONE_PERCENT = 2


class Users:
    """`file` keeps the datasets for a later run on the same cluster."""

    def __init__(self, testbed, agents, fullness, seed, file):
        self.cluster, self.zones, self.seed, self.file = testbed.east, testbed.zones, seed, file
        self.all, self.s3, self.running, self.loads, self.datasets = [], {}, [], [], {}
        self.is_aged = os.path.exists(file)
        if self.is_aged:
            with open(file, "rb") as f:
                self.datasets = pickle.load(f)
        point = fullness.capacity / 100
        for agent, store, pool, percent, options in USERS:
            data, title = self.dataset(f"{agent}-{pool}"), f"{agents[agent].version}, {store.lower()} in {pool}"
            clients = agent, "old" if agent == "new" else "new"
            stores = [partial(agents[client].open, store, data.name, pool) for client in clients]
            length = percent * point / (1.5 if pool in ERASURE_CODED else 3)
            self.all.append(User(title, data, *stores, length, **options))
        for zone, gateways in self.zones.gateways.items():
            data, keys, length = self.dataset(zone), partial(Keys, zone, gateways), ZONE_PERCENT * point / 3
            self.s3[zone] = User(f"S3, {zone}", data, keys, keys, length, patches=False, snapshots_by=None)
        ballast = partial(agents["new"].open, "Objects", "ballast", "ballast")
        self.all += [*self.s3.values(), Ballast(self.dataset("ballast"), ballast, fullness)]

    def dataset(self, name):
        return self.datasets.setdefault(name, Dataset(name, self.seed))

    def save(self):
        with open(self.file, "wb") as f:
            pickle.dump(self.datasets, f)

    def age(self):
        *others, ballast = self.all
        if not self.is_aged:
            each(User.age, others)
            say("the data is aged")
            self.cluster.await_balance()
        ballast.age()

    def start(self):
        each(User.open, self.all)
        self.running = [(user, Repeater(user.step, user.pause)) for user in self.all]
        for pool in ("replicated", "coded"):
            self.loads.append(LibradosLoad(self.cluster, self.seed, pool, pause=0.4, prefix=f"run{os.getpid()}"))

    def stop(self, report):
        def stop_user(user, repeater):
            try:
                repeater.stop()
            finally:
                report.guard(f"closing: {user.title}", user.close)
            return user.check_operations()

        def stop_load(load):
            text = load.stop()
            expect(load.longest <= LONGEST_OPERATION, text)
            return text

        checks = {f"load: {user.title}": partial(stop_user, user, repeater) for user, repeater in self.running}
        report.check_all(checks | {f"load: 4 threads in {load.pool}": partial(stop_load, load) for load in self.loads})

    def verifications(self):
        return {f"data: {user.title}": user.verify for user in self.all} | {"data: S3 replicas": self.verify_replicas}

    def verify_replicas(self):
        def caught_up():
            return all("behind" not in site.admin("sync", "status") for site in self.zones.sites)

        until("the zones have caught up", caught_up, PATIENCE, 5)
        for zone, other in (("east", "west"), ("west", "east")):
            self.s3[zone].data.verify(Keys(zone, self.zones.gateways[other]))
        return f"each zone has the other's objects; sync verify: {self.zones.west.admin('sync', 'verify', BUCKET)}"
