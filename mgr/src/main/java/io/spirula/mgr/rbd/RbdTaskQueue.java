package io.spirula.mgr.rbd;

import static io.spirula.common.command.CommandPreconditions.refuseIf;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.env.Futures;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.Errno;
import io.spirula.common.types.Uuid;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.rbd.internal.ImageSpec;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The active manager's queue of rbd tasks. Runs one task at a time per namespace, in FIFO order, and retries failed
 * ones later. A task is written to its pool before the command is answered, and stays there until the work is done. All
 * methods run on the reactor, and the returned futures complete there. Source of the semantics:
 * pybind/mgr/rbd_support/task.py.
 */
final class RbdTaskQueue {
    private static final Logger LOG = LoggerFactory.getLogger(RbdTaskQueue.class);
    private static final int TASKS_OF_A_POOL_MAX = 10_000;
    private static final int RUNNING_MAX = 32;
    private static final int RUNNING_IN_A_POOL_MAX = 4;
    /** The number of completed tasks that are remembered, so that a repeated command gets the same answer. */
    private static final int COMPLETED_KEPT = 50;

    private final RbdBackend images;
    private final ProgressTracker progress;
    private final Reactor reactor;
    private final RandomGenerator random;
    private final Map<String, CompletableFuture<Void>> loads = new HashMap<>();
    private final Map<String, QueuedImageTask> tasks = new LinkedHashMap<>();

    /** The unfinished tasks by pool and namespace, oldest first. */
    private final Map<List<String>, Set<QueuedImageTask>> queues = new LinkedHashMap<>();

    private final ArrayDeque<QueuedImageTask> completed = new ArrayDeque<>();
    private long sequence;
    private final List<QueuedImageTask> busy = new ArrayList<>();
    private boolean closed;

    RbdTaskQueue(RbdBackend images, ProgressTracker progress, Reactor reactor, RandomGenerator random) {
        this.images = images;
        this.progress = progress;
        this.reactor = reactor;
        this.random = random;
    }

    /**
     * Loads the stored rbd tasks of the pools that have not been loaded yet. The future succeeds even if some pools
     * fail.
     */
    @SuppressWarnings("NullAway") // the only value of Void
    CompletableFuture<Void> load(List<String> pools) {
        return CompletableFuture.allOf(pools.stream().map(this::load).toArray(CompletableFuture<?>[]::new))
                .exceptionally(error -> null);
    }

    private CompletableFuture<Void> load(String pool) {
        loads.values().removeIf(CompletableFuture::isCompletedExceptionally);
        return loads.computeIfAbsent(
                pool,
                name -> onReactor(images.stored(name)).thenAccept(stored -> {
                    sequence = Math.max(sequence, stored.lastSequence());
                    for (ImageTask task : stored.tasks()) {
                        enqueue(new QueuedImageTask(task, CompletableFuture.allOf()));
                    }
                    runNext();
                }));
    }

    /**
     * Adds a task for an image, or returns the image's existing task. Completes when the task is stored in the pool.
     */
    CompletableFuture<QueuedImageTask> add(ImageSpec spec, ImageTask.Action action) {
        return load(spec.pool())
                .thenCompose(loaded -> onReactor(images.find(spec, action)))
                .thenCompose(found -> {
                    QueuedImageTask queued = Stream.concat(tasks.values().stream(), completed.reversed().stream())
                            .filter(q -> !q.canceled && q.task.action() == action)
                            .filter(q -> q.task.spec().equals(spec))
                            .filter(q -> found.id().isEmpty() || found.id().equals(q.task.imageId()))
                            .findFirst()
                            .orElseGet(() -> create(spec, action, found));
                    return queued.stored.thenApply(stored -> queued);
                });
    }

    private QueuedImageTask create(ImageSpec spec, ImageTask.Action action, RbdBackend.PrecheckResult found) {
        CommandException refusal = found.refusal();
        if (refusal != null) {
            throw refusal;
        }
        refuseIf(
                inPool(tasks.values(), spec).count() >= TASKS_OF_A_POOL_MAX
                        || inNamespace(tasks.values(), spec) >= RbdBackend.TASKS_OF_A_NAMESPACE_MAX,
                Errno.EAGAIN,
                "too many tasks are waiting already, try again");
        ImageTask task = new ImageTask(++sequence, Uuid.random(random).toString(), action, spec, found.id());
        refuseIf(
                task.encode().size() > RbdBackend.TASK_BYTES_MAX,
                Errno.ENAMETOOLONG,
                "the name is too long for a task: use the rbd tool");
        QueuedImageTask queued = new QueuedImageTask(task, new CompletableFuture<>());
        enqueue(queued);
        when(images.store(task), error -> {
            if (error == null) {
                queued.stored.complete(null);
                runNext();
            } else {
                // The write may still arrive, but the sender is told that there is no task.
                dequeue(queued);
                when(images.deleteTask(task), ignored -> {});
                queued.stored.completeExceptionally(error);
            }
        });
        return queued;
    }

    private void enqueue(QueuedImageTask queued) {
        if (tasks.putIfAbsent(queued.task.id(), queued) == null) {
            queues.computeIfAbsent(namespaceKey(queued), _ -> new LinkedHashSet<>())
                    .add(queued);
        }
    }

    private void dequeue(QueuedImageTask queued) {
        tasks.remove(queued.task.id());
        queues.computeIfPresent(
                namespaceKey(queued), (_, queue) -> queue.remove(queued) && queue.isEmpty() ? null : queue);
    }

    private static List<String> namespaceKey(QueuedImageTask queued) {
        return List.of(queued.task.spec().pool(), queued.task.spec().namespace());
    }

    /** Returns the tasks that are not finished, the oldest first. */
    Stream<QueuedImageTask> all() {
        return tasks.values().stream().sorted(Comparator.comparingLong(q -> q.task.sequence()));
    }

    /**
     * Cancels an rbd task. Completes when the task has been deleted from its pool, so that no later manager resumes it.
     */
    CompletableFuture<Void> cancel(QueuedImageTask queued) {
        queued.canceled = true;
        end(queued, "Operation canceled");
        return queued.stored
                .thenCompose(stored -> onReactor(images.deleteTask(queued.task)))
                .thenRun(() -> {
                    if (!queued.running) {
                        dequeue(queued);
                    }
                });
    }

    /** Starts the oldest task that is due in each namespace that has none running. */
    void runNext() {
        if (closed) {
            return;
        }
        Instant now = reactor.clock().steadyNow();
        List<QueuedImageTask> oldest = queues.values().stream()
                .flatMap(queue -> queue.stream().filter(q -> q.isDue(now)).findFirst().stream())
                .sorted(Comparator.comparingLong(q -> q.task.sequence()))
                .toList();
        for (QueuedImageTask queued : oldest) {
            ImageSpec spec = queued.task.spec();
            if (busy.size() < RUNNING_MAX
                    && inNamespace(busy, spec) == 0
                    && inPool(busy, spec).count() < RUNNING_IN_A_POOL_MAX) {
                run(queued);
            }
        }
    }

    private static Stream<ImageSpec> inPool(Collection<QueuedImageTask> some, ImageSpec spec) {
        return some.stream()
                .map(q -> q.task.spec())
                .filter(other -> other.pool().equals(spec.pool()));
    }

    private static long inNamespace(Collection<QueuedImageTask> some, ImageSpec spec) {
        return inPool(some, spec)
                .filter(other -> other.namespace().equals(spec.namespace()))
                .count();
    }

    private void run(QueuedImageTask queued) {
        busy.add(queued);
        if (queued.ended) {
            forget(queued);
            return;
        }
        queued.running = true;
        queued.progress = 0;
        CompletableFuture<RbdBackend.TaskResult> work =
                images.execute(queued.task, () -> queued.canceled, done -> reactor.execute(() -> report(queued, done)));
        when(work, error -> {
            queued.running = false;
            if (error != null && !queued.ended) {
                progress.withdraw(queued.task.id());
                retryLater(queued, error);
                return;
            }
            if (error == null && work.join() == RbdBackend.TaskResult.DONE && !queued.ended) {
                end(queued, null);
                completed.add(queued);
                if (completed.size() > COMPLETED_KEPT) {
                    completed.remove();
                }
            }
            end(queued, "Image does not exist");
            forget(queued);
        });
    }

    private void report(QueuedImageTask queued, double done) {
        if (!closed && !queued.ended) {
            queued.progress = done;
            progress.report(queued.task.id(), queued.task.message(), queued.task.refs(), done);
        }
    }

    /**
     * Marks an rbd task as ended and completes its entry in {@code ceph progress}. Does nothing if the task has already
     * ended.
     *
     * @param failure the reason why the task has failed, or null
     */
    private void end(QueuedImageTask queued, @Nullable String failure) {
        if (!queued.ended) {
            report(queued, queued.progress);
            progress.finish(queued.task.id(), failure);
            queued.ended = true;
        }
    }

    private void forget(QueuedImageTask queued) {
        when(images.deleteTask(queued.task), error -> {
            if (error != null) {
                retryLater(queued, error);
                return;
            }
            dequeue(queued);
            busy.remove(queued);
            runNext();
        });
    }

    private void retryLater(QueuedImageTask queued, Throwable error) {
        String why = CommandInvocation.shown(refusal(error).text());
        LOG.info("{}: {}", queued.task.message(), why);
        queued.retryLater(
                why,
                refusal(error).errno() == Errno.EINPROGRESS,
                reactor.clock().steadyNow());
        busy.remove(queued);
        runNext();
    }

    /** Converts the error of a failed future to a CommandException. Any other exception becomes EIO. */
    static CommandException refusal(Throwable error) {
        Throwable cause = Futures.cause(error);
        return cause instanceof CommandException refusal
                ? refusal
                : new CommandException(Errno.EIO, String.valueOf(cause));
    }

    /**
     * Returns a future that completes on the reactor with the result of {@code elsewhere}. After {@link #close} it
     * never completes.
     */
    private <T> CompletableFuture<T> onReactor(CompletableFuture<T> elsewhere) {
        CompletableFuture<T> result = new CompletableFuture<>();
        when(elsewhere, error -> {
            if (error == null) {
                result.complete(elsewhere.join());
            } else {
                result.completeExceptionally(error);
            }
        });
        return result;
    }

    /** Runs an action on the reactor when a future completes, with its error, or with null after a success. */
    @SuppressWarnings("FutureReturnValueIgnored") // the action gets the error
    private void when(CompletableFuture<?> future, Consumer<@Nullable Throwable> action) {
        future.whenComplete((value, error) -> reactor.execute(() -> {
            if (!closed) {
                action.accept(error);
            }
        }));
    }

    void close() {
        closed = true;
        tasks.keySet().forEach(progress::withdraw);
    }
}
