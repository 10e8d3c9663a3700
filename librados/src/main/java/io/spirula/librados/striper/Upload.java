package io.spirula.librados.striper;

import io.spirula.common.types.Errno;
import io.spirula.librados.CallSeries;
import io.spirula.librados.ClusterAccess;
import io.spirula.librados.HeldLock;
import io.spirula.librados.IoCtxRuntime;
import io.spirula.librados.RadosException;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.LongConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Replaces a striped object by a sequence of bytes. It holds the object's exclusive lock, and the object has no size
 * until all data is durable. The caller fills {@link #blocks}, and begins a step only when the previous one has ended;
 * only {@link #abort} may come earlier.
 */
final class Upload {
    private static final Logger LOG = LoggerFactory.getLogger(Upload.class);
    private static final long FIRST_RESERVATION_BYTES = 64 << 20;

    final WriteBehind blocks;

    /** Its future is for the upload's size. */
    final CallSeries<Long> series;

    /** The object for the steps that {@link #abort} withdraws, and for its own steps. */
    private final StripedParts parts;

    private final StripedParts forAbort;
    private final StripeLayout layout;
    private final LongConsumer progress;
    private CompletableFuture<?> step = StripedParts.nothing();
    private @Nullable HeldLock lock;
    private long reserved;
    private long reported = -1;

    Upload(StripedParts parts, LongConsumer progress) {
        series = new CallSeries<>(parts.io);
        this.parts = parts.in(series);
        forAbort = parts;
        this.progress = progress;
        layout = parts.striper.layout;
        blocks = new WriteBehind(layout, parts.striper.parallelism, IoCtxRuntime.uploadBuffers(parts.io));
    }

    /** Returns the error for a thread that has been interrupted between two steps. */
    RadosException interrupted() {
        RadosException error = RadosException.of(Errno.EINTR, "interrupted");
        return lock == null ? error : CallSeries.afterWrites(error);
    }

    /** Sends the buffered block. Completes when the next one may be sent. */
    CompletableFuture<Void> send() {
        return step(() -> send(blocks.take()));
    }

    private CompletableFuture<Void> send(WriteBehind.Block block) {
        int alignment = ClusterAccess.appendAlignment(parts.io);
        if (alignment != 0 && !layout.appendsAt(alignment)) {
            return CompletableFuture.failedFuture(RadosException.of(
                    Errno.EOPNOTSUPP,
                    layout + " does not suit pool '" + parts.io.poolName() + "', which only appends at multiples of "
                            + alignment + " bytes"));
        }
        CompletableFuture<Void> ready = lock == null ? lockAndThen(this::discard) : StripedParts.nothing();
        return ready.thenCompose(locked -> StripedParts.afterWrites(
                reserve(block.end()).thenCompose(v -> blocks.sent(block, parts.upload(block, held())))));
    }

    private CompletableFuture<Void> lockAndThen(Function<StripedHeader, CompletableFuture<Void>> next) {
        return parts.lockExclusive(true)
                .thenCompose(taken -> {
                    lock = taken;
                    return StripedParts.afterWrites(parts.anyHeader());
                })
                .thenCompose(next);
    }

    /** Removes the old data, and leaves an incomplete object with the new layout. */
    private CompletableFuture<Void> discard(StripedHeader old) {
        reserved = FIRST_RESERVATION_BYTES;
        return StripedParts.afterWrites(parts.empty(old, held())
                .thenCompose(v -> parts.store(new StripedHeader(layout, reserved, false), held())));
    }

    private CompletableFuture<Void> reserve(long end) {
        if (end <= reserved) {
            return StripedParts.nothing();
        }
        reserved = 2 * end;
        return parts.store(new StripedHeader(layout, reserved, false), held());
    }

    private HeldLock held() {
        return Objects.requireNonNull(lock);
    }

    /** Sends the last bytes, and completes the object. The future has its size. */
    CompletableFuture<Long> commit() {
        return step(() -> {
            WriteBehind.Block last = blocks.take();
            StripedHeader header = new StripedHeader(layout, last.end(), true);
            CompletableFuture<Void> stored = lock == null && header.parts() == 1
                    ? RadosCalls.recover(parts.create(last.data()), Errno.EEXIST, () -> replace(header, last))
                    : send(last)
                            .thenCompose(v -> StripedParts.afterWrites(
                                    blocks.drain().thenCompose(durable -> parts.store(header, held()))));
            return stored.thenCompose(v -> lock == null ? StripedParts.nothing() : StripedParts.release(lock))
                    .thenApply(v -> header.size());
        });
    }

    /** Replaces an object by one with a single part. That is atomic if the old object has a single part, too. */
    private CompletableFuture<Void> replace(StripedHeader header, WriteBehind.Block only) {
        return lockAndThen(old -> {
            WriteOperation replacement = header.encode(held().guardedWrite().writeFull(only.data()));
            return StripedParts.afterWrites(parts.empty(old, held())
                    .thenCompose(v -> StripedParts.done(parts.data.operate(parts.first, replacement))));
        });
    }

    /** Removes the object unless it is complete. Never fails: the caller reports the cause of the abort. */
    CompletableFuture<Void> abort() {
        series.withdraw();
        return StripedParts.settled(step).thenCompose(v -> blocks.settle()).thenCompose(v -> {
            blocks.discard();
            if (lock == null) {
                return StripedParts.nothing();
            }
            CompletableFuture<Void> removal =
                    StripedParts.under(CompletableFuture.completedFuture(lock), forAbort::removeIfIncomplete);
            return StripedParts.done(StripedParts.unless(Errno.ENOENT, StripedParts.unless(Errno.EINVAL, removal))
                    .handle((removed, error) -> {
                        if (error != null) {
                            LOG.warn(
                                    "the incomplete {} keeps its space until it is removed or replaced: {}",
                                    parts,
                                    error.toString());
                        }
                        return true;
                    }));
        });
    }

    /** Reports the bytes that are durable, unless they have been reported. */
    void report() {
        report(blocks.acknowledged());
    }

    void report(long bytes) {
        if (bytes > reported) {
            reported = bytes;
            progress.accept(bytes);
        }
    }

    private <T> CompletableFuture<T> step(Supplier<CompletableFuture<T>> start) {
        CompletableFuture<T> started = start.get();
        step = started;
        return started;
    }
}
