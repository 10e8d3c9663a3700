package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of one blob. Only the first blob of a version, its anchor, records the version.
 *
 * @param attributes the stored values by name; empty if the blob does not exist
 */
public record Backtrace(Map<String, Bytes> attributes) {
    static final Backtrace NONE = new Backtrace(Map.of());

    static final String OWNER = "rgw.owner";
    static final String VERSION = "rgw.version";

    /** A random value that changes with each write of {@link #VERSION}, for a compare-and-set. */
    static final String REVISION = "rgw.revision";

    /**
     * Says that the first record was written before the upload's commit, with {@link #SET} as its revision. That record
     * is doubtful once the revision has been removed, which works in a full pool.
     */
    static final String PROVISIONAL = "rgw.provisional";

    static final String PARTS = "rgw.parts";

    /** Says that the index no longer has the blob. The value is {@link #BY_DELETION} or {@link #BY_REPLACEMENT}. */
    static final String DELETED = "rgw.deleted";

    static final Bytes BY_DELETION = Bytes.of("deleted");
    static final Bytes BY_REPLACEMENT = Bytes.of("replaced");

    /**
     * An attribute that each blob gets with its data. Its removal stands for a pending mark, and works in a full pool.
     */
    public static final String SETTLED = "rgw.settled";

    public static final Bytes SET = Bytes.of("1");

    /** The name prefix of pending marks. A unique name follows, and the value is the time of the mark. */
    static final String PENDING = "rgw.pending.";

    /**
     * An object version as the bucket index last had it.
     *
     * @param version the encoded version
     * @param isCurrent whether the version was the newest one of its key
     * @param newer the delete markers and small objects that directly followed the version, newest first. They have no
     *     blob that could record them. Of small objects, only the {@linkplain BucketIndexFormat#outline outline} is
     *     kept.
     */
    public record VersionRecord(Bytes version, boolean isCurrent, List<Bytes> newer) {
        public static final Codec<VersionRecord> CODEC = Codec.struct(
                1,
                1,
                (record, out) ->
                        out.bytes(record.version).bool(record.isCurrent).list(record.newer, (v, o) -> o.bytes(v)),
                (in, version) -> new VersionRecord(in.bytes(), in.bool(), in.list(Decoder::bytes)));
    }

    /**
     * Consecutive encoded parts of a multipart object, which the blob of the first one stores. An object can have too
     * many parts for one attribute.
     *
     * @param next the blob that stores the following parts; null at the end
     */
    record PartList(List<Bytes> parts, @Nullable BlobAddress next) {
        static final Codec<PartList> CODEC = Codec.struct(1, 1, PartList::encode, PartList::decode);

        private void encode(Encoder out) {
            out.list(parts, (part, o) -> o.bytes(part)).bool(next != null);
            if (next != null) {
                out.put(BlobAddress.CODEC, next);
            }
        }

        private static PartList decode(Decoder in) {
            return new PartList(in.list(Decoder::bytes), in.bool() ? in.get(BlobAddress.CODEC) : null);
        }
    }

    /** Returns the attributes that record a version and its owner. */
    public static Map<String, Bytes> attributesOf(BlobOwner owner, VersionRecord record) {
        return new TreeMap<>(
                Map.of(OWNER, BlobOwner.CODEC.toBytes(owner), VERSION, VersionRecord.CODEC.toBytes(record)));
    }

    /** Returns the blob's bucket and key, or null if the blob does not exist or has no backtrace. */
    public @Nullable BlobOwner owner() {
        return find(OWNER, BlobOwner.CODEC);
    }

    /** Returns the recorded version, or null if the blob is no anchor or its upload is not known to have ended. */
    public @Nullable VersionRecord version() {
        return find(VERSION, VersionRecord.CODEC);
    }

    /** Returns whether the version is certainly deleted or replaced, or its data has moved to other blobs. */
    public boolean isDeleted() {
        return attributes.containsKey(DELETED);
    }

    /**
     * Returns whether the version was deleted, as opposed to being overwritten by an object or moved to other blobs.
     */
    public boolean isDeletedWithoutSuccessor() {
        return BY_DELETION.equals(attributes.getOrDefault(DELETED, Bytes.EMPTY));
    }

    /** Returns whether a change of the version has begun, and its outcome was never recorded. */
    public boolean isPending() {
        return isUnsettled() || isRevoked() || !pendingBefore(Instant.MAX).isEmpty();
    }

    /** Returns whether the record was written before the commit of its upload, which may never have followed. */
    public boolean isProvisional() {
        return isRevoked() || revision().equals(SET);
    }

    /** Returns whether a provisional record belongs to an upload whose {@link UploadClaim} was revoked. */
    boolean isRevoked() {
        return attributes.containsKey(PROVISIONAL) && revision().isEmpty();
    }

    /** Returns whether a change has begun at an unknown time, without space for a pending mark. */
    boolean isUnsettled() {
        return !attributes.isEmpty() && !attributes.containsKey(SETTLED);
    }

    /** Returns the names of the pending marks that were made before a time. */
    List<String> pendingBefore(Instant time) {
        return attributes.entrySet().stream()
                .filter(e -> e.getKey().startsWith(PENDING)
                        && new Decoder(e.getValue()).time().isBefore(time))
                .map(Map.Entry::getKey)
                .toList();
    }

    @Nullable
    PartList parts() {
        return find(PARTS, PartList.CODEC);
    }

    Bytes revision() {
        return attributes.getOrDefault(REVISION, Bytes.EMPTY);
    }

    private <T> @Nullable T find(String name, Codec<T> codec) {
        Bytes value = attributes.get(name);
        return value == null ? null : codec.fromBytes(value);
    }
}
