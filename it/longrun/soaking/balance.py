"""Keeps the two OSDs of each host equally full, with upmaps.

The cluster is five points below the nearfull ratio, and one PG takes up to two points of an OSD. The manager's balancer
counts PGs and tolerates a deviation, which is too coarse for that.
"""
import time

from harness.console import say

TOLERATED_POINTS = 4
# The old OSD deletes its copy of a PG after the move, and reports its usage some seconds later.
SETTLING_SECONDS = 20


def osds_by_host(cluster):
    """Returns the rows of `ceph osd df` for each host, the emptier OSD first."""
    nodes = {node["id"]: node for node in cluster.ask("osd df", output_method="tree")["nodes"]}
    hosts = [node["children"] for node in nodes.values() if node["type"] == "host"]
    return [sorted((nodes[osd] for osd in osds), key=lambda osd: osd["utilization"]) for osds in hosts]


def pool_of(pg):
    return int(pg["pgid"].split(".")[0])


def by_count(cluster):
    """Gives both OSDs of each host the same number of each pool's PGs. The cluster must have no upmaps yet."""
    pgs, moves = cluster.json("pg", "dump", "pgs")["pg_stats"], {}
    for osds in osds_by_host(cluster):
        for pool in set(map(pool_of, pgs)):
            held = {o["id"]: [pg["pgid"] for pg in pgs if pool_of(pg) == pool and o["id"] in pg["up"]] for o in osds}
            target, source = sorted(held, key=lambda osd: len(held[osd]))
            for pgid in held[source][: (len(held[source]) - len(held[target])) // 2]:
                moves.setdefault(pgid, []).extend([source, target])
    for pgid, osds in moves.items():
        cluster.command("osd pg-upmap-items", pgid=pgid, id=osds)


def by_bytes(cluster):
    """Moves one PG on each uneven host of a cluster in which no data moves. Returns whether there was such a host."""
    uneven = [o for o in osds_by_host(cluster) if o[1]["utilization"] - o[0]["utilization"] > TOLERATED_POINTS]
    for target, source in uneven:
        osdmap, wanted = cluster.ask("osd dump"), (source["kb_used"] - target["kb_used"]) * 1024 / 2
        shards = {pool["pool"]: 2 if pool["erasure_code_profile"] else 1 for pool in osdmap["pools"]}
        held = [pg for pg in cluster.json("pg", "dump", "pgs")["pg_stats"] if source["id"] in pg["up"]]
        pgid = min(held, key=lambda pg: abs(pg["stat_sum"]["num_bytes"] / shards[pool_of(pg)] - wanted))["pgid"]
        say(f"  {pgid} moves from {' to '.join('{name} at {utilization:.0f} %'.format(**o) for o in (source, target))}")
        pairs = {(m["from"], m["to"]) for pg in osdmap["pg_upmap_items"] if pg["pgid"] == pgid for m in pg["mappings"]}
        move = source["id"], target["id"]
        if pairs := (pairs - {move[::-1]} if move[::-1] in pairs else pairs | {move}):
            cluster.command("osd pg-upmap-items", pgid=pgid, id=[osd for pair in pairs for osd in pair])
        else:
            cluster.command("osd rm-pg-upmap-items", pgid=pgid)
    if uneven:
        time.sleep(SETTLING_SECONDS)
    return bool(uneven)
