"""Runs commands, and inspects running processes."""
import json
import os
import socket
import subprocess

from .checks import Failure

QUOTED_CHARACTERS = 2000


def attempt(*command, timeout=180, **options):
    """Runs a command, and returns its CompletedProcess. After `timeout` seconds, it raises TimeoutExpired."""
    return subprocess.run(command, capture_output=True, text=True, timeout=timeout, **options)


def run(*command, **options):
    """Runs a command as `attempt` does, and returns its standard output. An exit code other than 0 is a Failure."""
    done = attempt(*command, **options)
    if done.returncode:
        output = done.stdout[-QUOTED_CHARACTERS:] + done.stderr[-QUOTED_CHARACTERS:]
        raise Failure(f"{' '.join(command)}: {output.strip()}")
    return done.stdout


def spawn(log, *command, **options):
    """Starts a command in the background, and returns its process. Its output is appended to the file `log`."""
    with open(log, "a") as output:
        return subprocess.Popen(command, stdin=subprocess.DEVNULL, stdout=output, stderr=output, **options)


def command_line(pid):
    """Returns the words of a process, separated by spaces. The text is empty if the process has ended."""
    try:
        with open(f"/proc/{pid}/cmdline", "rb") as f:
            return f.read().replace(b"\0", b" ").decode(errors="replace")
    except OSError:
        return ""


def stat_fields(pid):
    """Returns the fields of /proc/PID/stat that follow the program's name. The first one is the state."""
    with open(f"/proc/{pid}/stat") as f:
        return f.read().rsplit(")", 1)[1].split()


def is_running(pid):
    """Returns whether a process exists and is not a zombie."""
    try:
        return stat_fields(pid)[0] != "Z"
    except OSError:
        return False


def used_cpu_seconds(pid):
    """Returns the user and system time of a process, with the resolution of the kernel's clock ticks."""
    return sum(map(int, stat_fields(pid)[11:13])) / os.sysconf("SC_CLK_TCK")


def children_cpu_seconds():
    """Returns the user and system time of all child processes that have ended."""
    return sum(os.times()[2:4])


def resident_mib(pid):
    with open(f"/proc/{pid}/statm") as f:
        return int(f.read().split()[1]) * os.sysconf("SC_PAGE_SIZE") >> 20


def ask_admin_socket(path, prefix):
    """Sends a command to the admin socket of a daemon or a client, and returns the parsed answer."""
    with socket.socket(socket.AF_UNIX) as s:
        s.connect(path)
        s.sendall(json.dumps({"prefix": prefix}).encode() + b"\0")
        return json.loads(s.recv(int.from_bytes(s.recv(4), "big"), socket.MSG_WAITALL))
