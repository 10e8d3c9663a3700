package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.LentBuffer;
import io.spirula.osd.store.disk.BlockCache;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The sources of a range of an object's bytes: data in memory, blocks in the database, and pieces of the block file.
 * Bytes without a source are zeros.
 */
final class ReadPlan {
    /**
     * The bytes {@code from} to {@code to} of the base at {@code place}, which belong at position {@code at} of the
     * range.
     */
    record InFile(Place place, int from, int to, int at) {
        long fileStart() {
            return Place.position(place.slot()) + Place.start(from);
        }

        /** Returns whether the piece is all of its block that belongs to the object. */
        boolean isWhole() {
            return from == 0 && to == place.valid();
        }

        long fileEnd() {
            return Place.position(place.slot()) + place.end(to);
        }
    }

    /**
     * The bytes {@code from} to {@code to} of a block in the database, which belong at position {@code at} of the
     * range. The block may end before {@code to}.
     */
    record InDatabase(Pending.BlockKey block, int from, int to, int at) {}

    /** Returns the value of a block's key in the database, or null if there is none. */
    interface Finder {
        byte @Nullable [] find(byte[] key);
    }

    private record InMemory(Bytes data, int at) {}

    /** The number of database blocks that a read looks for in memory. Another thread reads the others. */
    private static final int MEMORY_LOOKUPS = 16;

    private static final int MAX_SMALL = 4;

    private final int length;
    private final boolean looksInMemory;
    private final List<InMemory> inMemory = new ArrayList<>();
    private final List<InFile> inFile = new ArrayList<>();
    private final List<InDatabase> inDatabase = new ArrayList<>(0);
    private final List<Map.Entry<Pending.BlockKey, Bytes>> found = new ArrayList<>(0);
    private @Nullable BlockCache<Pending.BlockKey> cache;
    private long generation;

    ReadPlan(int length) {
        this(length, true);
    }

    /** @param looksInMemory whether to look for database blocks in memory */
    ReadPlan(int length, boolean looksInMemory) {
        this.length = length;
        this.looksInMemory = looksInMemory;
    }

    /** Makes the plan use a cache for blocks in the database. It must not have any pieces yet. */
    void use(BlockCache<Pending.BlockKey> blocks) {
        cache = blocks;
        generation = blocks.generation();
    }

    /** Returns a block if the plan uses a cache that has it. Called on the reactor. */
    @Nullable
    Bytes cached(Pending.BlockKey key) {
        return cache == null ? null : cache.get(key);
    }

    /** Notes a block that was read from the database for this plan. */
    void found(Pending.BlockKey key, Bytes block) {
        if (cache != null && found.size() < MAX_SMALL) {
            found.add(Map.entry(key, block));
        }
    }

    /** Offers the blocks of a small plan to its cache after the plan was executed. Called on the reactor. */
    void fillCache() {
        if (cache != null && isSmall()) {
            for (Map.Entry<Pending.BlockKey, Bytes> block : found) {
                cache.offer(block.getKey(), block.getValue(), generation);
            }
        }
    }

    /** Returns whether to look for the next database block in memory. */
    boolean looksInMemory() {
        return looksInMemory && inDatabase.isEmpty() && inMemory.size() < MEMORY_LOOKUPS;
    }

    /** Adds data that is in memory. It replaces data in memory that was added earlier for the same bytes. */
    void add(Bytes data, int at) {
        if (!data.isEmpty()) {
            inMemory.add(new InMemory(LentBuffer.keep(data), at));
        }
    }

    void add(InFile piece) {
        inFile.add(piece);
    }

    void add(InDatabase piece) {
        inDatabase.add(piece);
    }

    /** Returns whether the plan needs only a few blocks of the database, and little of the block file. */
    boolean isSmall() {
        return (inFile.isEmpty() || length <= BlockIo.MAX_CACHED_READ) && inDatabase.size() <= MAX_SMALL;
    }

    /** Returns whether the bytes that are not in memory are read through the cache of the block file. */
    boolean needsCacheOnly() {
        return !inFile.isEmpty()
                && isSmall()
                && !needsDatabase()
                && inFile.stream().noneMatch(InFile::isWhole);
    }

    /** Returns the pieces to read from the block file, in the order of the range. */
    List<InFile> inFile() {
        return inFile;
    }

    /** Returns whether blocks have to be read from the database. */
    boolean needsDatabase() {
        return !inDatabase.isEmpty();
    }

    /** Returns whether all bytes are in memory. */
    boolean isInMemory() {
        return inFile.isEmpty() && inDatabase.isEmpty();
    }

    /** Returns a key of the plan's disk reads. Plans that read the same data have equal keys. */
    List<Object> onDisk() {
        List<Object> all = new ArrayList<>(inDatabase);
        all.add(length);
        inFile.forEach(piece -> all.add(List.of(piece.place.slot(), piece.from, piece.to, piece.at)));
        return all;
    }

    /**
     * Executes the plan and returns the bytes. Waits for the disk if some bytes are not in memory. Throws
     * StoreException if data is damaged.
     */
    Bytes execute(BlockIo io, Finder database) {
        if (isInMemory() && inMemory.size() == 1 && inMemory.getFirst().data.size() == length) {
            return inMemory.getFirst().data;
        }
        byte[] out = new byte[length];
        if (!inFile.isEmpty()) {
            io.read(inFile, out);
        }
        return complete(out, database);
    }

    /** Executes a small plan like {@link #execute}. Returns null if it would have to wait for the block file. */
    @Nullable
    Bytes executeCached(BlockIo io, Finder database) {
        byte[] out = new byte[length];
        return inFile.isEmpty() || io.readCached(inFile, out, false) ? complete(out, database) : null;
    }

    /** Adds the bytes that are not in the block file. */
    private Bytes complete(byte[] out, Finder database) {
        for (InDatabase piece : inDatabase) {
            Bytes block = StoredBlocks.stored(database, piece.block);
            found(piece.block, block);
            part(block, piece.from, piece.to).copyTo(out, piece.at);
        }
        for (InMemory piece : inMemory) {
            piece.data.copyTo(out, piece.at);
        }
        int[] sums = inMemory.isEmpty() ? sums() : null;
        return sums == null ? Bytes.wrap(out) : Bytes.wrap(out, sums);
    }

    /**
     * Executes a plan whose bytes are all in the block file, and returns them {@linkplain LentBuffer#wrap without a
     * copy}. Returns null, without any effect, if the plan is not suitable or no buffer is free.
     */
    @Nullable
    Bytes lend(BlockIo io) {
        int[] sums = inMemory.isEmpty() ? sums() : null;
        return sums == null ? null : io.lend(inFile, length, sums);
    }

    /**
     * Returns the checksums of the whole range, which the reads have verified. Returns null if the pieces' checksums do
     * not cover exactly the range.
     */
    private int @Nullable [] sums() {
        int[] sums = new int[(length + Place.SUMMED - 1) / Place.SUMMED];
        int end = 0;
        for (InFile piece : inFile) {
            if (piece.at != end || end % Place.SUMMED != 0 || !piece.place.isSummed(piece.from, piece.to)) {
                return null;
            }
            end += piece.to - piece.from;
            int count = (piece.to - piece.from + Place.SUMMED - 1) / Place.SUMMED;
            System.arraycopy(piece.place.sums(), piece.from / Place.SUMMED, sums, piece.at / Place.SUMMED, count);
        }
        return end == length ? sums : null;
    }

    /** Returns the bytes {@code from} to {@code to} of a block, fewer if the block ends before. */
    static Bytes part(Bytes block, int from, int to) {
        int start = Math.min(from, block.size());
        return block.slice(start, Math.min(to, block.size()) - start);
    }
}
