package io.spirula.rgw.s3.bucket;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import java.util.concurrent.CompletableFuture;

/** Returns the bucket's region. It is empty for the region us-east-1, as from Amazon S3. */
public final class GetBucketLocation implements S3Operation {
    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        String region = call.location(call.bucket()).region();
        return XmlResponses.answer("LocationConstraint", xml -> xml.raw(region.equals("us-east-1") ? "" : region));
    }
}
