package io.spirula.mgr.dashboard.account;

import io.spirula.it.fuzz.FuzzTarget;
import java.time.Instant;
import java.util.List;

/** The fuzz target for the dashboard's JSON Web Tokens. An invalid token has no claims, and causes no exception. */
public final class TokenTarget {
    private TokenTarget() {}

    public static FuzzTarget create() {
        JwtSigner tokens = new JwtSigner(new byte[32]);
        JwtSigner.Claims signed = new JwtSigner.Claims("1", "anna", 0, 60);
        return FuzzTarget.ofText(List.of(), List.of(tokens.sign(signed)), text -> {
            JwtSigner.Claims claims = tokens.verify(text, Instant.EPOCH);
            if (claims != null && !claims.equals(signed)) {
                throw new AssertionError("nobody has signed " + claims);
            }
            return claims != null;
        });
    }
}
