package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.READ;

import io.spirula.common.admin.ReportedCephVersion;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.console.OidcLogin;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;

/** Generates the OpenAPI document that describes the dashboard's REST API. */
final class OpenApiDocument {
    private OpenApiDocument() {}

    /** Adds the route {@code /api/openapi.json}, which describes all routes that were registered before it. */
    static void register(RouteTable routes) {
        Json document = document(routes.all());
        routes.withoutLogin().get(READ, "/api/openapi.json", "Returns this description of the API", call -> document);
    }

    private static Json document(List<ApiRoute> routes) {
        Map<String, Json> paths = new LinkedHashMap<>();
        for (ApiRoute route : routes) {
            paths.computeIfAbsent(route.path(), p -> Json.object())
                    .put(route.method().toLowerCase(java.util.Locale.ROOT), operation(route));
        }
        paths.put(OidcLogin.PATH + "login", redirect("Starts single sign-on in a browser", "the provider"));
        paths.put(
                OidcLogin.PATH + "callback",
                redirect("Completes single sign-on and sets the session's cookie", "/", "state", "code", "error"));
        Json bearer = Json.object().put("type", "http").put("scheme", "bearer");
        return Json.object()
                .put("openapi", "3.0.3")
                .put(
                        "info",
                        Json.object()
                                .put("title", "Spirula management API")
                                .put("version", ReportedCephVersion.VERSION))
                .put("paths", CommandOutputFormats.object(paths))
                .put(
                        "components",
                        Json.object().put("securitySchemes", Json.object().put("token", bearer)));
    }

    /** Describes a path that {@link OidcLogin} serves in front of the routes. */
    private static Json redirect(String summary, String target, String... query) {
        List<Json> parameters = Stream.of(query)
                .map(name -> Json.object()
                        .put("name", name)
                        .put("in", "query")
                        .put("schema", Json.object().put("type", "string")))
                .toList();
        Json response = Json.object().put("description", "to " + target + ", or to the login page after an error");
        Json operation = Json.object()
                .put("summary", summary)
                .put("parameters", parameters)
                .put("security", List.of())
                .put("responses", Json.object().put("303", response));
        return Json.object().put("get", operation);
    }

    private static Json operation(ApiRoute route) {
        List<Object> outside = new ArrayList<>();
        List<Object> required = new ArrayList<>();
        Json members = Json.object();
        boolean inBody = false;
        boolean open = false;
        for (RouteParameter p : route.parameters()) {
            if (p.name().equals(RouteParameter.OTHERS)) {
                open = true;
            } else if (route.isInPath(p) || !route.hasBody()) {
                outside.add(Json.object()
                        .put("name", p.name())
                        .put("in", route.isInPath(p) ? "path" : "query")
                        .put("required", p.required())
                        .put("description", p.description())
                        .put("schema", schema(p)));
            } else {
                inBody = true;
                members.put(p.name(), schema(p).put("description", p.description()));
                if (p.required()) {
                    required.add(p.name());
                }
            }
        }
        Json json = Json.object()
                .put("summary", route.summary())
                .put("x-effect", route.effect().name().toLowerCase(Locale.ROOT))
                .put("parameters", outside);
        if (inBody || open) {
            Json schema = Json.object()
                    .put("type", "object")
                    .put("properties", members)
                    .put("additionalProperties", open);
            if (!required.isEmpty()) {
                schema.put("required", required);
            }
            Json content = Json.object().put("application/json", Json.object().put("schema", schema));
            json.put("requestBody", Json.object().put("required", true).put("content", content));
        }
        if (route.isProxy() && !route.isGet() && !route.method().equals("DELETE")) {
            json.put("requestBody", Json.object().put("content", Json.object().put("*/*", Json.object())));
        }
        json.put("security", route.access().login() ? List.of(Json.object().put("token", List.of())) : List.of());
        return json.put("responses", responses(route));
    }

    private static Json responses(ApiRoute route) {
        Json responses = Json.object()
                .put(Integer.toString(route.status()), Json.object().put("description", "done"))
                .put("400", Json.object().put("description", "an argument is wrong; 'detail' says why"));
        if (route.access().login()) {
            responses
                    .put("401", Json.object().put("description", "no valid token"))
                    .put("403", Json.object().put("description", "the user may not do this"));
        }
        return route.isProxy()
                ? responses.put("default", Json.object().put("description", "the gateway's response"))
                : responses;
    }

    private static Json schema(RouteParameter p) {
        Json schema = Json.object().put("type", p.type().toString());
        return p.type() == RouteParameter.Type.ARRAY ? schema.put("items", Json.object()) : schema;
    }
}
