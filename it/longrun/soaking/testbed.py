"""The cluster east on three hosts, and the second S3 site, west, on a fourth one."""
import os
import shutil

from harness.console import say

from . import balance
from .lab import Lab
from .servers import EastServers, Servers
from .threads import each
from .wiretap import Wiretap
from .zones import Zones

ONE_COPY = {"osd_pool_default_size": 1, "osd_pool_default_min_size": 1}


class Testbed:
    """The arguments `east` and `west` are the classes of the clusters."""

    def __init__(self, directory, east=EastServers, west=Servers):
        self.lab = Lab(f"{directory}/lab")
        self.east = east(f"{directory}/east", self.lab.hosts[:3])
        self.west = west(f"{directory}/west", self.lab.hosts[3:], self.lab.hosts[3:], ONE_COPY)
        self.clusters, self.zones, self.wiretap = [self.east, self.west], None, None

    def create(self, package, cache, disk_mib):
        self.lab.create(cache)
        for host in 2 * self.east.hosts:
            host.add_disk(disk_mib)
        for host in self.lab.hosts:
            host.start()
        self.lab.enter()
        each(lambda host: host.install(package), self.lab.hosts)
        say("the package is installed")
        each(lambda cluster: cluster.create_monitors(), self.clusters)
        say("the servers run")
        self.wiretap = Wiretap()
        self.connect()
        each(lambda step: step(), [self.create_pools, self.create_zones])
        self.east.await_balance()
        balance.by_count(self.east)

    def create_pools(self):
        self.east.create_pools()
        self.east.create_file_system()
        say("the pools and the file system exist")

    def create_zones(self):
        self.zones.start()
        say("the zones replicate")

    def reuse(self):
        self.lab.enter()
        self.wiretap = Wiretap()
        self.connect()

    def connect(self):
        for cluster in self.clusters:
            cluster.connect()
        self.zones = Zones(self.east, self.west)

    def destroy(self):
        self.lab.destroy()
        for part in (self.lab, *self.clusters):
            if os.path.exists(part.directory):
                shutil.rmtree(part.directory)
