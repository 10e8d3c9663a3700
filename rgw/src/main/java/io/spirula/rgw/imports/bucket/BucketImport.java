package io.spirula.rgw.imports.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.s3.S3ClientException;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.DefaultOwnership;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.s3.bucket.CreateBucket;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketObjects;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectListing;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/**
 * Imports one bucket. The calling thread lists the source and plans each page, while workers copy the page before. One
 * worker copies a key's versions from the newest on, so that an old version is not current in between.
 */
final class BucketImport {
    /** The most versions that wait for a worker. */
    private static final int WAITING_MAX = 2000;

    private static final int LOOKUPS = 32;
    private static final int UPLOADS_PAGE = 1000;
    private static final String ACCESS_RULES = "access-rules";
    private static final String SOURCE = "source";

    private final ImportContext context;
    private final ImportReport report;
    private final ImportLock lock;
    private final String sourceBucket;
    private final boolean isVersioned;
    private final SourceListing listing;
    private final Bucket bucket;
    private final BucketObjects objects;
    private final ImportVerification verification;
    private final Instant start;
    /** The sort key of the oldest version of each key on the last page. */
    private Map<String, String> lastOrders = Map.of();

    private boolean areRightsChecked;
    /** Whether a version was here already, and the source was not asked for its tags and locks. */
    private volatile boolean hasUnreadTags;

    private @Nullable Boolean listsMetadata;

    /** Creates, locks and configures the bucket, and suspends its lifecycle rules. */
    BucketImport(ImportContext context, ImportReport report, ImportLock lock, String sourceBucket, String name) {
        this.context = context;
        this.report = report;
        this.lock = lock;
        this.sourceBucket = sourceBucket;
        ConfigurationImport configurations = new ConfigurationImport(context, report, sourceBucket);
        isVersioned = configurations.isSourceVersioned();
        listing = list(
                context.options().prefix(), isVersioned ? SourceListing.Method.VERSIONS : SourceListing.Method.OBJECTS);
        listing.requireAvailable();
        Bucket found = findOrCreate(name);
        requireOtherThanCopy(found);
        lock.acquire(found);
        requireSameSource(found);
        if (context.source().is("MinIO")) {
            adoptMinioRules(found);
        }
        suspendLifecycle(found, true);
        try {
            bucket = configurations.applyTo(found);
        } catch (RuntimeException e) {
            warnOfSuspendedRules(found);
            throw e;
        }
        objects = context.storage().objects(bucket);
        verification = new ImportVerification(context, report, objects);
        start = context.ids().clock().now();
    }

    private Bucket findOrCreate(String name) {
        CreateBucket.checkName(name);
        S3Error.INVALID_BUCKET_NAME.throwIf(name.equals("admin"), "This path belongs to the Admin Operations API.");
        User owner = context.options().owner();
        Bucket draft = new Bucket(
                owner.tenant(), name, "", owner.id(), Instant.EPOCH, Versioning.OFF, false, Bytes.EMPTY, Map.of());
        Bucket found = S3Error.NO_SUCH_BUCKET.throwIfNull(context.await(() -> context.metadata()
                .buckets()
                .create(context.metadata()
                        .multisite()
                        .callbacks()
                        .locate(DefaultOwnership.BUCKET_OWNER.storedIn(draft), ""))
                .thenCompose(x -> context.metadata().buckets().find(owner.tenant(), name))));
        S3Error.BUCKET_ALREADY_EXISTS.throwUnless(
                found.owner().equals(owner.id()), "The bucket belongs to another user here.");
        S3Error.PERMANENT_REDIRECT.throwIf(
                context.metadata().multisite().location(found).elsewhere() != null,
                "The bucket is in another zone group.");
        return found;
    }

    /** The copies of new versions have other ids. The import would add them here, and the gateway send them again. */
    private void requireOtherThanCopy(Bucket found) {
        ReplicationConfiguration replication = ReplicationConfiguration.of(found);
        if (replication == null || !replication.bucket().equals(sourceBucket)) {
            return;
        }
        ReplicationTarget target =
                context.await(() -> ReplicationTarget.find(context.metadata().settings(), replication.target()));
        if (target != null && target.url().equals(context.source().url())) {
            throw new S3ClientException("it is replicated to this source, so an import would duplicate its new"
                    + " versions and bring back deleted objects; to import anyway, run 'bucket replication disable'");
        }
    }

    /** A mistyped source would replace or remove the objects of an earlier import. */
    private void requireSameSource(Bucket found) {
        NamedDocumentStore memory = context.storage().settings(found);
        String source = context.source().url() + "/" + sourceBucket;
        String earlier = context.await(() -> memory.find(ConfigurationImport.KIND, SOURCE));
        if (earlier != null && !earlier.equals(source) && !context.options().allowOtherSource()) {
            throw new S3ClientException(
                    "it was imported from " + earlier + "; another source needs --yes-i-really-mean-it");
        }
        S3Error.OPERATION_ABORTED.throwUnless(
                context.await(() -> memory.replace(ConfigurationImport.KIND, SOURCE, earlier, source)));
    }

    /** Gives a bucket MinIO's access rules once, unless they would change the meaning of a policy that it has. */
    private void adoptMinioRules(Bucket found) {
        NamedDocumentStore memory = context.storage().settings(found);
        if (context.await(() -> memory.find(ConfigurationImport.KIND, ACCESS_RULES)) != null) {
            return;
        }

        Bucket now = context.await(() -> context.metadata()
                .buckets()
                .update(
                        found,
                        known ->
                                known.document(Authorizer.POLICY) == null ? AccessRules.MINIO.storedIn(known) : known));
        if (AccessRules.of(now) == AccessRules.MINIO) {
            context.await(() -> memory.replace(ConfigurationImport.KIND, ACCESS_RULES, null, "set"));
        } else {
            report.warning(
                    ACCESS_RULES,
                    "ACLs and the policy apply as on Amazon S3, because the bucket has a policy here;"
                            + " see 'bucket access-rules'");
        }
    }

    private void suspendLifecycle(Bucket known, boolean suspended) {
        context.await(() -> context.metadata()
                .buckets()
                .update(known, now -> now.withDocument(LifecycleWorker.SUSPENDED, suspended ? "true" : null)));
    }

    /** Copies and verifies the versions. Failures of single versions are reported, and all others are thrown. */
    void run() {
        try {
            abortUploads();
            copyAll();
            requireLock();
            abortUploads();
            report.requireRunning();
            verification.run(sourceBucket, isVersioned);
            if (isVersioned) {
                copyOverlooked(SourceListing.Method.VERSIONS_IN_OTHER_PAGES);
            }
            copyOverlooked(
                    hasListObjectsV2() ? SourceListing.Method.OBJECTS_V2 : SourceListing.Method.OBJECTS_IN_OTHER_PAGES);
            verification.checkUnlisted(sourceBucket, isVersioned);
            if (hasUnreadTags && context.options().tagCheck() == S3Import.TagCheck.NONE) {
                reportUnreadTags();
            } else if (hasUnreadTags) {
                updateByListing();
            }
            requireLock();
        } catch (RuntimeException e) {
            warnOfSuspendedRules(bucket);
            throw e;
        }
        suspendLifecycle(bucket, false);
    }

    private void warnOfSuspendedRules(Bucket known) {
        if (known.document(LifecycleConfiguration.DOCUMENT) != null) {
            report.warning("lifecycle", "the rules stay suspended until a run reaches the end of the bucket");
        }
    }

    /** An import that has lost the lock must neither abort its successor's uploads nor resume the lifecycle rules. */
    private void requireLock() {
        if (!lock.renew()) {
            report.requireRunning();
        }
    }

    private void copyAll() {
        Semaphore waiting = new Semaphore(WAITING_MAX);
        try (ExecutorService workers =
                Executors.newFixedThreadPool(context.options().parallel(), S3Import.THREADS)) {
            while (listing.hasNext()) {
                report.requireRunning();
                for (List<PlannedVersion> versions : plan(listing.next())) {
                    int weight = Math.min(versions.size(), WAITING_MAX / 2);
                    waiting.acquireUninterruptibly(weight);
                    workers.execute(() -> {
                        try {
                            versions.forEach(this::importOrReport);
                        } catch (RuntimeException e) {
                            report.stop(e);
                        } catch (Error e) {
                            report.stop(new IllegalStateException(e));
                        } finally {
                            waiting.release(weight);
                        }
                    });
                }
            }
        }
    }

    private boolean hasListObjectsV2() {
        try {
            context.source()
                    .document(
                            "/" + UriEncoding.encode(sourceBucket) + "?encoding-type=url&list-type=2&max-keys=1&prefix="
                                    + UriEncoding.encode(context.options().prefix()));
            return true;
        } catch (S3ClientException e) {
            if (SourceServer.lacksOperation(e)) {
                return false;
            }
            throw e;
        }
    }

    private SourceListing list(String prefix, SourceListing.Method method) {
        return new SourceListing(context.source(), sourceBucket, prefix, method);
    }

    /**
     * Lists the source in another way, and copies what is missing here. Servers skip entries at the ends of pages, so
     * the listing that was copied cannot show that the copy is complete.
     */
    private void copyOverlooked(SourceListing.Method method) {
        SourceListing other = list(context.options().prefix(), method);
        while (other.hasNext()) {
            report.requireRunning();
            Map<String, SourceVersion> missing = new TreeMap<>();
            List<SourceVersion> page = other.next().stream()
                    .flatMap(List::stream)
                    .filter(listed -> !report.hasFailed(listed.key()))
                    .toList();
            Map<SourceVersion, ObjectVersion> unvisited = new HashMap<>();
            context.await(() -> AsyncLoop.each(
                    page,
                    LOOKUPS,
                    listed -> objects.find(
                                    Bytes.of(listed.key()),
                                    listed.id().isEmpty() && isVersioned ? null : listed.targetId())
                            .thenAccept(found -> {
                                if (found == null
                                        || found.isImported() && !listed.hasData(found.size(), found.etag())) {
                                    missing.put(listed.key(), listed);
                                } else if (found.isImported()
                                        && verification.mayBeUnlisted(listed)
                                        && listed.isCopiedAs(found)) {
                                    unvisited.put(listed, found);
                                }
                            })));
            missing.values().forEach(this::copyKeyOf);
            unvisited.forEach((listed, found) -> attempt(listed, () -> {
                // The listing with metadata would skip the version, too.
                boolean isSkipped = context.options().tagCheck() == S3Import.TagCheck.LISTING
                        && !listed.deleteMarker()
                        && verification.isUnlisted(listed);
                if (isSkipped ? update(listed, found) : updateIfAsked(listed, found)) {
                    report.count(ImportReport.Outcome.UPDATED);
                }
            }));
        }
    }

    /** Copies the missing versions of a key, which a listing of that key alone provides. */
    private void copyKeyOf(SourceVersion missing) {
        lastOrders = Map.of();
        if (!isVersioned) {
            copyMissing(List.of(missing));
            return;
        }
        SourceListing ofKey = list(missing.key(), SourceListing.Method.VERSIONS_IN_OTHER_PAGES);
        boolean isListed = false;
        Set<String> superseded = new HashSet<>();
        while (ofKey.hasNext()) {
            report.requireRunning();
            List<SourceVersion> versions = ofKey.next().stream()
                    .flatMap(List::stream)
                    .filter(each -> each.key().equals(missing.key()))
                    .toList();
            if (!versions.isEmpty()) {
                copyMissing(versions);
                if (!versions.getFirst().isLatest()) { // Only the first one of a page can have become current here.
                    superseded.add(versions.getFirst().targetId());
                }
                isListed |= versions.stream()
                        .anyMatch(each -> missing.id().isEmpty()
                                ? missing.hasData(each.size(), each.etag())
                                : each.id().equals(missing.id()));
            } else if (isListed) {
                break;
            }
        }
        if (!isListed) {
            report.error(missing, "one listing of the source has it, but not the list of its key's versions");
        } else if (missing.id().isEmpty()) {
            ObjectVersion current = context.await(() -> objects.find(Bytes.of(missing.key()), null));
            if (current != null && superseded.contains(current.id())) {
                report.error(missing, "a version that is noncurrent at the source is the current one here");
            } else if (current == null || !missing.hasData(current.size(), current.etag())) {
                report.warning(missing, "another version is the current one here");
            }
        }
    }

    private void copyMissing(List<SourceVersion> ofKey) {
        plan(List.of(ofKey)).getFirst().stream()
                .filter(planned -> !planned.source().isCopiedAs(planned.stored()))
                .forEach(this::importOrReport);
    }

    private List<List<PlannedVersion>> plan(Collection<List<SourceVersion>> page) {
        List<SourceVersion> all = page.stream().flatMap(List::stream).toList();
        if (!areRightsChecked) {
            all.stream().filter(version -> !version.deleteMarker()).findFirst().ifPresent(this::checkRights);
        }
        Map<SourceVersion, ObjectVersion> stored = findStored(all);
        List<List<PlannedVersion>> planned = new ArrayList<>();
        Map<String, String> orders = new HashMap<>();
        for (List<SourceVersion> versions : page) {
            String key = versions.getFirst().key();
            planned.add(PlannedVersion.of(versions, stored, lastOrders.get(key), start));
            for (PlannedVersion version : planned.getLast()) {
                if (version.order().compareTo(orders.getOrDefault(key, lastOrders.getOrDefault(key, ""))) <= 0) {
                    report.error(
                            version.source(), "it has another place among the versions of its key than at the source");
                }
                orders.put(key, version.order());
            }
        }
        lastOrders = page.isEmpty() ? lastOrders : orders;
        return planned;
    }

    /** Returns the versions that have the same keys and ids here. */
    private Map<SourceVersion, ObjectVersion> findStored(List<SourceVersion> versions) {
        Map<SourceVersion, ObjectVersion> stored = new HashMap<>();
        context.await(() -> AsyncLoop.each(
                versions,
                LOOKUPS,
                version -> objects.find(Bytes.of(version.key()), version.targetId())
                        .thenAccept(found -> stored.compute(version, (x, y) -> found))));
        return stored;
    }

    /** S3 leaves tags and locks out of the answer to a GET, without an error, if the sender may not read them. */
    private void checkRights(SourceVersion version) {
        for (String subresource :
                bucket.objectLock() ? List.of("tagging", "retention", "legal-hold") : List.of("tagging")) {
            try {
                context.source().document(version.target(sourceBucket, subresource));
            } catch (S3ClientException e) { // Other errors mean that the version or the server has no such thing.
                if (e.status() == 403) {
                    throw new S3ClientException("cannot read the " + subresource + " of objects: " + e.getMessage());
                }
            }
        }
        areRightsChecked = true;
    }

    private void importOrReport(PlannedVersion planned) {
        attempt(planned.source(), () -> importVersion(planned));
    }

    private void attempt(SourceVersion version, Runnable work) {
        report.requireRunning();
        try {
            work.run();
        } catch (S3ClientException e) {
            report.requireRunning();
            report.error(version, e.getMessage());
            listing.requireAvailable();
        } catch (S3Exception e) {
            if (e.error() == S3Error.QUOTA_EXCEEDED) {
                throw e;
            }
            report.error(version, e.getMessage());
        }
    }

    private void importVersion(PlannedVersion planned) {
        SourceVersion version = planned.source();
        ObjectVersion stored = planned.stored();
        if (stored != null && !stored.isImported()) {
            report.warning(version, "a client has written it here, and that object is kept");
        } else if (stored != null && version.isCopiedAs(stored)) {
            verification.expect(version);
            boolean changed = updateIfAsked(version, stored);
            report.count(changed ? ImportReport.Outcome.UPDATED : ImportReport.Outcome.UNCHANGED);
        } else {
            new VersionCopy(context, report, sourceBucket, bucket, planned).run();
            verification.expect(version);
            report.count(ImportReport.Outcome.COPIED);
        }
    }

    private boolean updateIfAsked(SourceVersion version, ObjectVersion stored) {
        if (version.deleteMarker()) {
            return false;
        }
        S3Import.TagCheck check = context.options().tagCheck();
        if (check == S3Import.TagCheck.NONE || check == S3Import.TagCheck.LISTING && listsMetadata()) {
            hasUnreadTags = true;
            return false;
        }
        return update(version, stored);
    }

    private SourceListing listWithMetadata() {
        return list(
                context.options().prefix(),
                isVersioned ? SourceListing.Method.VERSIONS_WITH_METADATA : SourceListing.Method.OBJECTS_WITH_METADATA);
    }

    /** Returns whether the source's listing shows tags and locks. The first call reads one page. */
    private synchronized boolean listsMetadata() {
        if (listsMetadata == null) {
            SourceListing described = listWithMetadata();
            try {
                listsMetadata = described.next().stream()
                        .flatMap(List::stream)
                        .anyMatch(version -> !version.deleteMarker() && described.metadata(version) != null);
            } catch (S3ClientException e) {
                listsMetadata = false; // Asking for each version works with any source.
            }
        }
        return listsMetadata;
    }

    /**
     * Updates the versions for which the source lists other tags or locks, or none that can be read. This listing only
     * selects the versions to ask for, because it contains text of the source's clients.
     */
    private void updateByListing() {
        SourceListing described = listWithMetadata();
        while (described.hasNext()) {
            report.requireRunning();
            List<SourceVersion> page;
            try {
                page = described.next().stream()
                        .flatMap(List::stream)
                        .filter(version -> !version.deleteMarker())
                        .toList();
            } catch (S3ClientException e) {
                e.throwIfTemporary();
                report.error(
                        "the listing with tags and locks",
                        e.getMessage() + "; --check-objects asks the source for each version instead");
                return;
            }
            Map<SourceVersion, ObjectVersion> stored = findStored(page);
            for (SourceVersion version : page) {
                XmlElement entry = described.metadata(version);
                ObjectVersion here = stored.get(version);
                if (here != null
                        && version.isCopiedAs(here)
                        && (entry == null || !TagsAndLocks.areListedAsImported(entry, here))) {
                    attempt(version, () -> {
                        if (update(version, here)) {
                            report.retractUnchanged();
                            report.count(ImportReport.Outcome.UPDATED);
                        }
                    });
                }
            }
        }
    }

    private void reportUnreadTags() {
        String advice = " of versions that were here already, because of --only-new";
        if (bucket.objectLock()) {
            report.warning("object-lock", "this run cannot notice changed retentions, legal holds and tags" + advice);
        } else {
            report.note("this run cannot notice changed tags" + advice);
        }
    }

    /** Follows the source's tags and locks. Returns whether they have changed. */
    private boolean update(SourceVersion version, ObjectVersion stored) {
        SourceServer source = context.source();
        TagsAndLocks wanted =
                TagsAndLocks.read(source, sourceBucket, version, VersionCopy.peek(source, sourceBucket, version));
        if (wanted.areImportedIn(stored)) {
            return false;
        }
        context.await(() -> objects.update(Bytes.of(version.key()), stored.id(), now -> wanted.applyTo(now, start)));
        return true;
    }

    /** Aborts the multipart uploads that failed or killed imports have left. */
    private void abortUploads() {
        MultipartUploads uploads = objects.uploads();
        ObjectListing.Query first =
                ObjectListing.Query.first(Bytes.of(context.options().prefix()), UPLOADS_PAGE);
        context.await(() -> AsyncLoop.follow(
                first,
                query -> uploads.list(query)
                        .thenCompose(page -> AsyncLoop.each(
                                        page.uploads(),
                                        entry -> entry.upload().attributes().containsKey(ObjectAttributeNames.IMPORTED)
                                                ? uploads.abort(entry.key(), entry.upload())
                                                : CompletableFuture.allOf())
                                .thenApply(x -> Optional.of(query.nextPage(page.last(), page.lastId()))
                                        .filter(next -> page.more())))));
    }
}
