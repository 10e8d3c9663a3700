package io.spirula.librados;

import io.spirula.common.config.Config;
import io.spirula.common.encoding.DataBufferPool;
import io.spirula.common.env.Reactor;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.msgr.netty.NettyTransport;
import io.spirula.common.types.ObjectId;
import java.util.concurrent.Executor;
import java.util.random.RandomGenerator;

/**
 * Exposes the threads and settings of a client to a library that is given only an {@link IoCtx}, such as rbd.
 *
 * <p>This class is not part of the public API, and may change in any release.
 *
 * @hidden
 */
@SuppressWarnings("doclint:missing")
public final class IoCtxRuntime {
    private IoCtxRuntime() {}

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

    /** Returns the buffers from which a socket can send the blocks of an upload without a copy. */
    public static DataBufferPool uploadBuffers(IoCtx io) {
        return reactor(io) instanceof NettyReactor ? NettyTransport.uploadBuffers() : DataBufferPool.NONE;
    }
}
