package io.spirula.simulator.nemesis;

import io.spirula.common.maps.UpActing;
import io.spirula.osd.peering.PeeringState;
import io.spirula.simulator.SimHost;
import io.spirula.simulator.SimMonitor;
import io.spirula.simulator.SimNetwork;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/**
 * The faults of whole machines. Machine n has monitor n, and the OSDs of CRUSH host n; one without OSDs is a witness.
 * If there is only one host, half of its disks stand for a machine.
 */
final class MachineFaults {
    /** The time after which the others have noticed a silent machine, and have peered without it. */
    private static final Duration NOTICED = Duration.ofSeconds(18);

    /** The time in which the OSDs of a machine boot. */
    private static final Duration RETURN = Duration.ofSeconds(14);

    private static final Duration POLL_INTERVAL = Duration.ofMillis(2);
    private static final int BURSTS = 6;

    private record Machine(FaultContext context, int number, List<SimOsd> osds, SimMonitor monitor) {
        static Machine of(FaultContext context, int number) {
            boolean isOnlyHost =
                    context.osds().stream().map(SimOsd::crushHost).distinct().count() == 1;
            List<SimOsd> osds = context.osds().stream()
                    .filter(osd -> isOnlyHost
                            ? osd.id() / 2 == number
                            : osd.crushHost().equals("host" + number))
                    .toList();
            return new Machine(
                    context, number, osds, context.cluster().monitors().get(number));
        }

        List<SimHost> hosts() {
            return Stream.concat(osds.stream().map(SimOsd::host), Stream.of(monitor.host()))
                    .toList();
        }

        /** Crashes all daemons, unless that {@linkplain FaultContext#allowsOutages is unfair} by now. */
        void switchOff(Duration span) {
            if (context.allowsOutages()) {
                context.note("machine " + number + " is off for " + span);
                osds.forEach(osd -> context.crashFor(osd, span));
                monitor.crash();
                context.healAfter(span, monitor::restart);
            }
        }
    }

    private MachineFaults() {}

    private static Machine any(FaultContext context, RandomGenerator random) {
        return Machine.of(context, random.nextInt(context.cluster().monitors().size()));
    }

    private static void keepClientsBusy(FaultContext context, RandomGenerator random, Duration span) {
        context.postponeHealing(span);
        for (int i = 0; i < BURSTS; i++) {
            context.later(Duration.ofMillis(random.nextLong(span.toMillis())), context::startBursts);
        }
    }

    /** Switches a machine off. Sometimes a further disk fails before it returns. */
    static void reboot(FaultContext context, RandomGenerator random) {
        Duration span = Duration.ofMillis(random.nextInt(2_000, 14_000));
        any(context, random).switchOff(span);
        keepClientsBusy(context, random, span);
        SimOsd further = context.anyOsd(random);
        Duration away = FaultContext.randomDuration(random, 20);
        if (random.nextInt(3) == 0) {
            context.later(span.dividedBy(2), () -> context.crashFor(further, away));
        }
    }

    /** Switches a machine off while the others take writes. It then returns outdated, just as another one goes. */
    static void takeTurns(FaultContext context, RandomGenerator random) {
        Machine first = any(context, random);
        int count = context.cluster().monitors().size();
        Machine second = Machine.of(context, (first.number + random.nextInt(1, count)) % count);
        Duration turn = Duration.ofMillis(random.nextInt(2_000, 9_000));
        Duration next = Duration.ofMillis(random.nextInt(2_000, 9_000));
        first.switchOff(turn);
        context.later(turn.plusMillis(random.nextInt(-1_000, 1_500)), () -> second.switchOff(next));
        keepClientsBusy(context, random, turn.plus(next).plusSeconds(2));
    }

    /**
     * Switches a machine off during writes. When it is back, another or the same one is cut off as soon as one of its
     * OSDs activates a PG, so that the others go on read-only without knowing of that.
     */
    static void interruptActivation(FaultContext context, RandomGenerator random) {
        Machine absent = any(context, random);
        Machine victim = any(context, random);
        Duration span = Duration.ofMillis(random.nextInt(2_000, 6_000));
        Duration lasts = Duration.ofMillis(random.nextInt(8_000, 14_000));
        List<SimHost> others = context.daemonHosts();
        others.removeAll(victim.hosts());
        SimNetwork network = context.cluster().network();
        context.startBursts();
        context.later(Duration.ofMillis(random.nextInt(10)), () -> absent.switchOff(span));
        context.postponeHealing(span.plus(lasts).plus(RETURN));
        context.later(
                span,
                () -> whenActivating(victim, RETURN.dividedBy(POLL_INTERVAL), () -> {
                    context.note("machine " + victim.number + " is cut off for " + lasts + " during an activation");
                    victim.hosts().forEach(host -> network.isolate(host, others));
                    context.healAfter(lasts, () -> victim.hosts().forEach(host -> network.rejoin(host, others)));
                    keepClientsBusy(context, random, lasts);
                }));
    }

    private static void whenActivating(Machine machine, long polls, Runnable then) {
        if (machine.osds.stream()
                .flatMap(osd -> osd.pgs().stream())
                .anyMatch(pg -> pg.state() instanceof PeeringState.Activating
                        && !pg.map().acting().contains(UpActing.NONE))) {
            then.run();
        } else if (polls > 0) {
            machine.context.later(POLL_INTERVAL, () -> whenActivating(machine, polls - 1, then));
        }
    }

    /**
     * Cuts a machine and some clients off from the rest. Sometimes another machine is off until then, so that those
     * that are cut off have served only reads, and the rest goes on with writes. Requests are in flight at both
     * moments.
     */
    static void partition(FaultContext context, RandomGenerator random) {
        Machine machine = any(context, random);
        Machine other = any(context, random);
        Duration before =
                other.number == machine.number ? Duration.ZERO : Duration.ofMillis(random.nextInt(2_000, 6_000));
        if (before.isPositive()) {
            context.startBursts();
            context.later(Duration.ofMillis(random.nextInt(10)), () -> other.switchOff(before));
        }
        List<SimHost> here = new ArrayList<>(machine.hosts());
        List<SimHost> there = context.daemonHosts();
        context.clients().forEach(client -> (random.nextBoolean() ? here : there).add(client.host()));
        there.removeAll(here);
        Duration lasts = random.nextBoolean()
                ? NOTICED.plusMillis(random.nextInt(8_000))
                : FaultContext.randomDuration(random, 40);
        SimNetwork network = context.cluster().network();
        context.healAfter(before, () -> {
            context.note(here + " are cut off from " + there + " for " + lasts);
            here.forEach(host -> network.isolate(host, there));
            context.startBursts();
            context.healAfter(lasts, () -> here.forEach(host -> network.rejoin(host, there)));
        });
        keepClientsBusy(context, random, before.plus(lasts).plusSeconds(1));
    }
}
