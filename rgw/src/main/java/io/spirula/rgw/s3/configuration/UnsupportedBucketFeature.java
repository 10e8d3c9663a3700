package io.spirula.rgw.s3.configuration;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import java.util.concurrent.CompletableFuture;

/**
 * A stub for a bucket feature that the gateway lacks, such as transfer acceleration. Reading returns an empty document,
 * disabling succeeds, and enabling fails with NotImplemented.
 */
public record UnsupportedBucketFeature(String root) {
    public CompletableFuture<Response> get(RequestContext call) {
        return XmlResponses.answer(root, xml -> {});
    }

    public CompletableFuture<Response> put(RequestContext call) {
        return call.xml(root).thenApply(configuration -> {
            String status = configuration.value("Status");
            S3Error.NOT_IMPLEMENTED.throwUnless(configuration.children().isEmpty() || "Suspended".equals(status));
            return Response.of(200);
        });
    }
}
