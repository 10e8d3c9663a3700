package io.spirula.osd.store.rocks;

import io.spirula.osd.store.disk.BlockFile;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;

/**
 * A simulated disk in memory for the block file and the journal. After a power failure, each sector that was written
 * and not synced has either its old content or that of any write since. From a chosen operation on, all operations
 * fail. Single bits can rot. All other data that was synced survives.
 */
final class FaultyDisk {
    private static final int SECTOR = 4096;
    private static final long FILE_SECTORS = 1L << 30;

    /** The effect of the chosen operation and of all later ones. */
    enum Fault {
        /** The power fails before the operation completes: half of a write has happened, and nothing of a sync. */
        POWER_FAILURE_BEFORE("no power"),
        /** The power fails after the operation has happened, but before it returns. */
        POWER_FAILURE_AFTER("no power"),
        EIO("Input/output error"),
        ENOSPC("No space left on device");

        private final String message;

        Fault(String message) {
            this.message = message;
        }
    }

    private final TreeMap<Long, byte[]> durable = new TreeMap<>();
    private final TreeMap<Long, byte[]> current = new TreeMap<>();
    /** The sectors that were written since the last sync, with the contents of all writes since then. */
    private final TreeMap<Long, List<byte[]>> unsynced = new TreeMap<>();

    private int operationsLeft = Integer.MAX_VALUE;
    private Fault fault = Fault.EIO;
    private int blockFileOperations;

    /** Opens a file on the disk. Only the file's name counts. The block file begins at position 0 of the disk. */
    BlockFile open(Path path) {
        return new File((RocksJournal.FILES.indexOf(path.getFileName().toString()) + 1) * FILE_SECTORS);
    }

    /** Makes all operations fail after {@code before} more have succeeded. */
    synchronized void failAfter(int before, Fault how) {
        operationsLeft = before;
        fault = how;
    }

    synchronized boolean hasFailed() {
        return operationsLeft < 0;
    }

    /** Returns the number of writes and syncs of the block file so far. */
    synchronized int blockFileOperations() {
        return blockFileOperations;
    }

    /** Makes all further writes and syncs fail, without any effect. */
    synchronized void freeze() {
        operationsLeft = Math.min(operationsLeft, 0);
    }

    /**
     * Turns the power off and on again. Each sector that was not synced has its old content or that of one of its
     * writes.
     */
    synchronized void powerCycle(Random random) {
        unsynced.forEach((sector, versions) -> {
            int kept = random.nextInt(versions.size() + 1);
            if (kept > 0) {
                durable.put(sector, versions.get(kept - 1));
            }
        });
        unsynced.clear();
        current.clear();
        durable.forEach((sector, bytes) -> current.put(sector, bytes.clone()));
        operationsLeft = Integer.MAX_VALUE;
    }

    /** Changes one bit of the stored data. */
    synchronized void rot(long position) {
        for (Map<Long, byte[]> map : List.of(durable, current)) {
            byte[] sector = map.get(position / SECTOR);
            if (sector != null) {
                sector[(int) (position % SECTOR)] ^= 16;
            }
        }
    }

    /** Counts an operation. Returns whether it fails. */
    private boolean fails(long firstSector) {
        blockFileOperations += firstSector == 0 ? 1 : 0;
        return operationsLeft-- <= 0;
    }

    private final class File implements BlockFile {
        private final long firstSector;

        File(long firstSector) {
            this.firstSector = firstSector;
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            assertAligned(position, source);
            synchronized (FaultyDisk.this) {
                boolean fails = fails(firstSector);
                if (fails && operationsLeft != -1) {
                    throw new IOException(fault.message);
                }
                // The power failure interrupts the write after its first half.
                int sectors = source.remaining() / SECTOR / (fails && fault != Fault.POWER_FAILURE_AFTER ? 2 : 1);
                for (int i = 0; i < sectors; i++) {
                    byte[] sector = new byte[SECTOR];
                    source.get(sector);
                    current.put(firstSector + position / SECTOR + i, sector);
                    unsynced.computeIfAbsent(firstSector + position / SECTOR + i, s -> new ArrayList<>())
                            .add(sector.clone());
                }
                if (fails) {
                    throw new IOException(fault.message);
                }
            }
        }

        @Override
        public void read(long position, ByteBuffer target) {
            assertAligned(position, target);
            synchronized (FaultyDisk.this) {
                byte[] never = new byte[SECTOR];
                Arrays.fill(never, (byte) 0x55);
                for (long sector = firstSector + position / SECTOR; target.hasRemaining(); sector++) {
                    target.put(current.getOrDefault(sector, never));
                }
            }
        }

        @Override
        public void sync() throws IOException {
            synchronized (FaultyDisk.this) {
                boolean fails = fails(firstSector);
                if (!fails || operationsLeft == -1 && fault == Fault.POWER_FAILURE_AFTER) {
                    Map<Long, List<byte[]>> own = unsynced.subMap(firstSector, firstSector + FILE_SECTORS);
                    own.forEach((sector, versions) ->
                            durable.put(sector, versions.getLast().clone()));
                    own.clear();
                }
                if (fails) {
                    throw new IOException(fault.message);
                }
            }
        }

        @Override
        public void close() {}

        private void assertAligned(long position, ByteBuffer buffer) {
            if (position % ALIGNMENT != 0 || buffer.remaining() % ALIGNMENT != 0 || buffer.position() != 0) {
                throw new AssertionError("an operation at " + position + " of " + buffer.remaining() + " bytes");
            }
        }
    }
}
