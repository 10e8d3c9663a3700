package io.spirula.crush;

import java.util.function.IntFunction;

/** A bucket that chooses by walking its list of items from the newest (last) to the oldest. */
public final class ListBucket extends Bucket {
    final int[] itemWeights;
    /** The sum of the weights up to each position. */
    final int[] sumWeights;

    ListBucket(int id, int type, int hash, int weight, int[] items, int[] itemWeights, int[] sumWeights) {
        super(id, type, hash, weight, items);
        this.itemWeights = itemWeights;
        this.sumWeights = sumWeights;
    }

    static ListBucket make(int id, int type, int hash, int[] items, int[] weights) {
        int[] sums = new int[items.length];
        int sum = 0;
        for (int i = 0; i < items.length; i++) {
            sum = sum(sum, weights[i]);
            sums[i] = sum;
        }
        return new ListBucket(id, type, hash, sum, items, weights.clone(), sums);
    }

    @Override
    public int itemWeight(int position) {
        return itemWeights[position];
    }

    @Override
    Bucket renumbered(int id, int[] items) {
        return new ListBucket(id, type(), hash(), weight(), items, itemWeights, sumWeights);
    }

    private ListBucket with(int weight, int[] items, int[] weights, int[] sums) {
        return new ListBucket(id(), type(), hash(), weight, items, weights, sums);
    }

    @Override
    Bucket withAdded(int item, int weight, int strawCalcVersion) {
        int last = items.length == 0 ? 0 : sumWeights[items.length - 1];
        return with(
                weight() + weight, plus(items, item), plus(itemWeights, weight), plus(sumWeights, sum(last, weight)));
    }

    @Override
    Bucket withRemoved(int item, int strawCalcVersion) {
        int position = positionOf(item);
        int weight = itemWeights[position];
        int[] sums = without(sumWeights, position);
        for (int i = position; i < sums.length; i++) {
            sums[i] -= weight;
        }
        return with(lessened(weight(), weight), without(items, position), without(itemWeights, position), sums);
    }

    @Override
    Bucket withItemWeight(int item, int weight, int strawCalcVersion) {
        int position = positionOf(item);
        int difference = weight - itemWeights[position];
        int[] sums = sumWeights.clone();
        for (int i = position; i < sums.length; i++) {
            sums[i] += difference;
        }
        return with(weight() + difference, items, replaced(itemWeights, position, weight), sums);
    }

    /**
     * Returns a copy with the current weights of the child buckets. As in Ceph, the running sums in {@link #sumWeights}
     * are not updated.
     */
    @Override
    Bucket reweighted(IntFunction<Bucket> child, int strawCalcVersion) {
        int[] weights = childWeights(itemWeights, child);
        return with(sum(weights), items, weights, sumWeights);
    }
}
