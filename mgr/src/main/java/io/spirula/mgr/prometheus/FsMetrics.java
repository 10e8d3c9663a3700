package io.spirula.mgr.prometheus;

import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.fs.MdsInfo;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.stats.MdsPerfCounters;
import java.util.List;
import java.util.Map;

/** The metrics of file systems and metadata servers. Source of names and labels: pybind/mgr/prometheus/module.py. */
public record FsMetrics(FsMap map, List<FsMetrics.MdsReport> daemons) {
    /** The MDS performance counters that are exported to Prometheus. */
    private static final List<ExportedCounter> SHOWN = List.of(
            new ExportedCounter("mds.inodes", MetricType.GAUGE, "Inodes in the cache"),
            new ExportedCounter("mds_mem.cap", MetricType.GAUGE, "Capabilities that clients hold"),
            new ExportedCounter("mds_sessions.session_count", MetricType.GAUGE, "Sessions of clients"),
            new ExportedCounter("mds_server.handle_client_request", MetricType.COUNTER, "Requests of clients"),
            new ExportedCounter("objecter.op_r", MetricType.COUNTER, "Reads from OSDs"),
            new ExportedCounter("objecter.op_w", MetricType.COUNTER, "Writes to OSDs"));

    private record ExportedCounter(String path, MetricType type, String help) {}

    /** A metadata server with the metadata and the counters that it has reported. */
    public record MdsReport(MdsInfo info, Map<String, String> metadata, Map<String, Long> counters) {
        String name() {
            return "mds." + info.name();
        }

        /** Returns the address of the MDS's own metrics endpoint, or an empty string if it has none. */
        String metricsAddress() {
            return metadata.getOrDefault(PrometheusTextWriter.ENDPOINT_ADDRESS, "");
        }
    }

    static FsMetrics read(ClusterView cluster, MdsPerfCounters mdsCounters) {
        FsMap map = cluster.fsMap();
        return new FsMetrics(
                map,
                map.daemons().values().stream()
                        .map(d -> new MdsReport(d, cluster.metadata().ofMds(d.gid()), mdsCounters.values(d.gid())))
                        .toList());
    }

    void write(PrometheusTextWriter page) {
        if (!map.fileSystems().isEmpty()) {
            page.family("ceph_fs_metadata", MetricType.GAUGE, "File systems' metadata");
            map.fileSystems()
                    .forEach((id, fs) -> page.sample(
                            Labels.of(
                                    "data_pools",
                                    CommandOutputFormats.joined(fs.dataPools()),
                                    "fs_id",
                                    id.toString(),
                                    "metadata_pool",
                                    Long.toString(fs.metadataPool()),
                                    "name",
                                    fs.name()),
                            1));
        }
        if (daemons.isEmpty()) {
            return;
        }
        page.family("ceph_mds_metadata", MetricType.GAUGE, "Metadata servers' metadata");
        daemons.forEach(d -> page.sample(
                Labels.of(
                        "ceph_daemon",
                        d.name(),
                        "fs_id",
                        Integer.toString(map.roleOf(d.info.gid())),
                        "hostname",
                        d.metadata.getOrDefault("hostname", ""),
                        "public_addr",
                        d.info.addrs().front().hostPortNonce(),
                        "rank",
                        Integer.toString(d.info.rank()),
                        "ceph_version",
                        d.metadata.getOrDefault("ceph_version", "")),
                1));
        for (ExportedCounter counter : SHOWN) {
            page.family("ceph_" + counter.path.replace('.', '_'), counter.type, counter.help);
            for (MdsReport daemon : daemons) {
                Long value = daemon.counters.get(counter.path);
                if (value != null && daemon.metricsAddress().isEmpty()) {
                    page.sample(Labels.of("ceph_daemon", daemon.name()), (long) value);
                }
            }
        }
    }
}
