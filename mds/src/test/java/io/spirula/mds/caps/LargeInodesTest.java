package io.spirula.mds.caps;

import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Cap;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Checks that one message does not put any number of large inodes into a batch of the journal. */
class LargeInodesTest {
    private static final int FILES = 100;

    private final TestFileSystem fs = new TestFileSystem();

    @Test
    void theFilesOfAClosedSessionPassToTheNextWriterInSeveralBatches() {
        TestClient first = fs.client("allow rw");
        for (int i = 0; i < FILES; i++) {
            target(fs.call(first, MdsOp.CREATE, TestFileSystem.WRITE, "f" + i));
            target(fs.setxattr(first, "f" + i, "user.k", "v".repeat(61_000)));
            target(fs.call(fs.admin, MdsOp.LOOKUP, new RequestArgs.Getattr(0), "f" + i));
        }
        fs.pass(5);
        List<Cap> heirs = fs.session("client.admin").caps().values().stream()
                .filter(cap -> cap.inode.attributes().isFile())
                .toList();
        heirs.forEach(cap -> cap.setWanted(CapBits.FILE_WRITE));
        long before = heirs.getLast().inode.savedIn();
        fs.admin.ignoresRevocations = true;

        fs.rank()
                .dispatch(
                        requireNonNull(fs.session("client.allowrw").connection()),
                        ClientSession.of(ClientSession.REQUEST_CLOSE, 0));
        first.crash();

        assertThat(heirs).filteredOn(cap -> cap.inode.savedIn() > before).hasSizeBetween(1, FILES * 3 / 4);
        fs.pass(5);
        assertThat(heirs).hasSize(FILES).allMatch(cap -> (cap.issued() & CapBits.FILE_WRITE) != 0);
    }
}
