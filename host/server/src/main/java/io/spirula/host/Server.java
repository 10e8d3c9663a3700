package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.deployment.DeploymentMetadata;
import io.spirula.common.env.Futures;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.peer.PeerView;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.Assignment;
import io.spirula.mgr.plan.CatchUp;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.HostReport;
import io.spirula.mgr.plan.KnownDisk;
import io.spirula.mgr.plan.Layout;
import io.spirula.mgr.plan.LayoutChoice;
import io.spirula.mgr.plan.LayoutPlan;
import io.spirula.mgr.plan.MediaPlan;
import io.spirula.mgr.plan.NodePlan;
import io.spirula.mgr.plan.PoolPlan;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program {@code spirula server}: runs a machine's daemons as the cluster's records want them. */
public final class Server {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final Duration STARTING_PERIOD = Duration.ofMillis(100);
    private static final Duration PEER_PERIOD = Duration.ofMillis(500);
    private static final Duration PERIOD = Duration.ofSeconds(3);

    /** The time after which a start no longer waits for slow disks, and is reported although S3 does not answer. */
    private static final Duration START = Duration.ofSeconds(30);

    /** The longest wait for the disks of a new cluster, whose first layout would otherwise suit only some of them. */
    private static final Duration FIRST_START = Duration.ofMinutes(2);

    private final ServerOptions options;
    private final RunningHost host;
    private final Discovery discovery;
    private final ServerProbes probes;
    private final CatchUp catchUp;
    private final ServerReport report;
    private final ConsoleSetup console;
    private final ManagerContact manager;
    private final long beganNanos = System.nanoTime();
    private final Map<String, String> failures = new HashMap<>();
    private boolean hasForgottenGateway;
    private boolean hasStarted;

    /** The reasons for which the daemons stop. */
    private enum End {
        STOP,
        RESTART,
        UPGRADE
    }

    private interface Step {
        void run() throws IOException;
    }

    private Server(ServerOptions options, RunningHost host, ServerProbes probes, PrintStream out) {
        this.options = options;
        this.host = host;
        this.probes = probes;
        discovery = host.daemons.discovery();
        catchUp = new CatchUp(host.link.membership().host());
        report = new ServerReport(options, out);
        console = new ConsoleSetup(options);
        manager = new ManagerContact(host);
    }

    /**
     * Serves until the process is told to stop. Returns true if it has to start again, with the installed package.
     *
     * @throws ConfigException if the server cannot start
     */
    public static boolean run(DaemonOwner process, ServerOptions options, DaemonLogControl log, PrintStream out)
            throws IOException, InterruptedException {
        new HostMemory(
                        process.heapBytes(),
                        options.hasProcessPerDisk() ? 0 : options.directories().size())
                .requireEnough();
        try (Discovery discovery = Discovery.of(options);
                ServerProbes probes = new ServerProbes(options.probePort(), discovery)) {
            for (boolean isFirstRun = true; ; isFirstRun = false) {
                DiskSet disks = options.isHome()
                        ? DiskSet.examineHome(options.directories().getFirst(), ServerStartup.hostName())
                        : DiskSet.examine(options.directories()).withAddedDisks();
                if (!disks.isHome()) {
                    new ServerConf(options.conf()).requireNothingOverridden(options.mainEndpoint());
                }
                ServerStartup startup = new ServerStartup(options, disks, out);
                if (options.hasGateway()
                        && ReadOnlyServer.appliesTo(disks)
                        && startup.check(false).isPresent()
                        && new ReadOnlyServer(process, options, disks, discovery, log)
                                .serve(probes, new ServerReport(options, out))) {
                    if (process.isStopRequested()) {
                        return false;
                    }
                    disks.unlock();
                    continue;
                }
                Optional<Membership> membership =
                        discovery.prepare(startup, isFirstRun, probes, () -> process.pause(PEER_PERIOD));
                if (membership.isEmpty()) {
                    return false;
                }
                RunningHost host =
                        new RunningHost(process, options, disks, membership.get(), isFirstRun, discovery, log);
                probes.setHost(host);
                Server server = new Server(options, host, probes, out);
                End end;
                try {
                    end = server.serve();
                } finally {
                    probes.readiness.notServing("the daemons are stopping");
                    server.console.stop();
                    host.stop();
                }
                if (end == End.STOP) {
                    return false;
                }
                host.release();
                if (end == End.UPGRADE) {
                    return !process.isStopRequested();
                }
            }
        }
    }

    private End serve() throws InterruptedException {
        do {
            Membership machine = host.link.membership();
            probes.beginRound();
            if (discovery.hasMoved(machine, announced()) || host.hasLostMonitors()) {
                LOG.warn("restarting the daemons, because this machine or the monitors have other addresses now");
                return End.RESTART;
            }
            if (options.hasGateway() && host.hasLostHalf()) {
                LOG.warn("restarting the daemons to serve reads, because half of the disks are missing");
                return End.RESTART;
            }
            ClusterLink.Snapshot cluster = host.refresh().orElse(null);
            if (cluster == null) {
                probes.readiness.withoutQuorum(host.absence());
                console.stop(); // Another process may get the last manager's address, and with it the passwords.
                continue;
            }
            Assignment assignment = host.link.assignment(cluster);
            HostReport.Release release = InstalledRelease.read();
            if (assignment.restartsInto(release)) {
                LOG.warn("restarting with the release {}", release.installed());
                return End.UPGRADE;
            }
            if (assignment.rests()) {
                rest(cluster, assignment);
            } else {
                act(cluster, assignment);
            }
            manager.exchange(cluster, release);
        } while (host.pause(hasStarted || isLate() ? PERIOD : STARTING_PERIOD));
        return End.STOP;
    }

    /** Returns the addresses that an operator has given: through the manager, or without a quorum on a disk. */
    private Map<String, String> announced() {
        ClusterLink.Snapshot cluster = host.link.latest();
        if (cluster == null) {
            return host.link.announced();
        }
        String wanted = host.link.assignment(cluster).record().wantedAddress();
        return wanted.isEmpty() ? Map.of() : Map.of(host.link.membership().host(), wanted);
    }

    /** Keeps the gateway and the metadata server stopped. Each disk stops its own daemons. */
    private void rest(ClusterLink.Snapshot cluster, Assignment assignment) throws InterruptedException {
        report.resting(assignment);
        probes.readiness.notServing(
                assignment.isGone() ? "the server has been removed" : "the server is in maintenance");
        host.services.follow(assignment, cluster.admin());
        console.stop();
    }

    private boolean isLate() {
        return System.nanoTime() - beganNanos > START.toNanos();
    }

    private void act(ClusterLink.Snapshot cluster, Assignment assignment) throws InterruptedException {
        ClusterState state = cluster.state();
        Membership machine = host.link.membership();
        boolean hasLayout = PoolPlan.layout(state).isPresent();
        if (!hasStarted) {
            boolean isOverdue = hasLayout || host.daemons.hasHome()
                    ? isLate()
                    : System.nanoTime() - beganNanos > FIRST_START.toNanos();
            if (!isOverdue && !host.isSettled(cluster)) {
                return;
            }
            if (!hasLayout && (machine.isFounder() || discovery.peers().isPresent())) {
                createPools(cluster, machine);
                return;
            }
            ServerStartup.requireLayout(options, state);
            host.services.requireUsableOptions();
        }
        host.services.follow(assignment, cluster.admin());
        hasStarted |= !host.services.lacksGateway() || isLate();
        Optional.ofNullable(discovery.metadata().get(DeploymentMetadata.NODE))
                .flatMap(node -> NodePlan.register(state, machine.host(), node))
                .ifPresent(command ->
                        attempt("tell this server's node", () -> cluster.admin().change(command)));
        if (!hasStarted) {
            return;
        }
        if (probes.isOpen()) {
            attempt("tell whether this server is ready", () -> updateReadiness(cluster, machine));
        }
        attempt("describe the cluster", () -> report.update(cluster, host, strangers(machine)));
        if (hasLayout && !host.daemons.hasHome()) {
            attempt("set the console up", () -> console.update(cluster, machine, host.services));
            attempt("forward the console", () -> console.forward(cluster.admin(), machine));
        }
        if (host.services.wantsGateway(assignment) && assignment.offersServices()) {
            hasForgottenGateway = false;
        } else if (!hasForgottenGateway) {
            attempt("remove this host's gateway", () -> forgetGateway(cluster.admin(), machine.host()));
        }
    }

    /** Completes a new cluster, or waits for its creator. Among peers, the pools wait for all servers. */
    private void createPools(ClusterLink.Snapshot cluster, Membership machine) {
        if (!machine.isFounder()) {
            waitBecause("the first server has yet to create the pools");
            return;
        }
        boolean isPinned = options.layout() != null || !machine.layout().equals(Layout.AUTO);
        Layout layout = isPinned
                ? Objects.requireNonNullElseGet(options.layout(), () -> Layout.parse(machine.layout()))
                : LayoutChoice.of(cluster.state()).layout();
        List<KnownDisk> running = cluster.state().runningDisks();
        List<String> absent = discovery.peers().stream()
                .flatMap(PeerView::hosts)
                .filter(name -> running.stream().noneMatch(disk -> disk.host().equals(name)))
                .toList();
        int all = discovery.peers().isPresent() ? running.size() : host.agents.size();
        int ssds = Math.max(0, running.size() - MediaPlan.dataDisks(cluster.state()));
        int disks = isPinned && all - ssds < layout.size() ? all : all - ssds;
        if (!absent.isEmpty()) {
            waitBecause("the pools are created when these servers have joined: " + String.join(", ", absent));
        } else if (layout.isErasure() && disks < layout.size()) {
            waitBecause("the layout " + layout + " needs " + layout.size() + " disks, and there are " + disks
                    + LayoutPlan.fitting(disks));
        } else {
            attempt(
                    "create the pools",
                    () -> PoolPlan.creation(layout, isPinned, disks).forEach(cluster.admin()::runTogether));
        }
    }

    private void waitBecause(String reason) {
        probes.readiness.notServing(reason);
        report.waiting(reason);
    }

    private Optional<String> strangers(Membership machine) {
        return discovery.peers().flatMap(view -> view.strangers(machine.fsid().toString()));
    }

    private void updateReadiness(ClusterLink.Snapshot cluster, Membership machine) {
        // A rolling update reaches the servers with the older gateways only if this one counts as ready.
        probes.readiness.gatewayWaits(host.services.gatewayWait());
        if (host.services.lacksGateway()) {
            probes.readiness.notServing("the gateway does not listen");
            return;
        }
        if (discovery
                .peers()
                .filter(view -> view.isOutnumbered(machine.fsid().toString()))
                .isPresent()) {
            probes.readiness.notServing(
                    "the peers are not one cluster: " + strangers(machine).orElse(""));
            return;
        }
        probes.readiness.serving();
        List<String> running =
                cluster.state().runningDisks().stream().map(KnownDisk::host).toList();
        boolean isLastResort = discovery
                .peers()
                .map(view -> view.isLastResort(running))
                .orElseGet(() -> running.stream().allMatch(machine.host()::equals));
        lack(cluster)
                .ifPresentOrElse(reason -> probes.readiness.behind(reason, isLastResort), probes.readiness::caughtUp);
    }

    /** Returns what this server's daemons have yet to catch up with. */
    private Optional<String> lack(ClusterLink.Snapshot cluster) {
        if (!host.isSettled(cluster)) {
            return Optional.of("an OSD is starting");
        }
        try {
            return Futures.await(catchUp.check(cluster.admin().rados().async(), cluster.state()));
        } catch (RadosException e) {
            return Optional.of("the manager does not report the PGs: " + e.getMessage());
        }
    }

    /** Tells the manager that the gateway which this server's process has had is no longer expected. */
    private void forgetGateway(ClusterAdmin admin, String hostName) {
        for (JsonNode known : admin.ask(ClusterCommand.of("rgw gateway ls"))) {
            if (known.path("key").asText().equals("client.rgw." + hostName)
                    && known.path("deployment").asText().equals("server")) {
                admin.change(ClusterCommand.of(
                        "rgw gateway rm", "name", known.path("name").asText()));
            }
        }
        hasForgottenGateway = true;
    }

    /** Runs a step that the next round repeats if it fails. Its failure must not stop the daemons. */
    private void attempt(String what, Step step) {
        try {
            step.run();
            failures.remove(what);
        } catch (IOException | RuntimeException e) {
            if (!e.toString().equals(failures.put(what, e.toString()))) {
                LOG.warn("cannot {} yet: {}", what, e.toString());
            }
        }
    }
}
