package io.spirula.rgw.s3.lifecycle;

import io.spirula.rgw.lifecycle.LifecycleConfiguration;
import io.spirula.rgw.lifecycle.TransitionMinimumSize;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.BucketXmlConfiguration;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.s3.object.StorageClasses;
import io.spirula.rgw.xml.XmlElement;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads, replaces and removes the lifecycle rules of buckets. */
public final class BucketLifecycle {
    private static final BucketXmlConfiguration DOCUMENT = new BucketXmlConfiguration(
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
                                ? child.with("ID", call.gateway().uniqueName())
                                : child);
            }
            XmlElement named = new XmlElement(document.name(), children);
            String minimum = call.headers().get(TransitionMinimumSize.HEADER);
            LifecycleConfiguration.of(named, TransitionMinimumSize.of(minimum))
                    .storageClasses()
                    .forEach(name -> StorageClasses.check(call, name));
            return store(call, 200, DOCUMENT.text(named), minimum)
                    .thenApply(response -> response.withOptional(TransitionMinimumSize.HEADER, minimum));
        });
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return store(call, 204, null, null);
    }

    private static CompletableFuture<Response> store(
            RequestContext call, int status, @Nullable String rules, @Nullable String minimum) {
        return call.updateBucket(
                status,
                bucket -> bucket.withDocument(DOCUMENT.name(), rules)
                        .withDocument(TransitionMinimumSize.HEADER, minimum));
    }
}
