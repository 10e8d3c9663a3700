package io.spirula.simulator.run;

import io.spirula.librados.IoCtx;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.Simulation;
import io.spirula.simulator.hosts.HostJobSchedule;
import io.spirula.simulator.hosts.SimSite;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/**
 * One simulated run of the manager's jobs for hosts and disks, under checked clients. Every third seed has an
 * erasure-coded pool besides the replicated one.
 */
public final class HostJobsRun {
    private static final int ROUNDS = 16;
    private static final int CONSTANT_OBJECTS = 48;

    /**
     * The result of a run.
     *
     * @param counts how often each kind of order, fault and step has happened
     */
    public record Summary(String line, SortedMap<String, Integer> counts) {
        @Override
        public String toString() {
            return line;
        }
    }

    private HostJobsRun() {}

    /**
     * Runs the simulation for one seed.
     *
     * @param log takes a line about each order, fault and step
     * @throws SimulationFailure if a check fails
     */
    public static Summary of(long seed, Consumer<String> log) {
        Simulation simulation = new Simulation(seed);
        RandomGenerator random = simulation.newRandom();
        boolean hasErasure = seed % 3 == 0;
        int widest = hasErasure ? 4 : 3;
        // Slow recovery lets orders and faults meet the drains.
        String sleep = List.of("0", "0.3", "1").get(random.nextInt(3));
        SimSite site = new SimSite(simulation, Map.of("osd recovery sleep", sleep), log);
        site.grow(widest + random.nextInt(3), random.nextInt(1, 3));
        List<PoolWorkload> loads = new ArrayList<>();
        loads.add(load(site, ClusterCommand.of("osd pool create", "pool", "copies", "pg_num", 8)));
        if (hasErasure) {
            List<String> profile = List.of("k=2", "m=2", "crush-failure-domain=host");
            site.run(ClusterCommand.of("osd erasure-code-profile set", "name", "code", "profile", profile))
                    .orThrow();
            loads.add(load(
                    site,
                    ClusterCommand.of(
                            "osd pool create",
                            "pool",
                            "shards",
                            "pg_num",
                            4,
                            "pool_type",
                            "erasure",
                            "erasure_code_profile",
                            "code")));
        }
        List<RandomOpClient> clients =
                loads.stream().map(load -> load.sessions.getFirst()).toList();
        clients.forEach(RandomOpClient::start);
        site.await("the clients are connected", () -> clients.stream().allMatch(client -> client.io != null));
        HostJobSchedule schedule = new HostJobSchedule(site, PoolWorkload.CONSTANT_NAMES);
        schedule.run(ROUNDS);
        clients.forEach(RandomOpClient::stop);
        schedule.finish(widest);
        site.await("the clients have their answers", () -> clients.stream().allMatch(RandomOpClient::isIdle));
        loads.forEach(PoolWorkload::readAll);
        int operations =
                loads.stream().mapToInt(load -> load.takeWaits().operations()).sum();
        return new Summary(simulation.summary(operations + " operations"), site.counts());
    }

    private static PoolWorkload load(SimSite site, ClusterCommand creation) {
        String pool = String.valueOf(creation.arguments().get("pool"));
        boolean isErasure = creation.arguments().containsKey("erasure_code_profile");
        site.run(creation).orThrow();
        if (isErasure) {
            site.run(ClusterCommand.of("osd pool set", "pool", pool, "var", "allow_ec_overwrites", "val", "true"))
                    .orThrow();
        }
        site.await("the pool is clean", site::isClean);
        IoCtx io = site.cluster().simulation().await(site.admin().ioCtx(pool), Duration.ofMinutes(1));
        PoolWorkload load = new PoolWorkload(site.cluster(), io, isErasure);
        load.fill(CONSTANT_OBJECTS);
        return load;
    }

    /** Runs {@code [--seed N] [--runs K] [--jobs J] [--keep-going] [--verbose]}, and returns the exit code. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words, "--verbose");
        Consumer<String> log = seeds.options().remove("--verbose") == null ? _ -> {} : System.out::println;
        seeds.refuseOthers();
        Map<String, Integer> counts = Collections.synchronizedMap(new TreeMap<>());
        SeedRunner.Result result = seeds.run(
                seed -> {
                    Summary summary = of(seed, log);
                    summary.counts.forEach((what, times) -> counts.merge(what, times, Integer::sum));
                    return summary;
                },
                seed -> "replay: it/simulator/simulate hosts --verbose --seed " + seed);
        System.out.println(result.explored() + " runs, " + counts + ", failed: " + result.failed());
        return result.exitCode();
    }
}
