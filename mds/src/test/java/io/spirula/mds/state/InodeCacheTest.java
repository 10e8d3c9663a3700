package io.spirula.mds.state;

import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Checks that the cache has one object for each inode. */
class InodeCacheTest {
    private final TestFileSystem fs = new TestFileSystem();
    private long lastTid = 1000;

    @Test
    void aReadOfAnInodeThatIsCreatedMeanwhileDoesNotReplaceIt() {
        long last = target(fs.mkdir(fs.admin, "own")).ino();
        TestClient tenant = fs.client("allow rw path=/own");
        target(fs.mkdir(tenant, "own/large"));
        target(fs.setxattr(tenant, "own/large", "user.k", "v".repeat(61_000)));
        fs.pass(5);
        tenant.crash();
        fs.admin.crash();

        // Only a few inodes of a table with a large one are read at a time, so the last read starts late.
        for (long ino = last + 500; ino > last; ino--) {
            deliver("client.allowrwpathown", MdsOp.GETATTR, TestFileSystem.GETATTR, FilePath.of(ino));
        }
        deliver("client.admin", MdsOp.CREATE, TestFileSystem.WRITE, TestFileSystem.path("f"));
        fs.rank()
                .dispatch(
                        requireNonNull(fs.session("client.admin").connection()),
                        ClientSession.of(ClientSession.REQUEST_FLUSH_MDLOG, 0));
        fs.pass(5);
        deliver("client.admin", MdsOp.LINK, RequestArgs.NONE, TestFileSystem.path("g"), TestFileSystem.path("f"));
        fs.pass(5);

        assertThat(requireNonNull(fs.session("client.admin").caps().get(last + 1))
                        .inode
                        .links())
                .hasSize(2);
    }

    @Test
    void theStoredBoundsOfRecordSizesDoNotGrowWithTheNumberOfInodeTables() {
        long ino = target(fs.mkdir(fs.admin, "large")).ino();
        target(fs.setxattr(fs.admin, "large", "user.k", "v".repeat(61_000)));
        fs.pass(1);
        fs.restart();

        MetadataFetcher reads = fs.daemon().rank.tree().cache().reads();
        assertThat(reads.bound(ino + 1024L * MetadataFetcher.BOUNDS))
                .isEqualTo(reads.bound(ino))
                .isGreaterThan(61_000);
        assertThat(reads.bound(ino + 1024)).isEqualTo(MetadataFetcher.ORDINARY_RECORD_BYTES);
    }

    private void deliver(String key, MdsOp op, RequestArgs args, FilePath path) {
        deliver(key, op, args, path, FilePath.NONE);
    }

    private void deliver(String key, MdsOp op, RequestArgs args, FilePath path, FilePath path2) {
        var request =
                ClientRequest.of(++lastTid, op, CallerCredentials.ROOT, args, path, path2, Instant.EPOCH, Bytes.EMPTY);
        fs.rank().dispatch(requireNonNull(fs.session(key).connection()), request);
    }
}
