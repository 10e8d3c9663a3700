package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.iam.Caller;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.AccessRules;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/**
 * Lists the sender's buckets. Anonymous senders have none, and the root of a standalone gateway has all. As on MinIO,
 * users of a standalone gateway and of the operator's OIDC provider also see the buckets that their policies open.
 */
public final class ListBuckets implements S3Operation {
    private static final int MAX = 10_000;

    /** The number of buckets loaded at a time. The configuration of one bucket can take megabytes. */
    private static final int BATCH = 8;

    private final boolean hasLocalStore;

    public ListBuckets(boolean hasLocalStore) {
        this.hasLocalStore = hasLocalStore;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        User user = call.user();
        if (user == null) {
            return XmlResponses.answer("ListAllMyBucketsResult", xml -> xml.text("Buckets", ""));
        }
        boolean seesAll = call.isAllowed(Right.Only.SEEING_ALL_BUCKETS);
        boolean followsMinio = AccessRules.of(call) == AccessRules.MINIO;
        Page page = new Page(call, user);
        CompletableFuture<Void> filled = seesAll || followsMinio || seesOpenedBuckets(call)
                ? page.addOfTenant(bucket -> seesAll || isVisible(call, bucket))
                : page.addOwned();
        return filled.thenApply(unused -> {
            if (followsMinio && page.count == 0 && page.prefix.isEmpty() && page.after.isEmpty()) {
                call.require(Right.Only.SEEING_ALL_BUCKETS);
            }
            return page.finish();
        });
    }

    private boolean seesOpenedBuckets(RequestContext call) {
        Caller caller = call.caller();
        return caller.identity().account() == null
                && !caller.requester().policies().isEmpty()
                && (caller.ownUser() == null ? caller.isSessionWithoutRole() : hasLocalStore);
    }

    private static boolean isVisible(RequestContext call, Bucket bucket) {
        RequestContext there = call.at(new RequestTarget(bucket.tenant(), bucket.name(), Bytes.EMPTY, null), bucket);
        return bucket.owner().equals(call.userId())
                || there.isAllowed(new Right.ByIdentityPolicy(Action.LIST_BUCKET))
                || there.isAllowed(new Right.ByIdentityPolicy(Action.GET_BUCKET_LOCATION));
    }

    /** The answer to one request, while it is written. */
    private static final class Page {
        private final RequestContext call;
        private final User user;
        private final int max;
        private final String prefix;
        private final String after;
        private final XmlWriter xml = XmlWriter.s3("ListAllMyBucketsResult");
        private int count;

        /** The name after which the next page starts. The sender may see this bucket, so the token reveals nothing. */
        private String last = "";

        private boolean more;

        Page(RequestContext call, User user) {
            this.call = call;
            this.user = user;
            max = NumberParser.between(call.query().get("max-buckets", Integer.toString(MAX)), "max-buckets", 1, MAX);
            prefix = call.query().get("prefix", "");
            after = call.query().get("continuation-token", "");
            xml.start("Owner")
                    .text("ID", user.id())
                    .text("DisplayName", user.displayName())
                    .end("Owner");
            xml.start("Buckets");
        }

        CompletableFuture<Void> addOwned() {
            return call.buckets().owned(user.id(), prefix, after, max + 1).thenCompose(names -> {
                more = names.size() > max;
                last = more ? names.get(max - 1) : "";
                int count = Math.min(max, names.size());
                return AsyncLoop.each(
                        IntStream.iterate(0, first -> first < count, first -> first + BATCH)
                                .mapToObj(first -> names.subList(first, Math.min(count, first + BATCH)))
                                .toList(),
                        batch -> call.buckets()
                                .findAll(user.tenant(), batch)
                                .thenAccept(found -> found.forEach(this::write)));
            });
        }

        CompletableFuture<Void> addOfTenant(Predicate<Bucket> visible) {
            return AsyncLoop.follow(
                    after,
                    from -> call.buckets()
                            .ofTenant(user.tenant(), prefix, from, BATCH)
                            .thenApply(batch -> add(batch, visible)));
        }

        /**
         * Adds the visible buckets of a batch. Returns the name after which to read on, or nothing at the page's end.
         */
        private Optional<String> add(List<Bucket> batch, Predicate<Bucket> visible) {
            for (Bucket bucket : batch) {
                boolean shown = visible.test(bucket);
                more = shown ? count == max : call.budget().isSpent();
                if (more) {
                    S3Error.INVALID_REQUEST.throwIf(
                            count == 0, "Your policies are too costly to evaluate for so many buckets. Use a prefix.");
                    return Optional.empty();
                }
                if (shown) {
                    count++;
                    last = bucket.name();
                    write(bucket);
                }
            }
            return batch.isEmpty()
                    ? Optional.empty()
                    : Optional.of(batch.getLast().name());
        }

        private void write(Bucket bucket) {
            String region = call.query().get("bucket-region", "");
            if (region.isEmpty() || region.equals(call.location(bucket).region())) {
                xml.start("Bucket").text("Name", bucket.name()).text("CreationDate", bucket.created());
                xml.optional("BucketRegion", region).end("Bucket");
            }
        }

        Response finish() {
            xml.end("Buckets").optional("Prefix", prefix).optional("ContinuationToken", more ? last : "");
            return XmlResponses.xml(xml.end("ListAllMyBucketsResult"));
        }
    }
}
