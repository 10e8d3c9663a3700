package io.spirula.rgw.s3.replication;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.JsonFormatter;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.replication.ReplicationConfiguration;
import io.spirula.rgw.replication.ReplicationStatus;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.xml.XmlElement;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Reads, replaces and removes the replication configurations of buckets. */
public final class BucketReplication {
    /** The stored ReplicationConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
            ReplicationConfiguration.DOCUMENT,
            ReplicationConfiguration.ROOT,
            S3Error.REPLICATION_CONFIGURATION_NOT_FOUND,
            document -> ReplicationConfiguration.parse(document, Instant.EPOCH));

    private final BucketRegistry buckets;
    private final MultisiteLink multisite;
    private final Function<Bucket, CompletableFuture<ReplicationStatus>> statuses;

    public BucketReplication(
            BucketRegistry buckets,
            MultisiteLink multisite,
            Function<Bucket, CompletableFuture<ReplicationStatus>> statuses) {
        this.buckets = buckets;
        this.multisite = multisite;
        this.statuses = statuses;
    }

    /** Answers PutBucketReplication. The rules read every object and write with the target's keys, like a role. */
    public CompletableFuture<Response> put(RequestContext call) {
        return call.xml(ReplicationConfiguration.ROOT)
                .thenCompose(document -> {
                    String target = ReplicationConfiguration.parse(document, Instant.EPOCH)
                            .target();
                    call.require(new Right.PassedRole(
                            new Arn("aws", "iam", "", call.caller().accountOrTenant(), "role/" + target)));
                    return check(buckets, call.settings(), call.bucket(), document);
                })
                .thenCompose(text -> store(call, 200, text));
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return store(call, 204, null);
    }

    /**
     * Handles {@code GET /BUCKET?replicationStatus}, which S3 lacks: returns the state and the backlog as JSON. Only
     * users who may list the whole bucket see the keys that have failed.
     */
    public CompletableFuture<Response> status(RequestContext call) {
        call.bucketDocument(ReplicationConfiguration.DOCUMENT, S3Error.REPLICATION_CONFIGURATION_NOT_FOUND);
        S3Error.INVALID_REQUEST.throwUnless(
                multisite.callbacks().sendsToTarget(call.bucket()),
                "Only the master zone of the bucket's zone group has the status of its replication.");
        // A parameter such as prefix would satisfy a policy that permits only a part of the listing.
        boolean showsKeys = Stream.of("prefix", "delimiter", "max-keys").noneMatch(call.query()::has)
                && call.isAllowed(new Right.OnTarget(Action.LIST_BUCKET));
        return statuses.apply(call.bucket()).thenApply(status -> {
            Formatter out = JsonFormatter.compact().openObject("status");
            (showsKeys ? status : status.withoutKeys()).write(out, call.clock().now());
            return Response.of(200, "application/json", Bytes.of(out.close().toString()));
        });
    }

    private static CompletableFuture<Response> store(RequestContext call, int status, @Nullable String text) {
        return call.updateBucket(
                status,
                bucket -> ReplicationConfiguration.store(
                        bucket, text, call.clock().steadyNow()));
    }

    /** Returns the text to store for a document. Fails with an S3Exception unless the bucket may have it. */
    public static CompletableFuture<String> check(
            BucketRegistry buckets, NamedDocumentStore settings, Bucket bucket, XmlElement document) {
        ReplicationConfiguration configuration = ReplicationConfiguration.parse(document, Instant.EPOCH);

        return ReplicationTarget.find(settings, configuration.target()).thenCompose(stored -> {
            ReplicationTarget target = configuration.require(stored, bucket);
            S3Error.INVALID_ARGUMENT.throwIf(
                    !target.deletesVersions()
                            && configuration.rules().stream()
                                    .anyMatch(rule -> Boolean.TRUE.equals(rule.versionDeletions())),
                    "DeleteReplication needs a target that an administrator has given --delete-versions.");
            return requireOwnCopies(buckets, settings, bucket, configuration, target)
                    .thenApply(unused -> DOCUMENT.text(document));
        });
    }

    /** Fails if another bucket may send the same keys to the same place, where each would replace the other's. */
    private static CompletableFuture<Void> requireOwnCopies(
            BucketRegistry buckets,
            NamedDocumentStore settings,
            Bucket bucket,
            ReplicationConfiguration wanted,
            ReplicationTarget target) {
        return ReplicationTarget.list(settings).thenCompose(targets -> {
            List<String> sameServer = targets.stream()
                    .filter(other -> other.url().equals(target.url()))
                    .map(ReplicationTarget::name)
                    .toList();
            return buckets.each(other -> {
                ReplicationConfiguration used =
                        other.id().equals(bucket.id()) ? null : ReplicationConfiguration.of(other);
                S3Error.INVALID_ARGUMENT.throwIf(
                        used != null && sameServer.contains(used.target()) && used.overlaps(wanted),
                        "Another bucket is replicated to " + wanted.bucket()
                                + ", and this one would replace its copies."
                                + " Choose another destination, or prefixes that do not overlap.");
                return CompletableFuture.allOf();
            });
        });
    }
}
