package io.spirula.common.mgrlink;

import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The names of the manager's modules, and the module of each command. Capabilities refer to modules. */
public final class MgrModuleNames {
    /** The modules that are always enabled in pacific. */
    public static final List<String> ALWAYS_ON = List.of(
            "balancer",
            "crash",
            "devicehealth",
            "orchestrator",
            "pg_autoscaler",
            "progress",
            "rbd_support",
            "status",
            "telemetry",
            "volumes");

    /** The module that serves metrics. */
    public static final String PROMETHEUS = "prometheus";

    /** The module that takes scheduled snapshots of CephFS directories. */
    public static final String SNAP_SCHEDULE = "snap_schedule";

    /** The modules that can be enabled in addition. */
    public static final List<String> OPTIONAL =
            List.of("dashboard", "iostat", "nfs", PROMETHEUS, "restful", SNAP_SCHEDULE);

    /** The optional modules that start nothing. Ceph enables them by default, and its installers repeat that. */
    public static final List<String> IDLE = List.of("nfs", "restful");

    /** Maps a command prefix to the manager module that implements the command. */
    private static final TreeMap<String, String> BY_WORDS = new TreeMap<>(Map.ofEntries(
            Map.entry("alerts", "alerts"),
            Map.entry("balancer", "balancer"),
            Map.entry("crash", "crash"),
            Map.entry("dashboard", "dashboard"),
            Map.entry("device check-health", "devicehealth"),
            Map.entry("device get-health-metrics", "devicehealth"),
            Map.entry("device monitoring", "devicehealth"),
            Map.entry("device predict-life-expectancy", "devicehealth"),
            Map.entry("device query-daemon-health-metrics", "devicehealth"),
            Map.entry("device scrape-daemon-health-metrics", "devicehealth"),
            Map.entry("device scrape-health-metrics", "devicehealth"),
            Map.entry("fs clone", "volumes"),
            Map.entry("fs perf", "stats"),
            Map.entry("fs quiesce", "volumes"),
            Map.entry("fs snap-schedule", SNAP_SCHEDULE),
            Map.entry("fs snapshot mirror", "mirroring"),
            Map.entry("fs status", "status"),
            Map.entry("fs subvolume", "volumes"),
            Map.entry("fs subvolumegroup", "volumes"),
            Map.entry("fs volume", "volumes"),
            Map.entry("healthcheck history", "prometheus"),
            Map.entry("influx", "influx"),
            Map.entry("insights", "insights"),
            Map.entry("iostat", "iostat"),
            Map.entry("mgr self-test", "selftest"),
            Map.entry("nfs", "nfs"),
            Map.entry("orch", "orchestrator"),
            Map.entry("osd perf counters", "osd_perf_query"),
            Map.entry("osd perf query", "osd_perf_query"),
            Map.entry("osd pool autoscale-status", "pg_autoscaler"),
            Map.entry("osd pool set noautoscale", "pg_autoscaler"),
            Map.entry("osd pool unset noautoscale", "pg_autoscaler"),
            Map.entry("osd status", "status"),
            Map.entry("progress", "progress"),
            Map.entry("prometheus", "prometheus"),
            Map.entry("rbd", "rbd_support"),
            Map.entry("restful", "restful"),
            Map.entry("telegraf", "telegraf"),
            Map.entry("telemetry", "telemetry"),
            Map.entry("test_orchestrator", "test_orchestrator"),
            Map.entry("zabbix", "zabbix")));

    private MgrModuleNames() {}

    /** Returns the module of a command, or an empty text for the manager's own commands. */
    public static String moduleOf(String command) {
        Map.Entry<String, String> before = BY_WORDS.floorEntry(command);
        boolean begins = before != null && (command + " ").startsWith(before.getKey() + " ");
        return before != null && begins ? before.getValue() : "";
    }
}
