package io.spirula.librados.objecter;

import java.util.function.LongConsumer;

/** Requests OSD maps from the monitors. */
public interface OsdMapSource {
    /**
     * Subscribes to OSD maps from {@code epoch} on, or to the current map if it is 0.
     *
     * @param lasting whether the subscription is continuous instead of one-time
     */
    void request(int epoch, boolean lasting);

    /** Records that all OSD maps up to {@code epoch} have arrived, which advances the subscription. */
    void got(int epoch);

    /** Asks the monitors for the newest map's epoch. There is no answer if they cannot be reached in time. */
    void newestEpoch(LongConsumer answer);
}
