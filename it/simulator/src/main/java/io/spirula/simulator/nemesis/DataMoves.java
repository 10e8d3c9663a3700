package io.spirula.simulator.nemesis;

import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.simulator.SimOsd;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** The faults that move data to other OSDs by administrator commands. */
final class DataMoves {
    private static final String[] WEIGHTS = {"0.2", "0.5", "0.8"};
    private static final int MOST_GROUPS = 12;
    private static final int MOST_MAPPED_GROUPS = 5;

    private DataMoves() {}

    /** Marks one or two OSDs out, so that others take over their data, and in again. */
    static void outOsd(Stage stage, RandomGenerator random) {
        TreeSet<Integer> osds = new TreeSet<>();
        osds.add(stage.anyOsd(random).id());
        if (random.nextBoolean()) {
            osds.add(stage.anyOsd(random).id());
        }
        markOut(stage, osds.stream(), Stage.aWhile(random, 40));
    }

    static void markOut(Stage stage, Stream<Integer> osds, Duration span) {
        List<String> ids = osds.map(String::valueOf).toList();
        stage.command("osd out", "ids", ids);
        stage.trouble(span, () -> stage.command("osd in", "ids", ids));
    }

    /** Changes an OSD's weight, in the OSD map or in the CRUSH map, so that some PGs move. */
    static void reweight(Stage stage, RandomGenerator random) {
        int id = stage.anyOsd(random).id();
        String weight = WEIGHTS[random.nextInt(WEIGHTS.length)];
        boolean crush = random.nextBoolean();
        setWeight(stage, crush, id, weight);
        stage.trouble(Stage.aWhile(random, 40), () -> setWeight(stage, crush, id, "1.0"));
    }

    private static void setWeight(Stage stage, boolean crush, int id, String weight) {
        if (crush) {
            stage.command("osd crush reweight", "name", "osd." + id, "weight", Json.raw(weight));
        } else {
            stage.command("osd reweight", "id", id, "weight", Json.raw(weight));
        }
    }

    /** Moves a PG, as a whole or in part, to other OSDs by an upmap, and back. */
    static void upmap(Stage stage, RandomGenerator random) {
        OsdMap map = stage.cluster().osdMap();
        PgId pg = stage.anyGroup(random);
        if (pg == null) {
            return;
        }
        List<Integer> from = new ArrayList<>(map.pgToUpActing(pg).up());
        List<Integer> to = existingOsds(map);
        to.removeAll(from);
        Collections.shuffle(from, random);
        Collections.shuffle(to, random);
        List<Integer> pairs = new ArrayList<>();
        int moves = random.nextInt(1, 4);
        for (int i = 0; i < moves && i < from.size() && i < to.size(); i++) {
            pairs.add(from.get(i));
            pairs.add(to.get(i));
        }
        if (pairs.isEmpty()) {
            return;
        }
        stage.command("osd pg-upmap-items", "pgid", pg, "id", Json.raw(pairs.toString()));
        stage.trouble(Stage.aWhile(random, 40), () -> stage.command("osd rm-pg-upmap-items", "pgid", pg));
    }

    private static List<Integer> existingOsds(OsdMap map) {
        return new ArrayList<>(
                IntStream.range(0, map.maxOsd()).filter(map::exists).boxed().toList());
    }

    /** Splits or merges a pool's PGs, or moves them by changing pgp_num. */
    static void resizePool(Stage stage, RandomGenerator random) {
        List<String> pools = List.copyOf(stage.cluster().osdMap().poolNames().values());
        if (pools.isEmpty()) {
            return;
        }
        String name = pools.get(random.nextInt(pools.size()));
        String groups = Integer.toString(random.nextInt(1, MOST_GROUPS + 1));
        stage.command("osd pool set", "pool", name, "var", "pg_num", "val", groups);
        if (random.nextBoolean()) {
            stage.command("osd pool set", "pool", name, "var", "pgp_num", "val", groups);
        }
    }

    /**
     * Maps some PGs to arbitrary OSDs, in whole or in part, whether the pool's rule permits that or not. Does not
     * revert the mappings: the monitors have to remove them when they become invalid.
     */
    static void mapByHand(Stage stage, RandomGenerator random) {
        for (int i = random.nextInt(1, MOST_MAPPED_GROUPS + 1); i > 0; i--) {
            mapOneGroup(stage, random);
        }
    }

    private static void mapOneGroup(Stage stage, RandomGenerator random) {
        OsdMap map = stage.cluster().osdMap();
        PgId pg = stage.anyGroup(random);
        PgPool pool = pg == null ? null : map.pool(pg.pool());
        if (pg == null || pool == null) {
            return;
        }
        List<Integer> to = existingOsds(map);
        Collections.shuffle(to, random);
        if (random.nextInt(4) == 0) {
            List<Integer> members = to.subList(0, Math.min(pool.size(), to.size()));
            stage.command("osd pg-upmap", "pgid", pg, "id", Json.raw(members.toString()));
            return;
        }
        List<Integer> from = new ArrayList<>(map.pgToRawOsds(pg));
        Collections.shuffle(from, random);
        List<Integer> pairs = new ArrayList<>();
        for (int i = random.nextInt(1, 3); i > 0 && !from.isEmpty() && !to.isEmpty(); i--) {
            boolean goesOn = !pairs.isEmpty() && random.nextBoolean();
            pairs.add(goesOn ? pairs.getLast() : from.removeLast());
            pairs.add(to.removeLast());
        }
        if (!pairs.isEmpty()) {
            stage.command("osd pg-upmap-items", "pgid", pg, "id", Json.raw(pairs.toString()));
        }
    }

    /** Moves an OSD to the host of another one in the CRUSH map for a while, or until the OSD starts again. */
    static void moveOsd(Stage stage, RandomGenerator random) {
        SimOsd osd = stage.anyOsd(random);
        place(stage, osd, stage.anyOsd(random).place());
        stage.trouble(Stage.aWhile(random, 40), () -> place(stage, osd, osd.place()));
    }

    /** Places an OSD below a host with its usual weight. Adds the OSD if the CRUSH hierarchy does not have it. */
    private static void place(Stage stage, SimOsd osd, String host) {
        List<String> location = List.of("host=" + host, "root=default");
        stage.command("osd crush create-or-move", "id", osd.id(), "weight", Json.raw("1.0"), "args", location);
        stage.command("osd crush reweight", "name", "osd." + osd.id(), "weight", Json.raw("1.0"));
    }

    /**
     * Moves all PGs away from an OSD for a while: sets its CRUSH weight to 0, or removes it from the CRUSH hierarchy.
     */
    static void drainOsd(Stage stage, RandomGenerator random) {
        var osd = stage.anyOsd(random);
        String name = "osd." + osd.id();
        if (random.nextInt(3) == 0) {
            stage.command("osd crush rm", "name", name);
        } else {
            stage.command("osd crush reweight", "name", name, "weight", Json.raw("0.0"));
        }
        stage.trouble(Stage.aWhile(random, 40), () -> place(stage, osd, osd.place()));
    }

    /**
     * Gives a pool another CRUSH rule for a while: one that separates replicas by OSDs instead of hosts, or one that
     * uses OSDs of one device class only.
     */
    static void changeRule(Stage stage, RandomGenerator random) {
        OsdMap map = stage.cluster().osdMap();
        List<String> pools = List.copyOf(map.poolNames().values());
        if (pools.isEmpty()) {
            return;
        }
        String pool = pools.get(random.nextInt(pools.size()));
        String deviceClass = map.crushMap().itemClass(stage.anyOsd(random).id());
        String create = "osd crush rule create-replicated";
        if (deviceClass != null && random.nextBoolean()) {
            stage.command(create, "name", "of-class", "root", "default", "type", "host", "class", deviceClass);
            useRule(stage, pool, "of-class");
        } else {
            stage.command(create, "name", "by-osd", "root", "default", "type", "osd");
            useRule(stage, pool, "by-osd");
        }
        stage.trouble(Stage.aWhile(random, 40), () -> useRule(stage, pool, "replicated_rule"));
    }

    private static void useRule(Stage stage, String pool, String rule) {
        stage.command("osd pool set", "pool", pool, "var", "crush_rule", "val", rule);
    }

    /** Runs the balancer every second for a while, with settings that distribute the PGs as evenly as possible. */
    static void balance(Stage stage, RandomGenerator random) {
        for (String option : List.of(
                "mgr/balancer/sleep_interval", "mgr/balancer/upmap_max_deviation", "target_max_misplaced_ratio")) {
            stage.command("config set", "who", "mgr", "name", option, "value", "1");
        }
        stage.command("balancer on");
        stage.letLast(Duration.ofSeconds(10));
        stage.trouble(Stage.aWhile(random, 60), () -> stage.command("balancer off"));
    }
}
