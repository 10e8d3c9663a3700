"""Drives the RBD drivers of glance_store and Cinder as their services do, with the keys of Ceph's guide."""
import hashlib
import io
import logging
import os
import random
import uuid

import rados
import rbd

from harness.checks import expect

from .testbed import CEPH, MIB, equal, passed, refused

GIB = 1 << 30
CAPABILITIES = {
    "glance": ("profile rbd pool=images", "profile rbd pool=images"),
    "cinder": (
        "profile rbd pool=volumes, profile rbd pool=vms, profile rbd-read-only pool=images",
        "profile rbd pool=volumes, profile rbd pool=vms",
    ),
}
CONFIGURATION = """
[glance_store]
stores = rbd
default_store = rbd
rbd_store_pool = images
rbd_store_user = glance
rbd_store_ceph_conf = {conf}
[ceph]
rbd_pool = volumes
rbd_user = cinder
rbd_ceph_conf = {conf}
rbd_max_clone_depth = 2
rbd_exclusive_cinder_pool = false
"""


class OpenStack:
    """The two drivers. Cinder's objects for volumes and snapshots are not in a database here."""

    def __init__(self, testbed):
        # The other checks do not need these packages, which take long to load.
        import cinder.objects

        cinder.objects.register_all()
        import glance_store
        from cinder import context, exception
        from cinder.volume import configuration
        from cinder.volume.drivers.rbd import RBD_OPTS, RBDDriver
        from oslo_config import cfg

        logging.disable(logging.WARNING)  # The drivers warn about the guide's options and about expected refusals.
        self.testbed, self.glance, self.objects, self.errors = testbed, glance_store, cinder.objects, exception
        text = "".join(f"[client.{user}]\nkeyring = {testbed.directory}/{user}.keyring\n" for user in CAPABILITIES)
        self.conf = testbed.write("ceph.conf", testbed.run(CEPH, "config", "generate-minimal-conf") + text)
        files = ["--config-file", testbed.write("openstack.conf", CONFIGURATION.format(conf=self.conf))]
        self.settings = cfg.ConfigOpts()
        glance_store.register_opts(self.settings)
        self.settings(files)
        glance_store.create_stores(self.settings)
        cfg.CONF(files)
        self.context = context.get_admin_context()
        self.cinder = RBDDriver(configuration=configuration.Configuration(RBD_OPTS, config_group="ceph"))
        self.cinder.do_setup(self.context)
        self.cinder.check_for_setup_error()

    def volume(self, size):
        return self.objects.Volume(
            self.context,
            id=str(uuid.uuid4()),
            _name_id=None,
            size=size,
            volume_type=None,
            volume_type_id=None,
            encryption_key_id=None,
            use_quota=True,
        )

    def snapshot(self, volume):
        return self.objects.Snapshot(self.context, id=str(uuid.uuid4()), volume=volume, volume_size=volume.size)

    def attached(self, volume, work):
        """Opens a volume with the addresses that Nova would get, and returns the result of work(image)."""
        data = self.cinder.initialize_connection(volume, {})["data"]
        monitors = ",".join(f"{host}:{port}" for host, port in zip(data["hosts"], data["ports"]))
        pool, name = data["name"].split("/")
        with rados.Rados(conffile=self.conf, rados_id=data["auth_username"], conf={"mon_host": monitors}) as client:
            with client.open_ioctx(pool) as ioctx, rbd.Image(ioctx, name) as image:
                return work(image)

    def write(self, volume, data):
        self.attached(volume, lambda image: image.write(data, 0))

    def require_data(self, volume, size, data):
        found = self.attached(volume, lambda image: (image.size(), image.read(0, len(data) + 10) == data + bytes(10)))
        equal(found, (size * GIB, True), "the size of the volume, and whether its data is right")


def image_in_use(stack, url):
    """Glance lists an image's clones before its deletion. With the guide's key, librbd may not read their pool."""

    def delete():
        stack.glance.delete_from_backend(url)

    osd, mgr = CAPABILITIES["glance"]
    for more, error in (
        (", profile rbd-read-only pool=volumes", stack.glance.exceptions.InUseByStore),
        ("", rbd.PermissionError),
    ):
        stack.testbed.ceph("auth", "caps", "client.glance", "mon", "profile rbd", "osd", osd + more, "mgr", mgr)
        refused(error, "the deletion of an image in use", delete)


def life_cycle(stack, clone_format):
    cinder, glance = stack.cinder, stack.glance
    data = random.Random(1).randbytes(20 * MIB + 512)
    # Glance does not know the size of an upload in advance, and resizes the image while it writes.
    url, size, checksum, _ = glance.add_to_backend(stack.settings, str(uuid.uuid4()), io.BytesIO(data), 0)
    equal((size, checksum), (len(data), hashlib.md5(data).hexdigest()), "the stored image")
    equal(b"".join(glance.get_from_backend(url)[0]) == data, True, "whether the image's data is right")

    booted = stack.volume(1)
    _, cloned = cinder.clone_image(stack.context, booted, (url, None), {"disk_format": "raw"}, None)
    expect(cloned, "Cinder did not clone the image")
    stack.require_data(booted, 1, data)
    image_in_use(stack, url)

    snapshot = stack.snapshot(booted)
    cinder.create_snapshot(snapshot)
    stack.write(booted, b"later")
    cinder.extend_volume(booted, 2)
    booted.size = 2
    stack.require_data(booted, 2, b"later" + data[5:])
    restored = stack.volume(3)
    cinder.create_volume_from_snapshot(restored, snapshot)
    cinder.revert_to_snapshot(stack.context, booted, snapshot)
    stack.require_data(booted, 1, data)
    if clone_format == 1:
        refused(stack.errors.SnapshotIsBusy, "deleting a snapshot in use", lambda: cinder.delete_snapshot(snapshot))
    else:
        cinder.delete_snapshot(snapshot)  # It stays in the trash while it has clones.
    stack.require_data(restored, 3, data)
    cinder.delete_volume(restored)
    cinder.delete_snapshot(snapshot)
    cinder.delete_volume(booted)
    glance.delete_from_backend(url)

    chain = [stack.volume(1) for _ in range(4)]  # The last clone is beyond rbd_max_clone_depth, and is flattened.
    cinder.create_volume(chain[0])
    stack.write(chain[0], data)
    for source, clone in zip(chain, chain[1:]):
        cinder.create_cloned_volume(clone, source)
    statistics = cinder.get_volume_stats(refresh=True)
    equal((statistics["backend_state"], statistics["provisioned_capacity_gb"]), ("up", 4), "the statistics")
    expect(0 < statistics["free_capacity_gb"] <= statistics["total_capacity_gb"], f"the capacity in {statistics}")
    for volume in chain:  # Parents are deleted before their clones.
        stack.require_data(volume, 1, data)
        cinder.delete_volume(volume)

    for pool in ("images", "volumes"):
        left = stack.testbed.run("rados", "-p", pool, "ls").split()
        equal([name for name in left if "." in name], [], f"the objects of images that are left in {pool}")


def check(testbed, _):
    testbed.cluster.start(osds=1)
    for pool in ("images", "volumes", "vms"):
        testbed.rbd_pool(pool)
    for user, (osd, mgr) in CAPABILITIES.items():
        testbed.run(
            CEPH, "auth", "get-or-create", f"client.{user}", "mon", "profile rbd", "osd", osd, "mgr", mgr, "-o",
            f"{testbed.directory}/{user}.keyring",
        )
    os.environ["PATH"] = testbed.environment["PATH"]  # Cinder runs `ceph mon dump`.
    stack = OpenStack(testbed)
    for release, clone_format in (("luminous", 1), ("mimic", 2)):
        testbed.ceph("osd", "set-require-min-compat-client", release)
        life_cycle(stack, clone_format)
        passed(f"an image, volumes, snapshots, resizes, statistics and deletion work with clone format {clone_format}")
