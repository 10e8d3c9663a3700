package io.spirula.rgw.store;

import io.spirula.common.env.Clock;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;

/**
 * One reactor's view of the current {@link StorageClassPlacement}. All reactors of a gateway share the last reading.
 *
 * <p>A write of object data counts only if, after its end, a reading younger than {@link #DURATION} shows that its pool
 * is open. So a listing that begins that long after a pool was closed finds all data that objects can ever have there,
 * however long a gateway has paused.
 */
public final class PlacementLease {
    /** The time for which a reading is trusted, from its start. */
    public static final Duration DURATION = Duration.ofSeconds(15);

    /** The time between a gateway's calls of {@link #renew}. */
    public static final Duration RENEWAL = Duration.ofSeconds(5);

    private record Reading(StorageClassPlacement placement, long startNanos) {}

    private final Clock clock;
    private final Supplier<CompletableFuture<StorageClassPlacement>> read;
    private volatile Reading last;
    private final PlacementLease shared;

    /** Creates the first view, with a placement whose read has begun at {@code startNanos} of the clock. */
    public PlacementLease(
            Clock clock,
            Supplier<CompletableFuture<StorageClassPlacement>> read,
            StorageClassPlacement first,
            long startNanos) {
        this.clock = clock;
        this.read = read;
        last = new Reading(first, startNanos);
        shared = this;
    }

    /** Creates the view of a further reactor, on which the futures of {@code read} complete. */
    public PlacementLease(PlacementLease first, Supplier<CompletableFuture<StorageClassPlacement>> read) {
        this.clock = first.clock;
        this.read = read;
        last = first.last;
        shared = first;
    }

    /** Returns the placement as it was last read. */
    public StorageClassPlacement current() {
        return shared.last.placement;
    }

    /** Reads the placement from the store. */
    public CompletableFuture<StorageClassPlacement> renew() {
        long startNanos = clock.nanoTime();
        return read.get().thenApply(placement -> shared.keepNewer(new Reading(placement, startNanos)));
    }

    private synchronized StorageClassPlacement keepNewer(Reading next) {
        if (next.startNanos - last.startNanos >= 0) {
            last = next;
        }
        return last.placement;
    }

    /** Returns a placement that is younger than {@link #DURATION}. Reads the store only if the lease has expired. */
    public CompletableFuture<StorageClassPlacement> recent() {
        Reading known = shared.last;
        return clock.nanoTime() - known.startNanos < DURATION.toNanos()
                ? CompletableFuture.completedFuture(known.placement)
                : renew();
    }

    /** Returns whether data that is in a pool now may be used. */
    public CompletableFuture<Boolean> isOpen(String pool) {
        return recent().thenApply(placement -> !placement.isClosed(pool));
    }

    /** Fails with a {@link StoreException} unless a pool {@link #isOpen}. */
    public CompletableFuture<Void> requireOpen(String pool) {
        return isOpen(pool).thenAccept(isOpen -> {
            if (!isOpen) {
                throw new StoreException.Unavailable("the data of the pool '" + pool + "' has moved to another pool");
            }
        });
    }
}
