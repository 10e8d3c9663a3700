package io.spirula.mgr.plan;

import static java.util.Objects.requireNonNull;

import io.spirula.common.types.Uuid;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A disk of a server, as the cluster remembers it.
 *
 * @param uuid the uuid of its OSD
 * @param device the names of the host's drives under it, joined by {@link #DRIVE_SEPARATOR}
 * @param path the directory under which it was last seen
 */
public record KnownDisk(int osd, Uuid uuid, String host, String device, String path) {
    public static final String DRIVE_SEPARATOR = "+";

    static final String RECORDS = "disk/";

    private static final String MONITOR_PREFIX = "disk-";
    private static final Pattern UUID = Pattern.compile("[0-9a-f]{8}(-[0-9a-f]{4}){3}-[0-9a-f]{12}");

    /** Parses the value of a disk's entry. */
    public static Optional<KnownDisk> parse(int osd, String text) {
        String[] words = text.split(" ", 4);
        return words.length == 4 && UUID.matcher(words[0]).matches()
                ? Optional.of(new KnownDisk(osd, Uuid.parse(words[0]), words[1], words[2], words[3]))
                : Optional.empty();
    }

    /** Returns a name for each OSD, which those share that are connected by common drives, and so may fail together. */
    static Map<Integer, String> devices(List<KnownDisk> disks) {
        Map<String, SortedSet<String>> connected = new HashMap<>();
        for (KnownDisk disk : disks) {
            SortedSet<String> all = new TreeSet<>(disk.drives());
            disk.drives().forEach(drive -> all.addAll(connected.getOrDefault(drive, Collections.emptySortedSet())));
            all.forEach(drive -> connected.put(drive, all));
        }
        return disks.stream()
                .collect(Collectors.toMap(
                        KnownDisk::osd,
                        disk -> requireNonNull(connected.get(disk.drives().getFirst()))
                                .getFirst()));
    }

    private List<String> drives() {
        return Stream.of(device.split(Pattern.quote(DRIVE_SEPARATOR), -1))
                .map(drive -> host + " " + drive)
                .toList();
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

    /** Returns the name of the metadata server of a host with a home. Ceph takes a leading digit for a rank. */
    public static String mdsNameAtHome(String host) {
        return Character.isDigit(host.charAt(0)) ? "host-" + host : host;
    }

    /** Returns whether the OSD has Ceph's directory for it, and not a labeled one. It then never has a monitor. */
    public boolean isAttached() {
        return path.endsWith("/osd/ceph-" + osd);
    }

    /** Returns whether a server has created a monitor, and not the operator. */
    static boolean isMonitorName(String name) {
        return name.matches(MONITOR_PREFIX + "[0-9a-f]{8}");
    }

    public String monitor() {
        return monitorName(uuid);
    }
}
