package io.spirula.simulator.fs;

import static io.spirula.common.message.cephfs.CapBits.ANY_WRITE;
import static io.spirula.common.message.cephfs.CapBits.FILE_READ;
import static io.spirula.common.message.cephfs.CapBits.FILE_WRITE;
import static io.spirula.simulator.fs.Tenants.GETATTR;
import static io.spirula.simulator.fs.Tenants.SETXATTR;
import static io.spirula.simulator.fs.Tenants.WRITE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.ClientSession;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Quiesces {@code g/sub/data} in the simulator. {@code g/sub} is a subvolume, and there are two ranks. */
@Tag(Tier.CI)
class QuiesceTest {
    private static final String DATA = "g/sub/data";
    private static final RequestArgs MAKE = new RequestArgs.MknodMkdir(0, 0);

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster =
            new SimCluster(simulation, 1, new TreeMap<>(Map.of("osd pool default pg num", "2")));
    private final SimFileSystem fs = new SimFileSystem(cluster, Map.of("mds_bal_interval", "0"), List.of(), 3);
    private final SimCephFsClient writer = new SimCephFsClient(cluster, 0);
    private final SimCephFsClient other = new SimCephFsClient(cluster, 1);

    @BeforeEach
    void createASubvolume() {
        fs.set("max_mds", "2");
        List.of("g", "g/sub", DATA, DATA + "/d", "elsewhere").forEach(path -> call(other, MdsOp.MKDIR, MAKE, path, ""));
        set("g/sub", "ceph.dir.subvolume", "1");
    }

    @Test
    void writersFlushAndStopUntilTheReleaseWhileReadsAndSnapshotsGoOn() {
        ClientCache.CachedInode file = write(DATA + "/d/f");
        ClientCache.CachedInode outside = write("elsewhere/f");

        assertThat(await(quiesce()).result()).isZero();

        assertThat((file.caps | file.dirty) & ANY_WRITE).isZero();
        assertThat(file.has(FILE_READ) && outside.has(FILE_WRITE)).isTrue();
        assertThat(stat(DATA + "/d/f").size().bytes()).isEqualTo(5);
        call(other, MdsOp.MKSNAP, RequestArgs.NONE, "g/sub//s", "");
        call(writer, MdsOp.OPEN, WRITE, DATA + "/d/f", "");
        pass(5);
        assertThat(file.caps & ANY_WRITE).isZero();
        assertThat(release().result()).isZero();
        await(() -> file.has(FILE_WRITE));
    }

    @Test
    void everyChangeWaitsForTheReleaseWithoutHoldingReadersUp() {
        for (String name : List.of("data/1", "data/2", "data/3", "data/4", "data/5", "data/6", "in", "linked")) {
            call(other, MdsOp.MKNOD, MAKE, "g/sub/" + name, "");
        }
        call(other, MdsOp.LINK, RequestArgs.NONE, DATA + "/link", "g/sub/linked");
        ClientCache.CachedInode linked = write("g/sub/linked");
        assertThat(await(quiesce()).result()).isZero();
        var chmod = new RequestArgs.Setattr(
                RequestArgs.Setattr.MODE, new ModeAndOwner(0, 0, 0), Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, 0, 0);
        var truncate = new RequestArgs.Open(RequestArgs.Open.TRUNCATE, 0, FileLayout.NONE, 0);

        List<CompletableFuture<ClientReply>> changes = List.of(
                writer.call(MdsOp.MKDIR, MAKE, DATA + "/new", "", ""),
                writer.call(MdsOp.RMDIR, RequestArgs.NONE, DATA + "/d", "", ""),
                writer.call(MdsOp.UNLINK, RequestArgs.NONE, DATA + "/1", "", ""),
                writer.call(MdsOp.SETATTR, chmod, DATA + "/2", "", ""),
                writer.call(MdsOp.SETATTR, chmod, "g/sub/linked", "", ""),
                writer.call(MdsOp.OPEN, truncate, DATA + "/3", "", ""),
                writer.call(MdsOp.SETXATTR, SETXATTR, DATA + "/4", "user.k", "v"),
                writer.call(MdsOp.SETXATTR, SETXATTR, DATA, "ceph.quota.max_files", "99"),
                writer.call(MdsOp.LINK, RequestArgs.NONE, "g/sub/second", DATA + "/5", ""),
                writer.call(MdsOp.RENAME, RequestArgs.NONE, "g/sub/out", DATA + "/6", ""),
                writer.call(MdsOp.RENAME, RequestArgs.NONE, DATA + "/in", "g/sub/in", ""));
        pass(5);

        call(other, MdsOp.OPEN, new RequestArgs.Open(0, 0, FileLayout.NONE, 0), DATA + "/3", "");
        await(() -> node(other, DATA + "/3").has(FILE_READ));
        call(other, MdsOp.MKDIR, MAKE, "g/sub/beside", "");
        assertThat(changes).noneMatch(CompletableFuture::isDone);
        assertThat(linked.caps & ANY_WRITE).isZero();
        assertThat(release().result()).isZero();
        assertThat(changes).allMatch(change -> await(change).result() == 0);
    }

    @Test
    void aFileIsPausedIfItsOtherNameIsInTheOuterOfTwoNestedSubvolumes() {
        set("g", "ceph.dir.subvolume", "1");
        call(other, MdsOp.MKNOD, MAKE, "g/linked", "");
        call(other, MdsOp.LINK, RequestArgs.NONE, DATA + "/link", "g/linked");
        ClientCache.CachedInode linked = write("g/linked");

        assertThat(await(quiesce()).result()).isZero();

        assertThat(linked.caps & ANY_WRITE).isZero();
    }

    @Test
    void theDirectoriesAboveKeepTheirNamesAndTheManagerDoesNotWait() {
        var manager = new SimCephFsClient(cluster, 2);
        manager.metadata.put(ClientSession.NO_QUIESCE_WAIT, "true");
        await(quiesce());

        assertThat(await(manager.call(MdsOp.RENAME, RequestArgs.NONE, "trash", "g/sub", ""))
                        .result())
                .isEqualTo(-Errno.EAGAIN);
        call(manager, MdsOp.RENAME, RequestArgs.NONE, "trash", "elsewhere");
    }

    @ParameterizedTest
    @ValueSource(strings = {"g", "g/sub", DATA, DATA + "/d"})
    void aSubtreeOfAnotherRankReturnsForThePauseAndStays(String pinned) {
        set(pinned, "ceph.dir.pin", "1");
        awaitRank(DATA + "/d", 1);
        ClientCache.CachedInode file = write(DATA + "/d/f");

        assertThat(await(quiesce()).result()).isZero();

        for (int i = 0; i < 5; i++) {
            assertThat(stat(DATA + "/d/f").size().bytes()).isEqualTo(5);
            pass(2);
        }
        assertThat(file.rank).isZero();
        holderOf(1).restart();
        pass(10);
        assertThat(file.caps & ANY_WRITE).isZero();
        assertThat(release().result()).isZero();
        awaitRank(DATA + "/d", 1);
        await(() -> file.has(FILE_WRITE));
    }

    @Test
    void otherSubtreesStillMoveDuringAPause() {
        await(quiesce());
        set("elsewhere", "ceph.dir.pin", "1");
        awaitRank("elsewhere", 1);
        assertThat(release().result()).isZero();
    }

    @Test
    void aClientThatKeepsItsCapabilitiesMakesTheSetTimeOut() {
        write(DATA + "/f");
        writer.ignoresRevocations = true;
        CompletableFuture<CommandHandlerResult> quiesced = quiesce();
        pass(1);
        CompletableFuture<ClientReply> change = other.call(MdsOp.MKDIR, MAKE, DATA + "/d/e", "", "");
        pass(8);
        assertThat(List.of(quiesced, change)).noneMatch(CompletableFuture::isDone);

        pass(2);

        assertThat(await(quiesced).result()).isEqualTo(-Errno.ETIMEDOUT);
        assertThat(change).isDone();
    }

    @Test
    void theExpirationFreesTheClientsWithoutAnyCommandOrOsd() {
        await(quiesce());
        CompletableFuture<ClientReply> change = other.call(MdsOp.MKDIR, MAKE, DATA + "/e", "", "");
        pass(98);
        assertThat(change).isNotDone();
        cluster.network()
                .isolate(holderOf(0).host, List.of(cluster.osds().getFirst().host()));

        pass(3);

        assertThat(change).isDone();
    }

    @Test
    void aFlushWithoutCapabilitiesMakesTheSetFail() {
        ClientCache.CachedInode file = write(DATA + "/f");
        await(quiesce());
        file.dirty = FILE_WRITE;
        writer.cache.update(file);
        pass(1);
        assertThat(await(quiesce()).result()).as("after a repeated flush").isZero();

        file.size = file.size.withBytes(6);
        file.dirty = FILE_WRITE;
        writer.cache.update(file);
        pass(1);

        assertHasFailed();
    }

    @Test
    void aMissingMemberMakesTheSetFail() {
        assertThat(await(holderOf(0).tell(inclusion("g/none"))).result()).isEqualTo(-Errno.EBADF);
    }

    @Test
    void aSetFailsWithItsDaemon() {
        ClientCache.CachedInode file = write(DATA + "/f");
        await(quiesce());

        holderOf(0).restart();

        await(() -> file.has(FILE_WRITE));
        assertThat(await(quiesce()).result()).isEqualTo(-Errno.EPERM);
        assertHasFailed();
    }

    @Test
    void aDaemonThatHasBeenReplacedConfirmsNoRelease() {
        await(quiesce());
        SimMds old = holderOf(0);
        cluster.network()
                .isolate(old.host, List.of(cluster.monitors().getFirst().host()));
        call(other, MdsOp.MKDIR, MAKE, DATA + "/e", "");
        assertThat(old.holds(0)).isTrue();

        CompletableFuture<CommandHandlerResult> released = old.tell(command().put("release", true));
        pass(30);

        assertThat(released).isNotDone();
    }

    @Test
    void largeListingsThatWaitForTheJournalAreRefusedBeyondALimit() {
        for (int i = 0; i < 100; i++) {
            Json set = Json.object().put("prefix", "quiesce db").put("set_id", i + "s".repeat(1000));
            await(holderOf(0).tell(set.put("roots", List.of(DATA)).put("timeout", Json.raw("100.0"))));
        }
        cluster.network()
                .isolate(holderOf(0).host, List.of(cluster.osds().getFirst().host()));
        // This change cannot reach the journal, so the listings wait behind it.
        var _ = holderOf(0).tell(inclusion("elsewhere").put("await", false));
        Json listing = Json.object().put("prefix", "quiesce db").put("all", true);

        List<CompletableFuture<CommandHandlerResult>> answers =
                Stream.generate(() -> holderOf(0).tell(listing)).limit(100).toList();
        pass(1);

        assertThat(answers.getFirst()).isNotDone();
        assertThat(answers.getLast()).isCompletedWithValueMatching(outcome -> outcome.result() == -Errno.EAGAIN);
    }

    @Test
    void nothingChangesBeforeASuccessfulReleaseThroughFaults() {
        assertThat(List.of(1, 2, 3, 4).stream()
                        .mapToInt(FileSystemRun::withQuiesce)
                        .sum())
                .isGreaterThan(3);
    }

    private void assertHasFailed() {
        CommandHandlerResult outcome = release();
        assertThat(outcome.result()).isEqualTo(-Errno.EPERM);
        assertThat(outcome.output().utf8()).contains("FAILED");
    }

    private static Json command() {
        return Json.object().put("prefix", "quiesce db").put("set_id", "s");
    }

    private static Json inclusion(String root) {
        return command()
                .put("roots", List.of(root))
                .put("timeout", Json.raw("10.0"))
                .put("expiration", Json.raw("100.0"))
                .put("await", true);
    }

    private CompletableFuture<CommandHandlerResult> quiesce() {
        return holderOf(0).tell(inclusion(DATA));
    }

    private CommandHandlerResult release() {
        return await(holderOf(0).tell(command().put("release", true)));
    }

    /** Opens a file, and writes five bytes without a flush. */
    private ClientCache.CachedInode write(String path) {
        var create = new RequestArgs.Open(RequestArgs.Open.READ_WRITE | RequestArgs.Open.CREATE, 0, FileLayout.NONE, 0);
        long ino = Tenants.target(call(writer, MdsOp.CREATE, create, path, "")).ino();
        ClientCache.CachedInode file = requireNonNull(writer.cache.nodes.get(ino));
        await(() -> file.has(FILE_WRITE));
        file.size = file.size.withBytes(5);
        file.dirty = FILE_WRITE;
        return file;
    }

    private ClientCache.CachedInode node(SimCephFsClient client, String path) {
        return client.cache.nodes.values().stream()
                .filter(node -> path.endsWith("/" + node.name.utf8()))
                .findFirst()
                .orElseThrow();
    }

    private void awaitRank(String path, int rank) {
        for (int i = 0; requireNonNull(other.cache.nodes.get(stat(path).ino())).rank != rank; i++) {
            assertThat(i).isLessThan(30);
            pass(1);
        }
    }

    private InodeStat stat(String path) {
        return Tenants.target(call(other, MdsOp.GETATTR, GETATTR, path, ""));
    }

    private void set(String path, String name, String value) {
        assertThat(await(other.call(MdsOp.SETXATTR, SETXATTR, path, name, value))
                        .result())
                .isZero();
    }

    private ClientReply call(SimCephFsClient by, MdsOp op, RequestArgs args, String path, String path2) {
        ClientReply reply = await(by.call(op, args, path, path2, ""));
        assertThat(reply.result()).as(op + " " + path).isZero();
        return reply;
    }

    private SimMds holderOf(int rank) {
        await(() -> fs.servers.stream().anyMatch(server -> server.holds(rank)));
        return fs.servers.stream()
                .filter(server -> server.holds(rank))
                .findFirst()
                .orElseThrow();
    }

    private void pass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    /** The limit is below the expiration, which must not be what ends a wait. */
    private void await(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, Duration.ofSeconds(60))).isTrue();
    }

    private <T> T await(CompletableFuture<T> result) {
        await(result::isDone);
        return result.join();
    }
}
