package io.spirula.it.quickstart;

import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.rgw.console.ConsoleClient;
import java.io.Closeable;
import java.io.IOException;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.http.HttpClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code ./quickstart} in a copy of the sources whose path has a blank. */
@SystemTest
@Tag(Tier.Nightly.QUICKSTART)
class QuickstartTest {
    private static final Duration PATIENCE = Duration.ofMinutes(20);
    private static final String GATEWAY_PORT = "S3 endpoint +http://127.0.0.1:(\\d+)";
    private static final String DASHBOARD_PORT = "console +http://127.0.0.1:(\\d+)";

    @TempDir
    Path temp;

    private final Shell shell = new Shell(Map.of(
            "SPIRULA_TOOLCHAIN", "",
            "CEPH_ARGS", "--id of-another-cluster",
            "CEPH_KEYRING", "/dev/null",
            "JAVA_HOME", System.getProperty("java.home"),
            "MAVEN_HOME", System.getProperty("maven.home", "")));
    private final List<Closeable> sockets = new ArrayList<>();
    private Path checkout;

    @BeforeEach
    void copyTheSources() throws IOException {
        checkout = Files.createDirectory(temp.toRealPath().resolve("a b"));
        String files =
                "quickstart README.md LICENSE NOTICE .mvn pom.xml */pom.xml */*/pom.xml */src/main common/*/src/main"
                        + " host/*/src/main testing/rados/src/main tools/packaging/src/main tools/src/build docs"
                        + " tools/shaded/*/pom.xml";
        shell.run("sh", "-c", "cd ../.. && tar -c " + files + " | tar -C \"$0\" -x", checkout.toString())
                .ok();
    }

    @AfterEach
    void killTheDaemons() throws Exception {
        for (ProcessHandle daemon : daemons()) {
            daemon.destroyForcibly();
        }
        Await.that("ended", () -> daemons().toString(), "[]"::equals);
    }

    @AfterEach
    void freeThePorts() throws IOException {
        for (Closeable socket : sockets) {
            socket.close();
        }
    }

    @Test
    void theFirstTenMinutes() throws Exception {
        Prerequisites.installed("iproute2", "ss");
        String first = quickstart();
        assertThat(first).contains("Building Spirula", "Starting 'spirula server'");
        assertThat(checkout.resolve("tools/target/spirula/lib/aot")).doesNotExist();
        assertThat(inShell("rados -p files put mine pom.xml && vstart status")).contains("server: running");
        assertPrivate(secretKey(first));

        List<ProcessHandle> daemons = daemons();
        assertThat(quickstart()).doesNotContain("Building").endsWith(first.substring(first.indexOf("S3 endpoint")));
        assertThat(daemons()).hasSize(1).containsExactlyInAnyOrderElementsOf(daemons);

        String conf = Files.readString(checkout.resolve("cluster/ceph.conf"));
        stopAndTake(group(conf, "v2:127.0.0.1:(\\d+)"), group(first, GATEWAY_PORT), group(first, DASHBOARD_PORT));
        interruptAStart();
        quickstart();
        inShell("rados -p files get mine - | cmp - pom.xml");

        Files.writeString(checkout.resolve("crush/src/main/java/Pulled.java"), "no Java");
        assertThat(shell.run(List.of(checkout + "/quickstart"), PATIENCE).err())
                .as("a changed source is built")
                .hasLineCount(1)
                .contains("Pulled.java");
        inShell("vstart destroy");
        assertThat(checkout.resolve("cluster")).doesNotExist();
    }

    /** Runs the script, and checks its result and the login that it prints. */
    private String quickstart() throws Exception {
        String out = shell.run(List.of(checkout + "/quickstart"), PATIENCE).ok().out();
        assertThat(out).contains("RADOS:  stored demo/README.md", "S3:     stored demo/README.md", "Health: HEALTH_OK");
        try (HttpClient http = HttpClient.newHttpClient()) {
            ConsoleClient console = new ConsoleClient(http, "http://127.0.0.1:" + group(out, DASHBOARD_PORT) + "/", "")
                    .logIn(group(out, "access key +(\\w+)"), secretKey(out));
            assertThat(ConsoleClient.ok(console.admin("GET", "bucket", "stats=true")))
                    .contains("\"files\"");
            ConsoleClient.ok(console.send("GET", "api/rgw/iam?action=ListPolicies", ""));
        }
        return out;
    }

    /** Runs the command that the script prints in place of the secret key, because its output is no terminal. */
    private String secretKey(String out) {
        String secret = group(inShell(group(out, "secret key .*?(grep .*)")), "AWS_SECRET_ACCESS_KEY=(\\w+)");
        assertThat(out).doesNotContain(secret);
        return secret;
    }

    private void assertPrivate(String secret) {
        List<String> listeners = shell.run("ss", "-Hltnp").ok().out().lines().toList();
        for (ProcessHandle daemon : daemons()) {
            assertThat(commandLine(daemon)).doesNotContain(secret);
            assertThat(listeners)
                    .filteredOn(line -> line.contains("pid=" + daemon.pid() + ","))
                    .isNotEmpty()
                    .allMatch(line -> line.contains("127.0.0.1"));
        }
        assertThat(inShell("find cluster -mindepth 1 -maxdepth 1 -perm /077 ! -empty"))
                .isEmpty();
    }

    private void interruptAStart() throws Exception {
        Process script = new ProcessBuilder(checkout + "/quickstart")
                .redirectErrorStream(true)
                .redirectOutput(temp.resolve("interrupted").toFile())
                .start();
        try {
            Await.that("starting", () -> daemons().toString(), pids -> !pids.equals("[]"));
        } finally {
            script.destroy();
        }
        assertThat(script.waitFor(3, TimeUnit.MINUTES)).isTrue();
        assertThat(temp.resolve("interrupted"))
                .content()
                .contains("interrupted")
                .doesNotContain("vstart:");
        assertThat(daemons()).isEmpty();
    }

    private String inShell(String commands) {
        return shell.run("bash", "-euc", "cd \"$0\"; source cluster/env; " + commands, checkout.toString())
                .ok()
                .out();
    }

    private List<ProcessHandle> daemons() {
        return ProcessHandle.allProcesses()
                .filter(p -> commandLine(p).contains(checkout + "/cluster/ceph.conf"))
                .toList();
    }

    /** The JDK would return only the first 4 KiB. */
    private static String commandLine(ProcessHandle process) {
        try {
            return Files.readString(Path.of("/proc/" + process.pid() + "/cmdline"));
        } catch (IOException e) {
            return ""; // The process has ended.
        }
    }

    /** Meanwhile, the ports are reserved as vstart does it, so that the clusters of other tests do not choose them. */
    private void stopAndTake(String... ports) throws IOException {
        for (String port : ports) {
            sockets.add(new DatagramSocket(Integer.parseInt(port), InetAddress.getLoopbackAddress()));
        }
        inShell("vstart stop");
        for (String port : ports) {
            sockets.add(new ServerSocket(Integer.parseInt(port), 1, InetAddress.getLoopbackAddress()));
            sockets.removeFirst().close();
        }
    }

    private static String group(String text, String pattern) {
        Matcher matcher = Pattern.compile(pattern).matcher(text);
        assertThat(matcher.find()).as(text).isTrue();
        return matcher.group(1);
    }
}
