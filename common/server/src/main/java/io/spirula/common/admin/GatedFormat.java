package io.spirula.common.admin;

import java.util.List;
import java.util.Map;

/**
 * The formats of stored data and of messages that must wait until every daemon can read them. Each daemon reports the
 * level of the newest one that it reads. A writer asks {@link #waitsFor} before the first use of a format, and then
 * records that the format is in use. Until then, the feature is unavailable: it has no older way to write.
 */
public enum GatedFormat {
    /** The S3 gateway's marked shards, packs and key ring, and all else that release 0.2 has added. */
    RELEASE_0_2(1),

    /** The S3 gateway's index journal, and data that several objects share. Other zones never meet either. */
    INDEX_JOURNAL(2),

    /** The past intervals in which a PG has served only reads. An OSD that ignored them would cause stale reads. */
    READ_ONLY_PGS(3);

    /** The key of a daemon's level in its metadata. */
    public static final String METADATA_KEY = "spirula_format_level";

    /** The level of a reader that knows none of these formats. */
    public static final int NO_LEVEL = 0;

    /** Tells an operator what to do about daemons that cannot read {@link #RELEASE_0_2}. */
    public static final String WAY_FROM_0_1 =
            "upgrade by way of release 0.2, or with a stop of all daemons (docs/operate/upgrade.md)";

    private final int level;

    GatedFormat(int level) {
        this.level = level;
    }

    /** Returns the number that daemons report for this format and all earlier ones. It never changes. */
    public int level() {
        return level;
    }

    /** Returns the level of this release. */
    public static int newestLevel() {
        return values()[values().length - 1].level;
    }

    /** Returns the level in a daemon's metadata. Releases 0.1 and 0.2 report only their version. */
    public static int levelIn(Map<String, String> metadata) {
        String reported = metadata.getOrDefault(METADATA_KEY, "");
        if (reported.matches("[0-9]{1,9}")) {
            return Integer.parseInt(reported);
        }
        String version = metadata.getOrDefault(ReportedCephVersion.SPIRULA_VERSION_KEY, "");
        return version.startsWith("0.1.") ? NO_LEVEL : RELEASE_0_2.level;
    }

    /**
     * Returns the sorted names of the readers that cannot read this format. It may be used if there are none.
     *
     * @param readers the level of each daemon or zone that could meet the format, by its name
     */
    public List<String> waitsFor(Map<String, Integer> readers) {
        return readers.entrySet().stream()
                .filter(reader -> reader.getValue() < level)
                .map(Map.Entry::getKey)
                .sorted()
                .toList();
    }
}
