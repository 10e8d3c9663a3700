package io.spirula.osd.store.extent;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.BlockIo;
import io.spirula.osd.store.disk.BlockWrite;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The plan for reading a byte range of an object: which parts are in memory, and which must be read from the data
 * device and verified against checksums. All other bytes are zeros. The reactor builds a plan, and any thread may
 * execute it. Execution throws {@link StoreException} if data is damaged.
 */
final class ReadPlan {
    private static final Logger LOG = LoggerFactory.getLogger(ReadPlan.class);
    private static final int BLOCK = BlockFile.BLOCK;

    /**
     * The number of retries of a disk read after which its blocks count as damaged. Ceph: bluestore_retry_disk_reads.
     */
    private static final int RETRIES = 3;

    /**
     * The maximum size in bytes of a client read that always goes through the page cache. Larger reads use it only when
     * they are repeated.
     */
    private static final int MAX_CACHED_READ = 32 << 10;

    /**
     * The longest gap in blocks between two device ranges that are merged into one read. A second request would cost
     * more.
     */
    private static final int MAX_GAP = 16;

    /** The number of bytes that are copied and then verified in one step, so that they stay in the CPU cache. */
    private static final int VERIFY_STEP_BYTES = 256 << 10;

    /** Looks up the writes to a device range that are still only in memory. */
    interface BufferedWriteLookup {
        List<BlockWrite> within(long address, int blocks);
    }

    /**
     * A contiguous range of device blocks that the plan reads.
     *
     * @param first the object's block for which the first one stands
     * @param compressed the extent if the range is a compressed one
     */
    private record DeviceRange(
            long address, int blocks, int first, @Nullable BlockExtent compressed) {
        long end() {
            return address + blocks;
        }
    }

    /**
     * A part of the read's result that is already in memory.
     *
     * @param offset the position of the data in the object
     */
    private record InMemoryRange(long offset, Bytes data) {}

    private final long offset;
    private final int length;
    private final boolean mayUseCache;
    private final int firstBlock;

    /** The checksums of the object's uncompressed blocks, indexed from {@link #firstBlock}. */
    private final int[] sums;

    private int plainBlocks;
    private final List<DeviceRange> pieces = new ArrayList<>(1);
    private final List<InMemoryRange> inMemory = new ArrayList<>(0);

    /**
     * Creates an empty plan for a byte range of an object.
     *
     * @param mayUseCache whether the operating system's cache may serve the read. Scrubs have to verify the disk
     */
    ReadPlan(long offset, int length, boolean mayUseCache) {
        this.offset = offset;
        this.length = length;
        this.mayUseCache = mayUseCache;
        firstBlock = (int) (offset / BLOCK);
        sums = new int[length == 0 ? 0 : (int) (Math.ceilDiv(offset + length, BLOCK) - firstBlock)];
    }

    int firstBlock() {
        return firstBlock;
    }

    int endBlock() {
        return firstBlock + sums.length;
    }

    /** Adds data that is in memory. The part outside of the range is ignored. */
    void add(long position, Bytes data) {
        if (!data.isEmpty() && position < offset + length && position + data.size() > offset) {
            inMemory.add(new InMemoryRange(position, data));
        }
    }

    /** Adds the part of an extent that is in the range. Extents come in ascending order. */
    void add(BlockExtent extent, BufferedWriteLookup unwritten) {
        int from = Math.max(firstBlock, extent.first());
        int to = Math.min(endBlock(), extent.end());
        if (from >= to) {
            return;
        }
        if (extent.isLost()) {
            throw StoreException.damaged("the data at offset " + (long) from * BLOCK + " was lost to damage");
        }
        if (extent.isCompressed()) {
            addCompressed(extent, unwritten.within(extent.address(), extent.sums().length));
            return;
        }
        System.arraycopy(extent.sums(), from - extent.first(), sums, from - firstBlock, to - from);
        plainBlocks += to - from;
        int next = from;
        for (BlockWrite recent : unwritten.within(extent.addressOf(from), to - from)) {
            int block = (int) (recent.address() - extent.address()) + extent.first();
            addPlain(extent.addressOf(next), next, block - next);
            if (recent.blocks() == 1) { // A damaged journal may have left an outdated block.
                verify(new DeviceRange(recent.address(), 1, block, null), PooledBuffer.view(recent.data()));
            }
            add((long) block * BLOCK, recent.data());
            next = block + recent.blocks();
        }
        addPlain(extent.addressOf(next), next, to - next);
    }

    private void addCompressed(BlockExtent extent, List<BlockWrite> unwritten) {
        if (unwritten.isEmpty()) {
            pieces.add(new DeviceRange(extent.address(), extent.sums().length, extent.first(), extent));
        } else {
            ByteBuffer stored = PooledBuffer.view(unwritten.getFirst().data());
            add((long) extent.first() * BLOCK, Compressor.decompress(extent, stored));
        }
    }

    private void addPlain(long address, int first, int blocks) {
        DeviceRange last = pieces.isEmpty() ? null : pieces.getLast();
        if (last != null
                && last.compressed == null
                && last.end() == address
                && last.first + last.blocks == first
                && last.blocks + blocks <= BlockIo.LARGE_BUFFER / BLOCK) {
            pieces.set(pieces.size() - 1, new DeviceRange(last.address, last.blocks + blocks, last.first, null));
        } else if (blocks > 0) {
            pieces.add(new DeviceRange(address, blocks, first, null));
        }
    }

    boolean isInMemory() {
        return pieces.isEmpty();
    }

    /** Returns whether the plan is read through the operating system's cache. */
    boolean usesCache() {
        return mayUseCache && length <= MAX_CACHED_READ;
    }

    /** Returns the position on the device of the last byte that is read. */
    long lastPosition() {
        return pieces.getLast().end() * BLOCK - 1;
    }

    /** Returns the data of the planned range. Blocks on the disk for the parts that are not in memory. */
    Bytes execute(BlockIo io) {
        if (isInMemory() && inMemory.size() == 1) {
            InMemoryRange only = inMemory.getFirst();
            if (only.offset <= offset && only.offset + only.data.size() >= offset + length) {
                return only.data.slice((int) (offset - only.offset), length);
            }
        }
        byte[] out = new byte[length];
        if (!isInMemory() && !(usesCache() && readCached(io, ByteBuffer.wrap(out), true))) {
            readDirect(io, pieces, ByteBuffer.wrap(out));
        }
        return complete(out);
    }

    /** Returns the data of the planned range if it is all in memory or in the page cache, and otherwise null. */
    @Nullable
    Bytes executeIfCached(BlockIo io) {
        if (isInMemory()) {
            return execute(io);
        }
        byte[] out = usesCache() ? new byte[length] : null;
        return out != null && readCached(io, ByteBuffer.wrap(out), false) ? complete(out) : null;
    }

    private Bytes complete(byte[] out) {
        int[] known = addFromMemory(ByteBuffer.wrap(out));
        return known == null ? Bytes.wrap(out) : Bytes.wrap(out, known);
    }

    /**
     * Copies the parts of the read that are already in memory into {@code out}. Returns the {@linkplain Bytes#sums
     * block checksums} of the whole result, or null if they are not known.
     */
    private int @Nullable [] addFromMemory(ByteBuffer out) {
        for (InMemoryRange one : inMemory) {
            copy(one.offset, PooledBuffer.view(one.data), out);
        }
        if (plainBlocks < sums.length || offset % BLOCK != 0 || length == 0) {
            return null;
        }
        int rest = length % BLOCK;
        if (rest == 0) {
            return sums;
        }
        int[] shorter = sums.clone();
        shorter[sums.length - 1] = checksum(out.slice(length - rest, rest));
        return shorter;
    }

    /**
     * Copies the part of {@code data} that lies within the requested range into {@code out}.
     *
     * @param position the offset of {@code data} in the object
     */
    private void copy(long position, ByteBuffer data, ByteBuffer out) {
        long from = Math.max(offset, position);
        long to = Math.min(offset + length, position + data.remaining());
        out.put((int) (from - offset), data, data.position() + (int) (from - position), (int) (to - from));
    }

    /**
     * Executes a large read into a {@linkplain PooledBuffer#wrap pooled buffer}, to avoid a copy. Returns null, without
     * any effect, if the read is too short or too long for that, or if no buffer is free.
     */
    @Nullable
    Bytes lend(BlockIo io) {
        boolean suits = length > BlockIo.SMALL_BUFFER && sums.length <= BlockIo.LARGE_BUFFER / BLOCK && !isInMemory();
        DataBufferPool.Loan loan = suits ? io.lend(sums.length * BLOCK) : null;
        if (loan == null) {
            return null;
        }
        try {
            ByteBuffer out = loan.buffer().slice((int) (offset % BLOCK), length);
            if (plainBlocks < sums.length) {
                MemorySegment.ofBuffer(out).fill((byte) 0);
            }
            // Only data that is read again uses the cache, which costs other data a copy and evicts some.
            boolean isRepeated = mayUseCache && io.isRepeated(pieces.getFirst().address);
            List<DeviceRange> copied = new ArrayList<>(0);
            List<DeviceRange> inPlace = new ArrayList<>();
            for (List<DeviceRange> group : groups(pieces)) {
                (group.size() == 1 && group.getFirst().compressed == null ? inPlace : copied).addAll(group);
            }
            if (isRepeated) {
                inPlace.removeIf(piece -> readCached(io, piece, placeOf(piece, loan.buffer())));
            }
            readInPlace(io, inPlace, loan.buffer());
            readDirect(io, copied, out);
            return PooledBuffer.wrap(out, addFromMemory(out), loan.giveBack());
        } catch (RuntimeException | Error e) {
            loan.giveBack().run(); // The pool outlives this OSD, and no garbage collection returns a loan.
            throw e;
        }
    }

    private ByteBuffer placeOf(DeviceRange piece, ByteBuffer blocks) {
        return blocks.slice((piece.first - firstBlock) * BLOCK, piece.blocks * BLOCK);
    }

    private void readInPlace(BlockIo io, List<DeviceRange> some, ByteBuffer blocks) {
        List<BlockFile.BufferAtPosition> transfers = new ArrayList<>(some.size());
        some.forEach(
                piece -> transfers.add(new BlockFile.BufferAtPosition(piece.address * BLOCK, placeOf(piece, blocks))));
        boolean isRead = tryToRead(io, transfers);
        some.forEach(piece -> verifyOrRetry(io, piece, placeOf(piece, blocks), isRead));
    }

    /** Reads a large device range through the page cache. Returns false if that fails or a checksum is wrong. */
    private boolean readCached(BlockIo io, DeviceRange piece, ByteBuffer target) {
        for (int done = 0; done < piece.blocks; ) {
            int count = Math.min(piece.blocks - done, VERIFY_STEP_BYTES / BLOCK);
            long position = (piece.address + done) * BLOCK;
            if (!io.file.readCached(position, target.slice(done * BLOCK, count * BLOCK), false)) {
                count = piece.blocks - done; // The disk is faster with one large read.
                if (!io.file.readCached(position, target.slice(done * BLOCK, count * BLOCK), true)) {
                    return false;
                }
            }
            DeviceRange part = new DeviceRange(piece.address + done, count, piece.first + done, null);
            if (firstWrong(part, target.slice(done * BLOCK, count * BLOCK)) >= 0) {
                return false;
            }
            done += count;
        }
        return true;
    }

    /**
     * Executes a small read through the page cache. Returns false on an error or a wrong checksum, because only a
     * direct read can tell whether a block is damaged.
     */
    private boolean readCached(BlockIo io, ByteBuffer out, boolean wait) {
        ByteBuffer buffer = io.take(BlockIo.SMALL_BUFFER);
        try {
            for (DeviceRange piece : pieces) {
                buffer.limit(piece.blocks * BLOCK);
                if (!io.file.readCached(piece.address * BLOCK, buffer, wait) || firstWrong(piece, buffer) >= 0) {
                    return false;
                }
                deliver(piece, buffer, out);
            }
            return true;
        } finally {
            io.giveBack(buffer);
        }
    }

    /** Groups device ranges that are close together and fit into one buffer, so that each group takes one read. */
    private static List<List<DeviceRange>> groups(List<DeviceRange> some) {
        List<DeviceRange> sorted = new ArrayList<>(some);
        sorted.sort(Comparator.comparingLong(DeviceRange::address));
        List<List<DeviceRange>> groups = new ArrayList<>();
        for (int from = 0, to = 1; from < sorted.size(); from = to++) {
            while (to < sorted.size()
                    && sorted.get(to).address >= sorted.get(to - 1).end()
                    && sorted.get(to).address <= sorted.get(to - 1).end() + MAX_GAP
                    && sorted.get(to).end() - sorted.get(from).address <= BlockIo.LARGE_BUFFER / BLOCK) {
                to++;
            }
            groups.add(sorted.subList(from, to));
        }
        return groups;
    }

    private static int bytesOf(List<DeviceRange> group) {
        return (int) (group.getLast().end() - group.getFirst().address) * BLOCK;
    }

    /**
     * Reads device ranges with direct I/O, as many at a time as fit into a buffer, verifies them and copies them to
     * {@code out}.
     */
    private void readDirect(BlockIo io, List<DeviceRange> some, ByteBuffer out) {
        List<List<DeviceRange>> groups = groups(some);
        ByteBuffer buffer = io.take(groups.stream().mapToLong(ReadPlan::bytesOf).sum());
        try {
            for (int from = 0; from < groups.size(); buffer.clear()) {
                List<BlockFile.BufferAtPosition> transfers = new ArrayList<>();
                for (int i = from; i < groups.size() && bytesOf(groups.get(i)) <= buffer.remaining(); i++) {
                    ByteBuffer part = buffer.slice(buffer.position(), bytesOf(groups.get(i)));
                    transfers.add(new BlockFile.BufferAtPosition(groups.get(i).getFirst().address * BLOCK, part));
                    buffer.position(buffer.position() + part.capacity());
                }
                boolean isRead = tryToRead(io, transfers);
                for (BlockFile.BufferAtPosition one : transfers) {
                    for (DeviceRange piece : groups.get(from)) {
                        ByteBuffer stored = partOf(one, piece);
                        verifyOrRetry(io, piece, stored, isRead);
                        deliver(piece, stored, out);
                    }
                    from++;
                }
            }
        } finally {
            io.giveBack(buffer);
        }
    }

    private static ByteBuffer partOf(BlockFile.BufferAtPosition transfer, DeviceRange piece) {
        return transfer.buffer()
                .clear()
                .slice((int) (piece.address * BLOCK - transfer.position()), piece.blocks * BLOCK);
    }

    private static boolean tryToRead(BlockIo io, List<BlockFile.BufferAtPosition> transfers) {
        try {
            io.file.readAll(transfers);
            return true;
        } catch (IOException e) {
            LOG.warn("repeating a read of the block file: {}", e.getMessage());
            return false;
        }
    }

    /**
     * Verifies a device range, and retries it on its own if the combined read failed or a checksum is wrong. The error
     * may have been transient, or in another part of that read.
     */
    private void verifyOrRetry(BlockIo io, DeviceRange piece, ByteBuffer stored, boolean isRead) {
        if (isRead && firstWrong(piece, stored) < 0) {
            return;
        }
        for (int retry = 1; ; retry++) {
            try {
                readAlone(io, piece, stored);
                if (isRead || retry > 1) {
                    LOG.warn("the block file's bytes from {} on were right at retry {}", piece.address * BLOCK, retry);
                }
                return;
            } catch (StoreException e) {
                if (retry == RETRIES) {
                    throw e;
                }
            }
        }
    }

    private void readAlone(BlockIo io, DeviceRange piece, ByteBuffer stored) {
        long position = piece.address * BLOCK;
        try {
            io.file.read(position, stored.slice());
        } catch (IOException e) {
            throw StoreException.damaged("cannot read the block file from " + position + " on: " + e.getMessage(), e);
        }
        verify(piece, stored);
    }

    private void deliver(DeviceRange piece, ByteBuffer stored, ByteBuffer out) {
        ByteBuffer blocks =
                piece.compressed == null ? stored : PooledBuffer.view(Compressor.decompress(piece.compressed, stored));
        copy((long) piece.first * BLOCK, blocks, out);
    }

    private void verify(DeviceRange piece, ByteBuffer stored) {
        int wrong = firstWrong(piece, stored);
        if (wrong >= 0) {
            long position = (piece.address + wrong) * BLOCK;
            throw StoreException.damaged(
                    "the checksum of the block file's bytes " + position + " to " + (position + BLOCK) + " is wrong");
        }
    }

    /** Returns the index of the first block with a wrong checksum in a device range, or -1 if there is none. */
    private int firstWrong(DeviceRange piece, ByteBuffer stored) {
        int[] expected = piece.compressed == null ? sums : piece.compressed.sums();
        int skipped = piece.compressed == null ? piece.first - firstBlock : 0;
        ByteBuffer block = stored.slice();
        CRC32C crc = new CRC32C();
        for (int i = 0; i < piece.blocks; i++) {
            crc.reset();
            crc.update(block.limit((i + 1) * BLOCK));
            if (~(int) crc.getValue() != expected[skipped + i]) {
                return i;
            }
        }
        return -1;
    }

    private static int checksum(ByteBuffer bytes) {
        CRC32C crc = new CRC32C();
        crc.update(bytes);
        return ~(int) crc.getValue();
    }
}
