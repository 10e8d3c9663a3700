package io.spirula.simulator;

import static java.util.Objects.requireNonNullElse;

import java.util.ArrayList;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongFunction;

/**
 * The command line of a simulator program, and the loop that runs its range of seeds, each in one thread.
 *
 * @param seed the first seed
 * @param jobs the number of seeds that run in parallel
 * @param keepGoing whether to continue after a failure
 * @param options the program's own options with their values ("true" for a flag), in the given order
 */
public record SeedRunner(long seed, int runs, int jobs, boolean keepGoing, Map<String, String> options) {
    /** The number of runs, and the seeds that failed. */
    public record Result(long explored, List<Long> failed) {
        public int exitCode() {
            return failed.isEmpty() ? 0 : 1;
        }
    }

    /**
     * Parses {@code --seed N --runs K --jobs J --keep-going} and the program's own options.
     *
     * @param flags the program's own options without a value
     * @throws IllegalArgumentException if an option lacks its value
     */
    public static SeedRunner parse(List<String> words, String... flags) {
        Map<String, String> options = new LinkedHashMap<>();
        for (Iterator<String> rest = words.iterator(); rest.hasNext(); ) {
            String option = rest.next();
            boolean isFlag = option.equals("--keep-going") || List.of(flags).contains(option);
            if (!isFlag && !rest.hasNext()) {
                throw new IllegalArgumentException(option + " needs a value");
            }
            options.put(option, isFlag ? "true" : rest.next());
        }
        return new SeedRunner(
                Long.parseLong(requireNonNullElse(options.remove("--seed"), "1")),
                Integer.parseInt(requireNonNullElse(options.remove("--runs"), "1")),
                Integer.parseInt(requireNonNullElse(options.remove("--jobs"), "1")),
                options.remove("--keep-going") != null,
                options);
    }

    /** Consumes a numeric command-line option and returns its value, or {@code otherwise} if it was not given. */
    public int take(String option, int otherwise) {
        String value = options.remove(option);
        return value == null ? otherwise : Integer.parseInt(value);
    }

    /**
     * Checks that the program has consumed all command-line options.
     *
     * @throws IllegalArgumentException if an unknown option remains
     */
    public void refuseOthers() {
        if (!options.isEmpty()) {
            throw new IllegalArgumentException("no option " + String.join(", ", options.keySet()));
        }
    }

    /**
     * Runs the seeds and prints each one's result. With several jobs, both functions are called from several threads.
     *
     * @param simulation runs a seed and returns its summary; may throw SimulationFailure
     * @param replay returns the command that runs a failed seed again
     */
    public Result run(LongFunction<?> simulation, LongFunction<String> replay) {
        Set<Long> failed = new ConcurrentSkipListSet<>();
        AtomicLong next = new AtomicLong(seed);
        Runnable worker = () -> {
            for (long s = next.getAndIncrement(); s < seed + runs; s = next.getAndIncrement()) {
                if (!one(s, simulation, replay)) {
                    failed.add(s);
                    if (!keepGoing) {
                        next.set(seed + runs);
                    }
                }
            }
        };
        List<CompletableFuture<Void>> others = new ArrayList<>();
        for (int i = 1; i < jobs; i++) {
            others.add(CompletableFuture.runAsync(worker, Thread.ofPlatform()::start));
        }
        worker.run();
        others.forEach(CompletableFuture::join); // rethrows the exception of a failed worker thread
        long explored = keepGoing || failed.isEmpty() ? runs : Collections.max(failed) - seed + 1;
        return new Result(explored, List.copyOf(failed));
    }

    private static boolean one(long seed, LongFunction<?> simulation, LongFunction<String> replay) {
        try {
            String line = simulation.apply(seed).toString();
            if (!line.isEmpty()) {
                System.out.println(line);
            }
            return true;
        } catch (SimulationFailure e) {
            StringBuilder out = new StringBuilder("seed " + seed + " FAILED: " + e.getMessage() + "\n");
            Throwable cause = e.getCause();
            if (cause != null) {
                out.append(cause).append('\n');
                for (StackTraceElement frame : cause.getStackTrace()) {
                    out.append("    at ").append(frame).append('\n');
                }
            }
            System.out.println(out + replay.apply(seed));
            return false;
        }
    }
}
