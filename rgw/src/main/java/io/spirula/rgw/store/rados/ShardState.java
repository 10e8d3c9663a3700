package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.StoreException;
import org.jspecify.annotations.Nullable;

/**
 * The stored state of a shard. Every operation on a shard reads its state or compares it, so no operation acts on a
 * state that has passed.
 *
 * @param next the shard that contains the rows behind this one's; null for the last shard
 * @param moving what is moved to or from another shard: the first row, and the object of the new shard in a split or a
 *     unique name in a merge. While the phase is SEALING, these are all rows, and a unique name for the attempt to seal
 *     the table. Otherwise null.
 */
record ShardState(
        Phase phase, @Nullable Link next, @Nullable Link moving) {
    /** A shard's first row and the name of its object. */
    record Link(Bytes row, Bytes object) {
        private static void encode(@Nullable Link link, Encoder out) {
            out.bool(link != null);
            if (link != null) {
                out.bytes(link.row).bytes(link.object);
            }
        }

        private static @Nullable Link decode(Decoder in) {
            return in.bool() ? new Link(in.name(), in.name()) : null;
        }
    }

    /** The codes are part of the stored format. */
    enum Phase {
        /** Serves reads and writes. */
        OPEN(0),
        /** Serves everything but writes to the rows that are moved to a new shard, which still lacks the second log. */
        SPLITTING(1),
        /** Serves its rows, and still has entries of rows that the next shard contains. */
        TRIMMING(2),
        /** Receives entries in a split. No shard refers to it as the next one. */
        FILLING(3),
        /** Belongs to a table that is being removed. */
        DROPPED(4),
        /** Serves reads only, while a gateway looks whether the table can be sealed. */
        SEALING(5),
        /** Serves everything but changes that put values. */
        SEALED(6),
        /**
         * Serves everything, while one gateway copies the upper rows to a new shard. Their changes are in the first
         * log.
         */
        COPYING(7),
        /**
         * Serves everything, while that gateway applies the first log to the new shard. Changes are in the second log.
         */
        REPLAYING(8),
        /** Serves reads, and is copied into the shard before it. */
        MERGING(9),
        /** Serves its rows, and receives those of the next shard. */
        ABSORBING(10);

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
    static final ShardState INITIAL = new ShardState(Phase.OPEN, null, null);

    static final ShardState EMPTY_TARGET = new ShardState(Phase.FILLING, null, null);

    boolean covers(Bytes row) {
        return next == null || row.compareTo(next.row) < 0;
    }

    private boolean isWritable(Bytes row) {
        return phase != Phase.DROPPED && covers(row) && (isLogging() || !isMoving(row));
    }

    boolean accepts(OmapChange commit) {
        return isWritable(commit.row) && (phase != Phase.SEALED || commit.values.isEmpty());
    }

    private boolean isMoving(Bytes row) {
        return moving != null && row.compareTo(moving.row) >= 0;
    }

    /** Returns the prefix of the log to which changes of a row belong; null if they are not logged. */
    @Nullable
    Bytes log(Bytes row) {
        if (!isLogging() || !isMoving(row)) {
            return null;
        }
        return phase == Phase.COPYING ? OmapKeys.FIRST_LOG : OmapKeys.SECOND_LOG;
    }

    /** Returns whether the rows that are moved can still be changed. */
    boolean isLogging() {
        return phase == Phase.COPYING || phase == Phase.REPLAYING;
    }

    /** Returns whether both states belong to the same split or merge. */
    boolean hasSameMove(ShardState other) {
        return moving != null && moving.equals(other.moving);
    }

    /** Returns the same state in another phase. */
    ShardState in(Phase other) {
        return new ShardState(other, next, moving);
    }

    /** Returns whether a gateway is about to split, merge or seal shards, or has left that unfinished. */
    boolean isTransient() {
        return phase != Phase.OPEN && phase != Phase.SEALED && phase != Phase.DROPPED;
    }

    Bytes encode() {
        Encoder out = new Encoder(64).u8(FORMAT).u8(phase.code);
        Link.encode(next, out);
        Link.encode(moving, out);
        return out.toBytes();
    }

    static ShardState decode(Bytes value) {
        Decoder in = new Decoder(value);
        if (in.u8() != FORMAT) {
            throw new StoreException("a table was written by a newer release of the gateway");
        }
        return new ShardState(Phase.of(in.u8()), Link.decode(in), Link.decode(in));
    }
}
