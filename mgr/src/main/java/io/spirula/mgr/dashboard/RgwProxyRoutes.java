package io.spirula.mgr.dashboard;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.command.Json;
import io.spirula.console.s3.ProxyCaller;
import io.spirula.console.s3.ProxyRoute;
import io.spirula.console.s3.S3Proxy;
import io.spirula.mgr.cluster.ModuleConfigKeyStore;
import io.spirula.mgr.dashboard.account.Role.SecurityScope;
import java.time.Instant;
import java.util.List;
import java.util.Optional;

/**
 * The REST endpoints that pass requests on to the connected gateway. All are signed with the manager's key, so the
 * user's roles alone limit them.
 *
 * @param tls whether the management API is served with TLS
 */
record RgwProxyRoutes(HttpToManagerBridge manager, ModuleConfigKeyStore store, S3Proxy proxy, boolean tls) {
    void register(RouteTable routes) {
        RouteTable.Section rgw = routes.in(SecurityScope.RGW);
        rgw.get("/api/rgw/gateway", "Returns whether a gateway is connected, and its public URL", _ -> gateway());
        for (ProxyRoute route : ProxyRoute.ALL) {
            List<RouteParameter> parameters = route.parameters().stream()
                    .map(p -> new RouteParameter(p.name(), RouteParameter.Type.STRING, p.required(), p.description()))
                    .toList();
            for (String method : route.methods()) {
                rgw.all()
                        .add(new ApiRoute(
                                method, route.path(), route.summary(), rgw.access(), parameters, this::forward));
            }
        }
    }

    private Optional<RgwConnection> connection() {
        return manager.read(() -> RgwConnection.find(store));
    }

    private Json gateway() {
        Optional<RgwConnection> connection = connection();
        return Json.object()
                .put("connected", connection.isPresent())
                .put(
                        "url",
                        connection
                                .map(found -> found.gateway().publicUrl().toString())
                                .orElse(""));
    }

    private HttpServerResponse forward(ApiCall call) {
        RgwConnection connection = connection()
                .orElseThrow(() -> new ApiError(
                        409, "not_connected", "no gateway is connected; see `ceph dashboard connect-rgw`"));
        String sender = "from='" + call.client() + "' user='" + call.user().username() + "': dashboard ";
        var caller = new ProxyCaller(
                connection.credentials(),
                Instant.MAX,
                !call.user().allows(SecurityScope.RGW, true),
                call.client(),
                tls,
                line -> manager.reactor().execute(() -> manager.monitor().audit(sender + line)));
        return proxy.handle(call.request(), connection.gateway(), caller);
    }
}
