package io.spirula.osd.store.space;

import io.spirula.common.invariant.Invariant;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockRange;
import io.spirula.osd.store.kv.KeyValueBatch;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * One transaction's changes of a {@link BlockAllocator}. Other transactions do not see them before {@link #commit}. The
 * methods may throw {@link CacheMissException} and {@link DamagedRefcountsException}; the caller then calls
 * {@link #abort}.
 */
public final class AllocatorTransaction {
    private static final int PAGE = RefcountPage.BLOCKS;

    private final BlockAllocator space;
    private final TreeMap<Long, RefcountPage> pages = new TreeMap<>();

    /** The change of the number of used blocks in each changed page. */
    private final Map<Long, Integer> growth = new HashMap<>(0);

    private final List<BlockRange> taken = new ArrayList<>(0);
    private final List<BlockRange> adopted = new ArrayList<>(0);
    private final List<BlockRange> freed = new ArrayList<>(0);

    AllocatorTransaction(BlockAllocator space) {
        this.space = space;
    }

    private RefcountPage page(long page) {
        RefcountPage own = pages.get(page);
        return own != null ? own : space.page(page);
    }

    /**
     * Loads the reference counts of block ranges.
     *
     * @throws CacheMissException once for all counts that are not in memory
     */
    public void load(List<BlockRange> ranges) {
        SortedSet<Long> needed = new TreeSet<>();
        for (BlockRange range : ranges) {
            for (long page = range.address() / PAGE; page * PAGE < range.end(); page++) {
                needed.add(page);
            }
        }
        CacheMissException.readAll(needed, this::page);
    }

    /** Returns the number of references to a block. */
    public int count(long address) {
        RefcountPage counts = page(address / PAGE);
        return counts.count(counts.runOf((int) (address % PAGE)));
    }

    /**
     * Allocates between one and {@code wanted} contiguous blocks, with one reference each.
     *
     * @throws StoreException of kind NO_SPACE if no block is available
     */
    public BlockRange allocate(int wanted) {
        BlockRange range = allocated(space.take(wanted));
        if (range == null) {
            throw new StoreException(StoreException.Kind.NO_SPACE, "all blocks of the data device are in use");
        }
        return range;
    }

    /**
     * Allocates {@code count} blocks, in as few ranges as the device allows.
     *
     * @throws StoreException of kind NO_SPACE if too few blocks are available
     */
    public List<BlockRange> allocateAll(int count) {
        List<BlockRange> ranges = new ArrayList<>(1);
        for (int left = count; left > 0; left -= ranges.getLast().blocks()) {
            ranges.add(allocate(left));
        }
        return ranges;
    }

    /** Allocates exactly {@code count} contiguous blocks. Returns null if there is no such run. */
    public @Nullable BlockRange allocateWhole(int count) {
        BlockRange range = space.take(count);
        if (range != null && range.blocks() < count) {
            space.release(range);
            return null;
        }
        return allocated(range);
    }

    /** Allocates the block at {@code address}. Returns null if it is not available. */
    public @Nullable BlockRange allocateAt(long address) {
        return allocated(space.takeAt(address));
    }

    /**
     * Allocates the block at {@code offset} of a new {@linkplain BlockAllocator#takeHome aligned free run}, whose other
     * blocks stay free for neighboring writes. Returns null if there is no such run.
     */
    public @Nullable BlockRange allocateHome(int offset) {
        return allocated(space.takeHome(offset));
    }

    private @Nullable BlockRange allocated(@Nullable BlockRange range) {
        if (range != null) {
            taken.add(range);
            int newlyUsed = add(range, 1);
            Invariant.check(newlyUsed == range.blocks(), "allocated blocks had no reference", range);
        }
        return range;
    }

    /** Adds the first reference to blocks that were {@linkplain #keepTaken reserved} for staged data. */
    public void adopt(BlockRange range) {
        int newlyUsed = add(range, 1);
        Invariant.check(newlyUsed == range.blocks(), "staged blocks had no reference", range);
        adopted.add(range);
    }

    public void addReference(BlockRange range) {
        add(range, 1);
    }

    /** Removes a reference to each block of a range. Returns the number of blocks that have lost their last one. */
    public int removeReference(BlockRange range) {
        return -add(range, -1);
    }

    /** Adds {@code delta} to the reference counts of a range, and returns the change in the number of used blocks. */
    private int add(BlockRange range, int delta) {
        int more = 0;
        for (long page = range.address() / PAGE; page * PAGE < range.end(); page++) {
            int from = (int) Math.max(0, range.address() - page * PAGE);
            int to = (int) Math.min(PAGE, range.end() - page * PAGE);
            RefcountPage before = page(page);
            RefcountPage after = before.plus(from, to, delta);
            pages.put(page, after);
            growth.merge(page, after.used() - before.used(), Integer::sum);
            more += after.used() - before.used();
            for (int run = after.runOf(from); delta < 0 && run < after.runs() && after.start(run) < to; run++) {
                if (after.count(run) == 0) {
                    int start = Math.max(from, after.start(run));
                    freed.add(new BlockRange(page * PAGE + start, Math.min(to, after.end(run)) - start));
                }
            }
        }
        return more;
    }

    /**
     * Adds the changes to a batch, and makes them visible. Returns the blocks that have lost their last reference. They
     * cannot be allocated until they are passed to {@link BlockAllocator#release}.
     *
     * @param number the number of the transaction
     */
    public List<BlockRange> commit(KeyValueBatch batch, long number) {
        if (!pages.isEmpty()) {
            space.store(pages, growth, batch, number);
            taken.forEach(space::settle);
            adopted.forEach(space::settle);
            freed.forEach(space::withhold);
        }
        return freed;
    }

    /**
     * Keeps this transaction's allocated blocks reserved even after {@link #abort}, because they hold staged data. A
     * later transaction {@linkplain #adopt takes them over}, or they are released.
     */
    public void keepTaken() {
        taken.clear();
    }

    public void abort() {
        taken.forEach(space::release);
        taken.clear();
    }
}
