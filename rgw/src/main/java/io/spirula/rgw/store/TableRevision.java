package io.spirula.rgw.store;

import java.util.concurrent.CompletableFuture;

/**
 * A version of the part of a table that a scan has read, like an ETag: checking that it is still current is cheaper
 * than scanning again. Revisions are equal if they are the same version of the same part.
 */
public interface TableRevision {
    /** The revision of a driver that cannot tell whether a table has changed. */
    TableRevision UNKNOWN = () -> CompletableFuture.completedFuture(false);

    /** Returns false if any gateway has changed or removed this part of the table before the call. */
    CompletableFuture<Boolean> isCurrent();
}
