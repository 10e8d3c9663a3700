package io.spirula.it.guide;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.contentOf;

import io.spirula.it.interop.Await;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import javax.xml.parsers.DocumentBuilderFactory;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.w3c.dom.Element;
import org.w3c.dom.NodeList;

/**
 * Executes docs/use/data-platforms.md on {@code spirula server}. The clients in Java are in it/system/projects/lake,
 * because their libraries are large and conflict with each other.
 */
@SystemTest
@Tag(Tier.Nightly.LAKE)
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class DataPlatformsGuideTest {
    private static final MavenProject CLIENTS = new MavenProject("it/system/projects/lake", MavenProject.JDK);
    private static final Duration PATIENCE = Duration.ofMinutes(5);
    private static final String ENVIRONMENT = """
            cd /tmp/
            export PATH=/tmp/bin:$PATH VAULT_ADDR=http://127.0.0.1:$((P + 10)) VAULT_TOKEN=root
            export RGW_ACCESS_KEY=root RGW_SECRET_KEY=root-secret XDG_STATE_HOME=/tmp/state
            export SPIRULA_JAVA_OPTS=-XX:TieredStopAtLevel=1
            start() { : > $1.log; "${@:2}" > $1.log 2>&1 & echo $! > $1.pid; }
            """;

    private final int port = FreePorts.row(16);
    private final Path temp;
    private final GuidePage guide;

    /** The outcomes of a module's tests, with the errors of those that have failed by the tests' names. */
    private record Results(List<String> passed, Map<String, String> failed) {}

    DataPlatformsGuideTest(@TempDir Path temp) throws IOException {
        this.temp = temp;
        guide = new GuidePage("use/data-platforms.md", temp);
    }

    @BeforeAll
    void startTheServer() throws IOException {
        Prerequisites.installed("curl", "curl");
        Files.createSymbolicLink(
                Files.createDirectory(temp.resolve("bin")).resolve("vault"), InstalledPrograms.fromConda("vault"));
        run("start vault vault server -dev -dev-no-store-token -dev-root-token-id=root"
                + " -dev-listen-address=127.0.0.1:$((P + 10))");
        awaitLog("vault", "Root Token");
        run(new GuidePage("operate/encryption.md", temp).blocks("Set up Vault").getFirst() + """
                vault write -f transit/keys/s3-lake
                echo "rgw_crypt_require_ssl = false" >> s3.conf
                mkdir disk{1..4}
                start server spirula server -c s3.conf /tmp/disk{1..4} --memory 1G --public-addr 127.0.0.1 --port $P
                """);
        awaitLog("server", "S3 endpoint"); // A slow start prints the other lines before the gateway listens.
        run(block("Create a user and a bucket", "sh", 0)
                + block("Credentials from a catalog", "sh", 0)
                + block("Encryption", "sh", 0)
                + "s3 -X PUT http://127.0.0.1:$P/contract");
    }

    @AfterAll
    void stop() {
        for (String pid : run("cat *.pid || true").lines().toList()) {
            ProcessHandle.of(Long.parseLong(pid)).ifPresent(process -> {
                process.destroyForcibly();
                process.onExit().join();
            });
        }
    }

    private String run(String commands) {
        return guide.run("P=" + port + "\n" + ENVIRONMENT + commands).ok().out();
    }

    private void awaitLog(String program, String text) {
        Await.that(
                text, PATIENCE, () -> contentOf(temp.resolve(program + ".log").toFile()), log -> log.contains(text));
    }

    private String block(String heading, String language, int number) {
        return guide.blocks(heading, language)
                .get(number)
                .replace(":7480", ":" + port)
                .replace("/mnt/", "/tmp/");
    }

    @ParameterizedTest
    @CsvSource({"iceberg, 13", "s3a, 214", "spark, 1", "trino, 4"})
    void onlyTheKnownTestsOfAClientFail(String module, int passing) throws Exception {
        Path directory = Files.createDirectory(temp.resolve(module));
        Files.writeString(directory.resolve("iceberg"), block("Iceberg", "properties", 0));
        Files.writeString(directory.resolve("role"), block("Credentials from a catalog", "properties", 0));
        Files.writeString(directory.resolve("sse-kms"), block("Encryption", "properties", 0));
        Files.writeString(directory.resolve("sse-c"), block("Encryption", "properties", 1));
        Files.writeString(directory.resolve("spark"), block("Spark and Hadoop", "properties", 0));
        Files.writeString(directory.resolve("trino"), block("Trino", "properties", 0));

        CLIENTS.test(
                directory.resolve("log"),
                "-ntp",
                "-pl",
                module,
                "-Dlake.directory=" + directory,
                "-Dmaven.test.failure.ignore");

        Results results = results(directory.resolve("reports"));
        for (String line : Files.readAllLines(CLIENTS.directory().resolve("known-failures"))) {
            if (line.startsWith(module + "\t")) {
                String[] fields = line.split("\t", -1);
                assertThat(fields)
                        .as("the module, the test, the error and the reason")
                        .hasSize(4)
                        .doesNotContain("");
                assertThat(results.failed.remove(fields[1]))
                        .as("the known failure of " + fields[1])
                        .contains(fields[2]);
            }
        }
        assertThat(results.failed).isEmpty();
        assertThat(results.passed).hasSize(passing);
    }

    private static Results results(Path reports) throws Exception {
        Results results = new Results(new ArrayList<>(), new TreeMap<>());
        try (Stream<Path> files = Files.list(reports)) {
            for (Path file :
                    files.filter(path -> path.toString().endsWith(".xml")).toList()) {
                NodeList tests = DocumentBuilderFactory.newInstance()
                        .newDocumentBuilder()
                        .parse(file.toFile())
                        .getElementsByTagName("testcase");
                for (int i = 0; i < tests.getLength(); i++) {
                    add((Element) tests.item(i), results);
                }
            }
        }
        return results;
    }

    private static void add(Element test, Results results) {
        String name = test.getAttribute("classname").replaceFirst(".*[.$]", "") + "." + test.getAttribute("name");
        for (String kind : List.of("failure", "error")) {
            NodeList errors = test.getElementsByTagName(kind);
            if (errors.getLength() > 0) {
                results.failed.put(name, errors.item(0).getTextContent());
                return;
            }
        }
        if (test.getElementsByTagName("skipped").getLength() == 0) {
            results.passed.add(name);
        }
    }

    @Test
    void duckDbWritesAndQueriesParquet() throws IOException {
        Files.createSymbolicLink(temp.resolve("bin/duckdb"), InstalledPrograms.fromConda("duckdb"));
        Files.writeString(temp.resolve("duckdb.sql"), "LOAD httpfs;\n" + block("DuckDB", "sql", 0) + """
                SET s3_uploader_max_filesize = '50GB'; -- Parts then have 5 MiB.
                COPY (SELECT hash(range) AS h FROM range(1500000)) TO 's3://warehouse/duckdb/large.parquet';
                SELECT bit_xor(h) = (SELECT bit_xor(hash(range)) FROM range(1500000))
                  FROM 's3://warehouse/duckdb/large.parquet';
                """);

        // The extension is from conda-forge, so it lacks the signature of the makers of DuckDB.
        String said = run("HOME=/tmp/ duckdb -unsigned -bail -csv -noheader < duckdb.sql");

        assertThat(said.lines()).containsExactly("true", "10000", "true");
    }
}
