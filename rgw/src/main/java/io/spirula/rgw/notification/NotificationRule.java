package io.spirula.rgw.notification;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;

/**
 * A rule of a bucket: which events are sent to a topic.
 *
 * @param events names of events, or their beginnings with an asterisk; all events if there are none
 * @param metadata the headers x-amz-meta-* that objects must have
 */
public record NotificationRule(
        String id,
        Arn topic,
        List<String> events,
        String prefix,
        String suffix,
        Map<String, String> metadata,
        Map<String, String> tags) {
    /** The name of the bucket document that holds the notification configuration. */
    public static final String DOCUMENT = "notification";

    /**
     * The name of the bucket attribute that records who owned each topic when the notification rules were set, as a
     * query string keyed by ARN. If a topic is deleted and another user reuses its name, that user gets no events.
     */
    public static final String OWNERS = "notification-owners";

    public static final String ROOT = "NotificationConfiguration";

    private static final int MAX_RULES = 100;
    private static final Set<String> EVENTS = Set.of(
            "s3:ObjectCreated:*",
            "s3:ObjectCreated:Put",
            "s3:ObjectCreated:Post",
            "s3:ObjectCreated:Copy",
            "s3:ObjectCreated:CompleteMultipartUpload",
            "s3:ObjectRemoved:*",
            "s3:ObjectRemoved:Delete",
            "s3:ObjectRemoved:DeleteMarkerCreated",
            "s3:LifecycleExpiration:*",
            "s3:LifecycleExpiration:Delete",
            "s3:LifecycleExpiration:DeleteMarkerCreated",
            "s3:LifecycleTransition",
            "s3:ObjectTagging:*",
            "s3:ObjectTagging:Put",
            "s3:ObjectTagging:Delete",
            "s3:ObjectAcl:Put");

    /** Returns the rules of a bucket. */
    public static List<NotificationRule> of(Bucket bucket) {
        String stored = bucket.document(DOCUMENT);
        return stored == null ? List.of() : of(XmlElement.ofStored(stored, ROOT));
    }

    /** Reads a configuration. Fails with S3's errors if it is not valid. */
    public static List<NotificationRule> of(XmlElement configuration) {
        List<NotificationRule> rules = new ArrayList<>();
        Set<String> ids = new HashSet<>();
        for (XmlElement element : configuration.children()) {
            if (!element.name().equals("TopicConfiguration")) {
                throw S3Error.INVALID_ARGUMENT.exception(
                        "Only topics can get notifications, and not a " + element.name() + ".");
            }
            NotificationRule rule = ofRule(element);
            S3Error.INVALID_ARGUMENT.throwUnless(ids.add(rule.id), "Two configurations have the same Id.");
            rules.add(rule);
        }
        if (rules.size() > MAX_RULES) {
            throw S3Error.INVALID_ARGUMENT.exception(
                    "A bucket can have up to " + MAX_RULES + " notification configurations.");
        }
        return rules;
    }

    private static NotificationRule ofRule(XmlElement element) {
        Arn topic = Arn.parse(element.required("Topic"));
        if (topic == null || !topic.service().equals("sns")) {
            throw S3Error.INVALID_ARGUMENT.exception("The ARN of the topic is not valid.");
        }
        List<String> events =
                element.all("Event").stream().map(e -> e.text().strip()).toList();
        for (String event : events) {
            if (!EVENTS.contains(event)) {
                throw S3Error.INVALID_ARGUMENT.exception("The event " + event + " is not supported for notifications.");
            }
        }
        XmlElement filter = element.path("Filter");
        Map<String, String> names = rules(filter, "S3Key");
        if (!Set.of("prefix", "suffix").containsAll(names.keySet())) {
            throw S3Error.INVALID_ARGUMENT.exception("A filter's name must be prefix or suffix.");
        }
        return new NotificationRule(
                element.required("Id"),
                topic,
                events,
                names.getOrDefault("prefix", ""),
                names.getOrDefault("suffix", ""),
                rules(filter, "S3Metadata"),
                rules(filter, "S3Tags"));
    }

    private static Map<String, String> rules(XmlElement filter, String kind) {
        Map<String, String> rules = new HashMap<>();
        for (XmlElement rule : filter.path(kind).all("FilterRule")) {
            String name = rule.required("Name");
            if (rules.put(kind.equals("S3Key") ? name.toLowerCase(Locale.ROOT) : name, rule.exact("Value")) != null) {
                throw S3Error.INVALID_ARGUMENT.exception("A filter can have one rule of each name.");
            }
        }
        return rules;
    }

    /** Returns whether the topic gets an event, such as {@code ObjectCreated:Put}, of a version. */
    boolean matches(String event, String key, ObjectVersion version, Map<String, String> versionTags) {
        String full = "s3:" + event;
        boolean wanted = events.isEmpty()
                || events.stream()
                        .anyMatch(e ->
                                e.endsWith("*") ? full.startsWith(e.substring(0, e.length() - 1)) : full.equals(e));
        if (!wanted
                || !key.startsWith(prefix)
                || !key.endsWith(suffix)
                || !version.headers().entrySet().containsAll(metadata.entrySet())) {
            return false;
        }
        return versionTags.entrySet().containsAll(tags.entrySet());
    }

    /** Returns whether the deletion of an object with this key, or a lifecycle action on it, may cause an event. */
    boolean mayReportRemoval(String key) {
        return key.startsWith(prefix)
                && key.endsWith(suffix)
                && (events.isEmpty()
                        || events.stream()
                                .anyMatch(e -> e.startsWith("s3:ObjectRemoved") || e.startsWith("s3:Lifecycle")));
    }
}
