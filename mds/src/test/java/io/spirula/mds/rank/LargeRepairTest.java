package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.DATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.METADATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.it.support.Tier;
import io.spirula.mds.harness.TestFileSystem;
import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a repair restores more lost files than its heap has room for, in several passes. */
@Tag(Tier.CI)
class LargeRepairTest {
    private static final long HEAP_BYTES = 4 << 20;
    private static final int FILES = 1500;

    private final TestFileSystem fs = new TestFileSystem(HEAP_BYTES);

    @ParameterizedTest
    @CsvSource({"inodes.*, false", "inodes.*, true", "(inodes|directory).*, true"})
    void allFilesComeBackUnderTheirNames(String lostObjects, boolean hasBacktraces) {
        Map<String, Long> files = new LinkedHashMap<>();
        for (int i = 0; i < FILES; i++) {
            if (i % 400 == 0) {
                target(fs.mkdir(fs.admin, "d" + i / 400));
            }
            String path = "d" + i / 400 + "/f" + i;
            long ino = target(fs.make(fs.admin, MdsOp.MKNOD, path, "644")).ino();
            fs.pools.object(DATA_POOL, FileLayout.objectName(ino, 0)).data = Bytes.zeros(10);
            files.put(path, ino);
            fs.admin.closeFiles();
        }
        fs.pass(40);
        fs.tell("flush journal");
        if (!hasBacktraces) {
            files.values()
                    .forEach(ino -> fs.pools
                            .object(DATA_POOL, FileLayout.objectName(ino, 0))
                            .xattrs
                            .clear());
        }
        fs.pools.remove(METADATA_POOL, lostObjects);
        fs.restart();

        String summary = fs.tell("data scan").output().utf8();

        assertThat(summary).containsPattern("\"data_passes\": ?[2-9]").containsPattern("\"names_removed\": ?0");
        assertThat(fs.daemon().rank.tree().damage().all()).isEmpty();
        assertThat(fs.stat("").tree().bytes()).isEqualTo(10L * FILES);
        files.forEach((path, ino) -> {
            assertThat(fs.stat(path).ino()).isEqualTo(ino);
            fs.admin.closeFiles();
        });
    }
}
