package io.spirula.simulator;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.memory.MemoryCollections;
import io.spirula.osd.store.memory.MemoryObject;
import io.spirula.osd.store.simulated.SimulatedDevices;
import io.spirula.osd.store.simulated.SimulatedWorkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * Reads or fills an {@link ExtentStore} on simulated devices outside of an OSD. It has its own virtual clock, so no
 * time passes in the cluster.
 */
final class OfflineExtentStoreAccess {
    private static final Duration TIMEOUT = Duration.ofMinutes(1);

    private final Simulation time = new Simulation(0);
    private final SimHost host = new SimHost(time, "offline");
    private final SimulatedWorkers workers = new SimulatedWorkers(host, () -> Duration.ZERO);
    private final Function<String, SimulationFailure> failure;
    final ExtentStore store;

    private OfflineExtentStoreAccess(
            SimulatedDevices devices,
            StoreOptions options,
            boolean isReadOnly,
            Function<String, SimulationFailure> failure) {
        this.failure = failure;
        Consumer<String> fail = line -> {
            throw failure.apply(line);
        };
        store = isReadOnly
                ? ExtentStore.openReadOnly(devices, workers, options, host, fail)
                : ExtentStore.open(devices, workers, options, host, why -> fail.accept(why.toString()));
    }

    /**
     * Opens the durable contents of the devices read-only, even while an OSD uses them. The result need not be closed.
     */
    static OfflineExtentStoreAccess view(
            SimulatedDevices devices, StoreOptions options, Function<String, SimulationFailure> failure) {
        return new OfflineExtentStoreAccess(devices, options, true, failure);
    }

    /** Copies all collections and objects of the in-memory model to devices that hold an empty store. */
    static void fill(
            SimulatedDevices devices,
            StoreOptions options,
            MemoryCollections model,
            Function<String, SimulationFailure> failure) {
        Transaction all = CommitOrderTracker.creation();
        for (CollectionId id : model.ids()) {
            all.add(new Transaction.CreateCollection(id, model.bits(id)));
            model.objects(id).forEach((object, contents) -> all.addAll(id, creation(object, contents)));
        }
        try (ExtentStore empty = new OfflineExtentStoreAccess(devices, options, false, failure).store) {
            empty.submit(all, () -> {});
        }
    }

    private static List<ObjectChange> creation(ObjectId object, MemoryObject contents) {
        List<ObjectChange> changes = new ArrayList<>();
        for (ObjectStore.Extent extent : contents.data.extents()) {
            Bytes data = contents.data.peek(extent.offset(), extent.length());
            changes.add(new ObjectChange.Write(object, extent.offset(), data));
        }
        changes.add(new ObjectChange.Truncate(object, contents.data.size()));
        changes.add(new ObjectChange.SetAttributes(object, contents.attributes));
        changes.add(new ObjectChange.OmapSetHeader(object, contents.omapHeader));
        if (!contents.omap.isEmpty()) {
            changes.add(new ObjectChange.OmapSet(object, contents.omap));
        }
        return changes;
    }

    /** Returns the data of an object that exists. The result is empty if the data is damaged. */
    Optional<Bytes> data(CollectionId collection, ObjectId object) {
        CompletableFuture<Optional<Bytes>> result = new CompletableFuture<>();
        store.read(collection, object, 0, 0, new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                result.complete(Optional.of(data));
            }

            @Override
            public void failed(StoreException why) {
                why.requireDamage();
                result.complete(Optional.empty());
            }
        });
        return time.await(result, TIMEOUT);
    }

    /** Fails unless the store has exactly the objects of a model, apart from the data that is damaged in the model. */
    void compare(MemoryCollections model, boolean mayBeRotten) {
        require(CommitOrderTracker.collectionsOf(store), model.ids(), "the collections", "the store");
        for (CollectionId id : model.ids()) {
            SortedMap<ObjectId, MemoryObject> objects = model.objects(id);
            List<ObjectId> listed = store.list(id, ObjectId.MIN, ObjectId.MAX, Integer.MAX_VALUE);
            require(listed, List.copyOf(objects.keySet()), "the objects", id);
            objects.forEach((object, expected) -> {
                require(store.attributes(id, object), expected.attributes, "the attributes", object);
                require(store.omapHeader(id, object), expected.omapHeader, "the omap header", object);
                SortedMap<Bytes, Bytes> omap = store.omap(id, object, null, Integer.MAX_VALUE);
                require(JoinedLogPages.split(object, omap, expected.omap), expected.omap, "the omap", object);
                Optional<Bytes> data = data(id, object);
                if (!expected.data.isDamaged() && (data.isPresent() || !mayBeRotten)) {
                    require(data, Optional.of(expected.data.peek(0, 0)), "the data", object);
                }
            });
        }
    }

    private void require(Object found, Object expected, String what, Object of) {
        if (!found.equals(expected)) {
            throw failure.apply(what + " of " + of + " after a crash: " + found + " instead of " + expected);
        }
    }
}
