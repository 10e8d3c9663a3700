package io.spirula.rgw.console;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.fasterxml.jackson.databind.JsonNode;
import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.common.aws.AwsCredentials;
import io.spirula.common.aws.Hmac;
import io.spirula.common.command.Json;
import io.spirula.common.env.LogRateLimiter;
import io.spirula.common.env.Reactor;
import io.spirula.common.http.GuessableSecrets;
import io.spirula.common.json.Jackson;
import io.spirula.console.ConsoleSite;
import io.spirula.console.FailedLoginLimiter;
import io.spirula.console.s3.GatewayEndpoint;
import io.spirula.console.s3.ProxyCaller;
import io.spirula.console.s3.ProxyRoute;
import io.spirula.console.s3.S3Proxy;
import io.spirula.rgw.admin.UserCaps;
import io.spirula.rgw.auth.UserSecretKey;
import io.spirula.rgw.console.ConsoleSessions.Session;
import io.spirula.rgw.iam.CallerResolver;
import io.spirula.rgw.iam.CredentialLookup;
import io.spirula.rgw.keyring.KeyRing;
import io.spirula.rgw.message.Request;
import io.spirula.rgw.message.S3Error;
import io.spirula.rgw.message.S3Exception;
import io.spirula.rgw.storage.GatewayMetadata;
import io.spirula.rgw.storage.IdGenerator;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import io.spirula.rgw.store.StoreException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Serves the console's S3 pages for a gateway. Users log in with an access key, and the console signs their requests
 * with it. Requests run on threads that may block.
 */
public final class GatewayConsole implements BlockingHttpPort.Handler, AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GatewayConsole.class);
    /** Cookies ignore ports, so the name differs from that of the manager's cookie. */
    private static final String COOKIE = "rgw_console";

    private static final Duration STORE_TIMEOUT = Duration.ofSeconds(30);
    private static final int LOGIN_BYTES_MAX = 2048;

    private final UserRegistry users;
    private final KeyRing keyRing;
    private final IdGenerator ids;
    private final Reactor reactor;
    private final ConsoleSettings settings;
    private final ConsoleSessions sessions;
    private final ConsoleSite site;
    private final S3Proxy proxy;
    private final CallerResolver callers;
    private final FailedLoginLimiter failuresOfKey = new FailedLoginLimiter(10);
    private final FailedLoginLimiter failuresOfAddress = new FailedLoginLimiter(100);

    /**
     * Creates a console.
     *
     * @param reactor the reactor of {@code metadata}
     * @param random the source of session tokens, which must be unpredictable
     */
    public GatewayConsole(
            GatewayMetadata metadata,
            IdGenerator ids,
            Reactor reactor,
            RandomGenerator random,
            ConsoleSettings settings) {
        this.users = metadata.users();
        this.keyRing = metadata.keyRing();
        this.ids = ids;
        this.reactor = reactor;
        this.settings = settings;
        site = new ConsoleSite(
                ConsoleSite.Server.GATEWAY,
                () -> settings.service().webIdentity().operator() != null);
        sessions = new ConsoleSessions(ids.clock(), random);
        callers = new CallerResolver(
                metadata, ids, settings.service().webIdentity().operator());
        proxy = new S3Proxy(ids.clock());
    }

    @Override
    public boolean streamsBody(String method, String path) {
        return ProxyRoute.streamsBody(method, path);
    }

    @Override
    public HttpServerResponse handle(HttpServerRequest request) {
        if (!request.path().startsWith("/api/")) {
            return site.handle(request);
        }
        try {
            return answer(request).with("Cache-Control", "no-store");
        } catch (TimeoutException | StoreException e) {
            LOG.warn("the console cannot read a user: {}", e.toString());
            return HttpServerResponse.error(503, "unavailable", "the gateway cannot read its users; try again");
        }
    }

    private HttpServerResponse answer(HttpServerRequest request) throws TimeoutException {
        if (request.isCrossOrigin()) {
            return HttpServerResponse.error(403, "forbidden", "pages of other sites may not use the console");
        }
        ConsoleCall call = ConsoleCall.of(request);
        if (call == ConsoleCall.LOG_IN) {
            return logIn(request);
        }
        String token = request.cookie(COOKIE);
        Session session = sessions.find(token);
        User user = session == null ? null : owner(session.credentials());
        if (session == null || user == null || session.isRevoked(user)) {
            sessions.close(token);
            return call == ConsoleCall.CHECK
                    ? HttpServerResponse.json(200, Json.object())
                    : HttpServerResponse.error(401, "unauthorized", "log in first");
        }
        GatewayEndpoint endpoint = settings.endpoint(request);
        return switch (call) {
            case CHECK -> HttpServerResponse.json(200, describe(session, user));
            case LOG_OUT -> {
                sessions.close(token);
                audit(request, session.user(), "logout");
                yield HttpServerResponse.json(200, Json.object())
                        .with("Set-Cookie", cookie(request, "") + "; Max-Age=0");
            }
            case GATEWAY ->
                HttpServerResponse.json(
                        200,
                        Json.object()
                                .put("connected", true)
                                .put("url", endpoint.publicUrl().toString()));
            case null, default -> proxy.handle(request, endpoint, caller(request, session));
        };
    }

    /** Describes a user as the manager does, so that the pages offer only the administration that can succeed. */
    private static Json describe(Session session, User user) {
        List<String> all = List.of("create", "delete", "read", "update");
        Json permissions = Json.object().put("rgw", all);
        if (session.credentials().sessionToken() == null) {
            for (String type : List.of("buckets", "user-policy", "users", "zone")) {
                boolean implied = user.isAdministrator() && !type.equals("user-policy"); // IAM ignores the flag.
                if (implied || UserCaps.allow(user, type, UserCaps.READ)) {
                    boolean writes = implied || UserCaps.allow(user, type, UserCaps.WRITE);
                    permissions.put("rgw-" + type, writes ? all : List.of("read"));
                }
            }
        }
        String name = session.credentials().sessionToken() == null ? session.user() : "sso:" + user.displayName();
        return Json.object().put("username", name).put("permissions", permissions);
    }

    private ProxyCaller caller(HttpServerRequest request, Session session) {
        Request original = settings.original(request);
        return new ProxyCaller(
                session.credentials(),
                session.credentialsExpire(),
                false,
                original.peer(),
                original.secure(),
                line -> audit(request, session.user(), line));
    }

    private HttpServerResponse logIn(HttpServerRequest request) throws TimeoutException {
        AwsCredentials key = keyIn(request.body());
        if (key == null) {
            return HttpServerResponse.error(
                    400,
                    "bad_request",
                    "the body must be JSON with the access key as username and the secret key as password");
        }
        if (!request.isLocal() && GuessableSecrets.isGuessable(key.secretKey()) && isRootKey(key.accessKey())) {
            audit(request, User.FIRST, "login refused");
            return HttpServerResponse.error(403, "forbidden", GuessableSecrets.limitedToLoopback());
        }
        User user = owner(key);
        if (!countAttempt(settings.original(request).peer(), key, user != null)) {
            Duration wait = FailedLoginLimiter.WAIT;
            return HttpServerResponse.error(
                            429, "too_many_logins", "too many failed logins; wait " + wait.toMinutes() + " min")
                    .with("Retry-After", Long.toString(wait.toSeconds()));
        }
        if (user == null) {
            audit(request, "(unknown)", "login failed"); // The name may be a secret key in the wrong field.
            return HttpServerResponse.error(400, "invalid_credentials", "Invalid credentials");
        }
        return HttpServerResponse.json(201, Json.object().put("username", user.id()))
                .with("Set-Cookie", openSession(request, user.id(), Session.epochOf(user), key, Instant.MAX));
    }

    private boolean isRootKey(String accessKey) throws TimeoutException {
        return BlockingReactorCall.join(
                reactor,
                () -> users.find(User.FIRST).thenApply(root -> root != null && root.key(accessKey) != null),
                STORE_TIMEOUT);
    }

    /** Counts a login, and returns false if its outcome must not be told, because too many have failed before. */
    private synchronized boolean countAttempt(String address, AwsCredentials key, boolean succeeded) {
        String attempt = address + " " + Hmac.hash(key.accessKey());
        Instant now = ids.clock().now();
        if (!failuresOfKey.permits(attempt, now) || !failuresOfAddress.permits(address, now)) {
            return false;
        }
        if (succeeded) {
            failuresOfKey.succeeded(attempt);
        } else {
            failuresOfKey.failed(attempt, now);
            failuresOfAddress.failed(address, now);
        }
        return true;
    }

    private static @Nullable AwsCredentials keyIn(byte[] body) {
        if (body.length > LOGIN_BYTES_MAX) {
            return null;
        }
        JsonNode form = Jackson.treeOrMissing(new String(body, UTF_8));
        var key = new AwsCredentials(
                form.path("username").asText(""), form.path("password").asText(""));
        return key.accessKey().isEmpty() || key.secretKey().isEmpty() ? null : key;
    }

    /** Opens a session for a user who has proved to own credentials, and returns the value of the header Set-Cookie. */
    String openSession(
            HttpServerRequest request,
            String user,
            @Nullable String epoch,
            AwsCredentials credentials,
            Instant credentialsExpire) {
        audit(request, user, "login");
        return cookie(request, sessions.open(user, epoch, credentials, credentialsExpire));
    }

    /** Returns the owner of credentials, or null if they are not valid now or the user is suspended. */
    private @Nullable User owner(AwsCredentials credentials) throws TimeoutException {
        Supplier<CompletableFuture<User>> lookUp = () -> new CredentialLookup(users, keyRing, ids)
                .find(credentials.accessKey(), credentials.sessionToken())
                .thenCompose(found -> {
                    UserSecretKey key = S3Error.INVALID_ACCESS_KEY_ID.throwIfNull(found);
                    S3Error.SIGNATURE_DOES_NOT_MATCH.throwUnless(MessageDigest.isEqual(
                            key.secret().getBytes(UTF_8),
                            credentials.secretKey().getBytes(UTF_8)));
                    return callers.user(key);
                });
        try {
            return BlockingReactorCall.join(reactor, lookUp, STORE_TIMEOUT);
        } catch (S3Exception e) {
            return null;
        }
    }

    private String cookie(HttpServerRequest request, String token) {
        return COOKIE + "=" + token + "; Path=/; HttpOnly; SameSite=Strict"
                + (settings.original(request).secure() ? "; Secure" : "");
    }

    private void audit(HttpServerRequest request, String user, String event) {
        LOG.info(
                "audit from='{}' user='{}': console {}",
                settings.original(request).peer(),
                LogRateLimiter.printable(user),
                event);
    }

    @Override
    public void close() {
        proxy.close();
    }
}
