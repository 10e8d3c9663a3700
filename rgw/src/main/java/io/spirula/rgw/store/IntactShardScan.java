package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.store.StoreRepair.DamageKind;
import io.spirula.rgw.store.StoreRepair.DamagedRange;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Scans sections of a table, one after the other, and continues behind its damaged shards. */
public final class IntactShardScan {
    /** The damage that a table appears to have if it does not exist. */
    private static final DamagedRange MISSING_TABLE = new DamagedRange(Bytes.EMPTY, null, DamageKind.LOST);

    private final GatewayStore store;
    private final String name;
    private final Table table;
    private @Nullable CompletableFuture<List<DamagedRange>> damage;
    private boolean hasSkipped;

    public IntactShardScan(GatewayStore store, String name) {
        this(store, name, store.table(name));
    }

    /** Creates a scan that reads through a view of the table. */
    public IntactShardScan(GatewayStore store, String name, Table table) {
        this.store = store;
        this.name = name;
        this.table = table;
    }

    public Table table() {
        return table;
    }

    /** Returns whether a scan has met a damaged shard. */
    public boolean hasSkipped() {
        return hasSkipped;
    }

    /** Passes the readable pages of a section to a visitor, one after the other. */
    public CompletableFuture<Void> eachPage(
            TableSection section, int max, Function<List<Table.Entry>, CompletableFuture<?>> visitor) {
        return AsyncLoop.follow(ScanPosition.start(section), from -> {
            CompletableFuture<Table.Page> read = from.scan(table, max);
            return read.thenCompose(
                            page -> visitor.apply(page.entries()).thenApply(x -> Optional.ofNullable(from.after(page))))
                    .exceptionallyCompose(error -> read.isCompletedExceptionally()
                            ? skip(from, Futures.cause(error))
                            : CompletableFuture.failedFuture(error));
        });
    }

    /** Returns the position behind the damaged range that has failed a scan. Passes on all other errors. */
    private CompletableFuture<Optional<ScanPosition>> skip(ScanPosition from, Throwable error) {
        StoreRepair driver = store.repair().orElse(null);
        if (driver == null
                || !(error instanceof StoreException.Damaged || error instanceof StoreException.TableOrBlobNotFound)) {
            return CompletableFuture.failedFuture(error);
        }
        if (damage == null) {
            // The search fails for a table that is partly removed. The scan's own error then tells more.
            damage = driver.findDamage(name, () -> {}).exceptionally(failure -> List.of());
        }
        return damage.thenCompose(ranges -> {
            for (DamagedRange range : ranges) {
                Bytes to = range.to();
                if (!range.equals(MISSING_TABLE) && (to == null || to.compareTo(from.row()) > 0)) {
                    hasSkipped = true;
                    return CompletableFuture.completedFuture(
                            Optional.ofNullable(to).map(row -> new ScanPosition(from.section(), row, Bytes.EMPTY)));
                }
            }
            return CompletableFuture.failedFuture(error);
        });
    }
}
