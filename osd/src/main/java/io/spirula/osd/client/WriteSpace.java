package io.spirula.osd.client;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.osd.op.OpExecution;
import io.spirula.osd.pgcore.SpaceNeed;
import io.spirula.osd.store.ObjectChange;
import org.jspecify.annotations.Nullable;

/** Estimates the most space that a write takes in the store of any member, without a read. */
final class WriteSpace {
    /** The space of a write's log entry and of its object's record. */
    static final long OVERHEAD_BYTES = 1024;

    /** The most data that a store compresses as a whole. */
    private static final int UNIT_BYTES = 64 << 10;

    /** Data of up to this length may go to the database: as a small object, or as old data for a rollback. */
    private static final int SMALL_BYTES = 64 << 10;

    /** Extents and checksums take less than one byte for so many bytes of data. */
    private static final int DATA_PER_EXTENT_BYTE = 512;

    private final boolean isErasure;
    private final long oldSize;
    private long lastCutUnit = -1;

    private WriteSpace(@Nullable PgPool pool, OpExecution write) {
        isErasure = pool == null || pool.isErasure();
        oldSize = write.clones() ? Long.MAX_VALUE : write.context().size(); // A rollback brings other data.
    }

    static SpaceNeed of(@Nullable PgPool pool, OpExecution write) {
        WriteSpace cuts = new WriteSpace(pool, write);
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
        return new SpaceNeed(bytes, Math.max(0, bytes - largeBytes) + largeBytes / DATA_PER_EXTENT_BYTE, cutBytes);
    }

    /** Returns the old data of the unit that a change cuts at a position. The units of shards begin anywhere. */
    private long at(long position) {
        long unit = position / UNIT_BYTES;
        if (position == 0 || !isErasure && (position % UNIT_BYTES == 0 || unit == lastCutUnit)) {
            return 0;
        }
        lastCutUnit = unit;
        return Math.clamp(oldSize - (isErasure ? 0 : unit * UNIT_BYTES), 0, UNIT_BYTES);
    }
}
