package io.spirula.rgw.storage;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A key and the {@linkplain ObjectVersion#name name} of one of its versions.
 *
 * <p>Each change of the version leaves a mark in its row, which stays until the bucket's journal has the new state. A
 * small version keeps its mark until it is packed. So without a mark, the index and the journal agree.
 */
public record VersionName(Bytes key, String name) {
    private static final Bytes MARK_PREFIX = Bytes.of("v");

    /** Returns the version that a mark belongs to, or null for a note that release 0.2 has left in its section. */
    public static @Nullable VersionName ofMark(Table.Entry mark) {
        return mark.column().startsWith(MARK_PREFIX)
                ? new VersionName(mark.row().compact(), mark.column().utf8().substring(1))
                : null;
    }

    public static VersionName of(PackEntry entry) {
        return new VersionName(
                entry.key(),
                ObjectVersion.CODEC.fromBytes(entry.record().version()).name());
    }

    /** Returns the random number that tells a mark from all others, or 0 for null. */
    public static long tokenOf(@Nullable Bytes mark) {
        return mark == null ? 0 : new Decoder(mark).u64();
    }

    public static Instant timeOf(Bytes mark) {
        return new Decoder(mark).skip(Long.BYTES).time();
    }

    CellAddress markCell() {
        return new CellAddress(TableSection.PACK_NOTE, Bytes.concat(List.of(MARK_PREFIX, Bytes.of(name))));
    }

    /** Adds a new mark to a change of the key's row. */
    public RowCompareAndSet mark(RowCompareAndSet change, IdGenerator ids) {
        return mark(change, ids, ids.steadyNow());
    }

    /** Adds a mark for an earlier change. A later time would make the mark of a paused commit look stale. */
    public RowCompareAndSet mark(RowCompareAndSet change, IdGenerator ids, Instant time) {
        return change.put(
                markCell(),
                new Encoder(16).u64(ids.random().nextLong() | 1).time(time).toBytes());
    }
}
