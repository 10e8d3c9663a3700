package io.spirula.common.pg.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.SortedCollections;
import io.spirula.common.pg.PgShard;
import io.spirula.common.types.ObjectId;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * An object whose replicas or shards differ or are damaged, as a scrub reports it to clients. Ceph: inconsistent_obj_t,
 * in the encoding of common/scrub_types.cc.
 *
 * @param errors the kinds of differences between replicas: the bits of this class
 * @param version the object's user version, or 0 if no replica's object info can be trusted
 * @param shardErrors the combined errors of all replicas, bits of {@link Shard}
 */
public record InconsistentObject(
        long errors, ObjectId object, long version, SortedMap<PgShard, Shard> shards, long shardErrors) {
    // The bits of Ceph's obj_err_t.
    public static final long INFO_DIFFERS = 1 << 1;
    public static final long DATA_DIGEST_DIFFERS = 1 << 4;
    public static final long OMAP_DIGEST_DIFFERS = 1 << 5;
    public static final long SIZE_DIFFERS = 1 << 6;
    public static final long ATTRIBUTE_VALUE_DIFFERS = 1 << 7;
    public static final long ATTRIBUTE_NAME_DIFFERS = 1 << 8;
    public static final long SNAPSET_DIFFERS = 1 << 9;
    public static final long SIZE_TOO_LARGE = 1 << 11;
    public static final long DEEP = DATA_DIGEST_DIFFERS | OMAP_DIGEST_DIFFERS;

    /**
     * The scrub result for one replica or EC shard of an object.
     *
     * @param found the scrubbed metadata; null if the replica is missing
     * @param selected whether this is the authoritative replica, with which the others were compared
     */
    public record Shard(
            long errors, boolean primary, @Nullable ScrubObject found, boolean selected) {
        // The bits of Ceph's err_t.
        public static final long MISSING = 1 << 1;
        public static final long STAT = 1 << 2;
        public static final long READ = 1 << 3;
        public static final long DATA_DIGEST_NOT_INFOS = 1 << 9;
        public static final long OMAP_DIGEST_NOT_INFOS = 1 << 10;
        public static final long SIZE_NOT_INFOS = 1 << 11;
        /** The error bit for an EC shard whose data belongs to another shard. Ceph: SHARD_EC_HASH_MISMATCH. */
        public static final long EC_HASH = 1 << 12;

        public static final long INFO_MISSING = 1 << 14;
        public static final long INFO_CORRUPTED = 1 << 15;
        public static final long SNAPSET_MISSING = 1 << 16;
        public static final long SNAPSET_CORRUPTED = 1 << 17;
        public static final long SIZE_NOT_OWN_INFOS = 1 << 18;
        public static final long DEEP = READ | DATA_DIGEST_NOT_INFOS | OMAP_DIGEST_NOT_INFOS;

        private void encode(Encoder out) {
            out.struct(3, 3, o -> {
                o.u64(errors).bool(primary);
                if ((errors & MISSING) == 0) {
                    ScrubObject object = java.util.Objects.requireNonNull(found);
                    o.map(object.attributes(), (k, m) -> m.bytes(k), (v, m) -> m.bytes(v))
                            .u64(object.size());
                    digest(object.omapDigest(), o);
                    digest(object.digest(), o);
                    o.bool(selected);
                }
            });
        }

        private static void digest(@Nullable Integer digest, Encoder out) {
            out.bool(digest != null).u32(digest == null ? 0 : digest);
        }

        private static @Nullable Integer digest(Decoder in) {
            boolean present = in.bool();
            int digest = in.i32();
            return present ? digest : null;
        }

        private static Shard decode(Decoder in) {
            return in.struct(3, (b, v) -> {
                long errors = b.u64();
                boolean primary = b.bool();
                if ((errors & MISSING) != 0) {
                    return new Shard(errors, primary, null, false);
                }
                SortedMap<Bytes, Bytes> attributes =
                        new TreeMap<>(b.map(Decoder::name, d -> d.bytes().compact()));
                long size = b.u64();
                Integer omapDigest = digest(b);
                Integer digest = digest(b);
                ScrubObject found = new ScrubObject(
                        size,
                        false,
                        attributes,
                        digest,
                        omapDigest,
                        ScrubObject.LocalScrubErrors.NONE,
                        ScrubObject.OmapSizeStats.NONE);
                return new Shard(errors, primary, found, b.bool());
            });
        }
    }

    /**
     * Encodes an object's names and snapshot. Decoded objects have pool 0 and hash 0, because the encoding does not
     * contain them. Ceph: object_id_wrapper.
     */
    static final Codec<ObjectId> NAME = Codec.struct(
            1,
            1,
            (object, out) -> out.bytes(object.name())
                    .bytes(object.namespace())
                    .bytes(object.key())
                    .u64(object.snap()),
            in -> {
                Bytes name = in.name();
                Bytes namespace = in.name();
                Bytes key = in.name();
                return new ObjectId(0, namespace, key, name, in.u64(), 0, false);
            });

    public static final Codec<InconsistentObject> CODEC =
            Codec.struct(2, 2, InconsistentObject::encode, InconsistentObject::decode);

    public InconsistentObject {
        shards = Collections.unmodifiableSortedMap(new TreeMap<>(shards));
    }

    private void encode(Encoder out) {
        out.u64(errors)
                .put(NAME, object)
                .u64(version)
                .map(shards, PgShard.CODEC::encode, Shard::encode)
                .u64(shardErrors);
    }

    private static InconsistentObject decode(Decoder in) {
        return new InconsistentObject(
                in.u64(),
                in.get(NAME),
                in.u64(),
                SortedCollections.map(in, 1, PgShard.CODEC::decode, Shard::decode),
                in.u64());
    }
}
