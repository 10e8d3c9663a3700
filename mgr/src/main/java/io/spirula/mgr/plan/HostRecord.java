package io.spirula.mgr.plan;

import io.spirula.common.deployment.HostMaintenance;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A host's last known and desired state. Only the manager writes the record, and the host's server follows it.
 *
 * @param address the address at which its server has last reported
 * @param version the version that its server has last run
 * @param hasHome whether its server keeps its monitor on the system's disk, and not on those of OSDs
 * @param wantsMonitor whether such a host gets a monitor in any case
 * @param wantsGateway null to leave that to the host
 * @param frontends the gateway's {@code rgw_frontends}; empty to leave that to the host
 * @param wantedAddress the address to which the server has yet to move, or an empty string
 * @param stopped the daemons that must not run, such as {@code osd.3}
 * @param restarts the daemons that have yet to restart, each with a number that tells this order from earlier ones
 * @param scans the number of the last request to examine the host
 * @param orders the last orders for its disks, oldest first
 */
public record HostRecord(
        State state,
        String address,
        String version,
        boolean hasHome,
        boolean wantsMonitor,
        boolean wantsMds,
        @Nullable Boolean wantsGateway,
        String frontends,
        String wantedAddress,
        SortedSet<String> stopped,
        SortedMap<String, Integer> restarts,
        int scans,
        List<DiskOrder> orders) {
    public static final String RECORDS = "host/";

    /** The word with which an order leaves the gateway's endpoints to the host again. */
    public static final String OWN_FRONTENDS = "default";

    /** The record of a host of which nothing special is wanted. */
    public static final HostRecord NEW = new HostRecord(
            State.SERVING, "", "", false, false, false, null, "", "", new TreeSet<>(), new TreeMap<>(), 0, List.of());

    /** The stages of a host's life. A {@link HostMaintenance} may interrupt each of them. */
    public enum State {
        SERVING,
        /** The host gives up its data and its monitors, and stays in the cluster. */
        DRAINING,
        /** The host is drained, and then removed. */
        LEAVING,
        /** The host has been removed. The record stays, so that a server that returns does not serve. */
        GONE
    }

    /** Returns the command that stores this record. */
    public ClusterCommand store(String host) {
        return ClusterCommand.putRecord(RECORDS + host, RecordJson.encode(this));
    }

    public HostRecord with(Consumer<Builder> change) {
        Builder b = new Builder();
        change.accept(b);
        return new HostRecord(
                b.state,
                b.address,
                b.version,
                b.hasHome,
                b.wantsMonitor,
                b.wantsMds,
                b.wantsGateway,
                b.frontends,
                b.wantedAddress,
                b.stopped,
                b.restarts,
                b.scans,
                List.copyOf(b.orders));
    }

    /** A mutable copy of a record. */
    public final class Builder {
        public State state = HostRecord.this.state;
        public String address = HostRecord.this.address;
        public String version = HostRecord.this.version;
        public boolean hasHome = HostRecord.this.hasHome;
        public boolean wantsMonitor = HostRecord.this.wantsMonitor;
        public boolean wantsMds = HostRecord.this.wantsMds;
        public @Nullable Boolean wantsGateway = HostRecord.this.wantsGateway;
        public String frontends = HostRecord.this.frontends;
        public String wantedAddress = HostRecord.this.wantedAddress;
        public final SortedSet<String> stopped = new TreeSet<>(HostRecord.this.stopped);
        public final SortedMap<String, Integer> restarts = new TreeMap<>(HostRecord.this.restarts);
        public int scans = HostRecord.this.scans;
        public final List<DiskOrder> orders = new ArrayList<>(HostRecord.this.orders);

        private Builder() {}
    }
}
