package io.spirula.simulator.check;

import io.spirula.common.encoding.Bytes;
import java.util.Collections;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/** The state of an object that a client can read: its existence, data, xattrs and omap. */
public record ObjectState(
        boolean exists, Bytes data, SortedMap<Bytes, Bytes> attributes, SortedMap<Bytes, Bytes> omap) {
    private static final int MOST_SHOWN_BYTES = 2000;

    public static final ObjectState ABSENT = new ObjectState(false, Bytes.EMPTY, new TreeMap<>(), new TreeMap<>());

    public ObjectState {
        attributes = Collections.unmodifiableSortedMap(attributes);
        omap = Collections.unmodifiableSortedMap(omap);
    }

    ObjectState withData(Bytes newData) {
        return new ObjectState(true, newData, attributes, omap);
    }

    ObjectState withAttributes(Consumer<SortedMap<Bytes, Bytes>> change) {
        SortedMap<Bytes, Bytes> changed = new TreeMap<>(attributes);
        change.accept(changed);
        return new ObjectState(true, data, changed, omap);
    }

    ObjectState withOmap(Consumer<SortedMap<Bytes, Bytes>> change) {
        SortedMap<Bytes, Bytes> changed = new TreeMap<>(omap);
        change.accept(changed);
        return new ObjectState(true, data, attributes, changed);
    }

    @Override
    public String toString() {
        String shown = data.size() <= MOST_SHOWN_BYTES
                ? "'" + data.utf8().replace('\0', '.') + "'"
                : data.size() + " bytes with the CRC " + Integer.toHexString(data.crc32c(-1));
        return exists ? shown + " attributes " + text(attributes) + " omap " + text(omap) : "absent";
    }

    private static String text(Map<Bytes, Bytes> pairs) {
        return pairs.entrySet().stream()
                .map(e -> e.getKey().utf8() + "=" + e.getValue().utf8())
                .collect(Collectors.joining(", ", "{", "}"));
    }
}
