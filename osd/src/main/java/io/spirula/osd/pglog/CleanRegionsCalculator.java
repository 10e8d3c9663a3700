package io.spirula.osd.pglog;

import io.spirula.common.pg.CleanRegions;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import io.spirula.osd.store.ObjectChange;
import java.util.List;

/**
 * Derives the clean regions of a log entry from the changes that the stores carry out, so that no operation can forget
 * to declare a change.
 */
public final class CleanRegionsCalculator {
    private CleanRegionsCalculator() {}

    /**
     * Returns a PG log entry with the clean regions that its changes leave untouched. A new clone is entirely clean,
     * which tells recovery that it may be built from its head or a neighboring clone.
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
            case ObjectChange.OmapClear _ -> clean.withDirtyOmap();
            case ObjectChange.Touch _, ObjectChange.SetAllocHint _, ObjectChange.SetAttributes _ -> clean;
            case ObjectChange.RemoveAttribute _, ObjectChange.RemoveAttributes _ -> clean;
            case ObjectChange.Remove _, ObjectChange.Clone _ -> CleanRegions.DIRTY;
            case ObjectChange.Rename _, ObjectChange.Xor _ -> CleanRegions.DIRTY;
        };
    }
}
