package io.spirula.mgr.plan;

import io.spirula.common.types.Uuid;

/**
 * The record of an OSD that is being drained and removed. It is drained through its CRUSH weight: if it were only
 * marked out, its host would keep that weight, and data would move again at the end.
 *
 * @param uuid the uuid of the OSD, whose id a later one may get
 * @param weight its former CRUSH weight, in which 0x10000 is one TiB, or {@link #NO_WEIGHT}
 * @param successor the uuid of an OSD that has to run before the drain begins; empty once it has begun
 * @param mayErase whether its store is deleted at the end. That of an OSD that was given up by force may have data that
 *     exists nowhere else
 * @param keepsId whether the OSD ends as destroyed, so that a new disk can take its id
 * @param zaps whether its device is wiped at the end
 */
public record DiskRemoval(
        int osd,
        String uuid,
        String host,
        long weight,
        String successor,
        boolean mayErase,
        boolean keepsId,
        boolean zaps) {
    public static final String RECORDS = "removal/";

    /** The weight of an OSD that has never started, and so gets its weight during the removal. */
    public static final long NO_WEIGHT = -1;

    /** The records of the disks that have been named as successors. A later OSD may get the predecessor's id. */
    private static final String SUCCESSORS = "successor/";

    /** Returns whether a disk has been named as the successor of a working one. */
    public static boolean hasReplaced(ClusterState state, Uuid disk) {
        return state.records().containsKey(SUCCESSORS + disk);
    }

    public static ClusterCommand noteSuccessor(Uuid disk, boolean isOne) {
        return isOne
                ? ClusterCommand.putRecord(SUCCESSORS + disk, true)
                : ClusterCommand.removeRecord(SUCCESSORS + disk);
    }

    public ClusterCommand store() {
        return ClusterCommand.putRecord(RECORDS + osd, RecordJson.encode(this));
    }

    public ClusterCommand forget() {
        return ClusterCommand.removeRecord(RECORDS + osd);
    }

    public DiskRemoval begun() {
        return new DiskRemoval(osd, uuid, host, weight, "", mayErase, keepsId, zaps);
    }

    public DiskRemoval withAlso(boolean keepId, boolean zap) {
        return new DiskRemoval(osd, uuid, host, weight, successor, mayErase, keepsId || keepId, zaps || zap);
    }
}
