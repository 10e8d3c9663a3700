package io.spirula.rgw.gateway;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * The points at which the replication between zones takes part in a gateway's work. The defaults are those of a single
 * zone.
 */
public interface ReplicationHooks {
    /** The cell that records the removal of a key's version "null". */
    Cell REMOVED_NULL = new Cell(TableSection.REMOVED, Bytes.of("null"));

    /** Returns the journal for changes of a bucket's objects, or null if there is no other zone. */
    default @Nullable Journal journal(Bucket bucket) {
        return null;
    }

    /** Commits a change of users, buckets or settings, as {@code Table.commit} does. */
    CompletableFuture<Boolean> commit(RowChange change);

    /** Fails unless all zones agree that a bucket is empty. */
    default CompletableFuture<Void> checkEmpty(Bucket bucket) {
        return CompletableFuture.allOf();
    }

    /** Returns a time before which all changes of other zones are known to have arrived here. */
    default CompletableFuture<Instant> arrivedUntil() {
        return CompletableFuture.completedFuture(Instant.MAX);
    }

    /** Returns whether this zone refuses the changes of clients. */
    default boolean isReadOnly() {
        return false;
    }

    /** Returns where a bucket's objects are. */
    default Location location(Bucket bucket) {
        return new Location(ObjectGateway.REGION, null);
    }

    /**
     * Returns a new bucket in the zone group with the name {@code region}, or in that of this zone if the name is
     * empty. Fails for an unknown name if there are several groups.
     */
    default Bucket locate(Bucket draft, String region) {
        return draft;
    }

    /**
     * The zone group of a bucket.
     *
     * @param elsewhere its URL, which may be empty; null if it is the group of this zone
     */
    record Location(String region, @Nullable String elsewhere) {}

    /** Adds what other zones need to know to the changes of a bucket's objects. */
    interface Journal {
        /** Returns the order of the version whose removal the cell {@link #REMOVED_NULL} records. */
        String removedOrder(Bytes removal);

        /** Returns an edited version with the times at which its tags, its ACL and its locks have changed. */
        ObjectVersion stamp(ObjectVersion before, ObjectVersion after);

        /** Adds records to a change that is otherwise complete. Returns a task that runs when it is durable. */
        Runnable record(ChangeObserver.Kind kind, ObjectVersion version, RowChange change);
    }
}
