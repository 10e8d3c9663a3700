"""The users of both sites. Each one checks what it reads, and stops at its first error."""
import os
import pickle
from functools import partial

from harness.checks import expect, until

from soaking.agents import LibraryAgent
from soaking.dataset import Dataset
from soaking.lab import PATIENCE
from soaking.store import SLOT
from soaking.threads import Repeater, each
from soaking.user import User
from soaking.zones import BUCKET

from .s3 import ENCRYPTIONS, PART_BYTES, EncryptedKeys, Proxy
from .sites import VERSIONED_BUCKET

AGED_BYTES, PAUSE = 6 << 20, 0.5
STORES = [
    ("Objects", "replicated"),
    ("Objects", "coded"),
    ("Image", "images"),
    ("Image", "images-coded"),
    ("Files", "files-data"),
]


class Load:
    """`file` keeps the datasets for a later run on the same clusters."""

    def __init__(self, sites, seed, results, file):
        self.zones, self.seed, self.file = sites.zones, seed, file
        self.datasets, self.versions = {}, {}
        if os.path.exists(file):
            with open(file, "rb") as f:
                self.datasets, self.versions = pickle.load(f)
        self.agent = LibraryAgent(f"{results}/agent.log", sites.east.conf)
        self.proxies = {"east": Proxy(sites.east.gateways), "west": Proxy(sites.west.gateways)}
        self.users, self.running, self.replicas = [], [], []
        for store, pool in STORES:
            opener = partial(self.agent.open, store, name := f"{store.lower()}-{pool}", pool)
            self.add(f"{store.lower()} in {pool}", name, opener, largest=SLOT)
        for zone, other in (("east", "west"), ("west", "east")):
            for bucket, snapshots_by in ((BUCKET, None), (VERSIONED_BUCKET, "own")):
                versions = self.versions.setdefault(name := f"{zone}-{bucket}", {})
                here, there = (partial(EncryptedKeys, zone, self.proxies[z], bucket, versions) for z in (zone, other))
                title = f"S3 in {zone}" + (", with versions" if snapshots_by else "")
                user = self.add(title, name, here, largest=SLOT, patches=False, snapshots_by=snapshots_by)
                self.replicas.append((user, there))

    def add(self, title, name, opener, **options):
        data = self.datasets.setdefault(name, Dataset(name, self.seed))
        self.users.append(user := User(title, data, opener, opener, AGED_BYTES, pause=PAUSE, **options))
        return user

    def start(self):
        each(User.age, [user for user in self.users if not user.data.recipes])
        user, _ = self.replicas[0]
        user.data.add_all(user.open_own(), [PART_BYTES + 1000] * len(ENCRYPTIONS))  # These have two parts.
        each(User.open, self.users)
        self.running = [(user, Repeater(user.step, user.pause)) for user in self.users]

    def await_operations(self, count):
        """Waits until each user has done more operations. A user that has stopped is a failure."""
        goals = {user.title: len(user.durations) + count for user in self.users}

        def behind():
            for user, repeater in self.running:
                expect(not repeater.future.done(), f"{user.title} has stopped")
            return [user.title for user in self.users if len(user.durations) < goals[user.title]]

        until("the users go on", lambda: not behind(), PATIENCE, explain=behind)

    def await_sync(self):
        """Sends a new object with each encryption in each direction."""
        for zone, other in (("east", "west"), ("west", "east")):
            here, there = (EncryptedKeys(f"probe-{zone}", self.proxies[z], BUCKET, {}) for z in (zone, other))
            for item in range(len(ENCRYPTIONS)):
                here.replace(item, data := os.urandom(1000))
                until(f"{other} has a new object", partial(has, there, item, data), PATIENCE)

    def stop(self, report):
        def stop_user(user, repeater):
            try:
                repeater.stop()
            finally:
                report.guard(f"closing: {user.title}", user.close)
            return user.check_operations()

        report.check_all({f"load: {user.title}": partial(stop_user, user, repeater) for user, repeater in self.running})
        repeated = ", ".join(f"{proxy.repeated} in {zone}" for zone, proxy in self.proxies.items())
        report.rows.append(("S3 requests repeated because their gateway had ended", True, repeated))

    def verifications(self):
        return {f"data: {user.title}": user.verify for user in self.users} | {"data: S3 replicas": self.verify_replicas}

    def verify_replicas(self):
        def caught_up():
            return all("behind" not in site.admin("sync", "status") for site in self.zones.sites)

        until("the zones have caught up", caught_up, PATIENCE, 5)
        each(lambda replica: replica[0].data.verify(replica[1]()), self.replicas)
        verdicts = [self.zones.west.admin("sync", "verify", bucket) for bucket in (BUCKET, VERSIONED_BUCKET)]
        return f"each zone has the other's objects; sync verify: {' '.join(verdicts)}"

    def close(self):
        self.agent.kill()
        with open(self.file, "wb") as f:
            pickle.dump((self.datasets, self.versions), f)


def has(store, item, data):
    return store.read(item, None) == data
