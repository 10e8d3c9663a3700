package io.spirula.librados.call;

import static java.util.Objects.requireNonNull;

import io.spirula.librados.objecter.OperationTarget;
import java.util.HashMap;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.Map;
import java.util.SequencedSet;
import java.util.Set;

/**
 * Limits the number and the bytes of a client's operations in flight. Thread-safe. Ceph: objecter_inflight_ops,
 * objecter_inflight_op_bytes.
 *
 * <p>Operations that can be blocked together wait in one queue: those of one pool and {@link Kind}. Each queue has a
 * share that it may use even if others hold the whole limit. Operations on one object start in the order of their
 * calls, whatever their queues.
 */
public final class InFlightOpThrottle {
    /** The size of a read of a whole object, which counts like the recent ones of its queue. */
    public static final long UNKNOWN_SIZE = -1;

    /** The limit matters for callers on the reactor, which are not blocked. */
    public static final int MAX_WAITING = 1 << 16;

    private static final int SHARES = 8;
    private static final long USUAL_OBJECT_BYTES = 4 << 20;

    public enum Kind {
        /** A write that waits while its pool is full. */
        WRITE,
        WRITE_DESPITE_FULL,
        READ,
        /** A read whose data counts until the application's executor has taken it. */
        READ_FOR_EXECUTOR,
        /** The renewal of a lock, which neither waits nor counts. */
        EXEMPT
    }

    private record QueueId(long pool, Kind kind) {}

    private static final class Usage {
        int ops;
        long bytes;

        boolean hasRoom(long moreBytes, int maxOps, long maxBytes) {
            return ops < maxOps && bytes + moreBytes <= maxBytes;
        }
    }

    private static final class OpQueue {
        final Usage usage = new Usage();

        /** The waiting operations that are the first ones of their objects. */
        final SequencedSet<Permit> ready = new LinkedHashSet<>();

        int waiting;
        long objectBytes = USUAL_OBJECT_BYTES;
    }

    private final int maxOps;
    private final int maxBytes;
    private final Usage total = new Usage();
    private final Map<QueueId, OpQueue> queues = new HashMap<>();
    private final Set<OpQueue> backlogged = new LinkedHashSet<>();
    private final Map<OperationTarget, SequencedSet<Permit>> waitingByObject = new LinkedHashMap<>();

    public InFlightOpThrottle(int maxOps, int maxBytes) {
        this.maxOps = maxOps;
        this.maxBytes = maxBytes;
    }

    /** Returns a permit that has not been requested yet. */
    public synchronized Permit permit(OperationTarget object, Kind kind, long sizeBytes) {
        return new Permit(
                object, kind, sizeBytes, queues.computeIfAbsent(new QueueId(object.pool(), kind), id -> new OpQueue()));
    }

    /** Returns whether no operation holds or awaits a permit. */
    public synchronized boolean isIdle() {
        return total.ops == 0 && total.bytes == 0 && waitingByObject.isEmpty();
    }

    /** The answer to the request for a permit. */
    public enum Admission {
        GRANTED,
        /** The operation waits, but its caller need not, because it may be the thread that has to make room. */
        QUEUED,
        CALLER_WAITS,
        REFUSED
    }

    /** The claim of one operation. */
    public final class Permit {
        private final OperationTarget object;
        private final Kind kind;
        private final long sizeBytes;
        private final OpQueue queue;
        private final Usage held = new Usage();
        private Runnable start = () -> {};
        private boolean isWaiting;

        /** Whether a callback waits for this read, which therefore must not wait for the executor. */
        private boolean isUrgent;

        private Permit(OperationTarget object, Kind kind, long sizeBytes, OpQueue queue) {
            this.object = object;
            this.kind = kind;
            this.sizeBytes = sizeBytes;
            this.queue = queue;
        }

        /** @param granted runs with the throttle's lock, now or later, so it must only queue the operation */
        public Admission request(Runnable granted) {
            synchronized (InFlightOpThrottle.this) {
                start = granted;
                boolean isFirst = waitingByObject.isEmpty() || !waitingByObject.containsKey(object);
                if (kind == Kind.EXEMPT || isFirst && queue.ready.isEmpty() && take()) {
                    granted.run();
                    return Admission.GRANTED;
                }
                if (queue.waiting == MAX_WAITING) {
                    return Admission.REFUSED;
                }
                isWaiting = true;
                queue.waiting++;
                waitingByObject
                        .computeIfAbsent(object, key -> new LinkedHashSet<>())
                        .add(this);
                if (isFirst) {
                    becomeReady();
                }
                boolean isInCallback = CallbackExecutor.isInCallback();
                if (kind == Kind.READ_FOR_EXECUTOR) {
                    return isInCallback || queue.waiting <= Math.min(maxOps, MAX_WAITING / 2)
                            ? Admission.QUEUED
                            : Admission.CALLER_WAITS;
                }
                if (isInCallback) {
                    hurryEarlierReads();
                }
                return Admission.CALLER_WAITS;
            }
        }

        private void hurryEarlierReads() {
            SequencedSet<Permit> ofObject = requireNonNull(waitingByObject.get(object));
            ofObject.forEach(earlier -> earlier.isUrgent = earlier.kind == Kind.READ_FOR_EXECUTOR);
            ofObject.getFirst().becomeReady();
            admit();
        }

        private void becomeReady() {
            if (isUrgent) {
                queue.ready.addFirst(this);
            } else {
                queue.ready.add(this);
            }
            backlogged.add(queue);
        }

        private boolean take() {
            long bytes = sizeBytes == UNKNOWN_SIZE ? queue.objectBytes : sizeBytes;
            boolean fits = isUrgent
                    || queue.usage.ops == 0 && queue.usage.bytes == 0
                    || total.hasRoom(bytes, maxOps, maxBytes)
                    || queue.usage.hasRoom(bytes, maxOps / SHARES, maxBytes / SHARES);
            if (fits) {
                hold(1, bytes);
            }
            return fits;
        }

        private void hold(int ops, long bytes) {
            total.ops += ops - held.ops;
            total.bytes += bytes - held.bytes;
            queue.usage.ops += ops - held.ops;
            queue.usage.bytes += bytes - held.bytes;
            held.ops = ops;
            held.bytes = bytes;
        }

        private void stopWaiting() {
            isWaiting = false;
            queue.waiting--;
            queue.ready.remove(this);
            if (queue.ready.isEmpty()) {
                backlogged.remove(queue);
            }
            SequencedSet<Permit> ofObject = requireNonNull(waitingByObject.get(object));
            ofObject.remove(this);
            if (ofObject.isEmpty()) {
                waitingByObject.remove(object);
            } else {
                ofObject.getFirst().becomeReady();
            }
        }

        /** Ends the operation. The data of a {@link Kind#READ_FOR_EXECUTOR} counts until {@link #release}. */
        public void answered(long receivedBytes) {
            synchronized (InFlightOpThrottle.this) {
                if (sizeBytes == UNKNOWN_SIZE) {
                    queue.objectBytes = Math.max(receivedBytes, queue.objectBytes * 7 / 8);
                }
                hold(0, kind == Kind.READ_FOR_EXECUTOR ? receivedBytes : 0);
                admit();
            }
        }

        /** Gives back what the operation holds, or ends its wait. May be repeated. */
        public void release() {
            synchronized (InFlightOpThrottle.this) {
                if (isWaiting) {
                    stopWaiting();
                }
                hold(0, 0);
                admit();
            }
        }
    }

    /** Starts the operations that fit. The queues take turns. */
    private void admit() {
        Iterator<OpQueue> turns = backlogged.iterator();
        while (turns.hasNext()) {
            Permit next = turns.next().ready.getFirst();
            if (next.take()) {
                backlogged.remove(next.queue);
                backlogged.add(next.queue);
                next.stopWaiting();
                next.start.run();
                turns = backlogged.iterator();
            }
        }
    }

    /** Starts all waiting operations, so that they find the client closed. */
    public synchronized void close() {
        while (!backlogged.isEmpty()) {
            Permit permit = backlogged.iterator().next().ready.getFirst();
            permit.stopWaiting();
            permit.start.run();
        }
    }
}
