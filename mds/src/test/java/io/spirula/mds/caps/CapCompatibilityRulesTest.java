package io.spirula.mds.caps;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import java.util.List;
import org.junit.jupiter.api.Test;

class CapCompatibilityRulesTest {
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
