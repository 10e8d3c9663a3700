package io.spirula.osd.op;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.maps.ObjectLocator;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.msgr.RequestCostAccount;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.WatchInfo;
import io.spirula.common.types.EntityAddr;
import io.spirula.common.types.EntityId;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import io.spirula.osd.cls.ObjectClassRegistry;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the bounds of the work that a small request can cause. */
class OpCostTest {
    private final SingleObjectFixture object = new SingleObjectFixture();
    private final SingleObjectFixture small =
            new SingleObjectFixture(ObjectClassRegistry.installed(), OpLimits.of(Config.defaults(), 1 << 20));

    private static ObjectOp checksum(int length, int chunk) {
        var args = new ObjectOpArgs.Checksum(0, length, chunk, ObjectOpArgs.Checksum.CRC32C);
        return new ObjectOp(OsdOpCode.CHECKSUM, args, Bytes.zeros(4));
    }

    @Test
    void tooManyChecksumsAreRefusedBeforeTheyAreComputed() {
        object.run(SingleObjectFixture.write(ChecksumOps.MAX_COUNT, "x"));

        SingleObjectFixture.Executed run = object.run(checksum(1, 1), checksum(ChecksumOps.MAX_COUNT, 1));

        assertThat(run.result()).isEqualTo(-Errno.EMSGSIZE);
        assertThat(run.execution().checksums).isOne();
    }

    @Test
    void aVectorReadsOnlySoMuchEvenIfItReturnsLittle() {
        object.run(SingleObjectFixture.write(1 << 20, "x"));

        SingleObjectFixture.Executed run =
                object.run(Collections.nCopies(321, checksum(1 << 20, 0)).toArray(ObjectOp[]::new));

        assertThat(run.result()).isEqualTo(-Errno.EMSGSIZE);
        assertThat(run.execution().checksums).isEqualTo(320);
    }

    @Test
    void aListingOfLargeValuesEndsEarly() {
        String value = "v".repeat(OmapReadOps.MAX_PAGE_BYTES / 8);
        for (int i = 0; i < 9; i++) {
            object.run(SingleObjectFixture.omapSet("key" + i, value));
        }

        Bytes page = object.run(SingleObjectFixture.omapValues("", 100, "")).output(0);

        assertThat(new Decoder(page).i32()).isEqualTo(8);
        assertThat(page.get(page.size() - 1)).as("more").isOne();
    }

    @Test
    void anObjectHasOnlySoManyBytesOfAttributes() {
        String value = "v".repeat(3 << 19);
        assertThat(List.of("a", "b", "c"))
                .map(name -> object.result(SingleObjectFixture.xattr(OsdOpCode.SETXATTR, name, value)))
                .containsExactly(0, 0, -Errno.EFBIG);
        assertThat(object.result(SingleObjectFixture.xattr(OsdOpCode.RMXATTR, "a", "")))
                .isZero();
    }

    @Test
    void theMetadataOfAWriteFitsIntoAMessageToTheReplicas() {
        ObjectOp set = SingleObjectFixture.omapSet("key", "v".repeat(1 << 20));
        assertThat(object.result(Collections.nCopies(33, set).toArray(ObjectOp[]::new)))
                .isEqualTo(-Errno.EMSGSIZE);
    }

    @Test
    void aCloneForgetsAnOverlapThatIsTooFragmented() {
        object.run(SingleObjectFixture.write(1 << 20, "x"));
        object.snaps = new SnapContext(1, List.of(1L));
        object.run(IntStream.range(0, 2000)
                .mapToObj(i -> SingleObjectFixture.write(2L * i, "y"))
                .toArray(ObjectOp[]::new));
        assertThat(object.contexts
                        .load(SingleObjectFixture.ID)
                        .snapSet()
                        .overlapOf(1)
                        .size())
                .isZero();
    }

    @Test
    void whatARequestMayReadAndMakeFollowsTheHeap() {
        Bytes objects = new Encoder().u64(8 << 20).u8(0).toBytes();
        assertThat(small.result(SingleObjectFixture.call("rbd", "object_map_resize", objects)))
                .isEqualTo(-Errno.EMSGSIZE);
        small.run(SingleObjectFixture.write(2 << 20, "x"));
        List.of("a", "b").forEach(key -> small.run(SingleObjectFixture.omapSet(key, "v".repeat(400_000))));
        assertThat(List.of(
                        SingleObjectFixture.read(0, 0),
                        new ObjectOp(OsdOpCode.WRITESAME, new ObjectOpArgs.WriteSame(0, 2 << 20, 1), Bytes.of("x")),
                        new ObjectOp(OsdOpCode.TMAPPUT, Bytes.zeros(200_000)),
                        SingleObjectFixture.call("lock", "lock", Bytes.zeros(200_000)),
                        SingleObjectFixture.omapByKeys(OsdOpCode.OMAPGETVALSBYKEYS, "a", "b"),
                        SingleObjectFixture.omapByKeys(
                                OsdOpCode.OMAPRMKEYS,
                                Collections.nCopies(5000, "").toArray(String[]::new))))
                .map(op -> small.result(op))
                .containsOnly(-Errno.EMSGSIZE);
    }

    @Test
    void anOmapThatDoesNotFitIntoMemoryIsNotCloned() {
        List.of("a", "b", "c").forEach(key -> small.run(SingleObjectFixture.omapSet(key, "v".repeat(400_000))));
        small.snaps = new SnapContext(1, List.of(1L));
        assertThat(List.of("d", "e", "f"))
                .map(key -> small.result(SingleObjectFixture.omapSet(key, "v".repeat(400_000))))
                .containsOnly(0);
        small.snaps = new SnapContext(2, List.of(2L, 1L));
        assertThat(small.result(SingleObjectFixture.write(0, "x"))).isEqualTo(-Errno.EFBIG);
    }

    @Test
    void aKeyThatKeepsTooMuchCannotNotify() {
        object.run(SingleObjectFixture.write(0, "x"));
        object.cost = new RequestCostAccount() {
            @Override
            public boolean mayKeep(long bytes) {
                return false;
            }
        };
        assertThat(object.result(new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(1), Bytes.EMPTY)))
                .isEqualTo(-Errno.ENOMEM);
    }

    @Test
    void theSourceOfACopyHasNoLongerNameThanAnyObject() {
        Bytes input = new Encoder()
                .string("n".repeat(5000))
                .put(ObjectLocator.CODEC, ObjectLocator.of(1, Bytes.EMPTY, Bytes.EMPTY))
                .toBytes();
        var copy = new ObjectOp(OsdOpCode.COPY_FROM, new ObjectOpArgs.CopyFrom(ObjectId.HEAD, 0, 0, 0), input);
        assertThat(object.result(copy)).isEqualTo(-Errno.ENAMETOOLONG);
        assertThat(object.hasReadOthers).isFalse();
    }

    @Test
    void omapKeysHaveALimit() {
        String longest = "k".repeat(64 << 10);
        assertThat(object.result(SingleObjectFixture.omapSet(longest, "v"))).isZero();
        ObjectOp set = SingleObjectFixture.omapSet(longest + "k", "v");
        assertThat(object.result(set)).isEqualTo(-Errno.ENAMETOOLONG);
        object.run(new ObjectOp(
                OsdOpCode.TMAPPUT, new Encoder().string("").raw(set.input()).toBytes()));
        assertThat(object.result(new ObjectOp(OsdOpCode.TMAP2OMAP))).isEqualTo(-Errno.ENAMETOOLONG);
    }

    @Test
    void theSnapshotsOfAnOldImageHeaderCountAsMemory() {
        int count = 5000;
        Bytes header = new Encoder()
                .raw(Bytes.zeros(96))
                .u32(count)
                .u32(0)
                .u64(count)
                .raw(Bytes.zeros(17 * count))
                .toBytes();
        small.run(new ObjectOp(OsdOpCode.WRITEFULL, new ObjectOpArgs.Extent(0, header.size(), 0, 0), header));
        assertThat(small.result(SingleObjectFixture.call("rbd", "snap_list", Bytes.EMPTY)))
                .isEqualTo(-Errno.EMSGSIZE);
    }

    @Test
    void aComparisonDoesNotCopyItsDefaultValueForEachKey() {
        small.run(SingleObjectFixture.write(0, "x"));
        Bytes input = new Encoder()
                .struct(1, 1, out -> {
                    out.u8(1).u8(2).u32(2000); // texts, unequal
                    IntStream.range(0, 2000).forEach(i -> out.string("k" + i).string(""));
                    out.bool(true).bytes(Bytes.zeros(100_000));
                })
                .toBytes();
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long before = threads.getCurrentThreadAllocatedBytes();
        assertThat(small.result(SingleObjectFixture.call("cmpomap", "cmp_vals", input)))
                .isZero();
        assertThat(threads.getCurrentThreadAllocatedBytes() - before).isLessThan(100_000_000);
    }

    @Test
    void aVectorAcknowledgesForAllWatchesOnlySoOften() {
        small.run(SingleObjectFixture.write(0, "x"));
        ObjectState state = small.contexts.load(SingleObjectFixture.ID).state();
        for (int i = 1; i <= 100; i++) {
            state.addWatcher(new ObjectInfo.Watcher(i, EntityId.NONE), new WatchInfo(i, 30, EntityAddr.NONE));
        }
        var all = new ObjectOp(OsdOpCode.NOTIFY_ACK, new ObjectOpArgs.Notify(1), Bytes.EMPTY);
        assertThat(small.result(all)).isZero();
        assertThat(small.result(Collections.nCopies(200, all).toArray(ObjectOp[]::new)))
                .isEqualTo(-Errno.EMSGSIZE);
    }

    @Test
    void aStoredNumberWithTooManyDigitsIsTheLargestOne() {
        object.run(SingleObjectFixture.xattr(OsdOpCode.SETXATTR, "n", "9".repeat(1000)));
        Bytes input = new Encoder().u8('n').u64(-1).toBytes();
        assertThat(object.result(new ObjectOp(OsdOpCode.CMPXATTR, new ObjectOpArgs.Xattr(1, 8, 1, 2), input)))
                .isOne();
    }

    private static ObjectOp watch(int op, int timeoutSeconds) {
        return new ObjectOp(OsdOpCode.WATCH, new ObjectOpArgs.Watch(1, 0, op, 0, timeoutSeconds), Bytes.EMPTY);
    }

    @Test
    void aWatchDoesNotFollowANotificationOrTheEndOfAWatchInItsVector() {
        object.run(SingleObjectFixture.write(0, "x"));
        ObjectOp watch = watch(ObjectOpArgs.Watch.WATCH, 0);
        var notify = new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(1), Bytes.EMPTY);
        assertThat(List.of(
                        object.result(notify, watch),
                        object.result(watch, watch(ObjectOpArgs.Watch.UNWATCH, 0), watch),
                        object.result(watch, SingleObjectFixture.remove(), SingleObjectFixture.createOp(false), watch)))
                .containsOnly(-Errno.EINVAL);
        assertThat(object.result(watch, notify)).isZero();
    }

    @Test
    void theTimeoutOfAWatchIsAtMostAnHour() {
        object.run(SingleObjectFixture.write(0, "x"), watch(ObjectOpArgs.Watch.WATCH, -1));
        assertThat(object.contexts
                        .load(SingleObjectFixture.ID)
                        .watches()
                        .getFirst()
                        .timeoutSeconds())
                .isEqualTo(3600);
    }

    @Test
    void aNotificationCountsAsMemoryWhileItsWriteIsInFlight() {
        long[] allocated = {0};
        object.cost = new RequestCostAccount() {
            @Override
            public void allocate(long bytes) {
                allocated[0] += bytes;
            }
        };
        Bytes input = new Encoder().u32(1).u32(1).bytes(Bytes.zeros(1 << 20)).toBytes();
        object.run(
                SingleObjectFixture.write(0, "x"), new ObjectOp(OsdOpCode.NOTIFY, new ObjectOpArgs.Notify(1), input));
        assertThat(allocated[0]).isGreaterThan(900_000);
    }

    @Test
    void theAttributesThatARollbackRestoresCountForTheLimit() {
        String value = "v".repeat(3 << 20);
        object.run(SingleObjectFixture.xattr(OsdOpCode.SETXATTR, "a", value));
        object.snaps = new SnapContext(1, List.of(1L));
        object.run(SingleObjectFixture.remove());
        var rollback = new ObjectOp(OsdOpCode.ROLLBACK, new ObjectOpArgs.Snap(1), Bytes.EMPTY);
        assertThat(object.result(rollback, SingleObjectFixture.xattr(OsdOpCode.SETXATTR, "b", value)))
                .isEqualTo(-Errno.EFBIG);
        assertThat(object.result(rollback)).isZero();
    }

    @Test
    void aVectorRepeatsOnlyRollbacksOfSmallObjects() {
        var rollback = new ObjectOp(OsdOpCode.ROLLBACK, new ObjectOpArgs.Snap(1), Bytes.EMPTY);
        SingleObjectFixture large =
                new SingleObjectFixture(ObjectClassRegistry.NONE, OpLimits.of(Config.defaults(), 40 << 20));
        object.run(SingleObjectFixture.write(1 << 20, "x"));
        large.run(SingleObjectFixture.write(100 << 20, "x"));
        for (SingleObjectFixture one : List.of(object, large)) {
            one.snaps = new SnapContext(1, List.of(1L));
            one.run(SingleObjectFixture.remove());
        }

        assertThat(object.result(Collections.nCopies(39, rollback).toArray(ObjectOp[]::new)))
                .isZero();
        assertThat(large.result(rollback, rollback)).isEqualTo(-Errno.EFBIG);
        assertThat(large.result(rollback)).isZero();
    }

    @Test
    void manySmallChangesCountWithTheDataThatTheyMayDecompress() {
        SingleObjectFixture one =
                new SingleObjectFixture(ObjectClassRegistry.NONE, OpLimits.of(Config.defaults(), 40 << 20));
        ObjectOp[] many =
                Collections.nCopies(1000, SingleObjectFixture.write(1, "x")).toArray(ObjectOp[]::new);
        one.run(SingleObjectFixture.write(32 << 20, "x"));
        assertThat(one.result(many)).isZero();

        one.run(SingleObjectFixture.write(100 << 20, "x"));
        assertThat(one.result(many)).isEqualTo(-Errno.EMSGSIZE);
        assertThat(one.result(Arrays.copyOf(many, 300))).isZero();
    }

    @Test
    void aComparisonOfManyKeysChecksThoseOfItsLastSlice() {
        int count = 3 * OmapLookup.SLICE_KEYS + 1;
        Encoder allEmpty = new Encoder().u32(count);
        IntStream.range(0, count)
                .forEach(i -> allEmpty.string("key" + i).string("").u32(1));
        var compare = new ObjectOp(OsdOpCode.OMAP_CMP, allEmpty.toBytes());

        assertThat(object.result(SingleObjectFixture.omapSet("other", "v"), compare))
                .isZero();
        object.run(SingleObjectFixture.omapSet("key" + (count - 1), "v"));
        assertThat(object.result(compare)).isEqualTo(-Errno.ECANCELED);
    }

    @Test
    void aListingOfKeysEndsEarlyIfTheirValuesAreLarge() {
        List.of("a", "b", "c").forEach(key -> small.run(SingleObjectFixture.omapSet(key, "v".repeat(200_000))));
        assertThat(SingleObjectFixture.listing(
                        small.run(SingleObjectFixture.omapKeys("", 100)).output(0), false))
                .containsExactly("a", "b", "more");
    }

    @Test
    void aVectorRemovesOnlySoManyRanges() {
        object.run(SingleObjectFixture.omapSet("a", "v"));
        var range = new ObjectOp(
                OsdOpCode.OMAPRMKEYRANGE, new Encoder().string("a").string("b").toBytes());
        assertThat(List.of(100, 1000))
                .map(count -> object.result(Collections.nCopies(count, range).toArray(ObjectOp[]::new)))
                .containsExactly(0, -Errno.EMSGSIZE);
    }

    @Test
    void aFailedWriteAddsNoBytesToTheStatistics() {
        ObjectOp failing = SingleObjectFixture.zero(0, 1L << 50).withFlags(ObjectOp.FLAG_FAILOK);
        assertThat(object.run(SingleObjectFixture.write(0, "x"), failing)
                        .execution()
                        .stats()
                        .writeKb)
                .isOne();
    }
}
