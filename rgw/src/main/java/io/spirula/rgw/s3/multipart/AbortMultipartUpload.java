package io.spirula.rgw.s3.multipart;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.gateway.MultipartUploads;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import java.util.concurrent.CompletableFuture;

/** Ends a multipart upload and discards its parts. */
public final class AbortMultipartUpload implements S3Operation {
    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        MultipartUploads uploads = call.objects().uploads();
        return uploads.find(call.key(), call.query().get("uploadId", ""))
                .thenCompose(upload -> uploads.abort(call.key(), upload))
                .thenApply(x -> Response.of(204));
    }
}
