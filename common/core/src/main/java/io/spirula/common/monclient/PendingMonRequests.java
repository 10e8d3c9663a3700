package io.spirula.common.monclient;

import io.spirula.common.env.Reactor;
import io.spirula.common.message.Message;
import io.spirula.common.types.Errno;
import java.time.Duration;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The unanswered requests to the monitors, or the callers that wait for a session, in the order of their creation. Each
 * has a deadline.
 */
final class PendingMonRequests<T> {

    private record PendingRequest<T>(
            Supplier<@Nullable Message> message, CompletableFuture<T> answer, Reactor.Timer deadline) {}

    private final Reactor reactor;
    private final Map<Long, PendingRequest<T>> byTid = new LinkedHashMap<>();

    PendingMonRequests(Reactor reactor) {
        this.reactor = reactor;
    }

    /**
     * Registers a request with a timeout, and returns the future of its reply.
     *
     * @param message returns the message to repeat in a new session, if there is one
     * @param late returns the text of the error at the deadline
     */
    CompletableFuture<T> add(long tid, Supplier<@Nullable Message> message, Duration timeout, Supplier<String> late) {
        CompletableFuture<T> answer = new CompletableFuture<>();
        Reactor.Timer deadline = reactor.schedule(timeout, () -> {
            if (byTid.remove(tid) != null) {
                answer.completeExceptionally(new MonClientException(Errno.ETIMEDOUT, late.get()));
            }
        });
        byTid.put(tid, new PendingRequest<>(message, answer, deadline));
        return answer;
    }

    /** Completes a request. Returns false if it is not pending any more. */
    boolean complete(long tid, T value) {
        PendingRequest<T> pending = byTid.remove(tid);
        if (pending == null) {
            return false;
        }
        pending.deadline.cancel();
        pending.answer.complete(value);
        return true;
    }

    List<Message> messages() {
        return byTid.values().stream()
                .map(pending -> pending.message.get())
                .filter(Objects::nonNull)
                .toList();
    }

    /** Removes all requests and returns their futures, which the caller completes. */
    List<CompletableFuture<T>> takeAll() {
        byTid.values().forEach(pending -> pending.deadline.cancel());
        var answers = byTid.values().stream().map(PendingRequest::answer).toList();
        byTid.clear();
        return answers;
    }

    void failAll(MonClientException error) {
        takeAll().forEach(answer -> answer.completeExceptionally(error));
    }

    static String seconds(Duration span) {
        long tenths = span.toMillis() / 100;
        return tenths % 10 == 0 ? Long.toString(tenths / 10) : tenths / 10 + "." + tenths % 10;
    }
}
