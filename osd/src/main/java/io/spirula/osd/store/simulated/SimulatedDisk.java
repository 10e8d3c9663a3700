package io.spirula.osd.store.simulated;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.disk.BlockFile;
import java.io.EOFException;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A disk in memory with sparse files. These faults are fair, and a store has to survive them:
 *
 * <ul>
 *   <li>A power failure leaves each sector of 512 bytes that was written and not synced with its old contents or those
 *       of any write since. So writes tear, and reach the disk in any order.
 *   <li>From any operation on, all operations fail. The first one may have happened in part.
 *   <li>A write fails if the files would take more than the disk's capacity.
 *   <li>A few reads in a row fail or return wrong bytes, although the stored data is right.
 *   <li>Bits rot. Blocks that were never written, or were discarded, have arbitrary contents.
 * </ul>
 *
 * <p>Any thread may call the methods.
 */
public final class SimulatedDisk {
    private static final int BLOCK = BlockFile.BLOCK;
    private static final int SECTOR = 512;
    private static final byte[] NEVER_WRITTEN = "U".repeat(BLOCK).getBytes(StandardCharsets.US_ASCII);

    /**
     * The kind of injected disk failure. It decides how much of the first failing operation takes effect, and which
     * error all operations report.
     */
    public enum Fault {
        /** The power fails during the operation: a write is half done, and a sync has no effect. */
        POWER_FAILURE_BEFORE("no power"),
        /** The power fails just after the operation: it takes effect, but reports an error. */
        POWER_FAILURE_AFTER("no power"),
        EIO("Input/output error"),
        ENOSPC("No space left on device");

        private final String message;

        Fault(String message) {
            this.message = message;
        }
    }

    private final List<File> files = new ArrayList<>();
    private long capacityBytes;
    private long operationsLeft = Long.MAX_VALUE;
    private Fault fault = Fault.EIO;

    public SimulatedDisk(long capacityBytes) {
        this.capacityBytes = capacityBytes;
    }

    public synchronized File newFile() {
        files.add(new File());
        return files.getLast();
    }

    public synchronized void resize(long bytes) {
        capacityBytes = bytes;
    }

    public synchronized long freeBytes() {
        return capacityBytes - files.stream().mapToLong(File::allocatedBytes).sum();
    }

    /** Makes all writes and syncs fail after {@code operations} more have succeeded. */
    public synchronized void failAfter(long operations, Fault how) {
        operationsLeft = Math.min(operationsLeft, operations);
        fault = how;
    }

    public synchronized boolean hasFailed() {
        return operationsLeft < 0;
    }

    /** Ends a {@linkplain #failAfter failure}. Writes that were not synced may still be lost later. */
    public synchronized void recover() {
        operationsLeft = Long.MAX_VALUE;
    }

    /** Turns the power off and on again, which also ends a {@linkplain #failAfter failure}. */
    public synchronized void powerCycle(RandomGenerator random) {
        for (File file : files) {
            file.unsynced.forEach((block, versions) -> file.put(block, survivor(versions, random)));
            file.unsynced.clear();
        }
        recover();
    }

    private static byte[] survivor(List<byte[]> versions, RandomGenerator random) {
        if (random.nextInt(4) > 0) {
            return versions.get(random.nextInt(versions.size()));
        }
        byte[] torn = new byte[BLOCK];
        for (int at = 0; at < BLOCK; at += SECTOR) {
            System.arraycopy(versions.get(random.nextInt(versions.size())), at, torn, at, SECTOR);
        }
        return torn;
    }

    /** The counts of a file's operations. */
    public record IoCounters(long reads, long readBytes, long writes, long writtenBytes) {}

    /** A file on the disk. */
    public final class File implements BlockFile {
        /** The contents that reads see, by the block's number. The arrays are never modified. */
        private final TreeMap<Long, byte[]> blocks = new TreeMap<>();

        /** The durable contents of each block that was written since the last sync, and all contents since then. */
        private final TreeMap<Long, List<byte[]>> unsynced = new TreeMap<>();

        private int badReads;
        private boolean reportsBadReads;
        private long length;
        private long reads;
        private long readBytes;
        private long writes;
        private long writtenBytes;

        private File() {}

        public IoCounters counts() {
            synchronized (SimulatedDisk.this) {
                return new IoCounters(reads, readBytes, writes, writtenBytes);
            }
        }

        /** Returns the space in bytes that the file takes on the disk. */
        public long allocatedBytes() {
            synchronized (SimulatedDisk.this) {
                return (long) blocks.size() * BLOCK;
            }
        }

        public long length() {
            synchronized (SimulatedDisk.this) {
                return length;
            }
        }

        /** Returns the positions of the blocks that have the same contents as {@code block}. */
        public List<Long> find(Bytes block) {
            synchronized (SimulatedDisk.this) {
                return blocks.entrySet().stream()
                        .filter(one -> Bytes.wrap(one.getValue()).equals(block))
                        .map(one -> one.getKey() * BLOCK)
                        .toList();
            }
        }

        /** Changes one bit of the stored data, if the position has any. */
        public void rot(long position) {
            synchronized (SimulatedDisk.this) {
                blocks.computeIfPresent(position / BLOCK, (_, block) -> {
                    byte[] rotten = block.clone();
                    rotten[(int) (position % BLOCK)] ^= 16;
                    return rotten;
                });
            }
        }

        /**
         * Injects errors into the next {@code count} reads. The reads fail if {@code reported} is true, and otherwise
         * silently return wrong bytes.
         */
        public void misread(int count, boolean reported) {
            synchronized (SimulatedDisk.this) {
                badReads = count;
                reportsBadReads = reported;
            }
        }

        private void put(long block, byte[] contents) {
            if (contents == NEVER_WRITTEN) {
                blocks.remove(block);
            } else {
                blocks.put(block, contents);
            }
        }

        private void change(long block, byte[] contents) {
            unsynced.computeIfAbsent(block, _ -> new ArrayList<>(List.of(blocks.getOrDefault(block, NEVER_WRITTEN))))
                    .add(contents);
            put(block, contents);
        }

        /**
         * Counts an operation towards the injected failure, and returns whether the failure begins with this operation.
         *
         * @throws IOException if the failure has already begun
         */
        private boolean fails() throws IOException {
            if (--operationsLeft < -1) {
                throw new IOException(fault.message);
            }
            return operationsLeft < 0;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            requireAligned(position, source);
            synchronized (SimulatedDisk.this) {
                boolean fails = fails();
                writes++;
                writtenBytes += source.remaining();
                int count = source.remaining() / BLOCK / (fails && fault != Fault.POWER_FAILURE_AFTER ? 2 : 1);
                long free = freeBytes() / BLOCK;
                for (long block = position / BLOCK; block < position / BLOCK + count; block++) {
                    if (!blocks.containsKey(block) && free-- <= 0) {
                        throw new IOException(Fault.ENOSPC.message);
                    }
                    byte[] contents = new byte[BLOCK];
                    source.get(contents);
                    change(block, contents);
                    length = Math.max(length, (block + 1) * BLOCK);
                }
                if (fails) {
                    throw new IOException(fault.message);
                }
            }
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            requireAligned(position, target);
            synchronized (SimulatedDisk.this) {
                reads++;
                readBytes += target.remaining();
                boolean isBad = badReads > 0;
                badReads -= isBad ? 1 : 0;
                if (isBad && reportsBadReads) {
                    throw new IOException(Fault.EIO.message);
                }
                for (long block = position / BLOCK; target.hasRemaining(); block++) {
                    if (block * BLOCK >= length) {
                        throw new EOFException("the file ends at " + length);
                    }
                    target.put(isBad ? NEVER_WRITTEN : blocks.getOrDefault(block, NEVER_WRITTEN));
                }
            }
        }

        @Override
        public void discard(long position, long bytes) {
            synchronized (SimulatedDisk.this) {
                if (!hasFailed()) {
                    List.copyOf(blocks.subMap(position / BLOCK, (position + bytes) / BLOCK)
                                    .keySet())
                            .forEach(block -> change(block, NEVER_WRITTEN));
                }
            }
        }

        @Override
        public void sync() throws IOException {
            synchronized (SimulatedDisk.this) {
                boolean fails = fails();
                if (!fails || fault == Fault.POWER_FAILURE_AFTER) {
                    unsynced.clear();
                }
                if (fails) {
                    throw new IOException(fault.message);
                }
            }
        }

        @Override
        public void close() {}

        private static void requireAligned(long position, ByteBuffer buffer) {
            if (position % BLOCK != 0 || buffer.remaining() % BLOCK != 0) {
                throw new AssertionError("an operation at " + position + " of " + buffer.remaining() + " bytes");
            }
        }
    }
}
