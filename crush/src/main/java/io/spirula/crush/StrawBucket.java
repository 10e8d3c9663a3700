package io.spirula.crush;

import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A bucket that chooses the item with the longest straw. With straw2, the default for new buckets, the length of a
 * straw depends on that item's weight alone. With straw, it depends on all weights of the bucket.
 */
public final class StrawBucket extends Bucket {
    final int[] itemWeights;
    /** The straw length of each item; null for a straw2 bucket. */
    final int @Nullable [] straws;

    StrawBucket(int id, int type, int hash, int weight, int[] items, int[] itemWeights, int @Nullable [] straws) {
        super(id, type, hash, weight, items);
        this.itemWeights = itemWeights;
        this.straws = straws;
    }

    StrawBucket asStraw2() {
        return new StrawBucket(id(), type(), hash(), weight(), items, itemWeights, null);
    }

    @Override
    public int itemWeight(int position) {
        return itemWeights[position];
    }

    @Override
    Bucket renumbered(int id, int[] items) {
        return new StrawBucket(id, type(), hash(), weight(), items, itemWeights, straws);
    }

    private StrawBucket with(int weight, int[] items, int[] weights, int strawCalcVersion) {
        int[] lengths = straws == null ? null : StrawLengths.of(weights, strawCalcVersion);
        return new StrawBucket(id(), type(), hash(), weight, items, weights, lengths);
    }

    @Override
    Bucket withAdded(int item, int weight, int strawCalcVersion) {
        return with(sum(weight(), weight), plus(items, item), plus(itemWeights, weight), strawCalcVersion);
    }

    @Override
    Bucket withRemoved(int item, int strawCalcVersion) {
        int position = positionOf(item);
        int total = lessened(weight(), itemWeights[position]);
        return with(total, without(items, position), without(itemWeights, position), strawCalcVersion);
    }

    @Override
    Bucket withItemWeight(int item, int weight, int strawCalcVersion) {
        int position = positionOf(item);
        int total = weight() + weight - itemWeights[position];
        return with(total, items, replaced(itemWeights, position, weight), strawCalcVersion);
    }

    @Override
    Bucket reweighted(IntFunction<Bucket> child, int strawCalcVersion) {
        int[] weights = childWeights(itemWeights, child);
        return with(sum(weights), items, weights, strawCalcVersion);
    }
}
