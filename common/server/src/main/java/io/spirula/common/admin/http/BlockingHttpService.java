package io.spirula.common.admin.http;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.HttpFault;
import io.spirula.common.http.HttpService;
import io.spirula.common.http.IncomingRequest;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.stream.ReactorLink;
import io.spirula.common.stream.SlicedSource;
import io.spirula.common.tenant.AddressTenants;
import io.spirula.common.tenant.EvictingLimit;
import io.spirula.common.tenant.SharedBudget;
import io.spirula.common.tenant.ThrottleLedger;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Executor;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Connects a handler that may block to the HTTP server. A request has one of the slots for handlers only while it needs
 * a thread. While it waits for its client, its body is charged to a limit that evicts, so slow clients keep nobody out.
 */
final class BlockingHttpService implements HttpService {
    private static final Logger LOG = LoggerFactory.getLogger(BlockingHttpPort.class);
    private static final int MAX_BODY_BYTES = 1 << 20;
    private static final int MAX_REQUESTS = 64;
    /** The pieces of a response are small, because Netty copies them to direct memory, which the messengers need. */
    private static final int PIECE_BYTES = 32 << 10;

    private static final Duration RECEIVE_TIMEOUT = Duration.ofSeconds(30);
    private static final Duration SEND_TIMEOUT = Duration.ofSeconds(60);

    private final BlockingHttpPort.Handler handler;
    private final Executor reactor;
    private final Executor threads;
    private final SharedBudget slots;
    private final EvictingLimit<Exchange> arriving;
    private final EvictingLimit<Exchange> leaving;

    /** The streamed bodies of the responses that are being sent. */
    private final Set<ByteSource> streams = ConcurrentHashMap.newKeySet();

    BlockingHttpService(BlockingHttpPort.Handler handler, Executor reactor, Executor threads, ThrottleLedger ledger) {
        this.handler = handler;
        this.reactor = reactor;
        this.threads = threads;
        slots = new SharedBudget("requests in flight", MAX_REQUESTS, SharedBudget.Rule.PROPORTIONAL, ledger);
        arriving = new EvictingLimit<>("buffers", 16L * MAX_BODY_BYTES, MAX_BODY_BYTES, exchange -> true, ledger);
        leaving = new EvictingLimit<>(
                "unread replies", (long) MAX_REQUESTS * MAX_BODY_BYTES, 4L * MAX_BODY_BYTES, exchange -> true, ledger);
    }

    /** Closes the bodies of unfinished responses, after the reactor has stopped. */
    void close() {
        streams.forEach(ByteSource::close);
    }

    @Override
    public boolean servesHalfClosed() {
        return true;
    }

    @Override
    public CompletableFuture<Response> serve(IncomingRequest request) {
        Exchange exchange = new Exchange(request);
        request.sender().assignTo(exchange.tenant);
        return FutureFailures.attempt(exchange::run)
                .exceptionally(exchange::errorResponse)
                .thenApply(exchange::respond);
    }

    @Override
    public Response refusal(HttpFault fault) {
        HttpServerResponse error = bodyFailure(fault).response();
        return Response.of(error.status(), "application/json", Bytes.wrap(error.body()));
    }

    @Override
    public ApiError bodyFailure(HttpFault fault) {
        return switch (fault) {
            case MALFORMED_HEAD, MALFORMED_CHUNKS -> ApiError.badRequest("malformed request");
            case HEAD_TOO_LARGE -> ApiError.badRequest("the head is too large");
            case TOO_MANY_CONNECTIONS -> new ApiError(503, "unavailable", "too many connections");
            case SLOW_BODY -> ApiError.badRequest("the body has not arrived in time");
            case INCOMPLETE_BODY -> ApiError.badRequest("incomplete body");
        };
    }

    /** One request and its response. Only {@link BlockingHttpPort.Handler#handle} runs outside the reactor. */
    private final class Exchange {
        private final IncomingRequest request;
        private final String tenant;
        private SharedBudget.@Nullable Reservation slot;
        private boolean hasResponded;
        private Reactor.Timer sending = () -> {};

        Exchange(IncomingRequest request) {
            this.request = request;
            tenant = AddressTenants.anonymous(request.peer());
        }

        CompletableFuture<HttpServerResponse> run() {
            if (handler.streamsBody(request.method(), decodedPath())) {
                // A body that the handler leaves unread is discarded after the response.
                return callHandler(Bytes.EMPTY, new ReactorLink(Runnable::run, reactor).view(this::readUpload));
            }
            checkSize(Long.parseLong(request.headers().get("content-length", "0")));
            Reactor.Timer deadline = request.sender().disconnectAfter(RECEIVE_TIMEOUT);
            return ByteAccumulator.all(request.body(), size -> {
                        checkSize(size);
                        hold(arriving, size);
                    })
                    .whenComplete((body, error) -> {
                        deadline.cancel();
                        arriving.release(this);
                    })
                    .thenCompose(body -> callHandler(body, null));
        }

        private String decodedPath() {
            String target = request.path() + "?" + request.query();
            ApiError.require(target.startsWith("/") && target.chars().allMatch(c -> c <= '~'), "invalid target");
            try {
                return new URI("http://host" + target).getPath();
            } catch (URISyntaxException e) {
                throw ApiError.badRequest("invalid target: " + e.getReason());
            }
        }

        private static void checkSize(long bytes) {
            if (bytes > MAX_BODY_BYTES) {
                throw new ApiError(413, "too_large", "the body is larger than " + MAX_BODY_BYTES + " bytes");
            }
        }

        /** Charges a body. A response may be larger than the limit, so only the number of large ones is bounded. */
        private void hold(EvictingLimit<Exchange> bodies, int bytes) {
            if (bytes > 0) {
                bodies.hold(this, tenant, Math.min(bytes, MAX_BODY_BYTES))
                        .forEach(evicted -> evicted.request.sender().disconnect());
            }
        }

        private CompletableFuture<Bytes> readUpload() {
            return hasResponded
                    ? CompletableFuture.failedFuture(new EOFException("the response has begun"))
                    : request.body().next();
        }

        /** Runs the handler. It keeps its slot if the client leaves, so clients that leave cannot start more. */
        private CompletableFuture<HttpServerResponse> callHandler(Bytes body, @Nullable ByteSource upload) {
            SharedBudget.Account account = slots.accountOf(tenant);
            if (!account.admits(1)) {
                throw new ApiError(503, "unavailable", "too many requests at a time");
            }
            slot = account.reserve(1);
            var parsed = new HttpServerRequest(
                    request.method(),
                    request.path(),
                    request.query(),
                    request.headers(),
                    body.toArray(),
                    request.peer(),
                    request.secure(),
                    upload);
            return new ReactorLink(reactor, threads)
                    .call(() -> CompletableFuture.completedFuture(handler.handle(parsed)));
        }

        HttpServerResponse errorResponse(Throwable error) {
            if (Futures.cause(error) instanceof ApiError refusal) {
                return refusal.response();
            }
            LOG.error("{} {} failed", request.method(), LogRateLimiter.printable(request.path()), Futures.cause(error));
            return HttpServerResponse.error(500, "internal_error", "internal error, see the daemon's log");
        }

        Response respond(HttpServerResponse response) {
            hasResponded = true;
            Headers headers = new Headers();
            response.headers().forEach(headers::add);
            ByteSource stream = response.stream();
            if (stream != null) {
                streams.add(stream);
                ByteSource body = new SlicedSource(onReactor(stream), PIECE_BYTES, () -> {
                    stream.close();
                    streams.remove(stream);
                    release();
                });
                return new Response(
                        response.status(), headers, body, Long.parseLong(headers.get("content-length", "-1")));
            }
            release();
            sending = request.sender().disconnectAfter(SEND_TIMEOUT);
            hold(leaving, response.body().length);
            ByteSource body = new SlicedSource(ByteSource.of(Bytes.wrap(response.body())), PIECE_BYTES, this::release);
            return new Response(response.status(), headers.remove("content-length"), body, response.body().length);
        }

        /** The server logs no IOException of a response, because it takes that for a client that has left. */
        private ByteSource onReactor(ByteSource stream) {
            return new ReactorLink(reactor, Runnable::run)
                    .view(stream)
                    .through(piece -> piece.exceptionallyCompose(error -> CompletableFuture.failedFuture(
                            Futures.cause(error) instanceof IOException e
                                    ? new UncheckedIOException(e.getMessage(), e)
                                    : error)));
        }

        private void release() {
            leaving.release(this);
            sending.cancel();
            if (slot != null) {
                slot.release();
                slot = null;
            }
        }
    }
}
