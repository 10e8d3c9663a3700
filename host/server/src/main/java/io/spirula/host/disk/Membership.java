package io.spirula.host.disk;

import io.spirula.common.kms.SealedText;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.plan.HostReport;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/**
 * The identity, keys and addresses with which a machine takes part in its cluster. Each of its disks has a copy.
 *
 * @param host the machine's name in the CRUSH map
 * @param address the machine's last IP address
 * @param monitorAddress the IP address under which others reach its monitors; the same, unless its DNS name has another
 * @param monitorPort the first of the ports for its monitors
 * @param key its cephx key
 * @param monHost the monitors' last known addresses
 * @param monitorHosts the servers that had the monitors last
 * @param layout the layout with which this machine has created the cluster; empty if it has joined one, unless in the
 *     place of its creator
 * @param recoveries a unique name for each time that {@code spirula recover} has dropped monitors, oldest first
 * @param addedDisks the directories that {@code spirula add-osd} has added to those of the server's command
 */
public record Membership(
        Uuid fsid,
        String host,
        String address,
        String monitorAddress,
        int monitorPort,
        Key key,
        String monHost,
        List<String> monitorHosts,
        String layout,
        List<String> recoveries,
        List<String> addedDisks) {
    /**
     * A cephx key with all rights.
     *
     * @param secret in Base64, as a {@link SealedText}
     * @param number rises with each key that the machine gets. Release 0.2 has only 0, the key that all servers share
     */
    public record Key(String secret, int number) {
        public static final Key NONE = new Key("", 0);

        public boolean isShared() {
            return number == 0;
        }

        /** Leaves out the secret. */
        @Override
        public String toString() {
            return "key " + number;
        }
    }

    /** The number of ports for monitors. A monitor is added before another is removed, so some are spare. */
    public static final int MONITOR_PORTS = 8;

    /** The start of the name of a recovery from monitor stores that may have been outdated. */
    private static final String FORCED = "forced-";

    /** Returns the name of the machine's key. */
    public EntityName client() {
        return key.isShared() ? HostReport.SHARED_KEY : HostReport.keyOf(host);
    }

    /** Returns whether an address is one of those that the machine has for its monitors. */
    public boolean isHere(EntityAddr monitor) {
        int slot = monitor.port() - monitorPort;
        return monitor.host().equals(monitorAddress) && slot >= 0 && slot < MONITOR_PORTS;
    }

    /** Returns whether this machine has created the cluster, or has taken the place of the one that has. */
    public boolean isFounder() {
        return !layout.isEmpty();
    }

    public Membership at(String newAddress, String newMonitorAddress, int newMonitorPort) {
        return new Membership(
                fsid,
                host,
                newAddress,
                newMonitorAddress,
                newMonitorPort,
                key,
                monHost,
                monitorHosts,
                layout,
                recoveries,
                addedDisks);
    }

    public Membership withKey(Key other) {
        return new Membership(
                fsid,
                host,
                address,
                monitorAddress,
                monitorPort,
                other,
                monHost,
                monitorHosts,
                layout,
                recoveries,
                addedDisks);
    }

    public Membership withMonHost(String addresses) {
        return withMonitors(addresses, monitorHosts);
    }

    public Membership withMonitors(String addresses, List<String> hosts) {
        return new Membership(
                fsid,
                host,
                address,
                monitorAddress,
                monitorPort,
                key,
                addresses,
                hosts,
                layout,
                recoveries,
                addedDisks);
    }

    public Membership withDisk(String directory) {
        List<String> all = Stream.concat(addedDisks.stream(), Stream.of(directory))
                .distinct()
                .toList();
        return new Membership(
                fsid, host, address, monitorAddress, monitorPort, key, monHost, monitorHosts, layout, recoveries, all);
    }

    public Membership withRecovery(Uuid name, boolean isForced) {
        List<String> all = new ArrayList<>(recoveries);
        all.add((isForced ? FORCED : "") + name);
        return new Membership(
                fsid,
                host,
                address,
                monitorAddress,
                monitorPort,
                key,
                monHost,
                monitorHosts,
                layout,
                List.copyOf(all),
                addedDisks);
    }

    /** Returns whether all recoveries of {@code other} are also in this history. */
    public boolean continues(Membership other) {
        return recoveries.containsAll(other.recoveries);
    }

    /** Returns whether a disk may have maps that contradict those of this cluster. */
    public boolean excludes(Membership other) {
        return !continues(other)
                || recoveries.stream().anyMatch(name -> name.startsWith(FORCED) && !other.recoveries.contains(name));
    }

    /** Leaves out the key. */
    @Override
    public String toString() {
        return host + " in cluster " + fsid;
    }
}
