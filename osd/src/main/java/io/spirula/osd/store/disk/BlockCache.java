package io.spirula.osd.store.disk;

import io.spirula.common.encoding.Bytes;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A cache of small blocks of data that drops the least recently used ones. Once it is full, it accepts only some of the
 * offered blocks. So blocks that are read often get in, and a scan neither empties the cache nor fills the heap's old
 * generation with garbage. Only one thread may use it.
 *
 * @param <K> the key of a block
 */
public final class BlockCache<K> {
    /** A full cache accepts one of this many blocks. */
    private static final int ADMITTED = 16;

    /** The memory of an entry without its data, in bytes. */
    private static final int OVERHEAD = 128;

    private final long capacity;
    private final LinkedHashMap<K, Bytes> blocks = new LinkedHashMap<>(16, 0.75f, true);
    private long bytes;
    private long refused;
    private long generation;

    /** @param capacity the largest size in bytes */
    public BlockCache(long capacity) {
        this.capacity = capacity;
    }

    public @Nullable Bytes get(K key) {
        return blocks.get(key);
    }

    /** Returns the value to pass to {@link #offer} for blocks that are read from now on. */
    public long generation() {
        return generation;
    }

    /** Adds a block, unless the cache is full or any block has changed since the read of this one began. */
    public void offer(K key, Bytes block, long readGeneration) {
        if (readGeneration != generation || bytes + cost(block) > capacity && ++refused % ADMITTED != 0) {
            return;
        }
        bytes += cost(block) - cost(blocks.put(key, block));
        while (bytes > capacity) {
            Map.Entry<K, Bytes> eldest = blocks.pollFirstEntry();
            bytes -= cost(eldest.getValue());
        }
    }

    /** Drops a block that was written or deleted. */
    public void changed(K key) {
        generation++;
        bytes -= cost(blocks.remove(key));
    }

    public void clear() {
        blocks.clear();
        bytes = 0;
    }

    private static long cost(@Nullable Bytes block) {
        return block == null ? 0 : OVERHEAD + block.size();
    }
}
