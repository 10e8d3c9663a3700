package io.spirula.common.oidc;

import io.spirula.common.env.Clock;
import java.net.URI;
import java.net.URISyntaxException;
import java.time.Duration;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * One provider, with a cache of its discovery document and its keys. Thread-safe, and never blocks.
 *
 * <p>Nothing is fetched before the first use. The cache is renewed after five minutes, and when no cached key fits a
 * token, but at most every ten seconds. While the provider is away, cached keys serve for up to an hour.
 */
public final class OidcIssuer {
    private static final Logger LOG = LoggerFactory.getLogger(OidcIssuer.class);
    private static final Duration PAUSE = Duration.ofSeconds(10);
    private static final Duration FRESH = Duration.ofMinutes(5);
    private static final Duration USABLE = Duration.ofHours(1);
    private static final int MAX_URL = 512;
    private static final int MAX_KEYS_TRIED = 4;

    /**
     * The provider's published settings. Providers for workloads, such as Kubernetes, have no endpoints for logins.
     *
     * @param takesBasic whether the token endpoint takes the client's secret in the header, and not only in the form
     */
    record Metadata(
            @Nullable URI authorizationEndpoint,
            @Nullable URI tokenEndpoint,
            boolean takesBasic,
            List<SigningKey> keys,
            long loadedNanos) {
        boolean verifies(IdentityToken token) {
            return keys.stream()
                    .filter(key -> key.suits(token.jwt().getHeader()))
                    .limit(MAX_KEYS_TRIED)
                    .anyMatch(key -> key.hasSigned(token.jwt()));
        }
    }

    private final String url;
    private final OidcTransport transport;
    private final Thumbprints ofKeys;
    private final Clock clock;
    private volatile @Nullable Metadata cached;
    private volatile long attemptEndNanos;
    private @Nullable CompletableFuture<Metadata> attempt;

    /** Creates the cache for an issuer, whose URL must pass {@link #isUrl}. */
    public OidcIssuer(String url, Thumbprints thumbprints, OidcTransport transport, Clock clock) {
        this.url = normal(url);
        this.transport = transport.trusting(thumbprints);
        this.ofKeys = url.startsWith("http:") ? thumbprints : Thumbprints.NONE;
        this.clock = clock;
    }

    /** Returns an issuer's URL without the last slash, which some providers have and operators often omit. */
    public static String normal(String url) {
        return url.endsWith("/") ? url.substring(0, url.length() - 1) : url;
    }

    /** Returns whether a text is an http or https URL with a host, and without a user, a query or a fragment. */
    public static boolean isUrl(String text) {
        return uri(text) != null && !text.contains("?");
    }

    private static @Nullable URI uri(String text) {
        try {
            URI uri = text.length() <= MAX_URL && text.matches("https?://[!-~]+") ? new URI(text) : null;
            return uri != null && uri.getHost() != null && uri.getUserInfo() == null && uri.getFragment() == null
                    ? uri
                    : null;
        } catch (URISyntaxException e) {
            return null;
        }
    }

    /**
     * Verifies a token's issuer, audience, times and signature. The future completes on any thread, and fails with an
     * {@link OidcException}.
     *
     * @param clientIds the audiences of which the token must have one
     */
    public CompletableFuture<OidcClaims> verify(IdentityToken token, Collection<String> clientIds) {
        return CompletableFuture.completedFuture(token).thenCompose(unverified -> {
            if (!normal(token.issuer()).equals(url)) {
                throw OidcException.invalid("The token's issuer " + token.issuer() + " is not the configured one.");
            }
            OidcClaims claims = token.checkedClaims(clientIds, clock.now());
            return metadata()
                    .thenCompose(known -> known.verifies(token)
                            ? CompletableFuture.completedFuture(claims)
                            : reload().thenApply(newer -> {
                                if (newer.equals(known) || !newer.verifies(token)) {
                                    throw OidcException.invalid(
                                            "The token's signature is not from a key of the provider.");
                                }
                                return claims;
                            }));
        });
    }

    CompletableFuture<Metadata> metadata() {
        Metadata known = cached;
        if (known == null || hasPassed(USABLE, known.loadedNanos)) {
            return reload();
        }
        return hasPassed(FRESH, known.loadedNanos)
                ? reload().exceptionally(logged -> known)
                : CompletableFuture.completedFuture(known);
    }

    private boolean hasPassed(Duration time, long sinceNanos) {
        return clock.nanoTime() - sinceNanos >= time.toNanos();
    }

    private synchronized CompletableFuture<Metadata> reload() {
        if (attempt == null || attempt.isDone() && hasPassed(PAUSE, attemptEndNanos)) {
            attempt = get(URI.create(url + "/.well-known/openid-configuration"))
                    .thenCompose(this::load)
                    .whenComplete((loaded, error) -> {
                        attemptEndNanos = clock.nanoTime();
                        if (error == null) {
                            cached = loaded;
                        } else {
                            LOG.warn(
                                    "cannot load the keys of {}: {}",
                                    url,
                                    Objects.requireNonNullElse(error.getCause(), error)
                                            .getMessage());
                        }
                    });
        }
        return attempt;
    }

    private CompletableFuture<Metadata> load(Map<String, Object> discovery) {
        if (!(discovery.get("issuer") instanceof String issuer && normal(issuer).equals(url))) {
            throw OidcException.unavailable(
                    "The provider at " + url + " calls itself " + discovery.get("issuer") + ".");
        }
        URI keys = endpoint(discovery, "jwks_uri");
        if (keys == null) {
            throw OidcException.unavailable("The provider at " + url + " has no usable jwks_uri.");
        }
        List<String> methods = OidcClaims.texts(discovery.get("token_endpoint_auth_methods_supported"));
        return get(keys)
                .thenApply(set -> new Metadata(
                        endpoint(discovery, "authorization_endpoint"),
                        endpoint(discovery, "token_endpoint"),
                        methods.isEmpty() || methods.contains("client_secret_basic"),
                        SigningKey.in(set, ofKeys),
                        clock.nanoTime()));
    }

    /** Returns an endpoint, or null if it is missing, malformed, or without TLS although the issuer has TLS. */
    private @Nullable URI endpoint(Map<String, Object> discovery, String name) {
        return discovery.get(name) instanceof String text && (text.startsWith("https:") || url.startsWith("http:"))
                ? uri(text)
                : null;
    }

    private CompletableFuture<Map<String, Object>> get(URI uri) {
        return transport.send(uri, Map.of(), "").thenApply(reply -> reply.json(uri));
    }
}
