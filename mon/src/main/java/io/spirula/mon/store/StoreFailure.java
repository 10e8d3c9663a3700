package io.spirula.mon.store;

import org.jspecify.annotations.Nullable;

/** Thrown if a store cannot be used. The message is one line that tells the user what to do. */
public sealed class StoreFailure extends RuntimeException {
    public StoreFailure(String message) {
        super(message);
    }

    public StoreFailure(String message, @Nullable Throwable cause) {
        super(message, cause);
    }

    /** The store belongs to a monitor that the cluster no longer has. */
    public static final class Removed extends StoreFailure {
        public Removed(String message) {
            super(message);
        }
    }
}
