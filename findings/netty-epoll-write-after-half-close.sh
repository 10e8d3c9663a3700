#!/usr/bin/env bash
# Netty 4.2.18: with the epoll transport, a large reply to a client that has shut down its output fails. With NIO, the
# client gets all of it. Clients such as `nc -N` shut down their output after the request.
#
# The channel allows half-closure. After the end of its input it waits for no event, so Netty removes it from epoll.
# When the reply fills the socket, Netty tries to modify that entry instead of adding it again.
#
# Seen:
#   nio: the write succeeded, and the client got everything
#   epoll: the write failed with ChannelOutputShutdownException, and the client got only a part
#
# Needs Linux, Maven and a JDK 17 or newer.
set -euo pipefail
version=4.2.18.Final
work=$(mktemp -d)
trap 'rm -rf "$work"' EXIT
cd "$work"
for artifact in netty-{common,buffer,resolver,transport,transport-classes-epoll,transport-native-unix-common}:$version \
  "netty-transport-native-epoll:$version:jar:linux-$(uname -m | sed s/aarch64/aarch_64/)"; do
  mvn -q -B dependency:copy -Dartifact="io.netty:$artifact" -DoutputDirectory=lib > maven.log ||
    { cat maven.log >&2; exit 1; }
done

cat > HalfClose.java <<'JAVA'
import io.netty.bootstrap.ServerBootstrap;
import io.netty.buffer.Unpooled;
import io.netty.channel.*;
import io.netty.channel.epoll.*;
import io.netty.channel.nio.NioIoHandler;
import io.netty.channel.socket.ChannelInputShutdownReadComplete;
import io.netty.channel.socket.nio.NioServerSocketChannel;
import java.net.*;
import java.util.concurrent.*;

public class HalfClose {
    static final int REPLY_BYTES = 32 << 20;

    public static void main(String[] args) throws Exception {
        serve("nio", NioIoHandler.newFactory(), NioServerSocketChannel.class);
        serve("epoll", EpollIoHandler.newFactory(), EpollServerSocketChannel.class);
    }

    static void serve(String name, IoHandlerFactory io, Class<? extends ServerChannel> type) throws Exception {
        CompletableFuture<Channel> ended = new CompletableFuture<>();
        EventLoopGroup group = new MultiThreadIoEventLoopGroup(1, io);
        Channel server = new ServerBootstrap().group(group).channel(type)
                .childOption(ChannelOption.ALLOW_HALF_CLOSURE, true)
                .childHandler(new ChannelInboundHandlerAdapter() {
                    @Override
                    public void userEventTriggered(ChannelHandlerContext context, Object event) {
                        if (event instanceof ChannelInputShutdownReadComplete) {
                            ended.complete(context.channel());
                        }
                    }
                })
                .bind(InetAddress.getLoopbackAddress(), 0).sync().channel();
        try (Socket client = new Socket()) {
            client.connect(server.localAddress());
            client.setSoTimeout(30_000);
            client.shutdownOutput();
            Channel channel = ended.get(30, TimeUnit.SECONDS);
            Thread.sleep(500); // the time in which a server computes its reply
            ChannelFuture write = channel.writeAndFlush(Unpooled.wrappedBuffer(new byte[REPLY_BYTES]));
            write.addListener(ChannelFutureListener.CLOSE);
            Thread.sleep(500);
            int received = client.getInputStream().readAllBytes().length;
            Throwable failure = write.await().cause();
            System.out.println(name + ": the write "
                    + (failure == null ? "succeeded" : "failed with " + failure.getClass().getSimpleName())
                    + ", and the client got " + (received == REPLY_BYTES ? "everything" : "only a part"));
        } finally {
            group.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
JAVA
java -cp 'lib/*' HalfClose.java > seen 2> errors || { cat errors >&2; exit 1; }
echo "Netty $version"
cat seen
diff - seen <<'EXPECTED'
nio: the write succeeded, and the client got everything
epoll: the write failed with ChannelOutputShutdownException, and the client got only a part
EXPECTED
