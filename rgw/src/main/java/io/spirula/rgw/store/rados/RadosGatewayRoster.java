package io.spirula.rgw.store.rados;

import io.spirula.common.encoding.Bytes;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Notification;
import io.spirula.librados.RadosException;
import io.spirula.librados.Watch;
import io.spirula.librados.WatchHandler;
import io.spirula.librados.WriteOperation;
import io.spirula.rgw.store.GatewayRoster;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Collectors;

/**
 * The groups of a cluster's gateways. The members of a group are the watchers of its object in the control pool, so the
 * OSD removes dead ones, and an unchanged group costs no write. Used on the reactor.
 */
final class RadosGatewayRoster implements GatewayRoster {
    /** The silence after which a gateway is no member any more. A shorter one would need more pings. */
    private static final Duration WATCH_TIMEOUT = Duration.ofSeconds(15);

    private final AsyncIoCtx io;
    private final RadosStoreContext context;
    private final long self;
    private final Map<String, CompletableFuture<Watch>> watches = new TreeMap<>();

    /** @param self the global id of the client */
    RadosGatewayRoster(AsyncIoCtx io, RadosStoreContext context, long self) {
        this.io = io;
        this.context = context;
        this.self = self;
    }

    @Override
    public CompletableFuture<Members> attend(String group) {
        Bytes object = Bytes.of("workers." + group);
        return context.call(() -> join(group, object)
                .thenCompose(x -> io.listWatchers(object))
                .thenApply(watchers -> new Members(
                        self,
                        watchers.stream()
                                .map(watcher -> watcher.client().number())
                                .filter(client -> client != self)
                                .collect(Collectors.toUnmodifiableSet())))
                .handle(RadosErrors::translate));
    }

    private CompletableFuture<Watch> join(String group, Bytes object) {
        CompletableFuture<Watch> known = watches.get(group);
        if (known != null && !known.isCompletedExceptionally()) {
            return known;
        }
        WatchHandler handler = new WatchHandler() {
            @Override
            public void notified(Notification notification) {}

            @Override
            public void lost(long cookie, RadosException why) {
                watches.remove(group);
            }
        };
        CompletableFuture<Watch> watch = io.operate(object, new WriteOperation().create(false))
                .thenCompose(x -> io.watch(object, handler, WATCH_TIMEOUT));
        watches.put(group, watch);
        return watch;
    }

    @Override
    public void leave(String group) {
        CompletableFuture<Watch> watch = watches.remove(group);
        if (watch != null && !watch.isCompletedExceptionally()) {
            context.resharder()
                    .background()
                    .start("leave work to the other gateways", () -> watch.thenCompose(Watch::closeAsync));
        }
    }

    void close() {
        List.copyOf(watches.keySet()).forEach(this::leave);
    }
}
