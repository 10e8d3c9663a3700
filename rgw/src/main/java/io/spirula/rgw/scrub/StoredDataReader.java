package io.spirula.rgw.scrub;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.zip.CRC32C;

/** Reads the data of a bucket's object versions as it is stored, so that encrypted objects need no key. */
public record StoredDataReader(ObjectStorage storage, Bucket bucket) {
    /** The size of the ranges in which the data is read. */
    public static final int RANGE_BYTES = BlobStore.PIECE_BYTES;

    /**
     * Up to {@link #RANGE_BYTES} of a version's stored data.
     *
     * @param order the version's sort key, which tells null versions apart
     * @param offset the position of the first byte
     */
    public record Range(Bytes key, String id, String order, long offset) {
        public static Range first(Bytes key, ObjectVersion version) {
            return new Range(key, version.id(), version.order(), 0);
        }

        public Range next() {
            return new Range(key, id, order, offset + RANGE_BYTES);
        }
    }

    /**
     * The result of reading a range.
     *
     * @param exists false if the version has been deleted or replaced
     * @param more whether the version has data after the range
     * @param problem the reason why the data cannot be read; empty if it was read
     */
    public record Outcome(boolean exists, long crc32c, boolean more, String problem) {
        private static final Outcome GONE = new Outcome(false, 0, false, "");
    }

    /** Reads a range. Fails only if the version's entry in the bucket index cannot be read. */
    public CompletableFuture<Outcome> read(Range range) {
        // Data that is moved to another storage class, or replaced, may vanish during the first attempt.
        return attempt(range).thenCompose(first -> first.problem.isEmpty() ? completedFuture(first) : attempt(range));
    }

    private CompletableFuture<Outcome> attempt(Range range) {
        return storage.objects(bucket)
                .find(range.key, range.id)
                .thenCompose(version -> version == null || !version.order().equals(range.order)
                        ? completedFuture(Outcome.GONE)
                        : read(range, version)
                                .exceptionally(error -> new Outcome(true, 0, false, BackgroundTasks.reason(error))));
    }

    private CompletableFuture<Outcome> read(Range range, ObjectVersion version) {
        return switch (version.content().place()) {
            case NONE -> read(range, List.of());
            case BLOB ->
                read(range, List.of(Objects.requireNonNull(version.content().blob())));
            case PARTS -> body(range).thenCompose(parts -> read(range, UploadedPart.blobsOf(UploadedPart.all(parts))));
            case INLINE, PACKED ->
                storage.objects(bucket).smallBody(range.key, version).thenApply(data -> {
                    CRC32C crc = new CRC32C();
                    crc.update(data.asReadOnlyBuffer());
                    return new Outcome(true, crc.getValue(), false, "");
                });
        };
    }

    private CompletableFuture<Bytes> body(Range range) {
        return storage.store()
                .table(bucket.table())
                .find(range.key, BucketIndexEntry.body(range.id), value -> value)
                .thenApply(value -> {
                    if (value == null) {
                        throw new StoreException("the bucket index lacks it");
                    }
                    return value;
                });
    }

    private CompletableFuture<Outcome> read(Range range, List<BlobRef> blobs) {
        return BlobRef.read(storage.store(), BlobRef.slice(blobs, range.offset, RANGE_BYTES))
                .thenApply(data -> {
                    CRC32C crc = new CRC32C();
                    PooledBuffer.retain(data);
                    ScatteredBytes.visit(data, (view, from, length) -> crc.update(view.slice(from, length)));
                    PooledBuffer.release(data);
                    return new Outcome(true, crc.getValue(), BlobRef.lengthOf(blobs) > range.offset + RANGE_BYTES, "");
                });
    }
}
