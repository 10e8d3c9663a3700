package io.spirula.rgw.store;

import io.spirula.common.encoding.Bytes;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/** The attributes of blobs. They belong to a blob's first piece, and exist as long as it does. */
public interface BlobAttributes {

    /** Returns the attributes of a blob, or an empty map if the blob does not exist. */
    CompletableFuture<Map<String, Bytes>> attributes(String place, String id);

    /** Changes the attributes of a blob. Returns false if a precondition does not hold or the blob does not exist. */
    CompletableFuture<Boolean> changeAttributes(String place, String id, AttributeChange change);

    /**
     * Removes a blob's first piece with its attributes. Returns false if it stays, because a precondition does not
     * hold.
     *
     * @param expected as in {@link AttributeChange}
     */
    CompletableFuture<Boolean> removeFirstPiece(String place, String id, Map<String, Bytes> expected);
}
