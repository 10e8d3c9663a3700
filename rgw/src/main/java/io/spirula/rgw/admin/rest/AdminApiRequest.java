package io.spirula.rgw.admin.rest;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.JsonFormatter;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.gateway.GatewayStorageLayer;
import io.spirula.rgw.gateway.User;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.xml.XmlFormatter;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * One request to the Admin Ops API.
 *
 * @param parameters the query, with the names that radosgw-admin's options have
 */
record AdminApiRequest(RequestContext context, UserAdmin users, AdminParameters parameters) {
    /** Maps Admin Ops query parameters to radosgw-admin options where their names differ. */
    private static final Map<String, String> NAMES = Map.of(
            "user-caps",
            "caps",
            "new-bucket-name",
            "bucket-new-name",
            "start",
            "start-date",
            "end",
            "end-date",
            "id",
            "account-id",
            "name",
            "account-name");

    static AdminApiRequest of(RequestContext context, UserAdmin users) {
        Map<String, String> values = new HashMap<>();
        for (QueryParameters.Parameter parameter : context.query().all()) {
            // The first one of a name may be a subresource, such as subuser in "?subuser&subuser=alice:s".
            if (!parameter.value().isEmpty() || !values.containsKey(parameter.name())) {
                values.put(NAMES.getOrDefault(parameter.name(), parameter.name()), parameter.value());
            }
        }
        return new AdminApiRequest(context, users, new AdminParameters(values));
    }

    /** Returns whether the query has a name, with or without a value. */
    boolean has(String name) {
        return context.query().has(name);
    }

    GatewayStorageLayer gateway() {
        return context.gateway();
    }

    Request request() {
        return context.request();
    }

    BucketAdmin buckets() {
        return new BucketAdmin(gateway());
    }

    /** Returns this request with the gen-secret option added, unless the client sent {@code generate-key=false}. */
    AdminApiRequest withGeneratedKey() {
        return parameters.isOn("generate-key", true)
                ? new AdminApiRequest(context, users, parameters.with("gen-secret", ""))
                : this;
    }

    /** Returns the user that the uid or access-key parameter names. Fails with NoSuchUser if there is none. */
    CompletableFuture<User> namedUser() {
        if (parameters.user().isEmpty() && !parameters.has("access-key")) {
            throw AdminError.INVALID.exception("the parameter uid is missing");
        }
        return users.find(parameters);
    }

    private boolean isXml() {
        return parameters.text("format").equals("xml");
    }

    Formatter formatter() {
        return isXml() ? new XmlFormatter(false) : JsonFormatter.compact();
    }

    Response respond(Formatter document) {
        return isXml()
                ? Response.of(200, "application/xml", Bytes.of("<?xml version=\"1.0\" encoding=\"UTF-8\"?>" + document))
                : Response.of(200, "application/json", Bytes.of(document.toString()));
    }

    static Response done(@Nullable Object result) {
        return Response.of(200);
    }
}
