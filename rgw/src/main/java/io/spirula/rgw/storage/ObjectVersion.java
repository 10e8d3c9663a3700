package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.pack.PackSlot;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * One version of an object, or a delete marker.
 *
 * @param order the version's sort key among the versions of its object: 32 hexadecimal digits; newer versions sort
 *     first
 * @param isNull whether this is the version with the id "null", of which a key has at most one
 * @param etag the entity tag without quotes
 * @param owner the id of the user who owns the version
 * @param acl the encoded access control list
 * @param headers the headers that a GET returns, such as Content-Type and x-amz-meta-*, by their names in lower case
 * @param attributes everything else that S3 keeps with a version, such as tags and retention, by
 *     {@link ObjectAttributeNames}
 * @param content where the data is
 */
public record ObjectVersion(
        String order,
        boolean isNull,
        boolean deleteMarker,
        Instant modified,
        long size,
        String etag,
        String owner,
        String storageClass,
        Bytes acl,
        Map<String, String> headers,
        Map<String, String> attributes,
        DataLocation content) {
    public static final Codec<ObjectVersion> CODEC = Codec.struct(1, 1, ObjectVersion::encode, ObjectVersion::decode);

    /** The ways in which a version's data can be stored. */
    public enum DataLayout {
        /** There is no data. */
        NONE,
        /** The data is stored in the bucket index, in the version's cell of the section BODY. */
        INLINE,
        /** The data is one blob. */
        BLOB,
        /** The data consists of multipart parts, listed in the version's cell of the section BODY. */
        PARTS,
        /** The data is a slot of a pack. The version had the layout NONE or INLINE at first. */
        PACKED
    }

    /**
     * The location of a version's data: inline, in one blob, in parts, or in a pack.
     *
     * @param blob the blob, if it is a single one
     * @param body the value of the version's cell in the section BODY, if it was read together with the version; it is
     *     not a part of the version's stored form
     */
    public record DataLocation(
            DataLayout place,
            @Nullable BlobRef blob,
            @Nullable PackSlot slot,
            @Nullable Bytes body) {
        public static final DataLocation NONE = new DataLocation(DataLayout.NONE, null, null, null);
        public static final DataLocation INLINE = new DataLocation(DataLayout.INLINE, null, null, null);
        static final DataLocation PARTS = new DataLocation(DataLayout.PARTS, null, null, null);

        public static DataLocation of(BlobRef blob) {
            return new DataLocation(DataLayout.BLOB, blob, null, null);
        }

        DataLocation withoutBody() {
            return new DataLocation(place, blob, slot, null);
        }
    }

    /**
     * The fields of an object version that a bucket listing shows. Decoding them is much faster than decoding the whole
     * version, because they are slices of the stored bytes.
     *
     * @param checksumAlgorithms the names of the algorithms of the version's checksums
     * @param checksumType the attribute {@link ObjectAttributeNames#CHECKSUM_TYPE}; empty if there is none
     * @param keptId the attribute {@link ObjectAttributeNames#VERSION_ID}; empty if there is none
     */
    public record ListingSummary(
            Bytes order,
            boolean isNull,
            boolean deleteMarker,
            Instant modified,
            long size,
            Bytes etag,
            Bytes owner,
            Bytes storageClass,
            List<Bytes> checksumAlgorithms,
            Bytes checksumType,
            Bytes keptId) {
        private static final Bytes VERSION_ID = Bytes.of(ObjectAttributeNames.VERSION_ID);
        private static final Bytes CHECKSUM = Bytes.of(ObjectAttributeNames.CHECKSUM);
        private static final Bytes CHECKSUM_TYPE = Bytes.of(ObjectAttributeNames.CHECKSUM_TYPE);

        /** Returns the version's id as clients know it. */
        public String id() {
            return isNull ? "null" : (keptId.isEmpty() ? order : keptId).utf8();
        }

        /** Reads the summary of a stored version. */
        static ListingSummary of(Bytes stored) {
            return new Decoder(stored).struct(1, (in, version) -> decode(in));
        }

        private static ListingSummary decode(Decoder in) {
            Bytes order = in.bytes();
            boolean isNull = in.bool();
            boolean deleteMarker = in.bool();
            Instant modified = in.time();
            long size = in.u64();
            Bytes etag = in.bytes();
            Bytes owner = in.bytes();
            Bytes storageClass = in.bytes();
            in.skip(in.count(1)); // the ACL
            for (int texts = 2 * in.count(1); texts > 0; texts--) { // the headers
                in.skip(in.count(1));
            }
            List<Bytes> algorithms = new ArrayList<>(0);
            Bytes type = Bytes.EMPTY;
            Bytes keptId = Bytes.EMPTY;
            for (int attributes = in.count(1); attributes > 0; attributes--) {
                Bytes name = in.bytes();
                Bytes value = in.bytes();
                if (name.equals(CHECKSUM_TYPE)) {
                    type = value;
                } else if (name.equals(VERSION_ID)) {
                    keptId = value;
                } else if (name.startsWith(CHECKSUM)) {
                    algorithms.add(name.slice(CHECKSUM.size(), name.size() - CHECKSUM.size()));
                }
            }
            return new ListingSummary(
                    order, isNull, deleteMarker, modified, size, etag, owner, storageClass, algorithms, type, keptId);
        }
    }

    /** Returns the version's id as clients know it. */
    public String id() {
        return isNull ? "null" : attributes.getOrDefault(ObjectAttributeNames.VERSION_ID, order);
    }

    /** Returns the version's name in marks and in the journal. All null versions of a key have the same one. */
    public String name() {
        return isNull ? "null" : order;
    }

    /** Returns whether an import has copied this version from another server. */
    public boolean isImported() {
        return attributes.containsKey(ObjectAttributeNames.IMPORTED);
    }

    /** Returns the attribute with the id that this version has kept from another server, or an empty map. */
    public Map<String, String> keptId() {
        String id = attribute(ObjectAttributeNames.VERSION_ID);
        return id == null ? Map.of() : Map.of(ObjectAttributeNames.VERSION_ID, id);
    }

    public @Nullable String attribute(String name) {
        return attributes.get(name);
    }

    /** Returns whether the version has a retention or a legal hold, even one that has ended. */
    public boolean hasLock() {
        return attribute(ObjectAttributeNames.RETENTION_MODE) != null
                || attribute(ObjectAttributeNames.LEGAL_HOLD) != null
                || attribute(ObjectAttributeNames.EVENT_HOLD) != null;
    }

    /** Returns the attributes of the version's retention and holds. */
    public Map<String, String> locks() {
        Map<String, String> locks = new TreeMap<>(attributes);
        locks.keySet()
                .retainAll(List.of(
                        ObjectAttributeNames.RETENTION_MODE,
                        ObjectAttributeNames.RETAIN_UNTIL,
                        ObjectAttributeNames.LEGAL_HOLD,
                        ObjectAttributeNames.EVENT_HOLD));
        return locks;
    }

    /** Returns the version's tags in the order of their keys. */
    public SortedMap<String, String> tags() {
        SortedMap<String, String> tags = new TreeMap<>();
        new QueryParameters(attributes.getOrDefault(ObjectAttributeNames.TAGS, ""))
                .all()
                .forEach(tag -> tags.put(tag.name(), tag.value()));
        return tags;
    }

    /** Returns this version with an attribute changed, or removed if {@code value} is null. */
    public ObjectVersion withAttribute(String name, @Nullable String value) {
        Map<String, String> changed = new TreeMap<>(attributes);
        changed.compute(name, (key, old) -> value);
        return with(owner, storageClass, acl, changed, content);
    }

    ObjectVersion modifiedAt(Instant time) {
        return new ObjectVersion(
                order, isNull, deleteMarker, time, size, etag, owner, storageClass, acl, headers, attributes, content);
    }

    ObjectVersion asDeleteMarker() {
        return new ObjectVersion(
                order, isNull, true, modified, 0, "", owner, storageClass, acl, headers, attributes, DataLocation.NONE);
    }

    /**
     * Returns a delete marker that sorts as just newer than this version. Any later version that another zone still has
     * wins over that marker.
     */
    public ObjectVersion succeedingDeleteMarker(Instant now) {
        String next = IdGenerator.successor(order);
        return new ObjectVersion(
                next, false, true, now, 0, "", owner, storageClass, Bytes.EMPTY, Map.of(), Map.of(), DataLocation.NONE);
    }

    /** Returns this version with another storage class and data location. */
    public ObjectVersion moved(String otherClass, DataLocation otherContent) {
        return with(owner, otherClass, acl, attributes, otherContent);
    }

    /** Returns whether this is an object without blobs of its own, which is in a pack or belongs in one. */
    public boolean isSmall() {
        return !deleteMarker && content.place != DataLayout.BLOB && content.place != DataLayout.PARTS;
    }

    /** Returns whether this is a small object that is not in a pack. */
    public boolean isUnpacked() {
        return isSmall() && content.slot == null;
    }

    /** Returns this version as other zones get it. Each zone has its own packs, and shares its own blobs. */
    public ObjectVersion forOtherZones() {
        BlobRef blob = content.blob;
        return (blob == null
                        ? unpacked()
                        : moved(storageClass, DataLocation.of(BlobRef.joined(blob.place(), blob.id(), List.of(blob)))))
                .withoutMoveMark();
    }

    /** Returns this version with its data in a pack. */
    public ObjectVersion packed(PackSlot slot) {
        return moved(storageClass, new DataLocation(DataLayout.PACKED, null, slot, null));
    }

    /** Returns this version with the layout that it had before it was packed, if it has been. */
    public ObjectVersion unpacked() {
        return content.slot == null ? this : moved(storageClass, size == 0 ? DataLocation.NONE : DataLocation.INLINE);
    }

    /** Returns whether both are the same version with the same metadata, even if it has been moved or rewrapped. */
    public boolean isSameAs(@Nullable ObjectVersion other) {
        return other != null && visible().equals(other.visible().moved(other.storageClass, content));
    }

    private ObjectVersion visible() {
        return withoutMoveMark().withAttribute(ObjectAttributeNames.ENCRYPTION_KEY, null);
    }

    /** Returns this version without the attribute {@link ObjectAttributeNames#MOVED_TO}. */
    public ObjectVersion withoutMoveMark() {
        return attributes.containsKey(ObjectAttributeNames.MOVED_TO)
                ? withAttribute(ObjectAttributeNames.MOVED_TO, null)
                : this;
    }

    /** Returns this version with its inline data or part list attached, which saves a later read. */
    ObjectVersion withBody(Bytes body) {
        return moved(storageClass, new DataLocation(content.place, content.blob, content.slot, body));
    }

    public ObjectVersion withAcl(Bytes other) {
        return with(owner, storageClass, other, attributes, content);
    }

    /** Returns this version with another owner. Its ACL is reset to private. */
    public ObjectVersion withOwner(String other) {
        return with(other, storageClass, Bytes.EMPTY, attributes, content);
    }

    /** Returns this version without headers, and without other attributes than its id. */
    public ObjectVersion withoutMetadata() {
        return new ObjectVersion(
                order,
                isNull,
                deleteMarker,
                modified,
                size,
                etag,
                owner,
                storageClass,
                acl,
                Map.of(),
                keptId(),
                content);
    }

    /** Returns a copy of this version with new values for its mutable fields. */
    private ObjectVersion with(
            String user, String inClass, Bytes grants, Map<String, String> named, DataLocation data) {
        return new ObjectVersion(
                order, isNull, deleteMarker, modified, size, etag, user, inClass, grants, headers, named, data);
    }

    private void encode(Encoder out) {
        out.string(order).bool(isNull).bool(deleteMarker).time(modified).u64(size);
        out.string(etag).string(owner).string(storageClass).bytes(acl);
        out.map(headers, (k, x) -> x.string(k), (v, x) -> x.string(v));
        out.map(attributes, (k, x) -> x.string(k), (v, x) -> x.string(v));
        out.string(content.place.name());
        if (content.blob != null) {
            out.put(BlobRef.CODEC, content.blob);
        } else if (content.slot != null) {
            out.put(PackSlot.CODEC, content.slot);
        }
    }

    private static ObjectVersion decode(Decoder in) {
        return new ObjectVersion(
                in.string(),
                in.bool(),
                in.bool(),
                in.time(),
                in.u64(),
                in.string(),
                in.string(),
                in.string(),
                in.bytes(),
                in.map(Decoder::string, Decoder::string),
                in.map(Decoder::string, Decoder::string),
                decodeContent(in));
    }

    private static DataLocation decodeContent(Decoder in) {
        DataLayout place = DataLayout.valueOf(in.string());
        return new DataLocation(
                place,
                place == DataLayout.BLOB ? in.get(BlobRef.CODEC) : null,
                place == DataLayout.PACKED ? in.get(PackSlot.CODEC) : null,
                null);
    }
}
