package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * An entry in a bucket's queue of packs that need attention. The queue is in the bucket index, in rows that sort by
 * their due times and after all keys, which are UTF-8. A large pack without garbage has no entry.
 *
 * @param due counts in whole seconds
 * @param leasedUntil the time until which other gateways leave the task to the one that has begun it
 */
public record PackTask(BlobAddress pack, Kind kind, Instant due, Instant leasedUntil) {

    public static final ScanPosition FIRST = new ScanPosition(TableSection.PACK_QUEUE, Bytes.ofHex("ff"), Bytes.EMPTY);

    /** The reasons for a task. The names are part of the stored format. */
    public enum Kind {
        /** A gateway has begun to move versions to the pack. */
        WRITING,
        /** Release 0.2 has found that the pack was not written in time. */
        MISSING,
        /** Versions of the pack have changed, so it may be sparse. */
        CHANGED,
        /** The pack must be compacted however little garbage it has. */
        ERASE,
        /** The pack is small, and is to be merged with others. */
        MERGE
    }

    public PackTask(BlobAddress pack, Kind kind, Instant due) {
        this(pack, kind, due, Instant.EPOCH);
    }

    /** Returns the task that checks a pack as soon as possible. */
    public static PackTask changed(BlobAddress pack) {
        return new PackTask(pack, Kind.CHANGED, Instant.EPOCH);
    }

    /** Returns the pack that an entry among the marks names, if it is a note of release 0.2 about a changed pack. */
    public static Optional<BlobAddress> packOfNote(Table.Entry entry) {
        return Optional.of(entry.column().utf8())
                .filter(PackSlot::isPack)
                .map(id -> new BlobAddress(new Decoder(entry.value()).string(), id));
    }

    public static PackTask of(Table.Entry entry) {
        return new Decoder(entry.value())
                .struct(
                        1,
                        (in, version) -> new PackTask(
                                in.get(BlobAddress.CODEC),
                                Kind.valueOf(entry.column().utf8()),
                                Instant.ofEpochSecond(in.u64()),
                                in.time()));
    }

    public PackTask leased(Instant until) {
        return new PackTask(pack, kind, due, until);
    }

    /** Returns the change that queues this task, in place of an equal one and its lease. */
    public RowCompareAndSet insertion() {
        return new RowCompareAndSet(row()).put(cell(), toBytes());
    }

    /** Returns the change that replaces this task, or removes it for null. It fails if the task has changed. */
    public RowCompareAndSet replacement(@Nullable PackTask next) {
        return new RowCompareAndSet(row()).replace(cell(), toBytes(), next == null ? null : next.toBytes());
    }

    private Bytes row() {
        return Bytes.concat(
                List.of(FIRST.row(), Bytes.of(HexFormat.of().toHexDigits(due.getEpochSecond()) + pack.id())));
    }

    private CellAddress cell() {
        return new CellAddress(TableSection.PACK_QUEUE, Bytes.of(kind.name()));
    }

    private Bytes toBytes() {
        return new Encoder()
                .struct(
                        1,
                        1,
                        out -> out.put(BlobAddress.CODEC, pack)
                                .u64(due.getEpochSecond())
                                .time(leasedUntil))
                .toBytes();
    }
}
