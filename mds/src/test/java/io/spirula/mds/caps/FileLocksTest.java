package io.spirula.mds.caps;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.it.support.Tier;
import io.spirula.mds.state.CephxKeyResourceUsage;
import io.spirula.mds.state.CephxKeyUsageTable;
import io.spirula.mds.state.MemoryLimits;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class FileLocksTest {
    private static final int FCNTL = RequestArgs.FileLockArgs.FCNTL;
    private static final int EDEADLK = 35;
    private static final int ENOLCK = 37;

    private final CephxKeyResourceUsage account = new CephxKeyUsageTable(new MemoryLimits(1 << 30)).of("client.a");
    private final FileLocks locks = new FileLocks(100_000, client -> account);
    private final List<Integer> answers = new ArrayList<>();

    @Test
    void unlockingTheMiddleOfALockLeavesItsEnds() {
        set(1, 0, 0, FileLock.EXCLUSIVE);
        set(1, 10, 10, FileLock.UNLOCK);

        assertThat(locks.conflict(1, FCNTL, lock(2, 10, 10, FileLock.EXCLUSIVE)))
                .isNull();
        assertThat(locks.conflict(1, FCNTL, lock(2, 9, 2, FileLock.SHARED)))
                .isEqualTo(lock(1, 0, 10, FileLock.EXCLUSIVE));
        assertThat(locks.conflict(1, FCNTL, lock(2, 19, 2, FileLock.SHARED)))
                .isEqualTo(lock(1, 20, 0, FileLock.EXCLUSIVE));
    }

    @Test
    void allLocksOfAFullTableAreRestored() {
        for (int i = 0; i < 9_999; i++) {
            locks.restore(1, FCNTL, lock(1, 10L * i, 5, FileLock.EXCLUSIVE));
        }
        set(1, 1, 1, FileLock.SHARED); // This splits a lock into three.

        List<FileLocks.FileLockOnInode> moved = locks.removeFiles(Set.of(1L));
        moved.forEach(held -> locks.restore(held.ino(), held.rule(), held.lock()));

        assertThat(locks.removeFiles(Set.of(1L)).size()).isEqualTo(moved.size()).isEqualTo(10_001);
    }

    @Test
    void aCycleOfWaitersIsRefusedAndTheEndOfAClientWakesTheOthers() {
        set(1, 0, 1, FileLock.EXCLUSIVE);
        set(2, 1, 1, FileLock.EXCLUSIVE);
        set(1, 1, 1, FileLock.EXCLUSIVE);
        set(2, 0, 1, FileLock.EXCLUSIVE);
        assertThat(answers).containsExactly(0, 0, EDEADLK);

        locks.removeClients(Set.of(2L));

        assertThat(answers).containsExactly(0, 0, EDEADLK, 0);
    }

    @Test
    void aReportedLockOutlastsAConflictingOneWhoseUnlockingIsRepeated() {
        locks.restore(1, FCNTL, lock(1, 0, 1, FileLock.EXCLUSIVE));
        locks.restore(1, FCNTL, lock(2, 0, 1, FileLock.EXCLUSIVE));
        set(1, 0, 1, FileLock.UNLOCK);

        assertThat(locks.conflict(1, FCNTL, lock(3, 0, 1, FileLock.SHARED)))
                .isEqualTo(lock(2, 0, 1, FileLock.EXCLUSIVE));
    }

    @Test
    void everyReportedLockCounts() {
        locks.restore(1, FCNTL, lock(1, 0, 1, FileLock.SHARED));
        locks.restore(1, FCNTL, lock(1, 0, 1, FileLock.SHARED));
        assertThat(account.lockCount()).isEqualTo(2);

        set(1, 0, 1, FileLock.UNLOCK);
        assertThat(account.lockCount()).isZero();
    }

    @Test
    @Tag(Tier.Nightly.LIMITS)
    void aFileWithManyWaitersTakesFewerLocks() {
        set(1, 0, 1, FileLock.EXCLUSIVE);
        for (int i = 0; i < 1900; i++) {
            set(2 + i, 0, 1, FileLock.EXCLUSIVE);
        }
        assertThat(answers).containsExactly(0);

        for (int i = 1; i < 2500; i++) {
            set(1, 2L * i, 1, FileLock.EXCLUSIVE);
        }
        assertThat(answers.getLast()).isEqualTo(ENOLCK);

        answers.clear();
        set(1, 0, 0, FileLock.UNLOCK);
        assertThat(answers).containsExactly(0, 0);
    }

    @Test
    void aChainOfDowngradesWakesAllItsWaiters() {
        for (int i = 1; i <= 10; i++) {
            set(i, i, 1, FileLock.EXCLUSIVE);
        }
        for (int i = 1; i < 10; i++) {
            set(i, i, 2, FileLock.SHARED);
        }
        answers.clear();

        set(10, 0, 0, FileLock.UNLOCK);

        assertThat(answers).hasSize(10).containsOnly(0);
    }

    private void set(long client, long start, long length, int type) {
        locks.set(1, FCNTL, lock(client, start, length, type), true, answers::add);
    }

    private static FileLock lock(long client, long start, long length, int type) {
        return new FileLock(start, length, client, 1, 1, type);
    }
}
