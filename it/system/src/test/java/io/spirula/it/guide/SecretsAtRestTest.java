package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.spirula.common.auth.Keyring;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.kms.WrappingKey;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.librados.Rados;
import io.spirula.testing.rados.FreePorts;
import io.spirula.tools.s3.S3User;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Plants marker secrets and objects in a server and in a standalone gateway, and searches their disks, logs and
 * backups. The markers are random, so that compression does not hide them, and a run without the key must find each
 * one.
 */
@SystemTest
class SecretsAtRestTest {
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final int PIECE_BYTES = 12;
    private static final String RING_KEY = "a key of the gateway's ring";
    private static final Pattern UNWRAPPED = Pattern.compile("none::[0-9a-f]{16}");

    private final int port = FreePorts.row(20);
    private final SecureRandom random = new SecureRandom();
    private final Map<String, Bytes> markers = new TreeMap<>();
    private final Map<String, String> environment = new TreeMap<>();
    private final List<Process> daemons = new ArrayList<>();
    private final S3User s3 = new S3User(URI.create("http://127.0.0.1:" + port), "root", secret("the root's secret"));

    @TempDir
    Path temp;

    @TempDir
    Path outside;

    @BeforeEach
    void createKeys() throws IOException {
        for (String name : List.of("a", "b")) {
            Files.write(outside.resolve(name), bytes(32).toArray());
        }
        Files.writeString(outside.resolve("conf"), "");
        environment.put("PATH", VstartCluster.BIN + ":" + System.getenv("PATH"));
        environment.put("SPIRULA_JAVA_OPTS", "-XX:TieredStopAtLevel=1");
        environment.put("XDG_STATE_HOME", temp + "/state");
        environment.put("RGW_ACCESS_KEY", s3.accessKey());
        environment.put("RGW_SECRET_KEY", s3.secretKey());
    }

    @AfterEach
    void stop() {
        daemons.forEach(Process::destroy);
        daemons.forEach(daemon -> daemon.onExit().orTimeout(1, TimeUnit.MINUTES).join());
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.CI)
    void aServerRevealsMarkersOnlyWithoutAKey(boolean isEncrypted) throws IOException {
        encryptIf(isEncrypted);
        start(server("disk1", port), "survives");
        plantInMonitors();
        plantInGateway("-c disk1/ceph.conf");
        run("ceph-monstore-tool cluster.backup backup -c disk1/ceph.conf").ok();
        String verdict = isEncrypted ? "SSE-S3 are protected by key file" : "SSE-S3 are NOT protected";
        Await.that("the gateway reports", () -> run("spirula doctor disk1").ok().out(), said -> said.contains(verdict));

        assertRevealsAllUnless(isEncrypted);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag(Tier.CI)
    void aStandaloneGatewayRevealsMarkersOnlyWithoutAKey(boolean isEncrypted) throws IOException {
        encryptIf(isEncrypted);
        start(
                "radosgw --standalone store -c " + outside + "/conf --rgw-frontends endpoint=127.0.0.1:" + port,
                "access key");
        plantInGateway("--standalone store");

        assertRevealsAllUnless(isEncrypted);
    }

    @Test
    @Tag(Tier.Nightly.GUIDES)
    void aServerBeginsChangesAndEndsTheEncryptionOfItsKeys() throws IOException {
        String server = server("disk1 disk2", port);
        String withKey = server + " --wrapping-key ";
        String a = "file:" + outside.resolve("a");
        String b = "file:" + outside.resolve("b");
        start(server, "survives");
        markers.clear(); // The OSDs' journals may keep the gateway's plain records.
        plantInMonitors();
        Files.delete(temp.resolve("mon.backup"));
        s3.createBucket("bucket");
        s3.put("bucket", "key", Bytes.of("data"));
        stop();

        start(withKey + a, "survives");
        assertThat(revealed().keySet()).doesNotContainAnyElementsOf(markers.keySet());
        assertThat(run(server("other", port + 10) + " --join $(spirula token disk1)")
                        .err())
                .hasLineCount(1)
                .contains("the same --wrapping-key");
        assertThat(temp.resolve("other")).doesNotExist();
        stop();

        String listing = "find disk? -printf '%p %s %T@\\n' | sort";
        String before = run(listing).ok().out();
        for (String wrong : List.of(server, withKey + b, "spirula recover disk1")) {
            assertThat(run(wrong).err()).hasLineCount(1).contains("wrapping_key");
        }
        assertThat(run(listing).out()).isEqualTo(before);

        for (String command : List.of(withKey + b + "," + a, withKey + "none," + b, server)) {
            start(command, "survives");
            assertThat(s3.get("bucket", "key")).isEqualTo(Bytes.of("data"));
            stop();
        }
        assertThat(revealed().keySet()).containsAll(markers.keySet());
    }

    private String server(String disks, int s3Port) {
        return "spirula server " + disks + " --memory 768M --public-addr 127.0.0.1 -c " + outside
                + "/conf --rgw-frontends endpoint=127.0.0.1:" + s3Port;
    }

    private void encryptIf(boolean isEncrypted) throws IOException {
        if (isEncrypted) {
            environment.put(WrappingKey.VARIABLE, "file:" + outside.resolve("a"));
            Files.writeString(outside.resolve("conf"), "[global]\nrgw_crypt_encrypt_all = AES256\n");
        }
    }

    private void plantInMonitors() throws IOException {
        try (Rados rados =
                Rados.builder().isolated().conf(temp.resolve("disk1/ceph.conf")).connect()) {
            ceph(rados, "{'prefix':'config-key set','key':'dm-crypt/a','val':'" + secret("a disk's key") + "'}");
            for (String export : List.of("{'prefix':'auth export'}", "{'prefix':'auth get','entity':'mon.'}")) {
                Keyring.parse(ceph(rados, export).utf8())
                        .entries()
                        .forEach((name, auth) ->
                                markers.put(name.toString(), auth.key().secret()));
            }
            assertThat(markers).containsKeys("mon.", "osd.0", "client.admin");
            assertThat(markers.keySet()).anyMatch(name -> name.startsWith("client.spirula-server."));
            Files.write(
                    temp.resolve("mon.backup"),
                    ceph(rados, "{'prefix':'mon backup'}").toArray());
        }
    }

    private void plantInGateway(String store) {
        run("radosgw-admin " + store + " user create --uid ann --display-name Ann --access-key ann --secret-key "
                        + secret("a user's secret"))
                .ok();
        s3.createBucket("bucket");
        for (int size : List.of(100, 50_000, 300_000)) {
            Bytes data = bytes(size);
            markers.put("an object of " + size + " bytes", data.slice(50, 32));
            s3.put("bucket", "key" + size, data);
            assertThat(s3.get("bucket", "key" + size)).isEqualTo(data);
        }
    }

    /** Searches while the write-ahead logs have everything, and again after the stop. */
    private void assertRevealsAllUnless(boolean isEncrypted) throws IOException {
        Map<String, String> found = revealed();
        stop();
        found.putAll(revealed());
        if (isEncrypted) {
            assertThat(found).isEmpty();
        } else {
            // The key ring always seals the S3 secrets, so a thief gets them through the ring's keys.
            markers.keySet().removeIf(name -> name.endsWith("'s secret"));
            assertThat(found)
                    .containsKey(RING_KEY)
                    .containsKeys(markers.keySet().toArray(String[]::new));
        }
    }

    /** Returns the markers of which any file has a piece, each with such a file. */
    private Map<String, String> revealed() throws IOException {
        Map<String, String> found = new TreeMap<>();
        for (String file : run("find $PWD -type f").out().lines().toList()) {
            try {
                String contents = withoutZeroBlocks(Path.of(file));
                if (UNWRAPPED.matcher(contents).find()) {
                    found.put(RING_KEY, file);
                }
                markers.forEach((name, marker) -> {
                    if (forms(marker).anyMatch(contents::contains)) {
                        found.put(name, file);
                    }
                });
            } catch (NoSuchFileException e) {
                // A daemon has just deleted it.
            }
        }
        return found;
    }

    private static String withoutZeroBlocks(Path file) throws IOException {
        StringBuilder text = new StringBuilder();
        byte[] zeros = new byte[8192];
        try (InputStream in = Files.newInputStream(file)) {
            for (byte[] block = in.readNBytes(zeros.length); block.length > 0; block = in.readNBytes(zeros.length)) {
                if (!Arrays.equals(block, zeros)) {
                    text.append(new String(block, StandardCharsets.ISO_8859_1));
                }
            }
        }
        return text.toString();
    }

    /** Returns pieces of a marker: raw, in hexadecimal digits, and in Base64 at each alignment. */
    private static Stream<String> forms(Bytes marker) {
        return IntStream.range(1, 4)
                .mapToObj(start -> marker.slice(start, PIECE_BYTES))
                .flatMap(piece -> Stream.of(
                        new String(piece.toArray(), StandardCharsets.ISO_8859_1),
                        piece.hex(),
                        Base64.getEncoder().encodeToString(piece.toArray())));
    }

    private Bytes bytes(int count) {
        byte[] bytes = new byte[count];
        random.nextBytes(bytes);
        return Bytes.wrap(bytes);
    }

    private String secret(String name) {
        String text = Base64.getEncoder().encodeToString(bytes(30).toArray()).replaceAll("\\W", "x");
        markers.put(name, Bytes.of(text));
        return text;
    }

    private Shell.Result run(String commands) {
        return new Shell(environment).run("bash", "-euc", "cd " + temp + "; " + commands);
    }

    private void start(String command, String lastLine) throws IOException {
        File log = temp.resolve("log" + daemons.size()).toFile();
        ProcessBuilder builder = new ProcessBuilder("bash", "-c", "exec " + command).directory(temp.toFile());
        builder.environment().putAll(environment);
        Process daemon = builder.redirectErrorStream(true).redirectOutput(log).start();
        daemons.add(daemon);
        String printed = Await.that(
                "serving",
                PATIENCE,
                () -> contentOf(log),
                out -> out.contains("S3 endpoint") && out.contains(lastLine) || !daemon.isAlive());
        assertThat(printed).contains(lastLine);
    }

    private static Bytes ceph(Rados rados, String json) {
        return rados.monCommand(json.replace('\'', '"')).orThrow().output();
    }
}
