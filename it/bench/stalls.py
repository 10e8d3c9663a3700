"""Finds what an OSD of Spirula was doing while an operation was slow, from a recording of the JDK Flight Recorder.

The recorder times methods by itself, so the OSD needs no events of its own.
"""
import collections
import datetime
import json
import os
import tempfile

from harness import tables
from harness.processes import run

JOURNAL = "io.spirula.osd.store.journal"
NETTY = "io.spirula.common.msgr.netty"
# The causes, and their events or traced methods. A cause can delay those after it, so the first that fits is taken.
CAUSES = {
    "garbage collector": ["jdk.GCPhasePause"],
    "other safepoint": ["jdk.ExecuteVMOperation"],
    "task or timer on the reactor": [f"{NETTY}.NettyReactor$GuardedTask::run"],
    "messages on the reactor": [f"{NETTY}.NettyLink::channelRead"],
    "flush of RocksDB": [f"{JOURNAL}.JournalWriter::switchFiles"],
    "wait for a checkpoint": [f"{JOURNAL}.JournalCommitter::awaitCheckpoint"],
    "journal write during a write-back": [],
    "journal write": [f"{JOURNAL}.Journal::append"],
    "write-back": ["io.spirula.osd.store.disk.BlockIo::write", "io.spirula.osd.store.disk.BlockIo::sync"],
    "checkpoint": [f"{JOURNAL}.CheckpointWriter::write"],
    "compiler": ["jdk.Compilation"],
}
SOURCES = {source: cause for cause, sources in CAUSES.items() for source in sources}
CLIENT, UNKNOWN = "client started it late", "none of these"
# The share of an operation's latency that a cause must cover.
SHARE = 0.4


class Recording:
    """A recording of one process. Its start makes the JVM compile the traced methods again, so start it early."""

    def __init__(self, pid):
        self.pid, self.tools = pid, os.path.dirname(os.readlink(f"/proc/{pid}/exe"))
        settings = [f"+jdk.MethodTrace#filter={';'.join(source for source in SOURCES if '::' in source)}"]
        for event in ("jdk.MethodTrace", *(source for source in SOURCES if "::" not in source)):
            settings += [f"+{event}#{value}" for value in ("enabled=true", "threshold=1ms", "stackTrace=false")]
        run(f"{self.tools}/jcmd", pid, "JFR.start", "name=stalls", "settings=none", *settings)

    def stop(self):
        """Ends the recording, and returns its events as (cause, start, end)."""
        with tempfile.TemporaryDirectory() as temp:
            run(f"{self.tools}/jcmd", self.pid, "JFR.stop", "name=stalls", f"filename={temp}/stalls.jfr")
            events = json.loads(run(f"{self.tools}/jfr", "print", "--json", f"{temp}/stalls.jfr"))
        return [interval(event) for event in events["recording"]["events"] if source_of(event) in SOURCES]


def source_of(event):
    if event["type"] != "jdk.MethodTrace":
        return event["type"]
    method = event["values"]["method"]
    return f"{method['type']['name'].replace('/', '.')}::{method['name']}"


def interval(event):
    start = datetime.datetime.fromisoformat(event["values"]["startTime"]).timestamp()
    return SOURCES[source_of(event)], start, start + float(event["values"]["duration"].strip("PTS"))


def cause_of(operation, events):
    needed, covered = SHARE * (operation.ended - operation.due), collections.Counter()
    if operation.started - operation.due >= needed:
        return CLIENT
    for cause, start, end in events:
        covered[cause] += max(0, min(end, operation.ended) - max(start, operation.started))
    covered["journal write during a write-back"] = min(covered["journal write"], covered["write-back"])
    return next((cause for cause in CAUSES if covered[cause] >= needed), UNKNOWN)


def show(operations, events):
    """Prints the causes of the slowest hundredth of the operations, and how many are among the slowest thousandth."""
    slowest = sorted(operations, key=lambda operation: operation.due - operation.ended)[: len(operations) // 100]
    begin, found = min(operation.due for operation in operations), collections.defaultdict(list)
    events = [event for event in events if event[2] >= begin]
    for rank, operation in enumerate(slowest):
        found[cause_of(operation, events)].append((rank, (operation.ended - operation.due) * 1e3))
    rows = (
        [cause, len(slow), sum(rank < len(slowest) // 10 for rank, _ in slow), slow[0][1]]
        for cause, slow in found.items()
    )
    tables.show(["cause", "beyond p99", "beyond p99.9", "longest ms"], rows)
