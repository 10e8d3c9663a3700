"""Samples the resident memory of the daemons, and checks that it is flat."""
import collections
import contextlib
import time

from harness import charts
from harness.checks import expect
from harness.processes import resident_mib

TOLERATED_GROWTH = 1.1
KINDS = ["leading monitor and manager", "OSD", "active MDS", "gateway"]


def peak(points):
    return max(mib for _, mib in points)


class Memory:
    """Times are minutes since the creation. `half` is the start of the second half."""

    def __init__(self, lab, cluster, half):
        self.lab, self.cluster, self.half, self.began = lab, cluster, half, time.monotonic()
        self.samples, self.last, self.roles = collections.defaultdict(list), 0, []

    def now(self):
        return (time.monotonic() - self.began) / 60

    def sample(self):
        self.last = self.now()
        for (host, unit), pid in self.lab.processes().items():
            with contextlib.suppress(OSError):
                point = self.last, resident_mib(pid)
                self.samples[host, unit, pid].append(point)

    def sample_roles(self):
        """Notes the roles from the last sample before half time on. Unlike `sample`, this waits during an election."""
        roles = self.cluster.leader(), self.cluster.active_mds()
        self.roles = [*self.roles, roles] if self.now() > self.half else [roles]

    def survivors(self):
        """Returns the samples of the cluster's processes that have lived through the whole second half."""
        hosts = [host.name for host in self.cluster.hosts]
        return {
            unit: points
            for (host, unit, _), points in sorted(self.samples.items())
            if host in hosts and points[0][0] <= self.half < points[-1][0] == self.last
        }

    def unit_prefix(self, kind):
        if kind == "active MDS":
            active = {mds for _, mds in self.roles}
            expect(len(active) == 1 and None not in active, f"no MDS was active in the whole second half: {active}")
            return f"ceph-mds@{active.pop()[0]}"
        leader = collections.Counter(leader for leader, _ in self.roles).most_common(1)[0][0]
        return {"OSD": "ceph-osd", "gateway": "ceph-radosgw"}.get(kind, f"ceph-mon@{leader}")

    def check_second_half(self, kind):
        """Compares the peak in the first third of the second half with the peak in its rest."""
        prefix, peaks = self.unit_prefix(kind), {}
        for unit, points in self.survivors().items():
            if unit.startswith(prefix):
                late = [point for point in points if point[0] >= self.half]
                expect(len(late) >= 3, "the second half is too short")
                peaks[unit] = peak(late[: len(late) // 3]), peak(late[len(late) // 3 :])
        expect(peaks, "no such process has lived through the second half")
        return judge(peaks)

    def check_old_processes(self):
        """Compares the last quarter of each life of half an hour or more with the time before, at both sites."""
        peaks = {
            f"{unit} on {host} from minute {points[0][0]:.0f}": (peak(points[:split]), peak(points[split:]))
            for (host, unit, _), points in sorted(self.samples.items())
            if points[-1][0] - points[0][0] >= 30 and (split := len(points) * 3 // 4)
        }
        return judge(peaks) or "no process is that old"

    def save(self, directory):
        with open(f"{directory}/memory.tsv", "w") as f:
            print("host", "unit", "pid", "minute", "MiB", sep="\t", file=f)
            for process, points in sorted(self.samples.items()):
                for minute, mib in points:
                    print(*process, f"{minute:.2f}", mib, sep="\t", file=f)
        title = "Resident memory of the processes that lived through the second half"
        charts.lines(f"{directory}/memory.svg", title, "minutes", "MiB", self.survivors())


def judge(peaks):
    text = ", ".join(f"{name}: {before} then {after} MiB" for name, (before, after) in peaks.items())
    grown = [name for name, (before, after) in peaks.items() if after > TOLERATED_GROWTH * before]
    expect(not grown, f"the memory of {', '.join(grown)} grows; {text}")
    return text
