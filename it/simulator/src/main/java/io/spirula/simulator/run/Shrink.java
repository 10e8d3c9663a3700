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
final class Shrink {
    private final long seed;
    private final Consumer<String> progress;
    Settings smallest;
    String failure;

    private Shrink(long seed, Settings settings, String failure, Consumer<String> progress) {
        this.seed = seed;
        this.progress = progress;
        this.failure = failure;
        smallest = settings;
    }

    /**
     * Returns the smallest failing settings that were found, with their failure. Returns null if the run does not fail.
     */
    static @Nullable Shrink of(long seed, Settings settings, Consumer<String> progress) {
        String failure = failureOf(seed, settings);
        if (failure == null) {
            return null;
        }
        Shrink shrink = new Shrink(seed, explicit(seed, settings), failure, progress);
        while (shrink.once()) {
            progress.accept("again, from" + shrink.smallest);
        }
        return shrink;
    }

    /** Returns settings for the same run that state all values that the seed determines. */
    private static Settings explicit(long seed, Settings settings) {
        Plan plan = new Plan(seed, settings);
        SortedSet<Integer> all = new TreeSet<>();
        plan.strikes.forEach(s -> all.add(s.number()));
        return settings.with(Setting.OSDS, plan.osds)
                .with(Setting.MONITORS, plan.monitors)
                .with(Setting.CLIENTS, plan.clients)
                .with(Setting.OBJECTS, plan.objects)
                .with(Setting.OPERATIONS, plan.operations)
                .with(Setting.WATCHERS, plan.watchers)
                .with(Setting.HOSTS, plan.hosts)
                .with(Setting.PLUGIN, plan.erasure ? plan.code.plugin().number() : 0)
                .with(Setting.DATA_SHARDS, plan.erasure ? plan.code.dataShards() : 0)
                .with(Setting.CODING_SHARDS, plan.erasure ? plan.code.codingShards() : 0)
                .with(Setting.EVENTS, plan.events ? 1 : 0)
                .withOnly(all);
    }

    private static @Nullable String failureOf(long seed, Settings settings) {
        try {
            Run.of(seed, settings);
            return null;
        } catch (SimulationFailure e) {
            return String.valueOf(e.getMessage());
        }
    }

    private boolean once() {
        boolean better = false;
        for (int count = Math.max(1, strikesLeft().size() / 2); count > 0; count /= 2) {
            better |= dropStrikes(count);
        }
        better |= halve(Setting.OPERATIONS, 1);
        better |= halve(Setting.WATCHERS, 0);
        better |= halve(Setting.EVENTS, 0);
        better |= halve(Setting.CLIENTS, 1);
        better |= halve(Setting.OBJECTS, 1);
        better |= halve(Setting.MONITORS, 1);
        better |= halve(Setting.OSDS, Math.max(3, smallest.get(Setting.HOSTS, 0)));
        return better;
    }

    /** Tries to leave out each series of {@code count} successive fault injections. */
    private boolean dropStrikes(int count) {
        boolean better = false;
        List<Integer> all = List.copyOf(strikesLeft());
        for (int i = 0; i < all.size(); i += count) {
            TreeSet<Integer> without = new TreeSet<>(strikesLeft());
            without.removeAll(all.subList(i, Math.min(i + count, all.size())));
            better |= attempt(smallest.withOnly(without));
        }
        return better;
    }

    private SortedSet<Integer> strikesLeft() {
        SortedSet<Integer> only = smallest.only();
        return only == null ? new TreeSet<>() : only;
    }

    /** Tries to halve a setting, or else to decrement it. Returns whether the run still fails with a smaller value. */
    private boolean halve(Setting option, int least) {
        int now = smallest.get(option, 0);
        int half = Math.max(least, now / 2);
        boolean better = half < now && attempt(smallest.with(option, half));
        return better || now > least && now - 1 > half && attempt(smallest.with(option, now - 1));
    }

    private boolean attempt(Settings smaller) {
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
