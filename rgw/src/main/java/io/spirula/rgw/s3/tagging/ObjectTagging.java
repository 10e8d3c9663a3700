package io.spirula.rgw.s3.tagging;

import io.spirula.rgw.gateway.Attributes;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.ObjectSetting;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.xml.XmlElement;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Reads, replaces and removes the tags of objects. */
public final class ObjectTagging {
    /** Replaces the tags. */
    public static final Operation PUT = new ObjectSetting("Tagging", ObjectTagging::toHeaders, ObjectTagging::put);

    private static final String HEADER = "x-amz-tagging";

    private ObjectTagging() {}

    public static CompletableFuture<Response> get(Call call) {
        ObjectVersion version = call.object();
        return CompletableFuture.completedFuture(
                call.withVersionId(Documents.xml(new TagSet(version.tags()).toXml()), version));
    }

    private static void toHeaders(XmlElement tagging, Headers headers) {
        String tags = TagSet.of(tagging, TagSet.OBJECT_MAX).attribute();
        headers.set(HEADER, tags == null ? "" : tags);
    }

    private static CompletableFuture<Response> put(Call call) {
        TagSet tags = TagSet.ofHeader(call.headers().get(HEADER, ""));
        return update(call, tags.attribute(), 200);
    }

    public static CompletableFuture<Response> delete(Call call) {
        return update(call, null, 204);
    }

    private static CompletableFuture<Response> update(Call call, @Nullable String tags, int status) {
        return call.update(version -> version.withAttribute(Attributes.TAGS, tags))
                .thenApply(version -> call.withVersionId(Response.of(status), version));
    }
}
