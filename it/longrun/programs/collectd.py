"""Lets collectd's Ceph plugin read the admin socket of every kind of daemon, and receives Graphite's format."""
import json
import re
import socket
import threading

from harness.checks import expect
from harness.ports import free_port

from .testbed import CEPH, equal, passed, s3_client, until

DAEMONS = ["mon.a", "osd.0", "mds.a", "rgw"]
CONFIGURATION = """
Hostname "host"
FQDNLookup false
BaseDir "{directory}"
TypesDB "/usr/share/collectd/types.db"
Interval 2
LoadPlugin logfile
<Plugin logfile>
  File STDERR
  LogLevel warning
</Plugin>
LoadPlugin ceph
<Plugin ceph>
  LongRunAvgLatency true
{daemons}
</Plugin>
LoadPlugin write_graphite
<Plugin write_graphite>
  <Node "graphite">
    Host "127.0.0.1"
    Port "{port}"
    StoreRates false
  </Node>
</Plugin>
"""


def receive(server, values):
    """Keeps the last value of each path."""
    with server, server.accept()[0].makefile() as lines:
        for line in lines:
            path, value, _ = line.split()
            values[path] = float(value)


def paths(testbed, daemon):
    """Returns the path that each counter of a daemon's schema must have in Graphite."""
    schema = json.loads(testbed.run(CEPH, "daemon", testbed.socket(daemon), "perf", "schema"))
    found = {}
    for group, counters in schema.items():
        for counter, about in counters.items():
            is_pair = about["value_type"].endswith("pair")
            kind = "rate" if about["metric_type"] == "counter" else "latency" if is_pair else "bytes"
            name = "".join(word[:1].upper() + word[1:] for word in re.split("[-_:+]", f"{group}.{counter}"))
            # The plugin has no long-run value for an average of numbers that are no times.
            if about["value_type"] != "integer-integer-pair":
                parts = "host", f"ceph-{daemon}", f"ceph_{kind}-{name}"
                found[f"{group}.{counter}"] = ".".join(part.replace(".", "_") for part in parts)
    return found


def check(testbed, _):
    testbed.cluster.start(osds=1, mds=1)
    port = free_port()
    testbed.gateway("rgw", port)
    testbed.file_system("files")
    s3 = s3_client(port)
    s3.create_bucket(Bucket="bucket")
    expected = {daemon: paths(testbed, daemon) for daemon in DAEMONS}

    values = {}
    server = socket.create_server(("127.0.0.1", 0))
    daemons = "\n".join(f'<Daemon "{name}">\nSocketPath "{testbed.socket(name)}"\n</Daemon>' for name in DAEMONS)
    text = CONFIGURATION.format(directory=testbed.directory, daemons=daemons, port=server.getsockname()[1])
    threading.Thread(target=receive, args=(server, values), daemon=True).start()
    process = testbed.spawn("collectd", "/usr/sbin/collectd", "-f", "-C", testbed.write("collectd.conf", text))

    def arrived(wanted):
        expect(process.poll() is None, f"collectd ended:\n{testbed.log('collectd')}")
        return values.keys() >= set(wanted.values())

    for daemon, wanted in expected.items():
        expect(wanted, f"{daemon} has no counters")
        until(f"the counters of {daemon} have arrived", lambda: arrived(wanted))
        passed(f"{len(wanted)} counters of {daemon} arrive")

    def value(daemon, counter):
        return values[expected[daemon][counter]]

    written = value("osd.0", "osd.op_in_bytes")
    for number in range(7):
        s3.put_object(Bucket="bucket", Key=str(number), Body=bytes(100_000))
    until(
        "the uploads are counted",
        lambda: value("rgw", "rgw.put") == 7
        and value("rgw", "rgw.put_b") == 700_000
        and value("osd.0", "osd.op_in_bytes") >= written + 700_000
        and value("rgw", "rgw.put_initial_lat") > 0,
    )
    expect(0 < value("osd.0", "osd.op_w_latency") < 60, "the OSD's latency is not in seconds")
    equal(testbed.log("collectd").count("ceph plugin"), 0, f"the complaints in\n{testbed.log('collectd')}")
    passed("the values follow the work, and collectd logs no complaint")
