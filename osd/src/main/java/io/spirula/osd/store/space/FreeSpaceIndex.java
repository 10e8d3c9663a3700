package io.spirula.osd.store.space;

import java.util.Arrays;
import java.util.BitSet;

/**
 * The block allocator's in-memory index of free space. It holds a summary of each region (a fixed-size part of the data
 * device), and finds regions by the length of their longest free run. The store keeps nothing else in memory
 * permanently for its free space, and loads nothing else at start: about 30 bytes per GiB.
 */
final class FreeSpaceIndex {
    /** The maximum length in blocks of a free run that an allocation searches for. */
    static final int LONGEST_SOUGHT = 256;

    private static final int CLASSES = Integer.numberOfTrailingZeros(LONGEST_SOUGHT) + 1;

    /**
     * The maximum number of unsuitable regions that a search for free blocks skips. After that, the search considers
     * only regions in the next larger size class, whose free runs are certain to be long enough.
     */
    private static final int MAX_PASSED = 32;

    private int[] used = {};
    private short[] longestFree = {};
    private final BitSet homes = new BitSet();
    private final BitSet empty = new BitSet();

    /**
     * The size classes: for each n, the regions with a free run of at least 2^n blocks. The second half of the array
     * has the regions that are set aside for {@linkplain BlockAllocator#takeHome small writes}.
     */
    private final BitSet[] classes = new BitSet[2 * CLASSES];

    private long usedBlocks;

    FreeSpaceIndex(int count) {
        Arrays.setAll(classes, _ -> new BitSet(count));
        growTo(count);
    }

    /** Appends empty regions until there are {@code count}. */
    void growTo(int count) {
        int before = count();
        if (count > before) {
            used = Arrays.copyOf(used, count);
            longestFree = Arrays.copyOf(longestFree, count);
        }
        for (int region = before; region < count; region++) {
            set(region, AllocatorRecordCodec.RegionSummary.FREE);
        }
    }

    int count() {
        return used.length;
    }

    long usedBlocks() {
        return usedBlocks;
    }

    boolean isEmpty(int region) {
        return region >= count() || used[region] == 0;
    }

    AllocatorRecordCodec.RegionSummary get(int region) {
        return new AllocatorRecordCodec.RegionSummary(used[region], longestFree[region], homes.get(region));
    }

    void set(int region, AllocatorRecordCodec.RegionSummary summary) {
        usedBlocks += summary.used() - used[region];
        used[region] = summary.used();
        empty.set(region, summary.used() == 0);
        if (summary.longestFree() != longestFree[region] || summary.hasHomes() != homes.get(region)) {
            longestFree[region] = (short) summary.longestFree();
            homes.set(region, summary.hasHomes());
            for (int n = 0; n < CLASSES; n++) {
                boolean has = summary.longestFree() >= 1 << n;
                classes[n].set(region, has && !summary.hasHomes());
                classes[CLASSES + n].set(region, has && summary.hasHomes());
            }
        }
    }

    /**
     * Returns a region from {@code from} on that may have {@code blocks} contiguous free blocks, or -1 if there is
     * none.
     */
    int next(int from, int blocks, boolean withHomes) {
        int n = 31 - Integer.numberOfLeadingZeros(blocks) + (withHomes ? CLASSES : 0);
        int region = classes[n].nextSetBit(from);
        for (int passed = 0; region >= 0 && longestFree[region] < blocks; passed++) {
            region = classes[passed < MAX_PASSED ? n : n + 1].nextSetBit(region + 1);
        }
        return region;
    }

    /**
     * Returns the first completely free region, to be set aside for small writes. Returns -1 if free regions are
     * scarce: an eighth of all regions or fewer, or only one.
     */
    int spare() {
        return empty.cardinality() > Math.max(1, count() / 8) ? empty.nextSetBit(0) : -1;
    }
}
