package io.spirula.osd.store.extent;

import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.kv.Batch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.space.CountPage;
import io.spirula.osd.store.space.SpaceRecords;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Recomputes the block reference counts and the pools' usage from all onodes of a store that is not open, for fsck and
 * repair. Each pass over the onodes covers as many allocator regions as fit into memory.
 */
public final class Recount {
    private static final int PAGE = CountPage.BLOCKS;

    private final KeyValueDatabase db;
    private final int regionPages;
    private final long memoryBytes;
    private final Consumer<String> differences;
    private final boolean corrects;
    private final Batch batch = new Batch(64 << 10);
    private final SortedMap<Long, PoolUsage> pools = new TreeMap<>();

    /** The stored summaries of the allocator regions, by region index; null for a damaged one. */
    private final TreeMap<Integer, SpaceRecords.@Nullable Region> regions = new TreeMap<>();

    /** The recomputed reference counts of one allocator region, and each pool's usage in it. */
    private final class Counted {
        final CountPage[] pages = new CountPage[regionPages];
        final Map<Long, PoolUsage> pools = new HashMap<>();
        long weight;

        Counted() {
            Arrays.fill(pages, CountPage.FREE);
        }

        /**
         * Increments the reference counts of a block range within one page. Returns how many of the blocks were free
         * before.
         */
        int add(int page, int from, int to) {
            CountPage before = pages[page];
            pages[page] = before.plus(from, to, 1);
            int more = pages[page].weight() - (before.used() == 0 ? 0 : before.weight());
            weight += more;
            passBytes += more;
            return pages[page].used() - before.used();
        }
    }

    // The regions that the current pass counts, their counts, and the memory of these.
    private int passFirst;
    private int passEnd;
    private final TreeMap<Integer, Counted> counted = new TreeMap<>();
    private long passBytes;

    /** The index after the last allocator region that has an extent or a stored summary. */
    private int endRegion;

    private Recount(
            KeyValueDatabase db, int regionPages, long memoryBytes, Consumer<String> differences, boolean corrects) {
        this.db = db;
        this.regionPages = regionPages;
        this.memoryBytes = memoryBytes;
        this.differences = differences;
        this.corrects = corrects;
    }

    /** Passes a line for each stored count that is wrong to {@code differences}. */
    static void compare(KeyValueDatabase db, int regionPages, long memoryBytes, Consumer<String> differences) {
        new Recount(db, regionPages, memoryBytes, differences, false).run();
    }

    /** Like {@link #compare}, and stores the right counts. Each region changes atomically. Does not flush. */
    public static void correct(KeyValueDatabase db, int regionPages, long memoryBytes, Consumer<String> differences) {
        new Recount(db, regionPages, memoryBytes, differences, true).run();
    }

    private void run() {
        SpaceRecords.eachRegion(db, regions::put);
        endRegion = regions.isEmpty() ? 1 : regions.lastKey() + 1;
        for (; passFirst < endRegion; passFirst = passEnd) {
            passEnd = Integer.MAX_VALUE;
            passBytes = 0;
            new StoredObjects(db).forEach(this::count, _ -> {});
            for (int region = passFirst; region < Math.min(endRegion, passEnd); region++) {
                compareRegion(region, Objects.requireNonNullElseGet(counted.remove(region), Counted::new));
            }
        }
        comparePools();
    }

    private void count(StoredObjects.Stored object) {
        Onode onode = object.onode();
        long pool = PoolTotals.poolOf(object.ref().object());
        if (passFirst == 0) {
            pools.merge(pool, PoolUsage.of(onode.small.size(), onode.storedBytes(), 0), PoolUsage::plus);
        }
        for (BlockExtent extent : object.extents()) {
            count(extent, pool);
            while (passBytes > memoryBytes && counted.size() > 1) {
                Map.Entry<Integer, Counted> later = counted.pollLastEntry();
                passEnd = later.getKey();
                passBytes -= later.getValue().weight;
            }
        }
    }

    /**
     * Counts the references of one extent. A compressed extent lies within one reference count page, so its sizes are
     * added once.
     */
    private void count(BlockExtent extent, long pool) {
        BlockRange range = extent.onDevice();
        for (long page = range.address() / PAGE; page * PAGE < range.end(); page++) {
            int region = Math.toIntExact(page / regionPages);
            endRegion = Math.max(endRegion, region + 1);
            if (passFirst <= region && region < passEnd) {
                Counted counts = counted.computeIfAbsent(region, _ -> new Counted());
                int from = (int) Math.max(0, range.address() - page * PAGE);
                int to = (int) Math.min(PAGE, range.end() - page * PAGE);
                int blocks = counts.add((int) (page % regionPages), from, to);
                counts.pools.merge(pool, ExtentWriter.usageOf(extent, blocks), PoolUsage::plus);
            }
        }
    }

    private void compareRegion(int region, Counted counts) {
        counts.pools.forEach((pool, usage) -> pools.merge(pool, usage, PoolUsage::plus));
        long firstPage = (long) region * regionPages;
        Map<Long, @Nullable CountPage> stored = new HashMap<>();
        SpaceRecords.eachPage(db, firstPage, firstPage + regionPages, stored::put);
        for (int i = 0; i < regionPages; i++) {
            if (!counts.pages[i].equals(stored.getOrDefault(firstPage + i, CountPage.FREE))) {
                SpaceRecords.put(firstPage + i, counts.pages[i], batch);
            }
        }
        SpaceRecords.Region old = regions.getOrDefault(region, SpaceRecords.Region.FREE);
        SpaceRecords.Region exact = SpaceRecords.summarize(List.of(counts.pages), old != null && old.hasHomes());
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
        pools.forEach((pool, exact) -> {
            PoolUsage old = stored.all().getOrDefault(pool, PoolUsage.NONE);
            if (!old.equals(exact)) {
                differences.accept("the totals of pool " + pool + " are wrong: " + old + " instead of " + exact);
                stored.set(pool, exact, batch);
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
