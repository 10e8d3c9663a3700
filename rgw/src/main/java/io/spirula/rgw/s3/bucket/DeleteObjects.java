package io.spirula.rgw.s3.bucket;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.env.Futures;
import io.spirula.common.http.message.Headers;
import io.spirula.common.http.message.Response;
import io.spirula.common.stream.AsyncLoop;
import io.spirula.rgw.message.AccessDeniedLog;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.operation.Right;
import io.spirula.rgw.operation.S3Operation;
import io.spirula.rgw.operation.XmlResponses;
import io.spirula.rgw.policy.Action;
import io.spirula.rgw.s3.logging.AccessLog;
import io.spirula.rgw.s3.object.DeleteObject;
import io.spirula.rgw.storage.BucketObjects.DeleteResult;
import io.spirula.rgw.storage.ObjectVersion;
import io.spirula.rgw.stream.BackgroundTasks;
import io.spirula.rgw.xml.ErrorDocument;
import io.spirula.rgw.xml.XmlElement;
import io.spirula.rgw.xml.XmlWriter;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/** Deletes up to 1,000 objects or versions, and reports the result for each, in the order of the request. */
public final class DeleteObjects implements S3Operation {
    private static final int MAX = 1000;
    public static final int PARALLEL_KEYS = 16;

    /** An object that the request names, and its deletion. */
    private static final class ObjectDeletion {
        final XmlElement object;
        final String key;

        @Nullable
        DeleteResult deleted;

        S3Error error = S3Error.INTERNAL_ERROR;

        ObjectDeletion(XmlElement object) {
            this.object = object;
            key = object.path("Key").text();
        }
    }

    private final BackgroundTasks background;
    private final AccessDeniedLog denials;
    private final AccessLog log;

    public DeleteObjects(AccessLog log, BackgroundTasks background, AccessDeniedLog denials) {
        this.log = log;
        this.background = background;
        this.denials = denials;
    }

    @Override
    public CompletableFuture<Response> run(RequestContext call) {
        call.require(new Right.OnAnyKey(Action.DELETE_OBJECT));
        return call.xml("Delete").thenCompose(request -> {
            List<XmlElement> objects = request.all("Object");
            if (objects.isEmpty() || objects.size() > MAX) {
                throw XmlElement.malformed("A request must name 1 to " + MAX + " objects.");
            }
            boolean quiet = "true".equalsIgnoreCase(request.value("Quiet"));
            List<ObjectDeletion> items =
                    objects.stream().map(ObjectDeletion::new).toList();
            // The deletions of one key depend on each other, so they keep their order.
            Map<String, List<ObjectDeletion>> byKey = new LinkedHashMap<>();
            items.forEach(item ->
                    byKey.computeIfAbsent(item.key, key -> new ArrayList<>()).add(item));
            // Each object is a step of its own, because even a refusal costs the evaluation of policies.
            return AsyncLoop.each(
                            byKey.values(),
                            PARALLEL_KEYS,
                            ofKey -> AsyncLoop.each(
                                    ofKey,
                                    item -> call.pace()
                                            .call(0, CompletableFuture::allOf)
                                            .thenCompose(turn -> attempt(call, item))))
                    .thenApply(x ->
                            XmlResponses.xml("DeleteResult", xml -> items.forEach(item -> write(xml, item, quiet))));
        });
    }

    private CompletableFuture<ObjectDeletion> attempt(RequestContext call, ObjectDeletion item) {
        String task = "delete objects of bucket " + call.bucket().name();
        return delete(call, item).handle((deleted, error) -> {
            item.deleted = deleted;
            if (error != null && Futures.cause(error) instanceof S3Exception refusal) {
                item.error = refusal.error();
                if (item.error == S3Error.ACCESS_DENIED) {
                    denials.add(call.sender().user(), call.request(), "delete " + item.key);
                }
            } else if (error != null) {
                background.failed(task, error);
            } else {
                background.succeeded(task);
            }
            return item;
        });
    }

    private CompletableFuture<DeleteResult> delete(RequestContext call, ObjectDeletion item) {
        XmlElement object = item.object;
        try {
            S3Error.USER_KEY_MUST_BE_SPECIFIED.throwIf(item.key.isEmpty());
            String version = object.value("VersionId");
            RequestContext single = call.at(Bytes.of(item.key), version == null || version.isEmpty() ? null : version);
            single.require(new Right.OnTarget(Action.DELETE_OBJECT));
            DeleteObject.Conditions conditions = DeleteObject.Conditions.of(object);
            return log.withoutRolling()
                    .recordChange(
                            single,
                            "REST.POST.DELETE_MULTI_OBJECT",
                            () -> DeleteObject.delete(single, conditions),
                            DeleteObjects::headers);
        } catch (S3Exception e) {
            return CompletableFuture.failedFuture(e);
        }
    }

    private static Headers headers(DeleteResult deleted) {
        ObjectVersion marker = deleted.marker();
        return marker == null ? new Headers() : new Headers().set("x-amz-version-id", marker.id());
    }

    private static void write(XmlWriter xml, ObjectDeletion item, boolean quiet) {
        String given = item.object.value("VersionId");
        String version = given == null ? null : ErrorDocument.brief(given);
        DeleteResult deleted = item.deleted;
        if (deleted == null) {
            xml.start("Error").text("Key", ErrorDocument.brief(item.key));
            if (version != null) {
                xml.text("VersionId", version);
            }
            xml.text("Code", item.error.code())
                    .text("Message", item.error.message())
                    .end("Error");
        } else if (!quiet) {
            xml.start("Deleted").text("Key", item.key);
            xml.optional("VersionId", version);
            ObjectVersion marker = deleted.marker() != null ? deleted.marker() : deleted.removed();
            if (marker != null && marker.deleteMarker()) {
                xml.text("DeleteMarker", true).text("DeleteMarkerVersionId", marker.id());
            }
            xml.end("Deleted");
        }
    }
}
