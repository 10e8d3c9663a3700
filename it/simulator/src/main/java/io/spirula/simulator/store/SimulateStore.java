package io.spirula.simulator.store;

import io.spirula.simulator.SeedRunner;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.concurrent.ConcurrentSkipListMap;

/** The simulator's program for one object store: {@code store} and the options of {@link SeedRunner}. */
public final class SimulateStore {
    private SimulateStore() {}

    /** Runs the object store simulation with the given command line. Returns the exit code: 1 if a seed failed. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words, "--quiet");
        boolean quiet = seeds.options().remove("--quiet") != null;
        if (!seeds.options().isEmpty()) {
            throw new IllegalArgumentException(
                    "a store has no options " + seeds.options().keySet());
        }
        Map<String, Integer> totals = new ConcurrentSkipListMap<>();
        SeedRunner.Result result = seeds.run(
                seed -> {
                    SortedMap<String, Integer> counts = ObjectStoreSimulationRun.of(seed);
                    counts.forEach((name, times) -> totals.merge(name, times, Integer::sum));
                    return quiet ? "" : "seed " + seed + " " + counts;
                },
                seed -> "replay: it/simulator/simulate store --seed " + seed);
        totals.remove("trace");
        System.out.println(result.explored() + " runs of a store, " + totals + ", failed: " + result.failed());
        return result.exitCode();
    }
}
