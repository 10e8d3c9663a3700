package io.spirula.librados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.op.WatchNotify;
import io.spirula.common.types.Errno;
import io.spirula.librados.call.ClientFuture;
import io.spirula.librados.call.WatchEventQueue;
import io.spirula.librados.objecter.ObjectWatch;
import io.spirula.librados.objecter.Operation;
import io.spirula.librados.objecter.OperationTarget;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * A watch on an object, until it is closed or {@link WatchHandler#lost} is called. It survives failures of OSDs and
 * broken connections.
 */
public final class Watch implements AutoCloseable {
    private final RadosClient client;
    private final Object what;
    private final WatchHandler handler;
    private final Duration timeout;
    private final WatchEventQueue deliveries;
    private final ObjectWatch core;
    private final CompletableFuture<RadosException> lost;
    private volatile @Nullable RadosException ended;
    final CompletableFuture<Watch> registered = new CompletableFuture<>();

    /** Begins to register the watch. Called on the reactor. */
    Watch(AsyncIoCtx io, OperationTarget.OfObject object, Object what, Duration watchTimeout, WatchHandler handler) {
        this.what = what;
        this.handler = handler;
        client = io.client;
        timeout = io.timeout();
        lost = new ClientFuture<>(client);
        deliveries = new WatchEventQueue(
                handler instanceof IoCtxRuntime.ReactorWatchHandler ? client::runOrReject : client.handlers);
        int seconds = Math.clamp(watchTimeout.toSeconds(), 0, Integer.MAX_VALUE);
        core = client.objecter.lingers().watch(object, seconds, timeout, io.settings.fullTry(), new WatchListener());
    }

    private final class WatchListener implements ObjectWatch.Listener {
        @Override
        public void registered() {
            registered.complete(Watch.this);
        }

        @Override
        public void failed(int errno, String reason) {
            deliveries.close();
            registered.completeExceptionally(client.lingerException(errno, reason));
        }

        @Override
        public void notified(WatchNotify message) {
            var notification = new Notification(message, Watch.this::acknowledge);
            deliveries.add(() -> {
                handler.notified(notification);
                notification.handled();
            });
        }

        @Override
        public void lost(int errno, String reason) {
            RadosException why = client.lingerException(errno, what + ": the watch was lost");
            ended = why;
            long cookie = cookie();
            deliveries.end(() -> handler.lost(cookie, why));
            client.reportLoss(lost, why);
        }
    }

    /** Ends a watch whose caller has given up. */
    void withdraw() {
        deliveries.close();
        client.run(core::withdraw);
    }

    /**
     * Returns a future that completes when the watch is lost, with the reason that {@link WatchHandler#lost} gets. The
     * future does not complete if the watch is closed before.
     *
     * @return a future of the reason
     */
    public CompletableFuture<RadosException> lost() {
        return lost.copy();
    }

    private void acknowledge(long notification, Bytes reply) {
        client.run(() -> core.acknowledge(notification, reply));
    }

    /**
     * {@return the watch's cookie} Together with {@link Rados#instanceId} it identifies the watch in
     * {@link IoCtx#listWatchers}.
     */
    public long cookie() {
        return core.cookie();
    }

    /**
     * {@return the time since the OSD last confirmed the watch, like {@code rados_watch_check}} May be called on the
     * client's reactor, too.
     *
     * @throws RadosException if the watch has ended
     */
    public Duration check() {
        RadosException why = ended;
        if (why != null) {
            throw why.copy();
        }
        long age = client.reactor.isCurrent()
                ? core.ageMillis()
                : client.await(
                        () -> client.call(
                                new CallFuture<Long>(client, null),
                                call -> CompletableFuture.completedFuture(core.ageMillis())),
                        timeout);
        if (age < 0) {
            throw RadosException.of((int) -age, "watch " + cookie());
        }
        return Duration.ofMillis(age);
    }

    /**
     * Ends the watch. A notification that is being delivered may still reach the handler; afterwards it gets no other.
     * Ceph: rados_aio_unwatch.
     *
     * @return a future that completes when that is done
     */
    public CompletableFuture<Void> closeAsync() {
        deliveries.close();
        CompletableFuture<Void> done = new CompletableFuture<>();
        return client.release(() -> {
            core.end(Operation.Listener.of(
                    reply -> {
                        if (reply.result() < 0 && reply.result() != -Errno.ENOENT) {
                            done.completeExceptionally(RadosException.ofOsd(-reply.result(), "ending a watch"));
                        } else {
                            done.complete(null); // an object's watches end with the object
                        }
                    },
                    (errno, reason) -> done.completeExceptionally(RadosException.of(errno, reason))));
            return done;
        });
    }

    @Override
    public void close() {
        client.awaitRelease(this::closeAsync, timeout);
    }
}
