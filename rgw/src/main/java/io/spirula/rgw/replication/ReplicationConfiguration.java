package io.spirula.rgw.replication;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.store.LruMap;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.zone.Period;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replication configuration of a bucket, as in PutBucketReplication of Amazon S3, with MinIO's element
 * DeleteReplication. Its role names a {@link ReplicationTarget}. Unlike on S3, existing objects are replicated unless a
 * rule excludes them, and deletions never are unless a rule asks for them.
 *
 * @param target the name of the target
 * @param bucket the name of the bucket at the target
 * @param rules the enabled rules, highest priority first
 * @param since the time from which versions are new ones
 */
public record ReplicationConfiguration(String target, String bucket, List<ReplicationRule> rules, Instant since) {
    /** The name of the bucket's document with the XML. */
    public static final String DOCUMENT = "replication";

    public static final String ROOT = "ReplicationConfiguration";

    /** The bucket's document with {@link #since}. It outlasts the configuration until its records have been removed. */
    public static final String SINCE = "replication-since";

    /** The bucket's document whose every change starts a new comparison with the target. */
    public static final String RESYNC = "replication-resync";

    private static final String BUCKET_ARN = "arn:[\\w-]+:s3:::";
    private static final String ROLE_ARN = "arn:[\\w-]+:iam::\\w*:role/";
    private static final int MAX_RULES = 1000;
    private static final int MAX_PREFIX_BYTES = 1024;

    /** The parsed configurations by their text. Every read and every change of an object needs its bucket's. */
    private static final Map<String, ReplicationConfiguration> STORED =
            Collections.synchronizedMap(new LruMap<>(4 << 20, (text, parsed) -> text.length()));

    /** Returns a bucket's configuration, or null if it has none. */
    public static @Nullable ReplicationConfiguration of(Bucket bucket) {
        String stored = bucket.document(DOCUMENT);
        String since = bucket.document(SINCE);
        if (stored == null) {
            return null;
        }
        ReplicationConfiguration parsed =
                STORED.computeIfAbsent(stored, text -> parse(XmlElement.parse(Bytes.of(text), ROOT), Instant.EPOCH));
        return since == null
                ? parsed
                : new ReplicationConfiguration(parsed.target, parsed.bucket, parsed.rules, Instant.parse(since));
    }

    /** Returns a bucket with only the documents that its replication needs. */
    public static Bucket brief(Bucket bucket) {
        return bucket.withOnly(DOCUMENT, SINCE, RESYNC, Period.BUCKET_GROUP, Period.BUCKET_REALM);
    }

    /** Returns a hash of everything that decides what is sent where. Each change starts a comparison. */
    public static String fingerprint(Bucket bucket, ReplicationTarget target) {
        // New keys do not count. A first comparison would send again what the target's lifecycle rules have removed.
        return CopyRecord.digest(
                List.of(brief(bucket).documents(), target.url(), target.deletesVersions(), target.allowsPlaintext())
                        .toString());
    }

    /** Returns a bucket with another configuration, or without one if {@code document} is null. */
    public static Bucket store(Bucket bucket, @Nullable String document, Instant now) {
        boolean begins = document != null && bucket.document(DOCUMENT) == null;
        return (begins ? bucket.withDocument(SINCE, now.toString()) : bucket).withDocument(DOCUMENT, document);
    }

    /**
     * Reads a document that has only the elements of {@link io.spirula.rgw.xml.RequestXmlSchema}.
     *
     * @throws S3Exception if it is not valid, or asks for something that the gateway lacks
     */
    public static ReplicationConfiguration parse(XmlElement document, Instant since) {
        String target = document.required("Role").replaceFirst("^" + ROLE_ARN, "");
        S3Error.INVALID_ARGUMENT.throwUnless(
                target.matches(ReplicationTarget.NAME),
                "Role must be the name of a replication target, or arn:aws:iam:::role/ and that name.");
        List<XmlElement> all = document.all("Rule");
        S3Error.MALFORMED_XML.throwIf(all.isEmpty() || all.size() > MAX_RULES, "A configuration has 1 to 1,000 rules.");
        Set<String> buckets = new TreeSet<>();
        Set<String> ids = new HashSet<>();
        List<ReplicationRule> rules = new ArrayList<>();
        for (XmlElement element : all) {
            String id = element.path("ID").text();
            S3Error.INVALID_ARGUMENT.throwUnless(
                    id.isEmpty() || id.length() <= 255 && ids.add(id),
                    "The ID of a rule must be unique, and have at most 255 characters.");
            ReplicationRule rule = rule(element);
            buckets.add(element.path("Destination").required("Bucket").replaceFirst("^" + BUCKET_ARN, ""));
            if (isEnabled(element)) {
                rules.add(rule);
            }
        }
        S3Error.INVALID_ARGUMENT.throwUnless(
                buckets.stream().allMatch(name -> name.matches("[A-Za-z0-9][\\w.-]{2,254}")),
                "The destination must be arn:aws:s3::: and the name of a bucket.");
        S3Error.NOT_IMPLEMENTED.throwIf(buckets.size() > 1, "All rules must have the same destination bucket.");
        String bucket = buckets.iterator().next();
        rules.sort(Comparator.comparingInt(ReplicationRule::priority).reversed());
        return new ReplicationConfiguration(target, bucket, List.copyOf(rules), since);
    }

    private static ReplicationRule rule(XmlElement rule) {
        XmlElement destination = rule.child("Destination", "A rule needs a Destination.");
        XmlElement criteria = rule.path("SourceSelectionCriteria");
        String priority = rule.value("Priority");
        S3Error.INVALID_ARGUMENT.throwUnless(
                priority == null || priority.matches("[0-9]{1,9}"), "Priority must be a natural number.");

        XmlElement outer = rule.path("Filter");
        S3Error.MALFORMED_XML.throwIf(
                outer.children().size() > 1 || rule.child("Prefix") != null && rule.child("Filter") != null,
                "Several conditions belong into And.");
        XmlElement filter = outer.child("And") == null ? outer : outer.path("And");
        Map<String, String> tags = new TreeMap<>();
        filter.all("Tag")
                .forEach(tag -> S3Error.INVALID_ARGUMENT.throwUnless(
                        tags.put(tag.exact("Key"), tag.exact("Value")) == null, "A filter names a tag twice."));

        boolean deleteMarkers = isEnabled(rule, "DeleteMarkerReplication", false);
        Boolean versionDeletions =
                rule.child("DeleteReplication") == null ? null : isEnabled(rule, "DeleteReplication", false);
        S3Error.INVALID_REQUEST.throwIf(
                !tags.isEmpty() && (deleteMarkers || Boolean.TRUE.equals(versionDeletions)),
                "A rule with a tag filter cannot replicate deletions.");
        String prefix =
                (rule.child("Prefix") == null ? filter : rule).path("Prefix").text();
        S3Error.INVALID_ARGUMENT.throwIf(
                Bytes.of(prefix).size() > MAX_PREFIX_BYTES, "A prefix is longer than any key.");
        return new ReplicationRule(
                priority == null ? 0 : Integer.parseInt(priority),
                prefix,
                tags,
                isEnabled(rule, "ExistingObjectReplication", true),
                deleteMarkers,
                versionDeletions,
                isEnabled(criteria, "SseKmsEncryptedObjects", true),
                headerValue(destination, "StorageClass"),
                headerValue(destination.path("EncryptionConfiguration"), "ReplicaKmsKeyID"));
    }

    private static String headerValue(XmlElement parent, String name) {
        String value = parent.path(name).text().strip();
        S3Error.INVALID_ARGUMENT.throwUnless(value.matches("[!-~]{0,2048}"), name + " is not valid.");
        return value;
    }

    private static boolean isEnabled(XmlElement parent, String name, boolean byDefault) {
        return parent.child(name) == null ? byDefault : isEnabled(parent.path(name));
    }

    private static boolean isEnabled(XmlElement element) {
        return switch (element.required("Status")) {
            case "Enabled" -> true;
            case "Disabled" -> false;
            default -> throw XmlElement.malformed("Status must be Enabled or Disabled.");
        };
    }

    /**
     * Returns the stored target if a bucket may use it with this configuration.
     *
     * @throws S3Exception with InvalidArgument otherwise
     */
    public ReplicationTarget require(@Nullable ReplicationTarget stored, Bucket source) {
        if (stored == null || !stored.owners().contains(source.owner())) {
            throw S3Error.INVALID_ARGUMENT.exception("The bucket's owner has no replication target " + target
                    + ". An administrator adds one with radosgw-admin replication target add.");
        }
        return stored;
    }

    /** Returns a short hash of the server and the bucket with the copies. Records of other destinations are void. */
    public String destination(ReplicationTarget stored) {
        return CopyRecord.digest(stored.url() + "/" + bucket);
    }

    /** Returns whether a rule may select versions of a key. */
    public boolean covers(Bytes key) {
        return rules.stream().anyMatch(rule -> rule.covers(key));
    }

    /** Returns whether both configurations may send the same key to a bucket of the same name. */
    public boolean overlaps(ReplicationConfiguration other) {
        return bucket.equals(other.bucket)
                && (rules.stream().anyMatch(rule -> other.covers(Bytes.of(rule.prefix())))
                        || other.rules.stream().anyMatch(rule -> covers(Bytes.of(rule.prefix()))));
    }

    /** Returns the longest prefix of all keys that the rules may select. */
    public String commonPrefix() {
        String common = rules.isEmpty() ? "" : rules.getFirst().prefix();
        for (ReplicationRule rule : rules) {
            while (!rule.prefix().startsWith(common)) {
                common = common.substring(0, common.offsetByCodePoints(common.length(), -1));
            }
        }
        return common;
    }

    /** Returns the rule by which a version is replicated, or null if it is not. */
    public @Nullable ReplicationRule ruleFor(Bytes key, ObjectVersion version) {
        ReplicationRule rule = firstRule(key, version.tags());
        boolean isKms = "aws:kms".equals(version.attribute(ObjectAttributeNames.ENCRYPTION));
        return rule == null
                        || version.deleteMarker() && !rule.deleteMarkers()
                        || isKms && !rule.kmsObjects()
                        || !rule.existing() && version.modified().isBefore(since)
                ? null
                : rule;
    }

    /** Returns the rule that decides about deletions of a key, or null if there is none. */
    public @Nullable ReplicationRule ruleForDeletions(Bytes key) {
        return firstRule(key, Map.of());
    }

    private @Nullable ReplicationRule firstRule(Bytes key, Map<String, String> tags) {
        return rules.stream()
                .filter(rule -> rule.covers(key)
                        && tags.entrySet().containsAll(rule.tags().entrySet()))
                .findFirst()
                .orElse(null);
    }
}
