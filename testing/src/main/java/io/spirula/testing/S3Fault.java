package io.spirula.testing;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.rgw.http.HttpHandler;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.xml.ErrorDocument;
import java.io.IOException;
import java.time.Duration;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * A fault for {@link EmbeddedGateway#inject}. It hits the next request, unless {@link #on}, {@link #when} and
 * {@link #times} say otherwise. Immutable. Null arguments cause a NullPointerException.
 *
 * <pre>{@code
 * gateway.inject(S3Fault.slowDown().on("PutObject").times(2));
 * }</pre>
 */
public final class S3Fault {
    /** Answers a request in place of the gateway. */
    interface Effect {
        CompletableFuture<Response> answer(Request request, HttpHandler gateway, Reactor reactor);
    }

    final Effect effect;
    private final Predicate<S3Request> condition;
    final long times;

    private S3Fault(Effect effect, Predicate<S3Request> condition, long times) {
        this.effect = effect;
        this.condition = condition;
        this.times = times;
    }

    private S3Fault(Effect effect) {
        this(effect, request -> true, 1);
    }

    /** {@return a fault that answers with status 503 and the code SlowDown, and does not execute the request} */
    public static S3Fault slowDown() {
        return error("SlowDown");
    }

    /** {@return a fault that answers with status 500 and the code InternalError, and does not execute the request} */
    public static S3Fault internalError() {
        return error("InternalError");
    }

    /**
     * {@return a fault that answers with an error and its usual status, and does not execute the request}
     *
     * @param code an error code of S3, such as {@code AccessDenied}
     * @throws IllegalArgumentException if the gateway has no such code
     */
    public static S3Fault error(String code) {
        S3Error error = Stream.of(S3Error.values())
                .filter(known -> code.equals(known.code()))
                .findFirst()
                .orElseThrow(() -> new IllegalArgumentException("there is no error code " + code));
        // A client that is still sending would see a closed connection instead of the error.
        return new S3Fault((request, gateway, reactor) -> AsyncLoop.whileTrue(
                        () -> request.body().next().thenApply(piece -> !piece.isEmpty()))
                .thenApply(drained -> ErrorDocument.of(error.exception(), "injected")));
    }

    /** {@return a fault that executes the request, and then closes the connection without an answer} */
    public static S3Fault lostAnswer() {
        return new S3Fault(
                (request, gateway, reactor) -> gateway.handle(request).thenApply(S3Fault::drop));
    }

    /** {@return a fault that closes the connection without reading the request's body or executing it} */
    public static S3Fault lostRequest() {
        return new S3Fault(
                (request, gateway, reactor) -> CompletableFuture.completedFuture(Response.of(Response.NO_ANSWER)));
    }

    /**
     * {@return a fault that executes the request, and closes the connection after half of the response's body} A
     * response without a body is lost as a whole.
     */
    public static S3Fault cutBody() {
        return new S3Fault((request, gateway, reactor) -> gateway.handle(request)
                .thenApply(whole -> whole.length() == 0
                                || whole.length() == 1
                                || request.method().equals("HEAD")
                        ? drop(whole)
                        : new Response(whole.status(), whole.headers(), new FirstHalf(whole), whole.length())));
    }

    /**
     * {@return a fault that executes the request, and delays its answer} Other requests are served meanwhile.
     *
     * @param delay real time, which {@link EmbeddedGateway#advanceClock} does not shorten
     * @throws IllegalArgumentException if the delay is negative, or longer than a day
     */
    public static S3Fault delay(Duration delay) {
        if (delay.isNegative() || delay.compareTo(Duration.ofDays(1)) > 0) {
            throw new IllegalArgumentException("a delay is between zero and a day, not " + delay);
        }
        return new S3Fault((request, gateway, reactor) ->
                gateway.handle(request).thenApplyAsync(response -> response, task -> reactor.schedule(delay, task)));
    }

    boolean hits(S3Request request) {
        try {
            return condition.test(request);
        } catch (AssertionError e) {
            throw new IllegalStateException("the condition of a fault has failed", e);
        }
    }

    private static Response drop(Response response) {
        response.body().close();
        return Response.of(Response.NO_ANSWER);
    }

    /**
     * {@return this fault for one operation only} For several operations, use {@link #when} or several faults.
     *
     * @param operation a name as in {@link S3Request#operation}
     * @throws IllegalArgumentException if there is no such operation
     */
    public S3Fault on(String operation) {
        if (!S3OperationNames.exists(Objects.requireNonNull(operation, "operation"))) {
            throw new IllegalArgumentException("there is no operation " + operation + ": write it like PutObject");
        }
        return when(request -> request.operation().equals(operation));
    }

    /**
     * {@return this fault for the requests that also meet another condition}
     *
     * @param further runs on the gateway's thread, and must not block; if it throws, the request gets status 500
     */
    public S3Fault when(Predicate<S3Request> further) {
        return new S3Fault(effect, condition.and(further), times);
    }

    /**
     * {@return this fault for a number of requests} The AWS SDK makes up to four attempts by default.
     *
     * @param count the number of requests
     * @throws IllegalArgumentException if it is not positive
     */
    public S3Fault times(int count) {
        if (count <= 0) {
            throw new IllegalArgumentException("a fault hits at least one request, not " + count);
        }
        return new S3Fault(effect, condition, count);
    }

    /** {@return this fault for all requests that meet its conditions, until {@link EmbeddedGateway#clearFaults}} */
    public S3Fault always() {
        return new S3Fault(effect, condition, Long.MAX_VALUE);
    }

    /** A body that fails in its middle, or after its first byte if its length is unknown. */
    private static final class FirstHalf implements ByteSource {
        private final ByteSource whole;
        private long leftBytes;

        FirstHalf(Response response) {
            whole = response.body();
            leftBytes = Math.max(1, response.length() / 2);
        }

        @Override
        public CompletableFuture<Bytes> next() {
            if (leftBytes == 0) {
                return CompletableFuture.failedFuture(new IOException("a test has cut the body"));
            }
            return whole.next().thenApply(piece -> {
                int size = (int) Math.min(leftBytes, piece.size());
                leftBytes -= size;
                return piece.slice(0, size);
            });
        }

        @Override
        public void close() {
            whole.close();
        }
    }
}
