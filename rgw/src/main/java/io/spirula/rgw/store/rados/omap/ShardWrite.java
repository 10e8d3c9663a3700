package io.spirula.rgw.store.rados.omap;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.TableSection;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** An atomic change of one shard's omap. It has no effect unless all expected values are there. */
public final class ShardWrite {
    /** Keys from {@code from} on and before {@code to}. */
    public record KeyRange(Bytes from, Bytes to) {}

    private static final int MANY_VALUES = 64;

    private final Map<Bytes, Bytes> expected = new HashMap<>();
    private final NavigableMap<Bytes, Bytes> values = new TreeMap<>();
    private final List<Bytes> removed = new ArrayList<>();
    private final List<KeyRange> removedRanges = new ArrayList<>();
    private long expectedVersion;

    /** Returns a write with the precondition that the shard is in this state. */
    public static ShardWrite of(ShardState state) {
        return new ShardWrite().expect(OmapKeys.STATE, state.encode());
    }

    /**
     * Adds the precondition that an omap key has a value, and returns this write.
     *
     * @param value the expected value; empty if the key must be missing
     */
    public ShardWrite expect(Bytes key, Bytes value) {
        expected.put(key, value);
        return this;
    }

    public ShardWrite expect(Map<Bytes, Bytes> pairs) {
        expected.putAll(pairs);
        return this;
    }

    /** Adds the precondition that the shard has not changed since a page was read. Needs {@link #of}. */
    public ShardWrite expectUnchanged(ShardOmapStore.Page page) {
        expectedVersion = page.version();
        return this;
    }

    /** Returns the version that the shard must have, or 0 for any. */
    public long expectedVersion() {
        return expectedVersion;
    }

    public ShardWrite put(Bytes key, Bytes value) {
        values.put(key, value);
        return this;
    }

    public ShardWrite put(Map<Bytes, Bytes> pairs) {
        values.putAll(pairs);
        return this;
    }

    public ShardWrite state(ShardState state) {
        return put(OmapKeys.STATE, state.encode());
    }

    public ShardWrite remove(Collection<Bytes> keys) {
        removed.addAll(keys);
        return this;
    }

    public ShardWrite removeRange(Bytes from, Bytes to) {
        removedRanges.add(new KeyRange(from, to));
        return this;
    }

    /** Removes the entries of all rows from this one on. */
    public ShardWrite removeRows(Bytes from) {
        for (TableSection section : TableSection.values()) {
            removeRange(OmapKeys.before(section.code(), from, Bytes.EMPTY), OmapKeys.endOf(section));
        }
        return this;
    }

    public Map<Bytes, Bytes> expected() {
        return expected;
    }

    /**
     * Returns the omap values to set, as one map per omap operation. In a large write, the table entries are separated
     * from the storage driver's metadata keys, which sort first. The reason is that a Spirula OSD packs a batch into
     * omap pages, which list much faster, only if all keys of the batch sort after the existing pages.
     */
    public List<Map<Bytes, Bytes>> batches() {
        Stream<Map<Bytes, Bytes>> batches = values.size() < MANY_VALUES
                ? Stream.of(values)
                : Stream.of(values.headMap(OmapKeys.BEFORE_ENTRIES), values.tailMap(OmapKeys.BEFORE_ENTRIES));
        return batches.filter(batch -> !batch.isEmpty()).toList();
    }

    public List<Bytes> removed() {
        return removed;
    }

    public List<KeyRange> removedRanges() {
        return removedRanges;
    }
}
