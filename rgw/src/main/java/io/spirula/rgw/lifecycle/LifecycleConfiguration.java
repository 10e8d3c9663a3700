package io.spirula.rgw.lifecycle;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The lifecycle rules of a bucket. */
public final class LifecycleConfiguration {
    /** The name of the bucket document that holds the lifecycle configuration. */
    public static final String DOCUMENT = "lifecycle";

    public static final String ROOT = "LifecycleConfiguration";

    private static final int MAX_RULES = 1000;

    private final List<LifecycleRule> rules;
    private final TransitionMinimumSize minimum;

    /** The time at which a rule will remove an object or an upload. */
    public record ScheduledExpiration(Instant date, String rule) {}

    /** The action of a rule on a version. */
    sealed interface Action {
        /** Deletes the version as a client would do: a current one gets a delete marker if the bucket has versions. */
        record Expire() implements Action {}

        record Transition(String storageClass) implements Action {}
    }

    private LifecycleConfiguration(List<LifecycleRule> rules, TransitionMinimumSize minimum) {
        this.minimum = minimum;
        this.rules = rules;
    }

    /** Reads a document in which each rule has an ID. Fails with S3's errors if it is not valid. */
    public static LifecycleConfiguration of(XmlElement document, TransitionMinimumSize minimum) {
        List<LifecycleRule> rules =
                document.all("Rule").stream().map(LifecycleRule::of).toList();
        if (rules.isEmpty() || rules.size() > MAX_RULES) {
            throw XmlElement.malformed("There can be 1 to " + MAX_RULES + " rules.");
        }
        Set<String> ids = new HashSet<>();
        for (LifecycleRule rule : rules) {
            if (!ids.add(rule.id())) {
                throw S3Exception.ofArgument("ID", rule.id(), "Two rules have the same ID.");
            }
        }
        return new LifecycleConfiguration(rules, minimum);
    }

    /** Returns the configuration of a bucket, or null if it has none. */
    public static @Nullable LifecycleConfiguration of(Bucket bucket) {
        String stored = bucket.document(DOCUMENT);
        return stored == null
                ? null
                : of(
                        XmlElement.ofStored(stored, ROOT),
                        TransitionMinimumSize.of(bucket.document(TransitionMinimumSize.HEADER)));
    }

    /** Returns the storage classes that the rules' transitions name. */
    public Set<String> storageClasses() {
        Set<String> names = new TreeSet<>();
        for (LifecycleRule rule : rules) {
            rule.moves().forEach(m -> names.add(m.storageClass()));
            rule.olderMoves().forEach(m -> names.add(m.storageClass()));
        }
        return names;
    }

    /** Returns when the current version of an object will expire, or null if no lifecycle rule applies. */
    public @Nullable ScheduledExpiration expiry(Bytes key, ObjectVersion version) {
        Map<String, String> tags = version.tags();
        ScheduledExpiration first = null;
        for (LifecycleRule rule : rules) {
            if (rule.enabled() && rule.expiration() != null && rule.filter().matches(key, version, tags)) {
                first = earlier(first, rule, rule.expiration().after(version.modified(), LifecycleDueDate.DAY));
            }
        }
        return first;
    }

    /** Returns when an incomplete multipart upload will be aborted, or null if no lifecycle rule applies. */
    public @Nullable ScheduledExpiration expiry(Bytes key, MultipartUpload upload) {
        return expiry(key, upload, LifecycleDueDate.DAY);
    }

    @Nullable
    ScheduledExpiration expiry(Bytes key, MultipartUpload upload, Duration day) {
        ScheduledExpiration first = null;
        for (LifecycleRule rule : rules) {
            if (rule.enabled()
                    && rule.uploadExpiration() != null
                    && key.startsWith(rule.filter().prefix())) {
                first = earlier(first, rule, rule.uploadExpiration().after(upload.started(), day));
            }
        }
        return first;
    }

    private static ScheduledExpiration earlier(@Nullable ScheduledExpiration first, LifecycleRule rule, Instant date) {
        return first == null || date.isBefore(first.date) ? new ScheduledExpiration(date, rule.id()) : first;
    }

    /** Returns whether an enabled rule aborts incomplete multipart uploads. */
    boolean concernsUploads() {
        return rules.stream().anyMatch(r -> r.enabled() && r.uploadExpiration() != null);
    }

    /** Returns the prefix that all objects of enabled rules have in common, or null if no rule is enabled. */
    @Nullable
    Bytes commonPrefix() {
        Bytes common = null;
        for (LifecycleRule rule : rules) {
            if (rule.enabled()) {
                Bytes prefix = rule.filter().prefix();
                common = common == null ? prefix : common(common, prefix);
            }
        }
        return common;
    }

    private static Bytes common(Bytes a, Bytes b) {
        int length = Arrays.mismatch(a.toArray(), b.toArray());
        return length < 0 ? a : a.slice(0, length);
    }

    /**
     * Returns the lifecycle action that is due for a version now, or null. Expiration takes precedence over
     * transitions, and among due transitions the latest wins.
     */
    @Nullable
    Action action(LifecycleCandidate candidate, Instant now, Duration day) {
        ObjectVersion version = candidate.version();
        String storageClass = version.storageClass();
        Map<String, String> tags = version.tags();
        Instant last = Instant.MIN;
        for (LifecycleRule rule : rules) {
            if (!rule.enabled() || !rule.filter().matches(candidate.key(), version, tags)) {
                continue;
            }
            if (rule.expires(candidate, now, day)) {
                return new Action.Expire();
            }
            for (LifecycleRule.Transition move : candidate.latest() ? rule.moves() : rule.olderMoves()) {
                Instant due = move.due().after(candidate.since(), day);
                boolean largeEnough =
                        rule.filter().dependsOnSize() || minimum.allows(version.size(), move.storageClass());
                boolean kept = !candidate.latest() && candidate.newer() < move.kept();
                if (largeEnough && !kept && !due.isAfter(now) && due.isAfter(last)) {
                    last = due;
                    storageClass = move.storageClass();
                }
            }
        }
        return version.deleteMarker() || storageClass.equals(version.storageClass())
                ? null
                : new Action.Transition(storageClass);
    }
}
