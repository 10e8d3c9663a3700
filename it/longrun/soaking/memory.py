"""Samples the resident and the live memory of the daemons' processes, and checks that both are flat."""
import collections
import contextlib
import math
import re
import time
from xml.etree import ElementTree

from harness import charts
from harness.checks import expect
from harness.processes import resident_mib

from . import servers
from .threads import each

TOLERATED_GROWTH, TOLERATED_LIVE_MIB = 1.1, 12
JCMD = "/usr/lib/spirula/lib/runtime/bin/jcmd", "-J-XX:TieredStopAtLevel=1", "-J-XX:+UseSerialGC"
KEPT_CLASSES = 60


def peak(points):
    return max(mib for _, mib in points)


def floor(points):
    return round(min(mib for _, mib in points), 1)


def allocated_bytes(malloc_info):
    """Returns the bytes in use according to glibc's malloc_info(3), without the free chunks that malloc keeps."""
    totals = ElementTree.fromstring(malloc_info).findall("*[@size]")
    size = {total.get("type"): int(total.get("size")) for total in totals}
    return size["current"] - size["fast"] - size["rest"] + size["mmap"]


def inspect(host, pid):
    """Collects a JVM's garbage. Returns the histogram of its live objects, and the bytes that it has from malloc."""
    with open(f"/proc/{pid}/status") as f:
        on_host = re.search(r"NSpid:.*\s(\d+)", f.read())[1]
    histogram = host.run(*JCMD, on_host, "GC.class_histogram")
    malloc_info = host.run(*JCMD, on_host, "System.native_heap_info")  # The dead direct buffers are freed by now.
    return histogram.splitlines(), allocated_bytes(malloc_info[malloc_info.index("<malloc") :])


class Memory:
    """Times are minutes since the creation. `half` is the start of the second half.

    Live memory has two parts: the heap after a full collection, and the native memory, which is all that the process
    has from malloc: direct buffers, RocksDB's memtables and caches, and the JVM's own tables.
    """

    def __init__(self, lab, cluster, half):
        self.lab, self.cluster, self.half, self.began = lab, cluster, half, time.monotonic()
        self.resident, self.heap, self.native = (collections.defaultdict(list) for _ in range(3))
        self.last, self.roles, self.histograms = 0, [], []

    def now(self):
        return (time.monotonic() - self.began) / 60

    def sample(self):
        self.last = self.now()
        for (host, unit), pid in self.lab.processes().items():
            with contextlib.suppress(OSError):
                point = self.last, resident_mib(pid)
                self.resident[host, unit, pid].append(point)

    def sample_live(self):
        """Measures the live memory. No fault may be present, because all processes must answer."""
        each(self.sample_host, self.lab.hosts)

    def sample_host(self, host):
        for unit, pid in host.daemons().items():
            histogram, native = inspect(host, pid)
            self.heap[host.name, unit, pid].append((self.now(), int(histogram[-1].split()[-1]) / 2**20))
            self.native[host.name, unit, pid].append((self.now(), native / 2**20))
            self.histograms += [f"{unit} on {host.name}, minute {self.now():.1f}", *histogram[1:KEPT_CLASSES], ""]

    def sample_roles(self):
        """Notes the roles from the last sample before half time on. Unlike `sample`, this waits during an election."""
        roles = self.cluster.leader(), self.cluster.active_mds()
        self.roles = [*self.roles, roles] if self.now() > self.half else [roles]

    def survivors(self):
        """Returns the host, the unit and the pid of the cluster's processes that have lived through the second half."""
        hosts = [host.name for host in self.cluster.hosts]
        return [
            process
            for process, points in sorted(self.resident.items())
            if process[0] in hosts and points[0][0] <= self.half < points[-1][0] == self.last
        ]

    def leader(self):
        return collections.Counter(leader for leader, _ in self.roles).most_common(1)[0][0]

    def active_mds(self):
        active = {mds for _, mds in self.roles}
        expect(len(active) == 1 and None not in active, f"no MDS was active in the whole second half: {active}")
        return active.pop()[0]

    def leading_server(self):
        expect(self.leader() == self.active_mds(), "the leading monitor's server has not had the active MDS")
        found = [process for process in self.survivors() if process[:2] == (self.leader(), servers.UNIT)]
        expect(found, "no such process has lived through the second half")
        return found

    def second_half(self, points):
        """Returns the samples of the second half, and the number of those in a third of it."""
        late = [point for point in points if point[0] >= self.half]
        expect(len(late) >= 3, "the second half is too short")
        return late, len(late) // 3

    def check_resident(self):
        """Compares the peak in the first third of the second half with the peak in its rest."""
        peaks = {}
        for process in self.leading_server():
            late, third = self.second_half(self.resident[process])
            peaks[title(process)] = peak(late[:third]), peak(late[third:])
        return judge(peaks)

    def check_live(self):
        """Compares the least sample in the first third of the second half with that in its last third.

        Requests in flight, pooled buffers and memtables add a varying amount to each sample. A leak raises them all.
        """
        floors = {}
        for process in self.leading_server():
            for part, samples in (("heap", self.heap), ("native memory", self.native)):
                late, third = self.second_half(samples[process])
                floors[f"{part} of {title(process)}"] = floor(late[:third]), floor(late[-third:])
        return judge(floors, TOLERATED_LIVE_MIB)

    def check_old_processes(self):
        """Compares the last quarter of each life of half an hour or more with the time before, at both sites."""
        peaks = {
            f"{title(process)} from minute {points[0][0]:.0f}": (peak(points[:split]), peak(points[split:]))
            for process, points in sorted(self.resident.items())
            if points[-1][0] - points[0][0] >= 30 and (split := len(points) * 3 // 4)
        }
        return judge(peaks) or "no process is that old"

    def save(self, directory):
        parts = {"resident": self.resident, "heap": self.heap, "native": self.native}
        with open(f"{directory}/memory.tsv", "w") as f:
            print("part", "host", "unit", "pid", "minute", "MiB", sep="\t", file=f)
            for part, samples in parts.items():
                for process, points in sorted(samples.items()):
                    for minute, mib in points:
                        print(part, *process, f"{minute:.2f}", f"{mib:.1f}", sep="\t", file=f)
        with open(f"{directory}/histograms.txt", "w") as f:
            print(*self.histograms, sep="\n", file=f)
        series = {
            f"{title(process)}, {part}": samples[process]
            for process in self.survivors()
            for part, samples in parts.items()
            if samples[process]
        }
        caption = "Memory of the processes that lived through the second half"
        charts.lines(f"{directory}/memory.svg", caption, "minutes", "MiB", series)


def title(process):
    host, unit, _ = process
    return f"{unit} on {host}"


def judge(pairs, most_mib=math.inf):
    text = ", ".join(f"{name}: {before} then {after} MiB" for name, (before, after) in pairs.items())
    grown = [name for name, (old, new) in pairs.items() if new > min(TOLERATED_GROWTH * old, old + most_mib)]
    expect(not grown, f"growing: {', '.join(grown)}; {text}")
    return text
