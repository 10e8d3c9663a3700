"""Removes and flattens images with the manager's tasks. Usage: rbd_tasks.py CONF STEP. A step fails with an assertion."""
import errno
import json
import re
import subprocess
import sys
import time
from concurrent.futures import ThreadPoolExecutor

import rados
import rbd

OBJECT = 4096
LAYERING = rbd.RBD_FEATURE_LAYERING
LOCKED = LAYERING | rbd.RBD_FEATURE_EXCLUSIVE_LOCK
MAPPED = LOCKED | rbd.RBD_FEATURE_OBJECT_MAP | rbd.RBD_FEATURE_FAST_DIFF
RBD = rbd.RBD()
cluster = rados.Rados(conffile=sys.argv[1], conf={'rbd_cache': 'false'})
cluster.connect()


def mon(prefix, **arguments):
    code, out, text = cluster.mon_command(json.dumps(dict(arguments, prefix=prefix)), b'')
    assert code == 0, (prefix, text)
    return out.decode()


def mgr(prefix, client=cluster, **arguments):
    code, out, text = client.mgr_command(json.dumps(dict(arguments, prefix=prefix)), b'')
    return -code, text or out.decode()


def same(actual, expected):
    assert actual == expected, '%r is not %r' % (actual, expected)


def until(probe):
    deadline = time.monotonic() + 90
    while True:
        result = probe()
        if result:
            return result
        assert time.monotonic() < deadline, mgr('rbd task list')
        time.sleep(0.02)


def add(spec, trashed=False):
    if trashed:
        code, out = mgr('rbd task add trash remove', image_id_spec=spec)
    else:
        code, out = mgr('rbd task add remove', image_spec=spec)
    assert code == 0, out
    return json.loads(out)['id']


def state(task):
    """Returns a task as it is listed: None if it is gone, and nothing during a change of the manager."""
    code, out = mgr('rbd task list', task_id=task)
    return None if code == errno.ENOENT else {} if code else json.loads(out)


def outcome(task):
    """Waits for a task's first attempt, and returns the reason for another one or 'done'."""
    return until(lambda: (lambda now: 'done' if now is None else now.get('retry_message'))(state(task)))


def pool(name, client=cluster):
    mon('osd pool create', pool=name, pg_num=2)
    io = client.open_ioctx(name)
    RBD.pool_init(io, False)
    return io


def fill(io, name, objects):
    with rbd.Image(io, name) as image:
        for number in objects:
            image.write(b'x', number * OBJECT)
        return image.id()


def create(io, name, features=MAPPED, size=64 * OBJECT, objects=(0, 1, 6, 63), **options):
    RBD.create(io, name, size, order=12, old_format=False, features=features, **options)
    return fill(io, name, objects)


def keys(io, name):
    with rados.ReadOpCtx() as read:
        found, _ = io.get_omap_keys(read, '', 1000)
        io.operate_read_op(read, name)
        return [key for key, _ in found]


class World:
    """Two pools in which images are removed in one way."""

    def __init__(self, name):
        self.name = name
        self.client = rados.Rados(conffile=sys.argv[1], conf={'rbd_cache': 'false'})
        self.client.connect()
        self.io = pool(name, self.client)
        self.data = pool(name + '-data')
        self.names = {}
        self.seen = []

    def create(self, name, *arguments, io=None, **options):
        self.names[create(io or self.io, name, *arguments, **options)] = name

    def clone(self, parent, name, version, io=None):
        with rbd.Image(self.io, parent) as image:
            image.create_snap(name)
            if version == 1:
                image.protect_snap(name)
        self.client.conf_set('rbd_default_clone_format', str(version))
        RBD.clone(self.io, parent, name, io or self.io, name, features=MAPPED, order=12)
        self.names[fill(io or self.io, name, [2])] = name
        if version == 2:
            with rbd.Image(self.io, parent) as image:
                image.remove_snap(name)

    def trash(self, name):
        RBD.trash_move(self.io, name, 0)

    def remove(self, name, io=None):
        io = io or self.io
        trashed = [image_id for image_id, known in self.names.items() if known == name and name not in RBD.list(io)]
        if self.name == 'upstream':
            RBD.trash_remove(io, trashed[0]) if trashed else RBD.remove(io, name)
        else:
            parts = [io.name, io.get_namespace(), trashed[0] if trashed else name]
            same(outcome(add('/'.join(filter(None, parts)), bool(trashed))), 'done')
        self.seen.append((name, self.contents()))

    def plain(self, text):
        for image_id, name in self.names.items():
            text = text.replace(image_id, '<%s>' % name)
        return re.sub(r'data\.\d+\.<', 'data.POOL.<', text)

    def contents(self):
        """Returns all objects with their omap keys and the contents of object maps, and the released snapshots."""
        found = set()
        for name in self.name, self.name + '-data':
            with cluster.open_ioctx(name) as listing, cluster.open_ioctx(name) as io:
                listing.set_namespace(rados.LIBRADOS_ALL_NSPACES)
                for entry in listing.list_objects():
                    io.set_namespace(entry.nspace)
                    try:
                        io.stat(entry.key)
                    except rados.ObjectNotFound:
                        continue  # Only snapshots have the object.
                    if entry.key == 'rbd_task':
                        same(keys(io, entry.key), [])
                        continue
                    if entry.key.startswith('rbd_object_map'):
                        detail = io.read(entry.key).hex()
                    elif entry.key == 'rbd_children':
                        detail = subprocess.check_output(['rados', '-p', name, 'listomapkeys', entry.key]) != b''
                    else:
                        detail = sorted(self.plain(key) for key in keys(io, entry.key))
                    found.add(self.plain('%s %s/%s %s' % (name[len(self.name):], entry.nspace, entry.key, detail)))
        pools = json.loads(mon('osd dump', format='json'))['pools']
        return found | {'snap_seq %d' % p['snap_seq'] for p in pools if p['pool_name'] == self.name}


def story(world):
    io = world.io
    world.create('bystander')
    world.create('mapped')
    world.create('bare', LAYERING)
    world.create('sparse', LOCKED, 1 << 50, [0, 1 << 20, (1 << 38) - 1])
    world.create('striped', MAPPED | rbd.RBD_FEATURE_STRIPINGV2, 9 * OBJECT, [], stripe_unit=512, stripe_count=8)
    with rbd.Image(io, 'striped') as image:
        image.write(b'x' * 9 * OBJECT, 0)
    world.create('journaled', MAPPED | rbd.RBD_FEATURE_JOURNALING)
    world.create('trashed', data_pool=world.data.name)
    world.trash('trashed')
    world.create('damaged')
    io.write('rbd_object_map.' + fill(io, 'damaged', []), b'\0', 18)
    for name in 'mapped', 'bare', 'sparse', 'striped', 'journaled', 'trashed', 'damaged':
        if name == 'sparse' and world.name == 'upstream':
            # librbd would try every possible object.
            image_id = fill(io, name, [])
            for number in 1 << 20, (1 << 38) - 1:
                io.remove_object('rbd_data.%s.%016x' % (image_id, number))
            with rados.WriteOpCtx() as write:
                io.set_omap(write, ('size',), (OBJECT.to_bytes(8, 'little'),))
                io.operate_write_op(write, 'rbd_header.' + image_id)
        world.remove(name)

    RBD.namespace_create(io, 'tenant')
    tenant = world.client.open_ioctx(world.name)
    tenant.set_namespace('tenant')
    world.create('rented', io=tenant, data_pool=world.data.name)
    world.remove('rented', tenant)

    world.create('parent')
    world.clone('parent', 'old', 1)
    fill(io, 'parent', [9])
    world.clone('parent', 'new', 2, tenant)
    fill(io, 'parent', [10])
    world.clone('parent', 'busy', 2)
    world.remove('old')
    world.remove('new', tenant)
    with rbd.Image(io, 'parent') as holder:
        holder.write(b'x', 11 * OBJECT)
        world.remove('busy')

    world.create('ancestor')
    world.clone('ancestor', 'heir', 2)
    world.client.conf_set('rbd_move_parent_to_trash_on_remove', 'true')
    RBD.remove(io, 'ancestor')
    world.remove('heir')
    same(keys(io, 'rbd_trash'), [])

    world.create('abandoned')
    script = ('import os, rados, rbd, sys; c = rados.Rados(conffile=sys.argv[1]); c.connect();'
              'i = rbd.Image(c.open_ioctx(sys.argv[2]), "abandoned"); i.write(b"x", 0); os._exit(0)')
    subprocess.check_call([sys.executable, '-c', script, sys.argv[1], world.name])
    with rbd.Image(io, 'abandoned', read_only=True) as image:
        until(lambda: not list(image.watchers_list()))
    world.remove('abandoned')
    return world.seen


def compare():
    with ThreadPoolExecutor() as threads:
        stories = list(threads.map(lambda name: story(World(name)), ['tasks', 'upstream']))
    for (name, ours), (_, upstream) in zip(*stories):
        assert ours == upstream, 'after %s: only ours %s, only upstream %s' % (name, ours - upstream, upstream - ours)


def refuse():
    io = pool('kept')

    def retried(name, expected, trashed=False):
        before = {entry.key: keys(io, entry.key) for entry in io.list_objects() if entry.key != 'rbd_task'}
        task = add('kept/' + name, trashed)
        message = outcome(task)
        assert re.fullmatch(expected, message), message
        same(add('kept/' + name, trashed), task)
        same(mgr('rbd task cancel', task_id=task), (0, ''))
        same(mgr('rbd task cancel', task_id=task), (errno.ENOENT, 'No such task ' + task))
        same({entry.key: keys(io, entry.key) for entry in io.list_objects()}, dict(before, rbd_task=[]))

    image_id = create(io, 'disk')
    with rbd.Image(io, 'disk') as image:
        retried('disk', r'\[errno 16\] RBD image is busy \(error removing image\): client.* has it open')
        image.write(b'x', 0)
        retried('disk', '.*another client holds its lock')
        image.create_snap('monday')
    same(mgr('rbd task add remove', image_spec='kept/disk'),
         (errno.EBUSY, '[errno 16] RBD image is busy (Image kept/disk has snapshots)'))
    RBD.trash_move(io, 'disk', 0)
    retried(image_id, r'\[errno 39\] RBD image has snapshots \(error deleting image from trash\).*', True)
    image_id = create(io, 'deferred')
    RBD.trash_move(io, 'deferred', 3600)
    retried(image_id, r'\[errno 1\] .*its deferment ends at .*', True)
    create(io, 'member')
    RBD.group_create(io, 'group')
    rbd.Group(io, 'group').add_image(io, 'member')
    retried('member', r'\[errno 31\] .*it is in a group')
    create(io, 'source')
    RBD.migration_prepare(io, 'source', io, 'target')
    retried('target', '.*it is being migrated')

    shared = pool('shared')
    victim = create(shared, 'victim', features=1)
    forged = create(io, 'forged', features=1, objects=(), data_pool='shared')
    prefix = ('rbd_data.' + victim).encode()
    with rados.WriteOpCtx() as write:
        io.set_omap(write, ('object_prefix',), (len(prefix).to_bytes(4, 'little') + prefix,))
        io.operate_write_op(write, 'rbd_header.' + forged)
    task = add('kept/forged', False)
    assert 'names the data of another image' in outcome(task)
    same(mgr('rbd task cancel', task_id=task), (0, ''))
    same(shared.read('rbd_data.%s.%016x' % (victim, 0)), b'x')

    same(mgr('rbd task add remove', image_spec='kept/none'),
         (errno.ENOENT, '[errno 2] RBD image not found (Image kept/none does not exist)'))
    same(mgr('rbd task add remove', image_spec='kept/a@b'), (errno.EINVAL, 'Invalid image spec: kept/a@b'))
    same(mgr('rbd task add trash remove', image_id_spec='kept/abc'),
         (errno.ENOENT, '[errno 2] RBD image not found (error retrieving image from trash)'))

    caps = ['mon', 'profile rbd', 'osd', 'profile rbd pool=kept', 'mgr', 'profile rbd pool=kept']
    key = json.loads(mon('auth get-or-create', entity='client.csi', caps=caps, format='json'))[0]['key']
    with rados.Rados(conffile=sys.argv[1], name='client.csi', conf={'key': key}) as csi:
        other = pool('other')
        create(other, 'foreign')
        same(mgr('rbd task add remove', csi, image_spec='other/foreign'),
             (errno.EACCES, 'not authorized on pool=other, namespace='))
        with rbd.Image(other, 'foreign'):
            task = add('other/foreign')
            outcome(task)
            same(json.loads(mgr('rbd task list', csi)[1]), [])
            same(mgr('rbd task cancel', csi, task_id=task)[0], errno.ENOENT)
            same(mgr('rbd task cancel', task_id=task)[0], 0)
        image_id = create(io, 'own')
        code, out = mgr('rbd task add remove', csi, image_spec='kept/own')
        added = json.loads(out)
        refs = dict(action='remove', pool_name='kept', pool_namespace='', image_name='own', image_id=image_id)
        same(out, json.dumps(dict(sequence=added['sequence'], id=added['id'], message='Removing image kept/own',
                                  refs=refs)))
        same(outcome(added['id']), 'done')
        same(add('kept/own'), added['id'])

        # ceph-csi does the work itself after these words.
        create(io, 'mirrored', MAPPED | rbd.RBD_FEATURE_JOURNALING)
        RBD.mirror_mode_set(io, rbd.RBD_MIRROR_MODE_POOL)
        RBD.pool_metadata_set(io, 'conf_rbd_move_to_trash_on_remove', 'true')
        for action, name in (('migration execute', 'target'), ('remove', 'mirrored'), ('remove', 'member')):
            code, text = mgr('rbd task add ' + action, csi, image_spec='kept/' + name)
            assert code and 'No handler found' in text, (action, text)


def flatten():
    parents, clones = pool('parents'), pool('clones')
    create(parents, 'base')
    with rbd.Image(parents, 'base') as base:
        base.create_snap('s')
        base.protect_snap('s')
        data = base.read(0, base.size())
    for name, version, data_pool in ('used', '2', None), ('unlisted', '1', None), ('apart', '2', 'parents'):
        cluster.conf_set('rbd_default_clone_format', version)
        RBD.clone(parents, 'base', 's', clones, name, data_pool=data_pool)
    with rbd.Image(clones, 'used') as image:
        image.write(b'y', 0)
        added = json.loads(mgr('rbd task add flatten', image_spec='clones/used')[1])
        same((added['message'], added['refs']['action']), ('Flattening image clones/used', 'flatten'))
        same(outcome(added['id']), 'done')
        image.write(b'z', 1)
        same((image.overlap(), image.read(0, image.size())), (0, b'yz' + data[2:]))
    code, text = mgr('rbd task add flatten', image_spec='parents/base')
    assert code == errno.ENOENT and 'does not have a parent' in text, text

    # Nothing proves that the owner of one image may read its parent, and this key may not write the other's data pool.
    mon('auth add', entity='client.narrow', caps=['osd', 'profile rbd pool=clones'])
    for name in 'unlisted', 'apart':
        code, text = mgr('rbd task add flatten', image_spec='clones/' + name)
        assert code and 'No handler found' in text, text


def data_pools():
    io, data = pool('volumes'), pool('volume-data')
    cluster.conf_set('rbd_default_clone_format', '2')
    parent = create(io, 'parent', data_pool=data.name)
    with rbd.Image(io, 'parent') as image:
        image.create_snap('s')
        contents = image.read(0, image.size())
        for name in 'flat', 'expired':
            RBD.clone(io, 'parent', 's', io, name, data_pool=data.name)
        image.remove_snap('s')
    RBD.trash_move(io, 'parent', 0)
    RBD.trash_move(io, 'expired', 0)

    mon('auth add', entity='client.former', caps=['osd', 'profile rbd pool=volumes'])
    mon('auth rm', entity='client.former')
    assert 'No handler found' in mgr('rbd task add trash remove', image_id_spec='volumes/' + parent)[1]
    mon('config-key rm', key='mgr/rbd_support/revoked_caps/client.former/1')
    mon('auth add', entity='client.tenant', caps=['osd', 'profile rbd pool=volumes'])
    assert 'No handler found' in mgr('rbd task add trash remove', image_id_spec='volumes/' + parent)[1]
    mon('auth caps', entity='client.tenant', caps=['osd', 'profile rbd pool=volumes, profile rbd pool=volume-data'])
    same(outcome(json.loads(mgr('rbd task add flatten', image_spec='volumes/flat')[1])['id']), 'done')

    create(io, 'deferred')
    RBD.trash_move(io, 'deferred', 3600)
    same(mgr('rbd trash purge schedule add', level_spec='volumes/flat', interval='1m')[0], errno.EINVAL)
    same(mgr('rbd trash purge schedule add', level_spec='volumes/', interval='1m')[0], 0)
    same(json.loads(mgr('rbd trash purge schedule status')[1])['scheduled'][0]['pool_name'], 'volumes')
    with rbd.Image(io, 'flat') as image:
        task = add('volumes/flat')
        until(lambda: time.sleep(1) or 'has it open' in mon('health', detail='detail'))
        until(lambda: time.sleep(1) or [entry['name'] for entry in RBD.trash_list(io)] == ['deferred'])
        same(image.read(0, image.size()), contents)
        same(mgr('rbd task cancel', task_id=task)[0], 0)
    same(outcome(add('volumes/flat')), 'done')
    until(lambda: not any(entry.key.startswith('rbd_data.') for entry in data.list_objects()))
    until(lambda: 'RBD_TASK_FAILING' not in mon('health', detail='detail'))
    same(mgr('rbd trash purge schedule remove', level_spec='volumes/')[0], 0)


def place_data(rule):
    mon('osd pool set', pool='slow-data', var='crush_rule', val=rule)


def stall():
    """Leaves a task running that waits for its data pool, and one that has not begun."""
    io = pool('slow')
    pool('slow-data')
    mon('osd crush add-bucket', name='nowhere', type='root')
    mon('osd crush rule create-replicated', name='nowhere', root='nowhere', type='osd')
    for name in 'canceled', 'large':
        create(io, name, size=2000 * OBJECT, objects=[], data_pool='slow-data')
        with rbd.Image(io, name) as image:
            image.write(b'x' * (2000 if name == 'large' else 100) * OBJECT, 0)
    create(io, 'waiting')

    def shown(task):
        return until(lambda: json.loads(mon('status', format='json'))['progress_events'].get(task))

    place_data('nowhere')
    task = add('slow/canceled')
    shown(task)
    same(mgr('rbd task cancel', task_id=task), (0, ''))
    place_data('replicated_rule')
    until(lambda: state(task) is None)
    same(len(keys(io, 'rbd_trash')), 1)
    assert '[Failed]: Removing image slow/canceled' in mgr('progress')[1]
    RBD.remove(io, 'canceled')

    place_data('nowhere')
    task = add('slow/large')
    add('slow/waiting')
    assert shown(task)['message'].startswith('Removing image slow/large')
    assert re.search(r'progress:\n(.*\n)*    Removing image slow/large', mon('status')), mon('status')
    same(state(task)['in_progress'], True)


def resume():
    place_data('replicated_rule')
    until(lambda: mgr('rbd task list') == (0, '[]\n'))
    same([entry.key for entry in cluster.open_ioctx('slow-data').list_objects()], ['rbd_info'])
    io = cluster.open_ioctx('slow')
    same({entry.key: keys(io, entry.key) for entry in io.list_objects()},
         dict(rbd_directory=[], rbd_info=[], rbd_task=[], rbd_trash=[]))


{step.__name__: step for step in (compare, flatten, data_pools, refuse, stall, resume)}[sys.argv[2]]()
