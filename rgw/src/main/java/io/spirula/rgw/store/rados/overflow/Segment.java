package io.spirula.rgw.store.rados.overflow;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardOmapStore;
import io.spirula.rgw.store.rados.omap.ShardState;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/**
 * A reference to an overflow segment. Its key contains the end of the range, so that a listing from any version on
 * begins with the segment of that version.
 *
 * @param first the omap key of the segment's first entry
 * @param last the omap key of its last entry
 */
public record Segment(Bytes object, Bytes first, Bytes last, int entries) {
    /** Returns the common prefix of the names of a table's segments. Names of tables have no plus sign. */
    static String objectPrefix(String table) {
        return "table." + table + "+";
    }

    /** Returns the omap of a segment's object. */
    static Map<Bytes, Bytes> omap(Bytes row, List<Map.Entry<Bytes, Bytes>> entries) {
        Map<Bytes, Bytes> omap =
                new TreeMap<>(Map.of(OmapKeys.STATE, ShardState.EMPTY_TARGET.encode(), OmapKeys.FIRST_ROW, row));
        entries.forEach(pair -> omap.put(pair.getKey(), pair.getValue()));
        return omap;
    }

    /** Returns the references in a page, without the copies that a split or a merge has left in the shard. */
    static List<Segment> allIn(ShardOmapStore.Page page) {
        return page.pairs().stream()
                .map(Segment::decode)
                .filter(segment -> page.state().covers(segment.row()))
                .toList();
    }

    public Bytes row() {
        return OmapKeys.row(last);
    }

    boolean startsAfter(Bytes key) {
        return key.compareTo(first) < 0;
    }

    Bytes key() {
        return OverflowKeys.in(TableSection.SEGMENT, last);
    }

    Bytes encode() {
        return new Encoder().bytes(object).bytes(first).u32(entries).toBytes();
    }

    static Segment decode(Map.Entry<Bytes, Bytes> pair) {
        Decoder in = new Decoder(pair.getValue());
        return new Segment(in.name(), in.name(), OverflowKeys.in(TableSection.VERSION, pair.getKey()), in.i32());
    }
}
