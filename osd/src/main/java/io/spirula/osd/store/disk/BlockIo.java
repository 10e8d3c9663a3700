package io.spirula.osd.store.disk;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.osd.store.StoreException;
import java.io.IOException;
import java.lang.ref.Reference;
import java.lang.ref.WeakReference;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLongArray;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads and writes the data device through aligned buffers outside the heap, so that data is copied once at most. Data
 * for adjacent blocks is written in one operation. The methods wait for the disk, and any thread may call them.
 */
public final class BlockIo {
    /** The largest read or write in bytes. A whole object of the usual size fits. */
    public static final int LARGE_BUFFER = 4 << 20;

    /** The size in bytes of the buffers for small reads and writes, which are the most frequent ones. */
    public static final int SMALL_BUFFER = 128 << 10;

    /** The usual limit of large buffers for reads that copy their data. */
    public static final int READ_BUFFERS = 8;

    /** The number of calls of {@link #tick} without large I/O after which the large buffers are freed. */
    private static final int IDLE_TICKS = 10;

    /**
     * The size of the hash table of recent large reads. It is a prime, so that regularly spaced addresses spread
     * evenly. Addresses that share a slot never count as repeated, so it has many more slots than usually are hot.
     */
    private static final int RECENT_READS = 4093;

    public final BlockFile file;

    /** The reads, writes and syncs that the disk has not finished. */
    public final DiskOperationTracker operations;

    private final Queue<ByteBuffer> small = new ConcurrentLinkedQueue<>();
    private final Queue<ByteBuffer> large = new ConcurrentLinkedQueue<>();

    /**
     * The large buffers that {@link #tick} has left to the garbage collector, which may not come for minutes. They are
     * used again until then, because new ones after each pause would pile up.
     */
    private final Queue<WeakReference<ByteBuffer>> uncollected = new ConcurrentLinkedQueue<>();

    private final DataBufferPool pool;
    private final Semaphore readable;
    private final AtomicInteger idleTicks = new AtomicInteger();

    /**
     * A hash table of the start addresses of recent large reads, stored as bitwise complements so that 0 means empty. A
     * write to an address removes it.
     */
    private final AtomicLongArray recentReads = new AtomicLongArray(RECENT_READS);

    public BlockIo(BlockFile file, LongSupplier nanoTime) {
        this(file, nanoTime, READ_BUFFERS, DataBufferPool.NONE);
    }

    /**
     * Creates the access to a block file with limited memory.
     *
     * @param readBuffers the most large buffers for reads that copy their data. Further reads block; writes never do.
     * @param pool the memory for reads that are sent without a copy, and for gathering large writes
     */
    public BlockIo(BlockFile file, LongSupplier nanoTime, int readBuffers, DataBufferPool pool) {
        this.pool = pool;
        readable = new Semaphore(readBuffers, true);
        this.file = file;
        operations = new DiskOperationTracker(nanoTime);
    }

    /**
     * Returns a pooled buffer for a read of {@code bytes} bytes, or the largest size if none is that large. May block
     * until another read returns a large buffer. The caller {@linkplain #giveBack returns it} before taking the next
     * one.
     */
    public ByteBuffer take(long bytes) {
        if (bytes > SMALL_BUFFER) {
            readable.acquireUninterruptibly(); // The limit for the age of the disk's operations applies.
        }
        return fromPool(bytes);
    }

    public void giveBack(ByteBuffer buffer) {
        toPool(buffer);
        if (buffer.capacity() > SMALL_BUFFER) {
            readable.release();
        }
    }

    /** Leaves the large buffers of an idle store to the garbage collector. Called periodically. */
    public void tick() {
        if (idleTicks.incrementAndGet() > IDLE_TICKS) {
            for (ByteBuffer buffer = large.poll(); buffer != null; buffer = large.poll()) {
                uncollected.add(new WeakReference<>(buffer));
            }
        }
    }

    private ByteBuffer fromPool(long bytes) {
        boolean isSmall = bytes <= SMALL_BUFFER;
        ByteBuffer buffer = isSmall ? small.poll() : pollLarge();
        return buffer != null ? buffer.clear() : BlockFile.buffer(isSmall ? SMALL_BUFFER : LARGE_BUFFER);
    }

    private @Nullable ByteBuffer pollLarge() {
        idleTicks.set(0);
        ByteBuffer buffer = large.poll();
        for (WeakReference<ByteBuffer> left; buffer == null && (left = uncollected.poll()) != null; ) {
            buffer = left.get();
        }
        return buffer;
    }

    private void toPool(ByteBuffer buffer) {
        (buffer.capacity() == SMALL_BUFFER ? small : large).add(buffer);
    }

    /** Borrows a buffer whose data may be {@linkplain PooledBuffer#wrap sent without a copy}, or returns null. */
    public DataBufferPool.@Nullable Loan lend(int bytes) {
        return pool.borrow(bytes);
    }

    /** Records the start address of a client's large read, and returns whether a recent read started there too. */
    public boolean isRepeated(long address) {
        return recentReads.getAndSet((int) (address % RECENT_READS), ~address) == ~address;
    }

    /**
     * Writes data for blocks that do not overlap.
     *
     * @throws StoreException if that fails
     */
    public void write(List<BlockWrite> writes) {
        long copied = 0;
        for (BlockWrite one : writes) {
            copied += asItIs(one.data()) == null ? one.data().size() : 0;
        }
        DataBufferPool.Loan loan = copied > SMALL_BUFFER ? lend((int) Math.min(copied, LARGE_BUFFER)) : null;
        ByteBuffer buffer = loan != null ? loan.buffer() : fromPool(copied);
        try (var _ = operations.begin()) {
            WriteCoalescer gathering = new WriteCoalescer(buffer);
            for (BlockWrite one : writes) {
                recentReads.compareAndSet((int) (one.address() % RECENT_READS), ~one.address(), 0);
                gathering.add(one.address() * BlockFile.BLOCK, one.data());
            }
            gathering.write();
        } catch (IOException e) {
            throw StoreException.failed("write the block file", e);
        } finally {
            if (loan != null) {
                loan.giveBack().run();
            } else {
                toPool(buffer);
            }
            Reference.reachabilityFence(writes);
        }
    }

    /**
     * Returns the pooled buffer behind large, block-aligned data, so that it can be written without a copy. Returns
     * null if the data must be copied.
     */
    private static @Nullable ByteBuffer asItIs(Bytes data) {
        ByteBuffer lent = data.size() < SMALL_BUFFER ? null : PooledBuffer.directView(data);
        return lent != null && lent.alignmentOffset(0, BlockFile.BLOCK) == 0 ? lent : null;
    }

    /** Collects writes in a buffer, and passes them to the disk when it is full. */
    private final class WriteCoalescer {
        private final ByteBuffer buffer;
        private final List<BlockFile.BufferAtPosition> transfers = new ArrayList<>();

        // The start in the buffer and the position in the file of the bytes that no transfer has yet.
        private int runStart;
        private long runPosition;

        WriteCoalescer(ByteBuffer buffer) {
            this.buffer = buffer;
        }

        void add(long position, Bytes data) throws IOException {
            ByteBuffer lent = asItIs(data);
            if (lent != null) {
                transfers.add(new BlockFile.BufferAtPosition(position, lent));
                return;
            }

            for (int done = 0; done < data.size(); ) {
                if (!buffer.hasRemaining()) {
                    write();
                }
                if (position + done != runPosition + buffer.position() - runStart) {
                    endRun();
                    runPosition = position + done;
                }
                int count = Math.min(buffer.remaining(), data.size() - done);
                if (data.isOnHeap()) {
                    buffer.put(data.backingArray(), data.backingOffset() + done, count);
                } else {
                    ScatteredBytes.gather(data.slice(done, count), buffer);
                }
                done += count;
            }
        }

        private void endRun() {
            int length = buffer.position() - runStart;
            if (length > 0) {
                transfers.add(new BlockFile.BufferAtPosition(runPosition, buffer.slice(runStart, length)));
            }
            runPosition += length;
            runStart += length;
        }

        void write() throws IOException {
            endRun();
            file.writeAll(transfers);
            transfers.clear();
            buffer.clear();
            runStart = 0;
        }
    }

    /**
     * Makes all writes durable that have returned.
     *
     * @throws StoreException if that fails
     */
    public void sync() {
        try (var _ = operations.begin()) {
            file.sync();
        } catch (IOException e) {
            throw StoreException.failed("sync the block file", e);
        }
    }
}
