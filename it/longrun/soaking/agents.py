"""Starts the agents for this machine's Ceph, a newer Ceph and the kernel, and calls their stores."""
import contextlib
import functools
import json
import os
import re
import signal
import socket

from harness.checks import expect, until
from harness.paths import CHECKOUT
from harness.processes import run, spawn

from .lab import PATIENCE

KERNEL_GUEST = f"{CHECKOUT}/it/system/kernel-guest"
AGENT = ["/usr/bin/python3", "-B", "-m", "soaking.agent"]
GUEST_SCRIPT = f"""set -e
read -r _ _ router _ _ _ address _ < <(ip route get 127.0.0.1)
ip route add 10.99.0.0/24 via "$router"
echo "Linux $(uname -r)"
{" ".join(AGENT)} kernel_stores "$address"
"""
KERNEL_HAS_WARNED = 123
# The kernel reports these effects of faults as warnings: a restarted daemon at an old address, and a lost watch.
EXPECTED_WARNINGS = "wrong peer|encountered watch error: -107"


class Agent:
    def __init__(self, log, conf, *command):
        self.log = log
        environment = os.environ | {"CEPH_CONF": conf}
        self.process = spawn(log, *command, cwd=f"{CHECKOUT}/it/longrun", env=environment, start_new_session=True)

    def output(self):
        with open(self.log, errors="replace") as f:
            return f.read()

    def connect(self):
        def address():
            expect(self.process.poll() is None, f"an agent has ended: see {self.log}")
            return re.search(r"listening at (\S+) (\d+)\n", self.output())

        found = until(f"the agent of {self.log} listens", address, PATIENCE)
        return socket.create_connection(found.groups(), timeout=PATIENCE).makefile("rw")

    def open(self, *class_and_arguments):
        store = RemoteStore(self.connect())
        store.call(*class_and_arguments)
        return store

    def kill(self):
        if self.process.poll() is None:
            with contextlib.suppress(ProcessLookupError):
                os.killpg(self.process.pid, signal.SIGTERM)
            self.process.wait(PATIENCE)


class LibraryAgent(Agent):
    """`prefix` is a command that runs its arguments with another release of Ceph."""

    def __init__(self, log, conf, *prefix):
        self.version = "Ceph " + run(*prefix, "rados", "--version").split()[2]
        super().__init__(log, conf, *prefix, *AGENT, "library_stores", "127.0.0.1")


class KernelAgent(Agent):
    version = "the kernel"

    def __init__(self, log, conf):
        with open(script := f"{log}.sh", "w") as f:
            f.write(GUEST_SCRIPT)
        super().__init__(log, conf, KERNEL_GUEST, "--timeout", "0", "--dmesg", f"{log}.dmesg", conf, script)

    def check_log(self):
        """Shuts the guest down, and checks the kernel's warnings."""
        print("[]", file=self.connect(), flush=True)
        expect(self.process.wait(PATIENCE) in (0, KERNEL_HAS_WARNED), f"the guest has failed: see {self.log}")
        warnings = self.output().partition("the kernel has warned:\n")[2].splitlines()
        unexpected = [line for line in warnings if not re.search(EXPECTED_WARNINGS, line)]
        expect(not unexpected, f"{len(unexpected)} warnings in {self.log}, such as {unexpected[:3]}")
        return f"{re.search('Linux .*', self.output())[0]}: {len(warnings)} warnings about restarts and lost watches"


class RemoteStore:
    """Has the methods of a store in an agent."""

    def __init__(self, stream):
        self.stream = stream

    def __getattr__(self, method):
        return functools.partial(self.call, method)

    def call(self, *request):
        print(json.dumps(request), file=self.stream, flush=True)
        try:
            answer = json.loads(self.stream.readline() or '{"error": "the agent has ended"}')
        except TimeoutError:
            answer = {"error": f"no answer after {PATIENCE} s"}
        expect("result" in answer, f"{request[:3]}: {answer.get('error')}")
        return answer["result"]
