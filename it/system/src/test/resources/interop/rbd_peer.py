"""Makes calls of librbd for a test. Usage: rbd_peer.py CONF POOL.

Each input line is a function of this file with its arguments, and gets one line: "ok" and the result, or the error.
Images stay open, with the exclusive lock if they have it, until `close`.
"""
import sys
import zlib

import rados
import rbd

OPTIONS = {'rbd_cache': 'false', 'rbd_default_clone_format': '2', 'rbd_skip_partial_discard': 'false'}
cluster = rados.Rados(conffile=sys.argv[1], conf=OPTIONS)
cluster.connect()
io = cluster.open_ioctx(sys.argv[2])
RBD = rbd.RBD()
opened = {}


def image(name):
    if name not in opened:
        opened[name] = rbd.Image(io, name)
    return opened[name]


def close(name):
    if name in opened:
        opened.pop(name).close()


def call(name, method, *arguments):
    return getattr(image(name), method)(*arguments)


def pool(method, *arguments):
    return getattr(RBD, method)(io, *arguments)


def create(name, size, features, order, unit, count):
    RBD.create(io, name, size, order, False, features, unit, count)


def clone(parent, snapshot, name, features, order, unit, count):
    RBD.clone(io, parent, snapshot, io, name, features, order, unit, count)


def write(name, offset, data):
    image(name).write(bytes.fromhex(data[1:]), offset)


def rollback(name, snapshot):
    image(name).write(image(name).read(0, 1), 0)  # Unlike a write, a rollback does not ask the owner for the lock.
    image(name).rollback_to_snap(snapshot)


def checksum(name, snapshot=None):
    def of(source):
        return '%d %d' % (source.size(), zlib.crc32(source.read(0, source.size())))

    if snapshot is None:
        return of(image(name))
    with rbd.Image(io, name, snapshot) as old:
        return of(old)


for line in sys.stdin:
    function, *words = line.split()
    try:
        print('ok', globals()[function](*(int(w) if w.isdigit() else w.lstrip("'") for w in words)), flush=True)
    except (rbd.Error, TypeError) as error:
        print(repr(error), flush=True)
