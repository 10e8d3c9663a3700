package io.spirula.mds.request;

import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Inode;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Marks the directory {@code outer} as a subvolume after two directories below it. Only the outermost mark counts. The
 * expected results are those of Ceph 16.2.15.
 */
class NestedSubvolumesTest {
    private final TestFileSystem fs = new TestFileSystem();

    @BeforeEach
    void markFromTheInside() {
        List.of("outer", "outer/d", "outer/inner", "outer/inner/d", "outer/second", "beside")
                .forEach(path -> target(fs.mkdir(fs.admin, path)));
        assertThat(mark("outer/inner", "1")).isZero();
        assertThat(mark("outer/second", "1")).isZero();
        assertThat(call(MdsOp.MKSNAP, "outer/inner", "old")).isZero();
        assertThat(mark("outer", "1")).isZero();
    }

    @ParameterizedTest
    @CsvSource({"outer, true, true", "outer/d, false, true", "outer/inner, false, true", "outer/inner/d, false, false"})
    void onlyTheOutermostSubvolumeTakesSnapshots(String directory, boolean isAllowed, boolean isAllowedUnnested) {
        assertThat(call(MdsOp.MKSNAP, directory, "nested")).isEqualTo(isAllowed ? 0 : -Errno.EPERM);

        assertThat(mark("outer", "0")).isZero();
        assertThat(call(MdsOp.MKSNAP, directory, "unnested")).isEqualTo(isAllowedUnnested ? 0 : -Errno.EPERM);
    }

    @Test
    void anOlderSnapshotOfAnInnerSubvolumeCanBeRemoved() {
        assertThat(call(MdsOp.RMSNAP, "outer/inner", "old")).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "outer/inner, outer, true, false",
        "outer, outer/inner, true, false",
        "outer/inner, outer/second, true, false",
        "outer/inner, outer/inner/d, true, true",
        "outer/inner, beside, false, false",
        "outer, beside, false, true"
    })
    void linksAndRenamesStopOnlyAtTheOutermostBorder(
            String from, String to, boolean isAllowed, boolean isAllowedUnnested) {
        assertThat(linkAndRename(from, to, "nested")).containsOnly(isAllowed ? 0 : -Errno.EXDEV);

        assertThat(mark("outer", "0")).isZero();
        assertThat(linkAndRename(from, to, "unnested")).containsOnly(isAllowedUnnested ? 0 : -Errno.EXDEV);
    }

    @Test
    void anInnerMarkCanBeRepeatedAndRemovedButNotAdded() {
        assertThat(mark("outer/inner", "1")).isZero();
        assertThat(mark("outer/inner", "0")).isZero();
        assertThat(mark("outer/inner", "1")).isEqualTo(-Errno.EINVAL);
    }

    private int mark(String directory, String value) {
        return fs.setxattr(fs.admin, directory, Inode.SUBVOLUME, value).result();
    }

    private int call(MdsOp op, String directory, String snapshot) {
        FilePath path = FilePath.of(fs.stat(directory).ino(), "/" + snapshot);
        return fs.call(fs.admin, op, RequestArgs.NONE, path).result();
    }

    private List<Integer> linkAndRename(String from, String to, String name) {
        fs.writeFile(from + "/" + name, 1);
        return List.of(MdsOp.LINK, MdsOp.RENAME).stream()
                .map(op -> fs.await(fs.admin.call(op, RequestArgs.NONE, to + "/" + name + op, from + "/" + name, ""))
                        .result())
                .toList();
    }
}
