package io.spirula.host.plan;

import io.spirula.common.types.Uuid;
import java.util.Optional;

/**
 * A disk of a server, as the cluster remembers it.
 *
 * @param uuid the uuid of its OSD
 * @param device a name that the host's disks share if they fail together
 * @param path the directory under which it was last seen
 */
public record KnownDisk(int osd, Uuid uuid, String host, String device, String path) {
    static final String RECORDS = "disk/";

    /** The start of the disks' entries in the config-key store. The OSD's id follows. */
    public static final String KEYS = ClusterState.RECORDS + RECORDS;

    private static final String MONITOR_PREFIX = "disk-";

    /** Parses the value of a disk's entry. */
    public static Optional<KnownDisk> parse(int osd, String text) {
        String[] words = text.split(" ", 4);
        return words.length == 4 && words[0].matches("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}")
                ? Optional.of(new KnownDisk(osd, Uuid.parse(words[0]), words[1], words[2], words[3]))
                : Optional.empty();
    }

    /** Returns the command that makes the cluster remember this disk. */
    public ClusterCommand register() {
        return ClusterCommand.putRecord(RECORDS + osd, String.join(" ", uuid.toString(), host, device, path));
    }

    /** Returns the name that a monitor has on the disk with this uuid. */
    public static String monitorName(Uuid uuid) {
        return MONITOR_PREFIX + uuid.toString().substring(0, 8);
    }

    /** Returns the name of the metadata server of a host that runs a server. */
    public static String mdsName(String host) {
        return "on-" + host;
    }

    /** Returns whether a server has created a monitor, and not the operator. */
    static boolean isMonitorName(String name) {
        return name.matches(MONITOR_PREFIX + "[0-9a-f]{8}");
    }

    public String monitor() {
        return monitorName(uuid);
    }
}
