package io.spirula.common.msgr.netty;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.netty.bootstrap.Bootstrap;
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.EventLoopGroup;
import io.netty.channel.MultiThreadIoEventLoopGroup;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.channel.local.LocalAddress;
import io.netty.channel.local.LocalChannel;
import io.netty.channel.local.LocalIoHandler;
import io.netty.channel.local.LocalServerChannel;
import io.netty.channel.unix.Errors;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.encoding.PooledBuffer;
import io.spirula.common.encoding.ScatteredBytes;
import io.spirula.common.msgr.Transport;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.NotYetConnectedException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

class NettyLinkTest {
    private final List<Throwable> mistakes = new ArrayList<>();
    private final List<String> ends = new ArrayList<>();
    private final BlockingQueue<String> events = new LinkedBlockingQueue<>();
    private final NettyReactor reactor = NettyReactor.start("link", mistakes::add);

    private final Transport.LinkHandler handler = new Transport.LinkHandler() {
        @Override
        public void connected(Transport.ByteStreamConnection link) {}

        @Override
        public void received(Transport.ByteSource source) {}

        @Override
        public void writable() {
            events.add("writable");
        }

        @Override
        public void closed(String reason, boolean refused) {
            ends.add(reason);
        }
    };

    @AfterEach
    void stop() {
        reactor.close();
    }

    private void meet(Throwable failure) {
        EmbeddedChannel channel = new EmbeddedChannel(new NettyLink(reactor, handler));
        channel.pipeline().fireExceptionCaught(failure);
        assertThat(ends).hasSize(1);
        assertThat(channel.isOpen()).isFalse();
    }

    static List<Throwable> ofTheNetwork() {
        return List.of(new IOException("Connection reset by peer"), new NotYetConnectedException());
    }

    @ParameterizedTest
    @MethodSource("ofTheNetwork")
    void whatTheNetworkDoesEndsTheLinkAlone(Throwable failure) {
        meet(failure);
        assertThat(mistakes).isEmpty();
    }

    @Test
    void anErrorOfEpollEndsTheLinkAlone() {
        assumeTrue(reactor.usesEpoll());
        meet(new UncheckedIOException(new Errors.NativeIoException("epoll_ctl", Errors.ERRNO_ENOENT_NEGATIVE)));
        assertThat(mistakes).isEmpty();
    }

    @Test
    void unreadBytesDoNotStayInTheBufferThatAllSocketsShare() {
        NettyLink link = new NettyLink(reactor, handler);
        EmbeddedChannel channel = new EmbeddedChannel(link);
        ByteBuf common = Unpooled.wrappedBuffer(new byte[2]);
        for (int i = 1; i <= 3; i++) {
            channel.writeInbound(common.retain().clear().writeByte(i).writeByte(-i));
            assertThat(common.refCnt()).isOne();
        }
        byte[] all = new byte[link.available()];
        link.read(all, 0, all.length);
        assertThat(all).containsExactly(1, -1, 2, -2, 3, -3);
        channel.finishAndReleaseAll();
    }

    @Test
    void aMistakeOfOursIsToldToTheReactorsOwner() {
        IllegalStateException mistake = new IllegalStateException("nobody thought of that");
        meet(mistake);
        assertThat(mistakes).containsExactly(mistake);
    }

    @Test
    void theHandlerIsNotAskedForAFrameWhileItWritesOne() throws InterruptedException {
        // Unlike a socket, an embedded channel would run deferred tasks during a flush.
        EventLoopGroup loop = new MultiThreadIoEventLoopGroup(1, LocalIoHandler.newFactory());
        try {
            Channel server = new ServerBootstrap()
                    .group(loop)
                    .channel(LocalServerChannel.class)
                    .childHandler(new ChannelInboundHandlerAdapter())
                    .bind(LocalAddress.ANY)
                    .sync()
                    .channel();
            NettyLink link = new NettyLink(reactor, handler);
            new Bootstrap()
                    .group(loop)
                    .channel(LocalChannel.class)
                    .handler(link)
                    .connect(server.localAddress())
                    .sync();

            loop.execute(() -> {
                link.shrinkSendBuffer();
                link.write(Bytes.zeros(512 << 10));
                events.add("written");
            });

            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("written");
            assertThat(events.poll(1, TimeUnit.MINUTES)).isEqualTo("writable");
        } finally {
            loop.shutdownGracefully(0, 0, TimeUnit.SECONDS).sync();
        }
    }

    @Test
    void anObjectWithOneShardOnTheHeapTakesNoMoreMemoryThanItsSize() {
        int shardBytes = 64 << 10;
        Bytes pooled = PooledBuffer.wrap(ByteBuffer.allocateDirect(shardBytes), null, () -> {});
        Bytes object = ScatteredBytes.of(2 * shardBytes, List.of(Bytes.zeros(shardBytes), pooled), ranges -> {
            for (int at = 0; at < shardBytes; at += 4096) {
                ranges.at(0, at, 4096);
                ranges.at(1, at, 4096);
            }
        });
        NettyLink link = new NettyLink(reactor, handler);
        EmbeddedChannel channel = new EmbeddedChannel(link);

        link.write(object);
        link.flush();

        assertThat(channel.outboundMessages().stream()
                        .mapToInt(part -> ((ByteBuf) part).capacity())
                        .sum())
                .isEqualTo(object.size());
        channel.finishAndReleaseAll();
    }
}
