package io.spirula.host;

import io.spirula.host.setup.NewCluster;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.HostReport;
import java.io.File;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps the host's system in step with the cluster, through the helper and on a thread of its own: the files in
 * {@code /etc/ceph}, the unit of a gateway that has its own process, and the list of the disks.
 */
final class HostSystem {
    private static final Logger LOG = LoggerFactory.getLogger(HostSystem.class);

    /** The devices of the kernel. A change of their names is the only reason to look at the disks unasked. */
    private static final File DEVICES = new File("/sys/class/block");

    private final RunningHost host;
    private final Helper helper;
    final GatewayUnit gateway;
    private List<Object> configured = List.of();
    private List<Object> scanned = List.of();
    private String failure = "";
    private boolean hasLeft;
    private volatile HostReport.Scan scan = HostReport.Scan.NONE;

    HostSystem(RunningHost host) {
        this.host = host;
        helper = Helper.of(host.daemons.options());
        gateway = new GatewayUnit(host.link.membership().host(), helper);
        if (host.hasMoved) {
            gateway.restart();
        }
    }

    void start() {
        host.link.follow("system", () -> attempt(this::configure), () -> hasLeft);
        host.link.follow("scan", () -> attempt(this::examine), () -> false);
    }

    HostReport.Scan scan() {
        return scan;
    }

    private void attempt(Consumer<ClusterLink.Snapshot> step) {
        ClusterLink.Snapshot cluster = host.link.latest();
        try {
            if (cluster != null) {
                step.accept(cluster);
            }
        } catch (RuntimeException e) {
            warn(e);
        }
    }

    private synchronized void warn(RuntimeException e) {
        if (!e.toString().equals(failure)) {
            failure = e.toString();
            LOG.warn("cannot look after the host's system yet: {}", e.getMessage());
        }
    }

    private void configure(ClusterLink.Snapshot cluster) {
        if (!helper.exists()) {
            return;
        }
        Assignment assignment = host.link.assignment(cluster);
        if (assignment.isGone()) {
            if (host.agents.stream()
                    .allMatch(agent ->
                            agent.unused().isPresent() || agent.warning().isPresent())) {
                helper.ask("leave", assignment.host());
                hasLeft = true;
            }
            return;
        }
        boolean hasHome = host.daemons.hasHome();
        boolean wantsUnit = !host.daemons.options().hasGateway()
                && Objects.requireNonNullElseGet(assignment.record().wantsGateway(), () -> hasHome && gateway.hasKey());
        boolean hasMonitor = hasHome && cluster.state().quorum().contains(assignment.host());
        List<Object> wanted = List.of(cluster.state().monHost(), hasMonitor);
        if ((hasHome || wantsUnit) && !wanted.equals(configured)) {
            String adminKey = hasMonitor ? cluster.admin().key(NewCluster.ADMIN) : "";
            helper.ask(
                    "configure",
                    cluster.state().map().fsid().toString(),
                    cluster.state().monHost(),
                    adminKey);
            configured = wanted;
        }
        if (wantsUnit || Boolean.FALSE.equals(assignment.record().wantsGateway())) {
            gateway.follow(assignment, wantsUnit, cluster.admin());
        }
    }

    private void examine(ClusterLink.Snapshot cluster) {
        int number = host.link.assignment(cluster).record().scans();
        List<Object> wanted = List.of(
                number,
                Set.of(Objects.requireNonNullElse(DEVICES.list(), new String[0])),
                host.attached.stream().map(AttachedOsd::disk).toList());
        if (!wanted.equals(scanned)) {
            scanned = wanted;
            List<String> facts = helper.exists() ? helper.ask("examine") : List.of();
            scan = new HostReport.Scan(number, DeviceListing.parse(facts), HostDiagnosis.findings(facts));
            host.wake();
        }
    }
}
