package io.spirula.simulator.run;

import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.store.BlobAttributes;
import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StoreRepair;
import io.spirula.rgw.store.Table;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the calls that a gateway makes to bucket indexes and blobs, and the longest chain of consecutive ones. */
final class RoundTripCounter {
    /** The changes of attributes and the removals of first pieces wait for this. */
    CompletableFuture<Void> gate = CompletableFuture.allOf();

    private int calls;
    private int dataWrites;
    private int longestChain;

    /** Returns the longest chain of the calls that have ended. */
    int roundTrips() {
        return longestChain;
    }

    int calls() {
        return calls;
    }

    /** Returns the number of calls that write a piece or change its attributes. */
    int dataWrites() {
        return dataWrites;
    }

    GatewayStore watch(GatewayStore store) {
        return watch(GatewayStore.class, store);
    }

    private <T> T watch(Class<T> type, T target) {
        InvocationHandler handler = (proxy, method, args) -> {
            dataWrites += method.getName().matches("write|(write|create|replace)Piece|changeAttributes") ? 1 : 0;
            Supplier<@Nullable Object> call = () -> {
                try {
                    return watchResult(method.invoke(target, args), args);
                } catch (InvocationTargetException e) {
                    throw (RuntimeException) Objects.requireNonNull(e.getCause());
                } catch (IllegalAccessException e) {
                    throw new LinkageError(method.getName(), e);
                }
            };
            return gate.isDone() || !method.getName().matches("changeAttributes|removeFirstPiece")
                    ? call.get()
                    : gate.thenCompose(_ -> (CompletableFuture<?>) Objects.requireNonNull(call.get()));
        };
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, handler));
    }

    private @Nullable Object watchResult(@Nullable Object result, Object[] args) {
        return switch (result) {
            case Table table when !args[0].equals(GatewayMetadata.ROOT) -> watch(Table.class, table);
            case BlobStore blobs -> watch(BlobStore.class, blobs);
            case BlobAttributes attributes -> watch(BlobAttributes.class, attributes);
            case Optional<?> value
            when value.orElse(null) instanceof StoreRepair repair -> Optional.of(watch(StoreRepair.class, repair));
            case CompletableFuture<?> call -> count(call);
            case null, default -> result;
        };
    }

    private CompletableFuture<?> count(CompletableFuture<?> call) {
        int position = longestChain + 1;
        calls++;
        return call.whenComplete((result, error) -> longestChain = Math.max(longestChain, position));
    }
}
