package io.spirula.mgr.rbd;

import io.spirula.common.command.Json;
import io.spirula.common.control.Answers;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/** A task with the state that only the active manager knows. */
final class QueuedTask {
    private static final Duration RETRY_STEP = Duration.ofSeconds(30);
    private static final int RETRY_STEPS_MAX = 10;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    final Task task;
    /** Completes when the pool has the task. */
    final CompletableFuture<Void> stored;
    /** The removal reads this on its own thread. */
    volatile boolean canceled;
    /** True if nothing is left to do but to remove the task from its pool. */
    boolean ended;

    boolean running;
    double progress;
    private int attempts;
    private Instant retryAt = Instant.EPOCH;
    private String retryMessage = "";

    QueuedTask(Task task, CompletableFuture<Void> stored) {
        this.task = task;
        this.stored = stored;
    }

    boolean isDue(Instant now) {
        return stored.state() == Future.State.SUCCESS && !now.isBefore(retryAt);
    }

    void retryLater(String why, Instant now) {
        attempts++;
        retryMessage = why;
        retryAt = now.plus(RETRY_STEP.multipliedBy(Math.min(attempts, RETRY_STEPS_MAX)));
    }

    /** Returns the task as {@code rbd task add} shows it. */
    String line() {
        return Task.line(task.json().putAll(Answers.object(state())));
    }

    /** Returns the task as {@code rbd task list} shows it, with sorted keys. */
    Json listed() {
        Map<String, Object> members = new TreeMap<>(state());
        members.put("sequence", task.sequence());
        members.put("id", task.id());
        members.put("message", task.message());
        members.put("refs", Answers.object(new TreeMap<>(task.refs())));
        return Answers.object(members);
    }

    private Map<String, Object> state() {
        Map<String, Object> state = new LinkedHashMap<>();
        if (attempts > 0) {
            state.put("retry_message", retryMessage);
            state.put("retry_attempts", attempts);
            state.put("retry_time", TIME.format(retryAt));
        }
        if (running) {
            state.put("in_progress", true);
            state.put("progress", Json.raw(Double.toString(progress)));
        }
        if (canceled) {
            state.put("canceled", true);
        }
        return state;
    }
}
