package io.spirula.rgw.daemon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.rgw.provision.Declared;
import io.spirula.rgw.provision.DeclaredSecrets;
import io.spirula.rgw.provision.ProvisionFile;
import io.spirula.rgw.s3.S3Fixture;
import io.spirula.rgw.storage.User;
import io.spirula.rgw.storage.UserRegistry;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class RootKeyStartupTest {
    private static final User.AccessKey FIRST = key("root", "the first secret");
    private static final User.AccessKey SECOND = key("second", "the second secret");
    private static final User.AccessKey SHORT = key("root", "short");

    private final S3Fixture s3 = new S3Fixture();
    private final UserRegistry users = s3.gateway.users();
    private final InitialAdminUser first =
            new InitialAdminUser(s3.gateway.metadata(), s3.gateway.ids(), s3.gateway.background(), true);

    private static User.AccessKey key(String access, String secret) {
        return new User.AccessKey(access, secret, "", true);
    }

    private RootKeyStartup.Outcome start(String gateway, User.@Nullable AccessKey given) {
        return new RootKeyStartup(first, gateway, false).apply(given).join();
    }

    private void setKeys(User.AccessKey... keys) {
        users.update(User.FIRST, root -> root.withKeys(List.of(keys))).join();
    }

    private List<User.AccessKey> keys() {
        return RootKey.usable(users.find(User.FIRST).join());
    }

    @Test
    void aRestartOrAFurtherGatewayBringsNoRemovedKeyBack() {
        start("a", FIRST);
        setKeys(SECOND);

        assertThat(start("a", FIRST).key()).isEqualTo(SECOND);
        start("b", FIRST);

        assertThat(keys()).containsExactly(SECOND);
    }

    @Test
    void aRestartKeepsANewSecretButAChangedVariableReplacesIt() {
        start("a", FIRST);
        setKeys(key("root", "set by a command"));
        start("a", FIRST);
        assertThat(keys()).containsExactly(key("root", "set by a command"));

        start("a", key("root", "set by a variable"));
        assertThat(keys()).containsExactly(key("root", "set by a variable"));
        start("a", FIRST);
        assertThat(keys()).containsExactly(FIRST);
    }

    @Test
    void aGatewayThatStillHasTheOldVariableUndoesNoRotation() {
        start("a", FIRST);
        start("b", FIRST);
        start("a", SECOND);
        start("b", FIRST);
        assertThat(keys()).containsExactly(SECOND);
    }

    @Test
    void aGeneratedKeyStaysTheFirstAndIsGeneratedOnlyOnce() {
        RootKeyStartup.Outcome generated = start("a", null);
        assertThat(generated.isGenerated()).isTrue();
        setKeys(requireNonNull(generated.key()), SECOND);
        assertThat(start("a", null)).isEqualTo(new RootKeyStartup.Outcome(generated.key(), false));

        users.replace(users.find(User.FIRST).join(), null).join();
        assertThat(start("a", null)).isEqualTo(RootKeyStartup.Outcome.NONE);
        assertThat(users.find(User.FIRST).join()).isNull();
    }

    @Test
    void aNewSecretThatCanBeGuessedIsRefused() {
        start("a", FIRST);
        User.AccessKey known = key("minioadmin", "minioadmin");

        assertThatThrownBy(() -> start("a", SHORT)).hasMessageContaining("fewer than 8");
        assertThatThrownBy(() -> start("a", known)).hasMessageContaining("well known");
        assertThat(keys()).containsExactly(FIRST);

        new RootKeyStartup(first, "a", true).apply(known).join();
        assertThat(keys()).containsExactly(known);
    }

    @Test
    void aStoredSecretThatCanBeGuessedStartsButOnlyItIsRefusedToOtherAddresses() {
        first.find(SHORT).join();
        setKeys(SHORT, SECOND);
        s3.secrets.putAll(Map.of("root", SHORT.secretKey(), "second", SECOND.secretKey()));
        var guessable = new GuessableRootKeys(users, "radosgw-admin", false);

        assertThat(start("a", SHORT).key()).isEqualTo(SHORT);

        assertThat(guessable.refresh())
                .singleElement()
                .asString()
                .contains("RGW_ACCESS_KEY=root and a better RGW_SECRET_KEY", "--access-key root --gen-secret");
        for (String target : List.of("/", "/admin/user?uid=alice")) {
            assertThat(s3.sendAs("root", "GET", target, "").body()).contains("AccessDenied", "only from loopback");
            assertThat(s3.sendAs("root", "GET", target, "", "x-forwarded-for", "127.0.0.1")
                            .status())
                    .isEqualTo(403);
            assertThat(s3.sendAs("second", "GET", target, "").status()).isEqualTo(200);
        }
        start("a", FIRST);
        assertThat(guessable.refresh()).isEmpty();
    }

    @Test
    void theAdminApiAndAProvisioningFileRefuseOnlyNewSecrets() {
        start("a", key("root", "secret-of-root"));
        String keyOfBob = "/admin/user?key&uid=bob&access-key=old&secret-key=";
        List<Declared> file = ProvisionFile.parse(
                "f", "users: {bob: {keys: [{access_key: old, secret_key: password}]}}", (kind, name) -> "");
        for (String secret : List.of("x", "password")) {
            assertThat(s3.sendAs("root", "PUT", keyOfBob + secret, "").body()).contains("InvalidSecretKey");
        }
        assertThatThrownBy(() -> new DeclaredSecrets(file, false)
                        .requireSafeOrStored(users)
                        .join())
                .hasMessageContaining("f:1: the secret key of old can be guessed");

        users.update("bob", bob -> bob.withKey(key("old", "password"))).join();

        new DeclaredSecrets(file, false).requireSafeOrStored(users).join();
        assertThat(s3.sendAs("root", "PUT", keyOfBob + "password&active=false", "")
                        .status())
                .isEqualTo(200);
    }
}
