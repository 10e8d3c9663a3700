package io.spirula.osd.store.memory;

import io.spirula.common.encoding.Bytes;
import java.lang.ref.WeakReference;
import java.util.Map;
import java.util.WeakHashMap;

/**
 * Keeps one copy of large omap values for all stores of the process. Every OSD stores every OSD map, which would take
 * most of the heap in a cluster of hundreds of OSDs.
 */
final class OmapValueInterner {
    private static final int LARGE = 16 << 10;
    private static final Map<Bytes, WeakReference<Bytes>> KNOWN = new WeakHashMap<>();

    private OmapValueInterner() {}

    /** Returns a value that equals the given one and holds no more memory than it needs. */
    static Bytes of(Bytes value) {
        if (value.size() < LARGE) {
            return value.compact();
        }
        synchronized (KNOWN) {
            WeakReference<Bytes> known = KNOWN.get(value);
            Bytes shared = known == null ? null : known.get();
            if (shared == null) {
                shared = value.compact();
                KNOWN.put(shared, new WeakReference<>(shared));
            }
            return shared;
        }
    }
}
