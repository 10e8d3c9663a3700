package io.spirula.simulator;

import static io.spirula.common.config.OsdConf.OSD_CLIENT_MESSAGE_CAP;

import io.spirula.common.auth.AuthSettings;
import io.spirula.common.auth.Keyring;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.monclient.MonClientSettings;
import io.spirula.common.msgr.MessengerOptions;
import io.spirula.common.types.EntityAddrs;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import io.spirula.common.types.Uuid;
import io.spirula.host.setup.NewOsd;
import io.spirula.osd.OsdException;
import io.spirula.osd.daemon.OsdDaemon;
import io.spirula.osd.daemon.OsdSettings;
import io.spirula.osd.hook.ObjectHookRegistry;
import io.spirula.osd.location.LocationHook;
import io.spirula.osd.pg.PlacementGroup;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.testing.rados.ClusterBlueprint;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * A simulated OSD. After each crash, a new daemon starts with the data that the disk had made durable. Tests can damage
 * or replace the disk. If the daemon runs the production store on an {@link ExtentStoreDisk}, {@link #store} and
 * {@link #contents} return the in-memory reference model of that store.
 */
public final class SimOsd {
    /**
     * The options that make recovery push most objects in several chunks, which the target gathers in a temporary
     * object.
     */
    private static final Map<String, String> SMALL_PUSHES =
            Map.of("osd_recovery_max_chunk", "32768", "osd_recovery_max_omap_entries_per_chunk", "1");

    public static final long DISK_BYTES = 1L << 40;

    private static final long REPLACED_AFTER_NANOS = 1_000_000_000;
    /** The time after which the service manager restarts an OSD that has stopped because of too many markdowns. */
    private static final long RESTARTED_AFTER_NANOS = 10_000_000_000L;

    private static final long LEAVE_NANOS = 8_000_000_000L;

    /**
     * The facts of an OSD that has been added to a running cluster.
     *
     * @param address returns the IP address for the next start
     * @param monitors returns the monitors' addresses for the next start
     * @param mayFail returns whether the OSD has a reason to give up; otherwise its failure fails the run
     */
    public record Addition(
            Uuid fsid,
            Keyring keyring,
            Supplier<String> address,
            Supplier<List<EntityAddrs>> monitors,
            BooleanSupplier mayFail) {}

    private final int id;
    private final @Nullable Addition addition;
    private final String crushHost;
    private final ClusterBlueprint blueprint;
    private final SimNetwork network;
    private final SimHost host;
    private final SimHost operator;
    private final RandomGenerator random;
    private final SimDiskTiming disk;
    private final MemoryStore.CommittedContents contents = new MemoryStore.CommittedContents(DISK_BYTES);
    private final MemoryStore.CommittedContents beforeLoss = new MemoryStore.CommittedContents();
    private final Uuid fsid;
    private final @Nullable ExtentStoreDisk real;
    private MemoryStore store;
    private OsdDaemon daemon;
    private Runnable beforeWrite = () -> {};
    private Map<String, String> options = Map.of();
    private @Nullable DataBufferPool buffers;

    /**
     * Creates a simulated OSD with its host and its disk.
     *
     * @param crushHost the name of the OSD's host in the CRUSH map, which several OSDs may share
     * @param operator the simulated host of the administrator, who replaces the disk if the OSD refuses to use it
     * @param addition null for an OSD of the blueprint
     */
    SimOsd(
            int id,
            String crushHost,
            ClusterBlueprint blueprint,
            SimNetwork network,
            SimHost operator,
            boolean hasRealStore,
            @Nullable Addition addition) {
        this.id = id;
        this.addition = addition;
        this.crushHost = crushHost;
        this.operator = operator;
        this.blueprint = blueprint;
        this.network = network;
        Simulation simulation = network.simulation();
        host = new SimHost(simulation, "osd." + id);
        random = simulation.newRandom();
        disk = new SimDiskTiming(host, simulation.newRandom());
        fsid = addition == null ? Uuid.random(random) : addition.fsid();
        contents.operationAge(disk::oldestOperationAge);
        makeStore();
        real = hasRealStore ? new ExtentStoreDisk(host, disk, contents, simulation.newRandom()) : null;
        store = open();
        daemon = run();
    }

    private MemoryStore open() {
        return real == null
                ? new MemoryStore(contents, this::write, disk::read, disk::isCold)
                : new MemoryStore(contents, _ -> {});
    }

    private void write(Runnable commit) {
        disk.write(() -> {
            beforeWrite.run();
            if (host.isUp()) {
                commit.run();
            }
        });
    }

    private void makeStore() {
        MemoryStore fresh = new MemoryStore(contents, Runnable::run);
        OsdDaemon.makeStore(fresh, blueprint.fsid(), id, fsid, () -> {});
        fresh.close();
    }

    /**
     * Sets tasks to run right before a write becomes durable, and right after, when the OSD has not been notified yet.
     * Either task may crash the OSD.
     */
    public void aroundWrites(Runnable before, Runnable after) {
        beforeWrite = before;
        contents.afterWrite(after);
    }

    /**
     * Returns the durable contents of the OSD's disk. A caller that modifies them must call {@link #contentsChanged}
     * afterwards.
     */
    public MemoryStore.CommittedContents contents() {
        return contents;
    }

    /** Rebuilds the real store, if the OSD has one, from the modified {@link #contents}. The OSD must be down. */
    public void contentsChanged() {
        if (real != null) {
            real.rebuild();
        }
    }

    /** Modifies the disk's contents while no daemon runs, and returns the result. A running daemon is restarted. */
    public boolean changeOffline(Predicate<MemoryStore.CommittedContents> change) {
        boolean wasUp = isUp();
        crash();
        boolean done = change.test(contents);
        contentsChanged();
        if (wasUp) {
            restart();
        } else {
            store = open(); // so that it shows the change
        }
        return done;
    }

    /**
     * Corrupts a part of an object on this OSD's disk. Returns false if that is not possible (see
     * {@link MemoryStore#damage}). If the OSD runs the production store, data is corrupted on the simulated device
     * where possible, and corrupting the object's size restarts the OSD.
     */
    public boolean damage(CollectionId collection, ObjectId object, MemoryStore.DamagedObjectPart part) {
        if (!isUp()) {
            return changeOffline(disk -> new MemoryStore(disk, Runnable::run).damage(collection, object, part));
        }
        if (real == null
                || part == MemoryStore.DamagedObjectPart.RECORD
                || part == MemoryStore.DamagedObjectPart.PAIR) {
            return store.damage(collection, object, part);
        }
        if (part == MemoryStore.DamagedObjectPart.BLOCK) {
            Bytes data = store.data(collection, object);
            return data != null && real.rot(collection, object, data) || store.damage(collection, object, part);
        }
        return changeOffline(disk -> new MemoryStore(disk, Runnable::run).damage(collection, object, part));
    }

    /** Returns whether a part of an object is damaged. */
    public boolean isDamaged(CollectionId collection, ObjectId object) {
        return store.isDamaged(collection, object) || real != null && real.isRotten(collection, object);
    }

    public ObjectStore.DiskSpaceUsage usage() {
        return real == null ? store.usage() : real.usage();
    }

    /** Changes the size of the disk. It starts with {@link #DISK_BYTES}. */
    public void resizeDisk(long bytes) {
        contents.resize(bytes);
        if (real != null) {
            real.resize(bytes);
        }
    }

    /** Returns the contents that the disk had before it was last replaced or restored, or lost records. */
    public MemoryStore.CommittedContents beforeLoss() {
        return beforeLoss;
    }

    /** Replaces the disk of an OSD that is down. The new store is empty and has the OSD's number and UUID. */
    public void replaceDisk() {
        beforeLoss.restore(contents.image());
        contents.wipe();
        makeStore();
        contentsChanged();
    }

    /** Restores the disk of a crashed OSD to an earlier state. */
    public void restoreDisk(MemoryStore.DiskImage earlier) {
        beforeLoss.restore(contents.image());
        contents.restore(earlier);
        contentsChanged();
    }

    /**
     * Removes objects and log entries of some PGs from the disk of an OSD that is down, and reports the loss, as the
     * rebuild of a damaged database does.
     */
    public void loseRecords(RandomGenerator choices) {
        beforeLoss.restore(contents.image());
        MemoryStore offline = new MemoryStore(contents, Runnable::run);
        Transaction loss = new Transaction();
        for (CollectionId collection : offline.collections()) {
            ShardPgId pg = collection.pg();
            if (pg != null && choices.nextBoolean()) {
                ObjectId meta = PgMetaObject.objectOf(pg);
                for (ObjectId object : offline.list(collection, ObjectId.MIN, ObjectId.MAX, Integer.MAX_VALUE)) {
                    if (!object.equals(meta) && choices.nextInt(3) == 0) {
                        loss.add(collection, new ObjectChange.Remove(object));
                    }
                }
                Bytes firstLost = Bytes.of(choices.nextBoolean() ? "0" : "9"); // the keys of entries are digits
                loss.add(collection, new ObjectChange.OmapRemoveRange(meta, firstLost, Bytes.of(":")));
                loss.add(
                        collection,
                        new ObjectChange.OmapSet(meta, new TreeMap<>(Map.of(ObjectStore.INCOMPLETE, Bytes.EMPTY))));
            }
        }
        offline.submit(loss, () -> {});
        offline.close();
        contentsChanged();
    }

    public SimDiskTiming disk() {
        return disk;
    }

    /**
     * Makes the disk refuse all writes. The OSD then leaves the cluster. Its process is killed if that takes too long.
     */
    public void failDisk(StoreException why) {
        if (!host.isUp()) {
            return;
        }
        if (real == null) {
            store.fail();
            leave(why);
        } else {
            real.fail(why.kind());
        }
    }

    /** Stops the OSD as a signal does: it tells the monitors first. */
    public void stop() {
        leave(daemon::stop);
    }

    private void leave(StoreException why) {
        leave(end -> daemon.fail(why, end));
    }

    private void leave(Consumer<Runnable> shutdown) {
        long life = host.incarnation();
        Runnable end = () -> {
            if (host.incarnation() == life) {
                crash();
            }
        };
        host.execute(() -> shutdown.accept(end));
        host.simulation().after(LEAVE_NANOS, operator, end);
    }

    /** Gives this OSD options of its own, from its next start on. */
    public void configure(Map<String, String> own) {
        options = own;
    }

    /** Makes the OSD receive large data into a pool's buffers, from its next start on. */
    void receiveDataInto(DataBufferPool pool) {
        buffers = pool;
    }

    private OsdDaemon run() {
        String address = addition == null
                ? "10." + id / 256 + ".1." + id % 256
                : addition.address().get();
        Config config = blueprint
                .config(NewOsd.name(id))
                .with(Map.of("public_addr", address, "osd_crush_initial_weight", "1"))
                .with(options)
                .with(real == null ? Map.of() : SMALL_PUSHES);
        MessengerOptions clients = MessengerOptions.osd();
        OsdDaemon started = new OsdDaemon(new OsdDaemon.OsdDependencies(
                OsdSettings.of(config, crushHost, Map.of("hostname", host.name())),
                host,
                random,
                real == null ? store : real.open(store, () -> beforeWrite.run(), this::leave),
                network.messengers(host)
                        .adjusted(options -> options.withLentData(buffers != null ? buffers : network.buffers())),
                clients.withHeldMax(clients.heldBytesMax(), Math.toIntExact(config.get(OSD_CLIENT_MESSAGE_CAP))),
                MonInfo.unnamed(
                        addition == null
                                ? blueprint.monitors()
                                : addition.monitors().get()),
                MonClientSettings.of(config),
                AuthSettings.configured(EntityType.OSD, config),
                addition == null ? blueprint.keyringOf(NewOsd.name(id)) : addition.keyring(),
                SimObjectClass.withInstalled(),
                ObjectHookRegistry.installed(),
                LocationHook.NONE,
                this::failed));
        started.setDiskActivity(() -> Optional.of(disk.activity()));
        host.execute(started::start);
        return started;
    }

    private void failed(OsdException why) {
        if (addition != null && addition.mayFail().getAsBoolean()) {
            host.simulation().after(0, operator, this::crash);
            return;
        }
        if (why.storeIsOld()) {
            host.simulation().after(REPLACED_AFTER_NANOS, operator, () -> {
                crash();
                replaceDisk(); // as the OSD's error message demands
                restart();
            });
            return;
        }
        if (String.valueOf(why.getMessage()).contains("> osd_max_markdown_count")) {
            host.simulation().after(0, operator, this::crash);
            host.simulation().after(RESTARTED_AFTER_NANOS, operator, this::restart);
            return;
        }
        host.simulation().fail(new SimulationFailure(host + " has failed: " + why.getMessage(), why));
    }

    public int id() {
        return id;
    }

    /** Returns the name of the OSD's host in the CRUSH map when the OSD starts. Commands may move the OSD later. */
    public String crushHost() {
        return crushHost;
    }

    public boolean isActive() {
        return host.isUp() && daemon.isActive();
    }

    public MemoryStore store() {
        return store;
    }

    /** Returns the objects of a collection, without the pgmeta object. */
    public List<ObjectId> objects(CollectionId collection) {
        return store.list(collection, ObjectId.MIN, ObjectId.MAX, Integer.MAX_VALUE).stream()
                .filter(object -> !object.name().isEmpty())
                .toList();
    }

    public OsdDaemon daemon() {
        return daemon;
    }

    /** Returns the placement groups of the daemon; none while it is down. */
    public Collection<PlacementGroup> pgs() {
        return isUp() ? daemon.pgs().all() : List.of();
    }

    /** Returns a placement group, or null if the daemon is down or does not have it. */
    public @Nullable PlacementGroup pg(@Nullable ShardPgId pg) {
        return isUp() ? daemon.pgs().byId().get(pg) : null;
    }

    public boolean isUp() {
        return host.isUp();
    }

    public SimHost host() {
        return host;
    }

    public void crash() {
        if (!host.isUp()) {
            return;
        }
        host.crash();
        int kept = disk.crash(store.uncommitted());
        store.crash(real == null ? kept : 0);
        if (real != null) {
            real.crash();
        }
    }

    public void restart() {
        if (host.isUp()) {
            return;
        }
        host.restart();
        store = open();
        daemon = run();
    }
}
