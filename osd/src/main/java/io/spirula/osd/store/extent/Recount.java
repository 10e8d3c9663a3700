package io.spirula.osd.store.extent;

import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.kv.Batch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.space.CountPage;
import io.spirula.osd.store.space.SpaceRecords;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Counts the references to blocks, and the space of pools, anew from all objects of a store that is not open. Only
 * checks and repairs do that. It reads all records once for each 4 TiB of the device, which bounds its memory.
 */
public final class Recount {
    private static final int PAGE = CountPage.BLOCKS;
    private static final long PAGES_AT_ONCE = 1 << 20;

    private final KeyValueDatabase db;
    private final int regionPages;
    private final Consumer<String> differences;
    private final boolean corrects;
    private final Batch batch = new Batch(64 << 10);
    private final SortedMap<Long, PoolUsage> pools = new TreeMap<>();

    /** The stored summaries that have not been compared yet; null for a damaged one. */
    private final TreeMap<Integer, SpaceRecords.@Nullable Region> regions = new TreeMap<>();

    /** The counted pages of the current part of the device. */
    private final TreeMap<Long, CountPage> pages = new TreeMap<>();

    /** The page behind the last one that an object or a summary uses. */
    private long endPage;

    private Recount(KeyValueDatabase db, int regionPages, Consumer<String> differences, boolean corrects) {
        this.db = db;
        this.regionPages = regionPages;
        this.differences = differences;
        this.corrects = corrects;
    }

    /** Passes a line for each stored count that is wrong to {@code differences}. */
    static void compare(KeyValueDatabase db, int regionPages, Consumer<String> differences) {
        new Recount(db, regionPages, differences, false).run();
    }

    /** Like {@link #compare}, and stores the right counts. Each region changes atomically. Does not flush. */
    public static void correct(KeyValueDatabase db, int regionPages, Consumer<String> differences) {
        new Recount(db, regionPages, differences, true).run();
    }

    private void run() {
        SpaceRecords.eachRegion(db, regions::put);
        endPage = regions.isEmpty() ? 1 : (regions.lastKey() + 1L) * regionPages;
        long step = PAGES_AT_ONCE / regionPages * regionPages;
        for (long first = 0; first < endPage; first += step) {
            long from = first;
            new StoredObjects(db).forEach(object -> count(object, from, from + step), _ -> {});
            for (long page = first; page < Math.min(endPage, first + step); page += regionPages) {
                compareRegion(page);
            }
            pages.clear();
        }
        comparePools();
    }

    private void count(StoredObjects.Stored object, long firstPage, long lastPage) {
        Onode onode = object.onode();
        PoolUsage usage = firstPage > 0 ? PoolUsage.NONE : PoolUsage.of(onode.small.size(), onode.storedBytes(), 0);
        for (BlockExtent extent : object.extents()) {
            BlockRange range = extent.onDevice();
            endPage = Math.max(endPage, Math.ceilDiv(range.end(), PAGE));
            int first = 0;
            for (long page = Math.max(firstPage, range.address() / PAGE);
                    page < lastPage && page * PAGE < range.end();
                    page++) {
                CountPage before = pages.getOrDefault(page, CountPage.FREE);
                int from = (int) Math.max(0, range.address() - page * PAGE);
                CountPage after = before.plus(from, (int) Math.min(PAGE, range.end() - page * PAGE), 1);
                pages.put(page, after);
                first += after.used() - before.used();
            }
            usage = usage.plus(ExtentWriter.usageOf(extent, first));
        }
        pools.merge(PoolTotals.poolOf(object.ref().object()), usage, PoolUsage::plus);
    }

    private void compareRegion(long firstPage) {
        Map<Long, @Nullable CountPage> stored = new HashMap<>();
        SpaceRecords.eachPage(db, firstPage, firstPage + regionPages, stored::put);
        List<CountPage> counted = new ArrayList<>();
        for (long page = firstPage; page < firstPage + regionPages; page++) {
            counted.add(pages.getOrDefault(page, CountPage.FREE));
            if (!counted.getLast().equals(stored.getOrDefault(page, CountPage.FREE))) {
                SpaceRecords.put(page, counted.getLast(), batch);
            }
        }
        int region = (int) (firstPage / regionPages);
        SpaceRecords.Region old = regions.getOrDefault(region, SpaceRecords.Region.FREE);
        SpaceRecords.Region exact = SpaceRecords.summarize(counted, old != null && old.hasHomes());
        if (!batch.isEmpty() || old == null || old.used() != exact.used() || old.longestFree() < exact.longestFree()) {
            differences.accept("the reference counts of region " + region + " are wrong: objects use " + exact.used()
                    + " blocks" + (old == null ? "" : ", and " + old.used() + " count as used"));
            SpaceRecords.put(region, exact, batch);
            write();
        }
    }

    private void comparePools() {
        PoolTotals stored = new PoolTotals(db);
        stored.all().keySet().forEach(pool -> pools.putIfAbsent(pool, PoolUsage.NONE));
        pools.forEach((pool, counted) -> {
            PoolUsage old = stored.all().getOrDefault(pool, PoolUsage.NONE);
            if (!old.equals(counted)) {
                differences.accept("the totals of pool " + pool + " are wrong: " + old + " instead of " + counted);
                stored.set(pool, counted, batch);
            }
        });
        write();
    }

    private void write() {
        if (corrects && !batch.isEmpty()) {
            db.write(batch);
        }
        batch.clear();
    }
}
