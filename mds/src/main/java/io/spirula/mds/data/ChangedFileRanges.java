package io.spirula.mds.data;

import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.types.ObjectId;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;

/** The ranges of a file that may differ between two snapshots, derived from the clones of its objects. */
public final class ChangedFileRanges {
    private final FileLayout layout;
    private final long fileBytes;
    private final long older;
    private final long newer;

    /** The changed byte ranges, as a map from start offset to end offset. No two ranges touch. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    /**
     * Creates an empty set of ranges.
     *
     * @param fileBytes the file size, at which all ranges are cut off
     */
    public ChangedFileRanges(FileLayout layout, long fileBytes, List<Long> snapshots) {
        this.layout = layout;
        this.fileBytes = fileBytes;
        older = Collections.min(snapshots);
        newer = Collections.max(snapshots);
    }

    /** Returns the changed byte ranges, as a map from start offset to exclusive end offset. */
    public SortedMap<Long, Long> ends() {
        return Collections.unmodifiableSortedMap(ends);
    }

    /** Marks the file's bytes from {@code from} up to, but excluding, {@code to} as changed. */
    public void add(long from, long to) {
        long start = from;
        long end = Math.min(to, fileBytes);
        if (start >= end) {
            return;
        }
        for (Map.Entry<Long, Long> near = ends.floorEntry(end);
                near != null && near.getValue() >= start;
                near = ends.floorEntry(end)) {
            start = Math.min(start, near.getKey());
            end = Math.max(end, near.getValue());
            ends.remove(near.getKey());
        }
        ends.put(start, end);
    }

    /**
     * Adds the ranges in which one RADOS object of the file differs between the two snapshots. They are derived from
     * the clone overlaps in the object's LIST_SNAPS response.
     */
    public void add(long object, ListSnapsResponse listed) {
        List<ListSnapsResponse.Clone> clones = listed.clones();
        int first = indexAt(listed, older);
        int last = indexAt(listed, newer);
        long bytes = Math.max(
                first < 0 ? 0 : clones.get(first).size(),
                last < 0 ? 0 : clones.get(last).size());
        if (first < 0 || last < first) {
            addInObject(object, 0, bytes);
            return;
        }
        // The gaps are merged first, because striping multiplies them.
        var gaps = new ChangedFileRanges(layout, bytes, List.of(older));
        for (ListSnapsResponse.Clone clone : clones.subList(first, last)) {
            long at = 0;
            for (ListSnapsResponse.Extent shared : clone.overlap().stream()
                    .sorted(Comparator.comparingLong(ListSnapsResponse.Extent::offset))
                    .toList()) {
                gaps.add(at, shared.offset());
                at = shared.offset() + shared.length();
            }
            gaps.add(at, bytes);
        }
        gaps.ends.forEach((from, to) -> addInObject(object, from, to));
    }

    /**
     * Returns the index of the clone or head that holds an object's data in a snapshot, or -1 if the object did not
     * exist then.
     */
    private static int indexAt(ListSnapsResponse listed, long snapshot) {
        for (int i = 0; i < listed.clones().size(); i++) {
            ListSnapsResponse.Clone clone = listed.clones().get(i);
            if (clone.id() == ObjectId.HEAD
                    ? snapshot > listed.sequence()
                    : clone.snaps().contains(snapshot)) {
                return i;
            }
        }
        return -1;
    }

    private void addInObject(long object, long from, long to) {
        long end = Math.min(to, layout.objectBytes(object, fileBytes));
        long unit = layout.stripeCount() == 1 ? layout.objectSize() : layout.stripeUnit();
        for (long at = from; at < end; ) {
            long next = Math.min(end, (at / unit + 1) * unit);
            long fileEnd = layout.fileEnd(object, next);
            add(fileEnd - (next - at), fileEnd);
            at = next;
        }
    }
}
