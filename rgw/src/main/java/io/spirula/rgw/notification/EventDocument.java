package io.spirula.rgw.notification;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.json.JsonFormatter;
import io.spirula.rgw.policy.Arn;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.MultisiteLink;
import io.spirula.rgw.storage.NotificationEventCause;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Instant;
import java.util.HexFormat;

/** Formats bucket notification events as S3's JSON document, with the fields that Ceph's gateway adds. */
final class EventDocument {
    private EventDocument() {}

    static Bytes of(
            Bucket bucket,
            NotificationEventCause cause,
            String event,
            String rule,
            Bytes key,
            ObjectVersion version,
            Instant now,
            String id) {
        Formatter out = JsonFormatter.compact().openObject("");
        out.openArray("Records").openObject("");
        out.put("eventVersion", "2.2").put("eventSource", "ceph:s3").put("awsRegion", MultisiteLink.REGION);
        out.put("eventTime", XmlWriter.time(now)).put("eventName", event);
        out.openObject("userIdentity").put("principalId", cause.user()).close();
        out.openObject("requestParameters")
                .put("sourceIPAddress", cause.address())
                .close();
        out.openObject("responseElements")
                .put("x-amz-request-id", cause.request())
                .put("x-amz-id-2", "")
                .close();
        out.openObject("s3").put("s3SchemaVersion", "1.0").put("configurationId", rule);
        out.openObject("bucket").put("name", bucket.name());
        out.openObject("ownerIdentity").put("principalId", bucket.owner()).close();
        out.put("arn", Arn.ofBucket(bucket.tenant(), bucket.name()).toString())
                .put("id", bucket.id())
                .close();
        out.openObject("object")
                .put("key", UriEncoding.encodePath(key.utf8()).replace("%20", "+"))
                .put("size", version.size())
                .put("eTag", version.etag())
                .put("versionId", bucket.versioning() == Versioning.OFF ? "" : version.id())
                .put("sequencer", sequencer(version, now));
        out.openArray("metadata");
        version.headers().forEach((name, value) -> {
            if (name.startsWith("x-amz-meta-")) {
                out.openObject("")
                        .put("key", name)
                        .put("val", Headers.decode(value))
                        .close();
            }
        });
        out.close().openArray("tags");
        version.tags()
                .forEach((name, value) ->
                        out.openObject("").put("key", name).put("val", value).close());
        out.close().close().close();
        out.put("eventId", id);
        return Bytes.of(out.close().close().close().toString());
    }

    /** Returns an event document with the topic's {@code OpaqueData} added. */
    static Bytes withOpaqueData(Bytes document, String data) {
        String text = document.utf8();
        String member = JsonFormatter.compact()
                .openObject("")
                .put("opaqueData", data)
                .close()
                .toString();
        int end = text.length() - "}]}".length();
        return Bytes.of(text.substring(0, end) + "," + member.substring(1, member.length() - 1) + "}]}");
    }

    /** Returns a text by which the events of one object sort in the order in which they happened. */
    private static String sequencer(ObjectVersion version, Instant now) {
        long created =
                Long.MAX_VALUE - HexFormat.fromHexDigitsToLong(version.order().substring(0, 16));
        long time = now.getEpochSecond() * 1_000_000 + now.getNano() / 1000;
        return HexFormat.of().withUpperCase().toHexDigits(Math.max(created, time));
    }
}
