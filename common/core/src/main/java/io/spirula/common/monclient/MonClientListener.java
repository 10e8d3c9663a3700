package io.spirula.common.monclient;

import java.util.Map;

/**
 * Receives the events of a {@link MonClient}. All methods are called on the client's reactor. Maps other than the
 * monitor map arrive as messages at the owner's dispatcher.
 */
public interface MonClientListener {
    /**
     * Called when a monitor has authenticated this client, at first and after each lost session. The client itself
     * repeats its pending requests.
     */
    default void sessionOpened(long globalId) {}

    /** Called when the monitor session is lost. The client then hunts for another monitor. */
    default void sessionLost(String reason) {}

    /**
     * Called when no monitor accepts this client, although some can be reached. Called once for each reason; the client
     * continues to try.
     */
    default void refusedByMonitors(String reason) {}

    /** Called with the complete central configuration for this client. Ceph: MConfig. */
    default void configured(Map<String, String> options) {}

    /** Called after the client has received a new monitor map. */
    default void monMapChanged() {}
}
