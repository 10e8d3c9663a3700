package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.types.Errno;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks the inode numbers in the requests that clients replay after a failover. */
class ReplayTest {
    private final TestFileSystem fs = new TestFileSystem();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReplayCannotTakeTheInodeNumberOfAnotherClient(boolean swapped) {
        target(fs.mkdir(fs.admin, "own"));
        target(fs.mkdir(fs.admin, "own/a"));
        target(fs.mkdir(fs.admin, "own/b"));
        TestClient first = fs.client("allow r, allow rw path=/own/a");
        TestClient second = fs.client("allow r, allow rw path=/own/b");
        target(fs.mkdir(first, "own/a/durable"));
        target(fs.mkdir(second, "own/b/durable"));
        stallJournal();
        long a = target(fs.mkdir(first, "own/a/d")).ino();
        long b = target(fs.mkdir(second, "own/b/d")).ino();
        (swapped ? second : first).replayedIno = swapped ? a : b;

        fs.restart();

        assertThat(fs.stat(swapped ? "own/a/d" : "own/b/d").ino()).isEqualTo(swapped ? a : b);
        assertThat(fs.call(fs.admin, MdsOp.GETATTR, TestFileSystem.GETATTR, swapped ? "own/b/d" : "own/a/d")
                        .result())
                .isEqualTo(-Errno.ENOENT);
    }

    @Test
    void aClientReplaysCreationsFromSeveralOfItsRangesOfNumbers() {
        IntStream.range(0, 60).forEach(i -> target(fs.mkdir(fs.admin, "durable" + i)));
        stallJournal();
        long[] numbers = IntStream.range(0, 20)
                .mapToLong(i -> target(fs.mkdir(fs.admin, "d" + i)).ino())
                .toArray();

        fs.restart();

        assertThat(IntStream.range(0, 20).mapToLong(i -> fs.stat("d" + i).ino()).toArray())
                .containsExactly(numbers);
        assertThat(target(fs.mkdir(fs.admin, "later")).ino()).isGreaterThan(numbers[19]);
    }

    private void stallJournal() {
        fs.pass(1);
        fs.pools.stall(object -> true);
    }
}
