package io.spirula.rgw.s3.access;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.xml.XmlElement;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Reads, replaces and removes the ownership controls of a bucket. */
public final class OwnershipControls {
    private OwnershipControls() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        String ownership = call.bucketDocument(Authorizer.OWNERSHIP_CONTROLS, S3Error.OWNERSHIP_CONTROLS_NOT_FOUND);
        return XmlResponses.answer(
                "OwnershipControls",
                xml -> xml.start("Rule").text("ObjectOwnership", ownership).end("Rule"));
    }

    public static CompletableFuture<Response> put(RequestContext call) {
        return call.xml("OwnershipControls").thenCompose(document -> {
            List<XmlElement> rules = document.all("Rule");
            S3Error.MALFORMED_XML.throwIf(rules.size() != 1, "Ownership controls have one rule.");
            ObjectOwnership ownership = S3Error.MALFORMED_XML.throwIfNull(
                    ObjectOwnership.named(rules.getFirst().required("ObjectOwnership")), "The ownership is not valid.");
            return call.updateBucket(200, bucket -> {
                ownership.requireCompatible(call.access().settings(bucket).acl());
                return bucket.withDocument(Authorizer.OWNERSHIP_CONTROLS, ownership.toString());
            });
        });
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return call.updateBucket(204, bucket -> bucket.withDocument(Authorizer.OWNERSHIP_CONTROLS, null));
    }
}
