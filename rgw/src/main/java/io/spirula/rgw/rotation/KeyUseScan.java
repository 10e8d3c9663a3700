package io.spirula.rgw.rotation;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.env.Futures;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.keyring.EncryptedRecord;
import io.spirula.rgw.keyring.KeyPurpose;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.keyring.RingKey;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.VersionName;
import io.spirula.rgw.storage.WrappedDataKey;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One step of a scan for everything in a zone that the keys of one purpose wrap. It reads no data of objects. */
public final class KeyUseScan {
    private static final int PAGE = 128;
    private static final int PARALLEL = 32;
    private static final int MAX_PROBLEMS = 5;

    /** The time after which a step begins no further page, so that another zone gets its answer in time. */
    private static final Duration STEP = Duration.ofSeconds(3);

    /** The actions of a scan beside counting. */
    public enum Mode {
        COUNT,
        /** Moves what a replaced key wraps to the primary key. */
        REWRAP,
        /** Also makes sure that no repair can bring back a version with a replaced key. */
        BEFORE_ERASURE
    }

    /** A place in a bucket's index, or in the root table if the bucket's name is empty. */
    public record Position(String tenant, String bucket, ScanPosition inTable) {
        Position at(ScanPosition other) {
            return new Position(tenant, bucket, other);
        }
    }

    /**
     * The state of a scan between two steps.
     *
     * @param next null at the end
     * @param seen the number of records, versions and uploads that were looked at
     * @param uses the number of those that each key still wraps, by the key's id
     * @param problems lines about the first few things that could not be checked or rewrapped
     */
    public record Progress(
            KeyPurpose purpose,
            Mode mode,
            @Nullable Position next,
            long seen,
            long rewrapped,
            Map<String, Long> uses,
            List<String> problems) {
        static Progress start(KeyPurpose purpose, Mode mode) {
            TableSection first = purpose == KeyPurpose.SECRETS ? TableSection.USER : TableSection.BUCKET;
            return new Progress(
                    purpose, mode, new Position("", "", ScanPosition.start(first)), 0, 0, Map.of(), List.of());
        }
    }

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final Clock clock;
    private final KeySet keys;
    private final Progress from;
    private final Map<String, Long> uses;
    private final List<String> problems;
    private long seen;
    private long rewrapped;

    KeyUseScan(GatewayMetadata metadata, ObjectStorage storage, Clock clock, KeySet keys, Progress from) {
        this.metadata = metadata;
        this.storage = storage;
        this.clock = clock;
        this.keys = keys;
        this.from = from;
        uses = new TreeMap<>(from.uses);
        problems = new ArrayList<>(from.problems);
        seen = from.seen;
        rewrapped = from.rewrapped;
    }

    CompletableFuture<Progress> run() {
        long start = clock.nanoTime();
        return AsyncLoop.<Position, Progress>iterate(
                requireNonNull(from.next),
                at -> page(at).thenApply(next -> next.isPresent() && clock.nanoTime() - start < STEP.toNanos()
                        ? LoopStep.next(next.get())
                        : LoopStep.last(new Progress(
                                from.purpose, from.mode, next.orElse(null), seen, rewrapped, uses, problems))));
    }

    private CompletableFuture<Optional<Position>> page(Position at) {
        if (from.purpose == KeyPurpose.SECRETS) {
            return records(at.inTable).thenApply(next -> next.map(at::at));
        }
        if (at.bucket.isEmpty()) {
            return nextBucket(at);
        }
        return metadata.buckets()
                .find(at.tenant, at.bucket)
                .thenCompose(bucket ->
                        bucket == null ? completedFuture(Optional.<ScanPosition>empty()) : index(bucket, at.inTable))
                .thenCompose(next -> next.isPresent() ? completedFuture(next.map(at::at)) : nextBucket(at));
    }

    private CompletableFuture<Optional<ScanPosition>> records(ScanPosition at) {
        return at.scan(metadata.uncachedRoot().table(), PAGE)
                .thenCompose(page -> AsyncLoop.each(page.entries(), entry -> {
                            var record =
                                    new EncryptedRecord(entry.row(), new CellAddress(at.section(), entry.column()));
                            return record.isSecret() ? visit(record, entry.value()) : CompletableFuture.allOf();
                        })
                        .thenApply(x -> Optional.ofNullable(at.after(page))
                                .or(() -> at.section() == TableSection.USER
                                        ? Optional.of(ScanPosition.start(TableSection.SETTING))
                                        : Optional.empty())));
    }

    private CompletableFuture<Optional<Position>> nextBucket(Position at) {
        return metadata.buckets().list(at.tenant, at.bucket, 1).thenCompose(found -> {
            // Uploads come first, because they become versions.
            var next = found.stream()
                    .findFirst()
                    .map(bucket ->
                            new Position(bucket.tenant(), bucket.name(), ScanPosition.start(TableSection.UPLOAD)));
            return next.isPresent() && !at.bucket.isEmpty() || from.mode != Mode.BEFORE_ERASURE
                    ? completedFuture(next)
                    : metadata.buckets()
                            .orphans()
                            .thenCompose(orphans -> AsyncLoop.each(orphans, PARALLEL, this::reportUnlessEmpty))
                            .thenApply(x -> next);
        });
    }

    /** Reports an orphan whose contents may reach a bucket. Clients make empty ones whenever they delete a bucket. */
    private CompletableFuture<Void> reportUnlessEmpty(Bucket orphan) {
        return AsyncLoop.all(
                        List.of(TableSection.UPLOAD, TableSection.CURRENT, TableSection.DOUBTFUL),
                        section -> ScanPosition.start(section)
                                .scan(storage.store().table(orphan.table()), 1)
                                .thenApply(page -> page.entries().isEmpty()))
                .thenAccept(isEmpty -> {
                    if (!isEmpty) {
                        report(nameOf(orphan), "it is being deleted or renamed");
                    }
                });
    }

    /** Scans a page of an index. A lost or damaged index must not keep the others from being scanned. */
    private CompletableFuture<Optional<ScanPosition>> index(Bucket bucket, ScanPosition at) {
        return (at.section() == TableSection.UPLOAD ? uploads(bucket, at) : versions(bucket, at))
                .exceptionallyCompose(error -> {
                    Throwable cause = Futures.cause(error);
                    if (!(cause instanceof StoreException.Damaged
                            || cause instanceof StoreException.TableOrBlobNotFound)) {
                        return CompletableFuture.failedFuture(error);
                    }
                    return metadata.buckets().findAgain(bucket).thenApply(present -> {
                        if (present != null) {
                            report(nameOf(bucket), cause.getMessage());
                        }
                        return Optional.empty();
                    });
                });
    }

    private CompletableFuture<Optional<ScanPosition>> uploads(Bucket bucket, ScanPosition at) {
        MultipartUploads uploads = storage.objects(bucket).uploads();
        return at.scan(storage.index(bucket), PAGE)
                .thenCompose(page -> AsyncLoop.each(page.entries(), PARALLEL, entry -> {
                            MultipartUpload upload = MultipartUpload.CODEC.fromBytes(entry.value());
                            return visit(bucket, upload.attributes(), () -> uploads.rewrap(entry.row(), upload, keys));
                        })
                        .thenApply(x -> Optional.of(
                                Objects.requireNonNullElse(at.after(page), ScanPosition.start(TableSection.VERSION)))));
    }

    private CompletableFuture<Optional<ScanPosition>> versions(Bucket bucket, ScanPosition at) {
        BucketObjects objects = storage.objects(bucket);
        return storage.index(bucket)
                .scanVersions(at.row(), at.column(), PAGE)
                .thenCompose(page -> AsyncLoop.each(page.entries(), PARALLEL, entry -> {
                            ObjectVersion version = ObjectVersion.CODEC.fromBytes(entry.value());
                            return visit(
                                    bucket,
                                    version.attributes(),
                                    () -> objects.rewrap(entry.row(), version.id(), keys));
                        })
                        .thenCompose(x -> journal(bucket, page.entries()))
                        .thenCompose(x -> page.next() == null ? findDoubtful(bucket) : CompletableFuture.allOf())
                        .thenApply(x -> Optional.ofNullable(page.next())));
    }

    /** Until a rewrap is journaled, a rebuild would restore the old wrapped key, or take it from an old backtrace. */
    private CompletableFuture<Void> journal(Bucket bucket, List<Table.Entry> versions) {
        List<VersionName> encrypted = versions.stream()
                .flatMap(entry -> Stream.of(ObjectVersion.CODEC.fromBytes(entry.value()))
                        .filter(version -> from.mode == Mode.BEFORE_ERASURE
                                && WrappedDataKey.in(version.attributes()).isPresent())
                        .map(version -> new VersionName(entry.row(), version.name())))
                .toList();
        return storage.journalNow(bucket.id(), encrypted);
    }

    private CompletableFuture<Void> findDoubtful(Bucket bucket) {
        return from.mode != Mode.BEFORE_ERASURE
                ? CompletableFuture.allOf()
                : ScanPosition.start(TableSection.DOUBTFUL)
                        .scan(storage.index(bucket), 1)
                        .thenAccept(page -> page.entries()
                                .forEach(x ->
                                        report(nameOf(bucket), "it has doubtful objects; restore or remove them")));
    }

    private CompletableFuture<Void> visit(
            Bucket bucket, Map<String, String> attributes, Supplier<CompletableFuture<Void>> rewrap) {
        Optional<RingKey> key = WrappedDataKey.in(attributes).flatMap(keys::wrapperOf);
        if (key.isEmpty()) {
            seen++;
            return CompletableFuture.allOf();
        }
        return visit(nameOf(bucket), key, rewrap);
    }

    private CompletableFuture<Void> visit(EncryptedRecord record, Bytes stored) {
        String name = LogRateLimiter.printable(
                "record " + record.row().utf8() + "/" + record.cell().column().utf8());
        Optional<RingKey> key = record.keyId(stored).flatMap(keys::find);
        try {
            key.ifPresent(x -> record.decrypt(stored, keys));
        } catch (StoreException e) { // A damaged record must not leave the later ones with an old key.
            report(name, e.getMessage());
            return CompletableFuture.allOf();
        }
        return visit(name, key, () -> metadata.uncachedRoot().encryptAnew(record.row(), record.cell()));
    }

    /** Counts or rewraps one item. A record in plain text has no key. */
    private CompletableFuture<Void> visit(
            String what, Optional<RingKey> key, Supplier<CompletableFuture<Void>> rewrap) {
        seen++;
        if (from.mode != Mode.REWRAP || key.isPresent() && !keys.isReplaced(key.get())) {
            key.ifPresent(used -> uses.merge(used.id(), 1L, Long::sum));
            return CompletableFuture.allOf();
        }
        return rewrap.get().thenRun(() -> rewrapped++).exceptionallyCompose(error -> {
            Throwable cause = Futures.cause(error);
            if (cause instanceof StoreException.Damaged
                    || cause instanceof S3Exception) { // It concerns only this item.
                report(what, cause.getMessage());
            } else if (!(cause instanceof StoreException.TableSealed)) {
                return CompletableFuture.failedFuture(error);
            }
            return CompletableFuture.allOf();
        });
    }

    private static String nameOf(Bucket bucket) {
        return "bucket " + bucket.qualifiedName();
    }

    private void report(String what, @Nullable String problem) {
        String line = what + ": " + problem;
        if (problems.size() < MAX_PROBLEMS && !problems.contains(line)) {
            problems.add(line);
        }
    }
}
