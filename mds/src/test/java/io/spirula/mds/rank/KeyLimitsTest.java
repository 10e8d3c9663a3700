package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Checks that one key gets only its share of a metadata server with a tiny heap. */
@Tag(Tier.CI)
class KeyLimitsTest {
    private static final String CAPS = "allow rwps";
    private static final String LARGE = "v".repeat(61_000);

    private final TestFileSystem fs = new TestFileSystem(8 << 20);
    private final TestClient tenant = fs.client(CAPS);

    @Test
    void aKeyThatKeepsItsInodesIsRefusedUntilItReleasesThem() {
        tenant.ignoresRecalls = true;

        assertThat(firstError(60, i -> large("d" + i))).isEqualTo(Errno.ENOMEM);
        assertThat(fs.mkdir(fs.client(CAPS), "second").result()).isEqualTo(-Errno.ENOMEM);
        target(fs.mkdir(fs.admin, "other"));

        tenant.ignoresRecalls = false;
        assertThat(firstError(100, i -> large("e" + i))).isZero();
    }

    @Test
    void largeInodesAreListedCompletelyAfterAFailover() {
        assertThat(firstError(90, i -> large("d" + i))).isZero();
        tenant.trimCache();
        fs.pass(1);
        fs.restart();

        List<String> names = new ArrayList<>(List.of(""));
        ReaddirPage page;
        do {
            var args = new RequestArgs.Readdir(0, 0, 0, 0, 0);
            page = ReaddirPage.CODEC.fromBytes(fs.await(tenant.call(MdsOp.READDIR, args, "", names.getLast(), ""))
                    .extra());
            page.entries().forEach(entry -> names.add(entry.name().utf8()));
        } while ((page.flags() & ReaddirPage.END) == 0);

        assertThat(names).hasSize(91).doesNotHaveDuplicates();
    }

    @Test
    void aKeyHasALimitedNumberOfSessions() {
        assertThatThrownBy(() -> firstError(20, i -> fs.mkdir(fs.client(CAPS), "d" + i)))
                .hasMessageContaining("session is rejected");
    }

    @Test
    void aKeyHasALimitedNumberOfLocksAlsoIfItSplitsThem() {
        fs.call(tenant, MdsOp.CREATE, TestFileSystem.WRITE, "f");
        fs.await(lock(tenant, 0, 10_000, FileLock.SHARED));

        assertThat(firstError(1100, i -> fs.await(lock(tenant, 2 * i + 1, 1, FileLock.UNLOCK))))
                .isEqualTo(37);
        assertThat(fs.await(lock(fs.admin, 0, 1, FileLock.SHARED)).result()).isZero();
        assertThat(fs.await(lock(tenant, 0, 0, FileLock.UNLOCK)).result()).isZero();
        assertThat(fs.await(lock(tenant, 0, 1, FileLock.SHARED)).result()).isZero();
    }

    @Test
    void theWaitingRequestsOfAllSessionsOfAKeyCountTogether() {
        fs.call(fs.admin, MdsOp.CREATE, TestFileSystem.WRITE, "f");
        fs.await(lock(fs.admin, 0, 0, FileLock.EXCLUSIVE));
        for (int i = 0; i < 200; i++) {
            var _ = lock(tenant, i, 1, FileLock.SHARED);
        }
        fs.pass(5);

        assertThat(fs.mkdir(fs.client(CAPS), "d").result()).isEqualTo(-Errno.EBUSY);
        fs.await(lock(fs.admin, 0, 0, FileLock.UNLOCK));
        target(fs.mkdir(tenant, "d"));
    }

    @Test
    void aKeyLeavesSnapshotsToOthers() {
        assertThat(firstError(520, i -> snapshot(tenant, "d" + i / 100, i))).isEqualTo(Errno.EMLINK);
        target(snapshot(fs.client("allow rws"), "other", 0));
    }

    @Test
    void renamesDoNotMakeAPathHeavierThanItsLimit() {
        large("0");

        assertThat(firstError(300, i -> {
                    large(Integer.toString(i + 1));
                    return fs.await(
                            tenant.call(MdsOp.RENAME, RequestArgs.NONE, (i + 1) + "/d", Integer.toString(i), ""));
                }))
                .isEqualTo(Errno.ENAMETOOLONG);
    }

    @Test
    void theTruncationsOfHugeFilesDoNotHoldUpThoseOfAnotherKey() {
        for (int i = 0; i < 130; i++) {
            fs.make(tenant, MdsOp.MKNOD, "f" + i, "666");
            resize(tenant, "f" + i, 1L << 40);
        }
        fs.make(fs.admin, MdsOp.MKNOD, "other", "666");
        resize(fs.admin, "other", 50 << 20);
        Instant time = Instant.EPOCH;
        var empty =
                new RequestArgs.Setattr(RequestArgs.Setattr.LENGTH, new ModeAndOwner(0, 0, 0), time, time, time, 0, 0);
        IntStream.range(0, 130).forEach(i -> {
            CompletableFuture<ClientReply> reply = tenant.call(MdsOp.SETATTR, empty, "f" + i, "", "");
            if (i % 43 == 0) {
                target(fs.await(reply));
            }
        });
        resize(fs.admin, "other", 1);

        CompletableFuture<ClientReply> next = fs.admin.call(MdsOp.SETATTR, empty, "other", "", "");
        for (int i = 0; i < 50_000 && !next.isDone(); i++) {
            fs.reactor.step();
        }

        assertThat(next).isDone();
    }

    private void resize(TestClient by, String path, long size) {
        target(fs.setattr(by, path, RequestArgs.Setattr.LENGTH, "0", size));
    }

    private ClientReply snapshot(TestClient by, String directory, int number) {
        fs.mkdir(by, directory);
        return fs.call(
                by,
                MdsOp.MKSNAP,
                RequestArgs.NONE,
                FilePath.of(fs.stat(directory).ino(), "/" + number));
    }

    private ClientReply large(String name) {
        fs.mkdir(tenant, name);
        return fs.setxattr(tenant, name, "user.k", LARGE);
    }

    private static CompletableFuture<ClientReply> lock(TestClient by, int start, int length, int type) {
        var args = new RequestArgs.FileLockArgs(
                RequestArgs.FileLockArgs.FCNTL, new FileLock(start, length, 0, 1, 1, type), true);
        return by.call(MdsOp.SETFILELOCK, args, "f", "", "");
    }

    private static int firstError(int calls, Function<Integer, ClientReply> call) {
        return IntStream.range(0, calls)
                .map(i -> -call.apply(i).result())
                .filter(errno -> errno != 0)
                .findFirst()
                .orElse(0);
    }
}
