package io.spirula.rgw.s3.configuration;

import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import java.util.concurrent.CompletableFuture;

/**
 * A configuration whose function the gateway does not have. It is always empty: a client that switches it off succeeds,
 * and one that relies on it gets NotImplemented.
 */
public record Unsupported(String root) {
    public CompletableFuture<Response> get(Call call) {
        return Documents.answer(root, xml -> {});
    }

    public CompletableFuture<Response> put(Call call) {
        return call.xml(root).thenApply(configuration -> {
            String status = configuration.value("Status");
            S3Error.NOT_IMPLEMENTED.throwUnless(configuration.children().isEmpty() || "Suspended".equals(status));
            return Response.of(200);
        });
    }
}
