"""S3 servers that run as one process: Spirula's standalone gateway, `spirula server`, and their peers.

The peers come from conda-forge. They listen only on 127.0.0.1, and their telemetry is off.
"""
import json
import os
import shutil
import subprocess
import time

from harness.checks import Failure, expect, until
from harness.console import say
from harness.paths import BIN, CHECKOUT
from harness.ports import free_port, listens
from harness.processes import attempt, run, spawn, used_cpu_seconds

from s3_load import BUCKET, USER, S3Client

PACKAGES = ["minio-server=2025.01.20.14.49.07", "seaweedfs=4.18", "garage=2.2.0"]
PEERS = f"{CHECKOUT}/it/system/target/s3-peers"
DISKS = [f"data/disk{number}" for number in range(1, 5)]
REST_SECONDS_MAX = 30


def install_peers(prefix=PEERS, program="garage", packages=PACKAGES):
    if not os.path.exists(f"{prefix}/bin/{program}"):
        expect(shutil.which("micromamba"), "the other servers come from conda-forge: install micromamba")
        channel = ["--override-channels", "-c", "conda-forge"]
        run("micromamba", "create", "-y", "-p", prefix, *channel, *packages, timeout=1800)


class S3Server:
    """A server with the keys of `USER`. Subclasses have `title`, and `command`, which also writes the configuration.

    The end of a `with` statement stops the server, and removes its directory.
    """

    environment, serves_tls = {}, False

    def __init__(self, directory):
        self.directory, self.process, self.client = f"{directory}/{self.title}", None, None

    def __enter__(self):
        os.makedirs(f"{self.directory}/data")
        return self

    def __exit__(self, failure, *_):
        self.stop()
        if failure and self.process:
            print(f"The log of {self.title} ends with:", run("tail", f"{self.directory}/log"), sep="\n")
        shutil.rmtree(self.directory)

    def start(self, tls=False):
        """Starts the server, and waits until it stores objects in `BUCKET`."""
        is_new = self.client is None
        self.client = S3Client(free_port(), self.make_certificate() if tls else None)
        command, log = self.command(self.client.port, tls), f"{self.directory}/log"
        self.process = spawn(log, *command, cwd=self.directory, env=os.environ | self.environment)
        until(f"{self.title} listens", lambda: listens(self.client.port), 120, 0.2)
        if is_new:
            self.prepare()
            self.retry(self.client.create_bucket)
        self.retry(lambda: self.client.fill(["ready"], 1, 1, BUCKET))

    def fill(self, keys, size, connections):
        self.client.fill(keys, size, connections)

    def prepare(self):
        """Completes the set-up of a new server that runs."""

    def retry(self, request):
        failures = []

        def succeeds():
            try:
                request()
                return True
            except (Failure, OSError) as failure:
                failures.append(failure)

        until(f"{self.title} serves requests", succeeds, 120, 0.3, lambda: failures[-1])

    def await_rest(self):
        """Waits until the background work, such as compiling or packing, takes less than a fifth of a processor."""
        for _ in range(REST_SECONDS_MAX * 4):
            before = used_cpu_seconds(self.process.pid)
            time.sleep(0.25)
            if used_cpu_seconds(self.process.pid) - before < 0.05:
                return
        say(f"{self.title} is still busy, and slows the next round of its peer")

    def make_certificate(self):
        os.mkdir(f"{self.directory}/tls")
        key, certificate = f"{self.directory}/tls/private.key", f"{self.directory}/tls/public.crt"
        names = ["-subj", "/CN=localhost", "-addext", "subjectAltName=IP:127.0.0.1"]
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-keyout", key, "-out", certificate, *names)
        return certificate

    def write(self, name, text):
        with open(f"{self.directory}/{name}", "w") as f:
            f.write(text)

    def daemon_pids(self):
        return [self.process.pid]

    def stop(self):
        if self.process:
            self.process.terminate()
            try:
                self.process.wait(30)
            except subprocess.TimeoutExpired:
                self.process.kill()
                self.process.wait()


class StandaloneGateway(S3Server):
    title, serves_tls = "Spirula", True

    def command(self, port, tls):
        frontend = f"endpoint=127.0.0.1:{port}"
        if tls:
            frontend = f"ssl_{frontend} ssl_certificate=tls/public.crt ssl_private_key=tls/private.key"
        keys = ["--access-key", USER.access, "--secret-key", USER.secret]
        return [f"{BIN}/radosgw", "--standalone", "data", "--rgw-frontends", frontend, *keys]


class Minio(S3Server):
    """MinIO with its defaults: it syncs an object's files before it answers, but not their directory."""

    title, serves_tls, drives = "MinIO", True, "data"
    environment = {"MINIO_ROOT_USER": USER.access, "MINIO_ROOT_PASSWORD": USER.secret}
    environment |= {"MINIO_UPDATE": "off", "MINIO_CALLHOME_ENABLE": "off", "MINIO_BROWSER": "off"}

    def command(self, port, tls):
        certificates = ["--certs-dir", "tls" if tls else "no-tls"]
        return [f"{PEERS}/bin/minio", "server", self.drives, "--quiet", "--address", f"127.0.0.1:{port}", *certificates]


class FourDiskMinio(Minio):
    """MinIO with four drives, for which it chooses 2+2. MINIO_CI_CD permits drives on the root file system."""

    drives, environment = "data/disk{1...4}", Minio.environment | {"MINIO_CI_CD": "1"}

    def lose_disk(self):
        """Puts a file in the place of a drive, because MinIO would refill a directory."""
        os.rename(f"{self.directory}/{DISKS[-1]}", f"{self.directory}/lost")
        self.write(DISKS[-1], "")


class FourDiskServer(S3Server):
    """`spirula server` with four directories, for which it chooses 2+2."""

    title = "Spirula"

    def command(self, port, _):
        disks = [f"{self.directory}/{disk}" for disk in DISKS]
        for disk in disks:
            os.makedirs(disk, exist_ok=True)
        first = next(first for first in range(27500, 28000, 10) if not any(map(listens, range(first, first + 10))))
        options = ["--public-addr", "127.0.0.1", "--rgw-frontends", f"endpoint=127.0.0.1:{port}"]
        options += ["--console-port", str(first), "--mon-port", str(first + 1)]
        return [f"{BIN}/spirula", "server", *options, "--access-key", USER.access, "--secret-key", USER.secret, *disks]

    def pack_small_objects(self):
        run(f"{BIN}/radosgw-admin", "-c", f"{self.directory}/{DISKS[0]}/ceph.conf", "gc", "process", "--include-all")

    def lose_disk(self):
        os.rename(f"{self.directory}/{DISKS[-1]}", f"{self.directory}/lost")


class SeaweedFs(S3Server):
    """SeaweedFS with its defaults: it syncs nothing before it answers."""

    title = "SeaweedFS"

    def command(self, port, _):
        keys = {"accessKey": USER.access, "secretKey": USER.secret}
        identity = {"name": "bench", "credentials": [keys], "actions": ["Admin", "Read", "Write", "List"]}
        self.write("s3.json", json.dumps({"identities": [identity]}))
        options = {"dir": "data", "ip": "127.0.0.1", "ip.bind": "127.0.0.1", "master.telemetry": "false"}
        options |= {"s3.config": "s3.json", "s3.ip.bind": "127.0.0.1", "s3.port": port, "s3.port.iceberg": 0}
        options |= {"s3.localSocket": "s3.sock", "filer.localSocket": "filer.sock", "s3.port.grpc": free_port()}
        # The parts expect each other's gRPC at the HTTP port plus 10,000.
        ports = (port for port in range(19000, 22000) if not listens(port) and not listens(port + 10000))
        options |= {f"{part}.port": next(ports) for part in ("master", "volume", "filer")}
        options |= {"volume.max": 500, "master.volumeSizeLimitMB": 1024, "volume.preStopSeconds": 0}
        return [f"{PEERS}/bin/weed", "-logtostderr", "server", "-s3", *(f"-{k}={v}" for k, v in options.items())]

    def fill(self, keys, size, connections):
        """Repeats failed parts: version 4.18 answers some uploads with 500 in its first seconds."""
        for start in range(0, len(keys), 1000):
            self.retry(lambda: self.client.fill(keys[start : start + 1000], size, connections))


class Garage(S3Server):
    """Garage with its options for durable writes. It does not log each request."""

    title, environment, syncs = "Garage", {"RUST_LOG": "warn"}, True

    def command(self, port, _):
        rpc = f"127.0.0.1:{free_port()}"
        options = {"metadata_dir": f"{self.directory}/meta", "data_dir": f"{self.directory}/data", "db_engine": "lmdb"}
        options |= {"metadata_fsync": self.syncs, "data_fsync": self.syncs, "replication_factor": 1}
        options |= {"rpc_bind_addr": rpc, "rpc_public_addr": rpc, "rpc_secret": USER.secret}
        options |= {"s3_api.s3_region": "us-east-1", "s3_api.api_bind_addr": f"127.0.0.1:{port}"}
        self.write("garage.toml", "".join(f"{name} = {json.dumps(value)}\n" for name, value in options.items()))
        return self.garage("server")

    def fill(self, keys, size, connections):
        """Does without the syncs, with which Garage stores only about a hundred objects a second."""
        self.restart(syncs=False)
        super().fill(keys, size, connections)
        self.restart(syncs=True)

    def restart(self, syncs):
        self.stop()
        self.syncs = syncs
        self.start()

    def garage(self, *words):
        return [f"{PEERS}/bin/garage", "-c", f"{self.directory}/garage.toml", *words]

    def prepare(self):
        until("Garage answers", lambda: attempt(*self.garage("status")).returncode == 0, 60, 0.3)
        node = run(*self.garage("node", "id", "-q")).split("@")[0]
        run(*self.garage("layout", "assign", "-z", "bench", "-c", "100G", node))
        run(*self.garage("layout", "apply", "--version", "1"))
        run(*self.garage("key", "import", "--yes", "-n", "bench", USER.access, USER.secret))
        run(*self.garage("key", "allow", "--create-bucket", USER.access))
