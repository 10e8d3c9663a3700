package io.spirula.common.mgrlink;

import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.RevokedKeys;
import io.spirula.common.auth.RotatingSecrets;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.health.ClusterHealth;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityName;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.stream.Stream;

/**
 * An immutable snapshot of the committed monitor state that the manager reads.
 *
 * @param term a number that increases whenever the monitor stops leading
 * @param quorum the ranks of the quorum's members; empty while there is none
 * @param leader the leader's rank; -1 while there is no quorum
 * @param mgrMap the manager map with its standbys
 * @param health the health at the monitor's last tick
 * @param store the values of the config-key store whose keys begin with one of {@link #STORE_PREFIXES}
 * @param options the entries of the central configuration
 * @param keys the keys of all clients and daemons
 * @param serviceSecrets the secrets with which the manager checks tickets
 * @param revokedKeys the changed keys whose tickets for the manager are still valid
 * @param monitorConfigs the configurations that other monitors have reported, by names such as {@code mon.b}
 */
public record MonitorStateSnapshot(
        ManagerRole role,
        long term,
        SortedSet<Integer> quorum,
        int leader,
        MonMap monMap,
        OsdMap osdMap,
        FsMap fsMap,
        MgrMap mgrMap,
        ReportedDaemonMetadata metadata,
        ClusterHealth health,
        NavigableMap<String, Bytes> store,
        List<CentralConfigValue> options,
        SortedMap<EntityName, EntityAuth> keys,
        RotatingSecrets serviceSecrets,
        RevokedKeys revokedKeys,
        Map<String, ReportedDaemonConfigs.ReportedConfig> monitorConfigs) {
    /** The prefix of the config-key entries that belong to the manager's modules. */
    public static final String STORE_PREFIX = "mgr/";

    /** The prefix of the config-key entries that say what the hosts should run. Servers subscribe to them. */
    public static final String HOSTS_PREFIX = "server/";

    /** The prefixes of all config-key entries that the manager reads and writes. */
    public static final List<String> STORE_PREFIXES = List.of(STORE_PREFIX, HOSTS_PREFIX);

    /** The prefix of the config-key entries with the former OSD caps of keys that could change rbd images. */
    public static final String REVOKED_CAPS_PREFIX = STORE_PREFIX + "rbd_support/revoked_caps/";

    /** Returns the OSD caps of all keys, and those under {@link #REVOKED_CAPS_PREFIX}. */
    public static Stream<String> presentAndRevokedOsdCaps(
            Map<EntityName, EntityAuth> keys, NavigableMap<String, Bytes> store) {
        return Stream.concat(
                keys.values().stream().map(key -> key.caps().getOrDefault("osd", "")),
                store.subMap(REVOKED_CAPS_PREFIX, REVOKED_CAPS_PREFIX + Character.MAX_VALUE).values().stream()
                        .map(Bytes::utf8));
    }

    /** Returns this state with the role {@link ManagerRole#STANDBY}. */
    public MonitorStateSnapshot asStandby() {
        return new MonitorStateSnapshot(
                ManagerRole.STANDBY,
                term,
                quorum,
                leader,
                monMap,
                osdMap,
                fsMap,
                mgrMap,
                metadata,
                health,
                store,
                options,
                keys,
                serviceSecrets,
                revokedKeys,
                monitorConfigs);
    }

    /**
     * The role of a manager: active or standby. A manager runs inside a monitor's process, and is active if that
     * monitor is the leader.
     */
    public enum ManagerRole {
        /** The manager is a standby: another monitor is the leader, or none has been elected yet. */
        STANDBY,
        /** The manager is active, because its monitor is the leader. */
        ACTIVE,
        /**
         * The manager's monitor was the leader and is in an election, or has won one and is in Paxos recovery. Its
         * state may be outdated, so the manager keeps its sessions and statistics but changes nothing.
         */
        PAUSED
    }

    /** The metadata that daemons have reported: of monitors by name, of OSDs by id, and of MDSs by global id. */
    public record ReportedDaemonMetadata(
            Map<String, Map<String, String>> monitors,
            Map<Integer, Map<String, String>> osds,
            Map<Long, Map<String, String>> mdss) {
        public Map<String, String> ofMonitor(String name) {
            return monitors.getOrDefault(name, Map.of());
        }

        public Map<String, String> ofOsd(int osd) {
            return osds.getOrDefault(osd, Map.of());
        }

        public Map<String, String> ofMds(long gid) {
            return mdss.getOrDefault(gid, Map.of());
        }
    }

    /** An option's value in a section of the central configuration, such as {@code osd.3}. */
    public record CentralConfigValue(String section, String name, String value) {}
}
