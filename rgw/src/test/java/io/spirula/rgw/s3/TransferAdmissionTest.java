package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The order in which uploads and downloads start. With this heap, four large ones of a user run at a time. */
class TransferAdmissionTest {
    private static final long LARGE = 64 << 20;

    private final VirtualReactor reactor = new VirtualReactor();
    private AdmissionControl admission =
            new AdmissionControl(reactor, new ThrottleLedger(reactor.clock()), 256 << 20, false);
    /** The answers of the uploads that have started, and wait for the store. */
    private final List<CompletableFuture<Response>> storing = new ArrayList<>();

    private int closedBodies;

    private CompletableFuture<Response> send(
            String user,
            String method,
            long length,
            Function<AdmissionControl.AdmittedRequest, CompletableFuture<Response>> work) {
        Request request = new Request(method, "/b/k", "", new Headers(), ByteSource.EMPTY, "", false);
        var sender = new AuthenticatedRequest(user, user, null, AuthType.HEADER_V4, request, length, new Headers());
        return admission.run(user, null, sender, new RequestTarget("", "b", Bytes.of("k"), null), work);
    }

    private CompletableFuture<Response> upload(String user, long length) {
        return send(user, "PUT", length, _ -> {
            storing.add(new CompletableFuture<>());
            return storing.getLast();
        });
    }

    private CompletableFuture<Response> download(CompletableFuture<Bytes> piece) {
        ByteSource body = new ByteSource() {
            @Override
            public CompletableFuture<Bytes> next() {
                return piece;
            }

            @Override
            public void close() {
                closedBodies++;
            }
        };
        return send("alice", "GET", 0, ticket -> ticket.queue(new Response(200, new Headers(), body, LARGE)));
    }

    @Test
    void anUploadWaitsUntilAnotherOfItsUserHasEnded() {
        var answers = Stream.generate(() -> upload("alice", LARGE)).limit(6).toList();
        reactor.advance(Duration.ofMillis(400));
        assertThat(storing).hasSize(4);

        storing.getFirst().complete(Response.of(200));
        storing.get(1).completeExceptionally(S3Error.BAD_REQUEST.exception());
        reactor.advance(Duration.ZERO);
        assertThat(answers.getFirst()).isCompleted();
        assertThat(storing).hasSize(6);

        assertThat(upload("alice", -1)).isNotDone();
        assertThat(download(new CompletableFuture<>())).isCompleted();
        assertThat(upload("alice", 4096)).isNotDone();
        assertThat(upload("bob", LARGE)).isNotDone();
        assertThat(storing)
                .as("the small upload and the other user's have started")
                .hasSize(8);
    }

    @ParameterizedTest
    @CsvSource({"true, 4", "false, 8"})
    void aLargeHeapRunsMoreDownloadsAtOnceOnlyFromACluster(boolean hasLocalStore, int running) {
        admission = new AdmissionControl(reactor, new ThrottleLedger(reactor.clock()), 1 << 30, hasLocalStore);
        assertThat(Stream.generate(() -> download(new CompletableFuture<>())).limit(20))
                .filteredOn(CompletableFuture::isDone)
                .hasSize(running);
    }

    @Test
    void smallUploadsHaveAQueueOfTheirOwn() {
        var answers = Stream.generate(() -> upload("alice", 0)).limit(200).toList();
        assertThat(storing).hasSize(128);

        storing.getFirst().complete(Response.of(200));
        reactor.advance(Duration.ZERO);
        assertThat(answers.getFirst()).isCompleted();
        assertThat(storing).hasSize(129);

        assertThat(upload("alice", LARGE)).isNotDone();
        assertThat(upload("bob", 4096)).isNotDone();
        assertThat(storing).hasSize(131);
    }

    @Test
    void aClientThatDoesNotReadHoldsUpNoDownload() {
        for (int i = 0; i < 4; i++) {
            assertThat(download(CompletableFuture.completedFuture(Bytes.of("unsent")))
                            .join()
                            .body()
                            .next())
                    .isCompleted();
        }
        var last = download(new CompletableFuture<>());
        assertThat(last).isNotDone();

        reactor.advance(Duration.ofMillis(150));
        assertThat(last).isCompleted();
    }

    @Test
    void clientsThatSendSlowlyButSteadilyHoldUpNoUpload() {
        ByteSource trickle =
                () -> AsyncLoop.pause(reactor, Duration.ofMillis(10)).thenApply(_ -> Bytes.of("piece"));
        for (int i = 0; i < 4; i++) {
            assertThat(send("alice", "PUT", LARGE, ticket -> readForever(ticket.receive(trickle))))
                    .isNotDone();
        }
        assertThat(upload("alice", LARGE)).isNotDone();
        assertThat(storing).isEmpty();

        reactor.advance(Duration.ofMillis(150));
        assertThat(storing).hasSize(1);
    }

    private static CompletableFuture<Response> readForever(ByteSource body) {
        return AsyncLoop.whileTrue(() -> body.next().thenApply(_ -> true)).thenApply(_ -> Response.of(200));
    }

    @Test
    void transfersThatAreStuckInTheStoreLetOthersStartAndTheRestGetSlowDown() {
        var answers = Stream.generate(() -> download(new CompletableFuture<>()))
                .limit(100)
                .toList();
        reactor.advance(Duration.ofMillis(600));
        assertThat(answers).filteredOn(CompletableFuture::isDone).hasSize(8);

        reactor.advance(Duration.ofSeconds(8));
        assertThat(answers.getLast().exceptionNow())
                .isInstanceOfSatisfying(
                        S3Exception.class, e -> assertThat(e.error()).isEqualTo(S3Error.SLOW_DOWN));
        assertThat(answers)
                .filteredOn(CompletableFuture::isCompletedExceptionally)
                .hasSize(closedBodies);
    }

    @ParameterizedTest
    @CsvSource({"1, 4", "5, 12"})
    void slowTransfersLetOthersStartOnlyIfMostAreFaster(int oneSlowIn, int running) {
        for (int i = 0; i < 20; i++) {
            assertThat(upload("alice", LARGE)).isNotDone();
            reactor.advance(Duration.ofMillis(i % oneSlowIn == 0 ? 1200 : 10));
            storing.removeFirst().complete(Response.of(200));
        }

        var answers = Stream.generate(() -> upload("alice", LARGE)).limit(50).toList();
        reactor.advance(Duration.ofMillis(1200));

        assertThat(answers).noneMatch(CompletableFuture::isDone);
        assertThat(storing).hasSize(running);
    }
}
