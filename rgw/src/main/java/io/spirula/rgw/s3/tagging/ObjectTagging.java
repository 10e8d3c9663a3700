package io.spirula.rgw.s3.tagging;

import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.rgw.operation.PutObjectSubresourceOperation;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.storage.ObjectAttributeNames;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads, replaces and removes the tags of objects. */
public final class ObjectTagging {
    /** The PutObjectTagging operation. */
    public static final S3Operation PUT =
            new PutObjectSubresourceOperation("Tagging", ObjectTagging::toHeaders, ObjectTagging::put);

    private static final String HEADER = "x-amz-tagging";

    private ObjectTagging() {}

    public static CompletableFuture<Response> get(RequestContext call) {
        ObjectVersion version = call.object();
        return CompletableFuture.completedFuture(
                call.withVersionId(XmlResponses.xml(new TagSet(version.tags()).toXml()), version));
    }

    private static void toHeaders(XmlElement tagging, Headers headers) {
        String tags = TagSet.of(tagging, TagSet.OBJECT_MAX).attribute();
        headers.set(HEADER, tags == null ? "" : tags);
    }

    private static CompletableFuture<Response> put(RequestContext call) {
        TagSet tags = TagSet.ofHeader(call.headers().get(HEADER, ""));
        return update(call, tags.attribute(), 200);
    }

    public static CompletableFuture<Response> delete(RequestContext call) {
        return update(call, null, 204);
    }

    private static CompletableFuture<Response> update(RequestContext call, @Nullable String tags, int status) {
        return call.update(version -> version.withAttribute(ObjectAttributeNames.TAGS, tags))
                .thenApply(version -> call.withVersionId(Response.of(status), version));
    }
}
