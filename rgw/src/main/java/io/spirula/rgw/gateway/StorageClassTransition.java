package io.spirula.rgw.gateway;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.ObjectVersion.Content;
import io.spirula.rgw.gateway.ObjectVersion.Place;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/**
 * Moves the data of a version to another storage class. Copies its blobs as they are stored, and then replaces all of
 * them with one change. Until then, garbage collection entries cover the copies.
 */
final class StorageClassTransition {
    private final ObjectDataStore store;
    private final ObjectIndex index;
    private final Map<BlobRef, BlobRef> copies = new HashMap<>();
    private final List<GarbageEntry.Intent> intents = new ArrayList<>();

    StorageClassTransition(ObjectDataStore store, ObjectIndex index) {
        this.store = store;
        this.index = index;
    }

    CompletableFuture<ObjectVersion> run(Bytes key, ObjectVersion version, String storageClass) {
        CompletableFuture<Bytes> parts = version.content().place() == Place.PARTS
                ? index.body(key, version)
                : CompletableFuture.completedFuture(Bytes.EMPTY);
        return parts.thenCompose(listed -> {
            List<Part> all = listed.isEmpty() ? List.of() : Part.all(listed);
            List<BlobRef> blobs = new ArrayList<>(all.stream().map(Part::blob).toList());
            BlobRef single = version.content().blob();
            if (single != null) {
                blobs.add(single);
            }
            return Loop.each(blobs, blob -> copy(key, blob, store.placement().place(storageClass)))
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
                            change.replace(ObjectRow.body(version), listed, moved(all));
                        }
                        return current.moved(
                                storageClass,
                                single == null ? version.content() : Content.of(requireNonNull(copies.get(single))));
                    }));
        });
    }

    private Bytes moved(List<Part> parts) {
        return Part.toBytes(parts.stream()
                .map(part -> part.moved(requireNonNull(copies.get(part.blob()))))
                .toList());
    }

    private CompletableFuture<Void> copy(Bytes key, BlobRef from, String place) {
        BlobRef to = new BlobRef(place, index.names().unique(), from.length(), from.pieceBytes());
        GarbageEntry.Intent intent = GarbageEntry.Intent.of(to, index.names().now());
        copies.put(from, to);
        intents.add(intent);
        BlobStore source = store.blobs(from.place());
        BlobStore target = store.blobs(place);
        Iterable<Long> pieces = () -> LongStream.range(0, from.pieces()).iterator();
        return index.table()
                .commit(intent.announce(key))
                .thenCompose(x -> Loop.each(pieces, piece -> {
                    long offset = piece * from.pieceBytes();
                    int length = (int) Math.min(from.pieceBytes(), from.length() - offset);
                    return source.read(from.id(), piece, 0, length).thenCompose(data -> {
                        if (data.size() != length) {
                            throw new StoreException("blob " + from.id() + " ends before byte " + (offset + length));
                        }
                        return target.write(to.id(), piece, data);
                    });
                }));
    }
}
