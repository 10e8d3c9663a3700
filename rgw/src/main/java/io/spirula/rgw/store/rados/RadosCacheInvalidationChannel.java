package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.env.RetryBackoff;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Notification;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.WatchHandler;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.CacheInvalidationChannel;
import io.spirula.rgw.store.format.FormatRecord;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Sends cache invalidation notices between gateways with RADOS watch/notify on one object, which all gateways watch.
 *
 * <p>A notify waits for all watchers, except for those that have been silent for {@link #WATCH_TIMEOUT}. A gateway
 * stops trusting its cache before its watch can time out. So when a notify completes, every gateway has either received
 * the notice or stopped using its cache.
 */
final class RadosCacheInvalidationChannel implements CacheInvalidationChannel {
    private static final Logger LOG = LoggerFactory.getLogger(RadosCacheInvalidationChannel.class);
    static final Bytes OBJECT = Bytes.of("notices");
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(10);
    private static final Duration CURRENT = Duration.ofSeconds(8);
    /**
     * The timeout of a notify. It exceeds the watch timeout, so a notify waits for every gateway that still trusts its
     * cache.
     */
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(15);

    private static final RetryBackoff RETRY = RetryBackoff.constant(Duration.ofSeconds(2));

    private final AsyncIoCtx io;
    private final Reactor reactor;
    private final RandomGenerator random;
    private final BackgroundTasks background;
    private final List<RewatchingSubscription> watchers = new CopyOnWriteArrayList<>();

    RadosCacheInvalidationChannel(AsyncIoCtx io, Reactor reactor, RandomGenerator random, BackgroundTasks background) {
        this.background = background;
        this.io = io;
        this.reactor = reactor;
        this.random = random;
    }

    /** A subscription to notices, which registers a new RADOS watch whenever the previous one is lost. */
    private final class RewatchingSubscription implements Subscription, WatchHandler {
        private final Consumer<Bytes> receiver;
        private volatile @Nullable Watch watch;
        private volatile boolean closed;

        RewatchingSubscription(Consumer<Bytes> receiver) {
            this.receiver = receiver;
        }

        private void register() {
            if (closed) {
                return;
            }
            background.start(
                    "watch for changes by other gateways",
                    () -> io.operate(OBJECT, new WriteOperation().create(false))
                            .thenCompose(x -> io.watch(OBJECT, this, WATCH_TIMEOUT))
                            .whenComplete((registered, error) -> {
                                if (error != null) {
                                    reactor.schedule(RETRY.jittered(random), this::register);
                                } else if (closed) {
                                    endLater(registered);
                                } else {
                                    receiver.accept(Bytes.EMPTY); // It may have missed notices until now.
                                    watch = registered;
                                }
                            }));
        }

        private void endLater(Watch registered) {
            background.start("end the watch for changes by other gateways", registered::closeAsync);
        }

        @Override
        public void notified(Notification notification) {
            if (!notification.payload().equals(FormatRecord.QUESTION)) {
                receiver.accept(notification.payload());
            }
            notification.acknowledge(FormatRecord.REPLY);
        }

        @Override
        public void lost(long cookie, RadosException why) {
            watch = null;
            reactor.schedule(RETRY.jittered(random), this::register);
        }

        @Override
        public boolean isCurrent() {
            Watch registered = watch;
            try {
                return registered != null
                        && reactor.isCurrent() // off the reactor, the check would block
                        && registered.check().compareTo(CURRENT) < 0;
            } catch (RadosException e) { // The watch has just been lost.
                return false;
            }
        }

        void close() {
            closed = true;
            Watch registered = watch;
            watch = null;
            if (registered != null) {
                end(registered);
            }
        }

        /** Unregisters the watch, so that later notifies do not wait for its timeout. */
        private void end(Watch registered) {
            if (reactor.isCurrent()) {
                endLater(registered);
                return;
            }
            try {
                registered.close();
            } catch (RadosException e) {
                LOG.debug("the watch for changes by other gateways ends by itself: {}", e.getMessage());
            }
        }
    }

    @Override
    public Subscription subscribe(Consumer<Bytes> receiver) {
        RewatchingSubscription watcher = new RewatchingSubscription(receiver);
        watchers.add(watcher);
        watcher.register();
        return watcher;
    }

    @Override
    public CompletableFuture<Void> send(Bytes notice) {
        return io.notify(OBJECT, notice, NOTIFY_TIMEOUT).handle((replies, error) -> {
            if (error != null && RadosErrors.errno(error) != Errno.ENOENT) { // No gateway has ever watched.
                throw RadosErrors.of(error);
            }
            return null;
        });
    }

    void close() {
        watchers.forEach(RewatchingSubscription::close);
    }
}
