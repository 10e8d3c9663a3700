package io.spirula.mgr.prometheus;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.mgr.MgrModule;
import io.spirula.common.maps.mgr.MgrStandby;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.MetricType;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.mgrlink.MgrModuleNames;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.stats.StoreStatfs;
import io.spirula.common.types.EntityAddrs;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/** Writes the cluster's metrics. Source of names, labels and units: pybind/mgr/prometheus/module.py. */
public record ClusterMetrics(ClusterSnapshot state, PrometheusTextWriter page) {
    private static final List<OsdMapFlag> FLAGS = List.of(
            OsdMapFlag.NOUP,
            OsdMapFlag.NODOWN,
            OsdMapFlag.NOOUT,
            OsdMapFlag.NOIN,
            OsdMapFlag.NOBACKFILL,
            OsdMapFlag.NOREBALANCE,
            OsdMapFlag.NORECOVER,
            OsdMapFlag.NOSCRUB,
            OsdMapFlag.NODEEP_SCRUB);

    /** Appends all cluster-wide metrics to the Prometheus response. */
    public void write() {
        health();
        monitors();
        managers();
        osds();
        osdMetadata();
        PoolMetrics.of(state, page).write();
        space();
        state.fileSystems().write(page);
        state.gateways().write(page);
    }

    private void gauge(String name, String help, long value) {
        page.family(name, MetricType.GAUGE, help).sample(Labels.NONE, value);
    }

    private void health() {
        int status = List.of(HealthCheck.OK, HealthCheck.WARN, HealthCheck.ERR).indexOf(state.health());
        gauge("ceph_health_status", "Cluster health status: 0 for OK, 1 for a warning, 2 for an error", status);
        page.family("ceph_health_detail", MetricType.GAUGE, "Health checks: 1 for failed, 0 for ended");
        state.checks()
                .forEach((code, event) ->
                        page.sample(Labels.of("name", code, "severity", event.severity()), event.active() ? 1 : 0));
        long slow = state.slowOps().values().stream().mapToLong(Long::longValue).sum();
        gauge("ceph_healthcheck_slow_ops", "OSD or monitor requests taking a long time to process", slow);
        page.family("ceph_daemon_health_metrics", MetricType.GAUGE, "Health metrics for Ceph daemons");
        TreeMap<String, Long> all = new TreeMap<>(state.slowOps());
        state.osdStats().keySet().forEach(osd -> all.putIfAbsent("osd." + osd, 0L));
        all.forEach((daemon, count) -> page.sample(Labels.of("type", "SLOW_OPS", "ceph_daemon", daemon), count));
    }

    private void monitors() {
        List<MonInfo> members = state.monmap().members();
        page.family("ceph_mon_quorum_status", MetricType.GAUGE, "Monitors in quorum");
        for (int rank = 0; rank < members.size(); rank++) {
            page.sample(mon(members.get(rank)), state.quorum().contains(rank) ? 1 : 0);
        }
        page.family("ceph_mon_metadata", MetricType.GAUGE, "Monitors' metadata");
        for (int rank = 0; rank < members.size(); rank++) {
            MonInfo mon = members.get(rank);
            Map<String, String> metadata = state.monitors().getOrDefault(mon.name(), Map.of());
            page.sample(
                    Labels.of(
                            "ceph_daemon", "mon." + mon.name(),
                            "hostname", metadata.getOrDefault("hostname", ""),
                            "public_addr", host(mon.addrs()),
                            "rank", Integer.toString(rank),
                            "ceph_version", metadata.getOrDefault("ceph_version", "")),
                    1);
        }
    }

    private static Labels mon(MonInfo mon) {
        return Labels.of("ceph_daemon", "mon." + mon.name());
    }

    private static String host(EntityAddrs addrs) {
        return addrs.isEmpty() ? "" : addrs.front().host();
    }

    private void managerMetadata(String daemon, Map<String, String> metadata) {
        page.sample(
                Labels.of(
                        "ceph_daemon", daemon,
                        "hostname", metadata.getOrDefault("hostname", ""),
                        "ceph_version", metadata.getOrDefault("ceph_version", "")),
                1);
    }

    private void managers() {
        String active = "mgr." + state.mgrmap().activeName();
        // The manager runs in the process of the leading monitor.
        int leader = state.leader();
        Map<String, String> metadata = leader < 0
                ? Map.of()
                : state.monitors().getOrDefault(state.monmap().monitor(leader).name(), Map.of());
        List<String> standbys = state.mgrmap().standbys().values().stream()
                .map(MgrStandby::name)
                .toList();
        page.family("ceph_mgr_metadata", MetricType.GAUGE, "Managers' metadata");
        managerMetadata(active, metadata);
        standbys.forEach(name -> managerMetadata("mgr." + name, state.monitors().getOrDefault(name, Map.of())));
        page.family("ceph_mgr_status", MetricType.GAUGE, "Manager status: 0 for standby, 1 for active")
                .sample(Labels.of("ceph_daemon", active), 1);
        standbys.forEach(name -> page.sample(Labels.of("ceph_daemon", "mgr." + name), 0));
        page.family("ceph_mgr_module_status", MetricType.GAUGE, "Manager module: 0 for off, 1 for on, 2 for always on");
        for (MgrModule module : state.mgrmap().availableModules()) {
            int status = MgrModuleNames.ALWAYS_ON.contains(module.name())
                    ? 2
                    : state.mgrmap().modules().contains(module.name()) ? 1 : 0;
            page.sample(Labels.of("name", module.name()), status);
        }
        page.family("ceph_mgr_module_can_run", MetricType.GAUGE, "Whether a manager module can run");
        state.mgrmap()
                .availableModules()
                .forEach(module -> page.sample(Labels.of("name", module.name()), module.canRun() ? 1 : 0));
    }

    private void osds() {
        for (OsdMapFlag flag : FLAGS) {
            String name = flag.toString().replace('-', '_');
            gauge("ceph_osd_flag_" + name, "OSD flag " + flag, state.osdmap().has(flag) ? 1 : 0);
        }
        status("up", OsdMapEntry::isUp);
        status("in", OsdMapEntry::isIn);
        page.family("ceph_osd_weight", MetricType.GAUGE, "OSD status weight, from 0 to 1");
        state.osds().keySet().forEach(id -> page.sample(osd(id), row(id).weight() / (double) OsdMapEntry.IN));
        page.family("ceph_osd_apply_latency_ms", MetricType.GAUGE, "Average time until a write was readable");
        state.osdStats().forEach((id, stat) -> page.sample(osd(id), stat.applyLatencyMs()));
        page.family("ceph_osd_commit_latency_ms", MetricType.GAUGE, "Average time until a write was durable");
        state.osdStats().forEach((id, stat) -> page.sample(osd(id), stat.commitLatencyMs()));
    }

    private void status(String name, Predicate<OsdMapEntry> holds) {
        page.family("ceph_osd_" + name, MetricType.GAUGE, "OSD status " + name);
        state.osds().keySet().forEach(id -> page.sample(osd(id), holds.test(row(id)) ? 1 : 0));
    }

    private OsdMapEntry row(int id) {
        return state.osdmap().osd(id);
    }

    private static Labels osd(int id) {
        return Labels.of("ceph_daemon", "osd." + id);
    }

    private void osdMetadata() {
        page.family("ceph_osd_metadata", MetricType.GAUGE, "OSDs' metadata");
        state.osds().forEach((id, metadata) -> {
            OsdMapEntry osd = row(id);
            String deviceClass = state.osdmap().crushMap().itemClass(id);
            page.sample(
                    Labels.of(
                            "back_iface", metadata.backInterface(),
                            "ceph_daemon", "osd." + id,
                            "cluster_addr", host(osd.cluster()),
                            "device_class", deviceClass == null ? "" : deviceClass,
                            "front_iface", metadata.frontInterface(),
                            "hostname", metadata.hostname(),
                            "objectstore", metadata.objectStore(),
                            "public_addr", host(osd.client()),
                            "ceph_version", metadata.version()),
                    1);
        });
        page.family("ceph_disk_occupation", MetricType.GAUGE, "The disks of each OSD");
        TreeMap<DiskLabels, String> users =
                new TreeMap<>(Comparator.comparing(DiskLabels::instance).thenComparing(DiskLabels::device));
        state.osds()
                .forEach((id, metadata) -> metadata.disks().forEach(name -> {
                    DiskLabels disk = new DiskLabels(metadata.hostname(), "/dev/" + name);
                    page.sample(disk.labels("osd." + id), 1);
                    users.merge(disk, "osd." + id, (before, more) -> before + ", " + more);
                }));
        page.family("ceph_disk_occupation_human", MetricType.GAUGE, "The OSDs of each disk");
        users.forEach((disk, daemons) -> page.sample(disk.labels(daemons), 1));
    }

    /** A disk, with the label names of Prometheus's node exporter. */
    private record DiskLabels(String instance, String device) {
        Labels labels(String daemons) {
            return Labels.of("ceph_daemon", daemons, "device", device, "instance", instance);
        }
    }

    private void space() {
        StoreStatfs space = state.space();
        gauge("ceph_cluster_total_bytes", "Size of the cluster", space.total());
        gauge("ceph_cluster_total_used_bytes", "Space used by data", space.used());
        gauge("ceph_cluster_total_used_raw_bytes", "Space used", space.usedRaw());
        objects("degraded", Counter.OBJECTS_DEGRADED);
        objects("misplaced", Counter.OBJECTS_MISPLACED);
        objects("unfound", Counter.OBJECTS_UNFOUND);
    }

    private void objects(String name, Counter counter) {
        long sum =
                state.pools().values().stream().mapToLong(s -> s.get(counter)).sum();
        gauge("ceph_num_objects_" + name, "Number of " + name + " objects", sum);
    }
}
