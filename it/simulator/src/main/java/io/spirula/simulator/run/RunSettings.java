package io.spirula.simulator.run;

import io.spirula.simulator.nemesis.Nemesis;
import io.spirula.simulator.nemesis.NemesisCatalog;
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
public record RunSettings(
        SortedMap<RunOption, Integer> numbers,
        List<Nemesis> nemeses,
        @Nullable SortedSet<Integer> only) {
    public static final RunSettings DEFAULT = new RunSettings(new TreeMap<>(), NemesisCatalog.ALL, null);

    public RunSettings {
        numbers = Collections.unmodifiableSortedMap(new TreeMap<>(numbers));
    }

    boolean has(RunOption setting) {
        Integer value = numbers.get(setting);
        return value != null && !setting.isLeftToTheSeed(value);
    }

    /** Returns a setting, or {@code drawn} if the seed determines it. */
    int get(RunOption setting, int drawn) {
        return has(setting) ? numbers.getOrDefault(setting, drawn) : drawn;
    }

    boolean is(RunOption setting, boolean drawn) {
        return get(setting, drawn ? 1 : 0) > 0;
    }

    /**
     * Returns these settings with defaults for a run with S3 gateways: the plain RADOS workload is minimal, so that the
     * run spends its time on S3. Changes nothing if the run has no gateways.
     */
    RunSettings withoutOthers() {
        TreeMap<RunOption, Integer> all = new TreeMap<>(numbers);
        if (has(RunOption.MACHINES)) {
            all.putAll(SimMachines.settings(get(RunOption.MACHINES, 0), get(RunOption.CODING_SHARDS, 2)));
        }
        if (get(RunOption.GATEWAYS, 0) > 0) {
            Map.of(RunOption.CLIENTS, 1, RunOption.OBJECTS, 2, RunOption.OPERATIONS, 10)
                    .forEach(all::putIfAbsent);
            List.of(RunOption.WATCHERS, RunOption.HOSTS, RunOption.SNAPSHOTS, RunOption.EVENTS, RunOption.ERASURE)
                    .forEach(setting -> all.putIfAbsent(setting, 0));
        }
        if (has(RunOption.MIGRATIONS)) {
            all.putIfAbsent(RunOption.OSDS, SimMigration.SHARDS);
        }
        return new RunSettings(
                all,
                has(RunOption.MACHINES) && nemeses.equals(NemesisCatalog.ALL) ? NemesisCatalog.OF_MACHINES : nemeses,
                only);
    }

    /**
     * Returns these settings with one command-line option applied.
     *
     * @throws IllegalArgumentException for an unknown option or an invalid value
     */
    public RunSettings with(String option, String value) {
        return switch (option) {
            case "--nemeses" -> new RunSettings(numbers, NemesisCatalog.named(value), only);
            case "--only" -> withOnly(numbers(value));
            case "--store" -> {
                if (!RunOption.STORES.contains(value)) {
                    throw new IllegalArgumentException("--store takes one of " + RunOption.STORES);
                }
                yield with(RunOption.STORE, RunOption.STORES.indexOf(value));
            }
            default -> with(option, Integer.parseInt(value));
        };
    }

    RunSettings with(String option, int n) {
        for (RunOption setting : RunOption.values()) {
            if (setting.option().equals(option)) {
                return with(setting, n);
            }
        }
        throw new IllegalArgumentException("no option " + option);
    }

    RunSettings with(RunOption setting, int n) {
        TreeMap<RunOption, Integer> more = new TreeMap<>(numbers);
        more.put(setting, n);
        return new RunSettings(more, nemeses, only);
    }

    RunSettings withOnly(SortedSet<Integer> injectionsLeft) {
        return new RunSettings(numbers, nemeses, injectionsLeft);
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
        if (!nemeses.equals(NemesisCatalog.ALL)) {
            out.append(" --nemeses ").append(NemesisCatalog.names(nemeses));
        }
        if (only != null) {
            String listed = only.stream().map(String::valueOf).collect(Collectors.joining(","));
            out.append(" --only ").append(only.isEmpty() ? "none" : listed);
        }
        return out.toString();
    }
}
