package io.spirula.osd.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/**
 * A change of one object. It does not name the object's collection, so a primary, its replicas and their stores can use
 * the same value. Writes create an object that does not exist; removals ignore it.
 */
public sealed interface ObjectChange {
    /** The object that the change names; for a clone or a rename, the source. */
    ObjectId object();

    /** The object that is modified; for a clone or a rename, the target. */
    default ObjectId changed() {
        return object();
    }

    /** Creates the object if it does not exist. */
    record Touch(ObjectId object) implements ObjectChange {}

    /**
     * Creates the object if it does not exist, and hints whether later data is worth {@linkplain CompressionPolicy
     * compressing}.
     *
     * @param flags Ceph's CEPH_OSD_ALLOC_HINT_FLAG_*
     */
    record SetAllocHint(ObjectId object, int flags) implements ObjectChange {}

    record Write(ObjectId object, long offset, Bytes data) implements ObjectChange {}

    /**
     * Changes each byte of a range to its XOR with {@code data}. Bytes past the object's end count as zeros. Only the
     * OSDs of an erasure-coded PG send this change to each other. Stores do not accept it: its receiver reads the old
     * bytes, and writes the result.
     */
    record Xor(ObjectId object, long offset, Bytes data) implements ObjectChange {}

    /** Makes a range read as zeros. The object grows if the range ends beyond the object's end. */
    record Zero(ObjectId object, long offset, long length) implements ObjectChange {}

    record Truncate(ObjectId object, long size) implements ObjectChange {}

    /** Removes the object with its data, attributes and omap. Does nothing if the object does not exist. */
    record Remove(ObjectId object) implements ObjectChange {}

    record SetAttributes(ObjectId object, EncodedAttributes encoded) implements ObjectChange {
        public SetAttributes(ObjectId object, SortedMap<Bytes, Bytes> attributes) {
            this(object, EncodedAttributes.of(attributes));
        }

        public SetAttributes(ObjectId object, Bytes name, Bytes value) {
            this(object, new EncodedAttributes(OmapPairs.of(Map.of(name, value)).encoded()));
        }

        /** Decodes the attributes. */
        public SortedMap<Bytes, Bytes> attributes() {
            return encoded.toMap();
        }
    }

    record RemoveAttribute(ObjectId object, Bytes name) implements ObjectChange {}

    record RemoveAttributes(ObjectId object) implements ObjectChange {}

    /** Replaces {@code target} by a copy of {@code object}. Removes {@code target} if {@code object} does not exist. */
    record Clone(ObjectId object, ObjectId target) implements ObjectChange {
        @Override
        public ObjectId changed() {
            return target;
        }
    }

    /**
     * Renames {@code object} to {@code target}, replacing any existing target. Removes {@code target} if {@code object}
     * does not exist. Ceph: collection_move_rename.
     */
    record Rename(ObjectId object, ObjectId target) implements ObjectChange {
        @Override
        public ObjectId changed() {
            return target;
        }
    }

    record OmapSet(ObjectId object, OmapPairs pairs) implements ObjectChange {
        public OmapSet(ObjectId object, SortedMap<Bytes, Bytes> pairs) {
            this(object, OmapPairs.of(pairs));
        }
    }

    /**
     * Adds a {@link LogPage} to the omap of a pgmeta object. The store may later join consecutive pages into one, which
     * has the key of the last. So {@code key} must sort after the keys of all pages, and pages may only be removed by
     * ranges that begin before all of them. OSDs do not send this change to each other.
     */
    record LogAppend(ObjectId object, Bytes key, Bytes page) implements ObjectChange {}

    record OmapRemove(ObjectId object, List<Bytes> keys) implements ObjectChange {}

    /** Removes the omap keys from {@code first} (inclusive) to {@code last} (exclusive). */
    record OmapRemoveRange(ObjectId object, Bytes first, Bytes last) implements ObjectChange {}

    /** Removes all omap pairs and the omap header. */
    record OmapClear(ObjectId object) implements ObjectChange {}

    record OmapSetHeader(ObjectId object, Bytes header) implements ObjectChange {}
}
