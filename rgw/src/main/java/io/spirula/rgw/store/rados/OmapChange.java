package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.stream.Attempt;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A change of one row as keys and values of an omap. */
final class OmapChange {
    final Bytes row;
    final Map<String, Long> counters;
    /** The expected values; an empty one stands for a key without a value. */
    final Map<Bytes, Bytes> expected = new HashMap<>();

    final Map<Bytes, Bytes> values = new HashMap<>();
    final Set<Bytes> removed = new HashSet<>();
    /**
     * The change of the shard's {@link ShardTally#weight}, too high if the caller does not say which values it
     * replaces.
     */
    final long weight;

    /** The size of all values together. */
    final long bytes;

    /** The result: true if the expectations held, and nothing if the shard does not accept changes of this row. */
    CompletableFuture<Attempt<Boolean>> result = new CompletableFuture<>();

    /** The time since which the change waits for its shard's writer. */
    long queuedNanos;

    OmapChange(RowChange change) {
        row = change.row();
        counters = change.counters();
        change.expected()
                .forEach((cell, value) -> expected.put(
                        OmapKeys.of(row, cell), value.map(OmapValues::encode).orElse(Bytes.EMPTY)));
        long difference = 0;
        long size = 0;
        for (Map.Entry<Cell, Optional<Bytes>> e : change.values().entrySet()) {
            Bytes key = OmapKeys.of(row, e.getKey());
            Bytes old = expected.getOrDefault(key, Bytes.EMPTY);
            difference -= old.isEmpty() ? 0 : ShardTally.weight(key, old);
            if (e.getValue().isPresent()) {
                Bytes value = OmapValues.encode(e.getValue().get());
                difference += ShardTally.weight(key, value);
                size += value.size();
                values.put(key, value);
            } else {
                removed.add(key);
            }
        }
        weight = difference;
        bytes = size;
    }

    /** @param log the prefix of the log that must have the changes, too, or null */
    void addTo(ShardWrite write, @Nullable Bytes log) {
        write.expect(expected).put(values).remove(removed);
        if (log != null) {
            values.forEach((key, value) -> write.put(Bytes.concat(List.of(log, key)), value));
            removed.forEach(key -> write.put(Bytes.concat(List.of(log, key)), Bytes.EMPTY));
        }
    }

    /** Returns whether the expected values are among these. */
    boolean isExpected(ShardObjects.Values found) {
        return expected.entrySet().stream().allMatch(e -> found.get(e.getKey()).equals(e.getValue()));
    }
}
