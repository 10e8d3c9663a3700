package io.spirula.simulator.fs;

import static io.spirula.common.message.cephfs.CapBits.*;
import static java.util.Objects.requireNonNull;

import io.spirula.common.message.cephfs.FilePath;
import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimNetwork;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.SimulationFailure;
import io.spirula.simulator.TcpSettings;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One simulated run of CephFS: applications use files while metadata servers, clients and OSDs crash, stall and lose
 * their links. An {@linkplain SnapshotWorkload administrator} takes and reads snapshots meanwhile. After each event of
 * a client, no two clients may hold conflicting capabilities. At the end all operations must complete, and a new client
 * must read from a new daemon everything that was written. Two runs of three have several ranks, between which subtrees
 * move; their faults are mostly injected during a migration.
 */
public final class FileSystemRun {
    private static final Duration TIMEOUT = Duration.ofMinutes(15);
    private static final int USERS = 3;
    private static final int FAULTS = 8;

    /**
     * The totals of a file system simulation.
     *
     * @param imports the number of capabilities that have moved to another rank
     */
    public record Summary(long events, long operations, long imports, long trace) {}

    private final Simulation simulation;
    private final RandomGenerator random;
    private final SimCluster cluster;
    private final List<SimMds> servers = new ArrayList<>();
    private final List<FileWorkload> users = new ArrayList<>();
    private final List<MonotonicValueChecker> owners = new ArrayList<>();
    private @Nullable ExportPinWorkload tree;
    private @Nullable SnapshotWorkload snapshots;
    private MonotonicValueChecker size = new MonotonicValueChecker("size", List.of(FilePath.ROOT_INO));

    private FileSystemRun(long seed) {
        simulation = Simulation.sometimesWithTenants(seed);
        random = simulation.newRandom();
        cluster = new SimCluster(simulation, 2, new TreeMap<>(Map.of("osd pool default pg num", "2")));
        cluster.network().setTcp(TcpSettings.random(random));
    }

    /**
     * Runs the file system simulation for one seed. Every fourth seed runs {@link #withDamage}.
     *
     * @throws SimulationFailure if a check fails
     */
    public static Summary of(long seed) {
        if (seed % 4 == 3) {
            return withDamage(seed);
        }
        var run = new FileSystemRun(seed);
        run.createFileSystem();
        return run.run(() -> {});
    }

    /**
     * Runs the file system simulation for one seed with {@link MetadataPoolDamage}.
     *
     * @throws SimulationFailure if a check fails
     */
    public static Summary withDamage(long seed) {
        var run = new FileSystemRun(seed);
        var damage = new MetadataPoolDamage(run.cluster, run.createFileSystem());
        damage.removeTablesRegularly();
        Summary summary = run.run(damage::loseLiveJournals);
        run.users.forEach(user -> user.client.host.crash());
        damage.damageJournalAndRecover();
        return summary;
    }

    /**
     * Runs the file system simulation for one seed with a {@link QuiesceWorkload}. Returns the number of released
     * quiesce sets.
     *
     * @throws SimulationFailure if a check fails
     */
    public static int withQuiesce(long seed) {
        var run = new FileSystemRun(seed);
        run.createFileSystem();
        var operator = new QuiesceWorkload(run.cluster, run.servers, run.users, run.tree != null);
        run.simulation.afterEvent(operator::observe);
        run.run(operator::stop);
        return operator.releases();
    }

    /** Runs {@code [--seed N] [--runs K] [--jobs J] [--keep-going] [--quiesce]}, and returns the exit code. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words, "--quiesce");
        SeedRunner.Result result = seeds.options().remove("--quiesce") != null
                ? seeds.run(
                        FileSystemRun::withQuiesce, seed -> "replay: it/simulator/simulate fs --quiesce --seed " + seed)
                : seeds.run(FileSystemRun::of, seed -> "replay: it/simulator/simulate fs --seed " + seed);
        System.out.println(result.explored() + " runs, failed: " + result.failed());
        return result.exitCode();
    }

    private Summary run(Runnable afterFaults) {
        simulation.afterEvent(this::checkCapabilities);
        for (int i = 0; i < FAULTS; i++) {
            while (users.stream().filter(user -> !user.client.isLost()).count() < USERS) {
                newUser().next();
            }
            simulation.runFor(Duration.ofMillis(random.nextInt(4000)));
            if (random.nextInt(4) == 0) {
                injectFaultAtASnapshot(requireNonNull(snapshots));
                continue;
            }
            if (tree != null && random.nextInt(4) > 0) {
                tree.rearrange(anyClient());
                simulation.runUntil(() -> servers.stream().anyMatch(SimMds::isMigrating), Duration.ofSeconds(15));
                simulation.runFor(Duration.ofNanos(random.nextInt(1 << random.nextInt(20, 28))));
            }
            injectFault();
            if (random.nextInt(3) > 0) {
                long before = operations();
                simulation.runUntil(() -> operations() > before + 30, Duration.ofSeconds(100));
            }
        }
        afterFaults.run();
        SnapshotWorkload administrator = requireNonNull(snapshots);
        await("the administrator's operation ends", administrator::stop);
        await(
                "the operations end",
                () -> users.stream().filter(FileWorkload::stop).count() == users.size());
        await("a daemon is active", () -> servers.stream().anyMatch(SimMds::isActive));
        servers.forEach(SimMds::restart);
        boolean[] done = {false};
        FileWorkload reader = newUser();
        reader.client.host.execute(() ->
                reader.readAll(0, () -> administrator.readAll(reader.client, () -> done[0] = true)));
        await("a new client reads everything", () -> done[0] || reader.client.isLost());
        if (tree != null && !reader.client.isLost()) {
            simulation.runFor(Duration.ofSeconds(60)); // Clients that have crashed are evicted meanwhile.
            tree.checkStatistics(reader.client);
        }
        long imports =
                users.stream().mapToLong(user -> user.client.cache.imports).sum();
        return new Summary(simulation.executedEvents(), operations(), imports, simulation.traceHash());
    }

    private long operations() {
        return users.stream().mapToLong(FileWorkload::operations).sum();
    }

    private SimFileSystem createFileSystem() {
        Map<String, String> options = new TreeMap<>();
        options.put("mds_bal_interval", random.nextBoolean() ? "0.01" : "0.5");
        options.put("mds_early_reply", Boolean.toString(random.nextInt(4) > 0));
        options.put("mds_log_segment_size", random.nextBoolean() ? "4096" : "65536");
        options.put("mds_cache_memory_limit", random.nextBoolean() ? "1024" : "1G");
        boolean hasRanks = random.nextInt(3) > 0;
        var fs = new SimFileSystem(cluster, options, List.of(), hasRanks ? ExportPinWorkload.MOST_RANKS + 1 : 2);
        servers.addAll(fs.servers);
        SimCephFsClient first = hasRanks ? new SimCephFsClient(cluster, 0) : null;
        if (first != null) {
            tree = new ExportPinWorkload(simulation, fs, first);
            size = tree.size;
            await(
                    "all ranks are active",
                    () -> servers.stream().filter(SimMds::isActive).count() == ExportPinWorkload.MOST_RANKS);
        }
        var administrator = new SimCephFsClient(cluster, 99);
        snapshots = new SnapshotWorkload(
                random.nextBoolean() ? administrator.asKernel() : administrator, simulation.newRandom(), hasRanks);
        if (first != null) {
            addUser(first).next();
        }
        fs.set("allow_standby_replay", Boolean.toString(random.nextBoolean()));
        if (random.nextInt(4) > 0) {
            await("a daemon is active", () -> servers.stream().anyMatch(SimMds::isActive));
        }
        return fs;
    }

    private FileWorkload newUser() {
        var client = new SimCephFsClient(cluster, users.size());
        return addUser(random.nextBoolean() ? client.asKernel() : client);
    }

    private FileWorkload addUser(SimCephFsClient client) {
        List<Long> directories = tree == null ? List.of(FilePath.ROOT_INO) : tree.directories;
        users.add(new FileWorkload(
                client, simulation.newRandom(), owners, size, directories, requireNonNull(snapshots).files));
        return users.getLast();
    }

    private SimCephFsClient anyClient() {
        return users.get(users.size() - 1 - random.nextInt(USERS)).client;
    }

    private void injectFault() {
        List<SimMds> choice = Stream.of(
                        servers.stream().filter(SimMds::isMigrating).toList(),
                        servers.stream().filter(SimMds::isActive).toList())
                .filter(some -> !some.isEmpty() && random.nextInt(5) > 0)
                .findFirst()
                .orElse(servers);
        SimMds server = choice.get(random.nextInt(choice.size()));
        SimHost client = anyClient().host;
        SimOsd osd = cluster.osds().get(random.nextInt(cluster.osds().size()));
        Duration span = Duration.ofMillis(random.nextInt(random.nextBoolean() ? 2000 : 60_000));
        switch (random.nextInt(12)) {
            case 0, 1 -> server.restart();
            case 3 -> {
                server.host.crash();
                cluster.later(span, server::restart);
            }
            case 4 -> server.host.stall(span);
            case 5 -> client.crash();
            case 6 -> cut(client, server.host, span);
            case 2 -> cut(server.host, cluster.monitors().getFirst().host(), span);
            case 7, 8 -> { // The daemon answers requests that it cannot make durable any more.
                cluster.osds().forEach(each -> cut(server.host, each.host(), Duration.ofSeconds(2)));
                cluster.later(Duration.ofSeconds(1), server::restart);
                if (random.nextBoolean()) {
                    cluster.later(Duration.ofSeconds(1), client::crash);
                }
            }
            case 10 ->
                servers.stream().filter(other -> other != server).forEach(other -> cut(server.host, other.host, span));
            case 9 -> damageStreams(client, server.host, span);
            default -> {
                osd.crash();
                cluster.later(span, osd::restart);
            }
        }
    }

    /**
     * Requests a snapshot of a file whose writer has not flushed its size. Either the writer crashes before, or the
     * daemons do while they take the snapshot.
     */
    private void injectFaultAtASnapshot(SnapshotWorkload administrator) {
        if (!simulation.runUntil(() -> unflushedWrite(administrator) != null, Duration.ofSeconds(10))) {
            return;
        }
        UnflushedWrite write = requireNonNull(unflushedWrite(administrator));
        administrator.takeSnapshotOf(write.file);
        if (random.nextBoolean()) {
            write.client.host.crash();
        } else {
            simulation.runUntil(administrator::isTakingSnapshot, Duration.ofSeconds(5));
            simulation.runFor(Duration.ofNanos(random.nextInt(1 << random.nextInt(21, 25))));
            servers.stream().filter(SimMds::isActive).forEach(SimMds::restart);
        }
        long before = operations();
        simulation.runUntil(() -> operations() > before + 30, Duration.ofSeconds(100));
    }

    private record UnflushedWrite(SimCephFsClient client, ModeledFile file) {}

    private @Nullable UnflushedWrite unflushedWrite(SnapshotWorkload administrator) {
        for (FileWorkload user : users) {
            for (ModeledFile file : administrator.files) {
                ClientCache.CachedInode node = user.client.cache.nodes.get(file.ino);
                if (node != null && (node.dirty & FILE_WRITE) != 0 && !user.client.isLost()) {
                    return new UnflushedWrite(user.client, file);
                }
            }
        }
        return null;
    }

    /** Breaks the connections between a client and a server, or damages all streams of one of them for a while. */
    private void damageStreams(SimHost client, SimHost server, Duration span) {
        if (random.nextBoolean()) {
            cluster.network().breakLinks(client, server);
            return;
        }
        SimHost host = random.nextBoolean() ? client : server;
        SimNetwork.StreamFault[] faults = SimNetwork.StreamFault.values();
        cluster.network().damageStreams(host, faults[random.nextInt(faults.length)], 20);
        cluster.later(span, () -> cluster.network().stopDamagingStreams(host));
    }

    private void cut(SimHost one, SimHost other, Duration span) {
        cluster.network().isolate(one, List.of(other));
        cluster.later(span, () -> cluster.network().rejoin(one, List.of(other)));
    }

    private void await(String what, BooleanSupplier condition) {
        if (!simulation.runUntil(condition, TIMEOUT)) {
            throw new SimulationFailure("timed out waiting until " + what + "; " + cluster.state());
        }
    }

    private void checkCapabilities(SimHost host) {
        for (FileWorkload one : users) {
            if (one.client.host == host) {
                users.stream().filter(other -> other != one).forEach(other -> compare(one.client, other.client));
            }
        }
    }

    private static void compare(SimCephFsClient one, SimCephFsClient other) {
        one.cache.nodes.forEach((ino, mine) -> {
            ClientCache.CachedInode theirs = other.cache.nodes.get(ino);
            if (theirs != null
                    && (excludes(mine.caps, theirs.caps) || excludes(theirs.caps, mine.caps))
                    && one.mayUseCache(mine.rank)
                    && other.mayUseCache(theirs.rank)
                    && !one.isLost()
                    && !other.isLost()) {
                throw new SimulationFailure(one + " holds " + text(mine.caps) + " and " + other + " holds "
                        + text(theirs.caps) + " on " + mine.name);
            }
        });
    }

    private static boolean excludes(int mine, int theirs) {
        return (mine & AUTH_EXCL) != 0 && (theirs & (AUTH_SHARED | AUTH_EXCL)) != 0
                || (mine & (FILE_EXCL | FILE_BUFFER)) != 0 && (theirs & ANY_FILE) != 0
                || (mine & FILE_WRITE) != 0 && (theirs & (FILE_SHARED | FILE_CACHE)) != 0;
    }
}
