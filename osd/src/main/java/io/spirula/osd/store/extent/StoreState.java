package io.spirula.osd.store.extent;

/** Tells whether an {@link ExtentStore} still works. Its parts ask before they go on with delayed work. */
final class StoreState {
    private final boolean isReadOnly;
    private boolean hasFailed;
    private boolean isClosed;

    StoreState(boolean isReadOnly) {
        this.isReadOnly = isReadOnly;
    }

    boolean isReadOnly() {
        return isReadOnly;
    }

    boolean hasFailed() {
        return hasFailed;
    }

    boolean isClosed() {
        return isClosed;
    }

    boolean isWritable() {
        return !isClosed && !hasFailed && !isReadOnly;
    }

    void markFailed() {
        hasFailed = true;
    }

    void markClosed() {
        isClosed = true;
    }
}
