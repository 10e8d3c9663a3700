package io.spirula.rgw.store;

import java.util.concurrent.CompletableFuture;
import java.util.function.Function;

/**
 * A table that reads from another table and passes each commit to a function, for example to forward metadata writes to
 * the master zone.
 */
public record WriteForwardingTable(Table table, Function<RowCompareAndSet, CompletableFuture<Boolean>> committer)
        implements ForwardingTable {
    @Override
    public CompletableFuture<Boolean> commit(RowCompareAndSet change) {
        return committer.apply(change);
    }
}
