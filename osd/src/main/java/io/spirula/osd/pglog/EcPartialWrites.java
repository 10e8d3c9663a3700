package io.spirula.osd.pglog;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.pg.PgLogEntry;
import io.spirula.common.types.EVersion;
import java.util.BitSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Encodes and reads the PG log entries of partial writes: writes to an erasure-coded object that skip the data shards
 * whose data does not change. A skipped shard only has to update its object info, and the log entry contains that
 * update. So the shard can catch up later from any log with the entry, without recovery. Ceph, since Tentacle:
 * pg_log_entry_t::written_shards.
 *
 * <p>The entry's ObjectModDesc has three more fields: the skipped positions, the CRC32C of the encoded info before the
 * write, and the ranges of the encoded info that change.
 */
public final class EcPartialWrites {
    /**
     * The size in bytes of a range's header in the encoded update of an object info. Changed ranges that are closer
     * together than this are cheaper to encode as one.
     */
    private static final int GAP = 8;

    private EcPartialWrites() {}

    /**
     * Returns a copy of a log entry that marks {@code shards} as skipped, with the change of the object info that they
     * have to apply.
     *
     * @param before the encoded object info before the write, which must be as long as {@code after}
     */
    public static PgLogEntry skipping(PgLogEntry entry, BitSet shards, Bytes before, Bytes after) {
        Encoder out = new Encoder(192);
        out.struct(1, 1, o -> {
            o.bool(false).bool(false).bytes(Bytes.EMPTY);
            o.bytes(Bytes.wrap(shards.toByteArray())).u32(before.crc32c(-1));
            encodeChanges(before.toArray(), after.toArray(), o);
        });
        return entry.withRollback(out.toBytes().compact());
    }

    private static void encodeChanges(byte[] before, byte[] after, Encoder out) {
        int at = 0;
        while (at < after.length) {
            int end = at;
            if (before[at] != after[at]) {
                for (int i = at; i < after.length && i <= end + GAP; i++) {
                    end = before[i] == after[i] ? end : i;
                }
                out.u32(at).bytes(Bytes.wrap(after, at, end + 1 - at));
            }
            at = end + 1;
        }
    }

    /** Returns a decoder positioned at the partial-write fields in a log entry's ObjectModDesc. */
    private static Decoder fields(PgLogEntry entry) {
        Decoder in = new Decoder(entry.rollback());
        in.skip(PgLogEntry.NO_ROLLBACK.size());
        return in;
    }

    /**
     * Returns whether a log entry is a partial write that leaves a shard's data unchanged.
     *
     * @throws io.spirula.common.encoding.MalformedInput if the entry's ObjectModDesc cannot be decoded
     */
    public static boolean skips(PgLogEntry entry, int shard) {
        if (shard < 0 || entry.rollback().size() <= PgLogEntry.NO_ROLLBACK.size()) {
            return false;
        }
        Bytes shards = fields(entry).bytes();
        return shard / 8 < shards.size() && (shards.get(shard / 8) >> shard % 8 & 1) != 0;
    }

    /**
     * Applies the object info update in a partial write's log entry to {@code before}, and returns the new encoded
     * info. Returns null if {@code before} is not the info that the write started from.
     */
    public static @Nullable Bytes infoAfter(PgLogEntry entry, Bytes before) {
        Decoder in = fields(entry);
        in.bytes();
        if (in.i32() != before.crc32c(-1)) {
            return null;
        }
        byte[] info = before.toArray();
        while (in.hasRemaining()) {
            int at = in.i32();
            Bytes changed = in.bytes();
            if (at < 0 || at > info.length - changed.size()) {
                return null;
            }
            changed.copyTo(info, at);
        }
        return Bytes.wrap(info);
    }

    /**
     * Returns the version of the first write whose data a shard lacks: the first log entry after {@code head} that does
     * not skip the shard. Returns {@link EVersion#MAX} if there is none.
     */
    public static EVersion firstLacked(Stream<PgLogEntry> entries, EVersion head, int shard) {
        return entries.filter(entry -> entry.version().compareTo(head) > 0 && !skips(entry, shard))
                .map(PgLogEntry::version)
                .findFirst()
                .orElse(EVersion.MAX);
    }
}
