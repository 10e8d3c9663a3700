package io.spirula.crush;

import io.spirula.crush.hash.CrushHash;
import io.spirula.crush.hash.CrushLn;
import io.spirula.crush.hash.TwoAtOnceCrushHash;
import java.util.Arrays;

/** Chooses one item of a CRUSH bucket with the bucket's algorithm. Not thread-safe. Ceph: crush_bucket_choose. */
final class BucketItemChooser {
    /**
     * The permutation length which means that only the first element of a bucket's permutation has been computed.
     * Ceph's bucket_perm_choose uses the same value.
     */
    private static final int ONLY_FIRST = 0xffff;

    private final FlatCrushMap flat;
    private final int[] offset;
    private final int[] size;
    private final int[] items;

    private int x;
    private FlatCrushMap.Straw2Weights[] straws;

    // The permutations of all buckets, and the mapping that computed each. Those of earlier mappings are invalid.
    private final int[] draws;
    private final int[] permutation;
    private final int[] permutationLength;
    private final long[] permutationOf;
    private long mapping;

    BucketItemChooser(FlatCrushMap flat) {
        this.flat = flat;
        this.offset = flat.offset;
        this.size = flat.size;
        this.items = flat.items;
        this.straws = flat.straws;
        this.draws = new int[Arrays.stream(size).max().orElse(0)];
        this.permutation = new int[items.length];
        this.permutationLength = new int[flat.bucketCount];
        this.permutationOf = new long[flat.bucketCount];
    }

    void start(int x, FlatCrushMap.Straw2Weights[] straws) {
        this.x = x;
        this.straws = straws;
        mapping++;
    }

    /**
     * Chooses one item of a bucket.
     *
     * @param b the index of a bucket that is not empty
     * @param r the number of the attempt
     * @param position the position in the result that the item is for; selects the weight set
     */
    int choose(int b, int r, int position) {
        return switch (flat.algorithm[b]) {
            case 5 -> straw2(b, r, straws[Math.min(position, straws.length - 1)]);
            case 4 -> straw(b, r);
            case 3 -> tree(b, r);
            case 2 -> list(b, r);
            default -> permuted(b, r);
        };
    }

    /**
     * Chooses an item of a straw2 bucket: the item with the greatest ln(random) / weight, computed by integer division
     * as in Ceph. To save divisions, a floating-point estimate first rules out the items that cannot win.
     */
    private int straw2(int b, int r, FlatCrushMap.Straw2Weights straws) {
        int[] weights = straws.weights();
        double[] inverse = straws.inverse();
        int from = offset[b];
        int n = size[b];
        draw(b, r, straws.ids(), from, n);
        int high = 0;
        long least = Long.MAX_VALUE;
        double bound = Double.POSITIVE_INFINITY;
        for (int i = 0; i < n; i++) {
            int weight = weights[from + i];
            if (weight == 0) {
                continue;
            }
            long below = CrushLn.belowOne(draws[i]);
            if (below * inverse[from + i] <= bound) {
                long quotient = below / weight;
                if (quotient < least) {
                    least = quotient;
                    bound = least + Math.abs(least) * 1e-12;
                    high = i;
                }
            }
        }
        return items[from + high];
    }

    /**
     * Hashes each item of a straw2 bucket into {@code draws}. This is a separate loop so that the CPU can overlap the
     * hash computations.
     */
    private void draw(int b, int r, int[] ids, int from, int n) {
        if (flat.hash[b] != CrushHash.RJENKINS1) {
            Arrays.fill(draws, 0, n, 0);
            return;
        }
        int i = 0;
        for (; i + 1 < n; i += 2) {
            int pair = TwoAtOnceCrushHash.hash(x, ids[from + i], ids[from + i + 1], r);
            draws[i] = pair & 0xffff;
            draws[i + 1] = pair >>> 16;
        }
        if (i < n) {
            draws[i] = CrushHash.hash(x, ids[from + i], r) & 0xffff;
        }
    }

    private int straw(int b, int r) {
        boolean hashed = flat.hash[b] == CrushHash.RJENKINS1;
        int from = offset[b];
        int high = from;
        long longest = -1;
        for (int i = from; i < from + size[b]; i++) {
            long u = hashed ? CrushHash.hash(x, items[i], r) & 0xffff : 0;
            long draw = u * Integer.toUnsignedLong(flat.weights[i]);
            if (draw > longest) {
                high = i;
                longest = draw;
            }
        }
        return items[high];
    }

    private int list(int b, int r) {
        boolean hashed = flat.hash[b] == CrushHash.RJENKINS1;
        int from = offset[b];
        for (int i = from + size[b] - 1; i >= from; i--) {
            long u = hashed ? CrushHash.hash(x, items[i], r, -1 - b) & 0xffff : 0;
            long w = (u * Integer.toUnsignedLong(flat.sums[i])) >>> 16;
            if (w < Integer.toUnsignedLong(flat.weights[i])) {
                return items[i];
            }
        }
        return items[from];
    }

    private int tree(int b, int r) {
        boolean hashed = flat.hash[b] == CrushHash.RJENKINS1;
        int[] nodes = flat.nodes[b];
        int node = nodes.length >> 1;
        while ((node & 1) == 0) {
            long u = hashed ? Integer.toUnsignedLong(CrushHash.hash(x, node, r, -1 - b)) : 0;
            long t = (u * Integer.toUnsignedLong(nodes[node])) >>> 32;
            int half = (node & -node) >> 1;
            node = t < Integer.toUnsignedLong(nodes[node - half]) ? node - half : node + half;
        }
        int position = node >> 1;
        // The descent ends beyond the items only if all weights are 0. Ceph then reads memory behind the items,
        // usually zeros.
        return position < size[b] ? items[offset[b] + position] : 0;
    }

    /**
     * Returns an item by a pseudo-random permutation of the bucket's items. Uniform buckets choose this way, and other
     * buckets after too many collisions. The permutation is computed only as far as needed.
     */
    int permuted(int b, int r) {
        int n = size[b];
        int from = offset[b];
        int position = Integer.remainderUnsigned(r, n);
        int known = permutationOf[b] == mapping ? permutationLength[b] : 0;
        if (known == 0) {
            permutationOf[b] = mapping;
            if (position == 0) {
                int first = random(b, 0, n);
                permutation[from] = first;
                permutationLength[b] = ONLY_FIRST;
                return items[from + first];
            }
            for (int i = 0; i < n; i++) {
                permutation[from + i] = i;
            }
        } else if (known == ONLY_FIRST) {
            for (int i = 1; i < n; i++) {
                permutation[from + i] = i;
            }
            permutation[from + permutation[from]] = 0;
            known = 1;
        }
        while (known <= position) {
            if (known < n - 1) {
                int other = known + random(b, known, n - known);
                int swap = permutation[from + other];
                permutation[from + other] = permutation[from + known];
                permutation[from + known] = swap;
            }
            known++;
        }
        permutationLength[b] = known;
        return items[from + permutation[from + position]];
    }

    private int random(int b, int p, int bound) {
        int u = flat.hash[b] == CrushHash.RJENKINS1 ? CrushHash.hash(x, -1 - b, p) : 0;
        return Integer.remainderUnsigned(u, bound);
    }
}
