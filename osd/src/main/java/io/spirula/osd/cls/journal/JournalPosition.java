package io.spirula.osd.cls.journal;

import io.spirula.common.encoding.Codec;
import java.util.Comparator;
import java.util.List;

/**
 * The position of a journal entry: the number of its data object, its tag id and its entry id within the tag. Ceph:
 * cls::journal::ObjectPosition.
 */
record JournalPosition(long object, long tag, long entry) {
    static final Codec<JournalPosition> CODEC = Codec.struct(
            1,
            1,
            (p, out) -> out.u64(p.object).u64(p.tag).u64(p.entry),
            in -> new JournalPosition(in.u64(), in.u64(), in.u64()));

    /**
     * The codec of a client's commit position: the last committed entry in each data object, newest first. Ceph:
     * cls::journal::ObjectSetPosition.
     */
    static final Codec<List<JournalPosition>> LIST =
            Codec.struct(1, 1, (list, out) -> out.list(list, CODEC::encode), in -> in.list(CODEC::decode));

    /** Compares positions by the time at which their entries were written. */
    static final Comparator<JournalPosition> BY_AGE = Comparator.comparing(JournalPosition::tag, Long::compareUnsigned)
            .thenComparing(JournalPosition::entry, Long::compareUnsigned);
}
