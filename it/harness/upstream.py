"""A cluster of upstream Ceph's daemons, for comparisons with Spirula."""
import glob
import os
import shutil
import signal
import subprocess
import sys
import time
import uuid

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
    """One monitor, one manager and some OSDs of the Ceph on the PATH, with cephx, pools of size 3 and `AS_ON_SSD`.

    `settings` and `osd_settings` add to the sections [global] and [osd] of ceph.conf, or replace their values.
    """

    kind, title = "ceph", "Ceph"

    def __init__(self, directory, settings=None, osd_settings=None, msgr1=True):
        super().__init__(directory)
        self.settings, self.osd_settings, self.msgr1 = settings or {}, osd_settings or {}, msgr1
        self.osds = []

    @staticmethod
    def program(name):
        return name

    def start(self, osds=3):
        """Creates the cluster and starts it."""
        self.osds = [f"osd.{i}" for i in range(osds)]
        for name in ("run", "log", "mon.a", "mgr.x", *self.osds):
            os.makedirs(f"{self.directory}/{name}")
        fsid, keyring, monmap = str(uuid.uuid4()), f"{self.directory}/keyring", f"{self.directory}/monmap"
        protocols = ("v2", "v1") if self.msgr1 else ("v2",)
        addresses = f"[{','.join(f'{protocol}:127.0.0.1:{free_port()}' for protocol in protocols)}]"
        self.write_conf(fsid, addresses)
        every = ["--cap", "mon", "allow *", "--cap", "osd", "allow *", "--cap", "mgr", "allow *"]
        run("ceph-authtool", "--create-keyring", keyring, "--gen-key", "-n", "mon.", "--cap", "mon", "allow *")
        for name in ("client.admin", "mgr.x", *self.osds):
            run("ceph-authtool", keyring, "--gen-key", "-n", name, *every)
        run("monmaptool", "--create", "--fsid", fsid, "--addv", "a", addresses, monmap)
        self.run("ceph-mon", "--mkfs", "-i", "a", "--monmap", monmap, "--keyring", keyring)
        self.revive("mon.a")
        self.ceph("auth", "import", "-i", keyring)
        self.revive("mgr.x")
        for number, osd in enumerate(self.osds):
            identity = str(uuid.uuid4())
            self.ceph("osd", "new", identity, str(number))
            self.run("ceph-osd", "-i", str(number), "--mkfs", "--osd-uuid", identity)
            self.revive(osd)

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
        osd = {"bluestore block size": 20 << 30, "osd memory target": 2 << 30, **AS_ON_SSD}
        # The default of Debian's Ceph 20.2.4 is a relative path, with which its OSDs find no object class.
        classes = run("ceph-conf", "-c", "/dev/null", "--show-config-value", "osd_class_dir")
        osd["osd class dir"] = os.path.join("/", classes.strip())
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
