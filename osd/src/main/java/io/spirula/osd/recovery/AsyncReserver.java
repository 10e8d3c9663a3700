package io.spirula.osd.recovery;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;

/**
 * A limited number of reservations, granted by priority, and in the order of requests among equals. A request with a
 * higher priority preempts the reservation with the lowest one. Ceph: AsyncReserver.
 *
 * @param <T> the holder of a reservation; each has at most one
 */
public final class AsyncReserver<T extends Comparable<T>> {
    /**
     * An item that has or awaits a reservation.
     *
     * @param preempted notifies the holder that its reservation was preempted; null if it may not be
     */
    public record Entry<T>(
            T item,
            int priority,
            Runnable granted,
            @Nullable Runnable preempted) {}

    private final Executor later;

    /** The requests in the order of their arrival. */
    private final Map<T, Entry<T>> queued = new LinkedHashMap<>();

    private final TreeMap<T, Entry<T>> held = new TreeMap<>();

    /** The preempted reservations whose holders are not notified yet. */
    private final List<Entry<T>> unannounced = new ArrayList<>();

    private int maxAllowed;

    /**
     * Creates a reserver with no reservations granted.
     *
     * @param later runs the callbacks, never within a call of this class
     * @param maxAllowed the maximum number of concurrent reservations
     */
    public AsyncReserver(Executor later, int maxAllowed) {
        this.later = later;
        this.maxAllowed = maxAllowed;
    }

    /** Changes the maximum number of concurrent reservations, and grants or preempts reservations accordingly. */
    public void maxAllowed(int reservations) {
        maxAllowed = reservations;
        settle();
    }

    /**
     * Requests a reservation. {@code granted} runs once the item has it.
     *
     * @throws IllegalStateException if the item has or awaits one already
     */
    public void request(T item, int priority, Runnable granted, @Nullable Runnable preempted) {
        if (queued.containsKey(item) || held.containsKey(item)) {
            throw new IllegalStateException(item + " has or awaits a reservation already");
        }
        queued.put(item, new Entry<>(item, priority, granted, preempted));
        settle();
    }

    /** Changes the priority of an item that has or awaits a reservation. Does nothing for others. */
    public void update(T item, int priority) {
        Entry<T> waiting = queued.remove(item);
        Entry<T> holder = held.get(item);
        if (waiting != null) {
            queued.put(item, new Entry<>(item, priority, waiting.granted, waiting.preempted));
        } else if (holder != null) {
            held.put(item, new Entry<>(item, priority, holder.granted, holder.preempted));
        }
        settle();
    }

    /** Releases a reservation or withdraws its request. Neither callback runs afterwards. */
    public void cancel(T item) {
        queued.remove(item);
        held.remove(item);
        unannounced.removeIf(r -> r.item.equals(item));
        settle();
    }

    private void settle() {
        Entry<T> least = leastOfHeld();
        while (least != null && held.size() > maxAllowed) {
            preempt(least);
            least = leastOfHeld();
        }
        for (Entry<T> next : waiting()) {
            least = leastOfHeld();
            if (held.size() >= maxAllowed && least != null && least.priority < next.priority) {
                preempt(least);
            }
            if (held.size() >= maxAllowed) {
                return;
            }
            queued.remove(next.item);
            held.put(next.item, next);
            Runnable granted = next.granted;
            later.execute(() -> {
                Entry<T> now = held.get(next.item);
                if (now != null && now.granted == granted) {
                    granted.run();
                }
            });
        }
    }

    private @Nullable Entry<T> leastOfHeld() {
        Entry<T> least = null;
        for (Entry<T> r : held.values()) {
            least = r.preempted != null && (least == null || r.priority < least.priority) ? r : least;
        }
        return least;
    }

    private void preempt(Entry<T> r) {
        held.remove(r.item);
        Runnable preempted = r.preempted;
        if (preempted != null) {
            unannounced.add(r);
            later.execute(() -> {
                if (unannounced.remove(r)) {
                    preempted.run();
                }
            });
        }
    }

    public int maxAllowed() {
        return maxAllowed;
    }

    /** Returns the items that have a reservation. */
    public List<Entry<T>> held() {
        return List.copyOf(held.values());
    }

    /** Returns the waiting items, in the order in which they will get a reservation. */
    public List<Entry<T>> waiting() {
        return queued.values().stream()
                .sorted(Comparator.comparing(Entry::priority, Comparator.reverseOrder()))
                .toList();
    }
}
