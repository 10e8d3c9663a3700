package io.spirula.mds.data;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.pg.ListSnapsResponse;
import io.spirula.common.pg.ListSnapsResponse.Clone;
import io.spirula.common.pg.ListSnapsResponse.Extent;
import io.spirula.common.types.ObjectId;
import java.util.List;
import org.junit.jupiter.api.Test;

class ChangedFileRangesTest {
    private static final int UNIT = 65_536;
    private static final FileLayout PLAIN = FileLayout.defaultIn(1);

    private static Clone clone(long snapshot, long size, Extent... overlap) {
        return new Clone(snapshot, List.of(snapshot), List.of(overlap), size);
    }

    private static Clone head(long size) {
        return new Clone(ObjectId.HEAD, List.of(), List.of(), size);
    }

    /** Returns the starts and ends of what has changed in object 1 between the snapshots 2 and 4. */
    private static String changes(FileLayout layout, long sequence, Clone... clones) {
        var ranges = new ChangedFileRanges(layout, 1L << 30, List.of(2L, 4L));
        ranges.add(1, new ListSnapsResponse(List.of(clones), sequence));
        return ranges.ends().toString();
    }

    private static String range(long from, long to) {
        return (PLAIN.objectSize() + from) + "=" + (PLAIN.objectSize() + to);
    }

    @Test
    void theWritesBetweenTheSnapshotsAddUpAndOthersDoNotCount() {
        assertThat(changes(
                        PLAIN,
                        4,
                        clone(1, 100),
                        clone(2, 100, new Extent(0, 10), new Extent(20, 80)),
                        clone(3, 100, new Extent(0, 15), new Extent(30, 70)),
                        clone(4, 120),
                        head(500)))
                .isEqualTo("{" + range(10, 30) + ", " + range(100, 120) + "}");
        assertThat(changes(PLAIN, 1, clone(1, 100), head(100))).isEqualTo("{}");
    }

    @Test
    void anObjectThatIsMissingOrShorterInOneSnapshotDiffersThere() {
        assertThat(changes(PLAIN, 3, head(70))).isEqualTo("{" + range(0, 70) + "}");
        assertThat(changes(PLAIN, 2, clone(2, 90))).isEqualTo("{" + range(0, 90) + "}");
        assertThat(changes(PLAIN, 2, clone(2, 90, new Extent(0, 40)), head(40))).isEqualTo("{" + range(40, 90) + "}");
        assertThat(changes(PLAIN, 4, head(70))).isEqualTo("{}");
    }

    @Test
    void clonesWhoseSnapshotsAreOutOfOrderDifferEverywhere() {
        assertThat(changes(PLAIN, 4, clone(4, 90), clone(2, 70))).isEqualTo("{" + range(0, 90) + "}");
    }

    @Test
    void aRangeOfAStripedObjectFallsApartInTheFile() {
        var striped = new FileLayout(UNIT, 3, 4 * UNIT, 1, Bytes.EMPTY);
        assertThat(changes(striped, 2, clone(2, UNIT + 5, new Extent(0, 7)), head(UNIT + 5)))
                .isEqualTo("{" + (UNIT + 7) + "=" + 2 * UNIT + ", " + 4 * UNIT + "=" + (4 * UNIT + 5) + "}");
    }
}
