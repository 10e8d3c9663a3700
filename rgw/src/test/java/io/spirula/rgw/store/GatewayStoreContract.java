package io.spirula.rgw.store;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.Futures;
import io.spirula.rgw.store.Table.Entry;
import io.spirula.rgw.store.Table.Page;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Checks the gateway's expectations of a storage driver. A test class for a driver extends this one. */
public abstract class GatewayStoreContract {
    private static final CellAddress CURRENT = new CellAddress(TableSection.CURRENT);
    private static final CellAddress BODY = new CellAddress(TableSection.BODY);

    private GatewayStore store;
    private Table table;
    private BlobStore blobs;

    /**
     * Opens the store that is tested. It is empty when a test begins. If the driver is durable, a later call in the
     * same test opens the store again, with its data; the store has been closed before.
     */
    protected abstract GatewayStore open() throws Exception;

    /** Returns whether the data remains when the store is closed. */
    protected boolean isDurable() {
        return true;
    }

    /** Waits for a future. Drivers whose futures need more than time to complete override this. */
    protected <T> T await(CompletableFuture<T> future) throws InterruptedException, ExecutionException {
        try {
            return future.get(30, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
            throw new AssertionError("the store has not answered within 30 s", e);
        }
    }

    /** Waits for a result, and throws the exception that the future failed with. */
    protected final <T> T get(CompletableFuture<T> future) throws Exception {
        try {
            return await(future);
        } catch (ExecutionException e) {
            if (Futures.cause(e) instanceof Exception cause) {
                throw cause;
            }
            throw e;
        }
    }

    @BeforeEach
    final void openStore() throws Exception {
        use(open());
        get(store.createTable("bucket.1"));
    }

    private void use(GatewayStore opened) {
        store = opened;
        table = store.table("bucket.1");
        blobs = store.blobs("STANDARD");
    }

    @AfterEach
    final void closeStore() {
        store.close();
    }

    private void reopen() throws Exception {
        assumeTrue(isDurable(), "the store is not durable");
        store.close();
        use(open());
    }

    private static Bytes hex(String hex) {
        return Bytes.ofHex(hex);
    }

    private static Bytes random(int size, long seed) {
        byte[] data = new byte[size];
        new Random(seed).nextBytes(data);
        return Bytes.wrap(data);
    }

    private void put(String row, String value) throws Exception {
        put(Bytes.of(row), CURRENT, Bytes.of(value));
    }

    private void put(Bytes row, CellAddress cell, Bytes value) throws Exception {
        assertThat(get(table.commit(new RowCompareAndSet(row).put(cell, value))))
                .isTrue();
    }

    private @Nullable Bytes value(String row, CellAddress cell) throws Exception {
        return get(table.read(Bytes.of(row), List.of(cell))).get(cell);
    }

    /** Reads a whole section in pages of up to {@code max} entries. */
    private List<Entry> all(TableSection section, int max) throws Exception {
        List<Entry> entries = new ArrayList<>();
        Bytes row = Bytes.EMPTY;
        Bytes column = Bytes.EMPTY;
        while (true) {
            Page page = get(table.scan(section, row, column, max));
            assertThat(page.entries()).hasSizeLessThanOrEqualTo(max);
            entries.addAll(page.entries());
            if (!page.more()) {
                return entries;
            }
            assertThat(page.entries()).isNotEmpty();
            row = page.entries().getLast().row();
            column = Bytes.concat(List.of(page.entries().getLast().column(), hex("00")));
        }
    }

    private static List<String> places(List<Entry> entries) {
        return entries.stream().map(e -> e.row().hex() + "/" + e.column().hex()).toList();
    }

    @Test
    void aRowsCellsAreReadTogetherAndMissingOnesAreLeftOut() throws Exception {
        CellAddress version = new CellAddress(TableSection.VERSION, Bytes.of("7"));
        RowCompareAndSet change = new RowCompareAndSet(Bytes.of("photo"))
                .put(CURRENT, Bytes.of("now"))
                .put(version, Bytes.of("before"))
                .put(BODY, Bytes.EMPTY);
        assertThat(get(table.commit(change))).isTrue();

        CellAddress absent = new CellAddress(TableSection.VERSION, Bytes.of("8"));
        assertThat(get(table.read(Bytes.of("photo"), List.of(CURRENT, absent, version, BODY))))
                .isEqualTo(Map.of(CURRENT, Bytes.of("now"), version, Bytes.of("before"), BODY, Bytes.EMPTY));
        assertThat(get(table.read(Bytes.of("phot"), List.of(CURRENT)))).isEmpty();
        assertThat(get(table.read(Bytes.of("photo"), List.of()))).isEmpty();
    }

    @Test
    void aChangeReplacesAndRemovesValues() throws Exception {
        put("a", "1");
        put(Bytes.of("a"), BODY, Bytes.of("body"));

        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("a"))
                        .put(CURRENT, Bytes.of("2"))
                        .remove(BODY)
                        .remove(new CellAddress(TableSection.UPLOAD)))))
                .isTrue();

        assertThat(value("a", CURRENT)).isEqualTo(Bytes.of("2"));
        assertThat(value("a", BODY)).isNull();
        assertThat(all(TableSection.BODY, 10)).isEmpty();
    }

    @Test
    void entriesAreInTheOrderOfTheirUnsignedBytes() throws Exception {
        List<String> rows = List.of(
                "", "00", "0000", "0001", "0001ff", "00ff", "01", "0100", "61", "6100", "610000", "610001", "6101",
                "6161", "61ff", "61ffff", "62", "7f", "80", "fe", "feff", "ff", "ff00", "ffff");
        List<String> columns = List.of("", "00", "0000", "0001", "01", "ff", "ff00", "ffff");
        List<String> expected = new ArrayList<>();
        for (String row : rows) {
            columns.forEach(column -> expected.add(row + "/" + column));
        }
        List<String> shuffled = new ArrayList<>(expected);
        Collections.shuffle(shuffled, new Random(1));
        for (String place : shuffled) {
            String[] parts = place.split("/", -1);
            put(hex(parts[0]), new CellAddress(TableSection.VERSION, hex(parts[1])), Bytes.of(place));
        }
        // Neighbours of the section must not appear in it.
        for (TableSection section : List.of(TableSection.UPLOAD, TableSection.CURRENT, TableSection.BODY)) {
            put(Bytes.EMPTY, new CellAddress(section), Bytes.of("another section"));
            put(hex("ffff"), new CellAddress(section, hex("ffff")), Bytes.of("another section"));
        }

        for (int max : new int[] {1000, 1, 7}) {
            List<Entry> entries = all(TableSection.VERSION, max);
            assertThat(places(entries)).isEqualTo(expected);
            assertThat(entries)
                    .allSatisfy(e -> assertThat(e.value().utf8())
                            .isEqualTo(e.row().hex() + "/" + e.column().hex()));
        }
        for (int i = 0; i < expected.size(); i++) {
            String[] parts = expected.get(i).split("/", -1);
            Page page = get(table.scan(TableSection.VERSION, hex(parts[0]), hex(parts[1]), 2));
            assertThat(places(page.entries()))
                    .as("from %s", expected.get(i))
                    .isEqualTo(expected.subList(i, Math.min(i + 2, expected.size())));
        }
    }

    @Test
    void aScanBeginsAtAPlaceThatNeedNotExist() throws Exception {
        for (String row : List.of("b", "d", "f")) {
            for (String column : List.of("2", "4")) {
                put(Bytes.of(row), new CellAddress(TableSection.PART, Bytes.of(column)), Bytes.of("part"));
            }
        }

        assertThat(places(get(table.scan(TableSection.PART, Bytes.of("c"), Bytes.of("9"), 2))
                        .entries()))
                .containsExactly("64/32", "64/34");
        assertThat(places(get(table.scan(TableSection.PART, Bytes.of("d"), Bytes.of("3"), 2))
                        .entries()))
                .containsExactly("64/34", "66/32");
        assertThat(places(get(table.scan(TableSection.PART, Bytes.of("d"), Bytes.of("5"), 1))
                        .entries()))
                .containsExactly("66/32");
        Page end = get(table.scan(TableSection.PART, Bytes.of("f"), Bytes.of("5"), 10));
        assertThat(end.entries()).isEmpty();
        assertThat(end.more()).isFalse();
    }

    private boolean isCurrent(Page page) throws Exception {
        boolean current = true;
        for (TableRevision revision : page.revisions()) {
            current &= get(revision.isCurrent());
        }
        return current;
    }

    @Test
    void aPageIsCurrentUntilItsTableChanges() throws Exception {
        Page empty = get(table.scan(TableSection.CURRENT, Bytes.EMPTY, Bytes.EMPTY, 10));
        assertThat(isCurrent(empty)).isEqualTo(!empty.revisions().contains(TableRevision.UNKNOWN));

        put(Bytes.of("a"), CURRENT, Bytes.of("1"));
        assertThat(isCurrent(empty)).isFalse();

        Page one = get(table.scan(TableSection.CURRENT, Bytes.EMPTY, Bytes.EMPTY, 10));
        get(store.dropTable("bucket.1"));
        assertThat(isCurrent(one)).isFalse();

        get(store.createTable("bucket.1"));
        assertThat(isCurrent(empty)).isFalse();
        put(Bytes.of("b"), CURRENT, Bytes.of("2"));
        assertThat(isCurrent(one)).isFalse();
    }

    @Test
    void aPageOfLargeValuesIsBoundedInBytes() throws Exception {
        int size = 300 << 10;
        for (int i = 0; i < 40; i++) {
            put(Bytes.of("row" + (10 + i)), BODY, random(size, i));
        }

        Page page = get(table.scan(TableSection.BODY, Bytes.EMPTY, Bytes.EMPTY, 1000));
        assertThat(page.more()).isTrue();
        long bytes = page.entries().stream().mapToLong(e -> e.value().size()).sum();
        assertThat(bytes).isPositive().isLessThan(Table.PAGE_BYTES + size);

        List<Entry> entries = all(TableSection.BODY, 1000);
        assertThat(entries).hasSize(40);
        for (int i = 0; i < 40; i++) {
            assertThat(entries.get(i)).isEqualTo(new Entry(Bytes.of("row" + (10 + i)), Bytes.EMPTY, random(size, i)));
        }
    }

    @Test
    void aChangeWhoseExpectationsDoNotHoldChangesNothing() throws Exception {
        put("a", "1");
        Bytes row = Bytes.of("a");

        assertThat(get(table.commit(
                        new RowCompareAndSet(row).expect(CURRENT, null).put(CURRENT, Bytes.of("2")))))
                .isFalse();
        assertThat(get(table.commit(new RowCompareAndSet(row)
                        .expect(CURRENT, Bytes.of("12"))
                        .put(CURRENT, Bytes.of("2")))))
                .isFalse();
        assertThat(get(table.commit(new RowCompareAndSet(row)
                        .expect(CURRENT, Bytes.of("1"))
                        .expect(BODY, Bytes.EMPTY)
                        .put(CURRENT, Bytes.of("2"))
                        .remove(BODY)
                        .add("objects", 1))))
                .isFalse();
        assertThat(value("a", CURRENT)).isEqualTo(Bytes.of("1"));
        assertThat(get(table.counters()).getOrDefault("objects", 0L)).isZero();

        assertThat(get(table.commit(new RowCompareAndSet(row)
                        .expect(CURRENT, Bytes.of("1"))
                        .expect(BODY, null)
                        .put(BODY, Bytes.of("2"))
                        .remove(CURRENT)
                        .add("objects", 1))))
                .isTrue();
        assertThat(value("a", CURRENT)).isNull();
        assertThat(value("a", BODY)).isEqualTo(Bytes.of("2"));
        assertThat(get(table.counters())).containsEntry("objects", 1L);
    }

    @Test
    void oneOfSeveralConcurrentChangesWins() throws Exception {
        for (int round = 0; round < 20; round++) {
            Bytes row = Bytes.of("row" + round % 2);
            Bytes before = get(table.read(row, List.of(CURRENT))).get(CURRENT);
            List<CompletableFuture<Boolean>> attempts = new ArrayList<>();
            for (int i = 0; i < 16; i++) {
                attempts.add(table.commit(new RowCompareAndSet(row)
                        .expect(CURRENT, before)
                        .put(CURRENT, Bytes.of(round + "." + i))
                        .add("wins", 1)));
            }
            List<Integer> winners = new ArrayList<>();
            for (int i = 0; i < attempts.size(); i++) {
                if (get(attempts.get(i))) {
                    winners.add(i);
                }
            }
            assertThat(winners).hasSize(1);
            assertThat(get(table.read(row, List.of(CURRENT))))
                    .containsEntry(CURRENT, Bytes.of(round + "." + winners.getFirst()));
        }
        assertThat(get(table.counters())).containsEntry("wins", 20L);
    }

    @Test
    void aReadSeesAllOfAChangeOrNothing() throws Exception {
        Bytes row = Bytes.of("row");
        for (int i = 0; i < 100; i++) {
            Bytes value = Bytes.of("change " + i);
            CompletableFuture<Boolean> change =
                    table.commit(new RowCompareAndSet(row).put(CURRENT, value).put(BODY, value));
            do {
                Map<CellAddress, Bytes> read = get(table.read(row, List.of(CURRENT, BODY)));
                assertThat(read.get(CURRENT)).isEqualTo(read.get(BODY));
            } while (!change.isDone());
            assertThat(get(change)).isTrue();
        }
    }

    @Test
    void countersAreTheSumsOfAllAmounts() throws Exception {
        get(store.createTable("bucket.2"));
        List<CompletableFuture<Boolean>> changes = new ArrayList<>();
        for (int i = 1; i <= 100; i++) {
            changes.add(table.commit(new RowCompareAndSet(Bytes.of("row" + i % 10))
                    .add("objects", i % 2 == 0 ? 2 : -1)
                    .add("bytes", (long) i << 40)));
        }
        for (CompletableFuture<Boolean> change : changes) {
            assertThat(get(change)).isTrue();
        }

        assertThat(get(table.counters())).isEqualTo(Map.of("objects", 50L, "bytes", 5050L << 40));
        assertThat(get(store.table("bucket.2").counters())).isEmpty();
        assertThat(all(TableSection.CURRENT, 10)).isEmpty();
    }

    @Test
    void tablesAreSeparateAndAMissingOneIsReported() throws Exception {
        put("a", "1");
        Table other = store.table("bucket.10");
        assertThatThrownBy(() -> get(other.read(Bytes.of("a"), List.of(CURRENT))))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        assertThatThrownBy(() -> get(other.scan(TableSection.CURRENT, Bytes.EMPTY, Bytes.EMPTY, 1)))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        assertThatThrownBy(() -> get(other.commit(new RowCompareAndSet(Bytes.of("a")).put(CURRENT, Bytes.EMPTY))))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        assertThatThrownBy(() -> get(other.counters())).isInstanceOf(StoreException.TableOrBlobNotFound.class);

        get(store.createTable("bucket.10"));
        assertThat(get(other.read(Bytes.of("a"), List.of(CURRENT)))).isEmpty();
        assertThat(get(other.scan(TableSection.CURRENT, Bytes.EMPTY, Bytes.EMPTY, 1))
                        .entries())
                .isEmpty();
    }

    @Test
    void aTableThatIsCreatedAgainKeepsItsEntriesAndADroppedOneLosesThem() throws Exception {
        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("a"))
                        .put(CURRENT, Bytes.of("1"))
                        .add("objects", 1))))
                .isTrue();
        get(store.createTable("bucket.1"));
        assertThat(value("a", CURRENT)).isEqualTo(Bytes.of("1"));

        get(store.dropTable("bucket.1"));
        get(store.dropTable("bucket.1"));
        assertThatThrownBy(() -> value("a", CURRENT)).isInstanceOf(StoreException.TableOrBlobNotFound.class);

        get(store.createTable("bucket.1"));
        assertThat(value("a", CURRENT)).isNull();
        assertThat(all(TableSection.CURRENT, 10)).isEmpty();
        assertThat(get(table.counters())).isEmpty();
    }

    @Test
    void aBlobsPiecesAreWrittenInAnyOrder() throws Exception {
        int piece = BlobStore.PIECE_BYTES;
        Bytes data = random(2 * piece + 1000, 1);
        List<CompletableFuture<Void>> writes = new ArrayList<>();
        for (int index : new int[] {2, 0, 1}) {
            int from = index * piece;
            writes.add(blobs.write("blob-1", index, data.slice(from, Math.min(piece, data.size() - from))));
        }
        for (CompletableFuture<Void> write : writes) {
            get(write);
        }

        for (int[] range : new int[][] {
            {0, piece},
            {piece, piece},
            {2 * piece, 1000},
            {0, 1},
            {piece - 1, 1},
            {piece, 1},
            {2 * piece - 100, 100},
            {2 * piece + 999, 1},
            {piece + 4095, 4098},
        }) {
            assertThat(get(blobs.read("blob-1", range[0] / piece, range[0] % piece, range[1])))
                    .as(Arrays.toString(range))
                    .isEqualTo(data.slice(range[0], range[1]));
        }
        assertThat(get(blobs.read("blob-1", 2, 900, piece - 900))).isEqualTo(data.slice(2 * piece + 900, 100));
        assertThat(get(blobs.read("blob-1", 2, 1000, 10))).isEqualTo(Bytes.EMPTY);
        assertThatThrownBy(() -> get(blobs.read("blob-1", 3, 0, 10)))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        assertThatThrownBy(() -> get(blobs.read("blob-2", 0, 0, 10)))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
    }

    @Test
    void aRetainedBufferCanBeWrittenTwiceAndThenReturnsToItsPool() throws Exception {
        Bytes data = random(100_000, 1);
        ByteBuffer buffer =
                ByteBuffer.allocateDirect(data.size()).put(data.toArray()).flip();
        CompletableFuture<ByteBuffer> reused = new CompletableFuture<>();
        Bytes lent = PooledBuffer.wrap(buffer, null, () -> reused.complete(buffer.put(0, new byte[data.size()])));
        PooledBuffer.retain(lent);
        get(blobs.write("blob", 0, lent));
        get(blobs.write("blob", 1, lent));
        PooledBuffer.release(lent);
        get(reused);
        assertThat(get(blobs.read("blob", 1, 0, data.size()))).isEqualTo(data);
    }

    @Test
    void aPieceThatIsWrittenAgainReplacesTheOldOne() throws Exception {
        get(blobs.write("blob", 0, random(5000, 1)));
        get(blobs.write("blob", 0, random(3000, 2)));
        assertThat(get(blobs.read("blob", 0, 0, 10000))).isEqualTo(random(3000, 2));
    }

    @Test
    void aRemovedBlobIsMissingAndItsRemovalMayBeRepeated() throws Exception {
        for (int index = 0; index < 3; index++) {
            get(blobs.write("blob", index, random(10, index)));
        }
        get(blobs.remove("blob", 0, 2));
        for (long index = 0; index < 2; index++) {
            long removed = index;
            assertThatThrownBy(() -> get(blobs.read("blob", removed, 0, 10)))
                    .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        }
        assertThat(get(blobs.read("blob", 2, 0, 10))).isEqualTo(random(10, 2));

        get(blobs.remove("blob", 0, 3));
        get(blobs.remove("blob", 0, 3));
        get(blobs.remove("never-written", 0, 1));
        assertThatThrownBy(() -> get(blobs.read("blob", 2, 0, 10)))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
    }

    @Test
    void blobsWithSimilarIdsAreSeparate() throws Exception {
        List<String> ids = List.of("x", "X", "x.1", "x.1.0", "x_1", "x-1", ".x", "-x", "_", "0", "z".repeat(128));
        for (int i = 0; i < ids.size(); i++) {
            get(blobs.write(ids.get(i), 0, Bytes.of("first of " + ids.get(i))));
            get(blobs.write(ids.get(i), 10, Bytes.of("last of " + ids.get(i))));
        }
        get(blobs.remove("x", 0, 11));
        for (String id : ids.subList(1, ids.size())) {
            assertThat(get(blobs.read(id, 0, 0, 1000))).isEqualTo(Bytes.of("first of " + id));
            assertThat(get(blobs.read(id, 10, 0, 1000))).isEqualTo(Bytes.of("last of " + id));
        }
    }

    @Test
    void everythingIsThereAfterTheStoreWasReopened() throws Exception {
        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("a"))
                        .put(CURRENT, Bytes.of("1"))
                        .add("objects", 3))))
                .isTrue();
        get(store.createTable("dropped"));
        get(store.dropTable("dropped"));
        get(blobs.write("blob", 0, random(100_000, 1)));

        reopen();

        assertThat(value("a", CURRENT)).isEqualTo(Bytes.of("1"));
        assertThat(get(table.counters())).isEqualTo(Map.of("objects", 3L));
        assertThatThrownBy(() -> get(store.table("dropped").counters()))
                .isInstanceOf(StoreException.TableOrBlobNotFound.class);
        assertThat(get(blobs.read("blob", 0, 0, 100_000))).isEqualTo(random(100_000, 1));
        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("a")).add("objects", -1))))
                .isTrue();
        assertThat(get(table.counters())).isEqualTo(Map.of("objects", 2L));
    }

    @Test
    void noticesReachAllGatewaysBeforeTheirSendingCompletes() throws Exception {
        BlockingQueue<Bytes> one = new LinkedBlockingQueue<>();
        BlockingQueue<Bytes> other = new LinkedBlockingQueue<>();
        store.notices().subscribe(one::add);
        store.notices().subscribe(other::add);
        assertThat(one.poll(30, TimeUnit.SECONDS)).isEqualTo(Bytes.EMPTY);
        assertThat(other.poll(30, TimeUnit.SECONDS)).isEqualTo(Bytes.EMPTY);

        get(store.notices().send(Bytes.of("changed")));

        assertThat(one).containsExactly(Bytes.of("changed"));
        assertThat(other).containsExactly(Bytes.of("changed"));
    }

    @Test
    void aSealedTableRefusesNewValues() throws Exception {
        put("kept", "value");
        assertThat(get(table.seal(TableSection.CURRENT))).isFalse();
        put("kept", "other value");
        put(Bytes.of("kept"), BODY, Bytes.of("body"));
        assertThat(get(table.commit(new RowCompareAndSet(Bytes.of("kept")).remove(CURRENT))))
                .isTrue();

        assertThat(get(table.seal(TableSection.CURRENT))).isTrue();
        assertThatThrownBy(() -> put("late", "value")).isInstanceOf(StoreException.TableSealed.class);
        assertThat(value("kept", BODY)).isEqualTo(Bytes.of("body"));
        get(table.commit(new RowCompareAndSet(Bytes.of("kept"))
                .put(BODY, Bytes.of("new"))
                .evenIfSealed()));
        assertThat(value("kept", BODY)).isEqualTo(Bytes.of("new"));
        assertThat(get(table.commit(
                        new RowCompareAndSet(Bytes.of("kept")).remove(BODY).add("objects", -1))))
                .isTrue();
        assertThat(get(table.counters())).containsEntry("objects", -1L);
        assertThat(get(table.seal(TableSection.CURRENT))).isTrue();

        get(store.dropTable("bucket.1"));
        get(store.createTable("bucket.1"));
        put("late", "value");
    }

    @Test
    void aChangeBeforeASealIsSeenByIt() throws Exception {
        CompletableFuture<Boolean> change =
                table.commit(new RowCompareAndSet(Bytes.of("new")).put(CURRENT, Bytes.of("value")));
        CompletableFuture<Boolean> seal = table.seal(TableSection.CURRENT);
        boolean isSealed = get(seal);
        if (isSealed) {
            assertThatThrownBy(() -> get(change)).isInstanceOf(StoreException.TableSealed.class);
        } else {
            assertThat(get(change)).isTrue();
        }
        assertThat(value("new", CURRENT) == null).isEqualTo(isSealed);
    }

    @Test
    void aScanCanEndWithARow() throws Exception {
        for (String row : List.of("61", "62", "6200", "63")) {
            put(hex(row), new CellAddress(TableSection.VERSION, hex("01")), Bytes.EMPTY);
            put(hex(row), new CellAddress(TableSection.VERSION, hex("02")), Bytes.EMPTY);
        }
        Page page = get(table.scanUpTo(TableSection.VERSION, hex("61"), hex("02"), hex("62"), 10));
        assertThat(places(page.entries())).containsExactly("61/02", "62/01", "62/02");
        assertThat(page.more()).isFalse();
        page = get(table.scanUpTo(TableSection.VERSION, hex("62"), Bytes.EMPTY, hex("62"), 1));
        assertThat(places(page.entries())).containsExactly("62/01");
        assertThat(page.more()).isTrue();
        page = get(table.scanUpTo(TableSection.VERSION, hex("62"), hex("02"), hex("62"), 10));
        assertThat(places(page.entries())).containsExactly("62/02");
        page = get(table.scanUpTo(TableSection.VERSION, hex("60"), Bytes.EMPTY, hex("60"), 1));
        assertThat(page.entries()).isEmpty();
        assertThat(page.more()).isFalse();
    }

    @Test
    void pagesOfVersionsMergeBothSections() throws Exception {
        List<String> all = List.of("61/", "61/01", "61/02", "61/03", "62/", "6200/", "63/", "63/01", "64/");
        for (String place : all) {
            String[] parts = place.split("/", -1);
            put(
                    hex(parts[0]),
                    parts[1].isEmpty() ? CURRENT : new CellAddress(TableSection.VERSION, hex(parts[1])),
                    Bytes.EMPTY);
        }
        for (int max : List.of(1, 2, 3, 100)) {
            List<Entry> found = new ArrayList<>();
            for (ScanPosition at = ScanPosition.start(TableSection.VERSION); at != null; ) {
                VersionPage page = get(table.scanVersions(at.row(), at.column(), max));
                found.addAll(page.entries()
                        .subList(at.column().isEmpty() ? 0 : 1, page.entries().size()));
                at = page.next();
            }
            assertThat(places(found)).isEqualTo(all);
        }
    }
}
