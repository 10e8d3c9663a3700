package io.spirula.rgw.migration;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.storage.BlobRef;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.DoubtfulObject;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.RecordedVersion;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import io.spirula.rgw.store.rados.GatewayPools;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;

/**
 * Reads one bucket's index, and finds the data that a plan moves. Doubtful objects and parts come first, because they
 * may become versions meanwhile.
 *
 * @param visitor gets the moves of one page after the other
 */
record MisplacedDataScan(
        GatewayMetadata metadata,
        ObjectStorage storage,
        IdGenerator ids,
        Bucket bucket,
        MigrationPlan plan,
        RepairProgress progress,
        Function<List<PendingMove>, CompletableFuture<?>> visitor) {
    private static final int PAGE = 1000;
    private static final int PARALLEL = 8;

    /** The number of entries whose moves are in memory at a time. One list of parts can take a megabyte. */
    private static final int BATCH = 64;

    /** The size of a page if only one key is wanted, which usually has one version. */
    private static final int PAGE_OF_KEY = 16;

    /** @param key the only key that is wanted; empty for all */
    CompletableFuture<Void> run(Bytes key) {
        Table table = storage.store().table(bucket.table());
        int max = key.isEmpty() ? PAGE : PAGE_OF_KEY;
        Predicate<Bytes> isWanted = row -> key.isEmpty() || row.equals(key);
        return new BucketIndexRepair(metadata.multisite(), storage, ids, bucket, progress)
                .eachDoubtful(key, this::visitDoubtful)
                .thenCompose(x -> new ScanPosition(TableSection.PART, key, Bytes.EMPTY)
                        .eachPageWhile(
                                table,
                                max,
                                part -> isWanted.test(part.row()),
                                page -> visit(page, part -> ofPart(table, part))))
                .thenCompose(x -> AsyncLoop.follow(
                        new ScanPosition(TableSection.VERSION, key, Bytes.EMPTY),
                        from -> table.scanVersions(from.row(), from.column(), max)
                                .thenCompose(page -> visit(unseen(page, from, isWanted), this::ofVersion)
                                        .thenApply(y -> Optional.ofNullable(page.next())
                                                .filter(next -> isWanted.test(next.row()))))));
    }

    private static List<Table.Entry> unseen(VersionPage page, ScanPosition from, Predicate<Bytes> isWanted) {
        return page.entries().stream()
                .filter(entry -> !from.isAfter(entry) && isWanted.test(entry.row()))
                .toList();
    }

    private CompletableFuture<Void> visit(
            List<Table.Entry> page, Function<Table.Entry, CompletableFuture<Optional<PendingMove>>> examine) {
        Iterable<Integer> starts =
                () -> IntStream.iterate(0, i -> i < page.size(), i -> i + BATCH).iterator();
        return AsyncLoop.each(starts, start -> {
            List<Table.Entry> batch = page.subList(start, Math.min(page.size(), start + BATCH));
            List<PendingMove> moves = new ArrayList<>();
            progress.advance("index entries read", batch.size());
            return AsyncLoop.each(
                            batch,
                            PARALLEL,
                            entry -> examine.apply(entry).thenAccept(move -> move.ifPresent(moves::add)))
                    .thenCompose(x -> visitor.apply(moves));
        });
    }

    private CompletableFuture<Optional<PendingMove>> ofVersion(Table.Entry entry) {
        ObjectVersion version = new Decoder(entry.value()).get(ObjectVersion.CODEC);
        PackSlot slot = version.content().slot();
        if (slot != null) {
            // Listings find the packs of the known source pools, and of the handoff pool.
            String place = slot.pack().place();
            return completedFuture(
                    plan.isMisplaced(version.storageClass(), place)
                                    && !plan.isSource(GatewayPools.ofPlace(place))
                                    && !storage.store().isHandoff(place)
                            ? Optional.of(new MisplacedPackScan(metadata.buckets(), storage, ids, plan)
                                    .move(bucket.id(), slot.pack(), slot.length(), version.storageClass()))
                            : Optional.empty());
        }
        BucketObjects objects = storage.objects(bucket);
        return objects.recorded(entry.row(), version)
                .thenApply(RecordedVersion::blobs)
                .exceptionallyCompose(FutureFailures.orElse(VersionReplacedException.class, List.of()))
                .thenApply(blobs -> ifMisplaced(
                        "version " + version.id(),
                        entry.row(),
                        version.storageClass(),
                        blobs,
                        () -> objects.mover(entry.row()).relocate(version)));
    }

    private CompletableFuture<Optional<PendingMove>> ofPart(Table table, Table.Entry entry) {
        UploadedPart part = UploadedPart.CODEC.fromBytes(entry.value());
        CellAddress cell = new CellAddress(TableSection.PART, entry.column());
        // The garbage collector removes the parts of an upload that has ended.
        return table.readAll(
                        entry.row(),
                        List.of(MultipartUploads.uploadOfPart(entry.column())),
                        MultipartUpload.CODEC::fromBytes)
                .thenApply(found -> found.stream()
                        .findFirst()
                        .flatMap(upload -> ifMisplaced(
                                "upload " + upload.id(),
                                entry.row(),
                                upload.storageClass(),
                                part.blobs(),
                                () -> storage.objects(bucket)
                                        .mover(entry.row())
                                        .relocatePart(cell, entry.value(), upload.storageClass()))));
    }

    private CompletableFuture<?> visitDoubtful(DoubtfulObject doubt) {
        if (doubt.blobs().stream()
                .noneMatch(blob -> plan.retired().contains(GatewayPools.ofPlace(blob.place()))
                        || storage.store().isHandoff(blob.place()))) {
            return CompletableFuture.allOf();
        }
        RecordedVersion recorded = doubt.recorded();
        return visitor.apply(List.of(new PendingMove(
                name("doubtful", doubt.key()),
                doubt.blobs(),
                plan.poolOf(
                        recorded == null
                                ? PoolMigration.STANDARD
                                : recorded.version().storageClass()),
                () -> new BucketIndexRepair(metadata.multisite(), storage, ids, bucket, progress).move(doubt))));
    }

    private Optional<PendingMove> ifMisplaced(
            String kind, Bytes key, String storageClass, List<BlobRef> blobs, Supplier<CompletableFuture<?>> start) {
        return blobs.stream().anyMatch(blob -> plan.isMisplaced(storageClass, blob.place()))
                ? Optional.of(new PendingMove(name(kind, key), blobs, plan.poolOf(storageClass), start))
                : Optional.empty();
    }

    private String name(String kind, Bytes key) {
        return bucket.qualifiedName() + "/" + UriEncoding.encodePath(key.utf8()) + " (" + kind + ")";
    }
}
