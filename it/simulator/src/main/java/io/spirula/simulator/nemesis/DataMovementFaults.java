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
final class DataMovementFaults {
    private static final String[] WEIGHTS = {"0.2", "0.5", "0.8"};
    private static final int MAX_PGS = 12;
    private static final int MAX_UPMAPPED_PGS = 5;

    private DataMovementFaults() {}

    /** Marks one or two OSDs out, so that others take over their data, and in again. */
    static void outOsd(FaultContext context, RandomGenerator random) {
        TreeSet<Integer> osds = new TreeSet<>();
        osds.add(context.anyOsd(random).id());
        if (random.nextBoolean()) {
            osds.add(context.anyOsd(random).id());
        }
        markOut(context, osds.stream(), FaultContext.randomDuration(random, 40));
    }

    static void markOut(FaultContext context, Stream<Integer> osds, Duration span) {
        List<String> ids = osds.map(String::valueOf).toList();
        context.command("osd out", "ids", ids);
        context.healAfter(span, () -> context.command("osd in", "ids", ids));
    }

    /** Changes an OSD's weight, in the OSD map or in the CRUSH map, so that some PGs move. */
    static void reweight(FaultContext context, RandomGenerator random) {
        int id = context.anyOsd(random).id();
        String weight = WEIGHTS[random.nextInt(WEIGHTS.length)];
        boolean crush = random.nextBoolean();
        setWeight(context, crush, id, weight);
        context.healAfter(FaultContext.randomDuration(random, 40), () -> setWeight(context, crush, id, "1.0"));
    }

    private static void setWeight(FaultContext context, boolean crush, int id, String weight) {
        if (crush) {
            context.command("osd crush reweight", "name", "osd." + id, "weight", Json.raw(weight));
        } else {
            context.command("osd reweight", "id", id, "weight", Json.raw(weight));
        }
    }

    /** Moves a PG, as a whole or in part, to other OSDs by an upmap, and back. */
    static void upmap(FaultContext context, RandomGenerator random) {
        OsdMap map = context.cluster().osdMap();
        PgId pg = context.anyPg(random);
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
        context.command("osd pg-upmap-items", "pgid", pg, "id", Json.raw(pairs.toString()));
        context.healAfter(
                FaultContext.randomDuration(random, 40), () -> context.command("osd rm-pg-upmap-items", "pgid", pg));
    }

    private static List<Integer> existingOsds(OsdMap map) {
        return new ArrayList<>(
                IntStream.range(0, map.maxOsd()).filter(map::exists).boxed().toList());
    }

    /** Splits or merges a pool's PGs, or moves them by changing pgp_num. */
    static void resizePool(FaultContext context, RandomGenerator random) {
        List<String> pools = List.copyOf(context.cluster().osdMap().poolNames().values());
        if (pools.isEmpty()) {
            return;
        }
        String name = pools.get(random.nextInt(pools.size()));
        String pgNum = Integer.toString(random.nextInt(1, MAX_PGS + 1));
        context.command("osd pool set", "pool", name, "var", "pg_num", "val", pgNum);
        if (random.nextBoolean()) {
            context.command("osd pool set", "pool", name, "var", "pgp_num", "val", pgNum);
        }
    }

    /**
     * Maps some PGs to arbitrary OSDs, in whole or in part, whether the pool's rule permits that or not. Does not
     * revert the mappings: the monitors have to remove them when they become invalid.
     */
    static void mapByHand(FaultContext context, RandomGenerator random) {
        for (int i = random.nextInt(1, MAX_UPMAPPED_PGS + 1); i > 0; i--) {
            upmapOnePg(context, random);
        }
    }

    private static void upmapOnePg(FaultContext context, RandomGenerator random) {
        OsdMap map = context.cluster().osdMap();
        PgId pg = context.anyPg(random);
        PgPool pool = pg == null ? null : map.pool(pg.pool());
        if (pg == null || pool == null) {
            return;
        }
        List<Integer> to = existingOsds(map);
        Collections.shuffle(to, random);
        if (random.nextInt(4) == 0) {
            List<Integer> members = to.subList(0, Math.min(pool.size(), to.size()));
            context.command("osd pg-upmap", "pgid", pg, "id", Json.raw(members.toString()));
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
            context.command("osd pg-upmap-items", "pgid", pg, "id", Json.raw(pairs.toString()));
        }
    }

    /** Moves an OSD to the host of another one in the CRUSH map for a while, or until the OSD starts again. */
    static void moveOsd(FaultContext context, RandomGenerator random) {
        SimOsd osd = context.anyOsd(random);
        place(context, osd, context.anyOsd(random).crushHost());
        context.healAfter(FaultContext.randomDuration(random, 40), () -> place(context, osd, osd.crushHost()));
    }

    /** Places an OSD below a host with its usual weight. Adds the OSD if the CRUSH hierarchy does not have it. */
    private static void place(FaultContext context, SimOsd osd, String host) {
        List<String> location = List.of("host=" + host, "root=default");
        context.command("osd crush create-or-move", "id", osd.id(), "weight", Json.raw("1.0"), "args", location);
        context.command("osd crush reweight", "name", "osd." + osd.id(), "weight", Json.raw("1.0"));
    }

    /**
     * Moves all PGs away from an OSD for a while: sets its CRUSH weight to 0, or removes it from the CRUSH hierarchy.
     */
    static void drainOsd(FaultContext context, RandomGenerator random) {
        var osd = context.anyOsd(random);
        String name = "osd." + osd.id();
        if (random.nextInt(3) == 0) {
            context.command("osd crush rm", "name", name);
        } else {
            context.command("osd crush reweight", "name", name, "weight", Json.raw("0.0"));
        }
        context.healAfter(FaultContext.randomDuration(random, 40), () -> place(context, osd, osd.crushHost()));
    }

    /**
     * Gives a pool another CRUSH rule for a while: one that separates replicas by OSDs instead of hosts, or one that
     * uses OSDs of one device class only.
     */
    static void changeRule(FaultContext context, RandomGenerator random) {
        OsdMap map = context.cluster().osdMap();
        List<String> pools = List.copyOf(map.poolNames().values());
        if (pools.isEmpty()) {
            return;
        }
        String pool = pools.get(random.nextInt(pools.size()));
        String deviceClass = map.crushMap().itemClass(context.anyOsd(random).id());
        String create = "osd crush rule create-replicated";
        if (deviceClass != null && random.nextBoolean()) {
            context.command(create, "name", "of-class", "root", "default", "type", "host", "class", deviceClass);
            useRule(context, pool, "of-class");
        } else {
            context.command(create, "name", "by-osd", "root", "default", "type", "osd");
            useRule(context, pool, "by-osd");
        }
        context.healAfter(FaultContext.randomDuration(random, 40), () -> useRule(context, pool, "replicated_rule"));
    }

    private static void useRule(FaultContext context, String pool, String rule) {
        context.command("osd pool set", "pool", pool, "var", "crush_rule", "val", rule);
    }

    /** Runs the balancer every second for a while, with settings that distribute the PGs as evenly as possible. */
    static void balance(FaultContext context, RandomGenerator random) {
        for (String option : List.of(
                "mgr/balancer/sleep_interval", "mgr/balancer/upmap_max_deviation", "target_max_misplaced_ratio")) {
            context.command("config set", "who", "mgr", "name", option, "value", "1");
        }
        context.command("balancer on");
        context.postponeHealing(Duration.ofSeconds(10));
        context.healAfter(FaultContext.randomDuration(random, 60), () -> context.command("balancer off"));
    }
}
