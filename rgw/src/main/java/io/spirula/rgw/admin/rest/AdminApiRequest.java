package io.spirula.rgw.admin.rest;

import io.spirula.common.encoding.Bytes;
import io.spirula.common.format.Formatter;
import io.spirula.common.http.message.Response;
import io.spirula.common.json.JsonFormatter;
import io.spirula.rgw.admin.AdminError;
import io.spirula.rgw.admin.AdminParameters;
import io.spirula.rgw.admin.BucketAdmin;
import io.spirula.rgw.admin.UserAdmin;
import io.spirula.rgw.message.QueryParameters;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.operation.RequestContext;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.ObjectStorage;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.xml.XmlFormatter;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One request to the Admin Ops API.
 *
 * @param path the segments after the API's entry
 * @param parameters the query, with the names that radosgw-admin's options have
 */
record AdminApiRequest(RequestContext context, AdminApi api, List<String> path, AdminParameters parameters) {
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
            "account-name",
            "secret",
            "secret-key",
            "generate-secret",
            "gen-secret");

    /** The parameters that all calls take: the format, and those of a signature in the query. */
    private static final Pattern OF_ALL = Pattern.compile("(?i)format|x-amz-.*|AWSAccessKeyId|Expires|Signature");

    static AdminApiRequest of(RequestContext context, AdminApi api, List<String> path) {
        Map<String, String> values = new HashMap<>();
        for (QueryParameters.Parameter parameter : context.query().all()) {
            // The first one of a name may be a subresource, such as subuser in "?subuser&subuser=alice:s".
            if (!parameter.value().isEmpty() || !values.containsKey(parameter.name())) {
                values.put(NAMES.getOrDefault(parameter.name(), parameter.name()), parameter.value());
            }
        }
        return new AdminApiRequest(context, api, path, new AdminParameters(values));
    }

    String resource() {
        return path.isEmpty() ? "" : path.getFirst();
    }

    /** Returns whether the query has a selector of a route: a name such as {@code key}, or a switch that is on. */
    boolean selects(String selector) {
        return selector.contains("=") ? parameters.matches(selector) : has(selector);
    }

    /** Fails with InvalidArgument if the request has a parameter that its route would ignore. */
    void refuseUnused(AdminRoute route) {
        List<String> honored = new ArrayList<>(route.selectors());
        honored.addAll(route.parameters());
        Set<String> unused = parameters.notIn(honored);
        for (QueryParameters.Parameter given : context.query().all()) {
            String name = given.name();
            if (unused.contains(NAMES.getOrDefault(name, name))
                    && !OF_ALL.matcher(name).matches()) {
                throw AdminError.INVALID.exception(route + " cannot honor the parameter " + name + ".");
            }
        }
    }

    UserAdmin users() {
        return api.users();
    }

    /** Returns whether the query has a name, with or without a value. */
    boolean has(String name) {
        return context.query().has(name);
    }

    GatewayMetadata metadata() {
        return context.metadata();
    }

    ObjectStorage storage() {
        return context.storage();
    }

    IdGenerator ids() {
        return context.ids();
    }

    Request request() {
        return context.request();
    }

    BucketAdmin buckets() {
        return new BucketAdmin(metadata(), storage(), ids());
    }

    /** Returns the parameters with the gen-secret option added if generate-key, or else its default, asks for a key. */
    AdminParameters generatingKey(boolean byDefault) {
        return parameters.isOn("generate-key", byDefault) ? parameters.with("gen-secret", "") : parameters;
    }

    /** Returns the user that the uid or access-key parameter names. Fails with NoSuchUser if there is none. */
    CompletableFuture<User> namedUser() {
        if (parameters.user().isEmpty() && !parameters.has("access-key")) {
            throw AdminError.INVALID.exception("the parameter uid is missing");
        }
        return users().find(parameters);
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
