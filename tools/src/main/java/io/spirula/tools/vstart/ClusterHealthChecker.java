package io.spirula.tools.vstart;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.mgr.plan.ClusterCommand;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Checks the health of a cluster through a client. */
public final class ClusterHealthChecker {
    static final long PAUSE_MILLIS = 100;

    private ClusterHealthChecker() {}

    /**
     * Waits until every OSD is up and in, and the cluster is healthy apart from warnings about pool settings. Returns
     * null on success, or a description of the problem after the timeout {@code most}.
     *
     * @param connect creates a client; if it throws RadosException, it is called again
     * @param check called before every attempt; throws an exception to stop waiting
     */
    public static @Nullable String await(Supplier<Rados> connect, int osds, Duration most, Runnable check) {
        try {
            return poll(connect, most, check, rados -> missing(rados, osds));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException("interrupted while waiting for a cluster", e);
        }
    }

    /** Asks a cluster for a problem until it has none, as {@link #await} does. */
    static @Nullable String poll(
            Supplier<Rados> connect, Duration most, Runnable check, Function<Rados, @Nullable String> problem)
            throws InterruptedException {
        long began = System.nanoTime();
        String last = "no monitor answers";
        while (System.nanoTime() - began < most.toNanos()) {
            check.run();
            try (Rados rados = connect.get()) {
                while (System.nanoTime() - began < most.toNanos()) {
                    check.run();
                    last = problem.apply(rados);
                    if (last == null) {
                        return null;
                    }
                    // A tenth of the time so far, because frequent queries delay a start that is slow already.
                    long tenth = Duration.ofNanos(System.nanoTime() - began).toMillis() / 10;
                    Thread.sleep(Math.clamp(tenth, PAUSE_MILLIS, 10 * PAUSE_MILLIS));
                }
            } catch (RadosException e) {
                last = "no monitor answers: " + e.getMessage();
                Thread.sleep(PAUSE_MILLIS);
            }
        }
        return last;
    }

    /**
     * Returns a description of the problem that prevents a cluster with this number of OSDs from being healthy, or
     * null.
     */
    static @Nullable String missing(Rados rados, int osds) {
        JsonNode status = ClusterCommand.of("status").ask(rados);
        JsonNode map = status.path("osdmap");
        int up = map.path("num_up_osds").asInt();
        int in = map.path("num_in_osds").asInt();
        if (up < osds || in < osds) {
            return up + " of " + osds + " OSDs are up, " + in + " in";
        }
        List<String> troubles = new ArrayList<>();
        status.path("health").path("checks").properties().forEach(check -> {
            // The settings of pools do not affect whether the cluster works.
            if (!check.getKey().startsWith("POOL_")) {
                troubles.add(check.getKey() + ": "
                        + check.getValue().path("summary").path("message").asText());
            }
        });
        for (JsonNode state : status.path("pgmap").path("pgs_by_state")) {
            if (!state.path("state_name").asText().equals("active+clean")) {
                troubles.add(state.path("count").asInt() + " placement groups are "
                        + state.path("state_name").asText());
            }
        }
        return troubles.isEmpty() ? null : String.join(", ", troubles);
    }
}
