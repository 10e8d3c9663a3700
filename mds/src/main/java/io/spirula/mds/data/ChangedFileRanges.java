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

    /** The ends of the ranges by their starts. No two ranges touch. */
    private final NavigableMap<Long, Long> ends = new TreeMap<>();

    /** @param fileBytes the size at which all ranges end */
    public ChangedFileRanges(FileLayout layout, long fileBytes, List<Long> snapshots) {
        this.layout = layout;
        this.fileBytes = fileBytes;
        older = Collections.min(snapshots);
        newer = Collections.max(snapshots);
    }

    /** Returns the ends of the ranges by their starts. */
    public SortedMap<Long, Long> ends() {
        return Collections.unmodifiableSortedMap(ends);
    }

    /** Adds the bytes of the file from {@code from} to before {@code to}. */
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

    /** Adds the changes of one object. A clone's overlap has the bytes that it shares with the next one. */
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

    /** Returns the position of the clone or the head that a snapshot reads, or -1 if the object did not exist. */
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
