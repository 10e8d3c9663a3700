package io.spirula.rgw.operation;

import io.spirula.common.http.message.Response;
import java.util.concurrent.CompletableFuture;

/** One operation of S3. Its route has its {@link DeclaredRights}. */
@FunctionalInterface
public interface S3Operation {
    /** Returns the response. Fails with an {@link io.spirula.rgw.message.S3Exception} that the client gets. */
    CompletableFuture<Response> run(RequestContext call);

    /** Reads the parts of a request that the conditions of policies need. Runs once, before the action is checked. */
    default CompletableFuture<RequestContext> prepare(RequestContext call) {
        return CompletableFuture.completedFuture(call);
    }
}
