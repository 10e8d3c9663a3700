package io.spirula.common.maps;

import io.spirula.common.encoding.Codec;

/**
 * The epochs between which an OSD was up. Placement groups use them to find out where writes may have gone. Ceph:
 * osd_info_t.
 *
 * @param lastCleanBegin the first epoch of the last interval that ended with a clean shutdown; {@code lastCleanEnd} is
 *     its end
 * @param upFrom the epoch in which it was last marked up
 * @param upThru the last epoch in which it is known to have been alive
 * @param downAt the epoch in which it was last marked down
 * @param lostAt the epoch in which its data was declared lost
 */
public record OsdInfo(int lastCleanBegin, int lastCleanEnd, int upFrom, int upThru, int downAt, int lostAt) {
    public static final OsdInfo NONE = new OsdInfo(0, 0, 0, 0, 0, 0);
    public static final Codec<OsdInfo> CODEC = Codec.of(
            (i, out) -> out.u8(1)
                    .u32(i.lastCleanBegin)
                    .u32(i.lastCleanEnd)
                    .u32(i.upFrom)
                    .u32(i.upThru)
                    .u32(i.downAt)
                    .u32(i.lostAt),
            in -> {
                in.u8();
                return new OsdInfo(in.i32(), in.i32(), in.i32(), in.i32(), in.i32(), in.i32());
            });

    public OsdInfo withLastClean(int begin, int end) {
        return new OsdInfo(begin, end, upFrom, upThru, downAt, lostAt);
    }

    public OsdInfo withUpFrom(int epoch) {
        return new OsdInfo(lastCleanBegin, lastCleanEnd, epoch, upThru, downAt, lostAt);
    }

    public OsdInfo withUpThru(int epoch) {
        return new OsdInfo(lastCleanBegin, lastCleanEnd, upFrom, epoch, downAt, lostAt);
    }

    public OsdInfo withDownAt(int epoch) {
        return new OsdInfo(lastCleanBegin, lastCleanEnd, upFrom, upThru, epoch, lostAt);
    }

    public OsdInfo withLostAt(int epoch) {
        return new OsdInfo(lastCleanBegin, lastCleanEnd, upFrom, upThru, downAt, epoch);
    }

    /**
     * Returns the last epoch in which this OSD's number belonged to a store that it no longer has, or 0 if there was
     * none. The OSD knows nothing of the intervals that began up to then. Clients verify the map's encoding, so it can
     * have no further field: the epoch is stored as a last clean interval without an end, which Ceph never writes.
     */
    public int formerStoreUntil() {
        return lastCleanEnd == 0 ? lastCleanBegin : 0;
    }
}
