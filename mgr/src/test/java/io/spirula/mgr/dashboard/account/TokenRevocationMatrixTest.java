package io.spirula.mgr.dashboard.account;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.command.CommandCatalog;
import io.spirula.common.command.CommandSpec;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.oidc.OidcClaims;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.mgr.daemon.TestManager;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Applies each revocation to each kind of token of the dashboard and the management API. */
class TokenRevocationMatrixTest {
    /** The steps, and their effect on the token of an account and on that of single sign-on. */
    private static final String MATRIX = """
            logout                              | ends  | ends
            expiry                              | ends  | ends
            new secret                          | ends  | works
            ac-user-set-password                | ends  | works
            ac-user-set-password-hash           | ends  | works
            set-login-credentials               | ends  | works
            ac-user-disable                     | ends  | works
            ac-user-disable, ac-user-enable     | ends  | works
            ac-user-delete                      | ends  | works
            ac-user-delete, ac-user-create      | ends  | works
            ac-user-set-roles                   | ends  | works
            ac-user-add-roles                   | ends  | works
            ac-user-del-roles                   | ends  | works
            ac-user-set-info                    | works | works
            sso disable                         | works | ends
            sso setup oidc                      | works | ends
            sso disable, sso setup oidc         | works | ends
            """;

    private static final int LIFETIME_SECONDS = 60;

    private final TestManager mon = new TestManager();
    private final DashboardUserStore accounts =
            new DashboardUserStore(mon.mgr().store(), mon.reactor.clock(), new Random(1));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = MATRIX)
    void aRevocationEndsTheTokensInItsRow(String steps, String ofAccount, String ofSingleSignOn) {
        List.of("ac-user-create", "sso setup oidc", "new secret").forEach(step -> run(step, List.of()));
        OidcClaims claims = new OidcClaims(Map.of("iss", "https://id.example", "sub", "anna", "roles", "read-only"));
        List<String> tokens = List.of(
                accounts.login(requireNonNull(accounts.find("anna")), LIFETIME_SECONDS),
                accounts.ssoSessions().open(claims, "roles", LIFETIME_SECONDS));
        commit();
        assertThat(tokens).allMatch(token -> accounts.byToken(token) != null);

        List.of(steps.split(", ")).forEach(step -> run(step, tokens));

        assertThat(tokens)
                .map(token -> accounts.byToken(token) == null ? "ends" : "works")
                .containsExactly(ofAccount, ofSingleSignOn);
    }

    @Test
    void everyCommandThatChangesAccountsHasARow() {
        assertThat(new CommandCatalog(MgrDaemon.class)
                        .specs()
                        .map(CommandSpec::prefix)
                        .filter(prefix -> prefix.matches("dashboard (ac-|sso|.*login|.*token).*(?<!show|status)")))
                .isNotEmpty()
                .allMatch(prefix -> MATRIX.contains(prefix.replace("dashboard ", "") + " "));
    }

    private void run(String step, List<String> tokens) {
        switch (step) {
            case "logout" -> tokens.forEach(accounts::logout);
            case "expiry" -> mon.pass(Duration.ofSeconds(LIFETIME_SECONDS));
            case "new secret" -> accounts.createSecret();
            default -> {
                String command = """
                        {"prefix": "dashboard %s", "username": "anna", "rolename": "read-only", "roles": ["read-only"],
                         "name": "A", "email": "a@example.com", "issuer": "https://id.example", "client_id": "c"}
                        """.formatted(step);
                assertThat(mon.command(mon.admin, command, Bytes.of(DashboardUserStore.DUMMY_HASH))
                                .result())
                        .isZero();
            }
        }
        commit();
    }

    private void commit() {
        accounts.store().monitor().commit(outcome -> {});
        mon.pass(Duration.ofSeconds(2));
    }
}
