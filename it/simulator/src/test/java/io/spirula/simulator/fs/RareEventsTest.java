package io.spirula.simulator.fs;

import static io.spirula.common.message.cephfs.CapBits.AUTH_EXCL;
import static io.spirula.common.message.cephfs.CapBits.FILE_SHARED;
import static io.spirula.common.message.cephfs.CapBits.FILE_WRITE;
import static io.spirula.common.message.cephfs.CapBits.PIN;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.InlineData;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.Simulation;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Arranges orders of events, and misbehaviour of clients, that the random runs do not reach. */
@Tag(Tier.CI)
class RareEventsTest {
    private static final RequestArgs READ = new RequestArgs.Open(RequestArgs.Open.READ_ONLY, 0, FileLayout.NONE, 0);
    private static final RequestArgs WRITE = new RequestArgs.Open(RequestArgs.Open.READ_WRITE, 0, FileLayout.NONE, 0);

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster =
            new SimCluster(simulation, 1, new TreeMap<>(Map.of("osd pool default pg num", "2")));
    private final SimFileSystem fs = new SimFileSystem(cluster, Map.of("mds_log_segment_size", "65536"), List.of());
    private final SimCephFsClient client = new SimCephFsClient(cluster, 0);
    private final SimCephFsClient other = new SimCephFsClient(cluster, 1);

    @Test
    void aRepeatedTransactionIdDoesNotOpenAFileOutsideTheClientsPath() {
        mkdir(client, "d");
        create(client, "f");
        SimCephFsClient tenant = tenant("allow r, allow rw path=/d");
        assertThat(await(setxattr(tenant, "d", "user.k", "v")).result()).isZero();
        pass(1);

        tenant.lastTid--;

        assertThat(await(tenant.call(MdsOp.OPEN, WRITE, "f", "", "")).result()).isEqualTo(-Errno.EACCES);
    }

    @ParameterizedTest
    @CsvSource({"0x2000, 2777", "0x4000, 4777", "0x6000, 777", "0x6020, 777", "0x400, 777"})
    void aWriterClearsSetuidAndSetgidForAllClients(int mask, String expectedMode) {
        FilePath file = FilePath.of(create(client, "f").ino);
        var owner = new ModeAndOwner(Integer.parseInt("6777", 8), 0, 0);
        Instant time = Instant.EPOCH;
        target(call(
                client,
                MdsOp.SETATTR,
                new RequestArgs.Setattr(RequestArgs.Setattr.MODE, owner, time, time, time, 0, 0),
                file));

        target(call(other, MdsOp.SETATTR, new RequestArgs.Setattr(mask, owner, time, time, time, 0, 0), file));

        assertThat(Integer.toOctalString(stat(client, "f").owner().mode() & ~ModeAndOwner.TYPE))
                .isEqualTo(expectedMode);
    }

    @Test
    void aTenantCannotEndTheRestrictionsOfItsSubvolume() {
        mkdir(client, "d");

        assertThat(await(setxattr(tenant("allow rw"), "d", "ceph.dir.subvolume", "0"))
                        .result())
                .isEqualTo(-Errno.EACCES);
    }

    @Test
    void aFlushDoesNotChangeAFileThatTheKeysUserMayNotWrite() {
        long ino = create(client, "f").ino;
        SimCephFsClient tenant = tenant("allow r, allow rw uid=1000");
        stat(tenant, "f");

        flushSize(tenant, requireNonNull(tenant.cache.nodes.get(ino)), 5);

        assertThat(stat(other, "f").size().bytes()).isZero();
    }

    @Test
    void aWriterKeepsAFileThroughAFailoverAlthoughItWasMovedOutOfItsPath() {
        mkdir(client, "d");
        SimCephFsClient tenant = tenant("allow r, allow rw path=/d");
        ClientCache.CachedInode file = create(tenant, "d/f");
        assertThat(await(client.call(MdsOp.RENAME, RequestArgs.NONE, "f", "d/f", ""))
                        .result())
                .isZero();
        pass(1);
        active().restart();
        mkdir(client, "e");

        flushSize(tenant, file, 5);

        assertThat(stat(other, "f").size().bytes()).isEqualTo(5);
    }

    @Test
    void aReaderThatHasMissedARevocationDoesNotKeepItsCacheThroughAFailover() {
        long ino = target(other.call(MdsOp.MKNOD, new RequestArgs.MknodMkdir(0, 0), "f", "", ""))
                .ino();
        stat(client, "f");
        ClientCache.CachedInode cached = requireNonNull(client.cache.nodes.get(ino));
        assertThat(cached.has(FILE_SHARED)).isTrue();
        pass(1);
        SimMds first = active();
        cluster.network().isolate(client.host, List.of(first.host));
        target(other.call(MdsOp.OPEN, WRITE, "f", "", ""));
        ClientCache.CachedInode written = requireNonNull(other.cache.nodes.get(ino));
        pass(40);
        assertThat(written.has(FILE_WRITE)).isTrue();
        flushSize(other, written, 5);
        written.wanted = 0;
        other.cache.update(written);
        other.cache.trim();
        pass(1);
        first.host.crash();
        assertThat(simulation.runUntil(() -> client.mayUseCache(0), Duration.ofMinutes(2)))
                .isTrue();
        assertThat(cached.size.bytes()).isEqualTo(5);
    }

    @Test
    void aFlushWithTooMuchInlineDataIsNotAcknowledgedAndLeavesNoZeros() {
        fs.command(
                Json.object()
                        .put("prefix", "fs set")
                        .put("fs_name", "a")
                        .put("var", "inline_data")
                        .put("val", "true")
                        .put("yes_i_really_really_mean_it", true),
                "");
        pass(5);
        ClientCache.CachedInode file = create(client, "f");
        pass(1);
        boolean[] isAcknowledged = {false};
        file.whenFlushed.add(() -> isAcknowledged[0] = true);
        file.inline = new InlineData(2, Bytes.of("x".repeat(65_537)));
        flushSize(client, file, 65_537);
        pass(5);

        assertThat(isAcknowledged[0]).isFalse();
        assertThat(client.isLost()).isTrue();
        assertThat(stat(other, "f").size().bytes()).isZero();
    }

    @Test
    void inlineDataReachesThePoolDespiteAFailoverAtAnyStep() {
        fs.command(
                Json.object()
                        .put("prefix", "fs set")
                        .put("fs_name", "a")
                        .put("var", "inline_data")
                        .put("val", "true")
                        .put("yes_i_really_really_mean_it", true),
                "");
        AsyncIoCtx pool = simulation
                .await(fs.rados.async().ioCtx("data"), SimFileSystem.TIMEOUT)
                .async();
        pass(20);
        boolean hasEnded = false;
        for (int events = 0; !hasEnded; events += 3) {
            String name = "f" + events;
            ClientCache.CachedInode file = create(client, name);
            file.inline = new InlineData(2, Bytes.of("small"));
            flushSize(client, file, 5);
            CompletableFuture<ClientReply> opened = other.call(MdsOp.OPEN, WRITE, name, "", "");
            BooleanSupplier isShared = () -> opened.isDone()
                    && file.has(FILE_WRITE)
                    && requireNonNull(other.cache.nodes.get(file.ino)).has(FILE_WRITE);
            for (int i = 0; i < events; i++) {
                simulation.step();
            }
            hasEnded = isShared.getAsBoolean();
            active().restart();

            assertThat(simulation.runUntil(isShared, SimFileSystem.TIMEOUT)).isTrue();
            Bytes object = Bytes.of(FileLayout.objectName(file.ino, 0));
            assertThat(simulation.await(pool.read(object, 0, 99), SimFileSystem.TIMEOUT))
                    .isEqualTo(Bytes.of("small"));
            assertThat(stat(other, name).inline()).isEqualTo(InlineData.NONE);
        }
    }

    @Test
    void aFlushWithoutTheNumberOfTheLastTruncationSetsTheSize() {
        ClientCache.CachedInode file = create(client, "f");
        file.size = new FileSizeAndTruncation(0, 0, 0); // The kernel's client sends these zeros.

        flushSize(client, file, 5);

        assertThat(stat(other, "f").size().bytes()).isEqualTo(5);
    }

    @Test
    void aWriterThatAsksForALargerRangeDuringAFailoverGetsIt() {
        ClientCache.CachedInode file = create(client, "f");
        mkdir(other, "d");
        other.host.crash(); // The next daemon waits for this client.
        active().restart();
        pass(30);
        assertThat(fs.servers).noneMatch(SimMds::isActive);

        file.wantedMaxSize = 1 << 30;
        client.cache.update(file);
        mkdir(client, "e");

        assertThat(file.maxSize).isGreaterThanOrEqualTo(file.wantedMaxSize);
    }

    @Test
    void aSnapshotHasTheDataOfAWriterThatIsEvictedWhileItWaits() {
        long directory = mkdir(client, "d").ino();
        Bytes object = Bytes.of(FileLayout.objectName(create(other, "d/f").ino, 0));
        AsyncIoCtx pool = simulation
                .await(fs.rados.async().ioCtx("data"), SimFileSystem.TIMEOUT)
                .async();
        simulation.await(pool.writeFull(object, Bytes.of("hello")), SimFileSystem.TIMEOUT);
        other.host.crash();

        target(call(client, MdsOp.MKSNAP, RequestArgs.NONE, FilePath.of(directory, "/s")));

        assertThat(stat(client, "d//s/f").size().bytes()).isEqualTo(5);
    }

    @Test
    void flushesAreAcknowledgedInTheirOrder() {
        ClientCache.CachedInode file = create(client, "f");
        List<Integer> acknowledged = new ArrayList<>();
        for (int bits : List.of(FILE_WRITE, AUTH_EXCL)) {
            file.dirty = bits;
            file.whenFlushed.add(() -> acknowledged.add(bits));
            client.cache.update(file);
        }
        pass(1);

        assertThat(acknowledged).containsExactly(FILE_WRITE, AUTH_EXCL);
    }

    @Test
    void aReplayedCreationKeepsTheLayoutThatItsClientWasTold() {
        mkdir(other, "d");
        mkdir(other, "d/e");
        long directory = mkdir(client, "d/e/f").ino();
        stallJournal();
        CompletableFuture<ClientReply> change = setxattr(other, "d", "ceph.dir.layout.pool_namespace", "n");
        pass(1);
        CompletableFuture<ClientReply> creation = call(client, MdsOp.CREATE, WRITE, FilePath.of(directory, "g"));
        pass(1);
        active().host.crash();

        assertThat(await(change).result()).isZero();
        assertThat(target(creation).layout()).isEqualTo(stat(other, "d/e/f/g").layout());
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theRenameOfATenantsPathDoesNotMakeItsReplayFail(boolean isRenamedAway) {
        mkdir(client, "d");
        long directory = mkdir(client, "d/e").ino();
        SimCephFsClient tenant = tenant("allow r, allow rw path=" + (isRenamedAway ? "/d/e" : "/new/e"));
        SimMds first = active();
        target(call(tenant, MdsOp.GETATTR, new RequestArgs.Getattr(0), FilePath.of(directory)));
        client.cache.trim();
        stallJournal();
        List<SimCephFsClient> order = isRenamedAway ? List.of(tenant, client) : List.of(client, tenant);
        List<CompletableFuture<ClientReply>> replies = new ArrayList<>();
        for (SimCephFsClient by : order) {
            replies.add(
                    by == client
                            ? by.call(MdsOp.RENAME, RequestArgs.NONE, "new", "d", "")
                            : call(by, MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), FilePath.of(directory, "f")));
            pass(1);
        }
        boolean isAcknowledged = replies.get(order.indexOf(tenant)).isDone();
        first.host.crash();
        // The client of the earlier change reconnects last.
        fs.servers.forEach(server -> cluster.network().cut(order.getFirst().host, server.host));
        pass(30);
        cluster.network().heal();
        replies.forEach(this::await);

        stat(client, isAcknowledged ? "new/e/f" : "new/e");
    }

    @Test
    void aClientLearnsTheResultOfAChangeWhoseReplyWasLost() {
        ClientCache.CachedInode directory =
                requireNonNull(client.cache.nodes.get(mkdir(client, "d").ino()));
        long ino = target(client.call(MdsOp.MKNOD, new RequestArgs.MknodMkdir(0, 0), "f", "", ""))
                .ino();
        pass(1);
        SimMds first = active();
        cluster.network().cut(first.host, client.host);
        var chown = new RequestArgs.Setattr(
                RequestArgs.Setattr.UID, new ModeAndOwner(0, 7, 0), Instant.EPOCH, Instant.EPOCH, Instant.EPOCH, 0, 0);
        CompletableFuture<ClientReply> changed = call(client, MdsOp.SETATTR, chown, FilePath.of(ino));
        CompletableFuture<ClientReply> made =
                call(client, MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), FilePath.of(directory.ino, "e"));
        pass(1);
        first.host.crash();

        assertThat(List.of(await(changed).result(), await(made).result())).containsOnly(0);
        assertThat(requireNonNull(client.cache.nodes.get(ino)).owner.uid()).isEqualTo(7);
        assertThat(directory.has(FILE_SHARED)).isFalse();
    }

    @Test
    void aFileThatIsMovedInWhileASnapshotWaitsArrivesAfterIt() {
        long directory = mkdir(client, "d").ino();
        mkdir(client, "d/slow");
        create(other, "d/slow/f");
        other.ignoresRevocations = true;
        create(client, "f");
        CompletableFuture<ClientReply> snapshot =
                call(client, MdsOp.MKSNAP, RequestArgs.NONE, FilePath.of(directory, "/s"));
        pass(1);
        assertThat(await(client.call(MdsOp.RENAME, RequestArgs.NONE, "d/f", "f", ""))
                        .result())
                .isZero();

        assertThat(await(snapshot).result()).isZero();
        assertThat(await(client.call(MdsOp.GETATTR, new RequestArgs.Getattr(0), "d//s/f", "", ""))
                        .result())
                .isEqualTo(-Errno.ENOENT);
    }

    @Test
    void aListingNamesOnlyRealmsThatItsReplyDescribes() {
        mkdir(client, "q");
        assertThat(await(setxattr(client, "q", "ceph.quota.max_files", "9")).result())
                .isZero();
        long ino = create(client, "q/f").ino;
        assertThat(await(client.call(MdsOp.LINK, RequestArgs.NONE, "g", "q/f", ""))
                        .result())
                .isZero();

        ClientReply reply = await(other.call(MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), "", "", ""));

        assertThat(ReaddirPage.CODEC.fromBytes(reply.extra()).entries())
                .filteredOn(entry -> entry.inode().ino() == ino)
                .extracting(entry -> entry.inode().cap().realm())
                .containsExactly(FilePath.ROOT_INO);
    }

    @Test
    void aRecoveryOfTheSizeThatHasNoObjectToReadEndsTheWaitForIt() {
        create(client, "f");
        ClientCache.CachedInode file = create(other, "f");
        file.caps = PIN;
        file.wanted = 0;
        flushSize(other, file, 8 << 20);
        pass(40); // The file has its backtrace then, so that the next daemon does not load it by itself.
        client.host.crash();
        other.host.crash();
        active().restart();

        assertThat(stat(new SimCephFsClient(cluster, 2), "f").size().bytes()).isEqualTo(8 << 20);
    }

    @Test
    void theSizeIsRecoveredAlsoIfTheWriterThatHasLostItsCapabilityOpensTheFileAgain() {
        FilePath file = writeElevenBytesAndLoseTheCapability();

        target(call(client, MdsOp.OPEN, READ, file));

        assertThat(stat(other, "f").size().bytes()).isEqualTo(11);
    }

    @Test
    void aRecoveryOfTheSizeDoesNotUndoALaterTruncation() {
        FilePath file = writeElevenBytesAndLoseTheCapability();
        String object = FileLayout.objectName(file.ino(), 0);
        CompletableFuture<Void> probed = new CompletableFuture<>();
        cluster.network().observe((from, message) -> {
            if (message instanceof OsdOp op && op.object().name().equals(Bytes.of(object)) && probed.complete(null)) {
                cluster.osds().getFirst().host().stall(Duration.ofSeconds(2));
            }
            return true;
        });
        var size = call(other, MdsOp.GETATTR, new RequestArgs.Getattr(FILE_SHARED), file);
        simulation.await(probed, SimFileSystem.TIMEOUT);

        var opened = call(client, MdsOp.OPEN, READ, file);
        target(call(client, MdsOp.SETATTR, FileWorkload.resizeTo(3), file));
        List.of(size, opened).forEach(this::target);
        pass(3);

        assertThat(stat(other, "f").size().bytes()).isEqualTo(3);
    }

    private FilePath writeElevenBytesAndLoseTheCapability() {
        ClientCache.CachedInode file = create(client, "f");
        client.data.write(file.ino, file.layout, file.size, SnapContext.EMPTY, 10, 1, () -> {});
        pass(1);
        client.cache.nodes.remove(file.ino); // So the client does not report its capability to the next daemon.
        active().restart();
        return FilePath.of(file.ino);
    }

    @Test
    void aClientMayUseTheOsdsOnlyAfterAMessageWithTheEpochBarrier() {
        InodeStat first = target(client.call(MdsOp.CREATE, WRITE, "f", "", ""));
        pass(1);

        assertThat(first.cap().caps() & FILE_WRITE).isZero();
        assertThat(requireNonNull(client.cache.nodes.get(first.ino())).has(FILE_WRITE))
                .isTrue();
        assertThat(target(client.call(MdsOp.CREATE, WRITE, "g", "", "")).cap().caps() & FILE_WRITE)
                .isNotZero();
    }

    @Test
    void aClientIsNotEvictedForARevocationThatWaitsForTheJournal() {
        mkdir(other, "first");
        mkdir(client, "d");
        mkdir(client, "d/e");
        stallJournal();
        mkdir(client, "d/f");
        CompletableFuture<ClientReply> held = setxattr(client, "d/e", "ceph.dir.pin", "0");
        pass(1);
        CompletableFuture<ClientReply> waiting =
                other.call(MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), "d/g", "", "");
        pass(330);
        cluster.network().heal();

        assertThat(client.isLost()).isFalse();
        assertThat(List.of(await(held).result(), await(waiting).result())).containsOnly(0);
    }

    @Test
    void aDeletedFileThatNobodyHoldsCannotBeOpenedWhileItIsPurged() {
        ClientCache.CachedInode file = create(client, "f");
        mkdir(other, "d");
        flushSize(client, file, 5);
        assertThat(await(client.call(MdsOp.UNLINK, RequestArgs.NONE, "f", "", ""))
                        .result())
                .isZero();
        stallJournal();
        file.wanted = 0;
        client.cache.trim();
        pass(1);
        CompletableFuture<ClientReply> opened = call(other, MdsOp.OPEN, WRITE, FilePath.of(file.ino));
        pass(1);
        cluster.network().heal();

        assertThat(await(opened).result()).isEqualTo(-Errno.ESTALE);
    }

    @Test
    void aVeryDeepTreeIsReadAfterAFailover() {
        long deepest = mkdir(client, "0").ino();
        for (int i = 1; i < 4000; i++) {
            mkdir(client, Integer.toString(i));
            CompletableFuture<ClientReply> moved =
                    client.call(MdsOp.RENAME, RequestArgs.NONE, i + "/d", Integer.toString(i - 1), "");
            if (i % 100 == 99) {
                assertThat(await(moved).result()).isZero();
            }
        }
        active().restart();

        assertThat(await(call(client, MdsOp.GETATTR, new RequestArgs.Getattr(0), FilePath.of(deepest)))
                        .result())
                .isZero();
    }

    @ParameterizedTest
    @ValueSource(strings = {"globals.0", "journal.2"})
    void aLostObjectOfTheWholeFileSystemIsDamage(String object) {
        mkdir(client, "d");
        for (int i = 0; i < 2; i++) {
            assertThat(await(setxattr(client, "d", "user.k", "v".repeat(40_000)))
                            .result())
                    .isZero();
            pass(1);
        }
        fs.servers.forEach(server -> server.host.crash());
        var pool = simulation
                .await(fs.rados.async().ioCtx("metadata"), SimFileSystem.TIMEOUT)
                .async();
        if (object.startsWith("journal")) {
            simulation.await(pool.writeFull(Bytes.of("journal.3"), Bytes.zeros(100)), SimFileSystem.TIMEOUT);
        } else {
            fs.remove(object + ".*");
        }
        fs.servers.forEach(SimMds::restart);

        assertThatThrownBy(() -> pass(60)).hasMessageContainingAll("is damaged", object);
    }

    private SimCephFsClient tenant(String mdsCaps) {
        EntityName name = EntityName.client("tenant");
        CryptoKey key = CryptoKey.generate(simulation.newRandom(), Instant.EPOCH);
        Keyring keyring = Keyring.EMPTY.with(name, new EntityAuth(key, Map.of("mon", "allow r", "mds", mdsCaps)));
        fs.register(keyring);
        return new SimCephFsClient(cluster, 2, name, keyring);
    }

    private void flushSize(SimCephFsClient by, ClientCache.CachedInode file, long bytes) {
        file.size = file.size.withBytes(bytes);
        file.dirty = FILE_WRITE;
        by.cache.update(file);
        pass(1);
    }

    private SimMds active() {
        return fs.servers.stream().filter(SimMds::isActive).findFirst().orElseThrow();
    }

    private void stallJournal() {
        pass(1);
        cluster.network().cut(active().host, cluster.osds().getFirst().host());
    }

    private void pass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    private InodeStat mkdir(SimCephFsClient by, String path) {
        return target(by.call(MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), path, "", ""));
    }

    private InodeStat stat(SimCephFsClient by, String path) {
        return target(by.call(MdsOp.GETATTR, new RequestArgs.Getattr(FILE_SHARED), path, "", ""));
    }

    private ClientCache.CachedInode create(SimCephFsClient by, String path) {
        long ino = target(by.call(MdsOp.CREATE, WRITE, path, "", "")).ino();
        pass(1);
        return requireNonNull(by.cache.nodes.get(ino));
    }

    private static CompletableFuture<ClientReply> setxattr(SimCephFsClient by, String path, String name, String value) {
        return by.call(MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), path, name, value);
    }

    private static CompletableFuture<ClientReply> call(SimCephFsClient by, MdsOp op, RequestArgs args, FilePath path) {
        CompletableFuture<ClientReply> reply = new CompletableFuture<>();
        by.call(op, 0, args, path, FilePath.NONE, reply::complete, () -> {});
        return reply;
    }

    private InodeStat target(CompletableFuture<ClientReply> reply) {
        assertThat(await(reply).result()).isZero();
        return requireNonNull(await(reply).target());
    }

    private ClientReply await(CompletableFuture<ClientReply> reply) {
        return simulation.await(reply, SimFileSystem.TIMEOUT);
    }
}
