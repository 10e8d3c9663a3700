package io.spirula.rgw.journal;

import static java.util.concurrent.CompletableFuture.failedFuture;

import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.env.Futures;
import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;

/** A part of a journal is lost or cannot be read. A new checkpoint from the index repairs that. */
public final class DamagedJournalException extends StoreException {
    DamagedJournalException(String problem) {
        super("the journal of a bucket index is damaged: " + problem);
    }

    /** Fails with this exception in place of one about damaged data, and otherwise with the same one. */
    static <T> CompletableFuture<T> translate(Throwable error) {
        Throwable cause = Futures.cause(error);
        return failedFuture(
                cause instanceof StoreException.Damaged || cause instanceof MalformedInput
                        ? new DamagedJournalException(String.valueOf(cause.getMessage()))
                        : cause);
    }
}
