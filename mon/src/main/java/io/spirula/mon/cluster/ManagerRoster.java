package io.spirula.mon.cluster;

import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mgr.MgrStandby;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.quorum.QuorumStatus;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.Supplier;

/**
 * The active and standby managers as commands and metrics show them. A manager runs in every monitor's process: the
 * leader's is active, and those of the other quorum members are standbys. Standbys are derived from the quorum and are
 * not in the stored manager map.
 */
public record ManagerRoster(MonmapService monmap, MgrmapService mgrmap, Supplier<QuorumStatus> quorum) {
    /** Returns the newest manager map with the present standbys. */
    public MgrMap map() {
        MgrMap stored = mgrmap.map();
        MonMap monitors = monmap.map();
        QuorumStatus status = quorum.get();
        NavigableMap<Long, MgrStandby> standbys = new TreeMap<>();
        for (int rank : status.quorum().headSet(monitors.size())) {
            String name = monitors.ranks().get(rank);
            // The map names the former leader until the new one has published its manager.
            if (stored.available() && rank != status.leader() && !name.equals(stored.activeName())) {
                long gid = stored.activeGid() - monitors.size() + rank; // Clients get only higher ids.
                standbys.put(gid, new MgrStandby(gid, name, stored.availableModules(), stored.activeFeatures()));
            }
        }
        return stored.with(stored.epoch(), b -> b.standbys = standbys);
    }

    /**
     * Returns the metadata (host, version and so on) of each manager, by manager name, with the active manager first.
     *
     * @param own the metadata of this monitor's process
     */
    public Map<String, Map<String, String>> metadata(Map<String, String> own) {
        MgrMap map = map();
        MonMap monitors = monmap.map();
        QuorumStatus status = quorum.get();
        int leader = status.leader();
        boolean isElsewhere = leader >= 0 && leader < monitors.size() && leader != status.rank();
        Map<String, Map<String, String>> all = new LinkedHashMap<>();
        all.put(map.activeName(), isElsewhere ? monmap.metadata(monitors.ranks().get(leader)) : own);
        map.standbys().values().forEach(s -> all.put(s.name(), monmap.metadata(s.name())));
        return all;
    }
}
