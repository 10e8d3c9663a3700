package io.spirula.mgr.plan;

import io.spirula.common.types.Uuid;
import java.util.List;

/**
 * The record with which the manager asks a server to give up a drained disk. The disk's monitor leaves the map first,
 * and its OSD stops. The record has no effect if the OSD gets a CRUSH weight again.
 */
public final class RetiredDisk {
    private static final String RECORDS = "retired/";
    private static final String ERASE = "erase/";

    private RetiredDisk() {}

    /** Returns the command that retires a disk. */
    public static ClusterCommand request(KnownDisk disk) {
        return ClusterCommand.putRecord(RECORDS + disk.osd(), disk.uuid());
    }

    /** Returns the commands that take both requests back. */
    public static List<ClusterCommand> withdraw(int osd, Uuid uuid) {
        return List.of(ClusterCommand.removeRecord(erasureRecord(uuid)), ClusterCommand.removeRecord(RECORDS + osd));
    }

    /** Returns the commands that delete what servers know of a destroyed OSD. The disk's own record goes last. */
    public static List<ClusterCommand> forget(int osd) {
        return List.of(
                ClusterCommand.removeRecord(PoolPlan.OUT + osd),
                ClusterCommand.removeRecord(DiskSize.REPORTED + osd),
                ClusterCommand.removeRecord(DiskSize.WEIGHED + osd),
                ClusterCommand.removeRecord(RECORDS + osd),
                ClusterCommand.removeRecord(KnownDisk.RECORDS + osd));
    }

    /** Returns the command that lets a server delete a drained OSD's store, once the OSD has left the map. */
    public static ClusterCommand requestErasure(Uuid osd) {
        return ClusterCommand.putRecord(erasureRecord(osd), true);
    }

    /** Returns the name of the record of {@link #requestErasure}, which the server deletes after the store. */
    public static String erasureRecord(Uuid osd) {
        return ERASE + osd;
    }

    public static boolean isRetired(ClusterState state, KnownDisk disk) {
        return disk.uuid().toString().equals(state.records().get(RECORDS + disk.osd()))
                && state.weightOf(disk.osd()) == 0;
    }
}
