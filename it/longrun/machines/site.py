"""Machines with disks and a cable each, on which Spirula or MinIO runs."""
import contextlib
import json
import os
import random
import time
from typing import Any

from harness.checks import until
from harness.network import plug_in
from harness.paths import BIN
from harness.processes import attempt, run, spawn
from harness.server import ROOT, LoopDisk, Server

SPIRULA = f"{BIN}/spirula"


class MinioServer(Server):
    """One node of a MinIO. Its `options` are the whole command."""

    def launch(self) -> None:
        keys = {"MINIO_ROOT_USER": ROOT.access, "MINIO_ROOT_PASSWORD": ROOT.secret}
        quiet = {"MINIO_UPDATE": "off", "MINIO_CALLHOME_ENABLE": "off", "MINIO_BROWSER": "off"}
        with self.network.inside():
            self.process = spawn(self.log, *self.options, env=os.environ | keys | quiet)


class Site:
    """Machines by their numbers. Clients use those in `serving`, as behind a load balancer."""

    def __init__(self, directory: str, cleanup: contextlib.ExitStack, gib: int) -> None:
        self.directory, self.cleanup, self.gib = directory, cleanup, gib
        self.servers: dict[int, Server] = {}
        self.disks: dict[int, list[LoopDisk]] = {}
        self.serving: list[int] = []

    def paths(self, number: int, count: int) -> list[str]:
        self.disks[number] = [LoopDisk(f"{self.directory}/m{number}/{i}", self.gib) for i in range(count)]
        for disk in self.disks[number]:
            self.cleanup.callback(disk.close)
        return [disk.path for disk in self.disks[number]]

    def keep(self, number: int, server: Server) -> None:
        self.servers[number] = server
        self.cleanup.callback(server.kill)
        self.cleanup.callback(attempt, "ip", "link", "delete", f"port{number}")

    def token(self) -> str:
        return str(run(SPIRULA, "token", self.servers[self.serving[0]].directories[0]).strip())

    def add(self, number: int, disks: int = 4) -> None:
        """Starts a server with the commands of the README."""
        join = ["--join", self.token()] if self.servers else []
        log = f"{self.directory}/m{number}.log"
        self.keep(number, Server(log, self.paths(number, disks), *join, **plug_in(number)))
        self.start(number)

    def add_minio(self, program: str, machines: int) -> None:
        numbers = range(1, machines + 1)
        drives = [f"http://10.9.0.{number}:7480{path}" for number in numbers for path in self.paths(number, 4)]
        for number in numbers:
            command = [program, "server", "--address", ":7480", "--certs-dir", f"{self.directory}/certs", *drives]
            self.keep(number, MinioServer(f"{self.directory}/m{number}.log", [], *command, **plug_in(number)))
            self.servers[number].launch()
        self.serving = list(numbers)
        for number in numbers:
            self.await_probe(number, "cluster", 200)

    def any_server(self) -> Server:
        return self.servers[random.choice(self.serving)]

    def probe(self, number: int, path: str) -> int:
        return int(self.servers[number].request("GET", f"/minio/health/{path}", signed=False)[0])

    def await_probe(self, number: int, path: str, status: int) -> None:
        last_lines = self.servers[number].last_lines
        until(f"{path} of machine {number} is {status}", lambda: self.probe(number, path) == status, 600, 1, last_lines)

    def start(self, number: int) -> None:
        run("ip", "link", "set", f"port{number}", "up")
        self.servers[number].start()
        self.await_probe(number, "cluster", 200)
        self.serving.append(number)

    def withdraw(self, number: int) -> None:
        """Takes a machine from the load balancer, and lets its requests end."""
        if number in self.serving:
            self.serving.remove(number)
        time.sleep(2)

    def shut_down(self, number: int) -> None:
        self.withdraw(number)
        self.servers[number].stop()
        run("ip", "link", "set", f"port{number}", "down")

    def cut_power(self, number: int) -> None:
        self.withdraw(number)
        run("ip", "link", "set", f"port{number}", "down")
        self.servers[number].kill()

    def conf(self) -> str:
        return str(self.servers[self.serving[0]].conf())

    def ceph(self, *words: str) -> Any:
        return json.loads(run(f"{BIN}/ceph", "-c", self.conf(), "-f", "json", *words) or "{}")

    def last(self, label: str) -> str:
        """Returns the last line of a server's report with a label."""
        lines = self.servers[self.serving[0]].output().splitlines()
        return str(["", *(line for line in lines if line.startswith(label))][-1])

    def data_pools(self) -> dict[str, int]:
        """Returns the numbers of objects in the pools for S3 data."""
        pools = [pool for pool in self.ceph("df")["pools"] if ".data" in pool["name"] or "handoff" in pool["name"]]
        return {pool["name"].removeprefix("default.rgw.buckets."): pool["stats"]["objects"] for pool in pools}

    def await_layout(self, layout: str) -> None:
        """Waits until all data has a layout, and the balancer has nothing left to do."""

        def state() -> tuple[bool, int, set[str], bool]:
            states = {one["state_name"] for one in self.ceph("status")["pgmap"]["pgs_by_state"]}
            is_balanced = self.ceph("balancer", "status")["no_optimization_needed"]
            pools = len([name for name in self.data_pools() if name.startswith("data")])
            return self.last("usable").endswith(f" {layout}"), pools, states, is_balanced

        until(f"the layout is {layout}", lambda: state() == (True, 1, {"active+clean"}, True), 900, 5, state)
