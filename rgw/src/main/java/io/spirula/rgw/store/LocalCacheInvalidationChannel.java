package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;

/** Delivers cache invalidation notices within this process, for a store that no other gateway shares. */
public final class LocalCacheInvalidationChannel implements CacheInvalidationChannel {
    private final List<Consumer<Bytes>> receivers = new CopyOnWriteArrayList<>();

    @Override
    public Subscription subscribe(Consumer<Bytes> receiver) {
        receivers.add(receiver);
        receiver.accept(Bytes.EMPTY);
        return () -> true;
    }

    @Override
    public CompletableFuture<Void> send(Bytes notice) {
        receivers.forEach(receiver -> receiver.accept(notice));
        return CompletableFuture.allOf();
    }
}
