package io.spirula.osd.store.simulated;

import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreDevices;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.journal.JournalFiles;
import io.spirula.osd.store.kv.ColumnFamily;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The data device, journal and database of a store in the simulator. They survive restarts of the store. Data and
 * journal are files on one {@link SimulatedDisk}. Allocator regions are kept small, so that a store of a few megabytes
 * has several.
 */
public final class SimulatedDevices implements StoreDevices {
    private static final int REGION_PAGES = 1;

    private final RandomGenerator random;
    private final long capacityBytes;
    private final boolean isRaw;
    private final long journalFileBytes;
    private final SimulatedDisk disk;
    private final SimulatedDisk.File data;
    private final List<SimulatedDisk.File> journal;
    private final SimulatedDatabase db;
    private long durableMark;
    private long mark;

    /**
     * Creates the devices with an empty store.
     *
     * @param capacityBytes the size of the disk without the store's reserve
     * @param isRaw whether the data counts as a device of its own, and not as a file
     * @param isCold returns whether the next pair that is read from the database has to come from the disk
     */
    public SimulatedDevices(
            RandomGenerator random, long capacityBytes, boolean isRaw, StoreOptions options, BooleanSupplier isCold) {
        this.random = random;
        this.capacityBytes = capacityBytes;
        this.isRaw = isRaw;
        journalFileBytes = options.journalBytes() / 2;
        disk = new SimulatedDisk(capacityBytes + reserveBytes());
        data = disk.newFile();
        journal = List.of(disk.newFile(), disk.newFile());
        db = new SimulatedDatabase(random, isCold, disk::hasFailed);
        ExtentStore.format(db, random.nextLong());
    }

    /**
     * Returns the disk space in bytes that is reserved for the two journal files. Each may exceed its size by a record
     * of some megabytes.
     */
    private long reserveBytes() {
        return 2 * (journalFileBytes + (4 << 20));
    }

    /**
     * Sets the disk's capacity, excluding the journal's reserve, to at most its initial value. It has no effect on a
     * raw data device.
     */
    public void resize(long bytes) {
        disk.resize(bytes + reserveBytes());
    }

    public SimulatedDisk disk() {
        return disk;
    }

    /**
     * Simulates a power failure of the open store, whose threads may be in the middle of any operation. The caller
     * discards the store, and its tasks and timers on the reactor.
     */
    public void powerFailure(SimulatedWorkers workers) {
        disk.failAfter(
                random.nextInt(6),
                random.nextBoolean()
                        ? SimulatedDisk.Fault.POWER_FAILURE_BEFORE
                        : SimulatedDisk.Fault.POWER_FAILURE_AFTER);
        workers.kill(random.nextInt(4));
        disk.powerCycle(random);
        db.crash();
        mark = random.nextBoolean() ? mark : durableMark;
        durableMark = mark;
    }

    /** Simulates a killed process: like {@link #powerFailure}, but the disk keeps the unsynced writes. */
    public void kill(SimulatedWorkers workers) {
        disk.failAfter(random.nextInt(6), SimulatedDisk.Fault.POWER_FAILURE_BEFORE);
        workers.kill(random.nextInt(4));
        disk.recover();
        db.crash();
    }

    @Override
    public SimulatedDatabase database() {
        return db;
    }

    @Override
    public SimulatedDisk.File data() {
        return data;
    }

    public List<SimulatedDisk.File> journalFiles() {
        return journal;
    }

    @Override
    public long blocks() {
        return (isRaw ? 1 : 2) * (capacityBytes / BlockFile.BLOCK);
    }

    @Override
    public int regionPages() {
        return REGION_PAGES;
    }

    @Override
    public JournalFiles journal() {
        JournalFiles.SyncedSequenceMark noted = new JournalFiles.SyncedSequenceMark(mark, sequence -> mark = sequence);
        return new JournalFiles("the simulated store", List.copyOf(journal), journalFileBytes, noted);
    }

    @Override
    public long newIdentifier() {
        return random.nextLong();
    }

    @Override
    public SpaceUsage measure() {
        long inJournal =
                journal.stream().mapToLong(SimulatedDisk.File::allocatedBytes).sum();
        long metadata = Stream.of(ColumnFamily.values()).mapToLong(db::bytes).sum();
        if (isRaw) {
            return new SpaceUsage(capacityBytes, null, metadata, 1L << 40);
        }
        long usable = disk.freeBytes() - Math.max(0, reserveBytes() - inJournal);
        DataFileSpace files = new DataFileSpace(data.length(), data.allocatedBytes(), Math.max(0, usable));
        return new SpaceUsage(usable + files.allocated() - metadata, files, metadata, -1);
    }

    /** Closes the devices. The database loses its unflushed writes, as RocksDB does without its WAL. */
    @Override
    public void close() {
        db.crash();
    }
}
