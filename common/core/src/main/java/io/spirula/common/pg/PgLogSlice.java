package io.spirula.common.pg;

import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.types.EVersion;
import java.util.List;

/**
 * A part of a placement group's log in a message: the entries after {@code tail} up to {@code head}, oldest first.
 * Ceph: pg_log_t.
 */
public record PgLogSlice(
        EVersion head,
        EVersion tail,
        List<PgLogEntry> entries,
        EVersion canRollbackTo,
        EVersion rollbackInfoTrimmedTo,
        List<PgLogDup> dups) {
    public static final PgLogSlice EMPTY =
            new PgLogSlice(EVersion.ZERO, EVersion.ZERO, List.of(), EVersion.ZERO, EVersion.ZERO, List.of());
    public static final Codec<PgLogSlice> CODEC = Codec.struct(7, 3, PgLogSlice::encode, PgLogSlice::decode);

    public PgLogSlice {
        entries = List.copyOf(entries);
        dups = List.copyOf(dups);
    }

    private void encode(Encoder out) {
        out.put(EVersion.CODEC, head)
                .put(EVersion.CODEC, tail)
                .list(entries, (e, l) -> l.put(PgLogEntry.CODEC, e))
                .put(EVersion.CODEC, canRollbackTo)
                .put(EVersion.CODEC, rollbackInfoTrimmedTo)
                .list(dups, (d, l) -> l.put(PgLogDup.CODEC, d));
    }

    private static PgLogSlice decode(Decoder in) {
        return new PgLogSlice(
                in.get(EVersion.CODEC),
                in.get(EVersion.CODEC),
                in.list(d -> d.get(PgLogEntry.CODEC)),
                in.get(EVersion.CODEC),
                in.get(EVersion.CODEC),
                in.list(d -> d.get(PgLogDup.CODEC)));
    }
}
