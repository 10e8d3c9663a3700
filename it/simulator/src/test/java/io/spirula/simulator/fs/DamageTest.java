package io.spirula.simulator.fs;

import static io.spirula.common.message.cephfs.CapBits.FILE_SHARED;
import static io.spirula.common.message.cephfs.CapBits.FILE_WRITE;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.FileSizeAndTruncation;
import io.spirula.common.message.cephfs.InodeStat;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ModeAndOwner;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.WriteOperation;
import io.spirula.mds.state.Inode;
import io.spirula.mds.store.OmapTable;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.simulator.SimCluster;
import io.spirula.simulator.SimOsd;
import io.spirula.simulator.Simulation;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages and overloads a file system in the simulator. */
@Tag(Tier.CI)
class DamageTest {
    private static final RequestArgs WRITE = new RequestArgs.Open(RequestArgs.Open.READ_WRITE, 0, FileLayout.NONE, 0);

    private final Simulation simulation = new Simulation(1);
    private final SimCluster cluster = new SimCluster(
            simulation, 1, new TreeMap<>(Map.of("osd pool default pg num", "2", "osd max write size", "11")));
    private final SimFileSystem fs = new SimFileSystem(
            cluster, Map.of("mds_log_segment_size", "262144", "mds_max_xattr_pairs_size", "1000000"), List.of());
    private final AsyncIoCtx metadata =
            await(fs.rados.async().ioCtx("metadata")).async();
    private final AsyncIoCtx data = await(fs.rados.async().ioCtx("data")).async();
    private SimCephFsClient client = new SimCephFsClient(cluster, 0);
    private int clients = 1;

    @Test
    void theObjectOfAnInodeTableGoesWithItsLastInode() {
        String table = Inode.tableOf(mkdir("d")).objectName();
        forget();
        assertThat(fs.metadataObjects(table)).hasSize(1);

        assertThat(call(MdsOp.RMDIR, RequestArgs.NONE, "d", "").result()).isZero();
        forget();

        assertThat(fs.metadataObjects(table)).isEmpty();
    }

    @Test
    void aDirectoryWithADamagedEntryIsReadOnlyAndReportedUntilItsRepair() {
        long directory = mkdir("d");
        write("d/f", 5);
        forget();
        await(metadata.setOmap(
                Bytes.of("directory." + Long.toHexString(directory)), Map.of(Bytes.of("junk"), Bytes.of("junk"))));

        assertThat(call(MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), "d/e", "")
                        .result())
                .isEqualTo(-Errno.EROFS);
        assertThat(tell("damage ls").findValuesAsText("ino")).containsExactly(Long.toString(directory));
        tell(Json.object().put("prefix", "damage rm").put("damage_id", directory));
        assertThat(tell("damage ls")).isEmpty();
        mkdir("e");
        assertThat(scrub("recursive").path("damage_left").asInt()).isOne();

        assertThat(scrub("recursive", "repair").path("damage_left").asInt()).isZero();
        assertThat(tell("scrub status").path("status").asText()).isEqualTo("no active scrubs running");
        mkdir("d/e");
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "d/e/", "d/f 5", "e/");
    }

    @Test
    void damagedInodesComeBackUnderTheirNames() {
        long directory = mkdir("d");
        mkdir("d/e");
        write("d/e/intact", 3);
        long file = write("d/f", 9 << 20);
        long link = target(MdsOp.SYMLINK, RequestArgs.NONE, "s", "d").ino();
        forget();
        for (long ino : List.of(directory, file, link)) {
            await(metadata.setOmap(
                    Bytes.of(Inode.tableOf(ino).objectName()), Map.of(OmapTable.key(ino), Bytes.of("junk"))));
        }
        assertThat(call(MdsOp.GETATTR, new RequestArgs.Getattr(0), "d", "").result())
                .isEqualTo(-Errno.EIO);

        JsonNode summary = scrub("recursive", "repair");
        assertThat(List.of("inodes_restored", "names_removed", "damage_left"))
                .map(name -> summary.path(name).asInt())
                .containsExactly(2, 1, 0);
        forget();
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "d/e/", "d/e/intact 3", "d/f 9437184");
        assertThat(stat("").tree().bytes()).isEqualTo(3 + (9 << 20));
    }

    @Test
    void aRepairStoresAgainWhatOnlyTheCacheHas() {
        long directory = mkdir("d");
        write("d/f", 5);
        target(MdsOp.SYMLINK, RequestArgs.NONE, "s", "d");
        tell("flush journal");
        fs.remove("inodes.*|directory." + Long.toHexString(directory));

        assertThat(scrub("recursive", "repair").path("inodes_restored").asInt()).isZero();
        forget();
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "d/f 5", "s 1");
    }

    @Test
    void aLostRootIsReportedAndRestored() {
        mkdir("d");
        forget();
        fs.servers.forEach(server -> server.host.crash());
        fs.remove("inodes.0");
        fs.servers.forEach(SimMds::restart);

        assertThat(call(MdsOp.GETATTR, new RequestArgs.Getattr(0), "", "").result())
                .isEqualTo(-Errno.EIO);
        assertThat(scrub("repair").path("damage_left").asInt()).isZero();
        assertThat(tree("")).containsExactly("d/");
    }

    @Test
    void theTreeIsRebuiltFromTheDataPool() {
        mkdir("old");
        write("old/f", 5);
        write("taken", 1);
        mkdir("later");
        tell("flush journal");
        target(MdsOp.RENAME, RequestArgs.NONE, "later/new", "old");
        assertThat(scrub("recursive", "repair").path("backtraces_outdated").asInt())
                .isOne();
        long young = write("young", 7);
        int truncations = stat("later/new/f").size().truncateSeq();

        createAnew(".*");
        assertThat(write("taken", 2)).isGreaterThan(young);
        assertThat(tell("data scan").path("damage_left").asInt()).isZero();
        forget();
        assertThat(tree(""))
                .map(line -> line.replaceFirst("\\.\\p{XDigit}+", ".N"))
                .containsExactlyInAnyOrder(
                        "later/",
                        "later/new/",
                        "later/new/f 5",
                        "taken 2",
                        "taken.N 1",
                        "lost+found/",
                        "lost+found/" + Long.toHexString(young) + " 7");
        assertThat(stat("later/new/f").size().truncateSeq()).isGreaterThan(truncations + 1000);
        assertThat(tell("data scan").path("inodes_restored").asInt()).isZero();
    }

    @Test
    void aRepairAndAFlushEndWhileAClientKeepsCreatingFiles() {
        mkdir("old");
        write("old/f", 5);
        long busy = mkdir("busy");
        tell("flush journal");
        target(MdsOp.RENAME, RequestArgs.NONE, "new", "old");
        createFiles(busy, 1000);

        assertThat(scrub("recursive", "repair").path("backtraces_outdated").asInt())
                .isOne();
        tell("flush journal");

        assertThat(client.lastTid).isLessThan(1000);
        assertThat(scrub("recursive").path("backtraces_outdated").asInt()).isZero();
    }

    private void createFiles(long directory, int count) {
        if (count > 0) {
            client.call(
                    MdsOp.MKNOD,
                    0,
                    new RequestArgs.MknodMkdir(0, 0),
                    FilePath.of(directory, "f" + count),
                    FilePath.NONE,
                    reply -> {},
                    () -> {});
            client.host.schedule(Duration.ofMillis(2), () -> createFiles(directory, count - 1));
        }
    }

    @Test
    void aFileSystemWithoutItsJournalKeepsWhatTheTablesHave() {
        mkdir("d");
        target(MdsOp.SYMLINK, RequestArgs.NONE, "s", "d");
        tell("flush journal");
        write("d/f", 5);
        pass(40);

        createAnew("journal.*|globals.0");
        tell("data scan");
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "d/f 5", "s 1");
    }

    @Test
    void filesThatChangedAfterTheLastCheckpointGetTheSizesAndTruncationsOfTheirObjects() {
        write("cut", 9 << 20);
        write("emptied", 7);
        long grown = write("grown", 7);
        long rewritten = write("rewritten", 7);
        write("sparse", 7);
        truncate("sparse", 3);
        FileSizeAndTruncation sparse = truncate("sparse", 100);
        await(data.writeFull(object(stat("cut").ino(), 0), Bytes.zeros(9)));
        forget();
        truncate("cut", 6);
        FileSizeAndTruncation cut = truncate("cut", 5);
        FileSizeAndTruncation emptied = truncate("emptied", 0);
        truncate("rewritten", 0);
        await(data.writeFull(object(rewritten, 0), Bytes.zeros(20)));
        await(data.writeFull(object(grown, 3), Bytes.zeros(1)));

        createAnew("journal.*");

        assertThat(List.of("cut", "emptied", "sparse", "rewritten", "grown"))
                .map(name -> stat(name).size())
                .containsExactly(
                        cut,
                        emptied,
                        sparse,
                        new FileSizeAndTruncation(20, 20, 2),
                        FileSizeAndTruncation.EMPTY.withBytes((12 << 20) + 1));
        assertThat(stat("").tree().bytes()).isEqualTo(5 + 100 + 20 + (12 << 20) + 1);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aTruncationInTheTablesIsRepeatedOnlyIfTheFileHasNotGrownSince(boolean hasGrown) {
        long ino = write("f", 20);
        forget();
        var args = new RequestArgs.Open(RequestArgs.Open.TRUNCATE, 0, FileLayout.NONE, 0);
        permitPools("allow rwx pool=metadata");
        target(MdsOp.OPEN, args, "f", "");
        forget();
        if (hasGrown) {
            permitPools("allow rwx");
            stat("f");
            pass(1);
            await(data.writeFull(object(ino, 0), Bytes.zeros(30)));
        }
        fs.servers.getFirst().host.crash();
        client.host.crash();
        fs.createAnew("journal.*");
        permitPools("allow rwx");
        replaceClient();

        assertThat(stat("f").size().bytes()).isEqualTo(hasGrown ? 30 : 0);
        pass(1);
        assertThat(await(data.read(object(ino, 0), 0, 99)).size()).isEqualTo(hasGrown ? 30 : 0);
    }

    @Test
    void aRepairThatIsInterruptedLosesNoName() {
        List<Long> lost = new ArrayList<>();
        String path = "d";
        for (int depth = 0; depth < 100; depth++, path += "/d") { // Their repair takes several batches.
            lost.add(mkdir(path));
        }
        lost.add(write(path, 5));
        List<String> before = tree("");
        forget();
        await(data.removeXattr(object(lost.getLast(), 0), "parent"));
        lost.forEach(this::lose);
        CompletableFuture<CommandHandlerResult> repair =
                active().tell(Json.object().put("prefix", "data scan"));
        while (call(MdsOp.GETATTR, new RequestArgs.Getattr(0), "d", "").result() != 0) {
            assertThat(repair).isNotDone();
        }
        assertThat(repair).isNotDone();
        active().restart();
        stat("");

        assertThat(tell("damage ls")).isNotEmpty();
        assertThat(scrub("force").path("damage_left").asInt()).isPositive();
        assertThat(scrub("repair").path("damage_left").asInt()).isZero();
        active().restart();
        assertThat(tree("")).isEqualTo(before);
        assertThat(tell("damage ls")).isEmpty();
    }

    @Test
    void aRepairFindsAFileThatHasLostItsEntryAndItsInode() {
        long directory = mkdir("d");
        long file = write("d/f", 5);
        forget();
        fs.remove("directory." + Long.toHexString(directory));
        lose(file);

        scrub("recursive", "repair");

        assertThat(tree("")).containsExactly("d/", "d/f 5");
    }

    @Test
    void aListingReportsTheInodeThatItLeavesOut() {
        long file = write("f", 5);
        forget();
        lose(file);

        assertThat(call(MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), "", "")
                        .result())
                .isEqualTo(-Errno.EIO);
        assertThat(tell("damage ls").findValuesAsText("ino")).containsExactly(Long.toString(file));
    }

    @Test
    void aJournalThatHasLostItsHeadIsFoundAgain() {
        mkdir("d");
        tell("flush journal");
        mkdir("e");
        pass(1);

        createAnew("journal.head");
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "e/");
    }

    @ParameterizedTest
    @ValueSource(strings = {"journal\\.\\p{XDigit}+", "journal.head", "journal.*"})
    void aRankWithALostJournalObjectIsDamagedUntilTheDocumentedRecovery(String lost) {
        mkdir("d");
        write("d/kept", 3);
        write("d/deleted", 5);
        forget();
        stat("");
        tell("flush journal"); // The recovery can blocklist only the clients whose sessions it knows.
        call(MdsOp.UNLINK, RequestArgs.NONE, "d/deleted", "");
        write("d/new", 7);
        pass(40);
        fs.servers.forEach(server -> server.host.crash());
        fs.remove(lost);
        fs.servers.forEach(server -> server.expectsDamage = true);
        fs.servers.forEach(SimMds::restart);
        pass(30);
        assertThat(fs.health()).contains("MDS_DAMAGE", "mds.0 is damaged");

        fs.recoverJournal(false);

        assertThat(client.isLost()).isTrue();
        replaceClient();
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "d/kept 3", "d/new 7");
        pass(10);
        assertThat(fs.health()).contains("MDS_DAMAGE", "changes may be lost");
        assertThat(scrub("recursive").path("damage_left").asInt()).isZero();
        pass(10);
        assertThat(fs.health()).doesNotContain("MDS_DAMAGE");
    }

    @Test
    void aDirectoryOfWhichTheOsdsHaveNoGoodCopyIsRebuiltWithTheDocumentedCommands() {
        String name = "directory." + Long.toHexString(mkdir("d"));
        write("d/f", 5);
        forget();
        var before = active().activeRank();
        PgId pg = rot(name);

        assertThat(call(MdsOp.GETATTR, new RequestArgs.Getattr(0), "d/f", "").result())
                .isEqualTo(-Errno.EIO);
        mkdir("e");
        pass(10);
        assertThat(fs.health()).contains("MDS_DAMAGE", name);

        String command = "{\"prefix\": \"pg\", \"pgid\": \"" + pg
                + "\", \"cmd\": \"mark_unfound_lost\", \"mulcmd\": \"delete\"}";
        await(fs.rados.async().pgCommand(pg, command, Bytes.EMPTY)).orThrow();
        assertThat(scrub("recursive", "repair").path("damage_left").asInt()).isZero();
        forget();
        assertThat(tree("")).containsExactlyInAnyOrder("d/", "d/f 5", "e/");
        assertThat(active().activeRank()).isSameAs(before);
    }

    @Test
    void aBatchMayBeLargerThanTheLargestWrite() {
        assertThatThrownBy(() -> await(data.writeFull(Bytes.of("large"), Bytes.zeros(14 * 900_000))))
                .hasMessageContaining("too long");
        String path = "d";
        for (int i = 0; i < 14; i++, path += "/d") {
            mkdir(path);
        }
        for (int depth = 13; depth >= 0; depth--) {
            assertThat(await(setxattr("d" + "/d".repeat(depth), "v".repeat(900_000)))
                            .result())
                    .isZero();
            pass(1);
        }
        var before = active().activeRank();

        mkdir(path); // This changes the statistics of all the directories.
        pass(1);
        assertThat(active().activeRank()).isSameAs(before);
        active().restart();
        stat(path);
        forget();
        assertThat(stat(path).ino()).isPositive();
    }

    @Test
    void snapshotsShareAttributesAndLimitTheirChanges() {
        long directory = mkdir("d");
        fs.set("allow_new_snaps", "true");
        var before = active().activeRank();
        int result = 0;
        int round = 0;
        for (; result == 0 && round < 40; round++) {
            CompletableFuture<ClientReply> made = new CompletableFuture<>();
            client.call(
                    MdsOp.MKSNAP,
                    0,
                    RequestArgs.NONE,
                    FilePath.of(directory, "/s" + round),
                    FilePath.NONE,
                    made::complete,
                    () -> {});
            assertThat(await(made).result()).isZero();
            // The first 12 versions would fill the record if each had a copy.
            result = round == 0 || round >= 12
                    ? await(setxattr("d", round + "v".repeat(900_000))).result()
                    : 0;
        }
        assertThat(result).isEqualTo(-Errno.ENOSPC);
        assertThat(round).isGreaterThan(18);
        assertThat(active().activeRank()).isSameAs(before);
    }

    @Test
    void aSizeIsNotGuessedWhileTheOsdsRefuseToTellIt() {
        mkdir("d");
        permitPools("allow rwx pool=metadata, allow rwx pool=permitted");
        long ino = target(MdsOp.CREATE, WRITE, "f", "").ino();
        pass(1);
        await(data.writeFull(object(ino, 0), Bytes.of("hello")));
        replaceClient();

        CompletableFuture<ClientReply> stat =
                client.call(MdsOp.GETATTR, new RequestArgs.Getattr(FILE_SHARED), "f", "", "");
        pass(100);
        assertThat(stat).isNotDone();
        fs.command(
                Json.object()
                        .put("prefix", "osd pool rename")
                        .put("srcpool", "data")
                        .put("destpool", "permitted"),
                "");
        assertThat(requireNonNull(await(stat).target()).size().bytes()).isEqualTo(5);
    }

    @Test
    void aServerWithTheKeyOfAnotherClusterGivesUp() {
        new SimMds(cluster, 2, Map.of(), List.of()).restart();
        assertThatThrownBy(() -> pass(400)).hasMessageContaining("can't authenticate with the monitors");
    }

    @Test
    void aServerWithTheIdOfAnotherClusterGivesUp() {
        var stranger = new SimMds(cluster, 2, Map.of("fsid", "00000000-0000-0000-0000-000000000007"), List.of());
        fs.register(stranger.keyring());
        stranger.restart();
        assertThatThrownBy(() -> pass(60)).hasMessageContaining("belongs to the cluster 00000000");
    }

    /** Leaves one server, which starts anew with another capability for the OSDs. */
    private void permitPools(String osdCaps) {
        var name = new EntityName(EntityType.MDS, "a");
        SimMds first = fs.servers.getFirst();
        fs.servers.getLast().host.crash();
        fs.register(Keyring.EMPTY.with(
                name,
                new EntityAuth(
                        requireNonNull(first.keyring().key(name)),
                        Map.of("mds", "allow", "mon", "allow profile mds", "osd", osdCaps))));
        first.restart();
    }

    /** Damages the only copy of a metadata object, and returns its PG. */
    private PgId rot(String name) {
        SimOsd osd = cluster.osds().getFirst();
        for (CollectionId collection : osd.store().collections()) {
            ShardPgId pg = collection.pg();
            for (ObjectId object : pg == null ? List.<ObjectId>of() : osd.objects(collection)) {
                if (object.name().utf8().equals(name)
                        && osd.damage(collection, object, MemoryStore.DamagedObjectPart.PAIR)) {
                    return requireNonNull(pg).pg();
                }
            }
        }
        throw new AssertionError("no OSD has " + name);
    }

    private void lose(long ino) {
        await(metadata.operate(
                Bytes.of(Inode.tableOf(ino).objectName()),
                new WriteOperation().removeOmap(List.of(OmapTable.key(ino)))));
    }

    private FileSizeAndTruncation truncate(String path, long bytes) {
        var args = new RequestArgs.Setattr(
                RequestArgs.Setattr.LENGTH,
                new ModeAndOwner(0, 0, 0),
                Instant.EPOCH,
                Instant.EPOCH,
                Instant.EPOCH,
                bytes,
                0);
        FileSizeAndTruncation size = target(MdsOp.SETATTR, args, path, "").size();
        pass(1);
        return size;
    }

    private void createAnew(String removed) {
        client.host.crash();
        fs.createAnew(removed);
        replaceClient();
        stat("");
    }

    /** Leaves the server with nothing but the root in its cache, and without a journal. */
    private void forget() {
        client.host.crash();
        tell(Json.object().put("prefix", "session evict").put("filters", List.of("auth_name=admin")));
        tell("flush journal");
        tell("cache drop");
        replaceClient();
    }

    private void replaceClient() {
        client.host.crash();
        client = new SimCephFsClient(cluster, clients++);
    }

    /** Creates a file that has only its last byte. */
    private long write(String path, int bytes) {
        long ino = target(MdsOp.CREATE, WRITE, path, "").ino();
        pass(1);
        await(data.write(object(ino, (bytes - 1) >> 22), (bytes - 1) % (4 << 20), Bytes.of("x")));
        ClientCache.CachedInode file = requireNonNull(client.cache.nodes.get(ino));
        file.size = file.size.withBytes(bytes);
        file.dirty = FILE_WRITE;
        client.cache.update(file);
        pass(1);
        return ino;
    }

    private static Bytes object(long ino, int number) {
        return Bytes.of(Long.toHexString(ino) + ".0000000" + number);
    }

    private List<String> tree(String path) {
        ClientReply reply =
                call(MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), path.replaceFirst("/$", ""), "");
        List<String> lines = new ArrayList<>();
        for (ReaddirPage.Entry entry :
                ReaddirPage.CODEC.fromBytes(reply.extra()).entries()) {
            String name = path + entry.name().utf8();
            if (entry.inode().owner().type() == ModeAndOwner.DIRECTORY) {
                lines.add(name + "/");
                lines.addAll(tree(name + "/"));
            } else {
                lines.add(name + " " + entry.inode().size().bytes());
            }
        }
        return lines;
    }

    private JsonNode scrub(String... options) {
        return tell(Json.object().put("prefix", "scrub start").put("path", "/").put("scrubops", List.of(options)));
    }

    private JsonNode tell(String prefix) {
        return tell(Json.object().put("prefix", prefix));
    }

    private JsonNode tell(Json command) {
        CommandHandlerResult outcome = await(active().tell(command.put("format", "json")));
        assertThat(outcome.result()).as(outcome.text()).isZero();
        try {
            return new ObjectMapper().readTree(outcome.output().utf8());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private SimMds active() {
        return fs.servers.stream().filter(SimMds::isActive).findFirst().orElseThrow();
    }

    private CompletableFuture<ClientReply> setxattr(String path, String value) {
        return client.call(MdsOp.SETXATTR, new RequestArgs.Setxattr(0, 0), path, "user.k", value);
    }

    private long mkdir(String path) {
        return target(MdsOp.MKDIR, new RequestArgs.MknodMkdir(0, 0), path, "").ino();
    }

    private InodeStat stat(String path) {
        return target(MdsOp.GETATTR, new RequestArgs.Getattr(FILE_SHARED), path, "");
    }

    private InodeStat target(MdsOp op, RequestArgs args, String path, String path2) {
        ClientReply reply = call(op, args, path, path2);
        assertThat(reply.result()).isZero();
        return requireNonNull(reply.target());
    }

    private ClientReply call(MdsOp op, RequestArgs args, String path, String path2) {
        return await(client.call(op, args, path, path2, ""));
    }

    private void pass(int seconds) {
        simulation.runFor(Duration.ofSeconds(seconds));
    }

    private <T> T await(CompletableFuture<T> result) {
        return simulation.await(result, SimFileSystem.TIMEOUT);
    }
}
