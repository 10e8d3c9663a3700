package io.spirula.rgw.s3.access;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.PublicAccessBlock;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;

/** Reads, replaces and removes the public access block of a bucket. */
public final class BucketPublicAccess {
    private static final String ROOT = "PublicAccessBlockConfiguration";

    private BucketPublicAccess() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        String stored = call.bucketDocument(Authorizer.PUBLIC_ACCESS_BLOCK, S3Error.NO_SUCH_PUBLIC_ACCESS_BLOCK);
        PublicAccessBlock block = PublicAccessBlock.of(stored);
        return XmlResponses.answer(
                ROOT,
                xml -> xml.text("BlockPublicAcls", block.blockPublicAcls())
                        .text("IgnorePublicAcls", block.ignorePublicAcls())
                        .text("BlockPublicPolicy", block.blockPublicPolicy())
                        .text("RestrictPublicBuckets", block.restrictPublicBuckets()));
    }

    public static CompletableFuture<Response> put(RequestContext call) {
        return call.xml(ROOT).thenCompose(document -> {
            PublicAccessBlock block = new PublicAccessBlock(
                    isOn(document, "BlockPublicAcls"),
                    isOn(document, "IgnorePublicAcls"),
                    isOn(document, "BlockPublicPolicy"),
                    isOn(document, "RestrictPublicBuckets"));
            return call.updateBucket(
                    200, bucket -> bucket.withDocument(Authorizer.PUBLIC_ACCESS_BLOCK, block.toString()));
        });
    }

    private static boolean isOn(XmlElement document, String setting) {
        String value = document.value(setting);
        if (value != null && !value.equalsIgnoreCase("true") && !value.equalsIgnoreCase("false")) {
            throw XmlElement.malformed(setting + " must be true or false.");
        }
        return "true".equalsIgnoreCase(value);
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return call.updateBucket(204, bucket -> bucket.withDocument(Authorizer.PUBLIC_ACCESS_BLOCK, null));
    }
}
