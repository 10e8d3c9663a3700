package io.spirula.rgw.storage;

import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.stream.WorkerPool;
import java.util.function.Supplier;

/**
 * The services for reading and writing object data: the storage driver, the placement of storage classes, the memory
 * budget, the worker threads and the user's throttle.
 */
record ObjectDataContext(
        GatewayStore driver,
        Supplier<StorageClassPlacement> placements,
        StreamBuffers memory,
        WorkerPool workers,
        BackgroundTasks background,
        UserThrottle throttle) {
    ObjectDataContext(
            GatewayStore driver,
            Supplier<StorageClassPlacement> placements,
            StreamBuffers memory,
            WorkerPool workers,
            BackgroundTasks background) {
        this(driver, placements, memory, workers, background, UserThrottle.NONE);
    }

    /**
     * Returns a view of these services that charges throttling and buffer memory to one user. All anonymous requests
     * share one memory account.
     */
    ObjectDataContext of(UserThrottle user, boolean anonymous) {
        return new ObjectDataContext(
                driver, placements, anonymous ? memory : memory.of(user), workers, background, user);
    }

    StorageClassPlacement placement() {
        return placements.get();
    }

    /** See {@link StoragePools#placeForWrites}. */
    String placeForWrites(String storageClass) {
        return driver.writablePlace(placement().place(storageClass));
    }

    BlobStore blobs(String place) {
        return driver.blobs(place);
    }
}
