package io.spirula.simulator.run;

import io.spirula.simulator.nemesis.Nemeses;
import io.spirula.simulator.nemesis.Nemesis;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The command-line settings of a cluster simulation. The seed determines all values that are not set.
 *
 * @param numbers the numeric settings
 * @param nemeses the kinds of faults from which the seed chooses some
 * @param only the numbers of the planned fault injections that are carried out; null for all
 */
public record Settings(
        SortedMap<Setting, Integer> numbers,
        List<Nemesis> nemeses,
        @Nullable SortedSet<Integer> only) {
    public static final Settings DEFAULT = new Settings(new TreeMap<>(), Nemeses.ALL, null);

    public Settings {
        numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
    }

    boolean has(Setting setting) {
        Integer value = numbers.get(setting);
        return value != null && !setting.isLeftToTheSeed(value);
    }

    /** Returns a setting, or {@code drawn} if the seed determines it. */
    int get(Setting setting, int drawn) {
        return has(setting) ? numbers.getOrDefault(setting, drawn) : drawn;
    }

    boolean is(Setting setting, boolean drawn) {
        return get(setting, drawn ? 1 : 0) > 0;
    }

    /**
     * Returns settings that, if the run has S3 gateways, default to a minimal RADOS workload, which leaves the time to
     * the gateways.
     */
    Settings withoutOthers() {
        TreeMap<Setting, Integer> all = new TreeMap<>(numbers);
        if (get(Setting.GATEWAYS, 0) > 0) {
            Map.of(Setting.CLIENTS, 1, Setting.OBJECTS, 2, Setting.OPERATIONS, 10)
                    .forEach(all::putIfAbsent);
            List.of(Setting.WATCHERS, Setting.HOSTS, Setting.SNAPSHOTS, Setting.EVENTS, Setting.ERASURE)
                    .forEach(setting -> all.putIfAbsent(setting, 0));
        }
        return new Settings(all, nemeses, only);
    }

    /**
     * Returns these settings with one command-line option applied.
     *
     * @throws IllegalArgumentException for an unknown option or an invalid value
     */
    public Settings with(String option, String value) {
        return switch (option) {
            case "--nemeses" -> new Settings(numbers, Nemeses.named(value), only);
            case "--only" -> withOnly(numbers(value));
            case "--store" -> {
                if (!Setting.STORES.contains(value)) {
                    throw new IllegalArgumentException("--store takes one of " + Setting.STORES);
                }
                yield with(Setting.STORE, Setting.STORES.indexOf(value));
            }
            default -> with(option, Integer.parseInt(value));
        };
    }

    Settings with(String option, int n) {
        for (Setting setting : Setting.values()) {
            if (setting.option().equals(option)) {
                return with(setting, n);
            }
        }
        throw new IllegalArgumentException("no option " + option);
    }

    Settings with(Setting setting, int n) {
        TreeMap<Setting, Integer> more = new TreeMap<>(numbers);
        more.put(setting, n);
        return new Settings(more, nemeses, only);
    }

    Settings withOnly(SortedSet<Integer> strikesLeft) {
        return new Settings(numbers, nemeses, strikesLeft);
    }

    private static SortedSet<Integer> numbers(String list) {
        SortedSet<Integer> numbers = new TreeSet<>();
        if (!list.equals("none")) {
            for (String word : list.split(",", -1)) {
                numbers.add(Integer.parseInt(word));
            }
        }
        return numbers;
    }

    /** Returns the command line options that produce these settings. */
    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        numbers.forEach((setting, n) -> out.append(has(setting) ? " " + setting.option() + " " + setting.text(n) : ""));
        if (!nemeses.equals(Nemeses.ALL)) {
            out.append(" --nemeses ").append(Nemeses.names(nemeses));
        }
        if (only != null) {
            String listed = only.stream().map(String::valueOf).collect(Collectors.joining(","));
            out.append(" --only ").append(only.isEmpty() ? "none" : listed);
        }
        return out.toString();
    }
}
