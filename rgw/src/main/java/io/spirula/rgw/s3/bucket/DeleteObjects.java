package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.rgw.gateway.ObjectVersion;
import io.spirula.rgw.gateway.Objects.Deleted;
import io.spirula.rgw.message.Headers;
import io.spirula.rgw.message.Response;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.Call;
import io.spirula.rgw.operation.Documents;
import io.spirula.rgw.operation.Operation;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.logging.LogObjects;
import io.spirula.rgw.s3.object.DeleteObject;
import io.spirula.rgw.stream.Failures;
import io.spirula.rgw.stream.Loop;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Deletes up to 1,000 objects or versions, and reports the result for each. */
public final class DeleteObjects implements Operation {
    private static final int MAX = 1000;

    @Override
    public CompletableFuture<Response> run(Call call) {
        call.bucket(); // fails if it does not exist
        return call.document().thenCompose(body -> {
            XmlElement request = XmlElement.parse(body, "Delete");
            List<XmlElement> objects = request.all("Object");
            if (objects.isEmpty() || objects.size() > MAX) {
                throw XmlElement.malformed("A request must name 1 to " + MAX + " objects.");
            }
            boolean quiet = "true".equalsIgnoreCase(request.value("Quiet"));
            XmlWriter xml = XmlWriter.s3("DeleteResult");
            return Loop.each(
                            objects,
                            object -> delete(call, object).handle((deleted, error) -> {
                                write(xml, object, deleted, error, quiet);
                                return true;
                            }))
                    .thenApply(x -> Documents.xml(xml.end("DeleteResult")));
        });
    }

    private static CompletableFuture<Deleted> delete(Call call, XmlElement object) {
        try {
            XmlElement key = object.child("Key");
            if (key == null || key.text().isEmpty()) {
                throw new S3Exception(S3Error.USER_KEY_MUST_BE_SPECIFIED);
            }
            String version = object.value("VersionId");
            Call single = call.at(Bytes.of(key.text()), version == null || version.isEmpty() ? null : version);
            call.access().require(single, Action.DELETE_OBJECT);
            DeleteObject.Conditions conditions = DeleteObject.Conditions.of(object);
            return new AccessLog(new LogObjects(call.gateway(), call.access()))
                    .recordChange(
                            single,
                            "REST.POST.DELETE_MULTI_OBJECT",
                            () -> DeleteObject.delete(single, conditions),
                            deleted -> deleted.marker() == null
                                    ? new Headers()
                                    : new Headers()
                                            .set(
                                                    "x-amz-version-id",
                                                    deleted.marker().id()));
        } catch (S3Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static void write(XmlWriter xml, XmlElement object, Deleted deleted, Throwable error, boolean quiet) {
        XmlElement key = object.child("Key");
        String name = key == null ? "" : key.text();
        String version = object.value("VersionId");
        if (error != null) {
            S3Error code = Failures.cause(error) instanceof S3Exception s3 ? s3.error() : S3Error.INTERNAL_ERROR;
            xml.start("Error").text("Key", name);
            if (version != null) {
                xml.text("VersionId", version);
            }
            xml.text("Code", code.code()).text("Message", code.message()).end("Error");
        } else if (!quiet) {
            xml.start("Deleted").text("Key", name);
            if (version != null && !version.isEmpty()) {
                xml.text("VersionId", version);
            }
            ObjectVersion marker = deleted.marker() != null ? deleted.marker() : deleted.removed();
            if (marker != null && marker.deleteMarker()) {
                xml.text("DeleteMarker", true).text("DeleteMarkerVersionId", marker.id());
            }
            xml.end("Deleted");
        }
    }
}
