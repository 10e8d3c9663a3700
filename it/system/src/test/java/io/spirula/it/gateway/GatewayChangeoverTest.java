package io.spirula.it.gateway;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.spirula.common.admin.DaemonLogControl;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.encoding.Bytes;
import io.spirula.common.types.EntityName;
import io.spirula.host.daemon.DaemonHost;
import io.spirula.host.daemon.Supervisor;
import io.spirula.it.support.Tier;
import io.spirula.librados.AsyncIoCtx;
import io.spirula.librados.Rados;
import io.spirula.librados.WriteOperation;
import io.spirula.mgr.daemon.MgrDaemon;
import io.spirula.rgw.daemon.RgwMain;
import io.spirula.rgw.store.rados.GatewayPools;
import io.spirula.testing.rados.RadosCluster;
import io.spirula.tools.rgwadmin.RadosgwAdmin;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Starts gateways beside a client that answers as a gateway of release 0.2 does. */
@Tag(Tier.CI)
class GatewayChangeoverTest {
    private static final Bytes NOTICES = Bytes.of("notices");
    private static final Duration PATIENCE = Duration.ofSeconds(60);

    private static final class Gateway {
        final CompletableFuture<String> waiting = new CompletableFuture<>();
        final CompletableFuture<RgwMain.Started> started = new CompletableFuture<>();
        final int port;
        final Supervisor daemon;

        Gateway(Path conf) throws IOException {
            try (var free = new ServerSocket(0, 1, InetAddress.getLoopbackAddress())) {
                port = free.getLocalPort();
            }
            EntityName name = EntityName.client("admin");
            Config config = Config.of(name, CephConf.load(conf))
                    .with(Map.of("rgw_frontends", "endpoint=127.0.0.1:" + port, "admin_socket", ""));
            daemon = new DaemonHost("host", _ -> 256L << 20)
                    .startClient(
                            name,
                            RgwMain.USER_ERRORS,
                            owner -> RgwMain.host(
                                    owner,
                                    config,
                                    false,
                                    null,
                                    DaemonLogControl.NONE,
                                    waiting::complete,
                                    started::complete));
        }

        String get(String path) throws IOException, InterruptedException {
            try (HttpClient client = HttpClient.newHttpClient()) {
                var response = client.send(
                        HttpRequest.newBuilder(URI.create("http://127.0.0.1:" + port + path))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
                return response.statusCode() + " " + response.body();
            }
        }

        boolean stop() throws InterruptedException {
            return Supervisor.stop(List.of(daemon), PATIENCE);
        }
    }

    private static String admin(Path conf, String line) {
        ByteArrayOutputStream said = new ByteArrayOutputStream();
        PrintStream out = new PrintStream(said, true, UTF_8);
        int code = RadosgwAdmin.run(List.of((line + " --conf " + conf).split(" ")), Map.of(), out, out);
        return (code == 0 ? "done: " : "failed: ") + said.toString(UTF_8);
    }

    @Test
    void aGatewayRefusesRequestsUntilTheLastOldOneHasStopped(@TempDir Path directory) throws Exception {
        try (RadosCluster cluster = RadosCluster.builder(MgrDaemon::factory)
                        .osds(1)
                        .option("osd pool default size", "1")
                        .start();
                Rados rados = cluster.connect()) {
            Path conf = cluster.writeConf(directory);
            admin(conf, "upgrade status"); // It creates the pools.
            Bytes state = Bytes.concat(List.of(Bytes.of("<format 0.2>"), Bytes.ofHex("01000000")));
            rados.ioCtx(GatewayPools.META).setOmap(Bytes.of("table.root"), Map.of(Bytes.of("\0s"), state));
            AsyncIoCtx control = rados.ioCtx("default.rgw.control").async();
            control.operate(NOTICES, new WriteOperation().create(false)).join();
            var old = control.watch(NOTICES, notice -> notice.acknowledge(Bytes.of("0.2")))
                    .join();
            String line = "gateways of release 0.2 are running (client." + rados.instanceId() + " at ";

            Gateway gateway = new Gateway(conf);
            Gateway stopped = new Gateway(conf);
            try {
                assertThat(gateway.waiting).succeedsWithin(PATIENCE).asString().contains(line);
                assertThat(gateway.get("/minio/health/live")).startsWith("200 ");
                assertThat(gateway.get("/minio/health/ready"))
                        .startsWith("503 ")
                        .contains(line, "upgrade or stop");
                assertThat(gateway.get("/bucket/key")).startsWith("503 ").contains("<Code>ServiceUnavailable</Code>");
                for (String command : List.of("user list", "upgrade finalize", "metadata recover")) {
                    assertThat(admin(conf, command)).startsWith("failed: ").contains(line);
                }
                assertThat(stopped.waiting).succeedsWithin(PATIENCE);
                assertThat(stopped.stop()).isTrue();
                assertThat(admin(conf, "upgrade status")).contains("pending");

                old.close();

                gateway.started.get(PATIENCE.toSeconds(), TimeUnit.SECONDS);
                assertThat(gateway.get("/minio/health/ready")).startsWith("200 ");
                assertThat(admin(conf, "upgrade status")).contains("format 0.3 (finalized)");
            } finally {
                stopped.stop();
                gateway.stop();
            }
        }
    }
}
