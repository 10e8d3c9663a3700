package io.spirula.host;

import io.spirula.common.config.ConfigException;
import io.spirula.host.daemon.Supervisor;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.HostRecord;
import io.spirula.rgw.daemon.FrontendEndpoint;
import io.spirula.rgw.daemon.RgwMain;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The daemons of a server that have no disk: the gateway in its process, and the metadata server. */
final class HostServices {
    private static final Duration STOP_TIMEOUT = Duration.ofSeconds(3);

    private final HostDaemons daemons;
    private volatile @Nullable Supervisor gateway;
    private volatile @Nullable Supervisor mds;
    private volatile RgwMain.@Nullable Started listening;

    /** Why this run of the gateway has had to wait for older gateways, or an empty text. */
    private volatile String gatewayWait = "";

    private String frontends;

    HostServices(HostDaemons daemons) {
        this.daemons = daemons;
        frontends = daemons.options().frontends();
    }

    boolean wantsGateway(Assignment assignment) {
        return daemons.options().hasGateway()
                && !Boolean.FALSE.equals(assignment.record().wantsGateway());
    }

    /** Starts and stops the daemons as an assignment wants them. */
    void follow(Assignment assignment, ClusterAdmin admin) throws InterruptedException {
        HostRecord record = assignment.record();
        String wanted = frontendsOf(record);
        boolean runsGateway = wantsGateway(assignment)
                && assignment.offersServices()
                && assignment.mayRun("rgw." + assignment.host());
        if ((!runsGateway
                        || !wanted.equals(frontends)
                        || Stream.ofNullable(gateway).anyMatch(Supervisor::isStopped))
                && Supervisor.stop(Stream.ofNullable(gateway).toList(), STOP_TIMEOUT)) {
            gateway = null;
            listening = null;
            frontends = wanted;
        }
        if (runsGateway && gateway == null) {
            startGateway(record, admin);
        }
        boolean runsMds =
                (record.wantsMds() || !daemons.hasHome() && assignment.state().hasFileSystem())
                        && assignment.offersServices()
                        && assignment.mayRun(daemons.mdsName().toString());
        if ((!runsMds || Stream.ofNullable(mds).anyMatch(Supervisor::isStopped))
                && Supervisor.stop(Stream.ofNullable(mds).toList(), STOP_TIMEOUT)) {
            mds = null;
        }
        if (runsMds && mds == null) {
            mds = daemons.startMds(admin);
        }
    }

    private String frontendsOf(HostRecord record) {
        return record.frontends().isEmpty() ? daemons.options().frontends() : record.frontends();
    }

    void startGateway(HostRecord record, ClusterAdmin admin) {
        frontends = frontendsOf(record);
        gateway =
                daemons.startGateway(admin, frontends, reason -> gatewayWait = reason, started -> listening = started);
    }

    /** Throws the mistake in the server's own options that keeps its gateway from starting. */
    void requireUsableOptions() {
        Supervisor running = gateway;
        if (running != null
                && running.lastFailure() instanceof ConfigException mistake
                && frontends.equals(daemons.options().frontends())) {
            throw mistake;
        }
    }

    List<FrontendEndpoint> endpoints() {
        return FrontendEndpoint.parse(frontends);
    }

    RgwMain.@Nullable Started listening() {
        return listening;
    }

    /** Returns why the gateway waits for older gateways, or an empty text. */
    String gatewayWait() {
        return listening == null ? gatewayWait : "";
    }

    /** Returns whether a gateway should run, and neither listens nor waits for older ones. */
    boolean lacksGateway() {
        Supervisor running = gateway;
        return running != null && (listening == null && gatewayWait.isEmpty() || running.isWaiting());
    }

    Stream<Supervisor> supervisors() {
        return Stream.concat(Stream.ofNullable(gateway), Stream.ofNullable(mds));
    }
}
