package io.spirula.common.oidc;

import com.nimbusds.jose.JOSEException;
import com.nimbusds.jose.JWSHeader;
import com.nimbusds.jose.JWSVerifier;
import com.nimbusds.jose.crypto.ECDSAVerifier;
import com.nimbusds.jose.crypto.RSASSAVerifier;
import com.nimbusds.jose.jwk.ECKey;
import com.nimbusds.jose.jwk.JWK;
import com.nimbusds.jose.jwk.KeyOperation;
import com.nimbusds.jose.jwk.KeyUse;
import com.nimbusds.jose.jwk.RSAKey;
import com.nimbusds.jwt.SignedJWT;
import java.security.GeneralSecurityException;
import java.security.cert.X509Certificate;
import java.text.ParseException;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A public key with which a provider's tokens are verified.
 *
 * @param id the key's {@code kid}; may be empty
 * @param algorithm the only algorithm for this key; empty for all that suit its type
 */
record SigningKey(String id, String algorithm, JWSVerifier verifier) {
    private static final int MAX_KEYS = 20;
    private static final int MIN_RSA_BITS = 2048;
    private static final int MAX_RSA_BITS = 8192;
    private static final int MAX_EXPONENT_BITS = 64;

    /**
     * Returns the keys of a JWK Set. Skips keys for encryption, and those of other types or sizes (RFC 7517, 5).
     *
     * @param required the certificates of which a key must have one; empty if it needs none
     */
    static List<SigningKey> in(Map<String, Object> set, Thumbprints required) {
        if (!(set.get("keys") instanceof List<?> keys)) {
            throw OidcException.unavailable("The provider's jwks_uri does not lead to a set of keys.");
        }
        return keys.stream()
                .limit(5 * MAX_KEYS)
                .flatMap(key -> parse(key, required))
                .limit(MAX_KEYS)
                .toList();
    }

    private static Stream<SigningKey> parse(Object json, Thumbprints required) {
        Map<String, Object> members = new HashMap<>();
        if (json instanceof Map<?, ?> object) {
            object.forEach((name, value) -> members.put(name.toString(), value));
        }
        if (required.isEmpty()) {
            members.remove("x5c"); // The key's numbers suffice.
        }
        try {
            JWK key = JWK.parse(members); // This fails if the first certificate is that of another key.
            List<X509Certificate> chain = key.getParsedX509CertChain();
            if (!required.isEmpty() && (chain == null || !required.contains(chain.getFirst()))) {
                return Stream.empty();
            }
            String id = Objects.toString(key.getKeyID(), "");
            String algorithm = Objects.toString(key.getAlgorithm(), "");
            boolean signs = (key.getKeyUse() == null || key.getKeyUse().equals(KeyUse.SIGNATURE))
                    && (key.getKeyOperations() == null || key.getKeyOperations().contains(KeyOperation.VERIFY));
            JWSVerifier verifier =
                    signs && id.length() + algorithm.length() <= OidcClaims.MAX_NAME ? verifier(key) : null;
            return verifier == null ? Stream.empty() : Stream.of(new SigningKey(id, algorithm, verifier));
        } catch (ParseException | JOSEException | GeneralSecurityException | RuntimeException e) {
            return Stream.empty(); // The other keys stay usable, and tokens of this one are refused.
        }
    }

    private static @Nullable JWSVerifier verifier(JWK key) throws JOSEException {
        if (key instanceof RSAKey rsa) {
            int bits = rsa.getModulus().decodeToBigInteger().bitLength();
            // The upper limits bound the time for which a tenant's key occupies a reactor.
            return bits >= MIN_RSA_BITS
                            && bits <= MAX_RSA_BITS
                            && rsa.getPublicExponent().decodeToBigInteger().bitLength() <= MAX_EXPONENT_BITS
                    ? new RSASSAVerifier(rsa)
                    : null;
        }
        return key instanceof ECKey ec ? new ECDSAVerifier(ec) : null;
    }

    /** Returns whether a token with this header may come from this key. */
    boolean suits(JWSHeader header) {
        return (header.getKeyID() == null || id.isEmpty() || id.equals(header.getKeyID()))
                && (algorithm.isEmpty()
                        || algorithm.equals(header.getAlgorithm().getName()))
                && verifier.supportedJWSAlgorithms().contains(header.getAlgorithm());
    }

    boolean hasSigned(SignedJWT token) {
        try {
            return token.verify(verifier);
        } catch (JOSEException e) {
            throw OidcException.invalid("The token's signature cannot be verified: " + e.getMessage());
        }
    }
}
