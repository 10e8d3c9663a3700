#!/usr/bin/python3
"""Lets clients of upstream librbd fight for an image's exclusive lock.

  rbd_takeover.py CEPH_CONF POOL           prints one line for each case
  rbd_takeover.py CEPH_CONF POOL write     is the first client: writes until it fails

The first client is stopped, or killed, while it writes. Another one takes the lock over. The first one's late writes
must be refused, or the second one's data would be lost.
"""
import errno
import json
import os
import signal
import subprocess
import sys
import time

import rados
import rbd

MIB = 1 << 20
IMAGE = "fought-for"


def connect(conf, user="admin", **options):
    return rados.Rados(conffile=conf, rados_id=user, conf=options)


def write(conf, pool):
    """Writes the byte 1 all over the image, again and again."""
    with connect(conf) as cluster, cluster.open_ioctx(pool) as io, rbd.Image(io, IMAGE) as image:
        count = 0
        try:
            while True:
                image.write(b"\x01" * 4096, count * 4096 % (4 * MIB))
                count += 1
                if count == 20:
                    print("writing", flush=True)
        except rbd.Error as e:
            print(errno.errorcode[abs(e.errno)], flush=True)


def begin(conf, pool):
    first = subprocess.Popen([sys.executable, __file__, conf, pool, "write"], stdout=subprocess.PIPE, text=True)
    assert first.stdout.readline() == "writing\n"
    return first


def limited_key(conf, pool):
    """Returns the key of a user that may write to the pool, but not add to the blocklist."""
    command = {
        "prefix": "auth get-or-create", "entity": "client.limited", "format": "json",
        "caps": ["mon", "allow r", "osd", f"allow rwx pool={pool}"]}
    with connect(conf) as cluster:
        code, output, status = cluster.mon_command(json.dumps(command), b"")
        assert code == 0, status
        return json.loads(output)[0]["key"]


def take_over(conf, pool, user="admin", **options):
    """Writes the byte 2 all over the image, as soon as the lock can be had. Returns the outcome."""
    with connect(conf, user, **options) as cluster, cluster.open_ioctx(pool) as io:
        with rbd.Image(io, IMAGE) as image:
            try:
                image.lock_acquire(rbd.RBD_LOCK_MODE_EXCLUSIVE)
            except rbd.Error as e:
                return errno.errorcode[abs(e.errno)]
            image.write(b"\x02" * (4 * MIB), 0)
            image.flush()
            return "written"


def contents(conf, pool):
    with connect(conf) as cluster, cluster.open_ioctx(pool) as io, rbd.Image(io, IMAGE, read_only=True) as image:
        return sorted(set(image.read(0, 4 * MIB)))


def main():
    conf, pool = sys.argv[1:3]
    if len(sys.argv) > 3:
        write(conf, pool)
        return
    with connect(conf) as cluster, cluster.open_ioctx(pool) as io:
        rbd.RBD().create(io, IMAGE, 4 * MIB, features=rbd.RBD_FEATURE_EXCLUSIVE_LOCK | rbd.RBD_FEATURE_LAYERING)

    first = begin(conf, pool)
    first.send_signal(signal.SIGSTOP)
    print("a user that may not blocklist:", take_over(conf, pool, "limited", key=limited_key(conf, pool)))
    print("after a stop:", take_over(conf, pool))
    first.send_signal(signal.SIGCONT)
    print("the stopped client's next write:", first.communicate(timeout=60)[0].strip())
    print("contents:", contents(conf, pool))

    first = begin(conf, pool)
    first.kill()
    first.wait()
    print("after a kill:", take_over(conf, pool))
    print("contents:", contents(conf, pool))


if __name__ == "__main__":
    main()
