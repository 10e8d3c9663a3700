"""Puts haproxy in front of two gateways, and sends signed requests through it while gateways come and go."""
import csv
import io
import os
import random
import urllib.request

from harness.ports import free_port, listens

from .testbed import MIB, PATIENCE_SECONDS, equal, passed, s3_client, until

# The backend `ingress` and the defaults have the settings of cephadm's ingress service for gateways.
CONFIGURATION = """
defaults
    mode http
    retries 3
    option redispatch
    option http-server-close
    option forwardfor
    timeout http-request 1s
    timeout http-keep-alive 5s
    timeout connect 5s
    timeout check 5s
    timeout queue 20s
    timeout client 30s
    timeout server 30s
    balance static-rr
listen statistics
    bind 127.0.0.1:{statistics}
    stats uri /stats
listen ingress
    bind 127.0.0.1:{ingress}
    option httpchk HEAD / HTTP/1.0
    server a 127.0.0.1:{a} check weight 100
    server b 127.0.0.1:{b} check weight 100
listen draining
    bind 127.0.0.1:{draining}
    option httpchk GET /swift/healthcheck
    server a 127.0.0.1:{a} check
    server b 127.0.0.1:{b} check
"""


def fetch(url):
    with urllib.request.build_opener(urllib.request.ProxyHandler({})).open(url, timeout=PATIENCE_SECONDS) as answer:
        return answer.read()


class Balancer:
    def __init__(self, ports):
        self.ports = ports
        self.random = random.Random(1)
        self.objects = {}

    def column(self, backend, name):
        """Returns a column of haproxy's statistics for the servers a and b."""
        page = fetch(f"http://127.0.0.1:{self.ports['statistics']}/stats;csv").decode().removeprefix("# ")
        return [
            row[name]
            for row in csv.DictReader(io.StringIO(page))
            if row["pxname"] == backend and row["svname"] in ("a", "b")
        ]

    def expect(self, backend, *checks):
        """Waits until the servers' last checks have these results, and haproxy has acted on them."""
        states = ["UP" if result == "L7OK" else "DOWN" for result in checks]
        until(
            f"the checks of {backend} give {checks}",
            lambda: self.column(backend, "status") == states
            and [text.removeprefix("* ") for text in self.column(backend, "check_status")] == list(checks),
        )

    def use(self, backend):
        """Writes objects and reads all so far. Returns whether each server got requests."""
        before = self.column(backend, "lbtot")
        s3 = s3_client(self.ports[backend], signature_version="s3v4")
        for size in (0, 1000, 20 * MIB):  # The last one is sent in parts.
            key = f"a key+{len(self.objects)}"
            self.objects[key] = self.random.randbytes(size)
            s3.upload_fileobj(io.BytesIO(self.objects[key]), "bucket", key)
        listed = s3.list_objects_v2(Bucket="bucket")["Contents"]
        equal([entry["Key"] for entry in listed], sorted(self.objects), "the keys")
        for key, data in self.objects.items():
            equal(s3.get_object(Bucket="bucket", Key=key)["Body"].read() == data, True, f"the data of {key}")
        url = s3.generate_presigned_url("get_object", {"Bucket": "bucket", "Key": "a key+1"})
        equal(fetch(url), self.objects["a key+1"], "the data of a presigned URL")
        return [now != then for now, then in zip(self.column(backend, "lbtot"), before)]


def check(testbed, _):
    testbed.cluster.start(osds=1)
    ports = {name: free_port() for name in ("a", "b", "ingress", "draining", "statistics")}
    drain = f"{testbed.directory}/drain-b"
    first = testbed.gateway("a", ports["a"])
    testbed.gateway("b", ports["b"], "--rgw-healthcheck-disabling-path", drain)
    configuration = testbed.write("haproxy.cfg", CONFIGURATION.format(**ports))
    testbed.spawn("haproxy", "/usr/sbin/haproxy", "-db", "-f", configuration)
    until("haproxy listens", lambda: listens(ports["statistics"]))
    balancer = Balancer(ports)

    balancer.expect("ingress", "L7OK", "L7OK")
    s3_client(ports["ingress"]).create_bucket(Bucket="bucket")
    equal(balancer.use("ingress"), [True, True], "the use of the gateways")
    passed("both gateways pass cephadm's check, and share signed requests")

    testbed.write("drain-b", "")
    balancer.expect("draining", "L7OK", "L7STS")
    equal(balancer.use("draining"), [True, False], "the use of the gateways")
    os.remove(drain)
    balancer.expect("draining", "L7OK", "L7OK")
    passed("rgw_healthcheck_disabling_path drains a gateway")

    testbed.stop(first)
    balancer.use("ingress")  # haproxy may not have noticed yet.
    balancer.expect("ingress", "L4CON", "L7OK")
    equal(balancer.use("ingress"), [False, True], "the use of the gateways")
    testbed.gateway("a", ports["a"])
    balancer.expect("ingress", "L7OK", "L7OK")
    equal(balancer.use("ingress"), [True, True], "the use of the gateways")
    passed("no request fails while a gateway is stopped, and it is used again after its start")
