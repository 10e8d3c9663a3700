package io.spirula.rgw.store.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.ScanPosition;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import io.spirula.rgw.zone.ZoneConfigStore;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** The original of the copy. Changes through this class bypass the journal. */
record RootTable(Table table) {
    static final String RECOVER = "'radosgw-admin metadata recover'";
    static final String DISCARD = "'radosgw-admin metadata discard-copy'";
    static final CellAddress LAST_CHANGE = new CellAddress(TableSection.LAST_CHANGE);

    /**
     * The place of the copy's key, which also identifies the table. Backups include it, but other zones do not get it.
     */
    static final Bytes KEY_ROW = Bytes.of("copy");

    static final CellAddress KEY = new CellAddress(TableSection.SETTING, Bytes.of("key"));
    static final List<TableSection> COPIED_SECTIONS = List.of(
            TableSection.USER,
            TableSection.USER_ALIAS,
            TableSection.BUCKET,
            TableSection.OWNED_BUCKET,
            TableSection.SETTING);

    /** The prefixes of a zone's documents that change every few seconds, and that gateways write anew. */
    private static final List<Bytes> TRANSIENT = Stream.of(
                    ZoneConfigStore.STATUS, ZoneConfigStore.BACKLOG, ZoneConfigStore.CALLS)
            .map(Bytes::of)
            .toList();

    static final int KEY_BYTES = 32;
    private static final int PAGE = 100;

    static boolean isCopied(Bytes row, CellAddress cell) {
        return COPIED_SECTIONS.contains(cell.section())
                && !(row.equals(ZoneConfigStore.ROW) && TRANSIENT.stream().anyMatch(cell.column()::startsWith));
    }

    /** Throws the error that tells the operator what to do, unless the table is intact. */
    static void require(boolean isIntact) {
        if (!isIntact) {
            throw new StoreException.Damaged(
                    "the S3 gateway's users and buckets are lost, or older than their copy: run " + RECOVER);
        }
    }

    CompletableFuture<Optional<Bytes>> key() {
        return table.read(KEY_ROW, List.of(KEY)).thenApply(cells -> Optional.ofNullable(cells.get(KEY)));
    }

    /** Returns the key, and creates it if no gateway has done so. */
    CompletableFuture<Bytes> createKey(RandomGenerator random) {
        byte[] key = new byte[KEY_BYTES];
        random.nextBytes(key);
        return table.commit(new RowCompareAndSet(KEY_ROW).replace(KEY, null, Bytes.wrap(key)))
                .thenCompose(x -> key())
                .thenApply(Optional::orElseThrow);
    }

    CompletableFuture<Boolean> isReadable() {
        return falseIfLost(key().thenApply(x -> true));
    }

    /** Returns whether the table has a key and all changes up to some numbers, which must have been read before. */
    CompletableFuture<Boolean> isIntact(Bytes key, Map<Bytes, Long> wanted) {
        return falseIfLost(key().thenCompose(own -> own.equals(Optional.of(key))
                ? lastChanges().thenApply(last -> CopyHead.reaches(sequences(last), wanted))
                : completedFuture(false)));
    }

    private static CompletableFuture<Boolean> falseIfLost(CompletableFuture<Boolean> read) {
        return read.exceptionallyCompose(FutureFailures.orElse(StoreException.Damaged.class, false))
                .exceptionallyCompose(FutureFailures.orElse(StoreException.TableOrBlobNotFound.class, false));
    }

    /**
     * Checks the table, journals the changes of gateways that died after their commit, and returns the rows' numbers.
     */
    CompletableFuture<Map<Bytes, Long>> completeJournal(CopyJournal journal, CopyJournal.View view) {
        return isIntact(view.key(), view.sequences())
                .thenAccept(RootTable::require)
                .thenCompose(x -> lastChanges())
                .thenCompose(last -> AsyncLoop.each(last, change -> journal.append(view, change))
                        .thenApply(x -> sequences(last)));
    }

    private CompletableFuture<List<RowChange>> lastChanges() {
        List<RowChange> changes = new ArrayList<>();
        return ScanPosition.start(TableSection.LAST_CHANGE)
                .eachPage(table, PAGE, page -> {
                    page.forEach(entry -> changes.add(RowChange.CODEC.fromBytes(entry.value())));
                    return CompletableFuture.allOf();
                })
                .thenApply(x -> changes);
    }

    private static Map<Bytes, Long> sequences(List<RowChange> changes) {
        return changes.stream().collect(Collectors.toMap(RowChange::row, RowChange::sequence, Math::max, TreeMap::new));
    }
}
