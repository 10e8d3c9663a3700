package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.DATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.GETATTR;
import static io.spirula.mds.harness.TestFileSystem.METADATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.mon.MdsHealthMetric;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mds.harness.MemoryPools;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.Inode;
import io.spirula.mds.store.OmapTable;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Loses the journal or other objects of the metadata pool. Everything that is still intact must be served again. */
class JournalRecoveryTest {
    private static final Map<String, String> PERMITTED = Map.of("mds_log_skip_corrupt_events", "true");

    private TestFileSystem fs = new TestFileSystem();
    private TestClient client = fs.admin;

    @Test
    void aLostJournalKeepsTheRankDownUntilAnOperatorPermitsTheRecovery() {
        fs.writeFile("old", 1);
        fs.tell("flush journal");
        fs.writeFile("new", 2);
        fs.pass(40);
        fs.pools.remove(METADATA_POOL, segment());

        assertThatThrownBy(fs::restart).hasMessageContaining("the rank is damaged");
        recover();

        assertThat(list("")).containsExactlyInAnyOrder("old 10", "new 4194314");
        assertThat(health()).contains("changes may be lost");
    }

    @Test
    void theOptionChangesNothingWhileTheJournalIsIntact() {
        fs.writeFile("f", 1);
        fs.configure(PERMITTED);
        fs.restart();

        assertThat(list("")).containsExactly("f 10");
        assertThat(fs.clusterLog).isEmpty();
    }

    @Test
    void aFileWhoseDeletionIsLostDoesNotReturnAsZeros() {
        fs.writeFile("kept", 1);
        fs.writeFile("deleted", 3);
        long half = fs.writeFile("half", 3);
        fs.tell("flush journal");
        fs.writeFile("young", 1);
        long sparse = fs.writeFile("sparse", 2);
        fs.pools.remove(DATA_POOL, FileLayout.objectName(sparse, 0));
        fs.daemon().rank.storage().journal().flush(() -> {});
        fs.pass(1);
        unlink("deleted");
        unlink("young");
        fs.pools.remove(DATA_POOL, FileLayout.objectName(half, 0));
        fs.pools.remove(METADATA_POOL, segment());

        recover();

        assertThat(list(""))
                .containsExactlyInAnyOrder(
                        "kept 10", "sparse 4194314", "half.incomplete." + Long.toHexString(half) + " 8388618");
        assertThat(target(stat("")).tree().bytes()).isEqualTo(10 + 4194314 + 8388618);
        assertThat(fs.clusterLog).anyMatch(line -> line.contains("/deleted") && line.contains("is removed"));
    }

    @Test
    void aSnapshotKeepsAFileWhoseDeletionIsLost() {
        fs.writeFile("f", 1);
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        fs.tell("flush journal");
        unlink("f");
        fs.pools.remove(METADATA_POOL, segment());

        recover();
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/other"));
        fs.call(client, MdsOp.RMSNAP, RequestArgs.NONE, "/other"); // This frees the inodes that no snapshot needs.
        fs.pass(3);

        assertThat(list("")).isEmpty();
        assertThat(list("/s")).containsExactly("f 10");

        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/other"));
        fs.call(client, MdsOp.RMSNAP, RequestArgs.NONE, "/other");
        fs.pass(3);
        assertThat(list("/s")).containsExactly("f 10");
    }

    @Test
    void aDeletedFileIsPurgedThoughItsKeyInThePurgeQueueIsLost() {
        long ino = fs.writeFile("f", 2);
        fs.pools.stall(object -> object.pool() == DATA_POOL);
        unlink("f");
        loseJournalAnd("purge_queue.*");

        recover();
        fs.pass(3);

        assertThat(fs.pools.names(DATA_POOL)).doesNotContain(FileLayout.objectName(ino, 1));
    }

    @Test
    void aDeletedInodeGoesWithItsSnapshotThoughItsKeyAmongTheRetainedOnesIsLost() {
        target(fs.mkdir(client, "kept"));
        long ino = fs.writeFile("f", 1);
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        unlink("f");
        loseJournalAnd("retained.*");

        recover();
        fs.call(client, MdsOp.RMSNAP, RequestArgs.NONE, "/s");
        fs.pass(3);
        fs.tell("flush journal");

        assertThat(fs.pools.object(METADATA_POOL, Inode.tableOf(ino).objectName()).omap)
                .doesNotContainKey(OmapTable.key(ino));
    }

    /** Loses the journal during a checkpoint that has written all objects but some. */
    private void loseJournalAnd(String unwritten) {
        fs.daemon().rank.storage().journal().flush(() -> {});
        fs.pass(1);
        fs.pools.remove(METADATA_POOL, segment() + "|" + unwritten);
    }

    @Test
    void aRemovedSnapshotDoesNotReturnWithoutItsData() {
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        fs.tell("flush journal");
        fs.call(client, MdsOp.RMSNAP, RequestArgs.NONE, "/s");
        fs.pass(3);
        fs.pools.remove(METADATA_POOL, segment());

        recover();

        assertThat(stat("/s").result()).isEqualTo(-Errno.ENOENT);
    }

    @Test
    void theChangesBehindADamagedBatchAreKept() {
        target(fs.mkdir(client, "a"));
        target(fs.mkdir(client, "b"));
        fs.writeFile("a/f", 1);
        fs.tell("flush journal");
        damageBatchOf(() -> rename("a/f", "b/f"));
        fs.pass(40); // The inode is stored again, without its directory, when it has got its backtrace.
        target(fs.mkdir(client, "later"));
        fs.pass(1);

        recover();

        assertThat(list("")).containsExactlyInAnyOrder("a 0", "b 0", "later 0");
        assertThat(list("a")).isEmpty();
        assertThat(list("b")).containsExactly("f 10");
    }

    @Test
    void aLostSplitOfAFragmentCostsNoNameInTheDirectoryOrItsSnapshot() {
        fs.configure(Map.of("mds_bal_split_size", "10"));
        fs.restart();
        target(fs.mkdir(client, "d"));
        IntStream.range(0, 10).forEach(i -> fs.writeFile("d/f" + i, 1));
        fs.tell("flush journal");
        List<String> names = list("d");
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        // The inodes no longer tell that the snapshot has their names.
        IntStream.range(0, 10).forEach(i -> target(fs.setxattr(client, "d/f" + i, "user.k", "v")));
        fs.tell("flush journal");
        damageBatchOf(() -> target(fs.mkdir(client, "d/lost")));
        target(fs.mkdir(client, "d/later"));
        fs.pass(1);

        recover();

        assertThat(list("d")).hasSize(11).containsAll(names).contains("later 0");
        assertThat(list("/s/d")).isEqualTo(names);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aNameThatWasRemovedAfterALostSplitDoesNotAppearInALaterSnapshot(boolean emptiesNewFragment) {
        fs.configure(Map.of("mds_bal_split_size", "10"));
        fs.restart();
        target(fs.mkdir(client, "d"));
        IntStream.range(0, 10).forEach(i -> fs.writeFile("d/f" + i, 1));
        fs.tell("flush journal");
        damageBatchOf(() -> target(fs.mkdir(client, "d/lost")));
        fs.call(client, MdsOp.RMDIR, RequestArgs.NONE, "d/lost");
        // The new fragment has the names f0 to f4.
        IntStream.range(0, emptiesNewFragment ? 5 : 4).forEach(i -> rename("d/f" + i, "f" + i));
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        List<String> names = list("/s/d");
        fs.pass(1);

        recover();

        assertThat(list("/s/d")).isEqualTo(names);
    }

    @Test
    void twoFilesThatClaimOneNameAreBothKept() {
        fs.writeFile("source", 1);
        fs.writeFile("target", 2);
        fs.tell("flush journal");
        fs.pools.stall(object -> object.pool() == DATA_POOL);
        damageBatchOf(() -> rename("source", "target"));
        target(fs.setxattr(client, "target", "user.k", "v"));
        fs.pass(1);

        recover();

        assertThat(list(""))
                .map(line -> line.replaceFirst("\\.conflict\\.\\w+", ""))
                .containsExactlyInAnyOrder("target 10", "target 4194314");
    }

    @Test
    void aTreeWhoseMoveOutOfADeletedDirectoryIsLostGoesToLostAndFound() {
        target(fs.mkdir(client, "old"));
        long tree = target(fs.mkdir(client, "old/tree")).ino();
        fs.writeFile("old/tree/f", 1);
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s")); // The deleted directory keeps its inode.
        fs.tell("flush journal");
        damageBatchOf(() -> rename("old/tree", "tree"));
        fs.call(client, MdsOp.RMDIR, RequestArgs.NONE, "old");
        fs.pass(1);

        recover();

        assertThat(list("lost+found/" + Long.toHexString(tree))).containsExactly("f 10");
        assertThat(target(stat("")).tree().bytes()).isEqualTo(10);
        assertThat(list("/s/old/tree")).containsExactly("f 10");
    }

    @Test
    void directoriesThatAPartialCheckpointLeavesInACycleGoToLostAndFound() {
        long a = target(fs.mkdir(client, "a")).ino();
        long b = target(fs.mkdir(client, "a/b")).ino();
        fs.writeFile("a/b/f", 1);
        fs.tell("flush journal");
        Map<Bytes, Bytes> inodes =
                fs.pools.object(METADATA_POOL, Inode.tableOf(b).objectName()).omap;
        Map<Bytes, Bytes> unwritten = Map.of(OmapTable.key(b), requireNonNull(inodes.get(OmapTable.key(b))));
        rename("a/b", "b");
        rename("a", "b/a");
        fs.tell("flush journal");
        inodes.putAll(unwritten);
        fs.pools.remove(METADATA_POOL, segment());

        recover();

        assertThat(list("lost+found/" + Long.toHexString(a) + "/b")).containsExactly("f 10");
    }

    @Test
    @Tag(Tier.CI)
    void aRecoveryThatIsInterruptedAtAnyStepIsCompleted() {
        boolean hasEnded = false;
        for (int steps = 0; !hasEnded; steps++) {
            fs = new TestFileSystem();
            client = fs.admin;
            fs.writeFile("kept", 1);
            fs.writeFile("deleted", 1);
            fs.tell("flush journal");
            unlink("deleted");
            fs.pools.remove(METADATA_POOL, segment());
            client.crash();
            fs.configure(PERMITTED);
            fs.replace(fs.newStandby(), MdsState.REPLAY);
            for (int i = 0; i < steps && !hasEnded; i++) {
                fs.reactor.step();
                hasEnded = fs.rank().isActive();
            }

            recover();

            assertThat(list("")).as("after %d steps", steps).containsExactly("kept 10");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"globals.0", "sessions.0", "subtrees.0"})
    void eitherObjectOfATableWithABackupMayBeLostInTurn(String object) {
        fs.writeFile("f", 1);
        target(fs.call(client, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        for (String lost : List.of(object, object + ".backup", object)) {
            fs.tell("flush journal");
            fs.pools.remove(METADATA_POOL, lost);
            fs.restart();
        }

        assertThat(list("/s")).containsExactly("f 10");
    }

    @Test
    void theLossOfBothObjectsOfTheGlobalsNeedsARecoveryAndReusesNoNumber() {
        long ino = fs.writeFile("f", 1);
        fs.tell("flush journal");
        fs.pools.remove(METADATA_POOL, "globals.*");

        assertThatThrownBy(fs::restart).hasMessageContaining("globals.0 is damaged");
        recover();

        assertThat(list("")).containsExactly("f 10");
        assertThat(target(fs.mkdir(client, "d")).ino()).isGreaterThan(ino);
    }

    @Test
    void aDirectoryWithoutAGoodCopyCostsOnlyThatDirectory() {
        String object = Directory.tableOf(target(fs.mkdir(client, "d")).ino()).objectName();
        fs.writeFile("d/f", 1);
        fs.pools.rot(METADATA_POOL, object);
        fs.tell("flush journal");
        fs.restart();

        assertThat(stat("d/f").result()).isEqualTo(-Errno.EIO);
        target(fs.mkdir(client, "other"));
        assertThat(health()).contains(object, "/d");

        fs.pools.remove(METADATA_POOL, object);
        fs.tell(Json.object()
                .put("prefix", "scrub start")
                .put("path", "/")
                .put("scrubops", List.of("recursive", "repair")));
        assertThat(list("d")).containsExactly("f 10");
        assertThat(health()).isEmpty();
    }

    @Test
    void changedInodesWaitInTheJournalUntilTheirUnwritableObjectIsRemoved() {
        String object = Inode.tableOf(fs.writeFile("f", 1)).objectName();
        fs.pools.rot(METADATA_POOL, object);
        fs.daemon().rank.storage().journal().flush(() -> {});
        fs.pass(10);
        assertThat(health()).contains("slow metadata IOs", object);
        target(fs.mkdir(client, "d"));

        fs.pools.remove(METADATA_POOL, object);
        fs.tell("flush journal");

        assertThat(health()).isEmpty();
        fs.restart();
        assertThat(list("")).containsExactlyInAnyOrder("d 0", "f 10");
    }

    @Test
    void anErrorOfTheMetadataPoolIsReportedAndRetried() {
        fs.pass(1); // The session becomes durable.
        fs.pools.refuse(METADATA_POOL, Errno.ENOSPC);
        target(fs.mkdir(client, "d"));
        fs.pass(10);
        assertThat(health()).contains("pool 'metadata'", Errno.textOf(Errno.ENOSPC));

        fs.pools.refuse(METADATA_POOL, 0);
        fs.pass(10);

        assertThat(health()).isEmpty();
        assertThat(fs.daemon()
                        .rank
                        .storage()
                        .journal()
                        .isDurable(fs.daemon().rank.storage().journal().newestBatch()))
                .isTrue();
    }

    /** Replaces the daemon by one that may recover, and the client by a new one. */
    private void recover() {
        client.crash();
        fs.configure(PERMITTED);
        fs.replace(fs.newStandby(), MdsState.REPLAY);
        fs.awaitActive();
        client = fs.client("allow *");
    }

    private String segment() {
        return fs.pools.names(METADATA_POOL).stream()
                .filter(name -> name.matches("journal\\.\\p{XDigit}+"))
                .findFirst()
                .orElseThrow();
    }

    private void damageBatchOf(Runnable change) {
        MemoryPools.StoredObject segment = fs.pools.object(METADATA_POOL, segment());
        int start = segment.data.size();
        change.run();
        fs.pass(1);
        byte[] bytes = segment.data.toArray();
        bytes[start + 20] ^= 1;
        segment.data = Bytes.wrap(bytes);
    }

    private void rename(String from, String to) {
        target(fs.await(client.call(MdsOp.RENAME, RequestArgs.NONE, to, from, "")));
        client.closeFiles();
    }

    private void unlink(String path) {
        assertThat(fs.call(client, MdsOp.UNLINK, RequestArgs.NONE, path).result())
                .isZero();
        client.closeFiles();
        fs.pass(1);
    }

    private ClientReply stat(String path) {
        return fs.call(client, MdsOp.GETATTR, GETATTR, path);
    }

    private List<String> list(String path) {
        ClientReply reply = fs.call(client, MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), path);
        return ReaddirPage.CODEC.fromBytes(reply.extra()).entries().stream()
                .map(entry -> entry.name().utf8() + " " + entry.inode().size().bytes())
                .toList();
    }

    private String health() {
        return String.join(
                "\n", fs.rank().health().stream().map(MdsHealthMetric::message).toList());
    }
}
