package io.spirula.console.s3;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.BodyPipe;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.aws.AwsRequestSigner;
import io.spirula.common.aws.Hmac;
import io.spirula.common.env.Clock;
import io.spirula.common.http.client.PooledHttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import org.jspecify.annotations.Nullable;

/** Signs requests and sends them to a gateway, with both bodies streamed. Any thread may use it. */
final class GatewayClient implements AutoCloseable {
    /** The gateway accepts any region. */
    static final String REGION = "us-east-1";

    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);
    private static final int UPLOAD_BYTES_PER_SECOND_MIN = 8 << 10;
    /** From this size on, the gateway is asked first. The JDK's client would miss a refusal while it sends the body. */
    private static final int EXPECT_CONTINUE_BYTES = 16 << 10;

    private final Clock clock;
    /** Created at the first request, because most managers never get one. */
    private @Nullable PooledHttpClient client;

    private String authorities = "";
    private boolean closed;

    GatewayClient(Clock clock) {
        this.clock = clock;
    }

    /**
     * Sends a request, and returns when the head of the response has arrived. The caller must close its body.
     *
     * @param original the browser's request, which has the body
     */
    HttpResponse<InputStream> send(
            GatewayEndpoint gateway, ProxyCaller caller, GatewayRequest request, HttpServerRequest original)
            throws IOException {
        boolean isIam = request.route().equals(ProxyRoute.IAM);
        String parameters = request.encodedParameters();
        URI uri = URI.create(gateway.url() + request.path() + (isIam || parameters.isEmpty() ? "" : "?" + parameters));
        byte[] bytes = isIam ? parameters.getBytes(StandardCharsets.UTF_8) : original.body();
        InputStream stream = original.stream();
        long length = stream == null ? bytes.length : length(original);
        HttpRequest.BodyPublisher body =
                stream == null || length == 0 ? BodyPublishers.ofByteArray(bytes) : new UploadBody(stream, length);
        HttpRequest.Builder signed = HttpRequest.newBuilder(uri)
                .method(request.method(), body)
                .expectContinue(length >= EXPECT_CONTINUE_BYTES)
                .header("User-Agent", "spirula-console")
                .header("X-Forwarded-For", caller.address().replaceFirst("%.*", ""))
                .header("X-Forwarded-Proto", caller.secure() ? "https" : "http");
        gateway.headers().forEach(signed::header);
        String hash = stream == null ? Hmac.hash(bytes) : AwsRequestSigner.UNSIGNED_PAYLOAD;
        new AwsRequestSigner(caller.credentials(), REGION, isIam ? "iam" : "s3")
                .sign(request.method(), uri, request.headers(), hash, clock.now())
                .forEach((name, value) -> {
                    ApiError.require(value.matches("[ -~]*"), "the header " + name + " is not printable ASCII");
                    signed.header(name, value);
                });
        return client(gateway)
                .send(
                        signed.build(),
                        unused -> new ResponseBody(),
                        SILENCE_MAX.plusSeconds(length / UPLOAD_BYTES_PER_SECOND_MIN));
    }

    private static long length(HttpServerRequest request) {
        if (request.header("Transfer-Encoding") != null) {
            throw new ApiError(411, "length_required", "an upload needs the header Content-Length");
        }
        return Long.parseLong(Objects.requireNonNullElse(request.header("Content-Length"), "0"));
    }

    private synchronized PooledHttpClient client(GatewayEndpoint gateway) throws IOException {
        if (closed) {
            throw new IOException("the console is stopping");
        }
        if (client == null || !authorities.equals(gateway.authorities())) {
            if (client != null) {
                client.shutdown();
            }
            authorities = gateway.authorities();
            client = new PooledHttpClient(
                    authorities.isEmpty() ? null : GatewayEndpoint.trusting(authorities), Thread::startVirtualThread);
        }
        return client;
    }

    @Override
    public synchronized void close() {
        closed = true;
        if (client != null) {
            client.shutdownNow();
        }
    }

    /** Receives a body as a stream. Unlike the JDK's own stream, this one has a deadline for each read. */
    private static final class ResponseBody implements HttpResponse.BodySubscriber<InputStream> {
        private final CompletableFuture<Flow.Subscription> subscription = new CompletableFuture<>();
        private final BodyPipe pipe = new BodyPipe(
                SILENCE_MAX,
                () -> subscription.resultNow().request(1),
                () -> subscription.resultNow().cancel());

        @Override
        public CompletionStage<InputStream> getBody() {
            return subscription.thenApply(unused -> pipe);
        }

        @Override
        public void onSubscribe(Flow.Subscription started) {
            subscription.complete(started);
        }

        @Override
        public void onNext(List<ByteBuffer> data) {
            pipe.deliver(data);
        }

        @Override
        public void onError(Throwable error) {
            pipe.end(error);
        }

        @Override
        public void onComplete() {
            pipe.end(null);
        }
    }
}
