"""The cluster and the checks that all parts of it/longrun/integrations use."""
import functools
import json
import os
import shutil

from harness import checks
from harness.checks import Failure, expect
from harness.cluster import Cluster
from harness.paths import BIN
from harness.ports import listens
from harness.processes import attempt, run, spawn
from harness.s3 import Credentials

CEPH = "/usr/bin/ceph"  # This is upstream Ceph's program.
MIB = 1 << 20
PATIENCE_SECONDS = 300
USER = Credentials("INTEGRATIONSACCESSKEY", "integrationssecretkey")

until = functools.partial(checks.until, limit=PATIENCE_SECONDS)


def equal(found, expected, what):
    expect(found == expected, f"{what}: expected {str(expected)[:300]}, found {str(found)[:300]}")


def refused(error, what, action):
    """Requires that action() raises the error."""
    try:
        action()
    except error:
        return
    raise Failure(f"{what} was not refused")


def passed(what):
    print(f"  {what}")


def s3_client(port, **options):
    """Returns a client of the gateways' first user that does not repeat requests."""
    return USER.boto3_client(port, **options)


class Testbed:
    """A cluster and the processes around it. Spirula's programs come first on their PATH."""

    def __init__(self, directory, keep):
        self.cluster = Cluster(f"{directory}/cluster", timeout=PATIENCE_SECONDS)
        self.directory, self.keep, self.conf = directory, keep, self.cluster.conf
        self.children = []
        path = f"{BIN}:{os.environ['PATH']}"
        self.environment = os.environ | {"CEPH_CONF": self.conf, "PATH": path, "no_proxy": "127.0.0.1"}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.children:
            self.stop(process)
        self.cluster.stop()
        if self.keep:
            print(f"  the logs are in {self.directory}")
        else:
            shutil.rmtree(self.directory)

    def attempt(self, *command):
        return attempt(*command, timeout=PATIENCE_SECONDS, env=self.environment)

    def run(self, *command):
        return run(*command, timeout=PATIENCE_SECONDS, env=self.environment)

    def ceph(self, *words):
        """Runs a command, and returns its answer in JSON, if it has one."""
        output = self.run(CEPH, "--format", "json", *words).strip()
        return json.loads(output) if output.startswith(("{", "[")) else output

    def write(self, name, text):
        with open(f"{self.directory}/{name}", "w") as file:
            file.write(text)
        return file.name

    def spawn(self, name, *command):
        self.children.append(spawn(f"{self.directory}/{name}.log", *command, env=self.environment))
        return self.children[-1]

    def log(self, name):
        with open(f"{self.directory}/{name}.log") as file:
            return file.read()

    def stop(self, process):
        process.terminate()
        process.wait(PATIENCE_SECONDS)

    def gateway(self, name, port, *options):
        """Starts an S3 gateway with its admin socket beside those of the other daemons, and returns its process."""
        process = self.spawn(
            name, "radosgw", "-n", "client.admin", "--rgw-frontends", f"endpoint=127.0.0.1:{port}", "--access-key",
            USER.access, "--secret-key", USER.secret, "--admin-socket", self.socket(name), *options,
        )
        until(f"{name} listens", lambda: process.poll() is not None or listens(port))
        expect(process.poll() is None, f"{name} ended:\n{self.log(name)}")
        return process

    def socket(self, daemon):
        return f"{self.cluster.directory}/run/{daemon}.asok"

    def rbd_pool(self, name):
        self.ceph("osd", "pool", "create", name, "4")
        self.run("rbd", "pool", "init", name)

    def file_system(self, name):
        self.ceph("fs", "volume", "create", name)
        until("the file system is active", lambda: "up:active" in self.run(CEPH, "mds", "stat"))
