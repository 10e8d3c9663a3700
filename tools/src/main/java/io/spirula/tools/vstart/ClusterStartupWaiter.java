package io.spirula.tools.vstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.types.EntityName;
import io.spirula.host.plan.ClusterCommand;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Waits until the started daemons have joined the cluster and the cluster is healthy. */
record ClusterStartupWaiter(ClusterDirectory clusterDir, List<DaemonProcess> daemons) {
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    /** The time without changes after which the cluster's remaining problems are considered permanent. */
    private static final Duration STEADY = Duration.ofSeconds(10);

    private static final long PAUSE_MILLIS = 100;

    /**
     * Waits until the given daemons have joined the cluster. If they are all of the cluster's daemons, also waits until
     * the cluster is healthy or its state stops changing.
     *
     * @return the remaining health problems
     * @throws VstartException if a daemon ends or does not join within a minute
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
            throw new VstartException("vstart: the S3 gateway does not listen after " + timeout.toSeconds() + " s: see "
                    + clusterDir.root().resolve("log"));
        }
    }

    /**
     * Returns whether a port on loopback accepts a connection in time.
     *
     * @param check called before every attempt; throws an exception to stop waiting
     */
    static boolean awaitListener(int port, Duration timeout, Runnable check) throws InterruptedException {
        long deadline = System.nanoTime() + timeout.toNanos();
        while (System.nanoTime() - deadline < 0) {
            check.run();
            try {
                new Socket(InetAddress.getLoopbackAddress(), port).close();
                return true;
            } catch (IOException e) {
                Thread.sleep(PAUSE_MILLIS); // It does not listen yet.
            }
        }
        return false;
    }

    private List<String> awaitCluster(List<DaemonProcess> chosen) throws InterruptedException {
        StartupWait wait = new StartupWait(chosen);
        while (wait.hasTime()) {
            requireRunning(chosen);
            long monitors =
                    daemons.stream().filter(ClusterStartupWaiter::isMonitor).count();
            long running = daemons.stream()
                    .filter(d -> isMonitor(d) && d.running().isPresent())
                    .count();
            if (chosen.size() < daemons.size() && 2 * running <= monitors) {
                wait.missing = List.of();
                wait.troubles = List.of(running + " of " + monitors
                        + " monitors run: no quorum, unless the others were taken out of the monitor map");
                if (chosen.stream().filter(ClusterStartupWaiter::isMonitor).allMatch(DaemonProcess::hasStarted)) {
                    return wait.troubles;
                }
                Thread.sleep(PAUSE_MILLIS); // A monitor may still end, for example because its store is gone.
                continue;
            }
            try (Rados rados = connect(Duration.ofSeconds(2))) {
                while (wait.hasTime()) {
                    requireRunning(chosen);
                    ClusterStartupStatus state = new ClusterStartupStatus(
                            ClusterCommand.of("status").ask(rados),
                            ClusterCommand.of("osd dump").ask(rados));
                    if (wait.isOver(state)) {
                        return state.complaints();
                    }
                    Thread.sleep(wait.pauseMillis());
                }
            } catch (RadosException e) {
                wait.missing = List.of("no monitor answers: " + e.getMessage());
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        if (!wait.missing.isEmpty()) {
            throw new VstartException(
                    "vstart: not started within " + TIMEOUT.toSeconds() + " s: " + String.join(", ", wait.missing)
                            + "\nlogs: " + clusterDir.root().resolve("log"));
        }
        return wait.troubles;
    }

    private final class StartupWait {
        private final List<String> names;
        private final boolean whole;
        private final long deadline = System.nanoTime() + TIMEOUT.toNanos();
        private long changed = System.nanoTime();
        private List<String> missing = List.of("no monitor answers");
        private List<String> troubles = List.of();

        StartupWait(List<DaemonProcess> chosen) {
            names = chosen.stream()
                    .filter(d -> !d.isServer())
                    .map(DaemonProcess::name)
                    .toList();
            whole = chosen.size() == daemons.size();
        }

        /** Returns a tenth of the time so far, because frequent queries delay a start that is slow already. */
        long pauseMillis() {
            return Math.clamp(
                    TIMEOUT.minusNanos(deadline - System.nanoTime()).toMillis() / 10, PAUSE_MILLIS, 10 * PAUSE_MILLIS);
        }

        boolean hasTime() {
            return System.nanoTime() - deadline < 0;
        }

        boolean isOver(ClusterStartupStatus state) {
            missing = state.awaited(names);
            List<String> now = state.troubles();
            if (!missing.isEmpty() || state.isSettling() || !now.equals(troubles)) {
                changed = System.nanoTime();
            }
            troubles = now;
            return missing.isEmpty() && (!whole || now.isEmpty() || System.nanoTime() - changed > STEADY.toNanos());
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
                throw new VstartException("vstart: " + daemon.name() + " ended: " + daemon.lastLogLines());
            }
        }
    }
}
