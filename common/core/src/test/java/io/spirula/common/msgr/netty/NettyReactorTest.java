package io.spirula.common.msgr.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.channel.ChannelHandler;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.channel.epoll.EpollServerSocketChannel;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests how a reactor divides its time between sockets and tasks. */
class NettyReactorTest {
    private static final int SOCKETS = 3 * NettyReactor.SOCKETS_PER_ITERATION;

    private final NettyReactor reactor = NettyReactor.start("sockets");
    private final CountDownLatch accepted = new CountDownLatch(SOCKETS);
    private final CountDownLatch ended = new CountDownLatch(SOCKETS);
    private final List<Socket> clients = new ArrayList<>();
    private int inFlight;
    private int mostInFlight;

    /** Begins a request for each read, and ends it in a task. */
    @ChannelHandler.Sharable
    private final class Requests extends SimpleChannelInboundHandler<ByteBuf> {
        @Override
        public void channelActive(ChannelHandlerContext context) {
            accepted.countDown();
        }

        @Override
        protected void channelRead0(ChannelHandlerContext context, ByteBuf request) {
            mostInFlight = Math.max(mostInFlight, ++inFlight);
            reactor.execute(() -> {
                inFlight--;
                ended.countDown();
            });
        }
    }

    @AfterEach
    void stop() throws IOException {
        for (Socket client : clients) {
            client.close();
        }
        reactor.close();
    }

    @Test
    void requestsEndBeforeAllReadySocketsAreRead() throws Exception {
        assumeTrue(reactor.usesEpoll(), "Java's selector returns all ready sockets");
        var address = (InetSocketAddress) new ServerBootstrap()
                .group(reactor.loop())
                .channel(EpollServerSocketChannel.class)
                .childHandler(new Requests())
                .bind(InetAddress.getLoopbackAddress(), 0)
                .sync()
                .channel()
                .localAddress();
        while (clients.size() < SOCKETS) {
            clients.add(new Socket(address.getAddress(), address.getPort()));
        }
        assertThat(accepted.await(1, TimeUnit.MINUTES)).isTrue();

        reactor.loop()
                .submit(() -> {
                    for (Socket client : clients) {
                        client.getOutputStream().write(1);
                    }
                    return true;
                })
                .sync();

        assertThat(ended.await(1, TimeUnit.MINUTES)).isTrue();
        assertThat(mostInFlight).isLessThanOrEqualTo(2 * NettyReactor.SOCKETS_PER_ITERATION);
    }
}
