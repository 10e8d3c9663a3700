package io.spirula.host;

import io.spirula.host.daemon.RestartableDaemon;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/** Takes the manager's orders for this server, and reports to it what the server sees. */
final class ManagerContact {
    private final RunningHost host;
    private final DiskOrders orders;
    private final HostSystem system;

    /** The entries of the host's record for which a restart has begun. */
    private final SortedMap<String, Integer> restarts = new TreeMap<>();

    ManagerContact(RunningHost host) {
        this.host = host;
        orders = new DiskOrders(host);
        system = new HostSystem(host);
        orders.start();
        system.start();
    }

    void exchange(ClusterLink.Snapshot cluster, HostReport.Release release) {
        List<RestartableDaemon> daemons =
                Stream.concat(host.supervisors(), system.gateway.ifWanted()).toList();
        SortedMap<String, Integer> wanted =
                host.link.assignment(cluster).record().restarts();
        daemons.stream()
                .filter(daemon -> wanted.containsKey(daemon.name())
                        && !Objects.equals(wanted.get(daemon.name()), restarts.get(daemon.name())))
                .forEach(RestartableDaemon::restart);
        restarts.clear();
        restarts.putAll(wanted);
        SortedMap<String, Integer> restarted = new TreeMap<>(restarts);
        SortedMap<String, String> problems = new TreeMap<>();
        host.attached.forEach(agent -> problems.put("osd." + agent.disk().osd(), agent.problem()));
        for (RestartableDaemon daemon : daemons) {
            problems.put(daemon.name(), daemon.problem());
            if (daemon.isRestarting()) {
                restarted.remove(daemon.name());
            }
        }
        List<KnownDisk> missing = host.link.missing(cluster.state());
        missing.forEach(disk -> problems.put("osd." + disk.osd(), "its disk is missing; it was in " + disk.path()));
        HostDaemons own = host.daemons;
        HostReport.Scan scan = system.scan();
        new HostReport(
                        host.link.membership().host(),
                        host.link.membership().address(),
                        own.discovery().possibleAddresses(),
                        release,
                        new HostReport.Abilities(
                                own.hasHome(),
                                Helper.of(own.options()).exists(),
                                own.options().hasGateway()),
                        problems,
                        restarted,
                        orders.outcomes(),
                        own.discovery().peers().isPresent()
                                ? missing.stream().map(KnownDisk::osd).toList()
                                : List.of(),
                        List.copyOf(host.link.erased),
                        new HostReport.Scan(
                                scan.number(),
                                scan.devices(),
                                Stream.concat(
                                                scan.findings().stream(),
                                                host.warnings().map(text -> new HostReport.Finding(true, text)))
                                        .toList()),
                        System.currentTimeMillis())
                .send(cluster.admin().rados().async());
    }
}
