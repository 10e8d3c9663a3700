package io.spirula.osd.store.rocks;

import io.spirula.common.encoding.Bytes;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.disk.BlockCache;
import io.spirula.osd.store.disk.DirectReads;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Reads objects' blocks as all submitted transactions have left them. A block may still be on its way to the disk, or
 * be in the database or in the block file.
 */
final class StoredBlocks {
    private final RocksDatabase db;
    private final Pending pending;
    private final BlockIo io;
    private final RocksCommitter committer;
    final DirectReads directReads;
    /** The blocks in the database that clients have read. */
    final BlockCache<Pending.BlockKey> cache;

    /** Finds blocks in the database, on any thread. */
    private final ReadPlan.Finder latest;

    /** Finds blocks in the database, on the reactor. */
    private final ReadPlan.Finder reactors;

    StoredBlocks(RocksDatabase db, Pending pending, BlockIo io, RocksCommitter committer, long cacheBytes) {
        cache = new BlockCache<>(cacheBytes);
        directReads = db.reads().direct;
        this.db = db;
        this.pending = pending;
        this.io = io;
        this.committer = committer;
        latest = key -> db.find(RocksDatabase.DATA, key);
        reactors = key -> db.reads().findUnchanging(RocksDatabase.DATA, key);
    }

    /**
     * Waits until the database has all submitted changes of the omap keys that begin with a number. Throws NotInMemory
     * instead if this is called within an attempt.
     */
    void settleOmap(long number) {
        long change = pending.omapChange(number);
        if (!committer.hasWritten(change)) {
            awaitWritten(change, change);
        }
    }

    /** Waits like {@link #settleOmap} until the database has all changes that were submitted. */
    void settleAll() {
        if (!committer.hasWritten(pending.newest())) {
            awaitWritten(Pending.class, pending.newest());
        }
    }

    private void awaitWritten(Object key, long change) {
        db.reads().fromDisk(key, () -> {
            committer.awaitWritten(change);
            return null;
        });
    }

    /** Returns the key of an object's block in the database. */
    static Pending.BlockKey keyOf(Onode onode, long chunk, int part) {
        return new Pending.BlockKey(onode.owner(chunk, part), chunk, part);
    }

    static byte[] key(Pending.BlockKey block) {
        return ByteBuffer.allocate(13)
                .putLong(block.number())
                .putInt((int) block.chunk())
                .put((byte) block.part())
                .array();
    }

    /** Returns a block that is stored in the database. Throws StoreException if it is damaged or missing. */
    Bytes block(Pending.BlockKey key) {
        Bytes recent = pending.block(key);
        return recent != null ? recent : stored(reactors, key);
    }

    /** Returns a block from the database. Throws StoreException if it is damaged or missing. */
    static Bytes stored(ReadPlan.Finder database, Pending.BlockKey block) {
        return checked(database.find(key(block)), block);
    }

    private static Bytes checked(byte @Nullable [] value, Pending.BlockKey block) {
        return RocksDatabase.checked(required(value, block), block);
    }

    /** Returns a block's data. Throws StoreException of kind DAMAGED if it is null. */
    static <T> T required(@Nullable T data, Pending.BlockKey block) {
        if (data == null) {
            throw StoreException.damaged(block + " is missing");
        }
        return data;
    }

    /**
     * Returns the plan that reads up to {@code length} bytes from {@code offset}. A length of 0 or less reads up to the
     * object's end.
     *
     * @param isCached whether to use the cache. Scrubs must not, because they verify the disk
     */
    ReadPlan plan(Onode onode, long offset, long length, boolean isCached) {
        long end = length <= 0 || length > onode.size - offset ? onode.size : offset + length;
        ReadPlan plan = new ReadPlan(Math.toIntExact(Math.max(0, end - offset)), !onode.isFromDisk);
        onode.isFromDisk = false;
        if (isCached) {
            plan.use(cache);
        }
        for (long at = offset; at < end; ) {
            int first = (int) (at % Onode.CHUNK);
            int count = (int) Math.min(Onode.CHUNK - first, end - at);
            add(plan, onode, at / Onode.CHUNK, first, first + count, (int) (at - offset));
            at += count;
        }
        return plan;
    }

    /**
     * Adds the bytes {@code from} to {@code to} of a chunk to a plan. They come from the sub-blocks that exist, and
     * otherwise from the base.
     */
    private void add(ReadPlan plan, Onode onode, long chunk, int from, int to, int at) {
        int word = onode.chunk(chunk);
        for (int start = from; start < to; ) {
            int sub = start / Onode.SUB;
            boolean own = (word & 1 << sub) != 0;
            int end = Math.min(to, (sub + 1) * Onode.SUB);
            if (own) {
                Pending.BlockKey block = keyOf(onode, chunk, sub + 1);
                stored(plan, block, start - sub * Onode.SUB, end - sub * Onode.SUB, at + start - from);
            } else if ((word & Onode.BASE) != 0) {
                while (end < to && (word & 1 << end / Onode.SUB) == 0) {
                    end = Math.min(to, end + Onode.SUB);
                }
                addBase(plan, onode, chunk, start, end, at + start - from);
            }
            start = end;
        }
    }

    private void addBase(ReadPlan plan, Onode onode, long chunk, int from, int to, int at) {
        Place place = onode.place(chunk);
        if (place == null) {
            stored(plan, keyOf(onode, chunk, Onode.BASE_PART), from, to, at);
        } else if (from < place.valid()) {
            placed(plan, new ReadPlan.InFile(place, from, Math.min(to, place.valid()), at), null);
        }
    }

    /**
     * Adds the bytes {@code from} to {@code to} of a block in the database to a plan, at position {@code at} of its
     * range. Adds the bytes themselves if they are in memory, otherwise a read of the database.
     */
    private void stored(ReadPlan plan, Pending.BlockKey block, int from, int to, int at) {
        Bytes recent = pending.block(block);
        if (recent == null) {
            recent = plan.cached(block);
        }
        if (recent == null && plan.looksInMemory() && !directReads.areAllowed()) {
            byte[] value = db.findInMemory(RocksDatabase.DATA, key(block));
            if (value != RocksDatabase.ON_DISK) {
                recent = checked(value, block);
                plan.found(block, recent);
            }
        }
        if (recent == null) {
            plan.add(new ReadPlan.InDatabase(block, from, to, at));
        } else {
            plan.add(ReadPlan.part(recent, from, to), at);
        }
    }

    /**
     * Adds a piece of the block file to a plan: the bytes themselves if they are still being written, otherwise a read
     * of the file.
     *
     * @param unsubmitted the slot's data if the transaction that is being built writes it
     */
    void placed(ReadPlan plan, ReadPlan.InFile piece, @Nullable Bytes unsubmitted) {
        Bytes recent =
                unsubmitted != null ? unsubmitted : pending.data(piece.place().slot());
        if (recent == null) {
            plan.add(piece);
        } else {
            plan.add(recent.slice(piece.from(), piece.to() - piece.from()), piece.at());
        }
    }

    /** Executes a plan. Within an attempt, throws NotInMemory if the bytes are not in memory. */
    Bytes execute(ReadPlan plan) {
        return plan.isInMemory()
                ? plan.execute(io, latest)
                : (Bytes) Objects.requireNonNull(db.reads().fromDisk(plan.onDisk(), () -> plan.execute(io, latest)));
    }

    /** Executes a plan on the reactor. Returns null if that would probably wait for the disk. */
    @Nullable
    Bytes executeAtOnce(ReadPlan plan) {
        if (plan.isInMemory()) {
            return plan.execute(io, latest);
        }
        if (!plan.isSmall() || plan.needsDatabase() && !directReads.areAllowed()) {
            return null;
        }
        return plan.executeCached(io, key -> directReads.time(() -> latest.find(key)));
    }

    /**
     * Executes a plan. Any thread may call this.
     *
     * @param view null for a plan that does not need the database
     */
    Bytes execute(ReadPlan plan, RocksDatabase.@Nullable View view) {
        return plan.execute(io, view == null ? latest : view::find);
    }
}
