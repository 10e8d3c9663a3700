package io.spirula.mgr.rbd;

import io.spirula.common.command.CommandException;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.message.mgr.RbdImageIoStats;
import io.spirula.rbd.internal.ImageSpec;
import io.spirula.rbd.internal.RbdPoolNamespace;
import io.spirula.rbd.internal.TenantRights;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Asynchronous operations on a cluster's rbd images and on the rbd tasks that its pools store. No method blocks. The
 * futures complete on any thread, and fail with a {@link io.spirula.common.command.CommandException} if a request to
 * the cluster fails or times out.
 */
public interface RbdBackend {
    /** The maximum number of tasks that may be queued for one namespace of a pool. */
    int TASKS_OF_A_NAMESPACE_MAX = 2_500;

    /** The maximum size of an encoded rbd task, in bytes. */
    int TASK_BYTES_MAX = 4096;

    /** Creates the backend through which the manager works on a cluster's rbd images. */
    @FunctionalInterface
    interface RbdBackendFactory {
        /**
         * Creates the backend without blocking. {@code client} holds the entity name, the cephx key and the monitor
         * addresses.
         */
        RbdBackend connect(Config client, Clock clock, TenantRights tenants);
    }

    /**
     * The tasks that are stored in a pool, from all its namespaces.
     *
     * @param lastSequence the highest sequence number in use, including those of tasks that Spirula cannot run
     */
    record StoredTasks(List<ImageTask> tasks, long lastSequence) {}

    /**
     * The result of looking up an rbd image before a task is created for it.
     *
     * @param id empty if there is no such image
     * @param refusal the reason why the image gets no new task, or null
     */
    record PrecheckResult(String id, @Nullable CommandException refusal) {}

    /** The final result of a task. A task that should be retried fails its future instead. */
    enum TaskResult {
        DONE,
        NO_IMAGE,
        CANCELED
    }

    CompletableFuture<StoredTasks> stored(String pool);

    /**
     * Returns the names of a pool's rbd images in all namespaces, by image id. Lists at most
     * {@link RbdImageIoStats#IMAGES_MAX} images.
     */
    CompletableFuture<Map<RbdImageIoStats.ImageId, String>> names(String pool);

    CompletableFuture<PrecheckResult> find(ImageSpec spec, ImageTask.Action action);

    CompletableFuture<Void> store(ImageTask task);

    /** Removes a task from its pool. Succeeds if the task or the pool does not exist. */
    CompletableFuture<Void> deleteTask(ImageTask task);

    /**
     * Does the work of a task, or resumes it after an interruption. The callbacks {@code canceled} and {@code progress}
     * are called on another thread. Fails with EINPROGRESS if the image waits for its deferment or its clones.
     *
     * @param progress receives the completed fraction, from 0 to 1
     */
    CompletableFuture<TaskResult> execute(ImageTask task, BooleanSupplier canceled, DoubleConsumer progress);

    /** Returns the namespaces of a pool that may have images, including the default one. */
    CompletableFuture<List<String>> namespaces(String pool);

    /**
     * Removes the images from a namespace's trash whose deferment has ended, except those that have clones. Continues
     * after a failure, and then fails at the end.
     */
    CompletableFuture<Void> purgeTrash(String pool, String namespace);

    /** An rbd image with snapshot-based mirroring enabled. */
    record MirroredImage(ImageSpec spec, String id, boolean isPrimary) {}

    /** The mirrored rbd images of a pool, with the error for each namespace that could not be listed completely. */
    record MirroredImageListing(List<MirroredImage> images, Map<String, String> incomplete) {}

    /** Returns the images of a pool that are mirrored by snapshots, in all namespaces. */
    CompletableFuture<MirroredImageListing> mirrored(String pool);

    /**
     * Checks that a mirror snapshot schedule can be set on an image, or on a namespace if the image name is empty.
     * Completes with the image's id, or an empty string for a namespace. Fails with EINVAL if it cannot.
     */
    CompletableFuture<String> schedulable(ImageSpec spec);

    /** Takes a mirror snapshot. Does nothing if the image is gone, or is not primary any more. */
    CompletableFuture<Void> snapshot(MirroredImage image);

    /** Runs blocking work in the pool and namespace of an image, on a thread of its own. */
    <T> CompletableFuture<T> inNamespace(ImageSpec spec, Function<RbdPoolNamespace, T> work);

    /** Cancels the tasks in flight and disconnects from the cluster. */
    void close();
}
