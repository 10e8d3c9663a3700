package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.OTHER;
import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.it.support.Tier;
import io.spirula.osd.queue.InFlightCountingStore;
import io.spirula.osd.queue.StoreInFlightBytes;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.disk.BlockFile;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreDevices;
import io.spirula.osd.store.extent.StoreOptions;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests a store whose disk does not answer for a while. The reactor is not blocked, and work that needs no disk goes
 * on.
 */
@Tag(Tier.CI)
class SlowDiskTest {
    private static final StoreOptions OPTIONS = new StoreOptions(8 << 20, 1, 64 << 20, 3, 1 << 30);
    private static final Bytes A = Bytes.of("a");
    private static final Bytes OLD = Bytes.of("old");
    private static final Bytes NEW = Bytes.of("new");
    private static final ObjectId LARGE = ObjectStoreContract.object("large", 1);
    private static final ObjectId SMALL = ObjectStoreContract.object("small", 2);

    @TempDir
    Path temporary;

    private final TestReactor reactor = new TestReactor();
    private final List<String> committed = new ArrayList<>();
    private volatile CountDownLatch answers = new CountDownLatch(0);
    private ExtentStore store;

    /** Creates a large and a small object in each of two collections. */
    @BeforeEach
    void make() {
        RocksExtentStoreFactory.create(temporary);
        store = open();
        Transaction fill = new Transaction();
        for (CollectionId collection : List.of(PG, OTHER)) {
            fill.add(new Transaction.CreateCollection(collection))
                    .add(collection, new ObjectChange.Write(LARGE, 0, pattern(1, 65_536)))
                    .add(collection, new ObjectChange.SetAttributes(SMALL, pairs(A, OLD)))
                    .add(collection, new ObjectChange.OmapSet(SMALL, pairs(A, OLD)));
        }
        submit("fill", fill);
        awaitCommitted("fill");
        committed.clear();
        store.close();
        store = open(); // its data is in files now, and not in memory
    }

    @AfterEach
    void release() {
        answers.countDown();
        store.close();
    }

    private ExtentStore open() {
        RealStoreDevices real = RealStoreDevices.open(temporary, OPTIONS, RocksDatabase.OpenMode.WRITE);
        BlockFile slow = new SlowFile(real.data());
        StoreDevices devices = (StoreDevices) Proxy.newProxyInstance(
                StoreDevices.class.getClassLoader(),
                new Class<?>[] {StoreDevices.class},
                (_, method, _) -> method.getName().equals("data") ? slow : method.invoke(real));
        return ExtentStore.open(devices, new StoreThreads(), OPTIONS, reactor, e -> {
            throw e;
        });
    }

    private void submit(String name, Transaction transaction) {
        store.submit(transaction, () -> committed.add(name));
    }

    private void awaitCommitted(String... names) {
        reactor.runUntil(() -> committed.containsAll(List.of(names)));
    }

    /** Returns a write to a part of a block, for which the old block has to be read. */
    private static Transaction patch(CollectionId collection) {
        return new Transaction().add(collection, new ObjectChange.Write(LARGE, 100, A));
    }

    private static Transaction touch(CollectionId collection) {
        return new Transaction().add(collection, new ObjectChange.SetAttributes(SMALL, pairs(A, NEW)));
    }

    @Test
    void aWriteThatWaitsForTheDiskHoldsUpItsCollectionAndNoOther() {
        answers = new CountDownLatch(1);
        submit("patch", patch(PG));
        submit("behind", touch(PG));
        submit("nothing", new Transaction().follow(PG));
        submit("other", touch(OTHER));
        awaitCommitted("other");
        assertThat(committed).containsExactly("other");
        answers.countDown();
        awaitCommitted("patch", "behind", "nothing");
        assertThat(committed).containsExactly("other", "patch", "behind", "nothing");
        byte[] wanted = pattern(1, 65_536).toArray();
        wanted[100] = 'a';
        assertThat(ObjectStoreContract.read(store, reactor, PG, LARGE, 0, 0)).isEqualTo(Bytes.wrap(wanted));
    }

    @Test
    void aRepeatedTransactionDeletesTheBlocksOfTheRemovedObjectThatItReplaces() {
        ObjectId object = ObjectStoreContract.object("new", 3);
        answers = new CountDownLatch(1);
        assertThat(store.exists(PG, LARGE)).isTrue(); // the object's record is in memory now
        submit("write", new Transaction().add(OTHER, new ObjectChange.Write(object, 0, pattern(3, 70_000))));
        submit(
                "remove",
                new Transaction()
                        .add(new Transaction.RemoveCollection(OTHER))
                        .add(new Transaction.CreateCollection(OTHER)));
        submit(
                "replace",
                new Transaction()
                        .add(OTHER, new ObjectChange.Touch(object))
                        .addAll(patch(PG).ops()));
        answers.countDown();
        store.close();
        List<String> problems = new ArrayList<>();
        RocksExtentStoreFactory.check(temporary, problems::add);
        assertThat(problems).isEmpty();
    }

    @Test
    void aCloneDoesNotReadTheOmapsOfOtherObjects() {
        answers = new CountDownLatch(1);
        ObjectId source = ObjectStoreContract.object("source", 3);
        submit(
                "slow",
                new Transaction()
                        .add(PG, new ObjectChange.Write(source, 0, pattern(3, 65_536)))
                        .add(PG, new ObjectChange.OmapSet(SMALL, pairs(A, NEW))));
        List<Long> sizes = new ArrayList<>();
        store.lookUp(() -> store.size(PG, source), sizes::add);
        reactor.runUntil(() -> sizes.size() == 1);
        // The omap cannot be read before the first transaction is durable.
        submit(
                "clone",
                new Transaction()
                        .add(PG, new ObjectChange.Clone(source, source.withSnap(1)))
                        .add(PG, new ObjectChange.OmapSet(SMALL, pairs(A, OLD))));
        store.lookUp(() -> store.size(PG, source.withSnap(1)), sizes::add);
        reactor.runUntil(() -> sizes.size() == 2);
        assertThat(sizes).containsExactly(65_536L, 65_536L);
    }

    @Test
    void theMetaCollectionIsDurableBeforeLaterWritesOfPlacementGroups() {
        ObjectId maps = ObjectId.head(-1, Bytes.EMPTY, Bytes.EMPTY, Bytes.of("maps"), 0);
        submit(
                "make",
                new Transaction()
                        .add(new Transaction.CreateCollection(CollectionId.META))
                        .add(CollectionId.META, new ObjectChange.Write(maps, 0, pattern(2, 65_536))));
        awaitCommitted("make");
        answers = new CountDownLatch(1);
        submit("map", new Transaction().add(CollectionId.META, new ObjectChange.Write(maps, 100, A)));
        submit("pg", touch(PG));
        reactor.runReady();
        assertThat(committed).containsExactly("make");
        answers.countDown();
        awaitCommitted("map", "pg");
        assertThat(committed).containsExactly("make", "map", "pg");
    }

    @Test
    void aLookUpWaitsForEarlierTransactionsOfItsObject() {
        answers = new CountDownLatch(1);
        submit("patch", patch(PG).add(PG, new ObjectChange.SetAttributes(SMALL, pairs(A, NEW))));
        List<Bytes> seen = new ArrayList<>();
        store.lookUp(() -> store.attribute(PG, SMALL, A), seen::add);
        store.lookUp(() -> store.attribute(OTHER, SMALL, A), seen::add);
        reactor.runUntil(() -> !seen.isEmpty());
        assertThat(seen).containsExactly(OLD);
        answers.countDown();
        reactor.runUntil(() -> seen.size() == 2);
        assertThat(seen).containsExactly(OLD, NEW);
    }

    @Test
    void anOmapThatIsNotInMemoryIsReadByAnotherThread() {
        assertIsReadByAnotherThread(() -> store.omap(PG, SMALL, null, 10));
    }

    @Test
    void omapValuesThatAreNotInMemoryAreReadByAnotherThread() {
        assertIsReadByAnotherThread(() -> store.omapValues(PG, SMALL, List.of(A, NEW)));
    }

    /** Checks only one lookup, because the other thread fills the cache for a second one at any moment. */
    private void assertIsReadByAnotherThread(Supplier<SortedMap<Bytes, Bytes>> omap) {
        assertThat(store.exists(PG, SMALL)).isTrue(); // the object's record is in memory now
        List<SortedMap<Bytes, Bytes>> seen = new ArrayList<>();
        store.lookUp(omap, seen::add);
        assertThat(seen).isEmpty();
        reactor.runUntil(() -> !seen.isEmpty());
        assertThat(seen).containsExactly(pairs(A, OLD));
    }

    @Test
    void aLookUpThatWasRepeatedSeesOneState() {
        List<SortedMap<Bytes, Bytes>> seen = new ArrayList<>();
        store.lookUp(() -> List.of(store.attributes(PG, SMALL), store.omap(PG, SMALL, null, 10)), seen::addAll);
        assertThat(seen).isEmpty();
        submit("change", touch(PG).add(PG, new ObjectChange.OmapSet(SMALL, pairs(A, NEW))));
        reactor.runUntil(() -> !seen.isEmpty());
        assertThat(seen).containsExactly(pairs(A, NEW), pairs(A, NEW));
    }

    @Test
    void theLimitOfDataInFlightDelaysOnlyLargeWrites() {
        answers = new CountDownLatch(1);
        for (int i = 0; i < 40; i++) {
            ObjectId object = ObjectStoreContract.object("data" + i, i);
            CollectionId collection = i % 2 == 0 ? PG : OTHER;
            submit("data", new Transaction().add(collection, new ObjectChange.Write(object, 0, pattern(i, 4 << 20))));
        }
        assertThat(store.usage().dataBytes()).isLessThan(80 << 20);
        assertThat(store.exists(PG, SMALL)).isTrue();
        answers.countDown();
        reactor.runUntil(() -> committed.size() == 40);
        assertThat(store.usage().dataBytes()).isGreaterThan(160 << 20);
    }

    /** Closes and opens the store, so that its data is in files and not in memory. */
    private void restart() {
        AtomicBoolean compacted = new AtomicBoolean();
        store.compact(e -> compacted.set(true));
        reactor.runUntil(compacted::get);
        store.close();
        store = open();
    }

    /** Returns a callback that adds the bytes of a successful read to {@code all}. */
    private static ObjectStore.ReadCallback addTo(List<Bytes> all) {
        return new ObjectStore.ReadCallback() {
            @Override
            public void done(Bytes data) {
                all.add(data);
            }

            @Override
            public void failed(StoreException why) {
                throw why;
            }
        };
    }

    @Test
    void aReadDoesNotWaitForTheBlockFileOutsideOfALookUpEither() {
        submit("patch", patch(PG));
        awaitCommitted("patch");
        restart();
        answers = new CountDownLatch(1);
        List<Bytes> data = new ArrayList<>();
        store.read(PG, LARGE, 0, 0, addTo(data));
        reactor.runReady();
        assertThat(data).isEmpty();
        answers.countDown();
        reactor.runUntil(() -> !data.isEmpty());
        assertThat(data.getFirst().size()).isEqualTo(65_536);
    }

    @Test
    void readsOfOneLookUpGetTheirOwnData() {
        ObjectId sparse = ObjectStoreContract.object("sparse", 3);
        submit(
                "sparse",
                new Transaction()
                        .add(PG, new ObjectChange.Write(sparse, 0, pattern(1, 4096)))
                        .add(PG, new ObjectChange.Truncate(sparse, 1 << 20)));
        awaitCommitted("sparse");
        restart();
        List<Bytes> data = new ArrayList<>();
        store.lookUp(
                () -> {
                    store.read(PG, sparse, 0, 65_536, addTo(data));
                    store.read(PG, sparse, 0, 131_072, addTo(data));
                    return true;
                },
                done -> {});
        reactor.runUntil(() -> data.size() == 2);
        assertThat(data).extracting(Bytes::size).containsExactlyInAnyOrder(65_536, 131_072);
    }

    @Test
    void aReadThatHasCompletedIsNoLoad() {
        submit("small", new Transaction().add(PG, new ObjectChange.Write(SMALL, 0, pattern(1, 4096))));
        awaitCommitted("small");
        restart();
        StoreInFlightBytes load = new StoreInFlightBytes();
        ObjectStore metered = new InFlightCountingStore(store, load, () -> 0);
        List<Bytes> data = new ArrayList<>();
        for (int i = 1; i <= 500; i++) {
            int reads = i;
            metered.lookUp(
                    () -> {
                        metered.read(PG, SMALL, 0, 0, addTo(data));
                        return true;
                    },
                    done -> {});
            reactor.runUntil(() -> data.size() == reads);
        }
        assertThat(load.takesMore()).isTrue();
    }

    @Test
    void theAgeOfTheOldestOperationGrowsUntilTheDiskAnswers() {
        ObjectId object = ObjectStoreContract.object("new", 3);
        awaitAge(Duration::isZero);
        answers = new CountDownLatch(1);
        submit("write", new Transaction().add(PG, new ObjectChange.Write(object, 0, pattern(3, 65_536))));
        assertAgeGrows();
        answers.countDown();
        awaitCommitted("write");
        awaitAge(Duration::isZero);
        answers = new CountDownLatch(1);
        submit("patch", patch(PG)); // reads the old block
        assertAgeGrows();
        answers.countDown();
        awaitCommitted("patch");
        awaitAge(Duration::isZero);
    }

    private void assertAgeGrows() {
        awaitAge(Duration::isPositive);
        Duration before = store.oldestOperationAge();
        awaitAge(now -> now.compareTo(before.plusMillis(1)) > 0);
    }

    private void awaitAge(Predicate<Duration> condition) {
        long deadline = System.nanoTime() + Duration.ofSeconds(30).toNanos();
        while (!condition.test(store.oldestOperationAge())) {
            assertThat(System.nanoTime()).isLessThan(deadline);
            reactor.runReady();
            Thread.onSpinWait();
        }
    }

    /** A block file whose operations complete when the test allows it. */
    private final class SlowFile implements BlockFile {
        private final BlockFile file;

        SlowFile(BlockFile file) {
            this.file = file;
        }

        private void await() throws IOException {
            try {
                answers.await();
            } catch (InterruptedException e) {
                throw new IOException(e);
            }
        }

        @Override
        public void write(long position, ByteBuffer source) throws IOException {
            await();
            file.write(position, source);
        }

        @Override
        public void read(long position, ByteBuffer target) throws IOException {
            await();
            file.read(position, target);
        }

        @Override
        public void sync() throws IOException {
            await();
            file.sync();
        }

        @Override
        public void close() throws IOException {
            file.close();
        }
    }
}
