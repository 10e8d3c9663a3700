package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.env.Futures;
import io.spirula.common.kms.SealedText;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.Uuid;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.disk.RecoveryNotes;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.PgSummary;
import io.spirula.mgr.plan.RecoveryPlan;
import io.spirula.mon.daemon.StoppedMonitor;
import io.spirula.osd.daemon.OsdMain;
import io.spirula.osd.store.StoreException;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/**
 * The command {@code spirula recover}, which brings a cluster back after it has lost so many disks that it waits. It
 * drops the lost monitors from the map, and runs the others with the OSDs until all PGs serve.
 */
public final class ClusterRecovery {
    private static final Duration POLL = Duration.ofSeconds(1);
    private static final Duration PATIENCE = Duration.ofMinutes(2);
    private static final int MOST_NAMED = 10;

    private final DiskSet disks;
    private final PrintStream out;

    private ClusterRecovery(DiskSet disks, PrintStream out) {
        this.disks = disks;
        this.out = out;
    }

    /**
     * Runs the command on the directories of a stopped server. It can be repeated.
     *
     * @param isForced whether to accept monitor stores that may lack the cluster's last decisions
     * @throws ConfigException if the recovery is not safe, or data is missing
     */
    public static void run(
            DaemonOwner process,
            List<Path> directories,
            boolean isForced,
            HostSecrets secrets,
            DaemonLogControl log,
            PrintStream out)
            throws IOException, InterruptedException {
        DiskSet disks = DiskSet.examine(directories).withAddedDisks();
        secrets.requireKey(disks);
        ServerStartup.lock(disks);
        ClusterRecovery recovery = new ClusterRecovery(disks, out);
        Membership last = disks.membership()
                .orElseThrow(() -> new ConfigException("no directory has a cluster: are the disks mounted?"));
        RecoveryNotes.ofUser().requireNotLeftBehind(last);
        recovery.restoreQuorum(last, isForced, secrets.text());
        ServerOptions options = ServerOptions.storageOnly(
                directories, HostNetwork.isOwn(last.address()) ? last.address() : null, secrets);
        RunningHost host = new RunningHost(
                process,
                options,
                disks,
                new ServerStartup(options, disks, out).prepare(false, Map.of()),
                false,
                new TokenDiscovery(options),
                log);
        try {
            recovery.activatePgs(host);
        } finally {
            host.stop();
        }
        out.println(
                "All data is available. Start the server as usual, and use 'spirula replace-disk' for each new disk.");
    }

    private void restoreQuorum(Membership machine, boolean isForced, SealedText secrets) throws InterruptedException {
        LocalMonitors monitors = LocalMonitors.read(disks, secrets);
        // An unfinished copy has forgotten what its monitor had accepted.
        monitors.stores().values().removeIf(store -> !store.isWhole());
        MonMap map = monitors.newestMap()
                .orElseThrow(() -> new ConfigException(
                        "none of these disks has a whole monitor store: see docs/operate/backup.md"));
        Set<String> present = monitors.membersOf(map).keySet();
        List<String> absent =
                map.ranks().stream().filter(name -> !present.contains(name)).toList();
        List<String> running = absent.stream()
                .filter(name ->
                        HostNetwork.answers(map.monitor(map.rank(name)).addrs().front()))
                .toList();
        boolean isCurrent = monitors.knowAllDecisions(map);
        if (present.size() + running.size() > map.size() / 2 && !(isCurrent && isForced)) {
            return;
        }
        if (!running.isEmpty()) {
            throw new ConfigException("mon." + running.getFirst()
                    + " still runs: stop all servers, and recover the one with the most monitors");
        }
        boolean hasPeer = HostNetwork.peer(
                        machine, map.members().stream().map(MonInfo::addrs).toList())
                .isPresent();
        if (hasPeer && !isCurrent) {
            throw new ConfigException(
                    "this machine has only " + present.size() + " of " + map.size()
                            + " monitors, and others could go on by themselves: start another machine, or see docs/operate/backup.md");
        }
        if (hasPeer && !isForced) {
            throw new ConfigException(
                    "the other half of the monitors does not answer, but may only be cut off: switch its"
                            + " machine off, and give --yes-i-really-mean-it");
        }
        if (present.isEmpty() || !isCurrent && !isForced) {
            throw new ConfigException(
                    "these disks have " + present.size() + " of " + map.size()
                            + " monitors, so the cluster may have gone on without them: add another disk of it, or give --yes-i-really-mean-it to accept older data and give the other disks up for good");
        }
        int working = disks.labels().size();
        requireNoNewerOsd(monitors);
        if (disks.labels().size() < working) {
            throw new ConfigException(String.join("; ", disks.problems()));
        }
        MonMap remaining = map;
        for (String name : absent) {
            remaining = remaining.without(name);
        }
        // The labels come first, so that no two sides of a split cluster can look alike.
        Membership recovered = machine.withRecovery(Uuid.random(new SecureRandom()), !isCurrent);
        ServerStartup.relabel(disks, recovered);
        RecoveryNotes.ofUser().noteRecoveries(recovered);
        monitors.adopt(monitors.asNext(remaining));
        out.println("Dropped the monitors " + String.join(", ", absent) + ". Never recover their disks, too.");
    }

    /** Refuses monitor stores that are outdated in spite of their number, such as copies from a backup. */
    private void requireNoNewerOsd(LocalMonitors monitors) throws InterruptedException {
        int known = monitors.stores().values().stream()
                .mapToInt(StoppedMonitor::osdMapEpoch)
                .max()
                .orElse(0);
        disks.onEach(
                        disks.isHome() ? List.of() : disks.labels().keySet(),
                        Duration.ofMinutes(10),
                        ClusterRecovery::newestMap)
                .forEach((disk, epoch) -> {
                    if (epoch > known) {
                        throw new ConfigException("the monitor stores are outdated: they end at OSD map " + known
                                + ", and " + disk + " has " + epoch
                                + "; add another disk of the cluster, or see docs/operate/backup.md");
                    }
                });
    }

    private static int newestMap(DiskDirectory disk) throws InterruptedException {
        try {
            return OsdMain.newestMap(disk.osd());
        } catch (StoreException e) {
            return 0; // Such an OSD will not start, so its maps cannot conflict. The disk's monitor is still needed.
        }
    }

    private void activatePgs(RunningHost host) throws InterruptedException {
        List<Integer> lost = null;
        String waiting = "the monitors or the OSDs have not started";
        long deadline = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() - deadline < 0 && host.pause(POLL)) {
            ClusterLink.Snapshot cluster =
                    host.refresh().filter(host::isSettled).orElse(null);
            if (cluster == null) {
                continue;
            }
            if (lost == null) {
                lost = lostOsds(cluster.state().map(), host);
                out.println("Going on without the OSDs " + lost + ".");
            }
            try {
                List<PgSummary> pgs =
                        Futures.await(PgSummary.read(cluster.admin().rados().async()));
                List<PgSummary> inactive = pgs.stream()
                        .filter(pg -> !RecoveryPlan.serves(cluster.state().map(), pg))
                        .toList();
                if (!pgs.isEmpty() && inactive.isEmpty()) {
                    requireNoUnfound(cluster.admin());
                    return;
                }
                Futures.await(RecoveryPlan.next(cluster.admin().rados().async(), cluster.state(), lost, pgs))
                        .forEach(cluster.admin()::change);
                waiting = inactive.size() + " PGs may need the absent disks, such as "
                        + inactive.stream().limit(MOST_NAMED).map(PgSummary::id).toList();
            } catch (RadosException e) { // Each monitor that is added meanwhile restarts the manager.
                waiting = String.valueOf(e.getMessage());
            }
        }
        throw new ConfigException(
                waiting + ": start the server, bring back any disk that still works, and see 'ceph health detail'");
    }

    /** On a machine with another address, the map still has the former addresses of its own OSDs. */
    private static List<Integer> lostOsds(OsdMap map, RunningHost host) {
        return IntStream.range(0, map.maxOsd())
                .filter(osd -> map.exists(osd)
                        && !host.runs(osd)
                        && !(map.isUp(osd)
                                && HostNetwork.answers(map.osd(osd).client().front())))
                .boxed()
                .toList();
    }

    private static void requireNoUnfound(ClusterAdmin admin) {
        JsonNode check = admin.ask(ClusterCommand.of("health")).at("/checks/OBJECT_UNFOUND/summary/message");
        if (!check.isMissingNode()) {
            throw new ConfigException("the cluster can serve again, but " + check.asText()
                    + ": start the server, and bring back any disk that still works");
        }
    }
}
