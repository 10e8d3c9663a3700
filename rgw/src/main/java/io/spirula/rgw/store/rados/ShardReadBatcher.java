package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.types.Errno;
import io.spirula.librados.RadosException;
import io.spirula.rgw.store.StoreException;
import io.spirula.rgw.store.rados.omap.ShardOmapStore.ReadResult;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.function.Function;

/**
 * Joins the reads of one index shard that begin in the same iteration of the reactor into one operation. No read waits
 * for an earlier operation or shares its result, so each sees all writes that were complete when it began.
 */
final class ShardReadBatcher {
    /** The number of keys from which a batch takes no further read. */
    static final int FULL_KEYS = 32;

    private record Read(Collection<Bytes> keys, CompletableFuture<ReadResult> result) {}

    private final Executor reactor;
    private final Function<Collection<Bytes>, CompletableFuture<ReadResult>> shard;
    private final Queue<Read> waiting = new ArrayDeque<>(1);

    ShardReadBatcher(Executor reactor, Function<Collection<Bytes>, CompletableFuture<ReadResult>> shard) {
        this.reactor = reactor;
        this.shard = shard;
    }

    /** Reads keys atomically. The result may have further keys. */
    CompletableFuture<ReadResult> read(Collection<Bytes> keys) {
        Read read = new Read(keys, new CompletableFuture<>());
        waiting.add(read);
        if (waiting.size() == 1) {
            reactor.execute(this::sendAll);
        }
        return read.result;
    }

    private void sendAll() {
        while (!waiting.isEmpty()) {
            List<Read> batch = new ArrayList<>();
            Set<Bytes> keys = new LinkedHashSet<>();
            while (!waiting.isEmpty() && keys.size() < FULL_KEYS) {
                batch.add(waiting.remove());
                keys.addAll(batch.getLast().keys);
            }
            send(batch, keys);
        }
    }

    private void send(List<Read> batch, Collection<Bytes> keys) {
        Futures.whenDone(FutureFailures.attempt(() -> shard.apply(keys)), (found, error) -> {
            for (Read read : batch) {
                if (error == null) {
                    read.result.complete(found);
                } else if (batch.size() > 1 && dependsOnKeys(RadosErrors.of(error))) {
                    send(List.of(read), read.keys);
                } else {
                    read.result.completeExceptionally(error);
                }
            }
        });
    }

    /** Returns whether other keys, or fewer, may still be readable. */
    private static boolean dependsOnKeys(StoreException error) {
        return error instanceof StoreException.Damaged
                || error.getCause() instanceof RadosException cause && cause.errno() == Errno.EMSGSIZE;
    }
}
