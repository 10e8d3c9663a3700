package io.spirula.osd.store.rocks;

import io.spirula.common.store.WalSyncMarker;
import io.spirula.common.store.repair.DatabaseDirectories;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.disk.DirectIoBlockFile;
import io.spirula.osd.store.disk.FileBackedDataDevice;
import io.spirula.osd.store.extent.StoreDevices;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.journal.JournalFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.file.FileStore;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The open files of a store on real disks: data, journal and RocksDB.
 *
 * <p>A part of the database's file system is a reserve, which counts neither as used nor as free. It covers the rest of
 * the journal, a flush, the largest compaction, and the {@link SpaceReserveFile}. So a store that its clients have
 * filled can always delete, compact and start.
 */
final class RealStoreDevices implements StoreDevices {
    /** The number of reference count pages in an allocator region, which makes a region 256 MiB. */
    static final int REGION_PAGES = 64;

    /** The disk space in bytes that opening the store needs, in addition to the flush of the replayed journal. */
    private static final long START_BYTES = 4 << 20;

    private final StoreDirectory directory;
    private final boolean isWritable;
    private final StoreOptions options;
    private final FileStore metadataDisk;
    private final long metadataDiskBytes;
    private final SpaceReserveFile reserve;

    /**
     * Reserves space for the deferred writes of a journal replay; null unless the data files have their own file
     * system.
     */
    private final @Nullable SpaceReserveFile dataReserve;

    private final BlockFile data;

    /** The largest size that the data device has had. A file system may grow while it is mounted. */
    private volatile long dataBytes;

    /** The file system of the data files; null for a raw device. */
    private final @Nullable FileStore dataDisk;

    private final boolean sharesDisk;
    private final RocksDatabase db;
    private final JournalFiles journal;

    /** The open resources, in the order in which they must be closed: the last opened first. */
    private final ArrayDeque<AutoCloseable> opened;

    static RealStoreDevices open(Path path, StoreOptions options, RocksDatabase.OpenMode mode) {
        ArrayDeque<AutoCloseable> opened = new ArrayDeque<>();
        try {
            return new RealStoreDevices(path, options, mode, opened);
        } catch (IOException e) {
            closeAll(opened);
            throw StoreException.failed("open the store in " + path, e);
        } catch (RuntimeException e) {
            closeAll(opened);
            throw e;
        }
    }

    private RealStoreDevices(
            Path path, StoreOptions wanted, RocksDatabase.OpenMode mode, ArrayDeque<AutoCloseable> opened)
            throws IOException {
        this.opened = opened;
        isWritable = mode != RocksDatabase.OpenMode.READ;
        directory = keep(StoreDirectory.open(path, isWritable));
        metadataDisk = Files.getFileStore(directory.metadata);
        Path device = directory.device();
        if (device == null) {
            if (!Files.exists(FileBackedDataDevice.first(path))) {
                throw StoreException.damaged(
                        "the store in " + path + " has lost its file " + FileBackedDataDevice.first(path));
            }
            data = keep(new FileBackedDataDevice(path, FileBackedDataDevice.FILE_BYTES, isWritable));
            dataDisk = Files.getFileStore(path);
            dataBytes = Math.min(wanted.blockBytes(), dataDisk.getTotalSpace());
        } else {
            DeviceLabel.require(device, directory.id);
            DirectIoBlockFile raw = keep(DirectIoBlockFile.open(device, isWritable, DeviceLabel.BYTES));
            // A copy of the directory has another lock, but the same device.
            FileChannel lock =
                    FileChannel.open(device, isWritable ? StandardOpenOption.WRITE : StandardOpenOption.READ);
            keep(StoreDirectory.locked(lock, isWritable, "the data device " + device));
            if (isWritable) {
                keep(DeviceLabel.claim(device));
            }
            data = raw;
            dataDisk = null;
            dataBytes = raw.length();
        }
        sharesDisk = device == null
                && Files.getAttribute(path, "unix:dev").equals(Files.getAttribute(directory.metadata, "unix:dev"));
        metadataDiskBytes = sharesDisk ? dataBytes : metadataDisk.getTotalSpace();
        options = wanted.fittedTo(metadataDiskBytes);
        reserve = new SpaceReserveFile(directory.metadata);
        dataReserve = device != null || sharesDisk ? null : new SpaceReserveFile(path);
        adjustReserves(startBytes());
        Path database = new DatabaseDirectories(directory.database()).recover(isWritable);
        db = keep(RocksDatabase.open(database, options, metadataDiskBytes, mode));
        journal = new JournalFiles("the store in " + path, openJournal(), options.journalBytes() / 2, openMark());
    }

    private <T extends AutoCloseable> T keep(T resource) {
        opened.push(resource);
        return resource;
    }

    private List<BlockFile> openJournal() throws IOException {
        List<BlockFile> files = new ArrayList<>();
        for (String name : StoreDirectory.JOURNAL) {
            Path file = directory.metadata.resolve(name);
            if (Files.exists(file)) {
                files.add(keep(DirectIoBlockFile.open(file, isWritable)));
            } else if (isWritable) {
                throw StoreException.damaged("the journal of the store in " + directory.path + " is damaged: its file "
                        + name + " is missing");
            } else {
                files.add(
                        keep(DirectIoBlockFile.open(Path.of("/dev/null"), false))); // The replay reports what is lost.
            }
        }
        return files;
    }

    private JournalFiles.SyncedSequenceMark openMark() throws IOException {
        long sequence = WalSyncMarker.read(directory.metadata);
        if (!isWritable) {
            return new JournalFiles.SyncedSequenceMark(sequence, _ -> {});
        }
        WalSyncMarker mark = keep(WalSyncMarker.open(directory.metadata));
        mark.allocate();
        return new JournalFiles.SyncedSequenceMark(sequence, mark::note);
    }

    /** Returns the store's options, scaled to the size of the database's disk. */
    StoreOptions options() {
        return options;
    }

    StoreDirectory directory() {
        return directory;
    }

    @Override
    public RocksDatabase database() {
        return db;
    }

    @Override
    public BlockFile data() {
        return data;
    }

    @Override
    public long blocks() {
        return (dataDisk == null ? 1 : 2) * (dataBytes / BlockFile.BLOCK);
    }

    @Override
    public int regionPages() {
        return REGION_PAGES;
    }

    @Override
    public JournalFiles journal() {
        return journal;
    }

    @Override
    public long newIdentifier() {
        return new SecureRandom().nextLong();
    }

    private long journalBytes() {
        return StoreDirectory.JOURNAL.stream()
                .mapToLong(name -> directory.metadata.resolve(name).toFile().length())
                .sum();
    }

    /**
     * Returns the disk space in bytes that opening the store may need, when it flushes all journaled metadata to the
     * database.
     */
    private long startBytes() {
        return START_BYTES + Math.min(options.journalBytes(), journalBytes() + START_BYTES - 1 & -START_BYTES);
    }

    /**
     * Returns the bytes to reserve for a journal replay: twice what its deferred writes may need, but at most 1/16 of
     * the data disk.
     */
    private long replayBytes() {
        return Math.min(options.journalBytes() / 4, dataBytes / 16);
    }

    /**
     * Grows the reserve files, or deletes them if their space is needed.
     *
     * @param neededBytes the space that the database may need before the next call
     */
    private void adjustReserves(long neededBytes) throws IOException {
        if (isWritable) {
            reserve.adjust(startBytes(), neededBytes, metadataDisk.getUsableSpace());
            if (dataReserve != null && dataDisk != null) {
                dataReserve.adjust(replayBytes(), replayBytes() / 2, dataDisk.getUsableSpace());
            }
        }
    }

    @Override
    public SpaceUsage measure() {
        try {
            adjustReserves(startBytes() / 2); // A running store flushes after each of the journal's two files.
            long journalBytes = journalBytes();
            long tables = db.fileBytes();
            long usable = metadataDisk.getUsableSpace();
            long forWrites = Math.max(0, options.journalBytes() - journalBytes) + options.memtableBytes();
            long forCompaction = Math.min(
                    tables, db.uncompactedBytes() + RocksOptionsFactory.lastLevelCompaction(metadataDiskBytes));
            if (isWritable) {
                db.limitCompactions(usable - options.memtableBytes() / 2, forCompaction);
            }
            long forStart = Math.max(0, START_BYTES + options.journalBytes() - reserve.bytes());
            long available = usable - forWrites - forCompaction - forStart;
            long metadata = tables + journalBytes;
            if (!(data instanceof FileBackedDataDevice files) || dataDisk == null) {
                return new SpaceUsage(dataBytes, null, metadata, Math.max(0, available));
            }
            dataBytes = Math.max(dataBytes, Math.min(options.blockBytes(), dataDisk.getTotalSpace()));
            long forReplay = dataReserve == null ? 0 : Math.max(0, replayBytes() - dataReserve.bytes());
            long free = sharesDisk ? available : dataDisk.getUsableSpace() - dataBytes / 256 - forReplay;
            long harmless = Math.max(0, sharesDisk ? usable - forWrites - startBytes() / 2 : free);
            DataFileSpace state = new DataFileSpace(files.length(), files.allocatedBytes(), harmless);
            return new SpaceUsage(free + state.allocated(), state, metadata, sharesDisk ? -1 : Math.max(0, available));
        } catch (IOException e) {
            throw StoreException.failed("determine the free space in " + directory.path, e);
        }
    }

    @Override
    public void close() {
        closeAll(opened);
    }

    private static void closeAll(ArrayDeque<AutoCloseable> opened) {
        StoreException failure = null;
        while (!opened.isEmpty()) {
            try {
                opened.pop().close();
            } catch (Exception e) {
                failure = StoreException.failed("close the store", e);
            }
        }
        if (failure != null) {
            throw failure;
        }
    }
}
