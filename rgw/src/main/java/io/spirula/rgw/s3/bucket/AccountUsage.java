package io.spirula.rgw.s3.bucket;

import io.spirula.rgw.gateway.Quota;
import io.spirula.rgw.gateway.Quotas;
import io.spirula.rgw.gateway.Usage;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.xml.XmlWriter;
import java.util.concurrent.CompletableFuture;

/** Returns the usage of the sender's buckets, with the quotas: an extension of Ceph, {@code GET /?usage}. */
public final class AccountUsage implements Operation {
    @Override
    public CompletableFuture<Response> run(Call call) {
        User user = call.user();
        if (user == null) {
            throw new S3Exception(S3Error.ACCESS_DENIED);
        }
        XmlWriter buckets = XmlWriter.fragment();
        Usage[] sum = {Usage.NONE};
        return call.gateway()
                .buckets()
                .each(
                        user,
                        bucket -> call.gateway().buckets().usage(bucket).thenAccept(usage -> {
                            sum[0] = sum[0].plus(usage);
                            buckets.start("Entry")
                                    .text("Bucket", bucket.name())
                                    .text("Bytes", usage.bytes())
                                    .text("Bytes_Rounded", usage.rounded())
                                    .end("Entry");
                        }))
                .thenApply(x -> {
                    Quotas quotas = call.gateway().quotas();
                    Quota ofUser = quotas.ofUser(user);
                    Quota ofBuckets = quotas.ofBucket(null, user);
                    return Documents.xml(new XmlWriter()
                            .start("Usage")
                            .start("Entries")
                            .end("Entries")
                            .start("Summary")
                            .text("QuotaMaxBytes", ofUser.maxSize())
                            .text("QuotaMaxBuckets", user.maxBuckets())
                            .text("QuotaMaxObjCount", ofUser.maxObjects())
                            .text("QuotaMaxBytesPerBucket", ofBuckets.maxSize())
                            .text("QuotaMaxObjCountPerBucket", ofBuckets.maxObjects())
                            .text("TotalBytes", sum[0].bytes())
                            .text("TotalBytesRounded", sum[0].rounded())
                            .text("TotalEntries", sum[0].objects())
                            .end("Summary")
                            .start("CapacityUsed")
                            .start("User")
                            .start("Buckets")
                            .raw(buckets.toBytes().utf8())
                            .end("Buckets")
                            .end("User")
                            .end("CapacityUsed")
                            .end("Usage"));
                });
    }
}
