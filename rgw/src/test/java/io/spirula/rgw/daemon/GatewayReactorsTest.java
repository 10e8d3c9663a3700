package io.spirula.rgw.daemon;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.HttpServer;
import io.spirula.common.http.message.Response;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.metrics.text.PrometheusTextWriter;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.types.EntityName;
import io.spirula.it.support.Tier;
import io.spirula.rgw.http.TestFrontend;
import io.spirula.rgw.ratelimit.RateLimit;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.file.FileStore;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.IntFunction;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that a gateway with several reactors acts as one gateway. Each client's connection has another reactor. */
@Tag(Tier.CI)
class GatewayReactorsTest {
    private static final int REACTORS = 3;
    private static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);
    private static final byte[] NO_BODY = {};

    private final List<NettyReactor> reactors = IntStream.range(0, REACTORS)
            .mapToObj(i -> NettyReactor.start("test" + i))
            .toList();
    private final List<HttpClient> clients = new ArrayList<>();
    private final S3Fixture signer = new S3Fixture();
    private FileStore store;
    private GatewayServer gateway;
    private String host;

    private static Config config(String options) {
        return Config.of(EntityName.client("a"), CephConf.parse("[global]\n" + options + "\n", "test.conf"));
    }

    @BeforeEach
    void start(@TempDir Path directory) throws IOException {
        store = FileStore.open(directory, reactors.getFirst(), false);
        List<GatewayReactor> all = reactors.stream()
                .map(reactor ->
                        new GatewayReactor(reactor, reactor.equals(reactors.getFirst()) ? store : store.on(reactor)))
                .toList();
        Config config = config("rgw_notification_allowed_networks = 127.0.0.0/8");
        gateway = GatewayServer.open(all, GatewaySettings.of(config, true)).join();
        gateway.objects().users().replace(null, signer.user("carol")).join();
        host = "127.0.0.1:" + gateway.listen(ANY_PORT, null);
        signer.now = Instant.now();
        for (int i = 0; i < REACTORS; i++) {
            clients.add(
                    HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build());
            assertThat(send(i, "PUT", "/bucket", NO_BODY).join().statusCode()).isEqualTo(200);
        }
    }

    @AfterEach
    void stop() {
        clients.forEach(HttpClient::shutdownNow);
        gateway.close();
        store.close();
        reactors.forEach(NettyReactor::close);
    }

    private CompletableFuture<HttpResponse<byte[]>> send(int client, String method, String target, byte[] body) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create("http://" + host + target))
                .method(method, HttpRequest.BodyPublishers.ofByteArray(body));
        signer.signed("carol", method, target, host).forEach((name, value) -> {
            if (!name.equals("host")) {
                request.header(name, value);
            }
        });
        return clients.get(client % REACTORS).sendAsync(request.build(), HttpResponse.BodyHandlers.ofByteArray());
    }

    private int status(int client, String method, String target) {
        return send(client, method, target, NO_BODY).join().statusCode();
    }

    /** Starts requests at the same time, and returns how many of them succeed. */
    private static long succeeding(int requests, IntFunction<CompletableFuture<HttpResponse<byte[]>>> request) {
        return IntStream.range(0, requests).mapToObj(request).toList().stream()
                .filter(response -> response.join().statusCode() == 200)
                .count();
    }

    private void changeUser(UnaryOperator<User> change) {
        User user = gateway.objects().users().find("carol").join();
        gateway.objects().users().replace(user, change.apply(user)).join();
    }

    @Test
    void aReactorThatIsBlockedDelaysOnlyItsOwnConnections() {
        CompletableFuture<Boolean> end = new CompletableFuture<>();
        CompletableFuture<Boolean> began = new CompletableFuture<>();
        reactors.getLast().execute(() -> {
            began.complete(true);
            end.join();
        });
        try {
            assertThat(began).succeedsWithin(Duration.ofMinutes(1));
            var blocked = send(0, "HEAD", "/bucket/none", NO_BODY);
            assertThat(status(1, "HEAD", "/bucket/none")).isEqualTo(404);
            assertThat(status(2, "HEAD", "/bucket/none")).isEqualTo(404);
            assertThat(blocked).isNotDone();
        } finally {
            end.complete(true);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {5, 40_000, (1 << 20) + 1, (9 << 20) + 4097})
    void eachReactorReadsWhatAnotherHasWritten(int size) {
        for (int i = 0; i < 2 * REACTORS; i++) {
            byte[] data = new byte[size];
            new Random(i).nextBytes(data);
            assertThat(send(i, "PUT", "/bucket/key", data).join().statusCode()).isEqualTo(200);
            assertThat(send(i + 1, "GET", "/bucket/key", NO_BODY).join().body()).isEqualTo(data);
        }
    }

    /** Returns the bytes that the gateway's threads have allocated in the heap. */
    private static long allocatedBytes() {
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        return Thread.getAllStackTraces().keySet().stream()
                .filter(thread -> thread.getName().matches("test[0-9]-.*|rgw-.*"))
                .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
                .sum();
    }

    /** The transfers exceed the pool of buffers several times, so each buffer must return to it. */
    @Test
    void largeBodiesDoNotPassThroughTheHeap() {
        byte[] data = new byte[24 << 20];
        long before = allocatedBytes();
        int rounds = 8;
        for (int i = 0; i < rounds; i++) {
            assertThat(send(i, "PUT", "/bucket/key", data).join().statusCode()).isEqualTo(200);
            assertThat(send(i, "GET", "/bucket/key", NO_BODY).join().body()).hasSize(data.length);
        }
        assertThat(allocatedBytes() - before).isLessThan(rounds * 2L * data.length / 10);
    }

    @Test
    void allWritersOfOneKeySucceed() {
        assertThat(succeeding(200, i -> send(i, "PUT", "/bucket/key", new byte[i])))
                .isEqualTo(200);
    }

    @Test
    void aQuotaIsExact() {
        changeUser(user -> user.withSetting(Quota.OF_USER, new Quota(true, -1, 7).text()));
        assertThat(IntStream.range(0, 30).filter(i -> status(i, "PUT", "/bucket/" + i) == 200))
                .hasSize(7);
    }

    @Test
    void theLimitOfBucketsIsExact() {
        changeUser(user -> user.withMaxBuckets(5));
        assertThat(succeeding(30, i -> send(i, "PUT", "/bucket" + i, NO_BODY))).isEqualTo(4);
    }

    @Test
    void aRateLimitAppliesToAllReactorsTogether() {
        changeUser(user -> user.withSetting(RateLimit.SETTING, new RateLimit(true, 0, 1, 0, 0).text()));
        assertThat(succeeding(30, i -> send(i, "PUT", "/bucket/" + i, NO_BODY))).isEqualTo(1);
    }

    @Test
    void aChangeOfABucketReachesTheCachesOfAllReactors() {
        for (int i = 0; i < REACTORS; i++) {
            assertThat(status(i + 1, "HEAD", "/bucket")).isEqualTo(200);
            assertThat(status(i, "DELETE", "/bucket")).isEqualTo(204);
            assertThat(status(i + 1, "GET", "/bucket?location")).isEqualTo(404);
            assertThat(status(i + 2, "PUT", "/bucket")).isEqualTo(200);
        }
    }

    @Test
    void theCountersIncludeAllReactors() {
        var samples = gateway.counters().read(PerfCounters.SHOWN);
        assertThat(new PrometheusTextWriter().counters(samples, Labels.NONE).toString())
                .containsPattern("(?m)^ceph_rgw_req " + REACTORS + "(\\.0)?$");
    }

    @Test
    void theChangesOfAllReactorsCauseEventsAtOnce() throws Exception {
        BlockingQueue<String> events = new LinkedBlockingQueue<>();
        try (HttpServer hook = TestFrontend.listen(
                reactors.getFirst(),
                ANY_PORT,
                null,
                HttpServer.Limits.DEFAULT,
                request -> ByteAccumulator.all(request.body(), _ -> {})
                        .thenApply(Bytes::utf8)
                        .thenAccept(events::add)
                        .thenApply(_ -> Response.of(200)))) {
            String topic = "/?Action=CreateTopic&Name=t&Attributes.entry.1.key=push-endpoint"
                    + "&Attributes.entry.1.value=http%3A%2F%2F127.0.0.1%3A" + hook.port();
            assertThat(status(0, "POST", topic)).isEqualTo(200);
            String rule = "<NotificationConfiguration><TopicConfiguration><Id>all</Id>"
                    + "<Topic>arn:aws:sns:default::t</Topic></TopicConfiguration></NotificationConfiguration>";
            byte[] document = rule.getBytes(StandardCharsets.UTF_8);
            assertThat(send(1, "PUT", "/bucket?notification", document).join().statusCode())
                    .isEqualTo(200);
            for (int i = 0; i < REACTORS; i++) {
                assertThat(status(i, "PUT", "/bucket/key" + i)).isEqualTo(200);
                assertThat(events.poll(50, TimeUnit.SECONDS)).contains("key" + i); // A retry comes after a minute.
            }
        }
    }

    @ParameterizedTest
    @CsvSource({"0, 2, 2048, 2", "0, 64, 2048, 8", "0, 64, 384, 1", "0, 64, 64, 1", "5, 2, 64, 5"})
    void theNumberOfReactorsFollowsTheProcessorsAndTheHeap(int option, int processors, long heapMib, int reactors) {
        assertThat(GatewaySettings.reactors(config("rgw_reactors = " + option), processors, heapMib << 20))
                .isEqualTo(reactors);
    }
}
