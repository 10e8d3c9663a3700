package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.rados.omap.OmapKeys;
import io.spirula.rgw.store.rados.omap.ShardCounters;
import io.spirula.rgw.store.rados.overflow.OverflowKeys;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds the row at which to split a shard: the median of rows sampled at roughly equal byte intervals. */
final class SplitPointFinder {
    /** The number of a row's versions below which overflow segments would save too little. */
    private static final int MIN_VERSIONS = 16;

    /** The number of a row's noncurrent versions, and their estimated size in bytes. */
    private record Versions(Bytes row, int count, long weight) {}

    private final NavigableSet<Bytes> rows = new TreeSet<>();
    private final long distance;
    private @Nullable Bytes lowest;
    private long weight;
    private long sinceLast;
    private Versions latest = new Versions(Bytes.EMPTY, 0, 0);
    private Versions largest = latest;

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
            if (OverflowKeys.isVersion(key)) {
                latest = row.equals(latest.row)
                        ? new Versions(row, latest.count + 1, latest.weight + more)
                        : new Versions(row, 1, more);
                largest = latest.weight > largest.weight ? latest : largest;
            }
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

    /** Returns a row with many noncurrent versions that take at least so many bytes, or null if there is none. */
    @Nullable
    Bytes rowOfVersions(long bytes) {
        return largest.weight >= bytes && largest.count >= MIN_VERSIONS ? largest.row.compact() : null;
    }
}
