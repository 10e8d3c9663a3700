package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreFsck;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.osd.store.simulated.SimulatedDevices;
import io.spirula.osd.store.simulated.SimulatedDisk;
import io.spirula.osd.store.simulated.SimulatedWorkers;
import java.time.Duration;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The simulated devices of an OSD that runs the production {@link ExtentStore}. A {@link MemoryStore} gets the same
 * transactions and serves as the reference model. The invariant checkers and the fault injectors use that model.
 *
 * <p>A transaction becomes durable in the model when the real store acknowledges it, or when the real store contains it
 * after a crash. After each crash, the real store must equal the model and pass its consistency check.
 */
final class ExtentStoreDisk {
    private static final long CAPACITY_BYTES = 1L << 30;
    private static final int BLOCK = BlockFile.BLOCK;

    private final SimHost host;
    private final SimDiskTiming timing;
    private final MemoryStore.CommittedContents contents;
    private final RandomGenerator random;
    private final StoreOptions options;
    private final CompressionPolicy compression;

    /** The names of the objects with injected bit rot. Clones have the name of their head. */
    private final Set<Bytes> rotten = new HashSet<>();

    /** The cached results of {@link #isRotten}, cleared whenever a transaction becomes durable. */
    private final Map<List<Object>, Boolean> knownRotten = new HashMap<>();

    private SimulatedDevices devices;
    private @Nullable OpenStore life;
    CommitOrderTracker transactions;

    /**
     * Creates simulated devices and fills them with the objects in {@code contents}, the disk of the reference model.
     */
    ExtentStoreDisk(
            SimHost host, SimDiskTiming timing, MemoryStore.CommittedContents contents, RandomGenerator random) {
        this.host = host;
        this.timing = timing;
        this.contents = contents;
        this.random = random;
        options = new StoreOptions(
                oneOf(16 << 10, 4 << 20), 0, oneOf(128 << 10, 512 << 10, 4 << 20), oneOf(4, 1000), Long.MAX_VALUE);
        compression = random.nextInt(4) > 0
                ? CompressionPolicy.NONE
                : new CompressionPolicy(CompressionPolicy.Mode.FORCE, CompressionPolicy.Algorithm.LZ4, 0.875);
        rebuild();
    }

    private int oneOf(int... choices) {
        return choices[random.nextInt(choices.length)];
    }

    /**
     * Replaces the simulated devices by new ones, filled with the objects of the in-memory reference model. No store
     * may be open on the devices.
     */
    void rebuild() {
        devices = new SimulatedDevices(random, CAPACITY_BYTES, false, options, timing::isCold);
        transactions = new CommitOrderTracker(this::failure);
        rotten.clear();
        OfflineExtentStoreAccess.fill(devices, options, contents.image().collections(), this::failure);
    }

    /** Fails the simulation, even if the OSD catches the returned exception. */
    SimulationFailure failure(String what) {
        SimulationFailure failure = new SimulationFailure("the real store of " + host + ": " + what);
        host.simulation().fail(failure);
        return failure;
    }

    /**
     * Opens the real store, wrapped so that each result is compared with the reference model.
     *
     * @param model a store on the model's disk that commits nothing by itself
     * @param beforeWrite runs before each task of the store's worker threads while a transaction is unacknowledged. May
     *     crash the OSD
     * @param onFailure called when the store hits the I/O errors that {@link #fail} injects
     */
    ObjectStore open(MemoryStore model, Runnable beforeWrite, ObjectStore.FailureHandler onFailure) {
        life = new OpenStore(model, beforeWrite, onFailure);
        return new ModelCheckedStore(host, this, life.store, model);
    }

    /**
     * The open store of one OSD process, from its start to its crash. Tasks that it schedules after the crash are
     * dropped.
     */
    private final class OpenStore {
        final SimulatedWorkers workers;
        final ExtentStore store;
        boolean hasFailed;
        boolean hasEnded;

        OpenStore(MemoryStore model, Runnable beforeWrite, ObjectStore.FailureHandler onFailure) {
            Executor onDisk = task -> timing.end(() -> {
                if (!transactions.areAllAcknowledged()) {
                    beforeWrite.run();
                }
                if (!hasEnded) {
                    task.run();
                }
            });
            workers = new SimulatedWorkers(new StoreReactor(onDisk), timing::delay);
            store = ExtentStore.open(devices, workers, options, new StoreReactor(Runnable::run), why -> {
                if (hasEnded) {
                    return;
                }
                if (!devices.disk().hasFailed()) {
                    throw failure("it has failed: " + why.getMessage());
                }
                hasFailed = true;
                model.fail();
                onFailure.accept(why);
            });
            store.compress(_ -> compression);
        }

        /** The host's reactor, which passes each task to an executor when it is due. */
        private final class StoreReactor implements Reactor {
            private final Executor runner;

            StoreReactor(Executor runner) {
                this.runner = runner;
            }

            @Override
            public void execute(Runnable task) {
                schedule(Duration.ZERO, task);
            }

            @Override
            public Timer schedule(Duration delay, Runnable task) {
                return hasEnded ? () -> {} : host.schedule(delay, () -> runner.execute(task));
            }

            @Override
            public Clock clock() {
                return host;
            }

            @Override
            public boolean isCurrent() {
                return true;
            }
        }
    }

    private OpenStore life() {
        return Objects.requireNonNull(life);
    }

    boolean hasStoreFailed() {
        return life().hasFailed;
    }

    /** Records that the real store has acknowledged a transaction as durable. */
    void acknowledged(Transaction transaction) {
        transactions.durable(transaction);
        knownRotten.clear();
    }

    /** Returns whether an injected fault is the reason why a read fails. */
    boolean explains(StoreException why) {
        return why.kind() == StoreException.Kind.DAMAGED
                ? !rotten.isEmpty()
                : devices.disk().hasFailed();
    }

    /**
     * Simulates a process kill or a power failure, applies the surviving transactions to the reference model, and
     * checks that the real store equals the model.
     */
    void crash() {
        life().hasEnded = true;
        if (random.nextInt(3) == 0) {
            devices.kill(life().workers);
        } else {
            devices.powerFailure(life().workers);
        }
        knownRotten.clear();
        OfflineExtentStoreAccess found = OfflineExtentStoreAccess.view(devices, options, this::failure);
        transactions.survivors(found.store).forEach(contents::apply);
        found.compare(contents.image().collections(), !rotten.isEmpty());
        StoreFsck.run(devices, line -> {
            if (rotten.isEmpty() || !line.matches(".*(checksum of the block|lost to damage).*")) {
                throw failure("the check of the store finds: " + line);
            }
        });
    }

    /** Makes all writes and syncs fail until the next crash. */
    void fail(StoreException.Kind why) {
        boolean isFull = why == StoreException.Kind.NO_SPACE;
        devices.disk().failAfter(0, isFull ? SimulatedDisk.Fault.ENOSPC : SimulatedDisk.Fault.EIO);
    }

    ObjectStore.DiskSpaceUsage usage() {
        return life().store.usage();
    }

    void resize(long bytes) {
        devices.resize(Math.min(bytes, CAPACITY_BYTES));
    }

    /**
     * Injects bit rot: flips a bit of an object's data on the simulated device. Returns false, and changes nothing, if
     * no device block holds the data in plain form. That happens if the data is inline in the onode, compressed, or
     * still in the journal.
     */
    boolean rot(CollectionId collection, ObjectId object, Bytes data) {
        Optional<Bytes> before = read(collection, object);
        if (data.isEmpty() || before.isEmpty()) {
            return false;
        }
        int offset = random.nextInt(data.size()) / BLOCK * BLOCK;
        byte[] block = new byte[BLOCK];
        data.slice(offset, Math.min(BLOCK, data.size() - offset)).copyTo(block, 0);
        for (long start : devices.data().find(Bytes.wrap(block))) {
            long position = start + random.nextInt(BLOCK);
            devices.data().rot(position);
            Optional<Bytes> after = read(collection, object);
            if (after.isEmpty()) {
                rotten.add(object.name());
                knownRotten.clear();
                return true;
            }
            if (!after.equals(before)) {
                throw failure("a read of " + object + " returns wrong bytes from a rotten sector");
            }
            devices.data().rot(position); // restores the bit
        }
        return false;
    }

    /** Returns whether the durable data of an object is damaged by {@link #rot}. */
    boolean isRotten(CollectionId collection, ObjectId object) {
        return rotten.contains(object.name())
                && knownRotten.computeIfAbsent(
                        List.of(collection, object),
                        _ -> read(collection, object).isEmpty());
    }

    /**
     * Reads an object's durable data from the simulated devices. Returns zero bytes if the object does not exist, and
     * an empty Optional if the data is damaged.
     */
    private Optional<Bytes> read(CollectionId collection, ObjectId object) {
        OfflineExtentStoreAccess durable = OfflineExtentStoreAccess.view(devices, options, this::failure);
        return durable.store.exists(collection, object) ? durable.data(collection, object) : Optional.of(Bytes.EMPTY);
    }
}
