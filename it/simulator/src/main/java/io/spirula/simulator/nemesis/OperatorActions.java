package io.spirula.simulator.nemesis;

import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.types.PgId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.random.RandomGenerator;

/** The faults that disturb the cluster by administrator commands, but move no data. */
final class OperatorActions {
    private static final String[] SCRUBS = {"pg scrub", "pg deep-scrub", "pg repair"};
    private static final List<String> FLAGS =
            List.of("norecover", "nobackfill", "norebalance", "noup", "nodown", "noout", "pause");

    private OperatorActions() {}

    /** Scrubs a PG, or repairs it without need, while clients write. */
    static void scrub(Stage stage, RandomGenerator random) {
        PgId pg = stage.anyGroup(random);
        if (pg != null) {
            stage.command(SCRUBS[random.nextInt(SCRUBS.length)], "pgid", pg);
        }
    }

    /** Marks a running OSD down. The OSD then reports to the monitors that it is alive. */
    static void markDown(Stage stage, RandomGenerator random) {
        stage.command(
                "osd down", "ids", List.of(Integer.toString(stage.anyOsd(random).id())));
    }

    /** Sets an OSD map flag, such as noout or pause, for a while. */
    static void setFlag(Stage stage, RandomGenerator random) {
        String flag = FLAGS.get(random.nextInt(FLAGS.size()));
        stage.command("osd set", "key", flag);
        stage.trouble(Stage.aWhile(random, 40), () -> stage.command("osd unset", "key", flag));
    }

    /** Creates and deletes other pools than the one in use. */
    static void otherPools(Stage stage, RandomGenerator random) {
        String pool = "other" + random.nextInt(1_000_000);
        stage.command("osd pool create", "pool", pool, "pg_num", random.nextInt(1, 9));
        stage.trouble(
                Stage.aWhile(random, 20),
                () -> stage.command(
                        "osd pool delete", "pool", pool, "pool2", pool, "yes_i_really_really_mean_it", true));
    }

    /** Changes a PG's primary by affinity, by primary-temp, or by a pg-temp in another order. */
    static void changePrimary(Stage stage, RandomGenerator random) {
        switch (random.nextInt(3)) {
            case 0 -> affinity(stage, random);
            case 1 -> primaryTemp(stage, random);
            default -> pgTemp(stage, random);
        }
    }

    private static void affinity(Stage stage, RandomGenerator random) {
        int id = stage.anyOsd(random).id();
        stage.command("osd primary-affinity", "id", id, "weight", Json.raw("0.0"));
        stage.trouble(
                Stage.aWhile(random, 40),
                () -> stage.command("osd primary-affinity", "id", id, "weight", Json.raw("1.0")));
    }

    private static void primaryTemp(Stage stage, RandomGenerator random) {
        OsdMap map = stage.cluster().osdMap();
        PgId pg = stage.anyGroup(random);
        List<Integer> acting = pg == null ? List.of() : map.pgToUpActing(pg).acting();
        if (pg == null || acting.isEmpty()) {
            return;
        }
        int id = acting.get(random.nextInt(acting.size()));
        stage.command("osd primary-temp", "pgid", pg, "id", id);
        stage.trouble(Stage.aWhile(random, 20), () -> stage.command("osd primary-temp", "pgid", pg, "id", -1));
    }

    private static void pgTemp(Stage stage, RandomGenerator random) {
        OsdMap map = stage.cluster().osdMap();
        PgId pg = stage.anyGroup(random);
        List<Integer> acting =
                pg == null ? List.of() : new ArrayList<>(map.pgToUpActing(pg).acting());
        if (pg == null || acting.size() < 2) {
            return;
        }
        Collections.rotate(acting, 1);
        stage.command("osd pg-temp", "pgid", pg, "id", Json.raw(acting.toString()));
    }
}
