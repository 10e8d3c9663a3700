package io.spirula.osd.store.rocks;

import io.spirula.common.env.Reactor;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.OverlayDevices;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.extent.StoreOptions;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Creates, opens, checks and repairs an {@link ExtentStore} on real disks, with RocksDB as its database. All methods
 * throw {@link StoreException} with one line for an operator.
 */
public final class RocksExtentStoreFactory {
    /** The version of the stores that this program reads and writes. */
    public static final String FORMAT = StoreDirectory.FORMAT;

    private RocksExtentStoreFactory() {}

    /** Returns whether a directory has a store of any format whose creation has ended. */
    public static boolean exists(Path directory) {
        return StoreDirectory.exists(directory);
    }

    /** Creates an empty store whose files are all in {@code directory}, which may contain other files. */
    public static void create(Path directory) {
        create(directory, null, null);
    }

    /**
     * Creates an empty store. Refuses a directory with a store, and a device that is not blank.
     *
     * @param device a block device or a file of fixed size for the data; null for files in {@code directory}
     * @param database a directory for journal and database; null for {@code directory}
     */
    public static void create(Path directory, @Nullable Path device, @Nullable Path database) {
        StoreDirectory.create(directory, device, database);
    }

    /** Opens a store. Refuses one with another format, and one that another process uses. */
    public static ExtentStore open(
            Path directory, StoreOptions options, Reactor reactor, ObjectStore.FailureHandler onFailure) {
        RealStoreDevices devices = RealStoreDevices.open(directory, options, RocksDatabase.OpenMode.WRITE);
        return ExtentStore.open(devices, new StoreThreads(), devices.options(), reactor, onFailure);
    }

    /**
     * Opens a store without writing to it, even if it is damaged or its disk is full.
     *
     * @param warnings gets a line for each loss or damage that the store skips
     */
    public static ExtentStore openReadOnly(
            Path directory, StoreOptions options, Reactor reactor, Consumer<String> warnings) {
        RealStoreDevices devices = RealStoreDevices.open(directory, options, RocksDatabase.OpenMode.READ);
        return ExtentStore.openReadOnly(devices, new StoreThreads(), devices.options(), reactor, warnings);
    }

    /** Opens a store on {@link OverlayDevices}, so that its files stay as they are. */
    public static ExtentStore openWithOverlay(
            Path directory, StoreOptions options, Reactor reactor, ObjectStore.FailureHandler onFailure) {
        RealStoreDevices devices = RealStoreDevices.open(directory, options, RocksDatabase.OpenMode.READ);
        return ExtentStore.open(new OverlayDevices(devices), new StoreThreads(), devices.options(), reactor, onFailure);
    }

    /** Runs a {@link StoreFsck}, which writes nothing. */
    public static StoreFsck.Result check(Path directory, Consumer<String> report) {
        return check(directory, report, ProgressPrinter.silent());
    }

    /** Runs a {@link StoreFsck}, and prints its progress. */
    public static StoreFsck.Result check(Path directory, Consumer<String> report, ProgressPrinter printer) {
        try (RealStoreDevices devices =
                RealStoreDevices.open(directory, StoreOptions.DEFAULT, RocksDatabase.OpenMode.READ)) {
            return StoreFsck.run(devices, StoreFsck.MEMORY_BYTES, report, printer);
        }
    }

    /**
     * {@linkplain StoreRebuild Rebuilds} the database, which frees the blocks, extents and omaps that belong to no
     * object. Then checks the store, and reports the problems that only other replicas can repair.
     */
    public static StoreFsck.Result repair(Path directory, Consumer<String> report, ProgressPrinter printer) {
        StoreRebuild.run(directory, StoreOptions.DEFAULT, printer);
        return check(directory, report, printer);
    }
}
