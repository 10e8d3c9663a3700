package io.spirula.simulator.zones;

import io.spirula.simulator.SeedRunner;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/**
 * The simulator's program for realms: {@code --zones N [--store memory|cluster]} and the options of {@link SeedRunner}.
 */
public final class SimulateZones {
    private SimulateZones() {}

    /** Runs the multisite simulation with the given command line. Returns the exit code: 1 if a seed failed. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words, "--quiet");
        boolean quiet = seeds.options().remove("--quiet") != null;
        int zones = Integer.parseInt(seeds.options().getOrDefault("--zones", "2"));
        String store = seeds.options().getOrDefault("--store", "memory");
        if (zones < 2
                || !List.of("memory", "cluster").contains(store)
                || !List.of("--zones", "--store").containsAll(seeds.options().keySet())) {
            throw new IllegalArgumentException(
                    "the options for realms are --zones N, from 2 on, and --store memory|cluster");
        }
        Map<String, Integer> totals = new ConcurrentSkipListMap<>();
        SeedRunner.Result result = seeds.run(
                seed -> {
                    SortedMap<String, Integer> counts = MultisiteSimulationRun.of(seed, zones, store.equals("cluster"));
                    counts.forEach((name, times) -> totals.merge(name, times, Integer::sum));
                    return quiet ? "" : "seed " + seed + " " + counts;
                },
                seed -> "replay: it/simulator/simulate --zones " + zones + " --store " + store + " --seed " + seed);
        System.out.println(
                result.explored() + " runs in " + zones + " zones, " + totals + ", failed: " + result.failed());
        return result.exitCode();
    }
}
