package io.spirula.mgr.dashboard.account;

import static org.junit.jupiter.api.Assertions.assertEquals;
import static org.junit.jupiter.api.Assertions.assertFalse;
import static org.junit.jupiter.api.Assertions.assertNotNull;
import static org.junit.jupiter.api.Assertions.assertNull;
import static org.junit.jupiter.api.Assertions.assertTrue;

import io.spirula.console.FailedLoginLimiter;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tokens, limits of logins, and permissions. */
class DashboardUserStoreTest {
    private static final Instant NOW = Instant.ofEpochSecond(1_700_000_000);
    private static final JwtSigner TOKENS = new JwtSigner("secret".getBytes(StandardCharsets.US_ASCII));

    private static String token(long expires) {
        return TOKENS.sign(new JwtSigner.Claims("1", "anna", NOW.getEpochSecond(), expires));
    }

    @Test
    void aTokenIsValidUntilItExpires() {
        String token = token(NOW.getEpochSecond() + 60);
        JwtSigner.Claims claims = TOKENS.verify(token, NOW);
        assertNotNull(claims);
        assertEquals("anna", claims.username());
        assertNull(TOKENS.verify(token, NOW.plusSeconds(60)));
    }

    @Test
    void aTokenWithAnotherSecretAlgorithmOrContentIsInvalid() {
        String token = token(NOW.getEpochSecond() + 60);
        String[] parts = token.split("\\.");
        String none = java.util.Base64.getUrlEncoder()
                .withoutPadding()
                .encodeToString("{\"alg\":\"none\"}".getBytes(StandardCharsets.US_ASCII));
        assertNull(new JwtSigner(new byte[] {1}).verify(token, NOW));
        for (String forged : List.of(
                none + "." + parts[1] + ".",
                parts[0] + "." + parts[1] + ".",
                parts[0] + "." + parts[1],
                parts[0] + ".." + parts[2],
                parts[0] + "." + parts[1] + "A." + parts[2],
                "",
                ".",
                "..")) {
            assertNull(TOKENS.verify(forged, NOW), forged);
        }
    }

    @Test
    void anAddressWaitsAfterTenFailedLogins() {
        FailedLoginLimiter limit = new FailedLoginLimiter(10);
        for (int i = 0; i < 10; i++) {
            assertTrue(limit.permits("192.0.2.1", NOW));
            limit.failed("192.0.2.1", NOW);
        }
        assertFalse(limit.permits("192.0.2.1", NOW));
        assertTrue(limit.permits("192.0.2.2", NOW));
        assertTrue(limit.permits("192.0.2.1", NOW.plus(FailedLoginLimiter.WAIT)));
    }

    @Test
    void aReaderChangesNothingAndAnUnknownRolePermitsNothing() {
        DashboardUser reader = new DashboardUser("r", "", List.of("read-only"), null, null, 0, true, null, false);
        assertTrue(reader.allows(Role.SecurityScope.OSD, false));
        assertFalse(reader.allows(Role.SecurityScope.OSD, true));
        assertFalse(reader.allows(Role.SecurityScope.CONFIG_OPT, false));
        assertFalse(reader.withRoles(List.of("of-ceph"), NOW).allows(Role.SecurityScope.OSD, false));
        assertTrue(reader.withRoles(List.of("of-ceph", "administrator"), NOW).allows(Role.SecurityScope.OSD, true));
    }

    @Test
    void thePasswordOfAnUnknownUserIsComparedToo() {
        assertTrue(Bcrypt.isHash(DashboardUserStore.DUMMY_HASH));
        assertFalse(DashboardUserStore.matches("", null));
    }
}
