package io.spirula.host;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.ConfigException;
import io.spirula.common.daemon.DaemonOwner;
import io.spirula.host.daemon.HostMemory;
import io.spirula.host.daemon.Supervisor;
import io.spirula.host.disk.DiskSet;
import io.spirula.host.disk.Membership;
import io.spirula.host.plan.ClusterCommand;
import io.spirula.host.plan.ClusterState;
import io.spirula.host.plan.Layout;
import io.spirula.host.plan.MonitorPlan;
import io.spirula.host.plan.PoolPlan;
import io.spirula.rgw.daemon.RgwMain;
import java.io.IOException;
import java.io.PrintStream;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The program {@code spirula server}: runs a machine's daemons, and keeps its cluster as the plans want it. */
public final class Server {
    private static final Logger LOG = LoggerFactory.getLogger(Server.class);
    private static final Duration STARTING_PERIOD = Duration.ofMillis(100);
    private static final Duration PERIOD = Duration.ofSeconds(3);

    /** The time after which a start no longer waits for slow disks, and is reported although S3 does not answer. */
    private static final Duration START = Duration.ofSeconds(30);

    private final ServerOptions options;
    private final RunningHost host;
    private final ServerReport report;
    private final ConsoleSetup console;
    private final long beganNanos = System.nanoTime();
    private final Map<String, String> failures = new HashMap<>();
    private volatile RgwMain.@Nullable Started listening;
    private @Nullable Supervisor gateway;
    private boolean hasForgottenGateway;
    private boolean hasMds;
    private boolean hasStarted;

    private interface Step {
        void run() throws IOException;
    }

    private Server(ServerOptions options, RunningHost host, PrintStream out) {
        this.options = options;
        this.host = host;
        report = new ServerReport(options, out);
        console = new ConsoleSetup(options.mainEndpoint());
    }

    /**
     * Serves until the process is told to stop.
     *
     * @throws ConfigException if the server cannot start
     */
    public static void run(DaemonOwner process, ServerOptions options, DaemonLogControl log, PrintStream out)
            throws IOException, InterruptedException {
        new HostMemory(process.heapBytes(), options.directories().size()).requireEnough();
        for (boolean isFirst = true; ; isFirst = false) {
            DiskSet disks = DiskSet.examine(options.directories());
            Membership membership = new ServerStartup(options, disks, out).prepare(isFirst && options.mayCreate());
            RunningHost host = new RunningHost(process, options, disks, membership, isFirst, log);
            try {
                if (!new Server(options, host, out).serve()) {
                    return;
                }
            } finally {
                host.stop();
            }
            host.release();
        }
    }

    /** Returns true if the daemons have to start again, and false if the process is to end. */
    private boolean serve() throws InterruptedException {
        do {
            Membership machine = host.link.membership();
            if (options.address() == null && HostNetwork.hasMoved(machine)) {
                LOG.warn(
                        "restarting the daemons, because this machine has another address than {} now",
                        machine.address());
                return true;
            }
            ClusterLink.Snapshot cluster = host.refresh().orElse(null);
            if (cluster != null && cluster.state().isInMaintenance(machine.host())) {
                rest(machine);
            } else if (cluster != null) {
                act(cluster);
            }
        } while (host.pause(hasStarted || isLate() ? PERIOD : STARTING_PERIOD));
        return false;
    }

    /** Keeps the gateway and the metadata server stopped during a maintenance. Each disk stops its own daemons. */
    private void rest(Membership machine) throws InterruptedException {
        report.maintenance(machine.host());
        host.stopThoseWithoutDisk();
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
            if (!isManaged && machine.isFounder()) {
                attempt(
                        "create the pools",
                        () -> PoolPlan.creation(Layout.parse(machine.layout()), host.agents.size())
                                .forEach(cluster.admin()::runTogether));
                return;
            }
            ServerStartup.requireLayout(options, state);
        }
        startServices(cluster);
        hasStarted |= listening != null || !options.hasGateway() || isLate();
        if (!hasStarted) {
            return;
        }
        attempt("describe the cluster", () -> report.update(cluster, host.link, host.agents, listening));
        if (isManaged) {
            attempt("set the console up", () -> console.update(cluster, machine, listening));
        }
        if (!options.hasGateway() && !hasForgottenGateway) {
            attempt("remove this host's gateway", () -> forgetGateway(cluster.admin(), machine.host()));
        }
        if (state.isCoordinator(machine.host())) {
            attempt("remove a monitor", () -> MonitorPlan.of(state).removal().ifPresent(cluster.admin()::change));
            attempt("add redundancy to the pools", () -> PoolPlan.next(state).forEach(cluster.admin()::change));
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
            gateway = host.daemons.startGateway(cluster.admin(), started -> listening = started);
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
