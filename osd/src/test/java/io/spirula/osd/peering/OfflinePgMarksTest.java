package io.spirula.osd.peering;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.ObjectInfo;
import io.spirula.common.pg.PastIntervals;
import io.spirula.common.pg.PgInfo;
import io.spirula.common.pg.ReqId;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.pglog.EcRollbackRecords;
import io.spirula.osd.pglog.MissingSet;
import io.spirula.osd.pglog.PgLog;
import io.spirula.osd.pglog.PgMetaObject;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class OfflinePgMarksTest {
    private static final ShardPgId PG = ShardPgId.replica(new PgId(1, 0));
    private static final ShardPgId SHARD = new ShardPgId(new PgId(2, 0), 1);
    private static final EVersion HEAD = new EVersion(5, 20);

    private final ObjectStore store = new MemoryStore(new MemoryStore.CommittedContents(), Runnable::run);

    @Test
    void aCopyThatIsMarkedCompleteKeepsItsObjectsAndOutranksTheirVersions() {
        create(PG);
        // The newest object is on the second page of the listing.
        List<ObjectId> objects = IntStream.range(0, 1001)
                .mapToObj(n -> object(PG, "o" + n))
                .sorted()
                .toList();
        objects.forEach(object -> put(PG, object, object.equals(objects.getLast()) ? 70 : 1));
        submit(OfflinePgMarks.markMissing(store, PG, object(PG, "lost"), HEAD));
        submit(new Transaction().addAll(CollectionId.of(PG), OfflinePgMarks.noteLoss(PgPeering.stored(store, PG))));
        assertThat(OfflinePgMarks.hasLoss(store, PG)).isTrue();

        submit(OfflinePgMarks.markComplete(store, PG, 9));

        PgInfo info = info(PG);
        assertThat(info.isIncomplete()).isFalse();
        assertThat(OfflinePgMarks.hasLoss(store, PG)).isFalse();
        assertThat(List.of(info.lastUpdate(), info.lastComplete(), info.logTail()))
                .containsOnly(new EVersion(9, 71));
        assertThat(info.lastUserVersion()).isEqualTo(70);
        assertThat(info.lastEpochStarted()).isEqualTo(9);
        assertThat(info.history().lastEpochStarted()).isEqualTo(9);
        assertThat(missing().isEmpty()).isTrue();
        assertThat(objects).allMatch(object -> store.exists(CollectionId.of(PG), object));
    }

    @Test
    void neitherACompleteCopyNorAShardIsMarkedComplete() {
        create(PG);
        create(SHARD);
        submit(OfflinePgMarks.markIncomplete(store, SHARD));
        assertThatThrownBy(() -> OfflinePgMarks.markComplete(store, PG, 9)).hasMessageContaining("complete already");
        assertThatThrownBy(() -> OfflinePgMarks.markComplete(store, SHARD, 9)).hasMessageContaining("erasure-coded");
    }

    @Test
    void anIncompleteShardKeepsItsObjectsAndItsHistoryButNotItsRollbackObjects() {
        create(SHARD);
        ObjectId object = object(SHARD, "a");
        ObjectId preserved = EcRollbackRecords.preserved(object, HEAD);
        put(SHARD, object, 1);
        put(SHARD, preserved, 1);
        PgInfo before = info(SHARD);
        submit(OfflinePgMarks.markIncomplete(store, SHARD));
        assertThat(info(SHARD).isIncomplete()).isTrue();
        assertThat(info(SHARD).history()).isEqualTo(before.history());
        assertThat(store.exists(CollectionId.of(SHARD), object)).isTrue();
        assertThat(store.exists(CollectionId.of(SHARD), preserved)).isFalse();
    }

    @Test
    void aLostObjectIsNeededInTheVersionThatWasMissingAlready() {
        create(PG);
        ObjectId object = object(PG, "a");
        submit(OfflinePgMarks.markMissing(store, PG, object, HEAD));
        submit(OfflinePgMarks.markMissing(store, PG, object, new EVersion(4, 3)));
        assertThat(missing().byNeed()).isEqualTo(Map.of(HEAD, object));
        assertThat(info(PG).lastComplete()).isLessThan(HEAD);
        assertThat(info(PG).lastUpdate()).isEqualTo(HEAD);
    }

    @Test
    void onlyUnfinishedImportsAreRemoved() {
        create(PG);
        Transaction begun = new Transaction();
        OfflinePgMarks.beginImport(SHARD, 0, begun);
        submit(begun);
        put(SHARD, object(SHARD, "a"), 1);
        assertThatThrownBy(() -> OfflinePgMarks.finishImport(store, SHARD)).isInstanceOf(StoreException.class);
        OfflinePgMarks.removeUnfinishedImports(store);
        assertThat(store.collections()).containsExactly(CollectionId.of(PG));
    }

    /** Imports a complete copy of a PG. */
    private void create(ShardPgId pg) {
        Transaction transaction = new Transaction();
        OfflinePgMarks.beginImport(pg, 0, transaction);
        PgInfo empty = PgInfo.empty(pg);
        PgInfo info = empty.toBuilder()
                .lastUpdate(HEAD)
                .lastComplete(HEAD)
                .lastBackfill(ObjectId.MAX)
                .history(empty.history().with(b -> b.started(5, 4)))
                .build();
        PgMetaObject meta = new PgMetaObject(pg);
        PgPeeringData.putInfo(meta, info, PastIntervals.EMPTY, 5);
        meta.writeTo(transaction);
        submit(transaction);
        submit(OfflinePgMarks.finishImport(store, pg));
    }

    private void put(ShardPgId pg, ObjectId object, long userVersion) {
        var info = new ObjectInfo(
                object,
                HEAD,
                EVersion.ZERO,
                ReqId.NONE,
                userVersion,
                0,
                Instant.EPOCH,
                Instant.EPOCH,
                0,
                0,
                0,
                Map.of(),
                -1,
                -1,
                ObjectInfo.AllocHint.NONE,
                Bytes.EMPTY);
        submit(new Transaction()
                .add(CollectionId.of(pg), new ObjectChange.Touch(object))
                .add(
                        CollectionId.of(pg),
                        new ObjectChange.SetAttributes(object, ObjectInfo.ATTRIBUTE, ObjectInfo.CODEC.toBytes(info))));
    }

    private MissingSet missing() {
        PgMetaObject meta = new PgMetaObject(PG);
        MissingSet missing = new MissingSet(meta);
        new PgLog(meta, () -> PgLog.Limits.DEFAULT).load(store, info(PG).lastUpdate(), missing);
        return missing;
    }

    private PgInfo info(ShardPgId pg) {
        return PgPeering.stored(store, pg).info();
    }

    private void submit(Transaction transaction) {
        store.submit(transaction, () -> {});
    }

    private static ObjectId object(ShardPgId pg, String name) {
        return ObjectId.head(pg.pg().pool(), Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), 0);
    }
}
