"""Spirula's clusters, which vstart runs."""
import os
import shutil
import uuid

from .checks import expect
from .local_cluster import LocalCluster
from .paths import BIN, HOME
from .processes import run

# vstart waits for the daemons, so it gets at least this long, whatever the timeout of other commands.
VSTART_SECONDS = 180


class Cluster(LocalCluster):
    """A Spirula cluster.

    `home` is the distribution whose vstart starts the daemons; the tools are always those of `paths.HOME`.
    `environment` has additional environment variables for the daemons.
    """

    kind, title = "spirula", "Spirula"

    def __init__(self, directory, timeout=180, home=HOME, environment=None):
        super().__init__(directory, timeout)
        self.home, self.environment = home, environment or {}
        self.osds, self.mons = [], []

    @staticmethod
    def program(name):
        return f"{BIN}/{name}"

    def vstart(self, verb, *words, timeout=None):
        program = f"{self.home}/bin/vstart"
        expect(os.path.exists(program), f"{self.home} has no distribution: build it with mvn -DskipTests package")
        timeout = timeout or max(self.timeout, VSTART_SECONDS)
        return run(program, verb, "--dir", self.directory, *words, timeout=timeout, env=os.environ | self.environment)

    def start(self, osds, timeout=None, **options):
        """Creates the cluster and starts it. The options are those of `vstart start`; None leaves one out."""
        self.osds = [f"osd.{i}" for i in range(osds)]
        self.mons = [f"mon.{chr(ord('a') + i)}" for i in range(options.get("mons", 1))]
        words = [word for name, value in options.items() if value is not None for word in (f"--{name}", str(value))]
        self.vstart("start", "--osds", str(osds), *words, timeout=timeout)

    def revive(self, *daemons):
        """Starts daemons that have ended, or all such daemons if none is named."""
        self.vstart("start", *daemons)

    def stop(self):
        """Stops all daemons, and keeps their stores and logs."""
        if os.path.exists(self.conf):
            self.vstart("stop")

    def destroy(self):
        if os.path.exists(self.conf):
            self.vstart("destroy")

    def replace_disk(self, osd):
        """Destroys an OSD that does not run, creates it again with an empty store, and starts it."""
        number, keyring, identity = osd.split(".")[1], f"{self.directory}/{osd}.keyring", str(uuid.uuid4())
        with open(keyring, "w") as f:
            f.write(self.ceph("auth", "get", osd))
        self.ceph("osd", "down", osd)
        self.ceph("osd", "destroy", osd, "--yes-i-really-mean-it")
        shutil.rmtree(f"{self.directory}/{osd}")
        os.mkdir(f"{self.directory}/{osd}")
        self.ceph("osd", "new", identity, number)
        self.ceph("auth", "import", "-i", keyring)
        identity = next(o["uuid"] for o in self.json("osd", "dump")["osds"] if o["osd"] == int(number))
        self.run(self.program("ceph-osd"), "-i", number, "--mkfs", "--osd-uuid", identity, timeout=60)
        self.revive(osd)

    def why_unclean(self):
        """Describes the OSDs that are not up and in, and the PGs that are not active+clean, if there are any."""
        status = self.json("status")
        osds, states = status["osdmap"], status["pgmap"].get("pgs_by_state", [])
        found = []
        if not osds["num_up_osds"] == osds["num_in_osds"] == len(self.osds):
            down = [f"osd.{o['osd']}" for o in self.json("osd", "dump")["osds"] if not o["up"]]
            found = [f"{osds['num_up_osds']} up, {osds['num_in_osds']} in, {' '.join(down)} down"]
        found += [f"{s['count']} {s['state_name']}" for s in states if not s["state_name"].startswith("active+clean")]
        return ", ".join(found)


class MeasuredCluster(Cluster):
    """A Spirula cluster for measurements. It uses cephx, and `ceph_args` replaces the caller's CEPH_ARGS.

    Unless `start` gets another mode, connections have Ceph's default, crc, so that both sides do the same work.
    """

    def __init__(self, directory, home=HOME, ceph_args=""):
        super().__init__(directory, home=home, environment={"CEPH_ARGS": ceph_args})
        self.has_modes = "--ms-mode" in self.vstart("start", "--help")  # Older builds always use crc.

    def start(self, osds=3, mode="crc", **options):
        if self.home == HOME:
            require_aot_caches()
        expect(self.has_modes or mode == "crc", f"the vstart of {self.home} has no option --ms-mode")
        if self.has_modes:
            options["ms-mode"] = mode
        super().start(osds, auth="cephx", **options)


def require_aot_caches():
    """Refuses to measure a distribution that starts and warms up more slowly than the packaged one."""
    advice = "build it with mvn -Paot -DskipTests package"
    expect(os.path.isdir(f"{HOME}/lib/aot"), f"the distribution has no AOT caches: {advice}")
    expect(not os.path.exists(f"{HOME}/lib/aot/brief"), f"the AOT caches were trained only for tests: {advice}")
