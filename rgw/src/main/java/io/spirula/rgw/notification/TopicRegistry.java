package io.spirula.rgw.notification;

import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.NamedDocumentStore;
import io.spirula.rgw.storage.User;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The topics of all tenants. */
public record TopicRegistry(NamedDocumentStore settings) {
    private static final String KIND = "topic";

    /** The maximum number of topics of a user or an IAM account. */
    static final int MAX_OWNED = 1000;

    private static final int ATTEMPTS = 100;
    private static final int PAGE = 32;

    /** Returns the ARN of a topic. */
    public Arn arn(String tenant, String name) {
        return new Arn("aws", "sns", MultisiteLink.REGION, tenant, name);
    }

    /** Returns a topic, or null if there is none. */
    public CompletableFuture<@Nullable Topic> find(Arn arn) {
        return settings.find(KIND, key(arn)).thenApply(stored -> stored == null ? null : Topic.of(arn, stored));
    }

    /**
     * Creates, changes or removes a topic. Fails with LimitExceeded if its owner would have too many.
     *
     * @param edit gets the present topic or null, and returns the new one or null
     */
    public CompletableFuture<Void> update(Arn arn, UnaryOperator<@Nullable Topic> edit) {
        return update(arn, edit, ATTEMPTS);
    }

    private CompletableFuture<Void> update(Arn arn, UnaryOperator<@Nullable Topic> edit, int attempts) {
        S3Error.OPERATION_ABORTED.throwIf(attempts == 0);
        return settings.find(KIND, key(arn))
                .thenCompose(stored -> {
                    Topic before = stored == null ? null : Topic.of(arn, stored);
                    Topic after = edit.apply(before);
                    if (before == null && after == null) {
                        return CompletableFuture.completedFuture(true);
                    }
                    var change =
                            new NamedDocumentStore.Edit(key(arn), stored, after == null ? null : after.toDocument());
                    if (before == null && after != null) {
                        return commit(change, after.owner(), 1);
                    }
                    return before != null && after == null
                            ? commit(change, before.owner(), -1)
                            : settings.replace(KIND, List.of(change));
                })
                .thenCompose(done -> done ? CompletableFuture.allOf() : update(arn, edit, attempts - 1));
    }

    /** Stores a change together with the new number of the owner's topics. */
    private CompletableFuture<Boolean> commit(NamedDocumentStore.Edit change, String owner, int added) {
        String name = counter(owner);
        return settings.find(KIND, name).thenCompose(stored -> {
            int count = (stored == null ? 0 : Integer.parseInt(stored)) + added;
            S3Error.LIMIT_EXCEEDED.throwIf(count > MAX_OWNED, "A user can have up to " + MAX_OWNED + " topics.");
            var counted = new NamedDocumentStore.Edit(name, stored, count > 0 ? Integer.toString(count) : null);
            return settings.replace(KIND, List.of(change, counted));
        });
    }

    /** Returns up to {@code max} topics of a tenant with names above {@code after}. */
    public CompletableFuture<List<Topic>> list(String tenant, String after, int max) {
        List<Topic> found = new ArrayList<>();
        String prefix = tenant + "/";
        return settings.eachPage(KIND, prefix + after, max, page -> {
                    page.forEach((key, document) -> {
                        if (key.startsWith(prefix) && found.size() < max) {
                            found.add(Topic.of(arn(tenant, key.substring(prefix.length())), document));
                        }
                    });
                    return CompletableFuture.completedFuture(
                            found.size() < max && page.lastEntry().getKey().startsWith(prefix));
                })
                .thenApply(x -> found);
    }

    /**
     * Removes the topics of a user or an account that is being deleted. The rules of buckets are detached from them
     * first, so that a later user with the same ID cannot receive the events.
     */
    public CompletableFuture<Void> removeAllOf(User owner, BucketRegistry buckets) {
        return settings.find(KIND, counter(owner.id()))
                .thenCompose(count -> count == null
                        ? CompletableFuture.allOf()
                        : buckets.each(bucket -> detach(bucket, owner.id(), buckets))
                                .thenCompose(x -> removeTopics(owner)));
    }

    private static CompletableFuture<Bucket> detach(Bucket bucket, String owner, BucketRegistry buckets) {
        Pattern entry = Pattern.compile("=" + Pattern.quote(UriEncoding.encode(owner)) + "(?=&|$)");
        Function<Bucket, Matcher> entries =
                of -> entry.matcher(of.documents().getOrDefault(NotificationRule.OWNERS, ""));
        return entries.apply(bucket).find()
                ? buckets.update(
                        bucket,
                        now -> now.withDocument(
                                NotificationRule.OWNERS, entries.apply(now).replaceAll("=")))
                : CompletableFuture.completedFuture(bucket);
    }

    /** Searches all tenants, because a user can create topics in the tenant of a role. */
    private CompletableFuture<Void> removeTopics(User owner) {
        return settings.eachPage(
                KIND,
                "",
                PAGE,
                page -> AsyncLoop.each(
                                page.entrySet(), entry -> removeIfOwned(entry.getKey(), entry.getValue(), owner.id()))
                        .thenApply(x -> true));
    }

    private CompletableFuture<Void> removeIfOwned(String key, String document, String owner) {
        int slash = key.lastIndexOf('/');
        Arn arn = slash < 0 ? null : arn(key.substring(0, slash), key.substring(slash + 1));
        return arn != null && Topic.of(arn, document).owner().equals(owner)
                ? update(arn, now -> now != null && now.owner().equals(owner) ? null : now)
                : CompletableFuture.allOf();
    }

    /** Returns the name of the document with the number of an owner's topics. Unlike a topic's key, it has no slash. */
    private static String counter(String owner) {
        return "count-" + UriEncoding.encode(owner);
    }

    private static String key(Arn arn) {
        return arn.account() + "/" + arn.resource();
    }
}
