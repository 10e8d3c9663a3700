package io.spirula.simulator;

import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The program that simulates monitors: {@code SimulateMonitors [--seed N] [--runs K] [--jobs J] [--keep-going]
 * [--monitors N] [--clients N] [--faults N] [--moves N]} runs K seeds from N on, each with its own schedule. It ends
 * with exit code 1 at the first failure (or continues), and prints the command that repeats it. At the end it prints
 * the number of explored schedules.
 */
public final class SimulateMonitors {
    private SimulateMonitors() {}

    public static void main(String[] args) {
        System.exit(run(List.of(args)));
    }

    /** Runs the monitor simulation with the given command line. Returns the exit code: 1 if a seed failed. */
    public static int run(List<String> words) {
        SeedRunner seeds = SeedRunner.parse(words);
        MonitorWorkload.Settings usual = MonitorWorkload.Settings.DEFAULT;
        var all = new MonitorWorkload.Settings(
                seeds.take("--monitors", usual.monitors()),
                seeds.take("--clients", usual.clients()),
                seeds.take("--faults", usual.faults()),
                seeds.take("--moves", usual.moves()));
        seeds.refuseOthers();
        AtomicLong events = new AtomicLong();
        SeedRunner.Result result = seeds.run(
                seed -> {
                    MonitorWorkload.Summary summary = MonitorWorkload.run(seed, all);
                    events.addAndGet(summary.events());
                    return summary.line();
                },
                seed -> replay(seed, all));
        System.out.println(result.explored() + " schedules explored, " + events
                + " events, after each of them: no two values for one version, no version lost, one leader an epoch at most,"
                + " no read from before what was acknowledged; failed: " + result.failed());
        return result.exitCode();
    }

    /** Returns the command that runs a seed again. */
    public static String replay(long seed, MonitorWorkload.Settings s) {
        return "replay: it/simulator/simulate monitors --seed " + seed + " --monitors " + s.monitors() + " --clients "
                + s.clients() + " --faults " + s.faults() + " --moves " + s.moves();
    }
}
