package io.spirula.mgr.dashboard;

import io.spirula.common.admin.http.CallEffect;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.http.message.Headers;
import io.spirula.console.ConsoleSite;
import io.spirula.it.fuzz.FuzzTarget;
import io.spirula.it.fuzz.TextRequest;
import java.util.List;

/**
 * The fuzz target for the dashboard's routing, files, cookies, queries and JSON, which refuse by an HTTP status. The
 * routes only return their arguments, because a real login would spend all the time in bcrypt.
 */
public final class DashboardTarget {
    private DashboardTarget() {}

    @SuppressWarnings("NullAway") // Routes without a login use neither the accounts nor the monitor.
    public static FuzzTarget create() {
        RouteTable routes = new RouteTable();
        routes.withoutLogin()
                .post(CallEffect.READ, "/api/auth", "", call -> call.text("username"))
                .required("username", RouteParameter.Type.STRING, "")
                .required("password", RouteParameter.Type.STRING, "");
        ApiRoute typed = routes.withoutLogin()
                .put(
                        CallEffect.READ,
                        "/api/types/{STRING}",
                        "",
                        call -> call.arguments().toString());
        for (RouteParameter.Type type : RouteParameter.Type.values()) {
            typed.optional(type.name(), type, "");
        }
        ManagementApi api =
                new ManagementApi(routes.all(), null, null, new ConsoleSite(ConsoleSite.Server.MANAGER, () -> false));
        List<String> seeds = List.of(
                "GET /index.html",
                "POST /api/auth\nContent-Type: application/json\n\n{\"username\": \"a\", \"password\": \"b\"}",
                "POST /api/auth?username=a&password=%20\nHost: a\nOrigin: https://a\nCookie: a=b; token=c",
                "PUT /api/types/a?INTEGER=1\nAuthorization: Bearer a\nAccept: application/vnd.ceph.api.v1.0+json");
        return FuzzTarget.ofText(List.of(), seeds, text -> {
            TextRequest request = TextRequest.parse(text);
            Headers headers = new Headers();
            request.headers().forEach((name, values) -> values.forEach(value -> headers.add(name, value)));
            HttpServerResponse response = api.handle(new HttpServerRequest(
                    request.method(),
                    request.path().replace("%", "%25"), // The HTTP server refuses malformed escapes.
                    request.query(),
                    headers,
                    Bytes.of(request.body()).toArray(),
                    "192.0.2.1"));
            return response.status() < 300;
        });
    }
}
