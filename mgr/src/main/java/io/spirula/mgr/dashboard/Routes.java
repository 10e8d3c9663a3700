package io.spirula.mgr.dashboard;

import io.spirula.mgr.dashboard.account.Role;
import java.util.ArrayList;
import java.util.List;

/**
 * Collects the routes of the API, in the order in which they are matched and described.
 *
 * @param access the access rule of the routes that are added through this instance
 */
record Routes(List<Route> all, Route.Access access) {
    /** Creates an empty route table. Routes that are added directly to it need no login. */
    Routes() {
        this(new ArrayList<>(), Route.Access.ANYBODY);
    }

    /** Returns a view of this route table whose new routes are open to any logged-in user. */
    Routes forUsers() {
        return new Routes(all, Route.Access.USER);
    }

    /** Returns a view of this route table whose new routes require a role with permission for {@code scope}. */
    Routes in(Role.Scope scope) {
        return new Routes(all, new Route.Access(true, scope));
    }

    Route get(String path, String summary, Route.Answer answer, Parameter... parameters) {
        return add("GET", path, summary, answer).with(parameters);
    }

    Route post(String path, String summary, Route.Answer answer, Parameter... parameters) {
        return add("POST", path, summary, answer).with(parameters);
    }

    Route put(String path, String summary, Route.Answer answer, Parameter... parameters) {
        return add("PUT", path, summary, answer).with(parameters);
    }

    Route delete(String path, String summary, Route.Answer answer, Parameter... parameters) {
        return add("DELETE", path, summary, answer).with(parameters);
    }

    private Route add(String method, String path, String summary, Route.Answer answer) {
        all.add(new Route(method, path, summary, access, new ArrayList<>(), answer));
        return all.getLast();
    }
}
