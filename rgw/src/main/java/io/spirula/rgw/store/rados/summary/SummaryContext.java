package io.spirula.rgw.store.rados.summary;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.Encoder;
import io.spirula.common.env.Reactor;
import io.spirula.rgw.stream.BackgroundTasks;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.random.RandomGenerator;

/**
 * The services that keep the summary of one table up to date.
 *
 * @param observer reads the shard that has a row
 * @param isClosed tells whether the store has been closed
 */
public record SummaryContext(
        String table,
        ShardDirectory directory,
        Function<Bytes, CompletableFuture<ShardSummary>> observer,
        Reactor reactor,
        RandomGenerator random,
        BackgroundTasks background,

        BooleanSupplier isClosed) {
    Instant now() {
        return reactor.clock().steadyNow();
    }

    Bytes uniqueName() {
        return new Encoder(Long.BYTES).u64(random.nextLong()).toBytes();
    }
}
