package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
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
    public static final Codec<GarbageEntry> CODEC = Codec.struct(1, 1, GarbageEntry::encode, GarbageEntry::decode);

    public GarbageEntry(Instant due, List<BlobRef> blobs) {
        this(due, blobs, -1);
    }

    public static CellAddress cell(String name) {
        return new CellAddress(TableSection.GARBAGE, Bytes.of(name));
    }

    /** Returns whether this entry, stored in a cell, belongs to an upload or a transfer, and not to deleted data. */
    public boolean isOfUpload(CellAddress cell) {
        return received >= 0
                || blobs.size() == 1 && cell.equals(cell(blobs.getFirst().id()));
    }

    /**
     * The garbage collection entry that is stored before an upload writes its data, so that a failed upload leaks
     * nothing. The bucket index update that creates the object removes the entry.
     */
    record PreUploadGcEntry(CellAddress cell, Bytes listed) {
        /** The time after which the blob of an unfinished upload is garbage collected, which fails the upload. */
        private static final Duration LONGEST_UPLOAD = Duration.ofDays(1);

        static PreUploadGcEntry of(BlobRef blob, Instant now) {
            return new PreUploadGcEntry(
                    GarbageEntry.cell(blob.id()),
                    CODEC.toBytes(new GarbageEntry(now.plus(LONGEST_UPLOAD), List.of(blob))));
        }

        boolean isDue(Instant now) {
            return !CODEC.fromBytes(listed).due().isAfter(now);
        }

        /**
         * Returns the bucket index update that stores this garbage collection entry. The update must be durable before
         * the upload writes any data.
         */
        RowCompareAndSet announce(Bytes key) {
            return new RowCompareAndSet(key).put(cell, listed);
        }

        /**
         * Adds the removal of this garbage collection entry to the bucket index update that creates the object. That
         * update then fails if the uploaded data has already been collected.
         */
        void adopt(RowCompareAndSet change) {
            change.remove(cell, listed);
        }

        /**
         * Returns the bucket index update that gives up the upload: it makes this garbage collection entry due, so that
         * no object can use the data any more. The update fails if an object already uses the data.
         */
        RowCompareAndSet withdraw(Bytes key) {
            GarbageEntry due =
                    new GarbageEntry(Instant.EPOCH, CODEC.fromBytes(listed).blobs());
            return new RowCompareAndSet(key).replace(cell, listed, CODEC.toBytes(due));
        }
    }

    private void encode(Encoder out) {
        out.time(due).list(blobs, BlobRef.CODEC::encode).u64(received);
    }

    private static GarbageEntry decode(Decoder in, int version) {
        return new GarbageEntry(in.time(), in.list(BlobRef.CODEC::decode), in.u64());
    }
}
