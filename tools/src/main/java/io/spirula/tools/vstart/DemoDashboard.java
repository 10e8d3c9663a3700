package io.spirula.tools.vstart;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.spirula.common.command.Json;
import io.spirula.librados.Rados;
import io.spirula.rgw.gateway.User;
import io.spirula.tools.rgwadmin.RadosgwAdmin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;

/** The dashboard of a {@link Demo}. It listens on loopback without TLS, so that browsers show no warning. */
record DemoDashboard(URI address, String password) {
    static final int PORT = 8480;

    private static final String USER = "admin";
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    /**
     * Enables the dashboard, and creates its administrator unless that exists.
     *
     * @param port a free port; empty to leave a dashboard where it runs
     */
    static DemoDashboard enable(Rados rados, ClusterDirectory clusterDir, OptionalInt port) throws IOException {
        Path passwordFile = clusterDir.root().resolve("dashboard.password");
        if (!Files.exists(passwordFile)) {
            clusterDir.writePrivately(passwordFile, ClusterCreator.secret(8) + "\n");
        }
        String password = Files.readString(passwordFile).strip();
        Json account = Json.object().put("username", USER).put("rolename", "administrator");
        Demo.command(rados, "dashboard ac-user-create", account, password);
        String running = ClusterHealthChecker.command(rados, "mgr services")
                .path("dashboard")
                .asText();
        if (port.isEmpty() && !running.isEmpty()) {
            return new DemoDashboard(URI.create(running), password);
        }
        try (FreePorts ports = new FreePorts()) {
            int chosen = port.orElseGet(() -> ports.reserveFrom(PORT));
            set(rados, "server_addr", "127.0.0.1");
            set(rados, "server_port", Integer.toString(chosen));
            set(rados, "ssl", "false");
            Demo.command(rados, "mgr module enable", Json.object().put("module", "dashboard"), "");
            return new DemoDashboard(URI.create("http://127.0.0.1:" + chosen + "/"), password);
        }
    }

    /**
     * Connects the console to the running gateway. The console acts as the gateway's first user, so that the printed
     * keys own the buckets that it creates.
     *
     * @throws VstartException if that user cannot be made an administrator
     */
    static void connectGateway(Rados rados, ClusterDirectory clusterDir) {
        List<String> words = List.of(
                "--conf=" + clusterDir.conf(),
                "user",
                "modify",
                "--uid=" + User.FIRST,
                "--admin",
                "--caps=user-policy=*");
        var user = new ByteArrayOutputStream();
        var error = new ByteArrayOutputStream();
        if (RadosgwAdmin.run(words, Map.of(), new PrintStream(user, true, UTF_8), new PrintStream(error, true, UTF_8))
                != 0) {
            throw new VstartException("vstart: cannot connect the console to S3: "
                    + error.toString(UTF_8).strip());
        }
        Demo.command(
                rados,
                "dashboard connect-rgw",
                Json.object().put("url", clusterDir.gatewayUrl()),
                user.toString(UTF_8));
    }

    private static void set(Rados rados, String option, String value) {
        Json setting = Json.object()
                .put("who", "mgr")
                .put("name", "mgr/dashboard/" + option)
                .put("value", value);
        Demo.command(rados, "config set", setting, "");
    }

    /**
     * Waits until the dashboard accepts connections.
     *
     * @throws VstartException if the dashboard does not listen within a minute
     */
    void await() throws InterruptedException {
        if (!ClusterStartupWaiter.awaitListener(address.getPort(), TIMEOUT, () -> {})) {
            throw new VstartException("vstart: the dashboard does not listen at " + address);
        }
    }

    String describe() {
        return address + "  (user " + USER + ", password " + password + ")";
    }
}
