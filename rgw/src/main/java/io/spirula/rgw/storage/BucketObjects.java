package io.spirula.rgw.storage;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.crypt.ChunkCipher;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.keyring.KeySet;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.message.VersionReplacedException;
import io.spirula.rgw.pack.PackSlot;
import io.spirula.rgw.storage.ObjectVersion.DataLayout;
import io.spirula.rgw.storage.ObjectVersion.DataLocation;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.WorkerPool;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * The storage operations on one bucket's objects: reading, writing, listing and deleting versions. Enforces quotas, but
 * does not authorize requests.
 */
public final class BucketObjects {
    private final ObjectStorage storage;
    private final ObjectDataContext store;
    private final Bucket bucket;
    private final BucketIndex index;
    private final @Nullable User sender;
    private @Nullable Origin origin;

    /**
     * The place in its key's history that an imported version had at its source.
     *
     * @param order the sort key, as {@link ObjectVersion} describes it
     */
    public record Origin(String order, boolean isNull, boolean deleteMarker, Instant modified) {}

    /**
     * The result of a deletion: the version that is gone and the delete marker that was added, each if there is one.
     */
    public record DeleteResult(
            @Nullable ObjectVersion removed, @Nullable ObjectVersion marker) {}

    /** A precondition for deleting a version: its position among the versions of its key. */
    public enum RequiredVersionPosition {
        ANY,
        /** The version must be noncurrent. */
        OLDER,
        /** The version must be the only one of its key. */
        ONLY
    }

    /**
     * @param sender the requesting user, if already loaded; the quota check uses it instead of reading the bucket's
     *     owner again
     */
    BucketObjects(
            ObjectStorage storage, ObjectDataContext store, Bucket bucket, BucketIndex index, @Nullable User sender) {
        this.storage = storage;
        this.store = store;
        this.bucket = bucket;
        this.index = index;
        this.sender = sender;
    }

    /**
     * Returns a view for storing one imported version, by {@link #put} or as a multipart upload. The version must have
     * the attribute {@link ObjectAttributeNames#IMPORTED}. It never replaces a version that a client has written.
     */
    public BucketObjects importing(Origin from) {
        BucketObjects view = new BucketObjects(storage, store, bucket, index, sender);
        view.origin = from;
        return view;
    }

    /**
     * Returns a view that runs a check before each commit, which fails if the check does. The check follows the read of
     * the key's current version, and the commit expects that version. So no change that has passed the check overwrites
     * one that came after the check.
     */
    public BucketObjects requiring(Supplier<CompletableFuture<Void>> check) {
        BucketObjects view = new BucketObjects(storage, store, bucket, index.guardedBy(check), sender);
        view.origin = origin;
        return view;
    }

    /** Returns whether a key has all the versions with these sort keys. */
    public CompletableFuture<Boolean> hasVersions(Bytes key, List<String> orders) {
        return index.hasAll(key, orders);
    }

    /** Returns a version, or the current one if {@code versionId} is null. Returns null if it does not exist. */
    public CompletableFuture<@Nullable ObjectVersion> find(Bytes key, @Nullable String versionId) {
        return index.find(key, versionId, false);
    }

    /** Returns the version that the completion of a multipart upload has created, or null if it does not exist. */
    public CompletableFuture<@Nullable ObjectVersion> findCompleted(Bytes key, String uploadId) {
        return index.search(key, version -> uploadId.equals(version.attribute(ObjectAttributeNames.UPLOAD)));
    }

    /** Finds a version as {@link #find} does, and fetches its inline data, if any, in the same read. */
    public CompletableFuture<@Nullable ObjectVersion> findWithData(Bytes key, @Nullable String versionId) {
        return index.find(key, versionId, true);
    }

    /**
     * Stores a new version with the bytes of a stream.
     *
     * @param condition is called with the key's current version, or null, before the commit; throws to reject the write
     */
    public CompletableFuture<ObjectVersion> put(
            Bytes key, NewObjectMetadata draft, ByteSource body, Consumer<@Nullable ObjectVersion> condition) {
        return put(key, draft, body, condition, false);
    }

    /**
     * Stores a new current version.
     *
     * @param yields whether concurrent writes in other zones win over it, as they must over a copy of its predecessor
     */
    public CompletableFuture<ObjectVersion> put(
            Bytes key,
            NewObjectMetadata draft,
            ByteSource body,
            Consumer<@Nullable ObjectVersion> condition,
            boolean yields) {
        DataKey dataKey = draft.key();
        ChunkCipher cipher = dataKey == null ? null : dataKey.cipher("");
        long length = draft.expectedLength();
        return counted(
                1,
                length,
                upload -> writer(key, draft.storageClass(), upload.limit(body), cipher)
                        .write(
                                length,
                                inlineBytes(draft.storageClass()),
                                data -> insert(key, draft, data, condition, yields)));
    }

    private int inlineBytes(String storageClass) {
        return BlobWriter.inlineBytes(
                store.driver().stripeBytes(store.placement().place(storageClass)));
    }

    /**
     * Stores a new current version that shares the data of another one. The result is empty, and nothing is changed, if
     * the source is small, lies in another pool or has too many copies. Fails with {@link VersionReplacedException} if
     * the source is gone.
     *
     * @param draft has the source's data key, if that is encrypted
     */
    public CompletableFuture<Optional<ObjectVersion>> putShared(
            Bytes key,
            NewObjectMetadata draft,
            RecordedVersion source,
            Consumer<@Nullable ObjectVersion> condition,
            boolean yields) {
        ObjectVersion original = source.version();
        SharedCopy shared = share(source, SharedData.withShares(source.blobs()));
        return ifShared(
                shared,
                draft.storageClass(),
                () -> counted(1, original.size(), upload -> {
                    RecordedVersion data = source.moved(draft.storageClass(), shared.blobs());
                    Map<String, String> attributes = draft.attributes().apply(original.etag());
                    BucketIndex.VersionFactory factory = (order, change) -> {
                        ObjectVersion version = version(
                                order,
                                draft,
                                attributes,
                                original.size(),
                                original.etag(),
                                data.version().content().withoutBody());
                        new RecordedVersion(version, data.body()).addBody(change);
                        return version;
                    };
                    ObjectVersion planned = plan(key, factory);
                    return shared.commit(
                            bucket.id(),
                            key,
                            new RecordedVersion(planned, data.body()),
                            uncommitted -> insert(key, condition, factory, yields, planned, uncommitted));
                }));
    }

    /**
     * Returns a version with its list of parts, if it has one. Fails with {@link VersionReplacedException} if it is
     * gone.
     */
    public CompletableFuture<RecordedVersion> recorded(Bytes key, ObjectVersion version) {
        return index.recorded(key, version);
    }

    /**
     * Returns a version like {@link #recorded}, for a copy that shares its data. The journal then has the list of its
     * blobs, without which an older shard would take them for those of an unfinished upload.
     */
    public CompletableFuture<RecordedVersion> shareable(Bytes key, ObjectVersion version) {
        Instant start = index.names().steadyNow();
        List<VersionName> name = List.of(new VersionName(key, version.name()));
        return version.content().place() != DataLayout.PARTS
                ? recorded(key, version)
                : VersionState.read(index.table(), name).thenCompose(states -> {
                    RecordedVersion now = states.getFirst().recorded();
                    if (now == null || !now.version().order().equals(version.order())) {
                        throw new VersionReplacedException();
                    }
                    boolean waits =
                            states.getFirst().mark() != null && now.blobs().size() > 1;
                    return storage.journalNow(bucket.id(), waits ? name : List.of(), start)
                            .thenApply(x -> new RecordedVersion(version, now.body()));
                });
    }

    /** Waits until no rebuild of the index can undo the present state of a version. */
    public CompletableFuture<Void> journalNow(Bytes key, ObjectVersion version) {
        return storage.journalNow(bucket.id(), List.of(new VersionName(key, version.name())));
    }

    WorkerPool workers() {
        return store.workers();
    }

    SharedCopy share(RecordedVersion source, List<BlobRef> ranges) {
        return new SharedCopy(store, index.names(), source.blobs(), ranges);
    }

    <T> CompletableFuture<Optional<T>> ifShared(
            SharedCopy copy, String storageClass, Supplier<CompletableFuture<T>> commit) {
        requireSpace(storageClass);
        return copy.isWorthwhile(store.placement().place(storageClass))
                .thenCompose(shares -> shares
                        ? storage.requireJournal(bucket.id())
                                .thenCompose(x -> commit.get())
                                .thenApply(Optional::of)
                        : completedFuture(Optional.empty()));
    }

    /**
     * Overwrites the current null version like {@link #put}, but keeps its data where it is. The bucket's versioning
     * must not be enabled. Fails with {@link VersionReplacedException} if the version has changed since it was read.
     */
    public CompletableFuture<ObjectVersion> replaceMetadata(
            Bytes key, ObjectVersion old, NewObjectMetadata draft, Consumer<@Nullable ObjectVersion> condition) {
        Map<String, String> attributes = draft.attributes().apply(old.etag());
        // A slot belongs to one version, so the new one takes the body back to the index.
        CompletableFuture<Bytes> unpacked = old.content().slot() == null
                ? completedFuture(Bytes.EMPTY)
                : admitSmall(draft).thenCompose(unused -> smallBody(key, old));
        return unpacked.thenCompose(body -> index.replaceKeepingData(key, old, condition, (order, change) -> {
            if (!body.isEmpty()) {
                change.put(BucketIndexEntry.body(old), body);
            }
            return version(
                    order,
                    draft,
                    attributes,
                    old.size(),
                    old.etag(),
                    old.unpacked().content());
        }));
    }

    private CompletableFuture<Void> admitSmall(NewObjectMetadata draft) {
        return storage.packAdmission()
                .awaitRoom(draft.storageClass())
                .thenAccept(hasRoom ->
                        S3Error.SLOW_DOWN.throwIf(!hasRoom, "Too many small objects wait for the data pool."));
    }

    /**
     * Returns the body of a {@linkplain ObjectVersion#isSmall small} version as it is stored, without decrypting it.
     * Fails with {@link VersionReplacedException} if the version is gone.
     */
    public CompletableFuture<Bytes> smallBody(Bytes key, ObjectVersion version) {
        return new ObjectDataReader(store, index, storage.downloads(), storage.packedBodies(), bucket.table())
                .smallBody(key, version);
    }

    /** Runs a write with its object count and size reserved against the quotas; see {@link QuotaEnforcer#upload}. */
    <T> CompletableFuture<T> counted(int objects, long size, QuotaEnforcer.QuotaReservedWriteAction<T> storing) {
        return storage.awaitRoom(bucket.id()).thenCompose(hasRoom -> {
            S3Error.SLOW_DOWN.throwIf(!hasRoom, "Too many changes wait for the journal of the bucket's index.");
            return storage.quotas().upload(bucket, sender, objects, size, storing);
        });
    }

    /** Returns the runner of background tasks, which logs and counts their failures. */
    public BackgroundTasks background() {
        return store.background();
    }

    /**
     * Checks that the bucket index and a storage class have space for a new object.
     *
     * @throws StoreException.Full if the bucket's index or the storage class is full
     */
    void requireSpace(String storageClass) {
        store.driver().requireSpace(bucket.table(), store.placement().place(storageClass));
    }

    BlobWriter writer(Bytes key, String storageClass, ByteSource body, @Nullable ChunkCipher cipher) {
        requireSpace(storageClass);
        return new BlobWriter(
                store, storage.reservations(), index.names(), bucket.id(), key, storageClass, body, cipher);
    }

    private CompletableFuture<ObjectVersion> insert(
            Bytes key,
            NewObjectMetadata draft,
            BlobWriter.WriteResult data,
            Consumer<@Nullable ObjectVersion> condition,
            boolean yields) {
        Map<String, String> attributes = draft.attributes().apply(data.md5());
        String etag = draft.etag() == null ? data.md5() : draft.etag();
        BlobWriter.ReceivedBlob blob = data.blob();
        DataLocation content =
                blob != null ? DataLocation.of(blob.ref()) : data.size() == 0 ? DataLocation.NONE : DataLocation.INLINE;
        BucketIndex.VersionFactory factory = (order, change) -> {
            ObjectVersion version = version(order, draft, attributes, data.size(), etag, content);
            new RecordedVersion(version, data.inline()).addBody(change);
            return version;
        };
        if (blob == null) {
            return admitSmall(draft).thenCompose(unused -> index.insert(key, condition, factory, yields, null));
        }
        ObjectVersion planned = plan(key, factory);
        return blob.finish(planned)
                .thenCompose(uncommitted -> insert(key, condition, factory, yields, planned, uncommitted));
    }

    /** Returns the version that a key gets unless another write comes first. */
    private ObjectVersion plan(Bytes key, BucketIndex.VersionFactory factory) {
        return factory.finish(index.names().order(""), new RowCompareAndSet(key));
    }

    private CompletableFuture<ObjectVersion> insert(
            Bytes key,
            Consumer<@Nullable ObjectVersion> condition,
            BucketIndex.VersionFactory factory,
            boolean yields,
            ObjectVersion planned,
            UncommittedData data) {
        return index.insert(
                key,
                condition,
                (order, change) -> {
                    ObjectVersion version = factory.finish(order, change);
                    if (!version.name().equals(planned.name())
                            && store.driver().repair().isPresent()) {
                        // The journal gets a tombstone for the version that the data has recorded.
                        new VersionName(key, planned.name()).mark(change, index.names());
                    }
                    return order.equals(planned.order()) ? version.modifiedAt(planned.modified()) : version;
                },
                yields,
                new BucketIndex.NewData(data, origin == null ? planned.order() : ""));
    }

    ObjectVersion version(
            String order,
            NewObjectMetadata draft,
            Map<String, String> attributes,
            long size,
            String etag,
            DataLocation content) {
        Origin place = origin != null
                ? origin
                : new Origin(
                        order,
                        bucket.versioning() != Versioning.ENABLED,
                        false,
                        index.names().now());
        return new ObjectVersion(
                place.order,
                place.isNull,
                place.deleteMarker,
                place.modified,
                size,
                etag,
                draft.owner(),
                draft.storageClass(),
                draft.acl(),
                draft.headers(),
                WrappedDataKey.rewrapped(
                        attributes, storage.ringKeys().known()), // A long upload can outlast a rotation.
                content);
    }

    /**
     * Returns a range of a version's data.
     *
     * @param dataKey decrypts the data; null if it is not encrypted
     */
    public CompletableFuture<ByteSource> read(
            Bytes key, ObjectVersion version, @Nullable DataKey dataKey, long from, long length) {
        if ((dataKey != null) != (version.attribute(ObjectAttributeNames.ENCRYPTION) != null)) {
            throw new IllegalArgumentException("encrypted data needs its key");
        }
        return new ObjectDataReader(store, index, storage.downloads(), storage.packedBodies(), bucket.table())
                .read(key, version, dataKey, from, length);
    }

    /** Returns the parts of a version, or an empty list if it was not uploaded in parts. */
    public CompletableFuture<List<UploadedPart>> parts(Bytes key, ObjectVersion version) {
        return version.content().place() == DataLayout.PARTS
                ? index.parts(key, version)
                : CompletableFuture.completedFuture(List.of());
    }

    /**
     * Deletes a version, or adds a delete marker if {@code versionId} is null and the bucket is versioned. A marker
     * that hides an object is exempt from quotas; any other marker is omitted if it would exceed a quota.
     *
     * @param condition gets the version that the deletion concerns, or null if it does not exist
     */
    public CompletableFuture<DeleteResult> delete(
            Bytes key, @Nullable String versionId, String user, Consumer<@Nullable ObjectVersion> condition) {
        return delete(key, versionId, user, condition, false);
    }

    /**
     * Deletes the current version of an object for a lifecycle expiration. If another zone has written a version
     * concurrently, that version wins over the new delete marker.
     */
    public CompletableFuture<DeleteResult> expire(Bytes key, Consumer<@Nullable ObjectVersion> condition) {
        return delete(key, null, bucket.owner(), condition, true);
    }

    private CompletableFuture<DeleteResult> delete(
            Bytes key,
            @Nullable String versionId,
            String user,
            Consumer<@Nullable ObjectVersion> condition,
            boolean yields) {
        if (versionId != null || bucket.versioning() == Versioning.OFF) {
            return index.delete(key, versionId, RequiredVersionPosition.ANY, condition);
        }
        NewObjectMetadata marker = new NewObjectMetadata(user, "STANDARD", 0, Bytes.EMPTY, Map.of(), Map::of);
        BucketIndex.VersionFactory draft = (order, change) ->
                version(order, marker, Map.of(), 0, "", DataLocation.NONE).asDeleteMarker();
        Function<Consumer<@Nullable ObjectVersion>, CompletableFuture<DeleteResult>> mark = check ->
                index.insert(key, check, draft, yields, null).thenApply(version -> new DeleteResult(null, version));
        return mark.apply(condition.andThen(this::requireEffect))
                .exceptionallyCompose(FutureFailures.on(
                        RedundantDeleteMarkerException.class, () -> ifQuotasAdmit(() -> mark.apply(condition))));
    }

    /**
     * Throws {@link RedundantDeleteMarkerException} if a new delete marker would hide no object. While versioning is
     * suspended, a marker on top of another one is still written, because it replaces the key's older null version.
     */
    private void requireEffect(@Nullable ObjectVersion current) {
        if (current == null || current.deleteMarker() && bucket.versioning() == Versioning.ENABLED) {
            throw new RedundantDeleteMarkerException();
        }
    }

    /**
     * Runs {@code mark}, which adds a delete marker to a key that has no current object. If the marker would exceed a
     * quota, omits it and still succeeds, because the key already appears deleted.
     */
    private CompletableFuture<DeleteResult> ifQuotasAdmit(Supplier<CompletableFuture<DeleteResult>> mark) {
        return storage.quotas()
                .upload(bucket, sender, 1, 0, upload -> mark.get())
                .exceptionallyCompose(
                        error -> Futures.cause(error) instanceof S3Exception e && e.error() == S3Error.QUOTA_EXCEEDED
                                ? CompletableFuture.completedFuture(new DeleteResult(null, null))
                                : CompletableFuture.failedFuture(error));
    }

    /** Aborts the insertion of a delete marker because the key has no current object that the marker would hide. */
    private static final class RedundantDeleteMarkerException extends RuntimeException {}

    /**
     * Deletes a version permanently. Fails with PreconditionFailed if its position among the key's versions no longer
     * matches {@code rank}.
     */
    public CompletableFuture<DeleteResult> deleteVersion(
            Bytes key, String versionId, RequiredVersionPosition rank, Consumer<@Nullable ObjectVersion> condition) {
        return index.delete(key, versionId, rank, condition);
    }

    /**
     * Updates a version's metadata, such as its tags or ACL. Fails with NoSuchKey or NoSuchVersion if it does not
     * exist.
     */
    public CompletableFuture<ObjectVersion> update(
            Bytes key, @Nullable String versionId, UnaryOperator<ObjectVersion> edit) {
        return index.update(key, versionId, (version, change) -> edit.apply(version));
    }

    /** Updates the current version like {@link #update}, and saves a read if that is still the one that was found. */
    public CompletableFuture<ObjectVersion> updateCurrent(
            Bytes key, ObjectVersion found, UnaryOperator<ObjectVersion> edit) {
        return index.updateCurrent(key, found, (version, change) -> edit.apply(version));
    }

    /** Wraps a version's data key with the primary key, if the version exists. Events and other zones are not told. */
    public CompletableFuture<Void> rewrap(Bytes key, String versionId, KeySet keys) {
        return storage.unobservedIndex(bucket)
                .update(key, versionId, (version, change) -> WrappedDataKey.rewrapped(version, keys))
                .thenAccept(x -> {})
                .exceptionallyCompose(
                        error -> Futures.cause(error) instanceof S3Exception e && e.error() == S3Error.NO_SUCH_VERSION
                                ? CompletableFuture.allOf()
                                : CompletableFuture.failedFuture(error));
    }

    /**
     * Moves a version's data to another storage class. Fails with PreconditionFailed or OperationAborted if the version
     * has changed since it was read.
     */
    public CompletableFuture<ObjectVersion> transition(Bytes key, ObjectVersion version, String storageClass) {
        PackSlot slot = version.content().slot();
        // An unpacked version may have been packed since it was read.
        String place = slot == null
                ? store.placement().place(version.storageClass())
                : slot.pack().place();
        return !version.isSmall()
                        || store.driver().isSamePool(place, store.placement().place(storageClass))
                ? mover(key).transition(index, version, storageClass)
                // The packer takes it from the index to the other pool.
                : smallBody(key, version)
                        .thenCompose(body -> index.update(key, version.id(), (current, change) -> {
                            S3Error.PRECONDITION_FAILED.throwUnless(
                                    current.order().equals(version.order())
                                            && current.storageClass().equals(version.storageClass()));
                            new RecordedVersion(current, body).addBody(change);
                            return current.moved(
                                    storageClass, current.unpacked().content());
                        }));
    }

    /** Returns a mover for one move of blobs that belong to a key. */
    public BlobMover mover(Bytes key) {
        return new BlobMover(storage, store, storage.unobservedIndex(bucket), bucket.id(), key);
    }

    public CompletableFuture<ObjectListing> list(ObjectListing.Query range) {
        return ObjectListing.objects(index.table(), range);
    }

    public CompletableFuture<ObjectListing> listVersions(ObjectListing.Query range) {
        return ObjectListing.versions(index.table(), range);
    }

    /** Returns the multipart uploads of this bucket. */
    public MultipartUploads uploads() {
        return new MultipartUploads(this, bucket.id(), index);
    }

    /** Returns the bucket's usage. */
    public CompletableFuture<StorageUsage> usage() {
        return index.table().counters().thenApply(StorageUsage::of);
    }
}
