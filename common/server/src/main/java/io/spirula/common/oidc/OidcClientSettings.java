package io.spirula.common.oidc;

import java.util.stream.Stream;

/**
 * The registration of a console or a gateway at the operator's provider.
 *
 * @param clientSecret empty for a public client
 * @param scopes the scopes that a login asks for, separated by spaces or commas; {@code openid} is implied
 * @param claim the claim that names the user's roles or policies: see {@link OidcClaims#names}
 * @param consoleUrl the console's address in browsers; empty to take it from each request
 */
public record OidcClientSettings(
        String issuer, String clientId, String clientSecret, String scopes, String claim, String consoleUrl) {
    private static final int MAX_CHARS = 1024;

    /**
     * Checks the settings. The issuer may be given as the URL of its discovery document, as in MinIO.
     *
     * @throws IllegalArgumentException if a setting is malformed
     */
    public OidcClientSettings {
        issuer = issuer.replaceFirst("/\\.well-known/openid-configuration$", "");
        if (!OidcIssuer.isUrl(issuer)) {
            throw new IllegalArgumentException("the issuer must be a URL such as https://id.example.com/realms/main");
        }
        if (!consoleUrl.isEmpty() && !(OidcIssuer.isUrl(consoleUrl) && consoleUrl.matches("https?://[^/]+/?"))) {
            throw new IllegalArgumentException("the console's URL must have the form https://HOST[:PORT]");
        }
        if (clientId.isBlank() || claim.isBlank()) {
            throw new IllegalArgumentException("the client ID and the claim must not be empty");
        }
        if (Stream.of(clientId, clientSecret, scopes, claim)
                .anyMatch(text -> text.length() > MAX_CHARS || text.chars().anyMatch(Character::isISOControl))) {
            throw new IllegalArgumentException("each setting must be one line of up to " + MAX_CHARS + " characters");
        }
    }

    /** Omits the secret, so that it gets into no log. */
    @Override
    public String toString() {
        return "client " + clientId + " of " + issuer;
    }
}
