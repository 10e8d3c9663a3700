package io.spirula.mgr.volumes;

import io.spirula.common.command.CommandException;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeParseException;
import java.time.temporal.ChronoUnit;
import java.util.Locale;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * Takes the snapshot that is due in one directory, and then removes the expired ones. The directory itself shows
 * whether the snapshot exists, so a manager can repeat the run of its predecessor.
 *
 * @param due the scheduled time, which is not after {@code now}
 * @param limit the most snapshots that a directory can have
 */
record ScheduledSnapshotRun(Instant due, Instant now, SnapshotRetention retention, int limit) {
    private static final DateTimeFormatter NAME = DateTimeFormatter.ofPattern(
                    "'scheduled-'uuuu-MM-dd-HH_mm_ss'_UTC'", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    /** The time in the name of the snapshot, and the number of snapshots that were removed. */
    record Outcome(Instant snapshot, int pruned) {}

    Outcome run(SnapshotDirectory directory) {
        int pruned = 0;
        Instant taken = scheduled(directory.list()).ceilingKey(due);
        if (taken == null) {
            // A late snapshot must not claim to have the files of an earlier time.
            taken = due.plusSeconds(
                    Duration.between(due, now).truncatedTo(ChronoUnit.MINUTES).toSeconds());
            if (!create(directory, taken)) {
                pruned = prune(directory);
                if (pruned == 0 || !create(directory, taken)) {
                    throw new CommandException(
                            Errno.EMLINK,
                            "the directory or the file system has too many snapshots: remove some, or keep fewer");
                }
            }
        }
        return new Outcome(taken, pruned + prune(directory));
    }

    /** Returns false if there is no room for the snapshot. */
    private static boolean create(SnapshotDirectory directory, Instant time) {
        try {
            directory.create(NAME.format(time));
            return true;
        } catch (CommandException e) {
            if (e.errno() == Errno.EPERM) {
                throw new CommandException(
                        Errno.EPERM, "the directory is inside a subvolume (use --subvol), or allow_new_snaps is off");
            }
            if (e.errno() != Errno.EMLINK) {
                throw e;
            }
            return false;
        }
    }

    private int prune(SnapshotDirectory directory) {
        SortedMap<String, Boolean> all = directory.list();
        NavigableMap<Instant, String> scheduled = scheduled(all);
        int room = limit - 1 - (all.size() - scheduled.size()); // One place stays free for the next snapshot.
        int kept = room > 0 ? room : Integer.MAX_VALUE; // No removal could make room, as with a limit of 0.
        int pruned = 0;
        for (Instant time : retention.expired(scheduled.navigableKeySet(), kept)) {
            pruned += directory.remove(scheduled.getOrDefault(time, "")) ? 1 : 0;
        }
        return pruned;
    }

    /**
     * Returns the snapshots that a schedule has made, by their times. Leaves out those that somebody has renamed, and
     * those of the future, which would otherwise displace all new ones.
     */
    private NavigableMap<Instant, String> scheduled(SortedMap<String, Boolean> all) {
        NavigableMap<Instant, String> found = new TreeMap<>();
        all.forEach((name, isScheduled) -> {
            try {
                if (isScheduled) {
                    found.put(NAME.parse(name, Instant::from), name);
                }
            } catch (DateTimeParseException e) {
                // The snapshot was renamed.
            }
        });
        return found.headMap(now.plus(SnapSchedule.CLOCK_SKEW_MAX), true);
    }
}
