"""The servers on both sides of a replication. Each one can be killed, and started again with the same data and port."""
import contextlib
import functools
import json
import os
import platform
import shutil
import signal
import ssl

from harness.checks import expect, until
from harness.paths import BIN, CHECKOUT
from harness.ports import listens
from harness.processes import attempt, run, spawn, used_cpu_seconds
from harness.s3 import Client, Credentials
from harness.upstream import CephCluster

# Garage needs keys of this form.
ROOT = Credentials(f"GK{1:024}", f"{1:064}")
PROGRAMS = f"{CHECKOUT}/target/programs"
ENVIRONMENT = {name: value for name, value in os.environ.items() if not name.startswith("AWS_")}
ENVIRONMENT |= {"PATH": f"{os.environ['PATH']}:{PROGRAMS}/conda/bin:{PROGRAMS}/radosgw/usr/bin"}


def environment_of(keys):
    return ENVIRONMENT | {"AWS_ACCESS_KEY_ID": keys.access, "AWS_SECRET_ACCESS_KEY": keys.secret}


@functools.cache
def sdk_client(port, authority):
    return ROOT.boto3_client(port, authority=authority, max_pool_connections=16, read_timeout=180)


class S3Server(contextlib.AbstractContextManager):
    """A process that serves S3 from a directory. `ports` yields unused ports, and `tls` is a `Certificate`."""

    has_versions = has_tags = has_locks = True
    # Whether a DELETE adds no delete marker if the key has no current object.
    merges_markers = False

    def __init__(self, directory, ports, tls=None):
        self.directory, self.ports, self.port = directory, ports, next(ports)
        self.log, self.process, self.environment = f"{directory}.log", None, environment_of(ROOT)
        self.use_tls(tls)
        os.makedirs(directory, exist_ok=True)

    def use_tls(self, tls):
        """Sets the certificate for the next start, or none."""
        self.tls, self.url = tls, f"{'https' if tls else 'http'}://127.0.0.1:{self.port}"
        self.client = Client(ROOT, self.port, tls and ssl.create_default_context(cafile=tls.certificate))

    def __enter__(self):
        try:
            self.create()
            return self.start()
        except BaseException:
            self.close()
            raise

    def __exit__(self, *error):
        self.close()

    def create(self):
        """Prepares the first start."""

    def command(self):
        raise NotImplementedError

    def start(self):
        self.process = spawn(self.log, *self.command(), env=self.environment, cwd=self.directory)
        until(f"{type(self).__name__} answers", self.is_ready, 240, 0.3, self.last_lines)
        return self

    def is_ready(self):
        expect(self.process.poll() is None, f"{type(self).__name__} has ended: {self.last_lines()}")
        return self.client.attempt("GET", "")[0] == 200

    def last_lines(self):
        with open(self.log, errors="replace") as log:
            return log.read()[-1500:]

    def kill(self):
        if self.process:
            self.process.kill()
            self.process.wait()

    def close(self):
        self.kill()

    @contextlib.contextmanager
    def paused(self):
        self.process.send_signal(signal.SIGSTOP)
        try:
            yield
        finally:
            self.process.send_signal(signal.SIGCONT)

    def cpu_seconds(self):
        return used_cpu_seconds(self.process.pid)

    def stores(self, text):
        """Returns whether any of the server's files has a text."""
        return attempt("grep", "-rqF", "--devices=skip", text, self.directory).returncode == 0

    def sdk(self):
        return sdk_client(self.port, self.tls and self.tls.certificate)

    def create_bucket(self, name, versioned=False, locked=False):
        self.client.send("PUT", name, headers={"x-amz-bucket-object-lock-enabled": "true"} if locked else {})
        if versioned and not locked:
            document = "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>"
            self.client.send("PUT", name, {"versioning": ""}, document.encode())


class Certificate:
    """A self-signed certificate for 127.0.0.1, under the file names that MinIO expects."""

    def __init__(self, directory):
        os.makedirs(directory)
        self.directory, self.certificate, self.key = directory, f"{directory}/public.crt", f"{directory}/private.key"
        subject = ["-subj", "/CN=target", "-addext", "subjectAltName=IP:127.0.0.1"]
        files = ["-keyout", self.key, "-out", self.certificate]
        run("openssl", "req", "-x509", "-newkey", "rsa:2048", "-nodes", "-days", "2", *subject, *files)


class Source(S3Server):
    """A Spirula whose buckets are replicated to the target `copy`."""

    def admin_options(self):
        raise NotImplementedError

    def admin(self, *words, keys=ROOT):
        return run(f"{BIN}/radosgw-admin", *self.admin_options(), *words, env=environment_of(keys), timeout=1800)

    def add_target(self, url, *options, keys=ROOT):
        self.admin("replication", "target", "add", "--target=copy", f"--url={url}", "--uid=admin", *options, keys=keys)

    def modify_target(self, *options, keys=ROOT):
        self.admin("replication", "target", "modify", "--target=copy", *options, keys=keys)

    def replicate(self, bucket, to=None, **destination):
        rule = {"Priority": 1, "Status": "Enabled", "Filter": {}, "DeleteMarkerReplication": {"Status": "Enabled"}}
        rule["Destination"] = {"Bucket": f"arn:aws:s3:::{to or bucket}", **destination}
        configuration = {"Role": "arn:aws:iam:::role/copy", "Rules": [rule]}
        self.sdk().put_bucket_replication(Bucket=bucket, ReplicationConfiguration=configuration)

    def resync(self, bucket):
        self.admin("bucket", "replication", "resync", f"--bucket={bucket}")

    def statuses(self):
        return {status["bucket"]: status for status in json.loads(self.admin("bucket", "replication", "status"))}

    def await_statuses(self, what, condition, limit=300):
        """Waits until the statuses, by the names of their buckets, fulfill a condition."""
        until(what, lambda: condition(self.statuses()), limit, 3, self.statuses)

    def await_current(self):
        self.await_statuses("the copies are current", lambda found: {s["state"] for s in found.values()} == {"current"})

    def wipe(self):
        self.kill()
        shutil.rmtree(self.directory)
        os.makedirs(self.directory)


class Standalone(Source):
    def command(self):
        keys = ["--access-key", ROOT.access, "--secret-key", ROOT.secret]
        return [f"{BIN}/radosgw", *self.admin_options(), "--rgw-frontends", f"endpoint=127.0.0.1:{self.port}", *keys]

    def admin_options(self):
        return ["--standalone", f"{self.directory}/s3"]


class SpirulaServer(Source):
    """`spirula server` with two disks."""

    def create(self):
        self.options = ["--port", str(self.port), "--console-port", str(next(self.ports))]
        self.options += ["--mon-port", str(next(self.ports)), "--access-key", ROOT.access, "--secret-key", ROOT.secret]
        for _ in range(7):  # The monitors have eight ports.
            next(self.ports)

    def command(self):
        disks = [f"{self.directory}/disk{number}" for number in (1, 2)]
        for disk in disks:
            os.makedirs(disk, exist_ok=True)
        self.environment["XDG_STATE_HOME"] = f"{self.directory}/state"
        return [f"{BIN}/spirula", "server", *self.options, *disks]

    def admin_options(self):
        return ["-c", f"{self.directory}/disk1/ceph.conf"]


class Minio(S3Server):
    merges_markers = True

    def command(self):
        self.environment |= {"MINIO_ROOT_USER": ROOT.access, "MINIO_ROOT_PASSWORD": ROOT.secret}
        self.environment |= {"MINIO_UPDATE": "off", "MINIO_CALLHOME_ENABLE": "off", "MINIO_BROWSER": "off"}
        certificates = self.tls.directory if self.tls else f"{self.directory}/certs"
        return ["minio", "server", "data", "--quiet", f"--address=127.0.0.1:{self.port}", f"--certs-dir={certificates}"]

    def mc(self, *words):
        """Runs MinIO's client, for which this server has the alias `minio`."""
        alias = self.url.replace("//", f"//{ROOT.access}:{ROOT.secret}@")
        return run("mc", "--config-dir", f"{self.directory}.mc", *words, env=ENVIRONMENT | {"MC_HOST_minio": alias})


class Radosgw(S3Server):
    """Upstream's gateway, on a cluster of the Ceph on the PATH with one OSD."""

    merges_markers = True

    def create(self):
        pools = {"osd pool default size": 1, "osd pool default min size": 1, "osd pool default pg num": 1}
        self.cluster = CephCluster(f"{self.directory}/ceph", pools | {"osd pool default pgp num": 1})
        self.cluster.start(osds=1)
        self.cluster.kill("mgr.x")  # The gateway needs no manager, whose start takes much CPU time.
        keys = ["--access-key", ROOT.access, "--secret", ROOT.secret]
        self.cluster.run("radosgw-admin", "user", "create", "--uid", "admin", "--display-name", "admin", *keys)

    def command(self):
        if not shutil.which("radosgw"):
            self.environment["LD_LIBRARY_PATH"] = f"{PROGRAMS}/radosgw/usr/lib/{platform.machine()}-linux-gnu"
        frontend = f"endpoint=127.0.0.1:{self.port}"
        if self.tls:
            frontend = f"ssl_{frontend} ssl_certificate={self.tls.certificate} ssl_private_key={self.tls.key}"
        options = ["--rgw-frontends", f"beast {frontend}", "--rgw-thread-pool-size", "32"]
        return ["radosgw", "-f", "-c", self.cluster.conf, *options]

    def close(self):
        self.kill()
        self.cluster.destroy()


class Garage(S3Server):
    has_versions = has_tags = has_locks = False

    def create(self):
        rpc = f"127.0.0.1:{next(self.ports)}"
        settings = {"metadata_dir": "meta", "data_dir": "data", "replication_factor": 1, "rpc_secret": ROOT.secret}
        settings |= {"rpc_bind_addr": rpc, "rpc_public_addr": rpc, "db_engine": "sqlite"}
        settings |= {"s3_api.s3_region": "us-east-1", "s3_api.api_bind_addr": f"127.0.0.1:{self.port}"}
        with open(f"{self.directory}/garage.toml", "w") as file:
            file.writelines(f"{name} = {json.dumps(value)}\n" for name, value in settings.items())
        self.environment |= {"GARAGE_CONFIG_FILE": file.name, "RUST_LOG": "warn"}

        def garage(*words):
            return run("garage", *words, env=self.environment, cwd=self.directory)

        self.process = spawn(self.log, *self.command(), env=self.environment, cwd=self.directory)
        until("Garage listens", lambda: listens(self.port), 60)
        garage("layout", "assign", "-z", "zone", "-c", "10G", garage("node", "id", "-q").split("@")[0])
        garage("layout", "apply", "--version", "1")
        garage("key", "import", "--yes", ROOT.access, ROOT.secret)
        garage("key", "allow", "--create-bucket", ROOT.access)
        self.kill()

    def command(self):
        return ["garage", "server"]


class Seaweed(S3Server):
    def create(self):
        self.options = [f"-s3.port={self.port}", f"-s3.port.grpc={next(self.ports)}", "-s3.port.iceberg=0"]
        for service in ("master", "volume", "filer"):
            self.options += [f"-{service}.port={next(self.ports)}", f"-{service}.port.grpc={next(self.ports)}"]

    def command(self):
        local = ["-ip=127.0.0.1", "-ip.bind=127.0.0.1", "-s3.localSocket=s3.sock", "-filer.localSocket=filer.sock"]
        quiet = ["-master.telemetry=false", "-volume.max=100"]
        return ["weed", "-logtostderr", "server", "-s3", "-dir=.", *local, *quiet, *self.options]


SOURCES = {"server": SpirulaServer, "standalone": Standalone}
TARGETS = {"minio": Minio, "radosgw": Radosgw, "garage": Garage, "seaweedfs": Seaweed}
