package io.spirula.crush;

import io.spirula.crush.CrushEditException.Errno;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.SortedMap;

/** Changes the weights of items in an edited map, and updates the weights of the buckets above them. */
record WeightEditor(CrushEditor map) {
    /**
     * Converts a weight to fixed point. Ceph: validate_weightf.
     *
     * @throws CrushEditException if it is out of range
     */
    static int fixed(float weight) {
        float scaled = weight * 0x10000;
        if ((long) scaled < 0 || (long) scaled > Integer.MAX_VALUE) {
            throw new CrushEditException(Errno.EOVERFLOW, "weight " + weight + " is out of range");
        }
        return (int) scaled;
    }

    /** Sets an item's weight in all buckets that contain it. Returns the number of these buckets. */
    int adjust(int item, int weight, boolean updateWeightSets) {
        int changed = adjustEverywhere(item, weight, updateWeightSets);
        Errno.ENOENT.refuseIf(changed == 0, "item " + item + " is in no bucket");
        return changed;
    }

    private int adjustEverywhere(int item, int weight, boolean updateWeightSets) {
        int changed = 0;
        for (Bucket bucket : map.buckets()) {
            if (adjustIn(bucket.id(), item, weight, updateWeightSets)) {
                changed++;
            }
        }
        return changed;
    }

    int adjustAt(int item, int weight, SortedMap<String, String> location, boolean updateWeightSets) {
        int changed = 0;
        for (String name : location.values()) {
            Integer bucket = map.itemId(name);
            if (bucket != null && map.bucket(bucket) != null && adjustIn(bucket, item, weight, updateWeightSets)) {
                changed++;
            }
        }
        return changed;
    }

    int adjustSubtree(int root, int weight, boolean updateWeightSets) {
        int changed = 0;
        Deque<Integer> queue = new ArrayDeque<>();
        queue.add(map.existing(root).id());
        while (!queue.isEmpty()) {
            int id = queue.remove();
            for (int item : map.existing(id).items()) {
                if (item >= 0) {
                    adjustIn(id, item, weight, updateWeightSets);
                    changed++;
                } else if (map.bucket(item) != null) {
                    queue.add(item);
                }
            }
        }
        return changed;
    }

    /**
     * Sets an item's weight in one bucket, and updates the weights of the buckets above it. Ceph:
     * adjust_item_weight_in_bucket.
     *
     * @return whether the bucket contains the item
     */
    boolean adjustIn(int bucketId, int item, int weight, boolean updateWeightSets) {
        boolean changed = false;
        for (int i = 0; i < map.existing(bucketId).size(); i++) {
            Bucket bucket = map.existing(bucketId);
            if (bucket.item(i) != item) {
                continue;
            }
            if (updateWeightSets) {
                int position = bucket.positionOf(item);
                map.chooseArgs.replaceAll(
                        (pool, args) -> args.mapping(bucketId, arg -> arg.withWeights(position, weight)));
            }
            Bucket adjusted = bucket.withItemWeight(item, weight, map.tunables.strawCalcVersion());
            map.replace(adjusted);
            adjustEverywhere(bucketId, adjusted.weight(), false);
            changed = true;
        }
        for (long pool : map.chooseArgs.keySet().toArray(new Long[0])) {
            ChooseArg arg = argsOf(pool).of(bucketId);
            if (arg.weightSets().length > 0) {
                adjustChooseArgs(pool, bucketId, arg.sums());
            }
        }
        return changed;
    }

    private ChooseArgs argsOf(long pool) {
        ChooseArgs args = map.chooseArgs.get(pool);
        if (args == null) {
            throw new CrushEditException(Errno.ENOENT, "no choose_args for " + pool);
        }
        return args;
    }

    /**
     * Changes an item's weights in a pool's weight set, and updates the weights of the buckets above it.
     *
     * @return the number of weight set entries that were set or created
     */
    int adjustChooseArgs(long pool, int item, int[] weights) {
        int changed = 0;
        for (Bucket bucket : map.buckets()) {
            changed += adjustChooseArgsIn(pool, bucket, item, weights);
        }
        return changed;
    }

    /**
     * Changes an item's weights in a weight set for one bucket. Creates the bucket's weights in the set if they are
     * missing, as Ceph does. Ceph: _choose_args_adjust_item_weight_in_bucket.
     */
    private int adjustChooseArgsIn(long pool, Bucket bucket, int item, int[] weights) {
        ChooseArgs args = argsOf(pool);
        ChooseArg arg = args.of(bucket.id());
        int changed = 0;
        if (arg.weightSets().length == 0) {
            int[] own = bucket.itemWeights();
            arg = new ChooseArg(ChooseArg.uniform(args.positions(), own).weightSets(), arg.ids());
            map.chooseArgs.put(pool, args.with(bucket.id(), arg));
            changed++;
        }
        if (arg.weightSets().length != weights.length) {
            return 0;
        }
        for (int i = 0; i < bucket.size(); i++) {
            if (bucket.item(i) == item) {
                for (int p = 0; p < weights.length; p++) {
                    arg = arg.withWeight(p, i, weights[p]);
                }
                changed++;
            }
        }
        if (changed > 0) {
            map.chooseArgs.put(pool, argsOf(pool).with(bucket.id(), arg));
            adjustChooseArgs(pool, bucket.id(), arg.sums());
        }
        return changed;
    }

    /** Recomputes the weights of all buckets from the weights of the devices. */
    void reweight() {
        for (int root : map.nonShadowRoots()) {
            reweight(root, map.buckets.size());
            for (long pool : map.chooseArgs.keySet().toArray(new Long[0])) {
                reweightChooseArgs(pool, root);
            }
        }
    }

    private void reweight(int id, int depthLeft) {
        Bucket bucket = map.existing(id);
        for (int item : bucket.items) {
            if (item < 0 && depthLeft > 0) {
                reweight(item, depthLeft - 1);
            }
        }
        map.replace(map.existing(id).reweighted(map::existing, map.tunables.strawCalcVersion()));
    }

    /**
     * Recomputes the weights in a weight set below a bucket. Reads and writes only the first position, as Ceph does.
     * Ceph: reweight_bucket.
     */
    private int[] reweightChooseArgs(long pool, int id) {
        Bucket bucket = map.existing(id);
        int positions = argsOf(pool).of(id).weightSets().length;
        int[] sums = new int[positions];
        for (int i = 0; i < bucket.size(); i++) {
            int item = bucket.item(i);
            int[] below = item < 0 ? reweightChooseArgs(pool, item) : new int[0];
            for (int p = 0; p < positions; p++) {
                if (item < 0) {
                    int weight = p < below.length ? below[p] : 0;
                    sums[p] += weight;
                    map.chooseArgs.put(
                            pool, argsOf(pool).with(id, argsOf(pool).of(id).withWeight(0, i, weight)));
                } else {
                    sums[p] += argsOf(pool).of(id).weightSets()[0][i];
                }
            }
        }
        return sums;
    }
}
