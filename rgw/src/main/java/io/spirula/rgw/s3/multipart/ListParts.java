package io.spirula.rgw.s3.multipart;

import io.spirula.common.http.message.Response;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.operation.Authorizer;
import io.spirula.rgw.operation.NumberParser;
import io.spirula.rgw.operation.OwnerDisplayNames;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.AccessControlList;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.policy.BucketAccessSettings;
import io.spirula.rgw.policy.ObjectOwnership;
import io.spirula.rgw.storage.MultipartUpload;
import io.spirula.rgw.storage.MultipartUploads;
import io.spirula.rgw.storage.UploadedPart;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Lists the parts of a multipart upload. */
public final class ListParts implements S3Operation {
    private static final int MAX = 1000;

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        QueryParameters query = call.query();
        int max = NumberParser.upTo(query.get("max-parts"), "max-parts", MAX);
        int after =
                NumberParser.between(query.get("part-number-marker", "0"), "part-number-marker", 0, Integer.MAX_VALUE);
        String id = query.get("uploadId", "");
        MultipartUploads uploads = call.objects().uploads();
        CompletableFuture<MultipartUpload> found = uploads.find(call.key(), id).exceptionallyCompose(error -> {
            // Writers must learn that their own upload has ended.
            if (!call.isAllowed(new Right.OnTarget(Action.PUT_OBJECT))) {
                call.require(new Right.OnTarget(Action.LIST_MULTIPART_UPLOAD_PARTS));
            }
            return CompletableFuture.failedFuture(error);
        });
        return found.thenCompose(upload -> {
            AccessControlList acl = acl(call, upload);
            call.require(new Right.OnUpload(Action.LIST_MULTIPART_UPLOAD_PARTS, acl));
            // The end of the upload removes its parts, which must not look as if they had never arrived.
            CompletableFuture<MultipartUploads.PartPage> parts = uploads.parts(call.key(), id, after, max)
                    .thenCompose(page -> uploads.find(call.key(), id).thenApply(unused -> page));
            List<String> users = List.of(upload.owner(), upload.initiator());
            return parts.thenCombine(OwnerDisplayNames.find(call.users(), users), (page, owners) -> {
                XmlWriter xml = XmlWriter.s3("ListPartsResult")
                        .text("Bucket", call.bucket().name())
                        .text("Key", call.key().utf8());
                describe(xml, upload, owners);
                int last =
                        page.parts().isEmpty() ? after : page.parts().getLast().number();
                xml.text("PartNumberMarker", after).text("NextPartNumberMarker", last);
                xml.text("MaxParts", max).text("IsTruncated", page.more());
                for (UploadedPart part : page.parts()) {
                    xml.start("Part").text("PartNumber", part.number()).text("LastModified", part.modified());
                    xml.tag("ETag", part.etag()).text("Size", part.size());
                    part.checksums().forEach((name, value) -> xml.text("Checksum" + name, value));
                    xml.end("Part");
                }
                return XmlResponses.xml(xml.end("ListPartsResult"));
            });
        });
    }

    /**
     * Returns the ACL for listing the parts. An initiator that does not own its upload may do so while it may write.
     */
    private static AccessControlList acl(RequestContext call, MultipartUpload upload) {
        BucketAccessSettings bucket = call.access().settings(call.bucket());
        boolean resumes = bucket.ownership() == ObjectOwnership.BUCKET_OWNER
                && upload.initiator().equals(call.userId())
                && call.isAllowed(new Right.OnTarget(Action.PUT_OBJECT));
        return resumes
                ? new AccessControlList(
                        bucket.owner(),
                        AccessControlList.ofPrivate(upload.initiator()).grants())
                : Authorizer.objectAcl(call.bucket(), upload.acl(), upload.owner());
    }

    /** Writes the elements that describe an upload in lists. */
    static void describe(XmlWriter xml, MultipartUpload upload, OwnerDisplayNames owners) {
        xml.text("UploadId", upload.id());
        owners.write(xml, "Initiator", upload.initiator());
        owners.write(xml, "Owner", upload.owner());
        MultipartChecksumKind.of(upload).write(xml);
        xml.text("StorageClass", upload.storageClass());
    }
}
