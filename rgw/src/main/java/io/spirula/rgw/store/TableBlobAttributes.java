package io.spirula.rgw.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the attributes of blobs in the {@link BlobTable}, for a driver whose pieces have none. They are stored before
 * the first piece and removed after it. A blob of an older release has a piece, but no attributes.
 */
public record TableBlobAttributes(GatewayStore store) implements BlobAttributes {
    public static final CellAddress CELL = new CellAddress(TableSection.ATTRIBUTES);

    public static final Codec<Map<String, Bytes>> CODEC = Codec.of(
            (all, out) -> out.map(all, (name, o) -> o.string(name), (value, o) -> o.bytes(value)),
            in -> in.map(Decoder::string, Decoder::bytes));

    CompletableFuture<Boolean> create(String id, Map<String, Bytes> attributes) {
        return new BlobTable(store).commit(new RowCompareAndSet(Bytes.of(id)).put(CELL, CODEC.toBytes(attributes)));
    }

    @Override
    public CompletableFuture<Map<String, Bytes>> attributes(String place, String id) {
        return new BlobTable(store).find(Bytes.of(id), CELL).thenApply(TableBlobAttributes::decode);
    }

    private static Map<String, Bytes> decode(Bytes stored) {
        return stored.isEmpty() ? Map.of() : CODEC.fromBytes(stored);
    }

    /**
     * A removal may have missed the commit. It then still runs, or the piece is gone. A change that fails for this
     * reason may have taken effect.
     */
    @Override
    public CompletableFuture<Boolean> changeAttributes(String place, String id, AttributeChange change) {
        return commit(id, change).thenCompose(old -> {
            if (old.isEmpty() || !old.get().isEmpty() && !change.expected().containsValue(Bytes.EMPTY)) {
                return completedFuture(old.isPresent());
            }
            boolean isRemoving = store.blobsInRemoval().containsKey(id);
            return store.blobs(place)
                    .exists(id, 0)
                    .thenCompose(exists -> exists || !old.get().isEmpty()
                            ? completedFuture(exists && !isRemoving)
                            : forget(id).thenApply(x -> false));
        });
    }

    /** Commits nothing before the piece is gone, because a full disk may refuse every change until then. */
    @Override
    public CompletableFuture<Boolean> removeFirstPiece(String place, String id, Map<String, Bytes> expected) {
        return attributes(place, id).thenCompose(before -> {
            if (!holds(expected, before)) {
                return completedFuture(false);
            }
            Map<String, Integer> removals = store.blobsInRemoval();
            removals.merge(id, 1, Integer::sum);
            // A removal that has failed may still take effect, so it stays counted.
            return attributes(place, id)
                    .handle((found, error) -> error == null && holds(expected, found))
                    .thenCompose(held -> (held ? store.blobs(place).remove(id, 0, 1) : CompletableFuture.allOf())
                            .thenCompose(x -> {
                                removals.computeIfPresent(id, (same, count) -> count == 1 ? null : count - 1);
                                return held ? forget(id) : removeFirstPiece(place, id, expected);
                            }));
        });
    }

    private static boolean holds(Map<String, Bytes> expected, Map<String, Bytes> attributes) {
        return expected.entrySet().stream()
                .allMatch(each -> each.getValue().equals(attributes.getOrDefault(each.getKey(), Bytes.EMPTY)));
    }

    /** Creates no table, for which the disk may be too full. */
    private CompletableFuture<Boolean> forget(String id) {
        return store.table(BlobTable.NAME)
                .commit(new RowCompareAndSet(Bytes.of(id)).remove(CELL))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, true));
    }

    /** Returns the stored attributes that it has replaced, or nothing if a precondition does not hold. */
    private CompletableFuture<Optional<Bytes>> commit(String id, AttributeChange change) {
        BlobTable table = new BlobTable(store);
        return AsyncLoop.retry(number -> table.find(Bytes.of(id), CELL).thenCompose(stored -> {
            Map<String, Bytes> all = new TreeMap<>(decode(stored));
            if (!holds(change.expected(), all)) {
                return completedFuture(AttemptOutcome.done(Optional.empty()));
            }
            change.removed().forEach(all::remove);
            all.putAll(change.values());
            return table.commit(new RowCompareAndSet(Bytes.of(id))
                            .replace(CELL, stored.isEmpty() ? null : stored, CODEC.toBytes(all)))
                    .thenApply(held -> AttemptOutcome.doneIf(held, Optional.of(stored)));
        }));
    }
}
