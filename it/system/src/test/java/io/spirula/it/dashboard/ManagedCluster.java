package io.spirula.it.dashboard;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import io.spirula.common.encoding.Bytes;
import io.spirula.librados.CommandResult;
import io.spirula.librados.Rados;
import io.spirula.testing.InProcessCluster;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;

/** A cluster whose management API serves without TLS on a free port of this host. */
final class ManagedCluster implements AutoCloseable {
    static final String ADMIN = "admin";
    static final String READER = "reader";
    static final String PASSWORD = "correct horse";
    private static final Duration PATIENCE = Duration.ofSeconds(60);
    private static final ObjectMapper JSON = new ObjectMapper();

    private final InProcessCluster cluster;
    private final Rados rados;
    private final HttpClient http = HttpClient.newHttpClient();
    private String url = "";

    private ManagedCluster(InProcessCluster cluster) {
        this.cluster = cluster;
        rados = cluster.connect();
        run(
                "{\"prefix\":\"config set\",\"who\":\"mgr\",\"name\":\"mgr/dashboard/server_addr\",\"value\":\"127.0.0.1\"}",
                "");
        run("{\"prefix\":\"config set\",\"who\":\"mgr\",\"name\":\"mgr/dashboard/server_port\",\"value\":\"0\"}", "");
        run("{\"prefix\":\"config set\",\"who\":\"mgr\",\"name\":\"mgr/dashboard/ssl\",\"value\":\"false\"}", "");
        user(ADMIN, "administrator");
        user(READER, "read-only");
        run("{\"prefix\":\"mgr module enable\",\"module\":\"dashboard\"}", "");
        awaitUrl(found -> !found.isEmpty());
    }

    static ManagedCluster start(int monitors) {
        return start(InProcessCluster.builder().monitors(monitors).osds(3));
    }

    static ManagedCluster start(InProcessCluster.Builder builder) {
        return new ManagedCluster(builder.option("mon tick interval", "1").start());
    }

    private void user(String name, String role) {
        run(
                "{\"prefix\":\"dashboard ac-user-create\",\"username\":\"" + name + "\",\"rolename\":\"" + role + "\"}",
                PASSWORD);
    }

    /** Moves the OSDs in pairs to the CRUSH hosts node1, node2 and so on. */
    void spreadOverHosts() {
        for (int osd = 0; osd < cluster.osds(); osd++) {
            run("""
{"prefix": "osd crush move", "name": "osd.%d", "args": ["root=default", "host=node%d"]}""".formatted(osd, 1 + osd / 2), "");
        }
        run("{\"prefix\":\"osd crush rm\",\"name\":\"localhost\"}", "");
    }

    InProcessCluster cluster() {
        return cluster;
    }

    Rados rados() {
        return rados;
    }

    /** Runs a command as {@code ceph} does, and returns its output. */
    String run(String command, String input) {
        CommandResult result = command.contains("\"dashboard ") || command.contains("\"pg ")
                ? rados.mgrCommand(command, Bytes.of(input))
                : rados.monCommand(command, Bytes.of(input));
        return result.orThrow().output().utf8();
    }

    /** Waits until the URL of the API in the manager map satisfies a condition. It is empty if there is none. */
    void awaitUrl(Predicate<String> condition) {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (System.nanoTime() < end) {
            url = json(run("{\"prefix\":\"mgr services\",\"format\":\"json\"}", ""))
                    .path("dashboard")
                    .asText();
            if (condition.test(url)) {
                return;
            }
            LockSupport.parkNanos(50_000_000);
        }
        throw new AssertionError("the URL of the management API is still '" + url + "'");
    }

    String url() {
        return url;
    }

    static JsonNode json(String text) {
        try {
            return JSON.readTree(text);
        } catch (IOException e) {
            throw new UncheckedIOException(text, e);
        }
    }

    /** Returns a token for a user. */
    String logIn(String user) {
        String body = "{\"username\":\"" + user + "\",\"password\":\"" + PASSWORD + "\"}";
        return json(send("POST", "api/auth", body, "").body()).path("token").asText();
    }

    /** Sends a request. A body that is not empty is JSON. */
    HttpResponse<String> send(String method, String path, String body, String token) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(url + path))
                .timeout(PATIENCE)
                .method(method, HttpRequest.BodyPublishers.ofString(body));
        if (!body.isEmpty()) {
            request.header("Content-Type", "application/json");
        }
        if (!token.isEmpty()) {
            request.header("Authorization", "Bearer " + token);
        }
        try {
            return http.send(request.build(), HttpResponse.BodyHandlers.ofString());
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        } catch (InterruptedException e) {
            throw new AssertionError(e);
        }
    }

    @Override
    public void close() {
        http.shutdownNow();
        rados.close();
        cluster.close();
    }
}
