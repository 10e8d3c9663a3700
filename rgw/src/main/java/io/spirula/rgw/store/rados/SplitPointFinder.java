package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import java.util.Map;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Finds a row in the middle of a shard's entries, among some rows at about equal distances. */
final class SplitPointFinder {
    private final NavigableSet<Bytes> rows = new TreeSet<>();
    private final long distance;
    private @Nullable Bytes lowest;
    private long weight;
    private long sinceLast;

    /** @param distance the weight from one of the rows to the next */
    SplitPointFinder(long distance) {
        this.distance = distance;
    }

    /** Returns whether there were any entries. */
    boolean add(Map<Bytes, Bytes> entries) {
        entries.forEach((key, value) -> {
            Bytes row = OmapKeys.row(key);
            if (lowest == null || row.compareTo(lowest) < 0) {
                lowest = row.compact();
            }
            long more = ShardTally.weight(key, value);
            weight += more;
            sinceLast += more;
            if (sinceLast >= distance) {
                rows.add(row.compact());
                sinceLast = 0;
            }
        });
        return !entries.isEmpty();
    }

    /** Returns the weight of all entries. */
    long weight() {
        return weight;
    }

    /** Returns nothing if all entries are in one row. */
    @Nullable
    Bytes get() {
        if (lowest != null) {
            rows.remove(lowest); // the lower half must not be empty
        }
        return rows.stream().skip(rows.size() / 2).findFirst().orElse(null);
    }
}
