package io.spirula.rgw.sync;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.repair.MissingIndexSearch;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.sync.replica.BucketReplica;
import io.spirula.rgw.sync.replica.ReplicatedVersionState;
import io.spirula.rgw.sync.replica.ReplicationTargets;
import io.spirula.rgw.sync.replica.SyncLogEntry;
import io.spirula.rgw.sync.replica.VersionTransfer;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Removes orphan buckets, which still exist in this zone but not in the master zone, and saves their objects.
 *
 * <p>An orphan can hold acknowledged writes in two cases. A client may have stored an object just after all zones had
 * agreed that the bucket was empty. Or a master zone that was later lost may have created the bucket without the new
 * master learning of it. The objects move to a new bucket with the same settings, and with the same name if that is
 * free.
 */
record OrphanBucketRescue(RealmView zones) {
    private static final Logger LOG = LoggerFactory.getLogger(OrphanBucketRescue.class);

    /**
     * The name of the bucket document that holds the id of the orphan bucket whose objects were moved into this bucket.
     */
    private static final String RESCUED = "rescued-from";

    private static final int PARALLEL = 8;

    private static final ReplicationTargets NOBODY = new ReplicationTargets() {
        @Override
        public List<String> zones(Bucket bucket, Bytes key, String origin) {
            return List.of();
        }

        @Override
        public void marked(Bucket bucket, SyncLogEntry mark) {}
    };

    /**
     * Removes buckets that the master zone no longer has, and moves their objects to new buckets. A metadata sync must
     * have completed since {@code orphans} was listed. Otherwise a bucket that was only renamed would be taken for a
     * deleted one.
     */
    CompletableFuture<Void> run(List<Bucket> orphans) {
        Set<String> renamed = new HashSet<>();
        Set<String> ids = orphans.stream().map(Bucket::id).collect(Collectors.toSet());
        return zones.buckets()
                .each(bucket -> completedFuture(ids.contains(bucket.id()) && renamed.add(bucket.id())))
                .thenCompose(x -> AsyncLoop.each(
                        orphans,
                        PARALLEL,
                        orphan ->
                                renamed.contains(orphan.id()) ? zones.buckets().release(orphan, false) : drop(orphan)));
    }

    private CompletableFuture<Boolean> drop(Bucket orphan) {
        return rebuildIfLost(orphan)
                .thenCompose(x -> zones.storage().store().table(orphan.table()).seal(TableSection.CURRENT))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, true))
                .thenCompose(empty -> empty
                        ? zones.buckets().release(orphan, true)
                        : successor(orphan, orphan.name(), 0)
                                .thenCompose(target -> move(orphan, target))
                                .thenApply(x -> false));
    }

    /** Rebuilds the lost shards of an orphan's index, which no administrator can name in a command. */
    private CompletableFuture<Void> rebuildIfLost(Bucket orphan) {
        RepairProgress progress = new RepairProgress(
                zones.ids().clock(),
                line -> LOG.warn("rebuilding the index of the former bucket {}: {}", orphan.name(), line));
        return zones.storage()
                .store()
                .repair()
                .map(driver -> new MissingIndexSearch(
                                zones.metadata().multisite(), zones.storage(), zones.ids(), driver)
                        .rebuildIfLost(orphan, progress))
                .orElseGet(CompletableFuture::allOf);
    }

    /**
     * Finds or creates the bucket that receives the objects of a bucket that the master zone no longer has. Uses
     * another name if {@code name} is taken. Several zones may do this at the same time.
     */
    private CompletableFuture<Bucket> successor(Bucket orphan, String name, int taken) {
        return zones.buckets().find(orphan.tenant(), name).thenCompose(found -> {
            if (found != null) {
                return orphan.id().equals(found.document(RESCUED))
                        ? completedFuture(found)
                        : successor(orphan, "rescued-" + orphan.id() + (taken == 0 ? "" : "-" + taken), taken + 1);
            }
            Bucket draft = orphan.copy(name, "", orphan.created());
            return zones.buckets()
                    .create(draft.withDocument(RESCUED, orphan.id()))
                    .thenCompose(created -> {
                        if (created == null) {
                            return successor(orphan, name, taken);
                        }
                        LOG.warn(
                                "the master zone has no bucket {}, which has objects here: they move to the new bucket {}",
                                orphan.name(),
                                name);
                        return completedFuture(created);
                    });
        });
    }

    /**
     * Moves all versions of an orphan bucket to its successor. Each round moves current versions, which makes the next
     * older ones current.
     */
    private CompletableFuture<Void> move(Bucket orphan, Bucket successor) {
        BucketReplica from = new BucketReplica(zones.metadata(), zones.storage(), zones.ids(), orphan, NOBODY);
        BucketReplica to = zones.replica(successor);
        return AsyncLoop.whileTrue(() -> from.items(ScanPosition.start(TableSection.CURRENT))
                .thenCompose(page -> AsyncLoop.each(page.entries(), PARALLEL, item -> move(from, to, item))
                        .thenApply(x -> !page.entries().isEmpty())));
    }

    private static CompletableFuture<Void> move(BucketReplica from, BucketReplica to, ReplicatedVersionState item) {
        return AsyncLoop.follow(
                0L,
                next -> from.ship(item.key(), item.id(), next, BlobStore.PIECE_BYTES)
                        .thenCompose(shipment -> {
                            if (shipment == null) {
                                return completedFuture(Optional.empty());
                            }
                            VersionTransfer removal =
                                    new VersionTransfer(shipment.item().removed(), Bytes.EMPTY, 0, List.of());
                            return to.merge(shipment, "")
                                    .thenCompose(needed -> needed != BucketReplica.COMPLETE
                                            ? completedFuture(Optional.of(needed))
                                            : from.merge(removal, "").thenApply(x -> Optional.empty()));
                        }));
    }
}
