package io.spirula.mgr.advice;

import io.spirula.common.maps.HealthCheck;
import io.spirula.common.maps.OsdMapFlag;
import io.spirula.common.maps.OsdState;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.crush.CrushMap;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;

/** The advice for flags that were left set, and for pools whose layout the cluster cannot hold. */
record SettingProblems(Evidence cluster) {
    /** The effect of each flag, by the name that {@code osd unset} takes. */
    private static final Map<String, String> EFFECTS = Map.ofEntries(
            Map.entry("pause", "All clients wait."),
            Map.entry("noup", "An OSD that starts stays down."),
            Map.entry("nodown", "An OSD that fails stays up in the map, so its clients wait for it."),
            Map.entry("noout", "The data of an OSD that is down is not copied to other OSDs."),
            Map.entry("noin", "An OSD that is out stays out when it starts, and gets no data."),
            Map.entry("nobackfill", "Lost copies are not restored by backfill, and data does not move."),
            Map.entry("norecover", "Lost copies are not restored."),
            Map.entry("norebalance", "Data that has all its copies does not move."),
            Map.entry("noscrub", "No scrub looks for damage."),
            Map.entry("nodeep-scrub", "No deep scrub looks for damaged data."),
            Map.entry("nosnaptrim", "Deleted snapshots keep their space."));

    private static final String WHEN_DONE = "Clear it, unless maintenance is in progress.";

    static Step unset(Evidence cluster, String text, String flag) {
        return cluster.ceph(text, "osd", "unset", flag).button("Clear " + flag, "osd unset", "key", flag);
    }

    Stream<Problem> flags() {
        return OsdMapFlag.names(cluster.map().flags()).stream()
                .map(flag -> flag.startsWith("pause") ? "pause" : flag)
                .distinct()
                .filter(EFFECTS::containsKey)
                .map(flag -> new Problem(
                        "OSDMAP_FLAGS",
                        flag.equals("pause") ? HealthCheck.ERR : HealthCheck.WARN,
                        "The flag " + flag + " is set",
                        null,
                        List.of(),
                        List.of(EFFECTS.getOrDefault(flag, "")),
                        List.of(unset(cluster, WHEN_DONE, flag))));
    }

    /** Returns the flags of single OSDs, of CRUSH buckets and of device classes. */
    Stream<Problem> groupFlags(HostsInMaintenance maintenance) {
        CrushMap crush = cluster.map().crushMap();
        Map<String, Integer> groups = new TreeMap<>();
        cluster.osds()
                .forEach(id -> groups.put("osd." + id, cluster.map().osd(id).state()));
        cluster.map().crushNodeFlags().forEach((id, flags) -> groups.put(String.valueOf(crush.itemName(id)), flags));
        cluster.map().deviceClassFlags().forEach((id, flags) -> groups.put(String.valueOf(crush.className(id)), flags));
        return groups.entrySet().stream().flatMap(group -> {
            List<String> flags = OsdState.names(group.getValue()).stream()
                    .filter(EFFECTS::containsKey)
                    .filter(flag -> !flag.equals("noout") || !maintenance.contains(group.getKey()))
                    .sorted()
                    .toList();
            return flags.isEmpty() ? Stream.of() : Stream.of(groupFlags(group.getKey(), flags));
        });
    }

    private Problem groupFlags(String who, List<String> flags) {
        String joined = String.join(",", flags);
        return new Problem(
                "OSD_FLAGS",
                HealthCheck.WARN,
                "The flag " + joined + " is set for " + who,
                null,
                List.of(),
                flags.stream().map(flag -> EFFECTS.getOrDefault(flag, "")).toList(),
                List.of(cluster.ceph(WHEN_DONE, "osd", "unset-group", joined, who)
                        .button(
                                "Clear " + joined + " of " + who,
                                "osd unset-group",
                                "flags",
                                joined,
                                "who",
                                List.of(who))));
    }

    /** Returns the pools that would lack OSDs even if all were up and in. */
    Stream<Problem> impossibleLayouts() {
        PoolLayouts layouts = new PoolLayouts(cluster.map(), true);
        return cluster.map().pools().entrySet().stream()
                .filter(pool ->
                        layouts.placed(pool.getValue()) < pool.getValue().size())
                .map(pool -> impossibleLayout(pool.getKey(), pool.getValue(), layouts.placed(pool.getValue())));
    }

    private Problem impossibleLayout(long id, PgPool pool, int placed) {
        Problem.Fact name = cluster.factOfPool(id);
        String unit = PoolLayouts.failureDomain(cluster.map().crushMap(), pool.crushRule());
        String parts = pool.isErasure() ? " shards" : " copies";
        List<Step> steps = new ArrayList<>();
        if (!pool.isErasure() && placed >= 2) {
            String size = Integer.toString(placed);
            String[] words = {"osd", "pool", "set", name.value(), "size", size};
            steps.add(cluster.ceph("Keep as many copies as the cluster can hold.", words)
                    .button(
                            "Keep " + size + " copies",
                            "osd pool set",
                            "pool",
                            name.value(),
                            "var",
                            "size",
                            "val",
                            size)
                    .previewed(words));
        }
        steps.add(SpaceProblems.addDisks(
                cluster,
                "The layout fits after you add " + (pool.size() - placed) + " more of the type " + unit + "."));
        if (pool.isErasure()) {
            steps.add(Step.say("An erasure code cannot be changed. If the pool is new, delete it, and create it with"
                            + " one of the layouts that the console offers.")
                    .see(name.page()));
        }
        return new Problem(
                "",
                placed < pool.minSize() ? HealthCheck.ERR : HealthCheck.WARN,
                "The cluster cannot hold the layout of the pool " + name.value(),
                null,
                List.of(name),
                List.of(
                        "Its CRUSH rule, whose failure domain is the " + unit + ", finds a place for only " + placed
                                + " of its " + pool.size() + parts + ".",
                        placed < pool.minSize()
                                ? "It needs " + pool.minSize() + " to serve, so its clients wait."
                                : "It serves, but never gets its full redundancy."),
                steps);
    }
}
