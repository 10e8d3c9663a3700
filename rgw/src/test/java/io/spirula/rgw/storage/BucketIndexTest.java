package io.spirula.rgw.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.RowUpdateQueues;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.Table.Page;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.store.VersionPage;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks what happens when another gateway changes a key between the steps of one operation. */
class BucketIndexTest {
    private static final Bytes KEY = Bytes.of("key");

    private final MemoryStore store = new MemoryStore();
    private final IdGenerator names = new IdGenerator(new FixedClock(), new Random(1));
    private BucketIndex index;
    private BucketIndex other;
    private String first = "";
    private String second = "";

    /** The other gateway's change before this one's step with the number {@code step}, counted from 0. */
    private Runnable meanwhile = () -> {};

    private int step = -1;

    @BeforeEach
    void writeTwoVersions() {
        store.createTable("bucket").join();
        index = index(new Interrupted(store.table("bucket")));
        other = index(store.table("bucket"));
        first = write();
        second = write();
    }

    private BucketIndex index(Table table) {
        return new BucketIndex(
                table,
                new RowUpdateQueues(),
                names,
                Duration.ZERO,
                new CommitSteps(List.of(CommitSteps::countUsage)),
                () -> null,
                CompletableFuture::allOf);
    }

    private String write() {
        return other.insert(KEY, any -> {}, (order, change) -> version(order))
                .join()
                .id();
    }

    private static ObjectVersion version(String order) {
        return new ObjectVersion(
                order,
                false,
                false,
                Instant.EPOCH,
                0,
                "",
                "",
                "STANDARD",
                Bytes.EMPTY,
                Map.of(),
                Map.of(),
                ObjectVersion.DataLocation.NONE);
    }

    private final class Interrupted implements Table {
        private final Table table;

        Interrupted(Table table) {
            this.table = table;
        }

        private Table next() {
            if (step-- == 0) {
                meanwhile.run();
            }
            return table;
        }

        @Override
        public CompletableFuture<Map<CellAddress, Bytes>> read(Bytes row, Collection<CellAddress> cells) {
            return next().read(row, cells);
        }

        @Override
        public CompletableFuture<Page> scan(TableSection section, Bytes fromRow, Bytes fromColumn, int max) {
            return next().scan(section, fromRow, fromColumn, max);
        }

        @Override
        public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
            return next().commit(change);
        }

        @Override
        public CompletableFuture<VersionPage> scanVersions(Bytes fromRow, Bytes fromColumn, int max) {
            return next().scanVersions(fromRow, fromColumn, max);
        }

        @Override
        public CompletableFuture<Boolean> seal(TableSection section) {
            return next().seal(section);
        }

        @Override
        public CompletableFuture<Map<String, Long>> counters() {
            return next().counters();
        }
    }

    private void interrupt(int at, Runnable change) {
        step = at;
        meanwhile = change;
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void versionsThatAreDeletedAtTheSameTimeAreBothGone(int at) {
        interrupt(
                at,
                () -> other.delete(KEY, first, BucketObjects.RequiredVersionPosition.ANY, any -> {})
                        .join());
        index.delete(KEY, second, BucketObjects.RequiredVersionPosition.ANY, any -> {})
                .join();
        assertThat(other.find(KEY, null, false).join()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void anOlderVersionIsDeletedWhileItBecomesTheCurrentOne(int at) {
        interrupt(
                at,
                () -> other.delete(KEY, second, BucketObjects.RequiredVersionPosition.ANY, any -> {})
                        .join());
        index.delete(KEY, first, BucketObjects.RequiredVersionPosition.ANY, any -> {})
                .join();
        assertThat(other.find(KEY, null, false).join()).isNull();
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1, 2})
    void noChangeOfAnOlderVersionIsLost(int at) {
        interrupt(
                at,
                () -> other.update(KEY, first, (v, change) -> v.withAttribute("hold", "on"))
                        .join());
        index.update(KEY, first, (v, change) -> v.withAttribute("tags", "a=b")).join();
        assertThat(other.find(KEY, first, false).join().attributes()).containsOnlyKeys("hold", "tags");
    }

    @Test
    void anOlderVersionIsFoundWhileItBecomesTheCurrentOne() {
        interrupt(
                1,
                () -> other.delete(KEY, second, BucketObjects.RequiredVersionPosition.ANY, any -> {})
                        .join());
        assertThat(index.find(KEY, first, false).join().id()).isEqualTo(first);
    }

    @Test
    void aListShowsNoVersionTwiceIfItsKeyIsWrittenMeanwhile() {
        interrupt(1, this::write);
        ObjectListing.Query all = new ObjectListing.Query(Bytes.EMPTY, Bytes.EMPTY, Bytes.EMPTY, null, 10);
        assertThat(ObjectListing.versions(new Interrupted(store.table("bucket")), all)
                        .join()
                        .entries())
                .extracting(entry -> entry.summary().id())
                .containsExactly(second, first);
    }
}
