package io.spirula.rgw.s3;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.common.stream.ByteSource;
import io.spirula.common.stream.FutureFailures;
import io.spirula.common.tenant.AddressTenants;
import io.spirula.common.tenant.ThrottleLedger;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.store.VirtualReactor;
import java.time.Duration;
import java.util.Collections;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class AdmissionControlTest {
    private final VirtualReactor reactor = new VirtualReactor();
    private final AdmissionControl admission =
            new AdmissionControl(reactor, new ThrottleLedger(reactor.clock()), 512 << 20, false);

    private CompletableFuture<Response> send(
            String user, Function<AdmissionControl.AdmittedRequest, CompletableFuture<Response>> work) {
        Request request = new Request("GET", "/b", "", new Headers(), ByteSource.EMPTY, "", false);
        var sender = new AuthenticatedRequest(user, user, null, AuthType.HEADER_V4, request, 0, new Headers());
        return admission.run(user, null, sender, new RequestTarget("", "b", Bytes.EMPTY, null), work);
    }

    private CompletableFuture<Response> send(String user, int cpuMs, long answerBytes) {
        return send(user, ticket -> {
            reactor.spend(Duration.ofMillis(cpuMs));
            return CompletableFuture.completedFuture(
                    new Response(200, new Headers(), ByteSource.of(Bytes.EMPTY), answerBytes));
        });
    }

    @Test
    void unreadAnswersHoldUpOnlyTheirOwnUser() {
        Response unread = send("alice", 0, 32 << 20).join();
        var late = send("alice", 0, 0);
        assertThat(send("bob", 0, 0)).isCompleted();
        reactor.advance(Duration.ofSeconds(20));
        assertThat(late).isCompletedExceptionally();

        var waiting = send("alice", 0, 0);
        assertThat(waiting).isNotDone();
        unread.body().close();
        reactor.advance(Duration.ZERO);
        assertThat(waiting).isCompleted();
    }

    @Test
    void aLongStepPausesItsUserOnlyWhileAnotherCompetes() {
        for (int i = 0; i < 20; i++) {
            assertThat(send("alice", 200, 0)).isCompleted();
        }
        assertThat(send("bob", 0, 0)).isCompleted();
        for (int i = 0; i < 8; i++) {
            reactor.runUntil(Duration.ZERO, send("alice", 200, 0)::isDone);
        }

        var paused = send("alice", 0, 0);
        reactor.advance(Duration.ofMillis(200));
        assertThat(send("bob", 0, 0)).isCompleted();
        assertThat(paused).isNotDone();
        reactor.advance(Duration.ofMillis(40));
        assertThat(paused).isCompleted();
    }

    @Test
    void aUserHasALimitedShareOfTheStore() {
        assertThat(send("bob", 0, 0)).isCompleted();
        CompletableFuture<Boolean> disk = new CompletableFuture<>();
        int[] started = {0};
        var answer = send(
                "alice",
                ticket -> AsyncLoop.each(
                                Collections.nCopies(10, 4 << 20),
                                10,
                                bytes -> ticket.share().lane().call(bytes, () -> {
                                    started[0]++;
                                    return disk;
                                }))
                        .thenApply(x -> Response.of(200)));

        assertThat(started[0]).isEqualTo(2);
        disk.complete(true);
        reactor.runUntil(Duration.ZERO, answer::isDone);
        assertThat(started[0]).isEqualTo(10);
    }

    @Test
    void anonymousRequestsOfManyAddressesHoldUpNoUser() {
        Request request = new Request("GET", "/b", "", new Headers(), ByteSource.EMPTY, "", false);
        var sender = new AuthenticatedRequest(null, null, null, AuthType.ANONYMOUS, request, 0, new Headers());
        for (int i = 0; i < 100; i++) {
            // The request waits or is refused: either way it must not hold up the user.
            var _ = admission.run(
                    "address " + i,
                    null,
                    sender,
                    new RequestTarget("", "b", Bytes.EMPTY, null),
                    x -> new CompletableFuture<>());
        }

        assertThat(send("bob", 0, 0)).isCompleted();
    }

    @Test
    void downloadsCountTheListsOfTheirParts() {
        Response huge = new Response(200, new Headers(), ByteSource.of(Bytes.EMPTY), 1L << 40);
        CompletableFuture<Response> found = new CompletableFuture<>();
        var answers = Stream.generate(() -> get("alice", "alice", "key", found))
                .limit(100)
                .toList();
        found.complete(huge);

        assertThat(answers)
                .filteredOn(answer -> !answer.isCompletedExceptionally())
                .hasSizeBetween(10, 20);
    }

    @Test
    void anonymousListsLeaveMemoryForDownloads() {
        for (int i = 0; i < 100; i++) {
            var _ = get("address " + i, null, "", new CompletableFuture<>()); // It waits or is refused.
        }

        assertThat(get("visitor", null, "key", CompletableFuture.completedFuture(Response.of(200))))
                .isCompleted();
    }

    @Test
    void workThatOutlastsItsClientCountsUntilItEnds() {
        CompletableFuture<Bytes> end = new CompletableFuture<>();
        for (int i = 0; i < 8; i++) {
            send("alice", x -> CompletableFuture.completedFuture(new Response(200, new Headers(), () -> end, -1)))
                    .join()
                    .body()
                    .close();
        }

        var next = send("alice", 0, 0);
        assertThat(next).isNotDone();
        end.complete(Bytes.EMPTY);
        reactor.advance(Duration.ZERO);
        assertThat(next).isCompleted();
    }

    private CompletableFuture<Response> get(
            String name, @Nullable String user, String key, CompletableFuture<Response> answer) {
        Request request = new Request("GET", "/b/" + key, "", new Headers(), ByteSource.EMPTY, "", false);
        var sender = new AuthenticatedRequest(
                user, user, null, user == null ? AuthType.ANONYMOUS : AuthType.HEADER_V4, request, 0, new Headers());
        return admission.run(name, null, sender, new RequestTarget("", "b", Bytes.of(key), null), x -> answer);
    }

    @Test
    void aWaitingRequestCountsItsUser() {
        User user = new User("alice", "").withSetting("policies", "x".repeat(64 << 10));
        Request request = new Request("GET", "/b", "", new Headers(), ByteSource.EMPTY, "", false);
        var sender = new AuthenticatedRequest("alice", "alice", null, AuthType.HEADER_V4, request, 0, new Headers());
        RequestTarget target = new RequestTarget("", "b", Bytes.EMPTY, null);

        assertThat(Stream.generate(() -> FutureFailures.attempt(
                                () -> admission.run("alice", user, sender, target, x -> new CompletableFuture<>())))
                        .limit(1000))
                .filteredOn(answer -> !answer.isDone())
                .hasSizeBetween(200, 300);
    }

    @Test
    void theAddressesOfAnIpv6NetworkAreOneSender() {
        assertThat(AddressTenants.anonymous("2001:db8::1"))
                .isEqualTo(AddressTenants.anonymous("2001:db8:0:0:1:2:3:4"))
                .isNotEqualTo(AddressTenants.anonymous("2001:db8:0:1::1"));
        assertThat(AddressTenants.anonymous("::ffff:192.0.2.1"))
                .isNotEqualTo(AddressTenants.anonymous("::ffff:192.0.2.2"));
    }
}
