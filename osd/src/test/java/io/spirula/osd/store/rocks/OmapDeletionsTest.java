package io.spirula.osd.store.rocks;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.it.support.Tier;
import io.spirula.osd.store.CacheMissException;
import io.spirula.osd.store.NonBlockingStoreAttempt;
import io.spirula.osd.store.extent.Onode;
import io.spirula.osd.store.extent.StoreOptions;
import io.spirula.osd.store.kv.ColumnFamily;
import io.spirula.osd.store.kv.KeyValueBatch;
import io.spirula.osd.store.kv.KeyValueDatabase;
import io.spirula.osd.store.kv.NonBlockingDatabaseReader;
import io.spirula.osd.store.kv.PackedOmapDescriptor;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Proxy;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import org.rocksdb.LiveFileMetaData;

/** Tests the scans and the space of omaps after many deletions. */
@Tag(Tier.CI)
class OmapDeletionsTest {
    private static final long OMAP = Onode.firstNumber(3) + 1;
    private static final int KEYS = 100_000;

    private RocksDatabase db;
    private NonBlockingDatabaseReader reader;
    private boolean isOnReactor;
    private int workerReads;

    /** The scans on the reactor that had no limit for the tombstones that they skip. */
    private int unlimitedScans;

    /** The scans on the reactor whose range included one of the deleted keys. */
    private int scansOverDeletedKey;

    @BeforeEach
    void open(@TempDir Path directory) {
        RocksExtentStoreFactory.create(directory);
        db = StoreFiles.database(directory, StoreOptions.DEFAULT);
        InvocationHandler counting = (_, method, args) -> {
            if (isOnReactor && method.getName().startsWith("each")) {
                unlimitedScans += method.getName().equals("each") ? 1 : 0;
                boolean covers = Arrays.compareUnsigned((byte[]) args[1], key(777)) <= 0
                        && Arrays.compareUnsigned(key(777), (byte[]) args[2]) < 0;
                scansOverDeletedKey += covers ? 1 : 0;
            }
            return method.invoke(db, args);
        };
        reader = new NonBlockingDatabaseReader((KeyValueDatabase)
                Proxy.newProxyInstance(getClass().getClassLoader(), new Class<?>[] {KeyValueDatabase.class}, counting));
    }

    @AfterEach
    void close() {
        db.close();
    }

    private static Bytes name(int number) {
        return Bytes.wrap(ByteBuffer.allocate(Integer.BYTES).putInt(number).array());
    }

    private static byte[] key(int number) {
        return PackedOmapDescriptor.key(OMAP, name(number));
    }

    private void write(Consumer<KeyValueBatch> changes) {
        KeyValueBatch batch = new KeyValueBatch(1 << 10);
        changes.accept(batch);
        reader.omapsChange(batch);
        db.write(batch);
    }

    private void put(int first, int end, int valueBytes) {
        Bytes value = Bytes.zeros(valueBytes);
        write(batch -> IntStream.range(first, end).forEach(i -> batch.put(ColumnFamily.OMAP, key(i), value)));
    }

    private void delete(int first, int end, boolean asRange) {
        write(
                asRange
                        ? batch -> batch.deleteRange(ColumnFamily.OMAP, key(first), key(end))
                        : batch -> IntStream.range(first, end).forEach(i -> batch.delete(ColumnFamily.OMAP, key(i))));
    }

    /** Lists the omap as the reactor does, and runs {@code meanwhile} after each read of a worker thread. */
    private List<Integer> list(Runnable meanwhile) {
        for (NonBlockingStoreAttempt attempt = NonBlockingStoreAttempt.FIRST; ; workerReads++) {
            List<Integer> found = new ArrayList<>();
            reader.enter(attempt);
            isOnReactor = true;
            try {
                reader.omaps(ColumnFamily.OMAP)
                        .each(
                                key(0),
                                key(Integer.MAX_VALUE),
                                (key, _) -> found.add(ByteBuffer.wrap(key).getInt(Long.BYTES)));
                return found;
            } catch (CacheMissException e) {
                isOnReactor = false;
                attempt = attempt.with(NonBlockingStoreAttempt.read(e.missing));
                meanwhile.run();
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void theReactorSeeksPastTheDeletedKeysOfAnOmapThatKeepsChanging(boolean asRange) {
        put(0, KEYS + 1, 0);
        delete(1, KEYS, asRange);
        TreeSet<Integer> live = new TreeSet<>(List.of(0, KEYS));
        Runnable change = () -> {
            int added = 1000 * live.size();
            put(added, added + 1, 0);
            live.add(added);
        };

        assertThat(list(change)).containsExactlyElementsOf(live);
        assertThat(unlimitedScans).isZero();
        assertThat(workerReads).isLessThanOrEqualTo(2);

        change.run();
        scansOverDeletedKey = 0;
        assertThat(list(change)).containsExactlyElementsOf(live);
        assertThat(scansOverDeletedKey).isZero();
    }

    @Test
    void knownGapsHideNoKey() {
        Random random = new Random(1);
        TreeSet<Integer> live = new TreeSet<>();
        Runnable change = () -> {
            int first = random.nextInt(3000);
            int end = first + 1 + random.nextInt(random.nextBoolean() ? 3 : 900);
            if (random.nextBoolean()) {
                put(first, end, 0);
                IntStream.range(first, end).forEach(live::add);
            } else {
                delete(first, end, random.nextInt(4) == 0);
                live.subSet(first, end).clear();
            }
        };
        for (int round = 0; round < 80; round++) {
            change.run();
            assertThat(list(change)).isEqualTo(List.copyOf(live));
        }
    }

    private void passSeconds(int seconds) {
        IntStream.range(0, seconds).forEach(_ -> db.collectGarbage(false));
    }

    @ParameterizedTest
    @ValueSource(ints = {100, 10_000})
    void theSpaceOfShortLivedValuesIsFreeAfterFourQuietSeconds(int objects) {
        db.startCompactions(_ -> {});
        put(0, objects, 330);
        for (int i = objects; i < 2 * objects; i += objects / 10) {
            put(i, i + objects / 10, 8 << 10);
            passSeconds(1);
            delete(i, i + objects / 10, false);
        }

        passSeconds(4);

        assertThat(db.bytes(ColumnFamily.OMAP, key(0), key(Integer.MAX_VALUE)) / objects)
                .isBetween(330L, 400L);
        assertThat(db.bytes(ColumnFamily.OMAP) / objects).isLessThan(400);
    }

    @Test
    void littleGarbageDoesNotCauseTheRewriteOfAPool() {
        put(0, 1000, 8 << 10);
        db.compact();
        String file = db.files(ColumnFamily.OMAP).getFirst().fileName();
        delete(0, 30, false);

        passSeconds(20);

        assertThat(db.files(ColumnFamily.OMAP))
                .extracting(LiveFileMetaData::fileName)
                .containsExactly(file);
    }
}
