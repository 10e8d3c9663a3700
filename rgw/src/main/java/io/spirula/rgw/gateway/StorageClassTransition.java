package io.spirula.rgw.gateway;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.gateway.ObjectVersion.DataLayout;
import io.spirula.rgw.gateway.ObjectVersion.DataLocation;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Moves an object version's data to another storage class. Copies the stored data without decrypting it, and then
 * switches the version to the copy in one bucket index update. Until then, the copy has garbage collection entries, so
 * that a failed transition leaks nothing.
 */
final class StorageClassTransition {
    private final ObjectDataContext store;
    private final BucketIndex index;
    private final String bucketId;
    private final Map<BlobRef, BlobRef> copies = new HashMap<>();
    private final List<GarbageEntry.PreUploadGcEntry> intents = new ArrayList<>();

    StorageClassTransition(ObjectDataContext store, BucketIndex index, String bucketId) {
        this.store = store;
        this.index = index;
        this.bucketId = bucketId;
    }

    CompletableFuture<ObjectVersion> run(Bytes key, ObjectVersion version, String storageClass) {
        CompletableFuture<Bytes> parts = version.content().place() == DataLayout.PARTS
                ? index.body(key, version)
                : CompletableFuture.completedFuture(Bytes.EMPTY);
        return parts.thenCompose(listed -> {
            List<UploadedPart> all = listed.isEmpty() ? List.of() : UploadedPart.all(listed);
            List<BlobRef> blobs =
                    new ArrayList<>(all.stream().map(UploadedPart::blob).toList());
            BlobRef single = version.content().blob();
            if (single != null) {
                blobs.add(single);
            }
            return AsyncLoop.each(
                            blobs, blob -> copy(key, blob, store.placement().place(storageClass)))
                    .thenCompose(x -> index.update(key, version.id(), (current, change) -> {
                        // Other transitions may have left the version in the same class, but with other blobs.
                        if (!current.order().equals(version.order())
                                || !current.storageClass().equals(version.storageClass())
                                || single != null
                                        && !single.equals(current.content().blob())) {
                            throw S3Error.PRECONDITION_FAILED.exception();
                        }
                        intents.forEach(intent -> intent.adopt(change));
                        index.discard(blobs, change);
                        if (!all.isEmpty()) {
                            change.replace(BucketIndexEntry.body(version), listed, moved(all));
                        }
                        return current.moved(
                                storageClass,
                                single == null
                                        ? current.content()
                                        : DataLocation.of(requireNonNull(copies.get(single))));
                    }));
        });
    }

    private Bytes moved(List<UploadedPart> parts) {
        return UploadedPart.toBytes(parts.stream()
                .map(part -> part.moved(requireNonNull(copies.get(part.blob()))))
                .toList());
    }

    private CompletableFuture<Void> copy(Bytes key, BlobRef from, String place) {
        BlobRef to = new BlobRef(place, index.names().blob(bucketId), from.length(), from.pieceBytes());
        GarbageEntry.PreUploadGcEntry intent =
                GarbageEntry.PreUploadGcEntry.of(to, index.names().now());
        copies.put(from, to);
        intents.add(intent);
        BlobStore source = store.blobs(from.place());
        BlobStore target = store.blobs(place);
        Iterable<Long> pieces = () -> LongStream.range(0, from.pieces()).iterator();
        return index.table()
                .commit(intent.announce(key))
                .thenCompose(x -> AsyncLoop.each(pieces, piece -> {
                    long offset = piece * from.pieceBytes();
                    int length = (int) Math.min(from.pieceBytes(), from.length() - offset);
                    return source.read(from.id(), piece, 0, length).thenCompose(data -> {
                        if (data.size() != length) {
                            throw new StoreException("blob " + from.id() + " ends before byte " + (offset + length));
                        }
                        return to.owner(bucketId, key).write(target, to.id(), piece, data);
                    });
                }));
    }
}
