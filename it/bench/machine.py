"""Measures the limits that this machine sets for any server, and empties its page cache."""
import hashlib
import os
import time

from workloads import fio_job


def empty_page_cache():
    with open("/proc/sys/vm/drop_caches", "w") as f:
        f.write("1")


def disk_limit(directory, writes, size, depth):
    """Returns how many reads or durable writes of `size` bytes the bare disk does in a second."""
    path, block = f"{directory}/bare-disk", min(size, 4 << 20)
    file = [f"--filename={path}", "--size=1g", "--direct=1", "--ioengine=libaio", "--refill_buffers"]
    if not os.path.exists(path):
        fio_job(*file, "--rw=write", "--bs=4m", "--end_fsync=1")
    kind = "write" if writes else "read"
    load = [f"--rw=rand{kind}", f"--bs={block}", f"--iodepth={depth}", "--sync=dsync"]
    return fio_job(*file, *load, "--time_based", "--runtime=3")[kind]["iops"] * block / size


def md5_limit(size, depth):
    """Returns for how many objects of `size` bytes the processors compute an ETag in a second, `depth` at a time."""
    data = os.urandom(16 << 20)
    before = time.process_time()
    hashlib.md5(data)
    return len(data) / (time.process_time() - before) / size * min(depth, os.cpu_count())
