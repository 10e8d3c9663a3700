package io.spirula.common.maps;

import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.maps.pool.PoolFlag;
import io.spirula.common.types.PgId;
import io.spirula.common.types.Uuid;
import io.spirula.crush.CrushEditor;
import io.spirula.crush.CrushMap;
import io.spirula.crush.InitialCrushMap;
import io.spirula.crush.Rule;
import io.spirula.crush.RulePlacementVerifier;
import io.spirula.crush.RuleStep;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Generates random OSD maps with a few racks and hosts, all kinds of rules, and upmaps of which most are invalid. */
final class RandomUpmaps {
    private static final int PG_NUM = 8;
    private static final int HOST = 1;
    private static final int RACK = 3;

    private final SplittableRandom random;
    private int osds;

    private RandomUpmaps(long seed) {
        random = new SplittableRandom(seed);
    }

    static OsdMap of(long seed) {
        return new RandomUpmaps(seed).map();
    }

    private boolean oneIn(int n) {
        return random.nextInt(n) == 0;
    }

    private OsdMap map() {
        CrushMap crush = crush();
        List<OsdMapEntry> rows = new ArrayList<>();
        for (int osd = 0; osd < osds; osd++) {
            int state = OsdState.EXISTS | (oneIn(8) ? 0 : OsdState.UP);
            rows.add(OsdMapEntry.NONE
                    .withState(state)
                    .withWeight(oneIn(10) ? OsdMapEntry.OUT : oneIn(10) ? OsdMapEntry.IN / 2 : OsdMapEntry.IN));
        }
        TreeMap<Long, PgPool> pools = new TreeMap<>();
        TreeMap<Long, String> names = new TreeMap<>();
        for (int number : crush.ruleNames().keySet()) {
            long id = number + 1L;
            pools.put(id, pool(number, crush));
            names.put(id, "pool" + id);
        }
        OsdMap map = InitialOsdMap.of(Uuid.ZERO, Instant.ofEpochSecond(1_800_000_000L), osds).toBuilder()
                .epoch(1)
                .osds(rows)
                .crush(crush)
                .pools(pools)
                .poolNames(names)
                .poolMax(pools.size())
                .build();
        return mapped(map);
    }

    private CrushMap crush() {
        CrushEditor editor = new CrushEditor(InitialCrushMap.of(0));
        int racks = random.nextInt(1, 4);
        int hosts = 0;
        for (int rack = 0; rack < racks; rack++) {
            int count = random.nextInt(1, 4);
            for (int host = 0; host < count; host++) {
                int inHost = random.nextInt(1, 4);
                for (int i = 0; i < inHost; i++) {
                    Map<String, String> location = Map.of("host", "h" + hosts, "rack", "r" + rack, "root", "default");
                    editor.insertItem(osds, oneIn(8) ? 0 : random.nextInt(1, 4), "osd." + osds, location, true);
                    editor.setDeviceClass(osds, oneIn(3) ? "ssd" : "hdd");
                    osds++;
                }
                hosts++;
            }
        }
        for (String deviceClass : new String[] {"hdd", "ssd"}) {
            editor.createClass(deviceClass);
        }
        editor.rebuildShadowTrees();
        editor.addSimpleRule("by-osd", "default", "osd", "", "firstn", Rule.REPLICATED);
        editor.addSimpleRule("by-rack", "default", "rack", "", "firstn", Rule.REPLICATED);
        if (!editor.devicesOfClass("hdd").isEmpty()) {
            editor.addSimpleRule("hdd", "default", "host", "hdd", "firstn", Rule.REPLICATED);
        }
        editor.addSimpleRule("erasure", "default", "host", "", "indep", Rule.ERASURE);
        int root = Objects.requireNonNull(editor.build().itemId("default"));
        addRule(
                editor,
                "two-racks",
                RuleStep.take(root),
                RuleStep.choose(RuleStep.CHOOSE_FIRSTN, 2, RACK),
                RuleStep.choose(RuleStep.CHOOSELEAF_FIRSTN, 2, HOST),
                RuleStep.emit());
        addRule(
                editor,
                "hosts-then-osds",
                RuleStep.take(root),
                RuleStep.choose(RuleStep.CHOOSE_FIRSTN, 0, HOST),
                RuleStep.choose(RuleStep.CHOOSE_FIRSTN, 1, 0),
                RuleStep.emit());
        return editor.build();
    }

    private static void addRule(CrushEditor editor, String name, RuleStep... steps) {
        int number = editor.maxRules();
        editor.addRule(number, name, new Rule(number, Rule.REPLICATED, 1, 10, List.of(steps)));
    }

    private PgPool pool(int rule, CrushMap crush) {
        int size = random.nextInt(2, 5);
        return PgPool.builder()
                .type(Objects.requireNonNull(crush.rule(rule)).type())
                .flag(PoolFlag.HASHPSPOOL, true)
                .size(size)
                .minSize(1)
                .crushRule(rule)
                .pgNum(PG_NUM)
                .pgpNum(PG_NUM)
                .pgNumTarget(PG_NUM)
                .pgpNumTarget(PG_NUM)
                .pgNumPending(oneIn(6) ? PG_NUM - 1 : PG_NUM)
                .build();
    }

    private OsdMap mapped(OsdMap map) {
        TreeMap<PgId, List<Integer>> whole = new TreeMap<>();
        TreeMap<PgId, List<UpmapItem>> items = new TreeMap<>();
        for (long pool : map.pools().keySet()) {
            for (int seed = 0; seed < PG_NUM + 1; seed++) {
                PgId pg = new PgId(oneIn(60) ? 99 : pool, seed);
                List<Integer> raw = map.pgToRawOsds(pg);
                List<Integer> members = oneIn(4) ? whole(raw) : List.of();
                if (!members.isEmpty() && !isUncheckedByUpstream(map, pool, members)) {
                    whole.put(pg, members);
                }
                if (!oneIn(3)) {
                    items.put(pg, items(raw));
                }
            }
        }
        return map.toBuilder().pgUpmap(whole).pgUpmapItems(items).build();
    }

    /**
     * Returns whether upstream Ceph fails to check an upmap. If one OSD of a {@code pg_upmap} is out, Ceph does not
     * check whether the OSDs are still below the buckets that the rule takes.
     */
    private static boolean isUncheckedByUpstream(OsdMap map, long pool, List<Integer> members) {
        RulePlacementVerifier rule = map.ruleConstraints(Objects.requireNonNull(map.pool(pool)));
        return rule != null
                && members.stream().anyMatch(osd -> !map.isIn(osd))
                && members.stream().anyMatch(osd -> osd != UpActing.NONE && !rule.hasWeight(osd));
    }

    private List<Integer> whole(List<Integer> raw) {
        List<Integer> members = new ArrayList<>();
        for (int osd : raw) {
            int member = oneIn(2) ? osd : random.nextInt(osds);
            if (!members.contains(member)) {
                members.add(member);
            }
        }
        return members.isEmpty() ? List.of(random.nextInt(osds)) : List.copyOf(members);
    }

    private List<UpmapItem> items(List<Integer> raw) {
        List<UpmapItem> items = new ArrayList<>();
        int count = random.nextInt(1, 4);
        for (int i = 0; i < count; i++) {
            boolean known = !raw.isEmpty() && !oneIn(5);
            int from = known ? raw.get(random.nextInt(raw.size())) : random.nextInt(osds);
            if (!items.isEmpty() && oneIn(5)) {
                from = items.getLast().to();
            }
            items.add(new UpmapItem(from, random.nextInt(osds)));
        }
        return List.copyOf(items);
    }
}
