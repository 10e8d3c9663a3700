package io.spirula.rgw.console;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.http.TlsCertificate;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserSettingNames;
import io.spirula.rgw.store.MemoryStore;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A gateway with its console in this process. Its objects are in memory, and it has one user, who may do everything.
 */
public final class ConsoleGateway implements AutoCloseable {
    public static final String ACCESS_KEY = "root";
    public static final String SECRET_KEY = "the root's secret";

    private final NettyReactor reactor = NettyReactor.start("rgw");
    private final GatewayServer server;
    private final String s3Url;
    private final String url;

    /** @param certificate null for a gateway without TLS */
    public ConsoleGateway(@Nullable TlsCertificate certificate) throws Exception {
        this(certificate, GatewaySettings.LOCAL);
    }

    public ConsoleGateway(@Nullable TlsCertificate certificate, GatewaySettings settings) throws Exception {
        server = GatewayServer.open(reactor, new MemoryStore(), settings).get(1, TimeUnit.MINUTES);
        User root = UserCaps.withAll(new User("admin", "Administrator"))
                .withSetting(UserSettingNames.ADMIN, "true")
                .withKey(new User.AccessKey(ACCESS_KEY, SECRET_KEY, "", true));
        BlockingReactorCall.join(reactor, () -> server.objects().users().replace(null, root), Duration.ofMinutes(1));
        var any = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);
        String host = certificate == null ? "http://127.0.0.1:" : "https://127.0.0.1:";
        int port = server.listen(any, certificate);
        s3Url = host + port;
        url = host + server.listenForConsole(any, certificate, port, null) + "/";
    }

    /** Returns the console's URL, which ends with a slash. */
    public String url() {
        return url;
    }

    public GatewayStorageLayer storage() {
        return server.objects();
    }

    public String s3Url() {
        return s3Url;
    }

    @Override
    public void close() {
        server.close();
        reactor.close();
    }
}
