package io.spirula.mon.daemon;

import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.format.TimeFormats;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.dump.FsMapText;
import io.spirula.common.maps.fs.FsMap;
import io.spirula.common.maps.mgr.MgrMap;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.service.PaxosProposalQueue;
import java.time.Duration;
import java.util.stream.Collectors;

/**
 * Writes entries about the cluster maps to the cluster log: about all maps when this monitor becomes the leader, and
 * about each new version. Source: on_active of Ceph's monitor services.
 */
final class ClusterMapLogger {
    private final MonmapService monmap;
    private final OsdmapService osdmap;
    private final MdsmapService mdsmap;
    private final MgrmapService mgrmap;
    private final LogService log;
    private final HealthService health;
    private final PaxosProposalQueue proposals;

    ClusterMapLogger(
            MonmapService monmap,
            OsdmapService osdmap,
            MdsmapService mdsmap,
            MgrmapService mgrmap,
            LogService log,
            HealthService health,
            PaxosProposalQueue proposals) {
        this.monmap = monmap;
        this.osdmap = osdmap;
        this.mdsmap = mdsmap;
        this.mgrmap = mgrmap;
        this.log = log;
        this.health = health;
        this.proposals = proposals;

        osdmap.listen(map -> ifLeading(() -> osdmap(map)));
        mdsmap.listen(map -> ifLeading(() -> fsmap(map)));
        mgrmap.listen(map -> ifLeading(() -> mgrmap(map)));
    }

    private void ifLeading(Runnable line) {
        if (proposals.isLeading()) {
            line.run();
        }
    }

    void begin() {
        monmap(monmap.map());
        fsmap(mdsmap.map());
        osdmap(osdmap.map());
        mgrmap(mgrmap.map());
    }

    private void monmap(MonMap map) {
        String mons = map.ranks().stream()
                .map(name -> name + "=" + map.addrs(name))
                .collect(Collectors.joining(",", "{", "}"));
        String removed = "{" + CommandOutputFormats.joined(map.removedRanks()) + "}";
        log.debug("monmap e" + map.epoch() + ": " + map.size() + " mons at " + mons + " removed_ranks: " + removed);
    }

    private void fsmap(FsMap map) {
        log.debug("fsmap " + FsMapText.summary(map));
    }

    private void osdmap(OsdMap map) {
        log.debug("osdmap e" + map.epoch() + ": " + map.numOsds() + " total, " + map.numUpOsds() + " up, "
                + map.numInOsds() + " in");
    }

    private void mgrmap(MgrMap map) {
        String since = "since " + TimeFormats.span(Duration.between(map.activeChange(), health.now()));
        String active = map.activeGid() == 0
                ? "no daemons active (" + since + ")"
                : map.activeName() + "(active, " + (map.available() ? "" : "starting, ") + since + ")";
        log.debug("mgrmap e" + map.epoch() + ": " + active);
    }
}
