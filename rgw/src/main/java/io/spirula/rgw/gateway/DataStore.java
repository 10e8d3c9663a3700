package io.spirula.rgw.gateway;

import io.spirula.rgw.store.Blobs;
import io.spirula.rgw.store.GatewayStore;
import io.spirula.rgw.store.Placement;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.stream.Pace;
import io.spirula.rgw.stream.Workers;

/** A store's blobs, the places for new ones, and the memory and the workers for streams to and from them. */
record DataStore(
        GatewayStore driver,
        Placement placement,
        StreamMemory memory,
        Workers workers,
        BackgroundTasks background,
        Pace pace) {
    DataStore(
            GatewayStore driver,
            Placement placement,
            StreamMemory memory,
            Workers workers,
            BackgroundTasks background) {
        this(driver, placement, memory, workers, background, Pace.NONE);
    }

    /** Returns this store for the requests of one user. All anonymous senders have one share of the memory. */
    DataStore of(Pace user, boolean anonymous) {
        return new DataStore(driver, placement, anonymous ? memory : memory.of(user), workers, background, user);
    }

    Blobs blobs(String place) {
        return driver.blobs(place);
    }
}
