package io.spirula.crush;

import java.util.Arrays;

/**
 * A CRUSH map in the memory layout that the mapping uses: primitive arrays by bucket index (-1 - id), and one array
 * with the items of all buckets. Immutable.
 */
final class FlatCrushMap {
    private static final int ABSENT = 0;

    final int maxDevices;
    final int bucketCount;
    /** The code of each bucket's algorithm, or {@link #ABSENT}. */
    final int[] algorithm;

    final int[] type;
    final int[] hash;
    final int[] offset;
    final int[] size;
    final int[] items;
    /** The weight of each item of a list bucket, and the straw length of each item of a straw bucket. */
    final int[] weights;
    /** The sum of the weights up to each item of a list bucket. */
    final int[] sums;
    /** The node weights of each tree bucket. */
    final int[][] nodes;

    final Straw2Weights[] straws;
    private final long[] chooseArgsKeys;
    private final Straw2Weights[][] chooseArgs;
    private final int defaultChooseArgs;
    final RuleStep[][] rules;
    /** The type of each rule, or 0 if there is none. */
    final int[] ruleTypes;

    final Tunables tunables;

    /**
     * The item ids that straw2 buckets hash, and the item weights, for one replica position. All arrays are indexed by
     * item.
     *
     * @param inverse 1 / weight, so that most comparisons need no division
     */
    record Straw2Weights(int[] ids, int[] weights, double[] inverse) {
        static Straw2Weights of(int[] ids, int[] weights) {
            double[] inverse = new double[weights.length];
            Arrays.setAll(inverse, i -> weights[i] == 0 ? 0 : 1.0 / weights[i]);
            return new Straw2Weights(ids, weights, inverse);
        }
    }

    FlatCrushMap(CrushMap map) {
        maxDevices = map.maxDevices();
        tunables = map.tunables();
        bucketCount = map.maxBuckets();
        algorithm = new int[bucketCount];
        type = new int[bucketCount];
        hash = new int[bucketCount];
        offset = new int[bucketCount];
        size = new int[bucketCount];
        nodes = new int[bucketCount][];
        int total = map.buckets().stream().mapToInt(Bucket::size).sum();
        items = new int[total];
        weights = new int[total];
        sums = new int[total];
        int[] straw2 = new int[total];
        int at = 0;
        for (Bucket bucket : map.buckets()) {
            int b = -1 - bucket.id();
            algorithm[b] = bucket.algorithm().code();
            type[b] = bucket.type();
            hash[b] = bucket.hash();
            offset[b] = at;
            size[b] = bucket.size();
            System.arraycopy(bucket.items, 0, items, at, bucket.size());
            switch (bucket) {
                case UniformBucket u -> {}
                case ListBucket l -> {
                    System.arraycopy(l.itemWeights, 0, weights, at, l.size());
                    System.arraycopy(l.sumWeights, 0, sums, at, l.size());
                }
                case TreeBucket t -> nodes[b] = t.nodeWeights;
                case StrawBucket s when s.straws != null -> System.arraycopy(s.straws, 0, weights, at, s.size());
                case StrawBucket s -> System.arraycopy(s.itemWeights, 0, straw2, at, s.size());
            }
            at += bucket.size();
        }
        straws = new Straw2Weights[] {Straw2Weights.of(items, straw2)};
        chooseArgsKeys = map.chooseArgs().keySet().stream().mapToLong(k -> k).toArray();
        chooseArgs = map.chooseArgs().values().stream()
                .map(args -> substituted(args, straw2))
                .toArray(Straw2Weights[][]::new);
        defaultChooseArgs = Arrays.binarySearch(chooseArgsKeys, ChooseArgs.DEFAULT);
        rules = new RuleStep[map.maxRules()][];
        ruleTypes = new int[rules.length];
        for (int i = 0; i < rules.length; i++) {
            Rule rule = map.rule(i);
            ruleTypes[i] = rule == null ? 0 : rule.type();
            rules[i] = rule == null ? new RuleStep[0] : rule.steps().toArray(new RuleStep[0]);
        }
    }

    /**
     * Returns the straw2 ids and weights for each replica position, with the choose_args applied. A bucket with fewer
     * positions repeats its last weight set.
     */
    private Straw2Weights[] substituted(ChooseArgs args, int[] straw2) {
        int positions = 1;
        int[] ids = items.clone();
        for (var entry : args.byIndex().entrySet()) {
            int b = entry.getKey();
            positions = Math.max(positions, entry.getValue().weightSets().length);
            int[] own = entry.getValue().ids();
            System.arraycopy(own, 0, ids, offset[b], Math.min(own.length, size[b]));
        }
        Straw2Weights[] result = new Straw2Weights[positions];
        for (int p = 0; p < positions; p++) {
            int[] substituted = straw2.clone();
            for (var entry : args.byIndex().entrySet()) {
                int b = entry.getKey();
                int[][] sets = entry.getValue().weightSets();
                if (sets.length > 0) {
                    int[] own = sets[Math.min(p, sets.length - 1)];
                    System.arraycopy(own, 0, substituted, offset[b], Math.min(own.length, size[b]));
                }
            }
            result[p] = Straw2Weights.of(ids, substituted);
        }
        return result;
    }

    /**
     * Returns a pool's straw2 ids and weights for each replica position. The last element applies to all further
     * positions.
     */
    Straw2Weights[] strawsFor(long pool) {
        if (chooseArgsKeys.length == 0) {
            return straws;
        }
        int at = Arrays.binarySearch(chooseArgsKeys, pool);
        if (at < 0) {
            at = defaultChooseArgs;
        }
        return at < 0 ? straws : chooseArgs[at];
    }

    /** Returns whether a bucket exists at index {@code b} (-1 - id), which must not be negative. */
    boolean exists(int b) {
        return b < bucketCount && algorithm[b] != ABSENT;
    }
}
