package io.spirula.testing;

import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.MemoryStore;
import io.spirula.rgw.store.StoreException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * An S3 gateway that runs in this process, keeps its objects in memory, and listens on a free port of the loopback
 * address.
 *
 * <pre>{@code
 * try (EmbeddedGateway gateway = EmbeddedGateway.inMemory()) {
 *     S3Endpoint s3 = gateway.endpoint();
 *     ...
 * }
 * }</pre>
 */
public final class EmbeddedGateway implements AutoCloseable {
    private static final long TIMEOUT_SECONDS = 30;
    private static final String USER = "test";

    private final NettyReactor reactor;
    private final GatewayStore store = new MemoryStore();
    private final GatewayServer gateway;
    private final S3Endpoint endpoint;

    private EmbeddedGateway(NettyReactor reactor) {
        this.reactor = reactor;
        gateway = await(GatewayServer.open(reactor, store, GatewaySettings.LOCAL));
        User.AccessKey key = new User.AccessKey("test-access-key", "test-secret-key", "", true);
        await(gateway.objects().users().replace(null, new User(USER, "Test").withKey(key)));
        try {
            int port = gateway.listen(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), null);
            endpoint = new S3Endpoint(URI.create("http://127.0.0.1:" + port), key.accessKey(), key.secretKey());
        } catch (IOException e) {
            throw new StoreException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Starts a gateway whose objects are in memory, and are gone when it is closed. */
    public static EmbeddedGateway inMemory() {
        NettyReactor reactor = NettyReactor.start("s3-gateway");
        try {
            return new EmbeddedGateway(reactor);
        } catch (RuntimeException e) {
            reactor.close();
            throw e;
        }
    }

    public S3Endpoint endpoint() {
        return endpoint;
    }

    @Override
    public void close() {
        gateway.close();
        store.close();
        reactor.close();
    }

    private static <T> T await(CompletableFuture<T> future) {
        try {
            return future.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new StoreException("interrupted", e);
        } catch (ExecutionException | TimeoutException e) {
            throw new StoreException("cannot start the gateway: " + e, e);
        }
    }
}
