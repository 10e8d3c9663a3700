package io.spirula.mgr.plan;

import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.types.EntityName;
import io.spirula.librados.AsyncRados;
import io.spirula.librados.ClusterAccess;
import io.spirula.mgr.stats.ServiceDaemonRegistry;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * A server's status. The server sends the report to the manager every few seconds, as a daemon of the service map.
 *
 * @param addresses the addresses to which the server could move; empty if its options or its DNS name fix one
 * @param daemons the daemons that it runs, each with the reason why it does not serve, or an empty string
 * @param restarts the entries of {@link HostRecord#restarts} that it has carried out
 * @param outcomes its answers to the orders that its record still has without one, by their ids
 * @param absent the OSDs that it lacks, if it takes empty directories in their place by itself
 * @param erased the uuids of the OSDs whose stores it has deleted since its start
 */
public record HostReport(
        String host,
        String address,
        List<String> addresses,
        Release release,
        Abilities abilities,
        SortedMap<String, String> daemons,
        SortedMap<String, Integer> restarts,
        SortedMap<Integer, DiskOrder.Outcome> outcomes,
        List<Integer> absent,
        List<String> erased,
        Scan scan,
        long epochMillis) {
    public static final String SERVICE = ServiceDaemonRegistry.SERVERS;
    public static final String STATUS_KEY = "report";

    /** The start of the names of the servers' keys. */
    public static final String KEY = "spirula-server";

    /** The key that join tokens may read, and that servers of release 0.2 share. It exists only while it is needed. */
    public static final EntityName SHARED_KEY = EntityName.client(KEY);

    /**
     * The programs of a host. Each is a version, a plus sign and a checksum, or just a version without a package.
     *
     * @param installed the same as {@code running}, unless a package waits for the server's restart
     * @param downgradesTo the oldest version that reads the data of the running one
     */
    public record Release(String running, String installed, String downgradesTo) {
        public static String version(String release) {
            return release.replaceFirst("\\+[^+]*$", "");
        }
    }

    /**
     * The capabilities of a server.
     *
     * @param hasHelper whether it can prepare devices, and run a gateway in a process of its own
     * @param hasGateway whether its own process can have the gateway
     */
    public record Abilities(boolean hasHome, boolean hasHelper, boolean hasGateway) {}

    /**
     * The last examination of the host.
     *
     * @param number the last of {@link HostRecord#scans} that it answers
     */
    public record Scan(int number, List<Device> devices, List<Finding> findings) {
        public static final Scan NONE = new Scan(-1, List.of(), List.of());
    }

    /**
     * A block device.
     *
     * @param name the kernel's name, such as {@code sdb}
     * @param use {@link #FREE}, or what the device has
     * @param isCandidate false for optical drives, memory, and images that may be stored in this very cluster
     */
    public record Device(
            String name,
            long bytes,
            String model,
            String serial,
            boolean isRotational,
            String use,
            String health,
            boolean isCandidate) {
        public static final String FREE = "free";
    }

    /**
     * A problem of a host.
     *
     * @param isDangerous whether daemons fail or data is at risk, now or soon
     */
    public record Finding(boolean isDangerous, String text) {
        @Override
        public String toString() {
            return (isDangerous ? "DANGER: " : "warning: ") + text;
        }
    }

    /** Returns the name of a server's own key. */
    public static EntityName keyOf(String host) {
        return EntityName.client(KEY + "." + host);
    }

    /** Sends this report to the manager, if the client knows one. */
    public void send(AsyncRados rados) {
        ClusterAccess.reportService(
                rados,
                SERVICE,
                new MgrOpen.Service(Map.of("hostname", host), Map.of(STATUS_KEY, RecordJson.encode(this))));
    }
}
