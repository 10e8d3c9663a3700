package io.spirula.crush;

import java.util.Arrays;
import java.util.function.UnaryOperator;

/**
 * Alternative weights and ids of one straw2 bucket. The mapping uses them in place of the bucket's own. Ceph:
 * crush_choose_arg.
 *
 * @param weightSets the weights of the items for each position in the result; the last set also applies to all further
 *     positions. Empty if the bucket's own weights apply. Must not be modified.
 * @param ids the numbers to hash in place of the items' ids. Empty if the items' ids apply. Must not be modified.
 */
public record ChooseArg(int[][] weightSets, int[] ids) {
    static final ChooseArg NONE = new ChooseArg(new int[0][], new int[0]);

    public boolean isEmpty() {
        return weightSets.length == 0 && ids.length == 0;
    }

    /** Returns a choose_arg whose weight sets are the same for each replica position. */
    static ChooseArg uniform(int positions, int[] weights) {
        int[][] sets = new int[positions][];
        Arrays.setAll(sets, p -> weights.clone());
        return new ChooseArg(sets, new int[0]);
    }

    ChooseArg withWeight(int position, int index, int weight) {
        int[][] sets = weightSets.clone();
        sets[position] = Bucket.replaced(sets[position], index, weight);
        return new ChooseArg(sets, ids);
    }

    ChooseArg withAdded(int item, int weight) {
        return new ChooseArg(eachSet(set -> Bucket.plus(set, weight)), ids.length == 0 ? ids : Bucket.plus(ids, item));
    }

    ChooseArg withRemoved(int index) {
        return new ChooseArg(
                eachSet(set -> Bucket.without(set, index)), ids.length == 0 ? ids : Bucket.without(ids, index));
    }

    /** Returns a copy in which the item at {@code index} has the given weight in all weight sets. */
    ChooseArg withWeights(int index, int weight) {
        return new ChooseArg(eachSet(set -> Bucket.replaced(set, index, weight)), ids);
    }

    private int[][] eachSet(UnaryOperator<int[]> change) {
        return Arrays.stream(weightSets).map(change).toArray(int[][]::new);
    }

    /** Returns the sum of the item weights in each weight set, by replica position. */
    int[] sums() {
        return Arrays.stream(weightSets)
                .mapToInt(set -> Arrays.stream(set).sum())
                .toArray();
    }
}
