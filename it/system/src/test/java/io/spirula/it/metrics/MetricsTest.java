package io.spirula.it.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.config.HostName;
import io.spirula.it.interop.Await;
import io.spirula.it.interop.Shell;
import io.spirula.it.interop.VstartCluster;
import io.spirula.it.support.Prerequisites;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.SystemTest;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import software.amazon.awssdk.auth.credentials.AwsBasicCredentials;
import software.amazon.awssdk.auth.credentials.StaticCredentialsProvider;
import software.amazon.awssdk.core.sync.RequestBody;
import software.amazon.awssdk.regions.Region;
import software.amazon.awssdk.services.s3.S3Client;

/**
 * Runs the queries of Ceph's dashboards and alert rules, as Debian packages them, in Debian's Prometheus, which
 * collects the metrics of a cluster with the configuration in {@code docs/operate/metrics.md}.
 */
@SystemTest
@Tag(Tier.Nightly.METRICS)
class MetricsTest {
    private static final Path DASHBOARDS = Path.of("/etc/grafana/dashboards/ceph-dashboard");
    private static final Path GUIDE = Path.of("../../docs/operate/metrics.md");
    private static final Path WITHOUT_DATA = Path.of("src/test/resources/metrics/without-data.txt");
    private static final Pattern METRIC = Pattern.compile("\\bceph_(?!daemon\\b|version\\b)\\w+");
    private static final Pattern LINT = Pattern.compile(
            "\\S+ (counter metrics should have \"_total\" suffix|non-counter metrics should not have \"_total\" suffix"
                    + "|non-histogram and non-summary metrics should not have \"_count\" suffix"
                    + "|metric names should not contain abbreviated units)");
    private static final String KEY = "ABCDEFGHIJ0123456789";

    @TempDir
    private Path directory;

    private final int managerPort = FreePorts.one();
    private final int gatewayPort = FreePorts.one();
    private final int gatewayMetricsPort = FreePorts.one();
    private final int nodePort = FreePorts.one();

    @BeforeAll
    static void packages() {
        Prerequisites.installed(
                "ceph-common prometheus prometheus-node-exporter ceph-prometheus-alerts ceph-grafana-dashboards",
                "/usr/bin/prometheus",
                "/usr/bin/promtool",
                "/usr/bin/rbd",
                "/usr/bin/prometheus-node-exporter",
                "/etc/prometheus/ceph/ceph_default_alerts.yml",
                DASHBOARDS.toString());
    }

    @Test
    void dashboardsAndAlertsOfCephWork() throws Exception {
        try (VstartCluster cluster = VstartCluster.start("--osds", "3", "--mds", "1", "--objectstore", "memory")) {
            cluster.ceph("config set mgr mgr/prometheus/server_port " + managerPort);
            cluster.ceph("mgr module enable prometheus");
            cluster.ceph("osd pool create data");
            cluster.ceph("fs volume create home");
            cluster.shell()
                    .run("rbd", "create", "--size", "8M", "--thick-provision", "data/disk")
                    .ok();
            cluster.ceph("config set mgr mgr/prometheus/rbd_stats_pools data");
            Process gateway = start(
                    VstartCluster.BIN.resolve("radosgw").toString(),
                    "--conf=" + cluster.conf(),
                    "--port=" + gatewayPort,
                    "--exporter_http_port=" + gatewayMetricsPort,
                    "--access-key=" + KEY,
                    "--secret-key=" + KEY);
            Process node = start("prometheus-node-exporter", "--web.listen-address=127.0.0.1:" + nodePort);
            try {
                Await.that(
                        "the manager's URL",
                        () -> cluster.ceph("mgr services"),
                        out -> out.contains("http://127.0.0.1:" + managerPort));
                useGateway();
                try (Prometheus prometheus = new Prometheus(configuration(), directory)) {
                    Await.that("ready", () -> Boolean.toString(prometheus.isReady()), "true"::equals);
                    check(cluster, prometheus);
                }
            } finally {
                stop(gateway);
                stop(node);
            }
        }
    }

    private void check(VstartCluster cluster, Prometheus prometheus) throws IOException {
        Await.that("the image's name", this::clusterPage, page -> page.contains("image=\"disk\""));
        String bench = "rbd bench --io-type readwrite --io-size 4096 --io-total 1M --rbd-cache false data/disk";
        cluster.shell().run(bench.split(" ")).ok();
        Await.that("the image's bytes", () -> Long.toString(imageBytes()), "1048576"::equals);
        pagesHaveTheFormat();
        cluster.ceph("fs subvolume create home shop");
        rados(cluster, "write");
        rados(cluster, "rand");
        useGateway();
        String expected = Files.readString(WITHOUT_DATA);
        String left = Await.that(
                "the documented list", () -> String.join("\n", withoutData(prometheus)) + "\n", expected::equals);
        assertThat(left).isEqualTo(expected);
        Await.that("evaluated", () -> rules(prometheus, "health"), out -> !out.contains("unknown"));
        assertThat(rules(prometheus, "health")).doesNotContain("err");
        assertThat(prometheus.hasData("ceph_health_status{instance=''}"))
                .as("the cluster's series do not depend on the leader")
                .isTrue();
        faultsRaiseTheirAlerts(cluster, prometheus);
    }

    private static void faultsRaiseTheirAlerts(VstartCluster cluster, Prometheus prometheus) throws IOException {
        List<String> alerts = List.of(
                "CephOSDDownHigh",
                "CephOSDDown",
                "CephPGsUnclean",
                "CephPoolFull",
                "CephOSDNearFull",
                "CephFilesystemOffline",
                "CephFilesystemDegraded",
                "CephFilesystemFailureNoStandby",
                "CephHealthError");
        String before = rules(prometheus, "state");
        alerts.subList(0, 8).forEach(alert -> assertThat(before).contains(alert + " inactive"));

        cluster.kill("osd.2", "mds.a");
        cluster.ceph("mds fail home:0");
        cluster.ceph("osd pool set-quota data max_objects 1");
        cluster.ceph("osd set-nearfull-ratio 0.00001");

        // Most rules wait for minutes before they fire. Until then, they are pending.
        Await.that(
                "raised",
                () -> rules(prometheus, "state"),
                out -> out.contains("CephOSDDownHigh firing")
                        && alerts.stream().noneMatch(alert -> out.contains(alert + " inactive")));
    }

    private String clusterPage() {
        try {
            return new String(read("http://127.0.0.1:" + managerPort + "/metrics"), StandardCharsets.UTF_8);
        } catch (IOException e) {
            return e.toString();
        }
    }

    /** Returns the bytes that were read from and written to the image. */
    private long imageBytes() {
        return Pattern.compile("ceph_rbd_(read|write)_bytes\\{.*} (\\d+)")
                .matcher(clusterPage())
                .results()
                .mapToLong(match -> Long.parseLong(match.group(2)))
                .sum();
    }

    private static void rados(VstartCluster cluster, String kind) {
        List<String> command = new ArrayList<>(
                List.of(VstartCluster.BIN.resolve("rados").toString(), "-p", "data", "bench", "2", kind, "-t", "4"));
        if (kind.equals("write")) {
            command.addAll(List.of("-b", "4096", "--no-cleanup"));
        }
        cluster.shell().run(command).ok();
    }

    private Process start(String... command) throws IOException {
        return new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(
                        Files.createTempFile(directory, "process", ".log").toFile())
                .start();
    }

    private static void stop(Process process) {
        process.destroy();
        process.onExit().join();
    }

    /** Writes and reads an object through the gateway, once it is there. */
    private void useGateway() {
        URI endpoint = URI.create("http://127.0.0.1:" + gatewayPort);
        try (S3Client s3 = S3Client.builder()
                .endpointOverride(endpoint)
                .forcePathStyle(true)
                .region(Region.US_EAST_1)
                .credentialsProvider(StaticCredentialsProvider.create(AwsBasicCredentials.create(KEY, KEY)))
                .build()) {
            Await.that(
                    "serving S3",
                    () -> {
                        try {
                            s3.createBucket(b -> b.bucket("metrics"));
                            return "created";
                        } catch (RuntimeException e) {
                            return e.toString();
                        }
                    },
                    "created"::equals);
            s3.putObject(b -> b.bucket("metrics").key("object"), RequestBody.fromString("data"));
            s3.getObjectAsBytes(b -> b.bucket("metrics").key("object"));
        }
    }

    /** Returns the guide's configuration with the addresses of this test. */
    private Path configuration() throws IOException {
        String guide = Files.readString(GUIDE);
        int begin = guide.indexOf("```yaml\n") + "```yaml\n".length();
        String text = guide.substring(begin, guide.indexOf("```", begin))
                .stripIndent()
                .replace("15s", "1s")
                .replace("10.0.0.1:9283", "127.0.0.1:" + managerPort)
                .replace("10.0.0.1:9926", "127.0.0.1:" + gatewayMetricsPort)
                .replace("10.0.0.1:9100", "127.0.0.1:" + nodePort)
                .replace("host1", HostName.brief());
        return Files.writeString(directory.resolve("prometheus.yml"), text);
    }

    /** Checks that {@code promtool} complains about nothing but Ceph's names, on the pages of all daemons. */
    private void pagesHaveTheFormat() throws IOException {
        List<String> pages = new ArrayList<>(List.of("127.0.0.1:" + gatewayMetricsPort));
        byte[] list = read("http://127.0.0.1:" + managerPort + "/sd/prometheus/sd-config");
        for (JsonNode target : new ObjectMapper().readTree(list)) {
            pages.add(target.path("targets").path(0).asText());
        }
        assertThat(pages).hasSize(6);
        for (String page : pages) {
            Path copy = Files.write(directory.resolve("page"), read("http://" + page + "/metrics"));
            Shell.Result result = new Shell(Map.of()).run("sh", "-c", "promtool check metrics < " + copy);
            assertThat(result.err().lines())
                    .as(page)
                    .isNotEmpty()
                    .allMatch(line -> LINT.matcher(line).matches());
        }
    }

    private static byte[] read(String url) throws IOException {
        try (var in = URI.create(url).toURL().openStream()) {
            return in.readAllBytes();
        }
    }

    /**
     * Returns the metrics that queries without data need and that no daemon has, and the panels with queries without
     * data whose metrics exist. Queries about the disks and networks of hosts must only be valid, because hosts differ.
     */
    private static Set<String> withoutData(Prometheus prometheus) {
        Set<String> metrics = prometheus.metrics();
        Set<String> found = new TreeSet<>();
        try (DirectoryStream<Path> files = Files.newDirectoryStream(DASHBOARDS, "*.json")) {
            for (Path file : files) {
                for (GrafanaDashboard.Query query : new GrafanaDashboard(file, prometheus).queries()) {
                    boolean isOfHost =
                            !query.text().contains("ceph_") || query.text().contains("ceph_disk_occupation");
                    if (!prometheus.hasData(query.text()) && !isOfHost) {
                        Set<String> missing = missing(query.text(), metrics);
                        found.addAll(missing);
                        if (missing.isEmpty()) {
                            found.add(file.getFileName() + ": " + query.panel());
                        }
                    }
                }
            }
        } catch (IOException e) {
            throw new AssertionError(e);
        }
        for (JsonNode group : prometheus.get("rules").path("groups")) {
            group.path("rules")
                    .forEach(rule -> found.addAll(missing(rule.path("query").asText(), metrics)));
        }
        return found;
    }

    private static Set<String> missing(String query, Set<String> metrics) {
        Set<String> names = new TreeSet<>();
        METRIC.matcher(query).results().forEach(name -> names.add(name.group()));
        names.removeAll(metrics);
        return names;
    }

    /** Returns a line for each alert rule with its name and a property. */
    private static String rules(Prometheus prometheus, String property) {
        StringBuilder lines = new StringBuilder();
        for (JsonNode group : prometheus.get("rules").path("groups")) {
            for (JsonNode rule : group.path("rules")) {
                lines.append(rule.path("name").asText())
                        .append(' ')
                        .append(rule.path(property).asText())
                        .append('\n');
            }
        }
        return lines.toString();
    }
}
