package io.spirula.osd.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Decoder;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.IntervalSet;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.OmapPairs;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.memory.MemoryCollections;
import io.spirula.osd.store.memory.MemoryObject;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The tests that every {@link ObjectStore} has to pass. The test of each store extends this class. */
public abstract class ObjectStoreContract {
    public static final CollectionId PG = CollectionId.of(ShardPgId.replica(new PgId(1, 0)));
    /** A collection of another shard, which can have objects with the same names. */
    static final CollectionId OTHER = CollectionId.of(new ShardPgId(new PgId(1, 0), 1));

    static final Bytes A = Bytes.of("a");
    static final Bytes B = Bytes.of("b");
    static final Bytes C = Bytes.of("c");

    final TestReactor reactor = new TestReactor();
    ObjectStore store;
    private int outstanding;

    /** Opens a store, which has the data that earlier stores of the same test have made durable. */
    abstract ObjectStore open();

    /** Ends the store as a killed process would. Transactions that were not committed may be lost. */
    abstract void crash(ObjectStore store);

    @BeforeEach
    void make() {
        store = open();
        commit(new Transaction()
                .add(new Transaction.CreateCollection(PG))
                .add(new Transaction.CreateCollection(OTHER)));
    }

    @AfterEach
    void release() {
        store.close();
    }

    public static ObjectId object(String name, int hash) {
        return ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of(name), hash);
    }

    public static final ObjectId FOO = object("foo", 0x1234_5670);
    public static final ObjectId BAR = object("bar", 0x0234_5671);

    public static Bytes pattern(int seed, int length) {
        byte[] bytes = new byte[length];
        new SplittableRandom(seed).nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    public static SortedMap<Bytes, Bytes> pairs(Object... keysAndValues) {
        TreeMap<Bytes, Bytes> map = new TreeMap<>();
        for (int i = 0; i < keysAndValues.length; i += 2) {
            map.put((Bytes) keysAndValues[i], (Bytes) keysAndValues[i + 1]);
        }
        return map;
    }

    void submit(Transaction.Op... ops) {
        submit(new Transaction().addAll(List.of(ops)));
    }

    void submit(Transaction transaction) {
        outstanding++;
        store.submit(transaction, () -> outstanding--);
    }

    void commit(Transaction transaction) {
        submit(transaction);
        settle();
    }

    void settle() {
        reactor.runUntil(() -> outstanding == 0);
    }

    void restart() {
        settle();
        store.close();
        store = open();
    }

    void crashAndReopen() {
        crash(store);
        reactor.runReady();
        outstanding = 0;
        store = open();
    }

    Bytes read(ObjectId object, long offset, long length) {
        return read(store, PG, object, offset, length);
    }

    Bytes read(ObjectStore from, CollectionId collection, ObjectId object, long offset, long length) {
        Bytes data = read(from, reactor, collection, object, offset, length);
        assertThat(read(from, reactor, collection, object, offset, length, true))
                .as("for a client, which uses the cache")
                .isEqualTo(data);
        return data;
    }

    public static Bytes read(
            ObjectStore from, TestReactor reactor, CollectionId collection, ObjectId object, long offset, long length) {
        return read(from, reactor, collection, object, offset, length, false);
    }

    public static Bytes read(
            ObjectStore from,
            TestReactor reactor,
            CollectionId collection,
            ObjectId object,
            long offset,
            long length,
            boolean isForClient) {
        List<Object> got = new ArrayList<>();
        from.read(collection, object, offset, length, new ObjectStore.ReadCallback() {
            @Override
            public boolean isForClient() {
                return isForClient;
            }

            @Override
            public void done(Bytes data) {
                got.add(data);
            }

            @Override
            public void failed(StoreException why) {
                got.add(why);
            }
        });
        reactor.runUntil(() -> !got.isEmpty());
        if (got.getFirst() instanceof StoreException e) {
            throw e;
        }
        return (Bytes) got.getFirst();
    }

    @Test
    void submittedChangesAreReadBeforeTheyAreCommitted() {
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, Bytes.of("hello"))));
        assertThat(read(FOO, 0, 0)).isEqualTo(Bytes.of("hello"));
        assertThat(store.size(PG, FOO)).isEqualTo(5);
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 3, Bytes.of("p!"))));
        assertThat(read(FOO, 0, 0)).isEqualTo(Bytes.of("help!"));
    }

    @Test
    void stagedDataIsReadAndKeptLikeAnyOther() {
        Bytes data = pattern(7, 300_000);
        List<ObjectChange.Write> writes = List.of(
                new ObjectChange.Write(FOO, 0, data.slice(0, 200_000)),
                new ObjectChange.Write(FOO, 250_000, data.slice(200_000, 100_000)));
        List<ObjectStore.StagedWrites> ready = new ArrayList<>();
        store.stage(writes, ready::add);
        reactor.runUntil(() -> !ready.isEmpty());
        assertThat(store.exists(PG, FOO)).isFalse();
        Transaction transaction = new Transaction().use(ready.getFirst());
        transaction.addAll(PG, writes);
        transaction.add(PG, new ObjectChange.Write(FOO, 70_000, B));
        submit(transaction);
        ready.getFirst().close();
        byte[] wanted = new byte[350_000];
        data.slice(0, 200_000).copyTo(wanted, 0);
        data.slice(200_000, 100_000).copyTo(wanted, 250_000);
        B.copyTo(wanted, 70_000);
        assertThat(read(store, reactor, PG, FOO, 0, 0)).isEqualTo(Bytes.wrap(wanted));
        settle();
        crash(store);
        store = open();
        assertThat(read(store, reactor, PG, FOO, 0, 0)).isEqualTo(Bytes.wrap(wanted));
    }

    @ParameterizedTest
    @CsvSource({
        "0, 1048576",
        "0, 131072",
        "65536, 1032192",
        "0, 1030000",
        "100, 1048576",
        "0, 1048586",
        "0, 65536",
        "0, 40000"
    })
    void lentDataIsGivenBackWhenItIsWrittenAndNoReadNeedsIt(int offset, int length) {
        Bytes data = pattern(1, length);
        for (ObjectId object : List.of(FOO, BAR)) {
            ByteBuffer buffer = BlockFile.buffer(BlockFile.aligned(length))
                    .put(data.toArray())
                    .flip();
            Bytes lent = PooledBuffer.wrap(buffer, null, () -> buffer.put(new byte[length]));
            submit(new Transaction().add(PG, new ObjectChange.Write(object, offset, lent)));
            int from = Math.min(70_000, length - 20_000);
            Bytes early = object == FOO ? read(object, offset + from, 20_000) : data.slice(from, 20_000);
            settle();

            assertThat(buffer.hasRemaining()).as("the buffer is still in use").isFalse();
            assertThat(early).isEqualTo(data.slice(from, 20_000));
            assertThat(read(object, offset, 0)).isEqualTo(data);
        }
    }

    @Test
    void completionsRunInTheOrderOfSubmission() {
        List<Integer> order = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            int number = i;
            store.submit(
                    new Transaction().add(PG, new ObjectChange.Touch(object("o" + i, i))), () -> order.add(number));
        }
        store.submit(new Transaction(), () -> order.add(100));
        reactor.runUntil(() -> order.size() == 101);
        assertThat(order).isSorted();
    }

    @Test
    void committedTransactionsSurviveACrash() {
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 10, pattern(1, 200_000)))
                .add(PG, new ObjectChange.SetAttributes(FOO, pairs(A, B)))
                .add(PG, new ObjectChange.OmapSet(FOO, pairs(B, C)))
                .add(PG, new ObjectChange.OmapSetHeader(FOO, A)));
        crashAndReopen();
        assertThat(store.collections()).containsExactlyInAnyOrder(PG, OTHER);
        assertThat(read(FOO, 10, 200_000)).isEqualTo(pattern(1, 200_000));
        assertThat(store.attribute(PG, FOO, A)).isEqualTo(B);
        assertThat(store.omap(PG, FOO, null, 10)).isEqualTo(pairs(B, C));
        assertThat(store.omapHeader(PG, FOO)).isEqualTo(A);
    }

    @Test
    void aCrashKeepsWholeTransactionsAndNoneAfterAMissingOne() {
        for (int i = 0; i < 50; i++) {
            submit(
                    new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(i, 5000))),
                    new Transaction.Change(OTHER, new ObjectChange.OmapSet(BAR, pairs(A, Bytes.of("" + i)))),
                    new Transaction.Change(PG, new ObjectChange.Touch(object("n" + i, i))));
            if (i == 20) {
                settle();
            }
        }
        crashAndReopen();
        int kept = Integer.parseInt(
                store.omap(OTHER, BAR, null, 1).getOrDefault(A, B).utf8());
        assertThat(kept).isBetween(20, 49);
        assertThat(read(FOO, 0, 0)).isEqualTo(pattern(kept, 5000));
        for (int i = 0; i < 50; i++) {
            assertThat(store.exists(PG, object("n" + i, i))).isEqualTo(i <= kept);
        }
    }

    @Test
    void submittedTransactionsAreDurableAfterAClose() {
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, A)));
        store.close();
        reactor.runReady();
        outstanding = 0;
        store = open();
        assertThat(read(FOO, 0, 0)).isEqualTo(A);
    }

    @Test
    void aStoreServesWhileItIsCompactedAndAfterItsCachesWereDropped() {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 100))));
        boolean[] done = {false};
        boolean begun = store.compact(failure -> {
            assertThat(failure).isNull();
            done[0] = true;
        });
        assertThat(begun).isTrue();
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 100, pattern(2, 50))));
        store.dropCaches();
        assertThat(store.cacheStats().objects()).isZero();
        assertThat(read(FOO, 0, 0)).isEqualTo(Bytes.concat(List.of(pattern(1, 100), pattern(2, 50))));
        reactor.runUntil(() -> done[0]);
    }

    @Test
    void aStoreThatIsClosedWhileItIsCompactedKeepsAll() {
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 100))));
        store.compact(failure -> {});
        restart();
        assertThat(read(FOO, 0, 0)).isEqualTo(pattern(1, 100));
    }

    @Test
    void holesReadAsZeros() {
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 300_001, A)));
        assertThat(store.size(PG, FOO)).isEqualTo(300_002);
        assertThat(read(FOO, 0, 300_001)).isEqualTo(Bytes.zeros(300_001));
        assertThat(read(FOO, 300_000, 100)).isEqualTo(Bytes.wrap(new byte[] {0, 'a'}));
        long first = store.extents(PG, FOO).getFirst().offset();
        assertThat(first).isBetween(200_000L, 300_001L);
    }

    @Test
    void aReadEndsWhereTheObjectEnds() {
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 100))));
        assertThat(read(FOO, 90, 100)).isEqualTo(pattern(1, 100).slice(90, 10));
        assertThat(read(FOO, 100, 100)).isEqualTo(Bytes.EMPTY);
        assertThat(read(FOO, 5000, 0)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void aReadOfAMissingObjectFails() {
        assertThatThrownBy(() -> read(FOO, 0, 0))
                .isInstanceOfSatisfying(
                        StoreException.class, e -> assertThat(e.kind()).isEqualTo(StoreException.Kind.NO_SUCH_OBJECT));
        assertThat(store.size(PG, FOO)).isEqualTo(-1);
        assertThat(store.exists(PG, FOO)).isFalse();
        assertThat(store.attribute(PG, FOO, A)).isNull();
        assertThat(store.attributes(PG, FOO)).isEmpty();
        assertThat(store.omap(PG, FOO, null, 10)).isEmpty();
    }

    @Test
    void aTruncatedObjectGrowsWithZeros() {
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 100_000))));
        submit(new Transaction.Change(PG, new ObjectChange.Truncate(FOO, 70_001)));
        assertThat(read(FOO, 0, 0)).isEqualTo(pattern(1, 100_000).slice(0, 70_001));
        submit(new Transaction.Change(PG, new ObjectChange.Truncate(FOO, 100_000)));
        assertThat(read(FOO, 0, 70_001)).isEqualTo(pattern(1, 100_000).slice(0, 70_001));
        assertThat(read(FOO, 70_001, 0)).isEqualTo(Bytes.zeros(29_999));
    }

    @Test
    void aZeroedRangeReadsAsZerosAndGrowsTheObject() {
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 1000))));
        submit(new Transaction.Change(PG, new ObjectChange.Zero(FOO, 500, 70_000)));
        assertThat(store.size(PG, FOO)).isEqualTo(70_500);
        assertThat(read(FOO, 0, 500)).isEqualTo(pattern(1, 1000).slice(0, 500));
        assertThat(read(FOO, 500, 0)).isEqualTo(Bytes.zeros(70_000));
    }

    @Test
    void aCloneIsAnObjectOfItsOwn() {
        submit(
                new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 150_000))),
                new Transaction.Change(PG, new ObjectChange.SetAttributes(FOO, pairs(A, B))),
                new Transaction.Change(PG, new ObjectChange.OmapSet(FOO, pairs(A, C))),
                new Transaction.Change(PG, new ObjectChange.OmapSetHeader(FOO, B)),
                new Transaction.Change(PG, new ObjectChange.Write(BAR, 0, pattern(2, 400_000))),
                new Transaction.Change(PG, new ObjectChange.OmapSet(BAR, pairs(C, C))),
                new Transaction.Change(PG, new ObjectChange.Clone(FOO, BAR)),
                new Transaction.Change(PG, new ObjectChange.Write(FOO, 3, Bytes.of("xyz"))),
                new Transaction.Change(PG, new ObjectChange.OmapSet(FOO, pairs(B, B))));
        assertThat(read(BAR, 0, 0)).isEqualTo(pattern(1, 150_000));
        assertThat(store.attributes(PG, BAR)).isEqualTo(pairs(A, B));
        assertThat(store.omap(PG, BAR, null, 10)).isEqualTo(pairs(A, C));
        assertThat(store.omapHeader(PG, BAR)).isEqualTo(B);
        assertThat(read(FOO, 3, 3)).isEqualTo(Bytes.of("xyz"));
    }

    @Test
    void aTemporaryObjectKeepsItsOmapWhenItGetsAName() {
        ObjectId temporary = ObjectId.head(ObjectId.temporaryPool(1), Bytes.EMPTY, A, Bytes.EMPTY, FOO.hash());
        submit(new Transaction.Change(PG, new ObjectChange.OmapSet(temporary, pairs(A, C))));
        submit(new Transaction.Change(PG, new ObjectChange.Rename(temporary, FOO)));
        assertThat(store.omap(PG, FOO, null, 10)).isEqualTo(pairs(A, C));
    }

    @Test
    void aRenamedObjectReplacesTheOneWithItsNewName() {
        submit(
                new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 150_000))),
                new Transaction.Change(PG, new ObjectChange.SetAttributes(FOO, pairs(A, B))),
                new Transaction.Change(PG, new ObjectChange.OmapSet(FOO, pairs(A, C))),
                new Transaction.Change(PG, new ObjectChange.Write(BAR, 0, pattern(2, 400_000))),
                new Transaction.Change(PG, new ObjectChange.OmapSet(BAR, pairs(C, C))));
        submit(
                new Transaction.Change(PG, new ObjectChange.Rename(FOO, BAR)),
                new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, Bytes.of("new"))));
        assertThat(read(BAR, 0, 0)).isEqualTo(pattern(1, 150_000));
        assertThat(store.attributes(PG, BAR)).isEqualTo(pairs(A, B));
        assertThat(store.omap(PG, BAR, null, 10)).isEqualTo(pairs(A, C));
        assertThat(read(FOO, 0, 0)).isEqualTo(Bytes.of("new"));
        assertThat(store.attributes(PG, FOO)).isEmpty();
        assertThat(store.omap(PG, FOO, null, 10)).isEmpty();
    }

    /** Recovery gathers an object's pieces in an object without a name, and a write preserves old states in one. */
    @ParameterizedTest
    @ValueSource(longs = {1, -3})
    void anObjectWithoutANameKeepsItsOmapWhenItGetsOne(long pool) {
        ObjectId nameless = ObjectId.head(pool, Bytes.EMPTY, A, Bytes.EMPTY, FOO.hash());
        SortedMap<Bytes, Bytes> all = new TreeMap<>();
        for (int i = 100; i < 300; i++) {
            all.put(Bytes.of("k" + i), C);
        }
        submit(
                new Transaction.Change(PG, new ObjectChange.OmapSet(FOO, pairs(A, B))),
                new Transaction.Change(PG, new ObjectChange.Clone(FOO, nameless)));
        submit(new Transaction.Change(PG, new ObjectChange.OmapSet(nameless, new TreeMap<>(all))));

        submit(new Transaction.Change(PG, new ObjectChange.Rename(nameless, FOO)));

        all.put(A, B);
        assertThat(store.omap(PG, FOO, null, 1000)).isEqualTo(all);
        restart();
        assertThat(store.omap(PG, FOO, null, 1000)).isEqualTo(all);
    }

    @Test
    void aRemovedObjectLeavesNothingBehind() {
        submit(
                new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 150_000))),
                new Transaction.Change(PG, new ObjectChange.SetAttributes(FOO, pairs(A, B))),
                new Transaction.Change(PG, new ObjectChange.OmapSet(FOO, pairs(A, C))),
                new Transaction.Change(PG, new ObjectChange.OmapSetHeader(FOO, B)));
        submit(
                new Transaction.Change(PG, new ObjectChange.Remove(FOO)),
                new Transaction.Change(PG, new ObjectChange.Remove(BAR)));
        assertThat(store.exists(PG, FOO)).isFalse();
        submit(new Transaction.Change(PG, new ObjectChange.Truncate(FOO, 150_000)));
        assertThat(read(FOO, 0, 0)).isEqualTo(Bytes.zeros(150_000));
        assertThat(store.attributes(PG, FOO)).isEmpty();
        assertThat(store.omap(PG, FOO, null, 10)).isEmpty();
        assertThat(store.omapHeader(PG, FOO)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void attributesAreSetAndRemoved() {
        submit(new Transaction.Change(PG, new ObjectChange.SetAttributes(FOO, pairs(A, B, B, C))));
        submit(
                new Transaction.Change(PG, new ObjectChange.SetAttributes(FOO, pairs(A, C))),
                new Transaction.Change(PG, new ObjectChange.RemoveAttribute(FOO, B)),
                new Transaction.Change(PG, new ObjectChange.RemoveAttribute(FOO, C)));
        assertThat(store.attributes(PG, FOO)).isEqualTo(pairs(A, C));
        submit(new Transaction.Change(PG, new ObjectChange.RemoveAttributes(FOO)));
        assertThat(store.attributes(PG, FOO)).isEmpty();
        assertThat(store.size(PG, FOO)).isZero();
    }

    @Test
    void aLargeBatchOfUnsortedPairsIsReadableWhenItIsCommittedAndAfterARestart() {
        int count = 5000;
        Encoder encoded = new Encoder().u32(count + 1).string("key-7").string("replaced");
        TreeMap<Bytes, Bytes> expected = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            encoded.string("key-" + i).bytes(pattern(i, 100));
            expected.put(Bytes.of("key-" + i), pattern(i, 100));
        }
        OmapPairs pairs = OmapPairs.decode(new Decoder(encoded.toBytes()));
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs)));
        assertThat(listByPages()).isEqualTo(expected);
        restart();
        assertThat(listByPages()).isEqualTo(expected);
    }

    private TreeMap<Bytes, Bytes> listByPages() {
        TreeMap<Bytes, Bytes> all = new TreeMap<>();
        for (var page = store.omap(PG, FOO, null, 500);
                !page.isEmpty();
                page = store.omap(PG, FOO, all.lastKey(), 500)) {
            all.putAll(page);
        }
        return all;
    }

    @Test
    void aLongListingSeesTheChangesBetweenItsPages() {
        TreeMap<Bytes, Bytes> model = new TreeMap<>();
        for (int i = 10_000; i < 20_000; i++) {
            model.put(Bytes.of("key" + i), A);
        }
        commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, model)));
        Bytes after = Bytes.EMPTY;
        for (int number = 0; model.higherKey(after) != null; number++) {
            int size = 300 + number % 3 * 100;
            var expected =
                    model.tailMap(after, false).entrySet().stream().limit(size).toList();
            var page = store.omap(PG, FOO, after, size);
            assertThat(page.entrySet()).containsExactlyElementsOf(expected);
            after = page.lastKey();
            Bytes next = model.higherKey(after);
            // A commit gives the store the time to read ahead, also if it changes another object.
            commit(new Transaction().add(PG, new ObjectChange.OmapSet(BAR, pairs(A, B))));
            if (next != null && number % 4 == 3) {
                commit(new Transaction().add(PG, new ObjectChange.OmapSet(FOO, pairs(next, B))));
                model.put(next, B);
            }
        }
    }

    @Test
    void omapPairsComeInTheKeysOrderAndInPages() {
        Bytes high = Bytes.wrap(new byte[] {(byte) 0xff});
        Bytes zero = Bytes.wrap(new byte[] {0});
        submit(new Transaction.Change(
                PG, new ObjectChange.OmapSet(FOO, pairs(high, A, B, B, zero, C, Bytes.EMPTY, A))));
        assertThat(store.omap(PG, FOO, null, 10).keySet()).containsExactly(Bytes.EMPTY, zero, B, high);
        assertThat(store.omap(PG, FOO, null, 2).keySet()).containsExactly(Bytes.EMPTY, zero);
        assertThat(store.omap(PG, FOO, zero, 2).keySet()).containsExactly(B, high);
        assertThat(store.omap(PG, FOO, high, 2)).isEmpty();
        assertThat(store.omapValues(PG, FOO, List.of(B, C, zero))).isEqualTo(pairs(B, B, zero, C));
        submit(
                new Transaction.Change(PG, new ObjectChange.OmapRemoveRange(FOO, zero, high)),
                new Transaction.Change(PG, new ObjectChange.OmapRemove(FOO, List.of(A))));
        assertThat(store.omap(PG, FOO, null, 10).keySet()).containsExactly(Bytes.EMPTY, high);
        submit(
                new Transaction.Change(PG, new ObjectChange.OmapSetHeader(FOO, A)),
                new Transaction.Change(PG, new ObjectChange.OmapClear(FOO)));
        assertThat(store.omap(PG, FOO, null, 10)).isEmpty();
        assertThat(store.omapHeader(PG, FOO)).isEqualTo(Bytes.EMPTY);
    }

    @Test
    void theOmapOfAPgmetaObjectIsLikeAnyOther() {
        ObjectId meta = object("", 0);
        submit(
                new Transaction.Change(PG, new ObjectChange.OmapSet(meta, pairs(A, A, B, B, C, C))),
                new Transaction.Change(PG, new ObjectChange.OmapRemove(meta, List.of(B))),
                new Transaction.Change(OTHER, new ObjectChange.OmapSet(meta, pairs(B, B))));
        restart();
        assertThat(store.omap(PG, meta, null, 10)).isEqualTo(pairs(A, A, C, C));
        submit(
                new Transaction.Change(PG, new ObjectChange.Remove(meta)),
                new Transaction.Change(PG, new ObjectChange.Touch(meta)));
        assertThat(store.omap(PG, meta, null, 10)).isEmpty();
        assertThat(store.omap(OTHER, meta, null, 10)).isEqualTo(pairs(B, B));
    }

    @Test
    void objectsAreListedInCephsOrder() {
        List<ObjectId> all = new ArrayList<>(List.of(
                object("a", 1),
                object("a", 2),
                object("b", 2),
                object("aa", 2),
                object("a\0", 2),
                object("z", 0x8000_0000),
                ObjectId.head(1, Bytes.of("ns"), Bytes.EMPTY, A, 2),
                ObjectId.head(1, Bytes.EMPTY, Bytes.of("key"), A, 2),
                ObjectId.head(-3, Bytes.EMPTY, Bytes.EMPTY, A, 2),
                new ObjectId(1, Bytes.EMPTY, Bytes.EMPTY, A, 4, 2, false),
                new ObjectId(1, Bytes.EMPTY, Bytes.EMPTY, A, ObjectId.SNAPDIR, 2, false),
                ObjectId.head(1, Bytes.EMPTY, Bytes.EMPTY, Bytes.wrap(new byte[] {(byte) 0xff, 1}), 2)));
        Transaction touches = new Transaction();
        all.forEach(o -> touches.add(PG, new ObjectChange.Touch(o)));
        submit(touches);
        Collections.sort(all);
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 100)).isEqualTo(all);
        assertThat(store.list(PG, all.get(3), all.get(6), 100)).isEqualTo(all.subList(3, 6));
        assertThat(store.list(PG, all.get(3), ObjectId.MAX, 2)).isEqualTo(all.subList(3, 5));
        assertThat(store.list(OTHER, ObjectId.MIN, ObjectId.MAX, 10)).isEmpty();
    }

    private static CollectionId pgCollection(int seed) {
        return CollectionId.of(ShardPgId.replica(new PgId(1, seed)));
    }

    private void fill(int objects) {
        Transaction fill = new Transaction();
        for (int hash = 0; hash < objects; hash++) {
            ObjectId o = object("o" + hash, hash | 0xab00);
            fill.add(PG, new ObjectChange.Write(o, 0, pattern(hash, 100_000)))
                    .add(PG, new ObjectChange.SetAttributes(o, pairs(A, B)))
                    .add(PG, new ObjectChange.OmapSet(o, pairs(A, A)));
        }
        ObjectId temporary = ObjectId.head(-3, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("t"), 3);
        submit(fill.add(PG, new ObjectChange.Write(temporary, 0, A)));
    }

    private void assertObjectsAreIn(int pgCount, int objects) {
        for (int hash = 0; hash < objects; hash++) {
            ObjectId o = object("o" + hash, hash | 0xab00);
            for (int seed = 0; seed < pgCount; seed++) {
                assertThat(store.exists(pgCollection(seed), o)).isEqualTo(hash % pgCount == seed);
            }
            assertThat(read(store, pgCollection(hash % pgCount), o, 0, 0)).isEqualTo(pattern(hash, 100_000));
            assertThat(store.omap(pgCollection(hash % pgCount), o, null, 9)).isEqualTo(pairs(A, A));
            assertThat(store.list(pgCollection(hash % pgCount), ObjectId.MIN, ObjectId.MAX, 100))
                    .contains(o)
                    .isSorted();
        }
    }

    @Test
    void aSplitGivesEachCollectionTheObjectsOfItsHashesAndAMergeGivesThemBack() {
        fill(16);
        submit(
                new Transaction.SplitCollection(PG, pgCollection(1)),
                new Transaction.SplitCollection(PG, pgCollection(2)),
                new Transaction.SplitCollection(pgCollection(1), pgCollection(3)));
        assertObjectsAreIn(4, 16);
        assertThat(store.list(pgCollection(3), ObjectId.MIN, ObjectId.MAX, 1))
                .allMatch(o -> o.pool() == -3)
                .hasSize(1);
        restart();
        assertObjectsAreIn(4, 16);
        submit(new Transaction.ResizeCollection(PG, 0, List.of(pgCollection(3), pgCollection(1), pgCollection(2))));
        assertThat(store.collections()).containsExactlyInAnyOrder(PG, OTHER);
        assertObjectsAreIn(1, 16);
        restart();
        assertObjectsAreIn(1, 16);
    }

    @Test
    void aCollectionThatGetsFewerHashesLosesTheObjectsOfTheOthers() {
        fill(8);
        submit(
                new Transaction.ResizeCollection(PG, 2, List.of()),
                new Transaction.CreateCollection(pgCollection(2), 2));
        assertThat(store.list(pgCollection(2), ObjectId.MIN, ObjectId.MAX, 100)).isEmpty();
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 100)).hasSize(2);
        submit(new Transaction.ResizeCollection(PG, 0, List.of(pgCollection(2))));
        restart();
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 100)).hasSize(2);
    }

    @Test
    void noTwoCollectionsCanHaveTheSameObject() {
        assertRefused(new Transaction.CreateCollection(pgCollection(1), 1));
        assertRefused(new Transaction.SplitCollection(PG, pgCollection(2)));
        assertRefused(new Transaction.SplitCollection(PG, OTHER));
        submit(new Transaction.SplitCollection(PG, pgCollection(1)));
        assertRefused(new Transaction.Change(PG, new ObjectChange.Touch(object("o", 1))));
        assertRefused(new Transaction.Change(pgCollection(1), new ObjectChange.Touch(object("o", 2))));
        assertRefused(
                new Transaction.Change(PG, new ObjectChange.Touch(ObjectId.head(2, Bytes.EMPTY, Bytes.EMPTY, A, 0))));
        assertRefused(new Transaction.Change(PG, new ObjectChange.Clone(FOO, BAR)));
        assertRefused(new Transaction.ResizeCollection(PG, 0, List.of()));
        assertRefused(new Transaction.ResizeCollection(PG, 1, List.of(pgCollection(1))));
        assertThat(store.exists(PG, object("o", 1))).isFalse();
    }

    private void assertRefused(Transaction.Op op) {
        Transaction transaction =
                new Transaction().add(PG, new ObjectChange.Touch(FOO)).add(op);
        assertThatThrownBy(() -> store.submit(transaction, () -> {})).isInstanceOf(IllegalStateException.class);
        assertThat(store.exists(PG, FOO)).isFalse();
    }

    @Test
    void aRemovedCollectionTakesItsObjectsWithItAndItsSpaceIsGivenBackInSteps() {
        fill(16);
        submit(new Transaction.Change(PG, new ObjectChange.Write(FOO, 0, pattern(1, 1_000_000))));
        settle();
        long full = store.usage().dataBytes();
        submit(new Transaction.RemoveCollection(PG));
        assertThat(store.exists(PG)).isFalse();
        assertThat(store.collections()).containsExactly(OTHER);
        submit(new Transaction.CreateCollection(PG));
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEmpty();
        assertThat(store.exists(PG, FOO)).isFalse();
        ObjectId again = object("o3", 0xab03);
        submit(
                new Transaction.Change(PG, new ObjectChange.Write(again, 0, A)),
                new Transaction.Change(PG, new ObjectChange.Write(BAR, 0, B)));
        restart();
        assertThat(store.exists(PG, FOO)).isFalse();
        reclaimAll();
        assertThat(store.usage().dataBytes()).isLessThan(full - 900_000);
        restart();
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 100)).containsExactlyInAnyOrder(again, BAR);
        assertThat(read(store, PG, again, 0, 0)).isEqualTo(A);
        assertThat(store.omap(PG, again, null, 10)).isEmpty();
        assertThat(store.reclaim(1, () -> {})).isFalse();
    }

    @Test
    void aRemovedObjectThatWasStillBeingWrittenWhenReclaimingBeganDoesNotReturn() {
        ObjectId early = object("early", 0);
        submit(
                new Transaction.Change(PG, new ObjectChange.Touch(object("late", 1))),
                new Transaction.Change(PG, new ObjectChange.Touch(object("later", 3))));
        settle();
        submit(new Transaction.Change(PG, new ObjectChange.Write(early, 0, pattern(1, 1_000_000))));
        submit(new Transaction.RemoveCollection(PG));
        store.reclaim(1, () -> {}); // the search passes the object that is still being written
        settle();
        reclaimAll();
        submit(new Transaction.CreateCollection(PG));
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEmpty();
        assertThat(store.exists(PG, early)).isFalse();
    }

    @Test
    void objectsOfACollectionThatIsRemovedAgainWhileItsFirstObjectsAreReclaimedDoNotReturn() {
        ObjectId early = object("early", 0);
        submit(
                new Transaction.Change(PG, new ObjectChange.Touch(object("late", 1))),
                new Transaction.Change(PG, new ObjectChange.Touch(object("later", 3))));
        submit(new Transaction.RemoveCollection(PG));
        settle();
        store.reclaim(1, () -> {});
        submit(new Transaction.CreateCollection(PG), new Transaction.Change(PG, new ObjectChange.Touch(early)));
        submit(new Transaction.RemoveCollection(PG));
        settle();
        reclaimAll();
        submit(new Transaction.CreateCollection(PG));
        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).isEmpty();
        assertThat(store.exists(PG, early)).isFalse();
    }

    private void reclaimAll() {
        int[] steps = {0, 0};
        while (store.reclaim(3, () -> steps[1]++)) {
            steps[0]++;
            reactor.runUntil(() -> steps[0] == steps[1]);
        }
    }

    @Test
    void aTransactionOnAMissingCollectionChangesNothing() {
        CollectionId missing = CollectionId.of(ShardPgId.replica(new PgId(9, 0)));
        ObjectId object = ObjectId.head(9, Bytes.EMPTY, Bytes.EMPTY, A, 1);
        assertThatThrownBy(() -> submit(
                        new Transaction.Change(PG, new ObjectChange.Touch(FOO)),
                        new Transaction.Change(missing, new ObjectChange.Touch(object))))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("9.0");
        assertThatThrownBy(() -> submit(
                        new Transaction.Change(PG, new ObjectChange.Touch(FOO)), new Transaction.CreateCollection(PG)))
                .isInstanceOf(IllegalStateException.class);
        outstanding = 0;
        assertThat(store.exists(PG, FOO)).isFalse();
        submit(
                new Transaction.CreateCollection(missing),
                new Transaction.Change(missing, new ObjectChange.Touch(object)));
        assertThat(store.exists(missing, object)).isTrue();
    }

    @Test
    void manyScatteredWritesCountAsDataWhereHolesAreShort() {
        Transaction scattered = new Transaction();
        for (int i = 0; i < 200; i++) {
            scattered.add(PG, new ObjectChange.Write(FOO, i * 4096L + 100 + i, Bytes.of("x")));
        }
        commit(scattered);
        restart();
        List<ObjectStore.Extent> extents = store.extents(PG, FOO);
        long covered = 0;
        for (int i = 0; i < 200; i++) {
            long at = i * 4096L + 100 + i;
            assertThat(extents).as("byte " + at).anyMatch(e -> e.offset() <= at && at < e.offset() + e.length());
        }
        for (ObjectStore.Extent e : extents) {
            assertThat(e.offset()).isGreaterThanOrEqualTo(covered);
            covered = e.offset() + e.length();
        }
        assertThat(covered).isEqualTo(store.size(PG, FOO));
    }

    @Test
    void usageCountsDataAndOmaps() {
        ObjectStore.DiskSpaceUsage before = store.usage();
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, 1_000_000))));
        ObjectStore.DiskSpaceUsage usage = store.usage();
        assertThat(usage.totalBytes()).isPositive();
        assertThat(usage.availableBytes()).isLessThanOrEqualTo(usage.totalBytes() - 1_000_000);
        assertThat(usage.dataBytes()).isBetween(before.dataBytes() + 950_000, before.dataBytes() + 9_000_000);
        commit(new Transaction().add(PG, new ObjectChange.Remove(FOO)));
        assertThat(store.usage().dataBytes()).isLessThan(usage.dataBytes() - 900_000);
    }

    @Test
    void objectsThatShareTheirBlocksAreStillTwoObjects() {
        Bytes data = pattern(7, 1_000_000);
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 0, data))
                .add(PG, new ObjectChange.Write(BAR, 0, data)));
        commit(new Transaction().add(PG, new ObjectChange.Write(BAR, 500_000, A)));
        Bytes other = read(store, reactor, PG, BAR, 0, 0);
        long before = store.usage().dataBytes();
        store.share(PG, FOO, BAR, IntervalSet.of(0, 500_000).plus(500_000 + A.size(), 500_000 - A.size()));
        awaitSharing(before);
        commit(new Transaction().add(PG, new ObjectChange.Touch(FOO))); // is durable after the blocks are shared
        commit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, B)));
        crashAndReopen();
        assertThat(read(store, reactor, PG, BAR, 0, 0)).isEqualTo(other);
        commit(new Transaction().add(PG, new ObjectChange.Remove(FOO)));
        commit(new Transaction().add(PG, new ObjectChange.Write(object("new", 9), 0, pattern(8, 2_000_000))));
        restart();
        assertThat(read(store, reactor, PG, BAR, 0, 0)).isEqualTo(other);
    }

    @Test
    void objectsWithLargeRecordsShareTheirBlocksOneAfterTheOther() {
        Bytes data = pattern(7, 1_000_000);
        commit(new Transaction()
                .add(PG, new ObjectChange.Write(FOO, 0, data))
                .add(PG, new ObjectChange.Write(BAR, 0, data))
                .add(PG, new ObjectChange.OmapSetHeader(BAR, pattern(8, 10_000))));
        long before = store.usage().dataBytes();
        store.share(PG, FOO, BAR, IntervalSet.of(0, 500_000));
        store.share(PG, FOO, BAR, IntervalSet.of(500_000, 500_000));
        assertThat(store.usage().dataBytes()).isGreaterThan(before - 600_000);
        awaitSharing(before);
    }

    /** Waits until two equal objects of a megabyte share their blocks. The data took {@code before} bytes. */
    void awaitSharing(long before) {
        assertThat(store.usage().dataBytes()).isLessThanOrEqualTo(before);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4})
    @Tag(Tier.CI)
    void randomTransactionsAndRestartsLeaveWhatTheModelHas(int seed) {
        Random random = new Random(seed);
        MemoryCollections model = new MemoryCollections();
        model.apply(new Transaction()
                .add(new Transaction.CreateCollection(PG))
                .add(new Transaction.CreateCollection(OTHER)));
        for (int i = 0; i < 400; i++) {
            Transaction transaction = new Transaction();
            for (int n = random.nextInt(4); n >= 0; n--) {
                transaction.add(randomOp(random, model));
            }
            if (random.nextInt(40) == 0) {
                transaction.addAll(RandomChanges.ofCollections(random, model));
            }
            submit(transaction);
            model.apply(transaction);
            if (random.nextInt(10) == 0) {
                store.reclaim(1 + random.nextInt(5), () -> {});
            }
            if (i % 50 == 49) {
                compare(model);
                settle();
                if (random.nextBoolean()) {
                    crashAndReopen();
                } else {
                    restart();
                }
                compare(model);
            }
        }
    }

    private static Bytes numberedKey(int number) {
        return Bytes.of(Integer.toString(1_000_000 + number));
    }

    /** Returns pairs with the keys {@code first}, {@code first + step} and so on. */
    static SortedMap<Bytes, Bytes> batch(int first, int step, int count, int seed) {
        SortedMap<Bytes, Bytes> batch = new TreeMap<>();
        for (int i = 0; i < count; i++) {
            batch.put(numberedKey(first + i * step), pattern(seed + i, 100 + i % 3));
        }
        return batch;
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3, 4, 5, 6})
    @Tag(Tier.CI)
    void largeBatchesAndChangesWithinThemLeaveWhatTheModelHas(int seed) {
        Random random = new Random(seed);
        MemoryCollections model = new MemoryCollections();
        model.apply(new Transaction().add(new Transaction.CreateCollection(PG)));
        for (int end = 100; end < 5000; ) {
            Transaction transaction = new Transaction();
            for (int n = random.nextInt(6); n >= 0; n--, end += 10) {
                transaction.add(PG, randomOmapChange(random, end));
            }
            submit(transaction);
            model.apply(transaction);
            if (random.nextInt(3) == 0) {
                model.objects(PG).forEach((object, wanted) -> compareOmap(random, object, new TreeMap<>(wanted.omap)));
            } else if (random.nextInt(40) == 0) {
                settle();
                crashAndReopen();
            }
        }
    }

    private static ObjectChange randomOmapChange(Random random, int end) {
        ObjectId object = random.nextInt(5) == 0 ? BAR : FOO;
        ObjectId other = object == FOO ? BAR : FOO;
        int at = random.nextInt(Math.max(0, end - 600), end);
        return switch (random.nextInt(50)) {
            case 0 -> new ObjectChange.OmapClear(object);
            case 1 -> new ObjectChange.Clone(object, other);
            case 2 -> new ObjectChange.Rename(object, other);
            default ->
                switch (random.nextInt(6)) {
                    case 0, 1 ->
                        new ObjectChange.OmapSet(
                                object, batch(end, 1 + random.nextInt(2), 64 + random.nextInt(200), end));
                    case 2 ->
                        new ObjectChange.OmapSet(object, batch(at, 1 + random.nextInt(9), 1 + random.nextInt(80), end));
                    case 3 -> new ObjectChange.OmapSet(object, batch(at + 500, 1, 1, end));
                    case 4 -> new ObjectChange.OmapRemove(object, List.of(numberedKey(end + 40), numberedKey(at)));
                    default ->
                        new ObjectChange.OmapRemoveRange(
                                object, numberedKey(at), numberedKey(at + random.nextInt(700)));
                };
        };
    }

    private void compareOmap(Random random, ObjectId object, TreeMap<Bytes, Bytes> wanted) {
        assertThat(List.copyOf(store.omap(PG, object, null, 10_000).entrySet()))
                .isEqualTo(List.copyOf(wanted.entrySet()));
        int first = random.nextInt(5000);
        int count = 1 + random.nextInt(300);
        assertThat(List.copyOf(store.omap(PG, object, numberedKey(first), count).entrySet()))
                .isEqualTo(wanted.tailMap(numberedKey(first), false).entrySet().stream()
                        .limit(count)
                        .toList());
        SortedMap<Bytes, Bytes> some = batch(first % 100, 100, 50, 0);
        wanted.keySet().retainAll(some.keySet());
        assertThat(store.omapValues(PG, object, some.keySet())).isEqualTo(wanted);
    }

    private static Transaction.Op randomOp(Random random, MemoryCollections now) {
        int number = random.nextInt(6);
        int second = random.nextInt(3) * 2 + number % 2;
        ObjectId o = object("o" + number, number);
        ObjectId other = object("o" + second, second);
        CollectionId c = random.nextBoolean() ? RandomChanges.home(now, o) : OTHER;
        int scale = random.nextBoolean() ? 300_000 : 9000;
        long offset = random.nextInt(4) == 0 ? 0 : random.nextInt(scale) & (random.nextBoolean() ? -1 : -4096);
        int length = random.nextBoolean() ? random.nextInt(scale) : 4096 << random.nextInt(6);
        Bytes key = Bytes.of("k" + random.nextInt(10));
        return switch (random.nextInt(16)) {
            case 0, 1, 2, 3, 4 ->
                new Transaction.Change(c, new ObjectChange.Write(o, offset, pattern(random.nextInt(), length)));
            case 5 -> new Transaction.Change(c, new ObjectChange.Zero(o, offset, length));
            case 6 -> new Transaction.Change(c, new ObjectChange.Truncate(o, offset));
            case 7 ->
                random.nextBoolean()
                        ? new Transaction.Change(c, new ObjectChange.Remove(o))
                        : new Transaction.Change(c, new ObjectChange.Touch(o));
            case 8 ->
                new Transaction.Change(
                        c,
                        new ObjectChange.SetAttributes(
                                o,
                                random.nextBoolean()
                                        ? pairs(key, pattern(random.nextInt(), 100))
                                        : pairs(SnapSet.ATTRIBUTE, snapSet(random))));
            case 9 -> new Transaction.Change(c, new ObjectChange.RemoveAttribute(o, key));
            case 10 ->
                new Transaction.Change(c, new ObjectChange.OmapSet(o, pairs(key, A, B, pattern(random.nextInt(), 10))));
            case 11 -> new Transaction.Change(c, new ObjectChange.OmapRemove(o, List.of(key, B)));
            case 12 -> new Transaction.Change(c, new ObjectChange.OmapRemoveRange(o, key, Bytes.of("k7")));
            case 13 -> new Transaction.Change(c, new ObjectChange.Clone(o, other));
            case 14 -> new Transaction.Change(c, new ObjectChange.Rename(o, other));
            default ->
                random.nextBoolean()
                        ? new Transaction.Change(c, new ObjectChange.OmapClear(o))
                        : new Transaction.Change(c, new ObjectChange.OmapSetHeader(o, key));
        };
    }

    /** Returns an encoded snap set with clones for some of four snapshots. */
    private static Bytes snapSet(Random random) {
        SnapSet all = SnapSet.EMPTY;
        for (long id = 1; id <= 4; id++) {
            all = random.nextBoolean() ? all : all.withClone(id, List.of(id), 10);
        }
        return SnapSet.CODEC.toBytes(all);
    }

    private void compare(MemoryCollections model) {
        compare(store, reactor, model, "");
    }

    private static List<ObjectId> withSnapshot(Map<ObjectId, MemoryObject> objects, long snapshot) {
        return objects.entrySet().stream()
                .filter(e -> SnapSet.read(e.getValue().attributes.get(SnapSet.ATTRIBUTE))
                        .clonedSnaps()
                        .contains(snapshot))
                .map(Map.Entry::getKey)
                .toList();
    }

    static void compare(ObjectStore store, TestReactor reactor, MemoryCollections model, String what) {
        assertThat(store.collections()).as(what).isEqualTo(model.ids());
        for (CollectionId id : model.ids()) {
            assertThat(store.list(id, ObjectId.MIN, ObjectId.MAX, 1000))
                    .as(what)
                    .isEqualTo(List.copyOf(model.objects(id).keySet()));
            for (Map.Entry<ObjectId, MemoryObject> e : model.objects(id).entrySet()) {
                String that = what + " " + e.getKey();
                MemoryObject wanted = e.getValue();
                assertThat(store.size(id, e.getKey())).as(that).isEqualTo(wanted.data.size());
                Bytes read = read(store, reactor, id, e.getKey(), 0, 0);
                assertThat(Arrays.mismatch(
                                read.toArray(), wanted.data.read(0, 0).toArray()))
                        .as("first different byte of " + that)
                        .isEqualTo(-1);
                assertThat(store.extents(id, e.getKey())).as(that).isEqualTo(wanted.data.extents());
                assertThat(store.attributes(id, e.getKey())).as(that).isEqualTo(wanted.attributes);
                assertThat(store.omap(id, e.getKey(), null, 1000)).as(that).isEqualTo(wanted.omap);
                assertThat(store.omapHeader(id, e.getKey())).as(that).isEqualTo(wanted.omapHeader);
            }
            for (long snapshot = 1; snapshot <= 4; snapshot++) {
                assertThat(store.withSnapshot(id, snapshot, ObjectId.MIN, 1000))
                        .as("%s snapshot %s", what, snapshot)
                        .isEqualTo(withSnapshot(model.objects(id), snapshot));
            }
        }
    }
}
