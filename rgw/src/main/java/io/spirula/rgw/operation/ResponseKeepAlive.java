package io.spirula.rgw.operation;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.ByteAccumulator;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.rgw.xml.XmlWriter;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Keeps a client waiting for an operation that may take minutes, as S3 does for copies. If the result is not there
 * after some time, the client gets status 200, the XML declaration, and a blank now and then. The operation's document
 * follows, or that of its error, which clients recognize in spite of the status.
 */
public final class ResponseKeepAlive {
    /**
     * The delay before status 200 is sent ahead of the result. Close to the 30 s timeout of the AWS SDK for Java,
     * because such a response lacks the result's headers.
     */
    private static final Duration SILENCE = Duration.ofSeconds(20);

    private static final Duration PERIOD = Duration.ofSeconds(10);
    private static final Bytes BLANK = Bytes.of(" ");

    private final Reactor reactor;
    private final CompletableFuture<Headers> due = new CompletableFuture<>();
    private Reactor.@Nullable Timer timer;

    public ResponseKeepAlive(Reactor reactor) {
        this.reactor = reactor;
    }

    /**
     * Starts the timer after which status 200 and these headers are sent ahead of the result. The operation calls this
     * once it has validated the request.
     */
    public void start(Headers headers) {
        if (!due.isDone()) {
            stop();
            timer = reactor.schedule(SILENCE, () -> due.complete(headers));
        }
    }

    private void stop() {
        if (timer != null) {
            timer.cancel();
        }
    }

    /**
     * Returns the operation's response, or a keep-alive response with status 200 if the timer fires first.
     *
     * @param refuse returns the response for an error
     */
    public CompletableFuture<Response> answer(
            CompletableFuture<Response> result, Function<Throwable, Response> refuse) {
        CompletableFuture<Response> answer = new CompletableFuture<>();
        Futures.whenDone(result, (response, error) -> {
            if (!due.isDone()) {
                stop();
                FutureFailures.settle(answer, response, error);
            }
        });
        Futures.whenDone(due, (headers, never) -> {
            CompletableFuture<Bytes> document = result.exceptionally(refuse)
                    .thenCompose(late -> ByteAccumulator.all(late.body(), size -> {}))
                    .thenApply(XmlWriter::withoutDeclaration);
            answer.complete(new Response(
                    200, headers.set("content-type", "application/xml"), new WhitespaceBody(document), -1));
        });
        return answer;
    }

    /** The body of a keep-alive response: the XML declaration, periodic spaces, then the result document. */
    private final class WhitespaceBody implements ByteSource {
        private final CompletableFuture<Bytes> document;
        private CompletableFuture<Bytes> wanted = CompletableFuture.completedFuture(Bytes.EMPTY);
        private boolean begun;
        private boolean ended;

        WhitespaceBody(CompletableFuture<Bytes> document) {
            this.document = document;
            Futures.whenDone(document, (x, error) -> deliver());
        }

        @Override
        public CompletableFuture<Bytes> next() {
            if (!begun || ended) {
                begun = true;
                return CompletableFuture.completedFuture(ended ? Bytes.EMPTY : XmlWriter.DECLARATION);
            }
            if (document.isDone()) {
                ended = true;
                return document;
            }
            CompletableFuture<Bytes> piece = new CompletableFuture<>();
            wanted = piece;
            timer = reactor.schedule(PERIOD, () -> piece.complete(BLANK));
            return piece;
        }

        /** Completes a pending read with the result document. */
        private void deliver() {
            stop();
            if (!wanted.isDone()) {
                ended = true;
                Futures.forward(document, wanted);
            }
        }
    }
}
