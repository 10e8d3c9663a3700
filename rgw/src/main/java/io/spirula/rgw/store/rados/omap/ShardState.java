package io.spirula.rgw.store.rados.omap;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * The state that each shard of a table stores in its omap: its resharding phase and its link to the next shard. Every
 * operation on a shard reads or compares this state atomically, so none acts on a stale state.
 *
 * @param next the shard that contains the rows after this one's; null for the last shard
 * @param moving identifies the running split, merge or seal; null if there is none. For a split: the first moving row
 *     and the new shard's object. For a merge: the first moving row and a unique name. For a seal: all rows, and a
 *     unique name for the attempt. For a rebuild: a unique name for the loss, and one for the attempt.
 */
public record ShardState(
        Phase phase, @Nullable ShardRef next, @Nullable ShardRef moving) {
    /** A reference to a shard: its first row and the name of its RADOS object. */
    public record ShardRef(Bytes row, Bytes object) {
        public static void encode(@Nullable ShardRef link, Encoder out) {
            out.bool(link != null);
            if (link != null) {
                out.bytes(link.row).bytes(link.object);
            }
        }

        public static @Nullable ShardRef decode(Decoder in) {
            return in.bool() ? new ShardRef(in.name(), in.name()) : null;
        }
    }

    /**
     * The phase of a shard in a split, a merge, or the sealing or removal of its table. The codes are part of the
     * stored format.
     */
    public enum Phase {
        /** Serves reads and writes. */
        OPEN(0),
        /**
         * Last phase of copying in a split: writes to the moving rows wait while the new shard gets the second log. All
         * other requests are served.
         */
        SPLITTING(1),
        /**
         * After a split: the shard serves its own rows, and the entries that have moved to the next shard are not
         * removed yet.
         */
        TRIMMING(2),
        /** The new shard of a split, while entries are copied into it. No shard links to it as its successor yet. */
        FILLING(3),
        /** Belongs to a table that is being removed. */
        DROPPED(4),
        /** The shard serves only reads, while a gateway checks whether the table is empty and can be sealed. */
        SEALING(5),
        /**
         * The table is sealed before its removal: the shard serves reads and deletions, and rejects writes of values.
         */
        SEALED(6),
        /**
         * First phase of a split: the shard serves all requests while its upper rows are copied to a new shard. Writes
         * to these rows also go to the first log.
         */
        COPYING(7),
        /**
         * Second phase of a split: the shard serves all requests while the first log is replayed on the new shard. New
         * writes to the moving rows go to the second log.
         */
        REPLAYING(8),
        /** The shard serves only reads while it is merged into its predecessor. */
        MERGING(9),
        /** The shard serves its own rows while the next shard is merged into it. */
        ABSORBING(10),
        /** The shard replaces a lost one, and refuses all requests until its entries are rebuilt. */
        REBUILDING(11);

        private final int code;

        Phase(int code) {
            this.code = code;
        }

        private static Phase of(int code) {
            for (Phase phase : values()) {
                if (phase.code == code) {
                    return phase;
                }
            }
            throw new StoreException("a shard is in an unknown phase: " + code);
        }
    }

    private static final int FORMAT = 1;

    /** The state of the first shard in a new table, which contains all rows. */
    public static final ShardState INITIAL = new ShardState(Phase.OPEN, null, null);

    public static final ShardState EMPTY_TARGET = new ShardState(Phase.FILLING, null, null);

    public boolean covers(Bytes row) {
        return next == null || row.compareTo(next.row) < 0;
    }

    /**
     * Returns whether this shard holds a row, like {@link #covers}.
     *
     * @throws StoreException.Damaged if the row belongs to this shard, which is being rebuilt
     */
    public boolean serves(Bytes row, String table) {
        if (covers(row)) {
            requireIntact(table);
        }
        return covers(row);
    }

    /** Throws {@link StoreException.Damaged} if the shard is being rebuilt. */
    public void requireIntact(String table) {
        if (phase == Phase.REBUILDING) {
            throw new StoreException.Damaged("table '" + table + "': the rebuild of a lost shard has not ended");
        }
    }

    private boolean isWritable(Bytes row) {
        return phase != Phase.DROPPED && phase != Phase.REBUILDING && covers(row) && (isLogging() || !isMoving(row));
    }

    public boolean accepts(Bytes row, boolean isRefusedIfSealed) {
        return isWritable(row) && (phase != Phase.SEALED || !isRefusedIfSealed);
    }

    private boolean isMoving(Bytes row) {
        return moving != null && row.compareTo(moving.row) >= 0;
    }

    /** Returns the key prefix of the split log that must record writes to a row, or null if they are not logged. */
    public @Nullable Bytes log(Bytes row) {
        if (!isLogging() || !isMoving(row)) {
            return null;
        }
        return phase == Phase.COPYING ? OmapKeys.FIRST_LOG : OmapKeys.SECOND_LOG;
    }

    /**
     * Returns whether the shard is in an early phase of a split. In these phases the rows that move to the new shard
     * still accept writes, which are logged for replay there.
     */
    public boolean isLogging() {
        return phase == Phase.COPYING || phase == Phase.REPLAYING;
    }

    /** Returns whether both states belong to the same split or merge. */
    public boolean hasSameMove(ShardState other) {
        return moving != null && moving.equals(other.moving);
    }

    /** Returns the same state in another phase. */
    public ShardState in(Phase other) {
        return new ShardState(other, next, moving);
    }

    /**
     * Returns whether the shard is in the middle of a split, a merge, or the sealing of its table for removal. The
     * gateway that began the operation may have abandoned it.
     */
    public boolean isTransient() {
        return phase != Phase.OPEN && phase != Phase.SEALED && phase != Phase.DROPPED && phase != Phase.REBUILDING;
    }

    public Bytes encode() {
        Encoder out = new Encoder(64).u8(FORMAT).u8(phase.code);
        ShardRef.encode(next, out);
        ShardRef.encode(moving, out);
        return out.toBytes();
    }

    public static ShardState decode(Bytes value) {
        Decoder in = new Decoder(value);
        if (in.u8() != FORMAT) {
            throw new StoreException("a table was written by a newer release of the gateway");
        }
        return new ShardState(Phase.of(in.u8()), ShardRef.decode(in), ShardRef.decode(in));
    }
}
