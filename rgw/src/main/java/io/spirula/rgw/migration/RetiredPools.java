package io.spirula.rgw.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.storage.AbandonedData;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.BlobReservations;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GarbageEntry;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.IntactShardScan;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.GatewayPools;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** Deals with the data in retired pools that no object refers to: uploads in flight, and garbage. */
record RetiredPools(MigrationContext context, List<String> pools) {
    private static final int PAGE = 1000;

    /** The time for which slow downloads may keep moved data before the command gives up. */
    private static final Duration LONGEST_DOWNLOAD = Duration.ofDays(1);

    private record Listed(String bucketId, Table table, Table.Entry entry, GarbageEntry garbage) {
        CellAddress cell() {
            return new CellAddress(TableSection.GARBAGE, entry.column());
        }
    }

    /** Waits for the uploads and zone transfers that write to the pools. Returns false if some remain. */
    CompletableFuture<Boolean> awaitUploads(Duration most) {
        return context.await(most, () -> {
            LongAdder count = new LongAdder();
            AbandonedData abandoned = context.storage().garbageCollector().abandoned();
            return eachReservation(reservation ->
                            abandoned.uncommitted(reservation).thenAccept(blobs -> count.add(blobs.size())))
                    .thenCompose(x -> describe(count, true, " uploads that have begun in the old pool"));
        });
    }

    /** Makes the remaining uploads fail, and zone transfers start again. The pools must be closed. */
    CompletableFuture<Void> cancelUploads() {
        AbandonedData abandoned = context.storage().garbageCollector().abandoned();
        return eachReservation(abandoned::cancel)
                .thenCompose(x -> each(true, listed -> {
                    GarbageEntry old = listed.garbage;
                    Instant due = old.received() < 0
                            ? old.due().plusSeconds(1)
                            : context.ids().steadyNow().plus(context.storage().garbageDelay());
                    return listed.table
                            .commit(new RowCompareAndSet(listed.entry.row())
                                    .replace(
                                            listed.cell(),
                                            listed.entry.value(),
                                            GarbageEntry.CODEC.toBytes(old.canceled(due)))
                                    .evenIfSealed())
                            .thenCompose(held -> held
                                    ? abandoned.removeFenced(listed.bucketId, listed.entry.row(), old.blobs(), false)
                                    : CompletableFuture.allOf());
                }));
    }

    private CompletableFuture<Void> eachReservation(
            Function<BlobReservations.Reservation, CompletableFuture<?>> action) {
        return context.storage()
                .reservations()
                .each(reservation -> pools.contains(GatewayPools.ofPlace(reservation.place()))
                        ? action.apply(reservation)
                        : CompletableFuture.allOf());
    }

    /** Collects garbage as it becomes due, until the pools have none. */
    CompletableFuture<Void> awaitGarbage() {
        String reason = " old copies, which stay for downloads (rgw_gc_obj_min_wait is "
                + context.storage().garbageDelay().toSeconds() + " s)";
        return context.await(
                        context.storage().garbageDelay().plus(LONGEST_DOWNLOAD),
                        () -> context.storage()
                                .garbageCollector()
                                .collect(false)
                                .thenCompose(x -> describe(new LongAdder(), false, reason)))
                .thenAccept(isCollected -> {
                    if (!isCollected) {
                        throw new StoreException("downloads still read from " + String.join(", ", pools));
                    }
                });
    }

    /** Returns whether listings of the pools find no object. */
    CompletableFuture<Boolean> areEmpty() {
        StoreRepair driver = context.store().repair().orElseThrow();
        return AsyncLoop.all(
                pools,
                pool -> AsyncLoop.<Bytes, Boolean>iterate(
                        Bytes.EMPTY,
                        cursor -> driver.listBlobs(StorageClassPlacement.placeOfPool(pool), "", cursor)
                                .thenApply(page -> {
                                    Bytes next = page.next();
                                    return next == null || page.examined() > 0
                                            ? LoopStep.last(page.examined() == 0)
                                            : LoopStep.next(next);
                                })));
    }

    private CompletableFuture<String> describe(LongAdder count, boolean ofUploads, String unit) {
        return each(ofUploads, listed -> {
                    BlobRef first = listed.garbage.blobs().getFirst();
                    // A fence stays for days after its data.
                    return (ofUploads && listed.garbage.received() < 0
                                    ? context.store().blobs(first.place()).exists(first.id(), 0)
                                    : completedFuture(true))
                            .thenAccept(exists -> count.add(exists ? 1 : 0));
                })
                .thenApply(x -> count.sum() == 0 ? "" : count + unit);
    }

    private CompletableFuture<Void> each(boolean ofUploads, Function<Listed, CompletableFuture<?>> action) {
        Function<Bucket, CompletableFuture<?>> scan = bucket -> {
            IntactShardScan index = new IntactShardScan(context.store(), bucket.table());
            return index.eachPage(
                    TableSection.GARBAGE,
                    PAGE,
                    page -> AsyncLoop.each(page, entry -> {
                        Listed listed = new Listed(
                                bucket.id(), index.table(), entry, GarbageEntry.CODEC.fromBytes(entry.value()));
                        boolean isWanted = listed.garbage.isOfUpload(listed.cell()) == ofUploads
                                && listed.garbage.blobs().stream()
                                        .anyMatch(blob -> pools.contains(GatewayPools.ofPlace(blob.place())));
                        return isWanted ? action.apply(listed) : CompletableFuture.allOf();
                    }));
        };
        return pools.isEmpty()
                ? CompletableFuture.allOf()
                : context.eachBucket(scan)
                        .thenCompose(x -> context.metadata().buckets().eachDeleted(scan));
    }
}
