package io.spirula.rgw.s3.notification;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Response;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.notification.NotificationRule;
import io.spirula.rgw.notification.TopicRegistry;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.StringJoiner;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Reads, replaces and removes the notification rules of buckets. */
public final class BucketNotification {
    private static final String ROOT = NotificationRule.ROOT;
    private static final BucketXmlConfiguration DOCUMENT =
            new BucketXmlConfiguration(NotificationRule.DOCUMENT, ROOT, S3Error.NO_SUCH_KEY, NotificationRule::of);

    private final TopicRegistry topics;

    public BucketNotification(TopicRegistry topics) {
        this.topics = topics;
    }

    /** Returns all rules, or with {@code ?notification=ID} one of them. */
    public static CompletableFuture<Response> get(RequestContext call) {
        String id = call.query().get(NotificationRule.DOCUMENT, "");
        List<XmlElement> rules = rules(call.bucket())
                .filter(rule -> id.isEmpty() || id.equals(rule.value("Id")))
                .toList();
        S3Error.NO_SUCH_KEY.throwIf(!id.isEmpty() && rules.isEmpty());
        return CompletableFuture.completedFuture(
                Response.of(200, "application/xml", Bytes.of(new XmlElement(ROOT, rules).toDocument())));
    }

    private static Stream<XmlElement> rules(Bucket bucket) {
        XmlElement stored = DOCUMENT.of(bucket);
        return stored == null ? Stream.empty() : stored.children().stream();
    }

    /**
     * Replaces the notification rules and generates missing IDs. The caller must be allowed to publish to their topics.
     */
    public CompletableFuture<Response> put(RequestContext call) {
        return call.xml(ROOT).thenCompose(document -> {
            List<XmlElement> rules = new ArrayList<>();
            for (XmlElement rule : document.children()) {
                boolean hasId = rule.child("Id") != null;
                rules.add(hasId ? rule : rule.with("Id", call.ids().unique()));
            }
            XmlElement configuration = new XmlElement(ROOT, rules);
            String text = DOCUMENT.text(configuration);
            StringJoiner owners = new StringJoiner("&");
            return AsyncLoop.each(
                            NotificationRule.of(configuration),
                            // Each rule is a step of its own, because the topic's policy is parsed for it.
                            rule -> call.pace()
                                    .call(0, () -> topics.find(rule.topic()))
                                    .thenApply(topic ->
                                            S3Error.INVALID_ARGUMENT.throwIfNull(topic, "The topic does not exist."))
                                    .thenAccept(topic -> {
                                        call.require(new Right.OnTopic(Action.PUBLISH, topic));
                                        owners.add(
                                                UriEncoding.encode(topic.arn().toString()) + "="
                                                        + UriEncoding.encode(topic.owner()));
                                    }))
                    .thenCompose(x -> call.updateBucket(
                            200,
                            bucket -> bucket.withDocument(DOCUMENT.name(), text)
                                    .withDocument(NotificationRule.OWNERS, owners.toString())));
        });
    }

    /**
     * Removes all notification rules, or with {@code ?notification=ID} one of them. Keeps an empty configuration on the
     * bucket, so that its undelivered events are still retried.
     */
    public static CompletableFuture<Response> delete(RequestContext call) {
        String id = call.query().get(NotificationRule.DOCUMENT, "");
        return call.updateBucket(204, bucket -> {
            List<XmlElement> kept = id.isEmpty()
                    ? List.of()
                    : rules(bucket).filter(rule -> !id.equals(rule.value("Id"))).toList();
            return bucket.withDocument(DOCUMENT.name(), DOCUMENT.text(new XmlElement(ROOT, kept)));
        });
    }
}
