package io.spirula.mds.state;

import static io.spirula.mds.harness.TestFileSystem.DATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.message.cephfs.SnapRealm;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.store.OmapTable;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Checks that a snapshot keeps the files that were below its directory, and nothing else. */
class SnapRealmsTest {
    private static final RequestArgs LIST = new RequestArgs.Readdir(0, 0, 0, 0, 0);

    private final TestFileSystem fs = new TestFileSystem();

    @BeforeEach
    void makeDirectories() {
        List.of("ann", "ann/d", "ben", "cay").forEach(path -> target(fs.mkdir(fs.admin, path)));
    }

    @Test
    void aSnapshotKeepsNeitherDataNorVersionsOfAnotherTree() {
        long file = fs.writeFile("ben/f", 2);
        fs.writeFile("ann/d/f", 1);
        long ofAnn = snapshot("ann");
        assertThat(contextOf("ann/d/f")).containsExactly(ofAnn);
        assertThat(contextOf("ben/f")).isEmpty();

        target(fs.setattr(fs.admin, "ben/f", RequestArgs.Setattr.LENGTH, "0", 1));
        fs.pass(1);
        assertThat(fs.pools.snapshotsOfDeleted(DATA_POOL, FileLayout.objectName(file, 1)))
                .isEmpty();
        assertThat(requireNonNull(fs.daemon().rank.tree().cache().cached(file)).isInSnapshots())
                .isFalse();
    }

    @Test
    void aMovedFileKeepsItsSnapshotsAndGetsOnlyTheLaterOnesOfItsNewPlace() {
        long file = fs.writeFile("ann/f", 1);
        long other = fs.writeFile("cay/f", 1);
        long ofAnn = snapshot("ann");
        snapshot("ben");
        call(MdsOp.RENAME, "ben/f", "ann/f");
        long laterOfBen = snapshot("ben");
        snapshot("ann");
        restartWithColdCache();

        assertThat(contextOf("ben/f")).containsExactly(laterOfBen, ofAnn);
        assertThat(keptAtDeletion("ben/f", file)).containsExactly(laterOfBen, ofAnn);
        assertThat(keptAtDeletion("cay/f", other)).isEmpty();
    }

    @Test
    void aMovedDirectoryShowsTheSnapshotsThatContainItAndNoOthers() {
        long file = fs.writeFile("ann/d/f", 1);
        long ofAnn = snapshot("ann");
        snapshot("ben");
        call(MdsOp.RENAME, "ben/d", "ann/d");
        restartWithColdCache();

        assertThat(list(MdsOp.LSSNAP, "ben/d"))
                .extracting(entry -> entry.inode().snap())
                .containsExactly(ofAnn);
        assertThat(keptAtDeletion("ben/d/f", file)).containsExactly(ofAnn);
        Bytes name = list(MdsOp.LSSNAP, "ben/d").getFirst().name();
        assertThat(fs.stat("ben/d//" + name.utf8() + "/f").size().bytes()).isEqualTo(10);
    }

    @Test
    void aHardLinkedFileIsInTheSnapshotsOfEachOfItsNamesAlsoWithAColdCache() {
        long file = fs.writeFile("ann/f", 1);
        snapshot("ben");
        call(MdsOp.LINK, "ben/f", "ann/f");
        long ofAnn = snapshot("ann");
        long ofBen = snapshot("ben");
        snapshot("cay");
        restartWithColdCache();
        assertThat(contextOf("ann/f")).containsExactly(ofBen, ofAnn);

        call(MdsOp.UNLINK, "ben/f", "");
        snapshot("ben");
        assertThat(keptAtDeletion("ann/f", file)).containsExactly(ofBen, ofAnn);
    }

    @ParameterizedTest
    @CsvSource({"ann/f, ben/f, ben", "ben/f, ann/f, ann"})
    void aSnapshotStopsTheWriterOfALinkThatIsOlderThanASubvolume(String first, String second, String directory) {
        TestClient writer = fs.client("allow rw");
        long file = target(fs.call(writer, MdsOp.CREATE, TestFileSystem.WRITE, first))
                .ino();
        call(MdsOp.LINK, second, first);
        target(fs.setxattr(fs.admin, "ben", Inode.SUBVOLUME, "1"));
        fs.pass(10);
        assertThat(requireNonNull(writer.caps.get(file)).bits & CapBits.FILE_WRITE)
                .isNotZero();
        FilePath path = FilePath.of(fs.stat(directory).ino(), "/s");
        writer.ignoresRevocations = true;

        var snapshot = fs.start(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, path, FilePath.NONE, "");
        fs.pass(10);

        assertThat(snapshot).isNotDone();
    }

    /** The kernel does not build a realm's snap context again if the context has the realm's new number already. */
    @ParameterizedTest
    @CsvSource({"ann/d/f, ben/f", "ann/d, d"})
    void aRealmNeverGetsANumberThatItCouldHaveInherited(String from, String to) {
        fs.writeFile("ann/d/f", 1);
        call(MdsOp.LINK, "cay/f", "ann/d/f");
        snapshot("ann");
        snapshot("ann/d");
        long outdated = traceOf(from).getFirst().seq();
        snapshot("cay");
        long inherited = traceOf("ann").stream().mapToLong(SnapRealm::seq).max().orElseThrow();
        call(MdsOp.RENAME, to, from);

        assertThat(traceOf(to).getFirst().seq()).isGreaterThan(outdated).isLessThan(inherited);
    }

    /** No export waits for such a reply, so it could arrive after another rank has moved the realm. */
    @Test
    void aReplyWithoutACapabilityNamesNoParentOfARealm() {
        fs.writeFile("ann/f", 1);
        String path = pathOf(snapshot("ann")) + "/f";
        fs.admin.closeFiles();
        fs.pass(1);

        assertThat(traceOf(path)).extracting(SnapRealm::ino).containsExactly(FilePath.ROOT_INO);
        assertThat(traceOf("ann/f")).hasSize(2);
    }

    @Test
    void aFileWithNamesInTooManyDirectoriesIsKeptForItsSnapshotsButNotForThoseOfAClosedTree() {
        fs.writeFile("ann/f", 1);
        for (int i = 0; i < SnapRealms.MAX_LINK_DIRECTORIES; i++) {
            target(fs.mkdir(fs.admin, "ann/" + i));
            call(MdsOp.LINK, "ann/" + i + "/f", "ann/f");
        }
        call(MdsOp.LINK, "ben/f", "ann/f");
        restartWithColdCache();
        long ofAnn = snapshot("ann");
        long ofBen = snapshot("ben");
        snapshot("cay");
        restartWithColdCache();
        assertThat(contextOf("ann/f")).containsExactly(ofBen, ofAnn);
    }

    @ParameterizedTest
    @CsvSource({"false, false", "true, false", "true, true"})
    void aSnapshotHasTheDataThatALostWriterHasNotReported(boolean failsOver, boolean isDeleted) {
        TestClient writer = fs.client("allow rw");
        long file = target(fs.call(writer, MdsOp.CREATE, TestFileSystem.WRITE, "ann/f"))
                .ino();
        writer.flushSize(file, 3);
        long before = snapshot("ann");
        fs.pass(1);
        assertThat(requireNonNull(writer.caps.get(file)).bits & CapBits.FILE_WRITE)
                .isNotZero();
        fs.pools.object(DATA_POOL, FileLayout.objectName(file, 0)).data = Bytes.zeros(7);
        writer.crash();
        if (failsOver) {
            fs.admin.trimCache();
            fs.restart();
        } else {
            fs.pools.stall(object -> object.pool() == DATA_POOL);
            fs.pass(400);
        }

        long after = snapshot("ann");
        if (isDeleted) {
            call(MdsOp.UNLINK, "ann/f", "");
            fs.admin.trimCache();
            fs.pass(2);
        }
        var listing = fs.admin.call(MdsOp.READDIR, LIST, pathOf(after), "", "");
        fs.pass(1);
        fs.pools.resume();
        assertThat(ReaddirPage.CODEC.fromBytes(fs.await(listing).extra()).entries())
                .filteredOn(entry -> entry.inode().ino() == file)
                .extracting(entry -> entry.inode().size().bytes())
                .containsExactly(7L);
        assertThat(fs.stat(pathOf(before) + "/f").size().bytes()).isEqualTo(3);
    }

    @Test
    void aRestoredFileStaysInItsSnapshots() {
        long file = fs.writeFile("ann/f", 1);
        long ofAnn = snapshot("ann");
        loseAndRestore(file);

        assertThat(keptAtDeletion("ann/f", file)).containsExactly(ofAnn);
        assertThat(fs.stat(pathOf(ofAnn) + "/f").size().bytes()).isEqualTo(10);
    }

    /** The clone of a subvolume fails for an inode without the time of its snapshot. */
    @Test
    void aRestoredFileStaysMarkedInItsOlderSnapshotsAfterAMove() {
        long file = fs.writeFile("ann/f", 1);
        long before = snapshot("ann");
        loseAndRestore(file);
        long after = snapshot("ann");
        call(MdsOp.RENAME, "ben/f", "ann/f");
        restartWithColdCache();

        assertThat(fs.stat(pathOf(before) + "/f").snapTime()).isEqualTo(Instant.EPOCH);
        assertThat(fs.stat(pathOf(after) + "/f").snapTime()).isAfter(Instant.EPOCH);
    }

    @Test
    void theFilesOfARestoredDirectoryStayInTheSnapshotsOfItsEarlierPlace() {
        long file = fs.writeFile("ann/d/f", 1);
        long ofAnn = snapshot("ann");
        call(MdsOp.RENAME, "ben/d", "ann/d");
        long ofBen = snapshot("ben");
        snapshot("cay");
        fs.writeFile("ben/d/later", 1);
        loseAndRestore(fs.stat("ben/d").ino());
        call(MdsOp.UNLINK, "ben/d/later", "");

        assertThat(list(MdsOp.READDIR, pathOf(ofAnn) + "/d")).hasSize(1);
        assertThat(fs.await(fs.admin.call(MdsOp.READDIR, LIST, pathOf(ofAnn) + "/d", "f", ""))
                        .result())
                .isZero();
        assertThat(list(MdsOp.LSSNAP, "ben/d"))
                .extracting(entry -> entry.inode().snap())
                .containsExactly(ofBen);
        assertThat(contextOf("ben/d/f")).contains(ofBen, ofAnn);
        assertThat(keptAtDeletion("ben/d/f", file)).contains(ofBen, ofAnn);
        call(MdsOp.RMDIR, "ben/d", "");
        restartWithColdCache();
        assertThat(fs.stat(pathOf(ofAnn) + "/d/f").size().bytes()).isEqualTo(10);
    }

    @ParameterizedTest
    @CsvSource({"ben/d", "ben"})
    void aMoveDoesNotRevealTheSnapshotsThatAreOnlyAssumedToContainADirectory(String lost) {
        target(fs.mkdir(fs.admin, "ben/d"));
        target(fs.mkdir(fs.admin, "new"));
        fs.writeFile("ben/d/f", 1);
        long ofCay = snapshot("cay");
        long ofBen = snapshot("ben");
        loseAndRestore(fs.stat(lost).ino());
        long later = snapshot("ben");
        call(MdsOp.RENAME, "new/d", "ben/d");

        assertThat(list(MdsOp.LSSNAP, "new/d"))
                .extracting(entry -> entry.inode().snap())
                .doesNotContain(ofCay);
        assertThat(contextOf("new/d/f")).contains(later, ofBen);
    }

    private void loseAndRestore(long ino) {
        fs.admin.trimCache();
        fs.tell("flush journal");
        fs.pools
                .object(TestFileSystem.METADATA_POOL, Inode.tableOf(ino).objectName())
                .omap
                .remove(OmapTable.key(ino));
        fs.restart();
        fs.tell(Json.object()
                .put("prefix", "scrub start")
                .put("path", "/")
                .put("scrubops", List.of("recursive", "repair")));
    }

    private String pathOf(long snapshotOfAnn) {
        return "ann//"
                + requireNonNull(fs.daemon().rank.tree().snapshots().get(snapshotOfAnn))
                        .name()
                        .utf8();
    }

    private long snapshot(String directory) {
        FilePath path = FilePath.of(fs.stat(directory).ino(), "/s" + fs.admin.lastTid);
        return target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, path)).snap();
    }

    private void call(MdsOp op, String path, String path2) {
        assertThat(fs.await(fs.admin.call(op, RequestArgs.NONE, path, path2, ""))
                        .result())
                .isZero();
    }

    private List<ReaddirPage.Entry> list(MdsOp op, String path) {
        return ReaddirPage.CODEC
                .fromBytes(fs.call(fs.admin, op, LIST, path).extra())
                .entries();
    }

    private void restartWithColdCache() {
        fs.admin.trimCache();
        fs.tell("flush journal");
        fs.restart();
    }

    private List<SnapRealm> traceOf(String path) {
        ClientReply reply = fs.call(fs.admin, MdsOp.GETATTR, TestFileSystem.GETATTR, path);
        return SnapRealm.TRACE.fromBytes(reply.snapTrace());
    }

    /** Returns the snapshots with which a client writes a file, the newest first. */
    private List<Long> contextOf(String path) {
        List<Long> ids = new ArrayList<>();
        for (SnapRealm realm : traceOf(path).reversed()) {
            ids.removeIf(id -> id < realm.parentSince());
            ids.addAll(realm.snaps());
            ids.addAll(realm.priorParentSnaps());
        }
        ids.sort(Comparator.reverseOrder());
        return ids;
    }

    private List<Long> keptAtDeletion(String path, long ino) {
        call(MdsOp.UNLINK, path, "");
        fs.admin.trimCache();
        fs.pass(2);
        return fs.pools.snapshotsOfDeleted(DATA_POOL, FileLayout.objectName(ino, 0));
    }
}
