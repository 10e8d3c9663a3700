"""The steps of the run, with the commands of docs/operate/upgrade.md. The users go on during all of them."""
import os
import signal
import time

from harness.checks import expect, until
from harness.console import say
from harness.processes import attempt, run, spawn

from soaking.lab import PATIENCE, PROGRAM

STEPS = ["halfway", "resume", "refusals", "second_zone", "adopt"]
OPERATIONS = 40


class Package:
    def __init__(self, file):
        self.file, self.version = file, run("dpkg-deb", "--field", file, "Version").strip()


class Steps:
    """Each step is a method that returns the text for the table."""

    def __init__(self, sites, load, old, new, results):
        self.sites, self.east, self.load, self.old, self.new = sites, sites.east, load, old, new
        self.log = f"{results}/upgrade.log"

    def run(self, step):
        began = time.monotonic()
        text = getattr(self, step)()
        self.sites.await_redundancy()
        self.load.await_operations(OPERATIONS)
        self.load.await_sync()
        return f"{text}; {(time.monotonic() - began) / 60:.1f} minutes"

    def halfway(self):
        """Kills the command after the first host. Each version then leads the monitors and serves the files in turn."""
        first, second, _ = self.east.hosts
        command = self.start_upgrade(self.east, self.new)
        self.await_during(command, "the first host has the package", lambda: installed(first) == self.new.version)
        for pid in commands_of(command.pid):
            os.kill(pid, signal.SIGKILL)
        expect(command.wait(PATIENCE) != 0, "the command was not killed")
        self.sites.await_redundancy()
        self.expect_versions(self.east, [self.new, self.old, self.old])
        primaries = {pg["acting_primary"] for pg in self.east.json("pg", "dump", "pgs")["pg_stats"]}
        expect(primaries == set(self.east.osds), f"only the OSDs {primaries} are primaries")
        for host in (first, second):
            say(f"  {host.name} leads")
            if host is second:
                first.run("systemctl", "stop", f"ceph-mon@{first.name}")
            until(f"{host.name} leads", lambda host=host: self.east.leader() == host.name, PATIENCE)
            if not self.serves_files(host):
                until("an MDS stands by", lambda: self.east.ask("fs dump")["standbys"], PATIENCE)
                self.east.command("mds fail", role_or_gid="files:0")
                until(f"{host.name} serves the files", lambda host=host: self.serves_files(host), PATIENCE)
            self.load.await_operations(OPERATIONS)
        first.run("systemctl", "start", f"ceph-mon@{first.name}")
        self.sites.await_redundancy()
        scrubs = [scrub() for scrub in self.sites.scrubs().values()]
        return f"{first.name} runs {self.new.version} beside {self.old.version}; {', '.join(scrubs)}"

    def resume(self):
        """Kills the second host while dpkg replaces its files, and runs the command again when the host is back."""
        host = self.east.hosts[1]
        command = self.start_upgrade(self.east, self.new)
        unpacked = f"{self.sites.lab.directory}/{host.name}/upper/usr/lib/spirula/lib"
        self.await_during(command, "dpkg unpacks", lambda: any(".dpkg-new" in name for name in os.listdir(unpacked)))
        self.sites.lab.call("kill", host.number)
        self.load.await_operations(OPERATIONS)
        host.start()
        status = host.run("dpkg-query", "--show", "--showformat=${db:Status-Status}", "spirula")
        expect(command.wait(PATIENCE) != 0, "the upgrade has not noticed the loss of a host")
        return f"{host.name} was killed with a package that was {status}; then {self.upgrade(self.east, self.new)}"

    def refusals(self):
        """Tries to go back with dpkg and apt, and to upgrade separate daemons with the new program."""
        host, before = self.east.hosts[0], self.sites.lab.processes()
        file = host.copy(self.old.file)
        for command in (
            ["dpkg", "--install", file],
            ["apt-get", "install", "--yes", "--allow-downgrades", file],
        ):
            text = self.refusal(host, *command)
            expect(self.old.version in text and self.new.version in text, f"{command} names no versions: {text}")
        text = self.refusal(host, "spirula", "upgrade", host.copy(self.new.file))
        expect("spirula adopt" in text, f"spirula upgrade does not name the next step: {text}")
        expect(self.sites.lab.processes() == before, "a daemon has restarted")
        self.expect_versions(self.east, [self.new] * 3)
        return "dpkg, apt and spirula upgrade refuse"

    def second_zone(self):
        """Upgrades the cluster of one host, and rotates the keys of both zones."""
        west = self.sites.west
        text = self.upgrade(west, self.new, "--interrupt-clients")
        self.load.await_operations(OPERATIONS)
        self.sites.zones.east.admin("keyring", "rotate")
        self.sites.zones.east.admin("ownership", "set", "--object-owner=bucket-owner")
        return f"{text}; the keys are rotated"

    def adopt(self):
        """Replaces the separate daemons of both clusters by servers. The gateways keep their own processes."""
        for cluster, options in ((self.east, []), (self.sites.west, ["--interrupt-clients"])):
            before = osds_of(cluster)
            cluster.spirula("adopt", *options, timeout=6 * PATIENCE)
            expect(osds_of(cluster) == before, "the OSDs have changed")
            for host in cluster.hosts:
                wanted = {"spirula", *([f"ceph-radosgw@rgw.{host.name}"] if host in cluster.gateways else [])}
                expect(set(host.daemons()) == wanted, f"{host.name} runs {sorted(host.daemons())}")
            self.expect_versions(cluster, [self.new] * len(cluster.hosts))
        return "each host runs a server"

    def serves_files(self, host):
        return until("an MDS is active", self.east.active_mds, PATIENCE)[0] == host.name

    def start_upgrade(self, cluster, package, *options):
        """Starts the command on the host that is upgraded last. Only the old program upgrades separate daemons."""
        host = cluster.hosts[-1]
        words = "run", str(host.number), "spirula", "upgrade", host.copy(package.file), *options
        return spawn(self.log, PROGRAM, self.sites.lab.directory, *words)

    def await_during(self, command, what, condition):
        def has_happened():
            expect(command.poll() is None, f"the upgrade has ended before {what}: see {self.log}")
            return condition()

        until(what, has_happened, 2 * PATIENCE, 0.1)

    def upgrade(self, cluster, package, *options):
        code = self.start_upgrade(cluster, package, *options).wait(6 * PATIENCE)
        expect(code == 0, f"the upgrade has failed: see {self.log}")
        self.expect_versions(cluster, [package] * len(cluster.hosts))
        return f"all hosts run {package.version}"

    def expect_versions(self, cluster, packages):
        wanted = {host.name: package.version for host, package in zip(cluster.hosts, packages)}
        found = {host.name: installed(host) for host in cluster.hosts}
        expect(found == wanted, f"the hosts have {found}")
        for kind in ("mon", "osd"):
            found = {daemon["hostname"]: daemon["spirula_version"] for daemon in cluster.ask(f"{kind} metadata")}
            expect(found == wanted, f"the daemons of the kind {kind} run {found}")

    def refusal(self, host, *command):
        done = attempt(PROGRAM, self.sites.lab.directory, "run", str(host.number), *command, timeout=PATIENCE)
        expect(done.returncode != 0, f"{command} was not refused")
        text = done.stdout + done.stderr  # apt passes dpkg's errors to its standard output.
        reasons = "\n".join(line for line in text.splitlines() if "nothing was changed" in line) or text
        say(f"  {' '.join(command)}: {reasons}")
        return reasons


def osds_of(cluster):
    return {osd["osd"]: osd["uuid"] for osd in cluster.ask("osd dump")["osds"]}


def installed(host):
    """Returns the version of a host's package, or None if the package is incomplete."""
    directory = f"--admindir={host.lab.directory}/{host.name}/upper/var/lib/dpkg"
    status = attempt("dpkg-query", directory, "--show", "--showformat=${db:Status-Status} ${Version}", "spirula").stdout
    return status.removeprefix("installed ") if status.startswith("installed ") else None


def commands_of(pid):
    """Returns the pids of the Java programs that a process has started, directly or not."""
    children = attempt("ps", "--ppid", str(pid), "--format=pid=,exe=").stdout.splitlines()
    found = []
    for child, program in (line.split(maxsplit=1) for line in children):
        found += [int(child)] if "/java" in program else commands_of(child)
    return found
