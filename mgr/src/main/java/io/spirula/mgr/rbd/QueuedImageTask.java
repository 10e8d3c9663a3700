package io.spirula.mgr.rbd;

import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.LinkedHashMap;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;

/**
 * A queued task for an rbd image, with the state that the active manager keeps only in memory: progress, cancellation
 * and retries.
 */
final class QueuedImageTask {
    private static final Duration RETRY_STEP = Duration.ofSeconds(30);
    private static final int RETRY_STEPS_MAX = 10;
    private static final DateTimeFormatter TIME = DateTimeFormatter.ofPattern(
                    "uuuu-MM-dd'T'HH:mm:ss.SSSSSS", Locale.ROOT)
            .withZone(ZoneOffset.UTC);

    final ImageTask task;
    /** Completes when the task has been persisted in its pool's {@code rbd_task} object. */
    final CompletableFuture<Void> stored;
    /** Whether the task has been canceled. The thread that does the work polls this flag. */
    volatile boolean canceled;
    /**
     * Whether the task has finished or was canceled, so that only its entry in the {@code rbd_task} object remains to
     * be removed.
     */
    boolean ended;

    boolean running;
    double progress;
    private int attempts;

    /** The number of attempts that have failed since the image last had to wait for its deferment or its clones. */
    private int failures;

    private Instant retryAt = Instant.EPOCH;
    private String retryMessage = "";

    QueuedImageTask(ImageTask task, CompletableFuture<Void> stored) {
        this.task = task;
        this.stored = stored;
    }

    boolean isDue(Instant now) {
        return stored.state() == Future.State.SUCCESS && !now.isBefore(retryAt);
    }

    /** Returns a line for the health check if the task keeps failing. */
    Optional<String> failure() {
        return failures < 2
                ? Optional.empty()
                : Optional.of(
                        "task " + CommandInvocation.shown(task.id() + " (" + task.message()) + "): " + retryMessage);
    }

    void retryLater(String why, boolean isPostponed, Instant now) {
        failures = isPostponed ? 0 : failures + 1;
        attempts++;
        retryMessage = why;
        retryAt = now.plus(RETRY_STEP.multipliedBy(Math.min(attempts, RETRY_STEPS_MAX)));
    }

    /** Returns the task as {@code rbd task add} shows it. */
    String line() {
        return ImageTask.line(task.json().putAll(CommandOutputFormats.object(state())));
    }

    /** Returns the task as {@code rbd task list} shows it, with sorted keys. */
    Json listed() {
        Map<String, Object> members = new TreeMap<>(state());
        members.put("sequence", task.sequence());
        members.put("id", task.id());
        members.put("message", task.message());
        members.put("refs", CommandOutputFormats.object(new TreeMap<>(task.refs())));
        return CommandOutputFormats.object(members);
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
