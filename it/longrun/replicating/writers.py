"""Clients that change buckets at random, and remember what the server has acknowledged."""
import base64
import concurrent.futures
import copy
import hashlib
import random
import time
import urllib.parse
import zlib
from xml.sax.saxutils import escape

import botocore.exceptions

from harness.checks import expect, until
from harness.s3 import NoAnswer, SlowDown

from . import contents

MIB = 1 << 20
NAMES = ["plain", "a b", "a+b", "100%25", "käse-日本-😀", "q?x=1&y#z", "<&>'\"", "~*(!)", "blank ", "a=b;c,d@e$:"]
HEADERS = {
    "cache-control": "max-age=60, public",
    "content-disposition": 'attachment; filename="a b.txt"',
    "content-encoding": "br",
    "content-language": "de",
    "expires": "Thu, 01 Jan 2099 00:00:00 GMT",
    "x-amz-meta-color": "blue and green",
    "x-amz-meta-city": "Köln 東京",
}
TAGS = {"team": "a b", "path": "x/y=z+1", "stage": "1", "empty": ""}


class Writer:
    """Changes its own keys of one bucket. `histories` has the acknowledged contents, as the module `contents` has."""

    def __init__(self, server, bucket, name, seed, has_tags):
        self.server, self.bucket, self.name, self.dice = server, bucket, name, random.Random(f"{seed} {bucket} {name}")
        self.is_versioned, self.is_locked, self.has_tags = bucket != "plain", bucket == "locked", has_tags
        self.histories, self.changes, self.unanswered = {}, 0, 0

    def step(self):
        """Makes one change. If the server dies meanwhile, it must come back with all of the change or with none."""
        # A third of the changes go to two keys, which therefore get long histories.
        number = self.dice.randrange(2 if self.dice.random() < 0.33 else 40)
        key = f"{self.name}/{number % 3}/{number}-{NAMES[number % len(NAMES)]}"
        before = self.histories.get(key, [])
        after = copy.deepcopy(before)
        objects = [version for version in after if "data" in version]
        changes = [self.put] * 5 + [self.delete] + [self.tag] * 2 * bool(objects and self.has_tags)
        changes += [self.remove] * bool(self.is_versioned and self.removable(after))
        changes += [self.retain, self.hold] * bool(objects and self.is_locked)
        try:
            self.dice.choice(changes)(f"{self.bucket}/{key}", after)
        except SlowDown:
            after = before
        except NoAnswer:
            self.unanswered += 1
            found = until("the source is back", lambda: self.read(key), 300)[0]
            allowed = [contents.without_ids(history) for history in (before, after)]
            expect(contents.without_ids(found) in allowed, f"{key!r} is {found}, and neither {before} nor {after}")
            after = found
        self.histories[key] = after
        self.changes += 1

    def read(self, key):
        try:
            return [contents.read(self.server, self.bucket, key).get(key, [])]
        except (NoAnswer, SlowDown, botocore.exceptions.BotoCoreError):
            return None

    def send(self, method, path, version, subresource, document=None):
        parameters = ({"versionId": version["id"]} if self.is_versioned else {}) | subresource
        self.server.client.send(method, path, parameters, document and document.encode())

    def some(self, choices, share):
        return {name: value for name, value in choices.items() if self.dice.random() < share}

    def put(self, path, history):
        """Half of the versions are identical in every respect, so that only their number shows a repetition."""
        parts, headers, tags, lock, kind = [b"the same"], {"content-type": "text/plain"}, {}, {}, self.dice.random()
        if kind < 0.5:
            sizes = [5 * MIB, 1000] if kind < 0.01 else [self.dice.choice([0, 9, 999, 200_000])]
            parts = [self.dice.randbytes(size) for size in sizes]
            headers |= self.some(HEADERS, 0.3)
            tags = self.some(TAGS, 0.3 * self.has_tags)
            lock = self.some({"hold": True, "until": 2090}, 0.3 * self.is_locked)
            lock |= {"mode": self.dice.choice(["GOVERNANCE", "COMPLIANCE"])} if "until" in lock else {}
        is_multipart, sums = kind < 0.05, [hashlib.md5(part) for part in parts]
        etag = f"{hashlib.md5(b''.join(s.digest() for s in sums)).hexdigest()}-{len(parts)}"
        version = {"data": hashlib.sha256(b"".join(parts)).hexdigest(), "tags": tags, "hold": False, **headers, **lock}
        version["etag"] = etag if is_multipart else sums[0].hexdigest()
        history[:] = [*history, version] if self.is_versioned else [version]

        if tags:
            headers["x-amz-tagging"] = urllib.parse.urlencode(tags, quote_via=urllib.parse.quote)
        if "hold" in lock:
            headers["x-amz-object-lock-legal-hold"] = "ON"
        if "mode" in lock:
            headers["x-amz-object-lock-mode"] = lock["mode"]
            headers["x-amz-object-lock-retain-until-date"] = "2090-01-02T03:04:05.678Z"
        if 0.4 < kind < 0.5:
            headers["x-amz-checksum-crc32"] = base64.b64encode(zlib.crc32(parts[0]).to_bytes(4, "big")).decode()
        if is_multipart:
            answer = self.server.client.put_parts(path, parts, headers)
        else:
            answer = self.server.client.send("PUT", path, {}, parts[0], headers)
        version["id"] = answer[0].get("x-amz-version-id")

    def delete(self, path, history):
        history[:] = [*history, dict(contents.MARKER)] if self.is_versioned else []
        headers = self.server.client.send("DELETE", path)[0]
        if self.is_versioned:
            history[-1]["id"] = headers.get("x-amz-version-id")
            if self.server.merges_markers and history[-1]["id"] in (None, *(v["id"] for v in history[:-1])):
                history.pop()

    @staticmethod
    def removable(history):
        return [version for version in history if "mode" not in version and not version.get("hold")]

    def choose(self, versions):
        """Prefers the newest version, which is the likeliest to be in flight to the target."""
        return versions[-1] if self.dice.random() < 0.5 else self.dice.choice(versions)

    def choose_object(self, history):
        return self.choose([version for version in history if "data" in version])

    def remove(self, path, history):
        version = self.choose(self.removable(history))
        history.remove(version)
        self.send("DELETE", path, version, {})

    def tag(self, path, history):
        version = self.choose_object(history)
        version["tags"] = tags = self.some(TAGS | {"stage": str(self.changes)}, 0.3)
        pairs = "".join(f"<Tag><Key>{name}</Key><Value>{escape(value)}</Value></Tag>" for name, value in tags.items())
        document = f"<Tagging><TagSet>{pairs}</TagSet></Tagging>" if tags else None
        self.send("PUT" if tags else "DELETE", path, version, {"tagging": ""}, document)

    def retain(self, path, history):
        version = self.choose_object(history)
        version |= {"mode": version.get("mode", "GOVERNANCE"), "until": version.get("until", 2090) + 1}
        fields = f"<Mode>{version['mode']}</Mode><RetainUntilDate>{version['until']}-01-02T03:04:05Z</RetainUntilDate>"
        self.send("PUT", path, version, {"retention": ""}, f"<Retention>{fields}</Retention>")

    def hold(self, path, history):
        version = self.choose_object(history)
        version["hold"] = not version["hold"]
        document = f"<LegalHold><Status>{'ON' if version['hold'] else 'OFF'}</Status></LegalHold>"
        self.send("PUT", path, version, {"legal-hold": ""}, document)


class Writers:
    """Two writers for each of the buckets plain, versions and locked that a kind of target can hold."""

    def __init__(self, server, target, seed):
        self.buckets = ["plain"] + ["versions"] * target.has_versions + ["locked"] * target.has_locks
        self.all = [Writer(server, bucket, name, seed, target.has_tags) for bucket in self.buckets for name in "ab"]
        self.pool, self.running, self.is_stopping = concurrent.futures.ThreadPoolExecutor(len(self.all)), [], False

    def create_buckets(self, server):
        for bucket in self.buckets:
            server.create_bucket(bucket, bucket != "plain", bucket == "locked")

    def move_to(self, server):
        """Continues at a server that has the same contents, apart from ids and merged delete markers."""
        for writer in self.all:
            writer.server, found = server, contents.listing(server, writer.bucket)
            for key, history in writer.histories.items():
                objects = [version for version in history if "data" in version]
                history[:] = [
                    (contents.MARKER if is_marker else objects.pop(0)) | {"id": version}
                    for version, is_marker in found.get(key, [])
                ]

    def write(self, steps):
        list(self.pool.map(lambda writer: [writer.step() for _ in range(steps)], self.all))

    def __enter__(self):
        """Writes in the background, with up to five changes a second for each writer."""

        def keep_writing(writer):
            while not self.is_stopping:
                writer.step()
                time.sleep(0.2)

        self.is_stopping = False
        self.running = [self.pool.submit(keep_writing, writer) for writer in self.all]

    def __exit__(self, *error):
        self.is_stopping = True
        concurrent.futures.wait(self.running)
        for future in self.running:
            future.result()

    def expect_at(self, server, what, merges_markers=False):
        """Fails unless a server has exactly the acknowledged contents. Returns the number of versions."""
        count = 0
        for bucket in self.buckets:
            expected = {key: history for w in self.all if w.bucket == bucket for key, history in w.histories.items()}
            found = contents.read(server, bucket)
            count += contents.expect_equal(f"the bucket {bucket} {what}", expected, found, merges_markers)
        return count
