package io.spirula.mgr.dashboard;

import static io.spirula.mgr.dashboard.RouteParameter.Type.STRING;

import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.Json;
import io.spirula.common.control.CommandOutputFormats;
import io.spirula.common.env.Clock;
import io.spirula.console.FailedLoginLimiter;
import io.spirula.mgr.dashboard.account.DashboardUser;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import java.util.concurrent.Semaphore;

/** The REST endpoints for logging in and out. Source: dashboard/controllers/auth.py. */
final class LoginRoutes {
    private final HttpToManagerBridge manager;
    private final DashboardUserStore accounts;
    private final DashboardServerSettings settings;
    private final Clock clock;
    private final FailedLoginLimiter limit = new FailedLoginLimiter(10);

    /** Limits the failed logins from one IP address, summed over all user names. */
    private final FailedLoginLimiter ofAddress = new FailedLoginLimiter(100);
    /**
     * Serializes password checks: bcrypt keeps a core busy, and parallel attempts must not bypass the limit on failed
     * logins.
     */
    private final Semaphore comparing = new Semaphore(1, true);

    LoginRoutes(
            HttpToManagerBridge manager, DashboardUserStore accounts, DashboardServerSettings settings, Clock clock) {
        this.manager = manager;
        this.accounts = accounts;
        this.settings = settings;
        this.clock = clock;
    }

    void register(RouteTable routes) {
        RouteParameter username = RouteParameter.required("username", STRING, "the user's name");
        RouteParameter password = RouteParameter.required("password", STRING, "the user's password");
        RouteParameter token =
                RouteParameter.optional("token", STRING, "a token from POST /api/auth; by default, the request's own");
        routes.post("/api/auth", "Logs in. Returns a token, and sets it as a cookie", this::login, username, password);
        routes.post("/api/auth/check", "Returns the user of a token", this::check, token);
        routes.forUsers().post("/api/auth/logout", "Logs out. The token becomes invalid", this::logout);
    }

    private Object login(ApiCall call) {
        String username = call.text("username");
        if (username.length() > DashboardUser.MAX_NAME) {
            throw ApiError.badRequest("a user's name has at most " + DashboardUser.MAX_NAME + " characters");
        }
        String attempt = call.client() + " " + username;
        DashboardUser account = manager.read(() -> accounts.find(username));
        comparing.acquireUninterruptibly();
        try {
            if (!limit.permits(attempt, clock.now()) || !ofAddress.permits(call.client(), clock.now())) {
                return new ApiError(
                                429,
                                "too_many_logins",
                                "too many failed logins; wait " + FailedLoginLimiter.WAIT.toMinutes() + " min")
                        .response()
                        .with("Retry-After", Long.toString(FailedLoginLimiter.WAIT.toSeconds()));
            }
            if (!DashboardUserStore.matches(call.text("password"), account)
                    || account == null
                    || !account.isValid(clock.now())) {
                limit.failed(attempt, clock.now());
                ofAddress.failed(call.client(), clock.now());
                // An unknown name may be a password in the wrong field.
                audit(call, account == null ? "(unknown)" : username, "login failed");
                throw new ApiError(400, "invalid_credentials", "Invalid credentials");
            }
            limit.succeeded(attempt);
        } finally {
            comparing.release();
        }
        audit(call, username, "login");
        String token = manager.read(() -> accounts.login(account, settings.tokenSeconds()));
        Json reply = user(account).put("token", token).put("pwdExpirationDate", account.expiresAt());
        return ManagementApi.json(201, reply).with("Set-Cookie", cookie(token));
    }

    private void audit(ApiCall call, String username, String event) {
        String line = "from='" + call.client() + "' user='" + username + "': dashboard " + event;
        manager.reactor().execute(() -> manager.monitor().audit(line));
    }

    private String cookie(String token) {
        String secure = settings.tls() ? "; Secure" : "";
        return "token=" + token + "; Path=/; HttpOnly; SameSite=Strict" + secure;
    }

    private static Json user(DashboardUser account) {
        return Json.object()
                .put("username", account.username())
                .put("permissions", CommandOutputFormats.object(account.permissions()))
                .put("sso", false)
                .put("pwdUpdateRequired", account.mustChangePassword());
    }

    private Object check(ApiCall call) {
        DashboardUser account =
                manager.read(() -> accounts.byToken(call.has("token") ? call.text("token") : call.token()));
        return account == null
                ? Json.object().put("login_url", "#/login").put("cluster_status", "POST_INSTALLED")
                : user(account);
    }

    private Object logout(ApiCall call) {
        CommandHandlerResult outcome = manager.await(done -> {
            accounts.logout(call.token());
            manager.monitor().commit(done);
        });
        if (outcome.result() < 0) {
            throw new ApiError(503, "unavailable", "the monitors are busy; try again");
        }
        audit(call, call.user().username(), "logout");
        return ManagementApi.json(200, Json.object().put("redirect_url", "#/login"))
                .with("Set-Cookie", cookie("") + "; Max-Age=0");
    }
}
