package io.spirula.mds.state;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.MdsMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.monclient.AuditLog;
import io.spirula.common.monclient.ClusterLog;
import io.spirula.common.msgr.Connection;
import io.spirula.common.types.EntityAddr;
import java.util.List;

/** The settings of a file system and the services of the monitors, as a rank needs them. */
public interface RankClusterAccess {
    /** Returns the map of the file system. Its epoch is higher for each daemon that takes the rank. */
    MdsMap mdsMap();

    /** Sends a message to the daemon that holds another rank. It may be lost. */
    void sendToRank(int rank, Bytes message);

    OsdMap osdMap();

    /** Fetches the monitors' newest OSD map, and then runs a task asynchronously. */
    void withNewestOsdMap(Runnable then);

    /** Blocklists a client, and runs a task when the OSD map says so. */
    void blocklist(EntityAddr client, Runnable then);

    /** Asks the monitors to remove snapshots from all data pools, and runs a task when they have done so. */
    void removeSnapshots(List<Long> snapshots, Runnable then);

    /** Returns the permissions of an authenticated peer. */
    ClientPermissions accessOf(Connection peer);

    ClusterLog log();

    AuditLog audit();

    /** Returns the limit for the log lines that clients or damaged records can cause without end. */
    LogRateLimiter logLimit();

    default boolean isFull(long poolId) {
        PgPool pool = osdMap().pool(poolId);
        return pool != null && pool.has(PoolFlag.FULL);
    }

    /** Returns the layout of files for which no directory has another one. */
    default FileLayout defaultLayout() {
        return FileLayout.defaultIn(mdsMap().dataPools().getFirst());
    }
}
