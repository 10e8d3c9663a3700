package io.spirula.mds.caps;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class CapCompatibilityRulesTest {
    private static final RequestArgs READ = new RequestArgs.Open(0, 0, FileLayout.NONE, 0);
    private static final int DATA_BITS = CapBits.FILE_CACHE | CapBits.FILE_WRITE | CapBits.FILE_BUFFER;

    @Test
    void conflictsAreSymmetric() {
        for (int one = 1; one < 1 << 16; one <<= 1) {
            for (int other = 1; other < 1 << 16; other <<= 1) {
                assertThat((CapCompatibilityRules.conflicts(one) & other) != 0)
                        .as("%s and %s", CapBits.text(one), CapBits.text(other))
                        .isEqualTo((CapCompatibilityRules.conflicts(other) & one) != 0);
            }
        }
    }

    /** libcephfs 16.2.15 read its own old data: a write without Fb does not update the client's cache. */
    @Test
    void aWriterThatMayNotBufferDoesNotCache() {
        var fs = new TestFileSystem();
        long ino = TestFileSystem.target(fs.call(fs.admin, MdsOp.CREATE, TestFileSystem.WRITE, "f"))
                .ino();
        fs.pass(1);

        fs.call(fs.client("allow rw"), MdsOp.OPEN, READ, "f");
        fs.pass(1);

        assertThat(dataBits(fs.admin, ino)).isEqualTo(CapBits.FILE_WRITE);
    }

    @Test
    void cachingAndWritingAreNotGrantedTogetherWhileBufferingMustWait() {
        var fs = new TestFileSystem();
        long ino = TestFileSystem.target(fs.call(fs.admin, MdsOp.CREATE, TestFileSystem.WRITE, "f"))
                .ino();
        TestClient slow = fs.client("allow rw");
        fs.call(slow, MdsOp.OPEN, READ, "f");
        fs.pass(1);
        slow.ignoresRevocations = true;
        requireNonNull(fs.session("client.allowrw").capOn(ino)).setWanted(0); // It keeps Fr of its closed file.

        fs.call(fs.admin, MdsOp.OPEN, TestFileSystem.WRITE, "f");
        fs.pass(1);
        assertThat(dataBits(fs.admin, ino)).isIn(CapBits.FILE_WRITE, CapBits.FILE_CACHE);

        slow.release(requireNonNull(slow.caps.get(ino)));
        fs.pass(1);
        assertThat(dataBits(fs.admin, ino)).isEqualTo(DATA_BITS);
    }

    private static int dataBits(TestClient client, long ino) {
        return requireNonNull(client.caps.get(ino)).bits & DATA_BITS;
    }

    @Test
    void aSecondWriterEndsAllCachingAndBufferingUntilItClosesTheFile() {
        var fs = new TestFileSystem();
        long ino = TestFileSystem.target(fs.call(fs.admin, MdsOp.CREATE, TestFileSystem.WRITE, "f"))
                .ino();
        TestClient.HeldCap first = requireNonNull(fs.admin.caps.get(ino));
        fs.pass(1);
        assertThat(first.bits & CapBits.ANY_FILE).isEqualTo(CapCompatibilityRules.SOLE_WRITER);

        TestClient second = fs.client("allow rw");
        fs.call(second, MdsOp.OPEN, TestFileSystem.WRITE, "f");
        fs.pass(1);
        assertThat(List.of(first, requireNonNull(second.caps.get(ino))))
                .map(cap -> cap.bits & CapBits.ANY_FILE)
                .containsOnly(CapBits.FILE_READ | CapBits.FILE_WRITE);

        second.closeFiles();
        fs.pass(1);
        assertThat(first.bits & CapBits.ANY_FILE).isEqualTo(CapCompatibilityRules.SOLE_WRITER);
    }
}
