package io.spirula.crush;

import java.util.Arrays;
import java.util.function.IntPredicate;

/**
 * Executes the rules that place several devices in each failure domain (multi-step retry, MSR). Each
 * {@link CrushRuleExecutor} has its own. Ceph: crush_msr_do_rule.
 *
 * <p>A rule has blocks of the form take, choosemsr..., emit. For example, {@code choosemsr 3 type host} and
 * {@code choosemsr 2 type osd} divide six positions of the result into three strides, one for each host, and each
 * stride into two positions. The rule descends from the bucket that it took until all positions have a device:
 *
 * <ul>
 *   <li>A descent visits only strides that still have free positions. If it ends at a device that is out, the position
 *       stays free, and the next descent chooses all steps anew. It may therefore find a device in another host.
 *   <li>A stride may use several hosts after devices failed, but never a host that another stride uses. A host thus
 *       never has more than two of the devices.
 *   <li>A host in which a descent found no device is available to all strides again, but only in the next descent. The
 *       failure of a device thus changes few choices of the other strides.
 * </ul>
 */
final class MsrRuleExecutor {
    private static final int UNDEFINED = CrushRuleExecutor.UNDEFINED;
    /** The maximum number of devices that one take..emit block of an MSR rule may request. */
    private static final int MAX_WIDTH = 1 << 24;

    private final FlatCrushMap flat;
    private final BucketItemChooser chooser;
    private final IntPredicate isOut;

    /**
     * The items chosen so far by each choosemsr step. Each stride (the range of result positions of one chosen bucket)
     * stores its items within its own range, in any order.
     */
    private int[][] used = new int[0][];
    /**
     * The buckets in which the current descent found no device, by choosemsr step and stride (range of result
     * positions).
     */
    private int[][] futile = new int[0][];

    private RuleStep[] steps = new RuleStep[0];
    private boolean firstn;
    private int size;
    private int[] result = new int[0];
    private int found;
    private int collisionTries;

    private int firstStep;
    private int emitStep;
    private int descent;

    MsrRuleExecutor(FlatCrushMap flat, BucketItemChooser chooser, IntPredicate isOut) {
        this.flat = flat;
        this.chooser = chooser;
        this.isOut = isOut;
    }

    /**
     * Executes an MSR rule for the input last passed to {@link BucketItemChooser#start}. Returns the length of the
     * result: the number of devices found for a firstn rule, {@code size} for an indep rule, or 0 if the rule is
     * malformed.
     */
    int run(RuleStep[] steps, boolean firstn, int size, int[] result) {
        this.steps = steps;
        this.firstn = firstn;
        this.size = size;
        this.result = result;
        found = 0;
        Arrays.fill(result, 0, size, CrushMapper.NONE);
        int descents = flat.tunables.msrDescents();
        collisionTries = flat.tunables.msrCollisionTries();
        int at = 0;
        for (; at < steps.length && isSetting(steps[at]); at++) {
            if (steps[at].op() == RuleStep.SET_MSR_DESCENTS) {
                descents = steps[at].arg1();
            } else {
                collisionTries = steps[at].arg1();
            }
        }
        int position = 0;
        while (at < steps.length) {
            int width = startBlock(at);
            if (width < 0) {
                return 0;
            }
            int end = Math.min(position + width, size);
            fill(steps[at].arg1(), width, position, end, descents);
            position = end;
            at = emitStep + 1;
        }
        return firstn ? found : size;
    }

    private static boolean isSetting(RuleStep step) {
        return step.op() == RuleStep.SET_MSR_DESCENTS || step.op() == RuleStep.SET_MSR_COLLISION_TRIES;
    }

    /**
     * Prepares the take..emit block that starts at step {@code take}. Returns the number of devices that it requests,
     * or -1 if the block is malformed.
     */
    private int startBlock(int take) {
        firstStep = take + 1;
        emitStep = firstStep;
        long width = 1;
        while (emitStep < steps.length && steps[emitStep].op() == RuleStep.CHOOSE_MSR && width > 0) {
            width *= count(steps[emitStep]);
            width = width > MAX_WIDTH ? -1 : width;
            emitStep++;
        }
        boolean isBlock = steps[take].op() == RuleStep.TAKE
                && emitStep < steps.length
                && steps[emitStep].op() == RuleStep.EMIT
                && (steps[take].arg1() >= 0) == (emitStep == firstStep);
        if (!isBlock || width <= 0) {
            return -1;
        }
        int depth = emitStep - firstStep;
        if (used.length < depth || (depth > 0 && used[0].length < size)) {
            used = new int[Math.max(depth, used.length)][size];
            futile = new int[used.length][size];
        }
        for (int i = 0; i < depth; i++) {
            Arrays.fill(used[i], 0, size, UNDEFINED);
        }
        return (int) width;
    }

    private int count(RuleStep step) {
        return step.arg1() == 0 ? size : step.arg1();
    }

    /**
     * Fills the result positions of the current take..emit block, descending repeatedly until all have a device or
     * {@code descents} is reached.
     */
    private void fill(int taken, int width, int from, int to, int descents) {
        if (taken >= 0) {
            if (from < to) {
                emit(from, taken);
            }
            return;
        }
        int bucket = -1 - taken;
        if (!flat.exists(bucket)) {
            return;
        }
        int wanted = found + to - from;
        for (descent = 0; Integer.compareUnsigned(descent, descents) < 0 && found < wanted; descent++) {
            choose(bucket, firstStep, width, from, to);
        }
    }

    private void emit(int position, int device) {
        result[firstn ? found : position] = device;
        found++;
    }

    /**
     * Tries once to find devices for the unfilled result positions from {@code from} to {@code to}, by executing one
     * choosemsr step and the steps after it. Returns the number of devices found.
     *
     * @param width the number of devices that the steps ask for, which can be more than there are positions
     */
    private int choose(int bucket, int step, int width, int from, int to) {
        int stride = width / count(steps[step]);
        int level = step - firstStep;
        int devices = 0;
        for (int start = from, index = 0; start < to; start += stride, index++) {
            int end = Math.min(start + stride, to);
            futile[level][from + index] = UNDEFINED;
            if (isFull(start, end)) {
                continue;
            }
            int item = unused(bucket, step, index, from, to, start, end);
            if (item == UNDEFINED) {
                continue;
            }
            if (item >= 0) {
                devices += take(item, step, start, stride) ? 1 : 0;
            } else if (step + 1 < emitStep) {
                int below = choose(-1 - item, step + 1, stride, start, end);
                devices += below;
                if (add(used[level], start, end, item) && below == 0) {
                    futile[level][from + index] = item;
                }
            }
        }
        for (int start = from, index = 0; start < to; start += stride, index++) {
            if (futile[level][from + index] != UNDEFINED) {
                removeLast(used[level], start, Math.min(start + stride, to));
            }
        }
        return devices;
    }

    /** Returns whether all result positions from {@code start} to {@code end} have a device. */
    private boolean isFull(int start, int end) {
        int[] devices = used[emitStep - firstStep - 1];
        for (int i = start; i < end; i++) {
            if (devices[i] == UNDEFINED) {
                return false;
            }
        }
        return true;
    }

    /**
     * Puts a device at a result position, unless it is out or this is not the last choosemsr step. Returns whether the
     * device was accepted.
     */
    private boolean take(int device, int step, int position, int stride) {
        if (stride != 1 || step + 1 != emitStep || isOut.test(device)) {
            return false;
        }
        used[step - firstStep][position] = device;
        emit(position, device);
        return true;
    }

    /**
     * Chooses a bucket or device for the result positions from {@code start} to {@code end} (one stride of a choosemsr
     * step). Avoids the items that the step's other strides use. Returns {@link #UNDEFINED} if every try hits such an
     * item.
     *
     * @param index the number of the stride among those between {@code from} and {@code to}
     */
    private int unused(int bucket, int step, int index, int from, int to, int start, int end) {
        int[] items = used[step - firstStep];
        int r = (descent * size + index) << 16;
        for (int attempt = 0; Integer.compareUnsigned(attempt, collisionTries) < 0; attempt++) {
            int item = descend(bucket, steps[step].arg2(), r + attempt, index);
            if (item != UNDEFINED && !contains(items, from, start, item) && !contains(items, end, to, item)) {
                return item;
            }
        }
        return UNDEFINED;
    }

    /**
     * Descends from a bucket, choosing one child at each level, and returns the first item of the given bucket type.
     * Returns {@link #UNDEFINED} if the descent meets no item of that type.
     */
    private int descend(int bucket, int type, int r, int index) {
        int in = bucket;
        for (int depth = 0; depth <= flat.bucketCount && flat.exists(in) && flat.size[in] > 0; depth++) {
            int item = chooser.choose(in, r, index);
            if (item >= 0) {
                return type == 0 ? item : UNDEFINED;
            }
            in = -1 - item;
            if (flat.exists(in) && flat.type[in] == type) {
                return item;
            }
        }
        return UNDEFINED;
    }

    static boolean contains(int[] items, int from, int to, int item) {
        for (int i = from; i < to; i++) {
            if (items[i] == item) {
                return true;
            }
        }
        return false;
    }

    /**
     * Stores an item in the first free slot of {@code items} between {@code start} and {@code end}. Returns false if
     * that range already contains the item or has no free slot.
     */
    private static boolean add(int[] items, int start, int end, int item) {
        for (int i = start; i < end && items[i] != item; i++) {
            if (items[i] == UNDEFINED) {
                items[i] = item;
                return true;
            }
        }
        return false;
    }

    private static void removeLast(int[] items, int start, int end) {
        int last = end - 1;
        while (last > start && items[last] == UNDEFINED) {
            last--;
        }
        items[last] = UNDEFINED;
    }
}
