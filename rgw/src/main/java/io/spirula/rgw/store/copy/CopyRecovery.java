package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * Rebuilds the lost shards of the root table from the copy. These shards refuse clients until they are complete, so
 * gateways may run meanwhile, and an interrupted recovery can be repeated.
 *
 * @param isForced whether to use a copy that may be outdated, and to replace a table that is readable
 */
record CopyRecovery(
        RadosMetadataCopy.Driver driver, RootTable root, CopyJournal journal, CopyPools pools, boolean isForced) {
    private static final String ROOT = GatewayMetadata.ROOT;
    private static final String GIVE_UP =
            "run " + RootTable.DISCARD + ", and 'radosgw-admin metadata restore' with a backup";

    static StoreException noCopy() {
        return new StoreException("no data pool has a copy of the gateway's metadata; if that is lost, " + GIVE_UP);
    }

    /** Returns false if the table is intact. */
    CompletableFuture<Boolean> run(Optional<Bytes> keyOfBackup) {
        StoreRepair repair = driver.store().repair().orElseThrow();
        return findKey(keyOfBackup)
                .thenCompose(objects -> CopyContents.load(journal, objects)
                        .thenCompose(contents -> repair.isDamaged(ROOT, true)
                                .thenCompose(isDamaged -> isDamaged
                                        ? rebuild(repair, objects, contents, false)
                                        : root.isIntact(objects.key(), contents.sequences())
                                                .thenCompose(isIntact -> isIntact
                                                        ? completedFuture(false)
                                                        : rebuild(repair, objects, contents, true)))));
    }

    private CompletableFuture<CopyObjects> findKey(Optional<Bytes> ofBackup) {
        return journal.read().thenCompose(view -> {
            if (view.state().current().isPresent()) {
                return completedFuture(objects(view.key()));
            }
            List<Supplier<CompletableFuture<Optional<Bytes>>>> sources = new ArrayList<>();
            sources.add(() -> completedFuture(ofBackup));
            sources.add(() -> completedFuture(Optional.of(view.key()).filter(x -> view.exists())));
            pools.keyPools().forEach(pool -> sources.add(() -> pools.spareKey(pool)));
            return pools.search(CopyObjects.HEAD)
                    .thenCompose(
                            found -> found.isEmpty() ? CompletableFuture.failedFuture(noCopy()) : firstKey(sources));
        });
    }

    /** Returns the access with the first key that opens the copy. */
    private CompletableFuture<CopyObjects> firstKey(List<Supplier<CompletableFuture<Optional<Bytes>>>> sources) {
        if (sources.isEmpty()) {
            throw new StoreException(
                    "the key of the metadata's copy is lost: add --infile with any backup of the cluster"
                            + " from after the copy was first made, or " + GIVE_UP);
        }
        Supplier<CompletableFuture<CopyObjects>> next = () -> firstKey(sources.subList(1, sources.size()));
        return sources.getFirst()
                .get()
                .thenCompose(key -> key.isEmpty()
                        ? next.get()
                        : objects(key.get())
                                .newestHead()
                                .thenApply(x -> objects(key.get()))
                                .exceptionallyCompose(FutureFailures.on(StoreException.Damaged.class, next)));
    }

    private CopyObjects objects(Bytes key) {
        return new CopyObjects(pools, key, driver.random());
    }

    private CompletableFuture<Boolean> rebuild(
            StoreRepair repair, CopyObjects objects, CopyContents preview, boolean replacesTable) {
        requireExact(preview);
        if (replacesTable && !isForced) {
            throw new StoreException("the metadata pool has other users and buckets than the copy, or older ones:"
                    + " --yes-i-really-mean-it replaces them with the copy");
        }

        return (replacesTable ? driver.store().dropTable(ROOT) : CompletableFuture.allOf())
                .thenCompose(x -> repair.beginRebuild(ROOT, true, () -> {}))
                .thenCompose(ranges -> journal.fence(objects.key(), driver.random())
                        .thenCompose(isOwn -> isOwn ? CompletableFuture.allOf() : journal.clear())
                        .thenCompose(x -> CopyContents.load(journal, objects))
                        .thenCompose(contents -> {
                            requireExact(contents);
                            return AsyncLoop.each(ranges, contents::writeTo);
                        }))
                .thenCompose(x -> driver.store().notices().send(Bytes.EMPTY))
                .thenApply(x -> true);
    }

    private void requireExact(CopyContents contents) {
        if (!contents.doubts().isEmpty() && !isForced) {
            throw new StoreException("the copy of the metadata may bring back revoked keys and rights, because "
                    + String.join(" and ", contents.doubts()) + ": --yes-i-really-mean-it uses it");
        }
    }
}
