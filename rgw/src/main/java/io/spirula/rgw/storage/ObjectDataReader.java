package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.DecryptedRange;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackedBodyCache;
import io.spirula.rgw.store.ActiveDownloads;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Reads the data of versions, and decrypts it if they are encrypted.
 *
 * @param table the name of the bucket index
 */
record ObjectDataReader(
        ObjectDataContext store, BucketIndex index, ActiveDownloads downloads, PackedBodyCache cache, String table) {
    CompletableFuture<ByteSource> read(
            Bytes key, ObjectVersion version, @Nullable DataKey dataKey, long from, long length) {
        return switch (version.unpacked().content().place()) {
            case NONE -> CompletableFuture.completedFuture(ByteSource.EMPTY);
            case INLINE, PACKED ->
                cachedSmallBody(key, version).thenApply(data -> inline(data, version, dataKey, from, length));
            case BLOB -> {
                List<BlobRef> blob = List.of(
                        java.util.Objects.requireNonNull(version.content().blob()));
                ByteSource source = dataKey == null
                        ? new BlobReader(store, blob, from, length)
                        : new DecryptedRange(
                                dataKey.cipher(""),
                                store.driver().buffers(),
                                (sealedFrom, size) -> new BlobReader(store, blob, sealedFrom, size),
                                version.size(),
                                from,
                                length);
                yield CompletableFuture.completedFuture(tracked(key, blob, source, length));
            }
            case PARTS -> index.parts(key, version).thenApply(parts -> ofParts(key, parts, dataKey, from, length));
        };
    }

    private CompletableFuture<Bytes> cachedSmallBody(Bytes key, ObjectVersion version) {
        PackSlot slot = version.content().slot();
        if (slot == null) {
            return smallBody(key, version);
        }
        Bytes cached = cache.find(slot);
        return cached != null
                ? completedFuture(cached)
                : smallBody(key, version).thenApply(body -> {
                    cache.offer(slot, body);
                    return body;
                });
    }

    /**
     * Returns the whole stored body of a small version, and follows it if it moves meanwhile. So no download depends on
     * a pack, however slow it is. Fails with {@link VersionReplacedException} if the version is gone.
     */
    CompletableFuture<Bytes> smallBody(Bytes key, ObjectVersion version) {
        PackSlot slot = version.content().slot();
        if (version.size() == 0) {
            return completedFuture(Bytes.EMPTY);
        }
        if (slot == null) {
            return index.body(key, version)
                    .exceptionallyCompose(
                            FutureFailures.on(VersionReplacedException.class, () -> movedBody(key, version)));
        }
        return store.throttle()
                .call(slot.length(), () -> new PackStore(store.driver()).body(slot))
                .thenCompose(body -> body.isPresent() ? completedFuture(body.get()) : movedBody(key, version));
    }

    private CompletableFuture<Bytes> movedBody(Bytes key, ObjectVersion version) {
        return index.find(key, version.id(), true).thenCompose(now -> {
            if (now == null || !now.order().equals(version.order())) {
                throw new VersionReplacedException();
            }
            if (now.content().equals(version.content())) {
                PackSlot slot = now.content().slot();
                throw new StoreException(
                        slot == null
                                ? "the bucket index lacks it"
                                : "pack " + slot.pack().id() + " is damaged or lost at offset " + slot.offset());
            }
            return smallBody(key, now);
        });
    }

    private static ByteSource inline(
            Bytes data, ObjectVersion version, @Nullable DataKey dataKey, long from, long length) {
        return dataKey == null
                ? ByteSource.of(data.slice((int) from, (int) length))
                : new DecryptedRange(
                        dataKey.cipher(""),
                        DataBufferPool.NONE,
                        (sealedFrom, size) -> ByteSource.of(data.slice((int) sealedFrom, (int) size)),
                        version.size(),
                        from,
                        length);
    }

    /** Returns a stream of a byte range of a multipart object. It references only the parts that overlap the range. */
    private ByteSource ofParts(Bytes key, List<UploadedPart> all, @Nullable DataKey dataKey, long from, long length) {
        List<UploadedPart> parts = new ArrayList<>();
        long skip = from;
        long start = 0;
        for (UploadedPart part : all) {
            if (start + part.size() <= from) {
                skip -= part.size();
            } else if (start < from + length) {
                parts.add(part);
            }
            start += part.size();
        }
        List<BlobRef> blobs = UploadedPart.blobsOf(parts);
        ByteSource source = dataKey == null
                ? new BlobReader(store, blobs, skip, length)
                : new MultipartDecryptingSource(store, parts, dataKey, skip, length);
        return tracked(key, blobs, source, length);
    }

    private ByteSource tracked(Bytes key, List<BlobRef> blobs, ByteSource source, long length) {
        return downloads.track(new ActiveDownloads.Row(table, key), BlobRef.ids(blobs), source, length);
    }
}
