package io.spirula.rgw.store;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;

/**
 * Keeps the attributes of blobs in the {@link BlobTable}, for a driver whose pieces have none. They are stored before
 * the first piece and removed after it. A blob of an older release has a piece, but no attributes.
 */
record TableBlobAttributes(GatewayStore store) implements BlobAttributes {
    private static final CellAddress CELL = new CellAddress(TableSection.ATTRIBUTES);

    /** The attribute of a blob whose removal has begun. */
    private static final String REMOVING = "removing";

    private static final Codec<Map<String, Bytes>> CODEC = Codec.of(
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

    /** A blob without attributes exists if its piece does after the commit, which a whole removal may have preceded. */
    @Override
    public CompletableFuture<Boolean> changeAttributes(String place, String id, AttributeChange change) {
        Map<String, Bytes> expected = new TreeMap<>(change.expected());
        expected.put(REMOVING, Bytes.EMPTY);
        return commit(id, new AttributeChange(expected, change.values(), change.removed()))
                .thenCompose(old -> old.isEmpty() || !old.get().isEmpty()
                        ? completedFuture(old.isPresent())
                        : store.blobs(place)
                                .exists(id, 0)
                                .thenCompose(exists -> exists
                                        ? completedFuture(true)
                                        : forget(id).thenApply(x -> false)));
    }

    @Override
    public CompletableFuture<Boolean> removeFirstPiece(String place, String id, Map<String, Bytes> expected) {
        return commit(id, new AttributeChange(expected, Map.of(REMOVING, Bytes.of("yes")), List.of()))
                .thenCompose(old -> old.isPresent()
                        ? store.blobs(place).remove(id, 0, 1).thenCompose(x -> forget(id))
                        : completedFuture(false));
    }

    private CompletableFuture<Boolean> forget(String id) {
        return new BlobTable(store).commit(new RowCompareAndSet(Bytes.of(id)).remove(CELL));
    }

    /** Returns the stored attributes that it has replaced, or nothing if a precondition does not hold. */
    private CompletableFuture<Optional<Bytes>> commit(String id, AttributeChange change) {
        BlobTable table = new BlobTable(store);
        return AsyncLoop.retry(number -> table.find(Bytes.of(id), CELL).thenCompose(stored -> {
            Map<String, Bytes> all = new TreeMap<>(decode(stored));
            if (!change.expected().entrySet().stream()
                    .allMatch(e -> e.getValue().equals(all.getOrDefault(e.getKey(), Bytes.EMPTY)))) {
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
