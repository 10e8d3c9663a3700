package io.spirula.rgw.http;

import io.netty.channel.ChannelInitializer;
import io.netty.channel.embedded.EmbeddedChannel;
import io.spirula.common.http.ConnectionAdmission;
import io.spirula.common.http.HttpConnection;
import io.spirula.common.http.HttpServer;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.tenant.ThrottleLedger;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Serves a handler of the gateway over HTTP, on a port or on a channel in memory. */
public final class TestFrontend {
    private TestFrontend() {}

    static ConnectionAdmission admission(HttpServer.Limits limits) {
        return new ConnectionAdmission(
                limits, NettyReactor.SYSTEM_CLOCK, new ThrottleLedger(NettyReactor.SYSTEM_CLOCK));
    }

    public static HttpServer listen(
            NettyReactor reactor,
            InetSocketAddress address,
            @Nullable TlsCertificate certificate,
            HttpServer.Limits limits,
            HttpHandler handler)
            throws IOException {
        var served = new HttpServer.ReactorService(reactor, new S3HttpService(handler));
        return HttpServer.listen(List.of(served), address, certificate, admission(limits));
    }

    /** Returns a connection whose clock stands still. */
    static EmbeddedChannel connect(HttpHandler handler) {
        return new EmbeddedChannel(new ChannelInitializer<EmbeddedChannel>() {
            @Override
            protected void initChannel(EmbeddedChannel channel) {
                channel.freezeTime();
                HttpConnection.serve(channel, new S3HttpService(handler), admission(HttpServer.Limits.DEFAULT), false);
            }
        });
    }
}
