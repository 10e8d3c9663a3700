package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.OmapValues;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.rgw.store.rados.omap.ShardWrite;
import io.spirula.rgw.store.rados.summary.ShardDirectory;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** A {@link RowCompareAndSet} translated to the omap keys and values of a shard object. */
final class OmapChange {
    private static final Set<TableSection> OF_PACKING =
            EnumSet.of(TableSection.BODY, TableSection.PACK_NOTE, TableSection.PACK_QUEUE);

    final Bytes row;
    final Map<String, Long> counters;
    final boolean isRefusedIfSealed;
    final boolean isOneOfMany;
    /** The expected values; an empty one stands for a key without a value. */
    final Map<Bytes, Bytes> expected = new HashMap<>();

    final Map<Bytes, Bytes> values = new HashMap<>();
    final Set<Bytes> removed = new HashSet<>();
    /**
     * The number of bytes by which this change grows the index shard's estimated size ({@link ShardCounters#weight}).
     * It is an overestimate if the change overwrites values that it does not list as preconditions.
     */
    long weight;

    /** The size of all values together. */
    final long bytes;

    /**
     * Completes with whether the preconditions held, or with {@link AttemptOutcome.Again} if the shard does not accept
     * writes to this row now.
     */
    CompletableFuture<AttemptOutcome<Boolean>> result = new CompletableFuture<>();

    /** The time at which this change was queued in its {@link ShardWriteBatcher}. */
    long queuedNanos;

    /** True if this change adds a multipart upload that the table's summary does not know of yet. */
    boolean isUnannounced;

    OmapChange(RowCompareAndSet change) {
        row = change.row();
        counters = change.counters();
        isRefusedIfSealed = change.isRefusedIfSealed();
        isOneOfMany = change.isOneOfMany();
        change.expected()
                .forEach((cell, value) -> expected.put(
                        OmapKeys.of(row, cell), value.map(OmapValues::encode).orElse(Bytes.EMPTY)));
        long difference = 0;
        long size = 0;
        for (Map.Entry<CellAddress, Optional<Bytes>> e : change.values().entrySet()) {
            Bytes key = OmapKeys.of(row, e.getKey());
            Bytes old = expected.getOrDefault(key, Bytes.EMPTY);
            int oldBytes = Math.max(old.size(), change.removedBytes(e.getKey()));
            difference -= oldBytes == 0 ? 0 : ShardCounters.weight(key, Bytes.EMPTY) + oldBytes;
            if (e.getValue().isPresent()) {
                Bytes value = OmapValues.encode(e.getValue().get());
                difference += ShardCounters.weight(key, value);
                size += value.size();
                values.put(key, value);
                isUnannounced |= e.getKey().section() == ShardDirectory.ANNOUNCED;
            } else {
                removed.add(key);
            }
        }
        weight = difference;
        bytes = size;
    }

    /**
     * Adds this change's preconditions and values to a write of an index shard.
     *
     * @param log the omap key prefix of the log that records changes during a shard split; null if the change is not
     *     logged
     */
    void addTo(ShardWrite write, @Nullable Bytes log) {
        write.expect(expected).put(values).remove(removed);
        if (log != null) {
            values.forEach((key, value) -> write.put(Bytes.concat(List.of(log, key)), value));
            removed.forEach(key -> write.put(Bytes.concat(List.of(log, key)), Bytes.EMPTY));
        }
    }

    /** Returns whether the omap values that were read match this change's expected values. */
    boolean isExpected(ShardOmapStore.ReadResult found) {
        return expected.entrySet().stream().allMatch(e -> found.get(e.getKey()).equals(e.getValue()));
    }

    boolean isAcceptedIn(ShardState state) {
        return state.accepts(row, isRefusedIfSealed);
    }

    /** Returns whether this change must be announced before it is sent to a shard in this state. */
    boolean awaitsAnnouncement(TableShard shard, ShardState state) {
        return isUnannounced && !shard.isOnlyShard(state);
    }

    /** Returns a change of a row's stored pairs. An empty value stands for a missing key. */
    static OmapChange ofStored(Bytes row, Map<Bytes, Bytes> expected, Map<Bytes, Bytes> values) {
        OmapChange change = new OmapChange(new RowCompareAndSet(row));
        change.expected.putAll(expected);
        values.forEach((key, value) -> {
            change.weight += weight(key, value) - weight(key, expected.getOrDefault(key, Bytes.EMPTY));
            if (value.isEmpty()) {
                change.removed.add(key);
            } else {
                change.values.put(key, value);
            }
        });
        return change;
    }

    static long weight(Bytes key, Bytes value) {
        return value.isEmpty() ? 0 : ShardCounters.weight(key, value);
    }

    /** Returns whether this change shrinks its shard by removing other entries than packing does. */
    boolean isDeletion() {
        return weight < 0
                && removed.stream()
                        .anyMatch(key -> OF_PACKING.stream().noneMatch(section -> section.code() == key.get(0)));
    }
}
