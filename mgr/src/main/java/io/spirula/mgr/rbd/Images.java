package io.spirula.mgr.rbd;

import io.spirula.common.command.Refusal;
import io.spirula.common.config.Config;
import io.spirula.common.env.Clock;
import io.spirula.common.message.mgr.ImageLoad;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.DoubleConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The rbd images and the stored tasks of a cluster. No method blocks. The futures complete on any thread, and fail with
 * a {@link io.spirula.common.command.Refusal} if a request to the cluster fails or passes its deadline.
 */
public interface Images {
    /** The number of tasks that may wait in one namespace of a pool. */
    int TASKS_OF_A_NAMESPACE_MAX = 2_500;

    /** The size of a stored task. */
    int TASK_BYTES_MAX = 4096;

    /** Creates the access to a cluster's images. */
    @FunctionalInterface
    interface Connector {
        /** Returns at once. {@code client} has the name, the key and the monitor to use. */
        Images connect(Config client, Clock clock);
    }

    /**
     * The tasks that a pool stores, in all namespaces.
     *
     * @param lastSequence the highest number in use, also by tasks of a kind that is not supported
     */
    record Stored(List<Task> tasks, long lastSequence) {}

    /**
     * An image that was looked up.
     *
     * @param id empty if there is no such image
     * @param refusal the reason why no new task may remove the image, or null
     */
    record Found(String id, @Nullable Refusal refusal) {}

    /** The ways in which a removal ends for good. One that is worth another attempt fails instead. */
    enum End {
        REMOVED,
        NO_IMAGE,
        CANCELED
    }

    CompletableFuture<Stored> stored(String pool);

    /** Returns the names of a pool's images in all namespaces, up to {@link ImageLoad#IMAGES_MAX}. */
    CompletableFuture<Map<ImageLoad.Image, String>> names(String pool);

    CompletableFuture<Found> find(ImageSpec spec, boolean inTrash);

    CompletableFuture<Void> store(Task task);

    /** Removes a task from its pool. Succeeds if the task or the pool does not exist. */
    CompletableFuture<Void> forget(Task task);

    /**
     * Removes a task's image, or continues an earlier attempt. Both callbacks run on another thread.
     *
     * @param progress receives the share of the work that is done
     */
    CompletableFuture<End> remove(Task task, BooleanSupplier canceled, DoubleConsumer progress);

    /** An image that is mirrored by snapshots. */
    record Mirrored(ImageSpec spec, String id, boolean isPrimary) {}

    /** The mirrored images of a pool, and for each namespace that was not read to its end, the reason. */
    record Listing(List<Mirrored> images, Map<String, String> incomplete) {}

    /** Returns the images of a pool that are mirrored by snapshots, in all namespaces. */
    CompletableFuture<Listing> mirrored(String pool);

    /**
     * Checks that a schedule may name an image, or a namespace if the image's name is empty. Returns the image's id, or
     * an empty text for a namespace. Fails with EINVAL if the check fails.
     */
    CompletableFuture<String> schedulable(ImageSpec spec);

    /** Takes a mirror snapshot. Does nothing if the image is gone, or is not primary any more. */
    CompletableFuture<Void> snapshot(Mirrored image);

    /** Stops all work and disconnects. */
    void close();
}
