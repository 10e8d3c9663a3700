#!/usr/bin/python3
"""Changes rbd images at random through python3-rbd and the upstream rbd program, and compares them with plain files.

  rbd_images.py CEPH_CONF POOL SEED STEPS

Each image has a model: one sparse file for its contents now, and one for each of its snapshots. Images are written,
discarded, resized, snapshotted, rolled back, cloned, flattened and copied. At the end, everything is read again, each
diff must have all changed blocks, and a chain of export-diff and import-diff must build the same image and the same
snapshots elsewhere. Exits with 1 at the first difference. it/longrun/disk-images takes the same steps with large images.
"""
import errno
import os
import random
import subprocess
import sys
import tempfile

import rados
import rbd

MIB = 1 << 20
BLOCK = 4096
DISCARD_GRANULARITY = 65536  # By default, librbd discards only whole units of this size, and leaves the rest as it is.
TIMEOUTS = {"rados_osd_op_timeout": "60", "rados_mon_op_timeout": "60", "client_mount_timeout": "60"}


class Difference(Exception):
    pass


class Plain:
    """A sparse file: a new temporary one, or an existing one for reading."""

    def __init__(self, path=None):
        self.file = open(path, "rb") if path else tempfile.TemporaryFile()
        self.fd = self.file.fileno()

    def size(self):
        return os.fstat(self.fd).st_size

    def resize(self, size):
        os.ftruncate(self.fd, size)

    def read(self, start, length):
        """Returns exactly this many bytes, with zeros for those behind the end."""
        return os.pread(self.fd, length, start).ljust(length, b"\0")

    def write(self, start, data):
        os.pwrite(self.fd, data, start)

    def zero(self, start, end):
        for at in self.allocated():
            first, last = max(start, at), min(end, at + MIB)
            if first < last:
                self.write(first, bytes(last - first))

    def allocated(self):
        """Returns the offsets of the mebibytes that are not all holes."""
        found, at = [], 0
        while True:
            try:
                at = os.lseek(self.fd, at, os.SEEK_DATA) // MIB * MIB
            except OSError as e:
                if e.errno != errno.ENXIO:
                    raise
                return found
            found.append(at)
            at += MIB

    def copy(self):
        other = Plain()
        for at in self.allocated():
            os.copy_file_range(self.fd, other.fd, MIB, at, at)
        other.resize(self.size())
        return other

    def changes(self, old):
        """Yields the offsets of this file's blocks that differ from those of another file."""
        size = self.size()
        for at in sorted(at for at in {*self.allocated(), *old.allocated()} if at < size):
            length = min(MIB, size - at)
            now, before = self.read(at, length), old.read(at, length)
            if now != before:
                yield from (at + i for i in range(0, length, BLOCK) if now[i:i + BLOCK] != before[i:i + BLOCK])


class Model:
    """What an image must contain. The snapshots are in the order of their creation."""

    def __init__(self, data):
        self.data = data
        self.snaps = {}

    def states(self):
        return [*self.snaps.items(), (None, self.data)]


class Run:
    ORDER = 20  # objects of 1 MiB, so that most steps concern several
    SIZES_MIB = (0, 12)

    def __init__(self, conf, io, pool, seed):
        self.conf = conf
        self.io = io
        self.pool = pool
        self.rbd = rbd.RBD()
        self.random = random.Random(seed)
        self.images = {}
        self.number = 0
        self.prefix = f"r{seed}-"
        self.log = []
        self.changed_blocks = 0

    def note(self, *what):
        self.log.append(" ".join(str(w) for w in what))

    def tool(self, *args, data=None):
        command = ["rbd", "-c", self.conf, "--no-progress", *args]
        run = subprocess.run(command, input=data, capture_output=True, timeout=120)
        if run.returncode:
            raise Difference(f"rbd {' '.join(args)}: exit {run.returncode}: {run.stderr.decode()[-500:]}")
        return run.stdout

    def fresh(self):
        self.number += 1
        return f"{self.prefix}{self.number}"

    def spec(self, name, snap=None):
        return f"{self.pool}/{name}" + (f"@{snap}" if snap else "")

    def open(self, name, snapshot=None):
        return rbd.Image(self.io, name, snapshot=snapshot)

    def create(self):
        name = self.fresh()
        size = self.random.randrange(1, 12) * MIB + self.random.choice((0, 0, 4096, 12345))
        features = self.random.choice((61, 125, 1, 5, 13, 29))
        self.note("create", name, size, features)
        self.rbd.create(self.io, name, size, order=self.ORDER, old_format=False, features=features)
        self.images[name] = Model(Plain())
        self.images[name].data.resize(size)

    def span(self, model):
        size = model.data.size()
        start = self.random.randrange(size)
        if self.random.random() < 0.5:
            start -= start % 4096
        length = self.random.choice((1, 512, 4096, 4096, 65536, MIB, 3 * MIB, self.random.randrange(1, MIB)))
        return start, min(length, size - start)

    def step(self):
        if not self.images or len(self.images) < 4 and self.random.random() < 0.05:
            self.create()
            return
        name = self.random.choice(sorted(self.images))
        model = self.images[name]
        actions = (
            (30, self.write), (8, self.discard), (4, self.write_zeroes), (4, self.resize), (12, self.snapshot),
            (4, self.remove_snapshot), (4, self.roll_back), (5, self.clone), (3, self.flatten), (3, self.copy),
            (10, self.read))
        action = self.random.choices([a for _, a in actions], [w for w, _ in actions])[0]
        action(name, model)

    def write(self, name, model):
        if not model.data.size():
            return
        start, length = self.span(model)
        data = self.random.randbytes(length)
        self.note("write", name, start, length)
        with self.open(name) as image:
            image.write(data, start)
            image.flush()
        model.data.write(start, data)

    def discard(self, name, model):
        if not model.data.size():
            return
        start, length = self.span(model)
        self.note("discard", name, start, length)
        with self.open(name) as image:
            image.discard(start, length)
        model.data.zero(start + -start % DISCARD_GRANULARITY, start + length - (start + length) % DISCARD_GRANULARITY)
        self.compare(name, None, model.data, start, length)

    def write_zeroes(self, name, model):
        if not model.data.size():
            return
        start, length = self.span(model)
        self.note("write zeroes", name, start, length)
        with self.open(name) as image:
            image.write_zeroes(start, length)
        model.data.zero(start, start + length)

    def resize(self, name, model):
        size = self.random.randrange(*self.SIZES_MIB) * MIB + self.random.choice((0, 0, 4096, 777))
        self.note("resize", name, size)
        with self.open(name) as image:
            image.resize(size)
        model.data.resize(size)

    def snapshot(self, name, model):
        if len(model.snaps) >= 5:
            return
        snap = f"s{len(self.log)}"
        self.note("snapshot", name, snap)
        with self.open(name) as image:
            image.create_snap(snap)
        model.snaps[snap] = model.data.copy()

    def remove_snapshot(self, name, model):
        if not model.snaps:
            return
        snap = self.random.choice(sorted(model.snaps))
        self.note("remove snapshot", name, snap)
        with self.open(name) as image:
            if image.is_protected_snap(snap):
                return
            image.remove_snap(snap)
        del model.snaps[snap]

    def roll_back(self, name, model):
        if not model.snaps:
            return
        snap = self.random.choice(sorted(model.snaps))
        self.note("roll back", name, snap)
        with self.open(name) as image:
            image.rollback_to_snap(snap)
        model.data = model.snaps[snap].copy()

    def clone(self, name, model):
        if not model.snaps or len(self.images) >= 6:
            return
        snap = self.random.choice(sorted(model.snaps))
        child = self.fresh()
        self.note("clone", name, snap, child)
        with self.open(name) as image:
            if not image.is_protected_snap(snap):
                image.protect_snap(snap)
        self.rbd.clone(self.io, name, snap, self.io, child, features=61, order=self.ORDER)
        self.images[child] = Model(model.snaps[snap].copy())

    def flatten(self, name, model):
        with self.open(name) as image:
            try:
                image.parent_info()
            except rbd.ImageNotFound:
                return
            self.note("flatten", name)
            image.flatten()

    def copy(self, name, model):
        if len(self.images) >= 6:
            return
        target = self.fresh()
        self.note("deep copy", name, target)
        with self.open(name) as image:
            image.deep_copy(self.io, target, features=61, order=self.ORDER)
        self.images[target] = Model(model.data.copy())
        self.images[target].snaps = dict(model.snaps)

    def read(self, name, model):
        if model.data.size():
            self.compare(name, None, model.data, *self.span(model))

    def compare(self, name, snap, wanted, start, length):
        with self.open(name, snap) as image:
            if image.size() != wanted.size():
                raise Difference(f"{self.spec(name, snap)} has {image.size()} bytes, not {wanted.size()}")
            found, expected = image.read(start, length), wanted.read(start, length)
        if found != expected:
            at = next((i for i, (a, b) in enumerate(zip(found, expected)) if a != b), len(found))
            raise Difference(f"{self.spec(name, snap)} differs at {start + at}")

    def compare_all(self, name, snap, wanted):
        self.compare(name, snap, wanted, 0, wanted.size())

    def check_diff(self, name, since, old, snap, new):
        """Checks that the diff between two states has each changed block, both from the OSDs and from object maps."""
        if not new.size():
            return  # librbd 16.2.15 cannot compute a fast diff of no bytes.
        changed = set(new.changes(old))
        self.changed_blocks += len(changed)
        with self.open(name, snap) as image:
            for whole in (False, True):
                missing = set(changed)

                def listed(start, length, _exists):
                    missing.difference_update(range(start - start % BLOCK, start + length, BLOCK))

                image.diff_iterate(0, new.size(), since, listed, whole_object=whole)
                if missing:
                    raise Difference(
                        f"the diff of {self.spec(name, snap)} since {since} (whole objects: {whole})"
                        f" lacks {len(missing)} blocks, the first at {min(missing)}")

    def check(self, name):
        model = self.images[name]
        with self.open(name) as image:
            listed = [s["name"] for s in sorted(image.list_snaps(), key=lambda s: s["id"])]
        if listed != list(model.snaps):
            raise Difference(f"{name} has the snapshots {listed}, not {list(model.snaps)}")
        since, old = None, Plain()
        for snap, data in model.states():
            self.compare_all(name, snap, data)
            self.check_diff(name, since, old, snap, data)
            since, old = snap, data

    def rebuild(self, name):
        """Copies an image and its snapshots by export-diff and import-diff."""
        model = self.images[name]
        target = self.fresh()
        self.note("rebuild", name, target)
        self.rbd.create(self.io, target, MIB, order=self.ORDER)
        since = []
        for snap, data in model.states():
            whole = ["--whole-object"] if self.random.random() < 0.3 and data.size() else []
            diff = self.tool("export-diff", *since, *whole, self.spec(name, snap), "-")
            self.tool("import-diff", "-", self.spec(target), data=diff)
            since = ["--from-snap", snap]
        self.images[target] = model
        for snap, data in model.states():
            self.compare_all(target, snap, data)


def main():
    conf, pool, seed, steps = sys.argv[1], sys.argv[2], int(sys.argv[3]), int(sys.argv[4])
    with rados.Rados(conffile=conf, rados_id="admin", conf=TIMEOUTS) as cluster:
        with cluster.open_ioctx(pool) as io:
            run = Run(conf, io, pool, seed)
            try:
                for _ in range(steps):
                    run.step()
                for name in sorted(run.images):
                    run.check(name)
                run.rebuild(max(sorted(run.images), key=lambda name: len(run.images[name].snaps)))
            except (Difference, rbd.Error) as e:
                print("\n".join(run.log[-60:]))
                print(f"seed {seed}: {type(e).__name__}: {e}")
                sys.exit(1)
            print(f"seed {seed}: {len(run.log)} steps, {len(run.images)} images")


if __name__ == "__main__":
    main()
