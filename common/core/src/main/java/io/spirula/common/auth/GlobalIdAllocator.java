package io.spirula.common.auth;

/** Assigns cluster-wide ids to new client instances. */
@FunctionalInterface
public interface GlobalIdAllocator {
    /**
     * Returns an id that no client has had before, or 0 if none can be assigned without a quorum. The client then
     * retries later.
     */
    long assign();

    /**
     * Returns whether the monitor that owns this allocator can serve clients now. If not, it turns away even clients
     * that already have a global id, so that they try another monitor.
     */
    default boolean isServing() {
        return true;
    }
}
