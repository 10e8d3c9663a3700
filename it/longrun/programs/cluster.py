"""The cluster and the checks that all parts of it/longrun/integrations use."""
import json
import os
import shutil
import socket
import subprocess
import time

BIN = os.path.abspath(os.path.dirname(__file__) + "/../../tools/target/spirula/bin")
CEPH = "/usr/bin/ceph"  # upstream's
MIB = 1 << 20
PATIENCE_SECONDS = 300
ACCESS_KEY, SECRET_KEY = "INTEGRATIONSACCESSKEY", "integrationssecretkey"


class Failure(Exception):
    pass


def require(condition, what):
    if not condition:
        raise Failure(what)


def equal(found, expected, what):
    require(found == expected, f"{what}: expected {str(expected)[:300]}, found {str(found)[:300]}")


def refused(error, what, action):
    """Requires that action() raises the error."""
    try:
        action()
    except error:
        return
    raise Failure(f"{what} was not refused")


def until(what, condition):
    end = time.monotonic() + PATIENCE_SECONDS
    while not condition():
        require(time.monotonic() < end, f"gave up waiting until {what}")
        time.sleep(1)


def passed(what):
    print(f"  {what}")


def free_port():
    with socket.socket() as probe:
        probe.bind(("127.0.0.1", 0))
        return probe.getsockname()[1]


def listens(port):
    with socket.socket() as probe:
        return probe.connect_ex(("127.0.0.1", port)) == 0


def s3_client(port, **options):
    """Returns a client of the gateways' first user that does not repeat requests."""
    import boto3  # Only some checks need it.
    import botocore.config
    config = botocore.config.Config(retries={"total_max_attempts": 1}, proxies={}, **options)
    return boto3.client("s3", endpoint_url=f"http://127.0.0.1:{port}", aws_access_key_id=ACCESS_KEY,
                        aws_secret_access_key=SECRET_KEY, region_name="us-east-1", config=config)


class Cluster:
    """A cluster of vstart and the processes around it. Spirula's programs come first on their PATH."""

    def __init__(self, directory, keep):
        self.directory, self.keep, self.conf = directory, keep, f"{directory}/cluster/ceph.conf"
        self.processes = []
        self.environment = os.environ | {"CEPH_CONF": self.conf, "PATH": f"{BIN}:{os.environ['PATH']}",
                                         "no_proxy": "127.0.0.1"}

    def __enter__(self):
        return self

    def __exit__(self, *_):
        for process in self.processes:
            self.stop(process)
        if os.path.exists(self.conf):
            self.run("vstart", "stop")
        if self.keep:
            print(f"  the logs are in {self.directory}")
        else:
            shutil.rmtree(self.directory)

    def start(self, *options):
        self.run("vstart", "start", "--dir", os.path.dirname(self.conf), *options)

    def attempt(self, *command):
        return subprocess.run(command, capture_output=True, text=True, timeout=PATIENCE_SECONDS, env=self.environment)

    def run(self, *command):
        done = self.attempt(*command)
        require(done.returncode == 0, f"{' '.join(command)} failed:\n{done.stdout}{done.stderr}")
        return done.stdout

    def ceph(self, *words):
        """Runs a command, and returns its answer in JSON, if it has one."""
        output = self.run(CEPH, "--format", "json", *words).strip()
        return json.loads(output) if output.startswith(("{", "[")) else output

    def write(self, name, text):
        with open(f"{self.directory}/{name}", "w") as file:
            file.write(text)
        return file.name

    def spawn(self, name, *command):
        with open(f"{self.directory}/{name}.log", "a") as log:
            self.processes.append(subprocess.Popen(command, stdout=log, stderr=log, env=self.environment))
        return self.processes[-1]

    def log(self, name):
        with open(f"{self.directory}/{name}.log") as file:
            return file.read()

    def stop(self, process):
        process.terminate()
        process.wait(PATIENCE_SECONDS)

    def gateway(self, name, port, *options):
        """Starts an S3 gateway with its admin socket beside those of the other daemons, and returns its process."""
        process = self.spawn(name, "radosgw", "-n", "client.admin", "--rgw-frontends", f"endpoint=127.0.0.1:{port}",
                             "--access-key", ACCESS_KEY, "--secret-key", SECRET_KEY,
                             "--admin-socket", self.socket(name), *options)
        until(f"{name} listens", lambda: process.poll() is not None or listens(port))
        require(process.poll() is None, f"{name} ended:\n{self.log(name)}")
        return process

    def socket(self, daemon):
        return f"{self.directory}/cluster/run/{daemon}.asok"

    def rbd_pool(self, name):
        self.ceph("osd", "pool", "create", name, "4")
        self.run("rbd", "pool", "init", name)

    def file_system(self, name):
        self.ceph("fs", "volume", "create", name)
        until("the file system is active", lambda: "up:active" in self.run(CEPH, "mds", "stat"))
