package io.spirula.osd.store.journal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.disk.BlockWrite;
import io.spirula.osd.store.disk.IoWorkers;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.Executor;

/**
 * Buffers written data until it is on the data device, flushes deferred writes to the device, and decides when freed
 * blocks may be reused. Only the reactor may call the methods.
 *
 * <p>A transaction may destroy the device's old contents, by a write in place or by the reuse of its freed blocks, only
 * once it has <i>settled</i>: it is durable, so no crash returns to the old contents, and all reads that began before
 * it have ended. Transactions settle in their order.
 *
 * <p>Deferred writes are flushed in the order of their addresses. A sync of the journal has to wait for the blocks that
 * the disk is writing. So a lightly loaded store writes few blocks at a time, and then lets the disk rest until 1 MiB
 * has gathered or a second has passed, at most. With 16 MiB in the buffer, further writes wait.
 */
public final class DeferredWriteBack {
    /**
     * The number of deferred blocks that triggers a write-back. A slow disk accumulates larger batches, and so gets
     * shorter seeks.
     */
    private static final int BATCH_BLOCKS = 256;

    /**
     * The number of deferred blocks that suffices if the disk has rested since the last write-back. A sync of the
     * journal waits for the blocks that are being written, so a lightly loaded store writes few at a time.
     */
    private static final int RESTED_BATCH_BLOCKS = 16;
    /** The time for which the disk rests after a write-back, as a multiple of the time that it took. */
    private static final int REST_RATIO = 12;

    /** Receives the progress and failures of the write-back of deferred writes, on the reactor. */
    public interface Listener {
        /** Called when freed blocks may be allocated again. */
        void reusable(BlockRange range);

        /**
         * Called when the deferred writes of all transactions up to this sequence number are durable on the data
         * device.
         */
        void writtenBack(long transaction);

        /** Called when buffer memory or blocks have become free, so that throttled transactions can be retried. */
        void eased();

        void failed(StoreException why);
    }

    private record DurableTransaction(long number, DataDeviceChanges changes) {}

    private final BlockIo io;
    private final IoWorkers workers;
    private final Executor reactor;
    private final Listener listener;
    private final int maxBlocks;

    /** The latest deferred write to each block, until it is on the data device. */
    private final DeferredWriteTable small = new DeferredWriteTable();

    /** The direct writes of the transactions that are not durable yet, by their first address. */
    private final TreeMap<Long, Bytes> large = new TreeMap<>();

    private final ArrayDeque<DurableTransaction> unsettled = new ArrayDeque<>();

    /**
     * The deferred writes that may go to the device now: their transactions are durable, and no older read is in
     * flight.
     */
    private final DeferredWriteTable ready = new DeferredWriteTable();

    /**
     * The number of reads in flight, grouped by the sequence number of the last transaction that was submitted before
     * they began.
     */
    private final TreeMap<Long, Integer> reads = new TreeMap<>();

    // The numbers of the last transaction that was submitted, is durable, has settled, and has to be written soon.
    private long submitted;
    private long durable;
    private long settled;
    private long demanded;

    /** The number of the last transaction whose deferred writes are all on the data device. */
    private long written;

    /**
     * The number of deferred writes that may not go to the device yet, because their transactions are not durable or an
     * older read is in flight.
     */
    private int unsettledBlocks;

    private long largeBytes;
    private int writingBlocks;
    private long restEndNanos;
    private boolean stopped;

    /**
     * Creates the write-back with empty buffers.
     *
     * @param maxBytes the memory for deferred writes from which the store takes no more of them
     */
    public DeferredWriteBack(BlockIo io, IoWorkers workers, Executor reactor, long maxBytes, Listener listener) {
        this.io = io;
        this.workers = workers;
        this.reactor = reactor;
        this.listener = listener;
        restEndNanos = workers.nanoTime();
        maxBlocks = (int) Math.max(2, maxBytes / BlockFile.BLOCK);
    }

    /** Keeps blocks in memory for reads and never writes them, for a store that is read-only. */
    void keep(List<BlockWrite> blocks) {
        blocks.forEach(small::put);
    }

    public void submitted(long number, DataDeviceChanges changes) {
        submitted = number;
        for (BlockWrite write : changes.direct()) {
            PooledBuffer.retain(write.data());
            large.put(write.address(), write.data());
            largeBytes += write.data().size();
        }
        for (BlockWrite write : changes.deferred()) {
            small.put(write);
        }
        unsettledBlocks += changes.deferred().size();
    }

    public void durable(long number, DataDeviceChanges changes) {
        durable = number;
        for (BlockWrite write : changes.direct()) {
            large.remove(write.address());
            largeBytes -= write.data().size();
            PooledBuffer.release(write.data());
        }
        if (!changes.deferred().isEmpty() || !changes.freed().isEmpty()) {
            unsettled.add(new DurableTransaction(
                    number, new DataDeviceChanges(List.of(), changes.deferred(), changes.freed())));
        }
        proceed();
    }

    /** Returns the bytes of direct writes that are not durable yet. */
    public long largeBytes() {
        return largeBytes;
    }

    /** Returns whether the buffered deferred writes have reached their memory limit. */
    public boolean isFull() {
        return unsettledBlocks + ready.size() + writingBlocks >= maxBlocks;
    }

    /**
     * Returns whether any transaction is still waiting to become durable, or for older reads to end. The blocks that
     * such a transaction frees cannot be reused yet.
     */
    public boolean hasUnsettled() {
        return settled < submitted;
    }

    /** Returns whether a write-back that {@link #demand} has requested is still incomplete. */
    public boolean isBehind() {
        return written < demanded;
    }

    /**
     * Returns the buffered writes to a device range that may not be on the device yet, in address order and without
     * overlap.
     */
    public List<BlockWrite> unwritten(long address, int blocks) {
        if (small.isEmpty() && large.isEmpty()) {
            return List.of();
        }
        List<BlockWrite> found = new ArrayList<>(0);
        long at = address;
        for (BlockWrite write : small.within(address, address + blocks)) {
            addLarge(at, write.address(), found);
            found.add(write);
            at = write.address() + 1;
        }
        addLarge(at, address + blocks, found);
        return found;
    }

    private void addLarge(long address, long end, List<BlockWrite> found) {
        if (large.isEmpty()) {
            return;
        }
        Long before = large.floorKey(address);
        large.subMap(before == null ? address : before, end).forEach((start, data) -> {
            long from = Math.max(address, start);
            long to = Math.min(end, start + data.size() / BlockFile.BLOCK);
            if (from < to) {
                Bytes part = data.slice((int) (from - start) * BlockFile.BLOCK, (int) (to - from) * BlockFile.BLOCK);
                found.add(new BlockWrite(from, PooledBuffer.keep(part)));
            }
        });
    }

    /**
     * Registers a read in flight, and returns a token for {@link #readEnded}. Until that call, later transactions
     * neither overwrite nor reuse device blocks that the read may need.
     */
    public long readBegins() {
        reads.merge(submitted, 1, Integer::sum);
        return submitted;
    }

    public void readEnded(long seen) {
        if (reads.computeIfPresent(seen, (_, count) -> count == 1 ? null : count - 1) == null && seen < durable) {
            proceed();
        }
    }

    /** Starts the write-back of the deferred writes of all durable transactions, however few they are. */
    public void demand() {
        demanded = durable;
        proceed();
    }

    /** Starts no more writes, and tells the listener nothing more. */
    public void stop() {
        stopped = true;
    }

    /**
     * Makes progress on durable transactions: releases their freed blocks and deferred writes once no older read needs
     * the old contents, and starts a write-back if one is due. Does nothing during a write-back, so that no block is
     * freed while it is being written.
     */
    private void proceed() {
        if (writingBlocks > 0 || stopped) {
            return;
        }
        boolean eased = isFull();
        eased |= settle();
        if (ready.isEmpty()) {
            eased |= isBehind();
            noteWritten();
        } else if (isBehind() || hasBatch()) {
            write();
        }
        if (eased) {
            listener.eased();
        }
    }

    /**
     * Processes the durable transactions for which all older reads have ended: queues their deferred writes for
     * write-back, and makes their freed blocks reusable. Returns whether any blocks were freed.
     */
    private boolean settle() {
        settled = Math.max(settled, reads.isEmpty() ? durable : Math.min(durable, reads.firstKey()));
        boolean hasFreed = false;
        while (!unsettled.isEmpty() && unsettled.peek().number <= settled) {
            DataDeviceChanges changes = unsettled.remove().changes;
            unsettledBlocks -= changes.deferred().size();
            for (BlockWrite write : changes.deferred()) {
                ready.put(write);
            }
            for (BlockRange range : changes.freed()) {
                ready.removeWithin(range.address(), range.end());
                small.removeWithin(range.address(), range.end());
                listener.reusable(range);
                hasFreed = true;
            }
        }
        return hasFreed;
    }

    private boolean hasBatch() {
        return ready.size() >= Math.min(BATCH_BLOCKS, maxBlocks / 2)
                || ready.size() >= RESTED_BATCH_BLOCKS && workers.nanoTime() - restEndNanos >= 0;
    }

    private void noteWritten() {
        if (written < settled) {
            written = settled;
            listener.writtenBack(written);
        }
    }

    private void write() {
        List<BlockWrite> batch = ready.removeAll();
        writingBlocks = batch.size();
        long began = workers.nanoTime();
        workers.write(() -> {
            try {
                batch.sort(DeferredWriteTable.ORDER);
                io.write(batch);
                io.sync();
                reactor.execute(() -> wrote(batch, began));
            } catch (StoreException e) {
                reactor.execute(() -> listener.failed(e));
            } catch (RuntimeException | OutOfMemoryError e) {
                reactor.execute(() -> listener.failed(StoreException.failed("write the block file", e)));
            }
        });
    }

    private void wrote(List<BlockWrite> batch, long beganNanos) {
        if (stopped) {
            return;
        }
        long now = workers.nanoTime();
        restEndNanos = now + REST_RATIO * (now - beganNanos);
        batch.forEach(small::remove);
        writingBlocks = 0;
        noteWritten();
        proceed();
        listener.eased();
    }
}
