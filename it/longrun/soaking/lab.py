"""The hosts of it/system/hosts/lab, with their disks and their network cables."""
import contextlib
import fcntl
import glob
import os
import re
import signal
import struct

from harness.checks import expect, until
from harness.network import CLONE_NEWNET, LIBC
from harness.paths import CHECKOUT
from harness.processes import attempt, run

PROGRAM = f"{CHECKOUT}/it/system/hosts/lab"
# The address of this machine on the hosts' network.
CLIENTS = "10.99.0.254"
# The limit of each command and each wait, in seconds.
PATIENCE = 600
EXT4_IOC_SHUTDOWN, NO_LOG_FLUSH = 0x8004587D, 2
# In a container, systemd mounts no disks of /etc/fstab, and the address comes late. The route leads to kernel-guest.
BOOT_UNIT = f"""[Unit]
Before=network-online.target
[Service]
Type=oneshot
RemainAfterExit=yes
ExecStart=mount --all
ExecStart=sh -c 'until ip route replace 10.128.0.0/9 via {CLIENTS}; do sleep 0.5; done'
[Install]
WantedBy=network-online.target
"""


def loop_devices(file):
    return run("losetup", "--noheadings", "--output=NAME", "--associated", file).split()


def fail_file_system(directory):
    """Makes all I/O on an ext4 file system fail. It loses the data that was not synced."""
    descriptor = os.open(directory, os.O_RDONLY)
    try:
        fcntl.ioctl(descriptor, EXT4_IOC_SHUTDOWN, struct.pack("I", NO_LOG_FLUSH))
    finally:
        os.close(descriptor)


def is_mounted(device):
    """Returns whether any process in any mount namespace still holds the file system."""
    return os.path.exists(f"/sys/fs/ext4/{os.path.basename(device)}")


class Lab:
    """The hosts h1 to h4, whose files are in `directory`."""

    def __init__(self, directory):
        self.directory, self.network = directory, None
        self.hosts = [Host(self, number) for number in range(1, 5)]

    def call(self, *words, timeout=PATIENCE, **options):
        return run(PROGRAM, self.directory, *map(str, words), timeout=timeout, **options)

    def create(self, cache):
        """Creates the directory. The hosts' root file system is the one in `cache`, which is made if it is missing."""
        run(PROGRAM, cache, "root", timeout=3 * PATIENCE)
        os.makedirs(self.directory)
        os.symlink(f"{cache}/root", f"{self.directory}/root")

    def enter(self):
        """Moves this thread, and the threads and processes that it starts, to the network of the running hosts."""
        self.network = self.call("client", "ip", "netns", "identify").strip()
        with open(f"/run/netns/{self.network}") as namespace:
            expect(LIBC.setns(namespace.fileno(), CLONE_NEWNET) == 0, f"cannot enter the network {self.network}")
        # A killed host closes no connections. Keepalives tell an S3 client about it when the host is back.
        settings = ["ip_forward=1", "tcp_keepalive_time=5", "tcp_keepalive_intvl=5", "tcp_keepalive_probes=120"]
        run("sysctl", *(f"net.ipv4.{setting}" for setting in settings))

    def processes(self):
        """Returns the pid of each running daemon by its host and its unit, such as ("h1", "ceph-osd@0")."""
        found = {}
        for pid in filter(str.isdigit, os.listdir("/proc")):
            with contextlib.suppress(OSError), open(f"/proc/{pid}/cgroup") as groups:
                unit = re.search(rf"/{self.network}/(h\d)/.*/(ceph-\w+@.*|spirula)\.service", groups.read())
                if unit and os.readlink(f"/proc/{pid}/exe").endswith("/java"):
                    found[unit.groups()] = int(pid)
        return found

    def save_journals(self, directory):
        for host in self.hosts:
            with open(f"{directory}/{host.name}.log", "w") as f:
                f.write(host.journal())

    def destroy(self):
        """Ends the hosts, whose mounts end with them, and deletes their disks."""
        try:
            self.call("destroy")
        finally:
            for file in glob.glob(f"{self.directory}/disk-*"):
                for device in loop_devices(file):
                    run("losetup", "--detach", device)
                os.remove(file)


class Host:
    def __init__(self, lab, number):
        self.lab, self.number, self.name, self.address = lab, number, f"h{number}", f"10.99.0.{number}"

    def run(self, *words, **options):
        return self.lab.call("run", self.number, *words, **options)

    def append(self, file, text):
        self.run("tee", "--append", file, input=text)

    def copy(self, file):
        """Copies a file to the host, and returns its path there."""
        self.lab.call("copy", self.number, file, target := f"/root/{os.path.basename(file)}")
        return target

    def journal(self):
        """Returns the system's log, also while the host is down."""
        directory = f"{self.lab.directory}/{self.name}/upper/var/log/journal"
        return attempt("journalctl", "--merge", "--directory", directory, errors="replace").stdout

    def add_disk(self, mib):
        with open(file := f"{self.lab.directory}/disk-{self.name}-{len(self.disks())}", "w") as f:
            f.truncate(mib << 20)
        run("losetup", "--find", file)

    def disks(self):
        files = sorted(glob.glob(f"{self.lab.directory}/disk-{self.name}-*"))
        return [device for file in files for device in loop_devices(file)]

    def start(self):
        self.lab.call("start", self.number, *self.disks())

    def install(self, package):
        self.append("/etc/systemd/system/lab.service", BOOT_UNIT)
        self.run("systemctl", "enable", "--now", "lab")
        self.run("dpkg", "--install", self.copy(package))

    def daemons(self):
        """Returns the pid of each running daemon by its unit."""
        return {unit: pid for (host, unit), pid in self.lab.processes().items() if host == self.name}

    def signal_daemons(self, number):
        for pid in self.daemons().values():
            os.kill(pid, number)

    def set_connected(self, connected):
        """Passes or drops all packets of the host. Its interface stays up."""
        run("ip", "link", "set", f"vb-{self.name}", *(["master", "hosts"] if connected else ["nomaster"]))

    def fail_disk(self, device):
        directory = self.run("findmnt", "--first-only", "--noheadings", "--output=TARGET", device).strip()
        with open(f"{self.lab.directory}/{self.name}/pid") as f:
            systemd = run("ps", "-o", "pid=", "--ppid", f.read().strip()).strip()
        path = f"/proc/{systemd}/root{directory}"
        expect(os.stat(path).st_dev == os.stat(device).st_rdev, f"{path} is not on {device}")
        fail_file_system(path)

    def cut_power(self):
        """Ends the host without a word to its peers. Its disks lose the data that was not synced."""
        self.signal_daemons(signal.SIGSTOP)
        run("ip", "link", "delete", f"vb-{self.name}")
        for device in self.disks():
            self.fail_disk(device)
        self.lab.call("kill", self.number)
        until("the disks are unmounted", lambda: not any(map(is_mounted, self.disks())), PATIENCE)
