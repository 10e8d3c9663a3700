package io.spirula.rgw.store.rados.overflow;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.PageRequest;
import java.util.List;
import java.util.Map;

/** The omap keys with which a row keeps track of its overflow segments. */
public final class OverflowKeys {
    private static final CellAddress UNREFERENCED = new CellAddress(TableSection.SEGMENT_STATE, Bytes.of("u"));

    private OverflowKeys() {}

    /** Returns whether an omap key or prefix belongs to the section that can overflow. */
    public static boolean isVersion(Bytes key) {
        return !key.isEmpty() && key.get(0) == TableSection.VERSION.code();
    }

    /** Returns the key of a row's generation: the number of its segments and a random number. */
    public static Bytes generation(Bytes row) {
        return prefix(TableSection.SEGMENT_STATE, row);
    }

    /** Returns the key of the list of a row's segments that are being created or removed. */
    static Bytes unreferenced(Bytes row) {
        return OmapKeys.of(row, UNREFERENCED);
    }

    static Bytes encodeNames(List<Bytes> objects) {
        return objects.isEmpty()
                ? Bytes.EMPTY
                : new Encoder().list(objects, (name, out) -> out.bytes(name)).toBytes();
    }

    static List<Bytes> decodeNames(Bytes value) {
        return value.isEmpty() ? List.of() : new Decoder(value).list(Decoder::name);
    }

    static Bytes prefix(TableSection section) {
        return Bytes.wrap(new byte[] {section.code()});
    }

    static Bytes prefix(TableSection section, Bytes row) {
        return OmapKeys.of(row, new CellAddress(section));
    }

    /** Returns the same key or prefix in another section. */
    static Bytes in(TableSection section, Bytes key) {
        return Bytes.concat(List.of(prefix(section), key.slice(1, key.size() - 1)));
    }

    /** Returns the key after which a listing begins with an entry's key. */
    static Bytes before(Bytes key) {
        return key.slice(0, key.size() - 1);
    }

    /** Returns the read of a row's generation and of its unreferenced segments. */
    static PageRequest stateRequest(Bytes row) {
        return new PageRequest(before(generation(row)), generation(row), 2);
    }

    /** Returns the read of the first reference of a row whose range does not end before a version's key. */
    static PageRequest segmentRequest(Bytes key) {
        return new PageRequest(
                before(in(TableSection.SEGMENT, key)), prefix(TableSection.SEGMENT, OmapKeys.row(key)), 1);
    }

    /** Returns the value of a key in a page; empty if it has none. */
    static Bytes valueIn(ShardOmapStore.Page page, Bytes key) {
        return page.pairs().stream()
                .filter(pair -> pair.getKey().equals(key))
                .map(Map.Entry::getValue)
                .findFirst()
                .orElse(Bytes.EMPTY);
    }
}
