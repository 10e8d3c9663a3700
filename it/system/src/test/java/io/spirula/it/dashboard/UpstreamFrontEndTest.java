package io.spirula.it.dashboard;

import static org.junit.jupiter.api.Assertions.assertEquals;

import io.spirula.common.admin.http.BlockingHttpPort;
import io.spirula.common.admin.http.HttpServerRequest;
import io.spirula.common.admin.http.HttpServerResponse;
import io.spirula.it.support.Tier;
import io.spirula.it.tier.InstalledPrograms;
import io.spirula.it.tier.SystemTest;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Runs the front end of Ceph's own dashboard on the management API. It comes from Debian's package ceph-mgr-dashboard,
 * which {@code .ci/install} unpacks.
 */
@SystemTest
@Tag(Tier.Nightly.BROWSER)
class UpstreamFrontEndTest {
    /** The pages, each with a text that it shows only with the API's data. */
    private static final Map<String, String> PAGES = Map.ofEntries(
            Map.entry("dashboard", "HEALTH_OK"),
            Map.entry("hosts", "localhost"),
            Map.entry("monitor", "In Quorum"),
            Map.entry("osd", "localhost"),
            Map.entry("pool", "photos"),
            Map.entry("crush-map", "default (root)"),
            Map.entry("configuration", "cluster_addr"),
            Map.entry("logs", "osd.0"));

    @TempDir
    private Path directory;

    private static Path frontEnd() {
        return InstalledPrograms.unpacked("ceph-mgr-dashboard").resolve("share/ceph/mgr/dashboard/frontend/dist/en-US");
    }

    /** Answers with a file of the front end, or passes the request to the API. */
    private static HttpServerResponse answer(
            Path files, String api, HttpClient http, List<String> failed, HttpServerRequest request) {
        try {
            Path file = files.resolve(
                    request.path().equals("/") ? "index.html" : request.path().substring(1));
            if (Files.isRegularFile(file)) {
                String type = Files.probeContentType(file);
                return new HttpServerResponse(
                        200, Map.of("Content-Type", type == null ? "text/plain" : type), Files.readAllBytes(file));
            }
            String query = request.query().isEmpty() ? "" : "?" + request.query();
            HttpRequest.Builder passed = HttpRequest.newBuilder(
                            URI.create(api + request.path().substring(1) + query))
                    .method(request.method(), HttpRequest.BodyPublishers.ofByteArray(request.body()));
            for (String header : List.of("Accept", "Content-Type", "Cookie")) {
                String value = request.header(header);
                if (value != null) {
                    passed.header(header, value);
                }
            }
            HttpResponse<byte[]> response = http.send(passed.build(), HttpResponse.BodyHandlers.ofByteArray());
            if (response.statusCode() >= 400) {
                failed.add(request.method() + " " + request.path() + query + " " + response.statusCode() + " "
                        + new String(response.body(), StandardCharsets.UTF_8));
            }
            Map<String, String> headers = new TreeMap<>();
            for (String header : List.of("Content-Type", "Set-Cookie")) {
                response.headers().firstValue(header).ifPresent(value -> headers.put(header, value));
            }
            return new HttpServerResponse(response.statusCode(), headers, response.body());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new IllegalStateException(e);
        }
    }

    @Test
    void theMainPagesOfCephsDashboardShowTheCluster() throws IOException {
        Path files = frontEnd();
        List<String> failed = new CopyOnWriteArrayList<>();
        try (HttpClient http = HttpClient.newHttpClient();
                ManagedCluster cluster = ManagedCluster.start(1);
                BlockingHttpPort site = BlockingHttpPort.listen(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        null,
                        request -> answer(files, cluster.url(), http, failed, request));
                Browser browser = Browser.start(directory, 1400, 1000)) {
            cluster.rados().createPool("photos");
            cluster.run("{\"prefix\":\"osd pool application enable\",\"pool\":\"photos\",\"app\":\"rgw\"}", "");
            String url = "http://127.0.0.1:" + site.address().getPort() + "/";
            browser.go(url);
            browser.await("document.querySelector('input[name=username]') !== null");
            browser.evaluate(
                    "for (const [name, value] of [['username', 'admin'], ['password', '" + ManagedCluster.PASSWORD
                            + "']]) { const field = document.querySelector(`input[name=${name}]`); field.value = value;"
                            + " field.dispatchEvent(new Event('input', {bubbles: true})); }");
            browser.evaluate("setTimeout(() => document.querySelector('[type=submit]').click(), 200)");
            browser.await("location.hash.includes('dashboard')");
            PAGES.forEach((page, text) -> {
                browser.evaluate("location.hash = '#/" + page + "'");
                browser.await("document.body.innerText.includes('" + text + "')");
            });
            assertEquals(List.of(), failed);
            assertEquals(List.of(), browser.errors());
        }
    }
}
