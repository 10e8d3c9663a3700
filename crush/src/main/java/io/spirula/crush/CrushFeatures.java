package io.spirula.crush;

import io.spirula.crush.hash.CrushHash;
import org.jspecify.annotations.Nullable;

/**
 * Determines the Ceph feature bits that clients need in order to use a map. The bits also select the map's encoding.
 * Ceph: src/include/ceph_features.h.
 */
public final class CrushFeatures {
    static final long INCARNATION_2 = 1L << 57;
    static final long SERVER_LUMINOUS = (1L << 21) | INCARNATION_2;
    static final long TUNABLES5 = 1L << 58;
    /** The feature bit of clients that support multi-step retry (MSR) rules. Ceph: CRUSH_MSR. */
    public static final long MSR = (1L << 38) | INCARNATION_2;

    static final long ALL = -1L;

    private CrushFeatures() {}

    static boolean has(long features, long mask) {
        return (features & mask) == mask;
    }

    /**
     * Returns whether a rule has steps that bobtail's clients do not know: the indep steps, and those that set the
     * number of tries.
     */
    public static boolean hasV2Rules(AbstractCrushMap map) {
        return anyRule(
                map,
                RuleStep.CHOOSE_INDEP,
                RuleStep.CHOOSELEAF_INDEP,
                RuleStep.SET_CHOOSE_TRIES,
                RuleStep.SET_CHOOSELEAF_TRIES);
    }

    public static boolean hasV3Rules(AbstractCrushMap map) {
        return anyRule(map, RuleStep.SET_CHOOSELEAF_VARY_R);
    }

    /** Returns whether the map has straw2 buckets. */
    public static boolean hasV4Buckets(AbstractCrushMap map) {
        return map.buckets().stream().anyMatch(b -> b.algorithm() == BucketAlgorithm.STRAW2);
    }

    public static boolean hasV5Rules(AbstractCrushMap map) {
        return anyRule(map, RuleStep.SET_CHOOSELEAF_STABLE);
    }

    /** Returns whether the map has multi-step retry rules. */
    public static boolean hasMsrRules(AbstractCrushMap map) {
        return map.rules.stream().anyMatch(r -> r != null && r.isMsr());
    }

    private static boolean anyRule(AbstractCrushMap map, int... ops) {
        return map.rules.stream().anyMatch(r -> r != null && r.hasStep(ops));
    }

    public static boolean hasNondefaultTunables(Tunables t) {
        return t.chooseLocalTries() != 2 || t.chooseLocalFallbackTries() != 5 || t.chooseTotalTries() != 19;
    }

    public static boolean hasNondefaultTunables2(Tunables t) {
        return t.chooseleafDescendOnce() != 0;
    }

    public static boolean hasNondefaultTunables3(Tunables t) {
        return t.chooseleafVaryR() != 0;
    }

    public static boolean hasNondefaultTunables5(Tunables t) {
        return t.chooseleafStable() != 0;
    }

    public static boolean hasNondefaultTunablesMsr(Tunables t) {
        return t.msrDescents() != Tunables.DEFAULT_MSR_TRIES || t.msrCollisionTries() != Tunables.DEFAULT_MSR_TRIES;
    }

    /** Returns whether the map uses MSR rules or tunables, which require squid or newer clients. */
    public static boolean requiresMsr(AbstractCrushMap map) {
        return hasMsrRules(map) || hasNondefaultTunablesMsr(map.tunables());
    }

    /**
     * Checks whether a rule depends on a tunable, rule type, step or bucket hash that this implementation does not
     * know. A newer Ceph release may compute different placements for such a rule. Returns a description of the unknown
     * feature, or null if there is none.
     */
    public static @Nullable String unknown(AbstractCrushMap map, int ruleNumber) {
        if (map.hasUnknownFields) {
            return "CRUSH tunables after msr_collision_tries";
        }
        Rule rule = map.rule(ruleNumber);
        if (rule == null) {
            return null;
        }
        if (!rule.isFor(Rule.REPLICATED) && !rule.isFor(Rule.ERASURE)) {
            return "the type " + rule.type() + " of CRUSH rule " + ruleNumber;
        }
        for (RuleStep step : rule.steps()) {
            if (!step.isKnown()) {
                return "the step " + step.op() + " in CRUSH rule " + ruleNumber;
            }
        }
        for (Bucket bucket : map.buckets()) {
            if (bucket.hash() != CrushHash.RJENKINS1
                    && map.takes(ruleNumber).stream().anyMatch(root -> map.subtreeContains(root, bucket.id()))) {
                return "the hash " + bucket.hash() + " of CRUSH bucket " + bucket.id();
            }
        }
        return null;
    }

    /** Returns the name of the oldest release whose clients can use the map. */
    public static String minimumRequiredVersion(AbstractCrushMap map) {
        Tunables t = map.tunables();
        if (requiresMsr(map)) {
            return "squid";
        }
        if (hasV5Rules(map) || hasNondefaultTunables5(t)) {
            return "jewel";
        }
        if (hasV4Buckets(map)) {
            return "hammer";
        }
        if (hasNondefaultTunables3(t)) {
            return "firefly";
        }
        return hasNondefaultTunables2(t) || hasNondefaultTunables(t) ? "bobtail" : "argonaut";
    }
}
