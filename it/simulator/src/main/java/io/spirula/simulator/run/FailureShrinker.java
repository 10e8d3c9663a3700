package io.spirula.simulator.run;

import io.spirula.simulator.SimulationFailure;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Reduces a failing run as long as it fails: to fewer fault injections, clients, operations, objects and daemons. Every
 * attempt is a complete run. So the result fails on its own, possibly in another way than the first run.
 */
final class FailureShrinker {
    private final long seed;
    private final Consumer<String> progress;
    RunSettings smallest;
    String failure;

    private FailureShrinker(long seed, RunSettings settings, String failure, Consumer<String> progress) {
        this.seed = seed;
        this.progress = progress;
        this.failure = failure;
        smallest = settings;
    }

    /**
     * Returns the smallest failing settings that were found, with their failure. Returns null if the run does not fail.
     */
    static @Nullable FailureShrinker of(long seed, RunSettings settings, Consumer<String> progress) {
        String failure = failureOf(seed, settings);
        if (failure == null) {
            return null;
        }
        FailureShrinker shrink = new FailureShrinker(seed, explicit(seed, settings), failure, progress);
        while (shrink.once()) {
            progress.accept("again, from" + shrink.smallest);
        }
        return shrink;
    }

    /** Returns settings for the same run that state all values that the seed determines. */
    private static RunSettings explicit(long seed, RunSettings settings) {
        RunPlan plan = new RunPlan(seed, settings);
        SortedSet<Integer> all = new TreeSet<>();
        plan.injections.forEach(s -> all.add(s.number()));
        return settings.with(RunOption.OSDS, plan.osds)
                .with(RunOption.MONITORS, plan.monitors)
                .with(RunOption.CLIENTS, plan.clients)
                .with(RunOption.OBJECTS, plan.objects)
                .with(RunOption.OPERATIONS, plan.operations)
                .with(RunOption.WATCHERS, plan.watchers)
                .with(RunOption.HOSTS, plan.hosts)
                .with(RunOption.PLUGIN, plan.erasure ? plan.code.plugin().number() : 0)
                .with(RunOption.DATA_SHARDS, plan.erasure ? plan.code.dataShards() : 0)
                .with(RunOption.CODING_SHARDS, plan.erasure ? plan.code.codingShards() : 0)
                .with(RunOption.EVENTS, plan.events ? 1 : 0)
                .withOnly(all);
    }

    private static @Nullable String failureOf(long seed, RunSettings settings) {
        try {
            ClusterRun.of(seed, settings);
            return null;
        } catch (SimulationFailure e) {
            return String.valueOf(e.getMessage());
        }
    }

    private boolean once() {
        boolean better = false;
        for (int count = Math.max(1, injectionsLeft().size() / 2); count > 0; count /= 2) {
            better |= dropInjections(count);
        }
        better |= halve(RunOption.OPERATIONS, 1);
        better |= halve(RunOption.WATCHERS, 0);
        better |= halve(RunOption.EVENTS, 0);
        better |= halve(RunOption.CLIENTS, 1);
        better |= halve(RunOption.OBJECTS, 1);
        better |= halve(RunOption.MONITORS, 1);
        better |= halve(RunOption.OSDS, Math.max(3, smallest.get(RunOption.HOSTS, 0)));
        return better;
    }

    /** Tries to leave out each series of {@code count} successive fault injections. */
    private boolean dropInjections(int count) {
        boolean better = false;
        List<Integer> all = List.copyOf(injectionsLeft());
        for (int i = 0; i < all.size(); i += count) {
            TreeSet<Integer> without = new TreeSet<>(injectionsLeft());
            without.removeAll(all.subList(i, Math.min(i + count, all.size())));
            better |= attempt(smallest.withOnly(without));
        }
        return better;
    }

    private SortedSet<Integer> injectionsLeft() {
        SortedSet<Integer> only = smallest.only();
        return only == null ? new TreeSet<>() : only;
    }

    /** Tries to halve a setting, or else to decrement it. Returns whether the run still fails with a smaller value. */
    private boolean halve(RunOption option, int least) {
        int now = smallest.get(option, 0);
        int half = Math.max(least, now / 2);
        boolean better = half < now && attempt(smallest.with(option, half));
        return better || now > least && now - 1 > half && attempt(smallest.with(option, now - 1));
    }

    private boolean attempt(RunSettings smaller) {
        String found = failureOf(seed, smaller);
        if (found == null) {
            return false;
        }
        smallest = smaller;
        failure = found;
        progress.accept("still fails with" + smaller);
        return true;
    }
}
