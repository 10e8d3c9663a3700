package io.spirula.rgw.gateway;

import static java.util.Objects.requireNonNull;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.Sealer;
import io.spirula.rgw.gateway.ObjectVersion.Content;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.store.Cell;
import io.spirula.rgw.store.RowChange;
import io.spirula.rgw.store.Scan;
import io.spirula.rgw.store.Section;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.stream.ByteSource;
import io.spirula.rgw.stream.Failures;
import io.spirula.rgw.stream.Loop;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** The multipart uploads of one bucket. A completed upload's parts become the object as they are. */
public final class Uploads {
    /** The largest part number. */
    public static final int MAX_PARTS = 10_000;

    private final Objects objects;
    private final ObjectIndex index;
    private final Table table;
    private final Names names;

    Uploads(Objects objects, ObjectIndex index) {
        this.objects = objects;
        this.index = index;
        table = index.table();
        names = index.names();
    }

    /**
     * A page of uploads.
     *
     * @param prefixes the common prefixes: keys up to and with the delimiter, each once
     * @param more whether more follow
     * @param last the last key or common prefix of the page, from which the next page continues
     * @param lastId the last upload's id; empty if the page ends with a common prefix
     */
    public record UploadPage(List<Entry> uploads, List<Bytes> prefixes, boolean more, Bytes last, String lastId) {
        /** An upload with its key. */
        public record Entry(Bytes key, Upload upload) {}
    }

    /** A page of an upload's parts, and whether more follow. */
    public record PartPage(List<Part> parts, boolean more) {}

    /**
     * Starts an upload, which counts as an object from now on. Fails with QuotaExceeded if there is no space for one.
     */
    public CompletableFuture<Upload> start(Bytes key, ObjectDraft draft, String initiator) {
        Upload upload = new Upload(
                names.unique(),
                initiator,
                names.now(),
                draft.owner(),
                draft.storageClass(),
                draft.acl(),
                draft.headers(),
                draft.attributes().apply(""));
        RowChange change = new RowChange(key)
                .put(cell(upload.id()), Upload.CODEC.toBytes(upload))
                .add(ObjectIndex.PLACEHOLDERS, 1);
        return objects.counted(1, 0, counted -> {
                    objects.requireSpace(draft.storageClass());
                    return table.commit(change);
                })
                .thenApply(x -> upload);
    }

    /** Returns an upload. Fails with NoSuchUpload if it does not exist. */
    public CompletableFuture<Upload> find(Bytes key, String id) {
        return table.read(key, List.of(cell(id))).thenApply(cells -> {
            Bytes value = cells.get(cell(id));
            if (value == null) {
                throw S3Error.NO_SUCH_UPLOAD.exception().with("UploadId", id);
            }
            return Upload.CODEC.fromBytes(value);
        });
    }

    /**
     * Stores one part. It replaces an earlier one with the same number.
     *
     * @param dataKey encrypts the data; null if it is stored as it is
     * @param checksums gets the data's MD5 in hexadecimal digits after the last byte has arrived; may throw to refuse
     *     it
     */
    public CompletableFuture<Part> putPart(
            Bytes key,
            Upload upload,
            int number,
            long expectedLength,
            ByteSource body,
            @Nullable DataKey dataKey,
            Function<String, Map<String, String>> checksums) {
        String salt = names.unique();
        Sealer sealer = dataKey == null ? null : new Sealer(dataKey.cipher(salt));
        Function<BlobWriter.Written, CompletableFuture<Part>> use = data -> {
            BlobRef blob = requireNonNull(data.blob());
            Part part = new Part(number, blob, data.size(), salt, data.md5(), names.now(), checksums.apply(data.md5()));
            return insert(key, upload, part, data);
        };
        return objects.counted(
                0,
                expectedLength,
                counted -> objects.writer(key, upload.storageClass(), counted.limit(body), sealer)
                        .write(expectedLength, -1, use));
    }

    /** Adds a part to an upload, in place of an earlier one with its number. */
    private CompletableFuture<Part> insert(Bytes key, Upload upload, Part part, BlobWriter.Written data) {
        Cell cell = partCell(upload.id(), part.number());
        return ObjectIndex.repeat(() -> table.read(key, List.of(cell)).thenCompose(cells -> {
            Bytes replaced = cells.get(cell);
            RowChange change = new RowChange(key)
                    .expect(cell(upload.id()), Upload.CODEC.toBytes(upload))
                    .replace(cell, replaced, Part.CODEC.toBytes(part));
            data.adopt(change);
            change.add(ObjectIndex.PARTS, Quota.rounded(part.size()));
            if (replaced != null) {
                Part old = Part.CODEC.fromBytes(replaced);
                change.add(ObjectIndex.PARTS, -Quota.rounded(old.size()));
                index.discard(List.of(old.blob()), change);
            }
            return commit(change, upload, part);
        }));
    }

    /** Returns {@code result}, or null if another change came first. Fails if that one has ended the upload. */
    private <T> CompletableFuture<@Nullable T> commit(RowChange change, Upload upload, T result) {
        return table.commit(change)
                .thenCompose(held -> held
                        ? CompletableFuture.completedFuture(result)
                        : find(change.row(), upload.id()).thenApply(x -> null));
    }

    /** Returns up to {@code max} parts with numbers above {@code after}. */
    public CompletableFuture<PartPage> parts(Bytes key, String id, int after, int max) {
        List<Part> parts = new ArrayList<>();
        return Loop.untilResult(pages -> {
            Bytes from = partCell(id, (parts.isEmpty() ? after : parts.getLast().number()) + 1)
                    .column();
            int wanted = Math.max(1, max - parts.size() + 1);
            return table.scanUpTo(Section.PART, key, from, key, wanted).thenApply(page -> {
                for (Table.Entry entry : page.entries()) {
                    boolean isOwn = entry.column().startsWith(Bytes.of(id));
                    if (!isOwn || parts.size() == max) {
                        return new PartPage(parts, isOwn);
                    }
                    parts.add(Part.CODEC.fromBytes(entry.value()));
                }
                return page.more() ? null : new PartPage(parts, false);
            });
        });
    }

    /** Lists uploads in the order of their keys and ids. The range's versions stand for ids of uploads. */
    public CompletableFuture<UploadPage> list(Listing.Range range) {
        List<UploadPage.Entry> uploads = new ArrayList<>();
        List<Bytes> prefixes = new ArrayList<>();
        boolean within = range.afterVersion() != null && range.after().compareTo(range.prefix()) >= 0;
        Scan scan = new Scan(
                table,
                Section.UPLOAD,
                within ? range.after() : range.start(),
                within ? Bytes.of(range.afterVersion() + "\0") : Bytes.EMPTY,
                range.max() + 1);
        Bytes[] last = {Bytes.EMPTY};
        String[] lastId = {""};
        long[] bytes = {0};
        return Loop.untilResult(number -> scan.peek().thenApply(entry -> {
            boolean more = range.max() > 0 && entry != null && entry.row().startsWith(range.prefix());
            if (entry == null
                    || !more
                    || uploads.size() + prefixes.size() == range.max()
                    || bytes[0] >= Table.PAGE_BYTES) {
                return new UploadPage(uploads, prefixes, more, last[0], lastId[0]);
            }
            Bytes common = range.commonPrefix(entry.row());
            if (common == null) {
                Upload upload = Upload.CODEC.fromBytes(entry.value());
                uploads.add(new UploadPage.Entry(entry.row(), upload));
                last[0] = entry.row();
                lastId[0] = upload.id();
                bytes[0] += entry.value().size();
                scan.advance();
            } else {
                prefixes.add(common);
                last[0] = common;
                lastId[0] = "";
                scan.seek(Listing.successor(common));
            }
            return null;
        }));
    }

    /** Ends an upload and discards its parts. */
    public CompletableFuture<Void> abort(Bytes key, Upload upload) {
        return Loop.untilResult(attempt -> parts(key, upload.id(), 0, MAX_PARTS).thenCompose(page -> {
                    RowChange change = new RowChange(key);
                    end(upload, change);
                    removeAll(page.parts(), Set.of(), upload, change);
                    return commit(change, upload, upload);
                }))
                .thenCompose(x -> removeLateParts(key, upload));
    }

    /** Discards parts that were stored after an ended upload had been read. No more of them can follow. */
    private CompletableFuture<Void> removeLateParts(Bytes key, Upload upload) {
        return parts(key, upload.id(), 0, MAX_PARTS).thenCompose(page -> {
            if (page.parts().isEmpty()) {
                return CompletableFuture.completedFuture(null);
            }
            RowChange change = new RowChange(key);
            removeAll(page.parts(), Set.of(), upload, change);
            return table.commit(change).thenAccept(x -> {});
        });
    }

    /** Removes an upload. The change holds only if the upload has not ended yet. */
    private static void end(Upload upload, RowChange change) {
        change.remove(cell(upload.id()), Upload.CODEC.toBytes(upload)).add(ObjectIndex.PLACEHOLDERS, -1);
    }

    /** Removes the parts of an upload. The blobs of parts that are not in {@code used} become garbage. */
    private void removeAll(List<Part> parts, Set<Integer> used, Upload upload, RowChange change) {
        List<BlobRef> unused = new ArrayList<>();
        for (Part part : parts) {
            Cell cell = partCell(upload.id(), part.number());
            change.expect(cell, Part.CODEC.toBytes(part)).remove(cell);
            change.add(ObjectIndex.PARTS, -Quota.rounded(part.size()));
            if (!used.contains(part.number())) {
                unused.add(part.blob());
            }
        }
        index.discard(unused, change);
    }

    /**
     * Makes an object of an upload's parts.
     *
     * @param choose gets the stored parts by number and returns those of the object, in order; throws to refuse
     * @param etag makes the object's ETag of its parts
     * @param attributes makes the object's additional attributes of its parts
     * @param condition gets the current version when the new one takes its place, and throws to refuse it
     */
    public CompletableFuture<ObjectVersion> complete(
            Bytes key,
            Upload upload,
            Function<Map<Integer, Part>, List<Part>> choose,
            Function<List<Part>, String> etag,
            Function<List<Part>, Map<String, String>> attributes,
            Consumer<@Nullable ObjectVersion> condition) {
        Function<PartPage, CompletableFuture<ObjectVersion>> attempt = page -> {
            Map<Integer, Part> stored = new HashMap<>();
            page.parts().forEach(p -> stored.put(p.number(), p));
            List<Part> chosen = choose.apply(stored);
            Set<Integer> used = new HashSet<>();
            chosen.forEach(p -> used.add(p.number()));
            Map<String, String> all = new TreeMap<>(upload.attributes());
            all.putAll(attributes.apply(chosen));
            all.put(Attributes.UPLOAD, upload.id());
            all.put(Attributes.PARTS, Integer.toString(chosen.size()));
            long size = chosen.stream().mapToLong(Part::size).sum();
            ObjectDraft object = new ObjectDraft(
                    upload.owner(), upload.storageClass(), size, upload.acl(), upload.headers(), Map::of);
            boolean[] tried = {false};
            ObjectIndex.Draft draft = (order, change) -> {
                if (tried[0]) {
                    throw new Outdated();
                }
                tried[0] = true;
                end(upload, change);
                removeAll(page.parts(), used, upload, change);
                ObjectVersion version = objects.version(order, object, all, size, etag.apply(chosen), Content.PARTS);
                change.put(ObjectRow.body(version), Part.toBytes(chosen));
                return version;
            };
            return objects.counted(0, 0, counted -> index.insert(key, condition, draft));
        };
        return ObjectIndex.repeat(() -> parts(key, upload.id(), 0, MAX_PARTS)
                        .thenCompose(attempt)
                        .exceptionallyCompose(Failures.on(
                                Outdated.class, () -> find(key, upload.id()).thenApply(x -> null))))
                // The object exists, so the request succeeds even if late parts are left to the garbage collector.
                .thenCompose(version -> removeLateParts(key, upload).handle((x, error) -> version));
    }

    /** The row of a key has changed since the parts of its upload were read, so they may have been replaced. */
    private static final class Outdated extends RuntimeException {}

    private static Cell cell(String id) {
        return new Cell(Section.UPLOAD, Bytes.of(id));
    }

    /** Returns the cell of the upload that the part in a column belongs to. */
    static Cell uploadOfPart(Bytes column) {
        return new Cell(Section.UPLOAD, column.slice(0, column.size() - "00000".length()));
    }

    private static Cell partCell(String upload, int number) {
        return new Cell(Section.PART, Bytes.of(upload + String.format(Locale.ROOT, "%05d", number)));
    }
}
