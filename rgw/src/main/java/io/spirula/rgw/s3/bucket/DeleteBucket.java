package io.spirula.rgw.s3.bucket;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.s3.logging.BucketLogging;
import java.util.concurrent.CompletableFuture;

/** Deletes an empty bucket. */
public final class DeleteBucket implements S3Operation {
    private final BucketLogging logging;

    public DeleteBucket(BucketLogging logging) {
        this.logging = logging;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        return call.confirmRights()
                .thenCompose(x -> call.buckets().remove(call.bucket()))
                .thenCompose(x -> logging.finish(call))
                .thenApply(x -> Response.of(204));
    }
}
