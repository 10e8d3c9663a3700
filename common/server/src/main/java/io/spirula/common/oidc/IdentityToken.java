package io.spirula.common.oidc;

import com.nimbusds.jose.JWSAlgorithm;
import com.nimbusds.jwt.JWTClaimsSet;
import com.nimbusds.jwt.SignedJWT;
import java.text.ParseException;
import java.time.Duration;
import java.time.Instant;
import java.util.Collection;
import java.util.Date;
import java.util.Objects;

/** A signed JSON Web Token that has been parsed, but not verified. */
public final class IdentityToken {
    private static final int MAX_CHARS = 64 << 10;

    /** The time by which a provider's clock may be ahead. Expired tokens get no such grace. */
    private static final Duration CLOCK_SKEW = Duration.ofMinutes(1);

    private final SignedJWT jwt;
    private final JWTClaimsSet claims;

    private IdentityToken(SignedJWT jwt) throws ParseException {
        this.jwt = jwt;
        this.claims = jwt.getJWTClaimsSet();
    }

    /**
     * Parses a token.
     *
     * @throws OidcException if it is malformed or too long, or has neither an RSA nor an ECDSA signature
     */
    public static IdentityToken parse(String text) {
        require(text.length() <= MAX_CHARS, "The token has more than " + MAX_CHARS + " characters.");
        IdentityToken token;
        try {
            token = new IdentityToken(SignedJWT.parse(text.strip()));
        } catch (ParseException | RuntimeException e) { // The message may quote the token.
            throw OidcException.invalid("The token is not a signed JSON Web Token.");
        }
        JWSAlgorithm algorithm = token.jwt.getHeader().getAlgorithm();
        require(
                JWSAlgorithm.Family.RSA.contains(algorithm) || JWSAlgorithm.Family.EC.contains(algorithm),
                "The token's algorithm is neither RSA nor ECDSA.");
        require(OidcIssuer.isUrl(token.issuer()), "The token's issuer is not a URL.");
        return token;
    }

    /** Returns the URL that the token claims as its issuer. */
    public String issuer() {
        return Objects.requireNonNullElse(claims.getIssuer(), "");
    }

    SignedJWT jwt() {
        return jwt;
    }

    /** Checks the times, the subject and the audience, but not the signature. */
    OidcClaims checkedClaims(Collection<String> clientIds, Instant now) {
        Date end = claims.getExpirationTime();
        Date start = claims.getNotBeforeTime();
        require(end != null, "The token has no expiration time.");
        if (!now.isBefore(end.toInstant())) {
            throw new OidcException(OidcException.Kind.EXPIRED, "The token expired at " + end.toInstant() + ".");
        }
        require(start == null || !start.toInstant().isAfter(now.plus(CLOCK_SKEW)), "The token is not valid yet.");
        OidcClaims checked = new OidcClaims(claims.toJSONObject());
        require(
                OidcClaims.texts(claims.getAudience()).stream().anyMatch(clientIds::contains),
                "The token's audience (aud) does not contain the client ID.");
        require(
                !checked.subject().isEmpty() && checked.subject().length() <= OidcClaims.MAX_NAME,
                "The token's subject is missing or too long.");
        return checked;
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw OidcException.invalid(message);
        }
    }
}
