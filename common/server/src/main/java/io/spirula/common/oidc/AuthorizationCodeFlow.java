package io.spirula.common.oidc;

import io.spirula.common.aws.Hmac;
import io.spirula.common.env.Clock;
import io.spirula.common.http.message.UriEncoding;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.Arrays;
import java.util.Base64;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The login of a browser with an authorization code and PKCE (OpenID Connect Core 3.1, RFC 7636). Thread-safe.
 *
 * <p>The server keeps nothing about a login in progress, so anonymous clients can neither fill its memory nor evict the
 * logins of others. The browser keeps a ticket, from which a key derives the state, the nonce and the code verifier.
 * All futures fail with an {@link OidcException}.
 */
public final class AuthorizationCodeFlow {
    /** The time that a user has at the provider. */
    public static final Duration TICKET_LIFETIME = Duration.ofMinutes(15);

    /** A verified ID token and its claims. */
    public record Login(String idToken, OidcClaims claims) {
        /** Omits the token, so that it gets into no log. */
        @Override
        public String toString() {
            return "login of " + claims.displayName();
        }
    }

    private final OidcClientSettings client;
    private final OidcTransport transport;
    private final Clock clock;
    private final RandomGenerator random;
    private final OidcIssuer issuer;
    private final byte[] key = new byte[32];

    /** Creates the flow. {@code random} must be unpredictable and thread-safe. */
    public AuthorizationCodeFlow(
            OidcClientSettings client, OidcTransport transport, Clock clock, RandomGenerator random) {
        this.client = client;
        this.transport = transport;
        this.clock = clock;
        this.random = random;
        issuer = new OidcIssuer(client.issuer(), Thumbprints.NONE, transport, clock);
        random.nextBytes(key);
    }

    public OidcClientSettings client() {
        return client;
    }

    /** Returns a ticket for a cookie: its expiration time and a random number, in hexadecimal digits. */
    public String newTicket() {
        return "%016x%016x%016x"
                .formatted(clock.now().plus(TICKET_LIFETIME).getEpochSecond(), random.nextLong(), random.nextLong());
    }

    private String derived(String purpose, String ticket) {
        return Hmac.hex(Hmac.sha256(key, purpose + " " + ticket));
    }

    /** Returns the provider's page to which the browser with a ticket must go. */
    public CompletableFuture<String> start(String ticket, URI callback) {
        byte[] challenge = HexFormat.of().parseHex(Hmac.hash(derived("verifier", ticket)));
        String scope = Arrays.stream(("openid " + client.scopes()).split("[ ,]+"))
                .distinct()
                .collect(Collectors.joining(" "));
        String query = form(Map.of(
                "response_type",
                "code",
                "client_id",
                client.clientId(),
                "redirect_uri",
                callback.toString(),
                "scope",
                scope,
                "state",
                derived("state", ticket),
                "nonce",
                derived("nonce", ticket),
                "code_challenge",
                Base64.getUrlEncoder().withoutPadding().encodeToString(challenge),
                "code_challenge_method",
                "S256"));
        return issuer.metadata().thenApply(metadata -> {
            URI page = required(metadata.authorizationEndpoint());
            return page + (page.getRawQuery() == null ? "?" : "&") + query;
        });
    }

    /**
     * Redeems the code with which a browser has returned.
     *
     * @param answer the parameters that the provider has added to the callback's URL
     */
    public CompletableFuture<Login> finish(String ticket, URI callback, Map<String, String> answer) {
        if (!Hmac.same(derived("state", ticket), answer.getOrDefault("state", ""))
                || clock.now().getEpochSecond() >= HexFormat.fromHexDigitsToLong(ticket, 0, 16)) {
            return CompletableFuture.failedFuture(OidcException.invalid(
                    "The login took too long, or began in another browser, tab or address of the console."));
        }
        String code = answer.get("code");
        if (code == null) {
            return CompletableFuture.failedFuture(refusal(answer.getOrDefault("error", "")));
        }
        Map<String, String> grant = Map.of(
                "grant_type",
                "authorization_code",
                "code",
                code,
                "redirect_uri",
                callback.toString(),
                "client_id",
                client.clientId(),
                "code_verifier",
                derived("verifier", ticket));
        return issuer.metadata()
                .thenCompose(metadata -> redeem(metadata, grant))
                .thenCompose(token -> issuer.verify(IdentityToken.parse(token), List.of(client.clientId()))
                        .thenApply(claims -> {
                            if (!Hmac.same(derived("nonce", ticket), claims.text("nonce"))
                                    || !List.of("", client.clientId()).contains(claims.text("azp"))) {
                                throw OidcException.invalid("The ID token belongs to another login or client.");
                            }
                            return new Login(token, claims);
                        }));
    }

    /** Returns the ID token for a grant. */
    private CompletableFuture<String> redeem(OidcIssuer.Metadata metadata, Map<String, String> grant) {
        Map<String, String> fields = new TreeMap<>(grant);
        Map<String, String> headers = new TreeMap<>();
        if (!client.clientSecret().isEmpty() && metadata.takesBasic()) {
            fields.remove("client_id"); // Okta takes it for a second way to authenticate, and refuses.
            String login = UriEncoding.encode(client.clientId()) + ":" + UriEncoding.encode(client.clientSecret());
            headers.put(
                    "Authorization",
                    "Basic " + Base64.getEncoder().encodeToString(login.getBytes(StandardCharsets.UTF_8)));
        } else if (!client.clientSecret().isEmpty()) {
            fields.put("client_secret", client.clientSecret());
        }
        URI endpoint = required(metadata.tokenEndpoint());
        return transport.send(endpoint, headers, form(fields)).thenApply(reply -> {
            if (reply.status() / 100 == 4) {
                throw refusal(String.valueOf(reply.object(endpoint).get("error")));
            }
            if (reply.json(endpoint).get("id_token") instanceof String token) {
                return token;
            }
            throw OidcException.invalid("The provider has sent no ID token.");
        });
    }

    /** Returns the exception for an OAuth error code. The error's description is left out, as it may quote secrets. */
    private static OidcException refusal(String error) {
        return OidcException.invalid(
                "The provider refuses the login" + (error.matches("[a-z_]{1,40}") ? " with " + error + "." : "."));
    }

    private static URI required(@Nullable URI endpoint) {
        if (endpoint == null) {
            throw OidcException.unavailable("The provider has no usable authorization_endpoint or token_endpoint.");
        }
        return endpoint;
    }

    private static String form(Map<String, String> fields) {
        return fields.entrySet().stream()
                .map(field -> field.getKey() + "=" + UriEncoding.encode(field.getValue()))
                .sorted()
                .collect(Collectors.joining("&"));
    }
}
