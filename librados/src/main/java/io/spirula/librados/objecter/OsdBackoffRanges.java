package io.spirula.librados.objecter;

import io.spirula.common.types.ObjectId;
import io.spirula.common.types.ShardPgId;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The ranges of objects for which an OSD has told this session to hold requests back. Ceph: OSDBackoff,
 * dev/osd_internals/backoff.
 */
final class OsdBackoffRanges {
    /** The number of ranges per PG beyond which further ones are ignored. */
    private static final int MAX_PER_PG = 4096;

    /** A range from {@code begin} up to, but not including, {@code end}. If both are equal, it is that one object. */
    record Range(long id, ObjectId begin, ObjectId end) {
        boolean covers(ObjectId object) {
            int fromBegin = object.compareTo(begin);
            return fromBegin == 0 || fromBegin > 0 && object.compareTo(end) < 0;
        }
    }

    private final Map<ShardPgId, List<Range>> ranges = new HashMap<>();

    void block(ShardPgId pg, Range range) {
        List<Range> list = ranges.computeIfAbsent(pg, p -> new ArrayList<>());
        if (list.size() < MAX_PER_PG) {
            list.add(range);
        }
    }

    /** Removes and returns a PG's backoff range with the given id, or returns null if there is none. */
    @Nullable
    Range unblock(ShardPgId pg, long id) {
        List<Range> list = ranges.getOrDefault(pg, List.of());
        for (Range range : list) {
            if (range.id == id) {
                list.remove(range);
                if (list.isEmpty()) {
                    ranges.remove(pg);
                }
                return range;
            }
        }
        return null;
    }

    boolean covers(ShardPgId pg, ObjectId object) {
        List<Range> list = ranges.get(pg);
        return list != null && list.stream().anyMatch(r -> r.covers(object));
    }

    boolean isEmpty() {
        return ranges.isEmpty();
    }

    void clear() {
        ranges.clear();
    }
}
