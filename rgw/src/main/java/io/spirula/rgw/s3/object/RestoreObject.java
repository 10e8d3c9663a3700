package io.spirula.rgw.s3.object;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.storage.ObjectVersion;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Confirms that an object of an archive class is restored. It always is, because no class is offline here. */
public final class RestoreObject implements S3Operation {
    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        ObjectVersion version = call.object();
        return call.xml("RestoreRequest").thenApply(request -> {
            if (request.child("Days") != null) {
                NumberParser.between(request.required("Days"), "Days", 1, Integer.MAX_VALUE);
            }
            String tier = request.path("GlacierJobParameters").path("Tier").text();
            S3Error.MALFORMED_XML.throwUnless(
                    List.of("", "Standard", "Bulk", "Expedited").contains(tier.strip()),
                    "Tier must be Standard, Bulk or Expedited.");
            S3Error.INVALID_OBJECT_STATE.throwUnless(StorageClasses.isArchive(version.storageClass()));
            return call.withVersionId(Response.of(200), version);
        });
    }
}
