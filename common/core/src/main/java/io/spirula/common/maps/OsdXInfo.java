package io.spirula.common.maps;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import java.time.Instant;

/**
 * Additional information about an OSD that only monitors use. Ceph: osd_xinfo_t.
 *
 * @param laggyBits the probability that it is only laggy when it seems to be down, as a 32-bit fraction of one
 * @param laggyInterval the average time in seconds that it was laggy
 * @param features the OSD's feature bits
 * @param oldWeight its weight before it was marked out automatically
 * @param deadEpoch the last epoch in which it was confirmed dead, not only down
 */
public record OsdXInfo(
        Instant downStamp,
        int laggyBits,
        int laggyInterval,
        long features,
        int oldWeight,
        Instant lastPurgedSnapsScrub,
        int deadEpoch) {
    public static final OsdXInfo NONE = new OsdXInfo(Instant.EPOCH, 0, 0, 0, 0, Instant.EPOCH, 0);
    public static final Codec<OsdXInfo> CODEC = Codec.struct(4, 1, OsdXInfo::encode, OsdXInfo::decode);

    private void encode(Encoder out) {
        out.time(downStamp)
                .u32(laggyBits)
                .u32(laggyInterval)
                .u64(features)
                .u32(oldWeight)
                .time(lastPurgedSnapsScrub)
                .u32(deadEpoch);
    }

    private static OsdXInfo decode(Decoder in, int version) {
        return new OsdXInfo(
                in.time(),
                in.i32(),
                in.i32(),
                version >= 2 ? in.u64() : 0,
                version >= 3 ? in.i32() : 0,
                version >= 4 ? in.time() : Instant.EPOCH,
                version >= 4 ? in.i32() : 0);
    }

    /**
     * Returns the probability, from 0 to 1, that the OSD is only laggy when it seems to be down. It has single
     * precision, as in Ceph.
     */
    public float laggyProbability() {
        return (float) Integer.toUnsignedLong(laggyBits) / (float) 0xffffffffL;
    }

    public OsdXInfo withLaggy(double probability, int intervalSeconds) {
        int bits = (int) (long) (Math.clamp(probability, 0.0, 1.0) * 0xffffffffL);
        return new OsdXInfo(downStamp, bits, intervalSeconds, features, oldWeight, lastPurgedSnapsScrub, deadEpoch);
    }

    public OsdXInfo withDownStamp(Instant stamp) {
        return new OsdXInfo(stamp, laggyBits, laggyInterval, features, oldWeight, lastPurgedSnapsScrub, deadEpoch);
    }

    public OsdXInfo withFeatures(long bits) {
        return new OsdXInfo(downStamp, laggyBits, laggyInterval, bits, oldWeight, lastPurgedSnapsScrub, deadEpoch);
    }

    public OsdXInfo withOldWeight(int weight) {
        return new OsdXInfo(downStamp, laggyBits, laggyInterval, features, weight, lastPurgedSnapsScrub, deadEpoch);
    }

    public OsdXInfo withLastPurgedSnapsScrub(Instant stamp) {
        return new OsdXInfo(downStamp, laggyBits, laggyInterval, features, oldWeight, stamp, deadEpoch);
    }

    public OsdXInfo withDeadEpoch(int epoch) {
        return new OsdXInfo(downStamp, laggyBits, laggyInterval, features, oldWeight, lastPurgedSnapsScrub, epoch);
    }
}
