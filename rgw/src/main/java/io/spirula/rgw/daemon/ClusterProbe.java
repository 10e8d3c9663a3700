package io.spirula.rgw.daemon;

import io.spirula.common.command.Json;
import io.spirula.common.deployment.S3Pools;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.Errno;
import io.spirula.librados.ClusterAccess;
import io.spirula.rgw.storage.StoragePools;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.rgw.store.rados.RadosStore;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;

/** Tells whether the cluster behind a gateway can serve. */
public final class ClusterProbe {
    /** The time for which the manager's answer is used again, because anybody may ask. */
    private static final Duration ANSWER_LIFE = Duration.ofMillis(500);

    private final RadosStore store;
    private final StoragePools pools;
    private final String host;
    private CompletableFuture<Boolean> answer = CompletableFuture.completedFuture(false);
    private long askedNanos;

    /** Creates the probe for one reactor. */
    public ClusterProbe(RadosStore store, StoragePools pools, String host) {
        this.store = store;
        this.pools = pools;
        this.host = host;
        askedNanos = store.reactor().clock().nanoTime() - ANSWER_LIFE.toNanos();
    }

    /** Returns whether each object can be read. */
    public CompletableFuture<Boolean> isReadable() {
        return confirm(hasReadablePools());
    }

    /** Returns whether each object of the class STANDARD can be written. */
    public CompletableFuture<Boolean> isWritable() {
        return confirm(hasWritablePools());
    }

    /**
     * Confirms the verdict of the OSD map with a recent read of the gateway's settings. The map does not show that OSDs
     * serve nothing because they may have missed writes.
     */
    private CompletableFuture<Boolean> confirm(boolean hasOsds) {
        return hasOsds
                ? pools.recent().handle((placement, error) -> error == null)
                : CompletableFuture.completedFuture(false);
    }

    private boolean hasReadablePools() {
        return ClusterAccess.hasQuorum(store.client())
                && Stream.concat(Stream.of(S3Pools.META, S3Pools.INDEX, S3Pools.HANDOFF), dataPools())
                        .filter(pool -> store.osdMap().poolId(pool) >= 0)
                        .allMatch(pool -> store.availability(pool).isReadable());
    }

    private Stream<String> dataPools() {
        StorageClassPlacement placement = pools.placement();
        return Stream.of(
                        Stream.of(GatewayPools.ofPlace(placement.place("STANDARD"))),
                        placement.pools().values().stream(),
                        placement.sources().entrySet().stream()
                                .filter(source -> source.getValue() != StorageClassPlacement.SourceState.EMPTY)
                                .map(Map.Entry::getKey))
                .flatMap(some -> some);
    }

    private boolean hasWritablePools() {
        return ClusterAccess.hasQuorum(store.client())
                && !store.isReadOnly()
                && Stream.of(S3Pools.META, S3Pools.INDEX, GatewayPools.ofPlace(pools.placeForWrites("STANDARD")))
                        .allMatch(pool -> store.availability(pool).isWritable());
    }

    /** Returns whether clients can do without this gateway's machine. Without an answer, they cannot. */
    CompletableFuture<Boolean> mayStop() {
        long now = store.reactor().clock().nanoTime();
        if (answer.isDone() && now - askedNanos >= ANSWER_LIFE.toNanos()) {
            askedNanos = now;
            Json command = Json.object().put("prefix", "orch host ok-to-stop").put("hostname", host);
            answer = !hasWritablePools()
                    ? CompletableFuture.completedFuture(false)
                    : store.client()
                            .mgrCommand(Json.render(command, "json").utf8(), Bytes.EMPTY)
                            // A machine that the manager does not know has no daemon but this gateway.
                            .handle((result, error) -> error == null
                                    && (result.code() == 0 || result.code() == -Errno.ENOENT && hasNoOsd()));
        }
        return answer;
    }

    private boolean hasNoOsd() {
        return store.osdMap().crushMap().itemId(host) == null;
    }
}
