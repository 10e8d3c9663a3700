package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the row at which to split a shard: the median of rows sampled at roughly equal byte intervals. */
final class SplitPointFinder {
    private final NavigableSet<Bytes> rows = new TreeSet<>();
    private final long distance;
    private @Nullable Bytes lowest;
    private long weight;
    private long sinceLast;

    /**
     * Creates a finder that samples one row per {@code distance} bytes of a shard's entries.
     *
     * @param distance the estimated bytes between two sampled rows
     */
    SplitPointFinder(long distance) {
        this.distance = distance;
    }

    /** Samples a page of a shard's omap entries. Returns false if the page is empty. */
    boolean add(Map<Bytes, Bytes> entries) {
        entries.forEach((key, value) -> {
            Bytes row = OmapKeys.row(key);
            if (lowest == null || row.compareTo(lowest) < 0) {
                lowest = row.compact();
            }
            long more = ShardCounters.weight(key, value);
            weight += more;
            sinceLast += more;
            if (sinceLast >= distance) {
                rows.add(row.compact());
                sinceLast = 0;
            }
        });
        return !entries.isEmpty();
    }

    /** Returns the estimated size in bytes of all entries seen so far. */
    long weight() {
        return weight;
    }

    /** Returns the median of the sampled rows, or null if all entries are in one row. */
    @Nullable
    Bytes get() {
        if (lowest != null) {
            rows.remove(lowest); // the lower half must not be empty
        }
        return rows.stream().skip(rows.size() / 2).findFirst().orElse(null);
    }
}
