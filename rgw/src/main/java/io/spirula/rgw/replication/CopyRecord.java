package io.spirula.rgw.replication;

import io.spirula.common.aws.Hmac;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.Map;

/**
 * The record of a version's copy at a target. It is stored in the key's row, under the version's sort key.
 *
 * @param destination the {@link ReplicationConfiguration#destination} that has the copy
 * @param sequence the copy's place among those of its key: a copy with a higher number is a newer version at the target
 * @param isOfNull whether the version here is a null version
 * @param id the copy's version id; empty while the copy is incomplete
 * @param etag the copy's entity tag
 * @param upload the id of the multipart upload of an incomplete copy; otherwise empty
 * @param settings the tags and locks that the copy has
 */
public record CopyRecord(
        String destination, long sequence, boolean isOfNull, String id, String etag, String upload, Settings settings) {
    public static final Codec<CopyRecord> CODEC = Codec.struct(1, 1, CopyRecord::encode, CopyRecord::decode);

    /**
     * The id for a delete marker that has no version of its own at the target. MinIO and Ceph 16 put no marker on top
     * of another one, and MinIO none on a key without versions. The earlier versions of an empty folder have this id
     * too, because MinIO keeps only the current one.
     */
    public static final String MERGED = "(merged)";

    /**
     * The parts of a version that can change after its upload.
     *
     * @param tags a hash of the tags; empty if there are none
     * @param mode the retention mode; empty without a retention
     * @param retainUntil the end of the retention in ISO 8601; empty without one
     */
    public record Settings(String tags, String mode, String retainUntil, boolean legalHold) {
        public static final Settings NONE = new Settings("", "", "", false);

        public static Settings of(ObjectVersion version) {
            Map<String, String> attributes = version.attributes();
            String tags = attributes.getOrDefault(ObjectAttributeNames.TAGS, "");
            return new Settings(
                    tags.isEmpty() ? "" : digest(tags),
                    attributes.getOrDefault(ObjectAttributeNames.RETENTION_MODE, ""),
                    attributes.getOrDefault(ObjectAttributeNames.RETAIN_UNTIL, ""),
                    "ON".equals(attributes.get(ObjectAttributeNames.LEGAL_HOLD)));
        }

        /** Returns whether there is a retention that has not ended. */
        public boolean isRetained(Instant now) {
            return !mode.isEmpty()
                    && !retainUntil.isEmpty()
                    && Instant.parse(retainUntil).isAfter(now);
        }
    }

    public boolean isComplete() {
        return !id.isEmpty();
    }

    public boolean isMerged() {
        return id.equals(MERGED);
    }

    public CopyRecord with(Settings other) {
        return new CopyRecord(destination, sequence, isOfNull, id, etag, upload, other);
    }

    public static CellAddress cell(String order) {
        return new CellAddress(TableSection.COPY, Bytes.of(order));
    }

    /** Returns 64 bits of the SHA-256 of a text, in hexadecimal digits. */
    public static String digest(String text) {
        return Hmac.hash(text.getBytes(StandardCharsets.UTF_8)).substring(0, 16);
    }

    private void encode(Encoder out) {
        out.string(destination)
                .u64(sequence)
                .bool(isOfNull)
                .string(id)
                .string(etag)
                .string(upload);
        out.string(settings.tags)
                .string(settings.mode)
                .string(settings.retainUntil)
                .bool(settings.legalHold);
    }

    private static CopyRecord decode(Decoder in) {
        return new CopyRecord(
                in.string(),
                in.u64(),
                in.bool(),
                in.string(),
                in.string(),
                in.string(),
                new Settings(in.string(), in.string(), in.string(), in.bool()));
    }
}
