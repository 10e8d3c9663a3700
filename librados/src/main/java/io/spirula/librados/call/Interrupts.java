package io.spirula.librados.call;

import java.util.function.Supplier;

/** Suspends an interrupt during the cleanup after a call, which would otherwise fail with EINTR, too. */
public final class Interrupts {
    private Interrupts() {}

    /** Returns whether the calling thread has been interrupted. */
    public static boolean isInterrupted() {
        return Thread.currentThread().isInterrupted();
    }

    /** Runs calls that may block, also on a thread that was interrupted before. The thread stays interrupted. */
    public static <T> T callDespite(Supplier<T> calls) {
        boolean wasInterrupted = Thread.interrupted();
        try {
            return calls.get();
        } finally {
            if (wasInterrupted) {
                Thread.currentThread().interrupt();
            }
        }
    }

    /** Works like {@link #callDespite} for calls without a result. */
    public static void runDespite(Runnable calls) {
        callDespite(() -> {
            calls.run();
            return true;
        });
    }
}
