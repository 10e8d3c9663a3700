package io.spirula.crush;

import java.util.Collections;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;

/**
 * The alternative weights and ids of straw2 buckets ({@code choose_args}) that apply to one pool, or to all pools
 * without a set of their own ({@link #DEFAULT}).
 */
public final class ChooseArgs {
    /**
     * The key of the choose_args that apply to pools without their own (the compat weight set). Ceph:
     * DEFAULT_CHOOSE_ARGS.
     */
    public static final long DEFAULT = -1;

    static final ChooseArgs EMPTY = new ChooseArgs(new TreeMap<>());

    /** The entries by bucket index (-1 - id). No entry is empty. */
    private final NavigableMap<Integer, ChooseArg> byIndex;

    ChooseArgs(NavigableMap<Integer, ChooseArg> byIndex) {
        this.byIndex = Collections.unmodifiableNavigableMap(byIndex);
    }

    /** Returns the entries by bucket index (-1 - id), in ascending order. No entry is empty. */
    public NavigableMap<Integer, ChooseArg> byIndex() {
        return byIndex;
    }

    /** Returns the entry of a bucket, or {@link ChooseArg#NONE} if the bucket has none. */
    public ChooseArg of(int bucket) {
        return byIndex.getOrDefault(-1 - bucket, ChooseArg.NONE);
    }

    /**
     * Returns the number of replica positions for which these choose_args have separate weights. The first bucket with
     * a weight set decides; the result is 1 if no bucket has one.
     */
    public int positions() {
        for (ChooseArg arg : byIndex.values()) {
            if (arg.weightSets().length > 0) {
                return arg.weightSets().length;
            }
        }
        return 1;
    }

    ChooseArgs with(int bucket, ChooseArg arg) {
        NavigableMap<Integer, ChooseArg> copy = new TreeMap<>(byIndex);
        if (arg.isEmpty()) {
            copy.remove(-1 - bucket);
        } else {
            copy.put(-1 - bucket, arg);
        }
        return new ChooseArgs(copy);
    }

    /**
     * Returns a copy of these choose_args in which a bucket's entry has been changed. Returns this object if the bucket
     * has no entry.
     */
    ChooseArgs mapping(int bucket, UnaryOperator<ChooseArg> change) {
        ChooseArg arg = byIndex.get(-1 - bucket);
        return arg == null ? this : with(bucket, change.apply(arg));
    }
}
