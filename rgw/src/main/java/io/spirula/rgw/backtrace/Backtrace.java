package io.spirula.rgw.backtrace;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The attributes of one blob. Releases 0.1 and 0.2 have recorded each change of a version in its first blob, the
 * anchor. A rebuild uses these records until the bucket's journal has its first checkpoint.
 *
 * @param attributes the stored values by name; empty if the blob does not exist
 */
public record Backtrace(Map<String, Bytes> attributes) {
    /** The attribute of an upload's last piece, with the version that the upload was about to commit. */
    public static final String UPLOAD = "rgw.upload";

    /** Says that the index does not have the blob. Of its values, only {@link #BY_DELETION} has a further meaning. */
    public static final String DELETED = "rgw.deleted";

    /** Says that a repair has used the blob, so that only a release may remove it. */
    public static final String KEPT = "rgw.kept";

    /** The time at which an operator has last restored a doubtful version with data in this anchor or pack. */
    public static final String RESTORED = "rgw.restored";

    /** Stood in for a pending mark by its removal, which works in a full pool. */
    public static final String SETTLED = "rgw.settled";

    public static final Bytes SET = Bytes.of("1");

    static final String OWNER = "rgw.owner";

    private static final String VERSION = "rgw.version";
    private static final String PARTS = "rgw.parts";
    private static final Bytes BY_DELETION = Bytes.of("deleted");

    /** Says that the record has preceded its commit. It is doubtful without {@link #REVISION}. */
    private static final String PROVISIONAL = "rgw.provisional";

    private static final String REVISION = "rgw.revision";

    /** The name prefix of the marks of changes that have begun. */
    private static final String PENDING = "rgw.pending.";

    /**
     * An object version as the bucket index had it.
     *
     * @param version the encoded version
     * @param isCurrent whether the version was the newest one of its key
     * @param newer the delete markers and the outlines of small objects that directly followed it, newest first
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
     * Consecutive encoded parts of a multipart object, which the blob of the first one stores.
     *
     * @param next the blob that stores the following parts; null at the end
     */
    public record PartList(List<Bytes> parts, @Nullable BlobAddress next) {}

    /** Returns the blob's bucket and key, or null if the blob does not exist or has no backtrace. */
    public @Nullable BlobOwner owner() {
        Bytes value = attributes.get(OWNER);
        return value == null ? null : BlobOwner.CODEC.fromBytes(value);
    }

    /** Returns the recorded version, or null if the blob is no anchor or its upload is not known to have ended. */
    public @Nullable VersionRecord version() {
        Bytes value = attributes.get(VERSION);
        return value == null ? null : VersionRecord.CODEC.fromBytes(value);
    }

    public @Nullable PartList parts() {
        Bytes value = attributes.get(PARTS);
        return value == null
                ? null
                : new Decoder(value)
                        .struct(
                                1,
                                (in, version) -> new PartList(
                                        in.list(Decoder::bytes), in.bool() ? in.get(BlobAddress.CODEC) : null));
    }

    /** Returns the value of {@link #RESTORED}, or an empty one. */
    public Bytes restored() {
        return attributes.getOrDefault(RESTORED, Bytes.EMPTY);
    }

    /** Returns whether the garbage that was found in an index at some time may have been restored since. */
    public boolean wasRestoredAfter(Instant time) {
        return !restored().isEmpty() && new Decoder(restored()).time().isAfter(time);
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

    /** Returns whether a change of the recorded version has begun, and its outcome was never recorded. */
    public boolean isPending() {
        return !attributes.containsKey(SETTLED)
                || attributes.containsKey(PROVISIONAL) && !attributes.containsKey(REVISION)
                || attributes.keySet().stream().anyMatch(name -> name.startsWith(PENDING));
    }
}
