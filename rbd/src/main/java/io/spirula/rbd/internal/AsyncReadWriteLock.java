package io.spirula.rbd.internal;

import io.spirula.common.env.Futures;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** A fair read-write lock that is granted through futures, so that threads and the reactor can both wait for it. */
final class AsyncReadWriteLock {
    private final ArrayDeque<Ticket> waiting = new ArrayDeque<>();
    private final Set<Ticket> holders = new LinkedHashSet<>();

    /** One request for the lock. Closing it releases the lock, or gives up waiting. */
    final class Ticket implements AutoCloseable {
        final CompletableFuture<Boolean> granted = new CompletableFuture<>();
        private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
        private boolean isExclusive;

        /** Turns an exclusive hold into a shared one, without admitting another exclusive holder in between. */
        void downgrade() {
            update(() -> isExclusive = false);
        }

        @Override
        public void close() {
            update(() -> {
                if (!holders.remove(this)) {
                    waiting.remove(this);
                }
            });
            closed.complete(true);
        }
    }

    Ticket request(boolean isExclusive) {
        Ticket ticket = new Ticket();
        ticket.isExclusive = isExclusive;
        update(() -> waiting.add(ticket));
        return ticket;
    }

    /** Returns a future that completes when all who hold the lock now have released it. */
    synchronized CompletableFuture<Void> holdersGone() {
        return Futures.all(holders.stream().map(holder -> holder.closed).toList());
    }

    private void update(Runnable change) {
        List<Ticket> admitted = new ArrayList<>();
        synchronized (this) {
            change.run();
            while (!waiting.isEmpty()
                    && (holders.isEmpty()
                            || !(waiting.element().isExclusive
                                    || holders.iterator().next().isExclusive))) {
                admitted.add(waiting.element());
                holders.add(waiting.remove());
            }
        }
        admitted.forEach(ticket -> ticket.granted.complete(true));
    }
}
