package io.spirula.simulator.fs;

import static io.spirula.simulator.fs.Tenants.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a client cannot hold up snapshots and migrations for ever. */
@Tag(Tier.CI)
class StallsTest {
    private static final int REVOKE_SECONDS = 300;

    private final Tenants fs = new Tenants(Long.MAX_VALUE);
    private final SimCephFsClient tenant = fs.client("allow rw");
    private final long own = target(fs.mkdir(fs.admin, "own")).ino();

    @ParameterizedTest
    @EnumSource(names = {"RENAME", "LINK"})
    void filesThatArriveDuringASnapshotDoNotProlongIt(MdsOp op) {
        long first = create("own/first");
        create("second");
        tenant.ignoresRevocations = true;
        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(5);
        var arrival = tenant.call(op, RequestArgs.NONE, "own/second", "second", "");
        fs.pass(5);

        ClientCache.CachedInode file = requireNonNull(tenant.cache.nodes.get(first));
        file.seq =
                requireNonNull(fs.session("client.allowrw").caps().get(first)).seq();
        file.caps = CapBits.PIN;
        tenant.cache.update(file);
        fs.pass(5);

        assertThat(snapshot).isCompletedWithValueMatching(reply -> reply.result() == 0);
        assertThat(arrival).isCompletedWithValueMatching(reply -> reply.result() == 0);
    }

    @Test
    void aSnapshotGivesUpOnAClientThatIsExcusedByAFailedOsd() {
        create("own/f");
        tenant.ignoresRevocations = true;
        addFailedOsd();

        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(3 * REVOKE_SECONDS + 10);

        assertThat(snapshot).isCompletedWithValueMatching(reply -> reply.result() == -Errno.ETIMEDOUT);
        assertThat(tenant.isLost()).isFalse();
    }

    @Test
    void aSubtreeIsServedAgainWhileAFailedOsdExcusesTheClientThatHoldsItsReturnUp() {
        addFailedOsd();
        pin("own");
        fs.pass(5);
        create("own/f");
        tenant.ignoresRevocations = true;

        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(5);
        var other = fs.client("allow rw").call(MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), "own/d", "", "");
        fs.pass(3 * REVOKE_SECONDS + 10);

        assertThat(other).isCompletedWithValueMatching(reply -> reply.result() == 0);
        assertThat(snapshot).isCompletedWithValueMatching(reply -> reply.result() == -Errno.ETIMEDOUT);
        tenant.host.crash();
        target(fs.await(snapshot()));
    }

    @Test
    void aClientThatHoldsAReturnUpFreezesTheSubtreeForOthersOnlyBriefly() {
        pin("own");
        fs.pass(5);
        create("own/f");
        tenant.ignoresRevocations = true;

        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(5);
        var other = fs.client("allow rw").call(MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), "own/d", "", "");
        fs.pass(15);

        assertThat(other).isCompletedWithValueMatching(reply -> reply.result() == 0);
        target(fs.await(snapshot));
    }

    @ParameterizedTest
    @ValueSource(strings = {"allow rw path=/own", "allow r, allow rw path=/own"})
    void aClientCannotMakeASubtreeReturnInWhichItMayNotWrite(String caps) {
        long foreign = target(fs.mkdir(fs.admin, "foreign")).ino();
        long inner = target(fs.mkdir(fs.admin, "foreign/d")).ino();
        pin("foreign");
        SimCephFsClient stranger = fs.client(caps);
        target(fs.make(stranger, MdsOp.MKNOD, "own/f", "100666"));
        fs.pass(5);
        long export = fs.rank(1).subtrees().getFirst().id;

        for (long directory : List.of(foreign, inner)) {
            for (MdsOp op : List.of(MdsOp.RENAME, MdsOp.LINK)) {
                var there = FilePath.of(directory, "x");
                var reply = fs.start(stranger, op, RequestArgs.NONE, there, FilePath.of(own, "f"), "");
                assertThat(fs.await(reply).result()).isEqualTo(-Errno.EACCES);
            }
        }

        assertThat(fs.rank(1).subtrees()).singleElement().matches(subtree -> subtree.id == export);
    }

    @Test
    void aClientRemovesItsHardLinkToAFileInASubtreeThatItMayNotRead() {
        target(fs.mkdir(fs.admin, "foreign"));
        target(fs.make(fs.admin, MdsOp.MKNOD, "foreign/f", "100666"));
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, "own/link", "foreign/f", "")));
        pin("foreign");
        fs.pass(5);
        assertThat(fs.rank(1).subtrees()).isNotEmpty();

        assertThat(fs.call(fs.client("allow rw path=/own"), MdsOp.UNLINK, RequestArgs.NONE, "own/link")
                        .result())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"own", "other"})
    void aRankThatIsDownDoesNotBlockTheSnapshotsOfAnUnrelatedDirectory(String linkedWithTheRoot) {
        target(fs.mkdir(fs.admin, "other"));
        target(fs.make(fs.admin, MdsOp.MKNOD, "f", "100666"));
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, linkedWithTheRoot + "/f", "f", "")));
        pin("other");
        fs.pass(5);
        target(fs.mkdir(fs.admin, "other/d"));
        SimMds holder = fs.fs.servers.stream()
                .filter(server -> server.holds(1))
                .findFirst()
                .orElseThrow();
        holder.host.crash();
        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(5);
        fs.fs.command(Json.object().put("prefix", "mds fail").put("role_or_gid", "a:1"), "");
        fs.pass(5);

        assertThat(snapshot).isCompletedWithValueMatching(reply -> reply.result() == 0);
        holder.restart();
        fs.stat("other/d");
        fs.stat("own//s");
    }

    @Test
    void theSnapshotOfASubvolumeWaitsForTheRankOfAnOlderHardLink() {
        target(fs.mkdir(fs.admin, "other"));
        target(fs.make(fs.admin, MdsOp.MKNOD, "other/f", "100666"));
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, "own/f", "other/f", "")));
        target(fs.setxattr(fs.admin, "own", "ceph.dir.subvolume", "1"));
        failRankOf("other");

        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(5);

        assertThat(snapshot).isNotDone();
    }

    @Test
    void aSnapshotWaitsForTheRankOfAHardLinkWhoseDirectoryHasMovedThere() {
        target(fs.mkdir(fs.admin, "other"));
        target(fs.mkdir(fs.admin, "own/d"));
        target(fs.make(fs.admin, MdsOp.MKNOD, "own/d/f", "100666"));
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, "own/f", "own/d/f", "")));
        target(fs.await(fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "other/moved", "own/d", "")));
        failRankOf("other");

        CompletableFuture<ClientReply> snapshot = snapshot();
        fs.pass(5);

        assertThat(snapshot).isNotDone();
    }

    @ParameterizedTest
    @ValueSource(strings = {"other", "other/moved", "other/moved/inner"})
    void theRemovalOfASnapshotWaitsForTheRankToWhichItsInodesHaveMoved(String pinned) {
        List.of("other", "own/d", "own/d/inner").forEach(path -> target(fs.mkdir(fs.admin, path)));
        target(fs.await(snapshot()));
        target(fs.await(fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "other/moved", "own/d", "")));
        failRankOf(pinned);

        var removal = fs.start(fs.admin, MdsOp.RMSNAP, RequestArgs.NONE, FilePath.of(own, "/s"), FilePath.NONE, "");
        fs.pass(5);

        assertThat(removal).isNotDone();
    }

    @Test
    void aFailedOsdDoesNotExcuseAClientThatHoldsAnImportUp() {
        create("own/f");
        addFailedOsd();
        pin("own");
        while (fs.rank(1).subtrees().isEmpty()) {
            fs.simulation.step();
        }
        tenant.ignoresRevocations = true;

        fs.pass((int) SimCephFsClient.SESSION_TIMEOUT.toSeconds() + 20);

        assertThat(fs.rank(1).isMigrating()).isFalse();
        assertThat(tenant.isLost()).isTrue();
    }

    @Test
    void anImportWaitsForTheLongerTimeoutThatAClientHasAskedFor() {
        tenant.metadata.put("timeout", "120");
        create("own/f");
        pin("own");
        while (fs.rank(1).subtrees().isEmpty()) {
            fs.simulation.step();
        }
        tenant.ignoresRevocations = true;

        fs.pass(100);
        assertThat(tenant.isLost()).isFalse();
        fs.pass(40);
        assertThat(fs.rank(1).isMigrating()).isFalse();
    }

    @Test
    void aRepeatedOpeningDoesNotHoldUpTheReturnOfOtherSubtrees() {
        target(fs.mkdir(fs.admin, "other"));
        pin("other");
        pin("own");
        fs.pass(5);
        create("own/f");
        tenant.ignoresRevocations = true;
        SimCephFsClient accomplice = fs.client("allow rw");
        target(fs.setxattr(accomplice, "own", "user.k", "v"));
        fs.pass(10); // The safe reply arrives.
        accomplice.lastTid--;
        var open = new RequestArgs.Open(RequestArgs.Open.READ_WRITE, 0, FileLayout.NONE, CapBits.FILE_SHARED);
        var repeated = fs.start(accomplice, MdsOp.OPEN, open, FilePath.of(own, "f"), FilePath.NONE, "");
        fs.pass(1);

        var renamed = fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "new", "other", "");
        fs.pass(REVOKE_SECONDS / 3);

        assertThat(repeated).isNotDone();
        assertThat(renamed).isCompletedWithValueMatching(reply -> reply.result() == 0);
    }

    /** Opens a new file for the tenant, who gives the bits on its directory back. */
    private long create(String path) {
        long ino = target(fs.call(tenant, MdsOp.CREATE, Tenants.WRITE, path)).ino();
        fs.pass(10);
        ClientCache.CachedInode directory =
                requireNonNull(tenant.cache.nodes.get(requireNonNull(tenant.cache.nodes.get(ino)).directory));
        directory.caps = CapBits.PIN;
        tenant.cache.update(directory);
        fs.pass(1);
        return ino;
    }

    private CompletableFuture<ClientReply> snapshot() {
        return fs.start(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, FilePath.of(own, "/s"), FilePath.NONE, "");
    }

    private void pin(String directory) {
        fs.fs.set("max_mds", "2");
        fs.pass(20);
        target(fs.setxattr(fs.admin, directory, "ceph.dir.pin", "1"));
    }

    /** Exports a directory to rank 1, and leaves that rank without a daemon. */
    private void failRankOf(String directory) {
        pin(directory);
        fs.pass(5);
        assertThat(fs.rank(1).subtrees()).hasSize(1);
        fs.fs.servers.stream().filter(server -> server.holds(1)).forEach(server -> server.host.crash());
        fs.fs.command(Json.object().put("prefix", "mds fail").put("role_or_gid", "a:1"), "");
        fs.pass(5);
    }

    /** Adds an OSD that is in and down, and that has no data. */
    private void addFailedOsd() {
        fs.fs.command(Json.object().put("prefix", "osd set").put("key", "noout"), "");
        fs.fs.command(Json.object().put("prefix", "osd create"), "");
        fs.fs.command(Json.object().put("prefix", "osd in").put("ids", List.of("1")), "");
        fs.pass(10);
    }
}
