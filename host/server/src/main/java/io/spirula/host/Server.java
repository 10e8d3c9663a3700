package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.common.env.Futures;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.peer.PeerWatcher;
import io.spirula.host.plan.CatchUp;
import io.spirula.host.plan.ClusterCommand;
import io.spirula.host.plan.ClusterState;
import io.spirula.host.plan.KnownDisk;
import io.spirula.host.plan.Layout;
import io.spirula.host.plan.MonitorPlan;
import io.spirula.host.plan.NodePlan;
import io.spirula.host.plan.PoolPlan;
import io.spirula.host.plan.SupersededDisk;
import io.spirula.librados.RadosException;
import io.spirula.rgw.daemon.RgwMain;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program {@code spirula server}: runs a machine's daemons, and keeps its cluster as the plans want it. */
public final class Server {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final Duration STARTING_PERIOD = Duration.ofMillis(100);
    private static final Duration PEER_PERIOD = Duration.ofMillis(500);
    private static final Duration PERIOD = Duration.ofSeconds(3);

    /** The time after which a start no longer waits for slow disks, and is reported although S3 does not answer. */
    private static final Duration START = Duration.ofSeconds(30);

    private final ServerOptions options;
    private final RunningHost host;
    private final @Nullable PeerWatcher peers;
    private final ServerProbes probes;
    private final CatchUp catchUp;
    private final ServerReport report;
    private final ConsoleSetup console;
    private final long beganNanos = System.nanoTime();
    private final Map<String, String> failures = new HashMap<>();
    private volatile RgwMain.@Nullable Started listening;

    /** Why this run of the gateway has had to wait for older gateways, or an empty text. */
    private volatile String gatewayWait = "";

    private @Nullable Supervisor gateway;
    private boolean hasForgottenGateway;
    private boolean hasMds;
    private boolean hasStarted;

    private interface Step {
        void run() throws IOException;
    }

    private Server(ServerOptions options, RunningHost host, ServerProbes probes, PrintStream out) {
        this.options = options;
        this.host = host;
        this.probes = probes;
        peers = host.daemons.peers();
        catchUp = new CatchUp(host.link.membership().host());
        report = new ServerReport(options, out);
        console = new ConsoleSetup(options);
    }

    /**
     * Serves until the process is told to stop.
     *
     * @throws ConfigException if the server cannot start
     */
    public static void run(DaemonOwner process, ServerOptions options, DaemonLogControl log, PrintStream out)
            throws IOException, InterruptedException {
        new ServerConf(options.conf()).requireNothingOverridden(options.mainEndpoint());
        new HostMemory(process.heapBytes(), options.directories().size()).requireEnough();
        try (PeerWatcher peers = options.peers() == null ? null : new PeerWatcher(options.peers());
                ServerProbes probes = new ServerProbes(options.probePort(), peers)) {
            for (boolean isFirstRun = true; ; isFirstRun = false) {
                DiskSet disks = DiskSet.examine(options.directories());
                Optional<Membership> membership = peers == null
                        ? Optional.of(new ServerStartup(options, disks, out).prepare(isFirstRun && options.mayCreate()))
                        : new PeerStartup(options, disks, peers, probes, out)
                                .prepare(isFirstRun, () -> process.pause(PEER_PERIOD));
                if (membership.isEmpty()) {
                    return;
                }
                RunningHost host = new RunningHost(process, options, disks, membership.get(), isFirstRun, peers, log);
                probes.setHost(host);
                Server server = new Server(options, host, probes, out);
                try {
                    if (!server.serve()) {
                        return;
                    }
                } finally {
                    probes.readiness.notServing("the daemons are stopping");
                    server.console.stop();
                    host.stop();
                }
                host.release();
            }
        }
    }

    /** Returns true if the daemons have to start again, and false if the process is to end. */
    private boolean serve() throws InterruptedException {
        do {
            Membership machine = host.link.membership();
            probes.beginRound();
            if (peers == null
                    ? options.address() == null && HostNetwork.hasMoved(machine)
                    : HostNetwork.hasMoved(machine, options.address(), peers.ownAddresses())) {
                LOG.warn(
                        "restarting the daemons, because this machine has another address than {} now",
                        machine.monitorAddress());
                return true;
            }
            if (host.hasLostMonitors()) {
                LOG.warn("restarting the daemons, because all monitors have other addresses now");
                return true;
            }
            ClusterLink.Snapshot cluster = host.refresh().orElse(null);
            if (cluster == null) {
                probes.readiness.withoutQuorum(host.absence());
                console.stop(); // Another process may get the last manager's address, and with it the passwords.
            } else if (cluster.state().isInMaintenance(machine.host())) {
                rest(machine);
            } else {
                act(cluster);
            }
        } while (host.pause(hasStarted || isLate() ? PERIOD : STARTING_PERIOD));
        return false;
    }

    /** Keeps the gateway and the metadata server stopped during a maintenance. Each disk stops its own daemons. */
    private void rest(Membership machine) throws InterruptedException {
        report.maintenance(machine.host());
        probes.readiness.notServing("the server is in maintenance");
        host.stopThoseWithoutDisk();
        console.stop();
        gateway = null;
        listening = null;
        hasMds = false;
    }

    private boolean isLate() {
        return System.nanoTime() - beganNanos > START.toNanos();
    }

    private void act(ClusterLink.Snapshot cluster) {
        ClusterState state = cluster.state();
        Membership machine = host.link.membership();
        boolean isManaged = PoolPlan.layout(state).isPresent();
        if (!hasStarted) {
            if (!isLate() && !host.agents.stream().allMatch(agent -> agent.isSettled(state))) {
                return;
            }
            if (!isManaged && (machine.isFounder() || peers != null)) {
                createPools(cluster, machine);
                return;
            }
            ServerStartup.requireLayout(options, state);
        }
        startServices(cluster);
        hasStarted |= listening != null || !gatewayWait.isEmpty() || !options.hasGateway() || isLate();
        if (peers != null) {
            attempt("look after this server's disks", () -> placeDisks(cluster, machine));
        }
        if (probes.isOpen() && hasStarted) {
            attempt("tell whether this server is ready", () -> updateReadiness(cluster, machine));
        }
        if (!hasStarted) {
            return;
        }
        attempt(
                "describe the cluster",
                () -> report.update(cluster, host.link, host.agents, listening, strangers(machine)));
        if (isManaged) {
            attempt("set the console up", () -> console.update(cluster, machine, listening));
            attempt("forward the console", () -> console.forward(cluster.admin(), machine));
        }
        if (!options.hasGateway() && !hasForgottenGateway) {
            attempt("remove this host's gateway", () -> forgetGateway(cluster.admin(), machine.host()));
        }
        if (state.isCoordinator(machine.host())) {
            attempt("remove a monitor", () -> MonitorPlan.of(state).removal().ifPresent(cluster.admin()::change));
            attempt("add redundancy to the pools", () -> PoolPlan.next(state).forEach(cluster.admin()::change));
            attempt("spread the data over the nodes", () -> NodePlan.next(state).forEach(cluster.admin()::change));
        }
    }

    /** Completes a new cluster, or waits for its creator. Among peers, the pools wait for all servers. */
    private void createPools(ClusterLink.Snapshot cluster, Membership machine) {
        if (!machine.isFounder()) {
            waitBecause("the first server has yet to create the pools");
            return;
        }
        Layout layout = Objects.requireNonNullElse(options.layout(), Layout.parse(machine.layout()));
        List<KnownDisk> running = cluster.state().runningDisks();
        List<String> absent = Stream.ofNullable(peers)
                .flatMap(watcher -> watcher.view().hosts())
                .filter(name -> running.stream().noneMatch(disk -> disk.host().equals(name)))
                .toList();
        int disks = peers == null ? host.agents.size() : running.size();
        if (!absent.isEmpty()) {
            waitBecause("the pools are created when these servers have joined: " + String.join(", ", absent));
        } else if (layout.isErasure() && disks < layout.size()) {
            waitBecause("the layout " + layout + " needs " + layout.size() + " disks, and there are " + disks);
        } else {
            attempt("create the pools", () -> PoolPlan.creation(layout, disks).forEach(cluster.admin()::runTogether));
        }
    }

    private void waitBecause(String reason) {
        probes.readiness.notServing(reason);
        report.waiting(reason);
    }

    /** Tells the cluster where this server's disks are, and retires those in whose place it has got new ones. */
    private void placeDisks(ClusterLink.Snapshot cluster, Membership machine) {
        ClusterState state = cluster.state();
        ClusterAdmin admin = cluster.admin();
        host.daemons
                .node()
                .flatMap(node -> NodePlan.register(state, machine.host(), node))
                .ifPresent(admin::change);
        List<KnownDisk> missing = host.link.missing(state);
        SupersededDisk.returned(state, machine.host()).forEach(admin::change);
        SupersededDisk.next(state, missing).forEach(admin::change);
        for (KnownDisk old : missing) {
            if (SupersededDisk.isSuperseded(state, old)
                    && !admin.ask(ClusterCommand.forOsd("osd safe-to-destroy", old.osd()))
                            .path("safe_to_destroy")
                            .isEmpty()) {
                SupersededDisk.purge(old).forEach(admin::change);
            }
        }
    }

    private Optional<String> strangers(Membership machine) {
        return Optional.ofNullable(peers)
                .flatMap(watcher -> watcher.view().strangers(machine.fsid().toString()));
    }

    private void updateReadiness(ClusterLink.Snapshot cluster, Membership machine) {
        // A rolling update reaches the servers with the older gateways only if this one counts as ready.
        String wait = listening == null ? gatewayWait : "";
        probes.readiness.gatewayWaits(wait);
        if (gateway != null && ((listening == null && wait.isEmpty()) || gateway.isWaiting())) {
            probes.readiness.notServing("the gateway does not listen");
            return;
        }
        if (peers != null && peers.view().isOutnumbered(machine.fsid().toString())) {
            probes.readiness.notServing(
                    "the peers are not one cluster: " + strangers(machine).orElse(""));
            return;
        }
        probes.readiness.serving();
        List<String> running =
                cluster.state().runningDisks().stream().map(KnownDisk::host).toList();
        boolean isLastResort = peers == null
                ? running.stream().allMatch(machine.host()::equals)
                : peers.view().isLastResort(running);
        lack(cluster)
                .ifPresentOrElse(reason -> probes.readiness.behind(reason, isLastResort), probes.readiness::caughtUp);
    }

    /** Returns what this server's daemons have yet to catch up with. */
    private Optional<String> lack(ClusterLink.Snapshot cluster) {
        if (!host.agents.stream().allMatch(agent -> agent.isSettled(cluster.state()))) {
            return Optional.of("an OSD is starting");
        }
        try {
            return Futures.await(catchUp.check(cluster.admin().rados().async(), cluster.state()));
        } catch (RadosException e) {
            return Optional.of("the manager does not report the PGs: " + e.getMessage());
        }
    }

    /** Tells the manager that the gateway which an earlier run of this server had is no longer expected. */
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

    private void startServices(ClusterLink.Snapshot cluster) {
        if (gateway == null && options.hasGateway()) {
            gateway = host.daemons.startGateway(
                    cluster.admin(), reason -> gatewayWait = reason, started -> listening = started);
            host.add(gateway);
        }
        if (!hasStarted && gateway != null && gateway.lastFailure() instanceof ConfigException mistake) {
            throw mistake;
        }
        if (!hasMds && cluster.state().hasFileSystem()) {
            hasMds = true;
            host.add(host.daemons.startMds(cluster.admin()));
        }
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
