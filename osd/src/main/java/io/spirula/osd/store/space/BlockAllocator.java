package io.spirula.osd.store.space;

import io.spirula.common.invariant.Invariant;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.DecodedValueCache;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The block allocator of the data device. It keeps a reference count for each used block, because clones share blocks.
 * Only the reactor may call the methods. Within an {@link NonBlockingStoreAttempt}, they throw
 * {@link CacheMissException} instead of blocking.
 *
 * <p>The counts are in the database, in {@linkplain RefcountPage pages}, and change in the same batch as the objects
 * that refer to the blocks. So no crash can leak a block, and no start has to count. A {@linkplain FreeSpaceIndex
 * region} is a run of pages. An allocation finds a region by its summary, and reads only the pages of that one.
 *
 * <p>A block without references may still be <i>withheld</i> from allocations: a transaction that is being built or
 * staged has taken it, the transaction that freed it has not settled, or its space is being discarded.
 */
public final class BlockAllocator {
    /**
     * The length in blocks of a home: an aligned run of free blocks that is set aside so that small writes to one part
     * of an object end up contiguous. See {@link #takeHome}.
     */
    public static final int HOME_BLOCKS = 64;

    private static final int PAGE = RefcountPage.BLOCKS;

    private final NonBlockingDatabaseReader reads;
    private final int regionPages;
    private long blocks;
    private final FreeSpaceIndex regions;
    private final DecodedValueCache<Long, RefcountPage> pages;
    private final Map<Long, BitSet> withheld = new HashMap<>();
    private long withheldBlocks;

    /** The allocator regions whose summary has changed since it was last stored. */
    private final SortedSet<Integer> corrected = new TreeSet<>();

    /**
     * The reference count pages whose free blocks have not been discarded, and so may still take space in the file
     * system.
     */
    private final BitSet undiscarded = new BitSet();

    // Regions without homes have no run of so many blocks below this page. The search for the next one starts there.
    private int lastSought = Integer.MAX_VALUE;
    private long lastPage;

    /** The reference count page at which {@link #takeHome} continues its search for an aligned free run, or -1. */
    private long homePage = -1;

    private BlockAllocator(
            NonBlockingDatabaseReader reads, long blocks, int regionPages, long cacheBytes, FreeSpaceIndex regions) {
        this.reads = reads;
        this.blocks = blocks;
        this.regionPages = regionPages;
        this.regions = regions;
        pages = new DecodedValueCache<>(cacheBytes, RefcountPage::weight);
    }

    /**
     * Opens the allocator by loading the summaries of its regions from the database.
     *
     * @param blocks the number of blocks that may be allocated
     * @param cacheBytes the memory for pages
     * @throws DamagedRefcountsException if a summary cannot be read
     */
    public static BlockAllocator open(NonBlockingDatabaseReader reads, long blocks, int regionPages, long cacheBytes) {
        FreeSpaceIndex regions = new FreeSpaceIndex(Math.toIntExact(Math.ceilDiv(blocks, (long) regionPages * PAGE)));
        requireSound(() -> AllocatorRecordCodec.eachRegion(reads.database(), (region, summary) -> {
            if (summary == null) {
                throw StoreException.damaged("the checksum of region " + region + " is wrong");
            }
            regions.growTo(region + 1); // The store's size may have been reduced.
            regions.set(region, summary);
        }));
        return new BlockAllocator(reads, blocks, regionPages, cacheBytes, regions);
    }

    /** Returns an allocator without blocks, for a read-only store, whose reference counts may be damaged. */
    public static BlockAllocator none(NonBlockingDatabaseReader reads) {
        return new BlockAllocator(reads, 0, 1, 0, new FreeSpaceIndex(0));
    }

    private static void requireSound(Runnable read) {
        try {
            read.run();
        } catch (StoreException e) {
            e.requireDamage();
            throw new DamagedRefcountsException(e);
        }
    }

    /** Extends the allocator to a device that has grown. An allocator without blocks gets none. */
    public void growTo(long count) {
        if (blocks > 0 && count > blocks) {
            blocks = count;
            regions.growTo(Math.toIntExact(Math.ceilDiv(count, (long) regionPages * PAGE)));
        }
    }

    /** Returns the number of blocks that have references. */
    public long usedBlocks() {
        return regions.usedBlocks();
    }

    /**
     * Returns the number of unreferenced blocks that cannot be allocated now, because they are reserved, recently freed
     * or being discarded.
     */
    public long withheldBlocks() {
        return withheldBlocks;
    }

    /**
     * Marks the first {@code count} blocks as candidates for discard. Before the last restart, the store may have freed
     * blocks without returning their space to the file system.
     */
    public void assumeUndiscarded(long count) {
        undiscarded.set(0, (int) Math.min(Math.ceilDiv(count, PAGE), firstPage(regions.count())));
    }

    /** Begins the changes of one transaction. */
    public AllocatorTransaction begin() {
        return new AllocatorTransaction(this);
    }

    /** Notes that the database has all transactions up to this number. */
    public void applied(long number) {
        pages.applied(number);
    }

    public void forgetCached() {
        pages.forget();
    }

    private int regionOf(long page) {
        return (int) (page / regionPages);
    }

    private long firstPage(int region) {
        return (long) region * regionPages;
    }

    RefcountPage page(long page) {
        if (regions.isEmpty(regionOf(page))) {
            return RefcountPage.FREE;
        }
        RefcountPage cached = pages.get(page);
        if (cached != null) {
            return cached;
        }
        try {
            RefcountPage stored =
                    AllocatorRecordCodec.page(page, reads.find(ColumnFamily.SPACE, AllocatorRecordCodec.pageKey(page)));
            pages.loaded(page, stored);
            return stored;
        } catch (StoreException e) {
            e.requireDamage();
            throw new DamagedRefcountsException(e);
        }
    }

    /**
     * Returns the reference count pages from {@code first} to the end of its region. Reads the uncached ones with one
     * scan.
     */
    private RefcountPage[] restOfRegion(long first) {
        int region = regionOf(first);
        RefcountPage[] rest = new RefcountPage[(int) (firstPage(region + 1) - first)];
        Arrays.setAll(rest, i -> regions.isEmpty(region) ? RefcountPage.FREE : pages.get(first + i));
        if (Arrays.asList(rest).contains(null)) {
            byte[][] stored = new byte[rest.length][];
            requireSound(() -> {
                byte[] end = AllocatorRecordCodec.pageKey(first + rest.length);
                reads.each(ColumnFamily.SPACE, AllocatorRecordCodec.pageKey(first), end, (key, value) -> {
                    stored[(int) (AllocatorRecordCodec.number(key) - first)] = value;
                    return true;
                });
                for (int i = 0; i < rest.length; i++) {
                    if (rest[i] == null) {
                        rest[i] = AllocatorRecordCodec.page(first + i, stored[i]);
                        pages.loaded(first + i, rest[i]);
                    }
                }
            });
        }
        return rest;
    }

    /**
     * Reserves up to {@code wanted} contiguous free blocks. Prefers a run that is long enough to one at a lower
     * address. Returns null if no block is available.
     */
    @Nullable
    BlockRange take(int wanted) {
        for (int sought = Math.min(wanted, FreeSpaceIndex.LONGEST_SOUGHT); ; sought = Math.max(1, sought / 4)) {
            long from = sought >= lastSought ? lastPage : 0;
            BlockRange found = find(from, sought, wanted, false);
            if (found != null) {
                lastSought = sought;
                lastPage = found.address() / PAGE;
            } else {
                found = find(0, sought, wanted, true);
            }
            if (found != null || sought == 1) {
                return found == null ? null : withhold(found);
            }
        }
    }

    private @Nullable BlockRange find(long fromPage, int sought, int wanted, boolean withHomes) {
        for (int region = regions.next(regionOf(fromPage), sought, withHomes);
                region >= 0 && firstPage(region) * PAGE < blocks;
                region = regions.next(region + 1, sought, withHomes)) {
            long first = Math.max(fromPage, firstPage(region));
            RefcountPage[] rest = restOfRegion(first);
            for (int i = 0; i < rest.length; i++) {
                if (rest[i].longestFree() >= sought) {
                    BlockRange run = available(first + i, rest[i], range -> range.blocks() >= sought);
                    if (run != null) {
                        return new BlockRange(run.address(), Math.min(run.blocks(), wanted));
                    }
                }
            }
            correct(region);
        }
        return null;
    }

    /** Recomputes a region's summary, after a search has found that it overstates the longest free run. */
    private void correct(int region) {
        AllocatorRecordCodec.RegionSummary old = regions.get(region);
        AllocatorRecordCodec.RegionSummary exact =
                AllocatorRecordCodec.summarize(List.of(restOfRegion(firstPage(region))), old.hasHomes());
        if (exact.used() != old.used()) {
            throw new DamagedRefcountsException(StoreException.damaged(
                    "the pages of region " + region + " have " + exact.used() + " used blocks, not " + old.used()));
        }
        if (!exact.equals(old)) {
            regions.set(region, exact);
            corrected.add(region);
        }
    }

    /**
     * Returns the first range of allocatable blocks in a reference count page that {@code suits} accepts, or null if
     * there is none. A block is allocatable if it has no references and is not reserved.
     */
    private @Nullable BlockRange available(long page, RefcountPage counts, Predicate<BlockRange> suits) {
        BitSet held = withheld.get(page);
        for (int run = 0; run < counts.runs(); run++) {
            int end = counts.count(run) != 0 ? 0 : (int) Math.min(counts.end(run), Math.max(0, blocks - page * PAGE));
            for (int from = counts.start(run); from < end; ) {
                int next = held == null ? -1 : held.nextSetBit(from);
                int to = next < 0 ? end : Math.min(end, next);
                BlockRange range = new BlockRange(page * PAGE + from, to - from);
                if (to > from && suits.test(range)) {
                    return range;
                }
                from = held == null ? end : held.nextClearBit(to);
            }
        }
        return null;
    }

    /** Reserves the block at {@code address}. Returns null if it is not available. */
    @Nullable
    BlockRange takeAt(long address) {
        if (address < 0 || address >= blocks) {
            return null;
        }
        int block = (int) (address % PAGE);
        BitSet held = withheld.get(address / PAGE);
        RefcountPage counts = page(address / PAGE);
        boolean isAvailable = counts.count(counts.runOf(block)) == 0 && (held == null || !held.get(block));
        return isAvailable ? withhold(new BlockRange(address, 1)) : null;
    }

    /**
     * Reserves one block for a small write, within a new aligned run of {@link #HOME_BLOCKS} free blocks (a "home").
     * The rest of the run stays free for neighboring writes to the same object. Such runs come from dedicated regions
     * of the device, which other allocations use last. Returns null if no run is free.
     *
     * @param offset the index of the block within the run
     */
    @Nullable
    BlockRange takeHome(int offset) {
        BlockRange run = homePage < 0 ? null : findHome(homePage);
        if (run == null) {
            int region = nextHomeRegion();
            homePage = region < 0 ? -1 : firstPage(region);
            run = region < 0 ? null : findHome(homePage);
        }
        if (run == null) {
            return null;
        }
        homePage = run.address() / PAGE;
        return withhold(new BlockRange(homeIn(run) + offset, 1));
    }

    private static long homeIn(BlockRange run) {
        return Math.ceilDiv(run.address(), HOME_BLOCKS) * HOME_BLOCKS;
    }

    private @Nullable BlockRange findHome(long first) {
        if (!regions.get(regionOf(first)).hasHomes()) {
            return null;
        }
        RefcountPage[] rest = restOfRegion(first);
        for (int i = 0; i < rest.length; i++) {
            BlockRange run = available(first + i, rest[i], range -> homeIn(range) + HOME_BLOCKS <= range.end());
            if (run != null) {
                return run;
            }
        }
        correct(regionOf(first));
        return null;
    }

    /**
     * Returns the next region that is set aside for {@linkplain #takeHome small writes} and may have a free run, or
     * else sets an unused region aside. Returns -1 if there is none.
     */
    private int nextHomeRegion() {
        int later = regions.next(homePage < 0 ? 0 : regionOf(homePage) + 1, 2 * HOME_BLOCKS, true);
        int spare = later >= 0 ? -1 : regions.spare();
        if (spare >= 0) {
            regions.set(spare, new AllocatorRecordCodec.RegionSummary(0, PAGE, true));
        }
        return Math.max(later, spare);
    }

    /**
     * Reserves free blocks, so that no allocation returns them.
     *
     * @param range blocks within one page
     */
    BlockRange withhold(BlockRange range) {
        int from = (int) (range.address() % PAGE);
        BitSet held = withheld.computeIfAbsent(range.address() / PAGE, _ -> new BitSet());
        int next = held.nextSetBit(from);
        Invariant.check(from + range.blocks() <= PAGE, "a withheld range lies within one page", range);
        Invariant.check(next < 0 || next >= from + range.blocks(), "no block is taken or freed twice", range);
        held.set(from, from + range.blocks());
        withheldBlocks += range.blocks();
        return range;
    }

    /** Ends the reservation of blocks, which must lie within one reference count page. */
    void settle(BlockRange range) {
        int from = (int) (range.address() % PAGE);
        withheld.compute(range.address() / PAGE, (_, held) -> {
            Invariant.check(
                    Objects.requireNonNull(held).nextClearBit(from) >= from + range.blocks(),
                    "only withheld blocks are released",
                    range);
            held.clear(from, from + range.blocks());
            return held.isEmpty() ? null : held;
        });
        withheldBlocks -= range.blocks();
    }

    /**
     * Returns reserved blocks to the allocator, and marks them for discard. They must lie within one reference count
     * page.
     */
    public void release(BlockRange range) {
        discarded(range);
        undiscarded.set((int) (range.address() / PAGE));
    }

    /**
     * Reserves the free blocks of one region for discard; the caller passes them to {@link #discarded} afterwards.
     * Begins with the highest addresses, which are reused last. Returns an empty list if that region has none, and null
     * if nothing is left to discard.
     */
    public @Nullable List<BlockRange> takeToDiscard() {
        if (undiscarded.isEmpty()) {
            return null;
        }
        int end = undiscarded.length();
        int first = (int) firstPage(regionOf(end - 1));
        List<BlockRange> ranges = new ArrayList<>();
        RefcountPage[] counts = restOfRegion(first);
        for (int page = undiscarded.nextSetBit(first); page >= 0; page = undiscarded.nextSetBit(page + 1)) {
            available(page, counts[page - first], range -> !ranges.add(range));
        }
        undiscarded.clear(first, end);
        ranges.forEach(this::withhold);
        return ranges;
    }

    /** Makes blocks available again whose space has been returned to the file system. */
    public void discarded(BlockRange range) {
        settle(range);
        lastPage = Math.min(lastPage, range.address() / PAGE);
    }

    /**
     * Installs a transaction's changed reference count pages, and adds them and their regions' summaries to its batch.
     *
     * @param growth the change of the number of used blocks in each changed page
     */
    void store(SortedMap<Long, RefcountPage> changed, Map<Long, Integer> growth, KeyValueBatch batch, long number) {
        for (Map.Entry<Long, RefcountPage> one : changed.entrySet()) {
            long page = one.getKey();
            AllocatorRecordCodec.put(page, one.getValue(), batch);
            pages.changed(page, one.getValue(), number);
            AllocatorRecordCodec.RegionSummary old = regions.get(regionOf(page));
            int used = old.used() + growth.getOrDefault(page, 0);
            int longest = Math.max(old.longestFree(), one.getValue().longestFree());
            AllocatorRecordCodec.RegionSummary now =
                    new AllocatorRecordCodec.RegionSummary(used, longest, old.hasHomes() && used > 0);
            if (!now.equals(old)) {
                regions.set(regionOf(page), now);
                corrected.add(regionOf(page));
                lastPage = old.hasHomes() == now.hasHomes() ? lastPage : 0;
            }
        }
        corrected.forEach(region -> AllocatorRecordCodec.put(region, regions.get(region), batch));
        corrected.clear();
    }
}
