package io.spirula.rgw.s3;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.auth.AuthType;
import io.spirula.rgw.auth.AuthenticatedRequest;
import io.spirula.rgw.auth.Authenticator;
import io.spirula.rgw.auth.FormUpload;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestTarget;
import io.spirula.rgw.s3.cors.Cors;
import io.spirula.rgw.s3.object.PostObject;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.BucketRegistry;
import io.spirula.rgw.storage.UserRegistry;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** The stages that find out who has sent a request, and the CORS answers to requests without a verified sender. */
record AuthenticationStages(
        UserRegistry users,
        BucketRegistry buckets,
        Authenticator authenticator,
        RequestTargetParser targetParser,
        Cors cors,
        S3ServiceOptions options) {
    /** Checks the signature in the headers or in the query. */
    CompletableFuture<Response> verifySignature(Exchange exchange, Pipeline next) {
        Request request = exchange.request;
        String hostBucket = targetParser.bucketOfHost(request);
        return authenticator
                .authenticate(request, hostBucket.isEmpty() ? null : hostBucket)
                .exceptionallyCompose(error -> failWithCors(request, error))
                .thenCompose(sender -> next.run(exchange.with(sender)));
    }

    /** Reads a browser's form up to its file, checks the signed policy, and turns the form into an upload. */
    CompletableFuture<Response> verifyForm(Exchange exchange, Pipeline next) {
        Request request = exchange.request;
        return FormUpload.read(request)
                .thenCompose(form -> authenticator.authenticate(request, form, targetParser.bucketAsWritten(request)))
                .exceptionallyCompose(error -> failWithCors(request, error))
                .thenCompose(form -> {
                    AuthenticatedRequest upload = PostObject.asUpload(form, request);
                    WriteRequestAllowlist.check("object PUT", "", upload.request());
                    Bytes key = Bytes.of(upload.request().headers().get("key", ""));
                    return next.run(exchange.with(upload).with(exchange.target().withKey(key)));
                });
    }

    /** Ignores any signature. */
    CompletableFuture<Response> anonymous(Exchange exchange, Pipeline next) {
        return next.run(exchange.with(
                new AuthenticatedRequest(null, null, null, AuthType.ANONYMOUS, exchange.request, 0, new Headers())));
    }

    /** Handles a CORS preflight (OPTIONS) request, which is never signed. */
    CompletableFuture<Response> preflight(Exchange exchange) {
        Request request = exchange.request;
        return unverifiedTarget(request)
                .thenCompose(target -> bucket(target).thenApply(bucket -> {
                    if (bucket == null && options.corsOrigins().isEmpty()) {
                        throw S3Error.NO_SUCH_BUCKET.ofBucket(target.bucket());
                    }
                    return cors.preflight(bucket, request.headers());
                }));
    }

    /** Fails with an authentication error, such as an expired URL, after adding the bucket's CORS headers to it. */
    private CompletableFuture<AuthenticatedRequest> failWithCors(Request request, Throwable error) {
        if (!request.headers().has("origin") || !(Futures.cause(error) instanceof S3Exception refused)) {
            return CompletableFuture.failedFuture(error);
        }
        return unverifiedTarget(request)
                .thenCompose(this::bucket)
                .thenAccept(bucket -> cors.headers(bucket, request).forEach(refused::withHeader))
                .handle((x, failure) -> {
                    throw refused;
                });
    }

    /** Returns the target of an unauthenticated request. The tenant comes from the access key of a presigned URL. */
    private CompletableFuture<RequestTarget> unverifiedTarget(Request request) {
        String credential =
                request.query().get("X-Amz-Credential", request.query().get("AWSAccessKeyId", ""));
        return users.findByKey(credential.split("/", 2)[0])
                .thenApply(user -> targetParser.target(request, user == null ? "" : user.tenant()));
    }

    private CompletableFuture<@Nullable Bucket> bucket(RequestTarget target) {
        return buckets.find(target.tenant(), target.bucket());
    }
}
