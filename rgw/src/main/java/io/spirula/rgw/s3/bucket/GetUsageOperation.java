package io.spirula.rgw.s3.bucket;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.Quota;
import io.spirula.rgw.storage.QuotaEnforcer;
import io.spirula.rgw.storage.StorageUsage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlWriter;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;

/** Implements Ceph's extension {@code GET /?usage}: the storage usage of the caller's buckets, with the quotas. */
public final class GetUsageOperation implements S3Operation {
    private final QuotaEnforcer quotas;

    public GetUsageOperation(QuotaEnforcer quotas) {
        this.quotas = quotas;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        call.require(Right.Only.SIGNED);
        User user = Objects.requireNonNull(call.user());
        XmlWriter buckets = XmlWriter.fragment();
        StorageUsage.Sum sum = new StorageUsage.Sum();
        CompletableFuture<Void> counted = call.buckets()
                .each(
                        user,
                        bucket -> call.buckets().recentUsage(bucket).thenAccept(usage -> {
                            sum.add(usage);
                            buckets.start("Entry").text("Bucket", bucket.name());
                            buckets.text("Bytes", usage.bytes())
                                    .text("Bytes_Rounded", usage.rounded())
                                    .end("Entry");
                        }));
        return counted.thenApply(x -> {
            Quota ofUser = quotas.ofUser(user);
            Quota ofBuckets = quotas.ofBucket(null, user);
            XmlWriter xml = new XmlWriter().start("Usage").start("Entries").end("Entries");
            xml.start("Summary")
                    .text("QuotaMaxBytes", ofUser.maxSize())
                    .text("QuotaMaxBuckets", user.maxBuckets())
                    .text("QuotaMaxObjCount", ofUser.maxObjects())
                    .text("QuotaMaxBytesPerBucket", ofBuckets.maxSize())
                    .text("QuotaMaxObjCountPerBucket", ofBuckets.maxObjects())
                    .text("TotalBytes", sum.total().bytes())
                    .text("TotalBytesRounded", sum.total().rounded())
                    .text("TotalEntries", sum.total().objects())
                    .end("Summary");
            xml.start("CapacityUsed").start("User").start("Buckets").raw(buckets.toBytes());
            return XmlResponses.xml(
                    xml.end("Buckets").end("User").end("CapacityUsed").end("Usage"));
        });
    }
}
