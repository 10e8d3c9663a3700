package io.spirula.mds.state;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.monclient.ClusterLog;
import java.util.Collections;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The damaged metadata that this daemon has come across. Ceph: DamageTable. */
public final class DamageTable {
    private static final int MAX_ENTRIES = 10_000;
    private static final int MAX_DESCRIBED = 5;

    /** The kind of the damaged metadata. */
    public enum Kind {
        INODE,
        DIRECTORY
    }

    private final ClusterLog log;
    private final SortedMap<Long, Kind> byInode = new TreeMap<>();
    private final SortedMap<Long, String> descriptions = new TreeMap<>();

    /** The descriptions of the snapshots that lack entries, by their ids. */
    private final SortedMap<Long, String> bySnapshot = new TreeMap<>();

    public DamageTable(ClusterLog log) {
        this.log = log;
    }

    public void report(long ino, Kind kind, @Nullable String detail) {
        if (byInode.size() < MAX_ENTRIES && byInode.put(ino, kind) == null) {
            String text = kind.name().toLowerCase(Locale.ROOT) + " 0x" + Long.toHexString(ino) + ": "
                    + CommandInvocation.shown(String.valueOf(detail));
            descriptions.put(ino, text);
            log.error("damaged " + text);
        }
    }

    /** Reports that a snapshot lacks entries of a directory. A repair may be unable to restore them. */
    public void report(SnapshotTable.Snapshot snapshot, Inode directory) {
        if (!bySnapshot.containsKey(snapshot.id())) {
            String text = "snapshot " + CommandInvocation.shown(snapshot.name().utf8()) + " of 0x"
                    + Long.toHexString(snapshot.directory()) + " lacks entries of "
                    + CommandInvocation.shown(directory.path());
            bySnapshot.put(snapshot.id(), text);
            log.error(text);
        }
    }

    /** Forgets the damage of the snapshots with matching ids. */
    public void clearSnapshots(Predicate<Long> which) {
        bySnapshot.keySet().removeIf(which);
    }

    public void clear(long ino) {
        byInode.remove(ino);
        descriptions.remove(ino);
    }

    /** Describes the first few entries in one line, which is empty if there is no damage. */
    public String summary() {
        int count = descriptions.size() + bySnapshot.size();
        String rest = count > MAX_DESCRIBED ? "; and " + (count - MAX_DESCRIBED) + " more" : "";
        return Stream.concat(descriptions.values().stream(), bySnapshot.values().stream())
                .limit(MAX_DESCRIBED)
                .collect(Collectors.joining("; ", "", rest));
    }

    public SortedMap<Long, Kind> all() {
        return Collections.unmodifiableSortedMap(byInode);
    }
}
