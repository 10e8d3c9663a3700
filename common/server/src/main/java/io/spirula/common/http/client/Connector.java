package io.spirula.common.http.client;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static java.util.concurrent.CompletableFuture.failedFuture;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.ssl.SslHandler;
import io.netty.util.NetUtil;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import java.io.IOException;
import java.net.ConnectException;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import javax.net.ssl.SNIHostName;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/** Opens connections. It resolves a name once, and connects to exactly the addresses that it has checked. */
final class Connector {
    private static final Duration TIMEOUT = Duration.ofSeconds(10);

    /** The time after which the next address is tried beside those that have not answered, as in RFC 8305. */
    private static final Duration HEAD_START = Duration.ofMillis(250);

    private static final int LOOKUPS_MAX = 256;
    private static final int ADDRESSES_MAX = 32;
    private static final int CONTEXTS_MAX = 128;

    /** Finds the addresses of a name. May block. */
    interface Resolver {
        InetAddress[] resolve(String host) throws UnknownHostException;
    }

    private record Route(
            List<InetAddress> addresses, @Nullable SSLContext tls) {}

    private final Resolver resolver;

    /** Requests share a lookup, so a name server that hangs holds one thread for each origin. */
    private final Map<Origin, CompletableFuture<Route>> lookups = new ConcurrentHashMap<>();

    private final Map<ClientTls, SSLContext> contexts = Collections.synchronizedMap(new LruMap<>(CONTEXTS_MAX));

    Connector(Resolver resolver) {
        this.resolver = resolver;
    }

    /** Connects on a reactor. Whoever completes the future first ends the attempts. */
    CompletableFuture<Channel> connect(NettyReactor reactor, Origin origin, HttpCall.AddressCheck check) {
        CompletableFuture<Channel> result = new CompletableFuture<>();
        var timer = reactor.schedule(
                TIMEOUT, () -> result.completeExceptionally(new ConnectException("no connection in time")));
        var unusedEnd = result.whenComplete((channel, error) -> timer.cancel());
        var unusedRace = lookUp(origin)
                .thenAcceptAsync(route -> new Race(reactor, origin, route, result).start(check), reactor)
                .exceptionally(error -> {
                    result.completeExceptionally(error);
                    return null;
                });
        return result;
    }

    private CompletableFuture<Route> lookUp(Origin origin) {
        InetAddress literal = NetUtil.createInetAddressFromIpAddressString(origin.host());
        if (literal instanceof Inet4Address && origin.tls() == null) {
            return completedFuture(new Route(List.of(literal), null));
        }
        if (lookups.size() >= LOOKUPS_MAX) {
            return failedFuture(new ConnectException("too many host names are being looked up"));
        }
        CompletableFuture<Route> own = new CompletableFuture<>();
        CompletableFuture<Route> shared = lookups.putIfAbsent(origin, own);
        if (shared != null) {
            return shared;
        }
        // A slow name server would pin the carrier of a virtual thread.
        Thread.ofPlatform().name("http-lookup").daemon().start(() -> {
            Route route = null;
            Exception failure = null;
            try {
                route = route(origin);
            } catch (UnknownHostException e) {
                failure = new ConnectException("unknown host " + origin.host());
                failure.initCause(e);
            } catch (GeneralSecurityException | IOException | RuntimeException e) {
                failure = new IOException("cannot read the trusted certificates: " + e.getMessage(), e);
            } finally {
                lookups.remove(origin);
            }
            FutureFailures.settle(own, route, failure);
        });
        return own;
    }

    private Route route(Origin origin) throws GeneralSecurityException, IOException {
        List<InetAddress> addresses = new ArrayList<>();
        for (InetAddress found : resolver.resolve(origin.host())) {
            // A socket would connect ::ffff:127.0.0.1 to the IPv4 address. Other addresses keep their scope.
            addresses.add(InetAddress.getByAddress(found.getAddress()) instanceof Inet4Address mapped ? mapped : found);
        }
        ClientTls tls = origin.tls();
        SSLContext context = contexts.get(tls);
        if (tls != null && (context == null || tls.equals(ClientTls.SYSTEM))) { // A program may replace Java's.
            context = tls.context();
            contexts.put(tls, context);
        }
        return new Route(addresses, context);
    }

    /** The attempts to reach the addresses of one name. The first connection wins. */
    private static final class Race {
        private final NettyReactor reactor;
        private final Origin origin;
        private final Route route;
        private final CompletableFuture<Channel> result;
        private final List<InetAddress> allowed = new ArrayList<>();
        private int started;
        private int failed;

        Race(NettyReactor reactor, Origin origin, Route route, CompletableFuture<Channel> result) {
            this.reactor = reactor;
            this.origin = origin;
            this.route = route;
            this.result = result;
        }

        void start(HttpCall.AddressCheck check) {
            List<IOException> refusals = new ArrayList<>();
            route.addresses.stream().limit(ADDRESSES_MAX).forEach(address -> {
                try {
                    check.check(address);
                    allowed.add(address);
                } catch (IOException e) {
                    refusals.add(e);
                }
            });
            if (allowed.isEmpty()) {
                result.completeExceptionally(refusals.getFirst());
            }
            attempt(0);
        }

        private void attempt(int index) {
            if (result.isDone() || index != started || index == allowed.size()) {
                return;
            }
            started++;
            var timer = reactor.schedule(HEAD_START, () -> attempt(index + 1));
            ChannelFuture connecting = new Bootstrap()
                    .group(reactor.loop())
                    .channel(reactor.usesEpoll() ? EpollSocketChannel.class : NioSocketChannel.class)
                    // After a close, the kernel must not deliver the rest of a request that is about to be repeated.
                    .option(ChannelOption.SO_LINGER, 0)
                    // A server's refusal can still be read after a write has failed.
                    .option(ChannelOption.AUTO_CLOSE, false)
                    .handler(new ChannelInboundHandlerAdapter())
                    .connect(new InetSocketAddress(allowed.get(index), origin.port()));
            Channel channel = connecting.channel();
            var unusedFuture = result.whenComplete((winner, error) -> {
                timer.cancel();
                if (!channel.equals(winner) && channel.isRegistered()) {
                    ClientConnection.close(channel);
                }
            });
            connecting.addListener(outcome -> {
                if (outcome.isSuccess()) {
                    secure(channel);
                } else if (++failed < allowed.size()) {
                    attempt(index + 1);
                } else {
                    String reason = String.valueOf(outcome.cause().getMessage());
                    result.completeExceptionally(
                            new ConnectException(reason.replaceAll("^.*failed[^:]*: |: [^ ]*/[^ ]*$", "")));
                }
            });
        }

        private void secure(Channel channel) {
            try {
                if (route.tls != null) {
                    SSLEngine engine =
                            route.tls.createSSLEngine(origin.host().replaceAll("[\\[\\]]", ""), origin.port());
                    engine.setUseClientMode(true);
                    SSLParameters parameters = engine.getSSLParameters();
                    if (Objects.requireNonNull(origin.tls()).checksHostName()) {
                        parameters.setEndpointIdentificationAlgorithm("HTTPS");
                    }
                    if (origin.host()
                            .matches("(?i)[a-z]([a-z0-9-]{0,61}[a-z0-9])?")) { // The JDK sends only names with dots.
                        parameters.setServerNames(List.of(new SNIHostName(origin.host())));
                    }
                    engine.setSSLParameters(parameters);
                    SslHandler handler = new SslHandler(engine);
                    handler.setHandshakeTimeoutMillis(0); // The request has its own limits.
                    channel.pipeline().addLast(handler);
                }
                result.complete(channel);
            } catch (RuntimeException e) {
                result.completeExceptionally(new IOException("TLS has failed: " + e.getMessage(), e));
            }
        }
    }
}
