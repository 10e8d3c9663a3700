package io.spirula.mon.cluster;

import io.spirula.mon.auth.AuthService;
import io.spirula.mon.config.ConfigKeyService;
import io.spirula.mon.config.ConfigService;
import io.spirula.mon.health.HealthService;
import io.spirula.mon.log.LogService;
import io.spirula.mon.mdsmap.MdsmapService;
import io.spirula.mon.mgr.DaemonConfigs;
import io.spirula.mon.mgr.DaemonHealth;
import io.spirula.mon.mgr.MdsCounters;
import io.spirula.mon.mgr.PgMap;
import io.spirula.mon.mgr.Progress;
import io.spirula.mon.mgr.ServiceDaemons;
import io.spirula.mon.mgrmap.MgrmapService;
import io.spirula.mon.monmap.MonmapService;
import io.spirula.mon.osdmap.OsdmapService;
import io.spirula.mon.paxos.PaxosDriver;
import io.spirula.mon.quorum.QuorumStatus;
import io.spirula.mon.quorum.TimeCheck;
import io.spirula.mon.service.Proposals;
import io.spirula.mon.session.Sessions;
import java.util.function.Supplier;

/** Holds references to all services of a monitor, for classes that need several of them. */
public record Services(
        MonmapService monmap,
        OsdmapService osdmap,
        AuthService auth,
        MgrmapService mgrmap,
        MdsmapService mdsmap,
        ConfigService config,
        ConfigKeyService configKeys,
        LogService log,
        HealthService health,
        PgMap pgMap,
        DaemonHealth daemonHealth,
        DaemonConfigs daemonConfigs,
        MdsCounters mdsCounters,
        Progress progress,
        ServiceDaemons serviceDaemons,
        Sessions sessions,
        Proposals proposals,
        PaxosDriver paxos,
        Supplier<QuorumStatus> quorum,
        Supplier<TimeCheck.Status> clocks) {
    public long paxosVersion() {
        return paxos.lastCommitted();
    }
}
