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
import io.spirula.rgw.store.StoreException;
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
 * <p>A watch is a lease on the cache. The OSD ends it {@link #WATCH_TIMEOUT} after the last ping has arrived, and the
 * gateway trusts its cache only for {@link #TRUST} after it has sent a ping that was answered. A notice counts as sent
 * when each watch has replied or ended. So every gateway has then received it or stopped using its cache, and a dead
 * one delays notices only for the rest of its lease.
 */
final class RadosCacheInvalidationChannel implements CacheInvalidationChannel {
    private static final Logger LOG = LoggerFactory.getLogger(RadosCacheInvalidationChannel.class);
    static final Bytes OBJECT = Bytes.of("notices");

    /** The shortest timeout that outlasts a pause of more than a second: librados pings at most once a second. */
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(3);

    private static final Duration TRUST = Duration.ofMillis(2500);

    /** The longest suspension of the host that goes unnoticed. With {@link #TRUST}, it stays below the timeout. */
    private static final long SUSPENSION_MS_MAX = 250;

    /** The time after which a notice fails, because a watch has neither replied nor ended. */
    private static final Duration NOTIFY_TIMEOUT = Duration.ofSeconds(30);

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

    private long clockOffsetMs() {
        return reactor.clock().now().toEpochMilli()
                - Math.floorDiv(reactor.clock().nanoTime(), 1_000_000);
    }

    /** A subscription to notices, which registers a new RADOS watch whenever the previous one is lost. */
    private final class RewatchingSubscription implements Subscription, WatchHandler {
        private final Consumer<Bytes> receiver;
        private volatile @Nullable Watch watch;
        private volatile boolean closed;

        /** The wall clock less the monotonic clock, at the last check. */
        private long clockOffsetMs = clockOffsetMs();

        /** The time on the monotonic clock at which the last suspension was noticed. */
        private long awakeSinceNanos = reactor.clock().nanoTime() - TRUST.toNanos();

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
                        && isTrusted(registered);
            } catch (RadosException e) { // The watch has just been lost.
                return false;
            }
        }

        /**
         * The monotonic clock stands still while the host is suspended, and only the wall clock is corrected
         * afterwards. So a ping from before a step of the wall clock proves nothing.
         */
        private boolean isTrusted(Watch registered) {
            long nowNanos = reactor.clock().nanoTime();
            long offsetMs = clockOffsetMs();
            if (offsetMs - clockOffsetMs > SUSPENSION_MS_MAX) {
                awakeSinceNanos = nowNanos;
            }
            clockOffsetMs = offsetMs;
            long ageNanos = registered.check().plusMillis(1).toNanos(); // The age is rounded down.
            return ageNanos < TRUST.toNanos() && ageNanos < nowNanos - awakeSinceNanos;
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
            if (error == null && !replies.missed().isEmpty()) {
                throw new StoreException(
                        "the gateway client." + replies.missed().getFirst().client()
                                + " has not confirmed the change, and may use the old value for a minute");
            }
            return null;
        });
    }

    void close() {
        watchers.forEach(RewatchingSubscription::close);
    }
}
