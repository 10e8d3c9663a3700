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
final class CrashFaults {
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

    private static final Duration POLL_INTERVAL = Duration.ofMillis(4);
    private static final int MAX_POLLS = 4_000;

    private CrashFaults() {}

    /** Crashes one OSD at any moment. It restarts immediately, or so late that it is marked down. */
    static void osd(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        context.note("osd." + osd.id() + " crashes");
        osd.crash();
        context.healAfter(FaultContext.randomDuration(random, 60), () -> {
            context.note("osd." + osd.id() + " starts");
            osd.restart();
        });
    }

    /** Crashes a client with requests in progress. */
    static void client(FaultContext context, RandomGenerator random) {
        FaultContext.CrashableClient client = context.anyClient(random);
        context.note(client.host() + " crashes");
        client.crash();
        context.healAfter(FaultContext.randomDuration(random, 10), client::restart);
    }

    /** Crashes a monitor, in half of the cases the leader, at any moment or right after a durable write. */
    static void monitor(FaultContext context, RandomGenerator random) {
        List<SimMonitor> all = context.cluster().monitors();
        SimMonitor monitor = random.nextBoolean() ? context.cluster().leader() : all.get(random.nextInt(all.size()));
        Duration away = FaultContext.randomDuration(random, 20);
        if (random.nextBoolean()) {
            crash(context, monitor, away);
            return;
        }
        monitor.afterWrites(random.nextInt(1, 8), () -> crash(context, monitor, away));
        context.healAfter(Duration.ofSeconds(20), () -> monitor.afterWrite(() -> {}));
    }

    private static void crash(FaultContext context, SimMonitor monitor, Duration away) {
        context.note("mon." + monitor.name() + " crashes");
        monitor.afterWrite(() -> {});
        monitor.crash();
        context.healAfter(away, monitor::restart);
    }

    /**
     * Cuts the power: all daemons and some clients crash at once and return together, except for one OSD that may be
     * late.
     */
    static void everything(FaultContext context, RandomGenerator random) {
        context.note("the power fails");
        SimOsd late = context.anyOsd(random);
        List<? extends FaultContext.CrashableClient> some =
                context.clients().stream().filter(c -> random.nextInt(3) == 0).toList();
        context.cluster().crash();
        some.forEach(FaultContext.CrashableClient::crash);
        boolean isLate = random.nextBoolean();
        context.healAfter(Duration.ofMillis(random.nextInt(2_000)), () -> {
            context.note("the power is back");
            context.cluster().restart(isLate ? Set.of(late) : Set.of());
            some.forEach(FaultContext.CrashableClient::restart);
        });
        context.healAfter(FaultContext.randomDuration(random, 60), late::restart);
    }

    /**
     * Crashes an OSD right before or right after one of its next writes becomes durable, and sometimes again while it
     * starts.
     */
    static void atWrite(FaultContext context, RandomGenerator random) {
        arm(context, context.anyOsd(random), random, random.nextInt(1, 4));
    }

    private static void arm(FaultContext context, SimOsd osd, RandomGenerator random, int times) {
        int[] left = {random.nextInt(1, MOST_WRITES)};
        boolean before = random.nextBoolean();
        Duration away = FaultContext.randomDuration(random, 20);
        Runnable fall = () -> {
            if (--left[0] == 0) {
                context.note("osd." + osd.id() + " crashes right " + (before ? "before" : "after") + " a write");
                disarm(osd);
                osd.crash();
                context.healAfter(away, () -> {
                    if (times > 1) {
                        arm(context, osd, random, times - 1);
                    }
                    osd.restart();
                });
            }
        };
        osd.aroundWrites(before ? fall : () -> {}, before ? () -> {} : fall);
        context.healAfter(Duration.ofSeconds(30), () -> {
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
    static void inState(FaultContext context, RandomGenerator random) {
        String state = STATES.get(random.nextInt(STATES.size()));
        Duration into = Duration.ofMillis(random.nextInt(6));
        Duration away = FaultContext.randomDuration(random, 30);
        boolean another = random.nextInt(3) == 0;
        int shift = random.nextInt(context.osds().size());
        AdminCommandFaults.markDown(context, random); // to cause some activity
        Consumer<SimOsd> crash = osd -> {
            SimOsd victim = another
                    ? context.osds().get((osd.id() + shift) % context.osds().size())
                    : osd;
            context.note("osd." + victim.id() + " crashes, osd." + osd.id() + " is " + state);
            context.crashFor(victim, away);
        };
        watch(context, MAX_POLLS, state, osd -> context.later(into, () -> crash.accept(osd)));
    }

    private static void watch(FaultContext context, int polls, String state, Consumer<SimOsd> then) {
        for (SimOsd osd : context.osds()) {
            if (osd.pgs().stream().anyMatch(pg -> pg.state().cephName().contains(state))) {
                then.accept(osd);
                return;
            }
        }
        if (polls > 0) {
            context.later(POLL_INTERVAL, () -> watch(context, polls - 1, state, then));
        }
    }

    /**
     * Crashes the OSDs of a PG in turns, to test that peering does not accept stale data. One OSD crashes while the
     * remaining OSDs accept writes. Then the remaining OSDs crash, and the stale OSD restarts, alone or with
     * replacement OSDs. The stale OSD must not treat its data as complete.
     */
    static void alternately(FaultContext context, RandomGenerator random) {
        OsdMap map = context.cluster().osdMap();
        PgId pg = context.anyPg(random);
        if (pg == null) {
            return;
        }
        List<Integer> members = new ArrayList<>(map.pgToUpActing(pg).acting());
        Collections.shuffle(members, random);
        List<SimOsd> osds = members.stream()
                .filter(osd -> osd >= 0 && osd < context.osds().size())
                .map(context.osds()::get)
                .toList();
        if (osds.size() < 2) {
            return;
        }
        SimOsd first = osds.getFirst();
        List<SimOsd> others = osds.subList(1, osds.size());
        Duration turn = Duration.ofMillis(random.nextInt(500, 5_000));
        Duration alone = Duration.ofMillis(random.nextInt(1_000, 9_000));
        Duration between = Duration.ofMillis(random.nextInt(200));
        context.note("osd." + first.id() + " is gone for " + turn + ", and then the others of " + pg + " for " + alone);
        context.postponeHealing(turn.plus(alone).plus(between.multipliedBy(osds.size())));
        first.crash();
        context.startBursts();
        context.later(turn.dividedBy(2), context::startBursts);
        boolean replaced = random.nextBoolean();
        context.healAfter(turn, () -> {
            if (replaced) {
                DataMovementFaults.markOut(context, others.stream().map(SimOsd::id), alone);
            }
            Duration wait = Duration.ZERO;
            for (SimOsd other : others) {
                context.later(wait, () -> context.crashFor(other, alone));
                wait = wait.plus(between);
            }
            context.healAfter(wait, first::restart);
        });
    }
}
