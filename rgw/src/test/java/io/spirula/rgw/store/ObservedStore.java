package io.spirula.rgw.store;

import java.lang.reflect.Proxy;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.stream.LongStream;

/** Gives one gateway access to a driver. It waits for each call, tracks the pieces, and can kill the gateway. */
public final class ObservedStore {
    public final GatewayStore store;

    /** The number of pieces that the gateway has written. */
    public int writes;

    /** The number of changes after which no call takes effect or returns. */
    public int changesUntilKill = Integer.MAX_VALUE;

    private final Set<String> pieces;

    /** @param pieces the names of the stored pieces, which this keeps up to date */
    public ObservedStore(GatewayStore driver, Set<String> pieces) {
        this.pieces = pieces;
        store = observe(GatewayStore.class, driver);
    }

    private <T> T observe(Class<T> type, T target) {
        return type.cast(Proxy.newProxyInstance(type.getClassLoader(), new Class<?>[] {type}, (_, method, args) -> {
            if (changesUntilKill == 0 && method.getReturnType() == CompletableFuture.class) {
                return new CompletableFuture<>();
            }
            changesUntilKill -= Set.of("commit", "write", "remove").contains(method.getName()) ? 1 : 0;
            if (type == BlobStore.class && method.getName().equals("write")) {
                pieces.add(args[0] + "." + args[1]);
                writes++;
            } else if (type == BlobStore.class && method.getName().equals("remove")) {
                LongStream.range((long) args[1], (long) args[2]).forEach(i -> pieces.remove(args[0] + "." + i));
            }
            Object result = method.invoke(target, args);
            return switch (result) {
                case CompletableFuture<?> call -> {
                    call.handle((_, _) -> true).join();
                    yield call;
                }
                case Table table -> observe(Table.class, table);
                case BlobStore blobs -> observe(BlobStore.class, blobs);
                case null, default -> result;
            };
        }));
    }
}
