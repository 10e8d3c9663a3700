package io.spirula.mon.daemon;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.auth.CryptoKey;
import io.spirula.common.auth.EntityAuth;
import io.spirula.common.auth.KeyType;
import io.spirula.common.auth.Keyring;
import io.spirula.common.command.Json;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.message.mon.MonCommand;
import io.spirula.common.message.mon.MonCommandAck;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.Errno;
import java.time.Instant;
import java.util.Base64;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which types of keys the monitors create and allow, and {@code auth rotate}. */
class KeyTypesTest {
    private final TestMonitor mon = new TestMonitor();

    private static String text(Json command) {
        return Json.render(command, "json").utf8();
    }

    private static Json command(String prefix, String entity, String type) {
        Json command = Json.object().put("prefix", prefix).put("entity", entity);
        return type.isEmpty() ? command : command.put("key_type", type);
    }

    private MonCommandAck create(String entity, String type) {
        return mon.command(text(command("auth get-or-create", entity, type).put("caps", List.of("mon", "allow r"))));
    }

    private MonCommandAck rotate(String entity, String type) {
        return mon.command(text(command("auth rotate", entity, type)));
    }

    private MonCommandAck set(String name, String value) {
        return mon.command(
                text(Json.object().put("prefix", "mon set").put("name", name).put("value", value)));
    }

    private EntityAuth stored(String entity) {
        return requireNonNull(mon.daemon.auth().entities().get(EntityName.parse(entity)));
    }

    private FakeConnection loggedIn(String entity) {
        return loggedIn(entity, stored(entity));
    }

    private FakeConnection loggedIn(String entity, EntityAuth key) {
        FakeConnection connection = new FakeConnection(EntityName.parse(entity), "allow r", 9100);
        connection.login = key;
        mon.monitor.accepted(connection);
        return connection;
    }

    private boolean isServed(FakeConnection connection) {
        connection.sent.clear();
        mon.monitor.dispatch(
                connection, new MonCommand(1, 0, TestMonitor.FSID, List.of("{\"prefix\":\"fsid\"}"), Bytes.EMPTY));
        mon.reactor.settle();
        return !connection.sent(MonCommandAck.class).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "auth get-or-create,     client.a, '',        AES",
        "auth get-or-create,     client.a, preferred, AES",
        "auth get-or-create,     client.a, aes256k,   AES256K",
        "auth get-or-create,     osd.7,    '',        AES256K",
        "auth get-or-create,     mds.a,    aes,       AES",
        "auth get-or-create-key, mds.a,    '',        AES256K",
        "auth get-or-create-key, client.a, AES256K,   AES256K",
        "auth add,               mgr.a,    '',        AES256K",
        "auth add,               client.a, '',        AES",
        "auth add,               client.a, aes256k,   AES256K"
    })
    void aNewKeyHasTheTypeThatWasAskedForOrElseThatOfItsKind(
            String prefix, String entity, String type, KeyType expected) {
        assertThat(mon.command(text(command(prefix, entity, type))).text()).doesNotContain("no effect");
        assertThat(stored(entity).key().type()).isEqualTo(expected);
    }

    @Test
    void fsAuthorizeTakesAType() {
        mon.command(text(command("fs authorize", "client.a", "aes256k")
                .put("filesystem", "all")
                .put("caps", List.of("/", "rw"))));
        assertThat(stored("client.a").key().type()).isEqualTo(KeyType.AES256K);
        assertThat(stored("client.bootstrap-osd").key().type()).isEqualTo(KeyType.AES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"none", "des"})
    void anUnknownTypeIsRefused(String type) {
        create("client.a", "");
        for (MonCommandAck ack :
                List.of(create("client.a", type), create("client.b", type), rotate("client.a", type))) {
            assertThat(ack.result()).isEqualTo(-Errno.EINVAL);
            assertThat(ack.text()).isEqualTo("invalid key type: " + type + " (use aes or aes256k)");
        }
    }

    @Test
    void anExistingKeyOfAnotherTypeIsReturnedWithARemark() {
        Bytes first = create("client.a", "").output();
        MonCommandAck again = create("client.a", "aes256k");
        assertThat(again.output()).isEqualTo(first);
        assertThat(again.text()).contains("has the type aes", "auth rotate");
        assertThat(create("client.a", "aes").text()).isEmpty();
    }

    @Test
    void aKeyringWithAnUnknownTypeIsNotImportedInPartButItsKnownKeysCanBeAdded() {
        CryptoKey strong = CryptoKey.generate(KeyType.AES256K, new Random(1), Instant.EPOCH);
        byte[] unknown = CryptoKey.CODEC.toBytes(strong).toArray();
        unknown[0] = 9;
        Bytes keyring = Bytes.of("[client.a]\nkey = %s\ncaps mon = allow r\n[client.b]\nkey = %s\n"
                .formatted(strong.toBase64(), Base64.getEncoder().encodeToString(unknown)));

        for (Json refused : List.of(Json.object().put("prefix", "auth import"), command("auth add", "client.b", ""))) {
            assertThat(mon.command(mon.admin, text(refused), keyring).text())
                    .startsWith("line 5: [client.b] has a key of the unknown type 9");
        }
        assertThat(mon.command(mon.admin, text(command("auth add", "client.a", "aes")), keyring)
                        .result())
                .isEqualTo(-Errno.EINVAL);
        assertThat(mon.command(mon.admin, text(command("auth add", "client.a", "")), keyring)
                        .result())
                .isZero();
        assertThat(stored("client.a").key()).isEqualTo(strong);
    }

    @ParameterizedTest
    @CsvSource({"aes, '', AES", "aes256k, '', AES256K", "aes, aes256k, AES256K", "aes256k, aes, AES"})
    void aRotationReplacesOnlyTheSecretAndEndsTheSessionsOfTheOldOne(String before, String asked, KeyType after) {
        create("client.a", before);
        EntityAuth old = stored("client.a");
        FakeConnection session = loggedIn("client.a");
        assertThat(isServed(session)).isTrue();

        Keyring printed = Keyring.parse(rotate("client.a", asked).output().utf8());
        EntityAuth rotated = stored("client.a");
        assertThat(printed.find(EntityName.client("a"))).isEqualTo(rotated);
        assertThat(rotated.key().type()).isEqualTo(after);
        assertThat(rotated.key().secret()).isNotEqualTo(old.key().secret());
        assertThat(rotated.caps()).isEqualTo(old.caps());
        assertThat(isServed(session)).isFalse();
        assertThat(rotate("client.nobody", asked).result()).isEqualTo(-Errno.ENOENT);
    }

    @ParameterizedTest
    @CsvSource({
        "allow rw, client.a, false",
        "allow service auth rx, client.a, false",
        "profile bootstrap-rbd, client.a, false",
        "allow command \"auth rotate\", client.a, false",
        "allow command \"auth rotate\" with entity=client.a, client.a, true",
        "allow command \"auth rotate\" with entity=client.b, client.a, false",
        "allow command \"auth rotate\" with entity prefix client., client.fs-volumes, false",
        "allow service auth rwx, client.a, true"
    })
    void aRotationRevealsAKeySoItNeedsTheRightsOfAuthOrAGrantThatNamesTheEntity(
            String caps, String entity, boolean permitted) {
        create(entity, "");
        FakeConnection sender = new FakeConnection(EntityName.client("somebody"), caps, 9100);
        assertThat(mon.command(sender, text(command("auth rotate", entity, "")), Bytes.EMPTY)
                        .result())
                .isEqualTo(permitted ? 0 : -Errno.EACCES);
    }

    @Test
    void aHandshakeThatEndsAfterItsKeyOrItsCapabilitiesWereReplacedGivesNoSession() {
        create("client.a", "");
        EntityAuth beforeRotation = stored("client.a");
        rotate("client.a", "");
        assertThat(loggedIn("client.a", beforeRotation).isClosed()).isTrue();

        EntityAuth beforeChange = stored("client.a");
        mon.command(text(command("auth caps", "client.a", "").put("caps", List.of("mon", "profile rbd"))));
        assertThat(loggedIn("client.a", beforeChange).isClosed()).isTrue();
        assertThat(loggedIn("client.a").isClosed()).isFalse();
    }

    @Test
    void aesCanBeForbiddenOnceNeitherTheSenderNorADaemonNeedsIt() {
        create("client.admin", "");
        create("client.old", "");
        create("mds.a", "aes");
        FakeConnection old = loggedIn("client.old");
        for (String needed : List.of("mon.", "mds.a", "client.admin")) {
            assertThat(set("auth_allowed_ciphers", "aes256k").text()).startsWith(needed + " would be locked out");
            assertThat(rotate(needed, "aes256k").result()).isZero();
        }
        assertThat(set("auth_allowed_ciphers", "aes").result()).isEqualTo(-Errno.EINVAL);
        assertThat(set("auth_allowed_ciphers", "aes256k").result()).isZero();

        assertThat(isServed(old)).isFalse();
        create("client.new", "");
        assertThat(stored("client.new").key().type()).isEqualTo(KeyType.AES256K);
        Bytes weak = Bytes.of(Keyring.EMPTY
                .with(EntityName.client("admin"), stored("client.old"))
                .print());
        assertThat(List.of(
                        create("client.weak", "aes"),
                        rotate("client.old", ""),
                        set("auth_preferred_cipher", "aes"),
                        mon.command(mon.admin, "{\"prefix\":\"auth import\"}", weak)))
                .allSatisfy(ack -> assertThat(ack.text()).contains("auth_allowed_ciphers forbids"));
        assertThat(new TestMonitor(mon.store, false).output("{\"prefix\":\"mon dump\"}"))
                .contains("auth_allowed_ciphers aes256k\n");
    }

    @Test
    void thePreferredTypeAppliesToNewClients() {
        assertThat(set("auth_preferred_cipher", "aes256k").result()).isZero();
        create("client.a", "");
        assertThat(stored("client.a").key().type()).isEqualTo(KeyType.AES256K);
    }
}
