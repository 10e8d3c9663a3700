package io.spirula.rbd.internal;

import static io.spirula.rbd.internal.ImageHeader.HEAD;

import io.spirula.common.pg.ListSnapsResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The clones of a data object, followed by its head. Ceph: librados/snap_set_diff.cc. */
record ObjectVersions(ListSnapsResponse list) {
    static final ObjectVersions NONE = new ObjectVersions(new ListSnapsResponse(List.of(), 0));
    static final int ABSENT = -1;

    /** Returns the index of the version that a snapshot or the head has, or {@link #ABSENT}. */
    int at(long snapshot) {
        for (int i = 0; i < list.clones().size(); i++) {
            ListSnapsResponse.Clone clone = list.clones().get(i);
            if (clone.id() == HEAD
                    ? snapshot == HEAD || snapshot > list.sequence()
                    : clone.snaps().contains(snapshot)) {
                return i;
            }
        }
        return ABSENT;
    }

    long sizeBytes(int version) {
        return version == ABSENT ? 0 : list.clones().get(version).size();
    }

    /** Returns the ranges in which two versions may differ, in order. */
    List<ListSnapsResponse.Extent> changes(int older, int newer) {
        long end = Math.max(sizeBytes(older), sizeBytes(newer));
        TreeMap<Long, Long> endsByStart = new TreeMap<>();
        for (ListSnapsResponse.Clone clone : list.clones().subList(older, newer)) {
            long start = 0;
            for (ListSnapsResponse.Extent shared : clone.overlap()) {
                endsByStart.merge(start, Math.min(end, shared.offset()), Math::max);
                start = shared.offset() + shared.length();
            }
            endsByStart.put(start, end);
        }
        List<ListSnapsResponse.Extent> changes = new ArrayList<>();
        long covered = 0;
        for (Map.Entry<Long, Long> range : endsByStart.entrySet()) {
            long start = Math.max(covered, range.getKey());
            if (start < range.getValue()) {
                covered = range.getValue();
                changes.add(new ListSnapsResponse.Extent(start, covered - start));
            }
        }
        return changes;
    }
}
