package io.spirula.simulator.run;

import io.spirula.simulator.SeedRunner;
import io.spirula.simulator.SimulateMonitors;
import io.spirula.simulator.SimulateStriper;
import io.spirula.simulator.buckets.BucketStorageRun;
import io.spirula.simulator.fs.FileSystemRun;
import io.spirula.simulator.fs.LargeDirectoriesRun;
import io.spirula.simulator.fs.SubvolumeRun;
import io.spirula.simulator.store.SimulateStore;
import io.spirula.simulator.zones.BucketReplicationRun;
import io.spirula.simulator.zones.SimulateZones;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The simulator's program: {@code Simulate [--seed N] [--runs K] [--jobs J] [--keep-going] [--quiet] [--shrink]} and
 * the options of {@link RunSettings} run K seeds from N on, J at a time. It ends with exit code 1 at the first failure
 * (or continues), and prints the command that repeats it; with {@code --shrink}, that of the smallest failing run that
 * was found. With {@code fs} as the first word, it simulates a {@linkplain FileSystemRun file system} instead, with
 * {@code buckets}, the {@linkplain BucketStorageRun storage layers of gateways}, with {@code directories},
 * {@linkplain LargeDirectoriesRun large directories}, with {@code images} and {@code subvolumes}, the manager's work on
 * {@linkplain ImageTaskRun rbd images} and {@linkplain SubvolumeRun subvolumes}, with {@code replication}, the
 * {@linkplain BucketReplicationRun replication of a bucket}, with {@code hosts}, the {@linkplain HostJobsRun jobs for
 * hosts}, and with {@code large}, a {@linkplain LargeClusterRun cluster of several racks}.
 */
public final class Simulate {
    private Simulate() {}

    public static void main(String[] args) {
        List<String> words = List.of(args);
        System.exit(
                switch (words.isEmpty() ? "" : words.getFirst()) {
                    case "buckets" -> BucketStorageRun.run(words.subList(1, words.size()));
                    case "directories" -> LargeDirectoriesRun.run(words.subList(1, words.size()));
                    case "fs" -> FileSystemRun.run(words.subList(1, words.size()));
                    case "hosts" -> HostJobsRun.run(words.subList(1, words.size()));
                    case "images" -> ImageTaskRun.run(words.subList(1, words.size()));
                    case "subvolumes" -> SubvolumeRun.run(words.subList(1, words.size()));
                    case "large" -> LargeClusterRun.run(words.subList(1, words.size()));
                    case "monitors" -> SimulateMonitors.run(words.subList(1, words.size()));
                    case "replication" -> BucketReplicationRun.run(words.subList(1, words.size()));
                    case "striper" -> SimulateStriper.run(words.subList(1, words.size()));
                    case "store" -> SimulateStore.run(words.subList(1, words.size()));
                    default -> run(words);
                });
    }

    /**
     * Runs the cluster or multisite simulation with the given command line. Returns the exit code: 1 if a seed failed.
     */
    public static int run(List<String> words) {
        if (words.contains("--zones")) {
            return SimulateZones.run(words);
        }
        SeedRunner seeds = SeedRunner.parse(words, "--quiet", "--shrink");
        boolean quiet = seeds.options().remove("--quiet") != null;
        boolean shrink = seeds.options().remove("--shrink") != null;
        RunSettings settings = RunSettings.DEFAULT;
        for (Map.Entry<String, String> option : seeds.options().entrySet()) {
            settings = settings.with(option.getKey(), option.getValue());
        }
        RunSettings all = settings;
        AtomicLong events = new AtomicLong();
        AtomicLong operations = new AtomicLong();
        Map<String, Integer> faults = new ConcurrentSkipListMap<>();
        long began = System.nanoTime();
        SeedRunner.Result result = seeds.run(
                seed -> {
                    ClusterRun.Summary summary = ClusterRun.of(seed, all);
                    events.addAndGet(summary.events());
                    operations.addAndGet(summary.operations());
                    summary.faults().forEach((name, times) -> faults.merge(name, times, Integer::sum));
                    return quiet ? "" : summary.line();
                },
                seed -> shrink ? shrink(seed, all) : "replay: " + replay(seed, all));
        System.out.printf(
                java.util.Locale.ROOT,
                "%d runs in %.0f s, %d events, %d operations, faults %s, failed: %s%n",
                result.explored(),
                (System.nanoTime() - began) / 1e9,
                events.get(),
                operations.get(),
                faults,
                result.failed());
        return result.exitCode();
    }

    private static String shrink(long seed, RunSettings settings) {
        FailureShrinker found =
                FailureShrinker.of(seed, settings, line -> System.out.println("seed " + seed + " " + line));
        return found == null
                ? "it does not fail again: the run is not deterministic"
                : "failure of the smallest failing run: " + found.failure + "\nreplay: " + replay(seed, found.smallest);
    }

    /** Returns the command that runs a seed again. */
    public static String replay(long seed, RunSettings settings) {
        return "it/simulator/simulate --seed " + seed + settings;
    }
}
