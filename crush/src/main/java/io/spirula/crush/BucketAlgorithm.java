package io.spirula.crush;

import java.util.Arrays;
import java.util.Locale;
import java.util.Optional;

/** The algorithms by which a bucket chooses one of its items. Ceph: CRUSH_BUCKET_*. */
public enum BucketAlgorithm {
    /** Chooses by a pseudo-random permutation of the items, which all have the same weight. */
    UNIFORM(1),
    /** Chooses by walking a list from the newest item to the oldest. Appending an item moves little data. */
    LIST(2),
    /** Chooses by descending a binary tree of weights. */
    TREE(3),
    /**
     * Chooses the item with the longest straw. The length of a straw depends on the weights of all items in the bucket.
     */
    STRAW(4),
    /** Chooses the item with the longest straw. The length of a straw depends on that item's weight alone. */
    STRAW2(5);

    private final int code;

    BucketAlgorithm(int code) {
        this.code = code;
    }

    /** Returns the algorithm's number in the encoded map. */
    public int code() {
        return code;
    }

    /** Returns the algorithm's name in the text form of a map. */
    public String label() {
        return name().toLowerCase(Locale.ROOT);
    }

    /** Returns the bit that stands for this algorithm in {@link Tunables#allowedBucketAlgs}. */
    int bit() {
        return 1 << code;
    }

    public static Optional<BucketAlgorithm> ofCode(int code) {
        return Arrays.stream(values()).filter(a -> a.code == code).findFirst();
    }

    public static Optional<BucketAlgorithm> ofLabel(String label) {
        return Arrays.stream(values()).filter(a -> a.label().equals(label)).findFirst();
    }
}
