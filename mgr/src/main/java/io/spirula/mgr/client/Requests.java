package io.spirula.mgr.client;

import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Ways to make requests to a cluster. All methods throw RadosException. */
public final class Requests {
    private Requests() {}

    /** Returns the result of a request, or null if it fails with ENOENT. */
    public static <T> @Nullable T orNull(Supplier<T> request) {
        return unless(Errno.ENOENT, request);
    }

    /** Returns the result of a request, or null if it fails with an errno. */
    public static <T> @Nullable T unless(int errno, Supplier<@Nullable T> request) {
        try {
            return request.get();
        } catch (RadosException e) {
            if (e.is(errno)) {
                return null;
            }
            throw e;
        }
    }

    /** Runs a request for which ENOENT means that nothing is left to do. */
    public static void ifExists(Runnable request) {
        orNull(() -> {
            request.run();
            return true;
        });
    }

    /** Waits for a request, which has its own deadline. */
    public static <T> T await(CompletableFuture<T> request) {
        try {
            return request.join();
        } catch (CompletionException e) {
            throw RadosException.of(e);
        }
    }
}
