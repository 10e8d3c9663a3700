"""Two S3 sites on this machine, Spirula's or upstream Ceph's, that replicate through the relay of `network`."""
import concurrent.futures
import http.client
import os
import re
import threading

from .checks import Failure, until
from .network import Network, Relay
from .ports import free_port
from .s3 import Credentials

CLIENT = Credentials("CLIENTACCESSKEY00000", "clientsecretkey0000000000000000000000000")
SYSTEM = ["--access-key=SYNCACCESSKEY0000000", "--secret=syncsecretkey000000000000000000000000000"]


class Site:
    """A cluster with one gateway, and an S3 client for it."""

    address = "127.0.0.1"

    def __init__(self, name, cluster, osds, namespace):
        self.name, self.cluster, self.osds = name, cluster, osds
        self.network, self.port, self.local = Network(namespace), free_port(), threading.local()

    def start(self):
        if self.cluster.kind == "spirula":
            self.cluster.start(self.osds, rgw=self.port)
            return
        self.cluster.start(self.osds)
        size = min(3, self.osds)
        with open(self.cluster.conf) as f:
            conf = f.read().replace("default size = 3", f"default size = {size}")
        conf = conf.replace("min size = 2", f"min size = {(size + 1) // 2}")
        with open(self.cluster.conf, "w") as f:
            f.write(conf)
        for option, value in (("size", size), ("min_size", (size + 1) // 2), ("pg_num", 8), ("pgp_num", 8)):
            self.cluster.ceph("tell", "mon.a", "config", "set", f"osd_pool_default_{option}", str(value))

    def start_ceph_gateway(self):
        frontend = f"beast endpoint=127.0.0.1:{self.port} tcp_nodelay=1"
        self.run("radosgw", "-n", "client.admin", f"--rgw-zone={self.name}", "--rgw-frontends", frontend)

    def destroy(self):
        with self.network.inside():
            self.cluster.destroy()

    def admin(self, *words):
        return self.run("radosgw-admin", *words)

    def run(self, name, *words):
        """Runs one of the cluster's own programs in the site's network namespace."""
        with self.network.inside():
            return self.cluster.run(self.cluster.program(name), *words, timeout=180)

    def ask(self, method, path, body=None, **query):
        """Returns the status and the body of the answer; the status is 0 if there is none."""
        target = CLIENT.presign(self.port, method, path, query, address=self.address)
        for _ in range(2):  # The gateway may have closed an idle connection.
            if not hasattr(self.local, "connection"):
                self.local.connection = http.client.HTTPConnection(self.address, self.port, timeout=120)
            try:
                with self.network.inside():
                    self.local.connection.request(method, target, body)
                answer = self.local.connection.getresponse()
                self.local.objects = int(answer.getheader("x-rgw-object-count", "0"))
                return answer.status, answer.read()
            except (OSError, http.client.HTTPException):
                del self.local.connection
        return 0, b""

    def must(self, method, path, body=None, **query):
        status, text = self.ask(method, path, body, **query)
        if status // 100 != 2:
            raise Failure(f"{method} {path} at {self.name}: {status} {text[:300]}")
        return text

    def fill(self, bucket, count, size):
        data = os.urandom(size)
        with concurrent.futures.ThreadPoolExecutor(8) as pool:
            list(pool.map(lambda i: self.must("PUT", f"/{bucket}/{self.name}{i}", data), range(count)))

    def count(self, bucket):
        """Returns the number of objects according to the bucket's counters."""
        self.must("HEAD", f"/{bucket}", **{"read-stats": "true"})  # Ceph 20.2 sends the counters only on request.
        return self.local.objects

    def versions(self, bucket):
        """Returns the key, the id and the ETag of each version and delete marker."""
        found, after = [], {}
        while True:
            page = self.must("GET", f"/{bucket}", versions="", **after).decode()
            for entry in re.findall(r"<(?:Version|DeleteMarker)>.*?</(?:Version|DeleteMarker)>", page, re.S):
                found.append(tuple(re.findall(r"<(?:Key|VersionId|IsLatest|ETag)>([^<]*)", entry)))
            if "<IsTruncated>true" not in page:
                return found
            after = {"key-marker": re.search("<NextKeyMarker>([^<]*)", page)[1]}
            after["version-id-marker"] = re.search("<NextVersionIdMarker>([^<]*)", page)[1]


class Realm:
    """The sites east, which is the master, and west, on two clusters of one kind that do not run yet.

    A `with` statement starts and destroys them.
    """

    def __init__(self, east, west, osds, namespaces=False):
        self.east, self.west = Site("east", east, osds, namespaces), Site("west", west, osds, namespaces)
        self.sites, self.kind, self.relay = [self.east, self.west], east.kind, Relay()

    def __enter__(self):
        try:
            self.start()
        except BaseException:
            self.__exit__()
            raise
        return self

    def __exit__(self, *_):
        for site in self.sites:
            site.destroy()

    def start(self):
        """Starts the clusters and joins them. Spirula and upstream Ceph take the same commands."""
        east, west = self.sites
        endpoints = {
            site: [f"http://127.0.0.1:{self.relay.listen(site.port, site, other)}"]
            for site, other in ((east, west), (west, east))
        }
        for site in self.sites:
            with site.network.inside():
                site.start()
        self.join(endpoints)

    def join(self, endpoints):
        """Creates the realm on running clusters. `endpoints` has the URLs of each site's gateways."""
        east, west = self.sites
        url = {site: ",".join(urls) for site, urls in endpoints.items()}
        east.admin("realm", "create", "--rgw-realm=earth", "--default")
        east.admin("zonegroup", "create", "--rgw-zonegroup=world", f"--endpoints={url[east]}", "--master", "--default")
        east.admin(
            "zone", "create", "--rgw-zonegroup=world", "--rgw-zone=east", f"--endpoints={url[east]}", "--master",
            "--default", *SYSTEM,
        )
        east.admin("user", "create", "--uid=sync", "--display-name=Sync", "--system", *SYSTEM)
        east.admin("period", "update", "--commit")
        east.admin(
            "user",
            "create",
            "--uid=client",
            "--display-name=Client",
            f"--access-key={CLIENT.access}",
            f"--secret={CLIENT.secret}",
        )
        self.serve(east)
        west.admin("realm", "pull", f"--url={endpoints[east][0]}", "--default", *SYSTEM)
        west.admin(
            "zone", "create", "--rgw-zonegroup=world", "--rgw-zone=west", f"--endpoints={url[west]}", "--default",
            *SYSTEM,
        )
        west.admin("period", "update", "--commit")
        self.serve(west)

    def serve(self, site):
        if self.kind == "ceph":
            site.start_ceph_gateway()
        wait(f"{site.name} knows the client", lambda: site.ask("GET", "/")[0] == 200)

    def create(self, bucket, versioned=False):
        """Creates a bucket, and waits until an object has travelled in each direction."""
        wait("the bucket is created", lambda: self.east.ask("PUT", f"/{bucket}")[0] == 200)
        if versioned:
            self.east.must(
                "PUT",
                f"/{bucket}",
                "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>",
                versioning="",
            )
            wait("west has the versioning", lambda: b"Enabled" in self.west.ask("GET", f"/{bucket}", versioning="")[1])
        for site, other in (self.sites, reversed(self.sites)):
            key = f"/{bucket}/from-{site.name}"
            wait("the bucket takes objects", lambda: site.ask("PUT", key, b"x")[0] == 200)

            def has_arrived():
                if self.kind == "ceph":  # A new realm of Ceph sometimes does not replicate its first object.
                    site.ask("PUT", key, b"x")
                return other.ask("HEAD", key)[0] == 200

            wait("the first object arrives", has_arrived)

    def cpu_seconds(self):
        return sum(site.cluster.cpu_seconds() for site in self.sites)


def wait(what, condition, pause=0.25):
    """Waits up to ten minutes for a condition of the replication."""
    until(what, condition, 600, pause)
