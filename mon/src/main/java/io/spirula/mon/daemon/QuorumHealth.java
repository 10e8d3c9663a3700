package io.spirula.mon.daemon;

import static io.spirula.common.config.GlobalConf.AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM;
import static io.spirula.common.config.MonConf.MON_OSD_DOWN_OUT_INTERVAL;
import static io.spirula.common.config.MonConf.MON_WARN_ON_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED;
import static io.spirula.common.config.MonConf.MON_WARN_ON_OSD_DOWN_OUT_INTERVAL_ZERO;

import io.spirula.common.config.Config;
import io.spirula.common.health.HealthWarningFactory;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.mgrlink.ReportedDaemonConfigs;
import io.spirula.mon.monitors.QuorumCommands;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.TimeCheck;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;

/**
 * The health checks of the monitors themselves, which the leader performs. Ceph: HealthMonitor::check_leader_health.
 */
record QuorumHealth(
        String name,
        MonmapService monmap,
        ReportedDaemonConfigs monitorConfigs,
        Supplier<QuorumStatus> quorum,
        Supplier<TimeCheck.SkewsAndLatencies> clocks,
        Config config) {
    void check(Consumer<HealthCheck> checks) {
        down(checks);
        skew(checks);
        downOut(checks);
        reclaim(checks);
    }

    /**
     * Raises a health warning for monitors that let clients reclaim a global id without proving that they own it
     * (CVE-2021-20288). Only clients older than Pacific need that. Ceph: HealthMonitor::check_member_health.
     */
    private void reclaim(Consumer<HealthCheck> checks) {
        List<String> who = quorum.get().quorum().stream()
                .map(monmap.map().ranks()::get)
                .filter(this::allowsInsecureReclaim)
                .map(n -> "mon." + n + " has auth_allow_insecure_global_id_reclaim set to true")
                .toList();
        if (config.get(MON_WARN_ON_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED)) {
            String summary = (who.size() == 1 ? "mon is" : "mons are") + " allowing insecure global_id reclaim";
            HealthWarningFactory.ifAny(checks, "AUTH_INSECURE_GLOBAL_ID_RECLAIM_ALLOWED", summary, who);
        }
    }

    private boolean allowsInsecureReclaim(String monitor) {
        String option = AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM.name();
        if (monitor.equals(name)) {
            return config.get(AUTH_ALLOW_INSECURE_GLOBAL_ID_RECLAIM);
        }
        ReportedDaemonConfigs.ReportedConfig reported = monitorConfigs.of("mon." + monitor);
        // Daemons do not report options at their defaults. The default forbids it.
        return reported != null
                && reported.values().containsKey(option)
                && reported.values().get(option).lastEntry().getValue().equals("true");
    }

    /**
     * Checks for monitors that never mark OSDs out. In Ceph, each monitor checks itself; here, the leader checks all.
     */
    private void downOut(Consumer<HealthCheck> checks) {
        if (config.get(MON_OSD_DOWN_OUT_INTERVAL).toSeconds() == 0
                && config.get(MON_WARN_ON_OSD_DOWN_OUT_INTERVAL_ZERO)) {
            String what = " has mon_osd_down_out_interval set to 0";
            HealthWarningFactory.ifAny(
                    checks, "OSD_NO_DOWN_OUT_INTERVAL", "mon " + name + what, List.of("mon." + name + what));
        }
    }

    private void down(Consumer<HealthCheck> checks) {
        MonMap map = monmap.map();
        QuorumStatus status = quorum.get();
        List<String> detail = new ArrayList<>();
        List<String> in = QuorumCommands.names(map, status.quorum());
        for (int rank = 0; rank < map.size(); rank++) {
            if (!status.quorum().contains(rank)) {
                detail.add("mon." + map.ranks().get(rank) + " (rank " + rank + ") addr "
                        + map.monitor(rank).addrs() + " is down (out of quorum)");
            }
        }
        if (!in.isEmpty()) {
            String summary = detail.size() + "/" + map.size() + " mons down, quorum " + String.join(",", in);
            HealthWarningFactory.ifAny(checks, "MON_DOWN", summary, detail);
        }
    }

    private void skew(Consumer<HealthCheck> checks) {
        MonMap map = monmap.map();
        TimeCheck.SkewsAndLatencies status = clocks.get();
        List<String> names = new ArrayList<>();
        List<String> detail = new ArrayList<>();
        status.skews().forEach((rank, skew) -> {
            if (Math.abs(skew) > status.allowedSeconds() && rank < map.size()) {
                String name = "mon." + map.ranks().get(rank);
                names.add(name);
                double latency = status.latencies().getOrDefault(rank, 0.0);
                detail.add(name + " clock skew " + TimeCheck.text(skew) + "s > max "
                        + TimeCheck.text(status.allowedSeconds()) + "s (latency " + TimeCheck.text(latency) + "s)");
            }
        });
        HealthWarningFactory.ifAny(
                checks, "MON_CLOCK_SKEW", "clock skew detected on " + String.join(", ", names), detail);
    }
}
