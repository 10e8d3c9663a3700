package io.spirula.crush;

import io.spirula.crush.hash.CrushHash;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Executes the steps of a rule for one thread's mappings, and holds their scratch memory. Not thread-safe. Create it
 * with {@link CrushMapper#newWorkspace}.
 */
public final class CrushRuleExecutor {
    /** Marks a position of an indep step that is still to be filled. Ceph: CRUSH_ITEM_UNDEF. */
    static final int UNDEFINED = 0x7ffffffe;

    private static final int NO_ITEM = CrushMapper.NONE;
    private static final int UNIFORM = BucketAlgorithm.UNIFORM.code();

    final FlatCrushMap flat;
    private final BucketItemChooser chooser;
    private final MsrRuleExecutor multiStepRetry;
    private int[] taken = new int[16];
    private int[] chosen = new int[16];
    private int[] leaves = new int[16];
    private int @Nullable [] triesHistogram;

    private int x;
    private int[] weights = new int[0];

    // Parameters that the set steps of the running rule can change.
    private int tries;
    private int leafTries;
    private int localRetries;
    private int localFallbackRetries;
    private int varyR;
    private int stable;

    CrushRuleExecutor(FlatCrushMap flat) {
        this.flat = flat;
        this.chooser = new BucketItemChooser(flat);
        this.multiStepRetry = new MsrRuleExecutor(flat, chooser, this::isOut);
    }

    /** Starts to record a histogram of the retries of each choice, for {@code crushtool --show-choose-tries}. */
    public void startTriesHistogram() {
        triesHistogram = new int[flat.tunables.chooseTotalTries() + 1];
    }

    /**
     * Returns the number of choices for each number of retries, or an empty array if counting was not started.
     * crushtool does not print the last element.
     */
    public int[] triesHistogram() {
        return triesHistogram == null ? new int[0] : triesHistogram.clone();
    }

    int run(int ruleNumber, int x, int size, int[] result, int[] weights, FlatCrushMap.Straw2Weights[] straws) {
        if (ruleNumber < 0 || ruleNumber >= flat.rules.length || size <= 0) {
            return 0;
        }
        start(x, size, weights, straws);
        int type = flat.ruleTypes[ruleNumber];
        if (type == Rule.MSR_FIRSTN || type == Rule.MSR_INDEP) {
            return multiStepRetry.run(flat.rules[ruleNumber], type == Rule.MSR_FIRSTN, size, result);
        }
        int takenCount = 0;
        int resultLength = 0;
        for (RuleStep step : flat.rules[ruleNumber]) {
            switch (step.op()) {
                case RuleStep.TAKE -> {
                    if (isTakeable(step.arg1())) {
                        taken[0] = step.arg1();
                        takenCount = 1;
                    }
                }
                case RuleStep.CHOOSE_FIRSTN,
                        RuleStep.CHOOSELEAF_FIRSTN,
                        RuleStep.CHOOSE_INDEP,
                        RuleStep.CHOOSELEAF_INDEP -> {
                    if (takenCount > 0) {
                        takenCount = choose(step, takenCount, size);
                    }
                }
                case RuleStep.EMIT -> {
                    int emitted = Math.min(takenCount, size - resultLength);
                    System.arraycopy(taken, 0, result, resultLength, emitted);
                    resultLength += emitted;
                    takenCount = 0;
                }
                default -> set(step);
            }
        }
        return resultLength;
    }

    private void start(int x, int size, int[] weights, FlatCrushMap.Straw2Weights[] straws) {
        if (taken.length < size) {
            taken = new int[size];
            chosen = new int[size];
            leaves = new int[size];
        }
        this.x = x;
        this.weights = weights;
        chooser.start(x, straws);
        Tunables t = flat.tunables;
        // choose_total_tries counts the retries, which are one less than the tries.
        tries = t.chooseTotalTries() + 1;
        leafTries = 0;
        localRetries = t.chooseLocalTries();
        localFallbackRetries = t.chooseLocalFallbackTries();
        varyR = t.chooseleafVaryR();
        stable = t.chooseleafStable();
    }

    private boolean isTakeable(int item) {
        return item >= 0 ? item < flat.maxDevices : flat.exists(-1 - item);
    }

    private void set(RuleStep step) {
        int value = step.arg1();
        switch (step.op()) {
            case RuleStep.SET_CHOOSE_TRIES -> tries = value > 0 ? value : tries;
            case RuleStep.SET_CHOOSELEAF_TRIES -> leafTries = value > 0 ? value : leafTries;
            case RuleStep.SET_CHOOSE_LOCAL_TRIES -> localRetries = value >= 0 ? value : localRetries;
            case RuleStep.SET_CHOOSE_LOCAL_FALLBACK_TRIES ->
                localFallbackRetries = value >= 0 ? value : localFallbackRetries;
            case RuleStep.SET_CHOOSELEAF_VARY_R -> varyR = value >= 0 ? value : varyR;
            case RuleStep.SET_CHOOSELEAF_STABLE -> stable = value >= 0 ? value : stable;
            default -> {
                // Ceph ignores unknown steps.
            }
        }
    }

    /**
     * Executes a choose step of a CRUSH rule: replaces each bucket that the previous step has selected by the items
     * chosen below that bucket. Returns the number of chosen items.
     */
    private int choose(RuleStep step, int takenCount, int size) {
        boolean firstn = step.op() == RuleStep.CHOOSE_FIRSTN || step.op() == RuleStep.CHOOSELEAF_FIRSTN;
        boolean toLeaf = step.op() == RuleStep.CHOOSELEAF_FIRSTN || step.op() == RuleStep.CHOOSELEAF_INDEP;
        int[] leafOut = toLeaf ? leaves : null;
        int defaultLeafTries = firstn && flat.tunables.chooseleafDescendOnce() == 0 ? tries : 1;
        int recurseTries = leafTries != 0 ? leafTries : defaultLeafTries;
        int count = 0;
        for (int i = 0; i < takenCount; i++) {
            int wanted = step.arg1() > 0 ? step.arg1() : step.arg1() + size;
            int b = -1 - taken[i];
            if (wanted <= 0 || b < 0 || !flat.exists(b)) {
                continue;
            }
            int remaining = size - count;
            if (firstn) {
                count += firstn(b, wanted, step.arg2(), chosen, count, 0, remaining, tries, recurseTries, leafOut, 0);
            } else {
                int outSize = Math.min(wanted, remaining);
                indep(b, outSize, wanted, step.arg2(), chosen, count, tries, recurseTries, leafOut, 0, 0);
                count += outSize;
            }
        }
        if (toLeaf) {
            System.arraycopy(leaves, 0, chosen, 0, count);
        }
        int[] swap = chosen;
        chosen = taken;
        taken = swap;
        return count;
    }

    private boolean isOut(int device) {
        if (device >= weights.length) {
            return true;
        }
        int weight = weights[device];
        if (Integer.compareUnsigned(weight, 0x10000) >= 0) {
            return false;
        }
        return weight == 0 || (CrushHash.hash(x, device) & 0xffff) >= weight;
    }

    /** Returns the type of an item (0 for a device), or -1 if the map has no such bucket. */
    private int typeOf(int item) {
        if (item >= 0) {
            return 0;
        }
        int b = -1 - item;
        return flat.exists(b) ? flat.type[b] : -1;
    }

    /**
     * Chooses items below a bucket for a firstn step. Fills the positions in order; a retry uses the random numbers of
     * the following positions.
     *
     * @param base the index in {@code out} and {@code leafOut} where the items of this bucket begin
     * @param outpos the number of items chosen so far
     * @param count the number of items that still fit
     * @param leafOut receives the device below each item for a chooseleaf step; null for a choose step
     * @return the number of items chosen in total
     */
    private int firstn(
            int bucket,
            int wanted,
            int type,
            int[] out,
            int base,
            int outpos,
            int count,
            int tries,
            int recurseTries,
            int @Nullable [] leafOut,
            int parentR) {
        for (int rep = stable != 0 ? 0 : outpos; rep < wanted && count > 0; rep++) {
            int failures = 0;
            int localFailures = 0;
            int in = bucket;
            int descents = 0;
            int item;
            while (true) {
                int r = rep + parentR + failures;
                boolean collide = false;
                boolean reject;
                int size = flat.size[in];
                if (size == 0) {
                    reject = true;
                    item = NO_ITEM;
                } else {
                    if (localFallbackRetries > 0
                            && Integer.compareUnsigned(localFailures, size >> 1) >= 0
                            && Integer.compareUnsigned(localFailures, localFallbackRetries) > 0) {
                        item = chooser.permuted(in, r);
                    } else {
                        item = chooser.choose(in, r, outpos);
                    }
                    int itemType = item >= flat.maxDevices ? -1 : typeOf(item);
                    if (itemType != type || itemType < 0) {
                        if (item >= 0 || itemType < 0 || ++descents > flat.bucketCount) {
                            item = NO_ITEM;
                            break;
                        }
                        in = -1 - item;
                        continue;
                    }
                    collide = MsrRuleExecutor.contains(out, base, base + outpos, item);
                    reject = !collide
                            && (!leafFound(item, leafOut, base, outpos, count, recurseTries, r)
                                    || (itemType == 0 && isOut(item)));
                }
                if (!reject && !collide) {
                    break;
                }
                failures++;
                localFailures++;
                if (collide && Integer.compareUnsigned(localFailures, localRetries) <= 0) {
                    continue;
                }
                if (localFallbackRetries > 0
                        && Integer.compareUnsigned(localFailures, size + localFallbackRetries) <= 0) {
                    continue;
                }
                if (Integer.compareUnsigned(failures, tries) >= 0) {
                    item = NO_ITEM;
                    break;
                }
                in = bucket;
                localFailures = 0;
                descents = 0;
            }
            if (item == NO_ITEM) {
                continue;
            }
            out[base + outpos] = item;
            outpos++;
            count--;
            countTries(failures);
        }
        return outpos;
    }

    /**
     * Searches a device below the chosen item for a chooseleaf step and stores it in {@code leafOut}. Returns false if
     * there is none. Returns true for a choose step.
     */
    private boolean leafFound(
            int item, int @Nullable [] leafOut, int base, int outpos, int count, int recurseTries, int r) {
        if (leafOut == null) {
            return true;
        }
        if (item >= 0) {
            leafOut[base + outpos] = item;
            return true;
        }
        int subR = varyR != 0 ? r >> (varyR - 1) : 0;
        int wanted = stable != 0 ? 1 : outpos + 1;
        return firstn(-1 - item, wanted, 0, leafOut, base, outpos, count, recurseTries, 0, null, subR) > outpos;
    }

    /**
     * Chooses items below a bucket for an indep step. Each position retries on its own, so that a failed device does
     * not move the others.
     *
     * @param left the number of positions to fill
     * @param wanted the number of items that the rule asked for
     * @param base the index in {@code out} and {@code leafOut} where the items of this bucket begin
     * @param position the first position, relative to {@code base}
     */
    private void indep(
            int bucket,
            int left,
            int wanted,
            int type,
            int[] out,
            int base,
            int tries,
            int recurseTries,
            int @Nullable [] leafOut,
            int parentR,
            int position) {
        int from = base + position;
        int to = from + left;
        Arrays.fill(out, from, to, UNDEFINED);
        if (leafOut != null) {
            Arrays.fill(leafOut, from, to, UNDEFINED);
        }
        int failures;
        for (failures = 0; left > 0 && Integer.compareUnsigned(failures, tries) < 0; failures++) {
            for (int at = from; at < to; at++) {
                if (out[at] != UNDEFINED) {
                    continue;
                }
                if (tryPosition(
                        bucket, wanted, type, out, from, to, at, position, recurseTries, leafOut, parentR, failures)) {
                    left--;
                }
            }
        }
        for (int at = from; at < to; at++) {
            if (out[at] == UNDEFINED) {
                out[at] = CrushMapper.NONE;
            }
            if (leafOut != null && leafOut[at] == UNDEFINED) {
                leafOut[at] = CrushMapper.NONE;
            }
        }
        countTries(failures);
    }

    /**
     * Descends once from a bucket to choose the item for a position. Returns true if the position is decided: it has an
     * item, or {@link CrushMapper#NONE} because no retry can help.
     */
    private boolean tryPosition(
            int bucket,
            int wanted,
            int type,
            int[] out,
            int from,
            int to,
            int at,
            int position,
            int recurseTries,
            int @Nullable [] leafOut,
            int parentR,
            int failures) {
        int rep = position + at - from;
        int in = bucket;
        for (int descents = 0; ; descents++) {
            int size = flat.size[in];
            if (size == 0) {
                return false;
            }
            // If the size of a uniform bucket is a multiple of the count, retries in steps of the count would choose
            // the same items.
            boolean multiple = flat.algorithm[in] == UNIFORM && Integer.remainderUnsigned(size, wanted) == 0;
            int r = rep + parentR + (multiple ? wanted + 1 : wanted) * failures;
            int item = chooser.choose(in, r, position);
            int itemType = item >= flat.maxDevices ? -1 : typeOf(item);
            if (itemType != type || itemType < 0) {
                if (item >= 0 || itemType < 0 || descents >= flat.bucketCount) {
                    out[at] = CrushMapper.NONE;
                    if (leafOut != null) {
                        leafOut[at] = CrushMapper.NONE;
                    }
                    return true;
                }
                in = -1 - item;
                continue;
            }
            if (MsrRuleExecutor.contains(out, from, to, item)) {
                return false;
            }
            if (leafOut != null) {
                if (item < 0) {
                    indep(-1 - item, 1, wanted, 0, leafOut, at - rep, recurseTries, 0, null, r, rep);
                    if (leafOut[at] == CrushMapper.NONE) {
                        return false;
                    }
                } else {
                    leafOut[at] = item;
                }
            }
            if (itemType == 0 && isOut(item)) {
                return false;
            }
            out[at] = item;
            return true;
        }
    }

    private void countTries(int failures) {
        if (triesHistogram != null && failures < triesHistogram.length) {
            triesHistogram[failures]++;
        }
    }
}
