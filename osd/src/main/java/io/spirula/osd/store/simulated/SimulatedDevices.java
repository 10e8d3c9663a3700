package io.spirula.osd.store.simulated;

import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.extent.Devices;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.journal.JournalFiles;
import io.spirula.osd.store.kv.Family;
import java.util.List;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The devices of a store in the simulator. They outlive the stores that are opened on them, one at a time. Data and
 * journal are files on one {@link SimulatedDisk}. Regions are small, so that a few megabytes have several.
 */
public final class SimulatedDevices implements Devices {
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

    /** Each file of the journal may end with a record of some megabytes. */
    private long reserveBytes() {
        return 2 * (journalFileBytes + (4 << 20));
    }

    /** Changes the size of the disk without the reserve, up to the first one. Only data in a file notices that. */
    public void resize(long bytes) {
        disk.resize(bytes + reserveBytes());
    }

    public SimulatedDisk disk() {
        return disk;
    }

    /**
     * Ends the store that is open, as a power failure does. Its threads may be in the middle of any operation. The
     * caller drops the store, and the tasks and timers that it has on its reactor.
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

    /** Ends the store like {@link #powerFailure}, but the disk keeps what the process has written, without a sync. */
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
        JournalFiles.Mark noted = new JournalFiles.Mark(mark, sequence -> mark = sequence);
        return new JournalFiles("the simulated store", List.copyOf(journal), journalFileBytes, noted);
    }

    @Override
    public long newIdentifier() {
        return random.nextLong();
    }

    @Override
    public Space measure() {
        long inJournal =
                journal.stream().mapToLong(SimulatedDisk.File::allocatedBytes).sum();
        long metadata = Stream.of(Family.values()).mapToLong(db::bytes).sum();
        if (isRaw) {
            return new Space(capacityBytes, null, metadata, 1L << 40);
        }
        long usable = disk.freeBytes() - Math.max(0, reserveBytes() - inJournal);
        DataFileSpace files = new DataFileSpace(data.length(), data.allocatedBytes(), Math.max(0, usable));
        return new Space(usable + files.allocated() - metadata, files, metadata, -1);
    }

    /** The database forgets its memtables, as RocksDB does. */
    @Override
    public void close() {
        db.crash();
    }
}
