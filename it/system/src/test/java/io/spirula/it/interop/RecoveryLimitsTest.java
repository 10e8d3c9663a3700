package io.spirula.it.interop;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests upstream Ceph's commands and options for recovery and backfill, which must take effect immediately. A pause of
 * ten minutes after each object provides the time to observe the state.
 */
@SystemTest
@Tag(Tier.Nightly.MOVES)
class RecoveryLimitsTest {
    private static final int OSDS = 4;
    private static final int OBJECTS = 160;
    private static final String MOVING = "(?s).*(recovering|backfilling).*";

    /** The ways to change an option of running OSDs. */
    private enum OptionChangeMethod {
        CONFIG_SET,
        TELL,
        INJECTARGS,
        ADMIN_SOCKET;

        void set(ClusterAdmin operator, String option, String value) {
            if (this == CONFIG_SET) {
                operator.ceph("config set osd " + option + " " + value);
                return;
            }
            for (int osd = 0; osd < OSDS; osd++) {
                operator.ceph(
                        switch (this) {
                            case TELL -> "tell osd." + osd + " config set " + option + " " + value;
                            case INJECTARGS -> "tell osd." + osd + " injectargs --" + option + "=" + value;
                            case ADMIN_SOCKET -> "daemon osd." + osd + " config set " + option + " " + value;
                            case CONFIG_SET -> throw new IllegalStateException();
                        });
            }
        }
    }

    @BeforeAll
    static void upstream() {
        UpstreamCeph.require();
    }

    /** Creates two pools. One recovers by its logs; the other needs backfill, because its logs are too short. */
    private static void createPools(ClusterAdmin operator) {
        operator.createPool("logs", 8, 2, 1);
        operator.writeObjects("logs", OBJECTS);
        operator.createPool("scans", 8, 2, 1);
        operator.ceph("osd pool set scans recovery_priority 7");
        for (String limit : List.of("osd_min_pg_log_entries", "osd_max_pg_log_entries", "osd_pg_log_trim_min")) {
            operator.configure("osd", limit, 1);
        }
        operator.configure("osd", "osd_target_pg_log_entries_per_osd", 0);
        operator.writeObjects("scans", OBJECTS);
    }

    private static long moving(ClusterAdmin operator) {
        return operator.states().values().stream()
                .filter(s -> s.matches(MOVING))
                .count();
    }

    private static String aWaitingPg(ClusterAdmin operator, String forWhat) {
        return operator.states().entrySet().stream()
                .filter(e -> e.getValue().contains(forWhat + "_wait"))
                .findFirst()
                .orElseThrow()
                .getKey();
    }

    private static List<Integer> priorities(ClusterAdmin operator, int pool) {
        List<Integer> priorities = new ArrayList<>();
        for (int osd = 0; osd < OSDS; osd++) {
            JsonNode places = operator.json("daemon osd." + osd + " dump_recovery_reservations")
                    .path("local_reservations");
            for (JsonNode place : places.path("in_progress")) {
                add(place, pool, priorities);
            }
            for (JsonNode queue : places.path("queues")) {
                queue.path("items").forEach(place -> add(place, pool, priorities));
            }
        }
        return priorities;
    }

    private static void add(JsonNode place, int pool, List<Integer> priorities) {
        if (place.path("item").asText().startsWith(pool + ".")) {
            priorities.add(place.path("prio").asInt());
        }
    }

    @Test
    void optionChangesAffectRunningRecoveryImmediately() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--osds", Integer.toString(OSDS))) {
            ClusterAdmin operator = new ClusterAdmin(cluster);
            createPools(operator);
            operator.awaitClean();

            OptionChangeMethod.CONFIG_SET.set(operator, "osd_recovery_sleep", "600");
            OptionChangeMethod.CONFIG_SET.set(operator, "osd_max_backfills", "1");
            operator.ceph("osd out 3");
            Await.that("copying", () -> cluster.ceph("pg stat"), s -> s.matches(MOVING));
            awaitPeered(operator);
            placesAndPriorities(operator);
            progress(operator);
            OptionChangeMethod.CONFIG_SET.set(operator, "osd_recovery_sleep", "0");
            operator.awaitClean();
            Await.that(
                    "an end of the progress",
                    () -> operator.json("progress json").path("completed").toString(),
                    done -> done.contains("Rebalancing after osd.3 marked out"));

            boolean in = false;
            for (OptionChangeMethod way :
                    List.of(OptionChangeMethod.TELL, OptionChangeMethod.INJECTARGS, OptionChangeMethod.ADMIN_SOCKET)) {
                way.set(operator, "osd_recovery_sleep", "600");
                operator.ceph(in ? "osd out 3" : "osd in 3");
                in = !in;
                Await.that("copying", () -> cluster.ceph("pg stat"), s -> s.matches(MOVING));
                Await.that(
                        "the option reported",
                        () -> cluster.ceph("config show osd.1 -f json"),
                        s -> s.contains("600.000000"));
                way.set(operator, "osd_recovery_sleep", "0");
                operator.awaitClean();
            }
            OptionChangeMethod.TELL.set(operator, "debug_osd", "20");
            operator.ceph("osd out 3");
            operator.awaitClean();
            assertThat(cluster.directory().resolve("log/osd.0.log")).content().contains("DEBUG PeeringDriver");
            OptionChangeMethod.TELL.set(operator, "debug_osd", "1");
            flags(operator);
            operator.verifyObjects("logs");
            operator.verifyObjects("scans");
        }
    }

    /** Waits until the placement groups have reported that they peered, and some of each pool wait for a place. */
    private static void awaitPeered(ClusterAdmin operator) {
        Await.that(
                "peered",
                () -> operator.states().toString(),
                s -> s.contains("recovery_wait") && s.contains("backfill_wait") && !s.contains("peering"));
    }

    private static void placesAndPriorities(ClusterAdmin operator) {
        assertThat(moving(operator)).as("a place at each OSD").isBetween(1L, (long) OSDS);
        assertThat(priorities(operator, 1)).isNotEmpty().containsOnly(180);
        assertThat(priorities(operator, 2))
                .isNotEmpty()
                .containsOnly(107); // The priority is the sum of the one for misplaced objects and the pool's own.
        String waiting = aWaitingPg(operator, "recovery");
        assertThat(operator.explain(waiting)).contains("'ceph pg force-recovery " + waiting + "' gives it priority");
        operator.ceph("pg force-recovery " + waiting);
        operator.await(waiting, "recovering", s -> s.contains("recovering+forced_recovery"));
        operator.ceph("pg cancel-force-recovery " + waiting);
        operator.await(waiting, "as the others", s -> !s.contains("forced"));
        String scanning = aWaitingPg(operator, "backfill");
        operator.ceph("pg force-backfill " + scanning);
        operator.await(scanning, "backfilling", s -> s.contains("backfilling+forced_backfill"));
        operator.ceph("pg cancel-force-backfill " + scanning);
        operator.await(scanning, "as the others", s -> !s.contains("forced"));
        OptionChangeMethod.CONFIG_SET.set(operator, "osd_max_backfills", "8");
        Await.that("more at a time", () -> Long.toString(moving(operator)), n -> Long.parseLong(n) > OSDS);
        assertThat(operator.ceph("pg stat")).contains("objects misplaced");
    }

    private static void progress(ClusterAdmin operator) {
        Await.that(
                "the events of what goes on",
                () -> operator.json("progress json").path("events").toString(),
                said -> said.contains("Rebalancing after osd.3 marked out") && said.contains("Global Recovery Event"));
        JsonNode events = operator.json("progress json").path("events");
        for (JsonNode event : events) {
            assertThat(event.path("progress").asDouble()).isBetween(0.0, 0.9);
        }
        assertThat(operator.ceph("-s")).contains("Global Recovery Event");
    }

    private static void flags(ClusterAdmin operator) {
        operator.ceph("osd set norecover");
        operator.ceph("osd set nobackfill");
        operator.ceph("osd in 3");
        operator.await("1.0", "waiting or in place", s -> !s.isEmpty());
        String logs = Await.that(
                "a group that is to recover", () -> first(operator, 1, "recover"), found -> !found.isEmpty());
        String scans =
                Await.that("a group that is to be backfilled", () -> first(operator, 2, "backfill"), f -> !f.isEmpty());
        assertThat(operator.explain(logs)).contains("while the flag norecover is set");
        assertThat(operator.explain(scans)).contains("while the flag nobackfill is set");
        operator.ceph("osd unset norecover");
        Await.that("recovered", () -> first(operator, 1, "recover"), String::isEmpty);
        operator.ceph("osd set norebalance");
        operator.ceph("osd unset nobackfill");
        assertThat(operator.explain(scans)).contains("while the flag norebalance is set");
        operator.ceph("osd unset norebalance");
        operator.awaitClean();
    }

    private static String first(ClusterAdmin operator, int pool, String state) {
        return operator.states().entrySet().stream()
                .filter(e -> e.getKey().startsWith(pool + ".") && e.getValue().contains(state))
                .map(e -> e.getKey())
                .findFirst()
                .orElse("");
    }

    private static int inFlight(ClusterAdmin operator) {
        return operator.json("daemon osd.0 query 1.0")
                .findPath("recovery_progress")
                .path("recovering")
                .size();
    }

    /** Suspends the OSD that receives the objects, so that the operations stay in progress. */
    @Test
    void moreObjectsAreInFlightOnceTheLimitIsRaised() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--osds", "2")) {
            ClusterAdmin operator = new ClusterAdmin(cluster);
            operator.ceph("osd set-require-min-compat-client luminous");
            operator.createPool("one", 1, 2, 1);
            operator.ceph("osd pg-upmap 1.0 0 1");
            operator.awaitClean();
            operator.kill(1);
            operator.writeObjects("one", 60);
            OptionChangeMethod.CONFIG_SET.set(operator, "osd_recovery_max_active", "1");
            OptionChangeMethod.CONFIG_SET.set(operator, "osd_recovery_sleep", "600");
            operator.start(1);
            operator.await("1.0", "recovering", s -> s.contains("recovering"));
            operator.ceph("osd set nodown");
            cluster.signal("osd.1", "STOP");
            OptionChangeMethod.CONFIG_SET.set(operator, "osd_recovery_sleep", "0");
            Await.that("one in flight", () -> "" + inFlight(operator), "1"::equals);
            OptionChangeMethod.CONFIG_SET.set(operator, "osd_recovery_max_active", "5");
            Await.that("five in flight", () -> "" + inFlight(operator), "5"::equals);
            operator.ceph("tell osd.0 config set osd_recovery_max_active 7");
            Await.that("seven in flight", () -> "" + inFlight(operator), "7"::equals);
            cluster.signal("osd.1", "CONT");
            operator.awaitClean();
            operator.verifyObjects("one");
        }
    }
}
