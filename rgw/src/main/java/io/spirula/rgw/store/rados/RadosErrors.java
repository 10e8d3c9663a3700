package io.spirula.rgw.store.rados;

import io.spirula.common.env.Futures;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.rgw.store.StoreException;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Translates RADOS errors to {@link StoreException}s. */
final class RadosErrors {
    private RadosErrors() {}

    /** Returns a handler for a failed call: it continues with {@code next} if the object does not exist. */
    static <T> Function<Throwable, CompletableFuture<T>> ifMissing(Supplier<CompletableFuture<T>> next) {
        return error -> {
            StoreException failure = of(error);
            return failure instanceof StoreException.TableOrBlobNotFound
                    ? next.get()
                    : CompletableFuture.failedFuture(failure);
        };
    }

    /** Returns a handler like {@link #ifMissing} that also continues if the object cannot be read. */
    static <T> Function<Throwable, CompletableFuture<T>> ifMissingOrDamaged(Supplier<CompletableFuture<T>> next) {
        return error -> of(error) instanceof StoreException.Damaged
                ? next.get()
                : ifMissing(next).apply(error);
    }

    static int errno(Throwable error) {
        return Futures.cause(error) instanceof RadosException e ? e.errno() : 0;
    }

    /**
     * Returns true if a RADOS operation has succeeded, and false if it has failed with the errno {@code refusal}.
     * Throws any other error as a {@link StoreException}.
     */
    static boolean succeeded(@Nullable Throwable error, int refusal) {
        if (error != null && errno(error) != refusal) {
            throw of(error);
        }
        return error == null;
    }

    /** Returns the result of an operation of the cluster, or throws its translated error. */
    static <T> T translate(T result, @Nullable Throwable error) {
        if (error != null) {
            throw of(error);
        }
        return result;
    }

    static StoreException of(Throwable error) {
        Throwable cause = Futures.cause(error);
        if (cause instanceof StoreException e) {
            return e;
        }
        RadosException e = RadosException.of(cause);
        String message = String.valueOf(e.getMessage());
        return switch (e.errno()) {
            case Errno.ENOENT -> new StoreException.TableOrBlobNotFound(message);
            case Errno.EIO -> new StoreException.Damaged(message);
            case Errno.ENOSPC, Errno.EDQUOT -> new StoreException.Full(message);
            case Errno.ENXIO -> new StoreException.Unavailable(message);
            default -> new StoreException(message, e);
        };
    }
}
