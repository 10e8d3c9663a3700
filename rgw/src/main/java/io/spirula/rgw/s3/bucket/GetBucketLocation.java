package io.spirula.rgw.s3.bucket;

import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.Operation;
import java.util.concurrent.CompletableFuture;

/** Returns the bucket's region. It is empty for the region us-east-1, as from Amazon S3. */
public final class GetBucketLocation implements Operation {
    @Override
    public CompletableFuture<Response> run(Call call) {
        String region = call.gateway().location(call.bucket()).region();
        return Documents.answer("LocationConstraint", xml -> xml.raw(region.equals("us-east-1") ? "" : region));
    }
}
