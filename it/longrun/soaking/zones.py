"""The two S3 zones, and a store in their bucket."""
import contextlib
import math
import random
import time

import botocore.exceptions

from harness.checks import expect
from harness.network import Relay
from harness.sites import CLIENT, Realm, Site

from .deployment import S3_PORT
from .lab import CLIENTS, PATIENCE
from .store import Store

BUCKET = "soak"


class Gateway(Site):
    def __init__(self, zone, cluster, host):
        super().__init__(zone, cluster, osds=None, namespace=False)
        self.host, self.address, self.port, self.undisturbed_since = host, host.address, S3_PORT, 0
        self.hosts_answer_since, self.timeouts = 0, 0
        self.s3 = CLIENT.boto3_client(S3_PORT, host.address, read_timeout=PATIENCE, tcp_keepalive=True)

    def run(self, name, *words):
        return self.host.run(name, *words)


class Zones(Realm):
    """The zones call each other's gateways through the slow link of `harness.network`."""

    def __init__(self, east, west):
        clusters = {"east": east, "west": west}
        self.gateways = {zone: [Gateway(zone, c, host) for host in c.gateways] for zone, c in clusters.items()}
        self.sites = self.east, self.west = [gateways[0] for gateways in self.gateways.values()]
        self.kind, self.relay = east.kind, Relay(CLIENTS)
        self.endpoints = {
            site: [
                f"http://{CLIENTS}:{self.relay.listen(S3_PORT, gateway, other, S3_PORT + gateway.host.number)}"
                for gateway in self.gateways[site.name]
            ]
            for site, other in (self.sites, reversed(self.sites))
        }

    def start(self):
        self.join(self.endpoints)
        self.create(BUCKET)

    @contextlib.contextmanager
    def disturbed(self, hosts, are_silent=False):
        """Returns a context in which connections to the gateways of some hosts may fail.

        The cluster can take longer to notice a silent host than a gateway waits for an OSD. So all its gateways may
        then answer with the status 503, which S3 clients retry.
        """
        waiting = self.gateways["east"] if are_silent else []
        gateways = [gateway for gateway in self.gateways["east"] if gateway.host in hosts]
        for gateway in gateways:
            gateway.undisturbed_since = math.inf
        for gateway in waiting:
            gateway.hosts_answer_since = math.inf
        try:
            yield
        finally:
            for gateway in waiting:
                gateway.hosts_answer_since = time.monotonic()
            for gateway in gateways:
                gateway.s3.close()  # A request must not race with the gateway's idle timeout, after 65 s.
                gateway.undisturbed_since = time.monotonic()

    def describe_timeouts(self):
        return ", ".join(f"{gateway.timeouts} at {gateway.host.name}" for gateway in self.gateways["east"])


class Keys(Store):
    """The keys with a prefix, at the gateways of one zone."""

    def __init__(self, name, gateways):
        self.prefix, self.gateways = f"{name}/", gateways

    def ask(self, request):
        """Repeats a request while its gateway is disturbed. Any other error is a failure.

        Like a load balancer, this avoids a disturbed gateway. But a request stays with its gateway, which could
        otherwise execute it after later requests.
        """
        gateway = random.choice([g for g in self.gateways if g.undisturbed_since < math.inf] or self.gateways)
        end = time.monotonic() + PATIENCE
        while True:
            began = time.monotonic()
            try:
                return request(gateway.s3)
            except botocore.exceptions.BotoCoreError as e:
                expect(began < min(end, gateway.undisturbed_since), f"the gateway of {gateway.host.name}: {e}")
            except botocore.exceptions.ClientError as e:
                is_interrupted = e.response["Error"]["Code"] == "RequestTimeout" and began < gateway.undisturbed_since
                has_waited = e.response["ResponseMetadata"]["HTTPStatusCode"] == 503
                is_expected = is_interrupted or has_waited and began < gateway.hosts_answer_since
                expect(is_expected and began < end, f"the gateway of {gateway.host.name}: {e}")
                gateway.timeouts += 1
            time.sleep(1)

    def key(self, item):
        return {"Bucket": BUCKET, "Key": f"{self.prefix}{item}"}

    def replace(self, item, data):
        self.ask(lambda s3: s3.put_object(Body=data, **self.key(item)))

    def remove(self, item):
        self.ask(lambda s3: s3.delete_object(**self.key(item)))

    def read(self, item, _):
        def get(s3):
            with contextlib.suppress(s3.exceptions.NoSuchKey):
                return s3.get_object(**self.key(item))["Body"].read()

        return self.ask(get)

    def items(self, _):
        pages = self.ask(lambda s3: list(s3.get_paginator("list_objects").paginate(Bucket=BUCKET, Prefix=self.prefix)))
        return [int(entry["Key"].removeprefix(self.prefix)) for page in pages for entry in page.get("Contents", [])]

    def close(self):
        """Does nothing, because the connections belong to the gateways."""
