package io.spirula.mgr.rbd;

import static io.spirula.common.command.CommandPreconditions.refuseIf;
import static io.spirula.common.config.ClientConf.RBD_DEFAULT_POOL;

import io.spirula.common.command.CommandException;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandInvocation;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.config.Config;
import io.spirula.common.env.Reactor;
import io.spirula.common.types.Errno;
import io.spirula.mgr.cluster.ClusterView;
import io.spirula.mgr.module.ManagerCommandDispatcher;
import io.spirula.mgr.progress.ProgressTracker;
import io.spirula.rbd.internal.ImageSpec;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The commands of {@code ceph rbd task} that add, list and cancel tasks. Source: the manager's module
 * {@code rbd_support}.
 *
 * <p>Tasks that earlier managers have stored in the pools are loaded only once the module has a cephx key (see
 * {@link RbdModuleConnection}).
 */
public final class RbdTaskCommands {
    private final RbdModuleConnection client;
    private final ClusterView cluster;
    private final ProgressTracker progress;
    private final Config config;
    private final Reactor reactor;
    private final RandomGenerator random;
    private @Nullable RbdTaskQueue queue;

    public RbdTaskCommands(
            RbdModuleConnection client,
            ClusterView cluster,
            ProgressTracker progress,
            Config config,
            Reactor reactor,
            RandomGenerator random) {
        this.client = client;
        this.cluster = cluster;
        this.progress = progress;
        this.config = config;
        this.reactor = reactor;
        this.random = random;
        client.whenStopped(this::stop);
    }

    public void register(ManagerCommandDispatcher commands) {
        commands.delegate(
                "rbd task add remove",
                client.handler((call, may) -> add(call.string("image_spec"), ImageTask.Action.REMOVE, may)));
        commands.delegate(
                "rbd task add trash remove",
                client.handler((call, may) -> add(call.string("image_id_spec"), ImageTask.Action.TRASH_REMOVE, may)));
        commands.delegate(
                "rbd task add flatten",
                client.handler((call, may) -> add(call.string("image_spec"), ImageTask.Action.FLATTEN, may)));
        commands.delegate("rbd task list", client.handler(this::list));
        commands.delegate("rbd task cancel", client.handler(this::cancel));
    }

    private CompletableFuture<CommandHandlerResult> add(
            String text, ImageTask.Action action, Predicate<ImageSpec> allowed) {
        ImageSpec spec = ImageArguments.parse(text, config.get(RBD_DEFAULT_POOL));
        ImageArguments.authorize(spec, allowed);
        refuseIf(
                cluster.osdMap().poolId(spec.pool()) < 0,
                Errno.ENOENT,
                "[errno 2] RADOS object not found (error opening pool '" + spec.pool() + "')");
        return client.connect()
                .thenCompose(images -> queue(images).add(spec, action))
                .thenApply(task -> CommandHandlerResult.output(task.line()));
    }

    private CompletableFuture<CommandHandlerResult> list(CommandInvocation call, Predicate<ImageSpec> allowed) {
        String id = call.string("task_id", "");
        return visible(allowed)
                .thenApply(tasks -> id.isEmpty()
                        ? Json.list(tasks, QueuedImageTask::listed)
                        : named(tasks, id).listed())
                .thenApply(json -> CommandOutputFormats.indented(json));
    }

    private CompletableFuture<CommandHandlerResult> cancel(CommandInvocation call, Predicate<ImageSpec> allowed) {
        return visible(allowed)
                .thenApply(tasks -> named(tasks, call.string("task_id")))
                .thenCompose(task -> Objects.requireNonNull(queue).cancel(task))
                .thenApply(canceled -> CommandHandlerResult.text(""));
    }

    private CompletableFuture<List<QueuedImageTask>> visible(Predicate<ImageSpec> allowed) {
        RbdTaskQueue tasks = queue();
        return tasks == null
                ? CompletableFuture.completedFuture(List.of())
                : tasks.load(imagePools())
                        .thenApply(loaded -> tasks.all()
                                .filter(q -> allowed.test(q.task.spec()))
                                .toList());
    }

    private static QueuedImageTask named(List<QueuedImageTask> tasks, String id) {
        return tasks.stream()
                .filter(q -> q.task.id().equals(id))
                .findFirst()
                .orElseThrow(() -> new CommandException(Errno.ENOENT, "No such task " + id));
    }

    private List<String> imagePools() {
        return List.copyOf(client.pools().values());
    }

    /** Returns the rbd task queue, or null if the module has no cephx key yet. */
    private @Nullable RbdTaskQueue queue() {
        RbdBackend images = client.images();
        return images == null ? null : queue(images);
    }

    private RbdTaskQueue queue(RbdBackend images) {
        if (queue == null) {
            queue = new RbdTaskQueue(images, progress, reactor, random);
        }
        return queue;
    }

    /**
     * Loads the rbd tasks that earlier managers have left in the pools, and runs or retries the tasks that are due.
     * Called in the active manager.
     */
    @SuppressWarnings("FutureReturnValueIgnored") // the next tick reads the pools that have not answered
    public void tick() {
        RbdTaskQueue tasks = queue();
        if (tasks != null) {
            tasks.load(imagePools());
            tasks.runNext();
        }
    }

    /** Closes the rbd task queue. The tasks stay stored in their pools for the next active manager. */
    private void stop() {
        if (queue != null) {
            queue.close();
            queue = null;
        }
    }

    /** Describes the tasks that keep failing. */
    Stream<String> failures() {
        return queue == null ? Stream.empty() : queue.all().flatMap(queued -> queued.failure().stream());
    }
}
