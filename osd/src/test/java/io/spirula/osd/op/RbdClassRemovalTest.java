package io.spirula.osd.op;

import static io.spirula.osd.op.SingleObjectFixture.call;
import static io.spirula.osd.op.SingleObjectFixture.stat;
import static io.spirula.osd.op.SingleObjectFixture.write;
import static io.spirula.osd.op.SingleObjectFixture.writeFull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.types.Errno;
import io.spirula.osd.cls.ObjectClassRegistry;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the methods of the class {@code rbd} that delete data or guard it. Expected values: cls/rbd/cls_rbd.cc. */
class RbdClassRemovalTest {
    private static final long CLONE_PARENT = 1;
    private static final long IN_GROUP = 4;
    private static final long SNAPSHOT_TRASH = 8;
    private static final int NORMAL = 0;
    private static final int REMOVING = 2;
    private static final int RESTORING = 3;

    private final SingleObjectFixture object =
            new SingleObjectFixture(ObjectClassRegistry.installed(), OpLimits.DEFAULT);

    @Test
    void aCopyupNeverOverwritesAnObjectEvenIfItIsEmpty() {
        assertThat(rbd("copyup", new Encoder().raw(Bytes.of("parent")))).isZero();
        assertThat(object.contents()).isEqualTo("parent");
        for (String own : List.of("own", "")) {
            object.run(writeFull(own));
            assertThat(rbd("copyup", new Encoder().raw(Bytes.of("parent")))).isZero();
            assertThat(rbd("sparse_copyup", extents("parent", 0, 6))).isZero();
            assertThat(object.contents()).isEqualTo(own);
        }
    }

    @Test
    void aCopyupWithoutDataCreatesTheObjectThatHidesTheParent() {
        assertThat(rbd("copyup", new Encoder())).isZero();
        assertThat(object.result(stat())).isZero();
        object.run(SingleObjectFixture.remove());
        assertThat(rbd("sparse_copyup", extents(""))).isZero();
        assertThat(object.result(stat())).isZero();
    }

    @Test
    void aWriteInTheSameRequestLandsOnTopOfTheCopyup() {
        assertThat(object.result(
                        call(
                                "rbd",
                                "sparse_copyup",
                                extents("abcde", 1, 2, 5, 3).toBytes()),
                        write(6, "X")))
                .isZero();
        assertThat(object.contents()).isEqualTo("\0ab\0\0cXe");
    }

    @Test
    void aCopyupWithTooLittleDataLeavesNoObject() {
        assertThat(rbd("sparse_copyup", extents("abc", 0, 2, 4, 2))).isEqualTo(-Errno.EINVAL);
        assertThat(object.result(stat())).isEqualTo(-Errno.ENOENT);
    }

    @ParameterizedTest
    @ValueSource(longs = {1, 2, 3, 4, 10, 11, 1L << 32, -1})
    void sparsifyKeepsEveryByteThatIsNotZero(long block) {
        String data = "\0\0\0\0a\0\0\0\0\0b";
        object.run(writeFull(data));
        assertThat(rbd("sparsify", new Encoder().u64(block).bool(true))).isZero();
        assertThat(object.contents()).isEqualTo(data);
    }

    @Test
    void sparsifyRemovesAnObjectOfZerosOnlyIfAsked() {
        object.run(writeFull("a\0\0\0\0\0"));
        assertThat(rbd("sparsify", new Encoder().u64(2).bool(true))).isZero();
        assertThat(object.contents()).isEqualTo("a\0");
        object.run(write(0, "\0"));
        assertThat(rbd("sparsify", new Encoder().u64(2).bool(false))).isZero();
        assertThat(object.result(stat())).as("it hides a parent's data").isZero();
        assertThat(object.contents()).isEmpty();
        assertThat(rbd("sparsify", new Encoder().u64(2).bool(true))).isZero();
        assertThat(rbd("sparsify", new Encoder().u64(2).bool(true))).isEqualTo(-Errno.ENOENT);
    }

    @Test
    void theSequenceGuardTellsWhetherAnObjectWasWrittenSinceASnapshot() {
        assertThat(rbd("assert_snapc_seq", new Encoder().u64(0).u8(0))).isZero();
        object.snaps = new SnapContext(5, List.of(5L));
        object.run(writeFull("a"));
        assertThat(rbd("assert_snapc_seq", new Encoder().u64(5).u8(0))).isEqualTo(-Errno.ERANGE);
        assertThat(rbd("assert_snapc_seq", new Encoder().u64(5).u8(1))).isZero();
        assertThat(rbd("assert_snapc_seq", new Encoder().u64(6).u8(0))).isZero();
        assertThat(rbd("assert_snapc_seq", new Encoder().u64(6).u8(1))).isEqualTo(-Errno.ERANGE);
    }

    @Test
    void aSnapshotStaysUntilItsLastCloneIsDetached() {
        createImageWithSnapshots();
        List<Encoder> clones = List.of(child(1, 7, ""), child(1, 8, ""), child(1, 7, "tenant"));
        clones.forEach(clone -> assertThat(rbd("child_attach", clone)).isZero());
        assertThat(rbd("child_attach", child(1, 7, ""))).isEqualTo(-Errno.EEXIST);
        assertThat(rbd("child_attach", child(2, 9, ""))).isZero();
        assertThat(rbd("child_detach", child(1, 9, ""))).isEqualTo(-Errno.ENOENT);
        for (Encoder clone : clones) {
            assertThat(rbd("snapshot_remove", id(1))).isEqualTo(-Errno.EBUSY);
            assertThat(rbd("child_detach", clone)).isZero();
            assertThat(rbd("child_detach", clone)).isEqualTo(-Errno.ENOENT);
        }
        assertThat(rbd("snapshot_remove", id(1))).isZero();
        assertThat(snapshots()).containsExactly(2L);
        assertThat(operations()).isEqualTo(CLONE_PARENT);
        assertThat(rbd("child_detach", child(2, 9, ""))).isZero();
        assertThat(operations()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void aSnapshotThatIsProtectedOrBeingUnprotectedStays(int protection) {
        createImageWithSnapshots();
        assertThat(rbd("set_protection_status", id(1).u8(protection))).isZero();
        assertThat(rbd("snapshot_remove", id(1))).isEqualTo(-Errno.EBUSY);
        assertThat(rbd("snapshot_trash_add", id(1))).isEqualTo(-Errno.EBUSY);
        assertThat(snapshots()).containsExactly(2L, 1L);
    }

    @Test
    void aTrashedSnapshotKeepsItsClonesAndItsDataButGetsNoNewClone() {
        createImageWithSnapshots();
        assertThat(rbd("child_attach", child(1, 7, ""))).isZero();
        assertThat(rbd("snapshot_trash_add", id(1))).isZero();
        assertThat(rbd("snapshot_trash_add", id(1))).isEqualTo(-Errno.EEXIST);
        assertThat(rbd("child_attach", child(1, 8, ""))).isEqualTo(-Errno.ENOENT);
        assertThat(rbd("snapshot_remove", id(1))).isEqualTo(-Errno.EBUSY);
        assertThat(rbd("snapshot_add", name("a").u64(3))).as("its name is free").isZero();
        assertThat(rbd("snapshot_remove", id(2))).isZero();
        assertThat(snapshots()).containsExactly(3L, 1L);
        assertThat(operations()).isEqualTo(CLONE_PARENT | SNAPSHOT_TRASH);
        assertThat(rbd("child_detach", child(1, 7, ""))).isZero();
        assertThat(rbd("snapshot_remove", id(1))).isZero();
        assertThat(operations()).isZero();
    }

    @Test
    void removingACloneOfVersion1KeepsTheOthersListed() {
        assertThat(rbd("add_child", parent(1).string("x"))).isZero();
        assertThat(rbd("add_child", parent(1).string("y"))).isZero();
        assertThat(rbd("add_child", parent(2).string("x"))).isZero();
        assertThat(rbd("remove_child", parent(1).string("x"))).isZero();
        assertThat(rbd("remove_child", parent(1).string("x"))).isEqualTo(-Errno.ENOENT);
        assertThat(query("get_children", parent(1)).list(Decoder::string)).containsExactly("y");
        assertThat(rbd("remove_child", parent(1).string("y"))).isZero();
        assertThat(rbd("get_children", parent(1))).isEqualTo(-Errno.ENOENT);
        assertThat(query("get_children", parent(2)).list(Decoder::string)).containsExactly("x");
    }

    @Test
    void aTrashedImageCannotBeRestoredAndRemovedAtOnce() {
        assertThat(rbd("trash_add", trashEntry("1"))).isZero();
        assertThat(rbd("trash_add", trashEntry("10"))).isZero();
        assertThat(rbd("trash_state_set", name("1").u8(RESTORING).u8(NORMAL))).isZero();
        assertThat(rbd("trash_state_set", name("1").u8(RESTORING).u8(NORMAL))).isZero();
        assertThat(rbd("trash_add", trashEntry("1"))).isEqualTo(-Errno.EEXIST);
        assertThat(rbd("trash_state_set", name("1").u8(REMOVING).u8(NORMAL))).isEqualTo(-Errno.ESTALE);
        assertThat(rbd("trash_remove", name("1"))).isZero();
        assertThat(rbd("trash_remove", name("1"))).isEqualTo(-Errno.ENOENT);
        assertThat(rbd("trash_state_set", name("1").u8(REMOVING).u8(NORMAL))).isEqualTo(-Errno.ENOENT);
        assertThat(name("10").raw(query("trash_get", name("10")).rest()).toBytes())
                .isEqualTo(trashEntry("10").toBytes());
    }

    @Test
    void anObjectMapDoesNotShrinkPastAnObjectThatExists() {
        assertThat(rbd("object_map_save", objectMap("100001000"))).isZero();
        assertThat(rbd("object_map_resize", id(5).u8(0))).isEqualTo(-Errno.ESTALE);
        assertThat(rbd("object_map_resize", id(6).u8(0))).isZero();
        assertObjectMap("100001");
    }

    @Test
    void anUpdateOfAnObjectMapChangesOnlyItsRangeAndTheExpectedState() {
        assertThat(rbd("object_map_save", objectMap("1130211"))).isZero();
        assertThat(rbd("object_map_update", id(1).u64(6).u8(2).bool(true).u8(1)))
                .isZero();
        assertObjectMap("1220221");
        assertThat(rbd("object_map_update", id(2).u64(7).u8(0).bool(true).u8(2)))
                .isZero();
        assertThat(rbd("object_map_update", id(0).u64(8).u8(0).bool(false))).isEqualTo(-Errno.ERANGE);
        assertObjectMap("1200001");
    }

    @Test
    void anUpdateAcrossTheBlocksOfAnObjectMapKeepsItsChecksumsValid() {
        int block = 4 * 4096;
        assertThat(rbd("object_map_save", objectMap("1".repeat(2 * block + 3)))).isZero();
        assertThat(rbd(
                        "object_map_update",
                        id(2 * block - 1).u64(2 * block + 1).u8(0).bool(false)))
                .isZero();
        assertObjectMap("1".repeat(2 * block - 1) + "0011");
    }

    @Test
    void theChangesInARemovedSnapshotPassToTheNextObjectMap() {
        assertThat(rbd("object_map_save", objectMap("1110210"))).isZero();
        assertThat(rbd("object_map_snap_add", new Encoder())).isZero();
        assertObjectMap("3330230");
        assertThat(rbd("object_map_snap_remove", objectMap("13011"))).isZero();
        assertObjectMap("1330210");
    }

    @Test
    void anImageLeavesOnlyItsOwnGroup() {
        createImageWithSnapshots();
        assertThat(rbd("image_group_add", group(1, "g"))).isZero();
        assertThat(rbd("image_group_add", group(1, "h"))).isEqualTo(-Errno.EEXIST);
        assertThat(rbd("image_group_remove", group(1, "h"))).isEqualTo(-Errno.EBADF);
        assertThat(rbd("image_group_remove", group(2, "g"))).isEqualTo(-Errno.EBADF);
        assertThat(operations()).isEqualTo(IN_GROUP);
        assertThat(rbd("image_group_remove", group(1, "g"))).isZero();
        assertThat(query("image_group_get", new Encoder()).rest())
                .isEqualTo(group(-1, "").toBytes());
        assertThat(operations()).isZero();
    }

    @Test
    void removingASnapshotOfAGroupKeepsTheOthersAndTheirOrder() {
        for (String id : List.of("1", "10")) {
            Encoder snapshot = new Encoder()
                    .struct(
                            1,
                            1,
                            out -> out.string(id).string("name" + id).u8(0).u32(0));
            assertThat(rbd("group_snap_set", snapshot)).isZero();
        }
        assertThat(rbd("group_snap_remove", name("1"))).isZero();
        assertThat(rbd("group_snap_get_by_id", name("1"))).isEqualTo(-Errno.ENOENT);
        assertThat(rbd("group_snap_get_by_id", name("10"))).isZero();
        assertThat(query("group_snap_list_order", name("").u64(10)).map(Decoder::string, Decoder::u64))
                .isEqualTo(Map.of("10", 2L));
    }

    private int rbd(String method, Encoder input) {
        return object.result(call("rbd", method, input.toBytes()));
    }

    private Decoder query(String method, Encoder input) {
        SingleObjectFixture.Executed executed = object.run(call("rbd", method, input.toBytes()));
        assertThat(executed.result()).as(method).isZero();
        return new Decoder(executed.output(0));
    }

    private void createImageWithSnapshots() {
        assertThat(rbd("create", id(100).u8(22).u64(1).string("rbd_data.1"))).isZero();
        assertThat(rbd("snapshot_add", name("a").u64(1))).isZero();
        assertThat(rbd("snapshot_add", name("b").u64(2))).isZero();
    }

    private List<Long> snapshots() {
        return query("get_snapcontext", new Encoder()).skip(8).list(Decoder::u64);
    }

    private long operations() {
        return query("op_features_get", new Encoder()).u64();
    }

    private void assertObjectMap(String states) {
        assertThat(query("object_map_load", new Encoder()).rest())
                .isEqualTo(objectMap(states).toBytes());
    }

    /** Encodes an object map without checksums from one digit for each object: absent, dirty, pending or clean. */
    private static Encoder objectMap(String states) {
        byte[] packed = new byte[Math.ceilDiv(states.length(), 4)];
        for (int i = 0; i < states.length(); i++) {
            packed[i / 4] |= (byte) ((states.charAt(i) - '0') << (6 - 2 * (i % 4)));
        }
        return new Encoder()
                .sized(header -> header.struct(1, 1, out -> out.u64(states.length())))
                .raw(Bytes.wrap(packed))
                .u32(0);
    }

    private static Encoder extents(String data, long... offsetsAndLengths) {
        Encoder out = new Encoder().u32(offsetsAndLengths.length / 2);
        for (long number : offsetsAndLengths) {
            out.u64(number);
        }
        return out.string(data);
    }

    private static Encoder id(long number) {
        return new Encoder().u64(number);
    }

    private static Encoder name(String name) {
        return new Encoder().string(name);
    }

    private static Encoder child(long snapshot, long pool, String namespace) {
        return id(snapshot).struct(2, 1, out -> out.u64(pool).string("clone").string(namespace));
    }

    private static Encoder parent(long snapshot) {
        return id(1).string("parent").u64(snapshot);
    }

    private static Encoder group(long pool, String id) {
        return new Encoder().struct(1, 1, out -> out.u64(pool).string(id));
    }

    private static Encoder trashEntry(String id) {
        Instant now = SingleObjectFixture.NOW;
        return name(id).struct(
                        2,
                        1,
                        out -> out.u8(0)
                                .string("disk")
                                .time(now)
                                .time(now.plusSeconds(60))
                                .u8(NORMAL));
    }
}
