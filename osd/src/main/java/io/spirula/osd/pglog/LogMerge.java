package io.spirula.osd.pglog;

import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.pg.PgLogRecord;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * Makes a log equal to the authoritative one: divergent entries are undone, missed entries are added, and objects whose
 * content does not match the log become missing. Writes to replicated pools cannot be rolled back, so an object with a
 * divergent write is removed and copied again. Members of erasure-coded groups roll their writes back. Source of the
 * cases: Ceph's PGLog::merge_log, rewind_divergent_log, proc_replica_log and _merge_object_divergent_entries.
 *
 * @param lastBackfill the backfill's position: objects behind it are not here yet and do not count as missing
 * @param objects the objects that the log describes
 */
public record LogMerge(PgLog log, MissingSet missing, ObjectId lastBackfill, Objects objects) {
    /** The objects that a log describes. For a peer's log, the methods only return their results. */
    public interface Objects {
        /** The objects of a peer's log whose writes cannot be rolled back. */
        Objects OF_PEER = object -> {};

        /**
         * The objects of a peer's log whose writes can be rolled back. A member reports exceptions when it is
         * activated.
         */
        Objects OF_PEER_WITH_ROLLBACK = new Objects() {
            @Override
            public void remove(ObjectId object) {}

            @Override
            public Predicate<PgLogEntry> rollBack(EVersion to) {
                return entry -> true;
            }
        };

        void remove(ObjectId object);

        /** Changes an object's info as a {@linkplain PartialWrites write that skips this shard} does. */
        default void skipped(PgLogEntry entry) {}

        /** Notes the version of an object before its divergent writes; zero if they have created it. */
        default void diverged(ObjectId object, EVersion prior) {}

        /** Undoes all writes after {@code to} that can be undone. Returns which entries were undone. */
        default Predicate<PgLogEntry> rollBack(EVersion to) {
            return entry -> false;
        }
    }

    /** Merges the authoritative log into this OSD's log. */
    public void merge(PgLogRecord theirs) {
        EVersion originalTail = log.tail();
        if (theirs.tail().compareTo(log.tail()) < 0 && theirs.head().compareTo(log.tail()) >= 0) {
            List<PgLogEntry> older = theirs.entries().stream()
                    .filter(e -> e.version().compareTo(originalTail) <= 0)
                    .toList();
            log.prepend(theirs.tail(), older);
        }
        if (theirs.head().compareTo(log.head()) < 0) {
            rewind(theirs.head());
        } else if (theirs.head().compareTo(log.head()) > 0) {
            extend(theirs, originalTail);
        }
        log.mergeDups(theirs.dups());
    }

    /** Undoes all entries after {@code newHead}. */
    public void rewind(EVersion newHead) {
        List<PgLogEntry> divergent = log.rewind(newHead);
        undo(divergent, objects.rollBack(newHead));
    }

    /** Replaces the log with another OSD's, for a group that is to be backfilled. */
    public void replace(PgLogRecord theirs) {
        missing.clear();
        log.replace(theirs);
    }

    /** Returns the last entry of a peer's log that is also in ours, which is authoritative. */
    public static EVersion divergesAfter(PgLog ours, PgLogRecord theirs) {
        EVersion limit = theirs.tail().compareTo(ours.tail()) > 0 ? theirs.tail() : ours.tail();
        EVersion common = ours.newestUpTo(theirs.head());
        return common.compareTo(limit) < 0 ? limit : common;
    }

    /**
     * Computes the missing set of a peer after it has undone its divergent entries: the set that the peer sent, changed
     * as {@link #rewind} will change it there.
     */
    public static EVersion peerAfterRewind(
            PgLog ours, PgLogRecord theirs, MissingSet theirMissing, ObjectId theirLastBackfill, Objects theirObjects) {
        EVersion at = divergesAfter(ours, theirs);
        new LogMerge(PgLog.of(theirs), theirMissing, theirLastBackfill, theirObjects).rewind(at);
        return at;
    }

    private void extend(PgLogRecord theirs, EVersion originalTail) {
        EVersion bound = theirs.tail().compareTo(originalTail) > 0 ? theirs.tail() : originalTail;
        for (int i = theirs.entries().size() - 1; i >= 0; i--) {
            EVersion version = theirs.entries().get(i).version();
            if (version.compareTo(log.head()) <= 0) {
                bound = version.compareTo(bound) > 0 ? version : bound;
                break;
            }
        }
        if (log.shard() >= 0) {
            rewind(bound); // the later entries apply to the objects as they were before the divergent writes
        }
        List<PgLogEntry> divergent = log.rewind(bound);
        Predicate<PgLogEntry> rolledBack = objects.rollBack(bound);
        for (PgLogEntry entry : theirs.entries()) {
            if (entry.version().compareTo(bound) > 0) {
                log.append(entry);
                happened(entry);
            }
        }
        log.head(theirs.head());
        undo(divergent, rolledBack);
    }

    private void happened(PgLogEntry entry) {
        if (entry.isError() || entry.object().compareTo(lastBackfill) > 0) {
            return;
        }
        if (entry.isDelete()) {
            missing.remove(entry.object());
            objects.remove(entry.object());
        } else if (missing.isSkippedBy(entry, log.shard())) {
            objects.skipped(entry);
        } else {
            missing.addNextEvent(entry);
        }
    }

    private void undo(List<PgLogEntry> divergent, Predicate<PgLogEntry> rolledBack) {
        Map<ObjectId, List<PgLogEntry>> byObject = new TreeMap<>();
        for (PgLogEntry entry : divergent) {
            if (!entry.isError() && entry.object().compareTo(lastBackfill) <= 0) {
                byObject.computeIfAbsent(entry.object(), o -> new ArrayList<>()).add(entry);
            }
        }
        byObject.forEach(
                (object, entries) -> undo(object, entries, entries.stream().allMatch(rolledBack)));
    }

    private void undo(ObjectId object, List<PgLogEntry> divergent, boolean rolledBack) {
        EVersion prior = divergent.getFirst().priorVersion();
        objects.diverged(object, prior);
        PgLogEntry newer = log.latest(object);
        PgMissing.Item item = missing.find(object);
        if (newer != null && newer.version().compareTo(divergent.getFirst().version()) >= 0) {
            // The authoritative log has a later write to the object, so the copy here is neither version.
            missing.reviseHave(object, EVersion.ZERO);
            objects.remove(object);
        } else if (prior.equals(EVersion.ZERO) || divergent.getFirst().isClone()) {
            // No other OSD ever had this object.
            missing.remove(object);
            objects.remove(object);
        } else if (item != null) {
            // The divergent writes never reached this store.
            if (item.have().equals(prior)) {
                missing.remove(object);
            } else {
                missing.add(object, prior, item.have());
            }
        } else if (!rolledBack) {
            objects.remove(object);
            missing.add(object, prior, EVersion.ZERO);
        }
    }
}
