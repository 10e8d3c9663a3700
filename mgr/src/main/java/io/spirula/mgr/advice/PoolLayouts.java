package io.spirula.mgr.advice;

import io.spirula.common.command.Json;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.maps.OsdMapEntry;
import io.spirula.common.maps.UpActing;
import io.spirula.common.maps.pool.PgPool;
import io.spirula.common.types.PgId;
import io.spirula.crush.CrushMap;
import io.spirula.crush.Rule;
import io.spirula.crush.RuleStep;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.stream.IntStream;

/** Finds out how many copies or shards a cluster can place, and so which layouts a pool can have. */
public final class PoolLayouts {
    private static final int COPIES_MAX = 5;
    /** CRUSH may give up for a single PG although there is a place, so several are tried. */
    private static final int TRIED_PGS = 8;
    /** The usual erasure codes, as k and m. They are offered even if the cluster has no profile for them. */
    private static final List<List<Integer>> CODES =
            List.of(List.of(2, 1), List.of(2, 2), List.of(4, 2), List.of(8, 3));

    /**
     * A layout for a new pool.
     *
     * @param dataShards the k of an erasure code, or 1 for copies
     * @param size the number of copies, or k + m
     * @param name the CRUSH rule of a replicated pool, or the profile of an erasure-coded one
     * @param isNewProfile whether the profile has to be created first
     */
    public record Layout(
            boolean isErasure, int dataShards, int size, String failureDomain, String name, boolean isNewProfile) {
        public Json json() {
            return Json.object()
                    .put("pool_type", isErasure ? "erasure" : "replicated")
                    .put("size", size)
                    .put("data_shards", dataShards)
                    .put("failure_domain", failureDomain)
                    .put(isErasure ? "erasure_code_profile" : "rule_name", name)
                    .put("new_profile", isNewProfile);
        }
    }

    private final OsdMap map;
    private final Map<List<Integer>, Integer> known = new HashMap<>();

    /**
     * Prepares the answers for a map. OSDs that are down count.
     *
     * @param withOut whether the OSDs that are out count, too
     */
    public PoolLayouts(OsdMap map, boolean withOut) {
        this.map = withOut
                ? map.toBuilder()
                        .osds(map.osds().stream()
                                .map(osd -> osd.exists() ? osd.withWeight(OsdMapEntry.IN) : osd)
                                .toList())
                        .build()
                : map;
    }

    /** Returns how many of a pool's copies or shards get an OSD. */
    public int placed(PgPool pool) {
        return placed(pool.crushRule(), pool.type(), pool.size());
    }

    private int placed(int rule, int type, int size) {
        return known.computeIfAbsent(List.of(rule, type, size), _ -> {
            PgPool pool = PgPool.builder()
                    .type(type)
                    .size(size)
                    .crushRule(rule)
                    .pgNum(TRIED_PGS)
                    .pgpNum(TRIED_PGS)
                    .build();
            OsdMap trial = map.toBuilder()
                    .pools(new TreeMap<>(Map.of(0L, pool)))
                    .pgUpmap(new TreeMap<>())
                    .pgUpmapItems(new TreeMap<>())
                    .build();
            return IntStream.range(0, TRIED_PGS)
                    .map(seed -> (int) trial.pgToRawOsds(new PgId(0, seed)).stream()
                            .filter(osd -> osd != UpActing.NONE)
                            .count())
                    .max()
                    .orElse(0);
        });
    }

    /** Returns the name of the type of bucket by which a rule separates copies or shards first. */
    static String failureDomain(CrushMap crush, int ruleId) {
        Rule rule = crush.rule(ruleId);
        List<Integer> choices = List.of(
                RuleStep.CHOOSE_FIRSTN,
                RuleStep.CHOOSE_INDEP,
                RuleStep.CHOOSELEAF_FIRSTN,
                RuleStep.CHOOSELEAF_INDEP,
                RuleStep.CHOOSE_MSR);
        return (rule == null ? List.<RuleStep>of() : rule.steps())
                .stream()
                        .filter(step -> choices.contains(step.op()))
                        .map(step -> String.valueOf(crush.typeName(step.arg2())))
                        .findFirst()
                        .orElse("osd");
    }

    /**
     * Returns the layouts that the cluster can hold, the best default first.
     *
     * @param defaultSize the option {@code osd_pool_default_size}. A single copy is offered only if it is the default
     * @param defaultRule the option {@code osd_pool_default_crush_rule}, which is negative for the first rule
     */
    public List<Layout> offers(int defaultSize, long defaultRule) {
        CrushMap crush = map.crushMap();
        List<Integer> rules = crush.ruleNames().keySet().stream()
                .filter(id -> Objects.requireNonNull(crush.rule(id)).isFor(PgPool.REPLICATED))
                .sorted(Comparator.comparing(id -> id != defaultRule))
                .toList();
        List<Integer> sizes = IntStream.concat(IntStream.of(defaultSize), IntStream.rangeClosed(2, COPIES_MAX))
                .distinct()
                .boxed()
                .toList();
        List<Layout> offers = new ArrayList<>();
        for (int rule : rules) {
            String name = String.valueOf(crush.ruleName(rule));
            sizes.stream()
                    .filter(size -> placed(rule, PgPool.REPLICATED, size) == size)
                    .forEach(size -> offers.add(new Layout(false, 1, size, failureDomain(crush, rule), name, false)));
        }
        map.erasureCodeProfiles().forEach((name, profile) -> offerCode(offers, name, profile, false));
        String domain = rules.isEmpty() ? "host" : failureDomain(crush, rules.getFirst());
        for (List<Integer> code : CODES) {
            int k = code.getFirst();
            int m = code.getLast();
            String name = "ec-" + k + "-" + m + "-by-" + domain;
            boolean exists = map.erasureCodeProfiles().containsKey(name)
                    || offers.stream()
                            .anyMatch(one -> one.isErasure
                                    && one.dataShards == k
                                    && one.size == k + m
                                    && one.failureDomain.equals(domain));
            if (!exists) {
                offerCode(offers, name, Map.of("k", "" + k, "m", "" + m, "crush-failure-domain", domain), true);
            }
        }
        return offers;
    }

    private void offerCode(List<Layout> offers, String name, Map<String, String> profile, boolean isNew) {
        int k = number(profile, "k");
        int size = k + number(profile, "m");
        size += number(profile, "l") > 0 ? size / number(profile, "l") : 0; // LRC adds a shard for each group.
        String domain = profile.getOrDefault("crush-failure-domain", "host");
        int perDomain = Math.max(1, number(profile, "crush-osds-per-failure-domain"));
        int places = osdsByDomain(profile, domain).values().stream()
                .mapToInt(osds -> Math.min(osds, perDomain))
                .sum();
        if (k > 0 && places >= size) {
            offers.add(new Layout(true, k, size, domain, name, isNew));
        }
    }

    /** Counts the OSDs that a profile may use in each of its failure domains. A profile has no rule to run yet. */
    private Map<String, Integer> osdsByDomain(Map<String, String> profile, String domain) {
        CrushMap crush = map.crushMap();
        Integer root = crush.itemId(profile.getOrDefault("crush-root", "default"));
        String deviceClass = profile.getOrDefault("crush-device-class", "");
        Map<String, Integer> counts = new HashMap<>();
        for (int osd : root == null ? List.<Integer>of() : crush.leaves(root)) {
            boolean isUsable = map.isIn(osd)
                    && Objects.requireNonNullElse(crush.itemWeight(osd), 0) > 0
                    && (deviceClass.isEmpty() || deviceClass.equals(crush.itemClass(osd)));
            if (isUsable && domain.equals(crush.typeName(0))) {
                counts.put("osd." + osd, 1);
            } else if (isUsable) {
                crush.fullLocation(osd).stream()
                        .filter(bucket -> bucket.type().equals(domain))
                        .forEach(bucket -> counts.merge(bucket.name(), 1, Integer::sum));
            }
        }
        return counts;
    }

    private static int number(Map<String, String> profile, String key) {
        String value = profile.getOrDefault(key, "");
        return value.matches("\\d{1,4}") ? Integer.parseInt(value) : 0;
    }
}
