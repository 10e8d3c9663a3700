package io.spirula.rgw.operation;

import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.NamedDocumentStore;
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

    /** The name of the bucket's attribute, and of the global setting. */
    static final String DOCUMENT = "default-ownership";

    /** The name of the attribute of a bucket for which an operator has chosen {@link #UPLOADER}. */
    private static final String CHOSEN = "uploader-chosen";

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

    /** Returns whether uploaders own the objects of a bucket only because that was the default at its creation. */
    public static boolean isUploaderWithoutChoice(Bucket bucket) {
        return of(bucket) == UPLOADER
                && bucket.document(CHOSEN) == null
                && bucket.document(Authorizer.OWNERSHIP_CONTROLS) == null
                && AccessRules.of(bucket) == AccessRules.S3;
    }

    /** Returns the operator's choice for the whole store, if there is one. */
    public static CompletableFuture<Optional<DefaultOwnership>> chosen(NamedDocumentStore settings) {
        return settings.find(GatewayMetadata.GLOBAL, DOCUMENT).thenApply(DefaultOwnership::named);
    }

    /** Returns the value for new buckets: the operator's choice, or else {@link #BUCKET_OWNER}. */
    public static CompletableFuture<DefaultOwnership> ofNewBuckets(NamedDocumentStore settings) {
        return chosen(settings).thenApply(choice -> choice.orElse(BUCKET_OWNER));
    }

    /** Stores this value for new buckets, and then in all existing ones. No object is rewritten. */
    public CompletableFuture<Void> storeEverywhere(BucketRegistry buckets, NamedDocumentStore settings) {
        return settings.find(GatewayMetadata.GLOBAL, DOCUMENT)
                .thenCompose(before -> settings.replace(GatewayMetadata.GLOBAL, DOCUMENT, before, text))
                .thenAccept(S3Error.OPERATION_ABORTED::throwUnless)
                .thenCompose(x -> buckets.each(bucket -> of(bucket) == this
                        ? CompletableFuture.completedFuture(bucket)
                        : buckets.update(bucket, this::storedIn)));
    }

    /** Returns a copy of a bucket with this value. */
    public Bucket storedIn(Bucket bucket) {
        return bucket.withDocument(DOCUMENT, this == UPLOADER ? null : text).withDocument(CHOSEN, null);
    }

    /** Returns a copy of a bucket with this value as the operator's choice, about which no health check warns. */
    public Bucket chosenFor(Bucket bucket) {
        return storedIn(bucket).withDocument(CHOSEN, this == UPLOADER ? "true" : null);
    }

    public ObjectOwnership ownership() {
        return ownership;
    }

    @Override
    public String toString() {
        return text;
    }
}
