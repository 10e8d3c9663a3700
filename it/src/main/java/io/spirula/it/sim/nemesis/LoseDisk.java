package io.spirula.it.sim.nemesis;

import io.spirula.it.sim.SimOsd;
import java.time.Duration;
import java.util.random.RandomGenerator;

/**
 * Crashes an OSD and replaces its disk by an empty one; sometimes the OSD has been declared lost. Half of the strikes
 * only remove some records, as the rebuild of a damaged database does. The other copies are complete when it happens.
 */
final class LoseDisk implements Nemesis {
    @Override
    public String name() {
        return "lose-disk";
    }

    @Override
    public Kind kind() {
        return Kind.DAMAGES_COPIES;
    }

    @Override
    public void strike(Stage stage, RandomGenerator random) {
        SimOsd osd = stage.anyOsd(random);
        osd.crash();
        if (random.nextBoolean()) {
            stage.note("osd." + osd.id() + " loses records");
            osd.loseRecords(random);
            stage.damage(Stage.aWhile(random, Duration.ofSeconds(40)), osd::restart);
            return;
        }
        stage.note("osd." + osd.id() + " loses its disk");
        osd.replaceDisk();
        if (random.nextBoolean()) {
            stage.later(
                    Duration.ofSeconds(2),
                    () -> stage.command("osd lost", "id", Integer.toString(osd.id()), "yes_i_really_mean_it", "true"));
        }
        stage.damage(Stage.aWhile(random, Duration.ofSeconds(40)), () -> {
            stage.note("osd." + osd.id() + " starts on an empty disk");
            osd.restart();
        });
    }
}
