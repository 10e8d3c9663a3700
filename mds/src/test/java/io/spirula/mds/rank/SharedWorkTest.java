package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.path;
import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.Message;
import io.spirula.common.message.cephfs.CallerCredentials;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientCapRelease;
import io.spirula.common.message.cephfs.ClientCaps;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientRequest;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.FileTimes;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Cap;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

/** Checks that one key cannot take over the work that a metadata server does for all. */
class SharedWorkTest {
    private final TestFileSystem fs = new TestFileSystem(64 << 20);
    private final TestClient tenant = fs.client("allow rwps");
    private long lastTid = 10_000;

    @Test
    void filesThatGrowBeforeTheirPurgesBeginDoNotHoldUpTheTruncationOfAnotherKey() {
        fs.make(fs.admin, MdsOp.MKNOD, "other", "666");
        resize(fs.admin, "other", 100);
        long[] files = new long[130];
        for (int i = 0; i < files.length; i++) {
            files[i] = target(fs.make(tenant, MdsOp.MKNOD, "f" + i, "666")).ino();
            resize(tenant, "f" + i, 100);
        }
        fs.pass(1);
        tenant.crash(); // The test speaks for the client from here on.

        for (int i = 0; i < files.length; i++) {
            Cap cap = requireNonNull(fs.session("client.allowrwps").caps().get(files[i]));
            cap.confirm(cap.seq(), 1);
            deliver(MdsOp.SETATTR, size(1), "f" + i);
            deliver(flush(cap, 1L << 40));
            deliver(MdsOp.UNLINK, RequestArgs.NONE, "f" + i);
            deliver(new ClientCapRelease(List.of(new ClientCapRelease.Item(files[i], cap.id, cap.replySeq())), 0));
        }
        resize(fs.admin, "other", 1);
        CompletableFuture<ClientReply> next = fs.admin.call(MdsOp.SETATTR, size(0), "other", "", "");
        for (int i = 0; i < 50_000 && !next.isDone(); i++) {
            fs.reactor.step();
        }

        assertThat(next).isDone();
    }

    @Test
    void aPageOfEventsWithLongPathsIsSmallAndTheNextOneContinuesIt() {
        target(fs.setxattr(fs.admin, "", "ceph.dir.events", "1"));
        long directory = FilePath.ROOT_INO;
        for (int i = 0; i < 300; i++) {
            FilePath name = FilePath.of(directory, "n".repeat(250));
            directory = target(fs.call(tenant, MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), name))
                    .ino();
        }

        String first = events(0);
        int count = first.split("\"seq\"", -1).length - 1;

        assertThat(first.length()).isLessThan(2 << 20);
        assertThat(events(count)).containsPattern("\"seq\": ?" + (count + 1) + ",");
        assertThat(events(300)).doesNotContain("seq");
    }

    private String events(long after) {
        return fs.tell(Json.object().put("prefix", "events").put("after", after))
                .output()
                .utf8();
    }

    private void resize(TestClient by, String path, long size) {
        target(fs.call(by, MdsOp.SETATTR, size(size), path));
    }

    private static RequestArgs size(long bytes) {
        Instant time = Instant.EPOCH;
        return new RequestArgs.Setattr(
                RequestArgs.Setattr.LENGTH, new ModeAndOwner(0, 0, 0), time, time, time, bytes, 0);
    }

    private ClientCaps flush(Cap cap, long bytes) {
        var state = new ClientCaps.CapState(
                cap.inode.ino, 0, cap.id, cap.seq(), cap.replySeq(), CapBits.PIN, 0, CapBits.FILE_WRITE);
        var attributes = new ClientCaps.CapInodeAttributes(
                new ModeAndOwner(0, 0, 0),
                1,
                0,
                Bytes.EMPTY,
                new FileSizeAndTruncation(bytes, 0, 0),
                FileTimes.at(Instant.EPOCH),
                FileLayout.NONE,
                InlineData.OMITTED,
                0,
                -1,
                -1);
        return new ClientCaps(++lastTid, ClientCaps.UPDATE, state, 0, attributes, 0, 0, 0, CallerCredentials.ROOT, 0);
    }

    private void deliver(MdsOp op, RequestArgs args, String name) {
        deliver(ClientRequest.of(
                ++lastTid, op, CallerCredentials.ROOT, args, path(name), FilePath.NONE, Instant.EPOCH, Bytes.EMPTY));
    }

    private void deliver(Message message) {
        fs.rank().dispatch(requireNonNull(fs.session("client.allowrwps").connection()), message);
    }
}
