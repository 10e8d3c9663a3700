package io.spirula.rbd.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Clock;
import io.spirula.common.rbd.FeatureBits;
import io.spirula.common.rbd.SnapshotDescription;
import io.spirula.common.rbd.TrashEntry;
import io.spirula.common.types.Errno;
import io.spirula.librados.IoCtx;
import io.spirula.librados.LockRequest;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.mon.daemon.AbsentManager;
import io.spirula.testing.rados.RadosCluster;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CancellationException;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInfo;
import org.junit.jupiter.api.TestInstance;

/**
 * Removes rbd images as the manager's tasks do, each test in a namespace of its own. Expected values: librbd's
 * image/PreRemoveRequest.cc, image/DetachChildRequest.cc, api/Trash.cc and managed_lock/BreakRequest.cc.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class ImageRemovalTest {
    private static final long LAYERING = 1;
    private static final long LOCKED = LAYERING | FeatureBits.EXCLUSIVE_LOCK;
    private static final long MAPPED = LOCKED | FeatureBits.OBJECT_MAP | FeatureBits.FAST_DIFF;
    private static final int SOURCE_USER = 0;
    private static final int RESTORING = 3;
    private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000L);

    private record FixedClock(Instant now, long nanoTime) implements Clock {}

    private RadosCluster cluster;
    private Rados rados;
    private RbdPoolNamespace pool;

    @BeforeAll
    void start() {
        cluster = RadosCluster.builder((reactor, random, messengers, failures) -> AbsentManager.FACTORY)
                .ignoreHealthCheck("MGR_DOWN")
                .osds(1)
                .poolPlacementGroups(1)
                .start();
        rados = cluster.connect();
        rados.createPool("images");
        rados.createPool("data");
    }

    @AfterAll
    void stop() {
        rados.close();
        cluster.close();
    }

    @BeforeEach
    void enterNamespace(TestInfo test) {
        Bytes namespace = Bytes.of(test.getTestMethod().orElseThrow().getName());
        pool = new RbdPoolNamespace(
                rados.ioCtx("images").withNamespace(namespace), new QueryLimit(), (headers, data) -> false);
    }

    @Test
    void onlyTheObjectsOfTheImageAreRemoved() {
        create("10", MAPPED);
        List<String> others = objects();
        ImageHeader small = create("1", MAPPED);
        assertThat(remove(small)).isTrue();
        assertThat(objects()).isEqualTo(others);

        ImageHeader large = create("1", LOCKED); // so large that the pool is listed
        large.change("set_size", in -> in.u64(1L << 40));
        pool.io().writeFull("rbd_data.1.000000000003ffff", new byte[] {1});
        assertThat(remove(large)).isTrue();
        assertThat(objects()).isEqualTo(others);
        assertThat(new ImageHeader(pool, "10").name()).isEqualTo("disk10");
    }

    @Test
    void aCloneWhoseFlattenWasInterruptedStillFreesItsParent() {
        ImageHeader parent = create("1", LOCKED);
        long snapshot = snapshot(parent);
        cloneOf(parent, snapshot, "2");
        ImageHeader clone = new ImageHeader(pool, "2");
        removal().clones.beginUnlinking(clone, Objects.requireNonNull(clone.parent()));
        assertThat(clone.parent()).isNull();
        assertThat(parent.children(snapshot)).hasSize(1);
        assertThat(remove(clone)).isTrue();
        assertThat(parent.children(snapshot)).isEmpty();
    }

    @Test
    void anInvalidObjectMapIsNotTrusted() {
        ImageHeader image = create("1", MAPPED);
        pool.io().writeFull("rbd_data.1.0000000000000002", new byte[] {1});
        image.invalidateObjectMap(ImageHeader.HEAD);
        assertThat(remove(image)).isTrue();
        assertThat(objects()).isEmpty();
    }

    @Test
    void anImageThatIsInUseStaysWhole() {
        ImageHeader withSnapshot = create("1", LOCKED);
        snapshot(withSnapshot);
        assertRefused(Errno.ENOTEMPTY, withSnapshot);

        ImageHeader parent = create("2", LOCKED);
        long snapshot = snapshot(parent);
        cloneOf(parent, snapshot, "3");
        parent.change("snapshot_trash_add", in -> in.u64(snapshot));
        assertRefused(Errno.ENOTEMPTY, parent);

        ImageHeader grouped = create("4", LOCKED);
        grouped.change(
                "image_group_add", in -> in.struct(1, 1, out -> out.u64(1).string("g")));
        assertRefused(Errno.EMLINK, grouped);

        assertRefused(Errno.EBUSY, create("5", LOCKED | FeatureBits.MIGRATING));

        try (Rados other = cluster.connect()) {
            for (ImageHeader open : List.of(create("6", LAYERING), create("7", LOCKED))) {
                try (Watch _ = ioOf(other).watch(open.header(), _ -> {})) {
                    assertRefused(Errno.EBUSY, open);
                }
            }
        }
    }

    @Test
    void theLockOfALiveClientOrOfAUserIsNotBroken() {
        ImageHeader used = create("1", LOCKED);
        ImageHeader manual = create("2", LOCKED);
        try (Rados other = cluster.connect();
                Watch watch = ioOf(other).watch(used.header(), _ -> {})) {
            lock(other, used, "internal", "auto " + watch.cookie());
            lock(other, manual, "", "auto 1");
            for (ImageHeader image : List.of(used, manual)) {
                assertRefused(Errno.EBUSY, image);
                assertThat(isLocked(image)).isTrue();
            }
        }
    }

    @Test
    void theLockThatThisManagerHoldsForOtherWorkIsNotBroken() {
        ImageHeader image = create("1", LOCKED);
        try (ImageExclusiveLock lock = ImageExclusiveLock.tryTake(image)) {
            assertThat(lock).isNotNull();
            assertRefused(Errno.EBUSY, image);
        }
        assertThat(isLocked(image)).isFalse();
    }

    @Test
    void theOwnerOfAnAbandonedLockIsFenced() {
        ImageHeader image = create("1", LOCKED);
        try (Rados other = cluster.connect()) {
            lock(other, image, "internal", "auto 1");
            assertThat(remove(image)).isTrue();
            assertThatThrownBy(() -> ioOf(other).writeFull("rbd_data.1.0000000000000000", new byte[] {1}))
                    .isInstanceOf(RadosException.class);
        }
        assertThat(objects()).isEmpty();
    }

    @Test
    void aTaskDoesNotRemoveAnImageThatWasRenamedOrTrashedOrIsNoLongerInTheTrash() {
        ImageHeader renamed = create("1", LOCKED);
        ImageHeader trashed = create("2", LOCKED);
        trash(trashed, SOURCE_USER, NOW, TrashEntry.NORMAL);
        List<String> before = objects();
        assertThat(removal().removeNamed(renamed, "former", _ -> {})).isFalse();
        assertThat(removal().removeTrashed(renamed, _ -> {})).isFalse();
        assertThat(remove(trashed)).isFalse();
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void aTrashedImageStaysDuringItsDefermentAndWhileItIsRestored() {
        ImageHeader deferred = create("1", LOCKED);
        trash(deferred, SOURCE_USER, NOW.plusSeconds(1), TrashEntry.NORMAL);
        assertRefused(Errno.EPERM, () -> removal().removeTrashed(deferred, _ -> {}));
        ImageHeader restored = create("2", LOCKED);
        trash(restored, SOURCE_USER, NOW, RESTORING);
        assertRefused(Errno.EBUSY, () -> removal().removeTrashed(restored, _ -> {}));

        List<String> others = objects();
        ImageHeader expired = create("3", LOCKED);
        trash(expired, SOURCE_USER, NOW, TrashEntry.NORMAL);
        assertThat(removal().removeTrashed(expired, _ -> {})).isTrue();
        assertThat(objects()).isEqualTo(others);
        assertThat(expired.trashEntry()).isNull();
    }

    @Test
    void aRestoreThatBeginsDuringTheChecksWins() {
        ImageHeader image = create("1", LOCKED);
        trash(image, SOURCE_USER, NOW, TrashEntry.NORMAL);
        List<String> before = objects();
        ImageRemoval removal = removal(() -> {
            pool.change(
                    TrashEntry.OBJECT,
                    "trash_state_set",
                    in -> in.string("1").u8(RESTORING).u8(TrashEntry.NORMAL));
            return false;
        });
        assertThatThrownBy(() -> removal.removeTrashed(image, _ -> {}))
                .isInstanceOfSatisfying(
                        RadosException.class,
                        e -> assertThat(e.is(Errno.ESTALE)).isTrue());
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void anInterruptedRemovalIsCompletedWithoutHarmToANewImageOfTheSameName() {
        ImageHeader old = create("1", LOCKED);
        assertThatThrownBy(() -> removal(() -> old.trashEntry() != null).removeNamed(old, "disk1", _ -> {}))
                .isInstanceOf(CancellationException.class);
        assertThat(old.trashEntry()).extracting(TrashEntry::state).isEqualTo(TrashEntry.REMOVING);
        ImageHeader successor = create("2", "disk1", LOCKED);
        assertThat(remove(old)).isTrue();
        assertThat(objects()).containsExactly("rbd_data.2.0000000000000001", "rbd_header.2", "rbd_id.disk1");
        assertThat(successor.name()).isEqualTo("disk1");
    }

    @Test
    void aHeaderCannotNameTheDataOfAnotherImageInADataPool() {
        IoCtx data = rados.ioCtx("data").withNamespace(pool.io().namespace());
        data.writeFull("rbd_data.9.0000000000000000", new byte[] {1});
        ImageHeader image = new ImageHeader(pool, "1");
        image.change(
                "create",
                in -> in.u64(1)
                        .u8(22)
                        .u64(FeatureBits.DATA_POOL)
                        .string("rbd_data.9")
                        .u64(data.poolId()));
        name(image, "disk1");
        assertThatThrownBy(() -> remove(image)).hasMessageContaining("another image");
        assertThat(data.objects()).hasSize(1);
    }

    @Test
    void theLastCloneTakesATrashedSnapshotWithItAndPassesOnItsChanges() {
        ImageHeader parent = create("1", MAPPED);
        Bytes dirty = loadMap(parent);
        long trashed = snapshot(parent);
        ImageHeader first = cloneOf(parent, trashed, "2");
        ImageHeader second = cloneOf(parent, trashed, "3");
        parent.change("snapshot_trash_add", in -> in.u64(trashed));
        assertThat(remove(first)).isTrue();
        assertThat(parent.snapshotIds()).containsExactly(trashed);
        assertThat(loadMap(parent)).isNotEqualTo(dirty);

        assertThat(remove(second)).isTrue();
        assertThat(parent.snapshotIds()).isEmpty();
        assertThat(loadMap(parent)).isEqualTo(dirty);
        assertThat(isLocked(parent)).isFalse();
        assertThat(objects())
                .containsExactly("rbd_data.1.0000000000000001", "rbd_header.1", "rbd_id.disk1", "rbd_object_map.1");
    }

    @Test
    void aSnapshotOfAUserOutlivesItsLastClone() {
        ImageHeader parent = create("1", MAPPED);
        long snapshot = snapshot(parent);
        List<String> before = objects();
        assertThat(remove(cloneOf(parent, snapshot, "2"))).isTrue();
        assertThat(parent.snapshots()).extracting(SnapshotDescription::children).containsExactly(0L);
        assertThat(objects()).isEqualTo(before);
    }

    @Test
    void aParentGoesWithItsLastCloneOnlyIfItWasTrashedForItsClonesAndIsNotDeferred() {
        assertThat(outlivesItsClone("1", SOURCE_USER, NOW)).isTrue();
        assertThat(outlivesItsClone("2", TrashEntry.SOURCE_PARENT, NOW.plusSeconds(1)))
                .isTrue();
        assertThat(outlivesItsClone("3", TrashEntry.SOURCE_PARENT, NOW)).isFalse();
    }

    private boolean outlivesItsClone(String id, int source, Instant keptUntil) {
        ImageHeader parent = create(id, LOCKED);
        long snapshot = snapshot(parent);
        ImageHeader clone = cloneOf(parent, snapshot, id + "c");
        parent.change("snapshot_trash_add", in -> in.u64(snapshot));
        trash(parent, source, keptUntil, TrashEntry.NORMAL);
        assertThat(remove(clone)).isTrue();
        assertThat(parent.hasObject("rbd_data." + id + ".0000000000000001")).isEqualTo(parent.exists());
        return parent.exists();
    }

    @Test
    void aCloneStaysAttachedWhenOnlyItsOwnSnapshotGoes() {
        ImageHeader parent = create("1", LOCKED);
        ImageHeader middle = cloneOf(parent, snapshot(parent), "2");
        long snapshot = snapshot(middle);
        ImageHeader last = cloneOf(middle, snapshot, "3");
        middle.change("snapshot_trash_add", in -> in.u64(snapshot));
        assertThat(remove(last)).isTrue();
        assertThat(middle.snapshotIds()).isEmpty();
        assertThat(parent.snapshots()).extracting(SnapshotDescription::children).containsExactly(1L);
    }

    private ImageRemoval removal() {
        return removal(() -> false);
    }

    private ImageRemoval removal(BooleanSupplier canceled) {
        return new ImageRemoval(new FixedClock(NOW, 0), canceled);
    }

    private boolean remove(ImageHeader image) {
        return removal().removeNamed(image, "disk" + image.id(), _ -> {});
    }

    private void assertRefused(int errno, ImageHeader image) {
        assertRefused(errno, () -> remove(image));
        assertThat(image.name()).isNotEmpty();
        assertThat(image.trashEntry()).isNull();
    }

    private void assertRefused(int errno, Runnable removal) {
        List<String> before = objects();
        assertThatThrownBy(removal::run)
                .isInstanceOfSatisfying(
                        RadosException.class, e -> assertThat(e.errno()).isEqualTo(errno));
        assertThat(objects()).isEqualTo(before);
    }

    /** Returns the names of the objects that belong to images and exist outside snapshots. */
    private List<String> objects() {
        return pool.io()
                .objects()
                .map(object -> object.name().utf8())
                .filter(name -> name.contains("."))
                .sorted()
                .toList();
    }

    private ImageHeader create(String id, long features) {
        return create(id, "disk" + id, features);
    }

    /** Creates an image of four objects, of which the second exists. */
    private ImageHeader create(String id, String name, long features) {
        ImageHeader image = new ImageHeader(pool, id);
        image.change("create", in -> in.u64(4 << 22).u8(22).u64(features).string("rbd_data." + id));
        name(image, name);
        pool.io().writeFull("rbd_data." + id + ".0000000000000001", new byte[] {1});
        if ((features & FeatureBits.OBJECT_MAP) != 0) {
            String map = image.objectMap(ImageHeader.HEAD);
            pool.change(map, "object_map_resize", in -> in.u64(4).u8(0));
            pool.change(map, "object_map_update", in -> in.u64(1).u64(2).u8(1).bool(false));
        }
        return image;
    }

    private void name(ImageHeader image, String name) {
        pool.io().writeFull("rbd_id." + name, new byte[0]);
        pool.change("rbd_id." + name, "set_id", in -> in.string(image.id()));
        pool.change(
                RbdPoolNamespace.DIRECTORY,
                "dir_add_image",
                in -> in.string(name).string(image.id()));
    }

    private long snapshot(ImageHeader image) {
        long id = pool.io().createSelfManagedSnapshot();
        image.change("snapshot_add", in -> in.string("s" + id).u64(id));
        if (image.has(FeatureBits.OBJECT_MAP)) {
            String head = image.objectMap(ImageHeader.HEAD);
            pool.io().writeFull(image.objectMap(id), pool.io().read(head));
            pool.change(head, "object_map_snap_add", RbdPoolNamespace.NO_INPUT);
        }
        return id;
    }

    private ImageHeader cloneOf(ImageHeader parent, long snapshot, String id) {
        ImageHeader clone = create(id, LOCKED);
        long poolId = pool.io().poolId();
        Bytes namespace = pool.io().namespace();
        Consumer<Encoder> link =
                out -> out.u64(poolId).bytes(namespace).string(parent.id()).u64(snapshot);
        clone.change("parent_attach", in -> in.struct(1, 1, link).u64(4 << 22));
        clone.change("op_features_set", in -> in.u64(2).u64(2));
        parent.change(
                "child_attach",
                in -> in.u64(snapshot)
                        .struct(2, 1, out -> out.u64(poolId).string(id).bytes(namespace)));
        return clone;
    }

    private void trash(ImageHeader image, int source, Instant keptUntil, int state) {
        String name = image.name();
        TrashEntry entry = new TrashEntry(source, Bytes.of(name), NOW, keptUntil, state);
        pool.change(TrashEntry.OBJECT, "trash_add", in -> in.string(image.id()).put(TrashEntry.CODEC, entry));
        pool.remove("rbd_id." + name);
        pool.change(
                RbdPoolNamespace.DIRECTORY,
                "dir_remove_image",
                in -> in.string(name).string(image.id()));
    }

    private Bytes loadMap(ImageHeader image) {
        return pool.query(image.objectMap(ImageHeader.HEAD), "object_map_load", RbdPoolNamespace.NO_INPUT)
                .rest();
    }

    private IoCtx ioOf(Rados client) {
        return client.ioCtx("images").withNamespace(pool.io().namespace());
    }

    private void lock(Rados client, ImageHeader image, String tag, String cookie) {
        ioOf(client)
                .lockExclusive(
                        Bytes.of(image.header()),
                        LockRequest.of("rbd_lock").withTag(tag).withCookie(cookie));
    }

    private boolean isLocked(ImageHeader image) {
        return !pool.io()
                .lockInfo(Bytes.of(image.header()), "rbd_lock")
                .lockers()
                .isEmpty();
    }
}
