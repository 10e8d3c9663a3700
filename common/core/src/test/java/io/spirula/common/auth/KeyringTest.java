package io.spirula.common.auth;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.MalformedInput;
import io.spirula.common.types.EntityName;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Base64;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Function;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class KeyringTest {
    private static final String KEY = "AQDK6gJrxPM6ERAAtslLK5xQCiT/p9Whl5Gl6w==";

    @Test
    void whatCephAuthtoolWritesIsReadAndPrintedAlike() {
        String text = """
            [mon.]
            \tkey = AQDK6gJrRQAUEhAA3tW/OTO7YMv8GYQCUREwPA==
            \tcaps mon = "allow *"
            [client.admin]
            \tkey = AQDK6gJrxPM6ERAAtslLK5xQCiT/p9Whl5Gl6w==
            \tcaps mgr = "allow *"
            \tcaps mon = "allow *"
            \tcaps osd = "allow *"
            """;
        Keyring keyring = Keyring.parse(text);
        assertThat(keyring.print()).isEqualTo(text);
        assertThat(auth(keyring, "client.admin").caps()).containsEntry("osd", "allow *");
    }

    @Test
    void aNameMayHaveBrackets() {
        String text = "[client.app[1]]\n\tkey = " + KEY + "\n[client.b[2]c]\n\tkey = " + KEY + "\n";
        assertThat(Keyring.parse(text).print()).isEqualTo(text);
    }

    @Test
    void aClientLooksForItsKeyringUnderTheNamesOfItsClusterAndItsUser() throws IOException {
        var config = new Config(EntityName.client("backup"), "east", CephConf.EMPTY, Map.of(), Map.of());
        assertThat(Keyring.configured(config).missing())
                .startsWith("/etc/ceph/east.client.backup.keyring,/etc/ceph/east.keyring,");
    }

    @Test
    void filesFromWindowsAreRead(@TempDir Path directory) throws IOException {
        Path ring = Files.writeString(directory.resolve("ring"), "\ufeff[client.x]\r\n\tkey = " + KEY + " \r\n\r\n");
        assertThat(auth(Keyring.load(ring), "client.x").key().toBase64()).isEqualTo(KEY);

        Path key = Files.writeString(directory.resolve("key"), "\ufeff" + KEY + " \r\n\r\n");
        var config = Config.of(EntityName.client("x"), CephConf.parse("[global]\nkeyfile = " + key, "conf"));
        assertThat(Keyring.configured(config).entries())
                .isEqualTo(Keyring.load(ring).entries());
        Files.writeString(key, "\r\n");
        assertThatThrownBy(() -> Keyring.configured(config)).hasMessage(key + " is empty");
    }

    @Test
    void quotedCapsMayBeContinuedAndANameKeepsItsBackslash() {
        Keyring keyring =
                Keyring.parse("[client.a\\b]\n caps osd = \"allow \\\n   r\"\n caps mon = allow command \"osd ls\"");
        assertThat(auth(keyring, "client.a\\b").caps())
                .containsEntry("osd", "allow r")
                .containsEntry("mon", "allow command \"osd ls\"");
    }

    @Test
    void continuedLinesCountForTheLineNumber() {
        assertThatThrownBy(() -> Keyring.parse("[client.x]\ncaps mon = " + "a\\\n".repeat(200_000) + "a\nwrong"))
                .hasMessageStartingWith("line 200003: ");
    }

    @Test
    void commentsOddSpacingAndQuotesAreUnderstood() {
        Keyring keyring = Keyring.parse("# a comment\r\n  [ client.x ]  \r\n;another\n\n key=" + KEY
                + " # behind\n"
                + " caps_mon  =  'allow r, allow command \"osd ls\"'\n"
                + "\tcaps   osd = allow \\\n"
                + " rwx\n"
                + " auid = 5\n");
        assertThat(auth(keyring, "client.x").key().toBase64()).isEqualTo(KEY);
        assertThat(auth(keyring, "client.x").caps())
                .containsEntry("mon", "allow r, allow command \"osd ls\"")
                .containsEntry("osd", "allow rwx");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "key = " + KEY,
                "[client.x\nkey = " + KEY,
                "[client.x]\nkey = nonsense",
                "[client.x]\nkey = AAAA",
                "[client.x]\nkey =",
                "[nobody]\n",
                "[alien.x]\n",
                "[client.x]\njust words",
                "[client.x]\ncaps mon = \"allow",
                "[client.x]\nsecret = 5",
                "\u0000\u0001\ufffd"
            })
    void damagedTextIsRefusedWithItsLine(String text) {
        assertThatThrownBy(() -> Keyring.parse(text))
                .isInstanceOf(MalformedInput.class)
                .hasMessageStartingWith("line ");
    }

    private static String keyOfType(int type, int statedBytes) {
        byte[] raw = new byte[2 + 8 + 2 + 32];
        raw[0] = (byte) type;
        raw[10] = (byte) statedBytes;
        return Base64.getEncoder().encodeToString(raw);
    }

    @Test
    void aKeyOfAnUnknownTypeStopsOnlyItsOwnEntity(@TempDir Path directory) throws IOException {
        Path file = Files.writeString(
                directory.resolve("keys"),
                "[client.x]\nkey = %s\ncaps mon = allow r\n[client.y]\nkey = %s\n[client.z]\nkey = %s\n"
                        .formatted(keyOfType(3, 32), KEY, keyOfType(2, 32)));
        Function<String, Config> config =
                id -> Config.of(EntityName.client(id), CephConf.EMPTY).with(Map.of("keyring", file.toString()));

        Keyring keyring = Keyring.configured(config.apply("y"));
        assertThat(keyring.entries()).containsOnlyKeys(EntityName.client("y"), EntityName.client("z"));
        assertThat(auth(keyring, "client.y").key().toBase64()).isEqualTo(KEY);
        assertThat(auth(keyring, "client.z").key().type()).isEqualTo(KeyType.AES256K);
        String line = file + ": line 2: [client.x] has a key of the unknown type 3: make one with ";
        assertThatThrownBy(() -> Keyring.configured(config.apply("x")))
                .isInstanceOf(UnknownKeyType.class)
                .hasMessageStartingWith(line);
        assertThatThrownBy(keyring::requireAllUsable).hasMessageStartingWith(line);
    }

    @ParameterizedTest
    @CsvSource({"0, 32", "1, 32", "2, 16", "2, 0", "3, 0", "3, 33"})
    void aKeyWhoseLengthDoesNotFitItsTypeIsDamaged(int type, int statedBytes) {
        assertThatThrownBy(() -> CryptoKey.parse(keyOfType(type, statedBytes)))
                .isInstanceOf(MalformedInput.class)
                .isNotInstanceOf(UnknownKeyType.class);
    }

    @Test
    void randomBytesAreRefusedAndNothingWorse() {
        Random random = new Random(5);
        for (int i = 0; i < 2000; i++) {
            byte[] bytes = new byte[random.nextInt(60)];
            random.nextBytes(bytes);
            String text =
                    (i % 2 == 0 ? "[client.x]\n" : "") + new String(bytes, java.nio.charset.StandardCharsets.UTF_8);
            try {
                Keyring.parse(text);
            } catch (MalformedInput expected) {
                assertThat(expected).hasMessageStartingWith("line ");
            }
        }
    }

    @Test
    void aKeyDoesNotShowItsSecret() {
        assertThat(CryptoKey.parse(KEY).toString()).doesNotContain(KEY.substring(20));
        assertThat(Keyring.of(EntityName.client("x"), CryptoKey.parse(KEY)).toString())
                .doesNotContain(KEY.substring(20));
    }

    private static EntityAuth auth(Keyring keyring, String name) {
        return Objects.requireNonNull(keyring.find(EntityName.parse(name)));
    }
}
