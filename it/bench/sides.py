"""The two sides of a comparison: a Spirula cluster and a cluster of upstream Ceph."""
from harness.cluster import MeasuredCluster
from harness.upstream import CephCluster

from workloads import PGS, POOL


def both_clusters(directory, only=None):
    """Returns Spirula's cluster and Ceph's, which do not run yet. With `only`, it returns just the one of that kind."""
    clusters = MeasuredCluster(f"{directory}/spirula"), CephCluster(f"{directory}/ceph")
    return [cluster for cluster in clusters if only in (None, cluster.kind)]


def start_for_recovery(cluster, port, settings):
    """Starts three OSDs and creates the pool. `port` is for Spirula's monitor; `settings` are OPTION=VALUE for OSDs."""
    cluster.start(**({"port": port} if cluster.kind == "spirula" else {}))
    cluster.create_pool(POOL, PGS)
    for setting in settings:
        cluster.ceph("config", "set", "osd", *setting.split("=", 1))
