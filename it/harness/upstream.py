"""A cluster of upstream Ceph's daemons, for comparisons with Spirula and for the system tests."""
import glob
import json
import os
import shutil
import signal
import subprocess
import sys
import time
import uuid
from concurrent.futures import ThreadPoolExecutor

from .checks import expect
from .local_cluster import LocalCluster
from .paths import CHECKOUT
from .ports import free_port
from .processes import run

# Many virtual machines call their disk rotational. These options give Ceph's OSDs their settings for solid-state
# disks, without a sleep after each recovered object, and without the limits of mClock.
AS_ON_SSD = {
    "bluestore debug enforce settings": "ssd",
    "osd op num shards": 8,
    "osd op num threads per shard": 2,
    "osd op queue": "wpq",
    "osd recovery sleep hdd": 0,
    "osd recovery sleep degraded hdd": 0,
    "osd recovery max active hdd": 10,
}
OSD_DEFAULTS = {"bluestore block size": 20 << 30, "osd memory target": 2 << 30, **AS_ON_SSD}

CAPABILITIES = {
    "client": {"mon": "allow *", "osd": "allow *", "mgr": "allow *"},
    "mgr": {"mon": "allow profile mgr", "osd": "allow *"},
    "osd": {"mon": "allow profile osd", "osd": "allow *", "mgr": "allow profile osd"},
}

SUITE, RELEASE_VARIABLE = "forky", "SPIRULA_CEPH_RELEASE"
RELEASE_ROOT = os.environ.get(RELEASE_VARIABLE, f"{CHECKOUT}/it/system/target/ceph/{SUITE}")
RELEASE_SCRIPT = f"{CHECKOUT}/it/system/ceph-release"


def enter_release(*packages):
    """Starts this program again with the Ceph of Debian's suite forky in place of the host's. Needs root.

    The first call installs that Ceph, and each call those of Debian's packages that are missing. The environment
    variable SPIRULA_CEPH_RELEASE names another directory of `it/system/ceph-release`, or, if empty, the host's Ceph.
    """
    root, script = RELEASE_ROOT, RELEASE_SCRIPT
    if not root:
        print(run("ceph", "--version"), end="", flush=True)
        return
    expect(subprocess.call([script, "make", root, SUITE]) == 0, f"Ceph cannot be installed in {root}")
    if missing := [name for name in packages if not glob.glob(f"{root}/var/lib/dpkg/info/{name}[.:]*list")]:
        expect(subprocess.call([script, "add", root, *missing]) == 0, f"{missing} cannot be installed in {root}")
    os.execve(script, [script, "run", root, *sys.argv], os.environ | {RELEASE_VARIABLE: ""})


class CephCluster(LocalCluster):
    """One monitor, one manager and some OSDs of the Ceph on the PATH, with cephx and pools of size 3.

    `settings` and `osd_settings` add to the sections [global] and [osd] of ceph.conf, or replace their values.
    `osd_defaults` has the values with which [osd] begins.
    """

    kind, title = "ceph", "Ceph"

    def __init__(self, directory, settings=None, osd_settings=None, msgr1=True, osd_defaults=OSD_DEFAULTS):
        super().__init__(directory)
        self.settings, self.osd_settings, self.msgr1 = settings or {}, osd_defaults | (osd_settings or {}), msgr1
        self.osds = []

    @staticmethod
    def program(name):
        return name

    def start(self, osds=3, ports=None):
        """Creates the cluster and starts it. `ports` are the monitor's, for msgr2 and msgr1."""
        self.osds = [f"osd.{i}" for i in range(osds)]
        for name in ("run", "log", "mon.a", "mgr.x", *self.osds):
            os.makedirs(f"{self.directory}/{name}")
        fsid, keyring, monmap = str(uuid.uuid4()), f"{self.directory}/keyring", f"{self.directory}/monmap"
        endpoints = zip(("v2", "v1") if self.msgr1 else ("v2",), ports or (free_port(), free_port()))
        addresses = f"[{','.join(f'{protocol}:127.0.0.1:{port}' for protocol, port in endpoints)}]"
        self.write_conf(fsid, addresses)
        self.write_keyring(keyring)
        run("monmaptool", "--create", "--fsid", fsid, "--addv", "a", addresses, monmap)
        self.run("ceph-mon", "--mkfs", "-i", "a", "--monmap", monmap, "--keyring", keyring)
        self.revive("mon.a")
        identities = [str(uuid.uuid4()) for _ in self.osds]
        self.register(keyring, identities)
        self.revive("mgr.x")
        with ThreadPoolExecutor() as threads:  # A new OSD mostly waits for its disk and for the monitor.
            list(threads.map(self.create_osd, range(osds), identities))

    def write_keyring(self, keyring):
        run("ceph-authtool", "--create-keyring", keyring, "--gen-key", "-n", "mon.", "--cap", "mon", "allow *")
        for name in ("client.admin", "mgr.x", *self.osds):
            words = [word for capability in CAPABILITIES[name.split(".")[0]].items() for word in ("--cap", *capability)]
            run("ceph-authtool", keyring, "--gen-key", "-n", name, *words)

    def register(self, keyring, identities):
        """Tells the monitor the keys and the OSDs' UUIDs. One connection costs less than a `ceph` for each command."""
        with open(keyring, "rb") as f:
            commands = [({"prefix": "auth import"}, f.read())]
        commands += [({"prefix": "osd new", "uuid": identity, "id": i}, b"") for i, identity in enumerate(identities)]
        client = self.new_client(rados_mon_op_timeout=str(self.timeout))
        try:
            for command, data in commands:
                code, _, error = client.mon_command(json.dumps(command), data)
                expect(code == 0, f"{command['prefix']} on {self.directory}: {error}")
        finally:
            client.shutdown()

    def create_osd(self, number, identity):
        self.run("ceph-osd", "-i", str(number), "--mkfs", "--osd-uuid", identity)
        self.revive(f"osd.{number}")

    def write_conf(self, fsid, addresses):
        common = {
            "fsid": fsid,
            "mon host": addresses,
            "mon initial members": "a",
            "public network": "127.0.0.0/8",
            "osd pool default size": 3,
            "osd pool default min size": 2,
            "osd crush chooseleaf type": 0,
            "osd pool default pg autoscale mode": "off",
            "run dir": f"{self.directory}/run",
            "admin socket": f"{self.directory}/run/$name.asok",
            "log file": f"{self.directory}/log/$name.log",
            "pid file": f"{self.directory}/run/$name.pid",
            "keyring": f"{self.directory}/keyring",
            **{f"{daemon} data": f"{self.directory}/$name" for daemon in ("mon", "mgr", "osd")},
            "mon data avail warn": 1,
            "mon data avail crit": 1,
            **({} if self.msgr1 else {"ms bind msgr1": "false"}),
        }
        # The default of Debian's Ceph 20.2.4 is a relative path, with which its OSDs find no object class.
        classes = run("ceph-conf", "-c", "/dev/null", "--show-config-value", "osd_class_dir")
        osd = {"osd class dir": os.path.join("/", classes.strip())}
        for section, values in (("global", common | self.settings), ("osd", osd | self.osd_settings)):
            self.configure(f"[{section}]\n" + "".join(f"{name} = {value}\n" for name, value in values.items()))

    def revive(self, *daemons):
        """Starts daemons that do not run, or the monitor, the manager and all OSDs if none is named."""
        for daemon in daemons or ("mon.a", "mgr.x", *self.osds):
            kind, name = daemon.split(".")
            self.run(f"ceph-{kind}", "-i", name)

    def destroy(self):
        for pid in self.daemon_pids():
            os.kill(pid, signal.SIGKILL)
        time.sleep(1)
        shutil.rmtree(self.directory, ignore_errors=True)
