"""Asks the questions of monitoring tools (DigitalOcean's ceph_exporter, Telegraf, Zabbix, Nagios plugins) by upstream librados, all of them at the monitors, and looks for the fields that the tools read. Usage: monitoring.py CONF."""
import json
import sys

import rados

NUMBER = (int, float)


def ask(cluster, words, **arguments):
    command = json.dumps({"prefix": words, "format": "json", **arguments})
    code, output, status = cluster.mon_command(command, b"", timeout=30)
    if code != 0:
        raise SystemExit(f"{words}: {code} {status}")
    return json.loads(output)


def check(answer, where, fields):
    """Fields by name: a type, the fields of an object, or, in a list, those of each element of an array that must not be empty."""
    for name, kind in fields.items():
        value = answer.get(name)
        at = f"{where}.{name}"
        if isinstance(kind, dict):
            check(value if isinstance(value, dict) else {}, at, kind)
        elif isinstance(kind, list):
            if not isinstance(value, list) or not value:
                raise SystemExit(f"{at}: {value!r} for an array with elements")
            for element in value:
                check(element, at, kind[0])
        elif not isinstance(value, kind):
            raise SystemExit(f"{at}: {value!r} for {kind}")


QUESTIONS = [
    ("status", {}, {
        "health": {"status": str, "checks": dict},
        "quorum": list,
        "quorum_names": list,
        "osdmap": {"num_osds": NUMBER, "num_up_osds": NUMBER, "num_in_osds": NUMBER, "num_remapped_pgs": NUMBER},
        "pgmap": {
            "num_pgs": NUMBER, "num_pools": NUMBER, "num_objects": NUMBER, "data_bytes": NUMBER, "bytes_used": NUMBER,
            "bytes_avail": NUMBER, "bytes_total": NUMBER, "pgs_by_state": [{"state_name": str, "count": NUMBER}],
        },
        "mgrmap": {"available": bool, "num_standbys": NUMBER, "modules": list},
        "servicemap": {"services": dict},
        "fsmap": {"by_rank": list},
    }),
    ("df", {"detail": "detail"}, {
        "stats": {
            "total_bytes": NUMBER, "total_used_bytes": NUMBER, "total_avail_bytes": NUMBER,
            "total_used_raw_bytes": NUMBER, "total_used_raw_ratio": NUMBER,
        },
        "pools": [{"name": str, "id": int, "stats": dict.fromkeys((
            "bytes_used", "stored", "stored_raw", "max_avail", "percent_used", "objects", "dirty", "rd", "rd_bytes",
            "wr", "wr_bytes", "quota_bytes", "quota_objects"), NUMBER)}],
    }),
    ("osd df", {}, {
        "nodes": [{"name": str, "status": str, **dict.fromkeys((
            "crush_weight", "depth", "reweight", "kb", "kb_used", "kb_avail", "utilization", "var", "pgs"), NUMBER)}],
        "summary": dict.fromkeys(("total_kb", "total_kb_used", "total_kb_avail", "average_utilization"), NUMBER),
    }),
    ("osd perf", {}, {"osdstats": {"osd_perf_infos": [{
        "id": int, "perf_stats": {"commit_latency_ms": NUMBER, "apply_latency_ms": NUMBER}}]}}),
    ("osd dump", {}, {
        "osds": [{"osd": int, "up": int, "in": int, "state": list}],
        "pg_upmap_items": list, "full_ratio": NUMBER, "nearfull_ratio": NUMBER, "backfillfull_ratio": NUMBER,
        "pools": [{"pool": int, "pool_name": str, "size": int, "min_size": int, "pg_num": int}],
    }),
    ("osd tree", {}, {"nodes": [{"id": int, "name": str, "type": str}], "stray": list}),
    ("osd tree", {"states": ["down"]}, {"nodes": list, "stray": list}),
    ("pg dump", {"dumpcontents": ["pgs_brief"]}, {
        "pg_stats": [{"pgid": str, "state": str, "acting": list, "acting_primary": int}]}),
    ("pg dump", {"dumpcontents": ["pgs"]}, {
        "pg_stats": [{"pgid": str, "stat_sum": {"num_objects_recovered": int}, "last_scrub_stamp": str}]}),
    ("pg dump", {}, {"pg_map": {"pg_stats": [{"pgid": str}], "osd_stats": [{"osd": int, "num_pgs": int}]}}),
    ("time-sync-status", {}, {"timechecks": {"epoch": int}}),
    ("versions", {}, {"mon": dict, "mgr": dict, "osd": dict, "mds": dict, "overall": dict}),
    ("features", {}, {"mon": [{"features": str, "release": str, "num": int}]}),
    ("mon dump", {}, {"mons": [{"name": str, "rank": int}]}),
    ("quorum_status", {}, {"quorum_names": list, "monmap": dict}),
    ("health", {"detail": "detail"}, {"status": str, "checks": dict, "mutes": list}),
    ("mds stat", {}, {"fsmap": {"filesystems": list, "standbys": list}}),
    ("mgr dump", {}, {"active_name": str, "available": bool, "standbys": list}),
]
LISTS = [
    ("osd pool ls", {"detail": "detail"}, {
        "pool_name": str, "type": int, "crush_rule": int, "erasure_code_profile": str, **dict.fromkeys((
            "size", "min_size", "pg_num", "pg_placement_num", "quota_max_bytes", "quota_max_objects", "stripe_width"),
            NUMBER)}),
    ("osd crush rule dump", {}, {"rule_id": int, "steps": [{"op": str}]}),
    ("osd pool stats", {}, {"pool_name": str, "client_io_rate": dict, "recovery_rate": dict}),
    ("osd metadata", {}, {"id": int, "hostname": str, "ceph_version": str}),
    ("mon metadata", {}, {"name": str, "hostname": str}),
    ("crash ls", {}, None),
    ("fs ls", {}, None),
    ("mds metadata", {}, None),
]


def main():
    with rados.Rados(conffile=sys.argv[1]) as cluster:
        version = ask(cluster, "version")["version"].split()
        if version[:2] != ["ceph", "version"] or len(version[2].split(".")) != 3:
            raise SystemExit(f"version: {version}")
        for words, arguments, fields in QUESTIONS:
            check(ask(cluster, words, **arguments), words, fields)
        for words, arguments, fields in LISTS:
            answer = ask(cluster, words, **arguments)
            if fields is None and answer != []:
                raise SystemExit(f"{words}: {answer} for an empty list")
            if fields is not None:
                check({"answer": answer}, words, {"answer": [fields]})
    print("all as expected")


main()
