package io.spirula.tools.rgwadmin;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Clock;
import io.spirula.common.http.ConnectionAdmission;
import io.spirula.common.http.HttpServer;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.crypt.EncryptionSettings;
import io.spirula.rgw.http.S3HttpService;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.s3.RequestTargetParser;
import io.spirula.rgw.s3.S3Service;
import io.spirula.rgw.s3.S3ServiceOptions;
import io.spirula.rgw.storage.GatewayStorageLayer;
import io.spirula.rgw.store.MemoryStore;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A gateway in memory with the user anna. Its time stands still, and its HTTP port can imitate other servers. */
final class TestGateway implements Clock, AutoCloseable {
    /** A response whose body has one character for each byte. */
    record Reply(int status, Headers headers, String body, long length) {
        static Reply of(int status) {
            return new Reply(status, new Headers(), "", 0);
        }

        Reply with(String other) {
            return new Reply(status, headers, other, other.length());
        }
    }

    /** Answers a request for a path and a query. The function {@code server} returns the gateway's own answer. */
    interface Quirk {
        Reply answer(String target, Function<String, Reply> server);
    }

    static final Quirk NO_QUIRK = (target, server) -> server.apply(target);

    /** The methods of the requests that have arrived over HTTP. */
    final Set<String> methods = ConcurrentHashMap.newKeySet();

    volatile Quirk quirk = NO_QUIRK;
    volatile Instant time = Instant.parse("2020-02-03T04:05:06Z");

    private final NettyReactor reactor = NettyReactor.start("gateway");
    final MemoryStore store = new MemoryStore();
    final GatewayStorageLayer layer;
    private final AwsRequestSigner signer =
            new AwsRequestSigner(new AwsCredentials("A", "her-secret"), "us-east-1", "s3");
    private final S3Service service;
    private final HttpServer frontend;

    TestGateway() throws IOException {
        layer = GatewayStorageLayer.open(store, this, new Random(1), Duration.ZERO, EncryptionSettings.DEFAULT)
                .join();
        service = new S3Service(
                layer,
                reactor,
                new Authenticator(new CredentialLookup(layer.users(), layer.keyRing(), layer.ids()), this),
                new RequestTargetParser(List.of(), List.of()),
                S3ServiceOptions.DEFAULT);
        frontend = HttpServer.listen(
                List.of(new HttpServer.ReactorService(reactor, new S3HttpService(this::serve))),
                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                null,
                new ConnectionAdmission(
                        HttpServer.Limits.of(1 << 30, 10_000), reactor.clock(), new ThrottleLedger(reactor.clock())));
        admin("user create --uid=anna --display-name=Anna --access-key=A --secret=her-secret");
    }

    @Override
    public Instant now() {
        return time;
    }

    @Override
    public long nanoTime() {
        return System.nanoTime();
    }

    String url() {
        return "http://127.0.0.1:" + frontend.port();
    }

    /** Runs {@code radosgw-admin}. Returns its output, followed by an equals sign and its exit code. */
    String admin(String line) {
        return admin(line, new ByteArrayOutputStream());
    }

    String admin(String line, ByteArrayOutputStream said) {
        PrintStream out = new PrintStream(said, true, UTF_8);
        int code = RadosgwAdmin.run(
                List.of(line.split(" ")),
                Map.of("CEPH_CONF", "/dev/null", "AWS_ACCESS_KEY_ID", "A", "AWS_SECRET_ACCESS_KEY", "her-secret"),
                out,
                new PrintStream(said, true, UTF_8),
                (config, _, command) -> RadosgwAdmin.runOn(store, reactor, config, command));
        return said.toString(UTF_8) + "= " + code;
    }

    /** Sends a request that must succeed. Each header has the form {@code name: value}. */
    Reply ok(String method, String target, String body, String... headers) {
        Reply reply = send(
                method,
                target,
                body,
                Stream.of(headers)
                        .map(line -> line.split(": ", 2))
                        .collect(Collectors.toMap(pair -> pair[0], pair -> pair[1])));
        assertThat(reply.status).as("%s %s: %s", method, target, reply.body).isLessThan(300);
        return reply;
    }

    String get(String target) {
        return ok("GET", target, "").body;
    }

    /** Returns the id of the new version, if there is one. */
    String put(String target, String body, String... headers) {
        return ok("PUT", target, body, headers).headers.get("x-amz-version-id", "");
    }

    Reply send(String method, String target, String body, Map<String, String> given) {
        return send(signer, method, target, body, given);
    }

    /** Sends a request with another key than anna's. */
    Reply send(AwsRequestSigner signer, String method, String target, String body, Map<String, String> given) {
        URI uri = URI.create("http://test" + target);
        Headers headers = new Headers().set("host", "test").set("content-length", Integer.toString(body.length()));
        signer.sign(method, uri, given, AwsRequestSigner.UNSIGNED_PAYLOAD, time).forEach(headers::set);
        Request request = new Request(
                method,
                uri.getRawPath(),
                Objects.requireNonNullElse(uri.getRawQuery(), ""),
                headers,
                stream(body),
                "127.0.0.1",
                true);
        return CompletableFuture.completedFuture(request)
                .thenComposeAsync(service::handle, reactor)
                .thenComposeAsync(
                        response -> ByteAccumulator.all(response.body(), _ -> {})
                                .thenApply(all -> new Reply(
                                        response.status(),
                                        response.headers(),
                                        new String(all.toArray(), ISO_8859_1),
                                        response.length())),
                        reactor)
                .orTimeout(1, TimeUnit.MINUTES)
                .join();
    }

    private CompletableFuture<Response> serve(Request request) {
        methods.add(request.method());
        Map<String, String> headers = new TreeMap<>();
        request.headers().forEach(headers::put);
        headers.remove("authorization");
        return CompletableFuture.supplyAsync(
                        () -> quirk.answer(
                                request.path() + "?" + request.rawQuery(),
                                target -> send(request.method(), target, "", headers)),
                        Thread::startVirtualThread)
                .thenApplyAsync(
                        reply -> new Response(reply.status, reply.headers, stream(reply.body), reply.length), reactor);
    }

    private static ByteSource stream(String body) {
        return ByteSource.of(Bytes.wrap(body.getBytes(ISO_8859_1)));
    }

    @Override
    public void close() {
        frontend.close();
        reactor.close();
    }
}
