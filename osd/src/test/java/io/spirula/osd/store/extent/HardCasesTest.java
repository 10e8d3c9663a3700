package io.spirula.osd.store.extent;

import static io.spirula.osd.store.rocks.ObjectStoreContract.BAR;
import static io.spirula.osd.store.rocks.ObjectStoreContract.FOO;
import static io.spirula.osd.store.rocks.ObjectStoreContract.PG;
import static io.spirula.osd.store.rocks.ObjectStoreContract.pattern;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Logger;
import ch.qos.logback.classic.spi.ILoggingEvent;
import ch.qos.logback.core.AppenderBase;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.ObjectId;
import io.spirula.common.types.PgId;
import io.spirula.common.types.ShardPgId;
import io.spirula.osd.store.CollectionId;
import io.spirula.osd.store.CompressionPolicy;
import io.spirula.osd.store.ObjectChange;
import io.spirula.osd.store.ObjectStore;
import io.spirula.osd.store.PoolUsage;
import io.spirula.osd.store.StoreException;
import io.spirula.osd.store.Transaction;
import io.spirula.osd.store.rocks.ObjectStoreContract;
import io.spirula.osd.store.rocks.TestReactor;
import io.spirula.osd.store.simulated.SimulatedDevices;
import io.spirula.osd.store.simulated.SimulatedDisk;
import io.spirula.osd.store.simulated.SimulatedWorkers;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;
import org.slf4j.LoggerFactory;

/**
 * Tests cases in which stores of this kind are known to fail. Each test ends with a check of the store, which counts
 * all references and totals anew.
 */
class HardCasesTest {
    private static final int BLOCK = 4096;
    private static final int UNIT = 64 << 10;
    private static final int DEVICE = 8 << 20;
    private static final StoreOptions OPTIONS = new StoreOptions(1 << 20, 0, 4 << 20, 100, Long.MAX_VALUE);
    private static final CompressionPolicy LZ4 =
            new CompressionPolicy(CompressionPolicy.Mode.FORCE, CompressionPolicy.Algorithm.LZ4, 0.875);
    private static final Bytes TEXT = Bytes.of("text".repeat(UNIT));
    private static final ObjectId CLONE = FOO.withSnap(1);

    private final TestReactor reactor = new TestReactor();
    private final SimulatedDevices devices = new SimulatedDevices(new Random(1), DEVICE, true, OPTIONS, this::isCold);
    private int databaseReads;
    private int tasks;
    private SimulatedWorkers workers = new SimulatedWorkers(reactor, this::startTask);
    private ExtentStore store = open();

    HardCasesTest() {
        commit(new Transaction().add(new Transaction.CreateCollection(PG)));
    }

    @AfterEach
    void check() {
        store.close();
        List<String> problems = new ArrayList<>();
        StoreFsck.run(devices, problems::add);
        assertThat(problems).isEmpty();
    }

    private boolean isCold() {
        databaseReads++;
        return false;
    }

    private Duration startTask() {
        tasks++;
        return Duration.ZERO;
    }

    private ExtentStore open() {
        return ExtentStore.open(devices, workers, OPTIONS, reactor, e -> {
            throw e;
        });
    }

    private void crash() {
        devices.powerFailure(workers);
        reactor.dropTasks();
        workers = new SimulatedWorkers(reactor, this::startTask);
        store = open();
    }

    private void commit(Transaction transaction) {
        boolean[] isDurable = {false};
        store.submit(transaction, () -> isDurable[0] = true);
        reactor.runUntil(() -> isDurable[0]);
    }

    private void commit(ObjectChange... changes) {
        commit(new Transaction().addAll(PG, List.of(changes)));
    }

    /** Submits a transaction that fails after its last step. */
    private void fail(Transaction transaction) {
        transaction.add(PG, new ObjectChange.Truncate(BAR, Long.MAX_VALUE));
        assertThatThrownBy(() -> store.submit(transaction, () -> {})).isInstanceOf(IllegalArgumentException.class);
    }

    private Bytes read(ObjectId object) {
        return ObjectStoreContract.read(store, reactor, PG, object, 0, 0);
    }

    private PoolUsage usage() {
        return store.poolUsage().getOrDefault(1L, PoolUsage.NONE);
    }

    private static Transaction recreation() {
        return new Transaction().add(new Transaction.RemoveCollection(PG)).add(new Transaction.CreateCollection(PG));
    }

    // Ceph: pull request 38438
    @Test
    void aLookUpThatWaitsForAFailingCommitLeavesTheErrorToTheFailureHandler() {
        store.close();
        List<StoreException> failures = new ArrayList<>();
        workers = new SimulatedWorkers(reactor, this::startTask);
        store = ExtentStore.open(devices, workers, OPTIONS, reactor, failures::add);
        commit(new ObjectChange.Touch(FOO));
        devices.disk().failAfter(0, SimulatedDisk.Fault.EIO);
        List<Object> answers = new ArrayList<>();

        store.submit(
                new Transaction()
                        .add(
                                PG,
                                new ObjectChange.OmapSet(
                                        FOO, new TreeMap<>(Map.of(TEXT.slice(0, 4), TEXT.slice(0, 4))))),
                () -> {});
        store.lookUp(() -> store.omap(PG, FOO, null, 10), answers::add);
        reactor.runUntil(() -> !failures.isEmpty());
        reactor.runReady();

        assertThat(failures).hasSize(1);
        assertThat(answers).isEmpty();
        crash();
    }

    @Test
    void aLargeWriteGetsTheLastBlocksThoughNoTwoAreAdjacent() {
        commit(new ObjectChange.Write(FOO, 0, pattern(1, DEVICE)));
        Transaction holes = new Transaction();
        for (int at = 0; at < DEVICE; at += 2 * BLOCK) {
            holes.add(PG, new ObjectChange.Zero(FOO, at, BLOCK));
        }
        commit(holes);

        commit(new ObjectChange.Write(BAR, 0, pattern(2, DEVICE / 2)));

        assertThat(store.usage().availableBytes()).isZero();
        assertThat(read(BAR)).isEqualTo(pattern(2, DEVICE / 2));
    }

    // Ceph: pull requests 11351, 18255
    @Test
    void compressedDataCountsOnceUntilItsLastCloneIsRemoved() {
        store.compress(_ -> LZ4);
        commit(new ObjectChange.Write(FOO, 0, TEXT));
        PoolUsage alone = usage();
        assertThat(alone.compressedOriginal()).isEqualTo(TEXT.size());
        assertThat(store.usage().compressedBytes()).isEqualTo(alone.compressed());

        commit(new ObjectChange.Clone(FOO, CLONE));
        assertThat(usage()).isEqualTo(alone.plus(PoolUsage.of(0, TEXT.size(), 0)));
        commit(new ObjectChange.Write(FOO, UNIT - 1, Bytes.of("ab")), new ObjectChange.Zero(FOO, 3 * UNIT + 9, 9000));
        commit(new ObjectChange.Remove(FOO));

        assertThat(usage()).isEqualTo(alone);
        assertThat(read(CLONE)).isEqualTo(TEXT);
        commit(new ObjectChange.Remove(CLONE));
        assertThat(usage()).isEqualTo(PoolUsage.NONE);
    }

    // Ceph: pull request 68607
    @Test
    void blocksAreOverwrittenInPlaceAgainWhenThousandsOfClonesAreGone() {
        commit(new ObjectChange.Write(FOO, 0, pattern(1, UNIT)));
        commit(new ObjectChange.Write(BAR, 0, pattern(2, DEVICE - UNIT)));
        Transaction clones = new Transaction();
        Transaction removals = new Transaction();
        for (int snap = 1; snap <= 2000; snap++) {
            clones.add(PG, new ObjectChange.Clone(FOO, FOO.withSnap(snap)));
            removals.add(PG, new ObjectChange.Remove(FOO.withSnap(snap)));
        }
        commit(clones);
        crash();
        commit(removals);
        assertThat(store.usage().availableBytes()).isZero();

        commit(new ObjectChange.Write(FOO, 0, pattern(3, UNIT - BLOCK)));

        assertThat(read(FOO).slice(0, UNIT - BLOCK)).isEqualTo(pattern(3, UNIT - BLOCK));
    }

    // Ceph: pull request 34754
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void changesThatBeginAndEndWithinDifferentSharedExtentsKeepTheOtherBytes(boolean compresses) {
        store.compress(_ -> compresses ? LZ4 : CompressionPolicy.NONE);
        commit(new ObjectChange.Write(FOO, 0, TEXT), new ObjectChange.Clone(FOO, CLONE));

        commit(
                new ObjectChange.Write(FOO, UNIT - 5001, pattern(1, 9000)),
                new ObjectChange.Zero(FOO, UNIT + 77, UNIT + 5000),
                new ObjectChange.Truncate(FOO, 3 * UNIT + 4097),
                new ObjectChange.Truncate(FOO, TEXT.size()));
        crash();

        byte[] expected = TEXT.toArray();
        pattern(1, 9000).copyTo(expected, UNIT - 5001);
        Arrays.fill(expected, UNIT + 77, 2 * UNIT + 5077, (byte) 0);
        Arrays.fill(expected, 3 * UNIT + 4097, expected.length, (byte) 0);
        assertThat(read(FOO)).isEqualTo(Bytes.wrap(expected));
        assertThat(read(CLONE)).isEqualTo(TEXT);
        assertThat(usage().stored()).isEqualTo(TEXT.size() + 3 * UNIT + 4097 - (UNIT + 5000));
    }

    // Ceph: pull request 46890
    @Test
    void theReplayOfASmallWriteSparesTheNextOwnerOfItsBlock() {
        commit(new ObjectChange.Write(FOO, 0, pattern(1, DEVICE)));
        commit(new ObjectChange.Write(FOO, BLOCK, pattern(2, BLOCK)));
        commit(new ObjectChange.Write(FOO, 5 * UNIT, pattern(2, BLOCK)), new ObjectChange.Truncate(FOO, UNIT));
        commit(new ObjectChange.Write(BAR, 0, pattern(3, DEVICE - UNIT)));

        crash();

        assertThat(read(FOO).slice(BLOCK, BLOCK)).isEqualTo(pattern(2, BLOCK));
        assertThat(read(BAR)).isEqualTo(pattern(3, DEVICE - UNIT));
    }

    // Ceph: pull request 14157
    @Test
    void smallWritesBeforeAndAfterASplitKeepTheirOrder() {
        CollectionId child = CollectionId.of(ShardPgId.replica(new PgId(1, 1)));
        commit(new ObjectChange.Write(BAR, 0, pattern(1, UNIT)));
        store.submit(new Transaction().add(PG, new ObjectChange.Write(BAR, 0, pattern(2, BLOCK))), () -> {});
        store.submit(new Transaction().add(new Transaction.SplitCollection(PG, child)), () -> {});
        commit(new Transaction().add(child, new ObjectChange.Write(BAR, 0, pattern(3, BLOCK))));

        crash();

        assertThat(ObjectStoreContract.read(store, reactor, child, BAR, 0, BLOCK))
                .isEqualTo(pattern(3, BLOCK));
    }

    // Ceph: pull request 16924
    @Test
    void theLastBytesOfTheLargestObjectAreKept() {
        long end = 4L << 30;
        commit(new ObjectChange.Write(FOO, end - 5000, pattern(1, 5000)), new ObjectChange.Zero(FOO, end - 10, 9));
        commit(new ObjectChange.Clone(FOO, CLONE), new ObjectChange.Truncate(FOO, 1));

        crash();

        assertThat(store.extents(PG, CLONE))
                .containsExactly(new ObjectStore.Extent(end - 5000, 4990), new ObjectStore.Extent(end - 1, 1));
        assertThat(ObjectStoreContract.read(store, reactor, PG, CLONE, end - 5000, 4990))
                .isEqualTo(pattern(1, 5000).slice(0, 4990));
        assertThat(usage().allocated()).isEqualTo(2 * BLOCK);
    }

    // Ceph: pull request 22596
    @Test
    void objectsOfARecreatedCollectionDoNotCountAsRemovedAfterAFailedTransaction() {
        fail(new Transaction().add(PG, new ObjectChange.Touch(FOO)));
        commit(recreation());
        crash();

        commit(new ObjectChange.Touch(FOO));

        assertThat(store.list(PG, ObjectId.MIN, ObjectId.MAX, 10)).containsExactly(FOO);
    }

    @Test
    void aTransactionIsNotRepeatedForEachOfItsChangesOfCompressedData() {
        store.compress(_ -> LZ4);
        Transaction writes = new Transaction();
        Transaction zeros = new Transaction();
        byte[] expected = new byte[50 * 2 * UNIT];
        for (int at = 0; at < expected.length; at += 2 * UNIT) {
            writes.add(PG, new ObjectChange.Write(FOO, at, TEXT.slice(0, 2 * UNIT)));
            zeros.add(PG, new ObjectChange.Zero(FOO, at + 5000, BLOCK));
            TEXT.slice(0, 2 * UNIT).copyTo(expected, at);
            Arrays.fill(expected, at + 5000, at + 5000 + BLOCK, (byte) 0);
        }

        for (Transaction transaction : List.of(writes, zeros)) {
            tasks = 0;
            commit(transaction);
            assertThat(tasks).isLessThan(25);
        }

        assertThat(read(FOO)).isEqualTo(Bytes.wrap(expected));
    }

    // Ceph: bluestore_retry_disk_reads
    @ParameterizedTest
    @CsvSource({"false, false", "false, true", "true, false", "true, true"})
    void aPassingReadErrorCostsNoData(boolean isReported, boolean compresses) {
        store.compress(_ -> compresses ? LZ4 : CompressionPolicy.NONE);
        commit(new ObjectChange.Write(FOO, 0, TEXT));

        devices.data().misread(3, isReported);
        commit(new ObjectChange.Write(FOO, 5000, Bytes.of("next")));

        byte[] expected = TEXT.toArray();
        expected[5000] = 'n';
        devices.data().misread(3, isReported);
        assertThat(read(FOO)).isEqualTo(Bytes.wrap(expected));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aReadErrorThatLastsCountsAsDamage(boolean isReported) {
        commit(new ObjectChange.Write(FOO, 0, TEXT));

        devices.data().misread(4, isReported);

        assertThatThrownBy(() -> read(FOO)).isInstanceOf(StoreException.class).hasMessageContaining("block file");
        assertThat(read(FOO)).isEqualTo(TEXT);
    }

    /** Closes the store, and returns the lines that this thread has logged meanwhile. */
    private List<String> logOfClose() {
        Logger log = (Logger) LoggerFactory.getLogger(ExtentStore.class);
        Thread own = Thread.currentThread();
        List<String> lines = new ArrayList<>();
        AppenderBase<ILoggingEvent> appender = new AppenderBase<>() {
            @Override
            protected void append(ILoggingEvent event) {
                if (Thread.currentThread().equals(own)) {
                    lines.add(event.getFormattedMessage());
                }
            }
        };
        appender.start();
        log.addAppender(appender);
        store.close();
        log.detachAppender(appender);
        return lines;
    }

    @Test
    void aWriteThatFailsWhileTheStoreClosesIsLogged() {
        store.submit(new Transaction().add(PG, new ObjectChange.Touch(FOO)), () -> {});
        devices.disk().failAfter(0, SimulatedDisk.Fault.EIO);

        assertThat(logOfClose()).singleElement().asString().contains("Input/output error");
    }

    @Test
    void aTransactionOfTheBacklogThatFailsWhileTheStoreClosesIsLogged() {
        store.submit(new Transaction().add(PG, new ObjectChange.Write(FOO, 0, pattern(1, DEVICE))), () -> {});
        store.submit(new Transaction().add(PG, new ObjectChange.Write(BAR, 0, TEXT)), () -> {});

        assertThat(logOfClose()).singleElement().asString().contains("all blocks of the data device are in use");
    }

    @Test
    void thousandsOfChangesOfOneCompressedUnitDoNotEachStoreItAnew() {
        store.compress(_ -> LZ4);
        commit(new ObjectChange.Write(FOO, 0, TEXT));
        Transaction changes = new Transaction();
        for (int i = 0; i < 4000; i++) {
            changes.add(PG, new ObjectChange.Write(FOO, 4L * i, Bytes.of("text")));
        }
        long before = devices.data().counts().writtenBytes();

        commit(changes);

        assertThat(devices.data().counts().writtenBytes() - before).isLessThan(2 << 20);
        assertThat(read(FOO)).isEqualTo(TEXT);
    }

    @Test
    void aFailedRemovalOfACollectionHidesNoObject() {
        commit(new ObjectChange.Touch(BAR));

        fail(recreation());

        assertThat(store.exists(PG, BAR)).isTrue();
    }

    @Test
    void theExtentMapsOfDeletedDataDisplaceNoOthersFromTheCache() {
        long shardBytes = ExtentMapShard.BLOCKS * BLOCK;
        long size = 2 * OPTIONS.shardCacheBytes() / ExtentMapShard.EMPTY.weight() * shardBytes;
        commit(new ObjectChange.Write(FOO, shardBytes, pattern(1, BLOCK)));
        for (long at = 0; at < size; at += shardBytes) {
            commit(new ObjectChange.Write(BAR, at, pattern(2, BLOCK)));
        }
        crash();
        databaseReads = 0;
        Bytes data = read(FOO);
        assertThat(databaseReads).isPositive();

        for (long at = size - shardBytes; at > 0; at -= shardBytes) {
            commit(new ObjectChange.Truncate(BAR, at));
        }
        databaseReads = 0;
        assertThat(read(FOO)).isEqualTo(data);
        assertThat(databaseReads).isZero();
    }

    @Test
    void largeAttributesAndOmapHeadersCountWithTheOmapsOfTheirPool() {
        commit(new ObjectChange.SetAttributes(FOO, new TreeMap<>(Map.of(Bytes.of("small"), Bytes.zeros(500)))));
        assertThat(usage().omap()).isZero();
        commit(
                new ObjectChange.SetAttributes(FOO, new TreeMap<>(Map.of(Bytes.of("large"), Bytes.zeros(60_000)))),
                new ObjectChange.OmapSetHeader(FOO, Bytes.zeros(40_000)));
        long one = usage().omap();
        assertThat(one).isBetween(99_000L, 101_000L);

        commit(new ObjectChange.Clone(FOO, CLONE), new ObjectChange.Rename(FOO, BAR));
        fail(new Transaction().add(PG, new ObjectChange.Remove(CLONE)));
        crash();
        assertThat(usage().omap()).isEqualTo(2 * one);
        commit(new ObjectChange.RemoveAttributes(BAR));
        assertThat(usage().omap() - one).isBetween(38_000L, 40_000L);

        commit(recreation());
        commit(new ObjectChange.OmapSetHeader(BAR, Bytes.zeros(40_000)));
        for (boolean[] done = {false}; store.reclaim(10, () -> done[0] = true); done[0] = false) {
            reactor.runUntil(() -> done[0]);
        }
        assertThat(usage().omap()).isBetween(38_000L, 40_000L);
    }
}
