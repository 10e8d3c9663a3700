package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * Blobs that no object refers to, and the time from which they may be removed. Readers may need them until then.
 *
 * @param received the number of pieces that another zone has sent, if it is writing these blobs; otherwise -1
 */
public record GarbageEntry(Instant due, List<BlobRef> blobs, long received) {
    public static final Codec<GarbageEntry> CODEC = Codec.struct(2, 1, GarbageEntry::encode, GarbageEntry::decode);

    public GarbageEntry(Instant due, List<BlobRef> blobs) {
        this(due, blobs, -1);
    }

    public static Cell cell(String name) {
        return new Cell(TableSection.GARBAGE, Bytes.of(name));
    }

    /** A row's note that a blob is garbage while it is being written, until a change makes it part of an object. */
    record Intent(Cell cell, Bytes listed) {
        /** An upload that takes longer fails, because its blob is collected. */
        private static final Duration LONGEST_UPLOAD = Duration.ofDays(1);

        static Intent of(BlobRef blob, Instant now) {
            return new Intent(
                    GarbageEntry.cell(blob.id()),
                    CODEC.toBytes(new GarbageEntry(now.plus(LONGEST_UPLOAD), List.of(blob))));
        }

        /** Returns whether a cell with this content is the note of an upload. */
        static boolean isListedBy(Cell cell, GarbageEntry garbage) {
            return garbage.received() >= 0
                    || garbage.blobs().size() == 1
                            && cell.equals(
                                    GarbageEntry.cell(garbage.blobs().getFirst().id()));
        }

        /** Returns the change that stores this note. It must be durable before the first piece is written. */
        RowChange announce(Bytes key) {
            return new RowChange(key).put(cell, listed);
        }

        /** Adds the removal of this note to the change that uses the blob. It fails if the blob has been collected. */
        void adopt(RowChange change) {
            change.remove(cell, listed);
        }

        /** Returns the change after which no other one can use the blob. It fails if one has used it. */
        RowChange withdraw(Bytes key) {
            GarbageEntry due =
                    new GarbageEntry(Instant.EPOCH, CODEC.fromBytes(listed).blobs());
            return new RowChange(key).replace(cell, listed, CODEC.toBytes(due));
        }
    }

    private void encode(Encoder out) {
        out.time(due).list(blobs, BlobRef.CODEC::encode).u64(received);
    }

    private static GarbageEntry decode(Decoder in, int version) {
        return new GarbageEntry(in.time(), in.list(BlobRef.CODEC::decode), version < 2 ? -1 : in.u64());
    }
}
