package io.spirula.simulator.nemesis;

import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.List;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;

/** An operator who replaces intact disks at bad moments: while the OSDs with the newest writes are down. */
final class DiskReplacement {
    private static final int ATTEMPTS = 12;

    private final FaultContext context;
    private final RandomGenerator random;
    private boolean hasEnded;

    private DiskReplacement(FaultContext context, RandomGenerator random) {
        this.context = context;
        this.random = random;
    }

    /**
     * Tries to replace one disk after the other with the steps of {@code spirula replace-osd}, during any faults but
     * damage. Only the manager's answers keep the operator from erasing the last copy.
     */
    static void withChecks(FaultContext context, RandomGenerator random) {
        if (context.hasDamagedReplicas()) {
            return;
        }
        DiskReplacement operator = new DiskReplacement(context, random);
        Duration span = Duration.ofSeconds(random.nextInt(20, 60));
        context.postponeHealing(span);
        context.damageDisk(span, () -> operator.hasEnded = true);
        if (random.nextBoolean()) {
            operator.leaveOnlyAnOutdatedOsd(_ -> operator.attempt(ATTEMPTS));
        } else {
            operator.attempt(ATTEMPTS);
        }
    }

    /**
     * Replaces one disk without asking. Other disks have all writes, so the pool survives unless the new OSD and an
     * outdated one serve without them.
     */
    static void byForce(FaultContext context, RandomGenerator random) {
        if (!context.allowsObjectDamage()) {
            return; // The pool has no spare copy.
        }
        Duration span = Duration.ofSeconds(30);
        context.postponeHealing(span);
        context.damageDisk(span, () -> {});
        context.forbidOutages();
        DiskReplacement operator = new DiskReplacement(context, random);
        operator.leaveOnlyAnOutdatedOsd(others -> operator.replace(others.get(random.nextInt(others.size()))));
    }

    /** Stops one OSD while clients write. Then stops all others, passes them to {@code then}, and starts the first. */
    private void leaveOnlyAnOutdatedOsd(Consumer<List<SimOsd>> then) {
        SimOsd outdated = context.anyOsd(random);
        outdated.crash();
        context.later(Duration.ofSeconds(4), context::startBursts);
        context.later(Duration.ofSeconds(8), () -> {
            List<SimOsd> others =
                    context.osds().stream().filter(osd -> osd != outdated).toList();
            context.note("only the outdated osd." + outdated.id() + " runs");
            others.forEach(this::stop);
            outdated.restart();
            then.accept(others);
        });
    }

    private void stop(SimOsd osd) {
        osd.crash();
        context.command("osd down", "ids", List.of(Integer.toString(osd.id())));
        context.healAfter(Duration.ofSeconds(random.nextInt(15, 40)), osd::restart);
    }

    private void attempt(int left) {
        if (left == 0 || hasEnded) {
            return;
        }
        context.later(Duration.ofMillis(random.nextInt(4_000)), () -> attempt(left - 1));
        SimOsd osd = context.anyOsd(random);
        ifAllowed(
                "osd ok-to-replace",
                osd,
                () -> ifAllowed("osd ok-to-stop", osd, () -> {
                    stop(osd);
                    long life = osd.host().incarnation();
                    for (int second = 0; second < 10; second += 3) {
                        context.later(
                                Duration.ofSeconds(second),
                                () -> ifAllowed("osd ok-to-replace", osd, () -> {
                                    // The end of another fault may have started the OSD, which 'osd destroy' would then
                                    // refuse.
                                    if (osd.host().incarnation() == life
                                            && !osd.isUp()
                                            && !context.cluster().osdMap().isUp(osd.id())) {
                                        replace(osd);
                                    }
                                }));
                    }
                }));
    }

    private void ifAllowed(String check, SimOsd osd, Runnable then) {
        if (!hasEnded) {
            context.command(
                    () -> {
                        if (!hasEnded) {
                            then.run();
                        }
                    },
                    check,
                    "ids",
                    List.of(Integer.toString(osd.id())));
        }
    }

    private void replace(SimOsd osd) {
        context.note("the operator replaces the disk of osd." + osd.id());
        osd.replaceDisk();
        osd.restart();
    }
}
