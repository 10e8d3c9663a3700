package io.spirula.common.daemon;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.spirula.common.admin.http.BlockingReactorCall;
import io.spirula.common.config.CephConf;
import io.spirula.common.config.Config;
import io.spirula.common.config.ConfigException;
import io.spirula.common.metrics.PerfCounters;
import io.spirula.common.metrics.PerfRegistry;
import io.spirula.common.metrics.text.Labels;
import io.spirula.common.msgr.netty.NettyReactor;
import io.spirula.common.types.EntityName;
import io.spirula.common.types.EntityType;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.time.Duration;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeoutException;
import org.junit.jupiter.api.Test;

class MetricsEndpointTest {
    private static final HttpClient CLIENT = HttpClient.newHttpClient();

    private static MetricsEndpoint open(String options) {
        return new MetricsEndpoint(
                Config.of(new EntityName(EntityType.OSD, "0"), CephConf.parse("[global]\n" + options, "test")),
                "127.0.0.1");
    }

    private static HttpResponse<String> send(MetricsEndpoint page, String method, String path) throws Exception {
        return CLIENT.send(
                HttpRequest.newBuilder(URI.create("http://" + page.address() + path))
                        .method(method, HttpRequest.BodyPublishers.noBody())
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }

    @Test
    void aDaemonServesItsCounters() throws Exception {
        PerfCounters group = new PerfCounters("osd");
        group.gauge("numpg", PerfCounters.Description.shown("Placement groups", "", 5), () -> 3);
        PerfRegistry registry = new PerfRegistry();
        registry.add(group);
        NettyReactor reactor = NettyReactor.start("test");
        try (MetricsEndpoint page = open("")) {
            assertThat(send(page, "GET", "/metrics").statusCode())
                    .as("before the daemon has started")
                    .isEqualTo(503);
            page.setSource(MetricsEndpoint.counters(reactor, registry, Labels.of("ceph_daemon", "osd.0")));
            HttpResponse<String> response = send(page, "GET", "/metrics");
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.headers().firstValue("content-type"))
                    .contains("text/plain; version=0.0.4; charset=utf-8");
            assertThat(response.body()).endsWith("ceph_osd_numpg{ceph_daemon=\"osd.0\"} 3\n");
            assertThat(send(page, "POST", "/metrics").statusCode()).isEqualTo(405);
            assertThat(send(page, "GET", "/other").statusCode()).isEqualTo(404);
        } finally {
            reactor.close();
        }
    }

    @Test
    void theConfigurationDeterminesThePort() {
        try (MetricsEndpoint none = open("exporter http port = -1")) {
            assertThat(none.address()).isEmpty();
        }
        try (MetricsEndpoint any = open("exporter addr = 0.0.0.0")) {
            assertThat(any.address()).startsWith("127.0.0.1:");
            String port = any.address().substring("127.0.0.1:".length());
            assertThatThrownBy(() -> open("exporter addr = 0.0.0.0\nexporter http port = " + port))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining("choose another exporter_http_port");
        }
    }

    @Test
    void aCallToABusyReactorEndsAtItsDeadline() throws Exception {
        NettyReactor reactor = NettyReactor.start("test");
        CountDownLatch free = new CountDownLatch(1);
        try {
            reactor.execute(() -> {
                try {
                    free.await();
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            });
            assertThatThrownBy(() -> BlockingReactorCall.get(
                            reactor,
                            () -> {
                                throw new AssertionError("the deadline has passed");
                            },
                            Duration.ofMillis(10)))
                    .isInstanceOf(TimeoutException.class);
            free.countDown();
            assertThat(BlockingReactorCall.get(reactor, () -> 5, Duration.ofSeconds(30)))
                    .isEqualTo(5);
        } finally {
            reactor.close();
        }
    }
}
