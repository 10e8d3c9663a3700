package io.spirula.rgw.s3.logging;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Duration;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * The target and the format of a bucket's log, with Ceph's extensions.
 *
 * @param partitioned the source of the date in partitioned keys of log objects; null for simple keys
 * @param journal whether the LoggingType is Journal: only writes are logged, and all but deletions fail if they cannot
 *     be logged
 * @param rollTime the time after which records become a log object
 * @param keyPrefix journals have records of keys with this prefix and suffix only
 */
record LoggingConfiguration(
        String tenant,
        String bucket,
        String prefix,
        @Nullable String partitioned,
        boolean journal,
        Duration rollTime,
        long batchSize,
        String keyPrefix,
        String keySuffix) {
    static final String DOCUMENT = "logging";
    static final String ROOT = "BucketLoggingStatus";
    static final String ENABLED = "LoggingEnabled";

    /** Ceph's default of ObjectRollTime. */
    private static final long ROLL_SECONDS = 300;

    /** Returns the configuration of a bucket, or null if it has no log. */
    static @Nullable LoggingConfiguration of(Bucket source) {
        String stored = source.document(DOCUMENT);
        return stored == null ? null : of(XmlElement.ofStored(stored, ROOT), source);
    }

    /** Parses a BucketLoggingStatus document. Returns null if it disables logging. */
    static @Nullable LoggingConfiguration of(XmlElement document, Bucket source) {
        XmlElement enabled = document.child(ENABLED);
        if (enabled == null) {
            return null;
        }
        RequestTarget target = RequestTarget.of(source.tenant(), enabled.required("TargetBucket"), Bytes.EMPTY, null);
        XmlElement partitioned = enabled.path("TargetObjectKeyFormat").child("PartitionedPrefix");
        String date = partitioned == null ? null : partitioned.value("PartitionDateSource");
        if (date != null && !date.equals("DeliveryTime") && !date.equals("EventTime")) {
            throw XmlElement.malformed("PartitionDateSource must be DeliveryTime or EventTime.");
        }
        String type = enabled.value("LoggingType");
        if (type != null && !type.equals("Standard") && !type.equals("Journal")) {
            throw XmlElement.malformed("LoggingType must be Standard or Journal.");
        }
        String keyPrefix = "";
        String keySuffix = "";
        for (XmlElement rule : enabled.path("Filter").path("S3Key").all("FilterRule")) {
            switch (rule.required("Name").toLowerCase(Locale.ROOT)) {
                case "prefix" -> keyPrefix = rule.required("Value");
                case "suffix" -> keySuffix = rule.required("Value");
                default -> throw S3Error.INVALID_ARGUMENT.exception("A filter's name must be prefix or suffix.");
            }
        }
        return new LoggingConfiguration(
                target.tenant(),
                target.bucket(),
                enabled.required("TargetPrefix"),
                partitioned == null ? null : date == null ? "DeliveryTime" : date,
                "Journal".equals(type),
                Duration.ofSeconds(Math.max(1, enabled.number("ObjectRollTime", 9, ROLL_SECONDS))),
                enabled.number("RecordsBatchSize", 9, 0),
                keyPrefix,
                keySuffix);
    }

    /** Returns the document with all defaults, as Ceph's gateway returns it. */
    String toDocument(Bucket source) {
        XmlWriter xml = XmlWriter.s3(ROOT).start(ENABLED);
        xml.text("TargetBucket", tenant.equals(source.tenant()) ? bucket : tenant + ":" + bucket);
        xml.text("TargetPrefix", prefix).start("TargetObjectKeyFormat");
        if (partitioned == null) {
            xml.start("SimplePrefix").end("SimplePrefix");
        } else {
            xml.start("PartitionedPrefix")
                    .text("PartitionDateSource", partitioned)
                    .end("PartitionedPrefix");
        }
        xml.end("TargetObjectKeyFormat");
        xml.text("LoggingType", journal ? "Journal" : "Standard");
        xml.text("ObjectRollTime", rollTime.toSeconds()).text("RecordsBatchSize", batchSize);
        if (journal && !(keyPrefix + keySuffix).isEmpty()) {
            xml.start("Filter").start("S3Key");
            rule(xml, "prefix", keyPrefix);
            rule(xml, "suffix", keySuffix);
            xml.end("S3Key").end("Filter");
        }
        return xml.end(ENABLED).end(ROOT).toBytes().utf8();
    }

    private static void rule(XmlWriter xml, String name, String value) {
        if (!value.isEmpty()) {
            xml.start("FilterRule").text("Name", name).text("Value", value).end("FilterRule");
        }
    }
}
