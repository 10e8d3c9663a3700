"""Replicates through faults and restores from the copy, and keeps an old server current after an import from it."""
import random
import time

from harness.checks import expect, until
from harness.console import say

from . import contents
from .writers import Writers

EDITS = {"PUT tagging", "PUT retention", "PUT legal-hold"}


def faults(run):
    source, target = run.source(), run.target()
    link, writers = run.link(target), Writers(source, target, run.seed)
    for server in (source, target):
        writers.create_buckets(server)
    writers.write(40)
    with writers:
        enable(source, link, writers)
        for number in range(run.rounds):
            disturb(source, target, link, random.Random(f"{run.seed} {number}"), is_long=number % 2 == 1)
    changes, unanswered = (sum(getattr(w, name) for w in writers.all) for name in ("changes", "unanswered"))
    say(f"{changes} changes, {unanswered} of them unanswered; the link has hit these writes: {dict(link.injected)}")
    source.await_current()
    writers.expect_at(source, "at the source")
    count = writers.expect_at(target, "at the target", target.merges_markers)
    say(f"the target has all {count} versions, after these requests: {link.take_requests()}")
    for bucket in writers.buckets:
        source.admin("bucket", "replication", "verify", f"--bucket={bucket}", "--depth=data")

    say("wiping the source")
    source.wipe()
    import_and_continue(source.start(), target, link, writers)


def move_in(run):
    source, target = run.source(), run.target()
    writers = Writers(target, target, run.seed)
    writers.create_buckets(target)
    writers.write(60)
    import_and_continue(source, target, run.link(target), writers)


def enable(source, link, writers):
    source.add_target(link.url, "--delete-versions")
    for bucket in writers.buckets:
        source.replicate(bucket)


def disturb(source, target, link, dice, is_long):
    """Injects each fault once, while changes are being sent. Long faults outlast the timeouts and the lease."""

    def await_writes(fault=None, count=10):
        wanted = link.injected[fault] + count
        until("changes are sent", lambda: link.injected[fault] >= wanted, 240, 0.02, source.statuses)

    def kill(server):
        server.kill()
        server.start()

    def last(fault, seconds):
        with fault:
            time.sleep(seconds)

    def hit_writes(fault):
        with link.failing(fault):
            await_writes(fault, 30)

    seconds = 35 if is_long else 2
    steps = {
        "killing the source": lambda: kill(source),
        "killing the target": lambda: kill(target),
        "pausing the source": lambda: last(source.paused(), seconds),
        "pausing the target": lambda: last(target.paused(), seconds),
        "cutting the link": lambda: last(link.failing("cut"), 2),
        "stalling the link": lambda: last(link.failing("stall"), seconds),
        "swallowing answers": lambda: hit_writes("swallow"),
        "delaying requests": lambda: hit_writes("delay"),
    }
    for name in dice.sample(list(steps), len(steps)):
        await_writes()
        say(name)
        steps[name]()


def import_and_continue(source, target, link, writers):
    """Imports the target's buckets into an empty source, and replicates them back."""
    source.admin("bucket", "import", f"--url={target.url}", "--uid=admin")
    say(f"the import has all {writers.expect_at(source, 'after the import', target.merges_markers)} versions")
    before = [contents.listing(target, bucket) for bucket in writers.buckets]
    link.take_requests()
    enable(source, link, writers)
    source.await_current()
    requests = link.take_requests()
    say(f"the replication back has sent these requests: {requests}")
    expect(all(name in EDITS or name.startswith(("GET", "HEAD")) for name in requests), "it has written to the target")
    expect(before == [contents.listing(target, bucket) for bucket in writers.buckets], "the target has other versions")
    writers.move_to(source)
    writers.write(20)
    source.await_current()
    count = writers.expect_at(target, "after further changes", target.merges_markers)
    say(f"after further changes, the target has all {count} versions")
