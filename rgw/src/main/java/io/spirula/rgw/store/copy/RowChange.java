package io.spirula.rgw.store.copy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Codec;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/**
 * New values for cells of one row of the root table.
 *
 * @param sequence the number of this change among those of its row, from 1 on; 0 in a snapshot
 * @param values an empty value stands for a removal
 */
record RowChange(Bytes row, long sequence, Map<CellAddress, Optional<Bytes>> values) {
    static final Codec<RowChange> CODEC = Codec.struct(1, 1, RowChange::encode, RowChange::decode);
    static final Codec<List<RowChange>> LIST =
            Codec.of((all, out) -> out.list(all, CODEC::encode), in -> in.list(CODEC::decode));

    private void encode(Encoder out) {
        out.bytes(row)
                .u64(sequence)
                .map(
                        values,
                        (cell, o) -> o.string(cell.section().name()).bytes(cell.column()),
                        (value, o) -> o.list(value.stream().toList(), (bytes, p) -> p.bytes(bytes)));
    }

    private static RowChange decode(Decoder in) {
        return new RowChange(
                in.bytes(),
                in.u64(),
                in.map(
                        i -> new CellAddress(TableSection.valueOf(i.string()), i.bytes()),
                        i -> i.list(Decoder::bytes).stream().findFirst()));
    }
}
