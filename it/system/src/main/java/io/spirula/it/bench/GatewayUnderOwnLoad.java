package io.spirula.it.bench;

import io.netty.bootstrap.Bootstrap;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInitializer;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollSocketChannel;
import io.netty.handler.codec.http.DefaultFullHttpRequest;
import io.netty.handler.codec.http.HttpClientCodec;
import io.netty.handler.codec.http.HttpMethod;
import io.netty.handler.codec.http.HttpObject;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponse;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.LastHttpContent;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.daemon.GatewayReactor;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.file.FileStore;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ThreadLocalRandom;

/**
 * A standalone gateway whose reactors also run its HTTP clients, so that each reactor needs exactly one processor. The
 * script {@code it/bench/gateway-reactors} starts it.
 */
public final class GatewayUnderOwnLoad {
    private static final int CONNECTIONS_PER_REACTOR = 16;

    private GatewayUnderOwnLoad() {}

    /**
     * Prints the port. Each line of the input then has a number of seconds, and names a file with the targets of GET
     * requests. The answer is the number of requests that succeeded in that time.
     *
     * <p>Arguments: the store's directory, the number of reactors, and the user's two keys.
     */
    public static void main(String[] args) throws IOException {
        NettyReactor main = NettyReactor.start("rgw");
        FileStore store = FileStore.open(Path.of(args[0]), main, true);
        List<GatewayReactor> reactors = new ArrayList<>(List.of(new GatewayReactor(main, store)));
        while (reactors.size() < Integer.parseInt(args[1])) {
            NettyReactor reactor = NettyReactor.start("rgw" + reactors.size());
            reactors.add(new GatewayReactor(reactor, store.on(reactor)));
        }
        GatewayServer gateway =
                GatewayServer.open(reactors, GatewaySettings.LOCAL).join();
        User user = new User("bench", "bench").withKey(new User.AccessKey(args[2], args[3], "", true));
        gateway.objects().users().replace(null, user).join();
        InetAddress host = InetAddress.ofLiteral("127.0.0.1");
        var address = new InetSocketAddress(host, gateway.listen(new InetSocketAddress(host, 0), null));
        System.out.println(address.getPort());
        BufferedReader orders = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
        for (String order = orders.readLine(); order != null; order = orders.readLine()) {
            String[] words = order.split(" ", 2);
            Duration time = Duration.ofSeconds(Long.parseLong(words[0]));
            System.out.println(load(reactors, address, Files.readAllLines(Path.of(words[1])), time));
        }
    }

    private static long load(
            List<GatewayReactor> reactors, InetSocketAddress address, List<String> targets, Duration time) {
        long endNanos = System.nanoTime() + time.toNanos();
        List<Client> clients = new ArrayList<>();
        for (int i = 0; i < CONNECTIONS_PER_REACTOR * reactors.size(); i++) {
            Client client = new Client("127.0.0.1:" + address.getPort(), targets, endNanos);
            clients.add(client);
            new Bootstrap()
                    .group(reactors.get(i % reactors.size()).reactor().loop())
                    .channel(EpollSocketChannel.class)
                    .handler(new ChannelInitializer<>() {
                        @Override
                        protected void initChannel(Channel channel) {
                            channel.pipeline().addLast(new HttpClientCodec(), client);
                        }
                    })
                    .connect(address)
                    .syncUninterruptibly();
        }
        return clients.stream().mapToLong(client -> client.result.join()).sum();
    }

    /** One connection, which sends the next request when it has received a response. */
    private static final class Client extends SimpleChannelInboundHandler<HttpObject> {
        private final String host;
        private final List<String> targets;
        private final long endNanos;
        private final CompletableFuture<Long> result = new CompletableFuture<>();
        private long answered;

        Client(String host, List<String> targets, long endNanos) {
            this.host = host;
            this.targets = targets;
            this.endNanos = endNanos;
        }

        @Override
        public void channelActive(ChannelHandlerContext context) {
            send(context);
        }

        private void send(ChannelHandlerContext context) {
            String target = targets.get(ThreadLocalRandom.current().nextInt(targets.size()));
            HttpRequest request = new DefaultFullHttpRequest(HttpVersion.HTTP_1_1, HttpMethod.GET, target);
            request.headers().set("Host", host);
            var _ = context.writeAndFlush(request, context.voidPromise());
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, HttpObject part) {
            if (part instanceof HttpResponse response && !response.status().equals(HttpResponseStatus.OK)) {
                throw new IllegalStateException("the gateway answers " + response.status());
            }
            if (!(part instanceof LastHttpContent)) {
                return;
            }
            if (System.nanoTime() - endNanos < 0) {
                answered++;
                send(context);
            } else {
                result.complete(answered);
                var _ = context.close();
            }
        }

        @Override
        public void channelInactive(ChannelHandlerContext context) {
            result.completeExceptionally(new IllegalStateException("the gateway has closed a connection"));
        }

        @Override
        public void exceptionCaught(ChannelHandlerContext context, Throwable cause) {
            result.completeExceptionally(cause);
            var _ = context.close();
        }
    }
}
