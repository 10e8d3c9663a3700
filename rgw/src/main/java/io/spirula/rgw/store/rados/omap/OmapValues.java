package io.spirula.rgw.store.rados.omap;

import io.spirula.common.encoding.Bytes;
import java.util.List;

/**
 * Encodes table values for an omap. An OSD's omap comparison treats a missing key like an empty value, so stored values
 * are never empty: a zero byte is prepended to a value that is empty or starts with a zero byte.
 */
public final class OmapValues {
    /** The stored value that hides an entry of an overflow segment. No table value is encoded like this. */
    public static final Bytes TOMBSTONE = Bytes.wrap(new byte[] {0, 1});

    private static final Bytes ZERO = Bytes.zeros(1);

    private OmapValues() {}

    public static Bytes encode(Bytes value) {
        return value.isEmpty() || value.get(0) == 0 ? Bytes.concat(List.of(ZERO, value)) : value;
    }

    public static Bytes decode(Bytes stored) {
        return stored.get(0) == 0 ? stored.slice(1, stored.size() - 1) : stored;
    }
}
