package io.spirula.common.kms;

import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.StringJoiner;

/** Describes which daemons keep their data encrypted, for {@code spirula doctor} and the console. */
public final class EncryptionAtRest {
    /** The entry of a monitor's metadata that names the wrapping key of its store. A plain store has none. */
    public static final String STORE_KEY = "store_wrapping_key";

    /** The entry of an OSD's metadata with its dm-crypt volumes, separated by commas. It is absent without any. */
    public static final String VOLUMES = "dmcrypt_volumes";

    /** The entry of an OSD's metadata that is 1 if those volumes hold all of its data, journal, database and key. */
    public static final String ENCRYPTED = "encrypted";

    private EncryptionAtRest() {}

    /** Returns a sentence for each group of daemons that are protected alike, from their metadata by their ids. */
    public static List<String> describe(
            Map<?, ? extends Map<String, String>> monitors, Map<?, ? extends Map<String, String>> osds) {
        Map<String, StringJoiner> groups = new LinkedHashMap<>();
        monitors.forEach((name, metadata) -> groups.computeIfAbsent(ofMonitor(metadata), text -> new StringJoiner(", "))
                .add("mon." + name));
        osds.forEach((id, metadata) -> groups.computeIfAbsent(ofOsd(metadata), text -> new StringJoiner(", "))
                .add("osd." + id));
        return groups.entrySet().stream()
                .map(group -> group.getKey() + ": " + group.getValue())
                .toList();
    }

    private static String ofMonitor(Map<String, String> metadata) {
        String key = metadata.get(STORE_KEY);
        return key == null
                ? "Stores and backups that are NOT encrypted, and have all cephx and dm-crypt keys"
                : "Stores and backups that are encrypted under " + key;
    }

    private static String ofOsd(Map<String, String> metadata) {
        return "1".equals(metadata.get(ENCRYPTED))
                ? "Disks that are encrypted with dm-crypt"
                : metadata.containsKey(VOLUMES)
                        ? "Disks that are only IN PART on dm-crypt"
                        : "Disks that are NOT known to be on dm-crypt";
    }
}
