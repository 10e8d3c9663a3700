package io.spirula.rgw.pack;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** Work that the commit of an object leaves for the packer, in the object's own row. So it costs no further write. */
public sealed interface PackNote {

    CellAddress cell();

    Bytes toBytes();

    default RowCompareAndSet addTo(RowCompareAndSet change) {
        return change.put(cell(), toBytes());
    }

    static PackNote of(Table.Entry entry) {
        Decoder in = new Decoder(entry.value());
        String column = entry.column().utf8();
        return PackSlot.isPack(column)
                ? new Changed(new BlobAddress(in.string(), column), in.u64())
                : new Unpacked(entry.row().compact(), column, in.u64(), in.time(), in.string(), in.string(), in.i32());
    }

    /**
     * Says that a version has not moved to a pack yet.
     *
     * @param token a random number, which tells the version from an equal one that another zone has sent again
     * @param weight the {@link PackEntry#weight}
     */
    record Unpacked(Bytes key, String order, long token, Instant since, String id, String storageClass, int weight)
            implements PackNote {
        /** Returns the note of a version whose entry in the index has {@code entryBytes}. */
        public static Unpacked of(
                Bytes key, SmallVersionFormat.SmallVersion version, int entryBytes, long token, Instant now) {
            return new Unpacked(
                    key.compact(),
                    version.order(),
                    token,
                    now,
                    version.id(),
                    version.storageClass(),
                    PackEntry.weight(key, entryBytes, version.size()));
        }

        public static CellAddress cell(String order) {
            return new CellAddress(TableSection.PACK_NOTE, Bytes.of(order));
        }

        /** Returns the token in a stored note, or 0 for null. */
        public static long tokenIn(@Nullable Bytes stored) {
            return stored == null ? 0 : new Decoder(stored).u64();
        }

        @Override
        public CellAddress cell() {
            return cell(order);
        }

        @Override
        public Bytes toBytes() {
            return new Encoder()
                    .u64(token)
                    .time(since)
                    .string(id)
                    .string(storageClass)
                    .u32(weight)
                    .toBytes();
        }
    }

    /**
     * Says that a version in a pack was changed or deleted.
     *
     * @param token a random number, so that the removal of a note cannot hit a later one
     */
    record Changed(BlobAddress pack, long token) implements PackNote {
        @Override
        public CellAddress cell() {
            return new CellAddress(TableSection.PACK_NOTE, Bytes.of(pack.id()));
        }

        @Override
        public Bytes toBytes() {
            return new Encoder().string(pack.place()).u64(token).toBytes();
        }
    }
}
