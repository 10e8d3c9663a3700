package io.spirula.mds.state;

import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import org.junit.jupiter.api.Test;

/** Checks that the entries of directories fit into a tiny heap. */
class DirectoryLimitsTest {
    private static final RequestArgs MAKE = new RequestArgs.MknodMkdir(0, 0);

    @Test
    void theVersionsOfOneNameFillItsFragmentUntilTheirSnapshotsAreRemoved() {
        var fs = new TestFileSystem(1 << 19);
        TestClient tenant = fs.client("allow rws");
        target(fs.mkdir(tenant, "d"));
        int round = 0;
        int result = 0;

        for (; round < 99 && result == 0; round++) {
            result = replace(fs, tenant, "d/0");
            tenant.trimCache();
            snapshot(fs, fs.admin, MdsOp.MKSNAP, round);
        }
        assertThat(result).isEqualTo(-Errno.ENOSPC);
        target(fs.mkdir(tenant, "d/other"));

        while (round > 0) {
            snapshot(fs, fs.admin, MdsOp.RMSNAP, --round);
        }
        assertThat(replace(fs, tenant, "d/0")).isZero();
    }

    @Test
    void aDirectoryDoesNotKeepAllEntriesOfItsAncestorsInMemory() {
        var fs = new TestFileSystem(1 << 20);
        TestClient tenant = fs.client("allow rw");
        long at = FilePath.ROOT_INO;
        for (int level = 0; level < 5; level++) {
            at = target(fs.call(tenant, MdsOp.MKDIR, MAKE, FilePath.of(at, "d")))
                    .ino();
        }
        long deepest = at;

        for (int level = 0; level < 5; level++) {
            for (int i = 0; i < 200; i++) {
                target(fs.call(tenant, MdsOp.MKNOD, MAKE, FilePath.of(deepest - level, "n".repeat(250) + i)));
                tenant.trimCache();
            }
            fs.pass(31); // The files count against the key until they have their backtraces.
        }
        fs.pass(2);
        fs.tell("cache drop");
        target(fs.call(tenant, MdsOp.GETATTR, TestFileSystem.GETATTR, FilePath.of(deepest)));
        tenant.ignoresRecalls = true;

        for (int level = 0; level < 5; level++) {
            var _ = fs.start(
                    tenant, MdsOp.LOOKUP, TestFileSystem.GETATTR, FilePath.of(deepest - level, "x"), FilePath.NONE, "");
        }
        fs.pass(2);

        assertThat(fs.daemon().rank.tree().cache().directories().sizeBytes()).isLessThanOrEqualTo(1 << 17);
        tenant.trimCache();
        target(fs.call(tenant, MdsOp.LOOKUP, TestFileSystem.GETATTR, FilePath.of(deepest, "n".repeat(250) + 7)));
    }

    private static int replace(TestFileSystem fs, TestClient by, String path) {
        fs.make(by, MdsOp.MKNOD, "new", "666");
        return fs.await(by.call(MdsOp.RENAME, RequestArgs.NONE, path, "new", ""))
                .result();
    }

    private static void snapshot(TestFileSystem fs, TestClient by, MdsOp op, int number) {
        assertThat(fs.call(by, op, RequestArgs.NONE, "/" + number).result()).isZero();
    }
}
