package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The part of a storage driver that finds and replaces lost shards of tables, and that has the means for the journals
 * from which their entries are rebuilt.
 */
public interface StoreRepair extends BlobAttributes {
    /** The kinds of damage of a shard. */
    enum DamageKind {
        /** The shard does not exist. */
        LOST,
        /** The shard exists, but reading it fails. */
        UNREADABLE,
        /** The shard was replaced, and its rebuild has not ended. */
        REBUILDING
    }

    /**
     * A range of rows whose reads and writes fail.
     *
     * @param from the first row; empty for the start of the table
     * @param to the first row after the range; null for the end of the table
     */
    record DamagedRange(Bytes from, @Nullable Bytes to, DamageKind kind) {
        public boolean contains(Bytes row) {
            return row.compareTo(from) >= 0 && (to == null || row.compareTo(to) < 0);
        }
    }

    /** Writes the entries of one damaged range. All other access to a row fails until the row is complete. */
    interface RangeRebuild {
        DamagedRange range();

        /** Returns a name that stays the same across interrupted rebuilds, and is new after each loss. */
        String lossId();

        /**
         * Adds the values and counters of a change, which must have no preconditions or removals. Rows must arrive in
         * order. Rows before that of the latest call may be opened to clients at any time.
         */
        CompletableFuture<Void> write(RowCompareAndSet change);

        /** Opens the rest of the range to clients. */
        CompletableFuture<Void> finish();
    }

    /**
     * One page of the blobs in a placement target.
     *
     * @param examined the number of stored pieces that the page covers, including those of other blobs
     * @param next the cursor of the next page; null at the end
     */
    record BlobPage(
            List<String> ids, int examined, @Nullable Bytes next) {}

    /**
     * The rows of one shard.
     *
     * @param to the first row after them; null for the end of the table
     */
    record RowRange(Bytes from, @Nullable Bytes to) {
        public static final RowRange ALL = new RowRange(Bytes.EMPTY, null);

        /** Returns the range from one row to another, including both. */
        public static RowRange of(Bytes first, Bytes last) {
            return new RowRange(first, Bytes.concat(List.of(last, Bytes.zeros(1))));
        }

        public boolean endsBefore(Bytes row) {
            return to != null && row.compareTo(to) >= 0;
        }
    }

    /** Returns the reactor on which the driver's futures complete. */
    Reactor reactor();

    /** Returns the range of the shard that has a row. */
    CompletableFuture<RowRange> shardOf(String table, Bytes row);

    /**
     * Returns whether a table that should exist has a damaged shard.
     *
     * @param deep whether to read all entries, and not only the state of each shard
     */
    CompletableFuture<Boolean> isDamaged(String table, boolean deep);

    /** Returns whether the shard of one row is damaged, like {@link #isDamaged}. */
    CompletableFuture<Boolean> isDamagedAt(String table, Bytes row, boolean deep);

    /**
     * Checks a bounded number of a table's shards, behind those that any gateway has checked last, and corrects the
     * table's summary of them. Returns a row of a damaged shard, if there is one among them.
     */
    CompletableFuture<Optional<Bytes>> scrubNextShards(String table);

    /** Reads all entries of a table that should exist, and returns its damaged ranges in order. */
    CompletableFuture<List<DamagedRange>> findDamage(String table, Runnable afterShard);

    /** Returns those of some bucket indexes that have other shards than their first one. Lists their pool once. */
    CompletableFuture<List<String>> withFurtherShards(List<String> tables);

    /**
     * Replaces the damaged shards of a table with empty ones that refuse clients. Takes over from earlier rebuilds,
     * whose further calls fail. Returns the ranges in order.
     *
     * @param discardUnreadable whether to remove shards that exist but cannot be read. Otherwise such a shard fails the
     *     call with {@link StoreException.Damaged}.
     */
    CompletableFuture<List<RangeRebuild>> beginRebuild(String table, boolean discardUnreadable, Runnable afterShard);

    /**
     * Replaces the damaged overflow segments of a table with empty ones. Their noncurrent versions are then lost
     * entries.
     *
     * @param discardUnreadable as for {@link #beginRebuild}
     * @param beforeLoss records the loss before a segment is replaced
     */
    CompletableFuture<Void> giveUpSegments(
            String table, boolean discardUnreadable, Supplier<CompletableFuture<?>> beforeLoss);

    /**
     * Sets counters of a table to the sums over its entries. Writes to a shard wait while that shard is counted.
     *
     * @param amounts returns the amounts that the value of an entry adds to the counters, for each counted section
     */
    CompletableFuture<Void> recount(
            String table,
            Set<String> counters,
            Map<TableSection, Function<Bytes, Map<String, Long>>> amounts,
            Runnable afterShard);

    /**
     * Returns whether counters of a table differ from the sums over its entries, which means that entries were lost.
     * Writes to a shard wait only if it must be counted again because it has changed meanwhile.
     *
     * @param amounts as for {@link #recount}
     * @param afterShard sets the pace: the next shard waits for its future
     */
    CompletableFuture<Boolean> isMiscounted(
            String table,
            Set<String> counters,
            Map<TableSection, Function<Bytes, Map<String, Long>>> amounts,
            Supplier<CompletableFuture<?>> afterShard);

    /** Returns the placement targets that may hold blobs, one for each pool, given the defined storage classes. */
    List<String> places(StorageClassPlacement placement);

    /**
     * Lists the blobs whose ids start with a prefix, in no particular order.
     *
     * @param cursor empty for the first page
     */
    CompletableFuture<BlobPage> listBlobs(String place, String prefix, Bytes cursor);

    /** Returns the attributes that were written with one piece, or an empty map if it does not exist. */
    CompletableFuture<Map<String, Bytes>> attributes(String place, String id, long index);

    @Override
    default CompletableFuture<Map<String, Bytes>> attributes(String place, String id) {
        return attributes(place, id, 0);
    }

    /** Writes a blob's first piece with its attributes. Returns false, and changes nothing, if it exists. */
    CompletableFuture<Boolean> createPiece(String place, String id, Bytes data, Map<String, Bytes> attributes);

    /**
     * Changes attributes like {@link #changeAttributes}, and atomically replaces the blob's first piece. A full pool
     * accepts this if the piece becomes shorter.
     */
    CompletableFuture<Boolean> replacePiece(String place, String id, Bytes data, AttributeChange change);
}
