package io.spirula.it.metrics;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.testing.rados.FreePorts;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;

/** A Prometheus server of Debian's package, as a process. */
final class Prometheus implements AutoCloseable {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final HttpClient client = HttpClient.newHttpClient();
    private final int port = FreePorts.one();
    private final Process process;

    /** @param directory an empty directory for the data */
    Prometheus(Path configuration, Path directory) throws IOException {
        process = new ProcessBuilder(
                        "prometheus",
                        "--config.file=" + configuration,
                        "--storage.tsdb.path=" + directory.resolve("data"),
                        "--web.listen-address=127.0.0.1:" + port)
                .redirectErrorStream(true)
                .redirectOutput(directory.resolve("log").toFile())
                .start();
    }

    /** Returns the data of an answer. Throws AssertionError if Prometheus reports an error. */
    JsonNode get(String path, String... parameters) {
        List<String> query = new ArrayList<>();
        for (int i = 0; i < parameters.length; i += 2) {
            query.add(encoded(parameters[i]) + "=" + encoded(parameters[i + 1]));
        }
        URI uri = URI.create("http://127.0.0.1:" + port + "/api/v1/" + path + "?" + String.join("&", query));
        try {
            HttpResponse<String> response =
                    client.send(HttpRequest.newBuilder(uri).build(), HttpResponse.BodyHandlers.ofString());
            JsonNode answer = JSON.readTree(response.body());
            if (!answer.path("status").asText().equals("success")) {
                throw new AssertionError(path + " " + List.of(parameters) + ": " + response.body());
            }
            return answer.path("data");
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    private static String encoded(String text) {
        return URLEncoder.encode(text, StandardCharsets.UTF_8);
    }

    /** Returns whether the server accepts requests. */
    boolean isReady() {
        try {
            get("status/buildinfo");
            return true;
        } catch (UncheckedIOException e) {
            return false;
        }
    }

    /** Returns the names of all metrics that have been collected. */
    Set<String> metrics() {
        Set<String> names = new TreeSet<>();
        get("label/__name__/values").forEach(name -> names.add(name.asText()));
        return names;
    }

    /** Returns whether a query has a result now. */
    boolean hasData(String query) {
        JsonNode data = get("query", "query", query);
        return data.path("resultType").asText().equals("scalar")
                || !data.path("result").isEmpty();
    }

    @Override
    public void close() {
        process.destroy();
        process.onExit().join();
    }
}
