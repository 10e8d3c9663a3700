package io.spirula.mgr.advice;

import io.spirula.common.config.HostName;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.http.message.UriEncoding;
import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.mgrlink.MonitorStateSnapshot;
import io.spirula.mgr.crash.CrashModule;
import io.spirula.mgr.gateway.GatewayReport;
import io.spirula.mgr.gateway.KnownGateway;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Everything from which advice is computed. It is immutable, so any thread may use it.
 *
 * @param log the newest entries of the cluster log, the oldest first
 * @param crashes the crashes that nobody has archived, the oldest first
 * @param pools the use of each pool, by its id
 */
public record Evidence(
        MonitorStateSnapshot state,
        List<LogEntry> log,
        List<CrashModule.Summary> crashes,
        List<KnownGateway> gateways,
        Map<Long, PoolUse> pools) {
    /** The bytes and objects that count against a pool's quota. */
    public record PoolUse(long bytes, long objects) {}

    OsdMap map() {
        return state.osdMap();
    }

    IntStream osds() {
        return IntStream.range(0, map().maxOsd()).filter(map()::exists);
    }

    @Nullable
    HealthCheck check(String code) {
        return state.health().checks().get(code);
    }

    /** Returns the lines of a check's details that begin with a name, such as {@code osd.3}. */
    List<String> details(String code, String name) {
        HealthCheck check = check(code);
        return check == null
                ? List.of()
                : check.detail().stream()
                        .filter(line -> line.startsWith(name + " ") || line.startsWith(name + ":"))
                        .toList();
    }

    Optional<LogEntry> lastLogged(Predicate<LogEntry> wanted) {
        return log.reversed().stream().filter(wanted).findFirst();
    }

    Installation osd(int osd) {
        return new Installation("osd." + osd, state.metadata().ofOsd(osd)).confirmedBy(leader());
    }

    Installation monitor(String name) {
        return new Installation("mon." + name, state.metadata().ofMonitor(name));
    }

    /** Returns the installation of the leading monitor, whose host can run the cluster's commands. */
    Installation leader() {
        return monitor(state.monMap().ranks().get(Math.max(0, state.leader())));
    }

    /** Returns the installation of a daemon whose own metadata is gone, from that of its host or else of the leader. */
    Installation guess(String daemon, String host) {
        Installation leader = leader();
        return Stream.concat(state.monMap().ranks().stream().map(this::monitor), osds().mapToObj(this::osd))
                .filter(one -> isSameHost(one.host(), host) && one.metadata().containsKey(DeploymentMetadata.KIND))
                .findFirst()
                .orElse(leader)
                .sibling(daemon, leader.vstartDirectory().isEmpty() ? host : leader.host());
    }

    /** Returns the installation of a gateway, of which the manager keeps only the kind. */
    Installation gateway(KnownGateway gateway) {
        GatewayReport report = gateway.report();
        Installation guessed = guess(report.key(), report.host());
        Map<String, String> own = Map.of("hostname", report.host(), DeploymentMetadata.KIND, report.deployment());
        boolean isLikeItsHost = report.deployment().equals(guessed.metadata().get(DeploymentMetadata.KIND));
        return isLikeItsHost ? guessed : new Installation(report.key(), own).sibling(report.key(), report.host());
    }

    /** Returns whether a daemon belongs to a server that still runs, which starts its daemons again by itself. */
    boolean serverRuns(Installation daemon) {
        // The gateway of a home has a unit of its own, which the server controls.
        boolean isHostsGateway = daemon.daemon().equals("client.rgw." + daemon.host());
        return running()
                .filter(other -> other.isServer() && isSameHost(other.host(), daemon.host()))
                .anyMatch(other ->
                        daemon.isServer() ? other.disks().equals(daemon.disks()) : isHostsGateway && other.hasHome());
    }

    /** Returns the monitors in the quorum, and the OSDs that are up. */
    private Stream<Installation> running() {
        List<String> ranks = state.monMap().ranks();
        return Stream.concat(
                state.quorum().stream().filter(rank -> rank < ranks.size()).map(rank -> monitor(ranks.get(rank))),
                osds().filter(map()::isUp).mapToObj(this::osd));
    }

    /** Returns the step that starts a daemon again: through its server if that runs, and otherwise on its host. */
    Step restart(Installation daemon) {
        if (!serverRuns(daemon)) {
            return Installation.restart(List.of(daemon));
        }
        String name = daemon.daemon().replaceFirst("^client\\.", "");
        return ceph("Let the server start " + name + " again now.", "orch", "daemon", "restart", name)
                .button("Restart " + name, "orch daemon", "action", "restart", "name", name);
    }

    /** Compares host names without their domains, which gateways do not report. */
    static boolean isSameHost(String one, String other) {
        return HostName.brief(one).equals(HostName.brief(other));
    }

    /** Returns the step that runs {@code ceph} with some words. */
    Step ceph(String text, String... words) {
        return Step.run(text, leader().host(), tool("ceph", words));
    }

    /** Returns the step that runs {@code spirula}, whose options follow its subcommand. */
    Step spirula(String text, String... words) {
        return Step.run(text, leader().host(), leader().program("spirula", words) + confOption());
    }

    /** Returns the command line of a tool that connects to the cluster, for the leader's host. */
    String tool(String name, String... words) {
        return leader().program(name) + confOption() + " " + Installation.words(Stream.of(words));
    }

    /** Returns the option that names the leader's ceph.conf after a space, or nothing for the usual file. */
    private String confOption() {
        Installation leader = leader();
        String directory = leader.vstartDirectory();
        if (directory.isEmpty() && leader.isServer() && !leader.hasHome()) {
            directory = running() // The first disk may be the one that has failed.
                    .filter(osd -> osd.isLabeled() && osd.host().equals(leader.host()))
                    .map(Installation::directory)
                    .findFirst()
                    .orElse(leader.disks().getFirst());
        }
        return directory.isEmpty() ? "" : " " + Installation.line("-c", directory + "/ceph.conf");
    }

    /** Returns the OSD with its host and its disk. */
    List<Problem.Fact> factsOfOsd(int id) {
        Installation osd = osd(id);
        String devices = osd.metadata().getOrDefault("devices", "").replaceAll("([^,]+)", "/dev/$1");
        String ids = osd.metadata().getOrDefault("device_ids", "").replaceAll("[^,=]+=", "");
        return List.of(
                new Problem.Fact("OSD", osd.daemon(), "/osds/" + id),
                Problem.Fact.of("Host", osd.host()),
                Problem.Fact.of("Disk", (devices + (ids.isEmpty() ? "" : " (" + ids + ")")).replace(",", ", ")),
                Problem.Fact.of("Directory", osd.directory()));
    }

    Problem.Fact factOfPool(long id) {
        String name = String.valueOf(map().poolName(id));
        return new Problem.Fact("Pool", name, "/pools/" + UriEncoding.encode(name));
    }
}
