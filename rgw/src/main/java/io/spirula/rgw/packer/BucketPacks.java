package io.spirula.rgw.packer;

import io.spirula.common.env.ClockGuard;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.pack.PackTask;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** The packs, the index and the queue of one bucket. */
record BucketPacks(ObjectStorage storage, IdGenerator ids, String bucketId, PackSettings settings) {

    PackStore packs() {
        return new PackStore(storage.store());
    }

    Table index() {
        return storage.store().table(Bucket.tableOf(bucketId));
    }

    /** Reads the versions of entries of a pack, in their order. */
    CompletableFuture<List<VersionState>> statesOf(List<PackEntry> entries) {
        return VersionState.read(index(), entries.stream().map(VersionName::of).toList());
    }

    Instant now() {
        return ids.clock().steadyNow();
    }

    /** Returns whether a lease with this end is still running. */
    boolean isLeased(Instant until) {
        return ClockGuard.isPending(until, settings().lease(), now());
    }

    /** Returns the placement target for a new pack with a version. */
    String placeOf(ObjectVersion version) {
        return storage.pools().placeForWrites(version.storageClass());
    }

    /** Returns whether the handoff pool takes the writes of another placement target. */
    boolean isHandedOff(String place) {
        return !storage.store().writablePlace(place).equals(place);
    }

    /** Throws {@link StoreException.Full} if a placement target is known to be full. */
    void requireSpace(String place) {
        storage.store().requireSpace(Bucket.tableOf(bucketId), place);
    }

    boolean isFull(String place) {
        try {
            requireSpace(place);
            return false;
        } catch (StoreException.Full e) {
            return true;
        }
    }

    boolean isAnyPoolFull() {
        return Stream.concat(Stream.of("STANDARD"), storage.pools().placement().pools().keySet().stream())
                .map(storage.pools().placement()::place)
                .anyMatch(this::isFull);
    }

    CompletableFuture<Boolean> queue(PackTask task) {
        return index().commit(task.insertion());
    }

    /** Queues a task for the next multiple of a period, so that equal tasks coincide and similar ones meet. */
    CompletableFuture<Boolean> queueEvery(Duration period, BlobAddress pack, PackTask.Kind kind) {
        long seconds = Math.max(1, period.toSeconds());
        // Compactions need not meet, so they are spread over the period.
        long phase = kind == PackTask.Kind.ERASE ? pack.id().hashCode() : 0;
        long now = now().getEpochSecond();
        return queue(
                new PackTask(pack, kind, Instant.ofEpochSecond(now + seconds - Math.floorMod(now + phase, seconds))));
    }

    CompletableFuture<Boolean> dequeue(PackTask task) {
        return index().commit(task.replacement(null));
    }
}
