package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A garbage collection entry: blobs that a key no longer needs, and the time from which they may be removed. Reads in
 * flight may need them until then. Its column is the {@linkplain BlobRef#hold hold} of its first blob. A
 * {@linkplain RepairRecords.Fence fence} has a column of its own, because it must outlast the data.
 *
 * @param received the number of pieces that another zone has sent, if it is writing these blobs; otherwise -1
 * @param source the {@linkplain ObjectVersion#name name} of the version that had the blobs, or {@link #PARTS}; empty if
 *     the entry waits for no journal
 */
public record GarbageEntry(Instant due, List<BlobRef> blobs, long received, String source) {
    /** The source of the parts that no completion has used. */
    public static final String PARTS = "parts";

    /** The source of data that a repair has given up. */
    public static final String REPAIR = "repair";

    /** The start of the column of a transfer from another zone. */
    public static final String TRANSFER = "transfer-";

    private static final String FENCE_COLUMN = "fence-";

    /** The time after which an upload, a copy or a move can no longer commit. */
    static final Duration LONGEST_UPLOAD = Duration.ofDays(1);

    /** The time for which a fence stays. It leaves a day for a commit that a paused gateway was about to send. */
    public static final Duration FENCE = Duration.ofDays(3);

    /** Release 0.2 must not read the entries, because it would remove shared blobs. */
    public static final Codec<GarbageEntry> CODEC = Codec.struct(
            2,
            2,
            (entry, out) -> out.time(entry.due)
                    .list(entry.blobs, BlobRef.CODEC::encode)
                    .u64(entry.received)
                    .string(entry.source),
            (in, version) -> new GarbageEntry(
                    in.time(), in.list(BlobRef.CODEC::decode), in.u64(), version < 2 ? "" : in.string()));

    public GarbageEntry(Instant due, List<BlobRef> blobs, String source) {
        this(due, blobs, -1, source);
    }

    static CellAddress fenceCell(String hold) {
        return cell(FENCE_COLUMN + hold);
    }

    public static CellAddress cell(String name) {
        return new CellAddress(TableSection.GARBAGE, Bytes.of(name));
    }

    CellAddress cell() {
        return cell(blobs.getFirst().hold());
    }

    /** Adds this entry to a change, unless it has no blobs. */
    public RowCompareAndSet addTo(RowCompareAndSet change) {
        return blobs.isEmpty() ? change : change.put(cell(), CODEC.toBytes(this));
    }

    /** Returns this entry with another time. A transfer cannot go on with it. */
    public GarbageEntry canceled(Instant other) {
        return new GarbageEntry(other, blobs, source);
    }

    /**
     * Returns whether this entry, stored in a cell, is a fence, a transfer, or an upload of an older release, and not
     * deleted data.
     */
    public boolean isOfUpload(CellAddress cell) {
        return source.isEmpty()
                && (cell.column().startsWith(Bytes.of(TRANSFER))
                        || cell.column().startsWith(Bytes.of(FENCE_COLUMN))
                        || blobs.size() == 1 && cell.equals(cell()));
    }
}
