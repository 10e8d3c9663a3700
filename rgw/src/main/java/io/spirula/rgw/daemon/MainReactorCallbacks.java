package io.spirula.rgw.daemon;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.ReactorLink;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteCallbacks;
import io.spirula.rgw.storage.NotificationEventCause;
import io.spirula.rgw.storage.ObjectChangeObserver;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.RowCompareAndSet;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Connects a further reactor of a gateway to the events and the replication, which run on its main reactor. Their
 * records are added to a change on the calling reactor, and the main reactor sends them.
 */
public record MainReactorCallbacks(ObjectChangeObserver observer, MultisiteCallbacks zones, ReactorLink main)
        implements ObjectChangeObserver, MultisiteCallbacks {
    @Override
    public Runnable observe(
            Bucket bucket,
            NotificationEventCause cause,
            ObjectChangeKind kind,
            Bytes key,
            ObjectVersion version,
            RowCompareAndSet change) {
        return onMain(observer.observe(bucket, cause, kind, key, version, change));
    }

    private Runnable onMain(Runnable task) {
        return task.equals(NOTHING) ? task : () -> main.execute(task);
    }

    @Override
    public @Nullable SyncLogWriter journal(Bucket bucket) {
        SyncLogWriter journal = zones.journal(bucket);
        return journal == null
                ? null
                : new SyncLogWriter() {
                    @Override
                    public String removedOrder(Bytes removal) {
                        return journal.removedOrder(removal);
                    }

                    @Override
                    public ObjectVersion stamp(ObjectVersion before, ObjectVersion after) {
                        return journal.stamp(before, after);
                    }

                    @Override
                    public Runnable record(ObjectChangeKind kind, ObjectVersion version, RowCompareAndSet change) {
                        return onMain(journal.record(kind, version, change));
                    }
                };
    }

    @Override
    public boolean sendsToTarget(Bucket bucket) {
        return zones.sendsToTarget(bucket);
    }

    @Override
    public boolean sharesWithSender(Bucket bucket, Bytes key) {
        return zones.sharesWithSender(bucket, key);
    }

    @Override
    public void markForTarget(
            IdGenerator ids, Bucket bucket, ObjectChangeKind kind, ObjectVersion version, RowCompareAndSet change) {
        zones.markForTarget(ids, bucket, kind, version, change);
    }

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return main.call(() -> zones.commit(change));
    }

    @Override
    public CompletableFuture<Void> checkEmpty(Bucket bucket) {
        return main.call(() -> zones.checkEmpty(bucket));
    }

    @Override
    public CompletableFuture<Instant> arrivedUntil() {
        return main.call(zones::arrivedUntil);
    }

    @Override
    public boolean isReadOnly() {
        return zones.isReadOnly();
    }

    @Override
    public BucketLocation location(Bucket bucket) {
        return zones.location(bucket);
    }

    @Override
    public Bucket locate(Bucket draft, String region) {
        return zones.locate(draft, region);
    }

    @Override
    public CompletableFuture<Boolean> askMasterForKeys() {
        return main.call(zones::askMasterForKeys);
    }
}
