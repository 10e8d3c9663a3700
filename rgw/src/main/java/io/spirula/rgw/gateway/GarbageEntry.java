package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.TableCell;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.time.Instant;
import java.util.List;

/**
 * A garbage collection entry: blobs that no object refers to, and the time from which they may be removed. Reads in
 * flight may need them until then.
 *
 * @param received the number of pieces that another zone has sent, if it is writing these blobs; otherwise -1
 */
public record GarbageEntry(Instant due, List<BlobRef> blobs, long received) {
    public static final Codec<GarbageEntry> CODEC = Codec.struct(2, 1, GarbageEntry::encode, GarbageEntry::decode);

    public GarbageEntry(Instant due, List<BlobRef> blobs) {
        this(due, blobs, -1);
    }

    public static TableCell cell(String name) {
        return new TableCell(TableSection.GARBAGE, Bytes.of(name));
    }

    /**
     * The garbage collection entry that covers a blob while it is being uploaded. The commit that links the blob to an
     * object removes it.
     */
    record UploadIntent(TableCell cell, Bytes listed) {
        /** The time after which the blob of an unfinished upload is garbage collected, which fails the upload. */
        private static final Duration LONGEST_UPLOAD = Duration.ofDays(1);

        static UploadIntent of(BlobRef blob, Instant now) {
            return new UploadIntent(
                    GarbageEntry.cell(blob.id()),
                    CODEC.toBytes(new GarbageEntry(now.plus(LONGEST_UPLOAD), List.of(blob))));
        }

        /**
         * Returns whether a garbage collection entry belongs to an upload or to a transfer from another zone, not to
         * deleted data.
         */
        static boolean isListedBy(TableCell cell, GarbageEntry garbage) {
            return garbage.received() >= 0
                    || garbage.blobs().size() == 1
                            && cell.equals(
                                    GarbageEntry.cell(garbage.blobs().getFirst().id()));
        }

        /**
         * Returns the change that stores this garbage collection entry. It must be durable before the first piece is
         * written.
         */
        RowChange announce(Bytes key) {
            return new RowChange(key).put(cell, listed);
        }

        /**
         * Adds the removal of this garbage collection entry to the change that uses the blob. It fails if the blob has
         * been collected.
         */
        void adopt(RowChange change) {
            change.remove(cell, listed);
        }

        /**
         * Returns the change that makes this entry due, so that no object can take the blob any more. Its commit fails
         * if an object already has.
         */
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
