package io.spirula.simulator.fs;

import static io.spirula.common.message.cephfs.CapBits.AUTH_SHARED;
import static io.spirula.common.message.cephfs.CapBits.FILE_READ;
import static io.spirula.common.message.cephfs.CapBits.FILE_SHARED;
import static io.spirula.common.message.cephfs.CapBits.FILE_WRITE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FileLock;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.WriteOperation;
import io.spirula.mds.state.Inode;
import io.spirula.mds.state.InodeAllocator;
import io.spirula.mds.store.OmapTable;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a file system with three ranks, in the simulator. The directory {@code top/d} begins at rank 1. */
@Tag(Tier.CI)
class SubtreesTest {
    private static final RequestArgs WRITE = new RequestArgs.Open(RequestArgs.Open.READ_WRITE, 0, FileLayout.NONE, 0);
    private static final RequestArgs MAKE = new RequestArgs.MknodMkdir(0, 0);

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster =
            new SimCluster(simulation, 1, new TreeMap<>(Map.of("osd pool default pg num", "2")));
    private final SimFileSystem fs = new SimFileSystem(cluster, Map.of("mds_bal_interval", "0"), List.of(), 4);
    private final SimCephFsClient client = new SimCephFsClient(cluster, 0);
    private SimCephFsClient other = new SimCephFsClient(cluster, 1);

    @BeforeEach
    void pinADirectory() {
        fs.set("max_mds", "3");
        succeed(client, MdsOp.MKDIR, MAKE, "top", "");
        succeed(client, MdsOp.MKDIR, MAKE, "top/d", "");
        assertThat(set("top/d", "ceph.dir.pin", "1")).isZero();
        awaitRank("top/d", 1);
    }

    @ParameterizedTest
    @CsvSource({"0, false", "1, false", "0, true", "1, true"})
    void anOpenFileSurvivesTheFailureOfEitherRankAtAnyStepOfAMigration(int victim, boolean returns) {
        ClientCache.CachedInode file = create(client, "top/d/f");
        boolean hasEnded = false;
        for (int events = 0; !hasEnded; events += 3) {
            assertThat(set("top/d", "ceph.dir.pin", returns ? "1" : "0")).isZero();
            awaitRank("top/d", returns ? 1 : 0);
            await(() -> file.has(FILE_WRITE) && fs.servers.stream().noneMatch(SimMds::isMigrating));
            file.size = file.size.withBytes(events + 1L);
            file.dirty = FILE_WRITE;
            CompletableFuture<ClientReply> pinned = setLater("top/d", "ceph.dir.pin", returns ? "0" : "1");
            await(() -> fs.servers.stream().anyMatch(SimMds::isMigrating));
            long end = simulation.executedEvents() + events;
            await(() -> simulation.executedEvents() >= end);
            hasEnded = fs.servers.stream().noneMatch(SimMds::isMigrating);
            holderOf(victim).restart();
            assertThat(await(pinned).result()).isZero();
            awaitRank("top/d", returns ? 0 : 1);
            await(() -> file.has(FILE_WRITE | AUTH_SHARED));
            assertThat(file.rank).isEqualTo(returns ? 0 : 1);
            assertThat(stat("top/d/f").size().bytes()).isEqualTo(events + 1L);
        }
        assertThat(client.isLost()).isFalse();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientsSurviveTheFailureOfARankThatIsToStop(boolean failsFirst) {
        ClientCache.CachedInode file = create(client, "top/d/f");
        await(() -> file.has(FILE_WRITE));
        file.size = file.size.withBytes(5);
        file.dirty = FILE_WRITE;
        SimMds victim = holderOf(1);
        fs.set("joinable", "false");
        if (!failsFirst) {
            cluster.network().isolate(holderOf(0).host, List.of(victim.host));
            simulation.runFor(Duration.ofSeconds(10));
            fs.set("max_mds", "1");
        }
        victim.restart();
        simulation.runFor(Duration.ofSeconds(5));
        fs.set("max_mds", "1");
        cluster.network().heal();
        fs.set("joinable", "true");

        assertThat(stat("top/d/f").size().bytes()).isEqualTo(5);
        await(() ->
                file.rank == 0 && fs.servers.stream().filter(SimMds::isActive).count() == 1);
        assertThat(client.isLost()).isFalse();
        assertThat(other.isLost()).isFalse();
    }

    @Test
    void theKernelOpensTheRootOfASubtreeByItsName() {
        SimCephFsClient kernel = new SimCephFsClient(cluster, 2).asKernel();
        var read = new RequestArgs.Open(RequestArgs.Open.DIRECTORY, 0, FileLayout.NONE, 0);

        ClientReply reply = succeed(kernel, MdsOp.OPEN, read, "top/d", "");

        assertThat(requireNonNull(reply.dentry()).name()).isEqualTo(Bytes.of("d"));
    }

    @Test
    void theKernelKeepsAnIdleOpenFileThatIsRemovedAfterAMigration() {
        SimCephFsClient kernel = new SimCephFsClient(cluster, 2).asKernel();
        ClientCache.CachedInode file = create(kernel, "top/d/f");
        simulation.runFor(Duration.ofSeconds(1));
        file.wanted = 0;
        kernel.cache.update(file);

        assertThat(set("top/d", "ceph.dir.pin", "2")).isZero();
        awaitRank("top/d", 2);
        succeed(other, MdsOp.UNLINK, RequestArgs.NONE, "top/d/f", "");
        simulation.runFor(Duration.ofSeconds(5));

        assertThat(file.rank).isEqualTo(2);
    }

    @Test
    void aFileDoesNotLeaveItsRankWhileASilentClientMayStillCacheIt() {
        succeed(other, MdsOp.MKNOD, MAKE, "top/d/f", "");
        long ino = stat("top/d/f").ino();
        succeed(client, MdsOp.GETATTR, new RequestArgs.Getattr(FILE_SHARED), "top/d/f", "");
        ClientCache.CachedInode cached = requireNonNull(client.cache.nodes.get(ino));
        cached.directory = FilePath.ROOT_INO; // The client gives all other capabilities of the subtree back.
        cached.wanted = FILE_READ;
        client.cache.trim();
        cached.wanted = 0;
        simulation.runFor(Duration.ofSeconds(1));
        cluster.network().isolate(client.host, List.of(holderOf(1).host));
        int all = RequestArgs.Setattr.MODE | RequestArgs.Setattr.LENGTH;
        var change = new RequestArgs.Setattr(all, cached.owner, Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, 5, 0);
        succeed(other, MdsOp.SETATTR, change, "top/d/f", "");
        succeed(other, MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), "top/d/f", "user.k");
        succeed(other, MdsOp.LINK, RequestArgs.NONE, "top/d/g", "top/d/f");
        assertThat(client.isLost()).isFalse();

        simulation.await(
                other.call(MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), "top/d", "ceph.dir.pin", "0"),
                SimFileSystem.TIMEOUT);

        assertThat(cached.has(FILE_SHARED)).isTrue();
        assertThat(client.isLost()).isTrue();
    }

    @Test
    void aRankWorksOnWhileRankZeroIsDown() {
        long directory = stat("top/d").ino();
        fs.set("joinable", "false");
        holderOf(0).host.crash();
        CompletableFuture<ClientReply> made = new CompletableFuture<>();
        other.call(MdsOp.MKDIR, 0, MAKE, FilePath.of(directory, "e"), FilePath.NONE, made::complete, () -> {});
        assertThat(await(made).result()).isZero();
    }

    @Test
    void lookingAtASubtreeFromAboveDoesNotMoveIt() {
        long id = requireNonNull(holderOf(1).activeRank()).subtrees().getFirst().id;
        assertThat(target(other, MdsOp.LOOKUP, new RequestArgs.Getattr(0), "top/d")
                        .cap())
                .isEqualTo(InodeStat.CapGrant.NONE);
        succeed(other, MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), "top", "");
        assertThat(await(other.call(MdsOp.MKDIR, MAKE, "top/d", "", "")).result())
                .isEqualTo(-Errno.EEXIST);
        assertThat(requireNonNull(holderOf(1).activeRank()).subtrees())
                .allMatch(subtree -> subtree.id == id)
                .hasSize(1);
    }

    @Test
    void aQuotaAboveASubtreeCountsTheFilesOfAllRanks() {
        assertThat(set("top", "ceph.quota.max_files", "5")).isZero();
        awaitRank("top/d", 1);
        succeed(client, MdsOp.MKNOD, MAKE, "top/f", "");
        succeed(client, MdsOp.MKNOD, MAKE, "top/d/f", "");
        simulation.runFor(Duration.ofSeconds(3));
        succeed(client, MdsOp.MKNOD, MAKE, "top/d/g", "");
        assertThat(await(client.call(MdsOp.MKNOD, MAKE, "top/d/h", "", "")).result())
                .isEqualTo(-Errno.EDQUOT);
        simulation.runFor(Duration.ofSeconds(3));
        assertThat(stat("").tree().files()).isEqualTo(3);
    }

    @Test
    void aSubtreeFollowsChangesOfWhatItInherits() {
        assertThat(set("top", "ceph.dir.layout.pool_namespace", "n")).isZero();
        succeed(client, MdsOp.RENAME, RequestArgs.NONE, "moved", "top");
        awaitRank("moved/d", 1);
        assertThat(target(client, MdsOp.MKNOD, MAKE, "moved/d/f")
                        .layout()
                        .namespace()
                        .utf8())
                .isEqualTo("n");
        assertThat(await(client.call(MdsOp.RMDIR, RequestArgs.NONE, "moved/d", "", ""))
                        .result())
                .isEqualTo(-Errno.ENOTEMPTY);
    }

    @Test
    void aDistributedPinSpreadsTheChildrenOverAllRanks() {
        succeed(client, MdsOp.MKDIR, MAKE, "home", "");
        assertThat(set("home", "ceph.dir.pin.distributed", "1")).isZero();
        for (int i = 0; i < 9; i++) {
            succeed(client, MdsOp.MKDIR, MAKE, "home/" + i, "");
            stat("home/" + i);
        }
        simulation.runFor(Duration.ofSeconds(5));
        assertThat(IntStream.range(0, 9)
                        .map(i -> InodeAllocator.rankOf(target(client, MdsOp.MKNOD, MAKE, "home/" + i + "/f")
                                .ino())))
                .contains(0, 1, 2);
        fs.set("max_mds", "1");
        await(() -> fs.servers.stream().filter(SimMds::isActive).count() == 1);
        assertThat(stat("home").tree().files()).isEqualTo(9);
    }

    @Test
    void theEventsInASubtreeKeepTheirOrderAtRankZero() {
        succeed(client, MdsOp.MKDIR, MAKE, "top/d/e", "");
        assertThat(set("top/d/e", "ceph.dir.events", "1")).isZero();
        awaitRank("top/d", 1);
        succeed(client, MdsOp.MKNOD, MAKE, "top/d/e/f", "");
        assertThat(tell(0, Json.object().put("prefix", "events")).output().utf8())
                .contains("/top/d/e/f");
    }

    @Test
    void aFileThatIsOpenWhenEventsBeginHasItsWritesInTheLogOfRankZero() {
        ClientCache.CachedInode file = create(client, "top/d/f");
        assertThat(set("top/d", "ceph.dir.events", "1")).isZero();
        await(() -> file.has(FILE_WRITE));

        file.dirty = FILE_WRITE;
        client.cache.update(file);
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(tell(0, Json.object().put("prefix", "events")).output().utf8())
                .contains("/top/d/f");
    }

    @ParameterizedTest
    @CsvSource({"nothing", "journal\\..*"})
    void aFileSystemThatIsCreatedAnewHasWhatOnlyTheJournalsOfOtherRanksHad(String removed) {
        long file = target(client, MdsOp.MKNOD, MAKE, "top/d/f").ino();
        simulation.runFor(Duration.ofSeconds(1));
        client.host.crash();
        other.host.crash();

        fs.createAnew(removed);
        other = new SimCephFsClient(cluster, 2);

        assertThat(stat("top/d/f").ino()).isEqualTo(file);
        succeed(other, MdsOp.RENAME, RequestArgs.NONE, "top/g", "top/d/f");
        fs.set("max_mds", "2");
        await(() -> fs.servers.stream().anyMatch(server -> server.holds(1)));
        assertThat(requireNonNull(holderOf(1).activeRank()).subtrees()).isEmpty();
        awaitRank("top/d", 1);
        assertThat(stat("top/g").ino()).isEqualTo(file);
        assertThat(target(other, MdsOp.MKNOD, MAKE, "top/d/f").ino()).isGreaterThan(file);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void aRankThatHasLostItsWholeJournalStaysDownUntilTheDocumentedRecovery(int rank) {
        long checkpointed = target(client, MdsOp.MKDIR, MAKE, "top/d/old").ino();
        tell(0, Json.object().put("prefix", "flush journal"));
        tell(1, Json.object().put("prefix", "flush journal"));
        String intact = rank == 0 ? "top/d/new" : "top/new";
        long journaled = target(client, MdsOp.MKDIR, MAKE, intact).ino();
        simulation.runFor(Duration.ofSeconds(1));
        SimMds holder = holderOf(rank);
        holder.host.crash();
        fs.remove(rank == 0 ? "journal\\..*" : "journal-1.*");
        fs.servers.forEach(server -> server.expectsDamage = true);
        holder.restart();
        simulation.runFor(Duration.ofSeconds(30));
        assertThat(fs.servers).noneMatch(server -> server.holds(rank));
        client.host.crash();
        other.host.crash();

        fs.recoverJournal(true);

        fs.servers.forEach(server -> server.expectsDamage = false);
        other = new SimCephFsClient(cluster, 2);
        fs.set("max_mds", "3");
        awaitRank("top/d", 1);
        assertThat(stat("top/d/old").ino()).isEqualTo(checkpointed);
        assertThat(stat(intact).ino()).isEqualTo(journaled);
        assertThat(target(other, MdsOp.MKNOD, MAKE, "top/d/f").ino()).isGreaterThan(Math.max(checkpointed, journaled));
    }

    @Test
    void ranksThatCannotReachEachOtherGoOnServingAndEvictNobody() {
        cluster.network().isolate(holderOf(0).host, List.of(holderOf(1).host));
        var late = new SimCephFsClient(cluster, 2);
        ClientCache.CachedInode file = create(late, "top/d/f");

        CompletableFuture<ClientReply> pinned = setLater("top/d", "ceph.dir.pin", "0");
        simulation.runFor(SimCephFsClient.SESSION_TIMEOUT.plusSeconds(10));

        assertThat(late.isLost()).isFalse();
        assertThat(file.has(FILE_WRITE)).isTrue();
        cluster.network().heal();
        assertThat(await(pinned).result()).isZero();
        await(() -> file.rank == 0 && file.has(FILE_WRITE));
    }

    @Test
    void aClientThatKeepsItsCapabilitiesDoesNotKeepADirectoryFrozen() {
        assertThat(set("top/d", "ceph.dir.pin", "0")).isZero();
        create(client, "top/d/f");
        client.ignoresRevocations = true;
        assertThat(set("top/d", "ceph.dir.pin", "1")).isZero();
        await(() -> fs.servers.stream().anyMatch(SimMds::isMigrating));

        for (int seconds : List.of(17, 5, 5)) {
            CompletableFuture<ClientReply> stat =
                    other.call(MdsOp.GETATTR, new RequestArgs.Getattr(0), "top/d", "", "");
            simulation.runFor(Duration.ofSeconds(seconds));
            assertThat(stat).isDone();
        }
        assertThat(client.isLost()).isFalse();
    }

    @Test
    void aLockMovesWithItsFileAndAWaitForItIsNoSlowRequest() {
        create(client, "top/d/f");
        succeed(client, MdsOp.SETFILELOCK, lock(FileLock.EXCLUSIVE), "top/d/f", "");
        assertThat(set("top/d", "ceph.dir.pin", "0")).isZero();

        CompletableFuture<ClientReply> locked =
                other.call(MdsOp.SETFILELOCK, lock(FileLock.EXCLUSIVE), "top/d/f", "", "");
        simulation.runFor(Duration.ofSeconds(1));

        assertThat(locked).isNotDone();
        assertThat(tell(0, Json.object().put("prefix", "ops")).output().utf8()).doesNotContain("client_request");
        succeed(client, MdsOp.SETFILELOCK, lock(FileLock.UNLOCK), "top/d/f", "");
        assertThat(await(locked).result()).isZero();
    }

    private static RequestArgs lock(int type) {
        return new RequestArgs.FileLockArgs(RequestArgs.FileLockArgs.FCNTL, new FileLock(0, 0, 0, 1, 1, type), true);
    }

    @Test
    void aScrubSeesTheWholeTreeAndRestoresAnotherRanksLostFile() {
        ClientCache.CachedInode file = create(client, "top/d/f");
        tell(1, Json.object().put("prefix", "flush journal"));
        file.wanted = 0;
        client.cache.trim();
        simulation.runFor(Duration.ofSeconds(1));
        tell(1, Json.object().put("prefix", "cache drop"));
        fs.remove(Inode.tableOf(file.ino).objectName());

        Json scrub = Json.object().put("prefix", "data scan");
        assertThat(tell(1, scrub).result()).isEqualTo(-Errno.EXDEV);
        assertThat(tell(0, scrub).result()).isZero();
        assertThat(stat("top/d/f").ino()).isEqualTo(file.ino);
    }

    @Test
    void aRequestForAFileInALostDirectoryIsNotForwardedForEver() {
        long directory = target(client, MdsOp.MKDIR, MAKE, "top/d/e").ino();
        long file = target(client, MdsOp.MKNOD, MAKE, "top/d/e/f").ino();
        client.host.crash();
        other.host.crash();
        tell(1, Json.object().put("prefix", "session evict").put("filters", List.of("auth_name=admin")));
        tell(1, Json.object().put("prefix", "flush journal"));
        tell(1, Json.object().put("prefix", "cache drop"));
        removeKey(Inode.tableOf(directory).objectName(), OmapTable.key(directory));

        CompletableFuture<ClientReply> found = new CompletableFuture<>();
        var byNumber = new RequestArgs.LookupIno(0, 0);
        other = new SimCephFsClient(cluster, 2);
        other.call(MdsOp.LOOKUPINO, 0, byNumber, FilePath.of(file), FilePath.NONE, found::complete, () -> {});

        assertThat(await(found).result()).isEqualTo(-Errno.EIO);
    }

    @Test
    void aRebuiltDirectoryGetsItsNewestNameWhicheverRankHasWrittenIt() {
        succeed(client, MdsOp.MKNOD, MAKE, "top/f", "");
        for (int batch = 0; batch < 50; batch++) {
            assertThat(set("top", "user.k", "v")).isZero();
            simulation.runFor(Duration.ofMillis(100));
        }
        tell(0, Json.object().put("prefix", "flush journal"));
        succeed(client, MdsOp.RENAME, RequestArgs.NONE, "moved", "top");
        awaitRank("moved/d", 1);
        long file = target(client, MdsOp.MKNOD, MAKE, "moved/d/g").ino();
        tell(1, Json.object().put("prefix", "flush journal"));
        client.host.crash();
        other.host.crash();

        fs.createAnew(".*");
        other = new SimCephFsClient(cluster, 2);
        stat("");
        tell(0, Json.object().put("prefix", "data scan"));

        assertThat(stat("moved/d/g").ino()).isEqualTo(file);
    }

    @Test
    void pinsThatWouldHaveNoEffectAreRefused() {
        succeed(client, MdsOp.MKDIR, MAKE, "top/d/e", "");
        assertThat(set("top/d/e", "ceph.dir.pin", "2")).isEqualTo(-Errno.EOPNOTSUPP);
        assertThat(set("top", "ceph.dir.pin.random", "0.01")).isEqualTo(-Errno.EOPNOTSUPP);
    }

    private void removeKey(String object, Bytes key) {
        var pool = simulation
                .await(fs.rados.async().ioCtx("metadata"), SimFileSystem.TIMEOUT)
                .async();
        simulation.await(
                pool.operate(Bytes.of(object), new WriteOperation().removeOmap(List.of(key))), SimFileSystem.TIMEOUT);
    }

    private SimMds holderOf(int rank) {
        await(() -> fs.servers.stream().anyMatch(server -> server.holds(rank)));
        return fs.servers.stream()
                .filter(server -> server.holds(rank))
                .findFirst()
                .orElseThrow();
    }

    private CommandHandlerResult tell(int rank, Json command) {
        return simulation.await(holderOf(rank).tell(command), SimFileSystem.TIMEOUT);
    }

    /** Uses a directory until a rank serves it. */
    private void awaitRank(String path, int rank) {
        for (int i = 0; requireNonNull(other.cache.nodes.get(stat(path).ino())).rank != rank; i++) {
            assertThat(i).isLessThan(100);
            simulation.runFor(Duration.ofSeconds(1));
        }
    }

    private ClientCache.CachedInode create(SimCephFsClient by, String path) {
        return requireNonNull(
                by.cache.nodes.get(target(by, MdsOp.CREATE, WRITE, path).ino()));
    }

    private InodeStat stat(String path) {
        return target(other, MdsOp.GETATTR, new RequestArgs.Getattr(FILE_SHARED), path);
    }

    private int set(String path, String name, String value) {
        return await(setLater(path, name, value)).result();
    }

    private CompletableFuture<ClientReply> setLater(String path, String name, String value) {
        return other.call(MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), path, name, value);
    }

    private InodeStat target(SimCephFsClient by, MdsOp op, RequestArgs args, String path) {
        return requireNonNull(succeed(by, op, args, path, "").target());
    }

    private ClientReply succeed(SimCephFsClient by, MdsOp op, RequestArgs args, String path, String path2) {
        ClientReply reply = await(by.call(op, args, path, path2, ""));
        assertThat(reply.result()).isZero();
        return reply;
    }

    private ClientReply await(CompletableFuture<ClientReply> reply) {
        return simulation.await(reply, SimFileSystem.TIMEOUT);
    }

    private void await(BooleanSupplier condition) {
        assertThat(simulation.runUntil(condition, SimFileSystem.TIMEOUT)).isTrue();
    }
}
