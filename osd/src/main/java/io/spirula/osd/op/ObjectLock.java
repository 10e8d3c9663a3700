package io.spirula.osd.op;

import java.util.ArrayList;
import java.util.List;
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

    /** The sequence number of the OSD's own operations, which wait at the end of the queue. */
    private static final long UNORDERED = 0;

    private record Waiter(Mode mode, long sequence, Runnable granted) {}

    private @Nullable Mode held;
    private int holders;
    private final List<Waiter> waiters = new ArrayList<>(0);
    private boolean waking;
    private @Nullable Object closedBy;

    /**
     * Takes the lock and returns true if it is free; otherwise runs {@code granted} later, with the lock held.
     *
     * @param reads whether the operation reads the object
     * @param writes whether the operation is ordered with changes
     */
    public boolean acquire(boolean reads, boolean writes, Runnable granted) {
        return acquire(reads, writes, UNORDERED, granted);
    }

    /**
     * Takes the lock for a client's request. A request that starts over goes ahead of the later ones that still wait.
     *
     * @param sequence the request's positive place in the order of its PG
     */
    public boolean acquire(boolean reads, boolean writes, long sequence, Runnable granted) {
        Mode mode = !writes ? Mode.READ : reads ? Mode.EXCLUSIVE : Mode.WRITE;
        int place = placeOf(sequence);
        if (place == 0 && compatible(mode)) {
            take(mode);
            return true;
        }
        waiters.add(place, new Waiter(mode, sequence, granted));
        return false;
    }

    private int placeOf(long sequence) {
        int place = waiters.size();
        for (int i = place - 1; sequence != UNORDERED && i >= 0; i--) {
            long other = waiters.get(i).sequence;
            if (other > sequence) {
                place = i;
            } else if (other != UNORDERED) {
                break;
            }
        }
        return place;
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
            while (!waiters.isEmpty() && compatible(waiters.getFirst().mode)) {
                Waiter next = waiters.removeFirst();
                take(next.mode);
                next.granted.run();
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
