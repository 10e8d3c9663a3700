package io.spirula.testing;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.json.Jackson;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Uuid;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosBuilder;
import io.spirula.librados.RadosInternals;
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
 * A cluster within this process: one or more monitors with their managers, some OSDs, and metadata servers if they are
 * wanted, on free ports of 127.0.0.1 and two threads, with all data in memory. The cluster is healthy when
 * {@link Builder#start} returns. Closing it removes everything. Spirula's clients and upstream Ceph's can use it like
 * any other cluster.
 *
 * <pre>{@code
 * try (InProcessCluster cluster = InProcessCluster.builder().osds(3).start();
 *         Rados rados = cluster.connect()) {
 *     rados.createPool("data");
 *     rados.ioCtx("data").writeFull("greeting", "hello".getBytes(UTF_8));
 * }
 * }</pre>
 */
public final class InProcessCluster implements AutoCloseable {
    private static final int PORT_TRIES = 10;
    private static final Duration TIMEOUT = Duration.ofSeconds(60);
    private static final long PAUSE_NANOS = 10_000_000;

    private final ClusterBlueprint blueprint;
    private final ClusterReactor thread;
    private final List<InProcessMonitor> monitors;
    private final List<InProcessOsd> osds = new ArrayList<>();
    private final List<InProcessMds> metadataServers = new ArrayList<>();
    private @Nullable Rados probe;
    private boolean closed;

    private InProcessCluster(ClusterBlueprint blueprint, ClusterReactor thread, List<InProcessMonitor> monitors) {
        this.blueprint = blueprint;
        this.thread = thread;
        this.monitors = monitors;
    }

    public static Builder builder() {
        return new Builder();
    }

    /** Builds a cluster. */
    public static final class Builder {
        private final SortedMap<String, String> options = new TreeMap<>();
        private int monitors = 1;
        private int osds = 3;
        private int mds;
        private String auth = "cephx";

        private Builder() {}

        /** Sets the number of monitors; the default is 1. */
        public Builder monitors(int count) {
            monitors = count;
            return this;
        }

        /** Sets the number of OSDs; the default is 3. */
        public Builder osds(int count) {
            osds = count;
            return this;
        }

        /**
         * Sets the number of metadata servers; the default is 0. They are standbys until a file system is created, for
         * example by {@code fs volume create}.
         */
        public Builder mds(int count) {
            mds = count;
            return this;
        }

        /** Sets the authentication: {@code cephx}, the default, or {@code none}. */
        public Builder auth(String method) {
            auth = method;
            return this;
        }

        /** Sets the default number of replicas of new pools. Without it, that is the number of OSDs, at most 3. */
        public Builder poolSize(int size) {
            return option("osd pool default size", Integer.toString(size));
        }

        /** Sets the default number of placement groups of new pools; without it, that is 8. */
        public Builder poolPlacementGroups(int count) {
            return option("osd pool default pg num", Integer.toString(count));
        }

        /** Sets an option of Ceph's configuration for the daemons and the clients. */
        public Builder option(String name, String value) {
            options.put(name, value);
            return this;
        }

        /** Starts the cluster and returns once it is healthy. */
        public InProcessCluster start() {
            ClusterReactor thread = ClusterReactor.start();
            try {
                InProcessCluster cluster = startMonitors(thread);
                try {
                    cluster.startOsds(osds);
                    cluster.startMetadataServers(mds);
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
        private InProcessCluster startMonitors(ClusterReactor thread) {
            RandomGenerator random = new SecureRandom();
            UncheckedIOException trouble = new UncheckedIOException(new IOException("no free port"));
            for (int i = 0; i < PORT_TRIES; i++) {
                Instant now = thread.reactor().clock().now();
                ClusterBlueprint blueprint = ClusterBlueprint.of(osds, auth, addresses(), options, random, now);
                List<InProcessMonitor> started = new ArrayList<>();
                try {
                    for (int rank = 0; rank < monitors; rank++) {
                        InProcessMonitor monitor = new InProcessMonitor(rank, blueprint, thread, random);
                        thread.run(monitor::start);
                        started.add(monitor);
                    }
                    return new InProcessCluster(blueprint, thread, List.copyOf(started));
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

    private void startMetadataServers(int count) {
        RandomGenerator random = new SecureRandom();
        for (int i = 0; i < count; i++) {
            EntityName name = new EntityName(EntityType.MDS, ClusterBlueprint.monitorName(i));
            String create = "{\"prefix\":\"auth get-or-create\",\"entity\":\"" + name + "\",\"caps\":"
                    + "[\"mds\",\"allow\",\"mon\",\"allow profile mds\",\"mgr\",\"allow profile mds\",\"osd\",\"allow rwx\"]}";
            Keyring keyring =
                    Keyring.parse(probe().monCommand(create).orThrow().output().utf8());
            InProcessMds server = new InProcessMds(name, keyring, blueprint, thread.reactor(), random);
            metadataServers.add(server);
            thread.run(server::start);
        }
        await(
                "every metadata server is a standby",
                () -> count == 0 || count == thread.call(monitors.getFirst()::metadataServers),
                () -> "");
    }

    // ---- access to the cluster

    /** Connects a new client as {@code client.admin}. The caller closes it. */
    public Rados connect() {
        return client().connect();
    }

    /** Returns a builder for a client, with the name {@code client.admin} unless it is changed. */
    public RadosBuilder client() {
        return blueprint.client();
    }

    public Uuid fsid() {
        return blueprint.fsid();
    }

    /** Returns the monitors' addresses in the form of {@code mon_host}. */
    public String monHost() {
        return monHost(0);
    }

    /** Returns the address of one monitor. A client that gets only this one finds the others once it is connected. */
    public String monHost(int rank) {
        return "v2:127.0.0.1:" + blueprint.monitorAddrs().get(rank).port();
    }

    /** Returns the key of {@code client.admin} as keyrings contain it. */
    public String adminKey() {
        return blueprint.adminKey();
    }

    /** Returns the administrator's keyring. */
    public Keyring keyring() {
        return blueprint.keyringOf(EntityName.client("admin"));
    }

    /**
     * Writes {@code ceph.conf} and {@code keyring} to a directory and returns the path of the former, for {@code ceph
     * -c}, {@code rados -c} and other programs.
     */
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

    /** Returns the leading monitor's rank, or -1 while there is none. */
    public int leader() {
        return thread.call(() -> IntStream.range(0, monitors.size())
                .filter(rank -> monitors.get(rank).isLeader())
                .findFirst()
                .orElse(-1));
    }

    /** Stops a monitor abruptly, as if its process had crashed. Its store remains. */
    public void stopMonitor(int rank) {
        thread.run(monitors.get(rank)::stop);
    }

    /** Starts a stopped monitor with its store. Returns once it is in the quorum. */
    public void startMonitor(int rank) {
        thread.run(monitors.get(rank)::start);
        await(
                "mon." + ClusterBlueprint.monitorName(rank) + " is in the quorum",
                () -> thread.call(monitors.get(rank)::isInQuorum),
                () -> "");
    }

    /** Replaces a stopped monitor's store by a new one, which contains only the monitor map and the monitors' key. */
    public void remakeMonitor(int rank) {
        thread.run(monitors.get(rank)::remake);
    }

    public int osds() {
        return osds.size();
    }

    public boolean isRunning(int osd) {
        return thread.call(osds.get(osd)::isRunning);
    }

    /** Stops an OSD as SIGTERM does. Returns once it is down in the cluster's map. Its disk remains. */
    public void stopOsd(int osd) {
        thread.await(done -> osds.get(osd).stop(() -> done.accept(osd)));
        awaitMap("osd." + osd + " is down", map -> !map.isUp(osd));
    }

    /** Starts a stopped OSD with its disk. Returns once it is up in the cluster's map. */
    public void startOsd(int osd) {
        thread.run(osds.get(osd)::start);
        awaitMap("osd." + osd + " is up", map -> map.isUp(osd));
    }

    /**
     * Waits until every OSD is up and in and the cluster is healthy. Ignores the health checks
     * {@code POOL_APP_NOT_ENABLED} and {@code OSD_NOT_PLACED}.
     *
     * @throws IllegalStateException with the failed checks if the cluster is not healthy within a minute
     */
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
            found.removeAll(List.of("POOL_APP_NOT_ENABLED", "OSD_NOT_PLACED"));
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
    static void await(String what, BooleanSupplier condition, Supplier<String> instead) {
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

    private Rados probe() {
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
        for (InProcessMds server : metadataServers) {
            thread.await(done -> server.stop(() -> done.accept(server)));
        }
        // Stopping OSDs wait for the monitors' acknowledgement, so the monitors are stopped last.
        for (InProcessOsd osd : osds) {
            thread.await(done -> osd.stop(() -> done.accept(osd)));
        }
        thread.run(() -> monitors.forEach(InProcessMonitor::stop));
        thread.close();
    }
}
