package io.spirula.librados;

import io.spirula.common.auth.Keyring;
import io.spirula.common.auth.UnknownKeyType;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.env.FutureWaiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.maps.OsdMap;
import io.spirula.common.message.mgr.MgrOpen;
import io.spirula.common.message.mon.LogEntry;
import io.spirula.common.message.op.ObjectOp;
import io.spirula.common.message.op.ObjectOpArgs;
import io.spirula.common.message.op.OsdOpCode;
import io.spirula.common.msgr.MessengerFactory;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.netty.NettyTransport;
import io.spirula.common.pg.stats.PoolStats;
import io.spirula.common.types.Errno;
import io.spirula.common.types.ObjectId;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;

/**
 * Gives Spirula's own programs and tests access to cluster maps, the cluster log and other internals of a client. This
 * class is not part of the public API and may change in any release.
 */
@SuppressWarnings("doclint:missing")
public final class RadosInternals {
    private static final Duration SERIES_TIMEOUT = Duration.ofDays(1);

    private RadosInternals() {}

    /**
     * Connects with an already parsed configuration.
     *
     * @throws RadosException if the client cannot connect
     * @throws io.spirula.common.config.ConfigException if the configuration is invalid
     */
    public static Rados connect(Config config) {
        return Rados.connect(config, null, null, List.of());
    }

    /**
     * Connects with a configuration that has been read already, on a reactor that is shared with the application. Must
     * not be called on that reactor.
     */
    public static Rados connect(Config config, RadosEnvironment environment) {
        return Rados.connect(config, environment, null, List.of());
    }

    public static RadosEnvironment environment(Reactor reactor, RandomGenerator random, MessengerFactory messengers) {
        return new RadosEnvironment(reactor, random, messengers);
    }

    /** Returns an environment whose blocking calls wait in {@code waiter}. */
    public static RadosEnvironment environment(
            Reactor reactor, RandomGenerator random, MessengerFactory messengers, FutureWaiter waiter) {
        return new RadosEnvironment(reactor, random, messengers, waiter);
    }

    /**
     * Returns an environment like {@link RadosEnvironment#on}, in which large reads return their data in
     * {@linkplain PooledBuffer pooled off-heap buffers} instead of heap arrays.
     */
    public static RadosEnvironment lendingEnvironment(NettyReactor reactor, DataBufferPool buffers) {
        return RadosEnvironment.on(reactor, buffers);
    }

    /**
     * Returns the keyring from the option {@code key}, else from the file {@code keyfile}, else from the first existing
     * file of {@code keyring}. The keyring is empty if there is no such source.
     *
     * @throws RadosException if the key cannot be read or is invalid
     */
    public static Keyring keyring(Config config) {
        try {
            return Keyring.configured(config);
        } catch (NoSuchFileException e) {
            throw RadosException.of(Errno.ENOENT, "no key file " + e.getFile());
        } catch (IOException e) {
            throw RadosException.of(Errno.EACCES, "can't read the key: " + e.getMessage(), e);
        } catch (UnknownKeyType e) {
            throw RadosException.of(Errno.EINVAL, String.valueOf(e.getMessage()), e);
        } catch (MalformedInput | IllegalArgumentException e) {
            throw RadosException.of(Errno.EINVAL, "not a key: " + e.getMessage(), e);
        }
    }

    /** Returns the newest OSD map that has arrived. */
    public static OsdMap osdMap(Rados rados) {
        return rados.client.osdMap();
    }

    /** Waits for an OSD map that is as new as the monitors' newest one now. */
    public static OsdMap latestOsdMap(Rados rados) {
        return rados.latestOsdMap();
    }

    public static CompletableFuture<OsdMap> latestOsdMap(AsyncRados rados) {
        return rados.latestOsdMap();
    }

    /**
     * Runs a write operation with additional OSD op flags.
     *
     * @param flags additional flags {@code OsdOp.FLAG_*}, such as FLAG_FULL_TRY
     */
    public static OperationResult operate(IoCtx io, Bytes object, WriteOperation operation, int flags) {
        return io.await(() -> io.async.operate(object, operation, flags));
    }

    /**
     * Runs a write operation with additional OSD op flags.
     *
     * @param flags additional flags {@code OsdOp.FLAG_*}, such as FLAG_FULL_TRY
     */
    public static CompletableFuture<OperationResult> operate(
            AsyncIoCtx io, Bytes object, WriteOperation operation, int flags) {
        return io.operate(object, operation, flags);
    }

    /** Returns the stripe width in bytes of an erasure-coded pool without overwrites, and 0 for any other pool. */
    public static int appendAlignment(IoCtx io) {
        return io.appendAlignment();
    }

    /**
     * Adds a step that sets an object's size as CephFS clients do: by an empty write with the truncate_size
     * {@code sizeBytes}. Unlike {@link WriteOperation#truncate}, this can also extend an empty object in an
     * erasure-coded pool without overwrites.
     */
    public static void announceTruncation(WriteOperation operation, long sizeBytes) {
        operation.add(new ObjectOp(
                OsdOpCode.WRITE, new ObjectOpArgs.Extent(0, 0, sizeBytes, Integer.MAX_VALUE), Bytes.EMPTY));
    }

    /** Adds a step like {@link WriteOperation#setXattr}, with a name that need not be UTF-8. */
    public static void setXattr(WriteOperation operation, Bytes name, Bytes value) {
        operation.add(ObjectOperation.xattr(OsdOpCode.SETXATTR, name, value, 0, 0));
    }

    /**
     * Returns the asynchronous calls of a pool, with futures that complete on the reactor. Libraries that block for
     * these futures need that, because all threads of the application's executor may be blocked in them.
     */
    public static AsyncIoCtx onReactor(IoCtx io) {
        return io.async;
    }

    /** A handler that runs on the client's reactor, whichever executor the application has. It must not block. */
    public interface ReactorWatchHandler extends WatchHandler {}

    /** Returns the client to which an I/O context belongs. */
    public static Rados rados(IoCtx io) {
        return new Rados(io.async.client);
    }

    public static Config config(IoCtx io) {
        return io.async.client.config;
    }

    public static Reactor reactor(IoCtx io) {
        return io.async.client.reactor;
    }

    public static RandomGenerator random(IoCtx io) {
        return io.async.client.random;
    }

    /** Returns a context with the same settings for another pool. Fails with ENOENT if that does not exist. */
    public static IoCtx inPool(IoCtx io, long pool) {
        return rados(io).ioCtx(pool).with(io.async.settings);
    }

    /**
     * Tells the two meanings of a reply's ENOENT apart, without blocking.
     *
     * @throws RadosException with ENODEV if not the object but its whole pool is missing
     */
    public static void requirePool(IoCtx io) {
        if (io.async.client.osdMap().pool(io.poolId()) == null) {
            throw RadosException.of(Errno.ENODEV, "pool '" + io.poolName() + "' has been deleted");
        }
    }

    /** Returns whether an I/O context reads from a snapshot. */
    public static boolean isAtSnapshot(IoCtx io) {
        return io.async.settings.snapshot() != ObjectId.HEAD;
    }

    /**
     * Returns an executor for the application's callbacks, which is that of the handlers of watches. It rejects no
     * task.
     */
    public static Executor handlers(IoCtx io) {
        return io.async.client.handlers;
    }

    /**
     * Starts a series of operations, each of which has its own timeout, and waits for its end. If the thread is
     * interrupted, the series continues.
     *
     * @throws RadosException if the series fails, or with EINTR
     */
    public static <T> T await(IoCtx io, Supplier<CompletableFuture<T>> series) {
        io.async.client.checkMayBlock();
        return io.async.client.awaitStarted(series.get().copy(), SERIES_TIMEOUT);
    }

    /**
     * A call of several steps, whose operations use {@link #io}. Once it has been given up, those that are unsent fail
     * with ECANCELED. Locks are still renewed and released.
     */
    public static final class Series<T> {
        public final IoCtx io;
        private final CallFuture<T> call;

        public Series(IoCtx base) {
            call = new CallFuture<>(base.async.client, null);
            io = new IoCtx(base.async.forStepsOf(call));
        }

        /** Returns the future for the application. Whoever completes it gives the series up. */
        public CompletableFuture<T> future() {
            return call;
        }

        /** Ends the series with an error of its own, as opposed to one of the caller. */
        public void fail(Throwable error) {
            call.failHere(error instanceof RadosException own ? call.ofWholeCall(own) : error);
        }

        /** Gives the series up, but leaves its future to the caller. */
        public void withdraw() {
            call.giveUp(Errno.ECANCELED);
        }

        /** Starts the steps, and waits for their end. An interrupt gives the series up. */
        public T await(Supplier<CompletableFuture<T>> steps, Consumer<T> releaseIfLate) {
            return call.client.await(
                    () -> {
                        call.releasing(releaseIfLate).follow(steps);
                        return call;
                    },
                    SERIES_TIMEOUT);
        }
    }

    /** Returns the buffers from which a socket can send the blocks of an upload without a copy. */
    public static DataBufferPool uploadBuffers(IoCtx io) {
        return reactor(io) instanceof NettyReactor ? NettyTransport.uploadBuffers() : DataBufferPool.NONE;
    }

    /** Returns an I/O context whose operations do not depend on the {@link Series} of another one. */
    public static AsyncIoCtx outsideOfSeries(AsyncIoCtx io) {
        return io.forStepsOf(null);
    }

    /** Starts asynchronous calls that must wait for the throttle even if the thread has been interrupted. */
    public static <T> T startDespiteInterrupt(Supplier<T> calls) {
        return RadosClient.despiteInterrupt(calls);
    }

    /**
     * Runs blocking calls that make one change together. If they are cut short, the error says that something may have
     * been written, because it only knows the last call.
     */
    public static <T> T inSteps(Supplier<T> calls) {
        if (isInterrupted()) {
            throw RadosException.of(Errno.EINTR, "interrupted");
        }
        try {
            return calls.get();
        } catch (RadosException e) {
            throw CallFuture.isCutShort(e) ? afterWrites(e) : e;
        }
    }

    /** Works like {@link #inSteps} for calls without a result. */
    public static void runInSteps(Runnable calls) {
        inSteps(() -> {
            calls.run();
            return true;
        });
    }

    /** Returns whether the calling thread has been interrupted. */
    public static boolean isInterrupted() {
        return RadosClient.isInterrupted();
    }

    /** Returns whether a client has no operation, watch, notification or lock left. Called on its reactor. */
    public static boolean isIdle(Rados rados) {
        return rados.client.isIdle();
    }

    /**
     * Waits for an event, and returns false if it has not happened within the timeout.
     *
     * @throws RadosException with EINTR
     */
    public static boolean awaitEvent(IoCtx io, CompletableFuture<?> event, Duration timeout) {
        return io.async.client.awaitEvent(event, timeout);
    }

    /** Works like {@link #await}, also on a thread that was interrupted before. The thread stays interrupted. */
    public static <T> T awaitCleanup(IoCtx io, Supplier<CompletableFuture<T>> series) {
        return RadosClient.despiteInterrupt(() -> await(io, series));
    }

    /** Runs blocking calls, also on a thread that was interrupted before. The thread stays interrupted. */
    public static void despiteInterrupt(Runnable calls) {
        RadosClient.despiteInterrupt(() -> {
            calls.run();
            return true;
        });
    }

    /** Returns the error of a call with several steps, whose earlier steps may have changed something. */
    public static RadosException afterWrites(Throwable failure) {
        return RadosException.of(failure).copy().written(true);
    }

    /** A page of an omap. Its keys and values share the memory of the whole reply. */
    public record OmapPairs(List<Map.Entry<Bytes, Bytes>> pairs, boolean more) {}

    /** Adds a step like {@link ReadOperation#omap}, whose result is cheaper because it has no lookup by key. */
    public static Step<OmapPairs> omapPairs(ReadOperation operation, Bytes after, Bytes prefix, int max) {
        return operation.omap(after, prefix, max, in -> {
            int count = in.count(2 * Integer.BYTES);
            List<Map.Entry<Bytes, Bytes>> pairs = new ArrayList<>(count);
            for (int i = 0; i < count; i++) {
                pairs.add(Map.entry(in.bytes(), in.bytes()));
            }
            return new OmapPairs(pairs, in.hasRemaining() && in.bool());
        });
    }

    /** Returns a pool's statistics, or zeros if they are unknown. */
    public static PoolStats statistics(PoolUsage usage, String pool) {
        return usage.pools.getOrDefault(pool, PoolStats.ZERO);
    }

    /**
     * Follows the cluster log for as long as the client is connected.
     *
     * @param level the lowest level: debug, info, sec, warn, error
     * @param line gets each line on the client's reactor and must not block
     */
    public static void watchLog(Rados rados, String level, Consumer<LogEntry> line) {
        rados.client.run(() -> rados.client.watchLog(level, line));
    }

    /**
     * Registers this client in the manager's service map under its global id, and reports its status. The entry remains
     * as long as this call is repeated every few seconds.
     */
    public static void reportService(Rados rados, String service, MgrOpen.Service state) {
        rados.client.run(() -> rados.client.reportService(service, state));
    }

    /** Returns the stored form of a position in a pool's listing, with which another process can continue it. */
    public static Bytes encodeCursor(ObjectCursor cursor) {
        return ObjectId.CODEC.toBytes(cursor.position);
    }

    /** Returns the position that {@link #encodeCursor} has stored. */
    public static ObjectCursor decodeCursor(Bytes stored) {
        return new ObjectCursor(ObjectId.CODEC.fromBytes(stored));
    }
}
