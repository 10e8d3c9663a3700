package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.layout.StripeLayout;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore.Extent;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Objects;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Translates a write's changes to an object's data into changes to its erasure-coded shards. Only the coding shards and
 * the data shards that change are written.
 *
 * <p>A stripe that keeps no old data is encoded from the new data alone. Any other stripe needs a read-modify-write;
 * see {@link StripeReadModifyWrite}.
 */
final class StripeUpdate {
    /** New content of a range. {@code data} is null if the range becomes zeros. */
    private record NewRangeContent(long length, @Nullable Bytes data) {
        NewRangeContent part(long from, long size) {
            return new NewRangeContent(size, data == null ? null : data.slice((int) from, (int) size));
        }
    }

    /** The number of bytes of each chunk that are encoded at a time, so that they stay in the processor's cache. */
    private static final int ENCODE_STEP_BYTES = 32 << 10;

    private final StripeLayout layout;
    private final ObjectId object;
    private final TreeMap<Long, NewRangeContent> patches = new TreeMap<>();
    /**
     * Whether the write first replaces the object by a clone (a snapshot rollback). A parity delta cannot be used then,
     * because the coding shards do not read the clone's old bytes, to which the delta would apply.
     */
    private final boolean isRestored;
    /** The changed stripes in which old data remains, in their order. {@link #needed} finds them. */
    private final List<StripeReadModifyWrite> partial = new ArrayList<>(2);

    private long oldSize;
    /**
     * The offset up to which the object's old data survives truncations by this write. Patches may still overwrite it.
     */
    private long kept;

    private long size;
    private boolean changed;

    /**
     * @param oldSize the object's size before the changes, or 0 if it does not exist
     * @param isRestored whether the write replaces the object by a clone before the changes
     */
    StripeUpdate(StripeLayout layout, ObjectId object, long oldSize, boolean isRestored) {
        this.isRestored = isRestored;
        this.layout = layout;
        this.object = object;
        this.oldSize = oldSize;
        kept = oldSize;
        size = oldSize;
    }

    /** Returns whether a change modifies object data, and so must be erasure-coded before shards can apply it. */
    static boolean isOfData(ObjectChange change) {
        return change instanceof ObjectChange.Write
                || change instanceof ObjectChange.Zero
                || change instanceof ObjectChange.Truncate;
    }

    /** Adds the write's next change. Ignores changes that do not concern the object's data. */
    void add(ObjectChange change) {
        switch (change) {
            case ObjectChange.Write w ->
                put(w.offset(), new NewRangeContent(w.data().size(), w.data()));
            case ObjectChange.Zero z -> put(z.offset(), new NewRangeContent(z.length(), null));
            case ObjectChange.Truncate t -> {
                cut(t.size(), Long.MAX_VALUE);
                kept = Math.min(kept, t.size());
                size = t.size();
                changed = true;
            }
            case ObjectChange.Remove r -> removed();
            default -> {}
        }
    }

    private void removed() {
        patches.clear();
        oldSize = 0;
        kept = 0;
        size = 0;
        changed = false;
    }

    /**
     * Returns whether the write changes the object's data or size. A snapshot rollback at the start of the write does
     * not count.
     */
    boolean isAny() {
        return changed;
    }

    private void put(long offset, NewRangeContent patch) {
        changed = true;
        if (patch.length > 0) {
            cut(offset, offset + patch.length);
            patches.put(offset, patch);
            size = Math.max(size, offset + patch.length);
        }
    }

    /** Discards the write's pending new content in the byte range {@code from} to {@code to}. */
    private void cut(long from, long to) {
        Map.Entry<Long, NewRangeContent> before = patches.lowerEntry(from);
        if (before != null) {
            split(before.getKey(), before.getValue(), from);
        }
        Map.Entry<Long, NewRangeContent> last = patches.lowerEntry(to);
        if (last != null && last.getKey() >= from) {
            split(last.getKey(), last.getValue(), to);
        }
        patches.subMap(from, to).clear();
    }

    private void split(long start, NewRangeContent patch, long at) {
        long end = start + patch.length;
        if (at < end) {
            patches.put(start, patch.part(0, at - start));
            patches.put(at, patch.part(at - start, end - at));
        }
    }

    /** Returns whether a stripe keeps some of its old data after the write, and so needs a read-modify-write. */
    private boolean hasRemains(long stripe) {
        long start = stripe * layout.width();
        long left = Math.min(start + layout.width(), kept) - start;
        if (left <= 0) {
            return false;
        }
        for (Extent patched : patched(start, start + left)) {
            left -= patched.length();
        }
        return left > 0;
    }

    /** Returns the parts of a byte range of the object that the write overwrites or zeroes. */
    private List<Extent> patched(long from, long to) {
        List<Extent> found = new ArrayList<>();
        Long first = patches.floorKey(from);
        NavigableMap<Long, NewRangeContent> some = patches.subMap(first == null ? from : first, true, to, false);
        some.forEach((start, patch) -> {
            long begin = Math.max(start, from);
            long end = Math.min(start + patch.length, to);
            if (begin < end) {
                found.add(new Extent(begin, end - begin));
            }
        });
        return found;
    }

    /** Returns the runs of consecutive changed stripes: the number of each run's first stripe, and that of its last. */
    private TreeMap<Long, Long> stripes() {
        TreeMap<Long, Long> runs = new TreeMap<>();
        for (long edge : edges()) {
            Map.Entry<Long, Long> last = runs.lastEntry();
            long start = edge * layout.width();
            boolean continues = last != null
                    && (last.getValue() == edge - 1
                            || !patched(start - 1, start).isEmpty());
            runs.put(continues ? runs.lastKey() : edge, edge);
        }
        return runs;
    }

    /** Returns the stripes in which a change begins or ends. Only these can keep old data. */
    private TreeSet<Long> edges() {
        TreeSet<Long> all = new TreeSet<>();
        patches.forEach((start, patch) -> {
            all.add(start / layout.width());
            all.add((start + patch.length - 1) / layout.width());
        });
        if (kept < oldSize && kept % layout.width() != 0) {
            all.add(kept / layout.width());
        }
        return all;
    }

    /**
     * Estimates the extra memory, in bytes, that a write with scattered changes needs to read and encode the unchanged
     * parts of its stripes. Three stripes are not counted, because an ordinary write may need as many: one at each end
     * of its range, and one for a truncation.
     */
    static long paddingBytes(StripeLayout layout, List<ObjectChange> changes) {
        if (changes.size() < 2) {
            return 0;
        }
        StripeUpdate update = new StripeUpdate(layout, ObjectId.MIN, 0, false);
        for (ObjectChange change : changes) {
            if (change instanceof ObjectChange.Clone) {
                update.removed();
            } else {
                update.add(change);
            }
        }
        if (update.patches.size() < 2) {
            return 0;
        }
        long stripes = update.stripes().entrySet().stream()
                .mapToLong(run -> run.getValue() - run.getKey() + 1)
                .sum();
        long padding = (stripes - 3) * layout.width();
        for (NewRangeContent patch : update.patches.values()) {
            padding -= patch.length;
        }
        return Math.max(0, padding + padding * layout.shards() / layout.code().dataChunks());
    }

    /** Returns the ranges of old data that {@link #encode} needs. Must be called once, after the last change. */
    List<Extent> needed() {
        List<Extent> all = new ArrayList<>(2);
        for (long stripe : edges()) {
            if (hasRemains(stripe)) {
                long start = stripe * layout.width();
                StripeReadModifyWrite one = new StripeReadModifyWrite(
                        layout,
                        stripe,
                        patched(start, start + layout.width()),
                        new Extent(kept, oldSize - kept),
                        !isRestored);
                partial.add(one);
                all.addAll(one.needed());
            }
        }
        return all;
    }

    /**
     * Returns the changes of each shard, by the shard's position.
     *
     * @param old the old data of each range that {@link #needed} has returned
     */
    List<List<ObjectChange>> encode(Map<Extent, Bytes> old) {
        ShardChanges[] shards = new ShardChanges[layout.shards()];
        Arrays.setAll(shards, ShardChanges::new);
        int next = 0;
        for (Map.Entry<Long, Long> run : stripes().entrySet()) {
            long first = run.getKey();
            while (next < partial.size() && partial.get(next).number() <= run.getValue()) {
                StripeReadModifyWrite stripe = partial.get(next++);
                encodeNew(first, stripe.number() - 1, shards);
                encodePartial(stripe, old, shards);
                first = stripe.number() + 1;
            }
            encodeNew(first, run.getValue(), shards);
        }
        List<List<ObjectChange>> all = new ArrayList<>();
        for (ShardChanges shard : shards) {
            all.add(shard.end());
        }
        return all;
    }

    /**
     * Returns how many bytes of each chunk must be encoded for the stripes {@code first} to {@code last} (inclusive).
     */
    private int columns(long first, long last) {
        long inLast = Math.min(size - last * layout.width(), layout.unit());
        return Math.toIntExact((last - first) * layout.unit() + layout.pieces(Math.max(0, inLast)));
    }

    /** Copies the new content of some stripes into the data chunks, and leaves their other bytes as they are. */
    private byte[][] copyNewContent(long first, long last, byte[][] chunks) {
        long start = first * layout.width();
        long end = (last + 1) * layout.width();
        for (Extent range : patched(start, end)) {
            Map.Entry<Long, NewRangeContent> patch = patches.floorEntry(range.offset());
            if (patch != null && patch.getValue().data() != null) {
                ByteBuffer data = PooledBuffer.view(patch.getValue().data());
                int skipped = (int) (range.offset() - patch.getKey());
                layout.visit(
                        range.offset(),
                        (int) range.length(),
                        (index, at, from, size) -> data.get(
                                skipped + from,
                                chunks[layout.code().position(index)],
                                (int) (at - first * layout.unit()),
                                size));
            }
        }
        return chunks;
    }

    /** Returns the new content of a range that {@link #patched} has returned, or null if it becomes zeros. */
    private @Nullable Bytes newData(Extent range) {
        Map.Entry<Long, NewRangeContent> patch = Objects.requireNonNull(patches.floorEntry(range.offset()));
        return patch.getValue()
                .part(range.offset() - patch.getKey(), range.length())
                .data();
    }

    private void writeData(long first, long last, ShardChanges[] shards) {
        for (Extent range : patched(first * layout.width(), (last + 1) * layout.width())) {
            Bytes data = newData(range);
            for (int shard : layout.dataShards()) {
                long from = layout.shardSize(shard, range.offset());
                long to = layout.shardSize(shard, range.offset() + range.length());
                if (from < to) {
                    shards[shard].write(
                            from, to - from, data == null ? null : layout.partOf(shard, range.offset(), data));
                }
            }
        }
    }

    /** Returns the coding chunks, by shard position, of consecutive stripes in which no old data remains. */
    private Bytes[] codingOfNew(long first, long last, int length) {
        int step = (int) layout.stride(ENCODE_STEP_BYTES);
        byte[][] block = new byte[layout.shards()][Math.min(step, length)];
        copyNewContent(first, Math.min(last, first + step / layout.unit() - 1), block);
        layout.encode(block, block[0].length);
        Bytes[] coding = new Bytes[block.length];
        Arrays.setAll(
                coding,
                i -> length <= step || layout.isData(i) ? Bytes.wrap(block[i]) : ShardBufferAllocator.allocate(length));
        if (length > step) {
            copyCoding(block, coding, 0, step);
        }
        for (int at = step; at < length; at += step) {
            long stripe = first + at / layout.unit();
            int count = Math.min(step, length - at);
            if (!isData(stripe * layout.width(), step / layout.unit() * layout.width())) {
                layout.dataShards().forEach(shard -> Arrays.fill(block[shard], (byte) 0));
            }
            layout.encode(copyNewContent(stripe, Math.min(last, stripe + step / layout.unit() - 1), block), count);
            copyCoding(block, coding, at, count);
        }
        return coding;
    }

    private void copyCoding(byte[][] block, Bytes[] coding, int at, int count) {
        for (int i = 0; i < block.length; i++) {
            if (!layout.isData(i)) {
                PooledBuffer.view(coding[i]).put(at, block[i], 0, count);
                PooledBuffer.filled(coding[i], at + count);
            }
        }
    }

    /** Encodes consecutive stripes that have new data only. */
    private void encodeNew(long first, long last, ShardChanges[] shards) {
        if (first > last) {
            return;
        }
        int length = columns(first, last);
        boolean isZero = patched(first * layout.width(), (last + 1) * layout.width()).stream()
                .noneMatch(range -> isData(range.offset(), range.length()));
        writeData(first, last, shards);
        Bytes[] coding = isZero ? null : codingOfNew(first, last, length);
        for (int i = 0; i < shards.length; i++) {
            if (!layout.isData(i) && length > 0) {
                shards[i].write(first * layout.unit(), length, coding == null ? null : coding[i]);
            }
        }
    }

    /** Returns whether a single write of data (not of zeros) covers the whole byte range. */
    private boolean isData(long offset, long length) {
        Map.Entry<Long, NewRangeContent> patch = patches.floorEntry(offset);
        return patch != null
                && patch.getValue().data() != null
                && offset + length <= patch.getKey() + patch.getValue().length;
    }

    /** Encodes the changes of a stripe in which old data remains. */
    private void encodePartial(StripeReadModifyWrite stripe, Map<Extent, Bytes> old, ShardChanges[] shards) {
        writeData(stripe.number(), stripe.number(), shards);
        for (Extent range : stripe.patched()) {
            Bytes data = newData(range);
            if (data != null) {
                stripe.add(range.offset(), data);
            }
        }
        byte[][] coding = stripe.encode(old);
        for (int i = 0; i < shards.length; i++) {
            if (layout.isData(i)) {
                continue;
            }
            if (stripe.isDifference()) {
                shards[i].xor(stripe.shardOffset(), Bytes.wrap(coding[i]));
            } else {
                shards[i].write(stripe.shardOffset(), coding[i].length, Bytes.wrap(coding[i]));
            }
        }
    }

    /** The changes of one shard. */
    private final class ShardChanges {
        private final int position;
        private final List<ObjectChange> changes = new ArrayList<>(2);
        /** The shard's size after the changes. */
        private long end;

        ShardChanges(int position) {
            this.position = position;
            end = layout.shardSize(position, oldSize);
            // The coding chunks of the last stripe in which old data remains are needed until they are changed.
            long left = layout.isData(position)
                    ? layout.shardSize(position, kept)
                    : (kept + layout.width() - 1) / layout.width() * layout.unit();
            if (left < end) {
                truncate(left);
            }
        }

        private void truncate(long to) {
            changes.add(new ObjectChange.Truncate(object, to));
            end = to;
        }

        /**
         * Adds a write of a range of the shard.
         *
         * @param data null for zeros
         */
        void write(long offset, long length, @Nullable Bytes data) {
            if (data != null) {
                changes.add(new ObjectChange.Write(object, offset, data));
                end = Math.max(end, offset + length);
            } else if (offset < end) {
                changes.add(new ObjectChange.Zero(object, offset, Math.min(length, end - offset)));
            }
        }

        void xor(long offset, Bytes difference) {
            changes.add(new ObjectChange.Xor(object, offset, difference));
            end = Math.max(end, offset + difference.size());
        }

        List<ObjectChange> end() {
            long expected = layout.shardSize(position, size);
            if (end != expected) {
                truncate(expected);
            }
            return changes;
        }
    }
}
