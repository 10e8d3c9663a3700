"""Stores on the kernel's clients. They use a directory or an image that `library_stores` has created."""
import contextlib
import fcntl
import os
import struct

from harness.processes import run

from .store import SLOT, SlotStore, Store

BLKDISCARD = 0x1277
COMMAND_SECONDS = 600


def write_durably(path, mode, offset, data):
    with open(path, mode) as file:
        file.seek(offset)
        file.write(data)
        file.flush()
        os.fsync(file.fileno())


def read_uncached(path, offset=0, length=-1):
    with open(path, "rb") as file:
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_DONTNEED)
        os.posix_fadvise(file.fileno(), 0, 0, os.POSIX_FADV_RANDOM)
        file.seek(offset)
        return file.read(length)


class Files(Store):
    def __init__(self, name, _):
        run("mount", "-t", "ceph", ":/", "/mnt", "-o", "name=admin,ms_mode=secure", timeout=COMMAND_SECONDS)
        self.root = f"/mnt/{name}"

    def directory(self, snapshot):
        return f"{self.root}/.snap/{snapshot}" if snapshot else self.root

    def replace(self, item, data):
        write_durably(f"{self.root}/new", "wb", 0, data)
        os.rename(f"{self.root}/new", f"{self.root}/{item}")

    def write(self, item, offset, data):
        write_durably(f"{self.root}/{item}", "r+b", offset, data)

    def remove(self, item):
        os.remove(f"{self.root}/{item}")

    def read(self, item, snapshot):
        with contextlib.suppress(FileNotFoundError):
            return read_uncached(f"{self.directory(snapshot)}/{item}")

    def create_snapshot(self, snapshot):
        os.mkdir(self.directory(snapshot))

    def remove_snapshot(self, snapshot):
        os.rmdir(self.directory(snapshot))

    def close(self):
        run("umount", "/mnt", timeout=COMMAND_SECONDS)


class Image(SlotStore):
    """A mapped image. The kernel cannot create snapshots, so librbd must handle them."""

    def __init__(self, name, _):
        self.device = run("rbd", "map", f"images/{name}", "-o", "ms_mode=secure", timeout=COMMAND_SECONDS).strip()

    def write(self, item, offset, data):
        write_durably(self.device, "r+b", item * SLOT + offset, data)

    def remove(self, item):
        with open(self.device, "r+b") as device:
            fcntl.ioctl(device, BLKDISCARD, struct.pack("QQ", item * SLOT, SLOT))

    def read(self, item, _):
        return read_uncached(self.device, item * SLOT, SLOT)

    def close(self):
        run("rbd", "unmap", self.device, timeout=COMMAND_SECONDS)
