package io.spirula.mds.request;

import static io.spirula.mds.harness.TestFileSystem.METADATA_POOL;
import static io.spirula.mds.harness.TestFileSystem.target;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Directory;
import io.spirula.mds.state.Inode;
import io.spirula.mds.store.OmapTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Damages a directory with several fragments. Its intact names must stay usable, and the others must give errors. */
class DamagedDirectoryTest {
    private static final String ERROR = Errno.textOf(Errno.EIO);

    /** The names in the order of a listing. */
    private static final List<String> NAMES = IntStream.range(0, 24)
            .mapToObj(i -> "f" + i)
            .sorted(Comparator.comparing(name -> Directory.keyOf(Bytes.of(name))))
            .toList();

    private final TestFileSystem fs = new TestFileSystem();
    private final long directory = target(fs.mkdir(fs.admin, "d")).ino();
    private final Map<String, Long> files = new HashMap<>();

    DamagedDirectoryTest() {
        fs.configure(Map.of("mds_bal_split_size", "10"));
        fs.restart();
        NAMES.forEach(name -> files.put(name, fs.writeFile("d/" + name, 1)));
        forget();
    }

    @Test
    void aListingHasTheNamesOfTheIntactFragmentsAndThenFails() {
        int lost = dentries(directory).size() - 1;
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());

        assertThat(list("d")).isEqualTo(failingAfter(NAMES.subList(lost, NAMES.size())));
        fs.stat("d/" + NAMES.getLast());
        repair();
        assertThat(list("d")).isEqualTo(NAMES);
    }

    @Test
    void aChangeDoesNotTakeALostNameForAnUnusedOne() {
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());

        assertThat(fs.call(fs.admin, MdsOp.UNLINK, RequestArgs.NONE, "d/" + NAMES.getFirst())
                        .result())
                .isEqualTo(-Errno.EROFS);
    }

    @ParameterizedTest
    @ValueSource(strings = {"d", "/s/d"})
    void aListingPassesWholePagesOfLostInodesAndFailsAtItsEnd(String path) {
        target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        forget();
        OmapTable table = Inode.tableOf(requireNonNull(files.get(NAMES.getFirst())));
        Map<Bytes, Bytes> inodes = fs.pools.object(METADATA_POOL, table.objectName()).omap;
        Map<Bytes, Bytes> intact = Map.copyOf(inodes);
        NAMES.subList(0, 12).forEach(name -> inodes.remove(OmapTable.key(requireNonNull(files.get(name)))));

        assertThat(list(path)).isEqualTo(failingAfter(NAMES.subList(12, NAMES.size())));
        inodes.putAll(intact);
        fs.pass(2);
        assertThat(list(path)).isEqualTo(NAMES);
    }

    @Test
    void theLossOfDentriesThatOnlyASnapshotHasIsNoticed() {
        long emptied = target(fs.mkdir(fs.admin, "e")).ino();
        fs.writeFile("e/f", 1);
        target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        fs.call(fs.admin, MdsOp.UNLINK, RequestArgs.NONE, "e/f");
        forget();
        dentries(emptied).clear();

        assertThat(list("/s/e")).containsExactly(ERROR);
        assertThat(fs.daemon().rank.tree().damage().all()).containsKey(emptied);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void anOutdatedFragmentDoesNotServeAFileUnderItsFormerName(boolean listsFirst) {
        long outdated = target(fs.mkdir(fs.admin, "e")).ino();
        fs.writeFile("e/f", 1);
        forget();
        Map<Bytes, Bytes> older = Map.copyOf(dentries(outdated));
        target(fs.await(fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "moved", "e/f", "")));
        long newer = fs.writeFile("e/f", 2);
        forget();
        dentries(outdated).putAll(older);

        if (listsFirst) {
            assertThat(list("e")).containsExactly(ERROR);
        }
        assertThat(fs.call(fs.admin, MdsOp.OPEN, TestFileSystem.WRITE, "e/f").result())
                .isEqualTo(-Errno.EIO);
        assertThat(fs.daemon().rank.tree().damage().all()).containsKey(outdated);
        repair();
        assertThat(fs.stat("e/f").ino()).isEqualTo(newer);
    }

    @Test
    void aRepairRemovesAnObjectThatIsNoFragmentOfItsDirectory() {
        String stray = new OmapTable(OmapTable.Kind.DIRECTORY, directory, 1).objectName();
        fs.pools.object(METADATA_POOL, stray).omap.putAll(dentries(directory));
        dentries(directory).clear();

        repair();
        forget();

        assertThat(fs.pools.names(METADATA_POOL)).doesNotContain(stray);
        assertThat(list("d")).isEqualTo(NAMES);
    }

    @Test
    void aSnapshotOfWhichARepairCannotRestoreEveryNameIsNotListedAsComplete() {
        target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "/older"));
        fs.call(fs.admin, MdsOp.UNLINK, RequestArgs.NONE, "d/" + NAMES.getFirst());
        target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "/newer"));
        forget();
        dentries(directory).clear();

        repair();
        forget();

        List<String> others = NAMES.subList(1, NAMES.size());
        assertThat(list("/older/d")).isEqualTo(failingAfter(others));
        assertThat(list("/newer/d")).isEqualTo(others);
        assertThat(lookUp("/older/d/" + NAMES.getFirst())).isEqualTo(-Errno.EIO);
        assertThat(lookUp("/newer/d/" + NAMES.getFirst())).isEqualTo(-Errno.ENOENT);
        assertThat(diff("/newer/d", "/older")).isEqualTo(-Errno.EIO);
        assertThat(fs.daemon().rank.tree().damage().summary()).isEqualTo("snapshot older of 0x1 lacks entries of /d");
    }

    @ParameterizedTest
    @ValueSource(strings = {"d", "/s/d"})
    void aListingThatHasLeftOutAnInodeFailsAlsoAfterAFailover(String path) {
        target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        forget();
        long lost = requireNonNull(files.get(NAMES.getFirst()));
        fs.pools.object(METADATA_POOL, Inode.tableOf(lost).objectName()).omap.remove(OmapTable.key(lost));
        target(fs.call(fs.admin, MdsOp.READDIR, new RequestArgs.Readdir(0, 4, 0, 0, 0), path));
        fs.restart();

        var rest = fs.admin.call(MdsOp.READDIR, new RequestArgs.Readdir(0, 4, 0, 0, 0), path, NAMES.getLast(), "");

        assertThat(fs.await(rest).result()).isEqualTo(-Errno.EIO);
    }

    private int lookUp(String path) {
        return fs.call(fs.admin, MdsOp.LOOKUP, TestFileSystem.GETATTR, path).result();
    }

    private int diff(String path, String other) {
        var args = new RequestArgs.SnapshotDiff(
                new RequestArgs.Readdir(0, 0, 0, 0, 0), fs.stat(other).snap());
        return fs.call(fs.admin, MdsOp.READDIR_SNAPDIFF, args, path).result();
    }

    private static List<String> failingAfter(List<String> names) {
        List<String> all = new ArrayList<>(names);
        all.add(ERROR);
        return all;
    }

    /** Lists a directory in small pages. The text of an error takes the place of a last name. */
    private List<String> list(String path) {
        List<String> names = new ArrayList<>();
        while (true) {
            String after = names.isEmpty() ? "" : names.getLast();
            var args = new RequestArgs.Readdir(0, 4, 0, 0, 0);
            ClientReply reply = fs.await(fs.admin.call(MdsOp.READDIR, args, path, after, ""));
            if (reply.result() != 0) {
                names.add(Errno.textOf(-reply.result()));
                return names;
            }
            ReaddirPage page = ReaddirPage.CODEC.fromBytes(reply.extra());
            page.entries().forEach(entry -> names.add(entry.name().utf8()));
            if ((page.flags() & ReaddirPage.END) != 0) {
                return names;
            }
            assertThat(page.entries()).isNotEmpty();
        }
    }

    /** Returns the records of a directory's first fragment. */
    private Map<Bytes, Bytes> dentries(long ino) {
        return fs.pools.object(METADATA_POOL, Directory.tableOf(ino).objectName()).omap;
    }

    private void repair() {
        fs.tell(Json.object()
                .put("prefix", "scrub start")
                .put("path", "/")
                .put("scrubops", List.of("recursive", "repair")));
    }

    /** Leaves the metadata in the tables alone. */
    private void forget() {
        fs.admin.closeFiles();
        fs.pass(1);
        fs.tell("flush journal");
        fs.tell("cache drop");
    }
}
