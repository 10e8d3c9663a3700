package io.spirula.common.auth;

/** Assigns cluster-wide ids to new client instances. */
@FunctionalInterface
public interface GlobalIdAllocator {
    /**
     * Returns an id that no client has had before, or 0 if none can be assigned without a quorum. The client then
     * retries later.
     */
    long assign();

    /** Returns whether this monitor can serve clients. If not, returning clients also try other monitors. */
    default boolean isServing() {
        return true;
    }
}
