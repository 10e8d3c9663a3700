package io.spirula.rgw.replication;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.replication.ReplicationMark.Kind;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.store.RowCompareAndSet;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class MarkThinningTest {
    private static final Bytes KEY = Bytes.of("heartbeat");
    private static final int CHANGES = 2500;

    private final S3Fixture s3 = new S3Fixture();
    private final ReplicationLog log;

    MarkThinningTest() {
        s3.send("PUT", "/bkt");
        log = new ReplicationLog(
                s3.gateway.metadata(),
                s3.gateway.store(),
                s3.gateway.ids(),
                requireNonNull(s3.gateway.buckets().find("", "bkt").join()));
    }

    /** Returns the sort key of the version with a number. Newer versions have higher numbers. */
    private static String order(int number) {
        return "%032x".formatted(1_000_000 - number);
    }

    private void mark(int number, String id, Kind... kinds) {
        RowCompareAndSet change = new RowCompareAndSet(KEY);
        for (Kind kind : kinds) {
            log.newMark(KEY, order(number), kind, new VersionOutline(id, false, 1, "etag", s3.now))
                    .addTo(change);
        }
        log.table().commit(change).join();
    }

    private List<String> thinned() {
        MarkThinning.run(log, KEY).join();
        return log.marksOf(KEY, Integer.MAX_VALUE).join().stream()
                .map(ReplicationMark::order)
                .toList();
    }

    @Test
    void ofManyOverwritesTheFirstAndTheLastStay() {
        IntStream.range(0, CHANGES).forEach(number -> mark(number, "null", Kind.WRITTEN));

        assertThat(thinned()).contains(order(0), order(CHANGES - 1)).hasSizeLessThan(3 * MarkThinning.KEPT);
    }

    @Test
    void versionsThatExistOrHaveACopyKeepTheirMarks() {
        IntStream.range(0, CHANGES)
                .filter(number -> number % 1000 > 2)
                .forEach(number -> mark(number, order(number), Kind.WRITTEN, Kind.REMOVED));
        mark(1000, order(1000), Kind.WRITTEN);
        mark(1001, "null", Kind.WRITTEN);
        mark(1002, order(1002), Kind.REMOVED);
        var copy = new CopyRecord("", 1, false, "id", "etag", "", CopyRecord.Settings.NONE);
        log.table()
                .commit(new RowCompareAndSet(KEY).put(CopyRecord.cell(order(1500)), CopyRecord.CODEC.toBytes(copy)))
                .join();

        assertThat(thinned())
                .contains(order(1000), order(1001), order(1002), order(1500))
                .hasSizeLessThan(5 * MarkThinning.KEPT);
    }

    @Test
    void manyEditsOfOneVersionBecomeOneMark() {
        IntStream.range(0, CHANGES).forEach(_ -> mark(7, order(7), Kind.EDITED));

        assertThat(thinned()).containsExactly(order(7));
    }
}
