package io.spirula.simulator.nemesis;

import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.PgId;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** The faults that crash OSDs, monitors and clients. */
final class Crashes {
    private static final int MOST_WRITES = 12;
    private static final List<String> STATES = List.of(
            "GetInfo",
            "GetLog",
            "GetMissing",
            "WaitUpThru",
            "WaitActingChange",
            "Activating",
            "Recovering",
            "Backfilling",
            "RepRecovering");

    private static final Duration BETWEEN_GLANCES = Duration.ofMillis(4);
    private static final int MOST_GLANCES = 4_000;

    private Crashes() {}

    /** Crashes one OSD at any moment. It restarts immediately, or so late that it is marked down. */
    static void osd(Stage stage, RandomGenerator random) {
        SimOsd osd = stage.anyOsd(random);
        stage.note("osd." + osd.id() + " crashes");
        osd.crash();
        stage.trouble(Stage.aWhile(random, 60), () -> {
            stage.note("osd." + osd.id() + " starts");
            osd.restart();
        });
    }

    /** Crashes a client with requests in progress. */
    static void client(Stage stage, RandomGenerator random) {
        Stage.Client client = stage.anyClient(random);
        stage.note(client.host() + " crashes");
        client.crash();
        stage.trouble(Stage.aWhile(random, 10), client::restart);
    }

    /** Crashes a monitor, in half of the cases the leader, at any moment or right after a durable write. */
    static void monitor(Stage stage, RandomGenerator random) {
        List<SimMonitor> all = stage.cluster().monitors();
        SimMonitor monitor = random.nextBoolean() ? stage.cluster().leader() : all.get(random.nextInt(all.size()));
        Duration away = Stage.aWhile(random, 20);
        if (random.nextBoolean()) {
            crash(stage, monitor, away);
            return;
        }
        monitor.afterWrites(random.nextInt(1, 8), () -> crash(stage, monitor, away));
        stage.trouble(Duration.ofSeconds(20), () -> monitor.afterWrite(() -> {}));
    }

    private static void crash(Stage stage, SimMonitor monitor, Duration away) {
        stage.note("mon." + monitor.name() + " crashes");
        monitor.afterWrite(() -> {});
        monitor.crash();
        stage.trouble(away, monitor::restart);
    }

    /**
     * Cuts the power: all daemons and some clients crash at once and return together, except for one OSD that may be
     * late.
     */
    static void everything(Stage stage, RandomGenerator random) {
        stage.note("the power fails");
        SimOsd late = stage.anyOsd(random);
        List<? extends Stage.Client> some =
                stage.clients().stream().filter(c -> random.nextInt(3) == 0).toList();
        stage.cluster().crash();
        some.forEach(Stage.Client::crash);
        boolean isLate = random.nextBoolean();
        stage.trouble(Duration.ofMillis(random.nextInt(2_000)), () -> {
            stage.note("the power is back");
            stage.cluster().restart(isLate ? Set.of(late) : Set.of());
            some.forEach(Stage.Client::restart);
        });
        stage.trouble(Stage.aWhile(random, 60), late::restart);
    }

    /**
     * Crashes an OSD right before or right after one of its next writes becomes durable, and sometimes again while it
     * starts.
     */
    static void atWrite(Stage stage, RandomGenerator random) {
        arm(stage, stage.anyOsd(random), random, random.nextInt(1, 4));
    }

    private static void arm(Stage stage, SimOsd osd, RandomGenerator random, int times) {
        int[] left = {random.nextInt(1, MOST_WRITES)};
        boolean before = random.nextBoolean();
        Duration away = Stage.aWhile(random, 20);
        Runnable fall = () -> {
            if (--left[0] == 0) {
                stage.note("osd." + osd.id() + " crashes right " + (before ? "before" : "after") + " a write");
                disarm(osd);
                osd.crash();
                stage.trouble(away, () -> {
                    if (times > 1) {
                        arm(stage, osd, random, times - 1);
                    }
                    osd.restart();
                });
            }
        };
        osd.aroundWrites(before ? fall : () -> {}, before ? () -> {} : fall);
        stage.trouble(Duration.ofSeconds(30), () -> {
            if (left[0] > 0) {
                disarm(osd);
            }
        });
    }

    private static void disarm(SimOsd osd) {
        osd.aroundWrites(() -> {}, () -> {});
    }

    /**
     * Crashes an OSD while one of its PGs is in a short-lived state, such as peering or recovering, after an OSD was
     * marked down.
     */
    static void inState(Stage stage, RandomGenerator random) {
        String state = STATES.get(random.nextInt(STATES.size()));
        Duration into = Duration.ofMillis(random.nextInt(6));
        Duration away = Stage.aWhile(random, 30);
        boolean another = random.nextInt(3) == 0;
        int shift = random.nextInt(stage.osds().size());
        OperatorActions.markDown(stage, random); // to cause some activity
        Consumer<SimOsd> crash = osd -> {
            SimOsd victim =
                    another ? stage.osds().get((osd.id() + shift) % stage.osds().size()) : osd;
            stage.note("osd." + victim.id() + " crashes, osd." + osd.id() + " is " + state);
            stage.crashFor(victim, away);
        };
        watch(stage, MOST_GLANCES, state, osd -> stage.later(into, () -> crash.accept(osd)));
    }

    private static void watch(Stage stage, int glances, String state, Consumer<SimOsd> then) {
        for (SimOsd osd : stage.osds()) {
            if (osd.groups().stream().anyMatch(pg -> pg.state().cephName().contains(state))) {
                then.accept(osd);
                return;
            }
        }
        if (glances > 0) {
            stage.later(BETWEEN_GLANCES, () -> watch(stage, glances - 1, state, then));
        }
    }

    /**
     * Crashes the OSDs of a PG alternately: first one, while the others accept writes; then the others, while the first
     * one restarts alone, or with OSDs that replace the others. The first one must not treat its stale data as
     * complete.
     */
    static void inTurns(Stage stage, RandomGenerator random) {
        OsdMap map = stage.cluster().osdMap();
        PgId pg = stage.anyGroup(random);
        if (pg == null) {
            return;
        }
        List<Integer> members = new ArrayList<>(map.pgToUpActing(pg).acting());
        Collections.shuffle(members, random);
        List<SimOsd> osds = members.stream()
                .filter(osd -> osd >= 0 && osd < stage.osds().size())
                .map(stage.osds()::get)
                .toList();
        if (osds.size() < 2) {
            return;
        }
        SimOsd first = osds.getFirst();
        List<SimOsd> others = osds.subList(1, osds.size());
        Duration turn = Duration.ofMillis(random.nextInt(500, 5_000));
        Duration alone = Duration.ofMillis(random.nextInt(1_000, 9_000));
        Duration between = Duration.ofMillis(random.nextInt(200));
        stage.note("osd." + first.id() + " is gone for " + turn + ", and then the others of " + pg + " for " + alone);
        stage.letLast(turn.plus(alone).plus(between.multipliedBy(osds.size())));
        first.crash();
        stage.hurry();
        stage.later(turn.dividedBy(2), stage::hurry);
        boolean replaced = random.nextBoolean();
        stage.trouble(turn, () -> {
            if (replaced) {
                DataMoves.markOut(stage, others.stream().map(SimOsd::id), alone);
            }
            Duration wait = Duration.ZERO;
            for (SimOsd other : others) {
                stage.later(wait, () -> stage.crashFor(other, alone));
                wait = wait.plus(between);
            }
            stage.trouble(wait, first::restart);
        });
    }
}
