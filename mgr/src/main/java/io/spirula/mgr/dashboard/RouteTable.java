package io.spirula.mgr.dashboard;

import io.spirula.mgr.dashboard.account.Role;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the routes of the dashboard's REST API. Requests are matched against the routes in the order in which they
 * were added.
 *
 * @param access the access rule of the routes that are added through this instance
 */
record RouteTable(List<ApiRoute> all, ApiRoute.AccessRule access) {
    /** Creates an empty route table. Routes that are added directly to it need no login. */
    RouteTable() {
        this(new ArrayList<>(), ApiRoute.AccessRule.ANYBODY);
    }

    /** Returns a view of this route table whose new routes are open to any logged-in user. */
    RouteTable forUsers() {
        return new RouteTable(all, ApiRoute.AccessRule.USER);
    }

    /** Returns a view of this route table whose new routes require a role with permission for {@code scope}. */
    RouteTable in(Role.SecurityScope scope) {
        return new RouteTable(all, new ApiRoute.AccessRule(true, scope));
    }

    ApiRoute get(String path, String summary, ApiRoute.RouteHandler answer, RouteParameter... parameters) {
        return add("GET", path, summary, answer).with(parameters);
    }

    ApiRoute post(String path, String summary, ApiRoute.RouteHandler answer, RouteParameter... parameters) {
        return add("POST", path, summary, answer).with(parameters);
    }

    ApiRoute put(String path, String summary, ApiRoute.RouteHandler answer, RouteParameter... parameters) {
        return add("PUT", path, summary, answer).with(parameters);
    }

    ApiRoute delete(String path, String summary, ApiRoute.RouteHandler answer, RouteParameter... parameters) {
        return add("DELETE", path, summary, answer).with(parameters);
    }

    private ApiRoute add(String method, String path, String summary, ApiRoute.RouteHandler answer) {
        all.add(new ApiRoute(method, path, summary, access, new ArrayList<>(), answer));
        return all.getLast();
    }
}
