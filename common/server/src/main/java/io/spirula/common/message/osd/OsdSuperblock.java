package io.spirula.common.message.osd;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.message.CompatSet;
import io.spirula.common.types.Uuid;
import java.time.Instant;

/**
 * An OSD's identity and the range of OSD maps that it stores. The OSD sends it to the monitors when it boots. Ceph:
 * OSDSuperblock.
 */
public record OsdSuperblock(
        Uuid clusterFsid,
        int whoami,
        int currentEpoch,
        int oldestMap,
        int newestMap,
        double weight,
        CompatSet compatFeatures,
        int cleanThru,
        int mounted,
        Uuid osdFsid,
        int purgedSnapsLast,
        Instant lastPurgedSnapsScrub,
        int clusterOsdmapTrimLowerBound) {
    public static final Codec<OsdSuperblock> CODEC = Codec.struct(10, 5, OsdSuperblock::encode, OsdSuperblock::decode);

    private void encode(Encoder out) {
        out.put(Uuid.CODEC, clusterFsid)
                .u32(whoami)
                .u32(currentEpoch)
                .u32(oldestMap)
                .u32(newestMap)
                .f64(weight)
                .put(CompatSet.CODEC, compatFeatures)
                .u32(cleanThru)
                .u32(mounted)
                .put(Uuid.CODEC, osdFsid)
                // The fields formerly contained the epoch in which the OSD was last marked full, and its
                // pools.
                .u32(0)
                .u32(0)
                .u32(purgedSnapsLast)
                .time(lastPurgedSnapsScrub)
                .u32(clusterOsdmapTrimLowerBound);
    }

    private static OsdSuperblock decode(Decoder in, int version) {
        if (version < 9) {
            throw new MalformedInput("an OSD's superblock of version " + version + ", from before octopus");
        }
        return new OsdSuperblock(
                in.get(Uuid.CODEC),
                in.i32(),
                in.i32(),
                in.i32(),
                in.i32(),
                in.f64(),
                in.get(CompatSet.CODEC),
                in.i32(),
                in.i32(),
                in.get(Uuid.CODEC),
                in.skip(4).skip(12 * in.count(12)).i32(), // follows the two former fields
                in.time(),
                version >= 10 ? in.i32() : 0);
    }
}
