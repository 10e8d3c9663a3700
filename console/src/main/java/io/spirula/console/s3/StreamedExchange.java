package io.spirula.console.s3;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.BodyPipe;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.http.client.PooledHttpClient;
import java.io.IOException;
import java.io.InputStream;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.nio.ByteBuffer;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;

/** Sends a request on behalf of a browser to another server, with both bodies streamed, and with deadlines. */
public final class StreamedExchange {
    private static final Duration SILENCE_MAX = Duration.ofSeconds(60);
    private static final int UPLOAD_BYTES_PER_SECOND_MIN = 8 << 10;
    /** From this size on, the server is asked first. The JDK's client would miss a refusal while it sends the body. */
    private static final int EXPECT_CONTINUE_BYTES = 16 << 10;

    private StreamedExchange() {}

    /**
     * Sends a request, and returns when the head of the response has arrived. The caller must close its body.
     *
     * @param request has the URI and the headers
     * @param bytes the body, unless the browser's request {@code original} has a stream
     */
    public static HttpResponse<InputStream> send(
            PooledHttpClient client,
            HttpRequest.Builder request,
            String method,
            byte[] bytes,
            HttpServerRequest original)
            throws IOException {
        InputStream stream = original.stream();
        long length = stream == null ? bytes.length : length(original);
        HttpRequest.BodyPublisher body =
                stream == null || length == 0 ? BodyPublishers.ofByteArray(bytes) : new UploadBody(stream, length);
        return client.send(
                request.method(method, body)
                        .expectContinue(length >= EXPECT_CONTINUE_BYTES)
                        .build(),
                unused -> new ResponseBody(),
                SILENCE_MAX.plusSeconds(length / UPLOAD_BYTES_PER_SECOND_MIN));
    }

    private static long length(HttpServerRequest request) {
        if (request.header("Transfer-Encoding") != null) {
            throw new ApiError(411, "length_required", "an upload needs the header Content-Length");
        }
        return Long.parseLong(Objects.requireNonNullElse(request.header("Content-Length"), "0"));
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
