package io.spirula.rgw.lifecycle;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.lifecycle.LifecycleConfiguration.Action;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationLog;
import io.spirula.rgw.s3.lock.ObjectLock;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NotificationEventCause;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Applies the lifecycle rules of one bucket to all its object versions and multipart uploads, page by page. The rules
 * are reloaded for each page.
 *
 * <p>The next listing page is read before the versions on the current page are deleted, for two reasons. The listing
 * continues after the last of these versions. And the next page shows whether the last object has further versions.
 */
final class BucketLifecyclePass {
    private static final int PAGE = 1000;

    /**
     * The bound on the work for one listing page: the number of entries multiplied by the length of the lifecycle
     * configuration in characters. It limits how long one task occupies the reactor.
     */
    private static final int STEP_CHARS = 20_000_000;

    /** The current version, and the most noncurrent ones that a rule can retain. */
    private static final int MAX_KEPT = 101;

    /** The number of objects that are changed at the same time. */
    private static final int CONCURRENT = 16;

    private static final NotificationEventCause CAUSE =
            new NotificationEventCause("", "", "", "LifecycleTransition", "LifecycleExpiration");

    private final GatewayMetadata metadata;
    private final ObjectStorage storage;
    private final IdGenerator ids;
    private final BackgroundTasks background;
    private final Duration day;
    private final LifecycleWorker.BucketPassLease lease;
    private Bucket bucket;
    private Instant arrivedUntil = Instant.MIN;

    /**
     * The key of the last version visited. The next two fields hold that version's modification time and the number of
     * the key's versions so far.
     */
    private Bytes key = Bytes.EMPTY;

    private Instant newerSince = Instant.EPOCH;
    private int versions;

    /** The sort keys of that key's newest versions that stay. They are the reason why older ones may expire. */
    private final List<String> kept = new ArrayList<>();

    BucketLifecyclePass(
            GatewayMetadata metadata,
            ObjectStorage storage,
            IdGenerator ids,
            BackgroundTasks background,
            Bucket bucket,
            Duration day,
            LifecycleWorker.BucketPassLease lease) {
        this.metadata = metadata;
        this.storage = storage;
        this.ids = ids;
        this.background = background;
        this.bucket = bucket;
        this.day = day;
        this.lease = lease;
    }

    CompletableFuture<Void> run() {
        LifecycleConfiguration rules = LifecycleConfiguration.of(bucket);
        Bytes prefix = rules == null ? null : rules.commonPrefix();
        if (rules == null || prefix == null) {
            return completedFuture(null);
        }
        CompletableFuture<Void> uploads = rules.concernsUploads() ? abortUploads(rules, prefix) : completedFuture(null);
        return uploads.thenCompose(x -> list(prefix, lease.cursor(), null))
                .thenCompose(first -> AsyncLoop.follow(first, page -> process(prefix, page)));
    }

    /** Applies the current lifecycle rules to a page. Returns the next page, or nothing if the pass ends. */
    private CompletableFuture<Optional<ObjectListing>> process(Bytes prefix, ObjectListing page) {
        return refresh().thenCompose(rules -> {
            if (rules == null) {
                return completedFuture(Optional.empty());
            }
            CompletableFuture<@Nullable ObjectListing> next =
                    page.truncated() ? list(prefix, page.last(), page.lastVersion()) : completedFuture(null);
            return next.thenCompose(following -> apply(rules, page, following)
                    .thenCompose(x -> following == null ? completedFuture(false) : lease.renew(finished(page)))
                    .thenApply(goesOn -> goesOn ? Optional.ofNullable(following) : Optional.empty()));
        });
    }

    private CompletableFuture<ObjectListing> list(Bytes prefix, Bytes after, @Nullable String afterVersion) {
        return storage.objects(bucket)
                .listVersions(new ObjectListing.Query(prefix, Bytes.EMPTY, after, afterVersion, pageSize()));
    }

    /**
     * Returns the listing page size. It shrinks for long lifecycle configurations, because the reactor matches a page
     * against all rules in one task.
     */
    private int pageSize() {
        String rules = bucket.documents().getOrDefault(LifecycleConfiguration.DOCUMENT, "");
        return Math.clamp(STEP_CHARS / (rules.length() + 1), 1, PAGE);
    }

    /** Reads the bucket again. Returns its rules, or null if the bucket or its rules are gone. */
    private CompletableFuture<@Nullable LifecycleConfiguration> refresh() {
        return metadata.multisite()
                .callbacks()
                .arrivedUntil()
                .thenCompose(time -> {
                    arrivedUntil = time;
                    return metadata.buckets().findAgain(bucket);
                })
                .thenApply(found -> {
                    if (found == null) {
                        return null;
                    }
                    bucket = found;
                    return LifecycleConfiguration.of(found);
                });
    }

    /** Returns the resume marker after a page: the last key whose versions have all been processed. */
    private Bytes finished(ObjectListing page) {
        for (ObjectListing.Entry entry : page.entries().reversed()) {
            if (!entry.key().equals(page.last())) {
                return entry.key();
            }
        }
        return lease.cursor();
    }

    private CompletableFuture<Void> apply(
            LifecycleConfiguration rules, ObjectListing page, @Nullable ObjectListing following) {
        Instant now = ids.clock().earliestNow();
        BucketObjects objects = objects();
        List<List<Supplier<CompletableFuture<?>>>> changes = new ArrayList<>();
        List<ObjectListing.Entry> entries = page.entries();
        for (int i = 0; i < entries.size(); i++) {
            ObjectListing.Entry entry = entries.get(i);
            ObjectListing.Entry next = i + 1 < entries.size()
                    ? entries.get(i + 1)
                    : following == null || following.entries().isEmpty()
                            ? null
                            : following.entries().getFirst();
            if (i == 0 || !entry.key().equals(key)) {
                if (!entry.key().equals(key) || entry.latest()) { // A page begins anew if its marker is gone.
                    key = entry.key();
                    versions = 0;
                    newerSince = now;
                    kept.clear();
                }
                changes.add(new ArrayList<>());
            }
            ObjectVersion version = entry.version();
            LifecycleCandidate candidate = new LifecycleCandidate(
                    key,
                    version,
                    entry.latest(),
                    entry.latest() && (next == null || !next.key().equals(key)),
                    entry.latest() ? version.modified() : newerSince,
                    Math.max(0, versions - 1));
            versions++;
            newerSince = version.modified();
            Action action = rules.action(candidate, now, day);
            if (action != null) {
                BucketObjects guarded = requiringKeptVersions(objects);
                changes.getLast()
                        .add(() -> awaitsCopy(candidate, action)
                                .thenCompose(waits -> waits
                                        ? CompletableFuture.allOf()
                                        : apply(guarded, candidate, action, now).thenAccept(x -> {})));
            }
            if (!(action instanceof Action.Expire) && kept.size() < MAX_KEPT) {
                kept.add(version.order());
            }
        }
        return runAll(changes);
    }

    /**
     * Returns whether an action has to wait for a later pass, because the bucket's replication target may lack the
     * version. As on Amazon S3, that applies to the statuses PENDING and FAILED. Only the zone that sends knows the
     * status, so the other zones leave the expiry to that one, and receive its deletions.
     */
    private CompletableFuture<Boolean> awaitsCopy(LifecycleCandidate candidate, Action action) {
        ReplicationConfiguration replication = ReplicationConfiguration.of(bucket);
        if (replication == null || replication.ruleFor(candidate.key(), candidate.version()) == null) {
            return completedFuture(false);
        }
        if (metadata.multisite().callbacks().sharesWithSender(bucket, candidate.key())) {
            return completedFuture(action instanceof Action.Expire);
        }
        return new ReplicationLog(metadata, storage.store(), ids, bucket)
                .status(candidate.key(), candidate.version())
                .thenApply(status -> status.isPresent() && status.get() != ReplicationLog.Status.COMPLETED);
    }

    /** Returns the bucket's objects, whose changes fail once the bucket has other rules or another versioning. */
    private BucketObjects objects() {
        Bucket read = bucket;
        return storage.objects(read, CAUSE, null)
                .requiring(() -> metadata.buckets()
                        .readAgain(read)
                        .thenAccept(now -> S3Error.PRECONDITION_FAILED.throwUnless(now.versioning() == read.versioning()
                                && now.hasSameDocuments(
                                        read, LifecycleConfiguration.DOCUMENT, ReplicationConfiguration.DOCUMENT)
                                && now.document(LifecycleWorker.SUSPENDED) == null)));
    }

    /** Returns a view whose changes fail if a client has deleted one of the {@link #kept} versions meanwhile. */
    private BucketObjects requiringKeptVersions(BucketObjects objects) {
        Bytes row = key;
        List<String> newer = List.copyOf(kept);
        return newer.isEmpty()
                ? objects
                : objects.requiring(
                        () -> objects.hasVersions(row, newer).thenAccept(S3Error.PRECONDITION_FAILED::throwUnless));
    }

    private CompletableFuture<?> apply(
            BucketObjects objects, LifecycleCandidate candidate, Action action, Instant now) {
        ObjectVersion version = candidate.version();
        return switch (action) {
            case Action.Transition(String storageClass) ->
                objects.requiring(() -> requireUnchanged(objects, candidate))
                        .transition(candidate.key(), version, storageClass)
                        .handle((moved, error) -> error == null || skip(candidate, Futures.cause(error)));
            case Action.Expire() -> expire(objects, candidate, now);
        };
    }

    /** Fails if other rules may apply to a version by now, because it has other tags or is no longer current. */
    private static CompletableFuture<Void> requireUnchanged(BucketObjects objects, LifecycleCandidate candidate) {
        ObjectVersion listed = candidate.version();
        return objects.find(candidate.key(), candidate.latest() ? null : listed.id())
                .thenAccept(now -> S3Error.PRECONDITION_FAILED.throwUnless(listed.isSameAs(now)));
    }

    /**
     * Reports a failed transition, unless it is an S3 error, and leaves the object to the next day's pass. Damaged data
     * or a full pool must not keep other objects from expiring.
     */
    private boolean skip(LifecycleCandidate candidate, Throwable error) {
        if (!(error instanceof S3Exception)) {
            String reason = UriEncoding.encodePath(candidate.key().utf8()) + ": " + error;
            background.failed("move objects of bucket " + bucket.name() + " to another storage class", reason);
        }
        return false;
    }

    private CompletableFuture<?> expire(BucketObjects objects, LifecycleCandidate candidate, Instant now) {
        ObjectVersion version = candidate.version();
        Consumer<@Nullable ObjectVersion> unchanged = present -> {
            S3Error.PRECONDITION_FAILED.throwUnless(version.isSameAs(present));
        };
        if (candidate.latest() && !version.deleteMarker()) {
            return objects.expire(candidate.key(), unchanged);
        }
        if (candidate.latest() && !version.modified().isBefore(arrivedUntil)) {
            // The versions that this marker hides may still be in transit from another zone.
            return completedFuture(null);
        }
        // Since the page was read, a client may have restored the version by deleting the newer ones.
        BucketObjects.RequiredVersionPosition rank = candidate.latest()
                ? BucketObjects.RequiredVersionPosition.ONLY
                : BucketObjects.RequiredVersionPosition.OLDER;
        return objects.deleteVersion(candidate.key(), version.id(), rank, present -> {
            unchanged.accept(present);
            ObjectLock.checkDelete(version, now, false);
        });
    }

    private CompletableFuture<Void> abortUploads(LifecycleConfiguration rules, Bytes prefix) {
        MultipartUploads uploads = objects().uploads();
        Instant now = ids.clock().earliestNow();
        ObjectListing.Query first = ObjectListing.Query.first(prefix, pageSize());
        return AsyncLoop.follow(
                first,
                range -> uploads.list(range).thenCompose(page -> {
                    List<List<Supplier<CompletableFuture<?>>>> changes = new ArrayList<>();
                    for (MultipartUploads.UploadPage.Entry entry : page.uploads()) {
                        LifecycleConfiguration.ScheduledExpiration expiry =
                                rules.expiry(entry.key(), entry.upload(), day);
                        if (expiry != null && !expiry.date().isAfter(now)) {
                            changes.add(List.of(() -> uploads.abort(entry.key(), entry.upload())));
                        }
                    }
                    return runAll(changes)
                            .thenApply(x -> page.more()
                                    ? Optional.of(range.nextPage(page.last(), page.lastId()))
                                    : Optional.empty());
                }));
    }

    /** Runs the changes of several objects at the same time, and those of one object in sequence. */
    private static CompletableFuture<Void> runAll(List<List<Supplier<CompletableFuture<?>>>> changes) {
        return AsyncLoop.each(
                changes, CONCURRENT, ofObject -> AsyncLoop.each(ofObject, BucketLifecyclePass::unlessRefused));
    }

    /**
     * Runs a lifecycle action and ignores S3 errors, as for an object that is locked or has changed. The next day's
     * pass retries it.
     */
    private static CompletableFuture<Void> unlessRefused(Supplier<CompletableFuture<?>> change) {
        return change.get().thenAccept(x -> {}).exceptionallyCompose(FutureFailures.ignoring(S3Exception.class));
    }
}
