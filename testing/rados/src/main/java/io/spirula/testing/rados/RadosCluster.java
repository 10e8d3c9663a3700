package io.spirula.testing.rados;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Uuid;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.RadosInternals;
import io.spirula.mon.daemon.MonMain;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Monitors and OSDs within this process, on free ports of 127.0.0.1 and two threads, with all data in memory. The
 * caller chooses the manager that the monitors host. Applications use {@code InProcessCluster}, which adds the real
 * manager and metadata servers, and documents the methods that it forwards to this class.
 */
public final class RadosCluster implements AutoCloseable {
    private static final int PORT_TRIES = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = 10_000_000;

    private final ClusterBlueprint blueprint;
    private final ClusterReactor thread;
    private final List<InProcessMonitor> monitors;
    private final List<String> ignoredChecks;
    private final List<InProcessOsd> osds = new ArrayList<>();
    private @Nullable Rados probe;
    private boolean closed;

    private RadosCluster(
            ClusterBlueprint blueprint,
            ClusterReactor thread,
            List<InProcessMonitor> monitors,
            List<String> ignoredChecks) {
        this.blueprint = blueprint;
        this.thread = thread;
        this.monitors = monitors;
        this.ignoredChecks = ignoredChecks;
    }

    public static Builder builder(MonMain.ManagerProvider manager) {
        return new Builder(manager);
    }

    /** Builds a cluster. */
    public static final class Builder {
        private final SortedMap<String, String> options = new TreeMap<>();
        private final MonMain.ManagerProvider manager;
        private final List<String> ignoredChecks = new ArrayList<>(List.of("POOL_APP_NOT_ENABLED", "OSD_NOT_PLACED"));
        private int monitors = 1;
        private int osds = 3;
        private String auth = "cephx";

        private Builder(MonMain.ManagerProvider manager) {
            this.manager = manager;
        }

        public Builder monitors(int count) {
            monitors = count;
            return this;
        }

        public Builder osds(int count) {
            osds = count;
            return this;
        }

        public Builder auth(String method) {
            auth = method;
            return this;
        }

        public Builder poolPlacementGroups(int count) {
            return option("osd pool default pg num", Integer.toString(count));
        }

        public Builder option(String name, String value) {
            options.put(name, value);
            return this;
        }

        /** Ignores a failed check in the waits for health, such as {@code MGR_DOWN} without a manager. */
        public Builder ignoreHealthCheck(String code) {
            ignoredChecks.add(code);
            return this;
        }

        public RadosCluster start() {
            ClusterReactor thread = ClusterReactor.start();
            try {
                RadosCluster cluster = startMonitors(thread);
                try {
                    cluster.startOsds(osds);
                    return cluster;
                } catch (RuntimeException e) {
                    cluster.close();
                    throw e;
                }
            } catch (RuntimeException e) {
                thread.close();
                throw e;
            }
        }

        /** Starts the monitors. Retries with other ports if another process takes one before its monitor listens. */
        private RadosCluster startMonitors(ClusterReactor thread) {
            RandomGenerator random = new SecureRandom();
            UncheckedIOException trouble = new UncheckedIOException(new IOException("no free port"));
            for (int i = 0; i < PORT_TRIES; i++) {
                Instant now = thread.reactor().clock().now();
                ClusterBlueprint blueprint = ClusterBlueprint.of(osds, auth, addresses(), options, random, now);
                List<InProcessMonitor> started = new ArrayList<>();
                try {
                    for (int rank = 0; rank < monitors; rank++) {
                        InProcessMonitor monitor = new InProcessMonitor(rank, blueprint, thread, random, manager);
                        thread.run(monitor::start);
                        started.add(monitor);
                    }
                    return new RadosCluster(blueprint, thread, List.copyOf(started), List.copyOf(ignoredChecks));
                } catch (UncheckedIOException e) {
                    trouble = e;
                    thread.run(() -> started.forEach(InProcessMonitor::stop));
                }
            }
            throw trouble;
        }

        private List<EntityAddr> addresses() {
            int first = FreePorts.row(monitors);
            return IntStream.range(first, first + monitors)
                    .mapToObj(port -> EntityAddr.msgr2("127.0.0.1", port, 0))
                    .toList();
        }
    }

    private void startOsds(int count) {
        RandomGenerator random = new SecureRandom();
        for (int i = 0; i < count; i++) {
            int id = i;
            osds.add(thread.call(() -> {
                InProcessOsd osd = new InProcessOsd(id, blueprint, thread.reactor(), random);
                osd.start();
                return osd;
            }));
        }
        awaitHealthy();
    }

    // ---- access to the cluster

    public ClusterBlueprint blueprint() {
        return blueprint;
    }

    /** Returns the cluster's thread, on which the caller may run further daemons. */
    public ClusterReactor thread() {
        return thread;
    }

    /** Returns the number of metadata servers in the first monitor's map. */
    public int metadataServers() {
        return thread.call(monitors.getFirst()::metadataServers);
    }

    public Rados connect() {
        return client().connect();
    }

    public RadosBuilder client() {
        return blueprint.client();
    }

    public Uuid fsid() {
        return blueprint.fsid();
    }

    public String monHost() {
        return monHost(0);
    }

    public String monHost(int rank) {
        return "v2:127.0.0.1:" + blueprint.monitorAddrs().get(rank).port();
    }

    public String adminKey() {
        return blueprint.adminKey();
    }

    public Keyring keyring() {
        return blueprint.keyringOf(EntityName.client("admin"));
    }

    public Path writeConf(Path directory) {
        Path keyring = directory.resolve("keyring");
        Path conf = directory.resolve("ceph.conf");
        try {
            Files.writeString(keyring, keyring().print());
            // In ceph.conf, a backslash, which separates the names of a Windows path, escapes the next character.
            String escaped = keyring.toString().replace("\\", "\\\\").replace("#", "\\#");
            Files.writeString(conf, blueprint.conf() + "keyring = " + escaped + "\n");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
        return conf;
    }

    // ---- changes to the cluster

    public int monitors() {
        return monitors.size();
    }

    public int leader() {
        return thread.call(() -> IntStream.range(0, monitors.size())
                .filter(rank -> monitors.get(rank).isLeader())
                .findFirst()
                .orElse(-1));
    }

    public void stopMonitor(int rank) {
        thread.run(monitors.get(rank)::stop);
    }

    public void startMonitor(int rank) {
        thread.run(monitors.get(rank)::start);
        await(
                "mon." + ClusterBlueprint.monitorName(rank) + " is in the quorum",
                () -> thread.call(monitors.get(rank)::isInQuorum),
                () -> "");
    }

    public void remakeMonitor(int rank) {
        thread.run(monitors.get(rank)::remake);
    }

    public int osds() {
        return osds.size();
    }

    public boolean isRunning(int osd) {
        return thread.call(osds.get(osd)::isRunning);
    }

    public void stopOsd(int osd) {
        thread.await(done -> osds.get(osd).stop(() -> done.accept(osd)));
        awaitMap("osd." + osd + " is down", map -> !map.isUp(osd));
    }

    public void startOsd(int osd) {
        thread.run(osds.get(osd)::start);
        awaitMap("osd." + osd + " is up", map -> map.isUp(osd));
    }

    public void awaitHealthy() {
        awaitMap("every OSD is up", map -> IntStream.range(0, osds.size()).allMatch(i -> map.isUp(i) && map.isIn(i)));
        await(
                "the cluster is healthy",
                () -> failedHealthChecks().isEmpty(),
                () -> String.join(", ", failedHealthChecks()));
    }

    private List<String> failedHealthChecks() {
        Bytes health = probe().monCommand("{\"prefix\":\"health\",\"format\":\"json\"}")
                .orThrow()
                .output();
        try {
            List<String> found = new ArrayList<>();
            Jackson.mapper().readTree(health.utf8()).path("checks").fieldNames().forEachRemaining(found::add);
            found.removeAll(ignoredChecks);
            return found;
        } catch (IOException e) {
            throw new IllegalStateException("the monitor's health is not valid JSON: " + health.utf8(), e);
        }
    }

    private void awaitMap(String what, Predicate<OsdMap> condition) {
        await(what, () -> condition.test(RadosInternals.latestOsdMap(probe())), () -> "");
    }

    /**
     * Polls until a condition holds.
     *
     * @param instead describes the actual state for the error message; may return an empty string
     * @throws IllegalStateException if the condition does not hold within a minute
     */
    public static void await(String what, BooleanSupplier condition, Supplier<String> instead) {
        long deadline = System.nanoTime() + TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            if (System.nanoTime() > deadline) {
                String state = instead.get();
                throw new IllegalStateException("after " + TIMEOUT.toSeconds() + " s still waiting until " + what
                        + (state.isEmpty() ? "" : ": " + state));
            }
            LockSupport.parkNanos(PAUSE_NANOS);
        }
    }

    /** Returns the cluster's own client, which the caller must not close. */
    public Rados probe() {
        if (probe == null) {
            probe = connect();
        }
        return probe;
    }

    @Override
    public void close() {
        if (closed) {
            return;
        }
        closed = true;
        if (probe != null) {
            probe.close();
        }
        // Stopping OSDs wait for the monitors' acknowledgement, so the monitors are stopped last.
        for (InProcessOsd osd : osds) {
            thread.await(done -> osd.stop(() -> done.accept(osd)));
        }
        thread.run(() -> monitors.forEach(InProcessMonitor::stop));
        thread.close();
    }
}
