package io.spirula.rgw.store;

import java.util.concurrent.CompletableFuture;

/** The copy of the users, buckets and settings in a data pool. Each change updates it. */
public interface MetadataCopy {
    /** The copy of a store that keeps none. */
    MetadataCopy NONE = new MetadataCopy() {};

    /** Makes the first copy in a placement target. Waits only for some seconds, and only logs a failure. */
    default CompletableFuture<Void> createIfMissing(String place) {
        return CompletableFuture.allOf();
    }

    /**
     * Brings the copy up to date, checks a part of it, and compacts it when that is due. Fails if the copy stays
     * behind, or if the original is lost.
     *
     * @param place the placement target for the copy if it has no pool yet, or its pool was deleted
     */
    default CompletableFuture<Void> maintain(String place) {
        return CompletableFuture.allOf();
    }

    /**
     * Moves the copy to a placement target, unless it is there, and removes it from all other pools. Of two concurrent
     * moves, one may fail. The call can be repeated.
     */
    default CompletableFuture<Void> moveTo(String place) {
        return CompletableFuture.allOf();
    }
}
