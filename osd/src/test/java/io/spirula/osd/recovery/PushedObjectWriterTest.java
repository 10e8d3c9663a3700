package io.spirula.osd.recovery;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.PgMissing;
import io.spirula.common.pg.PushOp;
import io.spirula.common.pg.RecoveryProgress;
import io.spirula.common.types.EVersion;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.memory.MemoryStore;
import io.spirula.osd.store.rocks.ObjectContents;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

class PushedObjectWriterTest {
    private static final EVersion VERSION = new EVersion(3, 7);
    private static final PushBuilder.ChunkLimits LIMITS = new PushBuilder.ChunkLimits(10_000, 3);

    private final CollectionId pg = CollectionId.of(ShardPgId.replica(new PgId(1, 0)));
    private final ObjectId object = ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("large"), 0x40);
    private final MemoryStore source = store();
    private final MemoryStore target = store();
    private final PushedObjectWriter recovering = new PushedObjectWriter(pg);
    private Bytes data = Bytes.EMPTY;

    private static MemoryStore store() {
        ArrayDeque<Runnable> syncs = new ArrayDeque<>();
        return new MemoryStore(new MemoryStore.CommittedContents(), syncs::add);
    }

    @BeforeEach
    void theSourceHasALargeObject() {
        byte[] random = new byte[35_000];
        new Random(1).nextBytes(random);
        data = Bytes.wrap(random);
        TreeMap<Bytes, Bytes> omap = new TreeMap<>();
        for (int i = 0; i < 10; i++) {
            omap.put(Bytes.of("key" + i), Bytes.of("value" + i));
        }
        TreeMap<Bytes, Bytes> attributes = new TreeMap<>();
        attributes.put(Bytes.of("a"), Bytes.of("1"));
        for (MemoryStore store : List.of(source, target)) {
            store.submit(new Transaction().add(new Transaction.CreateCollection(pg)), () -> {});
        }
        source.submit(
                new Transaction()
                        .add(pg, new ObjectChange.Write(object, 0, data.slice(0, 20_000)))
                        .add(pg, new ObjectChange.Write(object, 200_000, data.slice(20_000, 15_000)))
                        .add(pg, new ObjectChange.Truncate(object, 300_000))
                        .add(pg, new ObjectChange.SetAttributes(object, attributes))
                        .add(pg, new ObjectChange.OmapSetHeader(object, Bytes.of("header")))
                        .add(pg, new ObjectChange.OmapSet(object, omap)),
                () -> {});
        target.submit(new Transaction().add(pg, new ObjectChange.Write(object, 0, Bytes.of("old"))), () -> {});
    }

    private PushOp piece(RecoveryProgress from) {
        List<PushOp> read = new ArrayList<>();
        PushBuilder.read(
                source,
                pg,
                object,
                VERSION,
                new PushBuilder.PushReceiverState(from, PgMissing.EMPTY, null),
                LIMITS,
                read::add,
                why -> {
                    throw why;
                });
        return read.getFirst();
    }

    private PushedObjectWriter.ChunkResult take(PushOp push) {
        Transaction transaction = new Transaction();
        PushedObjectWriter.ChunkResult result = recovering.take(push, transaction);
        target.submit(transaction, () -> {});
        return result;
    }

    @Test
    void aLargeObjectComesInBoundedPiecesAndReplacesTheOldOneWhenItIsComplete() {
        PushOp push = piece(RecoveryProgress.START);
        int pieces = 1;
        while (take(push) == PushedObjectWriter.ChunkResult.PIECE) {
            assertThat(push.data().size()).isLessThanOrEqualTo(LIMITS.bytes());
            assertThat(push.omapEntries().size()).isLessThanOrEqualTo(LIMITS.omapEntries());
            assertThat(ObjectContents.of(target, pg, object)).isEqualTo(Bytes.of("old"));
            push = piece(push.afterProgress());
            pieces++;
        }
        assertThat(pieces).isEqualTo(4); // 35,000 bytes, without the holes
        assertThat(ObjectContents.of(target, pg, object)).isEqualTo(ObjectContents.of(source, pg, object));
        assertThat(target.attributes(pg, object)).isEqualTo(source.attributes(pg, object));
        assertThat(target.omapHeader(pg, object)).isEqualTo(Bytes.of("header"));
        assertThat(target.omap(pg, object, null, 100)).isEqualTo(source.omap(pg, object, null, 100));
        assertThat(target.list(pg, ObjectId.MIN, ObjectId.MAX, 100)).containsExactly(object);
    }

    @Test
    void anIncompleteObjectOfAnEarlierIntervalIsRemovedAndCannotBeContinued() {
        PushOp first = piece(RecoveryProgress.START);
        assertThat(take(first)).isEqualTo(PushedObjectWriter.ChunkResult.PIECE);
        Transaction end = new Transaction();
        recovering.clear(end);
        target.submit(end, () -> {});
        assertThat(target.list(pg, ObjectId.MIN, ObjectId.MAX, 100)).containsExactly(object);
        assertThat(take(piece(first.afterProgress()))).isEqualTo(PushedObjectWriter.ChunkResult.STRAY);
        assertThat(ObjectContents.of(target, pg, object)).isEqualTo(Bytes.of("old"));
    }

    @Test
    void anIncompleteObjectIsRemovedWhenTheOsdRestarts() {
        take(piece(RecoveryProgress.START));
        assertThat(target.list(pg, ObjectId.MIN, ObjectId.MAX, 100)).hasSize(2);
        Transaction start = new Transaction();
        PushedObjectWriter.removeLeftovers(target, pg, start);
        target.submit(start, () -> {});
        assertThat(target.list(pg, ObjectId.MIN, ObjectId.MAX, 100)).containsExactly(object);
    }

    @Test
    void thePushOfADeletedObjectRemovesIt() {
        PushOp nothing = PushBuilder.nothing(object); // the result of reading an object that does not exist
        assertThat(take(nothing)).isEqualTo(PushedObjectWriter.ChunkResult.WHOLE);
        assertThat(target.exists(pg, object)).isFalse();
    }
}
