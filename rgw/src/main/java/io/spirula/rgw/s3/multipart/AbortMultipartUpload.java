package io.spirula.rgw.s3.multipart;

import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.storage.MultipartUploads;
import java.util.concurrent.CompletableFuture;

/**
 * Ends a multipart upload and discards its parts. As on Amazon S3, the request also succeeds if the upload has already
 * been aborted or completed, and gets NoSuchUpload if the key never had it.
 */
public final class AbortMultipartUpload implements S3Operation {
    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        MultipartUploads uploads = call.objects().uploads();
        String id = call.query().get("uploadId", "");
        return uploads.find(call.key(), id)
                .thenCompose(upload -> uploads.abort(call.key(), upload))
                .thenApply(x -> Response.of(204))
                .exceptionallyCompose(error -> Futures.cause(error) instanceof S3Exception refusal
                                && refusal.error() == S3Error.NO_SUCH_UPLOAD
                                && uploads.hasIssued(call.key(), id)
                        ? CompletableFuture.completedFuture(Response.of(204))
                        : CompletableFuture.failedFuture(error));
    }
}
