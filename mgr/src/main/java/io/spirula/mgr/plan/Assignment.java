package io.spirula.mgr.plan;

import io.spirula.common.types.Uuid;

/** The daemons that one server must run, derived from the cluster's records. */
public record Assignment(ClusterState state, String host) {
    public HostRecord record() {
        return state.host(host);
    }

    public boolean isGone() {
        return record().state() == HostRecord.State.GONE;
    }

    /** Returns whether the host runs no daemons, apart from monitors that the others still need. */
    public boolean rests() {
        return isGone() || state.isInMaintenance(host);
    }

    /** Returns whether a daemon such as {@code osd.3} may run. */
    public boolean mayRun(String daemon) {
        return !rests() && !record().stopped().contains(daemon);
    }

    /** Returns whether a monitor stops. One that has started while no quorum answered stays while it is needed. */
    public boolean stopsMonitor(String name) {
        long others = state.quorum().stream()
                .filter(other -> state.hostOfMonitor(other)
                        .filter(where -> !new Assignment(state, where).mayRun("mon." + other))
                        .isEmpty())
                .count();
        return !mayRun("mon." + name) && others > state.monitors().size() / 2;
    }

    /** Returns whether the host may run a gateway and a metadata server. A drained one does not. */
    public boolean offersServices() {
        return !rests()
                && (record().state() == HostRecord.State.SERVING
                        || state.disks().stream()
                                .anyMatch(disk ->
                                        disk.host().equals(host) && state.map().isUp(disk.osd())));
    }

    /** Returns whether an OSD has been drained, and has to stop for good. */
    public boolean isRetired(Uuid osd) {
        return state.disks().stream().anyMatch(disk -> disk.uuid().equals(osd) && RetiredDisk.isRetired(state, disk));
    }

    /** Returns whether the store of an OSD may be deleted, once the OSD has left the map. */
    public boolean mayErase(Uuid osd) {
        return state.records().containsKey(RetiredDisk.erasureRecord(osd));
    }

    /** Returns whether the server has to create this monitor now. */
    public boolean addsMonitor(String name) {
        return !rests()
                && name.equals(state.records().get(MonitorPlan.TURN))
                && !state.monitors().containsKey(name);
    }

    /** Returns whether the upgrade waits for this host, so that a failing daemon may be the release's fault. */
    public boolean isBeingUpgraded() {
        Upgrade.Turn turn = state.upgrade().turn();
        return turn != null && turn.host().equals(host);
    }

    /** Returns whether the server has to restart now, into the package that its host has installed. */
    public boolean restartsInto(HostReport.Release release) {
        Upgrade.Turn turn = state.upgrade().turn();
        return turn != null
                && isBeingUpgraded()
                && turn.release().equals(release.installed())
                && !release.installed().equals(release.running());
    }
}
