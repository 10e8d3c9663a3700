package io.spirula.mds.store;

import io.spirula.common.encoding.Bytes;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Joins the parts of a journal batch during replay. A batch that is larger than a journal segment is split into parts,
 * one in each segment. It is applied only if its last part was written, and its changes belong to the segment of its
 * first part.
 */
final class JournalBatchAssembler {
    static final int FIRST = 1;
    static final int LAST = 2;
    static final int WHOLE = FIRST | LAST;

    private final List<Bytes> parts = new ArrayList<>();
    private @Nullable JournalSegment home;
    private long applied;

    /** Returns the number of batches that were applied. */
    long applied() {
        return applied;
    }

    /**
     * Adds a part of a journal batch, and applies the batch if it is complete. A first part discards an incomplete
     * batch of a writer that has failed.
     */
    void add(JournalSegment segment, int position, Bytes part) {
        if ((position & FIRST) != 0) {
            parts.clear();
            home = segment;
        }
        if (home == null) {
            return; // The tables have the batch already.
        }
        parts.add(part);
        if ((position & LAST) != 0) {
            home.applyAll(parts.size() == 1 ? part : Bytes.concat(parts));
            applied++;
            forget();
        }
    }

    /**
     * Discards the incomplete batch if its first part was in a segment before {@code firstSegment}, which has been
     * trimmed from the journal.
     */
    void trim(long firstSegment) {
        if (home != null && home.number < firstSegment) {
            forget();
        }
    }

    void forget() {
        parts.clear();
        home = null;
    }
}
