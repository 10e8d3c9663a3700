package io.spirula.simulator.fs;

import static io.spirula.simulator.fs.Tenants.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mds.state.MemoryLimits;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that a migration takes no file lock from a client without evicting it, and that locks stay limited. */
class MigratedLocksTest {
    private static final MemoryLimits LIMITS = new MemoryLimits(8 << 20);
    private static final int PER_KEY = (int) LIMITS.locksPerKey();
    private static final int BATCH = 32;

    private final Tenants fs = new Tenants(LIMITS.heapBytes());
    private final SimCephFsClient ann = fs.client("allow rw");
    private final SimCephFsClient ben = fs.client("allow rwp");
    private final SimCephFsClient cat = fs.client("allow rwps");

    @BeforeEach
    void startTwoRanks() {
        fs.fs.set("max_mds", "2");
        List.of("a", "b", "c").forEach(name -> target(fs.mkdir(fs.admin, name)));
        fs.pass(20);
    }

    @Test
    void aKeyKeepsItsLocksAboveItsLimitAndIsEvictedAboveTwiceItsLimit() {
        for (String directory : List.of("a", "b")) {
            lock(ann, directory + "/f", PER_KEY);
            pin(directory, 1);
            assertLocked(directory + "/f", PER_KEY);
        }
        assertThat(fs.rank(1).subtrees()).hasSize(2);
        assertThat(ann.isLost()).isFalse();

        lock(ann, "c/f", BATCH);
        pin("c", 1);
        assertThat(ann.isLost()).isTrue();
    }

    @Test
    void aDirectoryWithTooManyLocksIsNotExported() {
        lock(ann, "a/ann", PER_KEY);
        lock(ben, "a/ben", PER_KEY);
        lock(cat, "a/cat", BATCH);
        pin("a", 1);

        assertThat(fs.rank(1).subtrees()).isEmpty();
        assertLocked("a/cat", BATCH);
    }

    @Test
    @Tag(Tier.CI)
    void aReturnWithTooManyLocksEvictsTheKeyWithTheMost() {
        pin("a", 1);
        lock(ann, "a/ann", PER_KEY - BATCH);
        lock(ben, "a/ben", PER_KEY);
        lock(cat, "a/cat", 2 * BATCH);
        pin("a", 0);

        assertThat(fs.rank(1).subtrees()).isEmpty();
        assertThat(List.of(ann, ben, cat)).map(SimCephFsClient::isLost).containsExactly(false, true, false);
        assertLocked("a/ann", PER_KEY - BATCH);
        assertLocked("a/cat", 2 * BATCH);
    }

    private void pin(String directory, int rank) {
        target(fs.setxattr(fs.admin, directory, "ceph.dir.pin", Integer.toString(rank)));
        fs.pass(10);
    }

    /** Creates a file, and locks every second byte of it. */
    private void lock(SimCephFsClient client, String path, int count) {
        target(fs.call(client, MdsOp.CREATE, Tenants.WRITE, path));
        for (int first = 0; first < count; first += BATCH) {
            IntStream.range(first, first + BATCH)
                    .mapToObj(number -> tryLock(client, path, number))
                    .toList()
                    .forEach(reply -> assertThat(fs.await(reply).result()).isZero());
        }
    }

    private void assertLocked(String path, int count) {
        for (int number : List.of(0, count - 1)) {
            assertThat(fs.await(tryLock(fs.admin, path, number)).result()).isEqualTo(-Errno.EAGAIN);
        }
    }

    private static CompletableFuture<ClientReply> tryLock(SimCephFsClient client, String path, int number) {
        var lock = new FileLock(2L * number, 1, 0, 1, 1, FileLock.EXCLUSIVE);
        var args = new RequestArgs.FileLockArgs(RequestArgs.FileLockArgs.FCNTL, lock, false);
        return client.call(MdsOp.SETFILELOCK, args, path, "", "");
    }
}
