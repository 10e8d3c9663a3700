package io.spirula.it.compatibility;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.librados.ClientBootstrap;
import io.spirula.librados.Rados;
import io.spirula.librados.RadosEnvironment;
import io.spirula.rgw.checksum.ChecksumAlgorithm;
import io.spirula.rgw.crypt.ConfiguredKmsKeys;
import io.spirula.rgw.crypt.DataKey;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.daemon.GatewayServer;
import io.spirula.rgw.daemon.GatewaySettings;
import io.spirula.rgw.packer.PackSettings;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.file.FileStore;
import io.spirula.rgw.store.rados.RadosStore;
import io.spirula.rgw.store.rados.RadosStoreSettings;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Assertions;

/** An S3 gateway in this process, on a cluster or on a directory. Each user's access key is the user's name. */
final class DiskGateway implements AutoCloseable {
    /** The secret key of new users. Those of a released store have the one of their release. */
    static final String SECRET = "fixture-secret";

    /** An encryption key of 32 bytes. */
    static final Bytes KEY = Bytes.of("0123456789abcdef".repeat(2));

    private final NettyReactor reactor = NettyReactor.start("gateway");
    private final HttpClient http = HttpClient.newBuilder()
            .version(HttpClient.Version.HTTP_1_1)
            .proxy(HttpClient.Builder.NO_PROXY)
            .build();
    private final Deque<AutoCloseable> started = new ArrayDeque<>(List.of(reactor));
    private final String url;
    private @Nullable UserRegistry users;

    DiskGateway(Path directory) throws IOException {
        url = serve(FileStore.open(directory, reactor, true));
    }

    DiskGateway(DiskCluster cluster) throws IOException {
        RadosEnvironment environment = RadosEnvironment.on(reactor);
        Rados rados = ClientBootstrap.connect(cluster.clientConfig(), environment);
        started.push(rados);
        url = serve(await(RadosStore.open(rados, environment, RadosStoreSettings.DEFAULT.withShardBytes(8000))));
    }

    private String serve(GatewayStore store) throws IOException {
        started.push(store);
        GatewaySettings usual = GatewaySettings.LOCAL;
        var encryption = new EncryptionSettings(false, new ConfiguredKmsKeys(Map.of("master", new DataKey(KEY))));
        var settings = new GatewaySettings(
                usual.domains(),
                usual.websites(),
                usual.garbageDelay(),
                usual.garbagePeriod(),
                encryption,
                usual.lifecycleDay(),
                usual.service(),
                usual.sync(),
                true,
                usual.allowedEndpoints(),
                true,
                true,
                usual.maxPutBytes(),
                null,
                PackSettings.DEFAULT);
        GatewayServer server = await(GatewayServer.open(reactor, store, settings));
        started.push(server);
        users = server.objects().users();
        started.push(http);
        return "http://127.0.0.1:" + server.listen(new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0), null);
    }

    String url() {
        return url;
    }

    /** Sends a request as the user anna, which must succeed. */
    HttpResponse<String> ok(String method, String target, String body, String... headers) {
        HttpResponse<String> response = send("anna", method, target, body, headers);
        assertThat(response.statusCode())
                .as("%s %s: %s", method, target, response.body())
                .isLessThan(300);
        return response;
    }

    String get(String target, String... headers) {
        return ok("GET", target, "", headers).body();
    }

    /** Sends a request. Each header has the form {@code name: value}. */
    HttpResponse<String> send(String user, String method, String target, String body, String... headers) {
        URI uri = URI.create(url + target);
        Map<String, String> given = Stream.of(headers)
                .map(line -> line.split(": ", 2))
                .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1]));
        HttpRequest.Builder request =
                HttpRequest.newBuilder(uri).method(method, HttpRequest.BodyPublishers.ofString(body));
        new AwsRequestSigner(new AwsCredentials(user, secretOf(user)), "us-east-1", "s3")
                .sign(
                        method,
                        uri,
                        given,
                        ChecksumAlgorithm.SHA256.of(Bytes.of(body)).hex(),
                        Instant.now())
                .forEach(request::header);
        return await(http.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString()));
    }

    private String secretOf(String user) {
        User stored = await(CompletableFuture.allOf()
                .thenComposeAsync(unused -> requireNonNull(users).find(user), reactor));
        return requireNonNull(stored.key(user)).secretKey();
    }

    private static <T> T await(CompletableFuture<T> future) {
        return future.orTimeout(2, TimeUnit.MINUTES).join();
    }

    @Override
    public void close() {
        Assertions.assertAll(started.stream().map(part -> part::close));
    }
}
