package io.spirula.librados.objecter;

import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.monclient.MonClientException;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/** The futures that wait for OSD maps. Used on the reactor. */
public final class OsdMapWaiters {
    private record Waiter(int epoch, CompletableFuture<OsdMap> done, Reactor.Timer deadline) {}

    private final Reactor reactor;
    private final List<Waiter> waiters = new ArrayList<>();

    OsdMapWaiters(Reactor reactor) {
        this.reactor = reactor;
    }

    /** Returns a future that completes with a map of at least {@code epoch}, or fails with a TimeoutException. */
    public CompletableFuture<OsdMap> await(@Nullable OsdMap current, int epoch, Duration timeout) {
        CompletableFuture<OsdMap> done = new CompletableFuture<>();
        if (current != null && current.epoch() >= epoch) {
            done.complete(current);
            return done;
        }
        Reactor.Timer deadline = reactor.schedule(timeout, () -> {
            waiters.removeIf(w -> w.done == done);
            done.completeExceptionally(new TimeoutException("no OSD map of epoch " + epoch + " came within "
                    + timeout.toMillis() / 1000.0 + " s; ours is "
                    + (current == null ? "none" : Integer.toString(current.epoch()))));
        });
        waiters.add(new Waiter(epoch, done, deadline));
        return done;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    void reached(OsdMap map) {
        for (Waiter waiter : List.copyOf(waiters)) {
            if (map.epoch() >= waiter.epoch) {
                waiters.remove(waiter);
                waiter.deadline.cancel();
                waiter.done.complete(map);
            }
        }
    }

    void close() {
        fail(new MonClientException(Errno.ESHUTDOWN, "the client is closed"));
    }

    void fail(Exception why) {
        List<Waiter> all = List.copyOf(waiters);
        waiters.clear();
        for (Waiter waiter : all) {
            waiter.deadline.cancel();
            waiter.done.completeExceptionally(why);
        }
    }
}
