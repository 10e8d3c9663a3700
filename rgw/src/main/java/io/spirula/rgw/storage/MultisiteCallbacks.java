package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The callbacks through which multisite replication takes part in a gateway's operations, for example to log object
 * changes or to forward metadata writes to the master zone. The default methods suit a gateway without other zones.
 */
public interface MultisiteCallbacks {
    /** The bucket index address of the tombstone that records the deletion of a key's null version for other zones. */
    CellAddress REMOVED_NULL = new CellAddress(TableSection.REMOVED, Bytes.of("null"));

    /** Returns the sync log writer for a bucket's objects, or null if the zone group has no other zone. */
    default @Nullable SyncLogWriter journal(Bucket bucket) {
        return null;
    }

    /** Returns whether this is the zone that replicates a bucket to its target on another S3 server. */
    default boolean sendsToTarget(Bucket bucket) {
        return true;
    }

    /** Returns whether another zone replicates a bucket to its target, and exchanges a key's changes with this one. */
    default boolean sharesWithSender(Bucket bucket, Bytes key) {
        return false;
    }

    /** Adds a mark for the bucket's replication target, if it has one, to a change. Any reactor may call this. */
    default void markForTarget(
            IdGenerator ids,
            Bucket bucket,
            ObjectChangeObserver.ObjectChangeKind kind,
            ObjectVersion version,
            RowCompareAndSet change) {}

    /**
     * Commits a change of users, buckets or settings, through the master zone if this zone is not the master. Returns
     * false if a precondition of the change does not hold.
     */
    CompletableFuture<Boolean> commit(RowCompareAndSet change);

    /** Fetches the master zone's key ring. Returns true instead if this zone may create the first keys. */
    default CompletableFuture<Boolean> askMasterForKeys() {
        return CompletableFuture.completedFuture(true);
    }

    /** Fails unless all zones agree that a bucket is empty. */
    default CompletableFuture<Void> checkEmpty(Bucket bucket) {
        return CompletableFuture.allOf();
    }

    /**
     * Returns the time up to which this zone is in sync: it has received all changes that other zones made before that
     * time.
     */
    default CompletableFuture<Instant> arrivedUntil() {
        return CompletableFuture.completedFuture(Instant.MAX);
    }

    /** Returns whether this zone is read-only, and so rejects clients' writes. */
    default boolean isReadOnly() {
        return false;
    }

    /** Returns the zone group that holds a bucket's objects. */
    default BucketLocation location(Bucket bucket) {
        return new BucketLocation(MultisiteLink.REGION, null);
    }

    /**
     * Assigns a new bucket to the zone group named {@code region}, or to this zone's if the name is empty. Fails for an
     * unknown name if the realm has several zone groups.
     */
    default Bucket locate(Bucket draft, String region) {
        return draft;
    }

    /**
     * The zone group of a bucket.
     *
     * @param elsewhere the zone group's URL, which may be empty; null if it is this zone's zone group
     */
    record BucketLocation(String region, @Nullable String elsewhere) {
        /** The location of a bucket whose zone group is not in this gateway's period. */
        public static final BucketLocation UNKNOWN = new BucketLocation("", "");
    }

    /** Adds multisite sync log entries, tombstones and edit timestamps to the changes of a bucket's objects. */
    interface SyncLogWriter {
        /**
         * Returns the sort key of a deleted null version, decoded from its stored tombstone (see
         * {@link #REMOVED_NULL}).
         */
        String removedOrder(Bytes removal);

        /**
         * Returns {@code after} with a new edit timestamp for each of its tags, ACL and locks that differ from
         * {@code before}. Zones use these timestamps to resolve conflicting edits.
         */
        ObjectVersion stamp(ObjectVersion before, ObjectVersion after);

        /**
         * Adds sync log entries and tombstones to an otherwise complete change. Returns a task to run when the change
         * is durable.
         */
        Runnable record(ObjectChangeObserver.ObjectChangeKind kind, ObjectVersion version, RowCompareAndSet change);
    }
}
