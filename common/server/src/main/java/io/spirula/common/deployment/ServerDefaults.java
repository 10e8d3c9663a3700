package io.spirula.common.deployment;

import java.util.Map;

/** The defaults with which {@code spirula server} runs its daemons in place of Ceph's. Operators can override each. */
public final class ServerDefaults {
    /** The values by the normalized names of their options. */
    public static final Map<String, String> VALUES = Map.ofEntries(
            // Clients go on within ten seconds of a machine's silence, even if it has had the leading monitor.
            Map.entry("osd_heartbeat_interval", "1"),
            Map.entry("osd_heartbeat_grace", "5"),
            Map.entry("osd_heartbeat_busy_grace", "20"),
            Map.entry("osd_boot_stagger", "5"),
            Map.entry("osd_disk_hang_timeout", "3"),
            Map.entry("mon_lease", "2"),
            Map.entry("mon_election_timeout", "1"),
            Map.entry("mon_client_ping_interval", "1"),
            Map.entry("mon_client_ping_timeout", "3"),
            Map.entry("mon_warn_on_slow_ping_time", "1000"), // Otherwise it follows the grace.
            Map.entry("mon_health_to_clog_interval", "0"), // Each entry wakes the monitors' disks.
            // The first disk that is full ends all writes, so even one PG too many costs space.
            Map.entry("mgr/balancer/upmap_max_deviation", "0"),
            Map.entry("mgr/balancer/sleep_interval", "5"));

    private ServerDefaults() {}
}
