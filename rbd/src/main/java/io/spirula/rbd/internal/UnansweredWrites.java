package io.spirula.rbd.internal;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.message.op.OsdOp;
import io.spirula.common.types.Errno;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.CallSeries;
import io.spirula.librados.RadosException;
import io.spirula.librados.RawOperations;
import io.spirula.librados.WriteOperation;
import io.spirula.librados.internal.RadosCalls;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * The objects whose writes have timed out, and may still be executed. They must not be executed after a snapshot, or
 * after the writes of the exclusive lock's next owner. Any thread may use this class.
 */
final class UnansweredWrites {
    private record Write(AsyncIoCtx io, long number) {}

    private final Map<Bytes, Write> objects = new LinkedHashMap<>();
    private long count;

    synchronized void add(AsyncIoCtx io, Bytes object) {
        objects.put(object, new Write(CallSeries.outsideOfSeries(io), ++count));
    }

    /** Sends a write, and remembers its object if it times out. */
    CompletableFuture<Void> send(AsyncIoCtx io, Bytes object, WriteOperation operation) {
        return CompletableFuture.allOf(io.operate(object, operation).whenComplete((result, error) -> {
            if (error != null
                    && RadosException.of(error).is(Errno.ETIMEDOUT)
                    && RadosException.of(error).mayHaveWritten()) {
                add(io, object);
            }
        }));
    }

    /** Sends each object a request that its OSD orders behind the writes. */
    CompletableFuture<Void> flush() {
        List<CompletableFuture<Void>> barriers = new ArrayList<>();
        copy().forEach((object, write) -> {
            CompletableFuture<?> barrier = RawOperations.operate(
                    write.io, object, new WriteOperation().assertExists(), OsdOp.FLAG_RWORDERED | OsdOp.FLAG_FULL_TRY);
            barriers.add(RadosCalls.ifAbsent(CompletableFuture.allOf(barrier), CompletableFuture::allOf)
                    .thenRun(() -> forget(object, write)));
        });
        return Futures.all(barriers);
    }

    private synchronized Map<Bytes, Write> copy() {
        return new LinkedHashMap<>(objects);
    }

    private synchronized void forget(Bytes object, Write write) {
        objects.remove(object, write);
    }
}
