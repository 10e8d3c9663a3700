package io.spirula.osd.backend;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.osd.store.ObjectChange;
import java.util.List;
import java.util.function.Consumer;

/**
 * Allocates the large shards that a primary encodes, in {@linkplain PooledBuffer pooled buffers} that go to sockets and
 * to the disk without a copy. All OSDs of a process share the pool, whose state affects only their speed.
 */
final class ShardBuffers {
    private static final DataBufferPool POOL =
            DataBufferPool.of(Runtime.getRuntime().maxMemory() / 64);

    private ShardBuffers() {}

    /** Returns bytes whose {@linkplain PooledBuffer#view view} the caller must fill completely. */
    static Bytes allocate(int length) {
        Bytes lent = POOL.acquire(length);
        return lent != null ? lent : Bytes.zeros(length);
    }

    /** Returns a change whose data the store can write without joining its pieces in the heap. */
    static ObjectChange forStore(ObjectChange change) {
        return change instanceof ObjectChange.Write write
                ? new ObjectChange.Write(write.object(), write.offset(), ScatteredBytes.gather(write.data(), POOL))
                : change;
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
