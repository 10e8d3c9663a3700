package io.spirula.osd.pglog;

import io.spirula.common.pg.CleanRegions;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.osd.store.ObjectChange;
import java.util.List;

/**
 * Computes a PG log entry's clean regions, the parts of the object that the write leaves unchanged. They are derived
 * from the write's store changes, so that no operation can forget to declare what it modifies.
 */
public final class CleanRegionsCalculator {
    private CleanRegionsCalculator() {}

    /**
     * Returns a copy of a PG log entry with its clean regions set to the parts of the object that {@code changes} leave
     * untouched. A new clone is marked entirely clean, which tells recovery that the clone may be built from its head
     * or a neighboring clone.
     */
    public static PgLogEntry record(PgLogEntry entry, List<ObjectChange> changes) {
        if (entry.isClone()) {
            return entry.withCleanRegions(CleanRegions.CLEAN);
        }
        if (entry.op() != PgLogEntry.Op.MODIFY || entry.priorVersion().equals(EVersion.ZERO)) {
            return entry;
        }
        CleanRegions clean = CleanRegions.CLEAN;
        for (ObjectChange change : changes) {
            clean = after(clean, change);
        }
        return entry.withCleanRegions(clean);
    }

    private static CleanRegions after(CleanRegions clean, ObjectChange change) {
        return switch (change) {
            case ObjectChange.Write write ->
                clean.withDirtyData(write.offset(), write.data().size());
            case ObjectChange.Zero zero -> clean.withDirtyData(zero.offset(), zero.length());
            case ObjectChange.Truncate truncate -> clean.withDirtyDataFrom(truncate.size());
            case ObjectChange.OmapSet _, ObjectChange.OmapSetHeader _ -> clean.withDirtyOmap();
            case ObjectChange.OmapRemove _, ObjectChange.OmapRemoveRange _ -> clean.withDirtyOmap();
            case ObjectChange.OmapClear _, ObjectChange.LogAppend _ -> clean.withDirtyOmap();
            case ObjectChange.Touch _, ObjectChange.SetAllocHint _, ObjectChange.SetAttributes _ -> clean;
            case ObjectChange.RemoveAttribute _, ObjectChange.RemoveAttributes _ -> clean;
            case ObjectChange.Remove _, ObjectChange.Clone _ -> CleanRegions.DIRTY;
            case ObjectChange.Rename _, ObjectChange.Xor _ -> CleanRegions.DIRTY;
        };
    }
}
