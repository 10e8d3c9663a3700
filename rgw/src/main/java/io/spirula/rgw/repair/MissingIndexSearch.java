package io.spirula.rgw.repair;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.backtrace.BlobOwner;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;

/**
 * Tells whether buckets from a backup or from another zone have lost their index, or have no objects in this cluster.
 * Only the latter may get an empty index, which would hide the objects from clients, from the health check and from the
 * rebuild.
 */
public record MissingIndexSearch(MultisiteLink multisite, ObjectStorage storage, IdGenerator ids, StoreRepair driver) {
    /**
     * Begins the rebuild of each index that lacks its first shard although the bucket has other shards or data. Lists
     * the index pool and the data pools once if any index is missing.
     */
    public CompletableFuture<Void> markLost(List<Bucket> buckets) {
        List<Bucket> missing = new ArrayList<>();
        return AsyncLoop.each(buckets, bucket -> isMissing(bucket).thenApply(found -> found && missing.add(bucket)))
                .thenCompose(x -> prefixesOfBlobs(missing))
                .thenCompose(prefixes -> driver.withFurtherShards(
                                missing.stream().map(Bucket::table).toList())
                        .thenCompose(sharded -> AsyncLoop.each(missing, bucket -> {
                            boolean hasBlobs = prefixes.contains(BlobOwner.idPrefix(bucket.id()));
                            return hasBlobs || sharded.contains(bucket.table())
                                    ? markIfLost(bucket, hasBlobs)
                                    : CompletableFuture.allOf();
                        })));
    }

    /** Rebuilds the lost shards of an index. An index stays missing if nothing shows that its bucket had objects. */
    public CompletableFuture<Void> rebuildIfLost(Bucket bucket, RepairProgress progress) {
        return driver.isDamaged(bucket.table(), false)
                .thenCompose(isDamaged -> !isDamaged
                        ? CompletableFuture.allOf()
                        : markLost(List.of(bucket))
                                .thenCompose(x -> isMissing(bucket))
                                .thenCompose(isMissing -> isMissing
                                        ? CompletableFuture.allOf()
                                        : new BucketIndexRepair(multisite, storage, ids, bucket, progress)
                                                .rebuild(false)
                                                .thenAccept(x -> {})));
    }

    private CompletableFuture<Boolean> isMissing(Bucket bucket) {
        return storage.store()
                .table(bucket.table())
                .read(Bytes.EMPTY, List.of())
                .thenApply(cells -> false)
                .exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, true));
    }

    private CompletableFuture<?> markIfLost(Bucket bucket, boolean hasBlobs) {
        return driver.findDamage(bucket.table(), () -> {})
                .thenCompose(ranges -> hasBlobs || ranges.stream().anyMatch(range -> range.to() != null)
                        ? driver.beginRebuild(bucket.table(), false, () -> {})
                        : completedFuture(List.of()));
    }

    /** Returns the id prefixes of those buckets that have a blob. */
    private CompletableFuture<Set<String>> prefixesOfBlobs(List<Bucket> buckets) {
        Set<String> wanted =
                buckets.stream().map(bucket -> BlobOwner.idPrefix(bucket.id())).collect(Collectors.toSet());
        Set<String> found = new HashSet<>();
        Function<StoreRepair.BlobPage, Optional<Bytes>> add = page -> {
            page.ids().stream()
                    .map(id -> id.substring(0, id.indexOf('_') + 1))
                    .filter(wanted::contains)
                    .forEach(found::add);
            return Optional.ofNullable(page.next());
        };
        return AsyncLoop.each(
                        driver.places(storage.pools().placement()),
                        place -> AsyncLoop.follow(
                                Bytes.EMPTY,
                                cursor -> found.size() == wanted.size()
                                        ? completedFuture(Optional.empty())
                                        : driver.listBlobs(place, "", cursor).thenApply(add)))
                .thenApply(x -> found);
    }
}
