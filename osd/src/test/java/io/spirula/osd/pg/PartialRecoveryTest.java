package io.spirula.osd.pg;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.maps.pool.SnapContext;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.message.op.OsdOpReply;
import io.spirula.common.message.pg.OsdPgCreate2;
import io.spirula.common.message.pg.OsdPgPush;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.ObjectStats.Counter;
import io.spirula.common.pg.PushOp;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.recovery.BackfillInterval;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.rocks.ObjectContents;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Nested;
import org.junit.jupiter.api.Test;

/** The bytes that recovery sends to an OSD that returns with old versions of objects. */
class PartialRecoveryTest {
    private static final int SIZE = 256 << 10;
    private static final int BLOCK = 4096;

    @Nested
    class AReplicaReturns extends Cases {
        AReplicaReturns() {
            super(2);
        }
    }

    @Nested
    class ThePrimaryReturns extends Cases {
        ThePrimaryReturns() {
            super(0);
        }
    }

    abstract static class Cases {
        private final ThreeOsdCluster cluster = new ThreeOsdCluster();
        private final ThreeOsdCluster.Client client = new ThreeOsdCluster.Client();
        private final long pool = cluster.map.pools().firstKey();
        private final ShardPgId pg = ShardPgId.replica(new PgId(pool, 0));
        private final CollectionId collection = CollectionId.of(pg);
        private final ObjectId object = object(0);
        private final List<PushOp> pushes = new ArrayList<>();
        private final Random random = new Random(1);
        private final int away;
        private final int stays;
        private SnapContext snaps = SnapContext.EMPTY;
        private long tid;

        /** @param position the place of the returning OSD in the acting set */
        Cases(int position) {
            away = cluster.map.pgToUpActing(pg.pg()).acting().get(position);
            stays = cluster.map.pgToUpActing(pg.pg()).acting().get(1);
        }

        @BeforeEach
        void allHaveAnObject() {
            OsdPgCreate2.CreationStamp created = new OsdPgCreate2.CreationStamp(2, Instant.EPOCH);
            cluster.primary(pg).pgs.create(new OsdPgCreate2(2, Map.of(pg, created), Map.of()));
            cluster.settle();
            cluster.watched = message -> {
                if (message instanceof OsdPgPush push) {
                    pushes.addAll(push.pushes());
                }
            };
            write(object, 0, SIZE);
        }

        private ObjectId object(int number) {
            return ObjectId.head(pool, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("object-" + number), 0x10 * number);
        }

        private void ask(ObjectId target, ObjectOp op) {
            client.answers.clear();
            cluster.ask(client, cluster.map.epoch(), pg, target, ++tid, 0, op, snaps);
            cluster.settle();
            assertThat(((OsdOpReply) client.answers.getLast()).result()).isZero();
        }

        private void write(ObjectId target, long offset, int length) {
            byte[] data = new byte[length];
            random.nextBytes(data);
            ask(target, new ObjectOp(OsdOpCode.WRITE, new ObjectOpArgs.Extent(offset, length, 0, 0), Bytes.wrap(data)));
        }

        private void change(OsdOpCode code, long offset, long length) {
            ask(object, new ObjectOp(code, new ObjectOpArgs.Extent(offset, length, 0, 0), Bytes.EMPTY));
        }

        private void setPair(String key) {
            Bytes pairs = OmapPairs.of(Map.of(Bytes.of(key), Bytes.of("value"))).encoded();
            ask(object, new ObjectOp(OsdOpCode.OMAPSETVALS, pairs));
        }

        private void snapshot() {
            List<Long> ids = new ArrayList<>(snaps.snaps());
            ids.addFirst(snaps.sequence() + 1);
            snaps = new SnapContext(ids.getFirst(), ids);
        }

        private void setUp(boolean up) {
            cluster.setUp(up, List.of(away));
            cluster.pass(Duration.ofSeconds(20)); // until the former primary's lease has expired
        }

        private ObjectStore store(int osd) {
            return cluster.hosts.get(osd).store();
        }

        /** Returns all that an OSD has of the PG's objects. */
        private List<List<Object>> contents(int osd) {
            ObjectStore store = store(osd);
            return store.list(collection, ObjectId.MIN, ObjectId.MAX, 100).stream()
                    .filter(id -> !id.name().isEmpty())
                    .map(id -> List.of(
                            id,
                            ObjectContents.of(store, collection, id),
                            store.attributes(collection, id),
                            store.omap(collection, id, null, 100)))
                    .toList();
        }

        /** Brings the OSD back, checks its copies, and returns the number of bytes that were pushed for that. */
        private long bytesRecovered() {
            pushes.clear();
            setUp(true);
            assertThat(contents(away)).isEqualTo(contents(stays));
            return pushes.stream().mapToLong(push -> push.data().size()).sum();
        }

        private long keysRecovered() {
            return pushes.stream().mapToLong(push -> push.omapEntries().size()).sum();
        }

        @Test
        void onlyTheChangedBlockOfEachObjectIsSentAndCounted() {
            for (int i = 1; i < 16; i++) {
                write(object(i), 0, SIZE);
            }
            setUp(false);
            for (int i = 0; i < 16; i++) {
                write(object(i), (long) i * BLOCK, BLOCK);
            }
            assertThat(bytesRecovered()).isEqualTo(16 * BLOCK);
            var group = Objects.requireNonNull(cluster.primary(pg).pgs.byId().get(pg));
            assertThat(group.stats().stats().get(Counter.BYTES_RECOVERED)).isEqualTo(16 * BLOCK);
        }

        @Test
        void theRegionsOfSeveralWritesAddUp() {
            setUp(false);
            write(object, 100, 50);
            write(object, 120, 50);
            write(object, SIZE + BLOCK, 10);
            assertThat(bytesRecovered()).isEqualTo(70 + 10);
        }

        @Test
        void zerosAndTruncationsTakeNoData() {
            setUp(false);
            change(OsdOpCode.ZERO, BLOCK, BLOCK);
            change(OsdOpCode.TRUNCATE, SIZE / 2, 0);
            change(OsdOpCode.TRUNCATE, SIZE - 1, 0);
            assertThat(bytesRecovered()).isZero();
        }

        @Test
        void anOmapIsSentOnlyIfItHasChanged() {
            setPair("old");
            setUp(false);
            write(object, 0, 10);
            assertThat(bytesRecovered()).isEqualTo(10);
            assertThat(keysRecovered()).isZero();
            setUp(false);
            ask(object, new ObjectOp(OsdOpCode.OMAPCLEAR, Bytes.EMPTY));
            setPair("new");
            assertThat(bytesRecovered()).isZero();
            assertThat(keysRecovered()).isOne();
        }

        @Test
        void anObjectThatWasDeletedAndCreatedAgainIsSentAsAWhole() {
            setUp(false);
            change(OsdOpCode.DELETE, 0, 0);
            write(object, BLOCK, 10);
            assertThat(bytesRecovered()).isEqualTo(10);
            assertThat(pushes).allMatch(push -> push.base() == null);
        }

        @Test
        void anObjectThatWasRolledBackIsSentAsAWhole() {
            snapshot();
            write(object, 0, 10);
            setUp(false);
            ask(object, new ObjectOp(OsdOpCode.ROLLBACK, new ObjectOpArgs.Snap(1), Bytes.EMPTY));
            assertThat(bytesRecovered()).isEqualTo(SIZE);
        }

        @Test
        void aNewCloneIsBuiltFromTheOldHead() {
            setPair("key");
            setUp(false);
            snapshot();
            write(object, BLOCK, BLOCK);
            assertThat(bytesRecovered()).isEqualTo(2 * BLOCK);
        }

        @Test
        void eachFurtherCloneIsBuiltFromTheCloneBefore() {
            setUp(false);
            for (int i = 0; i < 10; i++) {
                snapshot();
                write(object, 2L * i * BLOCK, BLOCK);
            }
            assertThat(bytesRecovered()).isEqualTo((10 + 9 + 10) * BLOCK); // the first clone, the others, the head
        }

        @Test
        void aCopyInAnotherVersionThanTheLogSaysIsReplacedAsAWhole() {
            setUp(false);
            write(object, 0, 10);
            ObjectInfo info = Objects.requireNonNull(
                    ObjectInfo.read(store(away).attribute(collection, object, ObjectInfo.ATTRIBUTE)));
            Bytes other = ObjectInfo.CODEC.toBytes(info.restamped(new EVersion(1, 1)));
            Transaction stale = new Transaction()
                    .add(collection, new ObjectChange.Write(object, BLOCK, Bytes.of("stale")))
                    .add(collection, new ObjectChange.SetAttributes(object, ObjectInfo.ATTRIBUTE, other));
            store(away).submit(stale, () -> {});
            assertThat(bytesRecovered()).isEqualTo(10 + SIZE);
        }

        @Test
        void aCopyThatIsGoneIsReplacedAsAWhole() {
            setUp(false);
            write(object, 0, 10);
            store(away).submit(new Transaction().add(collection, new ObjectChange.Remove(object)), () -> {});
            assertThat(bytesRecovered()).isEqualTo(10 + SIZE);
        }

        @Test
        void aRestartBetweenPiecesKeepsTheOldVersionAndTheCleanRegions() {
            cluster.config.set("osd_recovery_max_chunk", "4096");
            List<List<Object>> before = contents(away);
            EVersion old = BackfillInterval.of(store(away), collection, object);
            setUp(false);
            write(object, BLOCK, 3 * BLOCK);
            cluster.arrives = message -> !(message instanceof OsdPgPush push)
                    || push.pushes().getFirst().beforeProgress().first();
            setUp(true);
            assertThat(pushes).hasSize(2);
            cluster.setUp(false, List.of(away));
            cluster.restart();
            assertThat(BackfillInterval.of(store(away), collection, object)).isEqualTo(old);
            assertThat(contents(away)).isEqualTo(before);
            cluster.arrives = message -> true;
            assertThat(bytesRecovered()).isEqualTo(3 * BLOCK);
        }
    }
}
