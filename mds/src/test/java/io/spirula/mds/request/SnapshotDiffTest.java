package io.spirula.mds.request;

import static io.spirula.mds.harness.TestFileSystem.path;
import static io.spirula.mds.harness.TestFileSystem.target;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.message.cephfs.ClientReply;
import io.spirula.common.message.cephfs.FilePath;
import io.spirula.common.message.cephfs.MdsOp;
import io.spirula.common.message.cephfs.ReaddirPage;
import io.spirula.common.message.cephfs.RequestArgs;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.mds.harness.TestClient;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.state.Directory;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the diffs of directories and files between two snapshots. */
class SnapshotDiffTest {
    private final TestFileSystem fs = new TestFileSystem();
    private final long own = target(fs.mkdir(fs.admin, "own")).ino();

    @Test
    void removedEntriesHaveTheOlderSnapshotAndAllOthersTheNewer() {
        create("own/same", "own/chmod", "own/written", "own/removed", "own/replaced");
        target(fs.await(fs.start(fs.admin, MdsOp.LINK, RequestArgs.NONE, path("own/link"), path("own/written"), "")));
        target(fs.mkdir(fs.admin, "own/directory"));
        long one = snapshot(own, "one");
        create("own/between");
        snapshot(own, "middle");
        target(fs.setattr(fs.admin, "own/chmod", RequestArgs.Setattr.MODE, "600", 0));
        target(fs.setattr(fs.admin, "own/written", RequestArgs.Setattr.MTIME, "0", 0));
        remove("own/removed", "own/replaced", "own/between");
        create("own/replaced", "own/new");
        long two = snapshot(own, "two");
        remove("own/same", "own/new");

        List<String> expected = List.of(
                "directory " + two,
                "link " + two,
                "new " + two,
                "removed " + one,
                "replaced " + one,
                "replaced " + two,
                "written " + two);
        assertThat(diff("/one", two, 0)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(diff("/two", one, 0)).containsExactlyInAnyOrderElementsOf(expected);
        assertThat(diff("/one", two, 1))
                .containsExactlyInAnyOrderElementsOf(expected)
                .containsSequence("replaced " + one, "replaced " + two);
    }

    @Test
    @Tag(Tier.CI)
    void aDifferenceBehindManyUnchangedNamesIsFoundWithAColdCache() {
        List<String> names = IntStream.range(0, 2200)
                .mapToObj(i -> "f" + i)
                .sorted(Comparator.comparing(name -> Directory.keyOf(Bytes.of(name))))
                .toList();
        names.forEach(name -> create("own/" + name));
        snapshot(own, "one");
        target(fs.setattr(fs.admin, "own/" + names.get(1100), RequestArgs.Setattr.LENGTH, "0", 5));
        long two = snapshot(own, "two");
        fs.admin.trimCache();
        fs.pass(2);
        fs.tell("cache drop");

        assertThat(diff("/one", two, 0)).containsExactly(names.get(1100) + " " + two);
    }

    @Test
    void aTenantLearnsNothingFromOtherSnapshotsOrOfADirectoryThatHasLeft() {
        long foreign = target(fs.mkdir(fs.admin, "foreign")).ino();
        target(fs.mkdir(fs.admin, "own/d"));
        create("foreign/f");
        snapshot(own, "one");
        target(fs.await(fs.start(fs.admin, MdsOp.RENAME, RequestArgs.NONE, path("foreign/d"), path("own/d"), "")));
        create("foreign/d/secret");
        long two = snapshot(own, "two");
        long unrelated = snapshot(foreign, "unrelated");
        TestClient tenant = fs.client("allow r path=/own");

        assertThat(page(tenant, "/one", two, "", 0).result()).isZero();
        assertThat(page(tenant, "/one", unrelated, "", 0).result()).isEqualTo(-Errno.ENOENT);
        assertThat(page(tenant, "/one/d", two, "", 0).result()).isEqualTo(-Errno.EACCES);
        assertThat(blocks(tenant, FilePath.of(own, "/one/d"), FilePath.of(foreign, "/unrelated/f"), 0)
                        .result())
                .isEqualTo(-Errno.EACCES);
    }

    @Test
    void theBlocksOfAFileComeInPagesAndEndWithItsNewObjects() {
        create("own/f");
        target(fs.setattr(fs.admin, "own/f", RequestArgs.Setattr.LENGTH, "0", 20L << 22));
        snapshot(own, "one");
        target(fs.setattr(fs.admin, "own/f", RequestArgs.Setattr.LENGTH, "0", 21L << 22));
        snapshot(own, "two");

        assertThat(blocks(0)).containsExactly(1L, 16L);
        assertThat(blocks(16)).containsExactly(1L, 20L);
        assertThat(blocks(20)).containsExactly(0L, 20L, 20L << 22, 1L << 22);
    }

    /** Returns whether more follows, the next position, and the offsets and lengths. */
    private List<Long> blocks(long first) {
        ClientReply reply = blocks(fs.admin, FilePath.of(own, "/one/f"), FilePath.of(own, "/two/f"), first);
        return new Decoder(reply.extra()).struct(1, (in, version) -> {
            List<Long> numbers = new ArrayList<>(List.of((long) in.i32(), in.u64()));
            in.list(d -> List.of(d.u64(), d.u64())).forEach(numbers::addAll);
            return numbers;
        });
    }

    private ClientReply blocks(TestClient by, FilePath from, FilePath to, long first) {
        return fs.await(fs.start(by, MdsOp.FILE_BLOCKDIFF, new RequestArgs.BlockDiff(first, 1000), from, to, ""));
    }

    private List<String> diff(String directory, long other, int pageEntries) {
        List<String> all = new ArrayList<>();
        String last = "";
        while (true) {
            ClientReply reply = page(fs.admin, directory, other, last, pageEntries);
            assertThat(target(reply).snap()).isEqualTo(other);
            ReaddirPage page = ReaddirPage.CODEC.fromBytes(reply.extra());
            page.entries()
                    .forEach(entry ->
                            all.add(entry.name().utf8() + " " + entry.inode().snap()));
            if (page.isEnd()) {
                return all;
            }
            last = page.entries().getLast().name().utf8();
        }
    }

    private ClientReply page(TestClient by, String directory, long other, String last, int entries) {
        var args = new RequestArgs.SnapshotDiff(new RequestArgs.Readdir(0, entries, 0, 0, 0), other);
        return fs.await(fs.start(by, MdsOp.READDIR_SNAPDIFF, args, FilePath.of(own, directory), path(last), ""));
    }

    private long snapshot(long directory, String name) {
        return target(fs.call(fs.admin, MdsOp.MKSNAP, RequestArgs.NONE, FilePath.of(directory, "/" + name)))
                .snap();
    }

    private void create(String... paths) {
        List.of(paths).forEach(path -> target(fs.make(fs.admin, MdsOp.MKNOD, path, "644")));
    }

    private void remove(String... paths) {
        for (String path : paths) {
            assertThat(fs.call(fs.admin, MdsOp.UNLINK, RequestArgs.NONE, path).result())
                    .isZero();
        }
    }
}
