package io.spirula.host;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.MonHostParser;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.mon.MonInfo;
import io.spirula.common.maps.mon.MonMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityAddrs;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.DiskContents;
import io.spirula.host.disk.DiskDirectory;
import io.spirula.host.disk.DiskLabel;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.FaultTolerance;
import io.spirula.mgr.plan.RecoveryPlan;
import io.spirula.mon.daemon.StoppedMonitor;
import io.spirula.mon.store.KeyValueStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves S3 reads from half of the disks of a cluster's only server. Every quorum has included one of their monitors,
 * so together these know every decision, and the other half cannot have made one. The ordinary daemons run on a copy of
 * the cluster in memory, at addresses that no client knows, and nothing changes on the disks.
 */
final class ReadOnlyServer {
    private static final Logger LOG = LoggerFactory.getLogger(ReadOnlyServer.class);
    private static final String LOOPBACK = "127.0.0.1";
    private static final Duration POLL = Duration.ofMillis(500);

    /** The time after which a gateway that does not listen probably waits for the absent disks. */
    private static final Duration START = Duration.ofSeconds(30);

    private final DaemonOwner process;
    private final DiskSet disks;
    private final ClusterLink link;
    private final HostDaemons daemons;
    private final HostServices services;
    private final List<Supervisor> monitors = new ArrayList<>();
    private final List<Supervisor> osds = new ArrayList<>();
    private volatile boolean haveDisksChanged;

    ReadOnlyServer(
            DaemonOwner process, ServerOptions options, DiskSet disks, Discovery discovery, DaemonLogControl log) {
        this.process = process;
        this.disks = disks;
        link = new ClusterLink(disks.membership().orElseThrow());
        var memory = new HostMemory(process.heapBytes(), disks.labels().size());
        daemons = new HostDaemons(options.onlyForS3(), false, () -> memory, link::membership, discovery, List::of, log);
        services = new HostServices(daemons);
    }

    /** Returns whether a number of monitors is half of a cluster's, all of which are on one machine. */
    static boolean isHalf(Membership machine, long present) {
        List<EntityAddrs> known = MonHostParser.parse(machine.monHost());
        return 2 * present == known.size() && HostNetwork.peer(machine, known).isEmpty();
    }

    /** A file system often becomes read-only when its disk fails. */
    private static boolean canRunMonitor(DiskDirectory disk) {
        return disk.hasMonitor() && Files.isWritable(disk.path());
    }

    static boolean appliesTo(DiskSet disks) throws InterruptedException {
        long present = Collections.frequency(
                disks.onEach(disks.labels().keySet(), ReadOnlyServer::canRunMonitor)
                        .values(),
                true);
        return disks.membership().filter(machine -> isHalf(machine, present)).isPresent();
    }

    /**
     * Serves from locked disks until a disk comes or goes, or the process is to end. Returns false at once if the disks
     * cannot prove that they are current.
     */
    boolean serve(ServerProbes probes, ServerReport report) throws IOException, InterruptedException {
        Map<DiskDirectory, DiskLabel> labels = disks.labels();
        try {
            if (!startMonitors()) {
                return false;
            }
            Membership machine = link.membership();
            String key = daemons.secrets().open(machine.key().secret(), "the disks' labels");
            try (var admin = new ClusterAdmin(ClusterAdmin.client(machine.client(), key, machine.monHost())
                    .connect())) {
                ClusterState state = admin.state();
                if (!FaultTolerance.isOneServer(state) || state.map().poolId(S3Pools.CONTROL) < 0) {
                    return false;
                }
                RecoveryPlan.forCopyInMemory(state.map()).forEach(admin::run);
                labels.forEach((disk, label) -> {
                    if (state.hasOsd(label.osd(), label.uuid()) && link.claim(label.osd(), disk)) {
                        osds.add(daemons.startOsdWithOverlay(disk, label));
                    }
                });
                Stream.concat(
                                disks.all().stream(),
                                machine.addedDisks().stream().map(Path::of).map(DiskDirectory::new))
                        .forEach(disk -> watch(disk, labels));
                serveS3(admin, state, probes, report);
            }
            return true;
        } finally {
            probes.readiness.notServing("the daemons are stopping");
            link.stop();
            for (List<Supervisor> some : List.of(services.supervisors().toList(), osds, monitors)) {
                Supervisor.stop(some, RunningHost.STOP_STEP);
            }
        }
    }

    private boolean startMonitors() throws IOException, InterruptedException {
        Map<DiskDirectory, KeyValueStore> copies = disks
                .onEach(
                        disks.labels().keySet(),
                        disk -> canRunMonitor(disk)
                                ? Optional.of(disk.copyMonitor(daemons.secrets()))
                                : Optional.<KeyValueStore>empty())
                .entrySet()
                .stream()
                .filter(copy -> copy.getValue().isPresent())
                .collect(Collectors.toMap(
                        Map.Entry::getKey, copy -> copy.getValue().orElseThrow()));
        LocalMonitors local = new LocalMonitors(disks, new HashMap<>(), daemons.secrets());
        copies.forEach((disk, copy) -> local.stores().put(disk, StoppedMonitor.read(copy)));
        local.stores().values().removeIf(store -> !store.isWhole());
        MonMap map = local.newestMap().filter(local::knowAllDecisions).orElse(null);
        if (map == null
                || map.members().stream()
                        .anyMatch(member -> HostNetwork.answers(member.addrs().front()))) {
            return false;
        }
        Set<String> present = local.membersOf(map).keySet();
        for (MonInfo member : map.members()) {
            map = present.contains(member.name())
                    ? map.replacing(member.withAddrs(EntityAddrs.of(EntityAddr.msgr2(LOOPBACK, freePort(), 0))))
                    : map.without(member.name());
        }
        MonMap own = local.asNext(map);
        link.moveTo(LOOPBACK, ServerStartup.monHost(own));
        disks.labels().forEach((disk, label) -> {
            KeyValueStore copy = copies.get(disk);
            if (copy != null && present.contains(label.monitor())) {
                StoppedMonitor.adopt(copy, own);
                monitors.add(daemons.startMonitorInMemory(label.monitor(), copy));
            }
        });
        RunningHost.awaitMonitors(process, () -> monitors.stream().anyMatch(Supervisor::isStarting));
        return true;
    }

    private static int freePort() throws IOException {
        try (var socket = new ServerSocket(0, 1, InetAddress.ofLiteral(LOOPBACK))) {
            return socket.getLocalPort();
        }
    }

    /** Looks for the end of a disk or the return of a monitor, on a thread of its own, because the disk may hang. */
    private void watch(DiskDirectory disk, Map<DiskDirectory, DiskLabel> used) {
        Membership machine = link.membership();
        Predicate<DiskLabel> isFurther = label -> label.membership().fsid().equals(machine.fsid())
                && !machine.excludes(label.membership())
                && used.values().stream().noneMatch(other -> other.uuid().equals(label.uuid()));
        link.follow(
                "disk",
                () -> {
                    disks.awaitIdle(disk);
                    if (disk.examine() instanceof DiskContents.Labeled(DiskLabel label)
                            ? isFurther.test(label) && canRunMonitor(disk)
                            : used.containsKey(disk)) {
                        LOG.warn("restarting the daemons, because {} has come or gone", disk);
                        haveDisksChanged = true;
                    }
                },
                () -> haveDisksChanged);
    }

    private void serveS3(ClusterAdmin admin, ClusterState state, ServerProbes probes, ServerReport report)
            throws InterruptedException {
        long beganNanos = System.nanoTime();
        boolean lacksShards = lacksShards(state.map());
        services.startGateway(state.host(link.membership().host()), admin);
        while (!haveDisksChanged && process.pause(POLL)) {
            probes.beginRound();
            services.requireUsableOptions();
            boolean serves = services.listening() != null;
            if (serves) {
                probes.readiness.serving();
                probes.readiness.behind("half of the disks are missing, so only reads work", true);
            }
            if (serves || System.nanoTime() - beganNanos > START.toNanos()) {
                report.withHalfOfDisks(serves, link.missing(state), problems(lacksShards));
            }
        }
    }

    private boolean lacksShards(OsdMap map) {
        long pool = map.poolId(S3Pools.defaultDataPool(map));
        int needed = Optional.ofNullable(map.pool(pool)).map(map::dataShards).orElse(0);
        return pool >= 0
                && map.poolToUpActing(pool).stream()
                        .anyMatch(pg -> pg.up().stream().filter(link::has).count() < needed);
    }

    private List<String> problems(boolean lacksShards) {
        return Stream.of(
                        disks.problems().stream(),
                        Stream.concat(services.supervisors(), osds.stream())
                                .filter(Supervisor::isWaiting)
                                .map(daemon -> daemon.name() + " has failed: " + daemon.problem()),
                        Stream.of("some objects have too few shards on these disks, and cannot be read")
                                .filter(_ -> lacksShards))
                .flatMap(some -> some)
                .toList();
    }
}
