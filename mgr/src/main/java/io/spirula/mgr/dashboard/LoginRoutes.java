package io.spirula.mgr.dashboard;

import static io.spirula.common.admin.http.CallEffect.OWN_LOGIN;
import static io.spirula.common.admin.http.CallEffect.READ;
import static io.spirula.mgr.dashboard.RouteParameter.Type.STRING;

import io.spirula.common.admin.http.ApiError;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.command.CommandHandlerResult;
import io.spirula.common.command.CommandOutputFormats;
import io.spirula.common.command.Json;
import io.spirula.common.env.Clock;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.oidc.AuthorizationCodeFlow;
import io.spirula.common.oidc.OidcClaims;
import io.spirula.common.oidc.OidcClientSettings;
import io.spirula.common.oidc.OidcException;
import io.spirula.console.FailedLoginLimiter;
import io.spirula.console.OidcLogin;
import io.spirula.mgr.dashboard.account.DashboardUser;
import io.spirula.mgr.dashboard.account.DashboardUserStore;
import io.spirula.mgr.dashboard.account.RootKeyAccounts;
import io.spirula.mgr.dashboard.account.SsoSessions;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import org.jspecify.annotations.Nullable;

/** The REST endpoints for logging in and out. Source: dashboard/controllers/auth.py. */
final class LoginRoutes implements OidcLogin.Sessions {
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
        routes.withoutLogin()
                .post(
                        OWN_LOGIN,
                        "/api/auth",
                        "Logs in. Returns a token, and sets it as a cookie",
                        this::login,
                        username,
                        password);
        routes.withoutLogin().post(READ, "/api/auth/check", "Returns the user of a token", this::check, token);
        routes.forUsers().post(OWN_LOGIN, "/api/auth/logout", "Logs out. The token becomes invalid", this::logout);
    }

    private Object login(ApiCall call) {
        String username = call.text("username");
        if (username.length() > DashboardUser.MAX_NAME) {
            throw ApiError.badRequest("a user's name has at most " + DashboardUser.MAX_NAME + " characters");
        }
        if (!call.request().isLocal()
                && GuessableSecrets.isGuessable(call.text("password"))
                && manager.read(() -> isRootKey(username))) {
            audit(call.request(), username, "login refused");
            throw new ApiError(403, "forbidden", GuessableSecrets.limitedToLoopback());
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
                    || !account.isValid(clock.steadyNow())) {
                limit.failed(attempt, clock.now());
                ofAddress.failed(call.client(), clock.now());
                // An unknown name may be a password in the wrong field.
                audit(call.request(), account == null ? "(unknown)" : username, "login failed");
                throw new ApiError(400, "invalid_credentials", "Invalid credentials");
            }
            limit.succeeded(attempt);
        } finally {
            comparing.release();
        }
        audit(call.request(), username, "login");
        String token = manager.read(() -> accounts.login(account, settings.tokenSeconds()));
        Json reply = user(account).put("token", token).put("pwdExpirationDate", account.expiresAt());
        return HttpServerResponse.json(201, reply).with("Set-Cookie", cookie(call.request(), token));
    }

    /** Before a server has reported the root's keys, the console's own S3 key is the root's. */
    private boolean isRootKey(String username) {
        return new RootKeyAccounts(accounts).has(username)
                || RgwConnection.find(accounts.store())
                        .filter(connection ->
                                connection.credentials().accessKey().equals(username))
                        .isPresent();
    }

    private void audit(HttpServerRequest request, String username, String event) {
        String line = "from='" + request.client() + "' user='" + username + "': dashboard " + event;
        manager.reactor().execute(() -> manager.monitor().audit(line));
    }

    private String cookie(HttpServerRequest request, String token) {
        String secure = isSecure(request) ? "; Secure" : "";
        return "token=" + token + "; Path=/; HttpOnly; SameSite=Strict" + secure;
    }

    private static Json user(DashboardUser account) {
        return Json.object()
                .put("username", account.username())
                .put("permissions", CommandOutputFormats.object(account.permissions()))
                .put("sso", account.username().startsWith(SsoSessions.NAME_PREFIX))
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
        audit(call.request(), call.user().username(), "logout");
        return HttpServerResponse.json(200, Json.object().put("redirect_url", "#/login"))
                .with("Set-Cookie", cookie(call.request(), "") + "; Max-Age=0");
    }

    @Override
    public @Nullable OidcClientSettings provider() {
        return accounts.ssoSettings().find();
    }

    @Override
    public boolean isSecure(HttpServerRequest request) {
        return request.secure();
    }

    @Override
    public String open(HttpServerRequest request, OidcClientSettings provider, AuthorizationCodeFlow.Login login) {
        OidcClaims claims = login.claims();
        Optional<String> stored;
        try {
            stored = manager.await(done -> {
                if (!provider.equals(provider())) {
                    throw OidcException.invalid("The provider's settings have changed during the login.");
                }
                String token = accounts.ssoSessions().open(claims, provider.claim(), settings.tokenSeconds());
                manager.monitor()
                        .commit(outcome -> done.accept(outcome.result() < 0 ? Optional.empty() : Optional.of(token)));
            });
        } catch (ApiError e) {
            throw OidcException.unavailable("The session cannot be stored: " + e.getMessage());
        }
        String cookie = cookie(request, stored.orElseThrow(() -> OidcException.unavailable("The monitors are busy.")));
        audit(
                request,
                SsoSessions.NAME_PREFIX + claims.displayName(),
                "login of the subject " + LogRateLimiter.printable(claims.subject()));
        return cookie;
    }
}
