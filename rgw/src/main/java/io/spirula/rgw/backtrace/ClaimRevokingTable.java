package io.spirula.rgw.backtrace;

import static java.util.concurrent.CompletableFuture.completedFuture;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.AttemptOutcome;
import io.spirula.rgw.store.CellAddress;
import io.spirula.rgw.store.ForwardingTable;
import io.spirula.rgw.store.RowCompareAndSet;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import io.spirula.rgw.store.TableSection;
import java.util.EnumSet;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A bucket index in which each change of a key's versions first revokes another upload's {@link UploadClaim}. So a
 * rebuild does not prefer an upload that never committed to that change. A key without a claim costs no further call.
 */
public record ClaimRevokingTable(Table table, StoreRepair driver) implements ForwardingTable {
    private static final Set<TableSection> OF_VERSIONS =
            EnumSet.of(TableSection.CURRENT, TableSection.VERSION, TableSection.REMOVED);

    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        if (change.values().containsKey(UploadClaim.CELL)
                || change.values().keySet().stream().noneMatch(cell -> OF_VERSIONS.contains(cell.section()))) {
            return table.commit(change);
        }
        return commit(change, null).thenCompose(held -> held ? completedFuture(true) : revokeAndCommit(change));
    }

    /** Revokes a key's claim for a deletion that has nothing to commit. */
    CompletableFuture<Boolean> revoke(Bytes key) {
        return revokeAndCommit(new RowCompareAndSet(key));
    }

    private CompletableFuture<Boolean> revokeAndCommit(RowCompareAndSet change) {
        return AsyncLoop.retry(number -> UploadClaim.read(
                        table, change.row(), change.expected().keySet(), number)
                .thenCompose(cells -> isExpected(change, cells)
                        ? revokeAndCommit(change, cells.get(UploadClaim.CELL))
                                .thenApply(held -> AttemptOutcome.doneIf(held, true))
                        : completedFuture(AttemptOutcome.done(false))));
    }

    private static boolean isExpected(RowCompareAndSet change, Map<CellAddress, Bytes> cells) {
        return change.expected().entrySet().stream()
                .allMatch(e -> e.getKey().equals(UploadClaim.CELL)
                        || e.getValue().equals(Optional.ofNullable(cells.get(e.getKey()))));
    }

    /** Revokes the record even if the claim is revoked already, because the record may have arrived since. */
    private CompletableFuture<Boolean> revokeAndCommit(RowCompareAndSet change, @Nullable Bytes stored) {
        if (stored == null) {
            return commit(change, null);
        }
        UploadClaim claim = UploadClaim.CODEC.fromBytes(stored);
        Bytes revoked = UploadClaim.CODEC.toBytes(new UploadClaim(claim.blob(), true));
        CompletableFuture<Boolean> fenced = claim.isRevoked()
                ? completedFuture(true)
                : table.commit(new RowCompareAndSet(change.row())
                        .replace(UploadClaim.CELL, stored, revoked)
                        .evenIfSealed());
        return fenced.thenCompose(held -> held
                ? UploadClaim.revokeRecord(driver, claim.blob()).thenCompose(x -> commit(change, revoked))
                : completedFuture(false));
    }

    private CompletableFuture<Boolean> commit(RowCompareAndSet change, @Nullable Bytes claim) {
        return change.values().isEmpty() ? completedFuture(true) : table.commit(change.expect(UploadClaim.CELL, claim));
    }
}
