package io.spirula.rgw.s3.bucket;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.Bucket;
import io.spirula.rgw.storage.Versioning;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.util.concurrent.CompletableFuture;

/** Reads and changes whether a bucket keeps old versions. */
public final class BucketVersioning {
    private BucketVersioning() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        XmlWriter xml = XmlWriter.s3("VersioningConfiguration");
        switch (call.bucket().versioning()) {
            case OFF -> {}
            case ENABLED -> xml.text("Status", "Enabled");
            case SUSPENDED -> xml.text("Status", "Suspended");
        }
        return CompletableFuture.completedFuture(XmlResponses.xml(xml.end("VersioningConfiguration")));
    }

    public static CompletableFuture<Response> put(RequestContext call) {
        return call.xml("VersioningConfiguration").thenCompose(configuration -> {
            // Clients use both spellings.
            if ("Enabled".equals(configuration.value("MfaDelete"))
                    || "Enabled".equals(configuration.value("MFADelete"))) {
                throw S3Error.NOT_IMPLEMENTED.exception("The gateway has no multi-factor authentication.");
            }
            String status = configuration.required("Status");
            Versioning versioning = switch (status) {
                case "Enabled" -> Versioning.ENABLED;
                case "Suspended" -> Versioning.SUSPENDED;
                default -> throw XmlElement.malformed("Status must be Enabled or Suspended.");
            };
            return call.updateBucket(200, bucket -> with(bucket, versioning));
        });
    }

    /** Returns a bucket with another versioning. Fails with InvalidBucketState if Object Lock forbids that. */
    public static Bucket with(Bucket bucket, Versioning versioning) {
        if (bucket.objectLock() && versioning != Versioning.ENABLED) {
            throw S3Error.INVALID_BUCKET_STATE.exception("A bucket with object locks must keep its versions.");
        }
        return bucket.withVersioning(versioning);
    }
}
