package io.spirula.rgw.repair;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.rgw.backtrace.BlobAddress;
import io.spirula.rgw.pack.PackEntry;
import io.spirula.rgw.pack.PackState;
import io.spirula.rgw.storage.BucketIndexEntry;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.HexFormat;
import java.util.Map;

/**
 * The note of a {@link BlobScan} about a slot of a pack. It holds what the pack's directory says, which never changes.
 * The notes about one version sort from its newest pack to its oldest.
 */
record SlotNote(BlobAddress slot, Map<String, Bytes> written) {
    static final Codec<SlotNote> CODEC = Codec.of(
            (note, out) -> out.put(BlobAddress.CODEC, note.slot)
                    .map(note.written, (name, o) -> o.string(name), (value, o) -> o.bytes(value)),
            in -> new SlotNote(in.get(BlobAddress.CODEC), in.map(Decoder::string, Decoder::bytes)));

    /** Returns the change of the scratch table that notes an entry of a pack. */
    static RowCompareAndSet of(PackState pack, PackEntry entry) {
        SlotNote note = new SlotNote(entry.slot().address(), BucketIndexEntry.SMALL_VERSIONS.backtraceOf(pack, entry));
        String column = BlobScan.VERSION
                + ObjectVersion.CODEC.fromBytes(entry.record().version()).order()
                + HexFormat.of().toHexDigits(Long.MAX_VALUE - pack.header().generation())
                + note.slot.id();
        return new RowCompareAndSet(entry.key())
                .put(new CellAddress(BlobScan.NOTES, Bytes.of(column)), CODEC.toBytes(note));
    }
}
