"""Decides which fault hits which host, and counts them.

The monitor of the first host leads. That host gets all its faults at the start, so that its server is warm at half
time and lives to the end. The other hosts then get round after round. In the first third of the time, an MDS is made
the active one before it is hit. Afterwards the first host's MDS stays active.
"""
import collections
import time

from harness.checks import expect, until
from harness.console import say

from .faults import WHOLE_HOST
from .lab import PATIENCE


def title(fault, host):
    return f"{fault} on {host.name}" if host else fault


class Schedule:
    def __init__(self, faults, names, minutes):
        self.faults, self.cluster, self.names, self.first = faults, faults.cluster, names, faults.cluster.hosts[0]
        self.began = time.monotonic()
        self.third, self.half, self.end = (self.began + 60 * minutes / part for part in (3, 2, 1))
        self.recoveries, self.in_second_half = collections.defaultdict(list), collections.Counter()

    def turns(self):
        turns = [(fault, host) for fault in self.names for host in self.faults.targets(fault)]
        yield from (turn for turn in turns if turn[1] in (self.first, None))
        others = [turn for turn in turns if turn[1] != self.first]
        while True:
            yield from self.faults.rng.sample(others, len(others))

    def run(self, report, in_between):
        """Injects faults until the time is over, and calls a function after each one.

        After a failure, it goes on if the cluster can take more.
        """
        for fault, host in self.turns():
            if time.monotonic() >= self.end:
                return f"{(time.monotonic() - self.began) / 60:.1f} minutes"
            if not report.guard(f"{title(fault, host)} at {time.strftime('%H:%M:%S')}", self.inject, fault, host):
                why = self.cluster.why_not_redundant
                until("the cluster can take another fault", lambda: not why(), 2 * PATIENCE, 3, why)
            report.guard(f"after {title(fault, host)}", in_between)

    def inject(self, fault, host):
        if time.monotonic() >= self.third:
            self.cluster.activate_mds(self.first)
        elif fault in WHOLE_HOST:
            self.cluster.activate_mds(host)
        say(title(fault, host))
        is_late = time.monotonic() >= self.half
        self.recoveries[fault, host].append(seconds := self.faults.inject(fault, host))
        self.in_second_half[fault] += is_late
        say(f"  HEALTH_OK after {seconds:.0f} s")

    def check(self, fault):
        """Checks that a fault has hit each host that it can hit."""
        seconds = {host: self.recoveries[fault, host] for host in self.faults.targets(fault)}
        text = ", ".join(title(str(len(times)), host) for host, times in seconds.items())
        expect(all(seconds.values()), text)
        longest = max(map(max, seconds.values()))
        return f"{text}; {self.in_second_half[fault]} in the second half; HEALTH_OK after at most {longest:.0f} s"
