"""Stores on Ceph's librados, librbd and libcephfs. Each one is a client of its own."""
import contextlib
import os

import cephfs
import rados
import rbd

from .store import SLOT, SLOT_ORDER, SlotStore, Store

# More bytes than any item has.
READ_LENGTH = 8 << 20


def connect():
    client = rados.Rados(conffile=os.environ["CEPH_CONF"])
    client.connect()
    return client


class Objects(Store):
    """The objects of a namespace, with snapshots of their pool."""

    def __init__(self, name, pool):
        self.client = connect()
        self.io, self.reader = (self.client.open_ioctx(pool) for _ in range(2))
        for io in (self.io, self.reader):
            io.set_namespace(name)

    def replace(self, item, data):
        self.io.write_full(str(item), data)

    def write(self, item, offset, data):
        self.io.write(str(item), data, offset)

    def remove(self, item):
        self.io.remove_object(str(item))

    def read(self, item, snapshot):
        if snapshot:
            if snapshot not in [known.name for known in self.io.list_snaps()]:
                self.client.wait_for_latest_osdmap()
            self.reader.set_read(self.io.lookup_snap(snapshot).snap_id)
        with contextlib.suppress(rados.ObjectNotFound):
            return (self.reader if snapshot else self.io).read(str(item), READ_LENGTH)

    def items(self, snapshot):
        """Returns None for a snapshot. A pool's listing also has the removed objects that snapshots keep."""
        return None if snapshot else [int(found.key) for found in self.io.list_objects() if self.exists(found.key)]

    def exists(self, name):
        with contextlib.suppress(rados.ObjectNotFound):
            return self.io.stat(name)

    def create_snapshot(self, snapshot):
        self.io.create_snap(snapshot)

    def remove_snapshot(self, snapshot):
        self.io.remove_snap(snapshot)

    def close(self):
        self.io.close()
        self.reader.close()
        self.client.shutdown()


class Image(SlotStore):
    """An image in the pool `images`, with its data in `pool`."""

    def __init__(self, name, pool):
        self.client = connect()
        self.io = self.client.open_ioctx("images")
        if name not in rbd.RBD().list(self.io):
            rbd.RBD().create(self.io, name, SLOT << 16, order=SLOT_ORDER, data_pool=pool)
        self.name, self.image, self.snapshots = name, rbd.Image(self.io, name), {}

    def write(self, item, offset, data):
        self.image.write(data, item * SLOT + offset)

    def remove(self, item):
        self.image.discard(item * SLOT, SLOT)

    def read(self, item, snapshot):
        if snapshot and snapshot not in self.snapshots:
            self.snapshots[snapshot] = rbd.Image(self.io, self.name, snapshot=snapshot, read_only=True)
        return (self.snapshots[snapshot] if snapshot else self.image).read(item * SLOT, SLOT)

    def create_snapshot(self, snapshot):
        self.image.create_snap(snapshot)

    def remove_snapshot(self, snapshot):
        if snapshot in self.snapshots:
            self.snapshots.pop(snapshot).close()
        self.image.remove_snap(snapshot)

    def close(self):
        for opened in (*self.snapshots.values(), self.image, self.io):
            opened.close()
        self.client.shutdown()


class Files(Store):
    """The files of a directory. A rename replaces them."""

    def __init__(self, name, _):
        self.root, self.fs = f"/{name}", cephfs.LibCephFS(conffile=os.environ["CEPH_CONF"])
        self.fs.mount()
        with contextlib.suppress(cephfs.ObjectExists):
            self.fs.mkdir(self.root, 0o755)

    def directory(self, snapshot):
        return f"{self.root}/.snap/{snapshot}" if snapshot else self.root

    @contextlib.contextmanager
    def opened(self, path, flags):
        file = self.fs.open(path, flags, 0o644)
        try:
            yield file
        finally:
            self.fs.close(file)

    def replace(self, item, data):
        self.write(f"{item}.new", 0, data, os.O_CREAT | os.O_TRUNC)
        self.fs.rename(f"{self.root}/{item}.new", f"{self.root}/{item}")

    def write(self, item, offset, data, flags=0):
        with self.opened(f"{self.root}/{item}", os.O_WRONLY | flags) as file:
            self.fs.write(file, data, offset)
            self.fs.fsync(file, 0)

    def remove(self, item):
        self.fs.unlink(f"{self.root}/{item}")

    def read(self, item, snapshot):
        with contextlib.suppress(cephfs.ObjectNotFound):
            with self.opened(f"{self.directory(snapshot)}/{item}", os.O_RDONLY) as file:
                return self.fs.read(file, 0, self.fs.fstat(file).st_size)

    def items(self, snapshot):
        directory = self.fs.opendir(self.directory(snapshot))
        names = [entry.d_name for entry in iter(lambda: self.fs.readdir(directory), None)]
        self.fs.closedir(directory)
        return [int(name) for name in names if name not in (b".", b"..")]

    def create_snapshot(self, snapshot):
        self.fs.mkdir(self.directory(snapshot), 0o755)

    def remove_snapshot(self, snapshot):
        self.fs.rmdir(self.directory(snapshot))

    def close(self):
        self.fs.shutdown()
