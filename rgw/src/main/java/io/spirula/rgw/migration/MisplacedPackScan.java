package io.spirula.rgw.migration;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.pack.PackStore;
import io.spirula.rgw.packer.PackMaintenance;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.VersionState;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;

/** Lists the source pools, and finds the packs that a plan moves. No version leads to a pack that has only garbage. */
record MisplacedPackScan(BucketRegistry buckets, ObjectStorage storage, IdGenerator ids, MigrationPlan plan) {
    private static final int PARALLEL = 8;

    CompletableFuture<Void> run(RepairProgress progress, Function<List<PendingMove>, CompletableFuture<?>> visitor) {
        StoreRepair driver = storage.store().repair().orElseThrow();
        List<String> places =
                plan.sources().stream().map(StorageClassPlacement::placeOfPool).toList();
        return AsyncLoop.each(
                places,
                place -> AsyncLoop.follow(
                        Bytes.EMPTY,
                        cursor -> driver.listBlobs(place, "", cursor).thenCompose(page -> {
                            progress.advance("data objects listed", page.examined());
                            List<PendingMove> moves = new ArrayList<>();
                            List<String> packs =
                                    page.ids().stream().filter(PackSlot::isPack).toList();
                            return AsyncLoop.each(
                                            packs,
                                            PARALLEL,
                                            id -> examine(new BlobAddress(place, id))
                                                    .thenAccept(move -> move.ifPresent(moves::add)))
                                    .thenCompose(x -> visitor.apply(moves))
                                    .thenApply(x -> Optional.ofNullable(page.next()));
                        })));
    }

    CompletableFuture<Optional<PendingMove>> examine(BlobAddress pack) {
        PackStore packs = new PackStore(storage.store());
        boolean isRetired = plan.retired().contains(GatewayPools.ofPlace(pack.place()));
        return packs.state(pack)
                .thenCompose(found -> {
                    PackState state = found.orElse(null);
                    if (state == null) {
                        return completedFuture(Optional.<PendingMove>empty());
                    }
                    return packs.directory(state)
                            .thenCompose(entries ->
                                    isRetired ? completedFuture(List.<ObjectVersion>of()) : versionsIn(state, entries))
                            .thenApply(versions -> versions.stream()
                                    .map(ObjectVersion::storageClass)
                                    .filter(storageClass -> plan.isMisplaced(storageClass, pack.place()))
                                    .findFirst()
                                    .or(() -> isRetired ? Optional.of(PoolMigration.STANDARD) : Optional.empty())
                                    .map(storageClass -> move(
                                            state.header().bucketId(),
                                            pack,
                                            state.header().length(),
                                            storageClass)));
                })
                .exceptionallyCompose(error -> Futures.cause(error) instanceof StoreException.Damaged
                        ? completedFuture(Optional.of(new PendingMove(
                                "pack " + pack.id(),
                                List.of(),
                                plan.target(),
                                () -> CompletableFuture.failedFuture(error))))
                        : CompletableFuture.failedFuture(error));
    }

    /** Only the index knows the storage classes that the versions of a pack have now. */
    private CompletableFuture<List<ObjectVersion>> versionsIn(PackState pack, List<PackEntry> entries) {
        return VersionState.read(
                        storage.store().table(Bucket.tableOf(pack.header().bucketId())),
                        entries.stream().map(VersionName::of).toList())
                .thenApply(states -> IntStream.range(0, entries.size())
                        .filter(i -> states.get(i).isIn(entries.get(i).slot()))
                        .mapToObj(i -> requireNonNull(states.get(i).version()))
                        .toList())
                .exceptionally(BucketRegistry.ifRemoved(List.of()));
    }

    PendingMove move(String bucketId, BlobAddress pack, int bytes, String storageClass) {
        BlobRef blob = new BlobRef(pack.place(), pack.id(), bytes, BlobStore.PIECE_BYTES);
        return new PendingMove(
                "pack " + pack.id(), List.of(blob), plan.poolOf(storageClass), () -> relocate(bucketId, pack));
    }

    private CompletableFuture<Void> relocate(String bucketId, BlobAddress pack) {
        return new PackMaintenance(buckets, storage, ids)
                .relocate(bucketId, pack)
                .thenCompose(x -> new PackStore(storage.store()).state(pack))
                // The garbage collector removes the packs of a deleted bucket.
                .exceptionally(BucketRegistry.ifRemoved(Optional.empty()))
                .thenAccept(rest -> {
                    if (rest.isPresent()) {
                        throw new StoreException.Damaged("some of its objects stay; see 'radosgw-admin bucket scrub'");
                    }
                });
    }
}
