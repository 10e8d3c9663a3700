package io.spirula.common.maps;

import io.spirula.common.maps.pool.ObjectHash;
import io.spirula.common.maps.pool.PgPool;
import java.util.ArrayList;
import java.util.List;

/**
 * Computes the relations between the placement groups of a pool before and after splits and merges. A group is
 * identified by its seed. Ceph: pg_t's is_split, is_merge_source, is_merge_target, get_parent and get_split_bits.
 */
public final class PgLineage {
    private PgLineage() {}

    /**
     * Returns the groups that split off from {@code seed} when the number of groups increases from {@code before} to
     * {@code after}. The same groups merge into {@code seed} when the number decreases again. They are in ascending
     * order.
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

    /**
     * Returns whether {@code seed} loses objects to new groups when the number of groups changes from {@code before} to
     * {@code after}.
     */
    public static boolean splits(int seed, int before, int after) {
        return before < after && !children(seed, before, after).isEmpty();
    }

    /**
     * Returns whether {@code seed} merges into another group, its {@link #parent}, when the number of groups changes
     * from {@code before} to {@code after}.
     */
    public static boolean isMergeSource(int seed, int before, int after) {
        return 0 < after && after <= seed && seed < before;
    }

    /**
     * Returns whether other groups merge into {@code seed} when the number of groups changes from {@code before} to
     * {@code after}.
     */
    public static boolean isMergeTarget(int seed, int before, int after) {
        return splits(seed, /* before= */ after, /* after= */ before);
    }

    /**
     * Returns the group, among the first {@code count}, that contains the objects of {@code seed} if there are only
     * {@code count} groups.
     */
    public static int parent(int seed, int count) {
        return ObjectHash.stableMod(seed, count, PgPool.mask(count));
    }

    /** Returns the group that {@code seed} splits off from if groups are created one at a time. */
    public static int origin(int seed) {
        return seed & ~Integer.highestOneBit(seed);
    }

    /**
     * Returns the number of low bits of an object's hash that assign it to {@code seed} if there are {@code count}
     * groups.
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
