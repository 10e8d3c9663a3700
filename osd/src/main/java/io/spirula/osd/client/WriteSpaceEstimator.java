package io.spirula.osd.client;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.SpaceRequirement;
import io.spirula.osd.store.ObjectChange;
import org.jspecify.annotations.Nullable;

/**
 * Computes an upper estimate of the space that a write needs on any OSD of the acting set, without reading from the
 * store.
 */
final class WriteSpaceEstimator {
    /** The estimated bytes of a write's PG log entry and its object's onode. */
    static final long OVERHEAD_BYTES = 1024;

    /** The size in bytes of the largest unit that the store compresses. */
    private static final int UNIT_BYTES = 64 << 10;

    /** Writes of up to this many bytes may go to RocksDB: as an inline object, or as old data kept for a rollback. */
    private static final int SMALL_BYTES = 64 << 10;

    /** The bytes of object data for which extent maps and checksums need at most one byte of metadata. */
    private static final int DATA_PER_EXTENT_BYTE = 512;

    private final boolean isErasure;
    private final long oldSize;
    private long lastCutUnit = -1;

    private WriteSpaceEstimator(@Nullable PgPool pool, OpExecution write) {
        isErasure = pool == null || pool.isErasure();
        oldSize = write.clones() ? Long.MAX_VALUE : write.context().size(); // A rollback brings other data.
    }

    static SpaceRequirement of(@Nullable PgPool pool, OpExecution write) {
        WriteSpaceEstimator cuts = new WriteSpaceEstimator(pool, write);
        long largeBytes = 0;
        long cutBytes = 0;
        for (ObjectChange change : write.changes()) {
            switch (change) {
                case ObjectChange.Write o -> {
                    largeBytes += Math.max(0, o.data().size() - SMALL_BYTES);
                    cutBytes +=
                            cuts.at(o.offset()) + cuts.at(o.offset() + o.data().size());
                }
                case ObjectChange.Zero o -> cutBytes += cuts.at(o.offset()) + cuts.at(o.offset() + o.length());
                case ObjectChange.Truncate o -> cutBytes += cuts.at(o.size());
                default -> {}
            }
        }
        long bytes = write.storedBytes() + OVERHEAD_BYTES;
        return new SpaceRequirement(
                bytes, Math.max(0, bytes - largeBytes) + largeBytes / DATA_PER_EXTENT_BYTE, cutBytes);
    }

    /**
     * Returns the bytes of old data that may be rewritten if a change starts or ends at this offset, inside a
     * compression unit. In erasure-coded pools, every offset but 0 may be inside a unit.
     */
    private long at(long position) {
        long unit = position / UNIT_BYTES;
        if (position == 0 || !isErasure && (position % UNIT_BYTES == 0 || unit == lastCutUnit)) {
            return 0;
        }
        lastCutUnit = unit;
        return Math.clamp(oldSize - (isErasure ? 0 : unit * UNIT_BYTES), 0, UNIT_BYTES);
    }
}
