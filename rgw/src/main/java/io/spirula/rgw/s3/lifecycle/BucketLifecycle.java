package io.spirula.rgw.s3.lifecycle;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.LifecycleWorker;
import io.spirula.rgw.lifecycle.TransitionMinimumSize;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.s3.object.StorageClasses;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.store.StorageClassPlacement;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads, replaces and removes the lifecycle rules of buckets. */
public final class BucketLifecycle {
    /** The stored LifecycleConfiguration document of a bucket. */
    public static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
            LifecycleConfiguration.DOCUMENT,
            LifecycleConfiguration.ROOT,
            S3Error.NO_SUCH_LIFECYCLE_CONFIGURATION,
            document -> LifecycleConfiguration.of(document, TransitionMinimumSize.NONE));

    private BucketLifecycle() {}

    /**
     * Returns the lifecycle rules and the minimum object size for transitions. Terraform polls until it reads back the
     * minimum size that it set.
     */
    public static CompletableFuture<Response> get(RequestContext call) {
        return DOCUMENT.get(call)
                .thenApply(response -> response.withOptional(
                        TransitionMinimumSize.HEADER, call.bucket().document(TransitionMinimumSize.HEADER)));
    }

    /** Replaces the bucket's lifecycle rules, and generates an ID for each rule that lacks one. */
    public static CompletableFuture<Response> put(RequestContext call) {
        return call.xml(LifecycleConfiguration.ROOT).thenCompose(document -> {
            List<XmlElement> children = new ArrayList<>();
            for (XmlElement child : document.children()) {
                String id = child.value("ID");
                children.add(
                        child.name().equals("Rule") && (id == null || id.isEmpty())
                                ? child.with("ID", call.ids().unique())
                                : child);
            }
            XmlElement named = new XmlElement(document.name(), children);
            String minimum = call.headers().get(TransitionMinimumSize.HEADER);
            checkStorageClasses(call.placement(), LifecycleConfiguration.of(named, TransitionMinimumSize.of(minimum)));
            String rules = DOCUMENT.text(named);
            return call.updateBucket(200, bucket -> withRules(bucket, rules, minimum))
                    .thenApply(response -> response.withOptional(TransitionMinimumSize.HEADER, minimum));
        });
    }

    /** Fails with InvalidStorageClass if a transition names a class that does not exist. */
    public static void checkStorageClasses(StorageClassPlacement placement, LifecycleConfiguration rules) {
        rules.storageClasses()
                .forEach(name -> S3Error.INVALID_STORAGE_CLASS.throwUnless(StorageClasses.exists(placement, name)));
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return call.updateBucket(
                204, bucket -> withRules(bucket, null, null).withDocument(LifecycleWorker.SUSPENDED, null));
    }

    private static Bucket withRules(Bucket bucket, @Nullable String rules, @Nullable String minimum) {
        return bucket.withDocument(DOCUMENT.name(), rules).withDocument(TransitionMinimumSize.HEADER, minimum);
    }
}
