package io.spirula.rgw.store.copy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * The object from which a copy is read. The copy consists of its generation's chunks, followed by the tail.
 *
 * @param sequences the number of each row's latest change in the copy
 */
record CopyHead(Generation generation, int chunks, Map<Bytes, Long> sequences, List<RowChange> tail) {
    static final Codec<CopyHead> CODEC = Codec.struct(1, 1, CopyHead::encode, CopyHead::decode);

    private void encode(Encoder out) {
        out.put(Generation.CODEC, generation)
                .u32(chunks)
                .map(sequences, (row, o) -> o.bytes(row), (sequence, o) -> o.u64(sequence))
                .put(RowChange.LIST, tail);
    }

    private static CopyHead decode(Decoder in) {
        return new CopyHead(
                in.get(Generation.CODEC), in.i32(), in.map(Decoder::bytes, Decoder::u64), in.get(RowChange.LIST));
    }

    /** Returns whether no row is behind the wanted number. */
    static boolean reaches(Map<Bytes, Long> sequences, Map<Bytes, Long> wanted) {
        return wanted.entrySet().stream().allMatch(row -> sequences.getOrDefault(row.getKey(), 0L) >= row.getValue());
    }

    boolean includes(RowChange change) {
        return change.sequence() <= sequences.getOrDefault(change.row(), 0L);
    }

    /** Appends the changes that continue their rows. Skips known ones, and those that follow a gap. */
    CopyHead plus(List<RowChange> changes) {
        Map<Bytes, Long> reached = new TreeMap<>(sequences);
        List<RowChange> longer = new ArrayList<>(tail);
        for (RowChange change : changes) {
            if (change.sequence() == reached.getOrDefault(change.row(), 0L) + 1) {
                reached.put(change.row(), change.sequence());
                longer.add(change);
            }
        }
        return new CopyHead(generation, chunks, reached, longer);
    }
}
