"""Deep-scrubs all PGs of a cluster."""
import time

from harness.checks import Failure


def await_pg_num(cluster):
    """Waits until each pool has its final number of PGs, because a merging PG cannot be told to scrub."""
    count, since = None, time.time()
    while time.time() - since < 60:  # PGs merge one at a time, so only a standstill is a failure.
        pools = cluster.json("osd", "dump")["pools"]
        left = sum(abs(p["pg_num"] - p["pg_num_target"]) for p in pools)
        if not left:
            return
        if left != count:
            count, since = left, time.time()
        time.sleep(1)
    raise Failure(f"for 60 s, {left} PGs have been waiting for their split or merge")


def deep_scrub(cluster):
    """Returns the number of scrubbed PGs. An inconsistent PG is a Failure."""
    await_pg_num(cluster)
    stamps = {p["pgid"]: p["last_deep_scrub_stamp"] for p in cluster.json("pg", "dump", "pgs")["pg_stats"]}
    for pg in stamps:
        cluster.ceph("pg", "deep-scrub", pg)
    began = time.time()
    while time.time() - began < 180:
        now = {p["pgid"]: p for p in cluster.json("pg", "dump", "pgs")["pg_stats"]}
        waiting = [pg for pg, stamp in stamps.items() if pg in now and now[pg]["last_deep_scrub_stamp"] == stamp]
        bad = [pg for pg, p in now.items() if "inconsistent" in p["state"]]
        if bad:
            raise Failure(f"deep scrub finds {', '.join(bad)} inconsistent")
        if not waiting:
            return len(stamps)
        time.sleep(1)
    raise Failure(f"deep scrub of {len(waiting)} of {len(stamps)} PGs has not ended after 180 s")
