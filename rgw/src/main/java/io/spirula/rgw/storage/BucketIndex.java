package io.spirula.rgw.storage;

import static java.util.Objects.requireNonNull;
import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.LoopStep;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.storage.BucketObjects.DeleteResult;
import io.spirula.rgw.storage.BucketObjects.RequiredVersionPosition;
import io.spirula.rgw.storage.ObjectChangeObserver.ObjectChangeKind;
import io.spirula.rgw.storage.ObjectVersion.DataLayout;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The bucket index: the versions of one bucket's objects. All entries of one object key form one row of a
 * {@link Table}. Each change reads that row and commits only if the row is unchanged; otherwise it retries. So changes
 * of one key are atomic across gateways.
 *
 * @param journals supplies the writer of the multisite sync log, or null. It is called for each change, because a zone
 *     may join during a long upload.
 * @param guard runs between the read of the row and each commit, and fails to refuse the change
 */
record BucketIndex(
        Table table,
        RowUpdateQueues queues,
        IdGenerator names,
        Duration garbageDelay,
        CommitSteps steps,
        Supplier<MultisiteCallbacks.@Nullable SyncLogWriter> journals,
        Supplier<CompletableFuture<Void>> guard) {
    static final String OBJECTS = "objects";
    static final String BYTES = "bytes";
    static final String ROUNDED = "rounded";
    /** The name of the table counter for the rounded bytes in parts of unfinished multipart uploads. */
    static final String PARTS = "parts";

    /**
     * The name of the table counter for unfinished multipart uploads and delete markers, which take space in the index
     * without being objects.
     */
    static final String PLACEHOLDERS = "placeholders";

    /** The maximum number of attempts at a change that keeps conflicting with other writes of its key. */
    private static final int MAX_ATTEMPTS = 100;

    private static final int SEARCHED_VERSIONS = 100;

    /** Creates a new object version once its sort key is known. */
    interface VersionFactory {
        /**
         * Returns the new object version. Adds any further index entries of the version, such as its inline data, to
         * {@code change}.
         */
        ObjectVersion finish(String order, RowCompareAndSet change);
    }

    /**
     * An edit of an object version's metadata, such as its tags or its ACL. The edit may add further writes to the same
     * bucket index update.
     */
    interface MetadataEdit {
        ObjectVersion apply(ObjectVersion version, RowCompareAndSet change);
    }

    /**
     * The data of a new version.
     *
     * @param order the sort key with which the data has recorded the version. It is used unless the key has a newer
     *     one.
     */
    record NewData(UncommittedData data, String order) {}

    /**
     * One attempt at a read-modify-write of an object key's bucket index entries, given the entries as they were just
     * read.
     */
    private interface KeyUpdateAttempt<T> {
        CompletableFuture<AttemptOutcome<T>> run(
                @Nullable Bytes stored, @Nullable BucketIndexEntry row, @Nullable Bytes removedNull);
    }

    /**
     * Returns a version, or the current one if {@code id} is null. Returns null if it does not exist.
     *
     * @param withBody whether to fetch the version's inline data or part list in the same read, if possible
     */
    CompletableFuture<@Nullable ObjectVersion> find(Bytes key, @Nullable String id, boolean withBody) {
        CellAddress body = BucketIndexEntry.body(id == null ? "null" : id);
        return table.read(key, withBody ? List.of(BucketIndexEntry.CELL, body) : List.of(BucketIndexEntry.CELL))
                .thenCompose(cells -> {
                    Bytes stored = stored(cells);
                    BucketIndexEntry row = BucketIndexEntry.of(stored);
                    if (stored == null || row == null) {
                        return CompletableFuture.completedFuture(null);
                    }
                    ObjectVersion current = row.current();
                    if (id != null && !current.id().equals(id)) {
                        return older(key, stored, id)
                                .thenCompose(found -> found
                                                instanceof
                                                AttemptOutcome.Done<NoncurrentVersionCell>(NoncurrentVersionCell older)
                                        ? CompletableFuture.completedFuture(older.version())
                                        : find(key, id, withBody));
                    }
                    Bytes data = cells.get(body);
                    return CompletableFuture.completedFuture(
                            data != null && BucketIndexEntry.body(current).equals(body)
                                    ? current.withBody(data)
                                    : current);
                });
    }

    /**
     * The bucket index address of a noncurrent object version, and the encoded version stored there. {@code stored} is
     * null if the version does not exist.
     */
    private record NoncurrentVersionCell(
            CellAddress cell, @Nullable Bytes stored) {
        @Nullable
        ObjectVersion version() {
            return stored == null ? null : ObjectVersion.CODEC.fromBytes(stored);
        }
    }

    /**
     * Reads a noncurrent object version from the bucket index. Asks for a retry if the key's entry for its current
     * version no longer equals {@code current}, because the wanted version may have become the current one.
     */
    private CompletableFuture<AttemptOutcome<NoncurrentVersionCell>> older(Bytes key, Bytes current, String id) {
        String order =
                id.equals("null") ? requireNonNull(BucketIndexEntry.of(current)).olderNull() : id;
        return older(key, current, BucketIndexEntry.orderOf(id), order);
    }

    private CompletableFuture<AttemptOutcome<NoncurrentVersionCell>> older(
            Bytes key, Bytes current, CellAddress keptId, String order) {
        CellAddress cell = BucketIndexEntry.older(order);
        return table.read(key, List.of(BucketIndexEntry.CELL, cell, keptId)).thenCompose(cells -> {
            Bytes actual = cells.get(keptId);
            if (actual != null && !actual.utf8().equals(order)) {
                return older(key, current, keptId, actual.utf8());
            }
            Bytes now = stored(cells);
            return CompletableFuture.completedFuture(AttemptOutcome.doneIf(
                    now != null && now.equals(current), new NoncurrentVersionCell(cell, cells.get(cell))));
        });
    }

    /**
     * Inserts a new current version. A null version replaces the key's existing null version; other versions are kept.
     *
     * @param condition gets the current version or null, and throws to refuse the change
     */
    CompletableFuture<ObjectVersion> insert(
            Bytes key, Consumer<@Nullable ObjectVersion> condition, VersionFactory draft) {
        return insert(key, condition, draft, false, null);
    }

    /**
     * Inserts a new current version of an object, and optionally lets concurrent writes in other zones win over it.
     *
     * @param yields whether the new version must sort as older than any version that other zones have written
     *     concurrently, regardless of timestamps
     */
    CompletableFuture<ObjectVersion> insert(
            Bytes key,
            Consumer<@Nullable ObjectVersion> condition,
            VersionFactory draft,
            boolean yields,
            @Nullable NewData added) {
        if (added == null) {
            return change(key, insertion(key, condition, draft, yields, ""));
        }
        List<ObjectVersion> sent = new ArrayList<>();
        BucketIndex sending = withGuard(() -> guard.get().thenRun(added.data::markSent));
        KeyUpdateAttempt<ObjectVersion> insertion = sending.insertion(
                key,
                condition,
                (order, change) -> {
                    added.data.expectNoFence(change);
                    sent.add(draft.finish(order, change));
                    return sent.getLast();
                },
                yields,
                added.order);
        return change(
                key,
                (stored, row, removedNull) -> sent.isEmpty()
                        ? insertion.run(stored, row, removedNull)
                        : wasApplied(key, sent.getLast(), added.data)
                                .thenCompose(wasApplied -> wasApplied
                                        ? completedFuture(AttemptOutcome.done(sent.getLast()))
                                        : insertion.run(stored, row, removedNull)));
    }

    /** Returns whether a commit has taken effect although it seemed to fail, as after the loss of its reply. */
    private CompletableFuture<Boolean> wasApplied(Bytes key, ObjectVersion sent, UncommittedData data) {
        CellAddress older = BucketIndexEntry.older(sent.order());
        return table.read(key, data.withOwnCells(BucketIndexEntry.CELL, older)).thenApply(cells -> {
            BucketIndexEntry row = BucketIndexEntry.of(stored(cells));
            boolean isCurrent = row != null
                    && (!sent.isImported() && row.current().order().equals(sent.order())
                            || sent.content().blob() != null
                                    && row.current().content().equals(sent.content()));
            boolean wasApplied = isCurrent || !sent.isImported() && cells.containsKey(older) || data.wasReleased(cells);
            if (wasApplied && sent.hasLock()) {
                throw new StoreException("a locked version has been committed, but may not be journaled yet");
            }
            return wasApplied;
        });
    }

    /**
     * Makes one attempt at {@link #insert}, without retries. Serves callers that must build the new version again after
     * a conflict.
     *
     * @param number the number of earlier attempts. After a conflict, this gateway's changes of the key are serialized.
     */
    CompletableFuture<AttemptOutcome<ObjectVersion>> tryInsert(
            Bytes key, Consumer<@Nullable ObjectVersion> condition, VersionFactory draft, int number) {
        KeyUpdateAttempt<ObjectVersion> insertion = insertion(key, condition, draft, false, "");
        return number > 0 || queues.hasQueue(key) ? queues.add(key, () -> once(key, insertion)) : once(key, insertion);
    }

    private KeyUpdateAttempt<ObjectVersion> insertion(
            Bytes key,
            Consumer<@Nullable ObjectVersion> condition,
            VersionFactory draft,
            boolean yields,
            String preferredOrder) {
        return (stored, row, removedNull) -> {
            condition.accept(row == null ? null : row.current());
            RowCompareAndSet change = new RowCompareAndSet(key).expect(BucketIndexEntry.CELL, stored);
            // Cells of the replaced version come first, because the new one may use them again.
            RowCompareAndSet own = new RowCompareAndSet(key);
            ObjectVersion version = draft.finish(nextOrder(row, removedNull, change, yields, preferredOrder), own);
            if (version.isImported()) {
                return insertImported(stored, version, change, own);
            }
            ObjectVersion last = row == null ? null : row.current();
            if (last != null && !(version.isNull() && last.isNull())) {
                change.put(BucketIndexEntry.older(last.order()), ObjectVersion.CODEC.toBytes(last));
            }
            String olderNull = row == null || version.isNull()
                    ? ""
                    : row.current().isNull() ? row.current().order() : row.olderNull();
            return (version.isNull()
                            ? removeNull(stored, change)
                            : CompletableFuture.<@Nullable RecordedVersion>completedFuture(null))
                    .thenCompose(replaced -> {
                        change.addAll(own);
                        change.put(BucketIndexEntry.CELL, new BucketIndexEntry(version, olderNull).toBytes());
                        return commit(VersionChange.insertion(replaced, version, change), version);
                    });
        };
    }

    /** Adds the removal of a key's null version to a change that overwrites it. Returns null if the key has none. */
    private CompletableFuture<@Nullable RecordedVersion> removeNull(@Nullable Bytes stored, RowCompareAndSet change) {
        BucketIndexEntry row = BucketIndexEntry.of(stored);
        if (stored == null
                || row == null
                || !row.current().isNull() && row.olderNull().isEmpty()) {
            return completedFuture(null);
        }
        if (row.current().isNull()) {
            return replace(row.current(), change);
        }
        return older(change.row(), stored, "null").thenCompose(found -> {
            NoncurrentVersionCell old =
                    found instanceof AttemptOutcome.Done<NoncurrentVersionCell>(NoncurrentVersionCell read)
                            ? read
                            : null;
            ObjectVersion oldNull = old == null ? null : old.version();
            // Without it, the commit fails, because the row has changed.
            return old == null || oldNull == null
                    ? completedFuture(null)
                    : replace(oldNull, change.remove(old.cell(), old.stored()));
        });
    }

    /**
     * Replaces the current null version by a new one that takes over its data. Fails with
     * {@link VersionReplacedException} if the current version is no longer {@code old}.
     */
    CompletableFuture<ObjectVersion> replaceKeepingData(
            Bytes key, ObjectVersion old, Consumer<@Nullable ObjectVersion> condition, VersionFactory draft) {
        return change(key, (stored, row, removedNull) -> {
            if (row == null || !row.current().equals(old)) {
                throw new VersionReplacedException();
            }
            condition.accept(old);
            S3Error.OPERATION_ABORTED.throwIf(old.hasLock());
            RowCompareAndSet change = new RowCompareAndSet(key);
            ObjectVersion version = draft.finish(nextOrder(row, removedNull, change, true, ""), change);
            change.replace(BucketIndexEntry.CELL, stored, new BucketIndexEntry(version, "").toBytes());
            return commit(new VersionChange(ObjectChangeKind.CREATED, old, version, List.of(), change), version);
        });
    }

    /** Returns whether a key has all the versions with these sort keys at one moment. */
    CompletableFuture<Boolean> hasAll(Bytes key, List<String> orders) {
        List<CellAddress> wanted = new ArrayList<>(List.of(BucketIndexEntry.CELL));
        orders.forEach(order -> wanted.add(BucketIndexEntry.older(order)));
        return table.read(key, wanted).thenApply(cells -> {
            BucketIndexEntry row = BucketIndexEntry.of(stored(cells));
            String current = row == null ? "" : row.current().order();
            return orders.stream()
                    .allMatch(order -> order.equals(current) || cells.containsKey(BucketIndexEntry.older(order)));
        });
    }

    /**
     * Inserts an imported version by its own sort key, so it may be noncurrent at once. It replaces only an older null
     * version that was imported, too. Fails with PreconditionFailed if any other version has its id or its sort key.
     *
     * @param own the further index entries of the version
     */
    private CompletableFuture<AttemptOutcome<ObjectVersion>> insertImported(
            @Nullable Bytes stored, ObjectVersion version, RowCompareAndSet change, RowCompareAndSet own) {
        Bytes key = change.row();
        BucketIndexEntry row = BucketIndexEntry.of(stored);
        CompletableFuture<@Nullable ObjectVersion> namesake =
                row == null ? CompletableFuture.completedFuture(null) : find(key, version.id(), false);
        return namesake.thenCompose(old -> {
            S3Error.PRECONDITION_FAILED.throwIf(
                    row != null && row.current().order().equals(version.order())
                            || old != null
                                    && !(old.isNull()
                                            && old.isImported()
                                            && version.order().compareTo(old.order()) < 0),
                    "Another version has been written in its place.");
            BucketIndexEntry rest = old == null || row == null ? row : row.withoutNull(old, change);
            return overrideTombstone(version, change)
                    .thenCompose(unused -> old == null
                            ? CompletableFuture.<@Nullable RecordedVersion>completedFuture(null)
                            : replace(old, change))
                    .thenCompose(replaced -> {
                        change.expect(BucketIndexEntry.older(version.order()), null)
                                .addAll(own);
                        Bytes entry = BucketIndexEntry.withVersion(rest, version, change)
                                .toBytes();
                        // The value must change, so that a concurrent removal of the current version sees this one.
                        Bytes nonce = row == null
                                ? Bytes.EMPTY
                                : Bytes.ofHex(names.unique().substring(16));
                        change.put(BucketIndexEntry.CELL, Bytes.concat(List.of(entry, nonce)));
                        return commit(VersionChange.insertion(replaced, version, change), version);
                    });
        });
    }

    /** Fails with PreconditionFailed if other zones would let an earlier deletion win over an imported version. */
    private CompletableFuture<Void> overrideTombstone(ObjectVersion version, RowCompareAndSet change) {
        MultisiteCallbacks.SyncLogWriter journal = journals.get();
        if (journal == null) {
            return CompletableFuture.allOf();
        }
        CellAddress cell = new CellAddress(TableSection.REMOVED, Bytes.of(version.id()));
        return table.read(change.row(), List.of(cell)).thenAccept(cells -> {
            Bytes removal = cells.get(cell);
            S3Error.PRECONDITION_FAILED.throwIf(
                    removal != null && journal.removedOrder(removal).compareTo(version.order()) <= 0,
                    "The version has been deleted here.");
            change.expect(cell, removal);
        });
    }

    /**
     * Deletes one version, or the current one of a bucket without versions if {@code id} is null.
     *
     * @param condition gets the version, or null if it does not exist, and throws to refuse the change
     */
    CompletableFuture<DeleteResult> delete(
            Bytes key, @Nullable String id, RequiredVersionPosition rank, Consumer<@Nullable ObjectVersion> condition) {
        return retrying(
                key,
                isFirst -> table.readHead(key).thenCompose(head -> {
                    Bytes stored = head.current();
                    BucketIndexEntry row = BucketIndexEntry.of(stored);
                    if (stored == null || row == null) {
                        condition.accept(null);
                        return CompletableFuture.completedFuture(AttemptOutcome.done(new DeleteResult(null, null)));
                    }
                    RowCompareAndSet change = new RowCompareAndSet(key).expect(BucketIndexEntry.CELL, stored);
                    if (id == null || row.current().id().equals(id)) {
                        condition.accept(row.current());
                        if (id == null
                                && (!row.current().isNull() || row.current().hasLock())) {
                            // The request began before versioning was enabled, and must not delete a version
                            // permanently.
                            throw S3Error.OPERATION_ABORTED.exception();
                        }
                        return deleteCurrent(row, head.noncurrent(), rank, change);
                    }
                    S3Error.PRECONDITION_FAILED.throwIf(rank == RequiredVersionPosition.ONLY);
                    return older(key, stored, id)
                            .thenCompose(read -> read.andThen(found -> {
                                ObjectVersion version = found.version();
                                condition.accept(version);
                                if (version == null) {
                                    return CompletableFuture.completedFuture(
                                            AttemptOutcome.done(new DeleteResult(null, null)));
                                }
                                change.remove(found.cell(), found.stored());
                                if (version.isNull()) {
                                    change.put(
                                            BucketIndexEntry.CELL, new BucketIndexEntry(row.current(), "").toBytes());
                                }
                                return remove(version, change);
                            }));
                }));
    }

    /** Removes the current version. The next older one takes its place. */
    private CompletableFuture<AttemptOutcome<DeleteResult>> deleteCurrent(
            BucketIndexEntry row, List<Table.Entry> older, RequiredVersionPosition rank, RowCompareAndSet change) {
        S3Error.PRECONDITION_FAILED.throwIf(
                rank == RequiredVersionPosition.OLDER || rank == RequiredVersionPosition.ONLY && !older.isEmpty());
        BucketIndexEntry rest = row.withoutCurrent(new Table.Page(older, false), change);
        change.set(BucketIndexEntry.CELL, rest == null ? null : rest.toBytes());
        return remove(row.current(), change);
    }

    private CompletableFuture<AttemptOutcome<DeleteResult>> remove(ObjectVersion version, RowCompareAndSet change) {
        return forget(version, change)
                .thenCompose(
                        removed -> commit(VersionChange.removal(removed, change), new DeleteResult(version, null)));
    }

    /** Changes a version's metadata. Fails with NoSuchKey or NoSuchVersion if it does not exist. */
    CompletableFuture<ObjectVersion> update(Bytes key, @Nullable String id, MetadataEdit edit) {
        return update(key, id, edit, List.of());
    }

    /**
     * Changes a version like {@link #update(Bytes, String, MetadataEdit)}, and releases blobs that the edit replaces.
     */
    CompletableFuture<ObjectVersion> update(Bytes key, @Nullable String id, MetadataEdit edit, List<BlobRef> released) {
        return change(key, updating(key, id, released, edit));
    }

    /**
     * Changes the current version. The first attempt needs no read, because it expects what the caller has just found.
     */
    CompletableFuture<ObjectVersion> updateCurrent(Bytes key, ObjectVersion found, MetadataEdit edit) {
        KeyUpdateAttempt<ObjectVersion> attempt = updating(key, null, List.of(), edit);
        BucketIndexEntry row = new BucketIndexEntry(found, "");
        return retrying(
                key,
                isFirst -> isFirst
                        ? FutureFailures.attempt(() -> attempt.run(row.toBytes(), row, null))
                        : once(key, attempt));
    }

    private KeyUpdateAttempt<ObjectVersion> updating(
            Bytes key, @Nullable String id, List<BlobRef> released, MetadataEdit edit) {
        return (stored, row, removedNull) -> {
            RowCompareAndSet change = new RowCompareAndSet(key).expect(BucketIndexEntry.CELL, stored);
            if (row != null && (id == null || row.current().id().equals(id))) {
                ObjectVersion edited = edit(row.current(), edit, change);
                change.put(BucketIndexEntry.CELL, new BucketIndexEntry(edited, row.olderNull()).toBytes());
                return commit(
                        new VersionChange(ObjectChangeKind.UPDATED, row.current(), edited, released, change), edited);
            }
            if (stored == null || id == null) {
                throw new S3Exception(id == null ? S3Error.NO_SUCH_KEY : S3Error.NO_SUCH_VERSION);
            }
            return older(key, stored, id)
                    .thenCompose(read -> read.andThen(found -> {
                        ObjectVersion version = S3Error.NO_SUCH_VERSION.throwIfNull(found.version());
                        ObjectVersion edited = edit(version, edit, change);
                        change.replace(found.cell(), found.stored(), ObjectVersion.CODEC.toBytes(edited));
                        return commit(
                                new VersionChange(ObjectChangeKind.UPDATED, version, edited, released, change), edited);
                    }));
        };
    }

    /**
     * Returns the sort key for a new version of an object, which sorts as newer than the current version. In a
     * multisite zone it also sorts as newer than the tombstone of a deleted null version. Otherwise other zones would
     * let that deletion win.
     */
    private String nextOrder(
            @Nullable BucketIndexEntry row,
            @Nullable Bytes removedNull,
            RowCompareAndSet change,
            boolean yields,
            String preferred) {
        MultisiteCallbacks.SyncLogWriter journal = journals.get();
        String last = row == null ? "" : row.current().order();
        if (journal != null) {
            change.expect(MultisiteCallbacks.REMOVED_NULL, removedNull);
            String removed = removedNull == null ? last : journal.removedOrder(removedNull);
            last = last.isEmpty() || removed.compareTo(last) < 0 ? removed : last;
        }
        if (journal != null && yields && !last.isEmpty()) {
            return names.orderJustAfter(last);
        }
        return !preferred.isEmpty() && (last.isEmpty() || preferred.compareTo(last) < 0)
                ? preferred
                : names.order(last);
    }

    private ObjectVersion edit(ObjectVersion version, MetadataEdit edit, RowCompareAndSet change) {
        ObjectVersion edited = edit.apply(version, change);
        MultisiteCallbacks.SyncLogWriter journal = journals.get();
        return journal == null ? edited : journal.stamp(version, edited);
    }

    /** Returns a version with its list of parts, if it has one. Fails like {@link #body}. */
    CompletableFuture<RecordedVersion> recorded(Bytes key, ObjectVersion version) {
        return (version.content().place() == DataLayout.PARTS ? body(key, version) : completedFuture(Bytes.EMPTY))
                .thenApply(parts -> new RecordedVersion(version, parts));
    }

    /** Returns the newest version of a key that passes a test, or null. Reads all of its versions if there is none. */
    CompletableFuture<@Nullable ObjectVersion> search(Bytes key, Predicate<ObjectVersion> test) {
        return AsyncLoop.<Bytes, Optional<ObjectVersion>>iterate(
                        Bytes.EMPTY,
                        column -> table.scanVersions(key, column, SEARCHED_VERSIONS)
                                .thenApply(page -> {
                                    Optional<ObjectVersion> found = page.entries().stream()
                                            .filter(entry -> entry.row().equals(key))
                                            .map(entry -> ObjectVersion.CODEC.fromBytes(entry.value()))
                                            .filter(test)
                                            .findFirst();
                                    ScanPosition next = page.next();
                                    return found.isPresent()
                                                    || next == null
                                                    || !next.row().equals(key)
                                            ? LoopStep.last(found)
                                            : LoopStep.next(next.column());
                                }))
                .thenApply(found -> found.orElse(null));
    }

    /** Returns the parts of a version that was uploaded in parts. */
    CompletableFuture<List<UploadedPart>> parts(Bytes key, ObjectVersion version) {
        return body(key, version).thenApply(UploadedPart::all);
    }

    /**
     * Reads a version's inline data or its list of parts from the bucket index. Fails with
     * {@link VersionReplacedException} if the version has been overwritten or deleted.
     */
    CompletableFuture<Bytes> body(Bytes key, ObjectVersion version) {
        Bytes known = version.content().body();
        return known != null
                ? CompletableFuture.completedFuture(known)
                : findBody(key, version).thenApply(value -> {
                    if (value == null) {
                        throw new VersionReplacedException();
                    }
                    return value;
                });
    }

    /**
     * Reads a version's inline data or its list of parts. Returns null if the version has been overwritten or deleted.
     * Also reads the key's index entry to detect an overwrite, because a new null version stores its data at the same
     * address as the old one.
     */
    private CompletableFuture<@Nullable Bytes> findBody(Bytes key, ObjectVersion version) {
        CellAddress cell = BucketIndexEntry.body(version);
        return table.read(key, List.of(BucketIndexEntry.CELL, cell)).thenApply(cells -> {
            BucketIndexEntry row = BucketIndexEntry.of(cells.get(BucketIndexEntry.CELL));
            return row != null && row.hasBodyOf(version) ? cells.get(cell) : null;
        });
    }

    /**
     * Adds the removal of an overwritten null version's data to a bucket index update. Fails with OperationAborted if
     * the version has an Object Lock. That can happen only to a request that began before Object Lock was enabled on
     * the bucket.
     */
    private CompletableFuture<@Nullable RecordedVersion> replace(ObjectVersion version, RowCompareAndSet change) {
        S3Error.OPERATION_ABORTED.throwIf(version.hasLock());
        return forget(version, change).thenApply(removed -> removed);
    }

    /** Adds the removal of a version's further entries to a change, and reads its list of parts if it has one. */
    private CompletableFuture<RecordedVersion> forget(ObjectVersion version, RowCompareAndSet change) {
        BucketIndexEntry.forget(version, change);
        return version.content().place() != DataLayout.PARTS
                ? completedFuture(new RecordedVersion(version, Bytes.EMPTY))
                // Without the list, the commit fails, because the row has changed.
                : findBody(change.row(), version)
                        .thenApply(parts -> new RecordedVersion(version, parts == null ? Bytes.EMPTY : parts));
    }

    /** Adds a garbage collection entry for blobs that no version has had to a change. */
    void discard(List<BlobRef> blobs, String source, RowCompareAndSet change) {
        new GarbageEntry(names.steadyNow().plus(garbageDelay), blobs, source).addTo(change);
    }

    /** Returns a view whose commits must pass another guard first. */
    BucketIndex guardedBy(Supplier<CompletableFuture<Void>> other) {
        return withGuard(() -> other.get().thenCompose(unused -> guard.get()));
    }

    private BucketIndex withGuard(Supplier<CompletableFuture<Void>> other) {
        return new BucketIndex(table, queues, names, garbageDelay, steps, journals, other);
    }

    /** Commits a change like {@link Table#commit}, unless the guard fails. */
    CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return guard.get().thenCompose(unused -> table.commit(change));
    }

    private <T> CompletableFuture<AttemptOutcome<T>> commit(VersionChange change, T result) {
        return steps.commit(change, this::commit).thenApply(held -> AttemptOutcome.doneIf(held, result));
    }

    /**
     * Runs a read-modify-write of an object key's index entries, and retries after conflicts. After a conflict, this
     * gateway queues its updates of that key, so that no update starves.
     */
    private <T> CompletableFuture<T> change(Bytes key, KeyUpdateAttempt<T> attempt) {
        return retrying(key, isFirst -> once(key, attempt));
    }

    /** @param attempt gets true unless the key has had a conflict */
    private <T> CompletableFuture<T> retrying(
            Bytes key, Function<Boolean, CompletableFuture<AttemptOutcome<T>>> attempt) {
        Supplier<CompletableFuture<T>> queued = () -> queues.add(key, () -> repeat(number -> attempt.apply(false)));
        return queues.hasQueue(key)
                ? queued.get()
                : attempt.apply(true)
                        .thenCompose(first -> first instanceof AttemptOutcome.Done<T>(T result)
                                ? completedFuture(result)
                                : queued.get());
    }

    private <T> CompletableFuture<AttemptOutcome<T>> once(Bytes key, KeyUpdateAttempt<T> attempt) {
        boolean isAlone = journals.get() == null;
        return table.read(
                        key,
                        isAlone
                                ? List.of(BucketIndexEntry.CELL)
                                : List.of(BucketIndexEntry.CELL, MultisiteCallbacks.REMOVED_NULL))
                .thenCompose(cells -> attempt.run(
                        stored(cells),
                        BucketIndexEntry.of(stored(cells)),
                        isAlone ? null : cells.get(MultisiteCallbacks.REMOVED_NULL)));
    }

    /** Retries a change until it commits. Fails with OperationAborted after {@link #MAX_ATTEMPTS} attempts. */
    static <T> CompletableFuture<T> repeat(IntFunction<CompletableFuture<AttemptOutcome<T>>> attempt) {
        return AsyncLoop.retry(number -> {
            S3Error.OPERATION_ABORTED.throwIf(number == MAX_ATTEMPTS);
            return attempt.apply(number);
        });
    }

    private static @Nullable Bytes stored(Map<CellAddress, Bytes> cells) {
        return cells.get(BucketIndexEntry.CELL);
    }
}
