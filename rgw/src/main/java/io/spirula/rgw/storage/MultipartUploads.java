package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.checksum.RunningChecksum;
import io.spirula.rgw.crypt.ChunkCipher;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.ObjectVersion.DataLocation;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.SectionScanner;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.stream.BufferRetention;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.HexFormat;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.zip.CRC32C;
import org.jspecify.annotations.Nullable;

/**
 * Starts, lists, completes and aborts the multipart uploads of one bucket. Completing an upload copies no data: the
 * object refers to the stored parts.
 */
public final class MultipartUploads {
    /** The largest part number. */
    public static final int MAX_PARTS = 10_000;

    /** The length of the random part of an upload's ID. */
    private static final int RANDOM_DIGITS = 24;

    /** The most shared ranges in the first part. Later parts may have fewer, which bounds the size of their list. */
    private static final int RANGES_OF_FIRST_PART = 1024;

    private final BucketObjects objects;
    private final String bucketId;
    private final BucketIndex index;
    private final Table table;
    private final IdGenerator names;

    MultipartUploads(BucketObjects objects, String bucketId, BucketIndex index) {
        this.objects = objects;
        this.bucketId = bucketId;
        this.index = index;
        table = index.table();
        names = index.names();
    }

    /**
     * A page of uploads.
     *
     * @param prefixes the common prefixes: keys up to and including the delimiter, each once
     * @param more whether more follow
     * @param last the last key or common prefix of the page, from which the next page continues
     * @param lastId the last upload's id; empty if the page ends with a common prefix
     */
    public record UploadPage(List<Entry> uploads, List<Bytes> prefixes, boolean more, Bytes last, String lastId) {
        /** A multipart upload in a listing, with its object key. */
        public record Entry(Bytes key, MultipartUpload upload) {}
    }

    /** A page of an upload's parts, and whether more follow. */
    public record PartPage(List<UploadedPart> parts, boolean more) {}

    /**
     * Starts a multipart upload, which counts as one object against the quotas. Fails with QuotaExceeded if that
     * exceeds one.
     */
    public CompletableFuture<MultipartUpload> start(Bytes key, NewObjectMetadata draft, String initiator) {
        MultipartUpload upload = new MultipartUpload(
                withCheckDigits(key, names.unique()),
                initiator,
                names.now(),
                draft.owner(),
                draft.storageClass(),
                draft.acl(),
                draft.headers(),
                draft.attributes().apply(""));
        RowCompareAndSet change = new RowCompareAndSet(key)
                .put(cell(upload.id()), MultipartUpload.CODEC.toBytes(upload))
                .add(BucketIndex.PLACEHOLDERS, 1);
        return objects.counted(1, 0, counted -> {
                    objects.requireSpace(draft.storageClass());
                    return index.commit(change);
                })
                .thenApply(x -> upload);
    }

    /**
     * Returns whether an ID is one that {@link #start} gives to the uploads of a key in this bucket. The store keeps no
     * record of an upload that has ended, so the ID ends with a checksum. The IDs of release 0.1 have none.
     */
    public boolean hasIssued(Bytes key, String id) {
        return id.length() > RANDOM_DIGITS && id.equals(withCheckDigits(key, id));
    }

    private String withCheckDigits(Bytes key, String id) {
        String random = id.substring(0, RANDOM_DIGITS);
        CRC32C checksum = new CRC32C();
        checksum.update(Bytes.of(random + bucketId).toArray());
        checksum.update(key.toArray());
        return random + HexFormat.of().toHexDigits((int) checksum.getValue());
    }

    /** Returns an upload. Fails with NoSuchUpload if it does not exist. */
    public CompletableFuture<MultipartUpload> find(Bytes key, String id) {
        return table.read(key, List.of(cell(id))).thenApply(cells -> {
            Bytes value = cells.get(cell(id));
            if (value == null) {
                throw S3Error.NO_SUCH_UPLOAD.exception().with("UploadId", id);
            }
            return MultipartUpload.CODEC.fromBytes(value);
        });
    }

    /**
     * Stores one part. It replaces an earlier one with the same number.
     *
     * @param dataKey encrypts the data; null if it is stored as it is
     * @param checksums gets the data's MD5 in hexadecimal digits after the last byte has arrived; may throw to refuse
     *     it
     */
    public CompletableFuture<UploadedPart> putPart(
            Bytes key,
            MultipartUpload upload,
            int number,
            long expectedLength,
            ByteSource body,
            @Nullable DataKey dataKey,
            Function<String, Map<String, String>> checksums) {
        String salt = names.unique();
        ChunkCipher cipher = dataKey == null ? null : dataKey.cipher(salt);
        Function<BlobWriter.WriteResult, CompletableFuture<UploadedPart>> use = data -> {
            BlobWriter.ReceivedBlob blob = requireNonNull(data.blob());
            UploadedPart part = new UploadedPart(
                    number,
                    List.of(blob.ref()),
                    data.size(),
                    salt,
                    data.md5(),
                    names.now(),
                    checksums.apply(data.md5()));
            return blob.finish(null).thenCompose(uncommitted -> insert(key, upload, part, uncommitted));
        };
        return objects.counted(
                0,
                expectedLength,
                counted -> objects.writer(key, upload.storageClass(), counted.limit(body), cipher)
                        .write(expectedLength, -1, use));
    }

    /** The MD5 in hexadecimal digits and the checksums of a part. */
    public record PartSums(String md5, Map<String, String> checksums) {}

    /**
     * Stores one part that shares a range of an unencrypted version, like {@link BucketObjects#putShared}. A short
     * range is not shared, because it would keep whole pieces for which no quota counts.
     *
     * @param sums returns the sums of the range, for which it may have to be read
     */
    public CompletableFuture<Optional<UploadedPart>> putSharedPart(
            Bytes key,
            MultipartUpload upload,
            int number,
            RecordedVersion source,
            long from,
            long length,
            Supplier<CompletableFuture<PartSums>> sums) {
        List<BlobRef> ranges = BlobRef.slice(SharedData.withShares(source.blobs()), from, length);
        if (length < Math.min(BlobStore.PIECE_BYTES, source.version().size())
                || ranges.size() > Math.max(2, RANGES_OF_FIRST_PART / number)) {
            return completedFuture(Optional.empty());
        }
        SharedCopy shared = objects.share(source, ranges);
        return objects.ifShared(
                shared,
                upload.storageClass(),
                () -> objects.counted(
                        0,
                        length,
                        counted -> sums.get().thenCompose(found -> {
                            UploadedPart part = new UploadedPart(
                                    number, shared.blobs(), length, "", found.md5, names.now(), found.checksums);
                            return shared.commit(
                                    bucketId, key, null, uncommitted -> insert(key, upload, part, uncommitted));
                        })));
    }

    /** Reads a stream to its end, and returns its MD5 in hexadecimal digits. */
    public CompletableFuture<String> md5Of(ByteSource body) {
        RunningChecksum md5 = ChecksumAlgorithm.MD5.start();
        return AsyncLoop.whileTrue(() -> body.next()
                        .thenCompose(data -> data.isEmpty()
                                ? completedFuture(false)
                                : BufferRetention.during(
                                                data, () -> objects.workers().run(() -> md5.update(data)))
                                        .thenApply(x -> true)))
                .thenApply(x -> md5.value().hex());
    }

    /** Adds a part to an upload, in place of an earlier one with its number. */
    private CompletableFuture<UploadedPart> insert(
            Bytes key, MultipartUpload upload, UploadedPart part, UncommittedData data) {
        CellAddress cell = partCell(upload.id(), part.number());
        Bytes value = UploadedPart.CODEC.toBytes(part);
        return BucketIndex.repeat(attempt -> table.read(key, data.withOwnCells(cell, cell(upload.id())))
                .thenCompose(cells -> {
                    Bytes replaced = cells.get(cell);
                    if (Objects.equals(value, replaced) || data.wasReleased(cells)) {
                        return completedFuture(
                                AttemptOutcome.done(part)); // An earlier attempt has only seemed to fail.
                    }
                    // A rotation may have rewrapped the upload's key.
                    Bytes present = cells.getOrDefault(cell(upload.id()), MultipartUpload.CODEC.toBytes(upload));
                    RowCompareAndSet change = new RowCompareAndSet(key)
                            .expect(cell(upload.id()), present)
                            .replace(cell, replaced, value);
                    data.adopt(change);
                    change.add(BucketIndex.PARTS, Quota.rounded(part.size()));
                    if (replaced != null) {
                        UploadedPart old = UploadedPart.CODEC.fromBytes(replaced);
                        change.add(BucketIndex.PARTS, -Quota.rounded(old.size()));
                        index.discard(old.blobs(), GarbageEntry.PARTS, change);
                    }
                    return commit(change, upload, part);
                }));
    }

    /**
     * Commits a change of a multipart upload once. After a conflict, asks for a retry, or fails with NoSuchUpload if
     * the upload was completed or aborted.
     */
    private <T> CompletableFuture<AttemptOutcome<T>> commit(RowCompareAndSet change, MultipartUpload upload, T result) {
        return index.commit(change)
                .thenCompose(held -> unlessEnded(change.row(), upload, AttemptOutcome.doneIf(held, result)));
    }

    /**
     * Passes on the outcome of an attempt to commit a change of a multipart upload. If the attempt needs a retry but
     * the upload no longer exists, fails with NoSuchUpload instead.
     */
    private <T> CompletableFuture<AttemptOutcome<T>> unlessEnded(
            Bytes key, MultipartUpload upload, AttemptOutcome<T> outcome) {
        return outcome instanceof AttemptOutcome.Done
                ? CompletableFuture.completedFuture(outcome)
                : find(key, upload.id()).thenApply(x -> outcome);
    }

    /** Returns up to {@code max} parts with numbers above {@code after}. */
    public CompletableFuture<PartPage> parts(Bytes key, String id, int after, int max) {
        List<UploadedPart> parts = new ArrayList<>();
        return AsyncLoop.iterate(after, last -> {
            Bytes from = partCell(id, last + 1).column();
            int wanted = Math.max(1, max - parts.size() + 1);
            return table.scanUpTo(TableSection.PART, key, from, key, wanted).thenApply(page -> {
                for (Table.Entry entry : page.entries()) {
                    boolean isOwn = entry.column().startsWith(Bytes.of(id));
                    if (!isOwn || parts.size() == max) {
                        return LoopStep.last(new PartPage(parts, isOwn));
                    }
                    parts.add(UploadedPart.CODEC.fromBytes(entry.value()));
                }
                return page.more()
                        ? LoopStep.next(parts.getLast().number())
                        : LoopStep.last(new PartPage(parts, false));
            });
        });
    }

    /** The last key or common prefix and the last upload id on a page so far, and the size of the page's uploads. */
    private record ListCursor(Bytes key, String id, long bytes) {
        static final ListCursor START = new ListCursor(Bytes.EMPTY, "", 0);
    }

    /**
     * Lists multipart uploads in the order of their keys and ids. The range's version marker is the upload id marker.
     */
    public CompletableFuture<UploadPage> list(ObjectListing.Query range) {
        List<UploadPage.Entry> uploads = new ArrayList<>();
        List<Bytes> prefixes = new ArrayList<>();
        boolean within = range.afterVersion() != null && range.after().compareTo(range.prefix()) >= 0;
        SectionScanner scan = new SectionScanner(
                table,
                TableSection.UPLOAD,
                within ? range.after() : range.start(),
                within ? Bytes.of(range.afterVersion() + "\0") : Bytes.EMPTY,
                range.max() + 1);
        scan.endWith(ObjectListing.successor(range.prefix()));
        return AsyncLoop.iterate(
                ListCursor.START,
                at -> scan.peek().thenApply(entry -> {
                    boolean more =
                            range.max() > 0 && entry != null && entry.row().startsWith(range.prefix());
                    if (entry == null
                            || !more
                            || uploads.size() + prefixes.size() == range.max()
                            || at.bytes >= Table.PAGE_BYTES) {
                        return LoopStep.last(new UploadPage(uploads, prefixes, more, at.key, at.id));
                    }
                    Bytes common = range.commonPrefix(entry.row());
                    if (common != null) {
                        prefixes.add(common);
                        scan.seek(ObjectListing.successor(common));
                        return LoopStep.next(new ListCursor(common, "", at.bytes));
                    }
                    MultipartUpload upload = MultipartUpload.CODEC.fromBytes(entry.value());
                    uploads.add(new UploadPage.Entry(entry.row(), upload));
                    scan.advance();
                    return LoopStep.next(new ListCursor(
                            entry.row(), upload.id(), at.bytes + entry.value().size()));
                }));
    }

    /** Wraps an upload's data key with the primary key, unless the upload has ended or has been rewrapped. */
    public CompletableFuture<Void> rewrap(Bytes key, MultipartUpload old, KeySet keys) {
        var next = new MultipartUpload(
                old.id(),
                old.initiator(),
                old.started(),
                old.owner(),
                old.storageClass(),
                old.acl(),
                old.headers(),
                WrappedDataKey.rewrapped(old.attributes(), keys));
        return table.commit(new RowCompareAndSet(key)
                        .replace(
                                cell(old.id()),
                                MultipartUpload.CODEC.toBytes(old),
                                MultipartUpload.CODEC.toBytes(next)))
                .thenAccept(held -> {});
    }

    /** Returns an upload for an attempt to end it. A conflict may be due to a {@link #rewrap}. */
    private CompletableFuture<MultipartUpload> present(Bytes key, MultipartUpload known, int attempt) {
        return attempt == 0 ? CompletableFuture.completedFuture(known) : find(key, known.id());
    }

    /** Aborts a multipart upload and queues its parts for garbage collection. */
    public CompletableFuture<Void> abort(Bytes key, MultipartUpload upload) {
        return AsyncLoop.retry(attempt -> parts(key, upload.id(), 0, MAX_PARTS)
                        .thenCombine(present(key, upload, attempt), (page, present) -> {
                            RowCompareAndSet change = new RowCompareAndSet(key);
                            end(present, change);
                            removeAll(page.parts(), Set.of(), upload, change);
                            return change;
                        })
                        .thenCompose(change -> commit(change, upload, upload)))
                .thenCompose(x -> removeLateParts(key, upload));
    }

    /**
     * Queues parts for garbage collection that were stored while their multipart upload was being completed or aborted.
     * The upload has ended by now, so no further parts can appear.
     */
    private CompletableFuture<Void> removeLateParts(Bytes key, MultipartUpload upload) {
        return parts(key, upload.id(), 0, MAX_PARTS).thenCompose(page -> {
            if (page.parts().isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            RowCompareAndSet change = new RowCompareAndSet(key);
            removeAll(page.parts(), Set.of(), upload, change);
            return table.commit(change).thenAccept(x -> {});
        });
    }

    /** Adds the removal of a multipart upload to a change, with the precondition that the upload still exists. */
    private static void end(MultipartUpload upload, RowCompareAndSet change) {
        change.remove(cell(upload.id()), MultipartUpload.CODEC.toBytes(upload)).add(BucketIndex.PLACEHOLDERS, -1);
    }

    /** Removes the parts of an upload. The blobs of parts that are not in {@code used} become garbage. */
    private void removeAll(
            List<UploadedPart> parts, Set<Integer> used, MultipartUpload upload, RowCompareAndSet change) {
        List<BlobRef> unused = new ArrayList<>();
        for (UploadedPart part : parts) {
            CellAddress cell = partCell(upload.id(), part.number());
            change.expect(cell, UploadedPart.CODEC.toBytes(part)).remove(cell);
            change.add(BucketIndex.PARTS, -Quota.rounded(part.size()));
            if (!used.contains(part.number())) {
                unused.addAll(part.blobs());
            }
        }
        index.discard(unused, GarbageEntry.PARTS, change);
    }

    /**
     * The description of the object that CompleteMultipartUpload creates.
     *
     * @param parts the parts that it consists of, in order
     * @param attributes its attributes in addition to those that the upload was started with
     */
    public record ObjectToAssemble(List<UploadedPart> parts, String etag, Map<String, String> attributes) {}

    /**
     * Completes a multipart upload. After a conflict with another write of the key, reads the parts again, because one
     * may have been replaced.
     *
     * @param assemble gets the stored parts by number and describes the object; throws to refuse the request
     * @param condition is called with the key's current version, or null, before the commit; throws to reject the write
     */
    public CompletableFuture<ObjectVersion> complete(
            Bytes key,
            MultipartUpload upload,
            Function<Map<Integer, UploadedPart>, ObjectToAssemble> assemble,
            Consumer<@Nullable ObjectVersion> condition) {
        return BucketIndex.repeat(number -> parts(key, upload.id(), 0, MAX_PARTS)
                .thenCompose(page -> present(key, upload, number)
                        .thenApply(present -> draft(present, page.parts(), assemble))
                        .thenCompose(draft ->
                                objects.counted(0, 0, counted -> index.tryInsert(key, condition, draft, number)))
                        // Another completion removes the parts and replaces the version, which must not look like a bad
                        // request.
                        .exceptionallyCompose(error -> Futures.cause(error) instanceof S3Exception
                                ? find(key, upload.id()).thenCompose(unused -> CompletableFuture.failedFuture(error))
                                : CompletableFuture.failedFuture(error))
                        .thenCompose(
                                outcome -> outcome instanceof AttemptOutcome.Done<ObjectVersion>(ObjectVersion version)
                                        ? afterCompletion(key, upload, page.parts(), version)
                                                .thenApply(x -> outcome)
                                        : unlessEnded(key, upload, outcome))));
    }

    private CompletableFuture<Void> afterCompletion(
            Bytes key, MultipartUpload upload, List<UploadedPart> parts, ObjectVersion version) {
        // The source of shared parts may be deleted next, and their references cannot restore the object.
        boolean sharesData = UploadedPart.blobsOf(parts).stream().anyMatch(blob -> blob.share() != null);
        // The object exists, so the request succeeds even if late parts are left to the garbage collector.
        return objects.background()
                .run("remove the late parts of a completed upload", () -> removeLateParts(key, upload))
                .thenCompose(x -> sharesData ? objects.journalNow(key, version) : journalIfLarge(key, version));
    }

    /**
     * No part can restore its object, and an append costs little beside several parts. A full pool must not fail them.
     */
    private CompletableFuture<Void> journalIfLarge(Bytes key, ObjectVersion version) {
        return "1".equals(version.attribute(ObjectAttributeNames.PARTS))
                ? CompletableFuture.allOf()
                : objects.background().run("journal a completed upload", () -> objects.journalNow(key, version));
    }

    /** Returns the factory of the object version that replaces a multipart upload and its stored parts. */
    private BucketIndex.VersionFactory draft(
            MultipartUpload upload,
            List<UploadedPart> stored,
            Function<Map<Integer, UploadedPart>, ObjectToAssemble> assemble) {
        Map<Integer, UploadedPart> byNumber = new HashMap<>();
        stored.forEach(part -> byNumber.put(part.number(), part));
        ObjectToAssemble assembly = assemble.apply(byNumber);
        List<UploadedPart> chosen = assembly.parts();
        Set<Integer> used = new HashSet<>();
        chosen.forEach(part -> used.add(part.number()));
        Map<String, String> attributes = new TreeMap<>(upload.attributes());
        attributes.putAll(assembly.attributes());
        attributes.put(ObjectAttributeNames.UPLOAD, upload.id());
        attributes.put(ObjectAttributeNames.PARTS, Integer.toString(chosen.size()));
        long size = chosen.stream().mapToLong(UploadedPart::size).sum();
        NewObjectMetadata object = new NewObjectMetadata(
                upload.owner(), upload.storageClass(), size, upload.acl(), upload.headers(), Map::of);
        return (order, change) -> {
            end(upload, change);
            removeAll(stored, used, upload, change);
            ObjectVersion version =
                    objects.version(order, object, attributes, size, assembly.etag(), DataLocation.PARTS);
            change.put(BucketIndexEntry.body(version), UploadedPart.toBytes(chosen));
            return version;
        };
    }

    private static CellAddress cell(String id) {
        return new CellAddress(TableSection.UPLOAD, Bytes.of(id));
    }

    /**
     * Returns the bucket index address of the multipart upload that a part belongs to, given the part's column in the
     * index.
     */
    public static CellAddress uploadOfPart(Bytes column) {
        return new CellAddress(TableSection.UPLOAD, column.slice(0, column.size() - "00000".length()));
    }

    private static CellAddress partCell(String upload, int number) {
        return new CellAddress(TableSection.PART, Bytes.of(upload + String.format(Locale.ROOT, "%05d", number)));
    }
}
