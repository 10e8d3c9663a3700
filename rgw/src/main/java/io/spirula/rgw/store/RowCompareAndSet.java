package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An atomic compare-and-set on one table row: the expected values, the new values, and increments of the table's
 * counters.
 */
public final class RowCompareAndSet {
    private final Bytes row;
    private final Map<CellAddress, Optional<Bytes>> expected = new LinkedHashMap<>();
    private final Map<CellAddress, Optional<Bytes>> values = new LinkedHashMap<>();
    private final Map<String, Long> counters = new TreeMap<>();
    private final Map<CellAddress, Integer> removedBytes = new LinkedHashMap<>();
    private boolean ignoresSeal;
    private boolean isOneOfMany;

    public RowCompareAndSet(Bytes row) {
        this.row = row;
    }

    /** Adds the precondition that a cell has this value, or has none if {@code value} is null. */
    public RowCompareAndSet expect(CellAddress cell, @Nullable Bytes value) {
        expected.put(cell, Optional.ofNullable(value));
        return this;
    }

    public RowCompareAndSet put(CellAddress cell, Bytes value) {
        values.put(cell, Optional.of(value));
        return this;
    }

    public RowCompareAndSet remove(CellAddress cell) {
        values.put(cell, Optional.empty());
        return this;
    }

    /** Puts a value in a cell, or removes the cell if {@code value} is null. */
    public RowCompareAndSet set(CellAddress cell, @Nullable Bytes value) {
        values.put(cell, Optional.ofNullable(value));
        return this;
    }

    /** Expects one value in a cell and sets another one. Null stands for a cell without a value. */
    public RowCompareAndSet replace(CellAddress cell, @Nullable Bytes before, @Nullable Bytes after) {
        return expect(cell, before).set(cell, after);
    }

    /** Removes a cell that is expected to have this value. */
    public RowCompareAndSet remove(CellAddress cell, @Nullable Bytes value) {
        return replace(cell, value, null);
    }

    /** Removes a cell whose value has this size, which a driver needs for the size of its shard. */
    public RowCompareAndSet removeOfSize(CellAddress cell, int bytes) {
        removedBytes.put(cell, bytes);
        return remove(cell);
    }

    /** Returns the size that {@link #removeOfSize} has given for a cell, or 0. */
    public int removedBytes(CellAddress cell) {
        return removedBytes.getOrDefault(cell, 0);
    }

    /** Adds the preconditions, writes and counter increments of another change of the same row. */
    public void addAll(RowCompareAndSet other) {
        expected.putAll(other.expected);
        values.putAll(other.values);
        removedBytes.putAll(other.removedBytes);
        other.counters.forEach(this::add);
    }

    /** Adds an amount, which may be negative, to a counter of the table. The name consists of lower-case letters. */
    public RowCompareAndSet add(String counter, long amount) {
        if (amount != 0) {
            counters.merge(counter, amount, Long::sum);
        }
        return this;
    }

    /** Permits this change in a table that is {@linkplain Table#seal sealed}, although it puts values. */
    public RowCompareAndSet evenIfSealed() {
        ignoresSeal = true;
        return this;
    }

    /** Marks this change for a batch: the driver writes it together with the further changes of the caller's task. */
    public RowCompareAndSet oneOfMany() {
        isOneOfMany = true;
        return this;
    }

    public boolean isOneOfMany() {
        return isOneOfMany;
    }

    /** Returns whether a sealed table refuses this change. */
    public boolean isRefusedIfSealed() {
        return !ignoresSeal && putsValues();
    }

    public Bytes row() {
        return row;
    }

    /**
     * Returns the preconditions of this change: the expected value of each cell, or an empty Optional if the cell must
     * have no value.
     */
    public Map<CellAddress, Optional<Bytes>> expected() {
        return expected;
    }

    /** Returns the new values; an empty one stands for the removal of a cell. */
    public Map<CellAddress, Optional<Bytes>> values() {
        return values;
    }

    /** Returns whether the change puts a value in a cell. */
    public boolean putsValues() {
        return values.values().stream().anyMatch(Optional::isPresent);
    }

    public Map<String, Long> counters() {
        return counters;
    }
}
