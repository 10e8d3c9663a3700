package io.spirula.rgw.store;

import java.util.concurrent.CompletableFuture;

/**
 * The state of a part of a table from which entries were read. Asking whether it is still current costs less than
 * reading the entries again. Two revisions are equal if they are the same state of the same part.
 */
public interface TableRevision {
    /** The revision of a driver that cannot tell whether a table has changed. */
    TableRevision UNKNOWN = () -> CompletableFuture.completedFuture(false);

    /** Returns false if any gateway has changed or removed this part of the table before the call. */
    CompletableFuture<Boolean> isCurrent();
}
