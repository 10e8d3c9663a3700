package io.spirula.rgw.http;

import static java.util.Objects.requireNonNull;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelFuture;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.ChannelOption;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.channel.socket.nio.NioSocketChannel;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpDecoderConfig;
import io.netty.handler.ssl.SslHandler;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.env.Futures;
import io.spirula.common.http.client.TrustedAuthorities;
import io.spirula.common.http.client.UrlAuthority;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.store.LruMap;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.replication.ReplicationTarget;
import io.spirula.rgw.replication.send.TargetException;
import io.spirula.rgw.replication.send.TargetTransport;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.UnknownHostException;
import java.security.GeneralSecurityException;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLParameters;
import org.jspecify.annotations.Nullable;

/**
 * Sends requests to replication targets over HTTP/1.1, and keeps connections open for further ones. The JDK's clients
 * cannot do that job: they change header values that are not ASCII, and one of them has no timeout for writes.
 */
public final class HttpTargetTransport implements TargetTransport, AutoCloseable {
    private static final Duration CONNECT_TIMEOUT = Duration.ofSeconds(10);
    private static final int MAX_HEADER_BYTES = 64 << 10;

    private final NettyReactor reactor;

    /** The connections without a request, by their server, the most recently used one last. */
    private final Map<Server, Deque<TargetConnection>> idle = new HashMap<>();

    private final Set<Channel> open = new HashSet<>();
    private final Map<String, SSLContext> contexts = new LruMap<>(ReplicationTarget.MAX_COUNT);
    private boolean closed;

    private record Server(String url, String authorities) {}

    /** The results of the steps before a connection that may block. */
    private record Route(InetAddress[] addresses, @Nullable SSLContext tls) {}

    /** Creates a transport that must be called on this reactor. */
    public HttpTargetTransport(NettyReactor reactor) {
        this.reactor = reactor;
    }

    @Override
    public CompletableFuture<Reply> send(ReplicationTarget target, Call call) {
        Server server = new Server(target.url(), target.authorities());
        URI url = URI.create(target.url());
        Deque<TargetConnection> pool = idle.getOrDefault(server, new ArrayDeque<>());
        pool.removeIf(connection -> !connection.isOpen());
        TargetConnection known = pool.pollLast();
        if (pool.isEmpty()) {
            idle.remove(server);
        }
        CompletableFuture<Reply> reply = known == null
                ? connect(target).thenCompose(connection -> exchange(server, url, connection, call))
                : exchange(server, url, known, call)
                        .exceptionallyCompose(error ->
                                // The server may have closed the idle connection. Only a read is safe to repeat.
                                call.method().equals("HEAD") && !known.hasTimedOut()
                                        ? connect(target)
                                                .thenCompose(connection -> exchange(server, url, connection, call))
                                        : CompletableFuture.failedFuture(error));
        return reply.whenComplete((x, error) -> call.body().close());
    }

    private CompletableFuture<Reply> exchange(Server server, URI url, TargetConnection connection, Call call) {
        return connection.exchange(AwsRequestSigner.host(url), call).thenApply(reply -> {
            if (connection.isOpen()) {
                idle.computeIfAbsent(server, x -> new ArrayDeque<>()).add(connection);
            }
            return reply;
        });
    }

    private CompletableFuture<TargetConnection> connect(ReplicationTarget target) {
        UrlAuthority authority =
                requireNonNull(UrlAuthority.parse(URI.create(target.url()).getRawAuthority()));
        int port = authority.portOr(target.usesTls() ? 443 : 80);
        SSLContext known = contexts.get(target.authorities());
        return CompletableFuture.supplyAsync(() -> route(target, authority.host(), known), Thread::startVirtualThread)
                .completeOnTimeout(new Route(new InetAddress[0], known), CONNECT_TIMEOUT.toSeconds(), TimeUnit.SECONDS)
                .whenCompleteAsync((route, error) -> {}, reactor)
                .thenCompose(route -> {
                    if (route.addresses.length == 0) {
                        throw new TargetException("cannot find the address of " + authority.host());
                    }
                    Optional.ofNullable(route.tls).ifPresent(context -> contexts.put(target.authorities(), context));
                    return connect(route, 0, authority.host(), port);
                });
    }

    private static Route route(ReplicationTarget target, String host, @Nullable SSLContext known) {
        try {
            return new Route(
                    InetAddress.getAllByName(host),
                    !target.usesTls() ? null : known != null ? known : context(target.authorities()));
        } catch (UnknownHostException e) {
            return new Route(new InetAddress[0], null);
        } catch (GeneralSecurityException | IOException e) {
            throw new TargetException("cannot read the target's certificate authorities: " + e.getMessage());
        }
    }

    private static SSLContext context(String authorities) throws GeneralSecurityException, IOException {
        if (authorities.isEmpty()) {
            return SSLContext.getDefault();
        }
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, TrustedAuthorities.of(authorities), null);
        return context;
    }

    /** Connects to one of a host's addresses, and to the following ones if that fails. */
    private CompletableFuture<TargetConnection> connect(Route route, int index, String host, int port) {
        if (closed) {
            throw new TargetException("the gateway is closed");
        }
        TargetConnection connection = new TargetConnection(reactor);
        ChannelFuture connecting = new Bootstrap()
                .group(reactor.loop())
                .channel(reactor.usesEpoll() ? EpollSocketChannel.class : NioSocketChannel.class)
                .option(ChannelOption.CONNECT_TIMEOUT_MILLIS, (int) CONNECT_TIMEOUT.toMillis())
                // After a close, the kernel must not deliver the rest of a request that is about to be repeated.
                .option(ChannelOption.SO_LINGER, 0)
                .handler(new ChannelInitializer<>() {
                    @Override
                    protected void initChannel(Channel channel) {
                        if (route.tls != null) {
                            channel.pipeline().addLast(new SslHandler(engine(route.tls, host, port)));
                        }
                        var limits = new HttpDecoderConfig()
                                .setMaxHeaderSize(MAX_HEADER_BYTES)
                                .setMaxChunkSize(MAX_HEADER_BYTES);
                        channel.pipeline().addLast(new HttpClientCodec(limits, false, false), connection);
                    }
                })
                .connect(new InetSocketAddress(route.addresses[index], port));
        Channel channel = connecting.channel();
        open.add(channel);
        channel.closeFuture().addListener(x -> open.remove(channel));
        CompletableFuture<TargetConnection> connected = new CompletableFuture<>();
        connecting.addListener(result -> FutureFailures.settle(connected, connection, result.cause()));
        return connected.exceptionallyCompose(error -> {
            if (index + 1 < route.addresses.length) {
                return connect(route, index + 1, host, port);
            }
            throw new TargetException(
                    "cannot connect to the target: " + Futures.cause(error).getMessage());
        });
    }

    private static SSLEngine engine(SSLContext context, String host, int port) {
        SSLEngine engine = context.createSSLEngine(host.replaceAll("[\\[\\]]", ""), port);
        engine.setUseClientMode(true);
        SSLParameters parameters = engine.getSSLParameters();
        parameters.setEndpointIdentificationAlgorithm("HTTPS");
        engine.setSSLParameters(parameters);
        return engine;
    }

    /** Closes all connections, which fails their requests. Any thread may call this. */
    @Override
    public void close() {
        reactor.execute(() -> {
            closed = true;
            List.copyOf(open).forEach(TargetConnection::close);
        });
    }
}
