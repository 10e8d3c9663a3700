package io.spirula.osd.store.rocks;

import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pairs;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.pg.SnapSet;
import io.spirula.common.types.ObjectId;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.extent.ExtentStore;
import io.spirula.osd.store.extent.StoreDevices;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.KeyValueDatabase;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Semaphore;
import java.util.function.BiPredicate;
import java.util.function.Supplier;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests that the reactor does little work for the listing of a collection that once had many more objects. */
@Tag(Tier.CI)
class ObjectListingTest {
    private static final int OLD_OBJECTS = 60_000;
    private static final long SNAPSHOT = 7;
    private static final ObjectId MIDDLE = object(OLD_OBJECTS / 2);
    private static final ObjectId LAST = object(OLD_OBJECTS + 1);

    private final TestReactor reactor = new TestReactor();
    private final Thread reactorThread = Thread.currentThread();
    private final ExtentStore store;
    private int pairsOnReactor;
    private int waitingScansOnReactor;
    private final Semaphore scansElsewhere = new Semaphore(0);

    ObjectListingTest(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        RealStoreDevices real = RealStoreDevices.open(directory, StoreOptions.DEFAULT, RocksDatabase.OpenMode.WRITE);
        KeyValueDatabase db = counting(real.database());
        StoreDevices devices = proxy(
                StoreDevices.class,
                (_, method, arguments) -> method.getName().equals("database") ? db : method.invoke(real, arguments));
        store = ExtentStore.open(devices, new StoreThreads(), real.options(), reactor, e -> {
            throw e;
        });
        commit(new Transaction().add(new Transaction.CreateCollection(PG)));
        commit(creation(IntStream.range(0, OLD_OBJECTS)
                .mapToObj(ObjectListingTest::object)
                .toList()));
        commit(recreation());
        commit(creation(List.of(MIDDLE, LAST)));
    }

    @AfterEach
    void close() {
        store.close();
    }

    private static <T> T proxy(Class<T> type, InvocationHandler handler) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    @SuppressWarnings("unchecked")
    private KeyValueDatabase counting(KeyValueDatabase db) {
        return proxy(KeyValueDatabase.class, (self, method, arguments) -> {
            if (method.getName().equals("equals")) {
                return self == arguments[0];
            }
            if (Thread.currentThread().equals(reactorThread) && method.getName().startsWith("each")) {
                waitingScansOnReactor += method.getName().equals("each") ? 1 : 0;
                var visitor = (BiPredicate<byte[], byte[]>) arguments[3];
                arguments[3] =
                        (BiPredicate<byte[], byte[]>) (key, value) -> ++pairsOnReactor > 0 && visitor.test(key, value);
            }
            Object result = method.invoke(db, arguments);
            if (!Thread.currentThread().equals(reactorThread)
                    && method.getName().equals("each")) {
                scansElsewhere.release();
            }
            return result;
        });
    }

    /** Returns objects in the order of their numbers. */
    private static ObjectId object(int number) {
        return ObjectStoreContract.object("o" + number, Integer.reverse(number));
    }

    private static Transaction creation(List<ObjectId> objects) {
        SnapSet clones = SnapSet.EMPTY.withClone(SNAPSHOT, List.of(SNAPSHOT), 10);
        var attributes = pairs(SnapSet.ATTRIBUTE, SnapSet.CODEC.toBytes(clones));
        Transaction all = new Transaction();
        objects.forEach(object -> all.add(PG, new ObjectChange.SetAttributes(object, attributes)));
        return all;
    }

    private static Transaction recreation() {
        return new Transaction().add(new Transaction.RemoveCollection(PG)).add(new Transaction.CreateCollection(PG));
    }

    private void commit(Transaction transaction) {
        boolean[] isDurable = {false};
        store.submit(transaction, () -> isDurable[0] = true);
        reactor.runUntil(() -> isDurable[0]);
    }

    private List<ObjectId> all() {
        return store.list(PG, ObjectId.MIN, ObjectId.MAX, 10);
    }

    private List<ObjectId> cloned() {
        return store.withSnapshot(PG, SNAPSHOT, ObjectId.MIN, 10);
    }

    /** @param meanwhile runs after the first attempt, which must not have the result */
    private <T> T lookUp(Supplier<T> listing, Runnable meanwhile) {
        List<T> results = new ArrayList<>();
        pairsOnReactor = 0;
        waitingScansOnReactor = 0;
        store.lookUp(listing, results::add);
        assertThat(results).as("the result of the reactor's own scan").isEmpty();
        meanwhile.run();
        reactor.runUntil(() -> !results.isEmpty());
        assertThat(pairsOnReactor).isLessThan(2000);
        assertThat(waitingScansOnReactor).isZero();
        return results.getFirst();
    }

    @Test
    void anotherThreadSkipsTheKeysOfARemovedCollectionBeforeAndAfterTheirDeletion() {
        assertThat(lookUp(this::all, () -> {})).containsExactly(MIDDLE, LAST);
        assertThat(lookUp(this::cloned, () -> {})).containsExactly(MIDDLE, LAST);

        reclaim();

        assertThat(lookUp(this::all, () -> {})).containsExactly(MIDDLE, LAST);
        assertThat(lookUp(this::cloned, () -> {})).containsExactly(MIDDLE, LAST);

        commit(recreation());
        reclaim();
        assertThat(waitingScansOnReactor)
                .as("searches for leftovers among the tombstones")
                .isZero();
        assertThat(all()).isEmpty();
    }

    private void reclaim() {
        for (boolean[] done = {false}; store.reclaim(5000, () -> done[0] = true); done[0] = false) {
            reactor.runUntil(() -> done[0]);
        }
    }

    private static Transaction omapSet(String key) {
        return new Transaction().add(PG, new ObjectChange.OmapSet(LAST, pairs(Bytes.of(key), Bytes.of(key))));
    }

    private List<String> omapKeys() {
        return store.omap(PG, LAST, null, 100).keySet().stream()
                .map(Bytes::utf8)
                .toList();
    }

    @Test
    void anotherThreadSkipsTheDeletedKeysOfAnOmapButNotOneThatIsWrittenMeanwhile() throws InterruptedException {
        List.of("b", "c", "e").forEach(key -> commit(omapSet(key)));
        for (String prefix : List.of("a", "d", "f")) {
            List<Bytes> keys =
                    IntStream.range(0, 2000).mapToObj(i -> Bytes.of(prefix + i)).toList();
            commit(new Transaction().add(PG, new ObjectChange.OmapRemove(LAST, keys)));
        }
        assertThat(omapKeys()).as("waits until the database has the changes").hasSize(3);

        scansElsewhere.drainPermits();
        int[] attempts = {0};
        List<List<String>> results = new ArrayList<>();
        store.lookUp(() -> ++attempts[0] > 0 ? omapKeys() : List.<String>of(), results::add);
        reactor.runUntil(() -> attempts[0] == 2);
        scansElsewhere.acquire(); // The other thread has found that "b" is the first key.
        store.submit(omapSet("a5"), () -> {});
        reactor.runUntil(() -> !results.isEmpty());
        assertThat(results).containsExactly(List.of("a5", "b", "c", "e"));

        store.lookUp(this::omapKeys, results::add);
        reactor.runUntil(() -> results.size() == 2);
        assertThat(results.getLast()).as("with the known gaps").isEqualTo(results.getFirst());
    }

    @Test
    void aListingHasTheChangesThatFollowItsScan() {
        int[] attempts = {0};
        List<List<ObjectId>> results = new ArrayList<>();
        store.lookUp(() -> ++attempts[0] > 0 ? all() : List.<ObjectId>of(), results::add);
        reactor.runUntil(() -> attempts[0] == 2); // The first window is known, and the second one is being scanned.
        store.submit(creation(List.of(object(5))).add(PG, new ObjectChange.Remove(MIDDLE)), () -> {});
        assertThat(cloned()).as("waits until the database has the change").containsExactly(object(5), LAST);
        reactor.runUntil(() -> !results.isEmpty());

        assertThat(results).containsExactly(List.of(object(5), LAST));
    }

    @Test
    void aListingLacksTheObjectsOfACollectionThatIsRemovedDuringItsScan() {
        assertThat(lookUp(this::all, () -> store.submit(recreation(), () -> {})))
                .isEmpty();
    }
}
