package io.spirula.mds.state;

import static io.spirula.mds.harness.TestFileSystem.GETATTR;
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
import io.spirula.it.support.Tier;
import io.spirula.mds.harness.TestFileSystem;
import io.spirula.mds.store.OmapTable;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Uses a directory whose dentries take twice the memory that a tiny heap has for them. */
@Tag(Tier.CI)
class DirectoryFragmentsTest {
    private static final long HEAP_BYTES = 2 << 20;
    private static final MemoryLimits LIMITS = new MemoryLimits(HEAP_BYTES);
    private static final RequestArgs MAKE = new RequestArgs.MknodMkdir(0, 0);

    /** The names in the order of a listing. */
    private static final List<String> NAMES = IntStream.range(0, 1400)
            .mapToObj(i -> "n".repeat(250) + i)
            .sorted(Comparator.comparing(name -> Directory.keyOf(Bytes.of(name))))
            .toList();

    private final TestFileSystem fs = new TestFileSystem(HEAP_BYTES);
    private final long directory = target(fs.mkdir(fs.admin, "d")).ino();

    DirectoryFragmentsTest() {
        // This order does not follow the hashes.
        NAMES.stream().sorted().forEach(name -> target(call(MdsOp.MKDIR, MAKE, "d/" + name)));
    }

    @Test
    void aLargeDirectoryIsListedAndRemovedInBoundedMemoryAndObjects() {
        fs.restart();
        assertThat(list("d")).isEqualTo(NAMES);
        forget();
        assertThat(objects())
                .hasSizeGreaterThan(10)
                .allMatch(name -> fs.pools.object(METADATA_POOL, name).omap.size() < 100);

        NAMES.stream().sorted().forEach(this::remove);

        assertThat(list("d")).isEmpty();
        forget();
        assertThat(objects()).hasSize(1);
        assertThat(call(MdsOp.RMDIR, RequestArgs.NONE, "d").result()).isZero();
        forget();
        assertThat(objects()).isEmpty();
    }

    @Test
    void aLookupReadsOnlyItsDentryAndUnusedNamesDoNotFillTheCache() {
        forget();
        target(call(MdsOp.LOOKUP, GETATTR, "d/" + NAMES.get(700)));
        assertThat(cache().entryCount()).isEqualTo(2);

        for (String name : NAMES) {
            assertThat(call(MdsOp.LOOKUP, GETATTR, "d/x" + name).result()).isEqualTo(-Errno.ENOENT);
        }
    }

    @Test
    void aSnapshotListsItsNamesAfterFragmentsThatHaveNoneOfThem() {
        NAMES.subList(1, 1399).forEach(this::remove);
        target(call(MdsOp.MKSNAP, RequestArgs.NONE, "/s"));
        NAMES.subList(1, 1399).forEach(name -> target(call(MdsOp.MKDIR, MAKE, "d/" + name)));
        remove(NAMES.getLast());
        forget();

        assertThat(list("/s/d")).containsExactly(NAMES.getFirst(), NAMES.getLast());
        assertThat(list("d")).isEqualTo(NAMES.subList(0, 1399));
    }

    @Test
    void theReadOfAFragmentDoesNotUndoAChangeThatWasEvictedMeanwhile() {
        forget();
        target(call(MdsOp.LOOKUP, GETATTR, "d/" + NAMES.getFirst()));
        fs.pools.stall(
                object -> object.name().equals(Directory.tableOf(directory).objectName()));
        CompletableFuture<ClientReply> listing = startPage("d", "");
        fs.pass(1);
        assertThat(listing).isNotDone();

        remove(NAMES.getFirst());
        cache().trim(0);
        fs.pools.resume();

        assertThat(page(listing).entries().getFirst().name().utf8()).isEqualTo(NAMES.get(1));
        assertThat(fs.daemon().rank.tree().damage().all()).isEmpty();
    }

    @Test
    void aLostFragmentIsNoticedByTheReadOfOneDentryAndIsRebuilt() {
        forget();
        fs.pools.remove(METADATA_POOL, Directory.tableOf(directory).objectName());

        assertThat(call(MdsOp.MKDIR, MAKE, "d/" + NAMES.getFirst()).result()).isEqualTo(-Errno.EROFS);
        assertThat(fs.daemon().rank.tree().damage().all()).containsKey(directory);
        repair();
        assertIntact();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void theLookupOfALostDentryFailsWithEio(boolean failsOver) {
        String name = nameInFirstFragment();
        cache().trim(0);
        target(call(MdsOp.MKDIR, MAKE, "d/" + name));
        fs.tell("flush journal");
        cache().trim(0);
        firstFragment().remove(Directory.keyOf(Bytes.of(name)));
        if (failsOver) {
            fs.restart();
        }

        assertThat(call(MdsOp.LOOKUP, GETATTR, "d/" + name).result()).isEqualTo(-Errno.EIO);
        assertThat(fs.daemon().rank.tree().damage().all()).containsKey(directory);
    }

    @Test
    void anOlderCopyOfAFragmentIsNoticedThoughItHasAsManyDentries() {
        String name = nameInFirstFragment();
        forget();
        Map<Bytes, Bytes> older = Map.copyOf(firstFragment());
        String former = NAMES.stream()
                .filter(each -> each.length() == name.length())
                .findFirst()
                .orElseThrow();
        assertThat(older).containsKey(Directory.keyOf(Bytes.of(former)));
        target(await(fs.admin.call(MdsOp.RENAME, RequestArgs.NONE, "d/" + name, "d/" + former, "")));
        forget();
        firstFragment().clear();
        firstFragment().putAll(older);

        assertThat(call(MdsOp.LOOKUP, GETATTR, "d/" + name).result()).isEqualTo(-Errno.EIO);
    }

    @Test
    void newAndRemovedNamesNeedNoReadOfAFragmentThatWasReadBefore() {
        String name = nameInFirstFragment();
        fs.restart();
        assertThat(call(MdsOp.LOOKUP, GETATTR, "d/" + name).result()).isEqualTo(-Errno.ENOENT);
        cache().trim(0);
        remove(NAMES.getFirst());
        cache().trim(0);
        fs.pools.stall(
                object -> object.name().startsWith(Directory.tableOf(directory).objectName()));

        assertThat(call(MdsOp.LOOKUP, GETATTR, "d/" + NAMES.getFirst()).result())
                .isEqualTo(-Errno.ENOENT);
        target(call(MdsOp.MKDIR, MAKE, "d/" + name));
    }

    /** Returns an unused name that belongs in the first fragment. */
    private static String nameInFirstFragment() {
        Bytes end = Directory.keyOf(Bytes.of(NAMES.get(5)));
        return IntStream.range(1000, 10_000)
                .mapToObj(i -> "x".repeat(250) + i)
                .filter(name -> Directory.keyOf(Bytes.of(name)).compareTo(end) < 0)
                .findFirst()
                .orElseThrow();
    }

    private Map<Bytes, Bytes> firstFragment() {
        return fs.pools.object(METADATA_POOL, Directory.tableOf(directory).objectName()).omap;
    }

    @Test
    void aDirectoryThatHasLostItsInodeAndMostFragmentsIsRebuilt() {
        forget();
        fs.pools
                .object(METADATA_POOL, Inode.tableOf(directory).objectName())
                .omap
                .remove(OmapTable.key(directory));
        objects().stream().skip(3).forEach(name -> fs.pools.remove(METADATA_POOL, name));

        repair();
        assertIntact();
    }

    @Test
    void aDirectoryStaysReadOnlyIfAFailoverInterruptsItsRepair() {
        forget();
        objects().forEach(name -> fs.pools.remove(METADATA_POOL, name));
        fs.stat("d");
        Directory damaged = requireNonNull(fs.daemon().rank.tree().cache().cached(directory))
                .directory();
        var repair = fs.startTell(scrub());
        fs.reactor.runUntil(() -> damaged.nameCount() == 0);
        fs.reactor.runUntil(() -> damaged.nameCount() > 1000);
        assertThat(repair).isNotDone();
        fs.restart();

        assertThat(call(MdsOp.MKDIR, MAKE, "d/new").result()).isEqualTo(-Errno.EROFS);
        repair();
        assertIntact();
    }

    private void assertIntact() {
        forget();
        assertThat(list("d")).isEqualTo(NAMES);
        assertThat(fs.stat("").tree().directories()).isEqualTo(NAMES.size() + 2);
        target(call(MdsOp.MKDIR, MAKE, "d/new"));
        assertThat(fs.daemon().rank.tree().damage().all()).isEmpty();
    }

    private static Json scrub() {
        return Json.object()
                .put("prefix", "scrub start")
                .put("path", "/")
                .put("scrubops", List.of("recursive", "repair"));
    }

    private void repair() {
        assertThat(await(fs.startTell(scrub())).result()).isZero();
    }

    private List<String> list(String path) {
        List<String> names = new ArrayList<>();
        while (true) {
            ReaddirPage page = page(startPage(path, names.isEmpty() ? "" : names.getLast()));
            page.entries().forEach(entry -> names.add(entry.name().utf8()));
            if ((page.flags() & ReaddirPage.END) != 0) {
                return names;
            }
            assertThat(page.entries()).isNotEmpty();
        }
    }

    private CompletableFuture<ClientReply> startPage(String path, String after) {
        return fs.admin.call(MdsOp.READDIR, new RequestArgs.Readdir(0, 0, 0, 0, 0), path, after, "");
    }

    private ReaddirPage page(CompletableFuture<ClientReply> reply) {
        ReaddirPage page = ReaddirPage.CODEC.fromBytes(await(reply).extra());
        fs.admin.trimCache();
        return page;
    }

    private void remove(String name) {
        assertThat(call(MdsOp.RMDIR, RequestArgs.NONE, "d/" + name).result()).isZero();
    }

    private ClientReply call(MdsOp op, RequestArgs args, String path) {
        ClientReply reply = await(fs.admin.call(op, args, path, "", ""));
        fs.admin.trimCache();
        return reply;
    }

    /** Waits for a result, and checks the memory of the dentries after each task. */
    private <T> T await(CompletableFuture<T> result) {
        fs.reactor.runUntil(() -> {
            assertThat(cache().sizeBytes()).isLessThan(LIMITS.dentryCacheBytes() * 5 / 4);
            return result.isDone();
        });
        return requireNonNull(result.join());
    }

    private DirectoryCache cache() {
        return fs.daemon().rank.tree().cache().directories();
    }

    private List<String> objects() {
        return fs.pools.names(METADATA_POOL).stream()
                .filter(name -> name.matches(Directory.tableOf(directory).objectName() + "(\\..*)?"))
                .toList();
    }

    /** Leaves the metadata in the tables alone. */
    private void forget() {
        fs.admin.closeFiles();
        fs.pass(1);
        fs.tell("flush journal");
        fs.tell("cache drop");
    }
}
