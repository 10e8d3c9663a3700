package io.spirula.rgw.operation;

import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.storage.NotificationEventCause;
import java.util.List;
import java.util.Map;

/** Determines the bucket notification event, such as {@code ObjectCreated:Put}, that a request triggers. */
public final class NotificationEventResolver {
    /** The pseudo-header that carries the request ID to operations. Clients cannot send or sign this name. */
    public static final String REQUEST_ID = ":request-id";

    /** The notification event types by method and subresource. An empty type means that no event is sent. */
    private static final Map<String, String> SUBRESOURCES = Map.of(
            "PUT tagging", "ObjectTagging:Put",
            "DELETE tagging", "ObjectTagging:Delete",
            "PUT acl", "ObjectAcl:Put",
            "POST uploadId", "ObjectCreated:CompleteMultipartUpload",
            "PUT retention", "",
            "PUT legal-hold", "");

    private NotificationEventResolver() {}

    static NotificationEventCause of(RequestContext call) {
        return new NotificationEventCause(
                call.userId(), call.request().peer(), call.headers().get(REQUEST_ID, ""), event(call), "ObjectRemoved");
    }

    private static String event(RequestContext call) {
        String method = call.request().method();
        List<QueryParameters.Parameter> parameters =
                call.request().isRead() ? List.of() : call.query().all();
        for (QueryParameters.Parameter parameter : parameters) {
            String event = SUBRESOURCES.get(method + " " + parameter.name());
            if (event != null) {
                return event;
            }
        }
        if (method.equals("POST")) {
            return "ObjectCreated:Post";
        }
        return call.headers().has("x-amz-copy-source") ? "ObjectCreated:Copy" : "ObjectCreated:Put";
    }
}
