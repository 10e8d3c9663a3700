package io.spirula.rgw.replication.send;

import static java.util.concurrent.CompletableFuture.completedFuture;

import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.CompletableFuture;

/**
 * Limits the keys in flight to one target, and so their memory and connections. Buckets get slots in the order in which
 * they ask. Each bucket waits for one key at a time, which bounds the queue.
 */
final class TransferSlots {
    private static final int UNITS = 32;
    private static final int LARGEST_WEIGHT = 8;
    private static final long BYTES_PER_UNIT = 1 << 20;

    /** The size from which a key may hold its slots for long. Such keys never get all of them. */
    private static final long HUGE_BYTES = 64 << 20;

    private static final int MAX_HUGE = UNITS / LARGEST_WEIGHT - 1;

    private record Waiter(int weight, CompletableFuture<Boolean> turn) {}

    private final Deque<Waiter> waiting = new ArrayDeque<>();
    private int free = UNITS;
    private int huge;
    private boolean isGranting;

    /** Waits for the slots of a key with this much to send. Returns false at once if it has to come back later. */
    CompletableFuture<Boolean> acquire(long bytes) {
        if (isHuge(bytes)) {
            if (huge == MAX_HUGE) {
                return completedFuture(false);
            }
            huge++;
        }
        Waiter waiter = new Waiter(weight(bytes), new CompletableFuture<>());
        waiting.add(waiter);
        grant();
        return waiter.turn;
    }

    void release(long bytes) {
        huge -= isHuge(bytes) ? 1 : 0;
        free += weight(bytes);
        grant();
    }

    private void grant() {
        if (isGranting) {
            return;
        }
        isGranting = true;
        while (!waiting.isEmpty() && waiting.getFirst().weight <= free) {
            Waiter next = waiting.remove();
            free -= next.weight;
            next.turn.complete(true);
        }
        isGranting = false;
    }

    static boolean isHuge(long bytes) {
        return bytes >= HUGE_BYTES;
    }

    private static int weight(long bytes) {
        return Math.clamp(bytes / BYTES_PER_UNIT, 1, LARGEST_WEIGHT);
    }
}
