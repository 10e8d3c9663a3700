package io.spirula.osd.store.space;

import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import io.spirula.osd.store.simulated.SimulatedDatabase;
import java.util.Collections;
import java.util.Random;

/**
 * Measures an allocation on a small device and on a large one, both aged: a twentieth of all blocks are single holes,
 * and each page has one longer run. The counts are in a sorted map, so that only the allocator's own work is measured.
 */
final class AllocationBenchmark {
    private static final int REGION_PAGES = 64;

    private AllocationBenchmark() {}

    public static void main(String[] args) {
        for (int round = 0; round < 3; round++) {
            for (int blocks : new int[] {1, 16, 1024}) {
                long small = nanosPerAllocation(10L << 30, blocks);
                long large = nanosPerAllocation(10L << 40, blocks);
                System.out.printf(
                        "%4d blocks: %d ns at 10 GiB, %d ns at 10 TiB, ratio %.2f%n",
                        blocks, small, large, (double) large / small);
            }
        }
    }

    /** Stores the summaries of all regions, and the pages of those that the allocations reach. */
    private static KeyValueDatabase aged(long deviceBytes) {
        RefcountPage page = RefcountPage.FREE.plus(32, RefcountPage.BLOCKS, 1);
        for (int block = 40; block < RefcountPage.BLOCKS; block += 20) {
            page = page.plus(block, block + 1, -1);
        }
        AllocatorRecordCodec.RegionSummary summary =
                AllocatorRecordCodec.summarize(Collections.nCopies(REGION_PAGES, page), false);
        KeyValueBatch batch = new KeyValueBatch(1 << 20);
        for (int region = 0; region < deviceBytes / BlockFile.BLOCK / RefcountPage.BLOCKS / REGION_PAGES; region++) {
            AllocatorRecordCodec.put(region, summary, batch);
            for (int i = 0; region < 40 && i < REGION_PAGES; i++) {
                AllocatorRecordCodec.put((long) region * REGION_PAGES + i, page, batch);
            }
        }
        SimulatedDatabase db = new SimulatedDatabase(new Random(1), () -> false, () -> false);
        db.write(batch);
        return db;
    }

    private static long nanosPerAllocation(long deviceBytes, int blocks) {
        BlockAllocator space = BlockAllocator.open(
                new NonBlockingDatabaseReader(aged(deviceBytes)), deviceBytes / BlockFile.BLOCK, REGION_PAGES, 4 << 20);
        KeyValueBatch batch = new KeyValueBatch(1 << 20);
        int count = 60_000 / blocks;
        long began = System.nanoTime();
        for (int i = 1; i <= count; i++) {
            AllocatorTransaction changes = space.begin();
            changes.allocateAll(blocks);
            changes.commit(batch, i);
            batch.clear();
        }
        return (System.nanoTime() - began) / count;
    }
}
