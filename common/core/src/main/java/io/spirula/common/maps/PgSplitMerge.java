package io.spirula.common.maps;

import io.spirula.common.maps.pool.ObjectHash;
import io.spirula.common.maps.pool.PgPool;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the relations between the placement groups of a pool before and after splits and merges. A PG is identified
 * by its seed. Ceph: pg_t's is_split, is_merge_source, is_merge_target, get_parent and get_split_bits.
 */
public final class PgSplitMerge {
    private PgSplitMerge() {}

    /**
     * Returns, in ascending order, the PGs that split off from {@code seed} when pg_num increases from {@code before}
     * to {@code after}. The same PGs merge into {@code seed} when pg_num decreases again.
     */
    public static List<Integer> children(int seed, int before, int after) {
        List<Integer> children = new ArrayList<>();
        if (before > 0 && seed < before) {
            long step = 1L << bits(seed, before);
            for (long child = seed + step; child < after; child += step) {
                if (child >= before) {
                    children.add((int) child);
                }
            }
        }
        return children;
    }

    /** Returns whether the PG {@code seed} splits when pg_num changes from {@code before} to {@code after}. */
    public static boolean splits(int seed, int before, int after) {
        return before < after && !children(seed, before, after).isEmpty();
    }

    /**
     * Returns whether the PG {@code seed} merges into its {@link #parent} when pg_num changes from {@code before} to
     * {@code after}.
     */
    public static boolean isMergeSource(int seed, int before, int after) {
        return 0 < after && after <= seed && seed < before;
    }

    /**
     * Returns whether other PGs merge into the PG {@code seed} when pg_num changes from {@code before} to
     * {@code after}.
     */
    public static boolean isMergeTarget(int seed, int before, int after) {
        return splits(seed, /* before= */ after, /* after= */ before);
    }

    /** Returns the PG that contains the objects of the PG {@code seed} if pg_num is {@code count}. */
    public static int parent(int seed, int count) {
        return ObjectHash.stableMod(seed, count, PgPool.mask(count));
    }

    /** Returns the PG that the PG {@code seed} splits off from if pg_num grows by one at a time. */
    public static int origin(int seed) {
        return seed & ~Integer.highestOneBit(seed);
    }

    /**
     * Returns the number of low bits of an object's hash that assign it to the PG {@code seed} if pg_num is
     * {@code count}.
     */
    public static int bits(int seed, int count) {
        if (count <= 1) {
            return 0;
        }
        int p = 32 - Integer.numberOfLeadingZeros(count); // count is at least 2^(p-1) and below 2^p
        int low = (1 << p - 1) - 1;
        return (seed & low) < (count & low) ? p : p - 1;
    }
}
