package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.osd.store.ObjectChange;
import java.util.List;
import java.util.function.Consumer;

/**
 * Allocates memory for the large shards that a primary encodes. It uses {@linkplain PooledBuffer pooled buffers}, which
 * can be written to sockets and disks without a copy.
 */
final class ShardBufferAllocator {
    private ShardBufferAllocator() {}

    /**
     * Returns a buffer for an encoded shard, from the pool if possible. It may hold old data, so the caller must fill
     * it completely through its {@linkplain PooledBuffer#view view}.
     */
    static Bytes allocate(int length) {
        Bytes lent = DataBufferPool.SHARED.acquire(length);
        return lent != null ? lent : Bytes.zeros(length);
    }

    static void eachData(List<List<ObjectChange>> shards, Consumer<Bytes> action) {
        for (List<ObjectChange> changes : shards) {
            for (ObjectChange change : changes) {
                if (change instanceof ObjectChange.Write write) {
                    action.accept(write.data());
                }
            }
        }
    }
}
