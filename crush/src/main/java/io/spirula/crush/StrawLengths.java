package io.spirula.crush;

import java.util.stream.IntStream;

/** Computes the straw lengths of a straw bucket from its weights. Ceph: crush_calc_straw in src/crush/builder.c. */
final class StrawLengths {
    private StrawLengths() {}

    /**
     * Returns the length of each item's straw.
     *
     * @param version the map's straw_calc_version: 0 treats items of equal weight as one, 1 treats each item on its own
     */
    static int[] of(int[] weights, int version) {
        int size = weights.length;
        int[] straws = new int[size];
        int[] order = ascending(weights);
        int left = size;
        double straw = 1.0;
        double below = 0;
        double last = 0;
        for (int i = 0; i < size; ) {
            int current = order[i++];
            if (weights[current] == 0) {
                if (version >= 1) {
                    left--;
                }
                continue;
            }
            straws[current] = (int) (long) (straw * 0x10000);
            if (i == size) {
                break;
            }
            int next = order[i];
            if (version == 0 && weights[next] == weights[current]) {
                continue;
            }
            below += (unsigned(weights[current]) - last) * left;
            if (version == 0) {
                for (int j = i; j < size && weights[order[j]] == weights[next]; j++) {
                    left--;
                }
            } else {
                left--;
            }
            // Ceph multiplies unsigned 32-bit numbers here, which may overflow.
            double above = unsigned(left * (weights[next] - weights[current]));
            straw *= StrictMath.pow(1.0 / (below / (below + above)), 1.0 / left);
            last = unsigned(weights[current]);
        }
        return straws;
    }

    private static double unsigned(int weight) {
        return Integer.toUnsignedLong(weight);
    }

    /**
     * Returns the positions of the items in ascending order of their weights. Items of equal weight keep their order.
     */
    private static int[] ascending(int[] weights) {
        return IntStream.range(0, weights.length)
                .boxed()
                .sorted((a, b) -> Integer.compareUnsigned(weights[a], weights[b]))
                .mapToInt(Integer::intValue)
                .toArray();
    }
}
