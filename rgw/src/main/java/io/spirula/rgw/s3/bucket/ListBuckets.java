package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.gateway.UserSettingNames;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.ConditionContextBuilder;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.policy.PolicyDecision;
import io.spirula.rgw.stream.AsyncLoop;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Gatherers;
import java.util.stream.Stream;

/**
 * Lists the sender's buckets. Anonymous senders have none, and the root of a standalone gateway has all. As on MinIO,
 * users of a standalone gateway and of the operator's OIDC provider also see the buckets that their policies open.
 */
public final class ListBuckets implements S3Operation {
    private static final int MAX = 10_000;

    /** The number of buckets loaded at a time. The configuration of one bucket can take megabytes. */
    private static final int BATCH = 8;

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        User user = call.user();
        if (user == null) {
            return XmlResponses.answer("ListAllMyBucketsResult", xml -> xml.text("Buckets", ""));
        }
        int max = NumberParser.between(call.query().get("max-buckets", Integer.toString(MAX)), "max-buckets", 1, MAX);
        String prefix = call.query().get("prefix", "");
        String after = call.query().get("continuation-token", "");
        boolean isRoot =
                call.caller().isAdministrator() && user.settings().containsKey(UserSettingNames.LISTS_ALL_BUCKETS);
        CompletableFuture<List<String>> listed = isRoot
                ? call.buckets().names(user.tenant(), prefix, after, max + 1)
                : seesOpenedBuckets(call)
                        ? ownedOrOpened(call, prefix, after, max + 1)
                        : call.buckets().owned(user.id(), prefix, after, max + 1);
        return listed.thenCompose(names -> {
            boolean more = names.size() > max;
            List<String> page = more ? names.subList(0, max) : names;

            XmlWriter xml = XmlWriter.s3("ListAllMyBucketsResult");
            xml.start("Owner")
                    .text("ID", user.id())
                    .text("DisplayName", user.displayName())
                    .end("Owner");
            xml.start("Buckets");
            List<List<String>> batches =
                    page.stream().gather(Gatherers.windowFixed(BATCH)).toList();
            return AsyncLoop.each(batches, batch -> write(xml, call, user, batch))
                    .thenApply(x -> {
                        xml.end("Buckets");
                        xml.optional("Prefix", prefix);
                        if (more) {
                            xml.text("ContinuationToken", page.getLast());
                        }
                        return XmlResponses.xml(xml.end("ListAllMyBucketsResult"));
                    });
        });
    }

    private static boolean seesOpenedBuckets(RequestContext call) {
        Caller caller = call.caller();
        return caller.identity().account() == null
                && !caller.requester().policies().isEmpty()
                && (caller.ownUser() == null
                        ? caller.isSessionWithoutRole()
                        : call.gateway().hasLocalStore());
    }

    /** Returns the names of at least {@code max} visible buckets, or of all. */
    private static CompletableFuture<List<String>> ownedOrOpened(
            RequestContext call, String prefix, String after, int max) {
        List<String> visible = new ArrayList<>();
        return AsyncLoop.follow(
                        after,
                        last -> call.buckets()
                                .names(call.tenant(), prefix, last, BATCH)
                                .thenCompose(names -> call.buckets()
                                        .findAll(call.tenant(), names)
                                        .thenApply(buckets -> {
                                            buckets.stream()
                                                    .filter(bucket -> isVisible(call, bucket))
                                                    .forEach(bucket -> visible.add(bucket.name()));
                                            return names.isEmpty() || visible.size() >= max
                                                    ? Optional.empty()
                                                    : Optional.of(names.getLast());
                                        })))
                .thenApply(_ -> visible);
    }

    private static boolean isVisible(RequestContext call, Bucket bucket) {
        RequestContext there = call.at(new RequestTarget(bucket.tenant(), bucket.name(), Bytes.EMPTY, null), bucket);
        Arn arn = Arn.ofBucket(bucket.tenant(), bucket.name());
        return bucket.owner().equals(call.userId())
                || Stream.of(Action.LIST_BUCKET, Action.GET_BUCKET_LOCATION)
                        .filter(action ->
                                call.caller().requester().decide(action, arn, ConditionContextBuilder.of(there))
                                        == PolicyDecision.ALLOW)
                        .anyMatch(action -> call.access().isAllowed(there, action));
    }

    private static CompletableFuture<Void> write(XmlWriter xml, RequestContext call, User user, List<String> names) {
        String region = call.query().get("bucket-region", "");
        return call.buckets().findAll(user.tenant(), names).thenAccept(buckets -> {
            for (Bucket bucket : buckets) {
                if (region.isEmpty()
                        || region.equals(call.gateway().location(bucket).region())) {
                    xml.start("Bucket").text("Name", bucket.name()).text("CreationDate", bucket.created());
                    xml.optional("BucketRegion", region).end("Bucket");
                }
            }
        });
    }
}
