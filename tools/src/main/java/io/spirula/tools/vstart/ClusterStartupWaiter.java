package io.spirula.tools.vstart;

import static io.spirula.tools.vstart.ClusterHealthChecker.PAUSE_MILLIS;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.host.HostNetwork;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.tools.CommandFailed;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/** Waits until the started daemons have joined the cluster and the cluster is healthy. */
record ClusterStartupWaiter(ClusterDirectory clusterDir, List<DaemonProcess> daemons) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The time without changes after which the cluster's remaining problems are considered permanent. */
    private static final Duration STEADY = Duration.ofSeconds(10);

    /**
     * Waits until the given daemons have joined the cluster. If they are all of the cluster's daemons, also waits until
     * the cluster is healthy or its state stops changing.
     *
     * @return the remaining health problems
     * @throws CommandFailed if a daemon ends or does not join within a minute
     */
    List<String> await(List<DaemonProcess> chosen) throws InterruptedException {
        if (chosen.stream().anyMatch(DaemonProcess::isServer)) {
            // All other daemons of a server start before its gateway. It has written the keyring by then.
            awaitGateway(chosen, TIMEOUT.multipliedBy(3));
        }
        List<String> troubles = awaitCluster(chosen);
        if (chosen.stream().anyMatch(d -> d.name().equals(ClusterSpec.GATEWAY))) {
            awaitGateway(chosen, TIMEOUT);
        }
        return troubles;
    }

    private void awaitGateway(List<DaemonProcess> chosen, Duration timeout) throws InterruptedException {
        if (!awaitListener(clusterDir.gatewayPort(), timeout, () -> requireRunning(chosen))) {
            throw new CommandFailed("vstart: the S3 gateway does not listen after " + timeout.toSeconds() + " s: see "
                    + clusterDir.root().resolve("log"));
        }
    }

    /**
     * Returns whether a port on loopback accepts a connection in time.
     *
     * @param check called before every attempt; throws an exception to stop waiting
     */
    static boolean awaitListener(int port, Duration timeout, Runnable check) throws InterruptedException {
        EntityAddr address = EntityAddr.msgr2(new InetSocketAddress(InetAddress.getLoopbackAddress(), port), 0);
        return awaitState(() -> HostNetwork.answers(address), timeout, check);
    }

    private static boolean awaitState(BooleanSupplier isReached, Duration timeout, Runnable check)
            throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            check.run();
            if (isReached.getAsBoolean()) {
                return true;
            }
            Thread.sleep(PAUSE_MILLIS);
        }
        return false;
    }

    private List<String> awaitCluster(List<DaemonProcess> chosen) throws InterruptedException {
        List<DaemonProcess> monitors =
                daemons.stream().filter(ClusterStartupWaiter::isMonitor).toList();
        long running = monitors.stream().filter(d -> d.running().isPresent()).count();
        if (chosen.size() < daemons.size() && 2 * running <= monitors.size()) {
            // A monitor may still end, for example because its store is gone.
            awaitState(
                    () -> chosen.stream().filter(monitors::contains).allMatch(DaemonProcess::hasStarted),
                    TIMEOUT,
                    () -> requireRunning(chosen));
            return List.of(running + " of " + monitors.size()
                    + " monitors run: no quorum, unless the others were taken out of the monitor map");
        }
        StartupWait wait = new StartupWait(chosen);
        String missing = ClusterHealthChecker.poll(
                () -> connect(Duration.ofSeconds(2)), TIMEOUT, () -> requireRunning(chosen), wait::missing);
        if (missing != null && !missing.isEmpty()) {
            throw new CommandFailed("vstart: not started within " + TIMEOUT.toSeconds() + " s: " + missing + "\nlogs: "
                    + clusterDir.root().resolve("log"));
        }
        return missing == null ? wait.complaints : wait.troubles;
    }

    private final class StartupWait {
        private final List<String> names;
        private final boolean whole;

        private long changed = System.nanoTime();
        private List<String> complaints = List.of();
        private List<String> troubles = List.of();

        StartupWait(List<DaemonProcess> chosen) {
            names = chosen.stream()
                    .filter(d -> !d.isServer())
                    .map(DaemonProcess::name)
                    .toList();
            whole = chosen.size() == daemons.size();
        }

        /** Returns null if the wait is over. Otherwise names the daemons that have yet to join, if any. */
        @Nullable
        String missing(Rados rados) {
            ClusterStartupStatus state = new ClusterStartupStatus(
                    ClusterCommand.of("status").ask(rados),
                    ClusterCommand.of("osd dump").ask(rados));
            List<String> missing = state.awaited(names);
            List<String> now = state.troubles();
            if (!missing.isEmpty() || state.isSettling() || !now.equals(troubles)) {
                changed = System.nanoTime();
            }
            troubles = now;
            complaints = state.complaints();
            boolean isSteady = !whole || now.isEmpty() || System.nanoTime() - changed > STEADY.toNanos();
            return missing.isEmpty() && isSteady ? null : String.join(", ", missing);
        }
    }

    private static boolean isMonitor(DaemonProcess daemon) {
        return daemon.program().equals("ceph-mon");
    }

    /** Returns the cluster's health status, or the reason why it is unknown. */
    String health() {
        try (Rados rados = connect(Duration.ofSeconds(3))) {
            JsonNode health = ClusterCommand.of("health").ask(rados);
            return health.path("status").asText();
        } catch (RadosException e) {
            return "no monitor answers: " + e.getMessage();
        }
    }

    Rados connect(Duration timeout) {
        long seconds = timeout.toSeconds();
        Config config = Config.of(EntityName.client("admin"), CephConf.load(clusterDir.conf()))
                .with(Map.of(
                        "client_mount_timeout",
                        "" + seconds,
                        "rados_mon_op_timeout",
                        "" + Math.max(10, seconds),
                        "rados_osd_op_timeout",
                        "" + TIMEOUT.toSeconds()));
        return ClientBootstrap.connect(config);
    }

    private static void requireRunning(List<DaemonProcess> wanted) {
        for (DaemonProcess daemon : wanted) {
            if (daemon.running().isEmpty()) {
                throw new CommandFailed("vstart: " + daemon.name() + " ended: " + daemon.lastLogLines());
            }
        }
    }
}
