package io.spirula.common.message.cephfs;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;

/**
 * The contents of a small file that are stored with its inode.
 *
 * @param version -1 if the contents are in the data pool; 0 in a message that leaves them out
 */
public record InlineData(long version, Bytes data) {
    private static final long LEAVING = -2;

    public static final InlineData NONE = new InlineData(-1, Bytes.EMPTY);
    public static final InlineData OMITTED = new InlineData(0, Bytes.EMPTY);

    public static final Codec<InlineData> CODEC = Codec.of(
            (inline, out) -> out.u64(inline.version).bytes(inline.data), in -> new InlineData(in.u64(), in.name()));

    /**
     * Returns a copy with a special version, the last one before that of {@link #NONE}. This version marks inline data
     * that is being moved to the data pool (uninlined).
     */
    public InlineData leaving() {
        return new InlineData(LEAVING, data);
    }

    public boolean isLeaving() {
        return version == LEAVING;
    }

    public boolean isInline() {
        return version != -1;
    }
}
