package io.spirula.mds.store;

import static io.spirula.mds.harness.TestFileSystem.METADATA_POOL;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.mds.harness.TestFileSystem;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** Checks that the sets of inode numbers are spread over objects, and are found in all of them. */
class InodeNumberTablesTest {
    private static final List<Long> NUMBERS =
            LongStream.range(0, 1600).mapToObj(i -> (1L << 40) + 1024 * i).toList();

    private final TestFileSystem fs = new TestFileSystem();
    private final RankStorage storage = fs.daemon().rank.storage();
    private final Set<Long> visited = new TreeSet<>();

    @Test
    void retainedInodesAreFoundInTheTablesAndInTheJournal() {
        NUMBERS.subList(0, 1000).forEach(ino -> InodeNumberTables.retain(storage.journal(), ino));
        fs.tell("flush journal");
        NUMBERS.subList(1000, 1600).forEach(ino -> InodeNumberTables.retain(storage.journal(), ino));

        InodeNumberTables.visitRetained(storage.tables(), this::visit, () -> {});

        assertSpread("retained.");
    }

    @Test
    void thePurgeQueueIsFoundInAllItsTables() {
        fs.pass(1);
        NUMBERS.forEach(
                ino -> storage.journal().put(InodeNumberTables.purgeQueueOf(ino), OmapTable.key(ino), Bytes.EMPTY));
        fs.tell("flush journal");

        InodeNumberTables.visitPurgeQueue(storage.tables(), this::visit, () -> {});

        assertSpread("purge_queue.");
    }

    private void visit(List<Bytes> keys, Runnable next) {
        keys.forEach(key -> visited.add(OmapTable.number(key)));
        next.run();
    }

    private void assertSpread(String prefix) {
        fs.pass(1);
        assertThat(List.copyOf(visited)).isEqualTo(NUMBERS);
        assertThat(fs.pools.names(METADATA_POOL))
                .filteredOn(name -> name.startsWith(prefix))
                .isNotEmpty()
                .allMatch(name -> fs.pools.object(METADATA_POOL, name).omap.size() <= 100);
    }
}
