package io.spirula.rgw.operation;

import io.spirula.rgw.gateway.Bucket;
import io.spirula.rgw.gateway.BucketRegistry;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.ObjectOwnership;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The owner of the objects in a bucket without ownership controls. Each bucket has its own value, and the store has one
 * for new buckets.
 */
public enum DefaultOwnership {
    /** The uploader owns an object, as on Ceph. */
    UPLOADER("uploader", ObjectOwnership.OBJECT_WRITER),
    BUCKET_OWNER("bucket-owner", ObjectOwnership.BUCKET_OWNER);

    /** The advice for a store whose operator has made no choice. */
    public static final String ADVICE = "S3 users keep their access to what they upload to the buckets of others;"
            + " 'radosgw-admin ownership set --object-owner=bucket-owner' ends that"
            + " (after an upgrade from 0.1, finalize it first)";

    /** The key in a gateway's status report whose value is "false" while the operator has made no choice. */
    public static final String STATUS_KEY = "ownership_chosen";

    /** The name of the bucket's attribute, and of the global setting. */
    static final String DOCUMENT = "default-ownership";

    private final String text;
    private final ObjectOwnership ownership;

    DefaultOwnership(String text, ObjectOwnership ownership) {
        this.text = text;
        this.ownership = ownership;
    }

    /** Returns the value with a name such as {@code bucket-owner}, if there is one. */
    public static Optional<DefaultOwnership> named(@Nullable String name) {
        return Stream.of(values()).filter(value -> value.text.equals(name)).findAny();
    }

    public static DefaultOwnership of(Bucket bucket) {
        return bucket.document(DOCUMENT) == null ? UPLOADER : BUCKET_OWNER;
    }

    /** Returns the value that has been chosen for new buckets. Without one, they get {@link #UPLOADER}. */
    public static CompletableFuture<Optional<DefaultOwnership>> ofNewBuckets(GatewayStorageLayer gateway) {
        return gateway.settings().find(GatewayStorageLayer.GLOBAL, DOCUMENT).thenApply(DefaultOwnership::named);
    }

    /** Stores this value for new buckets, unless one has been chosen. Returns whether it was stored. */
    public CompletableFuture<Boolean> initialize(GatewayStorageLayer gateway) {
        return gateway.settings().replace(GatewayStorageLayer.GLOBAL, DOCUMENT, null, text);
    }

    /** Stores this value for new buckets, and then in all existing ones. No object is rewritten. */
    public CompletableFuture<Void> storeEverywhere(GatewayStorageLayer gateway) {
        BucketRegistry buckets = gateway.buckets();
        return gateway.settings()
                .find(GatewayStorageLayer.GLOBAL, DOCUMENT)
                .thenCompose(before -> gateway.settings().replace(GatewayStorageLayer.GLOBAL, DOCUMENT, before, text))
                .thenAccept(S3Error.OPERATION_ABORTED::throwUnless)
                .thenCompose(x -> buckets.each(bucket -> of(bucket) == this
                        ? CompletableFuture.completedFuture(bucket)
                        : buckets.update(bucket, this::storedIn)));
    }

    /** Returns a copy of a bucket with this value. */
    public Bucket storedIn(Bucket bucket) {
        return bucket.withDocument(DOCUMENT, this == UPLOADER ? null : text);
    }

    public ObjectOwnership ownership() {
        return ownership;
    }

    @Override
    public String toString() {
        return text;
    }
}
