package io.spirula.rgw.imports.bucket;

import static io.spirula.rgw.storage.ObjectAttributeNames.EVENT_HOLD;
import static io.spirula.rgw.storage.ObjectAttributeNames.IMPORTED;
import static io.spirula.rgw.storage.ObjectAttributeNames.LEGAL_HOLD;
import static io.spirula.rgw.storage.ObjectAttributeNames.RETAIN_UNTIL;
import static io.spirula.rgw.storage.ObjectAttributeNames.RETENTION_MODE;
import static io.spirula.rgw.storage.ObjectAttributeNames.TAGS;

import io.spirula.common.aws.Hmac;
import io.spirula.common.http.message.Headers;
import io.spirula.common.s3.S3ClientException;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.EventHoldDuration;
import io.spirula.rgw.s3.tagging.TagSet;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.SortedMap;
import java.util.TreeMap;

/** The attributes of a version that can change after its upload, at the source as well as here. */
record TagsAndLocks(SortedMap<String, String> attributes) {
    static final TagsAndLocks NONE = new TagsAndLocks(Collections.emptySortedMap());

    private static final String LOCK = "x-amz-object-lock-";
    private static final String COMPLIANCE = "COMPLIANCE";
    private static final List<String> NAMES = List.of(TAGS, RETENTION_MODE, RETAIN_UNTIL, EVENT_HOLD, LEGAL_HOLD);

    static TagsAndLocks of(ObjectVersion version) {
        SortedMap<String, String> attributes = new TreeMap<>(version.attributes());
        attributes.keySet().retainAll(NAMES);
        return new TagsAndLocks(attributes);
    }

    /** Takes the locks from the headers of a GET, and asks the source for the tags if the headers count any. */
    static TagsAndLocks read(SourceServer source, String bucket, SourceVersion version, Headers headers) {
        TagSet tags = headers.get("x-amz-tagging-count", "0").equals("0")
                ? new TagSet(Collections.emptySortedMap())
                : TagSet.of(source.xml(version.target(bucket, "tagging"), "Tagging"), TagSet.OBJECT_MAX);
        return of(tags, headers);
    }

    /** Returns whether an entry of MinIO's listing with metadata shows what a version had at its last import. */
    static boolean areListedAsImported(XmlElement entry, ObjectVersion stored) {
        Headers headers = new Headers();
        try {
            entry.path("UserMetadata").children().forEach(each -> headers.add(each.name(), each.text()));
            return of(TagSet.ofHeader(Headers.encode(entry.path("UserTags").text())), headers)
                    .areImportedIn(stored);
        } catch (S3ClientException | S3Exception e) {
            return false; // The caller asks for the version itself, and reports what is wrong with that answer.
        }
    }

    private static TagsAndLocks of(TagSet tags, Headers headers) {
        SortedMap<String, String> attributes = new TreeMap<>();
        attributes.compute(TAGS, (x, y) -> tags.attribute());
        if (!headers.get(LOCK + "mode", "").isEmpty()) {
            attributes.put(RETENTION_MODE, choice(headers, "mode", "GOVERNANCE", COMPLIANCE));
            try {
                attributes.put(
                        RETAIN_UNTIL, XmlWriter.time(Instant.parse(headers.get(LOCK + "retain-until-date", ""))));
            } catch (DateTimeException e) {
                throw new S3ClientException("the retention has no valid date");
            }
        }
        EventHoldDuration hold = EventHoldDuration.of(headers);
        if (hold != null) {
            attributes.put(EVENT_HOLD, hold.period().toString());
        }
        if (!headers.get(LOCK + "legal-hold", "").isEmpty()) {
            attributes.put(LEGAL_HOLD, choice(headers, "legal-hold", "ON", "OFF"));
        }
        return new TagsAndLocks(attributes);
    }

    private static String choice(Headers headers, String name, String... known) {
        String value = headers.get(LOCK + name, "").toUpperCase(Locale.ROOT);
        if (!List.of(known).contains(value)) {
            throw new S3ClientException("the value of " + LOCK + name + " is unknown");
        }
        return value;
    }

    /** Returns the value of the attribute that marks an imported version. */
    String hash() {
        return attributes.isEmpty() ? "" : Hmac.hash(attributes.toString()).substring(0, 16);
    }

    /** Returns whether a version had these attributes at the source when it was last imported. */
    boolean areImportedIn(ObjectVersion version) {
        return hash().equals(version.attribute(IMPORTED));
    }

    /** Returns a version with these attributes. Fails if that would undo a client's change, or weaken COMPLIANCE. */
    ObjectVersion applyTo(ObjectVersion version, Instant now) {
        TagsAndLocks here = of(version);
        S3Error.PRECONDITION_FAILED.throwUnless(
                version.isImported() && (here.areImportedIn(version) || here.equals(this)),
                "The tags or locks have changed both here and at the source.");
        S3Error.ACCESS_DENIED.throwIf(
                here.complianceEnd().isAfter(now) && here.complianceEnd().isAfter(complianceEnd()),
                "A COMPLIANCE retention can only be extended.");
        ObjectVersion result = version.withAttribute(IMPORTED, hash());
        for (String name : NAMES) {
            result = result.withAttribute(name, attributes.get(name));
        }
        return result;
    }

    private Instant complianceEnd() {
        return COMPLIANCE.equals(attributes.get(RETENTION_MODE))
                ? Instant.parse(attributes.getOrDefault(RETAIN_UNTIL, ""))
                : Instant.EPOCH;
    }
}
