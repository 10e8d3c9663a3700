package io.spirula.rgw.gateway;

import io.spirula.rgw.store.BlobStore;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.UserThrottle;
import io.spirula.rgw.stream.WorkerPool;

/** A store's blobs, the places for new ones, and the memory and the workers for streams to and from them. */
record ObjectDataStore(
        GatewayStore driver,
        StorageClassPlacement placement,
        StreamMemoryBudget memory,
        WorkerPool workers,
        BackgroundTasks background,
        UserThrottle pace) {
    ObjectDataStore(
            GatewayStore driver,
            StorageClassPlacement placement,
            StreamMemoryBudget memory,
            WorkerPool workers,
            BackgroundTasks background) {
        this(driver, placement, memory, workers, background, UserThrottle.NONE);
    }

    /** Returns this store for the requests of one user. All anonymous senders have one share of the memory. */
    ObjectDataStore of(UserThrottle user, boolean anonymous) {
        return new ObjectDataStore(driver, placement, anonymous ? memory : memory.of(user), workers, background, user);
    }

    BlobStore blobs(String place) {
        return driver.blobs(place);
    }
}
