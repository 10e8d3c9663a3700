"""Runs `spirula server`, and gives it disks that can fail."""
import fcntl
import http.client
import json
import os
import signal
import struct

from .checks import expect, until
from .network import Network
from .paths import BIN
from .processes import attempt, run, spawn
from .s3 import Credentials

ROOT = Credentials("ROOTROOTROOT", "secretsecretsecret")
# The ioctl of ext4 after which all I/O fails, with the flag that drops what has not reached the device.
SHUTDOWN, WITHOUT_FLUSH = 0x8004587D, 2


class LoopDisk:
    """A file system of its own, on a loop device."""

    def __init__(self, path, gib=2):
        self.path, self.image, self.gib = path, f"{path}.img", gib
        os.makedirs(path)
        self.insert_new()

    def insert_new(self):
        with open(f"{self.image}.new", "wb") as image:
            image.truncate(self.gib << 30)
        os.replace(image.name, self.image)
        run("mkfs.ext4", "-q", "-m0", "-E", "assume_storage_prezeroed=1", self.image)
        self.mount()

    def mount(self):
        run("mount", "-o", "loop", self.image, self.path)

    def unmount(self):
        until(f"nothing uses {self.path}", lambda: attempt("umount", self.path).returncode == 0, 90, 0.3)

    def fail(self):
        descriptor = os.open(self.path, os.O_RDONLY)
        fcntl.ioctl(descriptor, SHUTDOWN, struct.pack("I", WITHOUT_FLUSH))
        os.close(descriptor)

    def close(self):
        attempt("fsfreeze", "--unfreeze", self.path)
        attempt("umount", "--lazy", self.path)


class Server:
    """One machine's process. Its output is appended to the file `log`."""

    def __init__(self, log, directories, *options, address="127.0.0.1", port=7480, network=Network(False)):
        self.log, self.directories, self.options = log, list(directories), list(options)
        self.address, self.port, self.network, self.process = address, port, network, None

    def command(self):
        keys = ["--access-key", ROOT.access, "--secret-key", ROOT.secret]
        return [f"{BIN}/spirula", "server", "--port", str(self.port), *keys, *self.options, *self.directories]

    def launch(self):
        with self.network.inside():
            self.process = spawn(self.log, *self.command())

    def start(self):
        self.launch()
        until("S3 answers", self.is_ready, 180, 0.1, self.last_lines)
        return self

    def is_ready(self):
        expect(self.process.poll() is None, f"the server has ended: {self.last_lines()}")
        return self.request("GET", "/minio/health/ready", signed=False)[0] == 200

    def request(self, method, path, body=None, signed=True, timeout=60):
        """Returns the status and the body of the answer. The status is 0 if there is none."""
        host = f"{self.address}:{self.port}"
        connection = http.client.HTTPConnection(host, timeout=timeout)
        try:
            connection.request(method, path, body, ROOT.sign(host, method, path, "", {}) if signed else {})
            answer = connection.getresponse()
            return answer.status, answer.read()
        except (OSError, http.client.HTTPException):
            return 0, b""
        finally:
            connection.close()

    def stop(self, how=signal.SIGTERM):
        if self.process:
            self.process.send_signal(how)
            self.process.wait(60)

    def kill(self):
        self.stop(signal.SIGKILL)

    def output(self):
        with open(self.log, errors="replace") as log:
            return log.read()

    def last_lines(self):
        return self.output()[-1500:]

    def survives(self, unit):
        """Returns the server's last statement about lost disks or hosts."""
        lines = [line.split(";")[0] for line in self.output().splitlines() if line.startswith("survives")]
        return ["", *(line for line in lines if unit in line)][-1]

    def conf(self):
        """Returns the ceph.conf that the server has named last."""
        until("the server names its ceph.conf", lambda: "CEPH_CONF=" in self.output(), 60, 0.1)
        return self.output().rsplit("CEPH_CONF=", 1)[1].splitlines()[0]


def ask(client, prefix, **arguments):
    """Returns the parsed answer of a monitor command through a client of python3-rados, or {} if it fails."""
    code, output, _ = client.mon_command(json.dumps({"prefix": prefix, "format": "json", **arguments}), b"")
    return json.loads(output) if code == 0 and output else {}
