package io.spirula.common.pg.scrub;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.util.Collections;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A scrub's findings about one replica or shard of an object. Ceph: ScrubMap::object.
 *
 * @param attributes the object's xattrs, under the names that they have in the object store
 * @param digest the CRC32C of the data, or null if it was not read; the same for {@code omapDigest}
 */
public record ScrubObject(
        long size,
        boolean negative,
        SortedMap<Bytes, Bytes> attributes,
        @Nullable Integer digest,
        @Nullable Integer omapDigest,
        LocalScrubErrors errors,
        OmapSizeStats omap) {
    /**
     * The errors that an OSD found locally while scrubbing its replica of an object, before any comparison with other
     * replicas.
     */
    public record LocalScrubErrors(boolean read, boolean stat, boolean ecHashMismatch, boolean ecSizeMismatch) {
        public static final LocalScrubErrors NONE = new LocalScrubErrors(false, false, false, false);
    }

    /**
     * The omap size of a scrubbed object. {@code largeKeys} and {@code largeBytes} are set only if it is a large omap
     * object.
     */
    public record OmapSizeStats(boolean large, long largeKeys, long largeBytes, long bytes, long keys) {
        public static final OmapSizeStats NONE = new OmapSizeStats(false, 0, 0, 0, 0);
    }

    public static final Codec<ScrubObject> CODEC = Codec.struct(10, 7, ScrubObject::encode, ScrubObject::decode);

    public ScrubObject {
        attributes = Collections.unmodifiableSortedMap(new TreeMap<>(attributes));
    }

    public ScrubObject withAttributes(SortedMap<Bytes, Bytes> others) {
        return new ScrubObject(size, negative, others, digest, omapDigest, errors, omap);
    }

    private void encode(Encoder out) {
        out.u64(size).bool(negative);
        out.map(attributes, (k, m) -> m.bytes(k), (v, m) -> m.bytes(v));
        encode(digest, out);
        out.u32(0).u32(0); // The fields formerly contained link counts and snapshot collections.
        encode(omapDigest, out);
        // The value that older releases read.
        out.bool(errors.read || errors.ecHashMismatch || errors.ecSizeMismatch);
        out.bool(errors.stat).bool(errors.read).bool(errors.ecHashMismatch).bool(errors.ecSizeMismatch);
        out.bool(omap.large)
                .u64(omap.largeKeys)
                .u64(omap.largeBytes)
                .u64(omap.bytes)
                .u64(omap.keys);
    }

    private static void encode(@Nullable Integer digest, Encoder out) {
        out.u32(digest == null ? 0 : digest).bool(digest != null);
    }

    private static @Nullable Integer digest(Decoder in) {
        int digest = in.i32();
        return in.bool() ? digest : null;
    }

    private static ScrubObject decode(Decoder in, int version) {
        long size = in.u64();
        boolean negative = in.bool();
        SortedMap<Bytes, Bytes> attributes =
                new TreeMap<>(in.map(Decoder::name, d -> d.bytes().compact()));
        Integer digest = digest(in);
        in.skip(4).list(Decoder::u64);
        Integer omapDigest = digest(in);
        in.bool();
        boolean stat = in.bool();
        LocalScrubErrors errors = new LocalScrubErrors(in.bool(), stat, in.bool(), in.bool());
        OmapSizeStats omap = version >= 9
                ? new OmapSizeStats(
                        in.bool(), in.u64(), in.u64(), version >= 10 ? in.u64() : 0, version >= 10 ? in.u64() : 0)
                : OmapSizeStats.NONE;
        return new ScrubObject(size, negative, attributes, digest, omapDigest, errors, omap);
    }
}
