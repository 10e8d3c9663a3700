package io.spirula.mds.rank;

import static io.spirula.mds.harness.TestFileSystem.DATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.GETATTR;
import static io.spirula.mds.harness.TestFileSystem.METADATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.fs.MdsState;
import io.spirula.common.message.cephfs.CapBits;
import io.spirula.common.message.cephfs.FileLayout;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.ExportPin;
import io.spirula.mds.state.FileTree;
import io.spirula.mds.state.Inode;
import io.spirula.mds.store.OmapTable;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages the metadata pool. The MDS must answer with errors, and a repair must restore the files. */
class RepairTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final long directory = target(fs.mkdir(fs.admin, "d")).ino();
    private final long file = fs.writeFile("d/f", 2);

    @Test
    void aLostDirectoryObjectIsRebuiltFromTheInodesThatNameIt() {
        forget();
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());
        assertThat(fs.mkdir(fs.admin, "d/e").result()).isEqualTo(-Errno.EROFS);
        repair();
        assertThat(fs.stat("d/f").ino()).isEqualTo(file);
        target(fs.mkdir(fs.admin, "d/e"));
    }

    @Test
    void lostInodesComeBackWithTheSizesOfTheirObjects() {
        forget();
        inodes().keySet().removeAll(List.of(OmapTable.key(directory), OmapTable.key(file)));
        assertThat(errnoOfStat("d/f")).isEqualTo(Errno.EIO);
        repair();
        assertThat(fs.stat("d/f").size().bytes()).isEqualTo((4 << 20) + 10);
        assertThat(fs.stat("").tree().bytes()).isEqualTo((4 << 20) + 10);
    }

    @Test
    void aDataScanPutsAFileWithoutABacktraceIntoLostAndFound() {
        forget();
        inodes().remove(OmapTable.key(file));
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());
        fs.pools.object(DATA_POOL, FileLayout.objectName(file, 0)).xattrs.clear();
        assertThat(fs.tell("data scan").result()).isZero();
        assertThat(fs.stat("lost+found/" + Long.toHexString(file)).ino()).isEqualTo(file);
    }

    @Test
    void inodesThatNoEntryNamesGoToLostAndFoundThoughNoDirectoryIsDamaged() {
        long inner = target(fs.mkdir(fs.admin, "d/e")).ino();
        long below = fs.writeFile("d/e/g", 1);
        long linked = fs.writeFile("d/linked", 1);
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, "second", "d/linked", "")));
        rollBackEntries("f", "e", "linked");
        long successor = fs.writeFile("d/f", 1);

        repair();

        assertThat(fs.stat("lost+found/" + Long.toHexString(file)).size().bytes())
                .isEqualTo((4 << 20) + 10);
        assertThat(fs.stat("lost+found/" + Long.toHexString(inner) + "/g").ino())
                .isEqualTo(below);
        assertThat(fs.stat("second").ino()).isEqualTo(linked);
        assertThat(fs.stat("second").links()).isEqualTo(1);
        assertThat(fs.stat("d/f").ino()).isEqualTo(successor);
        assertThat(fs.stat("").tree().bytes()).isEqualTo((4 << 20) + 40);
        assertThat(fs.daemon().rank.tree().damage().all()).isEmpty();
    }

    @Test
    void aClientStopsCachingTheLinkCountOfAFileWhoseLostNameIsDropped() {
        target(fs.await(fs.admin.call(MdsOp.LINK, RequestArgs.NONE, "second", "d/f", "")));
        rollBackEntries("f");
        assertThat(fs.stat("second").links()).isEqualTo(2);
        assertThat(requireNonNull(fs.admin.caps.get(file)).bits & CapBits.LINK_SHARED)
                .isNotZero();

        repair();
        fs.pass(1);

        assertThat(requireNonNull(fs.admin.caps.get(file)).bits & CapBits.LINK_SHARED)
                .isZero();
    }

    @Test
    void theRepairOfOneDirectoryKeepsBothInodesThatClaimOneName() {
        rollBackEntries("f");
        long successor = fs.writeFile("d/f", 1);
        forget();
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());

        fs.tell(Json.object().put("prefix", "scrub start").put("path", "/d").put("scrubops", List.of("repair")));

        long loser = fs.stat("d/f").ino() == file ? successor : file;
        assertThat(fs.stat("lost+found/" + Long.toHexString(loser)).ino()).isEqualTo(loser);
        assertThat(fs.stat("").tree().bytes()).isEqualTo((4 << 20) + 20);
    }

    @Test
    void anInodeIsFoundWhoseDirectoryHasVanishedWithoutATrace() {
        long inner = target(fs.mkdir(fs.admin, "d/e")).ino();
        long below = fs.writeFile("d/e/g", 1);
        rollBackEntries("e");
        inodes().remove(OmapTable.key(inner));
        fs.pools.remove(METADATA_POOL, Directory.tableOf(inner).objectName());

        repair();

        assertThat(fs.stat("lost+found/" + Long.toHexString(inner) + "/g").ino())
                .isEqualTo(below);
        assertThat(fs.daemon().rank.tree().damage().all()).isEmpty();
    }

    @Test
    void bothInodesThatClaimOneNameInAVanishedDirectoryAreKept() {
        rollBackEntries("f");
        fs.writeFile("d/f", 1);
        FileTree tree = fs.daemon().rank.tree();
        Inode root = requireNonNull(tree.cache().cached(FilePath.ROOT_INO));
        tree.namespace().setEntry(root.directory(), Directory.keyOf(Bytes.of("d")), 0);
        tree.namespace().update(root, null, now -> now.addSubdirectories(-1));
        forget();
        inodes().remove(OmapTable.key(directory));
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());

        repair();

        assertThat(fs.stat("").tree().files()).isEqualTo(2);
        assertThat(fs.stat("").tree().bytes()).isEqualTo((4 << 20) + 20);
    }

    /** Removes entries of the directory together with their counts, as older copies of its objects would. */
    private void rollBackEntries(String... names) {
        FileTree tree = fs.daemon().rank.tree();
        Inode parent = requireNonNull(tree.cache().cached(directory));
        for (String name : names) {
            tree.namespace().setEntry(parent.directory(), Directory.keyOf(Bytes.of(name)), 0);
            tree.namespace().update(parent, null, now -> now.addFiles(-1));
        }
        forget();
    }

    @Test
    void aRepairRemovesNoNameWhileTheDataPoolCannotBeRead() {
        forget();
        inodes().remove(OmapTable.key(file));
        fs.pools.refuse(DATA_POOL, Errno.EPERM);
        repair();
        assertThat(errnoOfStat("d/f")).isEqualTo(Errno.EIO);
        fs.pools.refuse(DATA_POOL, 0);
        repair();
        assertThat(fs.stat("d/f").ino()).isEqualTo(file);
    }

    @Test
    void aNewFileSystemOnTheOldPoolsDoesNotReuseTheNumberOfAFile() {
        forget();
        fs.pools.remove(METADATA_POOL, ".*");
        fs.replace(fs.newStandby(), MdsState.CREATING);
        fs.awaitActive();
        TestClient client = fs.client("allow rw");
        assertThat(target(fs.mkdir(client, "new")).ino()).isGreaterThan(file);
        assertThat(fs.tell("data scan").result()).isZero();
        assertThat(target(fs.call(client, MdsOp.GETATTR, GETATTR, "d/f")).ino()).isEqualTo(file);
    }

    @ParameterizedTest
    @ValueSource(strings = {"layout", "pin", "links"})
    void aRecordWithAnImpossibleValueIsDamageAndDoesNotStopTheDaemon(String field) {
        FileTree tree = fs.daemon().rank.tree();
        Inode root = requireNonNull(tree.cache().cached(FilePath.ROOT_INO));
        Inode inode = requireNonNull(tree.cache().cached(field.equals("layout") ? file : directory));
        fs.tell("flush journal");
        switch (field) {
            case "layout" -> tree.namespace().update(inode, null, now -> now.setLayout(FileLayout.NONE));
            case "pin" ->
                tree.namespace()
                        .update(inode, null, now -> now.setPolicies(new TreeMap<>(Map.of(ExportPin.FIXED, "x"))));
            default -> tree.namespace().link(root, Bytes.of("second"), inode, Instant.EPOCH, null);
        }
        forget();
        assertThat(fs.call(fs.admin, MdsOp.OPEN, TestFileSystem.WRITE, "d/f").result())
                .isEqualTo(-Errno.EIO);
        assertThat(tree.damage().all()).containsKey(inode.ino);
    }

    /** Leaves the metadata in the tables alone. */
    private void forget() {
        fs.admin.closeFiles();
        fs.pass(1);
        fs.tell("flush journal");
        fs.tell("cache drop");
    }

    private Map<Bytes, Bytes> inodes() {
        return fs.pools.object(METADATA_POOL, Inode.tableOf(file).objectName()).omap;
    }

    private int errnoOfStat(String path) {
        return -fs.call(fs.admin, MdsOp.GETATTR, GETATTR, path).result();
    }

    private void repair() {
        assertThat(fs.tell(Json.object()
                                .put("prefix", "scrub start")
                                .put("path", "/")
                                .put("scrubops", List.of("recursive", "repair")))
                        .result())
                .isZero();
    }
}
