package io.spirula.osd.op;

import static io.spirula.osd.op.SingleObjectFixture.call;
import static io.spirula.osd.op.SingleObjectFixture.omapSet;
import static io.spirula.osd.op.SingleObjectFixture.stat;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.types.Errno;
import io.spirula.it.support.Tier;
import io.spirula.osd.cls.ObjectClassRegistry;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Calls methods of the installed classes where time passes, or with more entries than one call returns. The integration
 * test ObjectOperationsTest compares all methods with upstream Ceph.
 */
class ClassMethodsTest {
    private static final int EXCLUSIVE = 1;
    private static final int SHARED = 2;
    private static final int EPHEMERAL = 3;

    private final SingleObjectFixture object =
            new SingleObjectFixture(ObjectClassRegistry.installed(), OpLimits.DEFAULT);

    private static Bytes struct(int version, Consumer<Encoder> body) {
        return new Encoder().struct(version, 1, body).toBytes();
    }

    private int lock(int type, String cookie, int seconds) {
        Bytes input = struct(
                1,
                out -> out.string("l")
                        .u8(type)
                        .string(cookie)
                        .string("")
                        .string("")
                        .span(Duration.ofSeconds(seconds))
                        .u8(0));
        return object.result(call("lock", "lock", input));
    }

    private SingleObjectFixture.Executed lockInfo() {
        return object.run(call("lock", "get_info", struct(1, out -> out.string("l"))));
    }

    private int lockers() {
        return new Decoder(lockInfo().output(0)).skip(6).i32();
    }

    @Test
    void anExpiredLockIsFree() {
        assertThat(lock(EXCLUSIVE, "a", 10)).isZero();
        object.passed = Duration.ofSeconds(10);
        assertThat(lock(EXCLUSIVE, "b", 10)).isEqualTo(-Errno.EBUSY);
        assertThat(lockers()).isEqualTo(1);
        object.passed = Duration.ofSeconds(11);
        assertThat(lockers()).isZero();
        assertThat(lock(SHARED, "b", 0)).isZero();
        assertThat(lock(SHARED, "c", 5)).isZero();
        object.passed = Duration.ofDays(1);
        assertThat(lockers()).as("a lock without a duration stays").isEqualTo(1);
    }

    @Test
    void anExpiredEphemeralLockIsReplacedAndCannotBeRead() {
        assertThat(lock(EPHEMERAL, "a", 10)).isZero();
        object.passed = Duration.ofSeconds(11);
        assertThat(lockInfo().result()).as("as in Ceph").isEqualTo(-Errno.EIO);
        assertThat(object.result(stat())).isZero();
        assertThat(lock(EXCLUSIVE, "b", 0)).isZero();
        assertThat(lockers()).isEqualTo(1);
    }

    @Test
    void entriesWithoutAnIdGetDifferentOnes() {
        Bytes entry = new Encoder()
                .struct(
                        2,
                        1,
                        out -> out.string("section")
                                .string("name")
                                .time(Instant.EPOCH)
                                .string("")
                                .string(""))
                .toBytes();
        Bytes input = struct(
                2,
                out -> out.list(Collections.nCopies(600, entry), (e, o) -> o.raw(e))
                        .bool(true));
        assertThat(object.result(call("log", "add", input), call("log", "add", input)))
                .isZero();
        assertThat(object.result(call("log", "add", input))).isZero();
        int listed = 0;
        Bytes marker = Bytes.EMPTY;
        boolean more = true;
        while (more) {
            Bytes after = marker;
            Bytes list = struct(
                    1,
                    out -> out.time(Instant.EPOCH)
                            .bytes(after)
                            .time(Instant.EPOCH)
                            .u32(0));
            Decoder in = new Decoder(object.run(call("log", "list", list)).output(0)).skip(6);
            listed += in.list(Decoder::structBytes).size();
            marker = in.name();
            more = in.bool();
        }
        assertThat(listed).isEqualTo(1800);
    }

    @Test
    void aTrimOfALogOrATimeIndexRemovesItsRangeIncludingTheEnd() {
        List<String> keys = List.of(
                "1_0000000009.999999_a", "1_0000000010.000000_a", "1_0000000020.000000_a", "1_0000000020.000001_a");
        Bytes range = struct(
                2,
                out -> out.time(Instant.ofEpochSecond(10))
                        .time(Instant.ofEpochSecond(20))
                        .string("")
                        .string(""));
        Bytes markers = struct(
                2,
                out -> out.time(Instant.EPOCH)
                        .time(Instant.EPOCH)
                        .string(keys.get(0))
                        .string(keys.get(2)));
        for (String className : List.of("log", "timeindex")) {
            for (Bytes input : List.of(range, markers)) {
                keys.forEach(key -> object.run(omapSet(key, "")));
                assertThat(object.result(call(className, "trim", input))).isZero();
                assertThat(object.result(call(className, "trim", input))).isEqualTo(-Errno.ENODATA);
                assertThat(omapKeys()).as(className).containsExactly(keys.getFirst(), keys.getLast());
            }
        }
    }

    @Test
    void aConditionalRemovalKeepsTheKeysThatFailTheComparison() {
        object.run(omapSet("equal", "5", "newer", "6", "older", "4", "unnamed", "1"));
        int greater = 3; // CEPH_OSD_CMPXATTR_OP_GT, with the given value on the left
        Bytes input = struct(
                1,
                out -> out.u8(1)
                        .u8(greater)
                        .list(
                                List.of("absent", "equal", "newer", "older"),
                                (key, o) -> o.string(key).string("5")));
        assertThat(object.result(call("cmpomap", "cmp_rm_keys", input))).isZero();
        assertThat(omapKeys()).containsExactly("equal", "newer", "unnamed");
    }

    private List<String> omapKeys() {
        return SingleObjectFixture.listing(
                object.run(SingleObjectFixture.omapKeys("", 10)).output(0), false);
    }

    @Test
    void malformedEntriesAreLeftOutOfLists() {
        object.run(omapSet("1_a", "junk"));
        Bytes logList = struct(
                1, out -> out.time(Instant.EPOCH).string("").time(Instant.EPOCH).u32(0));
        assertThat(object.run(call("log", "list", logList)).output(0))
                .isEqualTo(struct(1, out -> out.u32(0).string("1_a").bool(false)));
        Bytes userList = struct(1, out -> out.string("").u32(10));
        assertThat(object.run(call("user", "list_buckets", userList)).output(0))
                .isEqualTo(struct(1, out -> out.u32(0).string("").bool(false)));
        assertThat(object.result(call("user", "reset_user_stats", struct(1, out -> out.time(Instant.EPOCH)))))
                .isEqualTo(-Errno.EIO);
    }

    @Test
    void aUsersStatisticsAreTheSumOfManyBuckets() {
        List<Bytes> buckets = IntStream.range(0, 2500)
                .mapToObj(i -> new Encoder()
                        .struct(
                                9,
                                5,
                                out -> out.string("")
                                        .u64(10)
                                        .u32(0)
                                        .u64(1)
                                        .struct(
                                                9,
                                                8,
                                                b -> b.string("bucket " + i)
                                                        .string("")
                                                        .string("")
                                                        .string("rule"))
                                        .u64(4096)
                                        .bool(false)
                                        .time(Instant.EPOCH))
                        .toBytes())
                .toList();
        Bytes input = struct(
                1, out -> out.list(buckets, (b, o) -> o.raw(b)).bool(true).time(Instant.EPOCH));
        assertThat(object.result(call("user", "set_buckets_info", input))).isZero();
        Bytes before =
                object.run(call("user", "get_header", struct(1, out -> {}))).output(0);
        assertThat(object.result(call("user", "reset_user_stats", struct(1, out -> out.time(Instant.EPOCH)))))
                .isZero();
        Bytes after =
                object.run(call("user", "get_header", struct(1, out -> {}))).output(0);
        assertThat(after).isEqualTo(before);
        assertThat(new Decoder(after).skip(18).u64()).isEqualTo(2500);
    }

    @Test
    void sizesThatExceedTheInputAreRefused() {
        object.run(omapSet("image_a", "junk"));
        Bytes manyPeers = new Encoder().u32(3).toBytes();
        assertThat(object.result(call("rbd", "mirror_image_status_get_summary", manyPeers)))
                .isEqualTo(-Errno.EINVAL);
        Bytes header = new Encoder().struct(1, 1, out -> out.u64(100)).toBytes();
        Bytes largeMap = new Encoder().bytes(header).toBytes();
        assertThat(object.result(call("rbd", "object_map_save", largeMap))).isEqualTo(-Errno.EINVAL);
    }

    @Test
    @Tag(Tier.CI)
    void theLargestObjectMapGrowsAndShrinks() {
        for (long objects : new long[] {256_000_000, 200_000_000, 1}) {
            Bytes size = new Encoder().u64(objects).u8(0).toBytes();
            assertThat(object.result(call("rbd", "object_map_resize", size))).isZero();
        }
    }

    private void setOmap(Map<Bytes, Bytes> pairs) {
        Bytes input = new Encoder()
                .map(pairs, (k, o) -> o.bytes(k), (v, o) -> o.bytes(v))
                .toBytes();
        assertThat(object.result(new ObjectOp(OsdOpCode.OMAPSETVALS, input))).isZero();
    }

    /** The ids have the same hash code, which must not make the work quadratic. */
    @Test
    @Tag(Tier.CI)
    void aJournalKeepsTheNewestTagOfEachOfManyKinds() {
        Map<Bytes, Bytes> pairs = new TreeMap<>();
        for (long kind = 0; kind < 100_000; kind++) {
            Bytes tag =
                    new Encoder().u64(kind << 32 | kind).u64(kind).string("").toBytes();
            pairs.put(Bytes.of("tag_" + kind), struct(1, out -> out.raw(tag)));
        }
        Bytes position = struct(1, out -> out.u64(0).u64(-1).u64(0));
        Bytes committed = struct(1, out -> out.u32(1).raw(position));
        for (String id : List.of("a", "b")) {
            pairs.put(
                    Bytes.of("client_" + id),
                    struct(1, out -> out.string(id).string("").raw(committed).u8(0)));
        }
        setOmap(pairs);
        assertThat(object.result(call(
                        "journal",
                        "client_unregister",
                        new Encoder().string("b").toBytes())))
                .isZero();
        assertThat(SingleObjectFixture.listing(
                        object.run(SingleObjectFixture.omapKeys("client_a", 1)).output(0), false))
                .containsExactly("tag_0", "more");
    }

    private int rbd(String method, Consumer<Encoder> input) {
        Encoder out = new Encoder();
        input.accept(out);
        return object.result(call("rbd", method, out.toBytes()));
    }

    private boolean hasParentLink() {
        return new Decoder(object.run(SingleObjectFixture.omapByKeys(OsdOpCode.OMAPGETVALSBYKEYS, "parent"))
                                .output(0))
                        .i32()
                > 0;
    }

    private void cloneWithTwoSnapshots(long features) {
        assertThat(rbd("create", out -> out.u64(100).u8(22).u64(features).string("p")))
                .isZero();
        assertThat(rbd("set_parent", out -> out.u64(1).string("i").u64(3).u64(100)))
                .isZero();
        assertThat(rbd("snapshot_add", out -> out.string("a").u64(1))).isZero();
        assertThat(rbd("snapshot_add", out -> out.string("b").u64(2))).isZero();
    }

    @Test
    void aFlattenedImageKeepsItsParentUntilItsLastSnapshotIsRemoved() {
        cloneWithTwoSnapshots(1);
        assertThat(rbd("parent_detach", _ -> {})).isZero();
        assertThat(rbd("snapshot_remove", out -> out.u64(1))).isZero();
        assertThat(hasParentLink()).isTrue();
        assertThat(rbd("snapshot_remove", out -> out.u64(2))).isZero();
        assertThat(hasParentLink()).isFalse();
    }

    @Test
    void aDeepFlattenDetachesTheSnapshots() {
        cloneWithTwoSnapshots(1 | 1 << 5);
        assertThat(rbd("parent_detach", _ -> {})).isZero();
        assertThat(hasParentLink()).isFalse();
        Bytes overlap = object.run(
                        call("rbd", "parent_overlap_get", new Encoder().u64(2).toBytes()))
                .output(0);
        assertThat(overlap).isEqualTo(Bytes.zeros(1));
    }
}
