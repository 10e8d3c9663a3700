package io.spirula.tools.deploy;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import io.spirula.mgr.plan.ClusterState;
import io.spirula.mgr.plan.MonitorPlan;
import io.spirula.mgr.plan.Overview;
import io.spirula.mgr.plan.RecordJson;
import java.io.PrintStream;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The cluster that {@code spirula} gives its orders to.
 *
 * @param isDryRun whether the manager only checks the orders, and waits are only printed
 */
record Deployment(RadosCommandClient cluster, PrintStream out, boolean isDryRun) {
    /** The time for which a command follows a job that moves data. */
    static final Duration DRAIN = Duration.ofDays(30);

    static final Duration START = Duration.ofMinutes(5);

    /** The records with the addresses of the hosts on which release 0.2 has set up separate daemons. */
    static final String SEPARATE_HOSTS = "spirula/host/";

    private static final Duration BRIEF_REFUSAL = Duration.ofMinutes(1);
    private static final Duration POLL = Duration.ofMillis(500);
    private static final Duration REPORT_PERIOD = Duration.ofSeconds(15);

    /** Runs a command's steps, and ends with the {@link ClusterComparison}. */
    void perform(Consumer<Deployment> steps) {
        steps.accept(this);
        if (isDryRun) {
            out.println("This was a dry run, and nothing was changed. At present:");
        }
        ClusterComparison.print(this);
    }

    /** Gives the manager an order, and returns its answer. Names and values of the arguments alternate. */
    String order(String prefix, Object... namesAndValues) {
        Map<String, Object> arguments =
                new LinkedHashMap<>(ClusterCommand.of(prefix, namesAndValues).arguments());
        if (isDryRun) {
            arguments.put("dry_run", true);
        }
        return ask(prefix, arguments).asText().strip();
    }

    /** Prints the answer to an order. */
    void tell(String answer) {
        out.println(isDryRun ? "The manager would accept that: " + answer : answer);
    }

    /** Runs a command, and repeats it while the manager is changing or has yet to hear from the OSDs. */
    JsonNode ask(String prefix, Map<String, Object> arguments) {
        long deadline = System.nanoTime() + BRIEF_REFUSAL.toNanos();
        while (true) {
            try {
                return cluster.run(prefix, arguments);
            } catch (DeployException e) {
                if (e.errno != Errno.EAGAIN || System.nanoTime() - deadline > 0) {
                    throw e;
                }
                pause();
            }
        }
    }

    Overview overview() {
        try {
            return RecordJson.decode(
                            Overview.class, ask("orch describe", Map.of()).toString())
                    .orElseThrow(
                            () -> new DeployException("the manager has another release: use the program of its host"));
        } catch (DeployException e) {
            throw e.errno == Errno.EINVAL
                    ? new DeployException(
                            "the manager has release 0.2: install this package on one host after the other, see docs/operate/upgrade.md")
                    : e;
        }
    }

    /** Returns the overview once every server that runs has reported to the manager. */
    Overview completeOverview() {
        Overview overview = overview();
        while (!overview.isComplete() && overview.hosts().stream().anyMatch(host -> host.report() == null)) {
            pause();
            overview = overview();
        }
        return overview;
    }

    Overview.Host host(String name) {
        return overview()
                .host(name)
                .orElseThrow(() -> new DeployException(name + " has no server that the manager knows"));
    }

    ClusterState state() {
        try {
            return Futures.await(ClusterState.read(cluster.connected().async()));
        } catch (RadosException e) {
            cluster.close();
            throw new DeployException("no monitor answers: " + e.getMessage());
        }
    }

    /** Returns the config-key entries with a prefix, by the rest of their names. */
    SortedMap<String, String> values(String prefix) {
        SortedMap<String, String> values = new TreeMap<>();
        cluster.run("config-key dump", Map.of("key", prefix))
                .forEachEntry((key, value) -> values.put(key.substring(prefix.length()), value.asText()));
        return values;
    }

    Stream<JsonNode> osdEntries() {
        return cluster.run("osd dump").path("osds").valueStream();
    }

    static boolean isUp(JsonNode osdEntry) {
        return osdEntry.path("up").asInt() == 1;
    }

    /**
     * Polls {@code problem} until it returns null, and prints it as progress when it changes. A dry run does not wait.
     *
     * @param what the awaited state, for the message
     * @throws DeployException with the last problem, after {@code timeout}
     */
    void await(String what, Duration timeout, Supplier<@Nullable String> problem) {
        if (isDryRun) {
            out.println("would wait until " + what);
            return;
        }
        long began = System.nanoTime();
        long nextReport = began + POLL.multipliedBy(4).toNanos();
        String last = "";
        while (true) {
            String now;
            try {
                now = problem.get();
            } catch (DeployException e) {
                now = String.valueOf(e.getMessage());
            }
            if (now == null) {
                return;
            }
            if (System.nanoTime() - began > timeout.toNanos()) {
                throw new DeployException(
                        "gave up after " + timeout.toSeconds() + " s of waiting until " + what + ": " + now);
            }
            if (!now.isEmpty() && !now.equals(last) && System.nanoTime() - nextReport > 0) {
                out.println("waiting until " + what + ": " + now);
                last = now;
                nextReport = System.nanoTime() + REPORT_PERIOD.toNanos();
            }
            pause();
        }
    }

    /** Waits until the monitors that the plan wants are in the quorum. */
    void awaitMonitors() {
        await("the monitors are in their places", START, () -> {
            ClusterState state = state();
            MonitorPlan plan = MonitorPlan.of(state);
            // The plan waits while a host is in maintenance.
            return plan.addition()
                    .filter(_ -> state.maintenances().isEmpty())
                    .map(name -> "mon." + name + " has yet to join")
                    .orElse(null);
        });
    }

    /** Waits until a host's server has sent a newer report than this one, or counts as offline. */
    void awaitNextReport(Overview.Host last) {
        new Deployment(cluster, out, false)
                .await(
                        last.name() + " has reported",
                        START,
                        () -> Objects.equals(last.report(), host(last.name()).report()) ? "" : null);
    }

    private static void pause() {
        try {
            Thread.sleep(POLL);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new DeployException("interrupted; run the same command again to follow the job");
        }
    }
}
