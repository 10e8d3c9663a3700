package io.spirula.rgw.admin;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.rgw.policy.PrincipalBindings;
import io.spirula.rgw.policy.PrincipalName;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.repair.BucketIndexRepair;
import io.spirula.rgw.repair.RepairProgress;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.User;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Shows, changes and removes buckets. Errors have the texts of Ceph's radosgw-admin. */
public record BucketAdmin(GatewayMetadata metadata, ObjectStorage storage, IdGenerator ids) {
    private static final String NOT_FOUND = "(2) No such file or directory";

    /** Returns the bucket that the parameters name as BUCKET or TENANT/BUCKET. */
    public CompletableFuture<Bucket> find(AdminParameters parameters, AdminException missing) {
        String name = parameters.text("bucket");
        int slash = name.indexOf('/');
        String tenant = slash < 0 ? parameters.text("tenant") : name.substring(0, slash);
        return metadata.buckets().find(tenant, name.substring(slash + 1)).thenApply(bucket -> {
            if (bucket == null) {
                throw missing;
            }
            return bucket;
        });
    }

    /** Passes buckets to {@code visitor} one after the other: those of the parameter uid, or all. */
    public CompletableFuture<Void> each(AdminParameters parameters, Function<Bucket, CompletableFuture<Void>> visitor) {
        String id = parameters.user();
        return id.isEmpty()
                ? metadata.buckets().each(visitor)
                : metadata.users()
                        .find(id)
                        .thenApply(user -> AdminError.NO_SUCH_USER.throwIfNull(user, "could not find user: %s", id))
                        .thenCompose(user -> metadata.buckets().each(user, visitor));
    }

    /** Returns a bucket's name as radosgw-admin prints it: BUCKET or TENANT/BUCKET. */
    public static String name(Bucket bucket) {
        return bucket.tenant().isEmpty() ? bucket.name() : bucket.tenant() + "/" + bucket.name();
    }

    /** Returns a bucket whose objects are in this zone group, and fails for another, which would look empty here. */
    public Bucket requireObjectsHere(Bucket bucket) {
        AdminError.INVALID.throwUnless(
                hasObjectsHere(bucket),
                "(22) Invalid argument: the objects of " + name(bucket) + " are in another zone group: ask that one");
        return bucket;
    }

    private boolean hasObjectsHere(Bucket bucket) {
        return metadata.multisite().location(bucket).elsewhere() == null;
    }

    /** Writes a bucket's statistics. They have no usage if its objects are in another zone group. */
    public CompletableFuture<Void> statistics(Bucket bucket, Formatter out) {
        return metadata.buckets().usage(bucket).thenAccept(usage -> write(bucket, usage, out));
    }

    /** Writes the {@link #statistics} from the summary of a large index, for callers that poll. */
    public CompletableFuture<Void> recentStatistics(Bucket bucket, Formatter out) {
        return storage.store()
                .table(bucket.table())
                .recentCounters()
                .thenAccept(counters -> write(bucket, StorageUsage.of(counters.value()), out));
    }

    private void write(Bucket bucket, StorageUsage usage, Formatter out) {
        new BucketInfoDocument(out).statistics(bucket, hasObjectsHere(bucket) ? usage : null);
    }

    /** Implements {@code bucket link}: changes a bucket's owner, and renames it if bucket-new-name is given. */
    public CompletableFuture<Bucket> link(AdminParameters parameters) {
        return link(parameters, bucket -> bucket);
    }

    private CompletableFuture<Bucket> link(AdminParameters parameters, UnaryOperator<Bucket> check) {
        AdminError.INVALID.throwIf(parameters.user().isEmpty(), "(22) Invalid argument: empty user id");
        String message = NOT_FOUND + ": failed to fetch bucket info for bucket=" + parameters.text("bucket");
        return find(parameters, AdminError.NO_SUCH_ENTRY.exception(message))
                .thenApply(check)
                .thenCompose(bucket -> metadata.users().find(parameters.user()).thenCompose(user -> {
                    if (user == null) {
                        throw AdminError.NO_SUCH_ENTRY.exception(NOT_FOUND + ": failed to fetch user info");
                    }
                    AdminError.NO_SUCH_ENTRY.throwUnless(
                            List.of("", bucket.id()).contains(parameters.text("bucket-id")),
                            NOT_FOUND + ": the bucket has another ID");
                    String name = parameters.text("bucket-new-name");
                    Bucket moved = bucket.moved(user, name.isEmpty() ? bucket.name() : name);
                    return metadata.users().find(bucket.owner()).thenCompose(former -> move(bucket, former, moved));
                }));
    }

    /** Moves a bucket, and records its former owner, whose objects a later user with that ID must not inherit. */
    private CompletableFuture<Bucket> move(Bucket before, @Nullable User former, Bucket after) {
        PrincipalBindings owners = PrincipalBindings.join(List.of(
                PrincipalBindings.ofStored(before.document(PrincipalBindings.OF_FORMER_OWNERS)),
                PrincipalBindings.of(
                        PrincipalName.ofUserId(before.owner()), former == null ? "" : former.incarnation())));
        Bucket moved = after.withDocument(
                PrincipalBindings.OF_FORMER_OWNERS,
                owners.without(PrincipalName.ofUserId(after.owner())).toStored());
        return metadata.buckets().move(before, moved).thenApply(done -> {
            AdminError.BUCKET_EXISTS.throwUnless(
                    done, "(17) File exists: the name is taken, or the bucket was changed meanwhile");
            return moved;
        });
    }

    /**
     * Implements {@code bucket chown}: changes the owner of a bucket and its objects. Returns the number of versions.
     */
    public CompletableFuture<Long> changeOwner(AdminParameters parameters) {
        return link(parameters, this::requireObjectsHere)
                .thenCompose(bucket -> new BucketObjectWalker(storage.objects(bucket)).each(entry -> {
                    UnaryOperator<ObjectVersion> edit = version -> version.withOwner(bucket.owner());
                    return storage.objects(bucket)
                            .update(entry.key(), entry.version().id(), edit);
                }));
    }

    public CompletableFuture<Void> unlink(AdminParameters parameters) {
        AdminError.INVALID.throwIf(parameters.user().isEmpty(), "(22) Invalid argument");
        AdminException missing = AdminError.NO_SUCH_ENTRY.exception(NOT_FOUND);
        return find(parameters, missing).thenCompose(bucket -> {
            AdminError.INVALID.throwUnless(bucket.owner().equals(parameters.user()), "(22) Invalid argument");
            return metadata.buckets().unlink(bucket);
        });
    }

    /**
     * Removes all objects of a bucket, including doubtful ones. Rebuilds a damaged index first, because only the
     * rebuild finds the data of the damaged ranges. Ends the bucket's replication, which would otherwise delete as many
     * of the copies as it reaches before the bucket is gone.
     */
    public CompletableFuture<Void> purge(Bucket bucket, Consumer<String> progress) {
        if (bucket.document(ReplicationConfiguration.DOCUMENT) != null) {
            return metadata.buckets()
                    .update(bucket, now -> now.withDocument(ReplicationConfiguration.DOCUMENT, null))
                    .thenCompose(updated -> purge(updated, progress));
        }
        BucketIndexRepair repair = new BucketIndexRepair(
                metadata.multisite(), storage, ids, bucket, new RepairProgress(ids.clock(), progress));
        return repair.rebuild(true)
                .thenCompose(x -> new BucketObjectWalker(storage.objects(bucket)).purge())
                .thenCompose(x -> repair.eachDoubtful(Bytes.EMPTY, repair::delete));
    }

    /**
     * Removes a bucket. With the parameter purge-objects, removes its objects first.
     *
     * @param progress gets lines about the progress of a rebuild of the index
     */
    public CompletableFuture<Void> remove(AdminParameters parameters, Consumer<String> progress) {
        AdminException missing = AdminError.NO_SUCH_BUCKET.exception(NOT_FOUND);
        return find(parameters, missing)
                .thenCompose(bucket -> (parameters.isOn("purge-objects")
                                ? purge(bucket, progress)
                                : CompletableFuture.<Void>completedFuture(null))
                        .thenCompose(x -> metadata.buckets().remove(bucket)));
    }

    /** Removes an object. */
    public CompletableFuture<Void> removeObject(AdminParameters parameters) {
        AdminException missing = AdminError.NO_SUCH_ENTRY.exception(NOT_FOUND);
        return find(parameters, missing)
                .thenCompose(bucket -> storage.objects(bucket)
                        .delete(Bytes.of(parameters.text("object")), null, bucket.owner(), version -> {
                            AdminError.NO_SUCH_ENTRY.throwIf(version == null, NOT_FOUND);
                        })
                        .thenAccept(x -> {}));
    }

    /** Changes the quota of one bucket. */
    public CompletableFuture<Void> changeQuota(AdminParameters parameters, UnaryOperator<Quota> change) {
        return changeDocument(
                parameters,
                Quota.OF_BUCKET,
                text -> change.apply(Quota.of(text)).text());
    }

    /** Changes the rate limit of one bucket. */
    public CompletableFuture<Void> changeRateLimit(AdminParameters parameters, UnaryOperator<RateLimit> change) {
        return changeDocument(
                parameters,
                RateLimit.SETTING,
                text -> change.apply(RateLimit.of(text)).text());
    }

    private CompletableFuture<Void> changeDocument(
            AdminParameters parameters, String name, Function<@Nullable String, String> change) {
        String message = "could not get bucket info for bucket=" + parameters.text("bucket") + ": " + NOT_FOUND;
        return find(parameters, AdminError.NO_SUCH_ENTRY.exception(message))
                .thenCompose(bucket ->
                        metadata.buckets().update(bucket, b -> b.withDocument(name, change.apply(b.document(name)))))
                .thenAccept(x -> {});
    }
}
