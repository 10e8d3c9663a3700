"""The operations that work alike on Spirula's clusters and on those of upstream Ceph."""
import contextlib
import json
import os
import re
import select
import signal
import time

from .checks import Failure, expect
from .processes import command_line, run, used_cpu_seconds


class LocalCluster:
    """A cluster on this machine whose configuration, keyring, stores, logs and pid files are in one directory.

    `timeout` limits each command, in seconds. Subclasses have `start`, `revive`, `destroy` and `program`. The end of a
    `with` statement destroys the cluster.
    """

    def __init__(self, directory, timeout=180):
        self.directory, self.conf, self.timeout = directory, f"{directory}/ceph.conf", timeout
        self.rados = None

    def __enter__(self):
        return self

    def __exit__(self, *_):
        self.destroy()

    def configure(self, text):
        """Appends sections to ceph.conf. They affect the programs that start afterwards."""
        with open(self.conf, "a") as f:
            f.write(text)

    def run(self, program, *words, timeout=None):
        """Runs a program with the cluster's configuration, and returns its output. A bare name is upstream Ceph's."""
        return run(program, "-c", self.conf, *words, timeout=timeout or self.timeout)

    def run_own(self, name, *words):
        """Runs Spirula's program of this name on a Spirula cluster, and upstream Ceph's on a Ceph cluster."""
        return self.run(self.program(name), *words)

    def ceph(self, *words):
        """Runs upstream Ceph's `ceph`, and returns its output."""
        return self.run("ceph", *words)

    def json(self, *words):
        return json.loads(self.ceph(*words, "-f", "json"))

    def create_pool(self, name, pgs, *words):
        """Creates a pool, and waits up to a minute until all PGs of the cluster are active+clean."""
        self.ceph("osd", "pool", "create", name, str(pgs), str(pgs), *words)
        for _ in range(120):
            found = re.match(r"(\d+) pgs: (\d+) active\+clean;", self.ceph("pg", "stat"))
            if found and found[1] == found[2] and int(found[1]) >= pgs:
                return
            time.sleep(0.5)
        raise Failure(f"the pool {name} on {self.directory} is not clean after a minute")

    def new_client(self, **options):
        """Returns a new connection of upstream Ceph's librados, with further configuration options."""
        import rados  # Some programs run without python3-rados.

        options = {"keyring": f"{self.directory}/keyring", "log_file": "/dev/null", **options}
        client = rados.Rados(conffile=self.conf, conf=options)
        client.connect(timeout=60)
        return client

    def connect(self, **options):
        """Opens the connection `rados`, which the methods `command`, `ask`, `pg_states` and `osds_up` need."""
        self.rados = self.new_client(**options)

    def disconnect(self):
        self.rados.shutdown()
        self.rados = None

    def command(self, prefix, **arguments):
        """Sends a command to the monitors without starting a process, and returns its output."""
        code, output, error = self.rados.mon_command(json.dumps({"prefix": prefix, **arguments}), b"")
        expect(code == 0, f"{prefix} on {self.directory}: {error}")
        return output.decode()

    def ask(self, prefix, **arguments):
        """Sends a command as `command` does, and returns its parsed answer, or None if it has none."""
        return json.loads(self.command(prefix, format="json", **arguments).strip() or "null")

    def pg_states(self):
        """Returns the number of PGs in each state, such as {"active+clean": 32}."""
        return {s["state_name"]: s["count"] for s in self.ask("status")["pgmap"]["pgs_by_state"]}

    def osds_up(self):
        return self.ask("osd stat")["num_up_osds"]

    def pid(self, daemon):
        """Returns the process id of a daemon such as "osd.0" from its pid file."""
        with open(f"{self.directory}/run/{daemon}.pid") as f:
            return int(f.read().split()[0])

    def is_daemon(self, pid):
        """Returns whether a process names the cluster's configuration, and is neither `rados` nor a Python client."""
        line = command_line(pid)
        is_client = line.startswith(("rados ", "python", "/usr/bin/python"))
        return not is_client and (self.conf in line or os.path.realpath(self.conf) in line)  # vstart resolves links.

    def daemon_pids(self):
        return [pid for pid in map(int, filter(str.isdigit, os.listdir("/proc"))) if self.is_daemon(pid)]

    def cpu_seconds(self):
        """Returns the CPU time that the running daemons have used."""
        seconds = 0
        for pid in self.daemon_pids():
            with contextlib.suppress(OSError):
                seconds += used_cpu_seconds(pid)
        return seconds

    def signal(self, daemon, number):
        """Sends a signal to a daemon. A daemon that has ended is no error."""
        with contextlib.suppress(OSError):
            if self.is_daemon(pid := self.pid(daemon)):
                os.kill(pid, number)

    def kill(self, daemon):
        """Sends SIGKILL to a daemon if it runs, and waits up to 10 s for its end."""
        pid = self.pid(daemon)
        if not self.is_daemon(pid):
            return
        # A process loses its command line before it releases its locks and ports. A pidfd is readable only after that.
        with contextlib.suppress(ProcessLookupError), open(os.pidfd_open(pid), "rb", buffering=0) as process:
            os.kill(pid, signal.SIGKILL)
            end = select.poll()
            end.register(process, select.POLLIN)
            end.poll(10_000)
