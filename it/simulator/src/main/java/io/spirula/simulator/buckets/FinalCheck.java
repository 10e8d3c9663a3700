package io.spirula.simulator.buckets;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.journal.PoolJournal;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.repair.JournalScrub;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.SharedData;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.ShardState;
import io.spirula.simulator.SimulationFailure;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/**
 * The end of a run, when all requests have ended. The versions must agree with their histories, their data, the
 * counters and the journals. After garbage collection, the pools must have only what they need, and at last nothing.
 */
record FinalCheck(GatewayProcess.Site site, BucketWorkload work, GatewayProcess checker, List<Bucket> buckets) {
    static CompletableFuture<List<ObjectVersion>> versions(GatewayProcess process, KeyHistory history) {
        return process.layer()
                .storage()
                .objects(history.bucket)
                .listVersions(ObjectListing.Query.first(history.key, 1000))
                .thenApply(listing -> listing.entries().stream()
                        .map(ObjectListing.Entry::version)
                        .toList());
    }

    private <T> T await(CompletableFuture<T> future) {
        try {
            return checker.host.simulation().await(future, Duration.ofHours(1));
        } catch (StoreException | S3Exception e) {
            throw new SimulationFailure("a final check fails: " + e, e);
        }
    }

    private static void expect(String what, Object expected, Object found) {
        if (!expected.equals(found)) {
            throw new SimulationFailure(what + ": " + found + " instead of " + expected);
        }
    }

    private BucketObjects objects(Bucket bucket) {
        return checker.layer().storage().objects(bucket);
    }

    void run() {
        for (Bucket bucket : buckets) {
            MultipartUploads uploads = objects(bucket).uploads();
            await(uploads.list(ObjectListing.Query.first(Bytes.EMPTY, 1000)))
                    .uploads()
                    .forEach(left -> await(uploads.abort(left.key(), left.upload())));
        }
        collect();
        if (site.counts().containsKey("old shards")) {
            // The first comparison has left the data of uploads alone that might have been running.
            buckets.forEach(bucket -> await(checker.repair(bucket).compareWithData()));
            collect();
        }
        Set<String> needed = new TreeSet<>();
        buckets.forEach(bucket -> check(bucket, needed));
        requireOnly(
                "data that no version needs",
                name -> needed.contains(name)
                        || PoolJournal.isPart(name)
                        || PackSlot.isPack(name.substring(0, name.lastIndexOf('.'))));
        work.histories.forEach(history -> await(versions(checker, history))
                .forEach(version -> await(objects(history.bucket).delete(history.key, version.id(), "", _ -> {}))));
        collect();
        requireOnly("data of empty buckets", PoolJournal::isPart);
        buckets.forEach(bucket -> await(checker.layer().buckets().remove(bucket)));
        collect();
        requireOnly("data of deleted buckets", _ -> false);
        expect(
                "the shards of deleted buckets",
                List.of(),
                site.pools().shards.keySet().stream()
                        .filter(name -> name.utf8().startsWith("table.bucket."))
                        // A split whose gateway has stalled and then died may leave its target: see ShardSplit.
                        // An older shard does not know the newer overflow segments.
                        .filter(name -> name.utf8().contains("+")
                                        && !site.counts().containsKey("old shards")
                                || !Objects.requireNonNull(site.pools().shards.get(name))
                                        .state()
                                        .equals(ShardState.EMPTY_TARGET))
                        .map(Bytes::utf8)
                        .toList());
    }

    /** Advances the clock until reservations and fences end. Only a damaged index may have doubtful objects. */
    private void collect() {
        for (int i = 0; i < 3; i++) {
            checker.host.simulation().runFor(Duration.ofDays(4));
            await(checker.layer().storage().garbageCollector().collect(false));
            await(checker.layer()
                    .buckets()
                    .each(bucket -> checker.repair(bucket).eachDoubtful(Bytes.EMPTY, doubt -> {
                        expect("the damages before the doubt " + doubt, true, work.epoch > 0);
                        return checker.repair(bucket).delete(doubt);
                    })));
            if (i > 0) {
                await(checker.packs().runAllNow());
            }
        }
    }

    private void requireOnly(String what, Predicate<String> isNeeded) {
        expect(
                what,
                List.of(),
                site.pools().pieces.entrySet().stream()
                        .filter(piece -> !isNeeded.test(piece.getKey()))
                        .map(piece -> piece.getKey() + " "
                                + piece.getValue().attributes().keySet())
                        .toList());
    }

    private void check(Bucket bucket, Set<String> needed) {
        StorageUsage usage = StorageUsage.NONE;
        for (KeyHistory history : work.histories.stream()
                .filter(each -> each.bucket.equals(bucket))
                .toList()) {
            var listing = new KeyHistory.Operation("the last listing", "", all -> new KeyHistory.Effect(all, all));
            history.begin(listing);
            List<ObjectVersion> versions = await(versions(checker, history));
            history.end(listing, versions.stream().map(KeyHistory.Version::of).toList());
            for (ObjectVersion version : versions) {
                usage = usage.plus(
                        version.deleteMarker()
                                ? new StorageUsage(0, 0, 0, 0, 1)
                                : StorageUsage.ofObject(version.size()));
                if (!version.deleteMarker()) {
                    await(work.download(objects(bucket), history, version).exceptionally(error -> {
                        throw history.failure(KeyHistory.Version.of(version) + " cannot be read: " + error);
                    }));
                }
                List<BlobRef> blobs =
                        await(objects(bucket).recorded(history.key, version)).blobs();
                blobs.forEach(blob -> LongStream.range(blob.firstPiece(), blob.pieces())
                        .forEach(index -> needed.add(MemoryPools.pieceName(blob.id(), index))));
                SharedData.anchorsOf(blobs).forEach(anchor -> needed.add(MemoryPools.pieceName(anchor.id(), 0)));
            }
        }
        expect(
                "the usage of bucket " + bucket.name(),
                usage,
                await(objects(bucket).usage()));
        expect(
                "the journal of bucket " + bucket.name(),
                JournalScrub.Outcome.INTACT,
                await(checker.scrub().now(bucket)));
    }
}
