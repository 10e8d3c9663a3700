package io.spirula.osd.daemon;

import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_DB_PATH;
import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_PATH;
import static io.spirula.common.config.OsdConf.BLUESTORE_BLOCK_SIZE;
import static io.spirula.common.config.OsdConf.OSD_CLASS;
import static io.spirula.common.config.OsdConf.OSD_COMMIT_DELAY_MAX;
import static io.spirula.common.config.OsdConf.OSD_DATA;
import static io.spirula.common.config.OsdConf.OSD_UUID;
import static io.spirula.common.config.RecoveryConf.OSD_TARGET_PG_LOG_ENTRIES_PER_OSD;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.config.HostName;
import io.spirula.common.config.Setting;
import io.spirula.common.daemon.CrashReporter;
import io.spirula.common.daemon.DaemonCommandLine;
import io.spirula.common.daemon.DaemonMainRunner;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.daemon.MonitorNames;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.DirectoryFsync;
import io.spirula.common.store.MountCheck;
import io.spirula.common.store.ProgressPrinter;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.osd.OsdException;
import io.spirula.osd.device.BlockDevice;
import io.spirula.osd.device.DiskActivity;
import io.spirula.osd.device.PhysicalDisk;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.OsdMemoryBudget;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.osd.store.rocks.RocksExtentStoreFactory;
import io.spirula.osd.store.rocks.StoreRebuild;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CountDownLatch;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The program {@code ceph-osd}. {@code --mkfs} creates an OSD's store, and {@code --fsck} checks the store of a stopped
 * OSD. Without these options, the OSD runs in the foreground until SIGTERM.
 */
public final class OsdMain {
    /** The exceptions that an operator can act on, and that are no crashes. */
    public static final Set<Class<? extends RuntimeException>> USER_ERRORS =
            Set.of(OsdException.class, StoreException.class);

    private static final Logger LOG = LoggerFactory.getLogger(OsdMain.class);
    private static final Set<String> OWN_OPTIONS = Set.of("--monmap");
    private static final String FSCK = "--fsck";
    private static final String STORE_KIND = "type";
    private static final long HEAP_BYTES_PER_LOG_ENTRY = 1024;

    /** The number of times that a process rebuilds its database. A disk that damages it more often is failing. */
    private static final int MAX_REBUILDS = 3;

    /** The longest wait of an OSD that keeps failing. Each return also takes back the data that has moved away. */
    private static final Duration RESTART_DELAY_MAX = Duration.ofDays(30);

    private final DaemonOwner program;
    private final DaemonCommandLine options;
    private final Config config;
    private final OsdSettings settings;
    private final Path dataDir;
    private final Path disk;
    private final OsdMemoryBudget memory;
    private int rebuilds;

    private OsdMain(DaemonOwner program, DaemonCommandLine options) {
        this.program = program;
        this.options = options;
        config = withLogBudget(options.config(), program.heapBytes());
        dataDir = Path.of(config.get(OSD_DATA));
        disk = dataDir.resolve("store");
        settings = OsdSettings.of(config, HostName.brief(), Map.of());
        memory = OsdMemoryBudget.read(config, dataDir);
    }

    /** Shortens the default PG logs if they would fill a small heap. */
    private static Config withLogBudget(Config config, long heapBytes) {
        long entries = heapBytes / HEAP_BYTES_PER_LOG_ENTRY;
        return entries >= OSD_TARGET_PG_LOG_ENTRIES_PER_OSD.defaultValue()
                ? config
                : config.withDefaults(Map.of(OSD_TARGET_PG_LOG_ENTRIES_PER_OSD.name(), Long.toString(entries)));
    }

    /** The OSD's directory, and the disk under it. */
    private final class Directory implements OsdRunner.Medium {
        private final BlockDevice device = BlockDevice.under(dataDir);
        private final boolean hasOneDevice = !isMemoryStore() && !Files.exists(dataDir.resolve("store/block.db"));

        /** Adds a default for {@code osd_class}: hdd or ssd, as the kernel reports for the store's disk. */
        @Override
        public Config complete(Config placed) {
            Config complete = isMemoryStore() || placed.ifSet(OSD_CLASS).isPresent()
                    ? placed
                    : placed.withDefaults(Map.of("osd_class", device.type()));
            OsdMemoryBudget.follow(complete, dataDir);
            return complete;
        }

        @Override
        public OsdSettings settings(Config complete, String host, Map<String, String> ofHost) {
            Map<String, String> metadata = OsdStoreMetadataReport.read(dataDir, device);
            metadata.putAll(ofHost);
            OsdSettings usual = OsdSettings.of(complete, host, metadata);
            String chosen = OsdStoreMetadataReport.chosenClass(dataDir);
            return chosen.isEmpty() ? usual : usual.withCrushClass(chosen);
        }

        /** A database on another device is not watched, so nothing is known then. */
        @Override
        public Optional<DiskActivity> activity() {
            return hasOneDevice ? DiskActivity.of(device) : Optional.empty();
        }

        @Override
        public List<PhysicalDisk> disks() {
            return OsdStoreMetadataReport.disks(dataDir, device);
        }

        @Override
        public long requestBytes(long usual) {
            return memory.requestBytes(usual);
        }

        @Override
        public RuntimeException explain(RuntimeException failure) {
            return leadsToRebuild(failure)
                    ? new OsdException("the store's database is damaged; restarting to rebuild it")
                    : failure;
        }
    }

    /** Runs the program and returns the exit code. */
    public static int run(List<String> args, DaemonLogControl log) {
        DaemonMainRunner program = new DaemonMainRunner("ceph-osd", USER_ERRORS);
        return program.run(() -> {
            List<String> usual = args.stream().filter(a -> !a.equals(FSCK)).toList();
            OsdMain main =
                    new OsdMain(program, DaemonCommandLine.parse(usual, EntityType.OSD, OWN_OPTIONS, System.getenv()));
            if (usual.size() < args.size()) {
                return main.checkStore();
            }
            if (main.options.mkfs()) {
                MountCheck.ofProcess().requireVolume(main.dataDir);
                return main.makeStore();
            }
            program.installSignalHandlers(log);
            return main.serve(log);
        });
    }

    /** Creates the store of an OSD, as {@code --mkfs} does. */
    public static void mkfs(DaemonOwner owner, Config config) throws InterruptedException {
        new OsdMain(owner, new DaemonCommandLine(config, true, Map.of())).makeStore();
    }

    /** Runs an OSD until its owner stops it. Throws the reason if the OSD fails. */
    public static void host(DaemonOwner owner, Config config, DaemonLogControl log) throws InterruptedException {
        new OsdMain(owner, new DaemonCommandLine(config, false, Map.of())).serve(log);
    }

    /**
     * Returns the epoch of the newest OSD map in the directory of a stopped OSD. Writes nothing.
     *
     * @throws StoreException if the store cannot be read
     */
    public static int newestMap(Path directory) throws InterruptedException {
        try (NettyReactor reactor = NettyReactor.start("osd-offline")) {
            return DaemonOwner.on(reactor, () -> {
                try (ObjectStore store = RocksExtentStoreFactory.openReadOnly(
                        directory.resolve("store"), StoreOptions.DEFAULT, reactor, LOG::warn)) {
                    return OsdMetaStore.open(store).newest();
                }
            });
        }
    }

    private Uuid clusterFsid() {
        Uuid fsid = options.fsid();
        if (fsid == null) {
            throw new ConfigException("no fsid: set the cluster's fsid in the configuration");
        }
        return fsid;
    }

    private boolean isMemoryStore() {
        return settings.objectStore().equals("memory");
    }

    private int makeStore() throws InterruptedException {
        if (Files.isSymbolicLink(dataDir.resolve("block.wal"))) {
            throw new ConfigException("the device behind " + dataDir.resolve("block.wal")
                    + " would stay unused: remove the link, because the journal is beside the database, in block.db");
        }
        Path device = devicePath("block", BLUESTORE_BLOCK_PATH);
        Path database = devicePath("block.db", BLUESTORE_BLOCK_DB_PATH);
        String unused = unusedDevicePaths();
        if (unused != null) {
            throw new ConfigException(unused);
        }
        if (database != null && Files.notExists(database)) {
            throw new OsdException(
                    "the directory for the database, " + database + ", is missing: mount its disk, or create it");
        }
        Uuid cluster = clusterFsid();
        Uuid named = DaemonCommandLine.uuid("osd_uuid", config.get(OSD_UUID));
        Uuid fsid = named == null ? Uuid.random(new SecureRandom()) : named;
        try {
            Files.createDirectories(dataDir);
            if (isMemoryStore()) {
                // A memory store is created at every start. Only the OSD's fsid is stored.
                Files.writeString(dataDir.resolve("fsid"), fsid + "\n");
            }
            Files.writeString(dataDir.resolve(STORE_KIND), settings.objectStore() + "\n");
            Files.writeString(dataDir.resolve("whoami"), settings.whoami() + "\n");
            OsdStoreMetadataReport.write(dataDir, Instant.now());
            if (options.values().containsKey(DaemonCommandLine.MAKE_KEY)) {
                OsdKeyGenerator.write(config, dataDir.resolve("keyring"), new SecureRandom(), Instant.now());
            }
        } catch (IOException e) {
            throw new OsdException("can't write to " + dataDir + ": " + e.getMessage(), e);
        }
        if (!isMemoryStore()) {
            makeOnDisk(cluster, fsid, device, database);
        }
        try {
            DirectoryFsync.sync(dataDir);
        } catch (IOException e) {
            throw new OsdException("can't make the store in " + dataDir + " durable: " + e.getMessage(), e);
        }
        return 0;
    }

    /**
     * Returns the path that a symlink in the OSD's directory or an option gives for a new store's block or block.db, or
     * null if neither does.
     */
    private @Nullable Path devicePath(String name, Setting<String> option) {
        Path link = dataDir.resolve(name);
        Path named = config.get(option).isEmpty() ? null : Path.of(config.get(option));
        if (isMemoryStore() && (named != null || Files.isSymbolicLink(link))) {
            throw new ConfigException("the device for " + name + " would stay unused by a store in memory");
        }
        try {
            if (!Files.isSymbolicLink(link)) {
                return named;
            }
            Path linked = dataDir.toAbsolutePath().resolve(Files.readSymbolicLink(link));
            if (named != null && !Files.isSameFile(named, linked)) {
                throw new ConfigException(link + " leads to " + linked + ", but " + option.name() + " is " + named);
            }
            return linked;
        } catch (IOException e) {
            throw new OsdException("can't follow " + link + ": " + e, e);
        }
    }

    /**
     * Returns a message about the symlinks and options that name device paths which the existing store does not use, or
     * null if there are none.
     */
    private @Nullable String unusedDevicePaths() {
        List<String> unused = OsdStoreMetadataReport.unusedDevicePaths(dataDir, disk, config);
        return unused.isEmpty() || !RocksExtentStoreFactory.exists(disk)
                ? null
                : "the store in " + disk + " stays where it was created, and does not use " + String.join(", ", unused);
    }

    private void makeOnDisk(Uuid cluster, Uuid fsid, @Nullable Path device, @Nullable Path database)
            throws InterruptedException {
        if (!RocksExtentStoreFactory.exists(disk)) {
            RocksExtentStoreFactory.create(disk, device, database);
        }
        NettyReactor reactor = NettyReactor.start("mkfs");
        CountDownLatch durable = new CountDownLatch(1);
        try {
            ObjectStore store = openStore(reactor, why -> {
                program.failed(why);
                durable.countDown();
            });
            DaemonOwner.on(reactor, () -> {
                OsdDaemon.makeStore(store, cluster, settings.whoami(), fsid, durable::countDown);
                return store;
            });
            durable.await();
            close(reactor, store);
        } finally {
            reactor.close();
        }
        program.rethrow();
    }

    /** Checks the integrity of the store, as ceph-bluestore-tool fsck does for BlueStore. */
    private int checkStore() {
        StoreFsck.Result result;
        try {
            result = RocksExtentStoreFactory.check(
                    disk, System.out::println, new ProgressPrinter(System::nanoTime, System.err::println));
        } catch (StoreException e) {
            throw e.kind() == StoreException.Kind.DAMAGED ? withAdvice(e) : e;
        }
        System.out.println("fsck " + (result.problems() == 0 ? "success" : "found " + result.problems() + " problems")
                + ": " + result.objects() + " objects, " + result.blocks() + " blocks of " + result.bytes()
                + " bytes"
                + (result.problems() == 0
                        ? ""
                        : "; start the OSD and run 'ceph osd repair ID', see docs/operate/repair.md"));
        return result.problems() == 0 ? 0 : 1;
    }

    private int serve(DaemonLogControl log) throws InterruptedException {
        if (!Files.isDirectory(dataDir)) {
            throw new OsdException("there is no OSD in " + dataDir + ": make one with --mkfs");
        }
        program.recordCrashes(config, OSD_DATA)
                .startPosting(() -> new CrashReporter.MonitorAccess(config, keyring(), MonitorNames.find(config)));
        if (!program.awaitRestartDelay(RESTART_DELAY_MAX)) {
            return 0;
        }
        for (; ; rebuilds++) {
            try {
                runDaemon(log);
                return 0;
            } catch (RuntimeException e) {
                if (!leadsToRebuild(e)) {
                    throw e instanceof StoreException why && why.kind() == StoreException.Kind.DAMAGED
                            ? withAdvice(why)
                            : e;
                }
                rebuild(e.getCause() instanceof StoreException why ? why.getMessage() : e.getMessage());
                if (!program.prepareRestart()) {
                    return 0;
                }
            }
        }
    }

    private Keyring keyring() {
        return options.keyring(dataDir.resolve("keyring").toString());
    }

    private boolean leadsToRebuild(@Nullable RuntimeException failure) {
        return failure != null && rebuilds < MAX_REBUILDS && StoreRebuild.isRemedyFor(failure);
    }

    private void rebuild(@Nullable String damage) {
        LOG.warn("rebuilding the damaged database of the store in {}: {}", disk, damage);
        try {
            rebuildStore();
        } catch (StoreException e) {
            // A file that is missing or unreadable makes the rebuild fail, too.
            throw withAdvice(
                    e.kind() == StoreException.Kind.IO
                            ? new StoreException(StoreException.Kind.DAMAGED, String.valueOf(e.getMessage()), e)
                            : e);
        }
    }

    private void rebuildStore() {
        StoreRebuild.run(disk, limits(), new ProgressPrinter(System::nanoTime, line -> LOG.info("rebuild {}", line)));
    }

    /** Opens the store, after a rebuild if that frees space. The store also works if the rebuild fails. */
    private ObjectStore openWithoutOrphanedSpace(NettyReactor reactor) throws InterruptedException {
        ExtentStore store = openStore(reactor, program::failed);
        if (!store.hasOrphanedSpace()) {
            return store;
        }
        close(reactor, store);
        LOG.warn("rebuilding the damaged database of the store in {}, to free the space of replaced objects", disk);
        try {
            rebuildStore();
        } catch (StoreException e) {
            LOG.error("the rebuild has failed, and is repeated at the next start: {}", e.getMessage());
        }
        return openStore(reactor, program::failed);
    }

    /** Runs the OSD until the process is told to end. Throws the reason if the OSD fails. */
    private void runDaemon(DaemonLogControl log) throws InterruptedException {
        var runner = new OsdRunner(
                program, new DaemonCommandLine(config, false, options.values()), keyring(), new Directory(), log);
        try (NettyReactor reactor = program.startReactor("osd", this::broken)) {
            ObjectStore store = isMemoryStore() ? memory(reactor) : openWithoutOrphanedSpace(reactor);
            if (!runner.run(store, reactor)
                    && store instanceof ExtentStore files
                    && (program.outlivesDaemon() || leadsToRebuild(program.failure()))) {
                program.end(reactor); // first, because its remaining tasks use the store
                files.abandon();
            }
        }
        program.rethrow();
    }

    private StoreOptions limits() {
        long bytes = config.get(BLUESTORE_BLOCK_SIZE);
        StoreOptions limits =
                memory.bytes() > 0 ? StoreOptions.of(memory) : StoreOptions.within(program.heapBytes() / 4 * 3);
        double delay = config.get(OSD_COMMIT_DELAY_MAX);
        limits = limits.withCommitDelayNanos(Math.round(delay * 1e9));
        return bytes <= 0 ? limits : limits.withBlockBytes(bytes);
    }

    private ExtentStore openStore(NettyReactor reactor, Consumer<RuntimeException> failed) throws InterruptedException {
        String unused = unusedDevicePaths();
        if (unused != null) {
            LOG.warn(unused);
        }
        StoreOptions rocks = limits();
        try {
            return DaemonOwner.on(
                    reactor,
                    () -> RocksExtentStoreFactory.open(disk, rocks, reactor, why -> failed.accept(withAdvice(why))));
        } catch (StoreException e) {
            throw e.kind() == StoreException.Kind.IO ? e : withAdvice(e); // for example, files without read permission
        }
    }

    /** Returns the failure of a store with a message that tells an operator what to do. */
    private RuntimeException withAdvice(StoreException why) {
        String line = switch (why.kind()) {
            case NO_SPACE -> "there is no space left for the store in " + disk + ": free some and start again";
            case DAMAGED ->
                "the store in " + disk
                        + " is damaged: keep it while PGs are inactive or have unfound objects; then replace it with"
                        + " 'ceph osd destroy' and --mkfs, see docs/operate/repair.md";
            case NO_DESCRIPTORS -> "the process has run out of file descriptors: raise its limit of open files";
            case IO -> "the disk of the store in " + disk + " fails";
            case NO_SUCH_OBJECT, WRONG_VERSION, LOCKED, NOT_A_STORE -> null;
        };
        return line == null ? why : new OsdException(line + " (" + why.getMessage() + ")", why);
    }

    /** Stops the program after an exception that a task on the reactor did not catch. */
    private void broken(Throwable why) {
        if (why instanceof StoreException e) {
            program.failed(withAdvice(e));
        } else {
            program.die(why);
        }
    }

    private static void close(NettyReactor reactor, ObjectStore store) throws InterruptedException {
        DaemonOwner.on(reactor, () -> {
            store.close();
            return store;
        });
    }

    private ObjectStore memory(NettyReactor reactor) throws InterruptedException {
        Uuid cluster = clusterFsid();
        Uuid fsid = storedFsid();
        return DaemonOwner.on(reactor, () -> {
            MemoryStore store = new MemoryStore(reactor);
            OsdDaemon.makeStore(store, cluster, settings.whoami(), fsid, () -> {});
            return store;
        });
    }

    private Uuid storedFsid() {
        try {
            Uuid fsid = DaemonCommandLine.uuid("the OSD's fsid", Files.readString(dataDir.resolve("fsid")));
            if (fsid != null) {
                return fsid;
            }
        } catch (IOException e) {
            // the same error as for an empty file
        }
        throw new OsdException("there is no OSD in " + dataDir + ": make one with --mkfs");
    }
}
