package io.spirula.osd.op;

import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/**
 * A lock on one object with three modes: several readers, several writers whose changes are in flight, or one exclusive
 * holder. Waiting operations get the lock in the order in which they came. Ceph: RWState.
 */
public abstract sealed class ObjectLock permits ObjectContext {
    /** The mode in which the lock is held. */
    private enum Mode {
        /** Held by a read: sees only durable changes. */
        READ,
        /** Held by a write that does not read: may follow other changes that are not durable yet. */
        WRITE,
        /** Held by a write that also reads: excludes readers and other writers. */
        EXCLUSIVE
    }

    private record Waiter(Mode mode, Runnable granted) {}

    private @Nullable Mode held;
    private int holders;
    private final ArrayDeque<Waiter> waiters = new ArrayDeque<>(0);
    private boolean waking;
    private @Nullable Object closedBy;

    /**
     * Takes the lock and returns true if it is free; otherwise runs {@code granted} later, with the lock held.
     *
     * @param reads whether the operation reads the object
     * @param writes whether the operation is ordered with changes
     */
    public boolean acquire(boolean reads, boolean writes, Runnable granted) {
        Mode mode = !writes ? Mode.READ : reads ? Mode.EXCLUSIVE : Mode.WRITE;
        if (waiters.isEmpty() && compatible(mode)) {
            take(mode);
            return true;
        }
        waiters.add(new Waiter(mode, granted));
        return false;
    }

    public void release() {
        if (holders <= 0) {
            throw new IllegalStateException("the lock is not held");
        }
        if (--holders == 0) {
            held = null;
        }
        wake();
    }

    /**
     * Stops granting the lock to other operations, even in a compatible mode, until {@code holder} calls {@link #open}.
     * A write calls this while it waits for a disk read or for a plugin's approval, so that later operations cannot
     * overtake it.
     */
    public void close(Object holder) {
        closedBy = holder;
    }

    /** Resumes granting the lock after {@link #close}. Does nothing if {@code holder} did not close it. */
    public void open(Object holder) {
        if (closedBy == holder) {
            closedBy = null;
            wake();
        }
    }

    /** Returns whether a write that does not read would get the lock without waiting. */
    public boolean isWritable() {
        return waiters.isEmpty() && compatible(Mode.WRITE);
    }

    boolean isIdle() {
        return holders == 0 && waiters.isEmpty();
    }

    private void wake() {
        if (waking) {
            return; // a waiter that was just granted the lock has released it already: the loop below continues
        }
        waking = true;
        try {
            Waiter next = waiters.peek();
            while (next != null && compatible(next.mode)) {
                waiters.remove();
                take(next.mode);
                next.granted.run();
                next = waiters.peek();
            }
        } finally {
            waking = false;
        }
    }

    private void take(Mode mode) {
        held = mode;
        holders++;
    }

    private boolean compatible(Mode mode) {
        return closedBy == null && (held == null || held == mode && mode != Mode.EXCLUSIVE);
    }
}
