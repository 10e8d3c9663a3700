package io.spirula.mgr.cluster;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.mgrlink.MonitorStateSnapshot;

/**
 * The manager's copy of the latest cluster state, such as the maps and the quorum. The state comes from the monitor
 * that runs in the same process. Any thread may read it. Ceph: ClusterState.
 */
public final class ClusterView {
    private volatile MonitorStateSnapshot state;

    public ClusterView(MonitorStateSnapshot first) {
        state = first;
    }

    /** Stores the monitor's new state (maps, quorum, config-key values). Called on the manager's reactor. */
    public void update(MonitorStateSnapshot next) {
        state = next;
    }

    public MonitorStateSnapshot state() {
        return state;
    }

    /**
     * Returns whether this manager is the active one, which may change the cluster. Each manager runs inside a
     * monitor's process, and is active while that monitor is the leader.
     */
    public boolean isActive() {
        return state.role() == MonitorStateSnapshot.ManagerRole.ACTIVE;
    }

    public MonMap monMap() {
        return state.monMap();
    }

    public OsdMap osdMap() {
        return state.osdMap();
    }

    public FsMap fsMap() {
        return state.fsMap();
    }

    public MgrMap mgrMap() {
        return state.mgrMap();
    }

    public MonitorStateSnapshot.ReportedDaemonMetadata metadata() {
        return state.metadata();
    }
}
